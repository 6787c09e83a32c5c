//! The configurations, and the group that has each shard.

use super::invariants::Check;
use super::{Assignment, Group, Shard};
use splitbrain_core::node::SortedMap;
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::oracle::{CheckResults, ensure};
use splitbrain_families::atomic_commit::Key;

/// The group that has served a shard last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Holder {
    group: Group,
    /// The configuration and the digest with which it has frozen the shard.
    frozen: Option<(u32, u64)>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Ownership {
    configurations: Vec<Assignment>,
    adopted: SortedMap<Group, u32>,
    holders: SortedMap<Shard, Holder>,
    moved: u64,
}

impl Ownership {
    pub fn new(first: Assignment) -> Self {
        let holders =
            first.owners.iter().map(|(shard, group)| (*shard, Holder { group: *group, frozen: None })).collect();
        Ownership { configurations: vec![first], holders, ..Ownership::default() }
    }

    pub fn latest(&self) -> &Assignment {
        self.configurations.last().expect("there is a first configuration")
    }

    /// Returns the configuration that a group has adopted last.
    pub fn of(&self, group: Group) -> &Assignment {
        &self.configurations[self.adopted.get(&group).map_or(0, |number| *number as usize)]
    }

    fn holder(&mut self, position: Shard) -> &mut Holder {
        self.holders.range_mut(..=position).next_back().expect("s1 always exists").1
    }

    pub fn published(&mut self, new: &Assignment, change: &str, results: &mut CheckResults) {
        let (old, number) = (self.latest(), new.number);
        results.require(Check::InOrder as usize, number == old.number + 1, || {
            evidence!("skipped-number", "configuration {number} follows {}", old.number)
        });
        let moves = new.owners.iter().filter(|(shard, group)| old.find(**shard).1 != **group).count();
        let mut allowed = usize::from(change == "move");
        if !matches!(change, "move" | "split") {
            let (shards, groups) = (new.owners.len(), new.groups.len().max(1));
            let share = shards / groups;
            let sizes =
                |of: &Assignment| new.groups.iter().map(|group| of.shards_of(*group).count()).collect::<Vec<_>>();
            let (before, after) = (sizes(old), sizes(new));
            let is_even =
                after.iter().all(|size| (share..=share + 1).contains(size)) && after.iter().sum::<usize>() == shards;
            results.require(Check::MinimalMoves as usize, is_even, || {
                evidence!("unbalanced", "in configuration {number}, the groups have {after:?} of {shards} shards")
            });
            // Each group can keep its share, and some groups can keep one more.
            let extra = before.iter().filter(|size| **size > share).count().min(shards % groups);
            allowed = shards - before.iter().map(|size| share.min(*size)).sum::<usize>() - extra;
        }
        results.require(Check::MinimalMoves as usize, moves <= allowed, || {
            evidence!("too-many-moves", "configuration {number} moves {moves} shards, expected at most {allowed}")
        });
        self.configurations.push(new.clone());
    }

    pub fn adopted(&mut self, group: Group, number: u32, results: &mut CheckResults) {
        let (old, new) = (self.of(group), self.configurations.get(number as usize));
        results.require(Check::InOrder as usize, number == old.number + 1 && new.is_some(), || {
            evidence!("skipped-configuration", "{group} went from configuration {} to {number}", old.number)
        });
        let is_open = |(shard, owner): &(&Shard, &Group)| {
            (**owner == group) != self.holders.get(*shard).is_some_and(|holder| holder.group == group)
        };
        let open = old.owners.iter().find(is_open);
        results.check(
            Check::InOrder as usize,
            open.map_or(Ok(()), |(shard, _)| {
                Err(evidence!("adopted-early", "{group} adopted configuration {number} before {shard} had moved"))
            }),
        );
        let Some(new) = new else { return };
        let split: Vec<Shard> = new.shards_of(group).filter(|shard| !old.owners.contains_key(shard)).collect();
        self.holders.extend(split.into_iter().map(|shard| (shard, Holder { group, frozen: None })));
        self.adopted.insert(group, number);
    }

    pub fn frozen(&mut self, group: Group, shard: Shard, digest: u64, results: &mut CheckResults) {
        let frozen = Some((self.of(group).number, digest));
        let before = std::mem::replace(self.holder(shard), Holder { group, frozen });
        results.require(Check::OneOwner as usize, before.group == group, || {
            evidence!("frozen-by-other", "{group} froze {shard}, which {} has", before.group)
        });
    }

    pub fn received(&mut self, group: Group, shard: Shard, digest: u64, results: &mut CheckResults) {
        let (number, (_, owner)) = (self.of(group).number, self.of(group).find(shard));
        results.require(Check::OneOwner as usize, owner == group, || {
            evidence!("not-the-owner", "{group} serves {shard}, but its configuration {number} assigns it to {owner}")
        });
        let Holder { group: sender, frozen } = std::mem::replace(self.holder(shard), Holder { group, frozen: None });
        results.require(Check::HandOff as usize, frozen == Some((number, digest)), || match frozen {
            Some((other, _)) if other == number => {
                evidence!(
                    "other-data",
                    "{group} installed {shard} with other values or sessions than {sender} had frozen"
                )
            }
            Some(_) | None => evidence!(
                "not-frozen",
                "{group} installed {shard} in configuration {number}, but {sender} has not frozen it for this move"
            ),
        });
        self.moved += 1;
    }

    pub fn deleted(&mut self, group: Group, shard: Shard, results: &mut CheckResults) {
        results.require(Check::Deletion as usize, self.holder(shard).group != group, || {
            evidence!("deleted-early", "{group} deleted {shard} before another group had installed it")
        });
    }

    pub fn served(&mut self, group: Group, (key, position): (Key, Shard), config: u32, results: &mut CheckResults) {
        let (holder, own) = (*self.holder(position), self.of(group));
        let (shard, owner) = own.find(position);
        let has_frozen = holder.group == group && holder.frozen.is_some() || owner != group;
        results.require(Check::Frozen as usize, !has_frozen, || {
            evidence!("served-after-move", "{group} served {key} after it had given up {shard}")
        });
        results.require(Check::OneOwner as usize, holder.group == group, || {
            evidence!("served-by-other", "{group} served {key} while {} has {shard}", holder.group)
        });
        results.require(Check::OneConfiguration as usize, config == own.number, || {
            evidence!(
                "other-configuration",
                "{group} served {key} in configuration {}, for an operation of configuration {config}",
                own.number
            )
        });
    }

    /// Returns the sum of the numbers of the adopted configurations.
    pub fn progress(&self) -> u64 {
        self.adopted.values().map(|number| u64::from(*number)).sum()
    }

    pub fn is_quiescent(&self) -> Result<(), Evidence> {
        let arrived = |(shard, group): (&Shard, &Group)| {
            ensure(self.holders.get(shard) == Some(&Holder { group: *group, frozen: None }), || {
                phrase!("{shard} has not arrived at {group}")
            })
        };
        self.latest().owners.iter().try_for_each(arrived)
    }

    pub fn counted(&self) -> Vec<(&'static str, u64)> {
        let latest = self.latest();
        let largest = latest.groups.iter().map(|group| latest.shards_of(*group).count()).max().unwrap_or(0);
        vec![
            ("changes of the configuration", latest.number.into()),
            ("shards", latest.owners.len() as u64),
            ("shards moved", self.moved),
            ("shards of the largest group", largest as u64),
        ]
    }
}
