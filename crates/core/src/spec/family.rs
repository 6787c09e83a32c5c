//! The interface of families: [`FamilySpec`] and its parts.

use crate::node::{Family, NodeId, Stream};
use crate::spec::history::History;
use crate::spec::history_check::{Checked, HistoryCheck};
use crate::spec::losses::WriteTracker;
use crate::spec::measure::Measure;
use crate::spec::oracle::Oracle;
use crate::spec::picture::Illustrator;
use crate::spec::story::{Narrator, Remarks, Setting};
use serde::Serialize;
use serde_json::{Map, Value};
use std::fmt::Display;

mod generator;

pub use generator::{Generator, ReadBack};

/// A condition that must hold after every step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Invariant {
    /// The name, in kebab-case. Do not use numbers from a paper, because papers number their invariants differently.
    pub name: &'static str,
    /// One line that says what must hold.
    pub meaning: &'static str,
    /// The paper and section that state it.
    pub source: &'static str,
}

/// Creates an invariant from its name, its meaning and its source.
pub const fn invariant(name: &'static str, meaning: &'static str, source: &'static str) -> Invariant {
    Invariant { name, meaning, source }
}

/// A kind of fact, for the patterns in scenarios.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FactShape {
    /// The name of the enum variant.
    pub name: &'static str,
    /// The names of its fields.
    pub fields: &'static [&'static str],
    /// For each field, the forms of its values; see [`FieldValue::FORMS`](crate::spec::field::FieldValue::FORMS). If
    /// the list is empty, patterns can contain every text.
    pub forms: &'static [&'static [&'static str]],
    /// Sentences that say when a node emits it. May be empty.
    pub about: &'static str,
}

/// Creates the description of a kind of fact, without sentences about it.
pub const fn fact(name: &'static str, fields: &'static [&'static str]) -> FactShape {
    FactShape { name, fields, forms: &[], about: "" }
}

/// Defines an enum of facts, whose variants have named fields. Their types must implement
/// [`FieldValue`](crate::spec::field::FieldValue).
///
/// The enum gets the constant `SHAPES` for [`FamilySpec::FACTS`], and the method `kind` for [`FamilySpec::fact_kind`].
/// The doc comment of a variant becomes its description in `explain`.
///
/// ```
/// # use splitbrain_core::{facts, node::NodeId};
/// facts! {
///     #[derive(Clone, Debug, PartialEq, Eq, Hash, serde::Serialize)]
///     enum LockFact {
///         /// The node has granted the lock.
///         Granted { to: NodeId, token: u64 },
///         Released { token: u64 },
///     }
/// }
/// assert_eq!(LockFact::SHAPES[LockFact::Released { token: 1 }.kind()].name, "Released");
/// ```
#[macro_export]
macro_rules! facts {
    (
        $(#[$outer:meta])*
        $visibility:vis enum $facts:ident {
            $(
                $(#[doc = $about:literal])*
                $name:ident { $( $(#[$inner:meta])* $field:ident: $type:ty ),* $(,)? }
            ),+ $(,)?
        }
    ) => {
        $(#[$outer])*
        $visibility enum $facts {
            $( $(#[doc = $about])* $name { $( $(#[$inner])* $field: $type, )* }, )+
        }

        impl $facts {
            /// Returns the position of the variant.
            #[inline]
            pub(crate) fn kind(&self) -> usize {
                enum Kind { $( $name, )+ }
                match self {
                    $( $facts::$name { .. } => Kind::$name as usize, )+
                }
            }

            /// The kinds of facts, in the order of the variants.
            const SHAPES: &'static [$crate::spec::family::FactShape] = &[$(
                $crate::spec::family::FactShape {
                    name: stringify!($name),
                    fields: &[$( stringify!($field) ),*],
                    forms: &[$( <$type as $crate::spec::field::FieldValue>::FORMS ),*],
                    about: concat!($($about),*),
                },
            )+];
        }
    };
}
pub use facts;

/// What a fact says about the leadership of its node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Leadership {
    /// The node leads from now on, in this term.
    Begins(u64),
    /// The node has entered this term. If it led an earlier term, it no longer does.
    Ends(u64),
}

/// The term of a leader whose protocol does not tell it. The later of two such leaders counts as the successor.
pub const UNKNOWN_TERM: u64 = u64::MAX;

/// What a fact says about a wait for the decision of others, such as that of a participant in a transaction.
///
/// The two numbers are a key. It identifies who is waiting and for what. Only the first fact with a key counts. If
/// another node emits it too, or if it is repeated after a restart, nothing changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Doubt {
    /// The wait begins.
    Begins([u64; 2]),
    /// The wait ends.
    Ends([u64; 2]),
}

/// What a fact says about something that a node has started and that must be finished soon while there are no faults.
/// An example is the transfer of leadership to another node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Obligation {
    /// The node has started something.
    Made {
        /// Its number. Later obligations have higher numbers.
        number: u64,
        /// What the node has done. Completes a sentence that starts with the name of the node.
        what: &'static str,
    },
    /// Everything with a lower number is finished or no longer matters.
    MetBefore(u64),
}

/// The names of the facts that named plans of faults react to.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct FactRoles {
    /// New data is on a node's disk but not decided yet.
    pub append: Option<&'static str>,
    /// A node has made a promise that it must not forget, such as a vote.
    pub promise: Option<&'static str>,
    /// A node has become the leader.
    pub lead: Option<&'static str>,
    /// A node believes that another one has failed, and does something about it.
    pub suspect: Option<&'static str>,
}

/// The description of a family: its operations, facts, checks and clients.
pub trait FamilySpec: Family<Fact: Serialize, Op: Display, Reply: Serialize + Display> {
    /// The name, in kebab-case.
    const NAME: &'static str;
    /// A description of the problem in one line.
    const ABOUT: &'static str;
    /// The conditions that the oracle checks after every step. Checks refer to them by name or by index.
    const INVARIANTS: &'static [Invariant];
    /// The kinds of facts. [`FamilySpec::fact_kind`] returns an index into this list.
    const FACTS: &'static [FactShape];
    /// The names of the operations that a workload can mix. [`Generator::draw`] receives an index into this list.
    const OPERATIONS: &'static [&'static str];
    /// The same list, followed by the operations that occur only if a mix names them.
    const ALL_OPERATIONS: &'static [&'static str] = Self::OPERATIONS;
    /// The names of the operations that no node can complete alone, whatever it knows. They must appear in
    /// [`FamilySpec::OPERATIONS`].
    ///
    /// After the faults, each client must complete one of them to prove that the cluster works again. Reading something
    /// that was decided earlier would prove nothing.
    const PROVING: &'static [&'static str] = Self::OPERATIONS;

    /// The names of the operations with which a chart measures clients, unless there is a `mix`. Leave out those of
    /// administrators, and those that only serve a check.
    const PROBING: &'static [&'static str] = Self::PROVING;

    /// Whether clients repeat a request that fails or gets no answer. The nodes must then execute it only once.
    const RETRIES: bool = true;

    /// Whether a node can be a leader. If so, faults can target the leader.
    const HAS_LEADERS: bool;
    /// Whether [`FamilySpec::leads_group`] is implemented. If so, faults can target the leader of a group.
    const HAS_GROUPS: bool = false;
    /// Whether [`FamilySpec::doubt`] is implemented. If so, scenarios can limit how long a node is in doubt.
    const HAS_DOUBTS: bool = false;
    /// Whether the oracle uses [`CheckResults::time`](crate::spec::oracle::CheckResults::time).
    const READS_TIME: bool = false;
    /// Whether its evidence names steps by their numbers.
    const READS_STEPS: bool = false;
    /// The facts that named plans of faults react to. A plan that needs a missing one does not support the family.
    const FACT_ROLES: FactRoles = FactRoles { append: None, promise: None, lead: None, suspect: None };

    /// The checks of everything that the clients have seen. They run once, at the end of a run.
    const HISTORY_CHECKS: &'static [HistoryCheck<Self>] = &[];
    /// Returns a function that runs the check at an index of [`FamilySpec::HISTORY_CHECKS`]. Its calls can share work.
    fn history_checker(history: &History<Self>) -> impl FnMut(usize) -> Checked {
        |place| (Self::HISTORY_CHECKS[place].check)(history)
    }
    /// The numbers that charts can measure only in this family.
    const MEASURES: &'static [Measure<Self>] = &[];
    /// The names of the measures that also see the read-back, because they ask what is left at the end.
    const MEASURED_WITH_READ_BACK: &'static [&'static str] = &[];

    /// What the engine must know if the nodes are machines with real programs. Other families keep `None`.
    const MACHINES: Option<crate::programs::machines::Machines<Self>> = None;

    /// The memory of the checks.
    type Oracle: Oracle<Self>;
    /// The source of the clients' operations.
    type Generator: Generator<Self>;

    /// Returns the index of the fact's kind in [`FamilySpec::FACTS`].
    fn fact_kind(fact: &Self::Fact) -> usize;
    /// Says what a node does when it emits a fact: `votes for n2`. Explanations show this instead of the debug text.
    /// The text is empty for a fact that is routine.
    fn fact_in_words(_node: NodeId, _fact: &Self::Fact) -> Option<String> {
        None
    }
    /// Returns whether a message can rely on this fact; see [`Requires`](crate::node::Requires). The engine remembers
    /// these facts.
    fn can_be_required(fact: &Self::Fact) -> bool;
    /// Returns whether the fact only annotates a run. Checks and traces see it, but it is not in the digest, and a
    /// crash inside a step does not count it. A family can add such facts, and every seed still gives the same run.
    #[inline]
    fn is_annotation(fact: &Self::Fact) -> bool {
        let _ = fact;
        false
    }
    /// Returns whether the fact is a copy of the node's memory, emitted with `Context::snapshot`. Such a fact
    /// claims nothing about the disk, so it does not wait for a sync. Traces leave it out.
    #[inline]
    fn is_snapshot(fact: &Self::Fact) -> bool {
        let _ = fact;
        false
    }
    /// Returns what the fact says about the leadership of its node. Always `None` in families without leaders.
    fn leads(fact: &Self::Fact) -> Option<Leadership>;
    /// Returns the same for a cluster with several groups, with the number of the group.
    fn leads_group(fact: &Self::Fact) -> Option<(u32, Leadership)> {
        let _ = fact;
        None
    }
    /// Returns what the fact says about a wait for the decision of others.
    fn doubt(fact: &Self::Fact) -> Option<Doubt> {
        let _ = fact;
        None
    }
    /// Returns what the fact says about something that must be finished soon.
    fn obligation(fact: &Self::Fact) -> Option<Obligation> {
        let _ = fact;
        None
    }
    /// Returns whether these nodes can serve every request of clients if all other nodes are silent. `nodes` is indexed
    /// by node.
    ///
    /// Return false if you are not sure. By default, only all nodes together can serve every request.
    fn suffice(oracle: &Self::Oracle, nodes: &[bool]) -> bool {
        let _ = oracle;
        nodes.iter().all(|node| *node)
    }
    /// Returns whether these nodes can serve every request if all others never return. They already satisfy
    /// [`Protocol::needs`](crate::node::Protocol::needs).
    fn suffice_for_good(oracle: &Self::Oracle, nodes: &[bool]) -> bool {
        Self::suffice(oracle, nodes)
    }
    /// Returns whether a node takes part in decisions now. The target `follower` prefers those that do.
    fn is_voter(oracle: &Self::Oracle, node: NodeId) -> bool {
        let _ = (oracle, node);
        true
    }
    /// Chooses the nodes that heal after the faults. Together they must be able to serve every request.
    ///
    /// `oracle` knows the current members of the cluster. `lost` is indexed by node and marks those that never come
    /// back. If there is a choice, use `draws` to make it. If too few nodes are left, return them all: the run then
    /// stalls, as it should.
    fn survivors(oracle: &Self::Oracle, nodes: u32, lost: &[bool], draws: &mut Stream) -> Vec<NodeId> {
        let _ = (oracle, lost, draws);
        NodeId::all(nodes).collect()
    }
    /// Returns whether this result of an operation proves that the cluster works again. An aborted transaction, for
    /// example, does not.
    fn serves(reply: &Self::Reply) -> bool {
        let _ = reply;
        true
    }
    /// Returns whether this result counts as a success for the availability, like an abort that the data demands.
    fn is_success(reply: &Self::Reply) -> bool {
        Self::serves(reply)
    }
    /// Returns whether this is the result of a read that has found no data.
    fn finds_nothing(reply: &Self::Reply) -> bool {
        let _ = reply;
        false
    }
    /// Returns the nodes to which this result sends its client, such as the owners of a key. If all of them are down,
    /// the client has not been served.
    fn refers_to(reply: &Self::Reply) -> &[NodeId] {
        let _ = reply;
        &[]
    }
    /// Returns whether a completed operation proves that the cluster makes progress. It does not if one node can answer
    /// it alone. Splitbrain uses this to measure the longest time without progress.
    fn is_progress(op: &Self::Op) -> bool {
        let _ = op;
        true
    }
    /// Returns whether the operation changes nothing.
    fn reads_only(op: &Self::Op) -> bool;
    /// Returns whether correct nodes may refuse the operation until another client changes something. No limit applies
    /// to the time that its client waits.
    fn depends_on_others(op: &Self::Op) -> bool {
        let _ = op;
        false
    }
    /// Returns whether a history check applies to a run. `config` is the result of
    /// [`Node::configuration`](crate::node::Node::configuration). `has_settled` is false for schedules and stalled
    /// runs, in which the nodes may not have had the time to converge.
    fn applies(check: &str, config: Option<&Value>, has_settled: bool) -> bool {
        let _ = (check, config, has_settled);
        true
    }
    /// Returns named numbers about a whole history, which reports list after those of [`Oracle::counted`].
    fn counted(history: &History<Self>, config: Option<&Value>) -> Vec<(&'static str, u64)> {
        let _ = (history, config);
        Vec::new()
    }
    /// Returns what finds the lost writes of a run. With `None`, the default, only [`Oracle::counted`] can list them.
    fn write_tracker(config: Option<&Value>) -> Option<Box<dyn WriteTracker<Self>>> {
        let _ = config;
        None
    }
    /// Returns the narrator that adds the family's own lines to the story of a run. By default, it adds none.
    fn narrator(setting: &Setting) -> Box<dyn Narrator<Self>> {
        let _ = setting;
        Remarks::narrator(|_, _| None)
    }
    /// Returns what draws the family's picture on the page of a run. By default, it has only roles and states.
    fn illustrator(setting: &Setting) -> Option<Box<dyn Illustrator<Self>>> {
        let _ = setting;
        None
    }
    /// Returns the fields `f`, `value` and perhaps `key` of an event in Jepsen's notation. With `None`, the default,
    /// exported histories contain the text of the operation.
    fn exported(op: &Self::Op, reply: Option<&Self::Reply>) -> Option<Map<String, Value>> {
        let _ = (op, reply);
        None
    }
    /// Returns the model against which `check` must test an exported history. With `None`, the default, it follows
    /// from the history checks.
    fn exported_model(config: Option<&Value>) -> Option<&'static str> {
        let _ = config;
        None
    }

    /// Parses an operation from its `Display` text.
    ///
    /// # Errors
    /// Returns a sentence that names the text found and the values allowed.
    fn parse_op(text: &str) -> Result<Self::Op, String>;
    /// Says whether a new client may begin this operation at any time, as with the fault `request`. By default it may.
    ///
    /// # Errors
    /// Returns a sentence if the checks assume that no such client does, so that they would blame the protocol.
    fn check_request(op: &Self::Op) -> Result<(), String> {
        let _ = op;
        Ok(())
    }

    /// Returns the number of earlier writes that the client of an operation claims to have seen.
    fn writes_seen(op: &Self::Op) -> u64 {
        let _ = op;
        0
    }
}

/// Returns the index of a fact's kind in [`FamilySpec::FACTS`].
///
/// # Panics
/// Panics if the family returns an index that is out of range.
#[inline]
pub fn kind<F: FamilySpec>(fact: &F::Fact) -> usize {
    let kind = F::fact_kind(fact);
    assert!(kind < F::FACTS.len(), "`fact_kind` says {kind} of {fact:?}, but `FACTS` has {} kinds", F::FACTS.len());
    kind
}
