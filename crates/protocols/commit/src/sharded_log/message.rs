//! The commands of the groups, and the messages between nodes.

use super::service::Service;
use super::shards::{Content, Shards};
use super::{Config, Edit};
use crate::families::sharded_store::{Assignment, Group, GroupCommand, Shard, ShardFact};
use splitbrain_consensus::hosted::LogMessage;
use splitbrain_consensus::multi_paxos::MultiPaxos;
use splitbrain_core::kinds_of;
use splitbrain_core::node::{NodeId, RequestId, debug_is_inner};
use splitbrain_families::atomic_commit::{self, Decision, Op, Reply, Step, Value};
use std::fmt;
use std::sync::Arc;

/// The name of a transaction: its configuration, its coordinator, and a number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Txn(pub u32, pub Group, pub u64);

impl Txn {
    /// Returns the name of the transaction in facts.
    pub fn id(self) -> atomic_commit::Txn {
        let Txn(_, coordinator, number) = self;
        atomic_commit::Txn { epoch: coordinator.0, number: number as u32 }
    }
}

pub fn decision(commit: bool) -> Decision {
    if commit { Decision::Commit } else { Decision::Abort }
}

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

impl Command {
    /// Returns the command as facts show it.
    pub fn summary(&self) -> GroupCommand {
        match self {
            Command::Edit(edit, _) => GroupCommand::Edit(*edit),
            Command::Configure(next) => GroupCommand::Configure(next.number),
            Command::Install { shard, from, .. } => GroupCommand::Install(*shard, *from),
            Command::Installed { shard, .. } => GroupCommand::Installed(*shard),
            Command::Collect => GroupCommand::Collect,
            Command::Execute(Request(id, op, _)) => GroupCommand::Execute(*id, op.clone()),
            Command::Prepare(txn, steps) => GroupCommand::Prepare(txn.id(), steps.clone()),
            Command::Vote(txn, from, reads) => GroupCommand::Vote(txn.id(), *from, decision(reads.is_some())),
            Command::Finish { txn, commit } => GroupCommand::Finish(txn.id(), decision(*commit)),
            Command::Finished(txn, from) => GroupCommand::Finished(txn.id(), *from),
            Command::Restore(_) => GroupCommand::Restore,
        }
    }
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

/// Returns the kinds of messages as a trace names them.
pub(crate) fn message_kinds() -> Vec<&'static str> {
    let proposed = kinds_of! {
        Command: Edit Configure Install Installed Collect Execute Prepare Vote Finish Finished Restore
    };
    let direct = kinds_of!(Direct: Query Configurations Result);
    [proposed, direct, splitbrain_consensus::kinds_of_raft(), splitbrain_consensus::kinds_of_multi_paxos()].concat()
}
