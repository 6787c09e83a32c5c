//! Scenario files, their errors and their expectations. The types come from the engine, so that files, library
//! users and command-line flags share one configuration.

pub use crate::v1::builder::ScenarioBuilder;
pub use crate::v1::finished::{Difference, Finished, Parting, Replayed, Twice};
pub use crate::v1::overrides::{apply_override, apply_value};
pub use crate::v1::runnable::{Replay, Runnable, Seeded};
pub use crate::v1::scenario::{Scenario, ScenarioFile};
pub use crate::v1::simulation::{Run, Simulation};
pub use splitbrain_scenario::{
    Blocks, Expect, Plan, Problem, ProblemKind, RunConfig, ScenarioError, Seed, SeedRange, Strict, Verdict,
    VerdictKind, id_of, plans, schema,
};
