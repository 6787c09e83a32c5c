//! The end of a run: creates the summary and drops the state of the run.

use crate::cluster::nodes::Cluster;
use crate::cluster::panic_origin::record_ending;
use crate::cluster::panics::{Panic, catch_panic};
use crate::network::state::Traffic;
use crate::observe::checks::outside_of_steps;
use crate::observe::coverage::Coverage;
use crate::observe::summary::{ClientCount, Ending, Summary};
use crate::observe::trace::{Line, Recording, TraceEvent};
use crate::overrides::{Draw, Draws};
use crate::run::timed::{Outcome, TimedRun};
use splitbrain_core::node::{Digest, Nanos, Node, NodeId, RequestId};
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::history::{Event, Stage};
use splitbrain_core::spec::oracle::Oracle;

impl<N: Node<Family: FamilySpec>> TimedRun<'_, N> {
    /// Ends the run and returns its outcome. Dropping the nodes and their messages may panic, which is a violation too.
    pub fn finish(mut self, ending: Ending) -> Outcome<N> {
        self.cluster.drop_nodes();
        let sent =
            self.transport.queue.take_all().chain(self.transport.holds.release_all()).chain(self.inboxes.take_all());
        self.cluster.drop_sent(sent);
        let ending = match ending {
            Ending::Violated(_) => ending,
            Ending::Completed | Ending::Stalled(_) | Ending::Undecided(_) | Ending::Unplayable(_) => {
                self.ending_so_far().unwrap_or(ending)
            }
        };
        record_ending(&ending, self.cluster.recording.as_mut());
        self.transport.measures.close(self.cluster.now.min(self.setup.run_for));
        self.clients.count.latencies.sort_unstable();
        let measures = self.transport.measures.clone();
        let doubts = std::mem::take(&mut self.transport.doubts).times(self.cluster.now);
        let idle_changes = self.take_draws();
        let mut summary = Summary {
            settled: self.settled_in,
            outside: self.outside(),
            blocked: self.setup.blocks.map(|_| self.clients.blocked),
            leaderless: N::Family::HAS_LEADERS.then_some(measures.longest_leaderless),
            leaderless_spells: measures.leaderless,
            term_bumps: N::Family::HAS_LEADERS.then_some(measures.bumps),
            leader_changes: N::Family::HAS_LEADERS.then_some(measures.leader_changes),
            doubts: Some(doubts).filter(|doubts| !doubts.times.is_empty()),
            traffic: self.transport.network.traffic,
            idle_changes,
            faults: std::mem::take(&mut self.faults),
            clients: std::mem::take(&mut self.clients.count),
            longest_wait_when_stable: self.transport.liveness.longest(),
            late: self.transport.liveness.found(self.cluster.steps),
            ..self.cluster.summary(ending)
        };
        summary.checked.extend(self.transport.liveness.counts());
        let mut history = std::mem::take(&mut self.clients.history);
        rank(&mut history, &self.transport.answered);
        let recording = self.cluster.recording.take();
        let TimedRun { cluster, transport, clients, inboxes, .. } = self;
        let (config, rest) = cluster.take_config();
        summary.drop_rest::<N::Family, _>((rest, transport, clients, inboxes));
        Outcome { summary, history, recording, config: Some(config) }
    }
}

impl<N: Node<Family: FamilySpec>> TimedRun<'_, N> {
    /// Moves the draws into the trace, if there is one. Returns the changes of draws that were never made.
    fn take_draws(&mut self) -> Vec<Draw> {
        let lists = [&mut self.transport.network.draws, &mut self.transport.draws, &mut self.clients.draws];
        let (idle, made): (Vec<_>, Vec<_>) = lists.map(Draws::take).into_iter().unzip();
        let choices = NodeId::all(self.setup.nodes).flat_map(|node| {
            let unused = self.cluster.slots[node.index()].choices.unused().into_iter();
            unused.map(move |(number, result)| Draw::Choice { node, number, result })
        });
        let idle = idle.into_iter().flatten().chain(choices).collect();
        if let Some(recording) = &mut self.cluster.recording {
            let choice = |line: &Line| match (&line.what, line.node) {
                (TraceEvent::Chose { number, answer }, Some(node)) => {
                    Some((line.time, Draw::Choice { node, number: *number, result: *answer }))
                }
                _ => None,
            };
            recording.draws = made.into_iter().flatten().chain(recording.lines.iter().filter_map(choice)).collect();
            recording.draws.sort_by_key(|(time, _)| *time);
        }
        idle
    }
}

/// Adds the rank of each operation to its last event. `answered` contains the requests whose results nodes have sent.
fn rank<O, R>(history: &mut [Event<O, R>], answered: &[RequestId]) {
    let mut ranks: Vec<(RequestId, u32)> = answered.iter().copied().zip(0..).collect();
    ranks.sort_unstable();
    for event in history.iter_mut().filter(|event| !matches!(event.stage, Stage::Invoke)) {
        let first = ranks.partition_point(|(request, _)| *request < event.request);
        event.rank = ranks.get(first).filter(|(request, _)| *request == event.request).map(|(_, rank)| *rank);
    }
}

impl<N: Node<Family: FamilySpec>> Cluster<N> {
    /// Returns the configuration, whose planted bugs have counted their effects, and all other values that belong to
    /// the protocol.
    pub fn take_config(self) -> (N::Config, impl Sized + use<N>) {
        let Cluster { config, slots, judge, effects, .. } = self;
        (config, (slots, judge, effects))
    }

    /// Summarizes the actions of the nodes. Leaves out what only timed runs or only schedules know.
    pub fn summary(&self, ending: Ending) -> Summary {
        let judge = &self.judge;
        Summary {
            digest: judge.digest.to_string(),
            steps: self.steps,
            time: self.now,
            watched: judge.watches.seen().to_vec(),
            reached_at_start: judge.watches.reached_at_start().to_vec(),
            records_lost: self.records_lost,
            disk_losses: judge.disk_losses.clone(),
            reached: judge.reached(),
            covered: judge.covered.clone(),
            sometimes: judge.oracle().sometimes(),
            counted: judge.oracle().counted(),
            skipped: 0,
            checked: judge.checked(),
            ..Summary::of_nothing(ending)
        }
    }
}

impl<N: Node<Family: FamilySpec>> Outcome<N> {
    /// Creates the outcome of a run that could not start, because the code of the protocol or its family panicked.
    pub(crate) fn of_nothing(panic: Panic, record: bool) -> Self {
        let ending = outside_of_steps::<N::Family>(panic, 0, Nanos::ZERO);
        let mut recording = record.then(Recording::default);
        record_ending(&ending, recording.as_mut());
        Outcome { summary: Summary::of_nothing(ending), history: Vec::new(), recording, config: None }
    }
}

impl Summary {
    /// Creates a summary in which all counters are 0.
    #[doc(hidden)]
    pub fn of_nothing(ending: Ending) -> Self {
        Summary {
            ending,
            digest: Digest::default().to_string(),
            steps: 0,
            time: Nanos::ZERO,
            settled: None,
            traffic: Traffic::default(),
            outside: Vec::new(),
            records_lost: Default::default(),
            disk_losses: Vec::new(),
            reached_at_start: Vec::new(),
            bugs: Vec::new(),
            longest_wait_when_stable: None,
            late: Vec::new(),
            faults: Vec::new(),
            clients: ClientCount::default(),
            watched: Vec::new(),
            blocked: None,
            leaderless: None,
            leaderless_spells: Vec::new(),
            term_bumps: None,
            leader_changes: None,
            doubts: None,
            not_guaranteed: Vec::new(),
            stronger: None,
            counted: Vec::new(),
            reached: Vec::new(),
            covered: Coverage::default(),
            sometimes: Default::default(),
            skipped: 0,
            idle_changes: Vec::new(),
            checked: Vec::new(),
        }
    }

    /// Drops the remaining state of a run. If this panics, the run ends with a violation, unless it already has one.
    pub(crate) fn drop_rest<F: FamilySpec, T>(&mut self, rest: T) {
        if let Err(panic) = catch_panic(|| drop(rest)) {
            let ending = outside_of_steps::<F>(panic, self.steps, self.time);
            if !matches!(self.ending, Ending::Violated(_)) {
                self.ending = ending;
            }
        }
    }
}
