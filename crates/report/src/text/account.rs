//! The parts of a report that the summary of a run lacks: its story, its reasons, and whether its clients lasted.

use crate::text::machines;
use crate::text::schedule::other_names;
use crate::text::steps::{RowNumbers, Steps};
use crate::text::table::number;
use crate::text::vocabulary::Vocabulary;
use serde_json::{Value, json};
use splitbrain_core::node::{Nanos, PlantedBug};
use splitbrain_core::spec::evidence::{Evidence, phrase};
use splitbrain_core::spec::pattern::times;
use splitbrain_core::spec::story::Sentence;
use splitbrain_engine::observe::story::{Disruption, Story};
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_explain::examined::Examined;
use splitbrain_scenario::Prepared;

/// The step of an event that has only a time. It follows all steps of that time.
pub(crate) const BETWEEN_STEPS: u64 = u64::MAX;

/// The story of a run.
#[derive(Default)]
pub struct Account {
    story: Vec<Sentence>,
    pub(crate) vocabulary: Vocabulary,
    aliases: Option<String>,
    /// `None` if the scenario has its own, or if the protocol has only one.
    workload: Option<Workload>,
    /// The time at which the clients had no operations left, if a fault lasted longer.
    pub(crate) ran_out: Option<Nanos>,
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
    pub(crate) rows: Option<RowNumbers>,
    pub(crate) examined: Examined,
}

/// A workload that the scenario has not spelled out.
struct Workload {
    name: &'static str,
    about: &'static str,
}

impl Workload {
    fn of(ready: &Prepared) -> Option<Self> {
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
    pub fn of(ready: &Prepared, summary: &Summary, story: &Story, examined: Examined) -> Self {
        let is_whole = matches!(summary.ending, Ending::Completed | Ending::Stalled(_));
        let file = &ready.scenario().file;
        Account {
            story: story.lines(),
            vocabulary: Vocabulary::of(&ready.harness()),
            aliases: other_names(&ready.harness()),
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
            rows: None,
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

    /// Numbers the steps of a schedule as `hunt`, `trace --why` and the page do.
    pub fn number_by(&mut self, rows: RowNumbers) {
        self.rows = Some(rows);
    }

    /// Notes the first mistake among the steps of a failure. `bugs` describes the planted bugs.
    pub fn add_mistake(&mut self, steps: &Steps, bugs: &[PlantedBug]) {
        let Some(row) = steps.first_mistake().or(steps.rows.iter().find(|row| !row.bugs.is_empty())) else { return };
        let when = if row.time > Nanos::ZERO { format!("at {}, ", row.time.rounded()) } else { String::new() };
        self.mistakes.extend(row.mistake.first().map(|mistake| format!("{when}{mistake}")));
        self.mistakes.extend(row.bugs.iter().map(|bug| format!("that is the planted bug {}", described(bug, bugs))));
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

    /// Tells the story, with further events at their times.
    pub(crate) fn story(&self, events: Vec<Sentence>) -> Vec<String> {
        let mut story = self.story.clone();
        for event in events {
            story.insert(story.iter().take_while(|line| line.at.is_some() && line.at <= event.at).count(), event);
        }

        let has_times =
            story.iter().filter_map(|line| line.at).any(|at| at.time > Nanos::ZERO || at.step == BETWEEN_STEPS);
        let renumbered = |text: &Evidence| match &self.rows {
            Some(rows) => self.vocabulary.spell(&rows.renumbered(text)),
            None => self.vocabulary.spell(text),
        };
        let line = |Sentence { at, text, .. }: &Sentence| match at {
            Some(at) if has_times && at.time == Nanos::ZERO => format!("{:<7} {}", "0s", self.vocabulary.spell(text)),
            Some(at) if has_times => format!("{:<7} {}", at.time.rounded(), self.vocabulary.spell(text)),
            Some(at) => format!("{:<7} {}", renumbered(&phrase!("{at}")), renumbered(text)),
            None => self.vocabulary.spell(text),
        };
        let mut lines: Vec<String> = story.iter().map(line).collect();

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
        let advice =
            |time: Nanos| format!("they had no more operations after {}: raise `workload.operations`", time.rounded());
        self.ran_out.map(advice).into_iter().collect()
    }

    /// Adds itself to the result of [`json::run`](crate::files::json::run).
    pub fn add_to(&self, report: &mut Value) {
        report["story"] = self.story.iter().map(as_json).collect();
        machines::add_to(report, &self.examined);

        if let Some(workload) = &self.workload {
            report["workload"] = json!(workload.name);
        }
        if let Some(time) = self.ran_out {
            report["clients"]["ran_out_ns"] = json!(time.0);
        }
    }
}

/// Returns the name of a planted bug, with its description if it is one of `known`.
pub(crate) fn described(bug: &str, known: &[PlantedBug]) -> String {
    let known = known.iter().find(|known| known.name == bug);
    known.map_or_else(|| bug.to_owned(), |known| format!("{bug}: {}", known.about))
}

fn as_json(Sentence { at, text, .. }: &Sentence) -> Value {
    match at {
        Some(at) => json!({ "time_ns": at.time.0, "step": at.step, "text": text }),
        None => json!({ "text": text }),
    }
}
