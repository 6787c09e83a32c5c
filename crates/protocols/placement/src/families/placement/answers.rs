//! Remembers the answers for each set of members. They must be the same at all nodes, and similar for similar sets.

use crate::families::placement::facts::place;
use crate::families::placement::{Rules, Scheme};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{NodeId, SortedMap};
use splitbrain_core::spec::evidence::{Evidence, evidence};
use splitbrain_core::spec::oracle::CheckResults;
use splitbrain_families::store::Key;
/// A set of members, and the answers for it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Seen {
    /// The members, in ascending order.
    members: Vec<NodeId>,
    /// The owner of each key, from surveys.
    survey: Vec<NodeId>,
    /// The nodes that store each key, with the owner first, from lookups.
    replicas: SortedMap<u32, Vec<NodeId>>,
    /// The sets that differ from this one by one node: their indexes, and that node.
    near: Vec<(usize, NodeId)>,
}

impl Seen {
    fn owner(&self, key: u32) -> Option<NodeId> {
        self.survey.get(key as usize).or_else(|| self.replicas.get(&key)?.first()).copied()
    }

    /// Iterates over the keys from `first` to `last` whose owner is known.
    fn owners(&self, first: u32, last: u32) -> impl Iterator<Item = (u32, NodeId)> {
        let surveyed = self.survey.get(first as usize..).unwrap_or_default();
        let looked_up = self.replicas.range(first..=last).filter(|(key, _)| **key as usize >= self.survey.len());
        (first..=last).zip(surveyed.iter().copied()).chain(looked_up.map(|(key, replicas)| (*key, replicas[0])))
    }
}

/// All answers so far, by set of members.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Answers {
    places: Lookup<Vec<NodeId>, usize>,
    seen: Vec<Seen>,
}

/// Returns the node that `larger` has in addition to `smaller`, or `None` if there are other differences.
fn one_more(larger: &[NodeId], smaller: &[NodeId]) -> Option<NodeId> {
    if larger.len() != smaller.len() + 1 {
        return None;
    }
    let place = smaller.iter().zip(larger).take_while(|(one, other)| one == other).count();
    (larger[place + 1..] == smaller[place..]).then_some(larger[place])
}

/// Returns whether the scheme guarantees that keys move only to or from `node` when it joins or leaves. `members`
/// includes the node. The buckets of jump hashing are the members in ascending order, and it guarantees this only for
/// the last bucket.
fn promised(rules: &Rules, members: &[NodeId], node: NodeId) -> bool {
    match rules.scheme {
        Scheme::Ring | Scheme::Rendezvous => true,
        Scheme::Jump => members.last() == Some(&node),
        Scheme::BoundedLoad | Scheme::Modulo => false,
    }
}

impl Answers {
    /// Returns the index of a set of members. A new set is first compared with all others.
    pub fn place(&mut self, members: Vec<NodeId>) -> usize {
        if let Some(place) = self.places.get(&members) {
            return *place;
        }
        let place = self.seen.len();
        let mut near = Vec::new();
        for (other, seen) in self.seen.iter_mut().enumerate() {
            let by = one_more(&members, &seen.members).or_else(|| one_more(&seen.members, &members));
            if let Some(node) = by {
                near.push((other, node));
                seen.near.push((place, node));
            }
        }
        self.places.insert(members.clone(), place);
        self.seen.push(Seen { members, near, ..Seen::default() });
        place
    }

    /// Checks that earlier answers named the same nodes for the key, in the same order.
    pub fn same_list(&mut self, place: usize, key: u32, replicas: &[NodeId]) -> Result<(), Evidence> {
        self.same_owner(place, key, replicas[0])?;
        let before = self.seen[place].replicas.entry(key).or_insert_with(|| replicas.to_vec());
        if before == replicas {
            return Ok(());
        }
        Err(evidence!(
            "wrong-replicas",
            "an answer names the replicas {replicas:?} for {}, but an earlier one named {before:?} for the same \
             members",
            Key(key)
        ))
    }

    /// Checks that earlier answers named the same owner.
    pub fn same_owner(&self, place: usize, key: u32, owner: NodeId) -> Result<(), Evidence> {
        match self.seen[place].owner(key) {
            Some(before) if before != owner => Err(evidence!(
                "wrong-owner",
                "an answer names {owner} as the owner of {}, but an earlier one named {before} for the same members",
                Key(key)
            )),
            Some(_) | None => Ok(()),
        }
    }

    /// Returns the index of a set of members if an earlier survey has named the same owners for it.
    pub fn place_of_survey(&self, members: &Vec<NodeId>, owners: &[Option<NodeId>]) -> Option<usize> {
        let place = *self.places.get(members)?;
        let earlier = &self.seen[place].survey;

        // Without an early exit, the compiler compares several keys at once.
        let mut is_same = !earlier.is_empty() && earlier.len() == owners.len();
        for (before, owner) in earlier.iter().zip(owners) {
            is_same &= owner.is_some() & (owner.unwrap_or_default() == *before);
        }
        is_same.then_some(place)
    }

    /// Returns the number of comparisons that [`Answers::monotone`] makes for all keys of a survey.
    pub fn comparisons(&self, rules: &Rules, place: usize, keys: usize) -> u64 {
        let mut count = 0;
        for (there, _) in self.neighbours(rules, place) {
            let surveyed = there.survey.len().min(keys);
            count += surveyed + there.replicas.range(surveyed as u32..keys as u32).count();
        }
        count as u64
    }

    /// Iterates over the similar sets for which the scheme guarantees something, each with the node that differs.
    fn neighbours(&self, rules: &Rules, place: usize) -> impl Iterator<Item = (&Seen, NodeId)> {
        let seen = &self.seen[place];
        seen.near.iter().map(|(other, node)| (&self.seen[*other], *node)).filter(move |(there, node)| {
            let larger = if there.members.len() > seen.members.len() { there } else { seen };
            promised(rules, &larger.members, *node)
        })
    }

    /// Checks that a survey agrees with all earlier answers for the same members. The first survey is kept for later
    /// comparisons.
    pub fn same_survey(&mut self, place: usize, owners: &[NodeId]) -> Result<(), Evidence> {
        for (key, _) in self.seen[place].owners(0, owners.len() as u32 - 1) {
            self.same_owner(place, key, owners[key as usize])?;
        }
        let seen = &mut self.seen[place];
        if seen.survey.is_empty() {
            seen.survey = owners.to_vec();
        }
        Ok(())
    }

    /// Compares the owners of the keys from `first` on with those in each similar set for which the scheme guarantees
    /// something.
    pub fn monotone(&self, rules: &Rules, place: usize, first: u32, owners: &[NodeId], results: &mut CheckResults) {
        let size = self.seen[place].members.len();
        let last = first + (owners.len() as u32 - 1);

        let (mut compared, mut moves) = (0, Vec::new());
        for (there, node) in self.neighbours(rules, place) {
            there.owners(first, last).for_each(|(key, other_owner)| {
                let owner = owners[(key - first) as usize];
                let with = if there.members.len() > size { other_owner } else { owner };
                compared += 1;
                if (owner != other_owner) & (with != node) {
                    moves.push((key, owner, other_owner, node));
                }
            });
        }
        results.met(place::MONOTONE, compared - moves.len() as u64);

        // The report names the lowest key.
        moves.sort_by_key(|(key, ..)| *key);
        for (key, owner, other_owner, node) in moves {
            let moved = format!("{} moves between {owner} and {other_owner}", Key(key));
            let evidence =
                evidence!("needless-move", "{moved}, although the two sets of members differ only by {node}");
            results.check(place::MONOTONE, Err(evidence));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_equal_survey_counts_as_known() {
        let (one, two) = (NodeId::default(), NodeId::new(1));
        let (mut answers, members) = (Answers::default(), vec![one, two]);
        let place = answers.place(members.clone());
        assert_eq!(answers.place_of_survey(&members, &[]), None);

        answers.same_survey(place, &[one, two]).unwrap();
        assert_eq!(answers.place_of_survey(&members, &[Some(one), Some(two)]), Some(place));
        for other in [&[None, Some(two)][..], &[Some(one), Some(one)], &[Some(one)]] {
            assert_eq!(answers.place_of_survey(&members, other), None, "{other:?}");
        }
    }

    #[test]
    fn a_survey_is_compared_with_lookups_and_surveys_up_to_its_last_key() {
        let (one, two) = (NodeId::new(0), NodeId::new(1));
        let mut answers = Answers::default();
        let place = answers.place(vec![one, two]);
        for key in [2, 7] {
            answers.same_list(place, key, &[two, one]).unwrap();
        }

        assert!(answers.same_survey(place, &[one, one, one]).is_err());
        answers.same_survey(place, &[one, one, two]).unwrap();
        assert!(answers.same_survey(place, &[two, one, two]).is_err());
        assert_eq!(answers.seen[place].owners(1, 7).collect::<Vec<_>>(), [(1, one), (2, two), (7, two)]);
    }

    #[test]
    fn sets_that_differ_by_one_node() {
        let set = |nodes: &[u32]| nodes.iter().map(|node| NodeId::new(*node)).collect::<Vec<_>>();
        let by = |larger: &[u32], smaller: &[u32]| one_more(&set(larger), &set(smaller));
        assert_eq!(by(&[1, 2, 3], &[1, 3]), Some(NodeId::new(2)));
        assert_eq!(by(&[1, 2, 3], &[2, 3]), Some(NodeId::new(1)));
        assert_eq!(by(&[1, 2, 3], &[1, 2]), Some(NodeId::new(3)));
        assert_eq!(by(&[1], &[]), Some(NodeId::new(1)));
        assert_eq!((by(&[1, 2, 3], &[1, 4]), by(&[1, 2], &[1, 2]), by(&[1, 2, 3], &[1])), (None, None, None));
    }
}
