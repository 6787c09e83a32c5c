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
    /// `None` if the scenario has its own, or if the protocol has only one.
    workload: Option<Workload>,
    /// The time at which the clients had no operations left, if a fault lasted longer.
    ran_out: Option<Nanos>,
    pub(crate) examined: Examined,
}

/// A workload that the scenario has not spelled out.
struct Workload {
    name: &'static str,
    about: &'static str,
}

impl Workload {
    fn of(ready: &dyn Runnable) -> Option<Self> {
        let (plain, scenario) = (ready.harness().plain_workload?, ready.scenario());
        let (file, workload) = (&scenario.file, &scenario.file.workload);
        if !scenario.has_plain_workload() {
            let is_demanding =
                workload.mix.is_empty() && !workload.is_open() && workload.script.is_none() && file.schedule.is_none();
            return is_demanding
                .then_some(Workload { name: "demanding", about: "the clients mix all operations, as in every test" });
        }
        Some(Workload { name: "plain", about: plain.about })
    }
}

impl Account {
    /// Completes the summary of a run.
    pub fn of(ready: &dyn Runnable, summary: &Summary, story: &Story, examined: Examined) -> Self {
        let is_whole = matches!(summary.ending, Ending::Completed | Ending::Stalled(_));
        let file = &ready.scenario().file;
        Account {
            story: story.lines(),
            aliases: aliases(&ready.harness()),
            workload: Workload::of(ready),
            ran_out: summary.ran_out(story, file.run.length).filter(|_| is_whole && !file.workload.once),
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

    pub(crate) fn workload(&self) -> Vec<String> {
        self.workload.iter().map(|Workload { name, about }| format!("{name}: {about}")).collect()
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

        if let Some(workload) = &self.workload {
            report["workload"] = json!(workload.name);
        }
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
