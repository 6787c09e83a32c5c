//! The facts and checks of the family.

use crate::families::placement::load::OPERATIONS;
use crate::families::placement::measures::MEASURES;
use crate::families::placement::words::parse_op;
use crate::families::placement::{Answer, Lookups, Op, PlacementOracle, Rules, Said, Standing};
use serde::Serialize;
use splitbrain_core::node::{Family, NodeId, Stream};
use splitbrain_core::spec::family::{FactRoles, FactShape, FamilySpec, Invariant, Leadership, facts, invariant};
use splitbrain_core::spec::measure::Measure;
use splitbrain_core::spec::picture::Illustrator;
use splitbrain_core::spec::story::{Narrator, Setting};

facts! {
    /// An event at a node.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
    pub enum PlacementFact {
        /// The node has started and states its properties and the placement rules. Handlers emit this fact directly, at
        /// every start.
        Configured {
            /// The placement rules.
            rules: Rules,
            /// Whether the node is a member at the start of the run.
            member: bool,
            /// The weight of the node.
            weight: u32,
            /// The zone of the node.
            zone: u32,
        },
        /// The node has durably ordered a membership change. Either an administrator asked for it, or the node
        /// considers a member dead, or the node was considered dead itself and returns.
        Ordered {
            /// The node whose membership changes.
            about: NodeId,
            /// The new status of that node.
            standing: Standing,
        },
        /// The node has learned of a change that another node ordered, and has stored it durably.
        Noted {
            /// The node whose membership changes.
            about: NodeId,
            /// The new status of that node.
            standing: Standing,
        },
        /// The node has not heard from a member for too long and considers it dead. Handlers emit this fact directly.
        Suspected {
            /// The member that is considered dead.
            about: NodeId,
        },
        /// The node has begun a round of gossip. A protocol that emits this fact also emits `Heard`.
        Gossiped {
            /// The number of nodes whose membership has changed in its view.
            changed: u32,
        },
        /// The node has learned of a higher heartbeat of another one.
        Heard {
            /// The other node.
            about: NodeId,
        },
    }
}

/// The family of placements.
#[derive(Clone, Copy, Debug)]
pub struct Placement;

impl Family for Placement {
    type Op = Op;
    type Reply = Answer;
    type Fact = PlacementFact;
}

/// Indexes into [`FamilySpec::INVARIANTS`].
pub(super) mod place {
    pub const ONE_OWNER: usize = 0;
    pub const TOTAL: usize = 1;
    pub const MONOTONE: usize = 2;
    pub const ORDER_INDEPENDENT: usize = 3;
    pub const DISTINCT_REPLICAS: usize = 4;
    pub const PREFERENCE_LIST: usize = 5;
    pub const BALANCED: usize = 6;
    pub const OWN_VIEW: usize = 7;
    pub const ORDERED_CHANGES: usize = 8;
    pub const VIEWS_GROW: usize = 9;
    pub const CHANGES_ACCEPTED: usize = 10;
    pub const TIMELY_EVICTION: usize = 11;
    pub const GOSSIP_INTERVAL: usize = 12;
}

impl FamilySpec for Placement {
    const NAME: &'static str = "placement";
    const ABOUT: &'static str = "every key has an owner among changing members, and few keys move";
    const INVARIANTS: &'static [Invariant] = &[
        invariant(
            "one-owner",
            "a node names the owner that a scan over all points on the ring finds for its view",
            "Karger et al. 1997, section 4; DeCandia et al. 2007, section 4.2",
        ),
        invariant(
            "total",
            "a node finds an owner for every key if its view has any members",
            "Karger et al. 1997, section 4: every item is mapped to a bucket of every non-empty view",
        ),
        invariant(
            "monotone",
            "if one node joins or leaves, keys move only to or from that node",
            "Karger et al. 1997, section 3 (monotonicity); Lamping & Veach 2014: for the last bucket only",
        ),
        invariant(
            "order-independent",
            "all nodes give the same answer for the same members, in whatever order they learned of them",
            "Karger et al. 1997, section 3: the mapping is a function of the view",
        ),
        invariant(
            "distinct-replicas",
            "the replicas of a key are distinct members in the configured number, spread over as many zones as \
             possible",
            "DeCandia et al. 2007, section 4.3: the preference list contains only distinct physical nodes",
        ),
        invariant(
            "preference-list",
            "the replicas of a key, and their order, are those that the checker computes",
            "DeCandia et al. 2007, section 4.3",
        ),
        invariant(
            "balanced",
            "each member owns a share of the keys that is plausible for its weight and its number of points",
            "Karger et al. 1997, section 4 (balance); Mirrokni, Thorup & Zadimoghaddam 2018: the bound is exact there",
        ),
        invariant(
            "own-view",
            "an answer names the view on the node's disk, which includes each change that it confirms",
            "DeCandia et al. 2007, section 4.8.1: the node writes the membership change to persistent store",
        ),
        invariant(
            "ordered-changes",
            "each membership change has a cause, follows the previous change, and is made before others learn of it",
            "DeCandia et al. 2007, section 4.8.1: an explicit mechanism; Das, Gupta & Motivala 2002, section 4.2",
        ),
        invariant(
            "views-grow",
            "a node never forgets a membership change, even across restarts",
            "DeCandia et al. 2007, section 4.8.1: membership changes form a history",
        ),
        invariant(
            "changes-accepted",
            "a node refuses a membership change only for an unknown node, or for the last member of its view",
            "DeCandia et al. 2007, section 4.8.1: an administrator connects to any node",
        ),
        invariant(
            "timely-eviction",
            "a member is evicted when its heartbeat has not grown for the configured time",
            "van Renesse, Minsky & Hayden 1998, section 2",
        ),
        invariant(
            "gossip-interval",
            "after the faults, every node gossips at the configured interval",
            "van Renesse, Minsky & Hayden 1998, section 2",
        ),
    ];
    const FACTS: &'static [FactShape] = PlacementFact::SHAPES;
    const OPERATIONS: &'static [&'static str] = OPERATIONS;
    const PROBING: &'static [&'static str] = &["lookup"];
    const HAS_LEADERS: bool = false;
    const READS_TIME: bool = true;
    const FACT_ROLES: FactRoles =
        FactRoles { append: Some("Ordered"), promise: Some("Noted"), lead: None, suspect: None };

    const MEASURES: &'static [Measure<Self>] = MEASURES;

    type Oracle = PlacementOracle;
    type Generator = Lookups;

    fn fact_kind(fact: &PlacementFact) -> usize {
        fact.kind()
    }

    fn can_be_required(_: &PlacementFact) -> bool {
        false
    }

    fn is_annotation(fact: &PlacementFact) -> bool {
        matches!(fact, PlacementFact::Gossiped { .. } | PlacementFact::Heard { .. })
    }

    fn leads(_: &PlacementFact) -> Option<Leadership> {
        None
    }

    /// Every node answers from its own view, so one node is enough.
    fn suffice(_: &PlacementOracle, nodes: &[bool]) -> bool {
        nodes.iter().any(|node| *node)
    }

    /// Every node answers from its own view, so one node is enough. Draws the number of survivors. If all nodes are
    /// lost, there are none.
    fn survivors(_: &PlacementOracle, nodes: u32, lost: &[bool], draws: &mut Stream) -> Vec<NodeId> {
        let size = 1 + draws.below(u64::from(nodes)) as usize;
        let mut left: Vec<NodeId> = NodeId::all(nodes).filter(|node| !lost[node.index()]).collect();
        for place in 0..left.len() {
            let other = place + draws.below((left.len() - place) as u64) as usize;
            left.swap(place, other);
        }
        left.truncate(size);
        left
    }

    fn refers_to(answer: &Answer) -> &[NodeId] {
        match &answer.said {
            Said::Replicas(replicas) => replicas,
            Said::Owners { .. } | Said::Changed => &[],
        }
    }

    /// The last member cannot leave before another node has joined.
    fn depends_on_others(op: &Op) -> bool {
        matches!(op, Op::Leave(_))
    }

    fn reads_only(op: &Op) -> bool {
        match op {
            Op::Lookup(_) | Op::Survey => true,
            Op::Join(_) | Op::Leave(_) => false,
        }
    }

    fn illustrator(setting: &Setting) -> Option<Box<dyn Illustrator<Self>>> {
        super::picture::illustrator(setting)
    }

    fn fact_in_words(_: NodeId, fact: &PlacementFact) -> Option<String> {
        Some(super::in_words::fact_in_words(fact))
    }

    fn narrator(setting: &Setting) -> Box<dyn Narrator<Self>> {
        super::story::narrator(setting)
    }

    fn parse_op(text: &str) -> Result<Op, String> {
        parse_op(text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::families::placement::{Scheme, Status};

    /// Patterns rely on this table, so it must agree with the serialised facts.
    #[test]
    fn the_table_of_facts_is_right() {
        let about = NodeId::new(0);
        let standing = Standing { incarnation: 1, status: Status::Left };
        let rules = Rules {
            scheme: Scheme::Ring,
            virtual_nodes: 1,
            hash_bits: 64,
            keys: 1,
            slack: 0,
            replicas: 1,
            evicts: false,
        };
        let one_of_each = [
            PlacementFact::Configured { rules, member: true, weight: 1, zone: 0 },
            PlacementFact::Ordered { about, standing },
            PlacementFact::Noted { about, standing },
            PlacementFact::Suspected { about },
            PlacementFact::Gossiped { changed: 0 },
            PlacementFact::Heard { about },
        ];
        assert_eq!(one_of_each.len(), Placement::FACTS.len());
        for (kind, fact) in one_of_each.into_iter().enumerate() {
            assert_eq!(Placement::fact_kind(&fact), kind);
            let shape = &Placement::FACTS[kind];
            let written = serde_json::to_value(fact).unwrap();
            let mut fields: Vec<&str> = written[shape.name].as_object().unwrap().keys().map(String::as_str).collect();
            let mut listed = shape.fields.to_vec();
            fields.sort_unstable();
            listed.sort_unstable();
            assert_eq!(fields, listed, "{}", shape.name);
        }
    }
}
