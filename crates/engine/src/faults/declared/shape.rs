//! The sets of links that a fault can affect.

use crate::faults::declared::party::WrittenRoute;
use crate::faults::declared::{Party, Route, Target};
use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use splitbrain_core::node::{NodeId, SortedSet};
use std::fmt;

/// The links that a partition cuts. The faults `hold` and `degrade` use the same shapes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", remote = "Self")]
#[schemars(rename = "Shape")]
pub enum Shape {
    /// Separates a minority of floor((n-1)/2) nodes from the others. The minority is drawn before the run.
    #[default]
    MajorityMinority,
    /// Separates two halves of the cluster, drawn before the run. If the number of nodes is odd, one half has one node
    /// more.
    Split,
    /// Separates less than a third of the nodes, but at least one, from the others. The group is drawn before the run.
    MinorityThird,
    /// Separates two halves except for one node, which can communicate with all others. (Jepsen's bridge.)
    Bridge,
    /// Every node receives messages from a majority, and each majority is different. (Jepsen's majorities-ring.)
    MajoritiesRing,
    /// The nodes form a line, and each can communicate only with its neighbors. (Omni-Paxos 2023, section 2.)
    Chained,
    /// One node can communicate with all others, which cannot communicate with each other. Only this node has a quorum.
    /// (Omni-Paxos 2023, section 2.)
    QuorumLoss,
    /// Isolates some nodes one after another and reconnects them in a different order, all within the duration of the
    /// fault. (FoundationDB's swizzle.)
    Swizzle,
    /// Draws a shape for each occurrence, among those for which the cluster is large enough. The weights reflect how
    /// often such partitions cause real failures. (Alquraan et al. 2018.)
    Any,
    /// Separates the target from the other nodes.
    Isolate(Target),
    /// The target receives nothing from the other nodes, but they receive its messages.
    OneWayIn(Target),
    /// The other nodes receive nothing from the target, but it receives their messages.
    OneWayOut(Target),
    /// Separates these groups from each other. A node that is in no group keeps all its links.
    #[serde(skip_deserializing)]
    #[schemars(skip)]
    Groups(Vec<Vec<NodeId>>),
    /// Affects these links, each in one direction.
    #[serde(skip_deserializing)]
    #[schemars(skip)]
    Links(Vec<OneWay>),
    /// Separates these groups from each other: `[["leader", "c1"], ["others", "clients"]]`. A node or client that is in
    /// no group keeps all its links.
    #[serde(rename = "groups")]
    Sides(Vec<Vec<Party>>),
    /// Affects these links, each in one direction: `[{ "from": "leader", "to": ["n2", "c1"] }]`.
    #[serde(rename = "links")]
    Routes(#[schemars(with = "Vec<WrittenRoute>")] Vec<Route>),
}

impl Serialize for Shape {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        Shape::serialize(self, serializer)
    }
}

impl<'de> Deserialize<'de> for Shape {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Shape::deserialize(deserializer).map(Shape::simplified)
    }
}

/// The keyword of each shape in a scenario, and its description.
const WORDS: [(&str, &str); 14] = [
    ("majority-minority", "floor((n-1)/2) nodes against the others"),
    ("split", "two halves"),
    ("minority-third", "fewer than a third of the nodes, but at least one, against the others"),
    ("bridge", "two halves that are connected only through one node"),
    ("majorities-ring", "every node is connected to a majority, and each to a different one"),
    ("chained", "the nodes form a line, and each is connected only to its neighbours"),
    ("quorum-loss", "one node is connected to all others, which are not connected to each other"),
    ("swizzle", "some nodes are cut off one after the other, and return in another order"),
    ("any", "one of the other shapes, weighted by how often each causes failures in production"),
    ("isolate", "the target against the others"),
    ("one-way-in", "the target receives nothing, but can send"),
    ("one-way-out", "the target can receive, but its messages are lost"),
    ("groups", r#"the listed groups against each other: [["leader", "c1"], ["others", "clients"]]"#),
    ("links", r#"the listed links, each in one direction: [{ "from": "leader", "to": ["n2", "c1"] }]"#),
];

/// Directed links: from each node in `from` to each node in `to`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OneWay {
    /// The senders.
    pub from: Vec<NodeId>,
    /// The receivers.
    pub to: Vec<NodeId>,
}

impl Shape {
    /// Returns the keyword and the description of every shape.
    pub fn words() -> &'static [(&'static str, &'static str)] {
        &WORDS
    }

    /// Returns the target and the key that defines it. Returns `None` if the nodes are drawn or listed.
    pub fn target(&self) -> Option<(Target, &'static str)> {
        match self {
            Shape::Isolate(target) => Some((*target, "shape.isolate")),
            Shape::OneWayIn(target) => Some((*target, "shape.one-way-in")),
            Shape::OneWayOut(target) => Some((*target, "shape.one-way-out")),
            Shape::MajorityMinority
            | Shape::Split
            | Shape::MinorityThird
            | Shape::Bridge
            | Shape::MajoritiesRing
            | Shape::Chained
            | Shape::QuorumLoss
            | Shape::Swizzle
            | Shape::Any
            | Shape::Groups(_)
            | Shape::Links(_)
            | Shape::Sides(_)
            | Shape::Routes(_) => None,
        }
    }

    /// Returns the number of nodes in the smallest cluster for which the shape makes sense.
    pub fn nodes_min(&self) -> u32 {
        match self {
            Shape::Split
            | Shape::MinorityThird
            | Shape::Swizzle
            | Shape::Any
            | Shape::Isolate(_)
            | Shape::OneWayIn(_)
            | Shape::OneWayOut(_)
            | Shape::Groups(_)
            | Shape::Links(_) => 2,
            Shape::Sides(_) | Shape::Routes(_) => 1,
            Shape::MajorityMinority | Shape::Bridge | Shape::MajoritiesRing | Shape::Chained | Shape::QuorumLoss => 3,
        }
    }

    /// Checks the shape for a cluster of `nodes` nodes.
    ///
    /// # Errors
    /// Returns the invalid key, relative to the fault, and the reason.
    pub fn check(&self, nodes: u32) -> Result<(), (&'static str, String)> {
        if let Shape::Groups(groups) = self {
            return check_groups(groups, nodes).map_err(|why| ("shape.groups", why));
        }
        if let Shape::Links(links) = self {
            return check_links(links, nodes).map_err(|why| ("shape.links", why));
        }
        if let Shape::Sides(sides) = self {
            return check_sides(sides).map_err(|why| ("shape.groups", why));
        }
        if let Shape::Routes(routes) = self {
            return routes.iter().try_for_each(check_route).map_err(|why| ("shape.links", why));
        }
        if nodes < 2 {
            return Err(("shape", "a cluster with one node has no links".to_owned()));
        }
        if nodes < self.nodes_min() {
            let (found, needed) = (format!("{self} in a cluster of {nodes}"), self.nodes_min());
            return Err(("shape", format!("{found} is not possible: at least {needed} nodes are needed")));
        }
        Ok(())
    }
}

fn check_groups(groups: &[Vec<NodeId>], nodes: u32) -> Result<(), String> {
    if groups.len() < 2 || groups.iter().any(Vec::is_empty) {
        return Err("a partition needs at least two groups, none of them empty".to_owned());
    }
    let mut seen = SortedSet::new();
    for node in groups.iter().flatten() {
        node.in_cluster(nodes)?;
        if !seen.insert(node) {
            return Err(format!("{node} is listed twice"));
        }
    }
    Ok(())
}

fn check_links(links: &[OneWay], nodes: u32) -> Result<(), String> {
    if links.is_empty() || links.iter().any(|link| link.from.is_empty() || link.to.is_empty()) {
        return Err("each needs at least one node in `from` and one in `to`".to_owned());
    }
    links.iter().flat_map(|link| link.from.iter().chain(&link.to)).try_for_each(|node| node.in_cluster(nodes).map(drop))
}

fn check_sides(sides: &[Vec<Party>]) -> Result<(), String> {
    if sides.len() < 2 || sides.iter().any(Vec::is_empty) {
        return Err("a partition needs at least two groups, none of them empty".to_owned());
    }
    let mut seen = SortedSet::new();
    if let Some(party) = sides.iter().flatten().find(|party| !seen.insert(party.to_string())) {
        return Err(format!("{party} is listed twice"));
    }
    if sides.iter().flatten().all(|party| party.is_of_clients()) {
        return Err("clients send messages only to nodes: expected a node in one of the groups".to_owned());
    }
    Ok(())
}

fn check_route(Route { from, to }: &Route) -> Result<(), String> {
    if from.is_empty() || to.is_empty() {
        return Err("each needs at least one node in `from` and one in `to`".to_owned());
    }
    if from.iter().chain(to).all(|party| party.is_of_clients()) {
        return Err("clients send messages only to nodes: expected a node in `from` or `to`".to_owned());
    }
    Ok(())
}

fn names(parties: &[impl ToString]) -> String {
    parties.iter().map(ToString::to_string).collect::<Vec<_>>().join(",")
}

impl fmt::Display for Shape {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Shape::MajorityMinority => f.write_str("majority-minority"),
            Shape::Split => f.write_str("split"),
            Shape::MinorityThird => f.write_str("minority-third"),
            Shape::Bridge => f.write_str("bridge"),
            Shape::MajoritiesRing => f.write_str("majorities-ring"),
            Shape::Chained => f.write_str("chained"),
            Shape::QuorumLoss => f.write_str("quorum-loss"),
            Shape::Swizzle => f.write_str("swizzle"),
            Shape::Any => f.write_str("any"),
            Shape::Isolate(target) => write!(f, "isolate {target}"),
            Shape::OneWayIn(target) => write!(f, "one-way-in {target}"),
            Shape::OneWayOut(target) => write!(f, "one-way-out {target}"),
            Shape::Groups(groups) => f.write_str(&groups.iter().map(|g| names(g)).collect::<Vec<_>>().join(" | ")),
            Shape::Sides(sides) => f.write_str(&sides.iter().map(|side| names(side)).collect::<Vec<_>>().join(" | ")),
            Shape::Routes(routes) => {
                let each = routes.iter().map(|route| format!("{}->{}", names(&route.from), names(&route.to)));
                f.write_str(&each.collect::<Vec<_>>().join(" "))
            }
            Shape::Links(links) => {
                let each = links.iter().map(|link| format!("{}->{}", names(&link.from), names(&link.to)));
                f.write_str(&each.collect::<Vec<_>>().join(" "))
            }
        }
    }
}
