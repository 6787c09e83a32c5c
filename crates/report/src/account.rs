//! The parts of a report that the summary of a run lacks: its story, its reasons, and whether its clients lasted.

use crate::examined::Examined;
use crate::shrunk::aliases;
use crate::table::number;
use crate::told::{Teller, described};
use crate::why::Why;
use serde_json::{Value, json};
use splitbrain_core::node::{Nanos, PlantedBug, SortedMap};
use splitbrain_core::spec::pattern::times;
use splitbrain_core::spec::story::{Sentence, by_number};
use splitbrain_engine::observe::story::{Disruption, Story};
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_engine::observe::trace::{Line, Recording};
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
    /// The end of the period that the family's summaries are about, if the run went on after it.
    period: Option<Nanos>,
    /// The number of those summaries, which end the story.
    summaries: usize,
    /// Whether the lost writes are those of a run that goes on after its violation.
    pub(crate) counts_later_losses: bool,
    disruption: Option<Disruption>,
    /// The settings that end the disruption, as options, and how often the term then rises.
    remedy: Option<(String, u64)>,
    pub(crate) mistakes: Vec<String>,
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
            period: story.period().filter(|end| *end < summary.time),
            summaries: story.summaries().count(),
            counts_later_losses: matches!(summary.ending, Ending::Violated(_))
                && file.schedule.is_none()
                && ready.kind().is_cheap_to_repeat,
            disruption: story.disruption(),
            remedy: None,
            mistakes: Vec::new(),
            examined,
        }
    }

    /// Returns whether a node keeps raising the term.
    pub fn has_disruption(&self) -> bool {
        self.disruption.is_some()
    }

    /// Notes that the term rises only `rises` times with these options.
    pub fn add_remedy(&mut self, options: String, rises: u64) {
        self.remedy = Some((options, rises));
    }

    /// Notes the steps of an explanation in which planted bugs take effect. `bugs` describes them.
    pub fn add_mistakes(&mut self, recording: &Recording, why: &Why, bugs: &[PlantedBug]) {
        const STEPS_NAMED: usize = 4;
        let teller = Teller::of(recording, why.correction.as_ref());
        let place = |line: usize| {
            let Line { step, node, .. } = &recording.lines[line];
            format!("{}{}", number(*step), node.map_or(String::new(), |node| format!(" at {node}")))
        };

        let mut places: SortedMap<String, Vec<String>> = SortedMap::new();
        for step in why.explanation.all_steps().map(|line| teller.step(line)) {
            step.mistakes.into_iter().for_each(|bug| places.entry(bug).or_default().push(place(step.line)));
        }
        for (bug, mut places) in places {
            places.dedup();
            let steps = by_number(places.len(), "step", "steps");
            let more = if places.len() > STEPS_NAMED { ", and later ones" } else { "" };
            places.truncate(STEPS_NAMED);
            self.mistakes.extend([described(&bug, bugs), format!("in {steps} {}{more}", places.join(", "))]);
        }
        self.mistakes.extend(why.correction.iter().map(|it| format!("in step {}, {}", place(it.line), it.text)));
    }

    /// Says who raises the term, and what ends that.
    pub(crate) fn of_terms(&self) -> Vec<String> {
        let Some(Disruption { node, terms }) = self.disruption else { return Vec::new() };
        let remedy = self.remedy.iter().map(|(options, rises)| match rises {
            0 => format!("with `{options}`, the term does not rise"),
            rises => format!("with `{options}`, the term rises {}", times(*rises)),
        });
        [format!("in the whole run, {node} begins {} terms without winning them", number(terms))]
            .into_iter()
            .chain(remedy)
            .collect()
    }

    pub(crate) fn story(&self) -> Vec<String> {
        let has_times = self.story.iter().filter_map(|line| line.at).any(|at| at.time > Nanos::ZERO);
        let line = |sentence: &Sentence| match sentence.at {
            Some(at) if has_times => format!("{:<7} {}", at.time.rounded(), sentence.text),
            Some(at) => format!("{:<7} {}", at.to_string(), sentence.text),
            None => sentence.text.clone(),
        };
        let mut lines: Vec<String> = self.story.iter().map(line).collect();

        let first = lines.len() - self.summaries;
        for (place, summary) in lines[first..].iter_mut().enumerate() {
            let Some(end) = self.period else { break };
            let period = format!("0-{}", end.rounded());
            *summary = format!("{:<1$} {summary}", if place == 0 { &period } else { "" }, period.len().max(7));
        }
        lines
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
