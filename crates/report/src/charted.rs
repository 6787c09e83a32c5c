//! Reports the results of an experiment as text and JSON.

use crate::json::ENGINE;
use crate::table::count;
use serde_json::{Value, json};
use splitbrain_core::spec::escape::joined;
use splitbrain_core::spec::measure::Sample;
use splitbrain_experiment::{
    Bound, ControlFinding, Expectation, Experiment, Finding, Measured, bounds, caveats, findings, why_vacuous,
};
use std::path::PathBuf;

/// Everything that an experiment has shown, apart from its numbers.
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
}

impl Results {
    /// Evaluates the samples of an experiment.
    pub fn of(experiment: &Experiment, measured: &Measured, controls: Vec<ControlFinding>) -> Self {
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
            vacuous: why_vacuous(experiment, measured),
        }
    }

    /// Formats the question, the results and the files written.
    pub fn text(&self, experiment: &Experiment, written: &[PathBuf]) -> String {
        let mut lines = vec![format!("chart      {}: {}", experiment.id, experiment.file.question)];
        lines.extend(self.findings.iter().map(|finding| format!("law        {}", of_law(finding))));
        lines.extend(self.controls.iter().map(|control| format!("control    {}", of_control(control))));
        lines.extend(self.bounds.iter().map(|bound| format!("bound      {}", of_bound(bound))));
        lines.extend(self.caveats.iter().map(|caveat| format!("note       {caveat}")));
        lines.extend(written.iter().map(|path| format!("written    {}", path.display())));
        joined(lines)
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
    let [most, least] = [*most, 1.0 - most].map(|share| format!("{:.2} %", share * 100.0));
    let runs_text = count(*runs as u64, "run");
    match sample {
        Sample::Outcome(false) => format!("{series}: exactly 0 of {runs_text} {at}: at most {most} (95 % confidence)"),
        Sample::Outcome(true) => {
            format!("{series}: exactly {runs} of {runs_text} {at}: at least {least} (95 % confidence)")
        }
        Sample::Share(0, _) => {
            format!("{series}: exactly 0 in {runs_text} {at}: more in at most {most} of runs (95 % confidence)")
        }
        Sample::Share(of, all) if of == all => {
            format!("{series}: exactly 100 % in {runs_text} {at}: less in at most {most} of runs (95 % confidence)")
        }
        _ => format!("{series}: the same in {runs_text} {at}: otherwise in at most {most} of runs (95 % confidence)"),
    }
}
