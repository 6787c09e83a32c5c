//! Plain runs with all failures and repairs, for clusters that have no quiet time to skip.

use crate::causes::Cause;
use crate::cluster::{Stop, Timeline, in_parallel};
use crate::draws::Draws;
use crate::estimate::{Estimate, Interval};
use crate::measure::{Progress, Study};
use crate::process::{Change, State, flipped};
use std::collections::BTreeMap;

const RUNS_MIN: usize = 40;
/// The warm-up of a run and its measured part, in settling times.
const WARM_UP: f64 = 8.0;
const LENGTH: f64 = 40.0;
/// The number of failures of each part that the first runs must expect.
const FAILURES_MIN: f64 = 10.0;

/// Returns whether these runs are long enough to show the failures of every part.
pub fn sees_all_parts(study: &Study) -> bool {
    let time = RUNS_MIN as f64 * LENGTH * study.healthy.settling;
    study.cluster.process.rates.iter().all(|rates| rates.frequency() * time >= FAILURES_MIN)
}

pub struct DirectRun {
    /// The share of all its requests that fail, by the cause at the time when they are due.
    pub failing: BTreeMap<Cause, f64>,
    /// A run shows only whether it loses any write, so this is a lower bound.
    pub loss_rate: f64,
    pub violates: Option<&'static str>,
}

pub fn measure(study: &Study, progress: Progress) -> Result<(Vec<DirectRun>, Interval), Stop> {
    let mut runs = Vec::new();
    loop {
        let count = RUNS_MIN.max(runs.len() + runs.len() / 4);
        runs.extend(in_parallel(runs.len()..count, &|number| run(study, number))?);

        // Even without a failing request, one more run could have had a short outage.
        let unseen = study.cluster.timeout() / (count as f64 * LENGTH * study.healthy.settling);
        let interval =
            Estimate::mean(runs.iter().map(|run| run.failing.values().sum())).give_or_take(unseen).interval(0.0);
        if interval.margin() <= study.options.precision * interval.value
            || study.cluster.steps() >= study.options.steps_max
        {
            return Ok((runs, interval));
        }
        progress(Some(interval));
    }
}

fn run(study: &Study, number: usize) -> Result<DirectRun, Stop> {
    let (cluster, settling) = (study.cluster, study.healthy.settling);
    let (process, mut draws) = (&cluster.process, Draws::new(study.options.seed, &("direct", number)));

    // It begins in a typical state, so the warm-up need not outlast a repair.
    let mut state = process.any_state(&mut draws);
    let mut changes = process.past(&state, settling, &mut draws);
    let mut time = changes.last().expect("a state has a past").time;
    let from = time + WARM_UP * settling + cluster.deadline();
    let end = from + (LENGTH * settling).max(study.healthy.window);
    loop {
        time += draws.exponential(process.exit_rate(&state));
        if time >= end {
            break;
        }
        let part = process.next_change(&state, &mut draws);
        changes.push(Change { time, part });
        state = flipped(&state, part);
    }

    let timeline = Timeline { changes, end: end + cluster.timeout(), seed: draws.seed() };
    let run = cluster.run(&timeline)?;
    let mut results: Vec<(f64, bool)> = run.results().filter(|(due, _)| (from..end).contains(due)).collect();
    results.sort_by(|(one, _), (other, _)| one.total_cmp(other));

    let (mut state, mut changes) = (State::new(), timeline.changes.iter().peekable());
    let mut failing = BTreeMap::new();
    for (due, _) in results.iter().filter(|(_, fails)| *fails) {
        while let Some(change) = changes.next_if(|change| change.time <= *due) {
            state = flipped(&state, change.part);
        }
        *failing.entry(cluster.causes.of(&state)).or_default() += 1.0 / results.len() as f64;
    }
    Ok(DirectRun { failing, loss_rate: if run.loses == Some(true) { 1.0 / end } else { 0.0 }, violates: run.violates })
}
