//! The family's picture: the ring with the owners of the first keys, and the copies of these keys on each disk.

use super::master::Settings;
use super::{Partition, ReplicatedStore, RingVersion, StoreFact, Table};
use crate::families::placement::{ExpectedOwners, key_position};
use serde::Deserialize;
use splitbrain_core::node::{NodeId, RequestId, SortedMap};
use splitbrain_core::spec::oracle::Observed;
use splitbrain_core::spec::picture::{Cell, Illustrator, Look, Picture};
use splitbrain_core::spec::salt::salt_of;
use splitbrain_core::spec::story::Setting;
use splitbrain_families::store::{Key, Op};

/// More would not fit on the screen.
const KEYS_MAX: usize = 8;
const NODES_MAX: u32 = 24;
const POINTS_MAX: u32 = 20_000;

pub(super) fn illustrator(setting: &Setting) -> Option<Box<dyn Illustrator<ReplicatedStore>>> {
    let config = setting.config.as_ref().filter(|_| setting.nodes <= NODES_MAX)?;
    let reference = Settings::deserialize(config).ok()?.ring(setting.nodes, salt_of(config));
    if reference.rules().virtual_nodes.saturating_mul(setting.nodes) > POINTS_MAX {
        return None;
    }

    let (keys, writes) = (SortedMap::new(), SortedMap::new());
    Some(Box::new(Copies { nodes: setting.nodes, reference, ring: RingVersion::default(), table: None, keys, writes }))
}

struct Copies {
    nodes: u32,
    reference: ExpectedOwners,
    /// The newest version of the ring at any node.
    ring: RingVersion,
    table: Option<Table>,
    /// The keys in the picture.
    keys: SortedMap<Key, Partition>,
    writes: SortedMap<RequestId, Write>,
}

struct Write {
    /// Its place in the order in which the writes began.
    number: u64,
    text: String,
}

impl Illustrator<ReplicatedStore> for Copies {
    fn begin(&mut self, picture: &mut Picture) {
        picture.caption(
            "The first keys, with their owners in the newest ring: ● the first, ○ the others. Each node owns the arcs \
             up to its points. The table has the newest write in each copy on disk.",
        );
        for node in NodeId::all(self.nodes) {
            let point = |number| angle_of(self.reference.point_position(node, number));
            picture.tokens(node, &Vec::from_iter((0..self.reference.rules().virtual_nodes).map(point)));
            picture.column(column_of(node), node);
        }
    }

    fn observe(&mut self, seen: &Observed<ReplicatedStore>, picture: &mut Picture) {
        match *seen {
            Observed::Asked(request, op) => self.note(request, op),
            Observed::Fact(node, fact) | Observed::Holds(node, fact) => self.draw(node, fact, picture),
            Observed::Lost(node) => self.keys.keys().for_each(|key| erase(*key, node, picture)),
            Observed::Answered(..) | Observed::Crashed(_) | Observed::Restarted(_) => {}
        }
    }
}

impl Copies {
    fn note(&mut self, request: RequestId, op: &Op) {
        let text = match op {
            Op::Put(_, value) => value.to_string(),
            Op::Delete(_) => "deleted".to_owned(),
            _ => return,
        };
        let number = self.writes.len() as u64;
        self.writes.entry(request).or_insert(Write { number, text });
    }

    fn draw(&mut self, node: NodeId, fact: &StoreFact, picture: &mut Picture) {
        match fact {
            StoreFact::Configured { master, .. } => {
                picture.role(node, if node == *master { "master" } else { "owner" })
            }
            StoreFact::Adopted { ring, table } if *ring > self.ring => {
                (self.ring, self.table) = (*ring, Some(table.clone()));
                self.keys.iter().for_each(|(key, partition)| self.draw_owners(*key, *partition, picture));
            }
            StoreFact::Aimed { ring, members } if *ring >= self.ring => {
                NodeId::all(self.nodes).for_each(|each| picture.member(each, members.contains(&each)));
            }

            StoreFact::Stored { key, partition, writes } => {
                if self.keys.len() < KEYS_MAX && self.keys.insert(*key, *partition).is_none() {
                    picture.row(key.0 as usize, key);
                    self.draw_owners(*key, *partition, picture);
                }
                let newest = writes.iter().filter_map(|write| self.writes.get(write)).max_by_key(|write| write.number);
                if let Some(Write { number, text }) = newest.filter(|_| self.keys.contains_key(key)) {
                    picture.cell(key.0 as usize, column_of(node), Cell::new(text, Look::Settled).shade(*number));
                }
            }
            StoreFact::Dropped { key, .. } if self.keys.contains_key(key) => erase(*key, node, picture),
            _ => {}
        }
    }

    fn draw_owners(&self, key: Key, partition: Partition, picture: &mut Picture) {
        let placement = self.table.as_ref().and_then(|table| table.get(partition));
        picture.key(key, angle_of(key_position(partition.0)), placement.map_or(&[], |placement| &placement.owners));
    }
}

fn erase(key: Key, node: NodeId, picture: &mut Picture) {
    picture.erase(key.0 as usize, column_of(node)..column_of(node) + 1);
}

fn column_of(node: NodeId) -> u64 {
    node.index() as u64
}

fn angle_of(position: u64) -> u32 {
    (position >> 32) as u32
}
