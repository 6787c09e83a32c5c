//! Turns the search around a stored failure into an answer, and says what that rests on.

use super::{Answer, Replayed};
use crate::shared::control::Searcher;
use serde_json::{Value, json};
use splitbrain_core::spec::escape::QUOTE;
use splitbrain_report::run::{command_on, quoted};
use splitbrain_report::table::count;
use splitbrain_scenario::{Finished, Scenario};
use splitbrain_search::hunt::FailureKind;
use splitbrain_search::replay::{Findings, Found, Hypothesis, NARROWING, Stored};

/// The keys that a search can change.
const VARIED: [&str; 9] = [
    "faults",
    "run.for",
    "run.after_faults",
    "config.boot_seed",
    "config.reads_from",
    "workload.think",
    "workload.keys",
    "workload.mix",
    "disk.sync",
];

/// What a failure file knows about its run.
pub struct Recorded<'a> {
    pub evidence: &'a str,
    /// Where the present run parts from it.
    pub place: String,
    pub kind: FailureKind,
}

impl Recorded<'_> {
    /// Returns whether a failure of another check is the same lost write.
    fn accounts_for(&self, found: &Found) -> bool {
        self.kind.accounts_for(&FailureKind { reason: found.reason.clone(), ..self.kind.clone() })
    }
}

/// Searches around the run of a stored failure, unless it shows that. `seeds` is the value of `--search`.
pub fn judge(
    searcher: Searcher,
    stored: &Stored,
    run: &Finished,
    seeds: Option<u64>,
    recorded: Option<Recorded>,
) -> Replayed {
    let scenario = stored.ready.scenario();
    let is_schedule = scenario.file.schedule.is_some();
    let seeds = if is_schedule { Some(0) } else { seeds };
    let findings = searcher.run(&scenario.origin, |progress| stored.search(&run.summary, seeds, progress));

    let mut replayed = Replayed::of_run(run, Some(stored.check.to_owned()));
    let mut news = None;
    let (answer, state, why) = match (&findings.failure, findings.doubt()) {
        (Some(found), _) if found.reason.check != stored.check => {
            let why = format!("{}: {}", found.reason.check, found.evidence);
            let is_same_loss = recorded.as_ref().is_some_and(|recorded| recorded.accounts_for(found));
            let state = if is_same_loss { "still fails" } else { "fails differently" };
            (Answer::StillFails, state, vec![why, in_run(found, stored)])
        }
        (Some(found), _) => {
            // One check can fail for many reasons.
            let headline = |evidence: &str| evidence.split(QUOTE).next().unwrap_or_default().to_owned();
            let is_new = recorded.as_ref().is_some_and(|it| headline(it.evidence) != headline(&found.evidence));
            news = is_new.then(|| format!("now {}", headline(&found.evidence)));

            let evidence = if recorded.is_none() { found.evidence.clone() } else { String::new() };
            (Answer::StillFails, "still fails", vec![evidence, in_run(found, stored)])
        }
        (None, Some(doubt)) => (Answer::CannotTell, "cannot tell", vec![doubt, effort(&findings)]),
        // It leaves nothing to chance.
        (None, None) if is_schedule => (Answer::Fixed, "no longer fails", vec![effort(&findings)]),
        (None, None) => weigh(stored, &findings, &mut replayed),
    };

    let place = recorded.map(|recorded| recorded.place);
    let details: Vec<String> = why.into_iter().chain(place).chain(news).filter(|part| !part.is_empty()).collect();
    let repeat = findings.failure.as_ref().and_then(|found| repeat(scenario, found));
    Replayed { answer, state, details: details.join("; "), runs: findings.runs, repeat, ..replayed }
}

/// Decides whether the seeds that have passed are enough.
fn weigh(stored: &Stored, findings: &Findings, replayed: &mut Replayed) -> (Answer, &'static str, Vec<String>) {
    let hypothesis = stored.hypothesis();
    let (basis, bug) = match hypothesis {
        Hypothesis::Measured(rate) => {
            (format!("the broken program failed in {rate}"), format!("a bug that is {NARROWING} times as rare"))
        }
        Hypothesis::Assumed(one_in) => {
            let lack =
                stored.control.map_or("the file has no control", |_| "its control may count another failure too");
            (lack.to_owned(), format!("a bug that shows in 1 of {one_in} seeds"))
        }
    };
    let passed = format!("{}; {} could have shown it; {basis}", effort(findings), count(findings.tested, "other seed"));

    let Some(needed) = hypothesis.seeds_needed() else {
        let advice = "with that program, `replay --update --search SEEDS` measures more".to_owned();
        return (Answer::CannotTell, "cannot tell", vec![passed, advice]);
    };
    let chance = hypothesis.chance_after(findings.tested);
    let risk = format!("{bug} would pass with a chance of {chance}");
    replayed.chance = Some(chance);
    if findings.tested >= needed {
        return (Answer::Fixed, "no longer fails", vec![passed, risk]);
    }

    let budget = findings.seeds_for(needed);
    replayed.budget = Some(budget);
    (Answer::CannotTell, "cannot tell", vec![passed, risk, format!("`--search {budget}` would decide")])
}

/// Says which run has failed, unless it is the stored one.
fn in_run(found: &Found, stored: &Stored) -> String {
    match (&found.failpoint, found.seed == stored.seed) {
        (Some(failpoint), true) => format!("it shows with {failpoint}"),
        (Some(failpoint), false) => format!("seed {} shows it with {failpoint}", found.seed),
        (None, true) => String::new(),
        (None, false) => format!("seed {} shows it now", found.seed),
    }
}

/// Returns the command for a run whose scenario is not the stored one.
fn repeat(scenario: &Scenario, found: &Found) -> Option<String> {
    let (stored, variant) = (scenario.file.to_json().ok()?, found.variant.as_ref()?.to_json().ok()?);
    let mut changes = Vec::new();
    for path in VARIED {
        let [old, new] = [&stored, &variant].map(|file| path.split('.').fold(file, |value: &Value, key| &value[key]));
        changes.extend((old != new).then(|| format!(" --set {}", quoted(&format!("{path}={}", json!(new))))));
    }
    Some(command_on("run", scenario, &format!(" --seed {}{}", found.seed, changes.concat())))
}

fn effort(findings: &Findings) -> String {
    let moved = (findings.moved > 0).then(|| format!(", {} of them with a failpoint at another call", findings.moved));
    format!("no failure in {}{}", count(findings.runs, "run"), moved.unwrap_or_default())
}
