//! The parts of a report that the summary of a run lacks: its story, and whether its clients lasted.

use crate::examined::Examined;
use crate::shrunk::aliases;
use serde_json::{Value, json};
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::story::Sentence;
use splitbrain_engine::observe::story::Story;
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_scenario::Runnable;

/// The story of a run.
#[derive(Default)]
pub struct Account {
    story: Vec<Sentence>,
    aliases: Option<String>,
    /// The time at which the clients had no operations left, if a fault lasted longer.
    ran_out: Option<Nanos>,
    pub(crate) examined: Examined,
}

impl Account {
    /// Completes the summary of a run.
    pub fn of(ready: &dyn Runnable, summary: &Summary, story: &Story, examined: Examined) -> Self {
        let is_whole = matches!(summary.ending, Ending::Completed | Ending::Stalled(_));
        Account {
            story: story.lines(),
            aliases: aliases(&ready.harness()),
            ran_out: summary.ran_out(story, ready.scenario().file.run.length).filter(|_| is_whole),
            examined,
        }
    }

    pub(crate) fn story(&self) -> Vec<String> {
        let has_times = self.story.iter().filter_map(|line| line.at).any(|at| at.time > Nanos::ZERO);
        let line = |sentence: &Sentence| match sentence.at {
            Some(at) if has_times => format!("{:<7} {}", at.time.rounded(), sentence.text),
            Some(at) => format!("{:<7} {}", at.to_string(), sentence.text),
            None => sentence.text.clone(),
        };
        self.story.iter().map(line).collect()
    }

    pub(crate) fn names(&self) -> Vec<String> {
        self.aliases.iter().cloned().collect()
    }

    /// Says if the clients have missed a part of the faults.
    pub(crate) fn of_clients(&self) -> Vec<String> {
        let Some(time) = self.ran_out else { return Vec::new() };
        vec![
            format!("they ran out of operations at {}, before the faults ended;", time.rounded()),
            "their figures cover only the time until then: raise `workload.operations`".to_owned(),
        ]
    }

    /// Adds itself to the result of [`json::run`](crate::json::run).
    pub fn add_to(&self, report: &mut Value) {
        report["story"] = self.story.iter().map(as_json).collect();
        self.examined.add_to(report);

        if let Some(time) = self.ran_out {
            report["clients"]["ran_out_ns"] = json!(time.0);
        }
    }
}

fn as_json(Sentence { at, text, .. }: &Sentence) -> Value {
    match at {
        Some(at) => json!({ "time_ns": at.time.0, "step": at.step, "text": text }),
        None => json!({ "text": text }),
    }
}
