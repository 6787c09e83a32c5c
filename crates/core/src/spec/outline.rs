//! The constants of a family as a value, for code that is compiled once for all families.

#![expect(missing_docs, reason = "the names of these fields say what they hold")]

use crate::node::{Harness, Leaders};
use crate::programs::external::Operations;
use crate::spec::family::{FactRoles, FactShape, FamilySpec, Invariant};

/// The constants of [`FamilySpec`], under the same names.
#[derive(Clone, Copy, Debug)]
pub struct Outline {
    pub name: &'static str,
    pub about: &'static str,
    pub invariants: &'static [Invariant],
    pub facts: &'static [FactShape],
    pub operations: &'static [&'static str],
    pub all_operations: &'static [&'static str],
    pub proving: &'static [&'static str],
    pub probing: &'static [&'static str],
    pub retries: bool,
    pub has_leaders: bool,
    pub has_groups: bool,
    pub has_doubts: bool,
    pub reads_time: bool,
    pub fact_roles: FactRoles,
}

impl Outline {
    /// Adds the leaders that the protocol has with its configuration, for the validation of targets.
    #[must_use]
    pub fn with_leaders(self, leaders: Option<&Leaders>) -> Outline {
        let has_groups = self.has_groups || leaders.is_some_and(|leaders| leaders.other_groups > 0);
        Outline { has_leaders: self.has_leaders || leaders.is_some(), has_groups, ..self }
    }

    /// Replaces the operations with those that the configuration has chosen, if it can.
    #[must_use]
    pub fn with_workload(self, harness: &Harness) -> Outline {
        let Some(Operations { mixed, proving, .. }) = harness.abilities.operations else { return self };
        Outline { operations: mixed, all_operations: mixed, proving, probing: proving, ..self }
    }

    pub const fn of<F: FamilySpec>() -> &'static Outline {
        &const {
            Outline {
                name: F::NAME,
                about: F::ABOUT,
                invariants: F::INVARIANTS,
                facts: F::FACTS,
                operations: F::OPERATIONS,
                all_operations: F::ALL_OPERATIONS,
                proving: F::PROVING,
                probing: F::PROBING,
                retries: F::RETRIES,
                has_leaders: F::HAS_LEADERS,
                has_groups: F::HAS_GROUPS,
                has_doubts: F::HAS_DOUBTS,
                reads_time: F::READS_TIME,
                fact_roles: F::FACT_ROLES,
            }
        }
    }
}
