//! Simulated clients: they send operations, retry, follow redirects, and record the history.
//!
//! Each client has one open operation at a time. It retries this operation under the same request ID until the
//! operation completes or its deadline passes. The operation is *refused* only if every attempt was refused. Otherwise
//! it is *unknown*, because an attempt without a reply may have taken effect.

use crate::clients::operations::{NumberedEvent, OpId, Operations, ReplyId};
use crate::clients::timeouts::RequestTimeout;
use crate::config::WorkloadConfig;
use crate::erased::{GuestOp, TimedOp};
use crate::observe::liveness::Ended;
use crate::observe::requests::Request;
use crate::observe::summary::{Blocked, ClientCount};
use crate::observe::trace::TraceEvent;
use crate::overrides::Draws;
use splitbrain_core::node::{Chance, ClientId, Nanos, NodeId, Purpose, RequestId, SortedMap, Stream, below};
use splitbrain_core::spec::family::ReadBack;
use splitbrain_core::spec::history::{Event, Stage};
use splitbrain_core::spec::outline::Outline;
use std::collections::VecDeque;
use std::rc::Rc;
use weights::Weights;

mod arrivals;
mod attempts;
mod client;
mod ending;
mod guests;
mod open_load;
mod overtime;
mod quiet;
mod read_back;
mod script;
mod settling;
mod table;
mod tour;
mod urged;
mod weights;

use client::{Client, Open, Rotation};
pub(crate) use open_load::OpenLoad;
use overtime::Pace;
use quiet::Quiet;
use tour::Tour;

/// What the engine must do next for a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ClientAction {
    /// Send the open operation to this node now, and start the timeout.
    Ask(NodeId),
    /// Retry at this time, unless the operation ends first.
    AskAt(Nanos),
    /// Begin the next operation at this time.
    BeginAt(Nanos),
    /// Nothing.
    Rest,
}

/// The kind of an operation.
#[derive(Clone, Copy)]
struct Kind {
    /// The index in the family's table.
    index: usize,
    /// The name in the table of requests.
    name: &'static str,
}

/// The number of operations for which a run reserves memory.
pub(crate) const ROOM_FOR_OPERATIONS: u64 = 3000;

/// The name of the reads with which a run ends.
const FINAL_READ: &str = "final-read";

/// All clients of a run.
pub(crate) struct Clients {
    config: WorkloadConfig,
    rotation: Rotation,
    /// The nodes that have not joined the cluster yet.
    unknown_nodes: Vec<NodeId>,
    /// The nearest nodes of the clients in zones, each with whether it is healthy.
    homes: SortedMap<NodeId, bool>,
    /// The name and the weight of each operation, in the order of the family's table.
    names: &'static [&'static str],
    weights: Vec<u64>,
    /// The weights for the fresh operations that must complete after the faults.
    fresh_weights: Vec<u64>,
    /// Whether the family may put reads before them, and from when on it does that for the others.
    pub reads_first: bool,
    pub reads_from: Option<Nanos>,
    /// The operations for which the family draws another one.
    pub unsupported: Vec<&'static str>,
    /// For each operation in the family's table, whether it needs more than one node to complete.
    proving: Vec<bool>,
    /// Whether the workload contains operations that measure progress. If it contains none, all operations do.
    has_progress: bool,
    /// Whether clients repeat a request that fails or gets no answer.
    pub retries: bool,
    /// Whether the network can copy a request. A refusal then says nothing about the copy.
    pub has_copies: bool,
    /// Whether each client stays with its node even after the faults.
    are_local: bool,
    /// Whether a walk decides when clients begin.
    waits_for_walk: bool,
    open_load: Option<OpenLoad>,
    quiet: Option<Quiet>,
    pub operations: Rc<dyn Operations>,
    clients: Vec<Client>,
    /// Whether the faults have ended. Clients may then exceed the configured number of operations.
    faults_ended: Option<Nanos>,
    /// The start of the settling phase. Each client must complete one operation that begins after this time.
    settled_from: Option<Nanos>,
    /// `None` unless clients must go through all kinds of operation in that phase.
    tour: Option<Box<Tour>>,
    /// The time in that phase in which failing clients wait. `None` unless they are those of a design.
    lull: Option<std::ops::Range<Nanos>>,
    /// The kinds that the tour requires. They outlast it.
    required: Vec<&'static str>,
    /// The only operation that is left, during the final reads.
    final_read: Option<OpId>,
    /// The reads that no client has begun. `None` before the read-back.
    unread: Option<VecDeque<ReadBack<OpId>>>,
    /// Whether a read that fails returns to that list.
    pub repeats_reads: bool,
    /// `None` until overtime begins.
    overtime: Option<Pace>,
    /// The operations of a script that no client has begun.
    script: Option<Vec<TimedOp>>,
    /// The operations of the guests that have not come, by the index of their fault.
    pub guest_ops: SortedMap<usize, GuestOp>,
    /// The occurrences of faults for which clients with a single operation go on, because they have had no effect yet.
    pub untested: Vec<usize>,
    /// The operations that have ended.
    rows: Vec<Request>,
    /// The latest result that referred only to nodes that were down.
    pub dead_end: Option<ReplyId>,
    /// The time at which the last operation of the workload began, if that was before the faults ended.
    used_up: Option<Nanos>,
    /// In an open workload: the clients without an operation, the number of arrivals, and their random stream.
    idle: VecDeque<ClientId>,
    arrived: u64,
    arrival_times: Stream,
    /// The request timeout of each client.
    pub timeouts: Vec<RequestTimeout>,
    pub count: ClientCount,
    /// The number of the current blockade, counted from 1. A blockade is a period under a fault in which the scenario
    /// expects no operation to complete.
    blockade: Option<u64>,
    blockades: u64,
    pub blocked: Blocked,
    /// The operation that ended last, until the caller takes it. For a completed operation, the second value is the
    /// time since which the client had been waiting for one to complete.
    pub ended: Option<(Ended, Option<Nanos>)>,
    pub history: Vec<NumberedEvent>,
    /// Operations that began or ended and are not in the trace yet. `None` if the run is not recorded.
    pub log: Option<Vec<TraceEvent>>,
    /// The draws about operations and pauses.
    pub draws: Draws,
}

impl Clients {
    pub fn new(
        family: &Outline,
        operations: Rc<dyn Operations>,
        mut config: WorkloadConfig,
        nodes: u32,
        seed: u64,
        draws: Draws,
    ) -> Self {
        config.once &= !config.is_open() && config.script.is_none();
        if config.once {
            config.operations = config.clients.into();
        }
        let bound = |number| number < config.bound;
        let client = |id| Client { bound: bound(id), ..Client::new(id, seed, nodes, bound(id) || config.once) };
        let Weights { weights, fresh_weights, has_progress } = Weights::of(family, &config);

        // Growing lists would be copied several times in every run.
        let room = config.operations.min(ROOM_FOR_OPERATIONS) as usize + config.clients as usize;
        let (proving, latencies) = ((config.clients > 0).then_some(0), Vec::with_capacity(room));
        Clients {
            rotation: Rotation { count: nodes, only: Vec::new() },
            unknown_nodes: Vec::new(),
            homes: SortedMap::new(),
            names: family.operations,
            weights,
            fresh_weights,
            reads_first: false,
            reads_from: None,
            unsupported: Vec::new(),
            proving: family.operations.iter().map(|name| family.proving.contains(name)).collect(),
            has_progress,
            retries: family.retries,
            has_copies: false,
            are_local: false,
            waits_for_walk: false,
            open_load: None,
            quiet: config.quiet.filter(|_| config.has_pauses()).map(|pause| Quiet::new(pause, seed)),
            operations,
            clients: (0..config.clients).map(client).collect(),
            faults_ended: None,
            settled_from: None,
            tour: None,
            lull: None,
            required: Vec::new(),
            final_read: None,
            unread: None,
            repeats_reads: true,
            overtime: None,
            script: None,
            guest_ops: SortedMap::new(),
            untested: Vec::new(),
            rows: Vec::with_capacity(room),
            dead_end: None,
            used_up: None,
            idle: VecDeque::new(),
            arrived: 0,
            arrival_times: Stream::new(seed, Purpose::Client, u32::MAX.into()),
            timeouts: vec![RequestTimeout::default(); config.clients as usize],
            count: ClientCount { proving, latencies, ..ClientCount::default() },
            blockade: None,
            blockades: 0,
            blocked: Blocked::default(),
            ended: None,
            history: Vec::with_capacity(2 * room),
            log: draws.are_recorded().then(Vec::new),
            draws,
            config,
        }
    }

    /// Returns the clients of the workload, without guests.
    pub fn ids(&self) -> impl Iterator<Item = ClientId> + use<> {
        (0..self.config.clients).map(ClientId::new)
    }

    /// Begins the client's next operation, if the workload has one left.
    pub fn begin(&mut self, id: ClientId, now: Nanos) -> ClientAction {
        if self.script.is_some() {
            return self.begin_scripted(id, now);
        }
        if self.unread.is_some() {
            return self.begin_read(id, now);
        }
        let toured = self.tour.as_ref().and_then(|tour| tour.next_kind(id));
        if toured.is_some() {
            self.leave_tour_if_over(id);
        }
        let client = &mut self.clients[id.index()];
        let is_used_up = self.count.begun >= self.config.operations && self.untested.is_empty();
        client.rests = self.faults_ended.is_none() && (is_used_up || self.waits_for_walk);
        if client.open.is_some() || client.fresh_done || client.rests {
            return ClientAction::Rest;
        }
        client.sequence += 1;
        self.return_home(id);
        let client = &mut self.clients[id.index()];
        // After the faults, a client must find a survivor. It asks the nodes in turn, because chance could keep missing
        // one.
        if self.config.roam > Chance::NEVER && !client.bound && self.settled_from.is_none() {
            client.roam(self.config.roam, &self.rotation);
        }
        // Each operation has its own part of the stream, so draws for earlier operations do not affect it.
        let like = self.draws.operation(now, RequestId { client: id, sequence: client.sequence });
        let mut draws = client.operations.part(u64::from(like));
        let word = draws.next_word();
        let weights = if self.settled_from.is_none() { &self.weights } else { &self.fresh_weights };
        let kind = toured.unwrap_or_else(|| pick(weights, word));
        let op =
            self.final_read.unwrap_or_else(|| match self.settled_from.or(self.reads_from.filter(|at| *at <= now)) {
                None => self.operations.draw(kind, id, &mut draws),
                Some(_) => self.operations.draw_fresh(kind, id, &mut draws),
            });
        let kind = self.drawn_kind(self.replaced_kind(kind, op).unwrap_or(kind));
        let name = if self.final_read.is_some() { FINAL_READ } else { kind.name };
        self.open(id, op, Kind { name, ..kind }, now)
    }

    /// Lets clients that read first do so again.
    pub fn on_possible_loss(&self) {
        if self.reads_from.is_some() {
            self.operations.on_possible_loss();
        }
    }

    fn drawn_kind(&self, index: usize) -> Kind {
        Kind { index, name: self.names[index] }
    }

    /// Makes `op` the client's open operation.
    fn open(&mut self, id: ClientId, op: OpId, kind: Kind, now: Nanos) -> ClientAction {
        let client = &mut self.clients[id.index()];
        let request = RequestId { client: id, sequence: client.sequence };
        let deadline = now + self.config.deadline;
        let event = Event { time: now, process: client.process, request, op, stage: Stage::Invoke, rank: None };
        self.history.push(event);
        if let Some(log) = &mut self.log {
            log.push(TraceEvent::Begun { request, op: self.operations.op_text(op) });
        }
        self.count.begun += 1;
        if self.faults_ended.is_none() && self.count.begun + self.count.dropped >= self.config.operations {
            self.used_up = Some(now);
        }
        self.blocked.begun += u64::from(self.blockade.is_some());
        // No limit applies if the client asks only one node, which may redirect every request, or if the operation
        // needs another client to change something first. An open workload can overload any cluster.
        let is_open = self.config.is_open() && self.overtime.is_none();
        let is_limited = !client.bound && !self.operations.depends_on_others(op) && !is_open;
        client.waiting = if is_limited { client.waiting.or(Some(now)) } else { None };
        client.open = Some(Open {
            request,
            op,
            kind: kind.index,
            name: kind.name,
            begun: now,
            deadline,
            attempts: 1,
            asked_at: now,
            refused: 0,
            errors: 0,
            redirected: false,
            is_pausing: false,
            redirected_by: None,
            blockade: self.blockade,
        });
        ClientAction::Ask(client.asks)
    }
}

/// Maps a random word to an index. The probability of each index is proportional to its weight.
fn pick(weights: &[u64], word: u64) -> usize {
    let mut rest = below(word, weights.iter().sum());
    weights
        .iter()
        .position(|weight| {
            let here = rest < *weight;
            rest = rest.wrapping_sub(*weight);
            here
        })
        .expect("a number below the sum of the weights")
}

#[cfg(test)]
mod tests;
