//! The logs of the groups, on Raft or Multi-Paxos.

use super::message::{Command, In, Message};
use super::{Config, ShardedLog};
use crate::families::sharded_store::{CommandId, Group, ShardFact};
use splitbrain_consensus::hosted::{Consensus, HostsLog, Log, LogChange, LogMessage, Replica};
use splitbrain_consensus::multi_paxos::{self, MultiPaxos};
use splitbrain_consensus::raft::{self, Raft};
use splitbrain_core::node::{NodeId, Record, SortedMap, Stable, debug_is_inner};
use splitbrain_families::replicated_log::{self, LogFact};

/// The first record of each life. It also keeps the layout, which `check_durable` needs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Start {
    pub life: u32,
    pub replicas: u32,
    pub nodes: u32,
}

#[derive(Clone, Default)]
pub struct Disk {
    pub start: Start,
    pub raft: SortedMap<Group, Log<Command>>,
    pub multi_paxos: SortedMap<Group, Log<Command, MultiPaxos>>,
}

#[derive(Clone, Hash)]
pub enum Change {
    Start(Start),
    Raft(In<LogChange<Command>>),
    Paxos(In<LogChange<Command, multi_paxos::Change>>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Duty {
    Retry,
    Administrator,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    Own(Duty),
    Raft(In<raft::Timer>),
    Paxos(In<multi_paxos::Timer>),
}

debug_is_inner!(Change: Start, Raft, Paxos);
debug_is_inner!(Timer: Own, Raft, Paxos);

impl Stable for Disk {
    type Record = Change;

    fn apply(&mut self, change: Change) {
        match change {
            Change::Start(start) => self.start = start,
            Change::Raft(In(group, change)) => self.raft.entry(group).or_default().apply(change),
            Change::Paxos(In(group, change)) => self.multi_paxos.entry(group).or_default().apply(change),
        }
    }
}

/// Emits the facts that follow from a record of a group's log.
pub fn facts_of<P: Consensus>(group: Group, change: &LogChange<Command, Record<P>>, emit: &mut impl FnMut(ShardFact)) {
    match change {
        LogChange::Command(name, command) => {
            emit(ShardFact::Stored { group, id: CommandId(*name), command: command.summary() });
        }
        LogChange::Entries(change) => P::facts_of(change, &mut |fact| emit(ShardFact::of_log(group, with_id(fact)))),
        LogChange::Prune => {}
    }
}

/// Makes the entry in a fact refer to its stored command. The operation that the log itself has there means nothing.
fn with_id(mut fact: LogFact) -> LogFact {
    if let LogFact::Appended { entry, .. } | LogFact::Accepted { entry, .. } | LogFact::Decided { entry, .. } =
        &mut fact
        && let replicated_log::Command::Apply(name, _) = entry.command
    {
        entry.command = CommandId(name).in_entry();
    }
    fact
}

#[derive(Clone, Debug)]
pub enum AnyLog {
    Raft(Box<Replica>),
    Paxos(Box<Replica<MultiPaxos>>),
}

/// Evaluates an expression for the replica of either protocol.
macro_rules! either {
    ($any:expr, $log:ident => $expression:expr) => {
        match $any {
            AnyLog::Raft($log) => $expression,
            AnyLog::Paxos($log) => $expression,
        }
    };
}
pub(super) use either;

macro_rules! hosts {
    ($protocol:ident, $variant:ident, $field:ident) => {
        impl HostsLog<$protocol> for ShardedLog {
            type Group = Group;
            type Command = Command;

            fn log_config(config: &Config) -> &$field::Config {
                &config.$field
            }

            fn replicas(config: &Config, _: u32) -> u32 {
                config.replicas
            }

            fn first_replica(group: Group, config: &Config, nodes: u32) -> NodeId {
                group.first_node(config.replicas, nodes)
            }

            fn log(group: Group, disk: &Disk) -> &Log<Command, $protocol> {
                &disk.$field[&group]
            }

            fn log_mut(group: Group, disk: &mut Disk) -> &mut Log<Command, $protocol> {
                disk.$field.entry(group).or_default()
            }

            fn log_message(group: Group, message: LogMessage<Command, $protocol>) -> Message {
                Message::$variant(In(group, message))
            }

            fn log_timer(group: Group, timer: $field::Timer) -> Timer {
                Timer::$variant(In(group, timer))
            }

            fn log_record(group: Group, change: LogChange<Command, Record<$protocol>>) -> Change {
                Change::$variant(In(group, change))
            }

            fn log_fact(group: Group, fact: LogFact) -> Option<ShardFact> {
                Some(ShardFact::of_log(group, fact))
            }
        }
    };
}

hosts!(Raft, Raft, raft);
hosts!(MultiPaxos, Paxos, multi_paxos);
