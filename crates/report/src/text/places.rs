//! Lists the places that the servers of a run have reached.

use crate::text::table::number;
use splitbrain_core::programs::failpoints::ObservedCall;
use std::collections::BTreeMap;

/// Returns a line for each place, in the order of their first calls.
pub fn table(calls: &[ObservedCall]) -> Vec<String> {
    let mut counts = BTreeMap::new();
    calls.iter().for_each(|call| *counts.entry(call.place.id).or_insert(0) += 1);

    let line = |ObservedCall { time, place, .. }: &ObservedCall| {
        Some(format!("{} {:>7} {:>8}  {place}", place.id, number(counts.remove(&place.id)?), time.rounded()))
    };
    ["place       calls    first  call".to_owned()].into_iter().chain(calls.iter().filter_map(line)).collect()
}
