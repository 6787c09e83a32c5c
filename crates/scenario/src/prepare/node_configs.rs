//! Finds and checks all configurations that nodes can have: from `node_config`, and after restarts.

use crate::file::scenario_file::ScenarioFile;
use crate::load::resolve::members::changes_members;
use crate::load::scenario::Scenario;
use crate::protocol::erased::Configured;
use crate::protocol::mixed_cluster::{Mixed, merge, rules_of};
use crate::text::problem::Problem;
use crate::text::sections::section_with;
use serde_json::{Map, Value};
use splitbrain_engine::erased::Variants;
use splitbrain_engine::faults::declared::{Fault, Kind, RestartDisk};
use splitbrain_engine::run::schedule::{self, Line, ScheduleStep};

type Keys = Map<String, Value>;

/// The maximum number of different configurations in a run.
const VARIANTS_MAX: usize = 256;

/// The configurations so far. The first one is the scenario's `config`.
struct Found<'f> {
    scenario: &'f Scenario,
    configs: Vec<Box<dyn Configured>>,
    /// Each configuration as it is written, and with all defaults.
    values: Vec<(Keys, Value)>,
    problems: &'f mut Vec<Problem>,
    /// The path of the administrator's sets, if nodes may differ in them.
    wishes: Option<String>,
}

/// Adds the variants that the scenario declares to its configuration. Returns `None` if one is invalid.
pub(crate) fn with_variants(
    common: Box<dyn Configured>,
    scenario: &Scenario,
    problems: &mut Vec<Problem>,
) -> Option<Box<dyn Configured>> {
    if let Err((key, why)) = check_programs(&*common, scenario) {
        problems.push(Problem::at(format!("config.{key}"), why));
        return None;
    }

    let file = &scenario.file;
    let has_changes = file.faults.iter().any(changes_members);
    let may_want_members = file.schedule.is_some() || has_changes;
    let administrator = may_want_members.then(|| common.harness(file.nodes).administrator).flatten();
    let changes = changes(file, administrator);
    let is_wipe = |fault: &Fault| matches!(&fault.kind, Kind::Crash(crash) if crash.disk == RestartDisk::Empty);
    let has_new_disks = file.faults.iter().any(is_wipe) || !file.failures.is_empty();
    let has_new_disks = has_new_disks && common.harness(file.nodes).on_new_disk.is_some();
    let derives = administrator.is_some() && has_changes || has_new_disks;
    let derive = derives.then(|| (common.protocol().derive_config, file.nodes));
    if changes.is_empty() && file.node_config.is_empty() && derive.is_none() {
        return Some(common);
    }
    let values = vec![(file.config.clone(), common.to_json().ok()?)];
    let mut found = Found { scenario, configs: vec![common], values, problems, wishes: None };

    let mut variants = Variants { derive, ..Variants::default() };
    for (node, change) in &file.node_config {
        let key = format!("node_config.{node}");
        if node.index() >= file.nodes as usize {
            found.problems.push(Problem::at(key, format!("unknown node {node}, expected n1 to n{}", file.nodes)));
            return None;
        }
        variants.first.insert(*node, found.changed(0, change, &key)?);
    }

    // Unlike `node_config`, a fault tells the checks about other wishes of the administrator.
    found.wishes = administrator.map(|key| format!("{key}.sets"));

    // Faults choose their nodes during the run, so any change can follow any other.
    while variants.after.len() < found.configs.len() {
        let before = variants.after.len();
        variants
            .after
            .push(changes.iter().map(|(key, change)| found.changed(before, change, key)).collect::<Option<_>>()?);
    }
    variants.changes = changes.into_iter().map(|(_, change)| Value::Object(change).to_string()).collect();
    Some(Box::new(Mixed::new(found.configs, variants)))
}

/// Checks that this host has the programs of a valid configuration. Returns the key of a missing one, and the reason.
fn check_programs(config: &dyn Configured, scenario: &Scenario) -> Result<(), (&'static str, String)> {
    if !scenario.needs_programs || !config.protocol().kind().needs_programs {
        return Ok(());
    }
    config.harness(scenario.file.nodes).abilities.missing_programs.into_iter().next().map_or(Ok(()), Err)
}

/// Returns the changes that faults make, each with its key in the scenario.
fn changes(file: &ScenarioFile, administrator: Option<&str>) -> Vec<(String, Keys)> {
    let mut changes = Vec::new();
    for (place, fault) in file.faults.iter().enumerate() {
        let change = fault.change_of_config(administrator);
        let key = if matches!(fault.kind, Kind::Crash(_)) { "crash.config" } else { fault.kind.word() };
        if !change.is_empty() {
            changes.push((format!("faults[{place}].{key}"), change));
        }
    }
    for (place, line) in file.schedule.iter().flatten().enumerate().filter(|(_, line)| line.contains("configure")) {
        if let Ok(Line { what: ScheduleStep::Configure(_, text), .. }) =
            schedule::parse_with(line, file.nodes, |_| Ok(()))
        {
            changes.extend(serde_json::from_str(&text).ok().map(|change| (format!("schedule[{place}]"), change)));
        }
    }
    changes
}

impl Found<'_> {
    /// Returns the number of the configuration that follows from a change. `key` is its place in the scenario.
    fn changed(&mut self, before: usize, change: &Keys, key: &str) -> Option<usize> {
        let mut written = self.values[before].0.clone();
        merge(&mut written, change);

        let (known, protocol) = (self.problems.len(), self.configs[0].protocol());
        let read = &|written: &_| protocol.read_config(written);
        let config = section_with(key, Value::Object(written.clone()), self.problems, read);
        let config = config.filter(|_| self.problems.len() == known)?;
        let resolved = config.to_json().ok()?;
        if let Some(same) = self.values.iter().position(|(_, other)| *other == resolved) {
            return Some(same);
        }

        if let Err((inner, mut why)) = self.check(&*config, &resolved) {
            if before > 0 {
                why += "; this change can meet those of `node_config` and of other restarts, in any order";
            }
            self.problems.push(Problem::at(format!("{key}.{inner}").trim_end_matches('.'), why));
            return None;
        }
        self.configs.push(config);
        self.values.push((written, resolved));
        Some(self.configs.len() - 1)
    }

    /// Returns the wrong key of a new configuration, and the reason.
    fn check(&self, config: &dyn Configured, resolved: &Value) -> Result<(), (String, String)> {
        if self.configs.len() == VARIANTS_MAX {
            return Err((
                String::new(),
                format!("the nodes can have more than {VARIANTS_MAX} different configurations"),
            ));
        }
        let (common, nodes) = (&*self.configs[0], self.scenario.file.nodes);
        let mut differing = differences(&self.values[0].1, resolved, "");
        differing.retain(|key| Some(key) != self.wishes.as_ref());
        let only_key = if let [only] = &differing[..] { only.clone() } else { String::new() };
        match common.protocol().node_options {
            Some(allowed) => {
                let covers = |option: &&str, key: &str| format!("{key}.").starts_with(&format!("{option}."));
                if let Some(key) = differing.iter().find(|key| !allowed.iter().any(|option| covers(option, key))) {
                    let why = format!("all nodes must agree on it; they may differ in `{}`", allowed.join("`, `"));
                    return Err((key.clone(), why));
                }
            }
            None if config.check_config(nodes).is_err() => {}
            None if rules_of(config) != rules_of(common) || config.needs(nodes) != common.needs(nodes) => {
                return Err((
                    only_key,
                    "all nodes must agree on it, because the checks or the quorums depend on it".to_owned(),
                ));
            }
            None => {}
        }
        let checked = config.check_config(nodes).and_then(|()| check_programs(config, self.scenario));
        checked.map_err(|(key, why)| (key.to_owned(), why))?;

        // The engine takes from the common configuration which nodes a fault affects.
        let (own, shared) = (config.harness(nodes), common.harness(nodes));
        if own.with_monotonic_clocks != shared.with_monotonic_clocks
            || own.ignoring_slow_disks != shared.ignoring_slow_disks
        {
            return Err((
                only_key,
                "all nodes must agree on it, because it decides which faults they notice".to_owned(),
            ));
        }
        Ok(())
    }
}

/// Returns the paths of the values that differ.
fn differences(one: &Value, other: &Value, path: &str) -> Vec<String> {
    let (Value::Object(ours), Value::Object(theirs)) = (one, other) else {
        return if one == other { Vec::new() } else { vec![path.trim_start_matches('.').to_owned()] };
    };
    let keys = ours.keys().chain(theirs.keys().filter(|key| !ours.contains_key(*key)));
    keys.flat_map(|key| differences(&one[key], &other[key], &format!("{path}.{key}"))).collect()
}
