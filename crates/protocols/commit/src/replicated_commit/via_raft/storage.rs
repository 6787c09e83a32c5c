//! The durable state of the groups: a replicated log for each, and the commands in it.

use crate::parts::resource::Work;
use crate::replicated_commit::{Change, Config, Disk, Message, ReplicatedCommit, Timer, Why};
use splitbrain_consensus::hosted::{HostsLog, Log, LogChange, LogMessage};
use splitbrain_consensus::raft::{self, Raft};
use splitbrain_core::node::{Node, NodeId, NotDurable, RequestId, SortedMap, Stable};
use splitbrain_families::atomic_commit::{CommitFact, Decision, Part, Site, Txn};
use splitbrain_families::replicated_log::LogFact;

/// The number of a group: 0 is the coordinator, and the sites start from 1.
pub type Group = u32;

/// The coordinator's group.
pub(super) const COORDINATOR: Group = 0;

/// Returns the group of a site.
pub(super) fn group_of(site: Site) -> Group {
    site.0 + 1
}

/// Returns the site of a group, or `None` for the coordinator.
pub(super) fn site_of(group: Group) -> Option<Site> {
    group.checked_sub(1).map(Site)
}

/// Returns the role of a group.
pub(super) fn part_of(group: Group) -> Part {
    site_of(group).map_or(Part::CoordinatorGroup, Part::Site)
}

/// A command in a group's log.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Command {
    /// Coordinator: decides a transaction, unless an earlier entry has decided it.
    Decide {
        /// The transaction.
        txn: Txn,
        /// Commit or abort.
        decision: Decision,
    },
    /// Site: prepares its part of a transaction, or votes no if that is not possible.
    Prepare {
        /// The transaction.
        txn: Txn,
        /// The client's request.
        request: RequestId,
        /// The site's part.
        work: Work,
    },
    /// Site: votes no.
    Refuse {
        /// The transaction.
        txn: Txn,
        /// The reason for the vote.
        why: Why,
    },
    /// Site: carries out a decision.
    Finish {
        /// The transaction.
        txn: Txn,
        /// Commit or abort.
        decision: Decision,
    },
    /// Coordinator: a snapshot of all decisions.
    RestoreDecisions(SortedMap<Txn, Decision>),
    /// Site: a snapshot of its state.
    RestoreSite(Box<super::site::State>),
}

/// The durable state of all groups on a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Groups {
    pub(super) logs: Vec<Log<Command>>,
}

/// A record of the disk: one change of the groups' durable state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum GroupChange {
    /// Creates the groups. The value is their number.
    Made(u32),
    /// Changes the log of a group.
    Log(Group, LogChange<Command>),
}

impl GroupChange {
    /// Emits the facts of Raft. Those of a command follow only when it is committed and applied.
    pub(crate) fn facts(&self, emit: &mut impl FnMut(CommitFact)) {
        if let GroupChange::Log(group, LogChange::Entries(change)) = self {
            Raft::facts_of(change, &mut |fact| emit(CommitFact::Logged { part: part_of(*group), fact }));
        }
    }
}

impl Groups {
    /// Applies a change.
    pub fn apply(&mut self, change: GroupChange) {
        match change {
            GroupChange::Made(count) => self.grow(count),
            GroupChange::Log(group, change) => {
                self.grow(group + 1);
                self.logs[group as usize].apply(change);
            }
        }
    }

    fn grow(&mut self, count: u32) {
        let count = self.logs.len().max(count as usize);
        self.logs.resize_with(count, Log::default);
    }
}

impl HostsLog for ReplicatedCommit {
    type Group = Group;
    type Command = Command;

    fn log_config(config: &Config) -> &raft::Config {
        &config.raft
    }
    fn replicas(_: &Config, nodes: u32) -> u32 {
        nodes
    }
    fn log(group: Group, disk: &Disk) -> &Log<Command> {
        &disk.groups.logs[group as usize]
    }
    fn log_mut(group: Group, disk: &mut Disk) -> &mut Log<Command> {
        &mut disk.groups.logs[group as usize]
    }
    fn log_message(group: Group, message: LogMessage<Command>) -> Message {
        Message::Log { group, message }
    }
    fn log_timer(group: Group, timer: raft::Timer) -> Timer {
        Timer::Group(group, timer)
    }
    fn log_record(group: Group, change: LogChange<Command>) -> Change {
        Change::Group(GroupChange::Log(group, change))
    }
    fn log_fact(group: Group, fact: LogFact) -> Option<CommitFact> {
        Some(CommitFact::Logged { part: part_of(group), fact })
    }
}

/// Checks that the sender's disk contains what a message of a group claims.
pub(crate) fn check_durable(
    group: Group,
    message: &LogMessage<Command>,
    (from, to): (NodeId, NodeId),
    disk: &Disk,
) -> Result<(), NotDurable> {
    let Some(log) = disk.groups.logs.get(group as usize) else { return Err("the group is not on its disk") };
    log.check_durable(message, from, to)
}
