//! Lists the places that the servers of a run have reached.

use crate::table::number;
use splitbrain_core::node::failpoints::Visit;
use std::collections::BTreeMap;

/// Returns a line for each place, in the order of their first calls.
pub fn table(visits: &[Visit]) -> Vec<String> {
    let mut counts = BTreeMap::new();
    visits.iter().for_each(|visit| *counts.entry(visit.place.id).or_insert(0) += 1);

    let line = |Visit { time, place, .. }: &Visit| {
        Some(format!("{} {:>7} {:>8}  {place}", place.id, number(counts.remove(&place.id)?), time.rounded()))
    };
    ["place       calls    first  call".to_owned()].into_iter().chain(visits.iter().filter_map(line)).collect()
}
