//! The open load: requests arrive at `workload.rate`, whatever the cluster does (Schroeder, Wierman & Harchol-Balter
//! 2006).
//!
//! Each interval of 1/rate has one arrival, at a random moment. The number of requests is thus exact, and they do not
//! keep step with heartbeats or faults. A request ends at its deadline, so a pool of connections can be large enough
//! for all of them. To the rest of the engine, each connection is a client.
//!
//! Requests share what they know, as those of one client library do: they go to the node that has served last. The size
//! of the pool therefore changes nothing. Clients that the scenario tells apart, by a zone, by `workload.bound` or in a
//! partition, are *sources* that take turns, and each has its own knowledge.

use crate::clients::workload::{ClientAction, Clients, Rotation};
use crate::config::WorkloadConfig;
use crate::faults::declared::Fault;
use crate::network::client_cuts::Pool;
use crate::run::setup::Setup;
use splitbrain_core::node::{ClientId, Nanos, NodeId, RequestId, below};

pub(crate) struct OpenLoad {
    /// The time at which the arrivals end. The faults stay for one more deadline, so that no request is saved by their
    /// end.
    pub until: Nanos,
    pub pool: Pool,
    sources: Vec<Source>,
}

struct Source {
    /// The connections without a request. The last one is used first, so a healthy run needs few of them.
    idle: Vec<ClientId>,
    /// The node to which requests go, and the time at which it has last answered one.
    node: NodeId,
    answered_at: Nanos,
    /// The time at which the node will have been silent for a whole timeout, if a request has ended before that.
    silent_at: Option<Nanos>,
    /// These requests, each with the end of its timeout.
    awaited: Vec<(RequestId, Nanos)>,
}

impl Source {
    /// Goes on to the next node if this one has been silent for a timeout. The deadline has no part in this, or a
    /// shorter one would find a new leader sooner.
    fn leave_if_silent(&mut self, now: Nanos, rotation: &Rotation) {
        if self.silent_at.take_if(|silent_at| *silent_at <= now).is_some() {
            self.node = rotation.after(self.node);
        }
    }
}

impl WorkloadConfig {
    /// Returns whether clients differ in more than their zone, so that their number matters to an open load.
    pub fn tells_clients_apart(&self, faults: &[Fault]) -> bool {
        let mut parties = faults.iter().filter_map(|fault| fault.shape()).flat_map(|shape| shape.parties());
        self.bound > 0 || parties.any(|(party, _)| party.client().is_some_and(|one| one.index() >= self.zones.len()))
    }
}

impl OpenLoad {
    /// Returns the load of a workload that has a rate. `are_local` says whether each client belongs to a node.
    pub fn new(setup: &Setup, are_local: bool) -> Option<Self> {
        let workload = &setup.workload;
        let rate = workload.rate?;

        let are_told_apart = are_local || workload.tells_clients_apart(&setup.faults);
        let sources = if are_told_apart { workload.clients } else { workload.zones.len().max(1) as u32 };

        // A deadline touches at most two more intervals than it holds.
        let each = rate.count_in(workload.deadline) / u64::from(sources) + 2;
        let pool = Pool { size: each as u32 * sources, sources };
        Some(OpenLoad { until: setup.end_of_open_load()?, pool, sources: Vec::new() })
    }
}

impl Clients {
    /// Fills the pool. Each source begins with the node of its first connection.
    pub fn start_open_load(&mut self, mut load: OpenLoad, probing: &[&str]) {
        for first in 0..load.pool.sources {
            let client = &self.clients[first as usize];
            let (node, home, bound) = (client.asks, client.home, client.bound);
            let idle: Vec<ClientId> =
                (first..load.pool.size).step_by(load.pool.sources as usize).rev().map(ClientId::new).collect();
            for id in &idle {
                let connection = &mut self.clients[id.index()];
                (connection.home, connection.bound) = (home, bound);
            }
            load.sources.push(Source { idle, node, answered_at: Nanos::ZERO, silent_at: None, awaited: Vec::new() });
        }
        self.open_load = Some(load);

        // Local reads would hide an outage, and the operations of administrators would cause one.
        if self.config.mix.is_empty() && !probing.is_empty() {
            self.weights = self.names.iter().map(|name| u64::from(probing.contains(name))).collect();
        }
    }

    pub fn pool(&self) -> Option<Pool> {
        self.open_load.as_ref().map(|load| load.pool)
    }

    /// Returns the time of the next arrival, unless the load is over.
    pub(super) fn next_at_rate(&mut self) -> Option<Nanos> {
        let (rate, load) = self.config.rate.zip(self.open_load.as_ref())?;
        let (from, until) = (rate.time_of(self.arrived), rate.time_of(self.arrived + 1));
        self.arrived += 1;
        let at = from + Nanos(below(self.arrival_times.next_word(), (until - from).0));
        (at < load.until).then_some(at)
    }

    /// Returns the connection for the request that arrives now.
    pub(super) fn connect(&mut self, now: Nanos) -> Option<ClientId> {
        let sources = &mut self.open_load.as_mut()?.sources;
        let turn = (self.arrived - 1) % sources.len() as u64;
        let source = &mut sources[turn as usize];
        let id = source.idle.pop().expect("the pool has a connection for every request within a deadline");
        source.leave_if_silent(now, &self.rotation);

        let client = &mut self.clients[id.index()];
        client.asks = source.node;
        client.turn = self.rotation.turn_of(source.node);
        Some(id)
    }

    /// Returns a connection to the pool, if it belongs to one.
    pub(super) fn disconnect(&mut self, id: ClientId) {
        if let Some(source) = self.source(id) {
            source.idle.push(id);
        }
    }

    /// Returns whether this client is a connection of the open load. After the faults, one continues as a plain client.
    #[inline]
    pub(super) fn is_connection(&self, id: ClientId) -> bool {
        self.open_load.is_some() && self.faults_ended.is_none() && !self.is_guest(id)
    }

    fn source(&mut self, id: ClientId) -> Option<&mut Source> {
        let is_connection = self.is_connection(id);
        let load = self.open_load.as_mut().filter(|_| is_connection)?;
        Some(&mut load.sources[load.pool.source_of(id).index()])
    }

    /// Lets later requests go to a node that has given a result. Nobody listens after both the deadline and the
    /// timeout, or the backlog of an overloaded node would keep all requests there.
    #[inline]
    pub(super) fn prefer(&mut self, request: RequestId, node: NodeId, now: Nanos) {
        let is_open = self.clients[request.client.index()].open.as_ref().is_some_and(|open| open.request == request);
        if let Some(source) = self.source(request.client)
            && (is_open || source.awaited.iter().any(|(other, until)| *other == request && now <= *until))
        {
            source.node = node;
            source.answered_at = now;
            source.silent_at = None;
        }
    }

    /// Handles the timeout of a connection's attempt.
    pub(super) fn on_connection_timed_out(&mut self, id: ClientId, now: Nanos) -> ClientAction {
        let client = &self.clients[id.index()];
        let open = client.open.as_ref().expect("only an open request times out");
        let (asked, asked_at, deadline) = (client.asks, open.asked_at, open.deadline);
        let (is_bound, silent_at) = (client.bound, asked_at + self.config.timeout);

        // A node that redirects to a silent one is no better. But one that has served others meanwhile is alive, and
        // only this request has had bad luck.
        let blamed = [asked, self.rotation.node(client.turn)];
        let load = self.open_load.as_mut().expect("the caller has checked it");
        let source = &mut load.sources[load.pool.source_of(id).index()];
        if !is_bound && blamed.contains(&source.node) && source.answered_at <= asked_at {
            source.silent_at = Some(source.silent_at.map_or(silent_at, |earlier| earlier.min(silent_at)));
        }
        if now < silent_at {
            source.awaited.retain(|(_, until)| now <= *until);
            source.awaited.push((open.request, silent_at));
        }
        source.leave_if_silent(now, &self.rotation);
        let node = source.node;

        // A second attempt could take effect twice, but the answer to the first one may still come.
        if !self.retries && now < deadline {
            return ClientAction::AskAt(deadline);
        }
        let client = &mut self.clients[id.index()];
        client.asks = node;
        client.turn = self.rotation.turn_of(node);
        self.ask_again(id, now, true)
    }
}
