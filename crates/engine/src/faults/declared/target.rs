//! The targets of a fault.

use serde::de::{self, Deserialize, Deserializer};
use serde::{Serialize, Serializer};
use splitbrain_core::node::{ClientId, NodeId};
use std::collections::BTreeSet;
use std::fmt;
use std::sync::{Mutex, PoisonError};

/// The node or nodes that a fault affects.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Target {
    /// The live node that was elected in the highest term, while it leads. If there is no leader, the fault waits for
    /// the next one.
    Leader,
    /// A node that follows the leader when the fault occurs.
    Follower,
    /// A random one of the members that the fault can change.
    #[default]
    Random,
    /// floor((n-1)/2) such members.
    Minority,
    /// Every node.
    All,
    /// One node per occurrence in turn: n1, n2, and so on, starting again after the last.
    Next,
    /// The node that emitted the fact of `when` or `whenever`.
    Emitter,
    /// This node.
    Node(NodeId),
    /// The leader of the group with this number: `leader of g2`.
    LeaderOf(u32),
    /// These nodes at the same time: `["n1", "n2"]`. See [`Target::of_nodes`].
    Nodes(&'static [NodeId]),
}

/// The keyword of each target in a scenario, the target, and its description.
const WORDS: [(&str, Target, &str); 7] = [
    ("leader", Target::Leader, "the leader of the highest term; the fault waits until there is one"),
    ("follower", Target::Follower, "a running node that follows the leader at that time"),
    ("random", Target::Random, "a random one of the members that the fault can change"),
    ("minority", Target::Minority, "floor((n-1)/2) such members"),
    ("all", Target::All, "every node"),
    ("next", Target::Next, "each member in turn: n1, n2, …, then n1 again"),
    ("emitter", Target::Emitter, "the node that emitted the fact of `when` or `whenever`"),
];

impl From<NodeId> for Target {
    fn from(node: NodeId) -> Self {
        Target::Node(node)
    }
}

impl Target {
    /// Returns the keyword and the description of every target except single nodes.
    pub fn words() -> impl Iterator<Item = (&'static str, &'static str)> {
        WORDS.iter().map(|(word, _, about)| (*word, *about))
    }

    /// Returns the nodes that it names. A word such as `leader` or `all` names none.
    pub fn named(&self) -> &[NodeId] {
        match self {
            Target::Node(node) => std::slice::from_ref(node),
            Target::Nodes(nodes) => nodes,
            _ => &[],
        }
    }

    /// Creates the target for several nodes, in any order.
    ///
    /// # Errors
    /// Returns a message if the list is empty or contains a node twice.
    pub fn of_nodes(mut nodes: Vec<NodeId>) -> Result<Target, String> {
        // A target is `Copy`, so each different list is stored once, until the program ends.
        static LISTS: Mutex<BTreeSet<&'static [NodeId]>> = Mutex::new(BTreeSet::new());

        nodes.sort_unstable();
        if let Some(pair) = nodes.windows(2).find(|pair| pair[0] == pair[1]) {
            return Err(format!("{} is listed twice", pair[0]));
        }
        match nodes[..] {
            [] => return Err("the list is empty: expected at least one node".to_owned()),
            [only] => return Ok(Target::Node(only)),
            _ => {}
        }

        let mut lists = LISTS.lock().unwrap_or_else(PoisonError::into_inner);
        let list = lists.get(&nodes[..]).copied().unwrap_or_else(|| nodes.leak());
        lists.insert(list);
        Ok(Target::Nodes(list))
    }
}

impl fmt::Display for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self, WORDS.iter().find(|(_, target, _)| target == self)) {
            (Target::Node(node), _) => write!(f, "{node}"),
            (Target::Nodes(nodes), _) => {
                f.write_str(&nodes.iter().map(NodeId::to_string).collect::<Vec<_>>().join(", "))
            }
            (Target::LeaderOf(group), _) => write!(f, "leader of g{group}"),
            (_, Some((word, ..))) => f.write_str(word),
            (_, None) => unreachable!("every target but a node has a word"),
        }
    }
}

impl Serialize for Target {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if let Target::Nodes(nodes) = self { nodes.serialize(serializer) } else { serializer.collect_str(self) }
    }
}

struct TargetText;

impl<'de> de::Visitor<'de> for TargetText {
    type Value = Target;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a target such as \"leader\" or \"n3\", or a list of nodes")
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<Target, E> {
        let lower = text.to_ascii_lowercase();
        // Files of version 0.1 may say `teller`.
        let word = if lower == "teller" { "emitter" } else { &lower };
        if let Some((_, target, _)) = WORDS.iter().find(|(known, ..)| *known == word) {
            return Ok(*target);
        }
        if let Some(Ok(group)) = word.strip_prefix("leader of g").map(str::parse) {
            return Ok(Target::LeaderOf(group));
        }
        if word == "clients" || word.parse::<ClientId>().is_ok() {
            let groups = format!(r#"{{ "groups": [["{text}"], ["others"]] }}"#);
            return Err(E::custom(format!("`{text}` is not a node: to cut clients off, use the shape {groups}")));
        }
        word.parse().map(Target::Node).map_err(|_| {
            let words = WORDS.map(|(word, ..)| format!("`{word}`")).join(", ");
            E::custom(format!(
                "`{text}` is not a target: expected {words}, `leader of g2`, a node such as `n3`, or a list of nodes"
            ))
        })
    }

    fn visit_seq<A: de::SeqAccess<'de>>(self, list: A) -> Result<Target, A::Error> {
        Target::of_nodes(Vec::deserialize(de::value::SeqAccessDeserializer::new(list))?).map_err(de::Error::custom)
    }
}

impl<'de> Deserialize<'de> for Target {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(TargetText)
    }
}
