//! Reports a run as JSON, for `--json` and `verdict.json`. Times are whole nanoseconds with names that end in `_ns`.
//! Seeds are strings, because many JSON readers round numbers above 2^53.

use crate::text::run::repeat;
use crate::text::{requests, twice};
use serde_json::{Value, json};
use splitbrain_engine::observe::summary::{DoubtTimes, Summary};
use splitbrain_scenario::{Finished, Scenario};

/// The name and version of this program, for the records that it writes.
pub const ENGINE: &str = concat!("splitbrain ", env!("CARGO_PKG_VERSION"));

/// Returns the report on one run.
pub fn run(scenario: &Scenario, seed: u64, finished: &Finished) -> Value {
    let Summary {
        ending,
        digest,
        steps,
        skipped,
        time,
        settled,
        traffic,
        faults,
        clients,
        reached,
        checked,
        not_guaranteed,
        stronger,
        counted,
        watched,
        bugs,
        blocked,
        leaderless,
        term_bumps,
        doubts,
        longest_wait_when_stable,
        ..
    } = &finished.summary;
    let table = &finished.observations.requests;
    let failover = finished.summary.longest_failover(table.window.start, scenario.file.faults_end());
    let report = json!({
        "engine": ENGINE,
        "scenario": scenario.id,
        "overrides": scenario.overrides,
        "seed": seed.to_string(),
        "verdict": finished.verdict,
        "record": finished.verdict.record,
        "waived": finished.verdict.record.lines_of_waivers(),
        "ending": ending,
        "digest": digest,
        "steps": steps,
        "skipped_lines": skipped,
        "time_ns": time.0,
        "settled_ns": settled.map(|(took, _)| took.0),
        "liveness_bound_ns": settled.map(|(_, bound)| bound.0),
        "messages": traffic,
        "outside_core": finished.summary.outside,
        "records_lost": finished.summary.records_lost,
        "disk_losses": finished.summary.disk_losses,
        "faults": faults,
        "bugs": bugs,
        "clients": requests::with_figures(json!(clients), table),
        "reached": pairs(reached),
        "watched": watched_of(scenario, watched),
        "blocked": blocked,
        "longest_leaderless_ns": leaderless.map(|(long, _)| long.0),
        "longest_leaderless_from_ns": leaderless.map(|(_, from)| from.0),
        "longest_failover_ns": failover.map(|failover| failover.length.0),
        "calm_wait_ns": longest_wait_when_stable.map(|(longest, _)| longest.0),
        "calm_bound_ns": longest_wait_when_stable.map(|(_, bound)| bound.0),
        "term_bumps": term_bumps,
        "in_doubt": doubts.as_ref().map(doubts_of),
        "checked": pairs(checked),
        "not_guaranteed": not_guaranteed,
        "stronger": stronger.as_ref().map(|(model, evidence)| json!({ "model": model, "violation": evidence })),
        "counted": pairs(counted),
        "read_back": finished.summary.read_back,
        "twice": twice::json(finished.twice.as_ref()),
        "repeat": repeat(scenario, seed, finished),
    });
    crate::text::properties::added_to(report, &finished.summary.sometimes)
}

/// Returns counts as an object with their names as keys.
fn pairs(pairs: &[(&'static str, u64)]) -> Value {
    pairs.iter().map(|(name, times)| ((*name).to_owned(), json!(times))).collect::<serde_json::Map<_, _>>().into()
}

fn watched_of(scenario: &Scenario, counts: &[u64]) -> Value {
    let patterns = scenario.file.expect.watched();
    patterns.iter().zip(counts).map(|(pattern, seen)| (pattern.one().to_string(), json!(seen))).collect()
}

/// Returns how often and how long nodes were in doubt.
fn doubts_of(doubts: &DoubtTimes) -> Value {
    json!({
        "count": doubts.times.len(),
        "lasting": doubts.lasting,
        "min_ns": doubts.shortest().map(|time| time.0),
        "median_ns": doubts.median().map(|time| time.0),
        "max_ns": doubts.longest().map(|time| time.0),
    })
}
