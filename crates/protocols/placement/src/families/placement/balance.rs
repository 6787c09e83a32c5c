//! Checks that keys are distributed evenly, with integers only.

use crate::families::placement::Scheme;
use crate::families::placement::expected::ExpectedOwners;
use splitbrain_core::node::{NodeId, SortedMap};
use splitbrain_core::spec::evidence::{Evidence, evidence};
/// With fewer points, a member can own almost nothing or several times its share, so there is no useful limit.
const POINTS_MIN: u32 = 16;
/// With fewer positions per point, many points coincide, and the node with the lowest id gets all of their keys.
const PLACES_MIN: u128 = 64;
/// The limit above the mean, in standard deviations. With 16 points, the probability of exceeding it is two in a
/// billion.
const ABOVE: u128 = 10;
/// The limit below the mean, in standard deviations. With 64 points or more, exceeding it is even less likely.
const BELOW: u128 = 6;

/// Checks that a survey is as even as its scheme promises.
///
/// On a ring, the share of a member consists of `v` points among many random ones, so its relative variance is 1/v. The
/// keys of a survey are random too, which adds 1/e if the member expects e of them. The other schemes have only this
/// second part. With bounded load, the limit is exact.
pub(super) fn balanced(expected: &ExpectedOwners, members: &[NodeId], owners: &[NodeId]) -> Result<(), Evidence> {
    let rules = expected.rules();
    let mut counts: SortedMap<NodeId, u64> = members.iter().map(|node| (*node, 0)).collect();
    for owner in owners {
        let Some(count) = counts.get_mut(owner) else {
            return Err(evidence!("stranger", "{owner} owns a key, but it is not a member"));
        };
        *count += 1;
    }
    if owners.len() != rules.keys as usize {
        return Err(evidence!("unowned-keys", "only {} of {} keys have an owner", owners.len(), rules.keys));
    }
    let all = members.iter().map(|node| u64::from(expected.of(*node).weight)).sum::<u64>();
    let crowded = u128::from(all) * u128::from(rules.virtual_nodes) * PLACES_MIN > 1 << rules.hash_bits;
    if rules.scheme == Scheme::Ring && crowded {
        return Ok(());
    }
    for (node, count) in counts {
        let weight = expected.of(node).weight;
        if rules.scheme == Scheme::BoundedLoad {
            let most = expected.most(members, node);
            if count > most {
                return Err(evidence!("overloaded", "{node} owns {count} keys, more than the limit of {most}"));
            }
            continue;
        }
        let points = match rules.scheme {
            Scheme::Ring => Some(rules.virtual_nodes.saturating_mul(weight)),
            Scheme::Jump | Scheme::Rendezvous | Scheme::BoundedLoad | Scheme::Modulo => None,
        };
        if points.is_none_or(|points| points >= POINTS_MIN) && !likely(count, all, weight, rules.keys, points) {
            let expected = u64::from(rules.keys) * u64::from(weight) / all;
            return Err(evidence!(
                "unbalanced",
                "{node} owns {count} of {} keys instead of about {expected}",
                rules.keys
            ));
        }
    }
    Ok(())
}

/// Returns whether a count is within the limits around the mean. All numbers are multiplied by the sum of the weights,
/// so no division has to round.
fn likely(count: u64, all: u64, weight: u32, keys: u32, points: Option<u32>) -> bool {
    let all = u128::from(all);
    let (count, mean) = (u128::from(count) * all, u128::from(keys) * u128::from(weight));
    let by_points = points.map_or(0, |points| mean * mean / u128::from(points));
    let variance = by_points + mean * all;
    let bound = if count > mean { ABOVE } else { BELOW };
    let off = count.abs_diff(mean);
    off * off <= bound * bound * variance
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_likely() {
        // With 10 members, 10,000 keys and 100 points, the mean is 1,000 and the standard deviation 105.
        let at = |count| likely(count, 10, 1, 10_000, Some(100));
        assert!(at(1000) && at(2000) && at(400));
        assert!(!at(2100) && !at(360) && !at(0));
        // Without points, the standard deviation is 32.
        let at = |count| likely(count, 10, 1, 10_000, None);
        assert!(at(1300) && at(820) && !at(1320) && !at(805));
        // Twice the weight means twice the mean.
        assert!(likely(2000, 11, 2, 11_000, None) && !likely(1000, 11, 2, 11_000, None));
    }
}
