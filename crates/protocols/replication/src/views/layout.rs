//! What distinguishes the protocols: from which server each one copies the log, and which server commits entries and
//! answers clients.

use crate::views::{View, ViewNode};
use schemars::JsonSchema;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use splitbrain_consensus::raft;
use splitbrain_core::node::{Bugs, Context, Feature, Nanos, NodeId, PlantedBug};
use splitbrain_families::replicated_log::Term;
use std::fmt::Debug;
use std::hash::Hash;

/// The settings that all protocols with views share.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Shared {
    /// The number of view servers: the first nodes.
    pub view_servers: u32,
    /// The number of servers that begin outside of the in-sync set: the last nodes.
    pub spares: u32,
    /// The number of servers that must be in sync before the primary accepts writes.
    pub min_in_sync: u32,
    /// Which backup becomes the primary after a failure.
    pub successor: Successor,
    /// The time between two signs of life.
    pub ping: Nanos,
    /// The number of pings that a server may miss before it is considered dead.
    pub misses: u32,
    /// The maximum number of entries in one message.
    pub batch: u32,
    /// The number of committed entries after which a server takes a snapshot and shortens its log.
    pub snapshot_every: u64,
}

/// Which backup becomes the primary after a failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Successor {
    /// The backup with the most recent log, as far as the view service knows.
    MostRecent,
    /// The backup that has been in the in-sync set for longest. This is the recipe for lock services, in which the
    /// client with the lowest sequential node leads.
    FirstInLine,
}

/// When a client gets its answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answers {
    /// When the entry is committed.
    Committed,
    /// When this number of backups have the entry on disk.
    Copied(u32),
    /// When the primary has the entry on its own disk.
    Appended,
}

/// Which server answers reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reads {
    /// Reads go through the log, like writes.
    Log,
    /// The server that commits entries.
    Committer,
    /// Any server in sync.
    Anyone,
}

/// A mistake in the shared part that a scenario can plant. The protocols list the ones that they support.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "each protocol describes its planted bugs")]
pub enum Mistake {
    AnsweredTooEarly,
    ReadsUnconfirmed,
    OldViewAccepted,
    UncleanElection,
    ViewWithoutQuorum,
    AddedTooEarly,
    OldCommitTrusted,
    BackupDropped,
    SessionsNotTransferred,
    OldTransferAccepted,
    AppendNotSynced,
    TruncatedToCommit,
    TermNotCompared,
    RestartKeepsView,
    CommittedByAnyone,
    CommitNotAsked,
    OldAnswerCounted,
}

/// The context of a handler.
pub type Cx<'a, 'b, L> = &'a mut Context<'b, ViewNode<L>>;

/// The way in which the servers of a view copy the log.
pub trait Layout: Copy + Debug + Eq + Hash + 'static {
    /// A description of the protocol in one line.
    const ABOUT: &'static str;
    /// The source that the protocol follows.
    const SOURCE: &'static str;
    /// The bugs that a scenario can plant.
    const BUGS: &'static [PlantedBug];
    /// Whether servers pass requests on to the right one. If not, they redirect the client.
    const PASSES_ON: bool;
    /// See [`Protocol::FEATURE_SIGNS`](splitbrain_core::node::Protocol::FEATURE_SIGNS).
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = &[];

    /// The settings of the protocol.
    type Config: Clone + Serialize + DeserializeOwned + JsonSchema + Send + Sync;
    /// The planted bugs.
    type Bug: Copy + PartialEq + Serialize;

    /// Returns the settings that all protocols with views share.
    fn shared(config: &Self::Config) -> Shared;
    /// Returns the configuration of Raft, which the view servers run.
    fn raft(config: &Self::Config) -> &raft::Config;
    /// Returns the planted bugs that are switched on.
    fn bugs(config: &Self::Config) -> &Bugs<Self::Bug>;
    /// Returns the planted bug that makes a mistake in the shared part.
    fn bug(mistake: Mistake) -> Option<Self::Bug>;
    /// The plans under which the protocol guarantees nothing.
    const NOT_UNDER: &'static [&'static str] = &[];
    /// See [`Protocol::features`](splitbrain_core::node::Protocol::features).
    fn features() -> Vec<Feature>;
    /// See [`Protocol::not_guaranteed`](splitbrain_core::node::Protocol::not_guaranteed).
    fn not_guaranteed(config: &Self::Config) -> Vec<&'static str> {
        let _ = config;
        Vec::new()
    }
    /// Checks the settings that only this protocol has, for a number of servers with a copy.
    ///
    /// # Errors
    /// See [`Protocol::check_config`](splitbrain_core::node::Protocol::check_config).
    fn check(config: &Self::Config, servers: u32) -> Result<(), (&'static str, String)> {
        let _ = (config, servers);
        Ok(())
    }

    /// Returns the server from which this one copies the log. `None` for the primary.
    fn source(view: &View, server: NodeId) -> Option<NodeId>;
    /// Returns the server that learns first that an entry is committed.
    fn committer(view: &View) -> NodeId;
    /// Returns when clients get their answers.
    fn answers(config: &Self::Config) -> Answers {
        let _ = config;
        Answers::Committed
    }
    /// Returns which server answers reads.
    fn reads(config: &Self::Config) -> Reads;
    /// Whether servers assume that every removed server has crashed. Reads then need no confirmation.
    fn trusts_detector(config: &Self::Config) -> bool {
        let _ = config;
        false
    }

    /// Describes what the configuration guarantees, as the checks of the family read it.
    ///
    /// Derive this directly from the configuration. The default uses the functions that also steer the servers, so the
    /// checks cannot notice a mistake in those.
    fn guarantees(config: &Self::Config) -> Value {
        let early_copies = match Self::answers(config) {
            Answers::Committed => None,
            Answers::Copied(copies) => Some(copies),
            Answers::Appended => Some(0),
        };
        let shared = Self::shared(config);
        json!({
            "min_in_sync": shared.min_in_sync,
            "early_copies": early_copies,
            "confirms_reads": Self::reads(config) != Reads::Log && !Self::trusts_detector(config),
            "copies_primary": false,
            "failover": { "misses": shared.misses, "most_recent": shared.successor == Successor::MostRecent },
        })
    }

    /// Returns whether a mistake is planted, and counts that it acts now.
    fn makes(config: &Self::Config, mistake: Mistake) -> bool {
        Self::makes_if(config, mistake, || true)
    }
    /// Returns whether a mistake is planted and `differs` returns true, and if so, counts that it acts now.
    fn makes_if(config: &Self::Config, mistake: Mistake, differs: impl FnOnce() -> bool) -> bool {
        Self::bug(mistake).is_some_and(|bug| Self::bugs(config).makes_if(bug, differs))
    }
}

impl Shared {
    /// Whether the node is a view server.
    pub fn is_view_server(self, node: NodeId) -> bool {
        node.index() < self.view_servers as usize
    }

    /// Iterates over the view servers.
    pub fn view_servers(self) -> impl Iterator<Item = NodeId> + use<> {
        NodeId::all(self.view_servers)
    }

    /// Iterates over the servers with a copy in a cluster of `nodes` nodes.
    pub fn servers(self, nodes: u32) -> impl Iterator<Item = NodeId> + use<> {
        NodeId::all(nodes).skip(self.view_servers as usize)
    }

    /// Returns the first view.
    pub fn first_view(self, nodes: u32) -> View {
        let in_sync = self.servers(nodes).take((nodes - self.view_servers - self.spares) as usize).collect();
        View { number: Term(1), in_sync }
    }

    /// Returns the time after which a silent server is considered dead.
    pub fn dead_after(self) -> Nanos {
        self.ping * u64::from(self.misses + 1)
    }
}
