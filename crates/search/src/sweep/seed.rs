//! Runs one seed of a sweep, and keeps what the report needs. Files of results store this as JSON.

use crate::measured::Measured;
use crate::outcomes::Shown;
use serde::{Deserialize, Serialize};
use splitbrain_core::spec::sometimes::Sometimes;
use splitbrain_engine::observe::summary::{Ending, FaultCount};
use splitbrain_engine::run::interrupt;
use splitbrain_results::{Name, Record};
use splitbrain_scenario::{Difference, Finished, Repeat, RunOptions, Seeded, Twice, VerdictKind, Waiver};
use std::io::Write;

/// The result of one seed. A file has millions of them, so numbers have no names, and what is empty is left out.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct SeedResult {
    pub verdict: VerdictKind,
    pub numbers: Numbers,
    /// The cause of a failure, by which seeds are grouped: the name of an invariant, `stalled`, or what was not
    /// reached.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub cause: String,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub evidence: Vec<String>,
    /// `None` for a pass.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub shown: Option<Shown>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub faults: Vec<Fault>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub watched: Vec<u64>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub reached_at_start: Vec<bool>,
    /// How often each planted bug has acted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub bugs: Vec<(String, u64)>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub counted: Vec<(Name, u64)>,
    #[serde(default, skip_serializing_if = "Sometimes::is_empty")]
    pub sometimes: Sometimes,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub twice: Option<Repetition>,
    /// The waivers that other seeds may lack.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub waived: Vec<Waiver>,
}

/// The steps, the operations that began and that completed, and the messages. The sum of the latencies, the longest
/// gap, and the longest one after the start-up. The median latency, its 99th percentile, the recovery, and the changes
/// of the leader.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) struct Numbers(pub [u64; 4], pub [u64; 3], pub [Option<u64>; 4]);

/// The summary of a fault, and how often it was scheduled, applied, effective, deferred, withheld and absent.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Fault(pub String, pub [u64; 6]);

/// The result of a second run.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Repetition {
    Same,
    Differs { parts: Vec<Name>, digests: [String; 2], verdicts: [VerdictKind; 2] },
}

impl Repetition {
    fn of(twice: Twice) -> Self {
        let Twice::Differs(difference) = twice else { return Repetition::Same };
        let Difference { parts, digests, verdicts, .. } = *difference;
        Repetition::Differs { parts: parts.into_iter().map(Name).collect(), digests, verdicts }
    }

    pub fn difference(self) -> Option<Difference> {
        let Repetition::Differs { parts, digests, verdicts } = self else { return None };
        Some(Difference { parts: parts.iter().map(|part| part.0).collect(), digests, verdicts, parting: None })
    }
}

impl SeedResult {
    pub fn measured(&self, seed: u64) -> Measured {
        let Numbers([steps, begun, done, messages], [.., unavailable], optional) = self.numbers;
        let [median_latency, latency_99, recovery, leader_changes] = optional;
        let (verdict, cause) = (self.verdict, self.cause.clone());
        Measured {
            seed,
            verdict,
            cause,
            steps,
            begun,
            done,
            median_latency,
            latency_99,
            unavailable,
            recovery,
            messages,
            leader_changes,
        }
    }
}

/// Prints the seed if its run panics because of an error in splitbrain itself.
struct Named(u64);
impl Drop for Named {
    fn drop(&mut self) {
        if std::thread::panicking() {
            let _ = writeln!(std::io::stderr(), "this happened with seed {}", self.0);
        }
    }
}

/// Runs one seed. Returns `None` after an interrupt, which may have ended the run early.
pub(super) fn run(ready: &dyn Seeded, seed: u64, repeat: Repeat) -> Option<Record<SeedResult>> {
    if interrupt::is_set() {
        return None;
    }
    let _named = Named(seed);
    let finished = ready.run(seed, RunOptions { repeat, ..RunOptions::default() });
    if interrupt::is_set() { None } else { Some(record(finished)) }
}

fn record(Finished { summary, verdict, twice, observations, .. }: Finished) -> Record<SeedResult> {
    let shown = Some(Shown::of(&verdict, &summary)).filter(|shown| *shown != Shown::AsExpected);
    let reasons = verdict.reasons;
    let (cause, evidence) = match (verdict.kind, &summary.ending) {
        (VerdictKind::Pass, _) => (String::new(), Vec::new()),
        (VerdictKind::Nondeterministic, _) => ("two runs with the same seed differ".to_owned(), reasons),
        (VerdictKind::Vacuous, _) => (reasons.join("; "), Vec::new()),
        (_, Ending::Violated(violation)) => (violation.invariant.to_owned(), vec![violation.evidence.to_string()]),
        (VerdictKind::Stalled, _) => ("stalled".to_owned(), reasons),
        (VerdictKind::Unmet, _) => (verdict.unmet.unwrap_or("expectation").to_owned(), reasons),
        (_, _) => (reasons.join("; "), Vec::new()),
    };

    // A bug or a rare fact need not appear with every seed. Over many seeds, only what never happened counts as
    // missing.
    let has_failed = match verdict.kind {
        VerdictKind::Pass | VerdictKind::Vacuous => false,
        VerdictKind::Unmet => verdict.unmet != Some("violates"),
        VerdictKind::Violated
        | VerdictKind::Nondeterministic
        | VerdictKind::Stalled
        | VerdictKind::Undecided
        | VerdictKind::Unplayable => true,
    };

    let clients = &summary.clients;
    let latency_sum = clients.latencies.iter().fold(0, |sum: u64, took| sum.saturating_add(took.0));
    let latencies = observations.requests.latencies();
    let percentile = |percent| latencies.percentile(percent).map(|found| found.time.0);
    let numbers = Numbers(
        [summary.steps, clients.begun, clients.done, summary.traffic.sent],
        [latency_sum, clients.longest_gap.0.0, clients.longest_gap.0.0],
        [percentile(50), percentile(99), summary.settled.map(|(took, _)| took.0), summary.leader_changes],
    );
    let fault = |FaultCount { fault, scheduled, applied, effective, deferred, withheld, absent, .. }| {
        Fault(fault, [scheduled, applied, effective, deferred, withheld, absent])
    };

    let failure = has_failed.then(|| cause.clone());
    let result = SeedResult {
        verdict: verdict.kind,
        numbers,
        cause,
        evidence,
        shown,
        faults: summary.faults.into_iter().map(fault).collect(),
        watched: summary.watched,
        reached_at_start: summary.reached_at_start,
        bugs: summary.bugs.into_iter().map(|bug| (bug.bug, bug.acted)).collect(),
        counted: summary.counted.into_iter().map(|(name, count)| (Name(name), count)).collect(),
        sometimes: summary.sometimes,
        twice: twice.map(Repetition::of),
        waived: verdict.record.waivers().into_iter().filter(|waiver| waiver.depends_on_seed()).collect(),
    };
    Record { digest: summary.digest, failure, result }
}
