//! Groups and links that name clients, or nodes by their role.

use crate::faults::declared::{OneWay, Shape, Target};
use schemars::JsonSchema;
use serde::de::value::{MapAccessDeserializer, SeqAccessDeserializer, StrDeserializer};
use serde::de::{self, Deserializer};
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{ClientId, NodeId, SortedSet, serialised_as_text};
use std::fmt;

/// A member of a group, or an end of a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Party {
    /// A node, or the nodes of a target. Within a fault, the same target always means the same nodes.
    Nodes(Target),
    /// The nodes that the shape does not name. Written `others`.
    Others,
    /// A client.
    Client(ClientId),
    /// The clients that the shape does not name. Written `clients`.
    Clients,
}

/// Directed links: from each sender to each receiver.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Route {
    /// The senders.
    pub from: Vec<Party>,
    /// The receivers.
    pub to: Vec<Party>,
}

/// Directed links: from each sender to each receiver.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "OneWay")]
pub(super) struct WrittenRoute {
    /// The senders.
    from: Parties,
    /// The receivers.
    to: Parties,
}

/// One party, or a list of them.
pub(crate) struct Parties(Vec<Party>);

impl Party {
    /// Returns the node if the party is a single one.
    pub fn node(&self) -> Option<NodeId> {
        if let Party::Nodes(Target::Node(node)) = self { Some(*node) } else { None }
    }

    /// Returns the client if the party is a single one.
    pub fn client(&self) -> Option<ClientId> {
        if let Party::Client(client) = self { Some(*client) } else { None }
    }

    /// Returns whether the party consists of clients.
    pub fn is_of_clients(self) -> bool {
        matches!(self, Party::Client(_) | Party::Clients)
    }

    fn of_node(node: NodeId) -> Party {
        Party::Nodes(Target::Node(node))
    }
}

impl Shape {
    /// Returns the parties of [`Shape::Sides`] and [`Shape::Routes`], each with the key of the list.
    pub fn parties(&self) -> Vec<(Party, &'static str)> {
        match self {
            Shape::Sides(sides) => sides.iter().flatten().map(|party| (*party, "shape.groups")).collect(),
            Shape::Routes(routes) => {
                let ends = routes.iter().flat_map(|route| route.from.iter().chain(&route.to));
                ends.map(|party| (*party, "shape.links")).collect()
            }
            _ => Vec::new(),
        }
    }

    /// Returns [`Shape::Groups`] or [`Shape::Links`] if all parties are single nodes.
    #[must_use]
    pub(crate) fn simplified(self) -> Shape {
        let nodes = |parties: &Vec<Party>| parties.iter().map(Party::node).collect::<Option<Vec<_>>>();
        let link = |route: &Route| Some(OneWay { from: nodes(&route.from)?, to: nodes(&route.to)? });
        let simple = match &self {
            Shape::Sides(sides) => sides.iter().map(nodes).collect::<Option<_>>().map(Shape::Groups),
            Shape::Routes(routes) => routes.iter().map(link).collect::<Option<_>>().map(Shape::Links),
            _ => None,
        };
        simple.unwrap_or(self)
    }

    /// Replaces all parties by single nodes and clients. `targets` has the nodes of each target in the shape.
    pub(crate) fn resolved(&self, targets: &[(Target, Vec<NodeId>)], nodes: u32, clients: u32) -> Shape {
        let parties = self.parties();
        let named: SortedSet<NodeId> = targets.iter().flat_map(|(_, nodes)| nodes).copied().collect();
        let is_named = |client: &Party| parties.iter().any(|(party, _)| party == client);
        let singles = |party: &Party| -> Vec<Party> {
            match party {
                Party::Nodes(target) => {
                    let found = targets.iter().find(|(other, _)| other == target);
                    found.into_iter().flat_map(|(_, nodes)| nodes).copied().map(Party::of_node).collect()
                }
                Party::Others => NodeId::all(nodes).filter(|node| !named.contains(node)).map(Party::of_node).collect(),
                Party::Client(_) => vec![*party],
                Party::Clients => {
                    (0..clients).map(ClientId::new).map(Party::Client).filter(|client| !is_named(client)).collect()
                }
            }
        };
        let expanded = |list: &Vec<Party>| list.iter().flat_map(singles).collect::<Vec<Party>>();

        match self {
            Shape::Sides(sides) => Shape::Sides(without_repeats(sides.iter().map(expanded).collect())),
            Shape::Routes(routes) => {
                let routes = routes.iter().map(|route| Route { from: expanded(&route.from), to: expanded(&route.to) });
                Shape::Routes(routes.flat_map(without_loops).collect())
            }
            other => other.clone(),
        }
    }

    /// Returns the links that [`Shape::Sides`] and [`Shape::Routes`] affect.
    pub(crate) fn routes(&self) -> Vec<Route> {
        match self {
            Shape::Sides(sides) => {
                let others = |place: usize| [&sides[..place], &sides[place + 1..]].concat().concat();
                sides.iter().enumerate().map(|(place, side)| Route { from: side.clone(), to: others(place) }).collect()
            }
            Shape::Routes(routes) => routes.clone(),
            _ => Vec::new(),
        }
    }
}

/// Leaves each node in the first group that has it. The leader may be a node that another group names.
fn without_repeats(mut sides: Vec<Vec<Party>>) -> Vec<Vec<Party>> {
    let mut seen = SortedSet::new();
    for side in &mut sides {
        side.retain(|party| party.node().is_none_or(|node| seen.insert(node)));
    }
    sides.retain(|side| !side.is_empty());
    sides
}

/// Removes the links from a node to itself, which do not use the network.
fn without_loops(Route { from, to }: Route) -> Vec<Route> {
    let (both, only_senders): (Vec<Party>, Vec<Party>) = from.into_iter().partition(|party| to.contains(party));
    let mut routes = vec![Route { from: only_senders, to: to.clone() }];
    for sender in both {
        routes.push(Route { from: vec![sender], to: to.iter().copied().filter(|party| *party != sender).collect() });
    }
    routes.retain(|route| !route.from.is_empty() && !route.to.is_empty());
    routes
}

impl fmt::Display for Party {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Party::Nodes(target) => target.fmt(f),
            Party::Others => f.write_str("others"),
            Party::Client(client) => write!(f, "{client}"),
            Party::Clients => f.write_str("clients"),
        }
    }
}

serialised_as_text!(Party);

fn party<E: de::Error>(text: &str) -> Result<Party, E> {
    let lower = text.to_ascii_lowercase();
    match (lower.as_str(), lower.parse()) {
        ("others", _) => Ok(Party::Others),
        ("clients", _) => Ok(Party::Clients),
        (_, Ok(client)) => Ok(Party::Client(client)),
        _ => Target::deserialize(StrDeserializer::<E>::new(text)).map(Party::Nodes).map_err(|_| {
            E::custom(format!(
                "`{text}` is neither a node nor a client: expected a name such as `n3` or `c1`, a target such as \
                 `leader`, `others` or `clients`"
            ))
        }),
    }
}

impl<'de> Deserialize<'de> for Party {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        party(&String::deserialize(deserializer)?)
    }
}

impl<'de> Deserialize<'de> for Parties {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct OneOrList;
        impl<'de> de::Visitor<'de> for OneOrList {
            type Value = Parties;
            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a name such as \"n1\", \"c1\" or \"leader\", or a list of them")
            }
            fn visit_str<E: de::Error>(self, text: &str) -> Result<Parties, E> {
                Ok(Parties(vec![party(text)?]))
            }
            fn visit_seq<A: de::SeqAccess<'de>>(self, list: A) -> Result<Parties, A::Error> {
                Vec::deserialize(SeqAccessDeserializer::new(list)).map(Parties)
            }
        }
        deserializer.deserialize_any(OneOrList)
    }
}

/// Accepts only an object. A pair of nodes would not say whether it means one direction or both.
impl<'de> Deserialize<'de> for Route {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Object;
        impl<'de> de::Visitor<'de> for Object {
            type Value = Route;
            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(r#"a link in one direction: { "from": "n1", "to": "n3" }"#)
            }
            fn visit_map<A: de::MapAccess<'de>>(self, keys: A) -> Result<Route, A::Error> {
                let WrittenRoute { from, to } = WrittenRoute::deserialize(MapAccessDeserializer::new(keys))?;
                Ok(Route { from: from.0, to: to.0 })
            }
        }
        deserializer.deserialize_map(Object)
    }
}
