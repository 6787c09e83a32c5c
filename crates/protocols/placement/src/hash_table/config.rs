//! The configuration of the hash table.

use crate::hash_table::Bug;
use crate::parts::placement::{Member, Ring, Salt};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Bugs, Nanos, NodeId, SortedSet, Span};
use splitbrain_parts::settings::{check_nodes, check_times};

/// The configuration, which is the same for all nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// N: the number of nodes that store a key.
    pub copies: u32,
    /// R: the number of copies that a read needs.
    pub reads: u32,
    /// W: the number of copies that a write needs before it is acknowledged.
    pub writes: u32,
    /// Permits R + W <= N. Reads may then return old values.
    pub allow_stale_reads: bool,
    /// Before a read answers, it writes its value back to W owners.
    pub write_back: bool,
    /// After a read has answered, it sends the newest copy to owners with an older one.
    pub read_repair: bool,
    /// The number of partitions into which the keys are divided. A partition moves as a whole.
    pub partitions: u32,
    /// The number of points on the ring for each member.
    pub virtual_nodes: u32,
    /// Groups of nodes that fail together. The copies of a key are in as many zones as possible. All nodes without a
    /// zone form one more group.
    pub zones: Vec<Vec<NodeId>>,
    /// The members of the ring at the start; by default all nodes.
    pub members: Option<Vec<NodeId>>,
    /// The node that decides about the ring.
    pub master: NodeId,
    /// The membership changes of the run. Without a value, the administrator changes nothing.
    pub administrator: Option<Administrator>,
    /// The interval at which a node gossips.
    pub gossip: Nanos,
    /// The master considers a node crashed after this many rounds of its own gossip without a new heartbeat of the
    /// node.
    pub suspect_after: u32,
    /// How long a node waits for answers before it gives up or asks again.
    pub patience: Nanos,
    /// The interval at which a node compares its copies with another owner. Without a value, it never does.
    pub anti_entropy: Option<Nanos>,
    /// The planted bugs that are switched on.
    pub bugs: Bugs<Bug>,
}

/// The administrator: from time to time, the master picks one of the listed sets as the new members.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Administrator {
    /// The time between two changes.
    pub every: Span,
    /// The sets of members. Each change picks one at random.
    pub sets: Vec<Vec<NodeId>>,
}

impl Default for Config {
    fn default() -> Self {
        Config {
            copies: 3,
            reads: 2,
            writes: 2,
            allow_stale_reads: false,
            write_back: false,
            read_repair: true,
            partitions: 16,
            virtual_nodes: 16,
            zones: Vec::new(),
            members: None,
            master: NodeId::new(0),
            administrator: None,
            gossip: Nanos::from_millis(50),
            suspect_after: 20,
            patience: Nanos::from_millis(100),
            anti_entropy: Some(Nanos::from_millis(200)),
            bugs: Bugs::default(),
        }
    }
}

type Wrong = (&'static str, String);

impl Config {
    /// Returns the members of the ring at the start.
    pub(super) fn first_members(&self, nodes: u32) -> SortedSet<NodeId> {
        match &self.members {
            Some(members) => members.iter().copied().collect(),
            None => NodeId::all(nodes).collect(),
        }
    }

    /// Returns the number of old owners from which a new owner must copy a partition. At least one of them has each
    /// completed write. The remaining old owners are too few for a quorum of their own.
    pub(super) fn fence(&self) -> u32 {
        self.copies - self.reads.min(self.writes) + 1
    }

    /// Returns the ring of the given members.
    pub(super) fn ring(&self, members: &SortedSet<NodeId>, salt: u64) -> Ring {
        let zone_of = |node: &NodeId| self.zones.iter().position(|zone| zone.contains(node)).map_or(0, |zone| zone + 1);
        let member = |node: &NodeId| Member { node: *node, weight: 1, zone: zone_of(node) as u32 };
        Ring::salted(members.iter().map(member), self.virtual_nodes, u64::BITS, Salt::of(salt))
    }

    /// Checks the configuration for a cluster of `nodes` nodes.
    ///
    /// # Errors
    /// Returns the wrong key, and a sentence with the value found and the values allowed.
    pub(super) fn check(&self, nodes: u32) -> Result<(), Wrong> {
        check_times(&[("gossip", self.gossip)])?;
        check_times(&[("patience", self.patience)])?;
        check_times(&[("anti_entropy", self.anti_entropy.unwrap_or(self.patience))])?;
        self.check_quorums(nodes)?;
        for (key, number) in [("partitions", self.partitions), ("virtual_nodes", self.virtual_nodes)] {
            if number == 0 || number > MOST {
                return Err((key, format!("found {number}, expected 1 to {MOST}")));
            }
        }
        let rounds = 2 * rounds_to_all(nodes);
        if u64::from(self.suspect_after) < rounds {
            let found = self.suspect_after;
            let why = format!(
                "gossip among {nodes} nodes takes up to {rounds} rounds, so with {found} live nodes would be \
                 considered dead"
            );
            return Err(("suspect_after", why));
        }
        self.master.in_cluster(nodes).map_err(|why| ("master", why))?;
        self.check_sets(nodes)
    }

    fn check_quorums(&self, nodes: u32) -> Result<(), Wrong> {
        let Config { copies, reads, writes, .. } = *self;
        if copies == 0 || copies > nodes {
            return Err(("copies", format!("found {copies}, expected 1 to {nodes}, the number of nodes")));
        }
        for (key, quorum) in [("reads", reads), ("writes", writes)] {
            if quorum == 0 || quorum > copies {
                return Err((key, format!("found {quorum}, expected 1 to {copies}, the number of copies")));
            }
        }
        if reads + writes <= copies && !self.allow_stale_reads {
            let why = format!(
                "{reads} copies read and {writes} written need not meet among {copies}: their sum must be above \
                 {copies}, or `allow_stale_reads` true"
            );
            return Err(("reads", why));
        }
        Ok(())
    }

    fn check_sets(&self, nodes: u32) -> Result<(), Wrong> {
        for zone in &self.zones {
            check_nodes(zone, nodes).map_err(|why| ("zones", why))?;
        }
        let zoned: Vec<NodeId> = self.zones.iter().flatten().copied().collect();
        check_nodes(&zoned, nodes).map_err(|why| ("zones", why))?;
        let enough = |set: &Vec<NodeId>| {
            check_nodes(set, nodes)?;
            let (members, copies) = (set.len(), self.copies);
            if members >= copies as usize {
                return Ok(());
            }
            Err(format!("{members} members cannot store {copies} copies: expected at least {copies} members"))
        };
        self.members.iter().try_for_each(enough).map_err(|why| ("members", why))?;
        let Some(administrator) = &self.administrator else { return Ok(()) };
        check_times(&[("administrator.every", administrator.every.min)])?;
        if administrator.sets.is_empty() {
            return Err(("administrator.sets", "the list is empty: expected at least one set".to_owned()));
        }
        administrator.sets.iter().try_for_each(enough).map_err(|why| ("administrator.sets", why))
    }
}

/// The maximum number of partitions, and of points per member. More would only make runs slow.
const MOST: u32 = 4096;

/// Returns the number of gossip rounds after which almost certainly all nodes have some news. The number of nodes that
/// know it about doubles in each round.
pub(super) fn rounds_to_all(nodes: u32) -> u64 {
    u64::from(u32::BITS - nodes.leading_zeros()) + 3
}
