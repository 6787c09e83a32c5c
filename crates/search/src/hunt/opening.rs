//! The exhaustive searches in the hunt of a design. They find a mistake that needs a few steps in a rare order.
//!
//! Each is one seed of the hunt. The first one is short, and a hunt that goes on gets larger ones.

use super::Candidate;
use super::job::{Job, RunResult};
use splitbrain_core::spec::story::grouped;
use splitbrain_explore::{Ended, Explored, Limits, Options};
use splitbrain_registry::Entry;
use splitbrain_results::Record;
use splitbrain_scenario::swarm::{Explorer, Opening};
use splitbrain_scenario::{Expect, Scenario};
use std::sync::Arc;

/// The name under which a hunt lists these searches among its plans.
pub const EXPLORE: &str = "explore";

/// The limits of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Size {
    /// The number of requests beyond one of each kind.
    further_requests: u32,
    states: usize,
}

/// The searches, each after so many other seeds.
const SIZES: [(u64, Size); 4] = [
    (1, Size { further_requests: 0, states: 10_000 }),
    (2, Size { further_requests: 1, states: 10_000 }),
    (30, Size { further_requests: 0, states: 1_000_000 }),
    (100, Size { further_requests: 1, states: 500_000 }),
];

/// In bytes. It is the same on every machine, so that the result is.
const MEMORY: usize = 200 << 20;

/// Returns the search of the seed that follows so many others, and otherwise the number of searches among those.
pub(super) fn at(position: u64) -> Result<Size, u64> {
    let found = SIZES.binary_search_by_key(&position, |(position, _)| *position);
    found.map(|index| SIZES[index].1).map_err(|earlier| earlier as u64)
}

pub(super) fn explorer(entry: &Entry) -> Arc<Explorer> {
    let entry = entry.clone();
    Arc::new(move |scenario: &Scenario, requests, states| {
        let limits = Limits { depth: None, states, memory: MEMORY, crashes: 1, requests, constraint: None, bag: false };
        let mut options = Options::default();
        (options.jobs, options.skips_review) = (1, true);

        let mut scenario = scenario.clone();
        // The other seeds judge what is expected of time and facts.
        let Expect { holds, except, .. } = scenario.file.expect.clone();
        scenario.file.expect = Expect { holds, except, ..Expect::default() };
        let explored = entry.explore_with(scenario, &limits, &options)?.ok()?;
        // No real clock stands still while timers fire, so neither a violation nor a pass would mean anything.
        if explored.findings.reads_clock {
            return None;
        }
        let covered = covered(&explored);
        let schedule = explored.exploration.report.violation.map(|violation| violation.schedule);
        Some(Opening { schedule, covered, usage: explored.findings.usage })
    })
}

fn covered(Explored { exploration, findings, .. }: &Explored) -> String {
    let (report, bounds) = (&exploration.report, &findings.bounds);
    let orders = match report.ended {
        Ended::Exhausted if report.beyond == 0 => "every order".to_owned(),
        Ended::Exhausted => "every order within the constraint".to_owned(),
        // The start has depth 1, and the last depth is incomplete.
        _ => format!("every order of up to {} steps", report.depth.saturating_sub(2)),
    };
    let requests = match bounds.requests.len() {
        0 => "no request".to_owned(),
        1 => "1 request".to_owned(),
        requests => format!("{requests} requests"),
    };
    let crashes = if bounds.crashes == 0 { "no crash" } else { "1 crash" };
    format!("{orders}, with {requests} and {crashes}: {} states", grouped(report.distinct as u64))
}

/// Searches, and then plays the steps to its violation. Without one, the seed is a run without faults.
pub(super) fn search(job: &Job, size: Size, candidates: &[Candidate]) -> Record<RunResult> {
    let swarm = &candidates[job.plan].swarm;
    let kinds = swarm.plain().harness().abilities.operations.map_or(0, |operations| operations.mixed.len() as u32);
    let requests = if kinds == 0 { 0 } else { kinds + size.further_requests };

    // Without requests, it would repeat an earlier search.
    let explorer = swarm.explorer.as_ref().filter(|_| kinds > 0 || size.further_requests == 0);
    let Some(Opening { schedule, covered, usage }) =
        explorer.and_then(|explore| explore(swarm.declared(), requests, size.states))
    else {
        return Job::new(job.plan, job.seed).run(candidates);
    };

    let mut record = Job { schedule, ..Job::new(job.plan, job.seed) }.run(candidates);
    record.result.usage.extend(usage);
    record.result.explored = Some((requests, covered));
    record
}
