//! Reports a hunt as text and JSON.

use crate::text::machines;
use crate::text::run::{command as run_command, command_on, drawn};
use crate::text::table::{columns, count, number};
use crate::text::vocabulary::{Vocabulary, listed};
use crate::text::{properties, schedule};
use serde_json::{Value, json};
use splitbrain_core::node::SortedSet;
use splitbrain_core::text::sheet::Sheet;
use splitbrain_explain::examined::Examined;
use splitbrain_registry::Entry;
use splitbrain_scenario::{Judgement, Record, Scenario, SeedRange, Subject, VerdictKind};
use splitbrain_search::hunt::{Candidate, Covered, FailureKind, Found, Hunt, PlaceCount, Totals, waivers};
use splitbrain_search::shrink::Reason;

/// Returns the command that repeats a hunt.
pub fn command(scenario: &Scenario, seeds: SeedRange, all: bool) -> String {
    // A hunt always draws variants, so it needs no option for that.
    let mut fixed = scenario.clone();
    fixed.drawn = None;
    let option = if all { " --all" } else { "" };
    command_on("hunt", &fixed, &format!(" --seeds {seeds}{option}"))
}

/// Returns the verdict on a hunt. If the scenario expects a violation, finding one is a success.
pub fn verdict(scenario: &Scenario, hunt: &Hunt) -> VerdictKind {
    let expect = &scenario.file.expect;
    let expected = |found: &Found| match (&expect.violates, &expect.stalls) {
        (Some(name), _) => *name == found.reason.check,
        (None, Some(_)) => found.reason.is_stall(),
        (None, None) => false,
    };
    let counting = Vec::from_iter((0..hunt.found.len()).filter(|index| !hunt.is_allowed(*index)));
    let mut record = Record::default();
    let mut add = |subject, name, kind| _ = record.add(subject, name, Judgement::giving(kind), []);

    if let Some(found) = counting.iter().map(|index| &hunt.found[*index]).find(|found| !expected(found)) {
        let kind = match &found.reason {
            reason if reason.is_stall() => VerdictKind::Stalled,
            reason if *reason == Reason::nondeterminism() => VerdictKind::Nondeterministic,
            _ => VerdictKind::Violated,
        };
        add(Subject::Run, "seeds", kind);
    }
    if counting.is_empty() && hunt.is_interrupted || undecided_seeds(hunt) > 0 {
        add(Subject::Run, "end", VerdictKind::Undecided);
    }
    // The remaining seeds of an interrupted hunt may show the failure.
    if hunt.found.is_empty() && expect.expects_failure() && !hunt.is_interrupted {
        add(Subject::Limit, "violates", VerdictKind::Unmet);
    }
    if idle_bug(hunt).is_some() {
        add(Subject::Bug, "bugs", VerdictKind::Vacuous);
    }
    if counting.is_empty() && !hunt.missing().is_empty() {
        add(Subject::Check, "all", VerdictKind::Vacuous);
    }
    record.kind()
}

/// Formats the report: the answer, each failure, and what the hunt has left out. `examined` is in the order of the
/// findings. The one at the index `shrunk` gets fewer commands, because those for its smallest form follow. `verbose`
/// adds the set-up, and what each plan has shown.
pub fn text(
    entry: &Entry,
    scenario: &Scenario,
    candidates: &[Candidate],
    (hunt, examined): (&Hunt, &[Examined]),
    (all, verbose): (bool, bool),
    shrunk: Option<usize>,
) -> String {
    let verdict = verdict(scenario, hunt);
    let has_untested = !hunt.untested(entry, scenario).is_empty();
    let mut sheet = Sheet::answering(verdict, &answer(scenario, hunt, has_untested), verbose);
    if is_complete(hunt) {
        let answered = usize::from(verdict == VerdictKind::Vacuous && idle_bug(hunt).is_none());
        sheet.add("missing", hunt.missing().into_iter().skip(if verbose { 0 } else { answered }));
        sheet.block(hunt.limits_of_pass(entry, scenario, candidates));
    }
    effort(&mut sheet, entry, scenario, hunt);
    sheet.block(properties::table(&hunt.sometimes, true));

    for index in 0..hunt.found.len() {
        sheet.gap();
        sheet.block(failure(candidates, hunt, index, examined.get(index), verbose));
        sheet.block(commands(hunt, index, shrunk == Some(index)));
    }
    // An interrupt also ends runs without a result.
    if let Some(undecided) = hunt.undecided.as_ref().filter(|_| !hunt.is_interrupted) {
        sheet.gap();
        sheet.block([
            format!("undecided: {}", count(undecided_seeds(hunt), "seed")),
            Sheet::item("seen", &undecided.why),
            Sheet::item("repeat", run_command("run", undecided.drawn.scenario(), undecided.seed)),
        ]);
    }
    // After the first failure, most plans and places have hardly been tried.
    if verbose && (all || hunt.found.is_empty() || is_complete(hunt)) {
        sheet.gap();
        sheet.block(never_hit(&hunt.never_hit));
        sheet.gap();
        sheet.block(plans(candidates, hunt));
    }
    sheet.text()
}

/// Says what the hunt has found, or what limits its pass.
fn answer(scenario: &Scenario, hunt: &Hunt, has_untested: bool) -> String {
    let seeds = count(hunt.count, "seed");
    let counting = Vec::from_iter((0..hunt.found.len()).filter(|index| !hunt.is_allowed(*index)));
    let none = match hunt.found.len() {
        0 => format!("The hunt found no failure in {seeds}"),
        known => format!("The hunt found only {} in {seeds}", count(known as u64, "known failure")),
    };
    match (verdict(scenario, hunt), &counting[..]) {
        (verdict, [only]) => {
            let Found { reason, seed, .. } = &hunt.found[*only];
            let expected = if verdict == VerdictKind::Pass { "As expected, seed" } else { "Seed" };
            format!("{expected} {seed} {}", schedule::failure(reason, &evidence(&hunt.found[*only])))
        }
        (_, [_, _, ..]) => {
            let checks = SortedSet::from_iter(counting.iter().map(|index| &hunt.found[*index].reason.check));
            format!("The hunt found {} different failures in {seeds}: {}", counting.len(), listed(checks))
        }
        _ if hunt.is_interrupted => format!("{none}, but it was interrupted before its last seed"),
        (VerdictKind::Unmet, []) => format!("{none}, although the scenario expects one"),
        (VerdictKind::Undecided, []) => format!("{none}, but {} had no verdict", number(undecided_seeds(hunt))),
        (VerdictKind::Vacuous, []) => {
            let why = idle_bug(hunt).or_else(|| hunt.missing().into_iter().next());
            format!("{none}, but that proves nothing: {}", why.unwrap_or_default())
        }
        _ if hunt.is_out_of_time => format!("{none}, and then its time was over: --time gives it more"),
        _ if has_untested => format!("{none}, but it has not tested everything"),
        _ => none,
    }
}

fn idle_bug(hunt: &Hunt) -> Option<String> {
    hunt.bugs.iter().find(|(_, seeds)| *seeds == 0).map(|(bug, _)| format!("the planted bug {bug} never took effect"))
}

fn undecided_seeds(hunt: &Hunt) -> u64 {
    hunt.tallies.iter().map(|tally| tally.undecided).sum()
}

fn evidence(found: &Found) -> String {
    Vocabulary::of(&found.drawn.harness()).spell(&found.evidence)
}

/// Adds what the hunt has done. A failure needs little of that.
fn effort(sheet: &mut Sheet, entry: &Entry, scenario: &Scenario, hunt: &Hunt) {
    let plans = count(hunt.tallies.iter().filter(|tally| tally.seeds > 0).count() as u64, "plan");
    sheet.detail("scenario", [format!("{}: {}", scenario.id, scenario.file.about)]);
    sheet.detail("protocol", [format!("{} ({}), a different variant for each seed", entry.name, entry.family.name)]);
    sheet.detail("seeds", [format!("{} ran, with {plans}", number(hunt.count))]);
    sheet.detail("", hunt.is_out_of_time.then(|| "then the time was over: --time gives it more".to_owned()));
    sheet.detail("", hunt.is_interrupted.then(|| "the hunt was interrupted before its last seed".to_owned()));
    if let allowed @ 1.. = (0..hunt.found.len()).filter(|index| hunt.is_allowed(*index)).count() {
        sheet.detail("allowed", [format!("{}, which the last lines name", count(allowed as u64, "known failure"))]);
    }
    if sheet.is_verbose || is_complete(hunt) {
        hunt.places.into_iter().for_each(|places| coverage(sheet, places));
        sheet.add(
            "bugs",
            hunt.bugs.iter().map(|(bug, seeds)| format!("{bug} took effect in {}", count(*seeds, "seed"))),
        );
    }
    sheet.add("in all", hunt.covered.as_ref().map(all_hunts));
    hunt.cold_starts.iter().for_each(|sentence| sheet.detail("slow", [sentence.clone()]));
    for check in &hunt.skipped_checks {
        sheet.add(
            "excepted",
            [format!("`{check}` in later runs, because it has failed often and could hide other failures")],
        );
    }
}

/// Returns a line about each file of a failure.
pub fn files(hunt: &Hunt) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for line in hunt.filed.iter().flatten().map(ToString::to_string) {
        lines.extend((!lines.contains(&line)).then_some(line));
    }
    lines
}

/// Returns whether neither a failure nor an interrupt stands in the way of a pass.
fn is_complete(hunt: &Hunt) -> bool {
    !hunt.is_interrupted && (0..hunt.found.len()).all(|index| hunt.is_allowed(index))
}

fn explanation_of(index: usize, hunt: &Hunt) -> Option<usize> {
    FailureKind::explanation_of(index, &Vec::from_iter(hunt.found.iter().map(Found::kind)))
}

fn coverage(
    sheet: &mut Sheet,
    PlaceCount { seen, hit, strikes, stalls, pairs, pairs_tried, crash_states, .. }: PlaceCount,
) {
    let tried = pairs_tried.map(|tried| format!("{tried} of {pairs} pairs of a place and a fault tried"));
    sheet.add("places", [format!("{seen} seen, {hit} hit by {}", count(strikes, "strike"))].into_iter().chain(tried));
    sheet.add(
        "threads",
        [format!("were stalled {}, which makes races likelier, but excludes none", count(stalls, "time"))],
    );
    if crash_states > 0 {
        sheet.detail(
            "restarts",
            [format!("from {}, to see whether one node starts", count(crash_states, "crash state"))],
        );
    }
}

fn all_hunts(covered: &Covered) -> String {
    let Totals { places, pairs, pairs_tried } = covered.totals();
    let tried = format!("; {pairs_tried} of {pairs} pairs tried, at {}", count(places as u64, "place"));
    let (hunts, seeds) = (count(covered.hunts.into(), "hunt"), count(covered.seeds, "seed"));
    format!("{hunts} with {seeds}{}", if places > 0 { &tried } else { "" })
}

fn never_hit(places: &[String]) -> Vec<String> {
    const SHOWN: usize = 8;

    let mut lines = Vec::from_iter(places.iter().take(SHOWN).map(|place| format!("  {place}")));
    lines.extend((places.len() > SHOWN).then(|| format!("  and {} more, which --json lists", places.len() - SHOWN)));
    if !lines.is_empty() {
        lines.insert(0, "never hit".to_owned());
    }
    lines
}

/// Returns the content of [`text`] as JSON.
pub fn json(
    entry: &Entry,
    scenario: &Scenario,
    candidates: &[Candidate],
    (hunt, examined): (&Hunt, &[Examined]),
) -> Value {
    let failure = |(index, (found, strikes)): (usize, (&Found, &Vec<String>))| {
        let plans = found.by_plan.iter().zip(candidates).filter(|(seeds, _)| **seeds > 0);
        let mut failure = json!({
            "check": found.reason.check,
            "evidence": found.evidence,
            "seed": found.seed,
            "after": found.after,
            "failpoints": strikes,
            "plans": plans.map(|(seeds, candidate)| (candidate.plan.clone(), *seeds)).collect::<Value>(),
            "repeat": run_command("run", found.drawn.scenario(), found.seed),
        });
        found.cause.iter().for_each(|cause| failure["cause"] = json!(cause));
        if let Some(Some(filed)) = hunt.filed.get(index) {
            (failure["state"], failure["file"]) = (json!(filed.standing), json!(filed.path.to_string_lossy()));
            (failure["allowed"], failure["remark"]) = (json!(filed.is_allowed), json!(filed.remark));
        }
        explanation_of(index, hunt).iter().for_each(|other| failure["compare"] = json!(other));
        examined.get(index).iter().for_each(|examined| machines::add_to(&mut failure, examined));
        failure
    };
    let plans = candidates.iter().zip(&hunt.tallies).map(|(Candidate { plan, .. }, tally)| {
        let (seeds, new, failed, undecided) = (tally.seeds, tally.new, tally.failed, tally.undecided);
        json!({ "plan": plan, "seeds": seeds, "new_situations": new, "failed": failed, "undecided": undecided })
    });
    let undecided = hunt.undecided.as_ref().filter(|_| !hunt.is_interrupted).map(|undecided| {
        json!({ "why": undecided.why, "repeat": run_command("run", undecided.drawn.scenario(), undecided.seed) })
    });
    let is_complete = is_complete(hunt);
    let mut report = json!({
        "scenario": scenario.id,
        "protocol": entry.name,
        "verdict": verdict(scenario, hunt),
        "seeds": hunt.count,
        "interrupted": hunt.is_interrupted,
        "out_of_time": hunt.is_out_of_time,
        "places": hunt.places,
        "bugs": hunt.bugs.iter().map(|(bug, seeds)| (bug.to_string(), *seeds)).collect::<Value>(),
        "failures": hunt.found.iter().zip(&hunt.strikes).enumerate().map(failure).collect::<Value>(),
        "undecided": undecided,
        "missing": if is_complete { hunt.missing() } else { Vec::new() },
        "untested": if is_complete { hunt.untested(entry, scenario) } else { Vec::new() },
        "waived": waivers(candidates),
        "plans": plans.collect::<Value>(),
    });
    if is_complete && !hunt.extent(candidates).is_empty() {
        report["exercised"] = json!(hunt.review.exercised);
        report["explored"] = hunt.explored.values().cloned().collect();
    }
    if hunt.places.is_some() {
        report["never_hit"] = json!(hunt.never_hit);
    }
    if let Some(covered) = &hunt.covered {
        report["in_all"] = json!(covered.totals());
        (report["in_all"]["hunts"], report["in_all"]["seeds"]) = (json!(covered.hunts), json!(covered.seeds));
    }
    properties::added_to(report, &hunt.sometimes)
}

fn failure(
    candidates: &[Candidate],
    hunt: &Hunt,
    index: usize,
    examined: Option<&Examined>,
    verbose: bool,
) -> Vec<String> {
    let (found, strikes) = (&hunt.found[index], &hunt.strikes[index]);
    let check = &found.reason.check;
    let what = if found.reason.is_stall() { check.clone() } else { format!("violated {check}") };
    let seeds: u64 = found.by_plan.iter().sum();
    let by_plan = found.by_plan.iter().zip(candidates).filter(|(seeds, _)| **seeds > 0);
    let plans: Vec<String> = match seeds {
        1 => by_plan.map(|(_, candidate)| candidate.plan.clone()).collect(),
        _ => by_plan.map(|(seeds, candidate)| format!("{} ({seeds})", candidate.plan)).collect(),
    };
    let scenario = found.drawn.scenario();
    let mut lines = vec![format!("{what}: {}", count(seeds, "seed"))];
    let is_in_answer = hunt.found.len() == 1 && !hunt.is_allowed(index);
    lines.extend((verbose || !is_in_answer).then(|| Sheet::item("seen", evidence(found))));
    lines.extend(strikes.iter().map(|strike| Sheet::item("strike", strike)));
    lines.extend(found.cause.iter().map(|cause| Sheet::item("cause", cause)));
    for (place, line) in examined.into_iter().flat_map(machines::stack).enumerate() {
        lines.push(Sheet::item(if place == 0 { "stack" } else { "" }, line));
    }
    lines.extend(examined.into_iter().flat_map(machines::losses).map(|loss| Sheet::item("disk", loss)));
    lines.extend(examined.and_then(machines::file_systems).map(|models| Sheet::item("models", models)));
    if !verbose {
        return lines;
    }
    let (after, plans) = (count(found.after, "seed"), plans.join(", "));
    match seeds {
        1 => lines.push(Sheet::item("after", format!("{after}, with the plan {plans}"))),
        _ => lines.extend([Sheet::item("after", after), Sheet::item("plans", plans)]),
    }
    lines.extend(drawn(scenario).map(|drawn| Sheet::item("drawn", drawn)));
    lines
}

fn commands(hunt: &Hunt, index: usize, will_shrink: bool) -> Vec<String> {
    let found = &hunt.found[index];
    let command = |verb| run_command(verb, found.drawn.scenario(), found.seed);
    let repeat = Sheet::item("repeat", command("run"));
    let mut lines = match will_shrink {
        false => vec![repeat, Sheet::item("trace", format!("{} --why", command("trace")))],
        // Shrinking servers takes minutes, for which the user may not wait.
        true if found.drawn.kind().shrinks_by_time => vec![repeat],
        true => vec![Sheet::item("seed", found.seed)],
    };
    if let Some(Some(filed)) = hunt.filed.get(index).filter(|_| hunt.found.len() > 1) {
        lines.push(Sheet::item("file", filed.path.display()));
    }
    if let Some(Found { reason, after, .. }) = explanation_of(index, hunt).map(|other| &hunt.found[other]) {
        lines.push(Sheet::item(
            "compare",
            format!("`{}` after {} may be the same bug", reason.check, count(*after, "seed")),
        ));
    }
    lines
}

/// Servers get to few of their plans in a short hunt.
fn is_listed(candidates: &[Candidate], hunt: &Hunt, plan: usize) -> bool {
    hunt.tallies[plan].seeds > 0 || !candidates[plan].swarm.plain().kind().has_places
}

/// Lists the plans, with the one that reached the most new situations first.
fn plans(candidates: &[Candidate], hunt: &Hunt) -> Vec<String> {
    let mut order: Vec<usize> = (0..candidates.len()).filter(|plan| is_listed(candidates, hunt, *plan)).collect();
    order.sort_by_key(|place| std::cmp::Reverse((hunt.tallies[*place].failed, hunt.tallies[*place].new)));
    let head = ["plan", "seeds", "new situations", "failed", "undecided"].map(str::to_owned).to_vec();
    let row = |place: usize| {
        let tally = &hunt.tallies[place];
        let numbers = [tally.seeds, tally.new, tally.failed, tally.undecided].map(number);
        [candidates[place].plan.clone()].into_iter().chain(numbers).collect()
    };
    columns(&[head].into_iter().chain(order.into_iter().map(row)).collect::<Vec<_>>())
}
