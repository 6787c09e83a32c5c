//! Checks the names in a scenario against the protocol and its family: invariants, facts, operations, faults and
//! planted bugs.

use crate::file::expect::{Expect, STRICTER};
use crate::file::scenario_file::ScenarioFile;
use crate::load::scenario::Scenario;
use crate::protocol::erased::{Configured, ProtocolType};
use crate::protocol::node_kind::NodeKind;
use crate::text::problem::Problem;
use serde_json::{Map, Value};
use splitbrain_core::node::{Harness, Nanos, PlantedBug};
use splitbrain_core::spec::family::{FactShape, Invariant};
use splitbrain_core::spec::pattern::Pattern;
use splitbrain_core::text::names::{meant, slip_of, unknown};
use splitbrain_engine::observe::checks::of_every_family;
use splitbrain_engine::observe::liveness::LIVENESS;

/// The names that a family defines for scenarios, and what it allows there.
pub(crate) struct Vocabulary {
    /// All checks, starting with those of the family.
    pub invariants: Vec<&'static str>,
    /// The checks that the family does not guarantee.
    not_guaranteed: Vec<&'static str>,
    operations: &'static [&'static str],
    has_leaders: bool,
    has_doubts: bool,
    facts: &'static [FactShape],
    /// Whether programs can name further checks during a run.
    has_own_checks: bool,
}

impl Vocabulary {
    pub fn of(protocol: &ProtocolType) -> Self {
        let mut invariants: Vec<&'static Invariant> = protocol.family.invariants.iter().collect();
        let mut not_guaranteed = Vec::new();
        for (check, guaranteed) in protocol.history_checks() {
            invariants.push(check);
            if !guaranteed {
                not_guaranteed.push(check.name);
            }
        }
        let is_own = |check: &Invariant| protocol.family.invariants.iter().any(|own| own.name == check.name);
        invariants.extend(of_every_family().filter(|check| !is_own(check)));
        Vocabulary {
            invariants: invariants.iter().map(|invariant| invariant.name).collect(),
            not_guaranteed,
            operations: protocol.family.all_operations,
            has_leaders: protocol.family.has_leaders,
            has_doubts: protocol.family.has_doubts,
            facts: protocol.family.facts,
            has_own_checks: false,
        }
    }

    /// Adds what the configuration has chosen.
    pub fn within(mut self, harness: &Harness, kind: NodeKind) -> Self {
        let properties = harness.design.iter().flat_map(|design| &design.properties);
        self.invariants.splice(..0, properties.map(|property| property.name));
        let operations = harness.abilities.operations.map_or(self.operations, |chosen| chosen.mixed);
        Vocabulary { operations, has_own_checks: kind.has_own_checks, ..self }
    }
}

/// Returns the names of the checks that do not count. A check that the family does not guarantee counts only if `holds`
/// or `violates` names it.
pub(crate) fn left_out(expect: &Expect, known: &Vocabulary) -> Vec<String> {
    let mut left_out = expect.left_out(&known.invariants);
    let stricter = STRICTER.iter().filter(|name| known.invariants.contains(name));
    let only_if_named = known.not_guaranteed.iter().chain(stricter);
    left_out.extend(only_if_named.filter(|name| !expect.names(name)).map(|name| (*name).to_owned()));
    left_out.extend(expect.except.iter().filter(|_| known.has_own_checks).cloned());
    left_out.sort_unstable();
    left_out.dedup();
    left_out
}

/// Returns the checks that do not count because the protocol does not promise to pass them with this configuration.
pub(crate) fn not_promised<'e>(
    config: &dyn Configured,
    expect: &'e Expect,
) -> impl Iterator<Item = &'static str> + use<'e> {
    config.not_guaranteed().into_iter().filter(|name| !expect.names(name))
}

/// Checks that every planted bug names an existing check or expectation that catches it.
///
/// # Errors
/// If a bug does not. The message names the first one.
pub fn check_catchers(protocol: &ProtocolType) -> Result<(), String> {
    let mut allowed = Vocabulary::of(protocol).invariants;
    allowed.extend(Expect::BREAKABLE);
    // Older protocols name the verdict `stalled` instead of the expectation `stalls`.
    match protocol.bugs.iter().find(|bug| bug.caught_by != "stalled" && !allowed.contains(&bug.caught_by)) {
        Some(bug) => {
            Err(format!("planted bug `{}`, caught_by: {}", bug.name, unknown("check", bug.caught_by, &allowed)))
        }
        None => Ok(()),
    }
}

/// Rejects limits that no run can exceed, because the run ends earlier.
pub(crate) fn check_settling(file: &ScenarioFile, (after_faults, bound): (Nanos, Nanos), found: &mut Vec<Problem>) {
    let bounds = [
        ("settles-within", file.expect.settles_within, bound, "a run stalls"),
        ("in-doubt-at-most", file.expect.in_doubt_at_most, file.run.length + after_faults + bound, "a run ends"),
    ];
    for (key, given, most, ends) in bounds {
        if let Some(given) = given.filter(|given| *given >= most && file.schedule.is_none()) {
            let why = format!("{given} cannot be exceeded, because {ends} after {most}: expected a shorter bound");
            found.push(Problem::at(format!("expect.{key}"), why));
        }
    }
}

/// Checks that the family knows all invariants, facts and operations in the scenario.
pub(crate) fn check_names(scenario: &Scenario, vocabulary: &Vocabulary, found: &mut Vec<Problem>) {
    let expect = &scenario.file.expect;
    let invariants = &vocabulary.invariants;
    let with_all: Vec<&str> = invariants.iter().copied().chain(["all"]).collect();
    for (place, name) in expect.holds.iter().enumerate() {
        known(&format!("expect.holds[{place}]"), "invariant", name, &with_all, found);
    }
    for (place, name) in expect.except.iter().enumerate() {
        let key = format!("expect.except[{place}]");
        // A name that is one slip away from one of ours is more likely a typo than the check of a program.
        let is_typo = meant(name, invariants).or(slip_of(name, invariants)).is_some();
        if !vocabulary.has_own_checks || is_typo {
            known(&key, "invariant", name, invariants, found);
        }
        if name == "no-panic" {
            found.push(Problem::at(key, "`no-panic` cannot be left out, because the run could not continue"));
        } else if name == "time-advances" {
            found.push(Problem::at(key, "`time-advances` cannot be left out, because the run could not continue"));
        }
    }
    let left_out = left_out(expect, vocabulary);
    // These two checks are always on. They count as checks of the protocol only if the scenario names them.
    let always = |name: &str| ["no-panic", "time-advances"].contains(&name) && !expect.holds.iter().any(|h| h == name);
    let is_left = invariants.iter().any(|name| !left_out.iter().any(|out| out == name) && !always(name));
    if !is_left && !expect.holds.is_empty() && found.is_empty() {
        found.push(Problem::at("expect", "`except` removes every check, so the run would prove nothing"));
    }
    if let Some(name) = &expect.violates {
        let allowed: Vec<&str> = invariants.iter().copied().chain(expect.bounds()).collect();
        if !vocabulary.has_own_checks {
            known("expect.violates", "invariant", name, &allowed, found);
        }
        if left_out.contains(name) {
            let why = format!("{name} is excluded by `holds` or `except`, so no run can violate it");
            found.push(Problem::at("expect.violates", why));
        }
    }
    check_expectations(scenario, vocabulary, found);
    let mix = &scenario.file.workload.mix;
    for name in mix.keys() {
        let key = format!("workload.mix.{name}");
        known(&key, "operation", name, vocabulary.operations, found);
    }
    if !mix.is_empty() && mix.values().all(|weight| *weight == 0) {
        found.push(Problem::at("workload.mix", "every weight is 0, so no operation could be issued"));
    }
}

/// Checks that the family and the scenario allow the expectations that are not invariants.
fn check_expectations(scenario: &Scenario, vocabulary: &Vocabulary, found: &mut Vec<Problem>) {
    let (file, expect) = (&scenario.file, &scenario.file.expect);
    for (key, patterns) in [("reaches", &expect.reaches), ("at-most", &expect.at_most)] {
        for (place, pattern) in patterns.iter().enumerate() {
            let check = if key == "at-most" { Pattern::check_limit_in } else { Pattern::check_in };
            if let Err(why) = check(pattern, vocabulary.facts, file.nodes) {
                found.push(Problem::at(format!("expect.{key}[{place}]"), why));
            }
        }
    }
    if file.schedule.is_some() {
        let why = "cannot be combined with `schedule`, in which no time passes";
        // A schedule stalls if the nodes still wait at its end. A lenient one may not get there.
        let keys = expect.about_time().into_iter().filter(|key| *key != "stalls" || file.lenient);
        found.extend(keys.map(|key| Problem::at(format!("expect.{key}"), why)));
        if expect.violates.as_ref().is_some_and(|name| LIVENESS.iter().any(|invariant| invariant.name == name)) {
            found.push(Problem::at("expect.violates", "this check is about time, and a schedule has none"));
        }
    }
    if expect.stalls.is_some() && expect.violates.is_some() {
        let why = "cannot be combined with `violates`: a run ends at the violation and does not stall";
        found.push(Problem::at("expect.stalls", why));
    }
    if !vocabulary.has_leaders {
        let given = [
            ("leader-within", expect.leader_within.is_some()),
            ("term-bumps-at-most", expect.term_bumps_at_most.is_some()),
        ];
        let given = given.iter().filter(|(_, given)| *given);
        found.extend(given.map(|(key, _)| Problem::at(format!("expect.{key}"), "this family has no leaders")));
    }
    if !vocabulary.has_doubts {
        let given = [
            ("in-doubt-at-most", expect.in_doubt_at_most.is_some()),
            ("in-doubt-at-least", expect.in_doubt_at_least.is_some()),
        ];
        let given = given.iter().filter(|(_, given)| *given);
        found.extend(
            given.map(|(key, _)| Problem::at(format!("expect.{key}"), "no node is ever in doubt in this family")),
        );
    }
    if let Some(blocks) = &expect.blocks {
        let names: Vec<&str> = file.faults.iter().filter_map(|fault| fault.name.as_deref()).collect();
        known("expect.blocks.while", "fault named", &blocks.fault, &names, found);
    }
}

fn known(key: &str, what: &str, name: &str, allowed: &[&str], found: &mut Vec<Problem>) {
    if !allowed.contains(&name) {
        found.push(Problem::of_name(key, name, unknown(what, name, allowed)));
    }
}

/// Removes unknown planted bugs from the configuration, so that each is reported once and with the nearest name. If
/// `bugs` is not a list of names, the type of the configuration rejects it later.
pub(crate) fn check_bugs(file: &mut ScenarioFile, bugs: &[PlantedBug], found: &mut Vec<Problem>) {
    let Some(Value::Array(listed)) = file.config.get_mut("bugs") else { return };
    let names: Vec<&str> = bugs.iter().map(|bug| bug.name).collect();
    let before = found.len();
    for (place, name) in listed.iter().enumerate() {
        if let Some(name) = name.as_str() {
            known(&format!("config.bugs[{place}]"), "planted bug", name, &names, found);
        }
    }
    if found.len() > before {
        listed.retain(|name| name.as_str().is_none_or(|name| names.contains(&name)));
    }
}

/// Checks that the protocol counts how often each planted bug takes effect, including bugs of nested configurations.
/// Otherwise a run could not report that a bug changed nothing.
pub(crate) fn check_counts(file: &ScenarioFile, config: &dyn Configured, found: &mut Vec<Problem>) {
    let counts = config.bugs();
    let counted = |name: &str| counts.iter().any(|count| count.bug.eq_ignore_ascii_case(name));
    for (part, listed) in lists_of_bugs(&file.config, "") {
        let mut names = listed.iter().filter_map(Value::as_str).map(|name| format!("{part}{name}"));
        if let Some(missing) = names.find(|name| !counted(name)) {
            let why = format!(
                "the protocol does not count how often `{missing}` takes effect: keep planted bugs in a `Bugs` and \
                 return its `counts` from `Protocol::bugs`"
            );
            found.push(Problem::at(format!("config.{part}bugs"), why));
        }
    }
}

/// Returns each list of planted bugs in a configuration, with the path of the part that contains it, such as `raft.`.
fn lists_of_bugs<'v>(config: &'v Map<String, Value>, path: &str) -> Vec<(String, &'v Vec<Value>)> {
    let mut lists = Vec::new();
    for (key, value) in config {
        match value {
            Value::Array(listed) if key == "bugs" => lists.push((path.to_owned(), listed)),
            Value::Object(part) => lists.extend(lists_of_bugs(part, &format!("{path}{key}."))),
            _ => {}
        }
    }
    lists
}
