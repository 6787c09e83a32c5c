//! Aims the hunt for servers at a stored failure.

use super::{Findings, Found, Stored};
use crate::hunt::{Aim, Candidate, Cause, FailureKind, Focus, ForServers, Hunt, Search, Stop, StoredPlace};
use serde_json::json;
use splitbrain_core::programs::failpoints::Observed;
use splitbrain_engine::faults::declared::{Fault, Kind};
use splitbrain_registry::Entry;
use splitbrain_results::Journal;
use splitbrain_scenario::{RunOptions, Scenario, SeedRange};
use std::sync::Arc;

/// The keys of `config` that a hunt sets for one of its runs.
const OF_ONE_RUN: [&str; 4] = ["reads_first", "reads_from", "boot_seed", "safe_files"];

/// What a hunt needs besides the stored failure.
#[derive(Clone, Copy)]
pub struct Surroundings<'a> {
    /// The protocol.
    pub entry: &'a Entry,
    /// The other open failures. They do not count.
    pub known: &'a [FailureKind],
}

impl Stored<'_> {
    /// Returns the places of the stored run. The programs must still have their failure.
    pub fn places(&self, cause: Option<&Cause>) -> Vec<StoredPlace> {
        StoredPlace::all(&self.observe(), cause)
    }

    fn observe(&self) -> Observed {
        self.ready.run(self.seed, RunOptions { places: true, ..RunOptions::default() }).observations.places
    }

    /// Goes on with a hunt near the failure, with this many seeds or else until it has done enough.
    pub fn hunt(
        &self,
        findings: &mut Findings,
        around: Surroundings,
        seeds: Option<u64>,
        progress: &mut dyn FnMut(&Hunt),
    ) {
        let Some((candidates, roles)) = self.candidates(around.entry) else {
            findings.undecided = Some("its scenario is not valid without its faults".to_owned());
            return;
        };
        let budget = self.ready.kind().replay;
        let focus = Arc::new(Focus::new(self.stored_places(), &self.observe()));
        let aim = Aim { focus, check: self.check.to_owned(), has_fixed_seeds: seeds.is_some() };

        let first = self.seed.wrapping_add(1).min(u64::MAX / 2);
        let seeds = SeedRange { first, last: first.saturating_add(seeds.unwrap_or(budget.seeds_max) - 1) };
        let stop = Stop { at_first_failure: false, known: around.known, is_late: &|| false };
        let search = Search { candidates: &candidates, servers: Some(roles), earlier: None, aim: Some(&aim), stop };
        let hunt = search.run(seeds, &mut Journal::none(), &mut |hunt| progress(hunt));

        let is_new =
            |(found, _): &(&crate::hunt::Found, _)| !around.known.iter().any(|it| it.accounts_for(&found.kind()));
        let new = hunt.found.iter().zip(&hunt.strikes).filter(is_new);
        if let Some((found, strikes)) = new.min_by_key(|(found, _)| !aim.is_shown_by(found)) {
            let (variant, evidence) = (Some(Box::new(found.drawn.scenario().file.clone())), found.evidence.clone());
            findings.failure =
                Some(Found { seed: found.seed, strikes: strikes.clone(), variant, kind: found.kind(), evidence });
        }
        let undecided = hunt.undecided.as_ref().filter(|_| !hunt.is_interrupted);
        findings.undecided =
            undecided.map(|it| format!("seed {} is undecided: {}", it.seed, it.why)).or(findings.undecided.take());

        // The places say more than the stored failpoints, whose calls an edit can rename.
        let faults = &self.ready.scenario().file.faults;
        let nearby = hunt.nearby.unwrap_or_default();
        let is_idle =
            |index: &usize| !matches!(faults[*index].kind, Kind::Failpoint(_)) && !nearby.struck.contains(index);
        findings.idle.retain(|(index, _)| is_idle(index));
        findings.untested.take_if(|_| nearby.has_judged);
        (findings.runs, findings.seeds) = (findings.runs + hunt.count, hunt.count);
        findings.hunted = hunt.places.zip(Some(nearby));
    }

    /// A scenario, or a file of an earlier release, knows only the places of its failpoints.
    fn stored_places(&self) -> Vec<StoredPlace> {
        if let Some(control) = self.control.filter(|control| !control.places.is_empty()) {
            return control.places.clone();
        }
        let faults = self.ready.scenario().file.faults.iter().enumerate();
        let struck = faults.filter(|(index, _)| self.struck.is_none_or(|struck| struck.contains(index)));
        let place_of = |fault: &Fault| match &fault.kind {
            Kind::Failpoint(failpoint) => StoredPlace::of_failpoint(failpoint),
            _ => None,
        };
        let near = self.control.and_then(|control| control.near.clone());
        struck.filter_map(|(_, fault)| place_of(fault)).chain(near).collect()
    }

    /// Returns the stored scenario, and the user's without any fault.
    fn candidates(&self, entry: &Entry) -> Option<(Vec<Candidate>, ForServers)> {
        let stored = self.ready.scenario();
        let mut file = stored.file.to_json().ok()?;
        let read = |file: &serde_json::Value| Scenario::parse(&file.to_string(), &stored.origin, &[]).ok();
        let own = entry.swarm(read(&file)?).ok()?;

        let keys = file.as_object_mut()?;
        ["faults", "plan", "run"].iter().for_each(|key| _ = keys.remove(*key));
        keys.get_mut("config")?.as_object_mut()?.retain(|key, _| !OF_ONE_RUN.contains(&key.as_str()));
        let workload = keys.entry("workload").or_insert(json!({})).as_object_mut()?;
        if let Some(written) = self.control.and_then(|control| control.written.clone()) {
            // Earlier releases have recorded only two keys.
            workload.retain(|_, _| !written.contains_key("clients"));
            workload.extend(written);
        }
        workload.remove("script");
        ForServers::around(own, entry, entry.swarm(read(&file)?).ok()?)
    }
}
