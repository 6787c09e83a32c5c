//! Compares a run with a run of the same seed without faults, to show the cost of the faults.

use crate::text::requests::latency;
use crate::text::table::{columns, number};
use crate::text::trace::one;
use serde_json::{Value, json};
use splitbrain_core::node::Nanos;
use splitbrain_core::text::sheet::Sheet;
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_engine::observe::trace::{Line, Recording};
use splitbrain_scenario::{Divergence, Finished};
use splitbrain_search::sweep::Operations;

/// Compares two runs of the same seed, with and without faults.
pub fn of_runs(with: &Finished, without: &Finished) -> String {
    let latencies = [with, without].map(|run| run.observations.requests.latencies());
    let (with, without) = (&with.summary, &without.summary);
    let (one, other) = (&with.clients, &without.clients);
    let count = |name: &str, count: fn(&Summary) -> u64| row(name, number(count(with)), number(count(without)));
    let at = |percent: u64| {
        row(&format!("latency p{percent}"), latency(&latencies[0], percent), latency(&latencies[1], percent))
    };
    let mut rows = vec![
        head(),
        row("ended", ending(with), ending(without)),
        count("operations done", |summary| summary.clients.done),
        count("refused", |summary| summary.clients.refused),
        count("unknown", |summary| summary.clients.unknown),
        at(50),
        at(99),
        row("longest time without progress", one.longest_gap.0.rounded(), other.longest_gap.0.rounded()),
    ];
    if let (Some((one, _)), Some((other, _))) = (with.leaderless, without.leaderless) {
        rows.push(row("longest time without a leader", one.rounded(), other.rounded()));
    }
    text(&rows)
}

/// Compares two sweeps over the same seeds, with and without faults.
pub fn of_sweeps(with: &Operations, without: &Operations) -> String {
    text(&[
        head(),
        row("operations done", number(with.done), number(without.done)),
        row("begun", number(with.begun), number(without.begun)),
        row("mean latency", mean(with), mean(without)),
        row("longest time without progress", with.longest_gap.rounded(), without.longest_gap.rounded()),
    ])
}

/// The number of equal lines to show before the first difference, and of different lines after it.
const COMMON: usize = 4;
const DIFFERENT: usize = 10;

/// Shows where two traces part: the last common lines, and the next lines of each.
pub fn difference(first: &Recording, second: &Recording) -> Vec<String> {
    let Some(divergence) = Divergence::of(&first.lines, &second.lines) else {
        return vec!["the two runs are the same".to_owned()];
    };
    let place = divergence.entry - 1;
    let mut lines = vec![format!("the runs differ from step {} on", number(divergence.step()))];
    let common = first.lines[place.saturating_sub(COMMON)..place].iter();
    lines.extend(common.map(|line| format!("  {}", one(line))));
    for (sign, recording) in [("-", first), ("+", second)] {
        let next = recording.lines[place..].iter().take(DIFFERENT);
        lines.extend(next.map(|line: &Line| format!("{sign} {}", one(line))));
    }
    lines
}

/// Returns the ending of a run and the results of its clients as JSON.
pub fn as_json(Finished { summary, observations, .. }: &Finished) -> Value {
    let clients = &summary.clients;
    let latencies = observations.requests.latencies();
    let at = |percent| latencies.percentile(percent).map(|found| found.time.0);
    json!({
        "ending": summary.ending,
        "done": clients.done,
        "refused": clients.refused,
        "unknown": clients.unknown,
        "latency_ns": { "p50": at(50), "p99": at(99) },
        "longest_gap_ns": clients.longest_gap.0.0,
        "longest_leaderless_ns": summary.leaderless.map(|(long, _)| long.0),
        "digest": summary.digest,
    })
}

fn mean(operations: &Operations) -> String {
    operations.latency_sum.0.checked_div(operations.done).map_or_else(dash, |mean| Nanos(mean).rounded())
}

/// Returns the ending of a run in one or two words.
fn ending(summary: &Summary) -> String {
    match &summary.ending {
        Ending::Completed => "settled".to_owned(),
        Ending::Violated(violation) => format!("{} violated", violation.invariant),
        Ending::Stalled(_) => "stalled".to_owned(),
        Ending::Undecided(_) | Ending::Unplayable(_) => "undecided".to_owned(),
    }
}

fn dash() -> String {
    "-".to_owned()
}

fn head() -> Vec<String> {
    row("", "with faults".to_owned(), "without".to_owned())
}

fn row(name: &str, with: String, without: String) -> Vec<String> {
    vec![name.to_owned(), with, without]
}

fn text(rows: &[Vec<String>]) -> String {
    let lines = columns(rows);
    let lines = lines.iter().enumerate();
    lines.map(|(place, line)| Sheet::line(if place == 0 { "compared" } else { "" }, line) + "\n").collect()
}
