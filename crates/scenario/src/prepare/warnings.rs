//! Finds the options that a scenario sets although its configuration does not use them.

use crate::load::aliases::full_path;
use crate::load::resolve::repairs;
use crate::load::scenario::Scenario;
use crate::prepare::prepared::Prepared;
use serde_json::Value;
use splitbrain_core::node::{Harness, Nanos};
use splitbrain_engine::config::WorkloadConfig;
use splitbrain_engine::faults::declared::{Kind, Unsynced};

/// Further remarks would repeat these.
const REMARKS_MAX: usize = 5;

impl Prepared {
    /// Returns a warning for each unused option with a value other than its default. A resolved scenario contains all
    /// defaults, and must not cause warnings.
    pub(crate) fn unused_options(&self) -> Vec<String> {
        let written = Value::Object(self.scenario.file.config.clone());
        let resolved = self.config.to_json().ok();

        let mut warnings = Vec::new();
        for (key, why) in self.config.unused_options() {
            for (place, keys) in self.scenario.file.changes_of_config() {
                if without(&Value::Object(keys.clone()), key).is_some() {
                    warnings.push(self.without_effect(&format!("{place}.{key}"), why));
                }
            }

            let Some(without) = without(&written, key) else { continue };
            let by_default = self.protocol().read_config(&without).ok().and_then(|config| config.to_json().ok());
            if by_default != resolved {
                warnings.push(self.without_effect(&format!("config.{key}"), why));
            }
        }

        let (file, end) = (&self.scenario.file, self.scenario.file.run.length);
        let Harness { planned, abilities, .. } = self.config.harness(file.nodes);
        warnings.extend(abilities.warnings);

        let is_written = self.scenario.drawn.is_none() && !file.is_generated();
        if let Some((key, _)) = planned.filter(|(_, time)| *time >= end && file.schedule.is_none()) {
            warnings.push(self.without_effect(&format!("config.{key}"), &format!("`run.for` is only {end}")));
        }
        if file.workload.rate.is_some() && file.workload.think.max > Nanos::ZERO {
            warnings.push(self.without_effect("workload.think", "`workload.rate` says when requests arrive"));
        }
        if is_written && file.workload.quiet.is_some() && !file.workload.has_pauses() {
            warnings.push(self.without_effect("workload.quiet", "these clients do not choose when they begin"));
        }
        if is_written && self.has_idle_clients() {
            warnings.push(self.without_effect("workload.clients", "`workload.rate` replaces the clients"));
        }
        if is_written && self.protocol().kind().has_files {
            warnings.extend(self.unused_fates(abilities.keeps_all_writes));
        }
        warnings
    }

    /// Says which reading runs, for the faults that have two.
    pub(crate) fn remarks(&self) -> Vec<String> {
        let Scenario { file, remarks, is_variant, .. } = &self.declared;
        let of_repairs = (!is_variant && !file.is_generated()).then(|| repairs::remarks(&self.declared, &self.network));
        let all = remarks.iter().cloned().chain(of_repairs.into_iter().flatten()).take(REMARKS_MAX);
        all.map(|remark| self.about_key(&remark.key, &remark.message)).collect()
    }

    /// Finds the crashes that ask for a state which the files of programs do not get.
    fn unused_fates(&self, keeps_all_writes: bool) -> impl Iterator<Item = String> {
        self.declared.file.faults.iter().enumerate().filter_map(move |(place, fault)| {
            let Kind::Crash(crash) = &fault.kind else { return None };
            let key = format!("faults[{place}].crash");

            // Files are not a log of records, of which a crash could keep the first ones or tear the last.
            let is_about_records = matches!(crash.unsynced, Unsynced::Partly | Unsynced::Torn);
            if keeps_all_writes && (is_about_records || crash.choice.is_some()) {
                return Some(self.about_key(&key, "loses no write of a native program without `config.page_cache`"));
            }

            let what = "acts like `any` on the files of a program: they keep a random part of their unsynced changes";
            is_about_records.then(|| self.about_key(&format!("{key}.unsynced"), what))
        })
    }

    /// A chart or an override can give any scenario a rate, and then means to replace its clients.
    fn has_idle_clients(&self) -> bool {
        let Scenario { file, overrides, .. } = &self.scenario;
        let sets = |key| {
            overrides.iter().filter_map(|change| change.split_once('=')).any(|(path, _)| full_path(path.trim()) == key)
        };
        let is_meant = sets("workload.clients")
            || (self.scenario.has_key("workload.rate") && self.scenario.states("workload.clients"));

        let are_local = self.config.harness(file.nodes).has_local_clients;
        let are_told_apart = are_local || file.workload.tells_clients_apart(&file.faults);
        let is_changed = file.workload.clients != WorkloadConfig::default().clients;
        file.workload.rate.is_some() && is_meant && is_changed && !are_told_apart
    }

    fn without_effect(&self, key: &str, why: &str) -> String {
        self.about_key(key, &format!("has no effect, because {why}"))
    }

    fn about_key(&self, key: &str, what: &str) -> String {
        let place = self.scenario.place_of(key).map_or(String::new(), |(line, column)| format!(":{line}:{column}"));
        format!("{}{place}: `{key}` {what}", self.scenario.origin)
    }
}

/// Returns a configuration without the value at a path with dots, or `None` if it has no such value.
fn without(config: &Value, path: &str) -> Option<Value> {
    let mut config = config.clone();
    let mut keys: Vec<&str> = path.split('.').collect();
    let last = keys.pop()?;

    let mut parent = &mut config;
    for key in keys {
        parent = parent.get_mut(key)?;
    }
    parent.as_object_mut()?.remove(last)?;
    Some(config)
}
