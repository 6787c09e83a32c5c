//! Says how far a hunt without a failure has got. The command, the site and the tests of actors all print this.

use super::{Candidate, Hunt};
use splitbrain_core::text::sheet::{Sheet, count, listed};
use splitbrain_registry::Entry;
use splitbrain_scenario::Scenario;
use splitbrain_scenario::exercised::{IdleFeature, Struck};

/// Returns a line for each reason for which the scenario of a hunt leaves checks out.
pub fn waivers(candidates: &[Candidate]) -> Vec<String> {
    candidates.first().map(|candidate| candidate.swarm.plain().waivers().lines_of_waivers()).unwrap_or_default()
}

impl Hunt {
    /// Returns the labelled lines that follow the verdict `pass`.
    pub fn limits_of_pass(&self, entry: &Entry, scenario: &Scenario, candidates: &[Candidate]) -> Vec<String> {
        let mut lines = self.extent(candidates);
        lines.extend(self.untested(entry, scenario).iter().map(|what| Sheet::line("untested", what)));
        lines.extend(waivers(candidates).iter().map(|what| Sheet::line("unchecked", what)));
        lines
    }

    /// Returns the lines that say what the hunt of a design has exercised, and within which bounds.
    pub fn extent(&self, candidates: &[Candidate]) -> Vec<String> {
        let Some(plain) = candidates.first().map(|candidate| candidate.swarm.plain()) else { return Vec::new() };
        let Some(design) = plain.harness().design else { return Vec::new() };
        let nodes = plain.scenario().file.nodes;
        let limits = [vec![count(nodes.into(), "node")], design.assumptions_in_words()];

        let mut lines = Vec::from_iter(self.review.exercised.iter().map(|what| Sheet::line("exercised", what)));
        lines.extend(self.explored.values().map(|orders| Sheet::line("explored", orders)));
        lines.push(Sheet::line("limits", limits.concat().join("; ")));
        lines
    }

    /// Lists the plans that never ran, the faults and features that never acted, and the checks without work.
    pub fn untested(&self, entry: &Entry, scenario: &Scenario) -> Vec<String> {
        let mut lines = self.review.untested.clone();
        let useful = (0..self.tallies.len()).filter(|plan| !self.skipped_plans.contains(plan));
        let unused = useful.filter(|plan| self.tallies[*plan].seeds == 0).count();
        if unused > 0 {
            lines.push(format!("{} got no seed", count(unused as u64, "plan")));
        }
        if let untried @ 1.. = self.untried_episodes {
            lines.push(format!("{} of faults got no turn", count(untried as u64, "kind")));
        }
        if let Some(untried @ 1..) = self.places.and_then(|places| places.pairs.checked_sub(places.pairs_tried?)) {
            let pairs = count(untried as u64, "pair");
            lines.push(format!("{pairs} of a place and a fault got no try"));
        }
        match self.exercised.struck() {
            Struck::Nothing => lines.push("no fault had an effect".to_owned()),
            Struck::NotForGood => lines.push("no node stayed dead: the protocol needed each one".to_owned()),
            Struck::AsPlanned => {}
        }

        for check in entry.untested_checks(scenario, &self.exercised) {
            lines.push(format!("the check {check} had nothing to check"));
        }

        let (undrawn, idle): (Vec<_>, Vec<_>) = self.exercised.idle_features().partition(|it| it.runs == 0);
        if !undrawn.is_empty() {
            lines.push(format!(
                "no seed had these features: {}",
                listed(undrawn.iter().map(|it| it.name.to_string()).collect())
            ));
        }
        for IdleFeature { name, runs, missing } in idle {
            let why = match missing.as_slice() {
                [] => "runs are the same without it".to_owned(),
                missing => format!("no {} in {} with it", missing.join(" and no "), count(runs, "seed")),
            };
            lines.push(format!("the feature {name} never acted: {why}"));
        }
        lines
    }
}
