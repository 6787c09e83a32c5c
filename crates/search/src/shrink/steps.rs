//! The second phase: removes steps from a schedule.

use rayon::prelude::*;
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
    /// after an interrupt.
    pub all_needed: bool,
}

/// The maximum number of attempts that run at the same time.
const BATCH_MAX: usize = 16;

/// The maximum number of steps in a row that are removed together in the end.
const WINDOW_MAX: usize = 18;

/// The maximum number of steps for which pairs are tried too.
const PAIRS_MAX: usize = 100;

/// Removes steps as long as `fails` accepts the run. Returns `None` if the whole schedule does not repeat the failure.
/// Calls `progress` with the number of remaining steps.
pub fn shrink_steps(
    replay: &dyn Replay,
    fails: &(dyn Fn(&Summary) -> bool + Sync),
    interrupted: &AtomicBool,
    mut progress: impl FnMut(usize),
) -> Option<Remaining> {
    let attempt = |kept: &[usize]| {
        let played = replay.play(kept, false);
        fails(&played.summary).then_some(played.steps)
    };
    let mut kept = attempt(&(0..replay.count()).collect::<Vec<_>>())?;
    for group in replay.groups() {
        if interrupted.load(Ordering::Relaxed) {
            return Some(Remaining { steps: kept, all_needed: false });
        }
        let others: Vec<usize> = kept.iter().copied().filter(|step| group.binary_search(step).is_err()).collect();
        if others.len() < kept.len()
            && let Some(steps) = attempt(&others)
        {
            kept = steps;
            progress(kept.len());
        }
    }
    let mut size = kept.len().div_ceil(2).max(1);
    loop {
        let before = kept.len();
        // Later steps depend on earlier ones, so remove the later ones first.
        let (mut end, mut batch) = (kept.len(), 2);
        while end > 0 {
            if interrupted.load(Ordering::Relaxed) {
                return Some(Remaining { steps: kept, all_needed: false });
            }
            let groups = groups(end, size, batch);
            match first_success(&groups, |group| attempt(&without(&kept, group))) {
                Some((place, steps)) => {
                    // Nothing before the removed group has changed.
                    end = groups[place].start.min(steps.len());
                    (kept, batch) = (steps, 2);
                    progress(kept.len());
                }
                None => {
                    end = groups.last().map_or(0, |group| group.start);
                    batch = (batch * 2).min(BATCH_MAX);
                }
            }
        }
        if size > 1 || kept.len() < before {
            size = size.div_ceil(2).min(kept.len()).max(1);
            continue;
        }
        if let Some(steps) = without_windows(&kept, &attempt, interrupted) {
            kept = steps;
            progress(kept.len());
            continue;
        }
        // No steps in a row can be removed, but perhaps two others.
        let count = if kept.len() > PAIRS_MAX { 0 } else { kept.len() };
        let pairs: Vec<(usize, usize)> =
            (0..count).flat_map(|late| (0..late).map(move |early| (early, late))).collect();
        let without_both = |(early, late): &(usize, usize)| {
            let others = kept.iter().enumerate().filter(|(place, _)| place != early && place != late);
            attempt(&others.map(|(_, step)| *step).collect::<Vec<_>>())
        };
        match first_success(&pairs, without_both) {
            Some((_, steps)) => kept = steps,
            None => return Some(Remaining { steps: kept, all_needed: true }),
        }
        progress(kept.len());
    }
}

/// Removes steps in a row that depend on each other, such as all steps of an election. Returns `None` if there are
/// none.
fn without_windows(
    kept: &[usize],
    attempt: &(impl Fn(&[usize]) -> Option<Vec<usize>> + Sync),
    interrupted: &AtomicBool,
) -> Option<Vec<usize>> {
    let mut shorter = kept.to_vec();
    for size in (3..=WINDOW_MAX).rev() {
        let mut end = shorter.len();
        while end >= size && !interrupted.load(Ordering::Relaxed) {
            let ends: Vec<usize> = (size..=end).rev().take(BATCH_MAX).collect();
            match first_success(&ends, |end| attempt(&without(&shorter, &(end - size..*end)))) {
                Some((place, steps)) => {
                    end = (ends[place] - size).min(steps.len());
                    shorter = steps;
                }
                None => end -= ends.len(),
            }
        }
    }
    (shorter.len() < kept.len()).then_some(shorter)
}

/// Returns the first success in the order of the attempts, whichever thread finished first.
fn first_success<T: Sync>(
    attempts: &[T],
    run: impl Fn(&T) -> Option<Vec<usize>> + Sync,
) -> Option<(usize, Vec<usize>)> {
    attempts.par_iter().enumerate().find_map_first(|(place, attempt)| run(attempt).map(|steps| (place, steps)))
}

/// Returns up to `count` adjacent groups of `size` steps before `end`, the last group first.
fn groups(end: usize, size: usize, count: usize) -> Vec<Range<usize>> {
    let ends = (0..count).map_while(|place| end.checked_sub(place * size).filter(|end| *end > 0));
    ends.map(|end| end.saturating_sub(size)..end).collect()
}

fn without(steps: &[usize], group: &Range<usize>) -> Vec<usize> {
    steps[..group.start].iter().chain(&steps[group.end..]).copied().collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_engine::observe::summary::Ending;
    use splitbrain_scenario::Replayed;

    /// Fails if it contains certain steps. Step `n` is impossible without step `n / 2`.
    struct Needs(Vec<usize>);

    impl Replay for Needs {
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
        let found = shrink_steps(&needs, &|summary| summary.steps == 1, &never, |_| {}).unwrap();
        assert_eq!(found.steps, [0, 1, 2, 4, 9, 18, 19, 37, 38, 75, 77, 150, 300]);
        assert!(found.all_needed);
    }
}
