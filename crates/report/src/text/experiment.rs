//! Reports the results of an experiment as text and JSON.

pub mod amounts;
mod answer;
pub mod axis;
pub mod caption;
pub mod dot;
pub mod numbers;
pub mod population;
pub mod target;
pub mod timeline;

use crate::files::json::ENGINE;
use crate::text::run::{Outages, program, quoted_path};
use crate::text::table::count;
use numbers::Numbers;
use serde_json::{Value, json};
use splitbrain_core::spec::measure::Sample;
use splitbrain_core::text::sheet::{Sheet, capitalised, sentence};
use splitbrain_experiment::{
    Bound, ChartKind, ControlFinding, Expectation, Experiment, Finding, Measured, Vacuity, bounds, caveats, drawn,
    findings, vacuities,
};
use splitbrain_scenario::Finished;
use splitbrain_scenario::VerdictKind;
use std::path::PathBuf;
use target::{Answer, Outcome};
use timeline::Timeline;

/// Everything that an experiment has shown.
#[derive(Clone, Debug, Default)]
pub struct Results {
    /// The tests of the laws.
    pub findings: Vec<Finding>,
    /// The results that were the same in every run.
    pub bounds: Vec<Bound>,
    /// The limits of the samples.
    pub caveats: Vec<String>,
    /// The results of the controls.
    pub controls: Vec<ControlFinding>,
    /// The reasons why the chart shows nothing.
    pub vacuous: Vec<String>,
    /// The same reasons, with the series and the plots whose values must not be shown.
    pub hidden: Vec<Vacuity>,
    /// What the first plot shows, in one sentence.
    pub summary: String,
    /// The measured values.
    pub numbers: Numbers,
    /// Where each series keeps the target.
    pub answers: Vec<Answer>,
    /// How the chart was measured, in short phrases.
    pub set_up: Vec<String>,
    /// The command that repeats the chart, if it needs more than the name of the experiment.
    pub command: Option<String>,
}

impl Results {
    /// Evaluates the samples of an experiment.
    pub fn of(experiment: &Experiment, measured: &Measured, controls: Vec<ControlFinding>) -> Self {
        let vacuities = vacuities(experiment, measured);
        let shown = dot::plots(experiment, measured, &drawn(experiment, measured), &vacuities);
        let plots = experiment.plots().zip(measured.plots());
        Results {
            findings: findings(experiment, measured),
            bounds: plots
                .flat_map(|(plot, measured)| {
                    bounds(plot, measured).into_iter().map(|bound| titled(experiment, plot, bound))
                })
                .collect(),
            caveats: caveats(experiment, measured),
            controls,
            summary: if experiment.file.chart == ChartKind::Timeline {
                String::new()
            } else {
                answer::answer(&shown[0])
            },
            numbers: Numbers::of_plots(&shown),
            answers: target::answers(&shown[0]),
            set_up: caption::phrases(experiment, &shown),
            command: None,
            vacuous: vacuities.iter().map(|why| why.sentence.clone()).collect(),
            hidden: vacuities,
        }
    }

    /// Replaces the numbers by those of the one run that a timeline shows.
    pub fn show_run(&mut self, experiment: &Experiment, run: &Finished) {
        self.numbers = Numbers::of_timeline(&Timeline::of(experiment, run));
        let outages = Outages::of(&run.observations.requests, &run.summary).clause();
        self.summary = outages.map_or("The clients saw no outage".to_owned(), |clause| capitalised(&clause));
        self.set_up = caption::phrases(experiment, &[]);
        // There is nothing to say about other runs.
        self.bounds.clear();
    }

    /// Returns the worst verdict of any point on the target.
    pub fn verdict_on_target(&self) -> VerdictKind {
        match self.answers.iter().map(|answer| answer.outcome).max() {
            Some(Outcome::Kept) => VerdictKind::Pass,
            Some(Outcome::Missed) => VerdictKind::Unmet,
            Some(Outcome::Undecided) | None => VerdictKind::Undecided,
        }
    }

    /// Returns the command that repeats the chart.
    pub fn command(&self, experiment: &Experiment) -> String {
        self.command.clone().unwrap_or_else(|| format!("{} chart {}", program(), quoted_path(&experiment.origin)))
    }

    /// Returns what a reader of the picture must not miss, with the gravest first.
    pub fn warnings(&self) -> Vec<String> {
        let mut warnings: Vec<String> =
            self.vacuous.iter().map(|reason| format!("THIS SHOWS NOTHING for {reason}")).collect();
        warnings.extend(self.findings.iter().filter(|finding| !finding.kept).map(of_law));
        let idle_controls = self.controls.iter().filter(|control| !control.changed);
        warnings.extend(idle_controls.map(|control| format!("control {}", of_control(control))));
        warnings.extend(self.caveats.iter().cloned());
        warnings
    }

    /// Returns the method and the statistics, each line with its heading.
    pub fn details(&self, experiment: &Experiment) -> Vec<(&'static str, String)> {
        let file = &experiment.file;
        let mut lines = vec![("about", file.about.clone())];
        // A chart with controls has an author, who has explained it.
        if file.controls.is_empty() {
            lines.extend(experiment.plots().filter_map(|plot| Some(("metric", plot.file.metric.definition()?))));
        }
        lines.extend(self.findings.iter().map(|finding| ("law", of_law(finding))));
        lines.extend(file.tolerances.iter().map(|(law, why)| ("tolerance", format!("{law}: {why}"))));
        lines.extend(self.controls.iter().map(|control| ("control", of_control(control))));
        lines.extend(self.bounds.iter().map(|bound| ("bound", of_bound(bound))));
        lines.push(("set-up", self.set_up.join(" · ")));
        lines.push(("source", file.source.clone()));
        lines.retain(|(_, text)| !text.is_empty());
        lines
    }

    /// Formats the answer, the numbers and the files written. `verbose` adds the details.
    pub fn text(&self, experiment: &Experiment, written: &[PathBuf], verbose: bool) -> String {
        let mut sheet = Sheet::new(verbose);
        let answer = self.vacuous.first().map(|reason| format!("This chart shows nothing for {reason}"));
        let answer = answer.or(Some(self.summary.clone()).filter(|summary| !summary.is_empty()));
        sheet.block(answer.as_deref().map(sentence));
        sheet.gap();

        sheet.add("chart", [format!("{}: {}", experiment.id, experiment.file.question), caption::subtitle(experiment)]);
        let target = target::target_of(&experiment.file).map(|target| target::in_words(&experiment.file, target));
        sheet.add("target", target.into_iter().chain(self.answers.iter().map(|answer| answer.sentence.clone())));
        for table in &self.numbers.tables {
            sheet.gap();
            sheet.block(table.iter().cloned());
        }

        sheet.gap();
        // A law is an answer, and so is a control that has failed.
        let idle = Vec::from_iter(self.controls.iter().filter(|control| !control.changed).map(of_control));
        for (heading, text) in self.details(experiment) {
            if heading == "law" || idle.contains(&text) {
                sheet.add(heading, [text])
            } else {
                sheet.detail(heading, [text])
            }
        }
        self.caveats.iter().for_each(|caveat| sheet.add("note", [caveat.clone()]));
        written.iter().for_each(|path| sheet.add("written", [path.display().to_string()]));
        sheet.text()
    }

    /// Formats the same as one line of JSON.
    pub fn json(&self, experiment: &Experiment, written: &[PathBuf]) -> String {
        let law = |finding: &Finding| {
            let Finding { law, expectation: _, kept, tested, evidence } = finding;
            json!({ "law": law, "kept": kept, "tested": tested, "evidence": evidence })
        };
        let bound = |bound: &Bound| {
            json!({
                "series": bound.series,
                "runs": bound.runs,
                "points": bound.points,
                "may_differ_at_most": bound.most,
                "meaning": of_bound(bound),
            })
        };
        let control =
            |one: &ControlFinding| json!({ "control": one.control, "changed": one.changed, "evidence": one.evidence });
        let line = json!({
            "engine": ENGINE,
            "experiment": experiment.id,
            "title": experiment.file.question,
            "about": experiment.file.about,
            "source": experiment.file.source,
            "command": self.command(experiment),
            "set_up": self.set_up,
            "plots": self.numbers.json,
            "targets": self.answers.iter().map(|answer| answer.json.clone()).collect::<Value>(),
            "tolerances": experiment.file.tolerances,
            "laws": self.findings.iter().map(law).collect::<Value>(),
            "controls": self.controls.iter().map(control).collect::<Value>(),
            "bounds": self.bounds.iter().map(bound).collect::<Value>(),
            "notes": self.caveats,
            "vacuous": self.vacuous,
            "written": written.iter().map(|path| path.display().to_string()).collect::<Value>(),
        });
        format!("{line}\n")
    }
}

/// Adds the title of its plot to a bound, unless this is the first plot.
fn titled(experiment: &Experiment, plot: &Experiment, bound: Bound) -> Bound {
    if std::ptr::eq(experiment, plot) {
        return bound;
    }
    Bound { series: format!("{}, {}", bound.series, plot.file.measured_title()), ..bound }
}

/// Describes the result of a control in one line.
pub fn of_control(ControlFinding { control, changed, evidence, .. }: &ControlFinding) -> String {
    format!("{control}: {}: {evidence}", if *changed { "changes the result" } else { "DOES NOT CHANGE THE RESULT" })
}

/// Describes the test of a law in one line.
pub fn of_law(Finding { law, expectation, kept, tested, evidence }: &Finding) -> String {
    match (expectation, kept, tested) {
        (Expectation::Reference, ..) => format!("{law}: {evidence}"),
        (_, _, false) => format!("{law}: NOT TESTED: {evidence}"),
        (Expectation::Refuted, true, _) => format!("{law}: REFUTED (as expected): {evidence}"),
        (Expectation::Refuted, false, _) => format!("{law}: NOT REFUTED: {evidence}"),
        (_, true, _) => format!("{law}: agrees: {evidence}"),
        (_, false, _) => format!("{law}: DOES NOT AGREE: {evidence}"),
    }
}

/// Describes a result that was the same in every run, with a confidence bound for other runs.
fn of_bound(bound: &Bound) -> String {
    let Bound { series, sample, runs, points, most } = bound;
    let at = if *points == 1 { "at 1 point".to_owned() } else { format!("at each of {points} points") };
    let (most, runs) = (format!("{:.2} %", most * 100.0), count(*runs as u64, "run"));
    let result = match sample {
        Sample::Outcome(false) | Sample::Share(0, _) => "0",
        Sample::Outcome(true) => "100 %",
        Sample::Share(of, all) if of == all => "100 %",
        _ => "the same",
    };
    let bound = format!("all {runs} gave {result} {at}; up to {most} of other runs could differ");
    format!("{series}: {bound} (99.9 % confidence)")
}
