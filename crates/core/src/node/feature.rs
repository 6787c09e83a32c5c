//! Optional parts of a protocol, which a swarm combines at random.

use serde_json::Value;

/// An optional part of a protocol.
///
/// Many bugs show only if certain features meet. A swarm therefore switches on a random set of features for each seed
/// (Groce et al. 2012, "Swarm testing").
#[derive(Clone, Debug, PartialEq)]
pub struct Feature {
    /// The name, in kebab-case.
    pub name: &'static str,
    /// The part of a scenario that switches the feature on, such as `{ "config": { "pre_vote": true } }`. Two features
    /// that give the same key different values exclude each other.
    pub scenario: Value,
    /// The name of a group. A swarm selects at most one feature of each group.
    pub group: Option<&'static str>,
    /// The named plans of faults under which the feature guarantees nothing.
    pub not_under: &'static [&'static str],
    /// If not empty, the only plans under which the feature guarantees something.
    pub only_under: &'static [&'static str],
    /// The named plans of faults that test this feature better than other plans do. Under them, a swarm selects it more
    /// often.
    pub tested_by: &'static [&'static str],
}

impl Feature {
    /// Creates a feature that keeps its guarantees under every plan.
    pub fn of(name: &'static str, scenario: Value) -> Self {
        Feature { name, scenario, group: None, not_under: &[], only_under: &[], tested_by: &[] }
    }

    /// Creates a feature from settings of the protocol, the content of `config`.
    pub fn config(name: &'static str, config: Value) -> Self {
        Feature::of(name, serde_json::json!({ "config": config }))
    }

    /// Adds the feature to a group. A swarm selects at most one feature of each group.
    #[must_use]
    pub fn one_of(self, group: &'static str) -> Self {
        Feature { group: Some(group), ..self }
    }

    /// Names the plans of faults that test this feature better than other plans do. Under them, a swarm selects it more
    /// often.
    #[must_use]
    pub fn tested_by(self, plans: &'static [&'static str]) -> Self {
        Feature { tested_by: plans, ..self }
    }

    /// Names plans of faults under which the feature guarantees nothing, because they break its assumptions.
    #[must_use]
    pub fn not_under(self, plans: &'static [&'static str]) -> Self {
        Feature { not_under: plans, ..self }
    }

    /// Names the only plans of faults under which the feature guarantees something.
    #[must_use]
    pub fn only_under(self, plans: &'static [&'static str]) -> Self {
        Feature { only_under: plans, ..self }
    }

    /// Reserves the feature for the plans that test it, because it makes runs long.
    #[must_use]
    pub fn reserved_for(self, plans: &'static [&'static str]) -> Self {
        self.only_under(plans).tested_by(plans)
    }

    /// Says that a cluster with the feature may lose acknowledged writes by design.
    #[must_use]
    pub fn losing_writes(mut self) -> Self {
        let except = &mut self.scenario["expect"]["except"];
        let others = except.as_array().into_iter().flatten().cloned();
        *except = others.chain([Value::from("writes-survive")]).collect();
        self
    }

    /// Returns whether the feature keeps its guarantees under a plan. Without a plan, one that needs a plan keeps none.
    pub fn fits(&self, plan: Option<&str>) -> bool {
        let among = |plans: &[&str]| plan.is_some_and(|plan| plans.contains(&plan));
        !among(self.not_under) && (self.only_under.is_empty() || among(self.only_under))
    }
}
