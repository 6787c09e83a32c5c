//! Removes steps from a schedule, from the violation backwards.
//!
//! Most steps have a *cause*: the step that has sent their message, or begun their operation. The others are *roots*,
//! such as a timer or a crash. A root goes together with all its consequences, so the first attempts choose among few
//! roots instead of many steps.

use splitbrain_core::node::RequestId;
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_engine::run::interrupt;
use splitbrain_results::parallel;
use splitbrain_scenario::Replay;
use std::ops::Range;

/// The steps that remain.
#[derive(Clone, Debug)]
pub struct Remaining {
    /// The indexes of the steps in the original schedule.
    pub steps: Vec<usize>,
    /// Whether each of them is needed: without any single one, the run does not fail for the same reason. `false` only
    /// if the search has ended early.
    pub all_needed: bool,
}

/// The maximum number of attempts that run at the same time.
const BATCH_MAX: usize = 16;

/// The maximum number of steps in a row that are removed together in the end.
const WINDOW_MAX: usize = 18;

/// The maximum number of steps for which pairs are tried too.
const PAIRS_MAX: usize = 60;

/// While a run is long, a group is worth an attempt only if it has more than one in so many steps.
const LARGE_GROUP: usize = 8;

/// The numbers of requests that are kept before and after those that a violation names.
const MARGINS: [usize; 2] = [4, 64];

/// What the start of the nodes costs in each attempt, in steps.
pub(super) const START: u64 = 20;

/// The number of steps that a brief search may play.
const BRIEFLY: u64 = 300_000;

/// Says whether a run shows the failure.
pub type Fails<'f> = dyn Fn(&Summary) -> bool + Sync + 'f;

/// What a search may spend, in steps.
#[derive(Clone, Copy)]
pub(super) struct Budget {
    /// The number of steps that further attempts may play.
    pub steps: u64,
    /// What each attempt costs besides its steps.
    pub overhead: u64,
}

pub(super) struct Shrinker<'s> {
    replay: &'s dyn Replay,
    fails: &'s Fails<'s>,
    progress: &'s mut dyn FnMut(usize),
    causes: Vec<Option<usize>>,
    kept: Vec<usize>,
    budget: Budget,
}

/// Removes steps as long as `fails` accepts the run and the planted bugs remain its cause. Returns `None` if the whole
/// schedule does not repeat the failure. Calls `progress` with the number of remaining steps.
/// Stops after its attempts have played about `budget` steps.
pub fn shrink_steps(
    replay: &dyn Replay,
    fails: &Fails,
    budget: u64,
    progress: &mut dyn FnMut(usize),
) -> Option<Remaining> {
    let budget = Budget { steps: budget, overhead: START };
    let mut shrinker = Shrinker::start(replay, fails, budget, progress)?;
    shrinker.remove_most();
    shrinker.remove_rest();
    Some(shrinker.remaining())
}

impl<'s> Shrinker<'s> {
    /// Returns `None` if the whole schedule does not repeat the failure.
    pub fn start(
        replay: &'s dyn Replay,
        fails: &'s Fails<'s>,
        budget: Budget,
        progress: &'s mut dyn FnMut(usize),
    ) -> Option<Self> {
        let whole = replay.play(&(0..replay.count()).collect::<Vec<_>>(), false);
        let kept = fails(&whole.summary).then_some(whole.steps)?;
        let mut shrinker = Shrinker { replay, fails, progress, causes: replay.causes(), kept, budget };

        if replay.fails_without_bugs(&shrinker.kept) && !shrinker.finds_need_for_bugs() {
            return None;
        }
        if let Ending::Violated(violation) = &whole.summary.ending {
            shrinker.keep_requests(&Vec::from_iter(violation.evidence.requests()));
        }
        Some(shrinker)
    }

    /// Removes steps until no single one can go.
    pub fn remove_most(&mut self) {
        // While the run is long, attempts are slow, so only those that remove much are worth it.
        self.keep_last_roots();
        self.remove_large_groups();
        self.remove_roots();
        self.remove_ranges(self.kept.len().div_ceil(2));
    }

    /// Removes steps that can only go together. Each removal can make others possible.
    pub fn remove_rest(&mut self) {
        while self.remove_groups(&self.replay.groups()) || self.remove_windows() || self.remove_pair() {
            self.remove_ranges(1);
        }
    }

    pub fn remaining(self) -> Remaining {
        Remaining { all_needed: !self.is_stopped(), steps: self.kept }
    }

    /// Returns the number of steps that further attempts may play.
    pub fn budget(&self) -> u64 {
        self.budget.steps
    }

    fn is_stopped(&self) -> bool {
        self.budget.steps == 0 || interrupt::is_set()
    }

    /// Continues with the first of `count` selections that still fails, whichever thread finishes first. Returns its
    /// number.
    fn attempt(&mut self, count: usize, selection: &(dyn Fn(&[usize], usize) -> Vec<usize> + Sync)) -> Option<usize> {
        if self.is_stopped() {
            return None;
        }
        let Shrinker { replay, fails, kept, .. } = &*self;
        let found = parallel::find_map_first(count, |index| {
            let played = replay.play(&selection(kept, index), false);
            (fails(&played.summary) && !replay.fails_without_bugs(&played.steps)).then_some((index, played.steps))
        });

        // Other threads may have played more, which must not change the result.
        let tried = found.as_ref().map_or(count, |(index, _)| index + 1);
        let played: u64 = (0..tried).map(|index| selection(kept, index).len() as u64 + self.budget.overhead).sum();
        self.budget.steps = self.budget.steps.saturating_sub(played);

        let (index, steps) = found?;
        self.kept = steps;
        (self.progress)(self.kept.len());
        Some(index)
    }

    /// Looks briefly for a part of the run that correct code passes. Under the whole schedule, correct code can fail
    /// because its own messages never arrive.
    fn finds_need_for_bugs(&mut self) -> bool {
        let (before, budget) = (self.kept.len(), self.budget);
        self.budget.steps = budget.steps.min(BRIEFLY);
        self.remove_large_groups();
        self.remove_ranges(self.kept.len().div_ceil(2));
        self.budget = budget;
        self.kept.len() < before
    }

    /// Tries the run with no other requests than those that the violation names. If it needs more, they are probably
    /// among those that begin at about the same time, so this tries ever more of them.
    fn keep_requests(&mut self, named: &[RequestId]) {
        let first_step = |step: usize| Some((step, self.replay.request_of(step)?));
        let begun: Vec<(usize, RequestId)> = self.roots().into_iter().filter_map(first_step).collect();
        let is_named = |(_, request): &(usize, RequestId)| named.contains(request);
        let others = begun.iter().filter(|request| !is_named(request));
        if self.remove_groups(&[others.map(|(step, _)| *step).collect()]) {
            return;
        }

        let (Some(first), Some(last)) = (begun.iter().position(is_named), begun.iter().rposition(is_named)) else {
            return;
        };
        for margin in MARGINS.into_iter().take_while(|margin| 2 * (last - first + 2 * margin) < begun.len()) {
            let outside = begun[..first.saturating_sub(margin)].iter().chain(begun.iter().skip(last + 1 + margin));
            if self.remove_groups(&[outside.map(|(step, _)| *step).collect()]) {
                return;
            }
        }
    }

    /// Returns the steps that no other kept step causes.
    fn roots(&self) -> Vec<usize> {
        let is_root = |step: &usize| self.causes[*step].is_none_or(|cause| self.kept.binary_search(&cause).is_err());
        self.kept.iter().copied().filter(is_root).collect()
    }

    /// Tries the last root with its consequences, then the last two, and so on. Together, these attempts cost no more
    /// than one whole run.
    fn keep_last_roots(&mut self) {
        let roots = self.roots();
        for count in (0..usize::BITS).map(|power| 1 << power).take_while(|count| *count < roots.len()) {
            if self.remove_groups(&[roots[..roots.len() - count].to_vec()]) {
                return;
            }
        }
    }

    fn remove_large_groups(&mut self) {
        let mut groups = self.replay.groups();
        groups.retain(|group| group.len() * LARGE_GROUP > self.replay.count());
        self.remove_groups(&groups);
    }

    /// Removes ever fewer roots in a row. The earliest go first, because the violation is least likely to need them.
    fn remove_roots(&mut self) {
        let mut size = usize::MAX;
        while size > 1 && !self.is_stopped() {
            let roots = self.roots();
            size = size.min(roots.len()).div_ceil(2).max(1);
            self.remove_groups(&roots.chunks(size).map(<[_]>::to_vec).collect::<Vec<_>>());
        }
    }

    /// Returns the kept steps without a group and its consequences.
    fn without_consequences(&self, group: &[usize]) -> Vec<usize> {
        let mut is_removed = vec![false; self.causes.len()];
        group.iter().for_each(|step| is_removed[*step] = true);
        for step in &self.kept {
            is_removed[*step] |= self.causes[*step].is_some_and(|cause| is_removed[cause]);
        }
        self.kept.iter().copied().filter(|step| !is_removed[*step]).collect()
    }

    /// Tries to remove each of these groups, with its consequences. Returns whether any step is gone.
    fn remove_groups(&mut self, groups: &[Vec<usize>]) -> bool {
        let before = self.kept.len();
        for group in groups {
            // Finding the consequences of a group takes as long as the run, even if no attempt follows.
            if self.is_stopped() {
                break;
            }
            if group.iter().any(|step| self.kept.binary_search(step).is_ok()) {
                let rest = self.without_consequences(group);
                self.attempt(1, &|_, _| rest.clone());
            }
        }
        self.kept.len() < before
    }

    /// Removes ever shorter ranges, until no single step can be removed.
    fn remove_ranges(&mut self, mut size: usize) {
        while size > 0 && !self.is_stopped() {
            let before = self.kept.len();
            // Later steps depend on earlier ones, so remove the later ones first.
            let (mut end, mut batch) = (self.kept.len(), 2);
            while end > 0 {
                let ranges = ranges(end, size, batch);
                (end, batch) = match self.attempt(ranges.len(), &|kept, index| without(kept, &ranges[index])) {
                    // Nothing before the removed range has changed.
                    Some(index) => (ranges[index].start.min(self.kept.len()), 2),
                    None => (ranges.last().map_or(0, |range| range.start), (batch * 2).min(BATCH_MAX)),
                };
            }
            let is_minimal = size == 1 && self.kept.len() == before;
            size = if is_minimal { 0 } else { size.div_ceil(2).min(self.kept.len()) };
        }
    }

    /// Removes steps in a row that depend on each other, such as all steps of an election.
    fn remove_windows(&mut self) -> bool {
        let before = self.kept.len();
        for size in (3..=WINDOW_MAX).rev() {
            let mut end = self.kept.len();
            while end >= size {
                let count = (end - size + 1).min(BATCH_MAX);
                end = match self.attempt(count, &|kept, index| without(kept, &(end - index - size..end - index))) {
                    Some(index) => (end - index - size).min(self.kept.len()),
                    None => end - count,
                };
            }
        }
        self.kept.len() < before
    }

    /// Removes two steps that are apart.
    fn remove_pair(&mut self) -> bool {
        let count = if self.kept.len() > PAIRS_MAX { 0 } else { self.kept.len() };
        let pairs: Vec<(usize, usize)> =
            (0..count).flat_map(|late| (0..late).map(move |early| (early, late))).collect();
        let without_both = |kept: &[usize], index: usize| {
            let (early, late) = pairs[index];
            [&kept[..early], &kept[early + 1..late], &kept[late + 1..]].concat()
        };
        self.attempt(pairs.len(), &without_both).is_some()
    }
}

/// Returns up to `count` adjacent ranges of `size` steps before `end`, the last one first.
fn ranges(end: usize, size: usize, count: usize) -> Vec<Range<usize>> {
    let ends = (0..count).map_while(|index| end.checked_sub(index * size).filter(|end| *end > 0));
    ends.map(|end| end.saturating_sub(size)..end).collect()
}

fn without(steps: &[usize], range: &Range<usize>) -> Vec<usize> {
    [&steps[..range.start], &steps[range.end..]].concat()
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_engine::observe::summary::Ending;
    use splitbrain_scenario::Replayed;

    /// Fails if it contains certain steps. Step `n` is impossible without step `n / 2`.
    struct Needs(Vec<usize>);

    impl Replay for Needs {
        fn fails_without_bugs(&self, _: &[usize]) -> bool {
            false
        }

        fn count(&self) -> usize {
            500
        }

        fn play(&self, kept: &[usize], _: bool) -> Replayed {
            let mut steps: Vec<usize> = Vec::new();
            for step in kept {
                if *step == 0 || steps.contains(&(step / 2)) {
                    steps.push(*step);
                }
            }
            let settled = self.0.iter().all(|needed| steps.contains(needed));
            Replayed {
                summary: Summary { steps: u64::from(settled), ..Summary::of_nothing(Ending::Completed) },
                steps,
                recording: None,
            }
        }

        fn groups(&self) -> Vec<Vec<usize>> {
            vec![(0..500).filter(|step| step % 3 == 2).collect(), (100..200).collect()]
        }
    }

    #[test]
    fn exactly_the_needed_steps_remain() {
        let needs = Needs(vec![300, 77]);
        let found = shrink_steps(&needs, &|summary| summary.steps == 1, u64::MAX, &mut |_| {}).unwrap();
        assert_eq!(found.steps, [0, 1, 2, 4, 9, 18, 19, 37, 38, 75, 77, 150, 300]);
        assert!(found.all_needed);
    }
}
