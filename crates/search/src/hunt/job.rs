//! Runs one seed of a hunt, and keeps what the hunt needs. Files of results store this as JSON.

use super::Candidate;
use super::servers::{Edit, Sighting};
use crate::shrink::Reason;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::failpoints::Observed;
use splitbrain_core::node::{Digest, Nanos, Purpose, Stream};
use splitbrain_core::spec::sometimes::Sometimes;
use splitbrain_engine::observe::service::Answer;
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_engine::overrides::Redraw;
use splitbrain_results::{Journal, Record};
use splitbrain_scenario::exercised::Signs;
use splitbrain_scenario::{Difference, Finished, Repeat, RunOptions, Runnable, Twice};

/// A run: the scenario that a plan draws from a seed, and the times from which it draws everything anew.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Job {
    /// The place of the plan among the candidates. A file has its name instead.
    #[serde(skip)]
    pub plan: usize,
    pub seed: u64,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub redraw: Vec<Redraw>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub edit: Option<Edit>,
    /// The checks that it leaves out, because they have failed often and would end the run before others can.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub except: Vec<String>,
}

/// How much a run must find out.
#[derive(Clone, Copy)]
pub(super) struct Care<'a> {
    pub is_of_servers: bool,
    pub observes_places: bool,
    /// Whether even a run that shows nothing new is compared with a second one, if that is cheap.
    pub is_wary: bool,
    pub found: &'a [Reason],
}

/// The result of a single run.
#[derive(Serialize, Deserialize)]
pub(super) struct Ran {
    plan: String,
    pub job: Job,
    /// The situations that it has reached, each as its distance from the one before.
    covered: Vec<usize>,
    /// The length of the run without its recovery phase.
    pub length: Nanos,
    pub signs: Signs,
    /// The limit that has ended the run without a result.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub undecided: Option<String>,
    #[serde(default, skip_serializing_if = "Sometimes::is_empty")]
    pub sometimes: Sometimes,
    /// The planted bugs, each with whether it has acted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub bugs: Vec<(String, bool)>,
    /// For a failure: the form of its evidence, as in [`Reason`], and the evidence itself.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub evidence: Option<(String, String)>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sighting: Option<Sighting>,
}

impl Job {
    pub fn new(plan: usize, seed: u64) -> Job {
        Job { plan, seed, redraw: Vec::new(), edit: None, except: Vec::new() }
    }

    pub fn draw(&self, candidates: &[Candidate]) -> Box<dyn Runnable> {
        let swarm = &candidates[self.plan].swarm;
        let Some(edit) = &self.edit else { return swarm.draw_again(self.seed, &self.redraw) };

        // A scenario that names a check does not allow an exception for it.
        let needed = edit.overrides(swarm.declared());
        let exceptions = self.except.iter().map(|check| format!("expect.except+={}", serde_json::json!(check)));
        let all: Vec<String> = needed.iter().cloned().chain(exceptions).collect();
        [all, needed]
            .iter()
            .find_map(|changes| swarm.draw_with(self.seed, changes))
            .unwrap_or_else(|| swarm.draw(self.seed))
    }

    pub fn run(&self, candidates: &[Candidate], care: Care) -> Record<Ran> {
        let drawn = self.draw(candidates);
        let Finished { summary, twice, observations, .. } = self.finish(&*drawn, care);
        let file = &drawn.scenario().file;

        let reason = match twice {
            Some(Twice::Differs(difference)) => Some((Reason::nondeterminism(), difference.sentence())),
            Some(Twice::Same | Twice::Interrupted) | None => Reason::of(&summary, &file.expect),
        };
        let (failure, evidence) = reason.map(|(Reason { check, form }, evidence)| (check, (form, evidence))).unzip();

        let mut before = 0;
        let result = Ran {
            plan: candidates[self.plan].plan.clone(),
            job: self.clone(),
            sighting: care.is_of_servers.then(|| self.sighting(&observations.places, &summary, file.run.length)),
            covered: summary.covered.situations().map(|next| next - std::mem::replace(&mut before, next)).collect(),
            length: file.run.length.min(summary.time),
            signs: Signs::of(&*drawn, &summary),
            undecided: if let Ending::Undecided(why) = summary.ending { Some(why) } else { None },
            sometimes: summary.sometimes,
            bugs: summary.bugs.into_iter().map(|bug| (bug.bug, bug.acted > 0)).collect(),
            evidence,
        };
        Record { digest: summary.digest, failure, result }
    }

    fn finish(&self, drawn: &dyn Runnable, care: Care) -> Finished {
        let run = |repeat| {
            drawn.run_with(self.seed, RunOptions { repeat, places: care.observes_places, ..RunOptions::default() })
        };
        if drawn.may_differ() && care.is_wary {
            return run(Repeat::Warily);
        }

        // A failure that cannot be repeated accuses nobody.
        let finished = run(Repeat::Never);
        let reason = || Reason::of(&finished.summary, &drawn.scenario().file.expect);
        if drawn.may_differ() && reason().is_some_and(|(reason, _)| !care.found.contains(&reason)) {
            let mut second = run(Repeat::Never);
            let (digests, verdicts) = (
                [finished.summary.digest, second.summary.digest.clone()],
                [finished.verdict.kind, second.verdict.kind],
            );
            let differs = [("digest", digests[0] != digests[1]), ("verdict", finished.verdict != second.verdict)];
            let parts: Vec<&str> = differs.into_iter().filter_map(|(part, differs)| differs.then_some(part)).collect();
            second.twice = (!parts.is_empty())
                .then(|| Twice::Differs(Box::new(Difference { parts, digests, verdicts, parting: None })));
            return second;
        }
        finished
    }

    fn sighting(&self, observed: &Observed, summary: &Summary, length: Nanos) -> Sighting {
        let prefix = self.edit.as_ref().and_then(|edit| edit.prefix);
        let window = prefix.map_or(Nanos::ZERO, |prefix| prefix + Nanos(1))..length;
        let served = summary.clients.service.calls.iter().find(|call| call.answer == Answer::Served);
        let draws = Stream::new(Digest::fingerprint(&summary.digest), Purpose::Swarm, 0);
        Sighting::of(observed, window, served.map(|call| call.ended), draws)
    }
}

impl Ran {
    /// Returns the recorded result of a seed, if there is one.
    pub fn recorded(journal: &mut Journal, seed: u64, candidates: &[Candidate]) -> Option<Record<Ran>> {
        let mut record: Record<Ran> = journal.recorded(seed)?;
        let Ran { plan, job, .. } = &mut record.result;
        let Some(place) = candidates.iter().position(|candidate| candidate.plan == *plan) else {
            journal.fail(format!(
                "seed {seed} has used the plan `{plan}`, which this build does not have for its scenario"
            ));
            return None;
        };
        job.plan = place;
        Some(record)
    }

    pub fn situations(&self) -> impl Iterator<Item = usize> {
        self.covered.iter().scan(0, |situation, distance| {
            *situation += distance;
            Some(*situation)
        })
    }
}
