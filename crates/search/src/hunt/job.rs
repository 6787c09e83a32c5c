//! Runs one seed of a hunt, and keeps what the hunt needs. Files of results store this as JSON.

use super::Candidate;
use crate::shrink::Reason;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::sometimes::Sometimes;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_engine::overrides::Redraw;
use splitbrain_results::{Journal, Record};
use splitbrain_scenario::exercised::Signs;
use splitbrain_scenario::{Finished, Runnable, Twice};

/// A run: the scenario that a plan draws from a seed, and the times from which it draws everything anew.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Job {
    /// The place of the plan among the candidates. A file has its name instead.
    #[serde(skip)]
    pub plan: usize,
    pub seed: u64,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub redraw: Vec<Redraw>,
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
}

impl Job {
    pub fn draw(&self, candidates: &[Candidate]) -> Box<dyn Runnable> {
        candidates[self.plan].swarm.draw_again(self.seed, &self.redraw)
    }

    pub fn run(&self, candidates: &[Candidate]) -> Record<Ran> {
        let drawn = self.draw(candidates);
        let Finished { summary, twice, .. } =
            if drawn.may_differ() { drawn.run_warily(self.seed, false) } else { drawn.run(self.seed, false) };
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
