//! The nodes that heal when the faults end.

use serde::de::{self, Deserialize, Deserializer};
use serde::{Serialize, Serializer};
use splitbrain_core::node::{Need, NodeId};
use std::fmt;

/// The nodes that heal when the faults end. All other nodes keep their faults and are disconnected.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Survivors {
    /// A random set with at least the nodes that the family needs. Written `drawn`.
    #[default]
    Drawn,
    /// All nodes. Written `all`.
    All,
    /// These nodes. Written as a list.
    Nodes(Vec<NodeId>),
}

impl Survivors {
    /// Checks that the listed nodes exist in a cluster of `nodes` nodes and can reach a decision on their own.
    ///
    /// # Errors
    /// Returns a sentence with the value found and the values allowed.
    pub fn check(&self, nodes: u32, needs: &[Need]) -> Result<(), String> {
        let Survivors::Nodes(listed) = self else { return Ok(()) };
        if listed.is_empty() {
            return Err("the list is empty: expected at least one node".to_owned());
        }
        if let Some(node) = listed.iter().find(|node| node.index() >= nodes as usize) {
            return Err(format!("unknown node {node}, expected n1 to n{nodes}"));
        }
        match needs.iter().find(|need| need.missing(|node| listed.contains(&node)) > 0) {
            Some(need) => Err(Self::too_small(listed, need)),
            None => Ok(()),
        }
    }

    fn too_small(listed: &[NodeId], need: &Need) -> String {
        let (listed, needed) = (names(listed), needed(need));
        format!("{listed} cannot serve clients alone: the survivors need {needed}")
    }
}

/// Describes the required nodes: `at least 2 of the voters n1, n2, n3`.
pub(crate) fn needed(need: &Need) -> String {
    let (all, of) = (names(&need.nodes), need.nodes.len() as u32);
    let count = if need.at_least == of { "all".to_owned() } else { format!("at least {}", need.at_least) };
    format!("{count} of the {} {all}", need.what)
}

fn names(nodes: &[NodeId]) -> String {
    const NAMED: usize = 10;
    let more = if nodes.len() > NAMED { ", …" } else { "" };
    nodes.iter().take(NAMED).map(NodeId::to_string).collect::<Vec<_>>().join(", ") + more
}

impl Serialize for Survivors {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Survivors::Drawn => serializer.serialize_str("drawn"),
            Survivors::All => serializer.serialize_str("all"),
            Survivors::Nodes(nodes) => nodes.serialize(serializer),
        }
    }
}

impl<'de> Deserialize<'de> for Survivors {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Text;
        impl<'de> de::Visitor<'de> for Text {
            type Value = Survivors;
            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("`drawn`, `all` or a list of nodes: [\"n1\", \"n2\"]")
            }
            fn visit_str<E: de::Error>(self, text: &str) -> Result<Survivors, E> {
                match text.to_ascii_lowercase().as_str() {
                    "drawn" => Ok(Survivors::Drawn),
                    "all" => Ok(Survivors::All),
                    _ => Err(E::invalid_value(de::Unexpected::Str(text), &self)),
                }
            }
            fn visit_seq<A: de::SeqAccess<'de>>(self, seq: A) -> Result<Survivors, A::Error> {
                Vec::deserialize(de::value::SeqAccessDeserializer::new(seq)).map(Survivors::Nodes)
            }
        }
        deserializer.deserialize_any(Text)
    }
}
