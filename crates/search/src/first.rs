//! Runs one seed after another until one shows the expected violation or a failure.

use crate::seeds::one_by_one;
use splitbrain_engine::run::interrupt;
use splitbrain_scenario::{Expect, Finished, SeedRange, Verdict, VerdictKind};

/// Runs `seeds` in order until one shows a failure, or the violation that the scenario expects. If none does, returns
/// the last run that is not vacuous, or the last run if all are vacuous. Calls `begins` with each seed before its run.
/// An interrupt ends the run of a single seed early, and the search among several seeds.
///
/// # Errors
/// Returns the seed at which the search among several seeds was interrupted.
pub fn first(
    expect: &Expect,
    seeds: SeedRange,
    run: impl Fn(u64) -> Finished,
    mut begins: impl FnMut(u64),
) -> Result<(u64, Finished), u64> {
    let several = seeds.count() > 1;
    let mut last: Option<(u64, Finished)> = None;
    let announced = |seed| {
        begins(seed);
        run(seed)
    };
    for (seed, finished) in one_by_one(seeds.all(), announced) {
        if several && interrupt::is_set() {
            return Err(seed);
        }
        if is_looked_for(&finished.verdict, expect) {
            return Ok((seed, finished));
        }
        let is_vacuous = |finished: &Finished| finished.verdict.kind == VerdictKind::Vacuous;
        if last.as_ref().is_none_or(|(_, last)| is_vacuous(last) || !is_vacuous(&finished)) {
            last = Some((seed, finished));
        }
    }
    Ok(last.expect("a range of seeds is not empty"))
}

/// Returns whether a run is of interest. An expected violation need not occur with every seed, nor need every fault
/// have an effect. All other expectations must be met in each run.
fn is_looked_for(verdict: &Verdict, expect: &Expect) -> bool {
    match verdict.kind {
        VerdictKind::Pass => expect.violates.is_some(),
        // By chance, a fault may have no effect in a run. Facts in `reaches` are expected in every run.
        VerdictKind::Vacuous => verdict.unmet == Some("reaches"),
        VerdictKind::Unmet => verdict.unmet != Some("violates"),
        VerdictKind::Violated
        | VerdictKind::Nondeterministic
        | VerdictKind::Stalled
        | VerdictKind::Undecided
        | VerdictKind::Unplayable => true,
    }
}
