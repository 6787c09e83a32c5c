//! Ownership snapshots: for each view, the owners of all keys that clients were told.

use crate::families::placement::{Answer, Op, Said, View};
use splitbrain_core::node::{NodeId, SortedMap};
use splitbrain_core::spec::history::{Event, Stage};
/// The owners of the keys in one view, as told to clients.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OwnershipSnapshot {
    /// The number of nodes whose membership has changed since the start of the run, as far as this view knows.
    pub changed: usize,
    /// The nodes that are not members, in ascending order.
    pub outside: Vec<NodeId>,
    /// The owner of each key that clients asked for, or `None` if nobody owns it.
    pub owners: SortedMap<u32, Option<NodeId>>,
}

/// Returns the snapshots of a history, ordered by the first answer from each view. Views without a survey are omitted,
/// because their members are unknown.
pub fn ownership_snapshots(history: &[Event<Op, Answer>]) -> Vec<OwnershipSnapshot> {
    let mut places: SortedMap<&View, usize> = SortedMap::new();
    let mut found: Vec<(OwnershipSnapshot, bool)> = Vec::new();
    for event in history {
        let Stage::Ok(answer) = &event.stage else { continue };
        let place = *places.entry(&answer.view).or_insert(found.len());
        if place == found.len() {
            let (changed, outside, owners) = (answer.view.0.len(), Vec::new(), SortedMap::new());
            found.push((OwnershipSnapshot { changed, outside, owners }, false));
        }
        let (OwnershipSnapshot { outside, owners, .. }, surveyed) = &mut found[place];
        match (&event.op, &answer.said) {
            (Op::Lookup(key), Said::Replicas(replicas)) => drop(owners.insert(key.0, replicas.first().copied())),
            (_, Said::Owners { owners: all, outside: strangers }) => {
                (*outside, *surveyed) = (strangers.clone(), true);
                owners.extend((0..).zip(all.iter().copied()));
            }
            (_, Said::Replicas(_) | Said::Changed) => {}
        }
    }
    found.into_iter().filter(|(_, surveyed)| *surveyed).map(|(ownership_snapshot, _)| ownership_snapshot).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::families::placement::{Standing, Status};
    use splitbrain_core::node::{ClientId, Nanos, RequestId};
    use splitbrain_families::store::Key;

    fn answered(op: Op, view: &View, said: Said) -> Event<Op, Answer> {
        let request = RequestId { client: ClientId::new(0), sequence: 1 };
        let stage = Stage::Ok(Answer { view: view.clone(), said });
        Event { time: Nanos::ZERO, process: 1, request, op, stage, rank: None }
    }

    #[test]
    fn answers_from_one_view_belong_together() {
        let n = NodeId::new;
        let (first, mut second) = (View::default(), View::default());
        second.0.insert(n(2), Standing { incarnation: 1, status: Status::In });
        let lookup = |key, view, owners| answered(Op::Lookup(Key(key)), view, Said::Replicas(owners));
        let history = [
            lookup(7, &first, vec![n(1), n(0)]),
            answered(Op::Survey, &first, Said::Owners { owners: vec![Some(n(0)), None], outside: vec![n(2)] }),
            answered(Op::Join(n(2)), &second, Said::Changed),
            lookup(0, &second, Vec::new()),
        ];
        let found = ownership_snapshots(&history);
        let owners = SortedMap::from([(0, Some(n(0))), (1, None), (7, Some(n(1)))]);
        assert_eq!(
            found,
            [OwnershipSnapshot { changed: 0, outside: vec![n(2)], owners }],
            "the second view was never surveyed"
        );
    }
}
