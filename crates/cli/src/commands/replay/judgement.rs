//! Turns the search around a stored failure into an answer, and says what that rests on.

use super::answer::{Answer, Replayed};
use crate::shared::control::Searcher;
use serde_json::{Value, json};
use splitbrain_core::text::escape::QUOTE;
use splitbrain_engine::run::interrupt;
use splitbrain_report::text::run::{command_on, quoted};
use splitbrain_report::text::table::{count, number};
use splitbrain_scenario::{Finished, Scenario};
use splitbrain_search::hunt::{FailureKind, Hunt, Nearby, PlaceCount, are_losses};
use splitbrain_search::replay::{Findings, Found, Stored, Surroundings};
use std::collections::BTreeSet;

pub const INTERRUPTED: &str = "the search was interrupted";

/// The number of places that the text lists.
const PLACES_SHOWN: usize = 8;

/// The answer, its more exact words, and its reasons.
type Ruling = (Answer, &'static str, Vec<String>);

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
        self.kind.accounts_for(&FailureKind { cause: self.kind.cause.clone(), ..found.kind.clone() })
    }
}

/// Searches around the run of a stored failure, unless it shows that. `seeds` is the value of `--search`.
pub fn judge(
    searcher: Searcher,
    stored: &Stored,
    around: Surroundings,
    run: &Finished,
    seeds: Option<u64>,
    recorded: Option<Recorded>,
) -> Replayed {
    let scenario = stored.ready.scenario();
    let is_schedule = scenario.file.schedule.is_some();
    let seeds = if is_schedule { Some(0) } else { seeds };
    let mut findings = stored.repeat(&run.summary);
    if !stored.is_shown_by(&findings) && seeds != Some(0) {
        searcher.run(&scenario.origin, |say| match stored.ready.kind().has_places {
            true if findings.failure.is_some() => {}
            true => stored.hunt(&mut findings, around, seeds, &mut |hunt| say(progress_of(hunt))),
            false => {
                let total = number(seeds.or(stored.seeds_needed()).unwrap_or_default());
                stored.search(&mut findings, seeds, &mut |done| {
                    say(format!("{}, of at least {total}", count(done, "seed")))
                })
            }
        });
    }

    let mut replayed = Replayed::of_run(run, Some(stored.check.to_owned()));
    let mut news = None;
    let (answer, state, why) = match (&findings.failure, findings.doubt()) {
        (Some(found), _) if found.kind.reason.check != stored.check => {
            let why = format!("{}: {}", found.kind.reason.check, found.evidence);
            let is_same_loss = match &recorded {
                Some(recorded) => recorded.accounts_for(found),
                // A scenario has no cause that could tell two losses apart.
                None => stored.ready.kind().has_places && are_losses(&found.kind.reason.check, stored.check),
            };
            let why = if is_same_loss { format!("another check shows such a loss, {why}") } else { why };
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
        (None, _) if interrupt::is_set() => cannot_tell([INTERRUPTED.to_owned(), effort(&findings)]),
        (None, _) if let Some(slip) = run.proven_slip() => cannot_tell([slip.to_owned()]),
        (None, Some(doubt)) => cannot_tell([doubt, effort(&findings)]),
        // It leaves nothing to chance.
        (None, None) if is_schedule => (Answer::Fixed, "no longer fails", vec![effort(&findings)]),
        (None, None) if stored.ready.kind().has_places => weigh_places(stored, &findings, &mut replayed),
        (None, None) => weigh_seeds(stored, &findings, &mut replayed),
    };

    let place = recorded.map(|recorded| recorded.place);
    let details: Vec<String> = why.into_iter().chain(place).chain(news).filter(|part| !part.is_empty()).collect();
    let repeat = findings.failure.as_ref().and_then(|found| repeat(scenario, found));
    let evidence = evidence_of(&findings);
    if let Some((_, nearby)) = findings.hunted.as_ref().filter(|_| findings.failure.is_none()) {
        replayed.places = list("reached", &nearby.places);
    }
    Replayed { answer, state, details: details.join("; "), runs: findings.runs, repeat, evidence, ..replayed }
}

fn cannot_tell(reasons: impl Into<Vec<String>>) -> Ruling {
    (Answer::CannotTell, "cannot tell", reasons.into())
}

fn progress_of(hunt: &Hunt) -> String {
    let Nearby { pairs, pairs_tried, .. } = hunt.nearby.clone().unwrap_or_default();
    let rest = if pairs > 0 && pairs_tried == pairs { "; further seeds try them again" } else { "" };
    format!("{pairs_tried} of {pairs} pairs near the failure tried, in {}{rest}", count(hunt.count, "seed"))
}

/// Decides whether a hunt has reached the code of the failure, and has tried all its pairs.
fn weigh_places(stored: &Stored, findings: &Findings, replayed: &mut Replayed) -> Ruling {
    let nearby = findings.hunted.as_ref().map(|(_, nearby)| nearby.clone()).unwrap_or_default();
    if let Some(place) = nearby.unreached.first() {
        return cannot_tell([format!("no run has reached `{place}` again"), effort(findings)]);
    }

    let least = stored.ready.kind().replay.seeds_min;
    if nearby.pairs_tried == nearby.pairs && nearby.is_long_enough {
        return (Answer::Fixed, "no longer fails", vec![effort(findings)]);
    }
    let budget = *replayed.budget.insert(if findings.seeds < least { least } else { findings.seeds * 2 });
    let lack = match nearby.pairs - nearby.pairs_tried {
        0 => format!("a fix needs at least {}", count(least, "seed")),
        untried => format!("{} near the failure got no try", count(untried as u64, "pair")),
    };
    cannot_tell([lack, effort(findings), format!("`--search {budget}` may decide")])
}

/// Decides whether the seeds that have passed are enough.
fn weigh_seeds(stored: &Stored, findings: &Findings, replayed: &mut Replayed) -> Ruling {
    let basis = match stored.control {
        Some(control) => format!("the broken program failed in {}", control.rate),
        None => "the file has no control".to_owned(),
    };
    let passed = format!("{}; {} could have shown it; {basis}", effort(findings), count(findings.tested, "other seed"));

    match stored.seeds_needed() {
        None => cannot_tell([passed, "with that program, `replay --update --search SEEDS` measures more".to_owned()]),
        Some(needed) if findings.tested >= needed => (Answer::Fixed, "no longer fails", vec![passed]),
        Some(needed) => {
            let budget = *replayed.budget.insert(findings.seeds_for(needed));
            cannot_tell([passed, format!("`--search {budget}` would decide")])
        }
    }
}

/// Returns what a hunt has tried, or the strikes with which it has failed.
fn evidence_of(findings: &Findings) -> (Vec<String>, Value) {
    let Some((PlaceCount { strikes, stalls, .. }, nearby)) = &findings.hunted else { return Default::default() };
    let Nearby { unreached, places, pairs, pairs_tried, .. } = nearby;
    let json = json!({
        "places": places, "unreached": unreached, "pairs": pairs, "pairs_tried": pairs_tried, "strikes": strikes,
        "stalls": stalls,
    });
    if let Some(found) = &findings.failure {
        return (found.strikes.iter().map(|strike| format!("strike   {strike}")).collect(), json);
    }

    // An interrupted search may only have had no time for them.
    let missing = if interrupt::is_set() { Vec::new() } else { list("missing", unreached) };
    let near = match places.len() as u64 {
        0 => "no fault near the failure".to_owned(),
        places => {
            format!("{pairs_tried} of the {pairs} faults that fit the {} near the failure", count(places, "place"))
        }
    };
    let tried = [
        format!("tried    {near}; the search had {} in all", count(*strikes, "strike")),
        format!("threads  were stalled {}, which makes races likelier, but excludes none", count(*stalls, "time")),
    ];
    ([missing, tried.into()].concat(), json)
}

fn list(label: &str, places: &[String]) -> Vec<String> {
    let further =
        places.len().checked_sub(PLACES_SHOWN + 1).map(|more| format!("and {} more, which --json lists", more + 1));
    let labels = [label].into_iter().chain(std::iter::repeat(""));
    let lines = places.iter().take(PLACES_SHOWN).cloned().chain(further);
    labels.zip(lines).map(|(label, line)| format!("{label:<8} {line}")).collect()
}

/// Says which run has failed, unless it is the stored one.
fn in_run(found: &Found, stored: &Stored) -> String {
    if found.seed == stored.seed { String::new() } else { format!("seed {} shows it now", found.seed) }
}

/// Returns the command for a run whose scenario is not the stored one.
fn repeat(scenario: &Scenario, found: &Found) -> Option<String> {
    let (stored, variant) = (scenario.file.to_json().ok()?, found.variant.as_ref()?.to_json().ok()?);
    let keys = |old: &Value, new: &Value| {
        BTreeSet::from_iter([old, new].into_iter().filter_map(Value::as_object).flat_map(|it| it.keys().cloned()))
    };

    // `config` is large, and hardly changes.
    let mut changes = Vec::from_iter(keys(&stored, &variant).into_iter().filter(|key| key != "config"));
    changes.extend(keys(&stored["config"], &variant["config"]).iter().map(|key| format!("config.{key}")));
    let option = |path: &String| {
        let [old, new] = [&stored, &variant].map(|file| path.split('.').fold(file, |value: &Value, key| &value[key]));
        (old != new).then(|| format!(" --set {}", quoted(&format!("{path}={new}"))))
    };
    let options = String::from_iter(changes.iter().filter_map(option));
    Some(command_on("run", scenario, &format!(" --seed {}{options}", found.seed)))
}

fn effort(findings: &Findings) -> String {
    format!("no failure in {}", count(findings.runs, "run"))
}
