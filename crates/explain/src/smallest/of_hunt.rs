//! Chooses the run that tells the failure of a hunt best. The first one that fails is seldom the simplest.

use super::{Failing, Progress, Shrunk};
use splitbrain_registry::Entry;
use splitbrain_search::hunt::{self, Candidate, Similar, failure_of_check, plainer_failure, shorter_failure};

impl<'e> Shrunk<'e> {
    /// Shrinks what a hunt has found, or a shorter run that has it. If the result needs an optional feature, prefers
    /// another run that does not. A planted bug prefers the check that it names. Returns `None` if the failure does not
    /// repeat.
    pub fn of_hunt(
        entry: &'e Entry,
        candidates: &[Candidate],
        found: &hunt::Found,
        progress: Progress,
    ) -> Option<Self> {
        let failing = |Similar { drawn, seed }| Failing::of(entry, drawn.scenario(), seed);
        let first = Failing::of(entry, found.drawn.scenario(), found.seed)?;
        let shrunk = match shorter_failure(candidates, found, first.failed.steps).and_then(failing) {
            Some(shorter) => Shrunk { original: first.failed, ..shorter.shrink(true, progress) },
            None => first.shrink(true, progress),
        };

        let plainer = plainer_failure(candidates, found, shrunk.file(), shrunk.steps()).and_then(failing);
        let shrunk = shrunk.unless_plainer(plainer.map(|plainer| plainer.shrink(true, progress)));

        let stated = stated_check(entry, found).and_then(|check| failure_of_check(candidates, found, check));
        Some(shrunk.unless_stated(stated.and_then(failing).map(|stated| stated.shrink(true, progress))))
    }

    /// Takes the result for a run with fewer features instead, unless that is more than twice as long.
    fn unless_plainer(self, plainer: Option<Self>) -> Self {
        let is_plainer =
            |it: &Shrunk| it.file().schedule.is_some() && it.file().config.len() <= self.file().config.len();
        match plainer {
            Some(it) if is_plainer(&it) && it.steps() <= 2 * self.steps() => Shrunk { original: self.original, ..it },
            _ => self,
        }
    }

    /// Takes the result for the check that a planted bug names instead, unless that is longer.
    fn unless_stated(self, stated: Option<Self>) -> Self {
        match stated {
            Some(stated) if stated.steps() <= self.steps() => Shrunk { original: self.original, ..stated },
            _ => self,
        }
    }
}

/// Returns the check of the family that the only planted bug of a run names, if another one has failed first and the
/// user expects none. One mistake breaks several guarantees, and that check is the one that explains it.
fn stated_check(entry: &Entry, found: &hunt::Found) -> Option<&'static str> {
    let file = &found.drawn.scenario().file;
    let [name] = &file.config.get("bugs")?.as_array()?[..] else { return None };
    let check = entry.bugs.iter().find(|bug| name == bug.name)?.caught_by;

    let is_free = file.expect.violates.is_none() && file.expect.stalls.is_none();
    let is_other = check != found.reason.check && entry.family.checks().any(|invariant| invariant.name == check);
    (is_free && is_other && found.drawn.kind().is_cheap_to_repeat).then_some(check)
}
