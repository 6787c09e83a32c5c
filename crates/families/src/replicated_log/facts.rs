//! Terms, indexes, entries and facts of the family.

pub use crate::replicated_log::entry::{Command, Entry, Index, Term};
use crate::replicated_log::invariants::INVARIANTS;
use crate::replicated_log::{Configuration, LogOracle, NodeSet};
use crate::store::linearizable::linearizable_check;
use crate::store::measures::{lost_appends_measure, lost_writes_measure, stale_reads_measure};
use crate::store::{self, Load, Op, Reply};
use serde::Serialize;
use splitbrain_core::node::{Family, NodeId, Stream};
use splitbrain_core::spec::family::{FactRoles, FactShape, FamilySpec, Invariant, Leadership, Obligation, facts};
use splitbrain_core::spec::field::field_values;
use splitbrain_core::spec::history_check::HistoryCheck;
use splitbrain_core::spec::losses::WriteTracker;
use splitbrain_core::spec::measure::Measure;
use splitbrain_core::spec::picture::Illustrator;
use splitbrain_core::spec::story::{Narrator, Setting};

field_values! {
    Term: ["3", "t3"];
    Index: ["5", "i5"];
    Entry: [];
    NodeSet: [];
    LogFact: [];
}

facts! {
    /// An event at a node.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
    pub enum LogFact {
        /// The node has become the leader of the term. Handlers emit this fact directly.
        Elected {
            /// The term.
            term: Term,
        },
        /// The node has durably entered the term.
        TermAdopted {
            /// The term.
            term: Term,
        },
        /// The node has durably voted.
        Voted {
            /// The term of the vote.
            term: Term,
            /// The node that receives the vote.
            candidate: NodeId,
        },
        /// The entry is durably in the node's log at this index.
        Appended {
            /// The position in the log.
            index: Index,
            /// The entry.
            entry: Entry,
        },
        /// The node has durably truncated its log.
        Truncated {
            /// The last entry that remains.
            last: Index,
        },
        /// The node knows that the log is committed up to `index`. Handlers emit this fact directly, each time that the
        /// commit index advances.
        Committed {
            /// The last committed entry.
            index: Index,
            /// The term of that entry. Index and term together identify the entry and all entries before it.
            entry_term: Term,
            /// The current term of the node, in which it learned that the entry is committed.
            term: Term,
        },
        /// The node has applied the log up to `index` to its store. Handlers emit this fact directly, for every entry.
        Applied {
            /// The last applied entry.
            index: Index,
            /// A hash of the store after the entry, including its session table.
            state: u64,
        },
        /// The node has durably accepted an entry in this slot and replaced the previous one. This fact exists only in
        /// logs with independent slots, where an entry says nothing about other slots.
        Accepted {
            /// The slot.
            index: Index,
            /// The entry. Its term is that of the leader that proposed it.
            entry: Entry,
        },
        /// The node has durably learned which entry is chosen in this slot. This fact exists only in logs with
        /// independent slots.
        Decided {
            /// The slot.
            index: Index,
            /// The entry, with a term in which a majority accepted it.
            entry: Entry,
        },
        /// The node has durably replaced its log up to `index` with its own snapshot.
        Compacted {
            /// The last entry in the snapshot.
            index: Index,
            /// The term of that entry.
            entry_term: Term,
            /// A hash of the store in the snapshot.
            state: u64,
            /// The latest configuration in the snapshot. `None` if all nodes are members.
            #[serde(skip_serializing_if = "Option::is_none")]
            members: Option<Configuration>,
        },
        /// The node has durably installed a snapshot from another node.
        Installed {
            /// The last entry in the snapshot.
            index: Index,
            /// The term of that entry.
            entry_term: Term,
            /// A hash of the store in the snapshot.
            state: u64,
            /// The latest configuration in the snapshot. `None` if all nodes are members.
            #[serde(skip_serializing_if = "Option::is_none")]
            members: Option<Configuration>,
            /// Whether the node kept the entries after the snapshot. If not, its log now ends there.
            kept: bool,
        },
        /// The node knows that other members decide from this slot on. Handlers emit this fact directly, when they
        /// apply the corresponding command. It exists only in logs with independent slots.
        Reconfigured {
            /// The first slot of the new members.
            from: Index,
        },
        /// The leader has asked another node with an up-to-date log to take over. Handlers emit this fact directly.
        HandedOver {
            /// The term of the leader.
            term: Term,
        },
        /// A view server has received a ping. This fact and all later ones are annotations of protocols with views.
        Pinged {
            /// The sender.
            server: NodeId,
            /// The last entry of its log.
            index: Index,
            /// The term of that entry.
            entry_term: Term,
        },
        /// A server that copies the node's log has answered a heartbeat.
        Heard {
            /// The sender.
            server: NodeId,
        },
        /// The heartbeat timer of a failure detector has expired.
        Ticked {
            /// Whether the node counts missed signs of life. If not, it starts again from zero.
            watches: bool,
        },
        /// The node proposes a view without a server that copies its log.
        Suspected {
            /// The server.
            server: NodeId,
        },
        /// The leading view server looks for a silent primary.
        Watched {
            /// The primary of the view that it knows.
            primary: NodeId,
            /// The in-sync set of that view.
            in_sync: NodeSet,
        },
        /// A view server proposes a view with another primary.
        Replaced {
            /// The number of the proposed view.
            term: Term,
            /// The current primary.
            old: NodeId,
            /// The proposed primary.
            new: NodeId,
            /// The current in-sync set.
            before: NodeSet,
            /// The proposed in-sync set.
            after: NodeSet,
        },
    }
}

/// The family of replicated logs. The commands in the log are operations on a [`store`].
#[derive(Clone, Copy, Debug)]
pub struct ReplicatedLog;

impl Family for ReplicatedLog {
    type Op = Op;
    type Reply = Reply;
    type Fact = LogFact;
}

impl FamilySpec for ReplicatedLog {
    const NAME: &'static str = "replicated-log";
    const ABOUT: &'static str = "nodes agree on a log of commands and apply it to a store";
    const INVARIANTS: &'static [Invariant] = INVARIANTS;
    const FACTS: &'static [FactShape] = LogFact::SHAPES;
    const OPERATIONS: &'static [&'static str] = store::OPERATIONS;
    /// A leader with a lease can answer `get` alone, so it is missing here.
    const PROVING: &'static [&'static str] = &["put", "delete", "append", "cas"];
    const HAS_LEADERS: bool = true;
    const FACT_ROLES: FactRoles = FactRoles {
        append: Some("Appended"),
        promise: Some("Voted"),
        lead: Some("Elected"),
        suspect: Some("TermAdopted"),
    };

    const HISTORY_CHECKS: &'static [HistoryCheck<Self>] = &[linearizable_check(true)];
    const MEASURES: &'static [Measure<Self>] = &[stale_reads_measure(), lost_writes_measure(), lost_appends_measure()];
    const MEASURED_WITH_READ_BACK: &'static [&'static str] = &["lost-writes", "lost-appends"];

    type Oracle = LogOracle;
    type Generator = Load;

    fn write_tracker(_: Option<&serde_json::Value>) -> Option<Box<dyn WriteTracker<Self>>> {
        Some(Box::new(super::losses::Branches::default()))
    }

    fn fact_kind(fact: &LogFact) -> usize {
        fact.kind()
    }

    fn can_be_required(fact: &LogFact) -> bool {
        matches!(fact, LogFact::Elected { .. })
    }

    fn is_annotation(fact: &LogFact) -> bool {
        use LogFact::{Heard, Pinged, Replaced, Suspected, Ticked, Watched};
        matches!(
            fact,
            Pinged { .. } | Heard { .. } | Ticked { .. } | Suspected { .. } | Watched { .. } | Replaced { .. }
        )
    }

    fn leads(fact: &LogFact) -> Option<Leadership> {
        match fact {
            LogFact::Elected { term } => Some(Leadership::Begins(term.0)),
            LogFact::TermAdopted { term } => Some(Leadership::Ends(term.0)),
            LogFact::Voted { .. }
            | LogFact::Appended { .. }
            | LogFact::Truncated { .. }
            | LogFact::Committed { .. }
            | LogFact::Applied { .. }
            | LogFact::Accepted { .. }
            | LogFact::Decided { .. }
            | LogFact::Compacted { .. }
            | LogFact::Installed { .. }
            | LogFact::Reconfigured { .. }
            | LogFact::HandedOver { .. }
            | LogFact::Pinged { .. }
            | LogFact::Heard { .. }
            | LogFact::Ticked { .. }
            | LogFact::Suspected { .. }
            | LogFact::Watched { .. }
            | LogFact::Replaced { .. } => None,
        }
    }

    fn suffice(oracle: &LogOracle, nodes: &[bool]) -> bool {
        oracle.suffice(nodes)
    }

    fn suffice_for_good(oracle: &LogOracle, nodes: &[bool]) -> bool {
        oracle.suffice_for_good(nodes)
    }

    fn is_voter(oracle: &LogOracle, node: NodeId) -> bool {
        oracle.is_voter(node)
    }

    fn obligation(fact: &LogFact) -> Option<Obligation> {
        match fact {
            LogFact::HandedOver { term } => {
                Some(Obligation::Made { number: term.0, what: "handed its leadership over" })
            }
            LogFact::Elected { term } => Some(Obligation::MetBefore(term.0)),
            LogFact::TermAdopted { .. }
            | LogFact::Voted { .. }
            | LogFact::Appended { .. }
            | LogFact::Truncated { .. }
            | LogFact::Committed { .. }
            | LogFact::Applied { .. }
            | LogFact::Accepted { .. }
            | LogFact::Decided { .. }
            | LogFact::Compacted { .. }
            | LogFact::Installed { .. }
            | LogFact::Reconfigured { .. }
            | LogFact::Pinged { .. }
            | LogFact::Heard { .. }
            | LogFact::Ticked { .. }
            | LogFact::Suspected { .. }
            | LogFact::Watched { .. }
            | LogFact::Replaced { .. } => None,
        }
    }

    fn survivors(oracle: &LogOracle, nodes: u32, lost: &[bool], draws: &mut Stream) -> Vec<NodeId> {
        oracle.survivors(nodes, lost, draws)
    }

    fn finds_nothing(reply: &Reply) -> bool {
        matches!(reply, Reply::Value(value) if value.is_empty())
    }
    fn reads_only(op: &Op) -> bool {
        matches!(op, Op::Get(_))
    }

    fn illustrator(setting: &Setting) -> Option<Box<dyn Illustrator<Self>>> {
        Some(Box::new(super::picture::Logs { nodes: setting.nodes }))
    }

    fn fact_in_words(node: NodeId, fact: &LogFact) -> Option<String> {
        super::in_words::fact_in_words(node, fact)
    }

    fn narrator(_: &Setting) -> Box<dyn Narrator<Self>> {
        super::story::narrator()
    }

    fn parse_op(text: &str) -> Result<Op, String> {
        store::parse_op(text)
    }
}
