//! Combines scenarios with the options of `nines`: the same load for all, and the failure rates.

use crate::Cluster;
use splitbrain_core::node::Nanos;
use splitbrain_engine::per_second::PerSecond;
use splitbrain_registry::Entry;
use splitbrain_scenario::{Scenario, ScenarioError, ScenarioFile, USUAL_DEADLINE, USUAL_RATE, full_path};

/// The failure rates of the options, as they were typed.
#[derive(Clone, Copy, Debug)]
pub struct GivenRates<'a> {
    /// The mean time between the failures of a node.
    pub mtbf: Option<&'a str>,
    /// The mean time to repair.
    pub mttr: Option<&'a str>,
    /// The annual failure rate of a disk.
    pub afr: Option<&'a str>,
}

/// The load of all layouts. They can be compared only under the same one.
#[derive(Clone, Copy, Debug)]
pub struct CommonLoad {
    rate: PerSecond,
    deadline: Nanos,
}

impl CommonLoad {
    /// Takes what the options leave open from the scenarios.
    ///
    /// # Errors
    /// If the scenarios disagree.
    pub fn of(scenarios: &[Scenario], rate: Option<PerSecond>, deadline: Option<Nanos>) -> Result<Self, String> {
        let workloads = || scenarios.iter().map(|scenario| &scenario.file.workload);
        let rate = common("rate", rate, workloads().filter_map(|workload| workload.rate).collect())?;

        let chosen = scenarios.iter().filter_map(|scenario| scenario.file.chosen_deadline());
        let deadline = common("deadline", deadline, chosen.collect())?;
        Ok(CommonLoad { rate: rate.unwrap_or(USUAL_RATE), deadline: deadline.unwrap_or(USUAL_DEADLINE) })
    }

    /// Returns the overrides of one layout: `all`, and those for the rates.
    ///
    /// # Errors
    /// If a rate is given twice, or lacks its time to repair.
    pub fn overrides(
        &self,
        file: &ScenarioFile,
        mut all: Vec<String>,
        given: GivenRates,
    ) -> Result<Vec<String>, String> {
        for (key, value) in [("mtbf", given.mtbf), ("mttr", given.mttr), ("afr", given.afr)] {
            if value.is_some() && sets(&all, &full_path(key)) {
                return Err(format!("--{key} is also given with --set or --vary: expected only one of them"));
            }
            all.extend(value.map(|value| format!("{key}={value}")));
        }

        // The short key `mttr` is for nodes. It is also for disks if they have no time of their own, or no node fails.
        let repair = all.extract_if(.., |change| change.starts_with("mttr=")).last();
        let nodes_fail = !file.failures.nodes.is_empty() || sets(&all, "failures.nodes");
        let disks_fail = !file.failures.disks.is_empty() || sets(&all, "failures.disks");
        let times_disks =
            |change: &String| ["failures.disks", "failures.disks.mttr"].contains(&path_of(change).as_str());
        let disks_need_time = disks_fail && file.failures.disks.is_empty() && !all.iter().any(times_disks);
        let nodes_need_time = file.failures.nodes.is_empty() && !sets(&all, "failures.nodes.mttr");
        match repair {
            Some(_) if !nodes_fail && !disks_fail => {
                return Err("--mttr is for nodes and disks, but none fails: expected --mtbf or --afr".to_owned());
            }
            Some(repair) => {
                all.extend((disks_need_time || !nodes_fail).then(|| format!("failures.disks.{repair}")));
                all.extend(nodes_fail.then_some(repair));
            }
            None if disks_need_time && given.afr.is_some() || nodes_need_time && given.mtbf.is_some() => {
                return Err("the time to repair is missing: expected an option such as `--mttr 4h`".to_owned());
            }
            None => {}
        }

        // Only an open load takes a deadline below the timeout.
        if sets(&all, "workload.deadline") || sets(&all, "workload.timeout") {
            all.insert(0, format!("workload.rate={}", self.rate));
        }
        Ok(all)
    }

    /// Returns the cluster of a layout. Its own overrides can change the load.
    ///
    /// # Errors
    /// As for [`Cluster::new`].
    pub fn cluster(&self, entry: &Entry, layout: Scenario) -> Result<Cluster, ScenarioError> {
        let workload = &layout.file.workload;
        let rate = workload.rate.filter(|_| sets(&layout.overrides, "workload.rate")).unwrap_or(self.rate);
        let deadline = if sets(&layout.overrides, "workload.deadline") { workload.deadline } else { self.deadline };
        Cluster::new(entry.clone(), layout, rate, deadline)
    }
}

fn common<T: PartialEq + std::fmt::Display>(key: &str, option: Option<T>, own: Vec<T>) -> Result<Option<T>, String> {
    match own.iter().find(|other| option.is_none() && **other != own[0]) {
        Some(other) => {
            Err(format!("`workload.{key}`: found {} and {other}, expected one: choose it with --{key}", own[0]))
        }
        None => Ok(option.or(own.into_iter().next())),
    }
}

fn path_of(change: &str) -> String {
    full_path(change.split('=').next().unwrap_or_default().trim())
}

/// Returns whether an override sets this path, or one below it.
fn sets(overrides: &[String], path: &str) -> bool {
    overrides.iter().any(|change| splitbrain_scenario::lies_in(&path_of(change), path))
}
