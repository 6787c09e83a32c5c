//! The second phase: removes steps from a schedule.

use crate::shrink::requests::steps_of_requests;
use rayon::prelude::*;
use splitbrain_core::compact::CompactSort;
use splitbrain_engine::observe::summary::Summary;
use splitbrain_scenario::Replay;
use std::ops::Range;
use std::sync::atomic::{AtomicBool, Ordering};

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
const PAIRS_MAX: usize = 100;

/// The maximum number of parts that are tried one by one while a run is long.
const PARTS_MAX: usize = 32;

/// The number of steps that a brief search may play.
const BRIEFLY: u64 = 300_000;

/// Says whether a run shows the failure.
pub type Fails<'f> = dyn Fn(&Summary) -> bool + Sync + 'f;

struct Shrinker<'s> {
    replay: &'s dyn Replay,
    fails: &'s Fails<'s>,
    interrupted: &'s AtomicBool,
    progress: &'s mut dyn FnMut(usize),
    kept: Vec<usize>,
    /// The number of steps that further attempts may play.
    budget: u64,
}

/// Removes steps as long as `fails` accepts the run and the planted bugs remain its cause. Returns `None` if the whole
/// schedule does not repeat the failure. Calls `progress` with the number of remaining steps.
/// Stops after its attempts have played about `budget` steps.
pub fn shrink_steps(
    replay: &dyn Replay,
    fails: &Fails,
    budget: u64,
    interrupted: &AtomicBool,
    progress: &mut dyn FnMut(usize),
) -> Option<Remaining> {
    let whole = replay.play(&(0..replay.count()).collect::<Vec<_>>(), false);
    let kept = fails(&whole.summary).then_some(whole.steps)?;
    let mut shrinker = Shrinker { replay, fails, interrupted, progress, kept, budget };

    // While the run is long, attempts are slow, so only those that remove much are worth it.
    let mut large = replay.groups();
    large.retain(|group| group.len() * PARTS_MAX > replay.count());
    if replay.fails_without_bugs(&shrinker.kept) && !shrinker.finds_need_for_bugs(&large) {
        return None;
    }
    shrinker.remove_groups(&large);
    shrinker.remove_requests(PARTS_MAX);
    shrinker.remove_ranges(shrinker.kept.len().div_ceil(2));
    // Each removal can make others possible.
    while shrinker.remove_requests(usize::MAX)
        || shrinker.remove_groups(&replay.groups())
        || shrinker.remove_windows()
        || shrinker.remove_pair()
    {
        shrinker.remove_ranges(1);
    }

    Some(Remaining { all_needed: !shrinker.is_stopped(), steps: shrinker.kept })
}

impl Shrinker<'_> {
    fn is_stopped(&self) -> bool {
        self.budget == 0 || self.interrupted.load(Ordering::Relaxed)
    }

    /// Continues with the first of `count` selections that still fails, whichever thread finishes first. Returns its
    /// number.
    fn attempt(&mut self, count: usize, selection: &(dyn Fn(&[usize], usize) -> Vec<usize> + Sync)) -> Option<usize> {
        if self.is_stopped() {
            return None;
        }
        let Shrinker { replay, fails, kept, .. } = &*self;
        let found = (0..count).into_par_iter().find_map_first(|place| {
            let played = replay.play(&selection(kept, place), false);
            (fails(&played.summary) && !replay.fails_without_bugs(&played.steps)).then_some((place, played.steps))
        });
        let tried = found.as_ref().map_or(count, |(place, _)| place + 1);
        self.budget = self.budget.saturating_sub((tried * self.kept.len()) as u64);

        let (place, steps) = found?;
        self.kept = steps;
        (self.progress)(self.kept.len());
        Some(place)
    }

    /// Looks briefly for a part of the run that correct code passes. Under the whole schedule, correct code can fail
    /// because its own messages never arrive.
    fn finds_need_for_bugs(&mut self, groups: &[Vec<usize>]) -> bool {
        let (before, budget) = (self.kept.len(), self.budget);
        self.budget = budget.min(BRIEFLY);
        self.remove_groups(groups);
        self.remove_ranges(self.kept.len().div_ceil(2));
        self.budget = budget;
        self.kept.len() < before
    }

    /// Tries to remove each of these sorted groups. Returns whether any step is gone.
    fn remove_groups(&mut self, groups: &[Vec<usize>]) -> bool {
        let before = self.kept.len();
        for group in groups {
            let is_other = |step: &usize| group.binary_search(step).is_err();
            if !self.kept.iter().all(is_other) {
                self.attempt(1, &|kept, _| kept.iter().copied().filter(is_other).collect());
            }
        }
        self.kept.len() < before
    }

    /// Removes requests together with the messages that carry them: first all, then halves, and so on, until they are
    /// single or there are too many parts.
    fn remove_requests(&mut self, parts_max: usize) -> bool {
        let (before, mut size) = (self.kept.len(), usize::MAX);
        while size > 1 && !self.is_stopped() {
            let requests = steps_of_requests(self.replay, &self.kept);
            size = size.div_ceil(2).min(requests.len());
            if size == 0 || requests.len().div_ceil(size) > parts_max {
                break;
            }
            let mut parts: Vec<Vec<usize>> = requests.rchunks(size).map(<[_]>::concat).collect();
            parts.iter_mut().for_each(|part| part.compact_sort());
            self.remove_groups(&parts);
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
                (end, batch) = match self.attempt(ranges.len(), &|kept, place| without(kept, &ranges[place])) {
                    // Nothing before the removed range has changed.
                    Some(place) => (ranges[place].start.min(self.kept.len()), 2),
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
                end = match self.attempt(count, &|kept, place| without(kept, &(end - place - size..end - place))) {
                    Some(place) => (end - place - size).min(self.kept.len()),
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
        let without_both = |kept: &[usize], place: usize| {
            let (early, late) = pairs[place];
            [&kept[..early], &kept[early + 1..late], &kept[late + 1..]].concat()
        };
        self.attempt(pairs.len(), &without_both).is_some()
    }
}

/// Returns up to `count` adjacent ranges of `size` steps before `end`, the last one first.
fn ranges(end: usize, size: usize, count: usize) -> Vec<Range<usize>> {
    let ends = (0..count).map_while(|place| end.checked_sub(place * size).filter(|end| *end > 0));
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
        let never = AtomicBool::new(false);
        let found = shrink_steps(&needs, &|summary| summary.steps == 1, u64::MAX, &never, &mut |_| {}).unwrap();
        assert_eq!(found.steps, [0, 1, 2, 4, 9, 18, 19, 37, 38, 75, 77, 150, 300]);
        assert!(found.all_needed);
    }
}
