//! Forged rounds of gossip. Their checks run at the end of a run, which no schedule reaches, so these functions call
//! the oracle directly.

use super::forger::n;
use serde_json::Value;
use splitbrain::node::Nanos;
use splitbrain::spec::family::FamilySpec;
use splitbrain::spec::oracle::{CheckResults, Observed, Oracle, Time};

/// Returns the violated check of a run without faults. In it, n1 emits the facts of its `start`, and then that of a
/// `round` again and again.
pub fn at_end<F: FamilySpec>(
    config: &Value,
    start: &[F::Fact],
    round: &F::Fact,
    rounds: u64,
    interval: Nanos,
) -> Option<&'static str> {
    let mut results = CheckResults::new(F::INVARIANTS, &[]);
    let mut oracle = F::Oracle::new(3);
    oracle.configured(config);
    oracle.begin_bound();

    let start = start.iter().map(|fact| (Nanos::ZERO, fact));
    for (now, fact) in start.chain((1..=rounds).map(|number| (interval * number, round))) {
        results.set_time(Some(Time::new(now, now, true)));
        oracle.observe(&Observed::Fact(n(1), fact), &mut results);
    }

    oracle.at_end(&[true; 3], &mut results);
    results.violated.map(|(place, _)| F::INVARIANTS[place].name)
}

/// Demands that a configured interval of 50 ms allows that pace, and no slower one. Returns the name of the check.
pub fn slow_gossip<F: FamilySpec>(config: &Value, start: &[F::Fact], round: &F::Fact) -> &'static str {
    let with = |millis| at_end::<F>(config, start, round, 3, Nanos::from_millis(millis));
    assert_eq!(with(50), None);
    assert_eq!(with(51), Some("gossip-interval"));
    "gossip-interval"
}
