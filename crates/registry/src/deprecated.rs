//! Former names, for code that was written against an earlier release.

use crate::Entry;
use splitbrain_core::node::{Protocol, StateConstraint};
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_explore::{Explorable, Limits, Options, explore_scenario_with};
use std::sync::Arc;

impl Entry {
    #[deprecated = "use `explorable_entry` and `Protocol::STATE_CONSTRAINTS`"]
    #[doc(hidden)]
    pub fn explorable<N: Protocol<Family: FamilySpec> + Explorable>(self, horizons: Vec<StateConstraint<N>>) -> Self {
        let explore = move |scenario, limits: &Limits, options: &Options| {
            explore_scenario_with(scenario, limits, options, &horizons)
        };
        Entry { explore: Some(Arc::new(explore)), ..self }
    }
}
