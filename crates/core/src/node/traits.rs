//! The traits that describe a protocol: its problem ([`Family`]), its disk ([`Stable`]) and its behaviour ([`Node`]).

use crate::node::{Context, NodeId, RequestId};
use serde::Serialize;
use std::fmt::{Debug, Display};
use std::hash::Hash;

/// A problem that protocols solve, such as consensus or a replicated log.
///
/// Protocols of the same family have the same operations and the same checks.
pub trait Family: Sized + 'static {
    /// An operation that clients can request.
    type Op: Clone + Debug + Eq + Hash + Send + Sync;
    /// The result of a completed operation.
    type Reply: Clone + Debug + Eq + Hash + Send;
    /// An event at a node that the checks need to know about, such as an election, a vote or a decision. Checks read
    /// facts and the replies to clients, never the fields of a node.
    type Fact: Clone + Debug + Eq + Hash;
}

/// The data on a node's disk: the only state that survives a crash. It changes only through records.
///
/// The engine keeps two images of it. The node reads the first one, which contains every record written so far. The
/// second one contains only the records that have reached the disk. After a crash, the node restarts with the second
/// image.
pub trait Stable: Default + Clone {
    /// A change of the data, as it is written to disk. It must contain everything that [`Stable::apply`] needs.
    type Record: Clone + Debug + Hash;

    /// Whether a node with this data has a disk. This is false only for `()`.
    const IS_DISK: bool = true;

    /// Applies a change. The result must depend only on `self` and the record.
    fn apply(&mut self, record: Self::Record);

    /// Changes a record as a corrupted disk would, and returns whether it has done so.
    ///
    /// Implement this for raw bytes whose checksums the node verifies on its own. By default, the disk reports a
    /// corrupted record: see [`Node::recover`].
    fn damage(record: &mut Self::Record) -> bool {
        let _ = record;
        false
    }

    /// Returns what a record does to files, so that an explanation can follow the bytes of a lost write.
    fn file_changes(record: &Self::Record) -> Vec<crate::programs::external::FileChange> {
        let _ = record;
        Vec::new()
    }

    /// Returns whether a record only describes a page cache. The node then draws its fate at the next start.
    fn is_of_cache(record: &Self::Record) -> bool {
        let _ = record;
        false
    }

    /// Returns a record that silently damages one piece of this data, for the fault `bit-rot`. `draw` is a random
    /// number that selects the piece. With `None`, the default, there is nothing to damage.
    ///
    /// The engine writes the record while the node runs, and calls no handler. The node must find the damage through
    /// its checksums. [`Node::facts_of`] should turn the record into a fact, so that the oracle knows the true damage.
    fn rot(&self, draw: u64) -> Option<Self::Record> {
        let _ = draw;
        None
    }
}

/// A node without a disk. No value of its record type exists, so it cannot call [`Context::write`].
impl Stable for () {
    type Record = std::convert::Infallible;
    const IS_DISK: bool = false;
    fn apply(&mut self, record: Self::Record) {
        match record {}
    }
}

/// The type of the records that a node writes.
pub type Record<N> = <<N as Node>::Stable as Stable>::Record;
/// The type of the operations that a node's clients request.
pub type Op<N> = <<N as Node>::Family as Family>::Op;
/// The type of the results that a node's clients receive.
pub type Reply<N> = <<N as Node>::Family as Family>::Reply;
/// The type of the facts that a node emits.
pub type Fact<N> = <<N as Node>::Family as Family>::Fact;

/// Says why a message claims more than its sender's disk contains, such as "the vote is not on its disk".
pub type NotDurable = &'static str;

/// The event that must have happened before a message is sent.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Requires<F> {
    /// The message relies on no event.
    Nothing,
    /// The sender itself must have emitted this fact. A leader, for example, must have been elected.
    FactOfSender(F),
    /// Any node must have emitted this fact. A node that passes on a decision, for example, need not have made it.
    FactOfAnyNode(F),
}

impl<F> Requires<F> {
    /// Converts the fact. A host uses this to wrap the facts of its parts.
    pub fn map<G>(self, wrap: impl FnOnce(F) -> G) -> Requires<G> {
        match self {
            Requires::Nothing => Requires::Nothing,
            Requires::FactOfSender(fact) => Requires::FactOfSender(wrap(fact)),
            Requires::FactOfAnyNode(fact) => Requires::FactOfAnyNode(wrap(fact)),
        }
    }
}

/// The result of one attempt at an operation, as the node sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Outcome<R> {
    /// The operation was executed, with this result.
    Done(R),
    /// This attempt was not executed and never will be. The text says why.
    Refused(&'static str),
    /// The operation may have been executed, or may still be.
    Unknown,
    /// This attempt was not executed here. The client should ask the given node.
    Redirect(NodeId),
}

impl<R> Outcome<R> {
    /// Converts the result of a completed operation. A host uses this to wrap the results of its parts.
    #[inline]
    pub fn map<S>(self, wrap: impl FnOnce(R) -> S) -> Outcome<S> {
        match self {
            Outcome::Done(reply) => Outcome::Done(wrap(reply)),
            Outcome::Refused(why) => Outcome::Refused(why),
            Outcome::Unknown => Outcome::Unknown,
            Outcome::Redirect(node) => Outcome::Redirect(node),
        }
    }
}

/// A node: a state machine that reacts to messages, timers and client requests.
///
/// Handlers run to completion and never block. They reach the outside world only through [`Context`], which collects
/// what they ask for. After the handler returns, the engine carries out these effects in order. Messages, replies and
/// facts that follow a [`Context::write`] leave when the record is on disk.
///
/// A crash destroys `self`. [`Node::start`] then builds a new node from the data in [`Context::stable`].
///
/// If a handler reaches an impossible state, let it panic with a message that names the nodes and numbers involved.
/// Splitbrain reports the panic as a violation.
pub trait Node: Sized + 'static {
    /// The problem that the protocol solves.
    type Family: Family;
    /// The settings of the protocol, such as timeouts and planted bugs. A scenario can give single nodes other
    /// settings, which change only while the node is down.
    type Config;
    /// The data on disk. Use `()` for a node without a disk.
    type Stable: Stable;
    /// The messages between nodes: one enum, with the names that the paper uses.
    type Message: Clone + Debug + Hash;
    /// The timers of a node. Each value is a separate timer, which is either set or not.
    type Timer: Copy + Ord + Debug + Hash;
    /// A summary of the node's state for traces and reports. Its text has a few words, such as `follower t3`.
    type View: Serialize + Display;

    /// Creates the node at its first start and after every crash. Everything that it knows comes from
    /// [`Context::stable`].
    fn start(cx: &mut Context<Self>) -> Self;
    /// Handles a message from another node.
    fn on_message(&mut self, from: NodeId, message: Self::Message, cx: &mut Context<Self>);
    /// Handles a timer that has expired. It is no longer set.
    fn on_timer(&mut self, timer: Self::Timer, cx: &mut Context<Self>);
    /// Handles a client's request. The node answers with [`Context::reply`], in this step or in a later one.
    ///
    /// The same request can arrive several times, because clients repeat requests that get no answer.
    fn on_request(&mut self, request: RequestId, op: Op<Self>, cx: &mut Context<Self>);
    /// Summarises the node's state for traces and reports.
    fn view(&self, stable: &Self::Stable) -> Self::View;

    /// Returns the configuration as JSON for the oracle of the family.
    ///
    /// The oracle then knows what every node was configured with, and does not have to trust the nodes. With `None`,
    /// the default, it learns only from facts and replies. A replicated log, for example, reads the key `membership`:
    /// if it is missing or null, all nodes are permanent members.
    fn configuration(config: &Self::Config) -> Option<serde_json::Value> {
        let _ = config;
        None
    }

    /// Describes what the node is waiting for, such as `candidate of t9, waits for votes from n1, n4`.
    ///
    /// Splitbrain prints this text for a cluster that makes no progress. With `None`, the default, it prints the node's
    /// [`View`](Node::View).
    fn waits_for(&self, id: NodeId, nodes: u32, stable: &Self::Stable) -> Option<String> {
        let _ = (id, nodes, stable);
        None
    }

    /// Describes what the node must still remove from its disk before the cluster is quiescent, even if no client waits
    /// for it. An example is a transaction that has ended but that its coordinator has not forgotten yet.
    ///
    /// `survivors` says which nodes can still be reached. Ignore data that depends on other nodes, because it may
    /// remain for good. `None`, the default, means that nothing is left to remove.
    fn remains(stable: &Self::Stable, survivors: impl Fn(NodeId) -> bool) -> Option<String> {
        let _ = (stable, survivors);
        None
    }

    /// Whether a crash deletes data that the node's earlier facts describe, because the node keeps it only in memory.
    ///
    /// Set this for a protocol whose nodes recover their data from others, such as Viewstamped Replication without a
    /// disk (Liskov & Cowling 2012, section 4.3). After each crash, the checks then forget what the node had claimed,
    /// so it can emit the same facts again.
    const FORGETS_FACTS: bool = false;

    /// Whether the engine calls [`Node::on_synced`]. The default is false.
    const NOTIFY_ON_SYNC: bool = false;

    /// Handles the completed sync of records that were written with [`Context::write_lazy`].
    ///
    /// `durable` is the data that a restart would find now. The engine calls this function only if
    /// [`Node::NOTIFY_ON_SYNC`] is true. Records of [`Context::write`] do not need it, because the effects after them
    /// wait automatically. A host must pass the call on to its parts.
    fn on_synced(&mut self, durable: &Self::Stable, cx: &mut Context<Self>) {
        let _ = (durable, cx);
    }

    /// Returns whether a message grants or refuses what its receiver has asked for. Only pictures use this.
    fn answer_in(_: &Self::Message) -> Option<bool> {
        None
    }

    /// Says what the sender of a message does, in the words of the paper: `asks for votes in term 2`. Explanations show
    /// this instead of the debug text.
    fn message_in_words(_: &Self::Message) -> Option<String> {
        None
    }

    /// Returns the votes that the node is collecting, in a cluster of so many nodes. Only pictures use this.
    fn votes_so_far(&self, _: &Self::Config, _: u32) -> Option<crate::spec::picture::Votes> {
        None
    }

    /// Returns the JSON that pages show instead of that of the view, if the view is only a text.
    fn fields_of_view(&self) -> Option<String> {
        None
    }

    /// Returns `false` if the node does not lead, even if no fact has said so. Only the story uses this.
    #[inline(always)]
    fn may_lead(&self) -> bool {
        true
    }

    /// Returns the timer that stands for an order, or for an event of the node's machine. It fires without being set.
    fn timer_for(_: crate::programs::external::Event) -> Option<Self::Timer> {
        None
    }

    /// Returns the order that such a timer stands for.
    fn order_of(_: Self::Timer) -> Option<super::order::Order> {
        None
    }

    /// Returns the line of a fact from `Context::log_as`. It goes to the trace at once, and nowhere else.
    #[inline(always)]
    fn line_of(_: &Fact<Self>) -> Option<&crate::programs::external::LogLine> {
        None
    }

    /// Starts a node with a damaged disk: the record with the number `damaged`, counted from 1, is unreadable.
    ///
    /// `cx.stable()` contains only the records before it. The damaged record and all later ones are lost, although they
    /// were durable. A protocol that can continue without breaking its earlier promises returns a node, as
    /// [`Node::start`] does. With `None`, the default, the node stays down for good.
    fn recover(damaged: u64, cx: &mut Context<Self>) -> Option<Self> {
        let _ = (damaged, cx);
        None
    }

    /// Emits the facts that follow from a record, such as a vote, an append or a decision.
    ///
    /// The engine calls this function when the record becomes durable. Do not emit the same facts with
    /// [`Context::fact`]: a node could then claim something that it has not written. Most records have one fact. Some
    /// have none, and a record that combines several changes has several.
    ///
    /// A node without a disk does not need this function. Without it, a node with a disk does not compile.
    fn facts_of(record: &Record<Self>, emit: &mut impl FnMut(Fact<Self>)) {
        const { assert!(!Self::Stable::IS_DISK, "a node with a disk must implement `facts_of`") }
        let _ = (record, emit);
    }

    /// Checks that the sender's disk contains what a message claims, and returns the fact that the message relies on.
    /// An `AppendEntries` of Raft, for example, relies on the election of its sender.
    ///
    /// The engine calls this function when the message leaves `from`. `durable` contains the records that are on disk
    /// at that moment. Some can be newer than the message, because one sync writes the records of several steps. An
    /// acknowledgement of an earlier term, for example, is still valid. A node without a disk needs this only if
    /// its messages rely on facts. Without it, a node with a disk does not compile.
    ///
    /// # Errors
    /// Returns [`NotDurable`] if the message claims more than the disk contains.
    fn check_durable(
        message: &Self::Message,
        from: NodeId,
        to: NodeId,
        durable: &Self::Stable,
    ) -> Result<Requires<Fact<Self>>, NotDurable> {
        const { assert!(!Self::Stable::IS_DISK, "a node with a disk must implement `check_durable`") }
        let _ = (message, from, to, durable);
        Ok(Requires::Nothing)
    }
}
