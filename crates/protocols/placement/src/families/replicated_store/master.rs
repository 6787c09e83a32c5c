//! The decisions of the master: whom it considers dead, which members it chooses, and where their partitions go.
//!
//! These checks apply to protocols that emit [`Aimed`](super::StoreFact::Aimed).

use crate::families::placement::{ExpectedOwners, Rules, Scheme, Traits};
use crate::families::replicated_store::facts::place;
use crate::families::replicated_store::{RingVersion, Table};
use serde::Deserialize;
use splitbrain_core::node::{Nanos, NodeId, SortedSet};
use splitbrain_core::spec::evidence::{Evidence, evidence};
use splitbrain_core::spec::oracle::{CheckResults, ensure};

/// The reference implementation scans all points, so it checks only about this many partitions of a version.
const SAMPLE: usize = 16;

/// The relevant keys of the configuration.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Deserialize)]
pub(super) struct Settings {
    copies: u32,
    master: NodeId,
    virtual_nodes: u32,
    zones: Vec<Vec<NodeId>>,
    members: Option<Vec<NodeId>>,
    administrator: Option<Administrator>,
    suspect_after: u32,
    gossip: Nanos,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Deserialize)]
struct Administrator {
    sets: Vec<Vec<NodeId>>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Master {
    settings: Settings,
    expected: ExpectedOwners,
    /// The members that the administrator wants.
    wanted: SortedSet<NodeId>,
    /// For each node, the rounds of the master since its last new heartbeat.
    silent: Vec<u32>,
    /// The nodes that were silent for too long in the last round, and those that the master considers dead.
    dead: SortedSet<NodeId>,
    suspected: SortedSet<NodeId>,
    /// The latest version, the members that it leads to, and whether partitions move in it.
    ring: RingVersion,
    aim: SortedSet<NodeId>,
    moves: bool,
    /// Whether the last round had to begin a change, and has not yet.
    owes_change: bool,
    /// The rounds in which a restarted master may still wait to learn who is dead.
    learning: u32,
}

impl Settings {
    /// Returns the reference implementation of the ring.
    pub fn ring(&self, nodes: u32, salt: u64) -> ExpectedOwners {
        let zone_of = |node| self.zones.iter().position(|zone| zone.contains(&node)).map_or(0, |zone| zone + 1);
        let traits = NodeId::all(nodes).map(|node| Traits { weight: 1, zone: zone_of(node) as u32 }).collect();
        let rules = Rules {
            scheme: Scheme::Ring,
            virtual_nodes: self.virtual_nodes,
            hash_bits: u64::BITS,
            keys: 0,
            slack: 0,
            replicas: self.copies,
            evicts: true,
        };
        ExpectedOwners::new(rules, traits, salt)
    }
}

impl Master {
    pub fn new(nodes: u32, settings: Settings, salt: u64) -> Self {
        Master {
            expected: settings.ring(nodes, salt),
            wanted: settings.members.clone().unwrap_or_else(|| NodeId::all(nodes).collect()).into_iter().collect(),
            silent: vec![0; nodes as usize],
            dead: SortedSet::new(),
            suspected: SortedSet::new(),
            ring: RingVersion::default(),
            aim: SortedSet::new(),
            moves: false,
            owes_change: false,
            learning: 0,
            settings,
        }
    }

    /// Returns the interval of the master's rounds.
    pub fn gossip(&self) -> Nanos {
        self.settings.gossip
    }

    /// Forgets the heartbeats, as the master does in a crash.
    pub fn crashed(&mut self) {
        self.silent.fill(0);
        self.dead.clear();
        self.suspected.clear();
        self.owes_change = false;
        self.learning = self.settings.suspect_after.saturating_mul(2);
    }

    pub fn heard(&mut self, node: NodeId) {
        self.silent[node.index()] = 0;
    }

    pub fn suspected(&mut self, node: NodeId, is_dead: bool) {
        if is_dead {
            self.suspected.insert(node);
        } else {
            self.suspected.remove(&node);
        }
    }

    /// Checks that the administrator's wish is one of the configured sets, or of those that faults have ordered.
    pub fn wanted(&mut self, members: &[NodeId], ordered: &[Vec<NodeId>], results: &mut CheckResults) {
        self.wanted = members.iter().copied().collect();
        let sets = self.settings.administrator.iter().flat_map(|administrator| &administrator.sets);
        let is_listed = sets.chain(ordered).any(|set| set.iter().copied().collect::<SortedSet<_>>() == self.wanted);
        results.require(place::WANTED_MEMBERS, is_listed, || {
            evidence!(
                "unwanted-members",
                "the master stored the wish for {members:?}, which is not a set of the administrator"
            )
        });
    }

    /// Checks the decisions of the previous round, and works out those of the round that begins.
    pub fn reviewed(&mut self, results: &mut CheckResults) {
        results.require(place::SILENT_ARE_SUSPECTED, self.suspected == self.dead, || {
            let limit = self.settings.suspect_after;
            evidence!(
                "wrong-suspects",
                "the master suspects {:?}, but {:?} were silent for over {limit} rounds",
                self.suspected,
                self.dead
            )
        });
        results.require(place::WANTED_MEMBERS, !self.owes_change, || {
            evidence!(
                "members-kept",
                "the master keeps the members {:?}, although it should have changed them",
                self.aim
            )
        });

        self.dead.clear();
        for (node, silent) in NodeId::all(self.silent.len() as u32).zip(&mut self.silent) {
            *silent = if node == self.settings.master { 0 } else { silent.saturating_add(1) };
            if *silent > self.settings.suspect_after {
                self.dead.insert(node);
            }
        }
        self.owes_change = !self.moves && self.learning == 0 && !self.is_right(&self.aim);
        self.learning = self.learning.saturating_sub(1);
    }

    /// Returns whether these are the wanted nodes that are alive. If those are too few for all copies, other nodes fill
    /// the gap, and dead ones only as a last resort.
    fn is_right(&self, members: &SortedSet<NodeId>) -> bool {
        let copies = self.settings.copies as usize;
        let is_alive = |node: &&NodeId| !self.dead.contains(*node);
        let needed = self.wanted.iter().filter(is_alive);
        let size = needed.clone().count().max(copies);
        let alive = self.silent.len() - self.dead.len();

        needed.clone().all(|node| members.contains(node))
            && members.len() == size
            && members.iter().filter(is_alive).count() == size.min(alive)
    }

    /// Checks the members of a version and its table, if the version is new.
    pub fn aimed(&mut self, ring: RingVersion, members: &[NodeId], table: &Table, results: &mut CheckResults) {
        if ring <= self.ring {
            return;
        }

        // The second version of a change completes it, whatever has happened since the first.
        let aim: SortedSet<NodeId> = members.iter().copied().collect();
        let completes = self.moves && aim == self.aim;
        results.require(place::WANTED_MEMBERS, completes || self.is_right(&aim), || {
            evidence!(
                "wrong-members",
                "{ring} leads to the members {members:?}, but {:?} are wanted and {:?} dead",
                self.wanted,
                self.dead
            )
        });
        if members.len() >= self.settings.copies as usize {
            results.check(place::OWNERS_ON_RING, self.follows_ring(ring, members, table));
        }

        self.ring = ring;
        self.aim = aim;
        self.moves = table.moves();
        self.owes_change = false;
    }

    /// Checks that partitions belong, or move, to their preference lists. The order in a list does not matter.
    fn follows_ring(&mut self, ring: RingVersion, members: &[NodeId], table: &Table) -> Result<(), Evidence> {
        for (partition, placement) in table.iter().step_by(table.iter().count().div_ceil(SAMPLE).max(1)) {
            let owners = if placement.moves() { &placement.next } else { &placement.owners };
            let right = self.expected.replicas(members, partition.0);
            ensure(right.iter().all(|node| owners.contains(node)), || {
                evidence!(
                    "wrong-owners",
                    "{ring} gives {partition} to {owners:?}, but its preference list is {right:?}"
                )
            })?;
        }
        Ok(())
    }
}
