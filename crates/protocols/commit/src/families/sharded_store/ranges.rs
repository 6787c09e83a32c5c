//! What clients have put into each shard: its keys, which decide about splits, and its sessions.

use super::oracle::Rules;
use super::{Assignment, Group, Shard};
use splitbrain_core::node::{ClientId, RequestId};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::oracle::ensure;
use splitbrain_families::atomic_commit::{Key, Step};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound::{Excluded, Unbounded};
use std::ops::RangeInclusive;

/// The contents by position. They do not depend on how the positions are divided into shards.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Ranges {
    /// The positions of the keys that have values.
    written: BTreeSet<Shard>,
    /// The last executed request of each client, by the position of its first key.
    sessions: BTreeMap<Shard, BTreeMap<ClientId, u32>>,
    /// The shards that leaders have asked for.
    wanted: BTreeSet<Shard>,
}

/// Returns the positions that belong to a shard.
fn positions(shard: Shard, assignment: &Assignment) -> RangeInclusive<Shard> {
    let next = assignment.owners.range((Excluded(shard), Unbounded)).next();
    shard..=Shard(next.map_or(u32::MAX, |(next, _)| next.0 - 1))
}

impl Ranges {
    /// Records that these steps have taken effect.
    pub fn applied(&mut self, steps: &[Step], rules: &Rules) {
        let writes = steps.iter().filter(|step| !step.only_reads());
        self.written.extend(writes.map(|step| rules.position(step.key())));
    }

    /// Records that a request has committed. `first` is the position of its first key.
    pub fn committed(&mut self, request: RequestId, first: Shard) {
        let last = self.sessions.entry(first).or_default().entry(request.client).or_default();
        *last = request.sequence.max(*last);
    }

    /// Checks that a shard would recognise every request that it has executed, at any group and under any name.
    pub fn remembers(&self, shard: Shard, known: &[RequestId], assignment: &Assignment) -> Result<(), Evidence> {
        let known: BTreeMap<ClientId, u32> = known.iter().map(|request| (request.client, request.sequence)).collect();
        for (_, sessions) in self.sessions.range(positions(shard, assignment)) {
            for (&client, &sequence) in sessions {
                ensure(known.get(&client).is_some_and(|last| *last >= sequence), || {
                    evidence!(
                        "forgotten-request",
                        "{shard} has forgotten that it has executed {}",
                        RequestId { client, sequence }
                    )
                })?;
            }
        }
        Ok(())
    }

    /// Checks a leader's request for a split. It may lag, so its range may have more keys by now.
    pub fn oversized(&mut self, group: Group, keys: &[Key], split: Shard, rules: &Rules) -> Result<(), Evidence> {
        self.wanted.insert(split);
        let count = keys.iter().filter(|key| self.written.contains(&rules.position(**key))).count();
        ensure(rules.split_above.is_some_and(|most| count > most), || {
            evidence!("small-range", "{group} wants to split a range with only {count} keys")
        })?;

        let below = keys.iter().filter(|key| rules.position(**key) < split).count();
        ensure(below.abs_diff(keys.len() - below) <= 1, || {
            evidence!("uneven-split", "{group} wants to split {keys:?} at {split}, which is not the middle")
        })
    }

    /// Checks that a leader has asked for the shards that a new configuration adds.
    pub fn were_wanted(&self, old: &Assignment, new: &Assignment) -> Result<(), Evidence> {
        let is_unwanted = |shard: &&Shard| !old.owners.contains_key(shard) && !self.wanted.contains(shard);
        let unwanted = new.owners.keys().find(is_unwanted);
        unwanted.map_or(Ok(()), |shard| {
            Err(evidence!("unwanted-split", "{shard} is split off, but no range was too large there"))
        })
    }

    /// Checks that no range has more than twice the permitted keys. A run need not wait for a split that has only just
    /// become due.
    pub fn is_quiescent(&self, latest: &Assignment, rules: &Rules) -> Result<(), Evidence> {
        let Some(most) = rules.split_above else { return Ok(()) };
        for shard in latest.owners.keys() {
            let count = self.written.range(positions(*shard, latest)).count();
            ensure(count <= 2 * most, || phrase!("{shard} has {count} keys and is not split"))?;
        }
        Ok(())
    }
}
