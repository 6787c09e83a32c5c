//! The family's picture: the ring, and the owners and replicas of the first keys.
//!
//! Like the story, it shows what the reference implementation computes for the newest membership.

use super::configured::Configured;
use super::expected::key_position;
use super::story::COMPARISONS_MAX;
use super::{ExpectedOwners, Placement, PlacementFact, Scheme, Standing, Status};
use splitbrain_core::node::{NodeId, SortedMap, SortedSet};
use splitbrain_core::spec::oracle::Observed;
use splitbrain_core::spec::picture::{Cell, Illustrator, Look, Picture};
use splitbrain_core::spec::salt::salt_of;
use splitbrain_core::spec::story::{Setting, some_of};

/// More would not fit on the screen.
const KEYS_MAX: u32 = 12;
const NODES_MAX: u32 = 24;
const POINTS_MAX: u64 = 20_000;

mod column {
    pub const OWNER: u64 = 0;
    pub const REPLICAS: u64 = 1;
}

pub(super) fn illustrator(setting: &Setting) -> Option<Box<dyn Illustrator<Placement>>> {
    let config = setting.config.as_ref()?;
    let Configured { rules, traits, members } = Configured::read(config, setting.nodes)?;

    // With bounded load, the owner of one key depends on all others.
    let points = traits.iter().map(|of| u64::from(of.weight)).sum::<u64>() * u64::from(rules.virtual_nodes);
    let is_slow = rules.scheme == Scheme::BoundedLoad && points.saturating_mul(rules.keys.into()) > COMPARISONS_MAX;
    if setting.nodes > NODES_MAX || points > POINTS_MAX || is_slow {
        return None;
    }

    Some(Box::new(Ring {
        nodes: setting.nodes,
        reference: ExpectedOwners::new(rules, traits, salt_of(config)),
        members: NodeId::all(setting.nodes).filter(|node| members[node.index()]).collect(),
        standings: SortedMap::new(),
        owners: vec![None; rules.keys.min(KEYS_MAX) as usize],
    }))
}

struct Ring {
    nodes: u32,
    reference: ExpectedOwners,
    members: SortedSet<NodeId>,
    standings: SortedMap<NodeId, Standing>,
    owners: Vec<Option<NodeId>>,
}

impl Illustrator<Placement> for Ring {
    fn begin(&mut self, picture: &mut Picture) {
        picture.caption(
            "The right owners of the first keys in the newest view, which may not have reached every node. Each node \
             owns the arcs up to its points. ● owner, ○ replica; a dark rim: moved by the last change.",
        );
        picture.column(column::OWNER, "owner");
        picture.column(column::REPLICAS, "replicas");
        (0..self.owners.len()).for_each(|key| picture.row(key, name_of(key)));

        for node in NodeId::all(self.nodes) {
            picture.tokens(node, &self.tokens_of(node));
            draw_status(node, if self.members.contains(&node) { Status::In } else { Status::Left }, picture);
        }
        self.draw_keys(picture);
    }

    fn observe(&mut self, seen: &Observed<Placement>, picture: &mut Picture) {
        let Observed::Fact(_, &PlacementFact::Ordered { about, standing }) = *seen else { return };
        // Several nodes can order the same change, or one that is already outdated.
        if self.standings.get(&about) >= Some(&standing) {
            return;
        }
        self.standings.insert(about, standing);

        let joins = standing.status == Status::In;
        let is_change = if joins { self.members.insert(about) } else { self.members.remove(&about) };
        if is_change {
            draw_status(about, standing.status, picture);
            self.draw_keys(picture);
        }
    }
}

impl Ring {
    fn tokens_of(&self, node: NodeId) -> Vec<u32> {
        let rules = self.reference.rules();
        let count = match rules.scheme {
            Scheme::Ring | Scheme::BoundedLoad => rules.virtual_nodes * self.reference.of(node).weight,
            Scheme::Rendezvous | Scheme::Jump | Scheme::Modulo => 0,
        };
        (0..count).map(|number| self.angle_of(self.reference.point_position(node, number))).collect()
    }

    fn angle_of(&self, hash: u64) -> u32 {
        let unused = 64 - self.reference.rules().hash_bits;
        (hash >> unused << unused >> 32) as u32
    }

    fn draw_keys(&mut self, picture: &mut Picture) {
        let members: Vec<NodeId> = self.members.iter().copied().collect();
        for key in 0..self.owners.len() {
            let holders = if members.is_empty() { Vec::new() } else { self.reference.replicas(&members, key as u32) };
            picture.key(name_of(key), self.angle_of(key_position(key as u32)), &holders);

            let owner = holders.first().copied();
            let cell = match (std::mem::replace(&mut self.owners[key], owner), owner) {
                (Some(former), Some(owner)) if former != owner => Cell::new(format!("{former}→{owner}"), Look::Settled),
                _ => Cell::new(some_of(owner), Look::Plain),
            };
            picture.cell(key, column::OWNER, cell);
            picture.cell(key, column::REPLICAS, Cell::new(some_of(holders.iter().skip(1)), Look::Plain));
        }
    }
}

fn name_of(key: usize) -> String {
    format!("k{}", key + 1)
}

fn draw_status(node: NodeId, status: Status, picture: &mut Picture) {
    let role = match status {
        Status::In => "member",
        Status::Left => "outside",
        Status::Evicted => "evicted",
    };
    picture.role(node, role);
    picture.member(node, status == Status::In);
}
