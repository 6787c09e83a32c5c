//! Raft inside other protocols: a replicated log of their own commands.
//!
//! An entry of Raft's log refers to its command by a unique request id. The command travels with the entry and is
//! written to disk before it. The operation on Raft's own store is only a placeholder.
//!
//! **How to use it.** A node that contains logs implements [`HostsLog`] and has a [`Replica`] for each of them. After
//! each message and timer, it executes everything that [`Replica::next`] returns. Its state is then the same on every
//! node, and it comes back after a restart, because the log is executed again from the start.
//!
//! **What is left out.** The logs have no snapshots, and all commands are kept, even if their entry was truncated.
//! There are no membership changes, leadership transfers or lazy appends.

use crate::node::{
    Context, Deadline, Fact, Hosts, Node, NodeId, NotDurable, Outcome, Record, RequestId, Requires, SortedMap, Stable,
};
use crate::protocols::raft::{Change, Config, Disk, Message, Raft, Timer};
use crate::spec::replicated_log::{self, Entry, Index, LogFact};
use crate::spec::store::{Key, Op};
use std::collections::VecDeque;
use std::fmt;
use std::hash::Hash;
use std::sync::Arc;

/// The durable state of a log: that of Raft, and the commands that its entries refer to.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Log<C> {
    raft: Disk,
    commands: SortedMap<RequestId, Arc<C>>,
}

/// A record of the disk: one change of a log.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum LogChange<C> {
    /// Stores a command that an entry will refer to.
    Command(RequestId, Arc<C>),
    /// Changes Raft's own state.
    Raft(Change),
}

/// A message between replicas.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct LogMessage<C> {
    /// The message of Raft.
    pub message: Message,
    /// The commands of its entries.
    pub commands: Vec<(RequestId, Arc<C>)>,
}

/// A node with replicated logs.
pub trait HostsLog: Node {
    /// The number of a log, or `()` if there is only one.
    type Group: Copy;
    /// What the entries of the logs contain.
    type Command: Clone + fmt::Debug + Eq + Hash;

    /// Returns the configuration of Raft.
    fn raft_config(config: &Self::Config) -> &Config;
    /// Returns the number of replicas in a cluster of `nodes` nodes. They are on the first nodes.
    fn replicas(config: &Self::Config, nodes: u32) -> u32;
    /// Returns the durable state of a log.
    fn log(group: Self::Group, disk: &Self::Stable) -> &Log<Self::Command>;
    /// Returns the durable state of a log for a change.
    fn log_mut(group: Self::Group, disk: &mut Self::Stable) -> &mut Log<Self::Command>;
    /// Wraps a message between replicas.
    fn log_message(group: Self::Group, message: LogMessage<Self::Command>) -> Self::Message;
    /// Wraps a timer of Raft.
    fn log_timer(group: Self::Group, timer: Timer) -> Self::Timer;
    /// Wraps a record of a log.
    fn log_record(group: Self::Group, change: LogChange<Self::Command>) -> Record<Self>;
}

impl<N: HostsLog> Hosts<Raft> for N {
    type Key = N::Group;

    fn part_config(_: N::Group, config: &N::Config) -> &Config {
        N::raft_config(config)
    }
    fn part_nodes(_: N::Group, config: &N::Config, nodes: u32) -> u32 {
        N::replicas(config, nodes)
    }
    fn part_stable(group: N::Group, disk: &mut N::Stable) -> &mut Disk {
        &mut N::log_mut(group, disk).raft
    }
    fn message(group: N::Group, message: Message, disk: &N::Stable) -> N::Message {
        let log = N::log(group, disk);
        let names = message.entries().iter().filter_map(name_of);
        let commands = names.filter_map(|name| Some((name, log.commands.get(&name)?.clone()))).collect();
        N::log_message(group, LogMessage { message, commands })
    }
    fn timer(group: N::Group, timer: Timer) -> N::Timer {
        N::log_timer(group, timer)
    }
    fn record(group: N::Group, change: Change) -> Record<N> {
        N::log_record(group, LogChange::Raft(change))
    }
    /// The host's family has no logs. Raft itself is checked separately.
    fn fact(_: N::Group, _: LogFact) -> Option<Fact<N>> {
        None
    }
}

/// Returns the name of an entry's command, or `None` if the entry is Raft's own.
fn name_of(entry: &Entry) -> Option<RequestId> {
    match entry.command {
        replicated_log::Command::Apply(name, _) => Some(name),
        replicated_log::Command::Noop
        | replicated_log::Command::Opaque(_)
        | replicated_log::Command::Configure(_)
        | replicated_log::Command::Reconfigure(..) => None,
    }
}

/// The operation on Raft's own store in every entry that refers to a command.
const PLACEHOLDER: Op = Op::Delete(Key(0));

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
pub struct Replica {
    raft: Raft,
    /// The last entry that the host has executed.
    executed: Index,
    /// The reads that are confirmed.
    confirmed: VecDeque<RequestId>,
    /// The number of requests to Raft since the node's last start.
    requests: u32,
}

impl Replica {
    /// Starts Raft for a log.
    pub fn start<N: HostsLog>(group: N::Group, cx: &mut Context<N>) -> Self {
        let raft = cx.lend(group, Raft::start).0;
        Replica { raft, executed: Index(0), confirmed: VecDeque::new(), requests: 0 }
    }

    /// Handles a message of another replica.
    pub fn on_message<N: HostsLog>(
        &mut self,
        group: N::Group,
        from: NodeId,
        message: LogMessage<N::Command>,
        cx: &mut Context<N>,
    ) {
        let LogMessage { message, commands } = message;
        for (name, command) in commands {
            if N::log(group, cx.stable()).commands.get(&name).is_none() {
                cx.write(N::log_record(group, LogChange::Command(name, command)));
            }
        }
        self.step(group, cx, |raft, cx| raft.on_message(from, message, cx));
    }

    /// Handles a timer of Raft.
    pub fn on_timer<N: HostsLog>(&mut self, group: N::Group, timer: Timer, cx: &mut Context<N>) {
        self.step(group, cx, |raft, cx| raft.on_timer(timer, cx));
    }

    /// Appends a command if this node is the leader. `life` is how many times the node has started.
    pub fn append<N: HostsLog>(&mut self, group: N::Group, life: u32, command: N::Command, cx: &mut Context<N>) {
        if self.leads() {
            let name = self.name(life, cx);
            cx.write(N::log_record(group, LogChange::Command(name, Arc::new(command))));
            self.step(group, cx, |raft, cx| raft.on_request(name, PLACEHOLDER, cx));
        }
    }

    /// Asks the other replicas whether this node is still the leader. [`Next::Confirmed`] is the answer. If the node
    /// no longer leads, there is none.
    pub fn confirm<N: HostsLog>(&mut self, group: N::Group, life: u32, cx: &mut Context<N>) -> RequestId {
        let name = self.name(life, cx);
        self.step(group, cx, |raft, cx| raft.on_read(name, Key(0), cx));
        name
    }

    /// Returns a new name. No other node and no other life of this node uses it.
    fn name<N: HostsLog>(&mut self, life: u32, cx: &Context<N>) -> RequestId {
        self.requests += 1;
        RequestId::of_host((life - 1) * cx.nodes() + cx.id().index() as u32, self.requests)
    }

    fn step<N: HostsLog>(
        &mut self,
        group: N::Group,
        cx: &mut Context<N>,
        step: impl FnOnce(&mut Raft, &mut Context<Raft>),
    ) {
        let ((), answers) = cx.lend(group, |cx| step(&mut self.raft, cx));
        // The host learns from the log itself that a command is committed.
        let is_read = |name: &RequestId| N::log(group, cx.stable()).commands.get(name).is_none();
        let done = answers.into_iter().filter(|(_, outcome)| matches!(outcome, Outcome::Done(_)));
        self.confirmed.extend(done.map(|(name, _)| name).filter(is_read));
    }

    /// Returns what the host must do next, until there is nothing left.
    pub fn next<N: HostsLog>(&mut self, group: N::Group, cx: &Context<N>) -> Option<Next<N::Command>> {
        let log = N::log(group, cx.stable());
        while self.executed < self.raft.applied() {
            self.executed = self.executed.next();
            let entry = log.raft.entry(self.executed).expect("what is applied is in the log");
            if let Some(name) = name_of(entry) {
                let command = log.commands.get(&name).expect("a command is on the disk before its entry");
                return Some(Next::Execute(command.clone()));
            }
        }
        self.confirmed.pop_front().map(Next::Confirmed)
    }

    /// Returns the leader if a message from `from` must be passed on to it. Replicas pass on what comes from clients,
    /// but not what another replica has already passed on.
    pub fn passes_on<N: HostsLog>(&self, from: NodeId, cx: &Context<N>) -> Option<NodeId> {
        let is_from_client = from.index() >= N::replicas(cx.config(), cx.nodes()) as usize;
        self.leader().filter(|leader| is_from_client && *leader != cx.id())
    }

    /// Returns the leader, if known. It may be this node.
    pub fn leader(&self) -> Option<NodeId> {
        self.raft.leader()
    }

    /// Whether this node is the leader.
    pub fn leads(&self) -> bool {
        self.raft.leads()
    }

    /// Whether this node is the leader and has executed all commands that were committed under earlier leaders.
    pub fn leads_up_to_date(&self) -> bool {
        self.raft.leads_up_to_date() && self.executed == self.raft.applied()
    }
}

impl<C> Default for Log<C> {
    fn default() -> Self {
        Log { raft: Disk::default(), commands: SortedMap::new() }
    }
}

impl<C: Clone + fmt::Debug + Hash> Stable for Log<C> {
    type Record = LogChange<C>;

    fn apply(&mut self, change: LogChange<C>) {
        match change {
            LogChange::Command(name, command) => drop(self.commands.insert(name, command)),
            LogChange::Raft(change) => self.raft.apply(change),
        }
    }
}

impl<C> Log<C> {
    /// Returns Raft's own state.
    pub fn raft(&self) -> &Disk {
        &self.raft
    }

    /// Checks that the sender's disk contains what a message claims. These are the rules of Raft, and every entry
    /// must come with its command.
    ///
    /// # Errors
    /// Returns what is missing.
    pub fn check_durable(&self, message: &LogMessage<C>, from: NodeId, to: NodeId) -> Result<(), NotDurable> {
        let LogMessage { message, commands } = message;
        match Raft::check_durable(message, from, to, &self.raft)? {
            // The host's family has no elections to check.
            Requires::Nothing | Requires::FactOfSender(_) | Requires::FactOfAnyNode(_) => {}
        }
        let travels = |name| commands.iter().any(|(other, _)| *other == name);
        let mut complete = message.entries().iter().filter_map(name_of).all(travels);
        if let Message::AppendResponse { success: true, index, .. } = message {
            let acknowledged = self.raft.entry(*index).and_then(name_of);
            complete = acknowledged.is_none_or(|name| self.commands.get(&name).is_some());
        }
        if complete { Ok(()) } else { Err("a command of an entry is not on its disk") }
    }
}

/// Checks the configuration of a hosted Raft with `nodes` replicas.
///
/// # Errors
/// Returns the wrong key, and a sentence with the value found and the values allowed.
pub fn check_config(config: &Config, nodes: u32) -> Result<(), (&'static str, String)> {
    let unsupported = [
        ("snapshot_every", config.snapshot_every.is_some()),
        ("sometimes", !config.sometimes.snapshot_now.is_never()),
        ("lazy_append", config.lazy_append),
        ("voters", config.voters.is_some()),
        ("membership", config.membership.is_some()),
        ("transfer", config.transfer.is_some()),
    ];
    if let Some((key, _)) = unsupported.iter().find(|(_, is_set)| *is_set) {
        return Err(("raft", format!("`{key}` is not supported when Raft runs inside another protocol")));
    }
    config.check(nodes).map_err(|(key, why)| ("raft", format!("`{key}`: {why}")))
}

/// Returns the deadlines of a hosted Raft.
pub fn deadlines(config: &Config) -> Vec<Deadline> {
    let of_host = |deadline| Deadline { key: "raft.election_timeout", ..deadline };
    config.timeouts().deadlines().into_iter().map(of_host).collect()
}

// Traces name messages and records by their first word, which comes from Raft. They show each command in place of the
// entry that refers to it.
impl<C: fmt::Debug> fmt::Debug for LogMessage<C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = format!("{:?}", self.message);
        let insert = |text: String, (name, command): &(RequestId, Arc<C>)| {
            text.replace(&format!("{name} {PLACEHOLDER}"), &format!("{command:?}"))
        };
        f.write_str(&self.commands.iter().fold(text, insert))
    }
}

impl<C: fmt::Debug> fmt::Debug for LogChange<C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            LogChange::Command(name, command) => write!(f, "Command({name}, {command:?})"),
            LogChange::Raft(change) => f.write_str(&format!("{change:?}").replace(&format!(" {PLACEHOLDER}"), "")),
        }
    }
}
