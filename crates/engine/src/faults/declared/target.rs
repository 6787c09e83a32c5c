//! The targets of a fault.

use serde::de::{self, Deserialize, Deserializer};
use serde::{Serialize, Serializer};
use splitbrain_core::node::NodeId;
use std::fmt;

/// The node or nodes that a fault affects.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Target {
    /// The live node that was elected in the highest term, while it leads. If there is no leader, the fault waits for
    /// the next one.
    Leader,
    /// A node that is not the leader when the fault occurs.
    Follower,
    /// Any node, up or down, drawn before the run.
    #[default]
    Random,
    /// A minority of floor((n-1)/2) nodes, drawn before the run.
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
}

/// The keyword of each target in a scenario, the target, and its description.
const WORDS: [(&str, Target, &str); 7] = [
    ("leader", Target::Leader, "the leader of the highest term; the fault waits until there is one"),
    ("follower", Target::Follower, "a node that is not the leader at that time"),
    ("random", Target::Random, "any node, drawn before the run"),
    ("minority", Target::Minority, "floor((n-1)/2) nodes, drawn before the run"),
    ("all", Target::All, "every node"),
    ("next", Target::Next, "each node in turn: n1, n2, …, then n1 again"),
    ("emitter", Target::Emitter, "the node that emitted the fact of `when` or `whenever`"),
];

impl Target {
    /// Returns the keyword and the description of every target except single nodes.
    pub fn words() -> impl Iterator<Item = (&'static str, &'static str)> {
        WORDS.iter().map(|(word, _, about)| (*word, *about))
    }
}

impl fmt::Display for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self, WORDS.iter().find(|(_, target, _)| target == self)) {
            (Target::Node(node), _) => write!(f, "{node}"),
            (Target::LeaderOf(group), _) => write!(f, "leader of g{group}"),
            (_, Some((word, ..))) => f.write_str(word),
            (_, None) => unreachable!("every target but a node has a word"),
        }
    }
}

impl Serialize for Target {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Target {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        // Files of version 0.1 may say `teller`.
        let word = if text == "teller" { "emitter" } else { &text };
        if let Some((_, target, _)) = WORDS.iter().find(|(known, ..)| *known == word) {
            return Ok(*target);
        }
        if let Some(Ok(group)) = text.strip_prefix("leader of g").map(str::parse) {
            return Ok(Target::LeaderOf(group));
        }
        text.parse().map(Target::Node).map_err(|_| {
            let words = WORDS.map(|(word, ..)| format!("`{word}`")).join(", ");
            de::Error::custom(format!(
                "`{text}` is not a target: expected {words}, `leader of g2` or a node such as `n3`"
            ))
        })
    }
}
