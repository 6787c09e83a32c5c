//! Reports claims and their evidence.

use crate::text::table::{count, number};
use serde::Serialize;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_experiment::{Claim, Truth};
use splitbrain_scenario::{Finished, Scenario, VerdictKind};

/// The result of an example or a counterexample.
#[derive(Clone, Debug, Serialize)]
pub struct Tested {
    /// `for` or `against`.
    pub side: &'static str,
    /// Whether the result is the expected one.
    pub confirmed: bool,
    /// What happened.
    pub evidence: String,
    /// The command that repeats it.
    pub command: String,
}

/// Describes a run in one line.
pub fn of_run(scenario: &Scenario, run: &Finished) -> String {
    match &run.summary.ending {
        _ if run.verdict.kind != VerdictKind::Pass => {
            format!("{}: {}", run.verdict.kind, run.verdict.reasons.join("; "))
        }
        Ending::Violated(violation) => {
            format!("{} violated: {}", violation.invariant, violation.evidence.lines().next().unwrap_or_default())
        }
        Ending::Stalled(_) => format!("stalled: {}", scenario.file.about),
        _ => format!("{} ({} steps, as expected)", scenario.file.about, number(run.summary.steps)),
    }
}

/// Returns the rows of a claim. With `in_full`, they include its wording, origin, explanation and source.
pub fn rows(name: &str, claim: &Claim, tested: &[Tested], in_full: bool) -> Vec<String> {
    let doubt = if tested.iter().all(|one| one.confirmed) { "" } else { "NOT CONFIRMED, expected: " };
    let verdict = format!("{doubt}{}", claim.verdict);
    let mut rows = Vec::new();
    if in_full {
        rows.push(("sentence", &claim.sentence));
        rows.extend(claim.origin.iter().map(|text| ("origin", text)));
        rows.push(("if true", &claim.implies));
    }
    rows.push(("verdict", &verdict));
    rows.extend(tested.iter().flat_map(|one| [(one.side, &one.evidence), ("command", &one.command)]));
    if in_full {
        rows.push(("why", &claim.explanation));
        rows.extend(claim.chinese.iter().map(|text| ("", text)));
        rows.push(("source", &claim.source));
    }
    let rows = rows.iter().map(|(name, text)| format!("  {name:<9}{text}"));
    [format!("{name}: {}", claim.gloss)].into_iter().chain(rows).chain([String::new()]).collect()
}

/// Counts the verdicts that were confirmed, of `all` claims. Only a verdict that rests on runs counts as tested.
pub fn totals(confirmed: &[&Truth], all: usize) -> String {
    let with = |is: fn(&Truth) -> bool| confirmed.iter().filter(|truth| is(truth)).count();
    format!(
        "{}: {} tested ({} false, {} true, {} true only under a condition), \
         {} not tested ({} false without a run, {} not testable), {} not confirmed",
        count(all as u64, "claim"),
        with(Truth::is_tested),
        with(|truth| *truth == Truth::False),
        with(|truth| *truth == Truth::True),
        with(|truth| matches!(truth, Truth::TrueOnlyIf(_))),
        with(|truth| !truth.is_tested()),
        with(|truth| matches!(truth, Truth::FalseWithoutRun(_))),
        with(|truth| matches!(truth, Truth::NotTestable(_))),
        all - confirmed.len(),
    )
}
