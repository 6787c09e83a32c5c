//! The commands of the groups, and the messages between nodes.

use super::service::Service;
use super::shards::{Content, Shards};
use super::{Config, Edit};
use crate::families::sharded_store::{Assignment, Group, Shard, ShardFact};
use splitbrain_consensus::multi_paxos::MultiPaxos;
use splitbrain_consensus::raft::LogMessage;
use splitbrain_core::node::{NodeId, RequestId, debug_is_inner};
use splitbrain_families::atomic_commit::{Op, Reply, Step, Value};
use std::fmt;
use std::sync::Arc;

/// The name of a transaction: its configuration, its coordinator, and a number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Txn(pub u32, pub Group, pub u64);

/// A request, with the node at which its client waits.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Request(pub RequestId, pub Op, pub NodeId);

/// An entry in the log of a group.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Command {
    /// For the service. The administrator numbers its requests, so that each counts once.
    Edit(Edit, Option<usize>),
    Configure(Arc<Assignment>),
    Install {
        config: u32,
        shard: Shard,
        from: Group,
        content: Content,
    },
    Installed {
        config: u32,
        shard: Shard,
    },
    Collect,
    Execute(Request),
    Prepare(Txn, Vec<Step>),
    /// The values that a group has read, or `None` for a vote to abort.
    Vote(Txn, Group, Option<Vec<Value>>),
    Finish {
        txn: Txn,
        commit: bool,
    },
    Finished(Txn, Group),
    /// A snapshot.
    Restore(Box<State>),
}

/// The replicated state of a group.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Service(Service),
    Shards(Box<Shards>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Direct {
    /// Asks a replica of the service for the configurations from this number on.
    Query(usize),
    Configurations(Vec<Arc<Assignment>>),
    Result(RequestId, Reply),
}

/// Something that belongs to a group. Traces show it as `g2:AppendEntries`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct In<T>(pub Group, pub T);

impl<T: fmt::Debug> fmt::Debug for In<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{:?}", self.0, self.1)
    }
}

#[derive(Clone, Hash)]
pub enum Message {
    Raft(In<LogMessage<Command>>),
    Paxos(In<LogMessage<Command, MultiPaxos>>),
    Propose(In<Command>),
    Direct(Direct),
}

debug_is_inner!(Message: Raft, Paxos, Propose, Direct);

/// What follows from a command. Every replica emits the facts, and only the leader sends the rest.
pub struct Output<'c> {
    pub config: &'c Config,
    pub facts: Vec<ShardFact>,
    pub commands: Vec<In<Command>>,
    pub results: Vec<(NodeId, RequestId, Reply)>,
}

impl<'c> Output<'c> {
    pub fn new(config: &'c Config) -> Self {
        Output { config, facts: Vec::new(), commands: Vec::new(), results: Vec::new() }
    }

    pub fn tell(&mut self, group: Group, command: Command) {
        self.commands.push(In(group, command));
    }
}
