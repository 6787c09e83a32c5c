//! Selects the features of a variant.

use crate::protocol::plan::{DEAD_NODE, EPISODES, WALK, grammar};
use crate::swarm::{Draws, Swarm, merge};
use serde_json::{Map, Value};
use splitbrain_core::node::Feature;
use splitbrain_engine::faults::declared::Target;

/// The features of a variant.
pub(super) struct Selection<'s> {
    pub features: Vec<&'s Feature>,
    /// Their parts of a scenario, merged.
    pub changes: Map<String, Value>,
}

impl Swarm {
    /// Draws the features of a variant. Of two that exclude each other, it keeps the first.
    pub(super) fn select(&self, draws: &Draws, left_out: Option<&str>) -> Option<Selection<'_>> {
        let guest = self.reserved_feature(draws);
        let is_usual = |feature: &&Feature| !(self.draws_episodes() && is_reserved(feature));
        let is_rival =
            |feature: &&Feature| feature.group.is_some() && guest.is_some_and(|it| it.group == feature.group);
        let usual = self.features().filter(|it| is_usual(it) && !is_rival(it) && self.selects(it, draws));

        let mut selection = Selection { features: Vec::new(), changes: Map::new() };
        for feature in guest.into_iter().chain(usual).filter(|feature| left_out != Some(feature.name)) {
            let mut with = selection.changes.clone();
            if merge(&mut with, feature.scenario.as_object()?, false) {
                selection.changes = with;
                selection.features.push(feature);
            }
        }
        Some(selection)
    }

    /// Returns whether the faults come from the grammar or from a walk. Both avoid what harms a feature.
    pub(super) fn draws_episodes(&self) -> bool {
        self.has_plan(EPISODES) || self.has_plan(WALK)
    }

    pub(super) fn has_plan(&self, name: &str) -> bool {
        self.scenario.file.plan.as_deref() == Some(name)
    }

    /// Gives half of the variants of the plan `episodes` one of its reserved features, and a quarter of the walks.
    /// These are whole scenarios, and would otherwise push out all others.
    fn reserved_feature(&self, draws: &Draws) -> Option<&Feature> {
        let one_in = if self.has_plan(WALK) { 4 } else { 2 };
        let has_one = self.draws_episodes() && draws.of("has reserved").below(one_in) == 0;
        let reserved: Vec<&Feature> = has_one.then(|| self.features().filter(|it| is_reserved(it)).collect())?;
        reserved.get(draws.of("reserved").below(reserved.len().max(1) as u64) as usize).copied()
    }

    /// Returns whether the plan of the scenario tests a feature of the protocol better than other plans do.
    pub fn tests_a_feature(&self) -> bool {
        // A leader must replace a dead node, or let one that returns catch up.
        let hits_follower =
            self.plain.scenario().file.faults.iter().any(|fault| fault.target == Some(Target::Follower));
        let tests_leaders = self.has_plan(DEAD_NODE) && hits_follower;
        tests_leaders || self.choices.features.iter().any(|feature| self.tests(feature))
    }

    fn tests(&self, feature: &Feature) -> bool {
        let plan = self.scenario.file.plan.as_deref().filter(|_| !self.draws_episodes());
        plan.is_some_and(|plan| feature.tested_by.contains(&plan))
    }

    /// Returns the features that the plan of the scenario permits.
    pub(crate) fn features(&self) -> impl Iterator<Item = &Feature> {
        let plan = self.scenario.file.plan.as_deref();
        // A scenario without a plan lists exactly the faults that it wants.
        let keeps_faults = move |feature: &Feature| plan.is_some() || feature.scenario.get("faults").is_none();
        let own = self.scenario.file.keys_of_single_nodes();
        let is_permitted = move |it: &Feature| fits(it, plan) && keeps_faults(it) && allows(it, &own);
        self.choices.features.iter().filter(move |feature| is_permitted(feature) && !self.undermines(feature))
    }

    /// Returns whether the user sets a path that the feature relies on, or that it would overrule.
    fn undermines(&self, feature: &Feature) -> bool {
        let parts = &feature.scenario;
        let conflicts = |path: String| match path.split('.').collect::<Vec<_>>()[..] {
            ["config", key, ..] => {
                let adds_checks = parts.get("expect").is_some() && parts["config"].get(key).is_some();
                let mut of_nodes = parts["node_config"].as_object().into_iter().flatten();
                adds_checks || of_nodes.any(|(_, own)| own.get(key).is_some())
            }
            // Its timeouts fit only its own network.
            ["network", "latency", ..] => parts["network"].get("latency").is_some() && parts.get("config").is_some(),
            _ => false,
        };

        let overridden = self.scenario.overrides.iter().filter_map(|change| Some(change.split_once('=')?.0.trim()));
        let paths = overridden.chain(self.scenario.file.swarm.keys().map(String::as_str));
        // Every seed asks this for every feature, and few have one of these parts.
        ["expect", "node_config", "network"].iter().any(|part| parts.get(part).is_some())
            && paths.map(crate::load::aliases::full_path).any(conflicts)
    }

    /// Returns whether a variant has this feature. Some variants have few features and others most of them, so that
    /// three or four often meet. Two thirds of the variants have a feature of each group, and one third of the ordinary
    /// ones. Most variants have the features that the plan tests.
    fn selects(&self, feature: &Feature, draws: &Draws) -> bool {
        let Some(group) = feature.group else {
            let density = draws.pick("density", &[1, 2, 4]);
            return draws.of(feature.name).below(6) < if self.tests(feature) { 5 } else { density };
        };
        let mut members = self.choices.features.iter().filter(|other| other.group == Some(group));
        let tested: Vec<&Feature> = members.clone().filter(|member| self.tests(member)).collect();
        if !tested.is_empty() && draws.pick("tested", &[true, true, true, false]) {
            return tested[draws.of(group).below(tested.len() as u64) as usize] == feature;
        }
        let count = members.clone().count() as u64;
        let is_seldom = match self.has_plan(WALK) {
            // A walk finds most in the smallest clusters.
            true => feature.scenario.get("nodes").is_some(),
            false => draws.are_ordinary(),
        };
        let variants = if is_seldom { 6 } else { 3 };
        let selected = (draws.of(group).below(count * variants) / 2) as usize;
        members.nth(selected).is_some_and(|selected| selected == feature)
    }
}

/// Returns whether a feature that is limited to some plans names the grammar among them.
fn is_reserved(feature: &Feature) -> bool {
    feature.only_under.contains(&EPISODES)
}

/// Returns whether a feature keeps its guarantees under a plan. The grammar must know how to avoid what harms it.
fn fits(feature: &Feature, plan: Option<&str>) -> bool {
    match plan {
        // A walk is over before a fault at a fixed time would begin.
        Some(WALK) => fits(feature, Some(EPISODES)) && feature.scenario.get("faults").is_none(),
        Some(EPISODES) => feature.fits(plan) && grammar::can_avoid(feature.not_under),
        Some(_) | None => feature.fits(plan),
    }
}

/// Returns whether a feature keeps its guarantees if single nodes have their own values for these keys of `config`. One
/// that relies on clocks, such as a lease, also relies on equal timeouts.
fn allows(feature: &Feature, keys: &[&str]) -> bool {
    let relies_on_clocks = feature.not_under.contains(&"skew-one");
    keys.iter().all(|key| !relies_on_clocks && feature.scenario["config"].get(key).is_none())
}
