//! Schemes, views, operations and answers, with their text forms.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{NodeId, SortedMap, debug_is_display, serialised_as_text};
use splitbrain_core::spec::field::field_values;
use splitbrain_families::store::Key;
use std::fmt;

/// A method to assign keys to members.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Scheme {
    /// Consistent hashing: the owner of a key has the first point clockwise from it (Karger et al. 1997).
    #[default]
    Ring,
    /// Jump consistent hashing over the members, ordered by id (Lamping & Veach 2014).
    Jump,
    /// Rendezvous hashing: the owner is the member whose hash with the key is highest (Thaler & Ravishankar 1998).
    Rendezvous,
    /// A ring on which each member owns at most its share plus some slack (Mirrokni, Thorup & Zadimoghaddam 2018).
    BoundedLoad,
    /// The hash modulo the number of members.
    Modulo,
}

/// The placement rules, which are the same for the whole cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Rules {
    /// The method to assign keys.
    pub scheme: Scheme,
    /// The number of points on the ring for a member of weight 1.
    pub virtual_nodes: u32,
    /// The ring has 2^`hash_bits` positions.
    pub hash_bits: u32,
    /// The number of keys. A survey lists the owners of all of them, and bounded load limits each member to a share of
    /// them.
    pub keys: u32,
    /// How much a member may exceed its share with bounded load, in percent.
    pub slack: u32,
    /// The number of nodes that store each key.
    pub replicas: u32,
    /// Whether members that are silent for too long are removed.
    pub evicts: bool,
}

/// Whether a node is a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Status {
    /// The node is a member.
    In,
    /// The node was considered dead. If it is alive, it returns on its own.
    Evicted,
    /// An administrator has removed the node.
    Left,
}

/// The membership of a node. The higher incarnation is the later one. If two nodes order changes with the same
/// incarnation, the change that is listed later in [`Status`] wins.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Standing {
    /// The number of changes of this node so far. 0 means that the node still has its initial status.
    pub incarnation: u32,
    /// The status after the last change.
    pub status: Status,
}

/// A view, identified by the last change of every node that has changed at all.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct View(pub SortedMap<NodeId, Standing>);

/// An operation that a client can request.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub enum Op {
    /// Returns the nodes that store the key.
    Lookup(Key),
    /// Returns the owner of every key.
    Survey,
    /// Adds a node to the cluster, as requested by an administrator.
    Join(NodeId),
    /// Removes a node from the cluster, as requested by an administrator.
    Leave(NodeId),
}

/// The result that a client receives.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Answer {
    /// The view that the answer is based on, or that a change has led to.
    pub view: View,
    /// The content of the answer.
    pub said: Said,
}

/// The content of an answer.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Said {
    /// The nodes that store the key, with the owner first. Empty if there are no members.
    Replicas(Vec<NodeId>),
    /// The owners of all keys, and the nodes that are not members.
    Owners {
        /// The owner of each key, in ascending order of the keys. `None` for a key without an owner.
        owners: Vec<Option<NodeId>>,
        /// The nodes that could join.
        outside: Vec<NodeId>,
    },
    /// The requested change is complete.
    Changed,
}

impl View {
    /// Returns the membership of a node, or `None` if it has never changed.
    pub fn standing(&self, node: NodeId) -> Option<Standing> {
        self.0.get(&node).copied()
    }

    /// Returns whether a node is a member. `initially` says whether it was one at the start of the run.
    pub fn has(&self, node: NodeId, initially: bool) -> bool {
        self.standing(node).map_or(initially, |standing| standing.status == Status::In)
    }

    /// Returns the incarnation for the next change of a node.
    pub fn next_incarnation(&self, node: NodeId) -> u32 {
        self.standing(node).map_or(0, |standing| standing.incarnation) + 1
    }
}

impl fmt::Display for Standing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let status = match self.status {
            Status::In => "in",
            Status::Evicted => "evicted",
            Status::Left => "left",
        };
        write!(f, "{status} {}", self.incarnation)
    }
}

impl fmt::Display for View {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let changes: Vec<String> = self.0.iter().map(|(node, standing)| format!("{node} {standing}")).collect();
        write!(f, "v{{{}}}", changes.join(", "))
    }
}

/// Joins the names of nodes with commas.
fn names(nodes: &[NodeId]) -> String {
    if nodes.is_empty() {
        return "nobody".to_owned();
    }
    nodes.iter().map(NodeId::to_string).collect::<Vec<_>>().join(", ")
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.said {
            Said::Replicas(replicas) => f.write_str(&names(replicas))?,
            Said::Owners { owners, outside } => {
                let mut shares: SortedMap<NodeId, u32> = SortedMap::new();
                owners.iter().flatten().for_each(|owner| *shares.entry(*owner).or_default() += 1);
                let mut shares: Vec<String> = shares.iter().map(|(node, share)| format!("{node} {share}")).collect();
                let without = owners.iter().filter(|owner| owner.is_none()).count();
                if without > 0 && without < owners.len() {
                    shares.push(format!("nobody {without}"));
                }
                let shares = shares.join(", ");
                f.write_str(if shares.is_empty() { "nobody" } else { &shares })?;
                if !outside.is_empty() {
                    write!(f, "; outside {}", names(outside))?;
                }
            }
            Said::Changed => f.write_str("done")?,
        }
        write!(f, " in {}", self.view)
    }
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Op::Lookup(key) => write!(f, "lookup {key}"),
            Op::Survey => f.write_str("survey"),
            Op::Join(node) => write!(f, "join {node}"),
            Op::Leave(node) => write!(f, "leave {node}"),
        }
    }
}

debug_is_display!(Standing, View, Op, Answer);
serialised_as_text!(Standing, View, Op, Answer);
field_values! {
    Standing: ["in 1", "evicted 1", "left 1"];
    Rules: [];
}

/// Parses an operation from its `Display` text.
///
/// # Errors
/// Returns a sentence that names the text found and the values allowed.
pub(super) fn parse_op(text: &str) -> Result<Op, String> {
    let wrong = || format!("`{text}` is not an operation: expected `lookup k3`, `survey`, `join n4` or `leave n4`");
    let words: Vec<&str> = text.split_whitespace().collect();
    let node = |word: &str| word.parse::<NodeId>().map_err(|_| wrong());
    match words.as_slice() {
        ["lookup", key] => {
            let number = key.strip_prefix('k').and_then(|number| number.parse::<u32>().ok());
            number.and_then(|number| number.checked_sub(1)).map(|number| Op::Lookup(Key(number))).ok_or_else(wrong)
        }
        ["survey"] => Ok(Op::Survey),
        ["join", name] => Ok(Op::Join(node(name)?)),
        ["leave", name] => Ok(Op::Leave(node(name)?)),
        _ => Err(wrong()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_operation_is_read_as_it_is_written() {
        for text in ["lookup k1", "lookup k30", "survey", "join n4", "leave n1"] {
            assert_eq!(parse_op(text).map(|op| op.to_string()), Ok(text.to_owned()));
        }
        for wrong in ["", "lookup", "lookup 3", "lookup k0", "survey k1", "join", "join 4", "leave n0", "leave n1 n2"] {
            assert!(parse_op(wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn a_later_change_prevails_and_of_two_at_once_the_graver() {
        let standing = |incarnation, status| Standing { incarnation, status };
        assert!(standing(1, Status::Left) < standing(2, Status::In));
        assert!(standing(1, Status::Evicted) < standing(1, Status::Left));
        assert!(standing(1, Status::In) < standing(1, Status::Evicted));
    }
}
