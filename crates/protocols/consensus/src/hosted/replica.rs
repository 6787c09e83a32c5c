//! A node's replica of a log: it passes events to the protocol, and hands committed commands to the host.

use super::host::AsLog;
use super::log::{PLACEHOLDER, snapshot_name};
use super::{Consensus, HostsLog, Log, LogChange, LogMessage};
use crate::raft::Raft;
use splitbrain_core::node::{Context, EffectBuffer, Node, NodeId, Outcome, RequestId};
use splitbrain_families::replicated_log::Index;
use std::collections::VecDeque;
use std::sync::Arc;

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
    /// Whether the host has executed an entry since it last considered a snapshot.
    has_executed: bool,
    /// The commands that wait until the leader has given up a transfer of its role.
    held: Vec<RequestId>,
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
        Replica {
            protocol,
            effects,
            executed: Index(0),
            has_executed: false,
            held: Vec::new(),
            confirmed: VecDeque::new(),
            requests: 0,
        }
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

    /// Handles the sync of lazy writes. `durable` is the log that a restart would find.
    pub fn on_synced<N: HostsLog<P>>(&mut self, group: N::Group, durable: &Log<N::Command, P>, cx: &mut Context<N>) {
        self.step(group, cx, |protocol, cx| protocol.on_synced(&durable.entries, cx));
    }

    /// Appends a command if this node is the leader. `life` is how many times the node has started.
    ///
    /// The command is committed unless the node stops leading, so the host need not repeat it.
    pub fn append<N: HostsLog<P>>(&mut self, group: N::Group, life: u32, command: N::Command, cx: &mut Context<N>) {
        if !self.leads() {
            return;
        }
        let name = self.name(life, cx);
        let record = N::log_record(group, LogChange::Command(name, Arc::new(command)));

        // Messages that need not wait for the entry must not wait for its command either.
        if P::appends_lazily(N::log_config(cx.config())) {
            cx.write_lazy(record);
        } else {
            cx.write(record);
        }

        if self.protocol.is_handing_over() {
            self.held.push(name);
        } else {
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
        if self.is_snapshot_due(group, cx) {
            cx.write(N::log_record(group, LogChange::Command(snapshot_name(self.executed), Arc::new(restore()))));
            self.step(group, cx, P::take_snapshot);
            cx.write(N::log_record(group, LogChange::Prune));
        }
    }

    fn is_snapshot_due<N: HostsLog<P>>(&mut self, group: N::Group, cx: &mut Context<N>) -> bool {
        let config = N::log_config(cx.config());
        let is_sudden = std::mem::take(&mut self.has_executed) && cx.sometimes(P::snapshot_now(config));
        let every = if is_sudden { Some(1) } else { P::snapshot_every(config) };
        let Some(every) = every else { return false };

        // A snapshot deletes all commands that are not in the log.
        if !self.held.is_empty() || self.protocol.needs_other_commands() {
            return false;
        }
        let (snapshot, _) = P::extent(&N::log(group, cx.stable()).entries);
        self.executed == self.protocol.last_applied() && self.executed.0 - snapshot.0 >= every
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
        let Replica { protocol, effects, held, .. } = self;
        let ((), answers) = cx.lend_through::<AsLog, P, _>(group, effects, |cx| {
            step(protocol, cx);
            if !held.is_empty() && !protocol.is_handing_over() {
                propose_held(protocol, held, cx);
            }
        });

        // The host learns from the log itself that a command is committed.
        for (name, outcome) in answers {
            let is_read = !N::log(group, cx.stable()).commands.contains_key(&name);
            if is_read && matches!(outcome, Outcome::Done(_)) {
                self.confirmed.push_back(name);
            }
        }
    }

    /// Returns what the host must do next, until there is nothing left.
    pub fn next<N: HostsLog<P>>(&mut self, group: N::Group, cx: &Context<N>) -> Option<Next<N::Command>> {
        let log = N::log(group, cx.stable());
        let (snapshot, _) = P::extent(&log.entries);
        while self.executed < self.protocol.last_applied() {
            self.executed = self.executed.next().max(snapshot);
            self.has_executed = true;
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

/// Proposes the commands that have waited for the end of a transfer. A node that no longer leads refuses them.
#[cold]
fn propose_held<P: Consensus>(protocol: &mut P, held: &mut Vec<RequestId>, cx: &mut Context<P>) {
    for name in held.drain(..) {
        protocol.on_request(name, PLACEHOLDER, cx);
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
