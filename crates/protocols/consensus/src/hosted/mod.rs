//! Raft, or another [`Consensus`], inside other protocols: a replicated log of their own commands.
//!
//! An entry of the log refers to its command by a unique request id. The command travels with the entry and is
//! written to disk before it. The operation on Raft's own store is only a placeholder.
//!
//! **How to use it.** A node that contains logs implements [`HostsLog`] and has a [`Replica`] for each of them. After
//! each message and timer, it executes everything that [`Replica::next`] returns. Its state is then the same on every
//! node, and it comes back after a restart, because the log is executed again. A snapshot is one more command, which
//! replaces the whole state: see [`Replica::compact`].
//!
//! **What is left out.** Membership changes, leadership transfers and lazy appends.

mod consensus;
mod log;

use crate::raft::{Config, Raft};
pub use consensus::Consensus;
pub use log::{Log, LogChange, LogMessage};
use log::{PLACEHOLDER, names_in, snapshot_name};
use splitbrain_core::node::{
    Context, Deadline, EffectBuffer, Fact, Hosting, Node, NodeId, Outcome, Protocol, Record, RequestId,
};
use splitbrain_families::replicated_log::{Index, LogFact};
use std::collections::VecDeque;
use std::fmt;
use std::hash::Hash;
use std::sync::Arc;

/// A node with replicated logs of the protocol `P`.
pub trait HostsLog<P: Consensus = Raft>: Node {
    /// The number of a log, or `()` if there is only one.
    type Group: Copy;

    /// What the entries of the logs contain.
    type Command: Clone + fmt::Debug + Eq + Hash;

    /// Returns the configuration of the protocol.
    fn log_config(config: &Self::Config) -> &P::Config;

    /// Returns the number of replicas in a cluster of `nodes` nodes.
    fn replicas(config: &Self::Config, nodes: u32) -> u32;

    /// Returns the node with the first replica of a log. The other replicas follow it.
    fn first_replica(group: Self::Group, config: &Self::Config, nodes: u32) -> NodeId {
        let _ = (group, config, nodes);
        NodeId::new(0)
    }

    /// Returns the durable state of a log.
    fn log(group: Self::Group, disk: &Self::Stable) -> &Log<Self::Command, P>;

    /// Returns the durable state of a log for a change.
    fn log_mut(group: Self::Group, disk: &mut Self::Stable) -> &mut Log<Self::Command, P>;

    /// Wraps a message between replicas.
    fn log_message(group: Self::Group, message: LogMessage<Self::Command, P>) -> Self::Message;

    /// Wraps a timer of the protocol.
    fn log_timer(group: Self::Group, timer: P::Timer) -> Self::Timer;

    /// Wraps a record of a log.
    fn log_record(group: Self::Group, change: LogChange<Self::Command, Record<P>>) -> Record<Self>;

    /// Wraps a fact of a log, if the host's family checks logs.
    fn log_fact(group: Self::Group, fact: LogFact) -> Option<Fact<Self>> {
        let _ = (group, fact);
        None
    }
}

/// Describes how a node that implements [`HostsLog`] hosts the protocol of its logs.
struct AsLog;

impl<P: Consensus, N: HostsLog<P>> Hosting<N, P> for AsLog {
    type Key = N::Group;

    fn part_config(_: N::Group, config: &N::Config) -> &P::Config {
        N::log_config(config)
    }

    fn part_nodes(_: N::Group, config: &N::Config, nodes: u32) -> u32 {
        N::replicas(config, nodes)
    }

    fn first_node(group: N::Group, config: &N::Config, nodes: u32) -> NodeId {
        N::first_replica(group, config, nodes)
    }

    fn part_stable(group: N::Group, disk: &mut N::Stable) -> &mut P::Stable {
        &mut N::log_mut(group, disk).entries
    }

    fn message(group: N::Group, message: P::Message, disk: &N::Stable) -> N::Message {
        let (log, mut commands) = (N::log(group, disk), Vec::new());
        names_in::<P>(&message, |name| commands.extend(log.commands.get(&name).map(|command| (name, command.clone()))));
        N::log_message(group, LogMessage { message, commands })
    }

    fn timer(group: N::Group, timer: P::Timer) -> N::Timer {
        N::log_timer(group, timer)
    }

    fn record(group: N::Group, change: Record<P>) -> Record<N> {
        N::log_record(group, LogChange::Entries(change))
    }

    fn fact(group: N::Group, fact: LogFact) -> Option<Fact<N>> {
        N::log_fact(group, fact)
    }
}

/// What a host must do next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Next<C> {
    /// Execute a committed command.
    Execute(Arc<C>),
    /// Answer a read: the node was still the leader after it had asked with [`Replica::confirm`], and its state is up
    /// to date.
    Confirmed(RequestId),
}

/// A node's replica of a log.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Replica<P: Node = Raft> {
    protocol: P,
    effects: EffectBuffer<P>,
    /// The last entry that the host has executed.
    executed: Index,
    /// The reads that are confirmed.
    confirmed: VecDeque<RequestId>,
    /// The number of requests to the protocol since the node's last start.
    requests: u32,
}

impl<P: Consensus> Replica<P> {
    /// Starts the protocol for a log.
    pub fn start<N: HostsLog<P>>(group: N::Group, cx: &mut Context<N>) -> Self {
        let mut effects = EffectBuffer::default();
        let (protocol, _) = cx.lend_through::<AsLog, P, _>(group, &mut effects, P::start_hosted);
        Replica { protocol, effects, executed: Index(0), confirmed: VecDeque::new(), requests: 0 }
    }

    /// Handles a message of another replica.
    pub fn on_message<N: HostsLog<P>>(
        &mut self,
        group: N::Group,
        from: NodeId,
        message: LogMessage<N::Command, P>,
        cx: &mut Context<N>,
    ) {
        let LogMessage { message, commands } = message;
        for (name, command) in commands {
            if N::log(group, cx.stable()).commands.get(&name).is_none() {
                cx.write(N::log_record(group, LogChange::Command(name, command)));
            }
        }
        let from = from.counted_from(N::first_replica(group, cx.config(), cx.nodes()), cx.nodes());
        self.step(group, cx, |protocol, cx| protocol.on_message(from, message, cx));
    }

    /// Handles a timer of the protocol.
    pub fn on_timer<N: HostsLog<P>>(&mut self, group: N::Group, timer: P::Timer, cx: &mut Context<N>) {
        self.step(group, cx, |protocol, cx| protocol.on_timer(timer, cx));
    }

    /// Appends a command if this node is the leader. `life` is how many times the node has started.
    pub fn append<N: HostsLog<P>>(&mut self, group: N::Group, life: u32, command: N::Command, cx: &mut Context<N>) {
        if self.leads() {
            let name = self.name(life, cx);
            cx.write(N::log_record(group, LogChange::Command(name, Arc::new(command))));
            self.step(group, cx, |protocol, cx| protocol.on_request(name, PLACEHOLDER, cx));
        }
    }

    /// Takes a snapshot if one is due. `restore` returns a command that recreates the current state of the host.
    pub fn compact<N: HostsLog<P>>(
        &mut self,
        group: N::Group,
        cx: &mut Context<N>,
        restore: impl FnOnce() -> N::Command,
    ) {
        let Some(every) = self.protocol.snapshot_every(N::log_config(cx.config())) else { return };
        let (snapshot, _) = P::extent(&N::log(group, cx.stable()).entries);
        if self.executed == self.protocol.last_applied() && self.executed.0 - snapshot.0 >= every {
            cx.write(N::log_record(group, LogChange::Command(snapshot_name(self.executed), Arc::new(restore()))));
            self.step(group, cx, P::take_snapshot);
            cx.write(N::log_record(group, LogChange::Prune));
        }
    }

    /// Returns a new name. No other node and no other life of this node uses it.
    fn name<N: Node>(&mut self, life: u32, cx: &Context<N>) -> RequestId {
        self.requests += 1;
        RequestId::of_host((life - 1) * cx.nodes() + cx.id().index() as u32, self.requests)
    }

    fn step<N: HostsLog<P>>(
        &mut self,
        group: N::Group,
        cx: &mut Context<N>,
        step: impl FnOnce(&mut P, &mut Context<P>),
    ) {
        let ((), answers) = cx.lend_through::<AsLog, P, _>(group, &mut self.effects, |cx| step(&mut self.protocol, cx));
        // The host learns from the log itself that a command is committed.
        let is_read = |name: &RequestId| N::log(group, cx.stable()).commands.get(name).is_none();
        let done = answers.into_iter().filter(|(_, outcome)| matches!(outcome, Outcome::Done(_)));
        self.confirmed.extend(done.map(|(name, _)| name).filter(is_read));
    }

    /// Returns what the host must do next, until there is nothing left.
    pub fn next<N: HostsLog<P>>(&mut self, group: N::Group, cx: &Context<N>) -> Option<Next<N::Command>> {
        let log = N::log(group, cx.stable());
        let (snapshot, _) = P::extent(&log.entries);
        while self.executed < self.protocol.last_applied() {
            self.executed = self.executed.next().max(snapshot);
            let name =
                if self.executed == snapshot { Some(snapshot_name(snapshot)) } else { log.name_at(self.executed) };
            if let Some(name) = name {
                let command = log.commands.get(&name).expect("a command is on the disk before its entry");
                return Some(Next::Execute(command.clone()));
            }
        }
        self.confirmed.pop_front().map(Next::Confirmed)
    }

    /// Returns the position of the leader in its group, if known. It may be this node.
    pub fn leader(&self) -> Option<NodeId> {
        self.protocol.known_leader()
    }

    /// Whether this node is the leader.
    pub fn leads(&self) -> bool {
        self.protocol.is_leader()
    }
}

impl Replica {
    /// Asks the other replicas whether this node is still the leader. [`Next::Confirmed`] is the answer. If the node
    /// no longer leads, there is none.
    pub fn confirm<N: HostsLog>(&mut self, group: N::Group, life: u32, cx: &mut Context<N>) -> RequestId {
        let name = self.name(life, cx);
        self.step(group, cx, |raft, cx| raft.confirm(name, cx));
        name
    }

    /// Returns the leader if a message from `from` must be passed on to it. Replicas pass on what comes from clients,
    /// but not what another replica has already passed on.
    pub fn passes_on<N: HostsLog>(&self, from: NodeId, cx: &Context<N>) -> Option<NodeId> {
        let is_from_client = from.index() >= N::replicas(cx.config(), cx.nodes()) as usize;
        self.leader().filter(|leader| is_from_client && *leader != cx.id())
    }

    /// Whether this node is the leader and has executed all commands that were committed under earlier leaders.
    pub fn leads_up_to_date(&self) -> bool {
        self.protocol.leads_up_to_date() && self.executed == self.protocol.applied()
    }
}

/// Checks the configuration of a hosted Raft with `nodes` replicas, for a host that takes no snapshots.
///
/// # Errors
/// Returns the wrong key, and a sentence with the value found and the values allowed.
pub fn check_config(config: &Config, nodes: u32) -> Result<(), (&'static str, String)> {
    if config.snapshot_every.is_some() {
        return Err(("raft", "`snapshot_every` is not supported when Raft runs inside this protocol".to_owned()));
    }
    check_with_snapshots(config, nodes)
}

/// Checks the same for a host that calls [`Replica::compact`].
///
/// # Errors
/// Returns the wrong key, and a sentence with the value found and the values allowed.
pub fn check_with_snapshots(config: &Config, nodes: u32) -> Result<(), (&'static str, String)> {
    let unsupported = [
        ("sometimes", !config.sometimes.snapshot_now.is_never()),
        ("lazy_append", config.lazy_append),
        ("voters", config.voters.is_some()),
        ("membership", config.membership.is_some()),
        ("transfer", config.transfer.is_some()),
    ];
    if let Some((key, _)) = unsupported.iter().find(|(_, is_set)| *is_set) {
        return Err(("raft", format!("`{key}` is not supported when Raft runs inside another protocol")));
    }
    Raft::check_config(config, nodes).map_err(|(key, why)| ("raft", format!("`{key}`: {why}")))
}

/// Returns the deadlines of a hosted Raft.
pub fn deadlines(config: &Config) -> Vec<Deadline> {
    let of_host = |deadline| Deadline { key: "raft.election_timeout", ..deadline };
    Raft::deadlines(config, 0).into_iter().map(of_host).collect()
}
