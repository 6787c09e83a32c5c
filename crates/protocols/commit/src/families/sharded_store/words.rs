//! Groups, shards and their assignment.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{NodeId, SortedMap, debug_is_display, deserialised_from_text, mix, serialised_as_text};
use splitbrain_core::spec::field::field_values;
use splitbrain_families::atomic_commit::Key;
use std::fmt;

/// A replicated group, printed as `g1`. `g0` is the configuration service.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, JsonSchema)]
#[schemars(with = "String")]
pub struct Group(pub u32);

/// A range of positions, named after the first one and printed as `s1`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, JsonSchema)]
#[schemars(with = "String")]
pub struct Shard(pub u32);

impl Group {
    /// The configuration service.
    pub const SERVICE: Group = Group(0);

    /// Returns the node with the first replica. The groups follow each other, and begin again at n1 after the last.
    pub fn first_node(self, replicas: u32, nodes: u32) -> NodeId {
        NodeId::new(self.0 * replicas % nodes)
    }

    /// Iterates over the nodes with a replica.
    pub fn members(self, replicas: u32, nodes: u32) -> impl Iterator<Item = NodeId> + Clone {
        NodeId::all(replicas).map(move |place| place.after(self.first_node(replicas, nodes), nodes))
    }
}

/// How keys are divided into shards.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Placement {
    /// By the hash of the key.
    #[default]
    Hash,
    /// By the order of the keys: `s5` begins at `k5`, and ends before the next shard.
    Range,
}

impl Placement {
    /// Returns the position of a key, for this number of initial shards.
    pub fn position(self, key: Key, shards: u32) -> Shard {
        let (Key::List(number) | Key::Account(number) | Key::Ring { place: number, .. }) = key;
        Shard(if self == Placement::Range { number } else { (mix(number.into()) % u64::from(shards.max(1))) as u32 })
    }
}

/// A configuration: which groups have joined, and which of them owns each shard.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Assignment {
    /// The number of the configuration, from 0.
    pub number: u32,
    /// The groups that have joined.
    pub groups: Vec<Group>,
    /// The owner of each shard.
    pub owners: SortedMap<Shard, Group>,
}

impl Assignment {
    /// Creates configuration 0, which gives the shards to the groups in turn.
    pub fn first(shards: u32, groups: u32) -> Self {
        Assignment {
            number: 0,
            groups: (1..=groups).map(Group).collect(),
            owners: (0..shards).map(|shard| (Shard(shard), Group(shard % groups + 1))).collect(),
        }
    }

    /// Returns the shard that contains a position, and its owner.
    ///
    /// # Panics
    /// Panics if no shard begins at the first position.
    pub fn find(&self, position: Shard) -> (Shard, Group) {
        self.owners.range(..=position).next_back().map(|(shard, group)| (*shard, *group)).expect("s1 always exists")
    }

    /// Iterates over the shards of a group.
    pub fn shards_of(&self, group: Group) -> impl Iterator<Item = Shard> {
        self.owners.iter().filter(move |(_, owner)| **owner == group).map(|(shard, _)| *shard)
    }
}

impl fmt::Display for Group {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "g{}", self.0)
    }
}

impl fmt::Display for Shard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "s{}", u64::from(self.0) + 1)
    }
}

impl std::str::FromStr for Group {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        splitbrain_core::node::parse_numbered(text, 'g', "group").map(|index| Group(index + 1))
    }
}

impl std::str::FromStr for Shard {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        splitbrain_core::node::parse_numbered(text, 's', "shard").map(Shard)
    }
}

debug_is_display!(Group, Shard);
serialised_as_text!(Group, Shard);
deserialised_from_text!(Group, Shard);
field_values! {
    Group: ["g1"];
    Shard: ["s1"];
    Assignment: [];
}
