//! Gives variants an end state. Changes that never stop can hide a stall, because the next one ends it.

use crate::load::aliases::full_path;
use crate::load::overlay::apply_override;
use crate::protocol::plan::grammar::Episodes;
use crate::protocol::plan::{DEAD_NODE, EPISODES, QUICK_PACE, WALK};
use crate::protocol::scale::part;
use crate::swarm::{Draws, Swarm, merge};
use serde::Deserialize;
use serde_json::{Value, json};
use splitbrain_core::node::{Feature, Nanos, Span};
use splitbrain_engine::config::WorkloadConfig;

/// Most walks last longer than so many times their pace.
const WALK_LENGTH: u64 = 12;

/// So many base timeouts suffice to see that a change of members is stuck.
const CHANGE_LENGTH: u64 = 40;

impl Swarm {
    /// Only a swarm that varies the cluster has faults that never end.
    pub(super) fn episodes(&self, draws: &Draws, features: &[&Feature]) -> Episodes {
        let episodes = Episodes::new(draws.of(EPISODES), features, self.not_under);
        if self.scale.varies_cluster { episodes } else { episodes.without_life_cycle() }
    }

    /// Lets the administrator want the same members for good from some time on, in half of the variants that have one.
    pub(super) fn add_last_change_of_members(
        &self,
        pace: Nanos,
        draws: &Draws,
        scenario: &mut Value,
        faults: &mut Option<Value>,
    ) -> Option<()> {
        // A scenario without a plan lists exactly the faults that it wants.
        self.scenario.file.plan.as_ref()?;
        let sets = scenario["config"].as_object()?.values().find_map(|setting| setting.get("sets")?.as_array())?;
        let mut draws = draws.of("last members");
        if sets.len() < 2 || draws.below(2) == 0 || !self.scale.varies_cluster {
            return None;
        }

        let length = Nanos::deserialize(&scenario["run"]["for"]).ok()?;
        // A search sets the length of each walk, which must not move the change.
        let latest = if self.has_plan(WALK) { pace.min(QUICK_PACE) * WALK_LENGTH } else { length };
        let at = Nanos::from_millis(draws.within(Span::new(Nanos::ZERO, Nanos(latest.0 / 8 * 7))).0 / 1_000_000);
        let is_late = !self.has_plan(WALK) && draws.below(2) == 0;
        let at = if is_late { Nanos(length.0.saturating_sub(1)) } else { at };
        let last = sets[draws.below(sets.len() as u64) as usize].clone();
        faults.get_or_insert(json!([])).as_array_mut()?.push(json!({ "members": { "at": at, "target": last } }));

        // After the faults, nothing else can push the change along.
        if is_late && scenario["run"]["after_faults"].is_null() {
            scenario["run"]["after_faults"] = json!(pace * CHANGE_LENGTH);
        }
        if draws.below(2) == 0 {
            let members = last.as_array()?;
            self.move_away(&members[draws.below(members.len() as u64) as usize..], pace, scenario)?;
        }
        Some(())
    }

    /// Gives these nodes the longest latency of any variant. With equal links, each node is sometimes the first to
    /// answer, which hides a rule that waits for that.
    fn move_away(&self, nodes: &[Value], pace: Nanos, scenario: &mut Value) -> Option<()> {
        let is_chosen = self
            .scenario
            .overrides
            .iter()
            .any(|change| full_path(change.split('=').next().unwrap_or(change)).starts_with("network"));
        if is_chosen || !self.choices.any_network || self.has_plan(WALK) {
            return None;
        }
        let latency = part(pace.min(QUICK_PACE), 8);
        nodes.iter().try_for_each(|node| {
            let links = json!({ "between": [node, "all"], "network": { "latency": latency } });
            apply_override(scenario, &format!("network.overrides+={links}")).ok()
        })
    }

    /// Gives half of the variants with a dead node a load that never pauses. A node that returns must catch up under
    /// it.
    pub(super) fn keep_clients_busy(&self, draws: &Draws, scenario: &mut Value) -> Option<()> {
        if self.has_plan(DEAD_NODE) && !self.plain.harness().has_local_clients && draws.of("busy").below(2) == 0 {
            let workload = json!({ "clients": 16, "think": "0s", "operations": WorkloadConfig::UNLIMITED });
            merge(scenario["workload"].as_object_mut()?, workload.as_object()?, true);
        }
        Some(())
    }
}
