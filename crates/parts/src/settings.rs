//! Checks of the settings that several protocols have: times and numbers.

use splitbrain_core::node::{Nanos, NodeId};
use std::ops::RangeInclusive;

/// Checks that no time is zero. Each comes with its key in the configuration.
///
/// # Errors
/// Returns the first wrong key, and a sentence that explains the problem.
pub fn check_times(times: &[(&'static str, Nanos)]) -> Result<(), (&'static str, String)> {
    match times.iter().find(|(_, time)| *time == Nanos::ZERO) {
        Some((key, _)) => Err((key, "0s is not allowed: expected more than 0s".to_owned())),
        None => Ok(()),
    }
}

/// Checks that a number in a configuration is in a range.
///
/// # Errors
/// Returns the key, and a sentence with the number found and the numbers allowed.
pub fn check_count(
    key: &'static str,
    found: u32,
    allowed: RangeInclusive<u32>,
    why: &str,
) -> Result<(), (&'static str, String)> {
    if allowed.contains(&found) {
        return Ok(());
    }
    Err((key, format!("found {found}, expected {} to {}: {why}", allowed.start(), allowed.end())))
}

/// Checks that a cluster of `nodes` has all of these nodes, and that they are different.
pub fn check_nodes(set: &[NodeId], nodes: u32) -> Result<(), String> {
    for (place, node) in set.iter().enumerate() {
        node.in_cluster(nodes)?;
        if set[..place].contains(node) {
            return Err(format!("{node} is listed twice"));
        }
    }
    Ok(())
}
