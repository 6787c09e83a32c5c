//! Lock servers that replicate their state with Raft.

use crate::families::mutual_exclusion::LockFact;
use crate::parts::critical_section::{Change, Disk, LockUser, Locking, Message, Timer};
use splitbrain_consensus::hosted::{HostsLog, Log, LogChange, LogMessage};
use splitbrain_consensus::raft::{self, Raft};
use splitbrain_core::node::{Delays, Nanos, Node, Protocol, Record};
use splitbrain_families::replicated_log::LogFact;
use std::fmt::Debug;
use std::hash::Hash;

/// A lock protocol whose servers have one log. It must implement [`Locking::raft`].
pub trait OnRaft: Locking<Disk = Log<<Self as OnRaft>::Command>> {
    /// What the entries of the log contain.
    type Command: Clone + Debug + Eq + Hash;

    /// Wraps a message between the servers.
    fn log_message(message: LogMessage<Self::Command>) -> Self::Message;
    /// Wraps a timer of Raft.
    fn log_timer(timer: raft::Timer) -> Self::Timer;
}

impl<L: OnRaft> HostsLog for LockUser<L> {
    type Group = ();
    type Command = L::Command;

    fn log_config(config: &L::Config) -> &raft::Config {
        L::raft(config).expect("a lock on Raft has its options")
    }
    fn replicas(config: &L::Config, _: u32) -> u32 {
        L::shared(config).servers
    }
    fn log((): (), disk: &Disk<L::Disk>) -> &L::Disk {
        &disk.lock
    }
    fn log_mut((): (), disk: &mut Disk<L::Disk>) -> &mut L::Disk {
        &mut disk.lock
    }
    fn log_message((): (), message: LogMessage<L::Command>) -> Message<L::Message> {
        Message::Lock(L::log_message(message))
    }
    fn log_timer((): (), timer: raft::Timer) -> Timer<L::Timer> {
        Timer::Lock(L::log_timer(timer))
    }
    fn log_record((): (), change: LogChange<L::Command>) -> Record<Self> {
        Change::Lock(change)
    }
    fn log_fact((): (), fact: LogFact) -> Option<LockFact> {
        Some(LockFact::Logged { fact })
    }
}

/// Emits the facts of Raft. Those of a command follow when it is committed, and a server executes it.
pub fn facts_of<C>(record: &LogChange<C>, emit: &mut impl FnMut(LockFact)) {
    if let LogChange::Entries(change) = record {
        Raft::facts_of(change, &mut |fact| emit(LockFact::Logged { fact }));
    }
}

/// Returns the longest time in which the servers elect a leader.
pub fn election_time(config: &raft::Config, servers: u32, delays: &Delays) -> Nanos {
    // A single server has no rival.
    if servers == 1 {
        return config.election_timeout.max + delays.sync_max * 4;
    }
    Raft::recovery_bound(config, servers, delays)
}
