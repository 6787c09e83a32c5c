//! Scenario files, their errors and their expectations. The types come from the engine, so that files, library
//! users and command-line flags share one configuration.

mod availability;
mod error;
#[doc(hidden)]
pub mod exercised;
mod expect;
mod file;
mod harness;
mod history;
mod interned;
mod liveness;
mod load;
mod migration;
mod mixed;
mod names;
mod network;
mod options;
mod plan;
mod prepared;
mod protocol;
mod quantiles;
mod replay;
mod requests;
mod run;
mod runnable;
pub mod schema;
mod script;
mod spelling;
#[doc(hidden)]
pub mod swarm;
mod timeouts;
mod trial;
mod twice;
mod unused;
mod vacuous;
mod variants;
mod verdict;

pub use error::{Problem, ProblemKind, ScenarioError};
pub use expect::{Blocks, Expect};
pub use file::{RunConfig, ScenarioFile, Seed, SeedRange};
#[doc(hidden)]
pub use interned::Name;
pub use load::{Scenario, Strict, apply_override, apply_value, id_of};
#[doc(hidden)]
pub use load::{bytes_of, full_path, json_of, read_with_roles, synonyms::split_command, value_of_text};
#[doc(hidden)]
pub use names::check_catchers;
pub use options::{Observations, Repeat, RunOptions};
pub use plan::{Plan, plans};
#[doc(hidden)]
pub use prepared::Prepared;
#[doc(hidden)]
pub use protocol::ProtocolType;
pub use replay::{Replay, Replayed};
pub use run::AnyRun;
pub use runnable::{Finished, Runnable, Seeded};
#[doc(hidden)]
pub use spelling::{SHORT_NAMES, protocol_meant};
pub use twice::{Difference, Parting, Twice};
#[doc(hidden)]
pub use vacuous::true_at_start;
#[doc(hidden)]
pub use verdict::broken_bounds;
#[doc(hidden)]
pub use verdict::forbidden_fact;
pub use verdict::{Verdict, VerdictKind};
