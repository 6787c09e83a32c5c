//! Computes one fingerprint for all states that differ only in the names of interchangeable nodes.
//!
//! The nodes of each group are sorted by a signature that does not depend on names. Among the orders that remain for
//! nodes with equal signatures, the lowest fingerprint counts. The result is always the fingerprint of an equivalent
//! state, so different states are never confused.

use crate::states::{JUDGEMENT, LOCALS};
use crate::successors::Tables;
use crate::symmetry::Swap;
use splitbrain_core::node::mix;

/// The maximum number of orders to compare. With more, some equivalent states count separately.
const ORDERS_MAX: usize = 720;

/// The lists that [`Canonical::key`] reuses.
#[derive(Default)]
pub(super) struct Canonical {
    signatures: Vec<u64>,
    /// The state in each of the orders found, one after the other.
    orders: Vec<u32>,
    /// Their fingerprints, in ascending order.
    fingerprints: Vec<u128>,
}

impl Canonical {
    pub fn key(&mut self, tables: &Tables, words: &[u32]) -> u128 {
        self.sign(tables, words);
        self.orders.clear();
        self.orders.extend_from_slice(words);
        self.sort(tables);

        self.fingerprints.clear();
        self.fingerprints.push(tables.fingerprint(&self.orders));
        self.reorder_ties(tables, words.len());
        self.fingerprints[0]
    }

    /// Describes each node by its local state and by the items that it has sent or may receive.
    fn sign(&mut self, tables: &Tables, words: &[u32]) {
        let (locals, in_flight) = words[LOCALS..].split_at(tables.nodes);
        let part = |role: u64, orbit: u32| mix(role << 32 | u64::from(orbit));
        self.signatures.clear();
        self.signatures.extend(locals.iter().map(|local| part(1, tables.symmetry.local_orbits[*local as usize])));

        for item in in_flight {
            let (address, orbit) = (tables.results.address(*item), tables.symmetry.item_orbits[*item as usize]);
            let receiver = &mut self.signatures[address.to as usize];
            *receiver = receiver.wrapping_add(part(2, orbit));
            if let Some(from) = address.from {
                let sender = &mut self.signatures[from as usize];
                *sender = sender.wrapping_add(part(3, orbit));
            }
        }
    }

    /// Sorts by swapping neighbours, because only those swaps are known.
    fn sort(&mut self, tables: &Tables) {
        let mut is_sorted = false;
        while !is_sorted {
            is_sorted = true;
            for swap in &tables.symmetry.swaps {
                let [first, second] = swap.nodes.map(|node| node.index());
                if self.signatures[first] > self.signatures[second] {
                    self.signatures.swap(first, second);
                    apply(swap, tables.nodes, &mut self.orders);
                    is_sorted = false;
                }
            }
        }
    }

    /// Finds the states that swaps of nodes with equal signatures lead to. Usually there is only one.
    fn reorder_ties(&mut self, tables: &Tables, length: usize) {
        let mut start = 0;
        while start < self.orders.len() && self.fingerprints.len() < ORDERS_MAX {
            for swap in &tables.symmetry.swaps {
                let [first, second] = swap.nodes.map(|node| node.index());
                if self.signatures[first] != self.signatures[second] {
                    continue;
                }

                let end = self.orders.len();
                self.orders.extend_from_within(start..start + length);
                apply(swap, tables.nodes, &mut self.orders[end..]);
                let fingerprint = tables.fingerprint(&self.orders[end..]);
                match self.fingerprints.binary_search(&fingerprint) {
                    Ok(_) => self.orders.truncate(end),
                    Err(place) => self.fingerprints.insert(place, fingerprint),
                }
            }
            start += length;
        }
    }
}

/// Turns a state into its image. The items are then no longer in order, which does not matter to a fingerprint.
fn apply(swap: &Swap, nodes: usize, words: &mut [u32]) {
    words[JUDGEMENT] = swap.judgements.of(words[JUDGEMENT]);
    let (locals, in_flight) = words[LOCALS..].split_at_mut(nodes);
    locals.swap(swap.nodes[0].index(), swap.nodes[1].index());
    for local in locals {
        *local = swap.locals.of(*local);
    }
    for item in in_flight {
        *item = swap.items.of(*item);
    }
}
