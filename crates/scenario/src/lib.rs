//! Scenario files, their errors and their expectations. The types come from the engine, so that files, library
//! users and command-line flags share one configuration.

mod error;
pub mod exercised;
mod expect;
pub mod failures;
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
mod open_load;
mod options;
mod plan;
mod prepared;
mod protocol;
mod quantiles;
mod regions;
mod replay;
mod requests;
mod run;
mod runnable;
pub mod schema;
mod script;
mod spelling;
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
pub use interned::Name;
pub use load::{
    OTHER_VERBS, Scenario, Sentence, Strict, apply_override, apply_value, bytes_of, full_path, id_of, json_of,
    synonyms::split_command, value_of_text,
};
pub use names::check_catchers;
pub use open_load::{USUAL_DEADLINE, USUAL_RATE};
pub use options::{Observations, Repeat, RunOptions};
pub use plan::{Plan, plans};
pub use prepared::Prepared;
pub use protocol::ProtocolType;
pub use replay::{Replay, Replayed};
pub use run::AnyRun;
pub use runnable::{Finished, Runnable, Seeded};
pub use spelling::{SHORT_NAMES, protocol_meant};
pub use twice::{Difference, Parting, Twice, is_worth_repeating};
pub use vacuous::true_at_start;
pub use verdict::{Verdict, VerdictKind, broken_bounds, forbidden_fact};
