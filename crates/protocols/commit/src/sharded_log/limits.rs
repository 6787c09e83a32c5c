//! How long requests and recovery may take, derived from the timers and from the rounds of messages.

use super::{Config, ShardedLog, Via};
use splitbrain_consensus::multi_paxos::MultiPaxos;
use splitbrain_consensus::raft::Raft;
use splitbrain_core::node::{Delays, Nanos, Protocol};
use splitbrain_parts::quorum::majority;

/// The maximum number of groups in a transaction: the workload draws up to four steps.
const VOTERS_MAX: u32 = 4;

/// The number of successive configurations that can make one request start again, if the groups keep up with them.
const MISSES_MAX: u64 = 3;

/// The number of splits that the limits allow for. The true number depends on the workload.
const SPLITS: u64 = 8;

/// The time limits of a configuration.
pub struct Limits<'a> {
    config: &'a Config,
    delays: &'a Delays,
    /// The time until every group has a leader.
    elections: Nanos,
    /// The time until a follower learns of a commit.
    heartbeat: Nanos,
    /// The time for a message to a group and for the commit of its command, behind those of all clients.
    hop: Nanos,
}

impl<'a> Limits<'a> {
    pub fn new(config: &'a Config, delays: &'a Delays) -> Self {
        let (elections, heartbeat) = match config.via {
            Via::Raft => {
                let log = &config.raft;
                (Raft::recovery_bound(log, config.replicas, delays), log.heartbeat)
            }
            Via::MultiPaxos => {
                let log = &config.multi_paxos;
                (MultiPaxos::recovery_bound(log, config.replicas, delays), log.heartbeat)
            }
        };
        let hop =
            delays.message_max + delays.round_trip() * (1 + u64::from(delays.clients) / ShardedLog::batch(config));
        Limits { config, delays, elections, heartbeat, hop }
    }

    /// Returns the number of configurations after the first.
    fn changes(&self) -> u64 {
        let splits = if self.config.split_above.is_some() { SPLITS } else { 0 };
        self.config.changes.len() as u64 + u64::from(self.config.random_changes) + splits
    }

    /// `Execute`, a `Prepare` and a `Vote` for each group in turn, and `Finish`, which releases the locks.
    fn transaction(&self) -> Nanos {
        self.hop * u64::from(2 * self.config.groups.min(VOTERS_MAX) + 2)
    }

    /// A request reaches its node, waits for the locks of all other clients, runs, and is answered.
    fn request(&self) -> Nanos {
        self.transaction() * u64::from(self.delays.clients) + self.delays.round_trip() * 2 + self.delays.refusal_max
    }

    /// A node learns of a configuration. It asks the replicas of the service in turn, and a minority may be down.
    fn news(&self) -> Nanos {
        let queries = self.config.replicas - majority(self.config.replicas) + 1;
        self.heartbeat + self.config.retry * u64::from(queries) + self.delays.round_trip()
    }

    /// The groups pass through one configuration: `Configure`, `Install`, `Installed` and `Collect`. The first waits
    /// for a `Retry`, and so does an `Install` that has come too early.
    fn configuration(&self) -> Nanos {
        self.config.retry * 2 + self.hop * 4
    }

    /// A configuration delays a request: the groups learn of it, end their transactions and move the shards. The
    /// client's node repeats the request at its second `Retry`.
    fn miss(&self) -> Nanos {
        self.news() + self.transaction() + self.configuration() + self.config.retry * 2
    }

    /// The groups elect leaders, and catch up with every configuration that the service may have made meanwhile.
    pub fn recovery(&self) -> Nanos {
        self.elections + self.news() + self.configuration() * self.changes()
    }

    /// Returns the longest wait of a client. Nodes route by the latest configuration, so if the administrator is
    /// faster than the groups, a request may wait until they have passed through all configurations.
    pub fn steady(&self) -> Nanos {
        let every = self.config.change_every;
        let is_alone = every.min >= self.request() + self.miss() && self.config.split_above.is_none();
        let misses = if is_alone { 1 } else { MISSES_MAX };

        let keep_up = every.min + every.max >= self.configuration() * 2;
        let backlog = if keep_up { Nanos::ZERO } else { self.configuration() * self.changes() };
        self.request() + self.miss() * misses.min(self.changes()) + backlog
    }

    /// On average, a client waits for half of the others. There is no such limit while shards move.
    pub fn average(&self) -> Option<Nanos> {
        let own = self.delays.round_trip() * 2 + self.delays.refusal_max;
        (self.changes() == 0).then(|| self.transaction() * self.delays.clients_ahead() + own)
    }

    /// The groups elect leaders, a client finds a node that answers, and the groups adopt a configuration or serve the
    /// client. Either is progress, which starts the limit again.
    pub fn liveness(&self, nodes: u32) -> Nanos {
        self.elections + self.delays.retry_max * u64::from(nodes) + self.miss() + self.request()
    }
}
