//! The requests to the configuration service, and what each of them must change.

use super::invariants::Check;
use super::oracle::Rules;
use super::{Assignment, Edit, Group, Placement, Shard};
use splitbrain_core::node::SortedSet;
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::oracle::{CheckResults, ensure};

const REQUESTED_CHANGE: usize = Check::RequestedChange as usize;

/// What the service has been asked.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Changes {
    /// The number of the administrator's next request.
    next: usize,
    /// The request that a replica has reported last, with its number.
    last: Option<(Edit, Option<usize>)>,
    /// A request of the administrator that must become the next configuration.
    owed: Option<(Edit, usize)>,
}

impl Changes {
    /// Records a request. Other replicas and repeated entries report it again, and only the first report counts.
    pub fn requested(
        &mut self,
        edit: Edit,
        number: Option<usize>,
        latest: &Assignment,
        rules: &Rules,
        results: &mut CheckResults,
    ) {
        self.last = Some((edit, number));
        let Some(number) = number.filter(|number| *number >= self.next) else { return };

        results.check(REQUESTED_CHANGE, self.owes_nothing());
        results.require(REQUESTED_CHANGE, number == self.next, || {
            evidence!("skipped-request", "the service has skipped request {} of the administrator", self.next + 1)
        });
        if let Some(listed) = rules.changes.get(number) {
            results.require(REQUESTED_CHANGE, edit == *listed, || {
                evidence!(
                    "other-request",
                    "request {} of the administrator is {listed:?}, but the service got {edit:?}",
                    number + 1
                )
            });
        }

        self.next = number + 1;
        self.owed = is_possible(edit, latest, rules).then_some((edit, number));
    }

    /// Checks that the service has ignored no request that it can execute.
    pub fn owes_nothing(&self) -> Result<(), Evidence> {
        self.owed.map_or(Ok(()), |(edit, _)| {
            Err(evidence!("ignored-request", "the service has ignored the request {edit:?}"))
        })
    }

    /// Returns whether the latest request comes from a group, and not from the administrator.
    pub fn is_from_group(&self) -> bool {
        matches!(self.last, Some((_, None)))
    }

    /// Checks a new configuration against the request before it. `change` is the reason that the node gives.
    pub fn published(
        &mut self,
        old: &Assignment,
        new: &Assignment,
        change: &str,
        rules: &Rules,
    ) -> Result<(), Evidence> {
        // A protocol that reports no requests gets only the checks of balance.
        let Some((edit, number)) = self.last else { return Ok(()) };
        let wrong = |why: Evidence| {
            evidence!("wrong-configuration", "configuration {} follows the request {edit:?}, but {why}", new.number)
        };

        let owed = self.owed.take();
        ensure(is_possible(edit, old, rules), || wrong(phrase!("this request is impossible")))?;
        ensure(owed == number.map(|number| (edit, number)), || wrong(phrase!("it is not the turn of this request")))?;
        ensure(change == word(edit), || wrong(phrase!("its reason is `{change}`")))?;
        has_groups(edit, old, new).and_then(|()| has_owners(edit, old, new)).map_err(wrong)
    }
}

fn word(edit: Edit) -> &'static str {
    match edit {
        Edit::Join(_) => "join",
        Edit::Leave(_) => "leave",
        Edit::Move(..) => "move",
        Edit::Split(_) => "split",
        Edit::Balance => "balance",
    }
}

fn is_possible(edit: Edit, old: &Assignment, rules: &Rules) -> bool {
    match edit {
        Edit::Join(group) => (1..=rules.groups).contains(&group.0) && !old.groups.contains(&group),
        Edit::Leave(group) => old.groups.contains(&group) && old.groups.len() > 1,
        Edit::Move(shard, group) => old.groups.contains(&group) && old.owners.contains_key(&shard),
        Edit::Split(shard) => rules.placement == Placement::Range && !old.owners.contains_key(&shard),
        Edit::Balance => true,
    }
}

/// Checks that only the named group has joined or left.
fn has_groups(edit: Edit, old: &Assignment, new: &Assignment) -> Result<(), Evidence> {
    let stays = |group: &Group| edit != Edit::Leave(*group);
    let mut expected: SortedSet<Group> = old.groups.iter().copied().filter(stays).collect();
    if let Edit::Join(group) = edit {
        expected.insert(group);
    }

    let is_right = new.groups.len() == expected.len() && expected.iter().all(|group| new.groups.contains(group));
    ensure(is_right, || phrase!("it has the groups {:?} instead of {expected:?}", new.groups))
}

/// Checks that no shard is lost or made up, and that `move` and `split` change only the named one.
fn has_owners(edit: Edit, old: &Assignment, new: &Assignment) -> Result<(), Evidence> {
    let mut shards: SortedSet<Shard> = old.owners.keys().copied().collect();
    if let Edit::Split(shard) = edit {
        shards.insert(shard);
    }
    ensure(new.owners.keys().eq(shards.iter()), || phrase!("it does not have exactly the shards {shards:?}"))?;

    for (shard, owner) in &new.owners {
        let expected = match edit {
            Edit::Move(moved, to) if moved == *shard => to,
            Edit::Move(..) | Edit::Split(_) => old.find(*shard).1,
            // Balancing may choose among equally good results; see `minimal-moves`.
            Edit::Join(_) | Edit::Leave(_) | Edit::Balance => continue,
        };
        ensure(*owner == expected, || phrase!("it gives {shard} to {owner} instead of {expected}"))?;
    }
    Ok(())
}
