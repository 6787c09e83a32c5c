//! Reports the results of an experiment as text and JSON.

use crate::json::ENGINE;
use crate::table::count;
use serde_json::{Value, json};
use splitbrain_core::spec::escape::joined;
use splitbrain_core::spec::measure::Sample;
use splitbrain_experiment::{Bound, Expectation, Experiment, Finding};
use std::path::PathBuf;

/// Formats the results: the question, the test of each law, bounds for results that were the same in every run, and the
/// files written.
pub fn text(experiment: &Experiment, findings: &[Finding], bounds: &[Bound], written: &[PathBuf]) -> String {
    let mut lines = vec![format!("chart      {}: {}", experiment.id, experiment.file.question)];
    lines.extend(findings.iter().map(|finding| format!("law        {}", of_law(finding))));
    lines.extend(bounds.iter().map(|bound| format!("bound      {}", of_bound(bound))));
    lines.extend(written.iter().map(|path| format!("written    {}", path.display())));
    joined(lines)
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

/// Formats the results as one line of JSON.
pub fn json(experiment: &Experiment, findings: &[Finding], bounds: &[Bound], written: &[PathBuf]) -> String {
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
    let laws: Vec<Value> = findings.iter().map(law).collect();
    let bounds: Vec<Value> = bounds.iter().map(bound).collect();
    let written: Vec<String> = written.iter().map(|path| path.display().to_string()).collect();
    let line = json!({
        "engine": ENGINE, "experiment": experiment.id, "laws": laws, "bounds": bounds, "written": written,
    });
    format!("{line}\n")
}
