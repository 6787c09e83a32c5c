//! Measures for charts: how even a placement is, and how many keys move when the members change.

use crate::families::placement::{OwnershipSnapshot, Placement, ownership_snapshots};
use splitbrain_core::node::{NodeId, SortedMap};
use splitbrain_core::spec::measure::{Measure, MeasureInfo, Sample, Unit};
use splitbrain_core::values::percentile;

pub(super) const IMBALANCE: &str = "imbalance";
pub(super) const MOVED: &str = "moved";

/// The measures of [`Placement`].
pub(super) const MEASURES: &[Measure<Placement>] = &[
    Measure {
        info: MeasureInfo {
            name: IMBALANCE,
            about: "The standard deviation of the number of keys that a member owns, divided by the mean. If the \
                    members change, each of their rings counts. A small `config.keys` adds an imbalance of its own",
            title: "standard deviation of a node's load / mean",
            unit: Unit::Number,
            is_root: true,
            times: &[],
        },
        sample: |history, arguments| imbalance(&ownership_snapshots(history), arguments.nodes),
    },
    Measure {
        info: MeasureInfo {
            name: MOVED,
            about: "The share of the keys whose owner changes with the first join, leave or eviction. An \
                    eviction needs a crash and `config.evict_after`",
            title: "keys moved",
            unit: Unit::Share,
            is_root: false,
            times: &[],
        },
        sample: |history, _| moved(&ownership_snapshots(history)),
    },
    load::<100>("load-max", "load of the fullest node / mean", "The most keys that a member owns, divided by the mean"),
    load::<99>("load-p99", "99th percentile of the load / mean", PERCENTILE),
    load::<90>("load-p90", "90th percentile of the load / mean", PERCENTILE),
    load::<50>("load-p50", "median load / mean", PERCENTILE),
    load::<10>("load-p10", "10th percentile of the load / mean", PERCENTILE),
    load::<1>("load-p1", "1st percentile of the load / mean", PERCENTILE),
];

const PERCENTILE: &str = "This percentile of the numbers of keys that the members own, divided by their mean";

/// Creates the measure of a percentile of the members' loads.
const fn load<const PERCENT: usize>(
    name: &'static str,
    title: &'static str,
    about: &'static str,
) -> Measure<Placement> {
    Measure {
        info: MeasureInfo { name, about, title, unit: Unit::Number, is_root: false, times: &[] },
        sample: |history, arguments| relative_load(&ownership_snapshots(history), arguments.nodes, PERCENT),
    }
}

/// Measures a percentile of the members' loads by the nearest rank, divided by the mean: n·c/k, with the letters of
/// [`imbalance`]. All snapshots of the run are added up.
fn relative_load(ownership_snapshots: &[OwnershipSnapshot], nodes: u32, percent: usize) -> Sample {
    let (mut part, mut whole) = (0, 0);
    for ownership_snapshot in ownership_snapshots {
        let mut of_nodes = vec![0; nodes as usize];
        for owner in ownership_snapshot.owners.values().flatten() {
            // A wrong answer can name a node that does not exist.
            if let Some(load) = of_nodes.get_mut(owner.index()) {
                *load += 1;
            }
        }

        let members = NodeId::all(nodes).filter(|node| ownership_snapshot.outside.binary_search(node).is_err());
        let mut loads: Vec<u64> = members.map(|node| of_nodes[node.index()]).collect();
        loads.sort_unstable();
        if let Some(load) = percentile::of(&loads, percent as u64) {
            part += load * loads.len() as u64;
            whole += loads.iter().sum::<u64>();
        }
    }
    if whole == 0 { Sample::Nothing } else { Sample::Ratio(part, whole) }
}

/// Measures the relative variance of the members' loads: the sum of (n·c − k)² over all members, divided by n·k². Here
/// n is the number of members, c the number of keys of a member, and k the number of all keys with an owner.
///
/// All snapshots of the run are added up, so snapshots with more keys and members have more weight.
fn imbalance(ownership_snapshots: &[OwnershipSnapshot], nodes: u32) -> Sample {
    let (mut part, mut whole) = (0, 0);
    for ownership_snapshot in ownership_snapshots {
        let mut load: SortedMap<NodeId, u64> = SortedMap::new();
        ownership_snapshot.owners.values().flatten().for_each(|owner| *load.entry(*owner).or_default() += 1);
        let (more, of) = relative_variance(&load, u64::from(nodes) - ownership_snapshot.outside.len() as u64);
        (part, whole) = (part + more, whole + of);
    }
    if whole == 0 { Sample::Nothing } else { Sample::Ratio(part, whole) }
}

/// Returns the numerator and the denominator of the relative variance for `n` members.
pub(super) fn relative_variance(load: &SortedMap<NodeId, u64>, n: u64) -> (u64, u64) {
    let k = load.values().sum::<u64>();
    let idle = n.saturating_sub(load.len() as u64) * k * k;
    (load.values().map(|count| (n * count).abs_diff(k).pow(2)).sum::<u64>() + idle, n * k * k)
}

/// Measures the share of keys with a new owner after the first change. Only keys that clients asked for before and
/// after the change count.
fn moved(ownership_snapshots: &[OwnershipSnapshot]) -> Sample {
    let by_changes =
        |changed| ownership_snapshots.iter().find(|ownership_snapshot| ownership_snapshot.changed == changed);
    let (Some(before), Some(after)) = (by_changes(0), by_changes(1)) else { return Sample::Nothing };
    if after.outside.len().abs_diff(before.outside.len()) != 1 {
        return Sample::Nothing;
    }
    let both = before.owners.iter().filter_map(|(key, owner)| Some((owner, after.owners.get(key)?)));
    let (moved, all) = both.fold((0, 0), |(moved, all), (owner, now)| (moved + u64::from(owner != now), all + 1));
    if all == 0 { Sample::Nothing } else { Sample::Share(moved, all) }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ownership_snapshot(changed: usize, outside: &[u32], owners: &[Option<u32>]) -> OwnershipSnapshot {
        let outside = outside.iter().map(|node| NodeId::new(*node)).collect();
        OwnershipSnapshot {
            changed,
            outside,
            owners: (0..).zip(owners.iter().map(|owner| owner.map(NodeId::new))).collect(),
        }
    }

    #[test]
    fn imbalance_is_the_relative_variance() {
        let even = ownership_snapshot(0, &[2], &[Some(0), Some(1), Some(0), Some(1)]);
        assert_eq!(imbalance(&[even], 3), Sample::Ratio(0, 32));
        // All keys belong to one of two members, so the standard deviation equals the mean. Members without keys count,
        // but keys without an owner do not.
        let uneven = ownership_snapshot(0, &[2], &[Some(0), Some(0), None]);
        assert_eq!(imbalance(&[uneven], 3), Sample::Ratio(8, 8));
        assert_eq!(imbalance(&[ownership_snapshot(0, &[], &[None])], 1), Sample::Nothing);
    }

    #[test]
    fn percentiles_of_the_load_include_idle_members() {
        // The four members own 0, 1, 2 and 5 keys, and n5 is not a member.
        let owners = [1, 2, 2, 3, 3, 3, 3, 3].map(Some);
        let at = |percent| relative_load(&[ownership_snapshot(0, &[4], &owners)], 5, percent);
        assert_eq!([1, 50, 51, 100].map(at), [0, 4, 8, 20].map(|part| Sample::Ratio(part, 8)));
    }

    #[test]
    fn what_moves_is_counted_for_the_first_change_only() {
        let before = ownership_snapshot(0, &[2, 3], &[Some(0), Some(1), Some(0), None]);
        let after = ownership_snapshot(1, &[3], &[Some(0), Some(2), Some(2), Some(2)]);
        let later = ownership_snapshot(2, &[], &[Some(3); 4]);
        assert_eq!(moved(&[before.clone(), after.clone(), later.clone()]), Sample::Share(3, 4));
        assert_eq!(
            moved(&[before.clone(), ownership_snapshot(1, &[2], &[Some(0)])]),
            Sample::Share(0, 1),
            "one key was asked for"
        );
        assert_eq!(moved(&[before.clone(), later]), Sample::Nothing, "nobody looked in between");
        assert_eq!(
            moved(&[before, ownership_snapshot(1, &[1, 2, 3], &[Some(0); 4])]),
            Sample::Share(2, 4),
            "a node left"
        );
    }
}
