//! The loop over seeds. Sweeps, `run`, `lint` and the tests of actors all take their runs from it.

use splitbrain_engine::run::interrupt;
use splitbrain_results::parallel;

/// Returns the result of each seed, in the order of the seeds, so the number of threads changes nothing.
///
/// `run` gets up to `at_once` seeds when the caller asks for the first of them. The results end when it returns fewer
/// than that, and after an interrupt.
pub fn results<T>(
    mut seeds: impl Iterator<Item = u64>,
    at_once: usize,
    mut run: impl FnMut(&[u64]) -> Vec<T>,
) -> impl Iterator<Item = (u64, T)> {
    assert!(at_once > 0, "a chunk has at least one seed");
    let mut has_ended = false;

    let chunks = std::iter::from_fn(move || {
        if has_ended {
            return None;
        }
        let chunk: Vec<u64> = seeds.by_ref().take(at_once).collect();
        if chunk.is_empty() {
            return None;
        }
        let results = run(&chunk);
        has_ended = results.len() < chunk.len() || interrupt::is_set();
        Some(chunk.into_iter().zip(results))
    });
    chunks.flatten()
}

/// Runs one seed after another in this thread.
pub fn one_by_one<T>(
    seeds: impl Iterator<Item = u64>,
    mut run: impl FnMut(u64) -> T,
) -> impl Iterator<Item = (u64, T)> {
    results(seeds, 1, move |chunk| vec![run(chunk[0])])
}

/// Runs ascending seeds on all threads of the current pool, up to the lowest one that fails.
pub fn until_failure<T: Send, E: Send>(
    seeds: impl Iterator<Item = u64>,
    run: impl Fn(u64) -> Result<T, E> + Sync,
) -> impl Iterator<Item = (u64, Result<T, E>)> {
    let mut has_failed = false;
    results(seeds, CHUNK, move |chunk| {
        if has_failed {
            return Vec::new();
        }
        let results = parallel::map_until(chunk.len(), |place| run(chunk[place]), Result::is_err);
        has_failed = results.last().is_some_and(Result::is_err);
        results
    })
}

/// The number of seeds that run at a time on several threads. It limits the memory of a long sweep.
pub(crate) const CHUNK: usize = 256;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_results_end_with_the_lowest_failure() {
        for first in [0, 1, 254, 255, 256, 700] {
            let run = |seed| if seed >= first && seed != first + 1 { Err(()) } else { Ok(()) };
            let seeds: Vec<u64> = until_failure(0..1000, run).map(|(seed, _)| seed).collect();
            assert_eq!(seeds, Vec::from_iter(0..=first));
        }
    }

    #[test]
    fn a_seed_runs_only_when_it_is_asked_for() {
        let mut runs = 0;
        assert_eq!(one_by_one(5.., |_| runs += 1).take(3).last(), Some((7, ())));
        assert_eq!(runs, 3);
    }
}
