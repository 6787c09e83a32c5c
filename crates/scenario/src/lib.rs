//! Scenario files, their errors and their expectations. The types come from the engine, so that files, library
//! users and command-line flags share one configuration.
//!
//! Each folder has one job, and imports only from those before it: `text`, `file`, `protocol`, `judge`, `load`,
//! `prepare`, `run` and `swarm`.

mod file;
mod judge;
mod load;
mod prepare;
mod protocol;
mod run;
pub mod swarm;
mod text;

pub use file::delays::{DiskSettings, SyncTime};
pub use file::expect::STRICTER;
pub use file::expect::{Blocks, Expect};
pub use file::failures;
pub use file::network::change_of_links;
pub use file::open_load::{USUAL_DEADLINE, USUAL_RATE};
pub use file::scenario_file::{RunConfig, ScenarioFile, Seed, SeedRange};
pub use file::stamp::WrittenBy;
pub use judge::bounds::{broken_bounds, forbidden_fact};
pub use judge::interned::Name;
pub use judge::metric;
pub use judge::observations::{Detour, Observations, Outdated, REPEAT_EVERY, Repeat, RunOptions};
pub use judge::outcome::{Difference, Divergence, Finished, Twice};
pub use judge::record::{Judgement, Obligation, Record, Subject};
pub use judge::vacuous::{BugTally, true_at_start};
pub use judge::verdict::{Verdict, VerdictKind};
pub use judge::waiver::{TIME_LIMITS, Waiver};
pub use load::aliases::{full_path, own_options, second_meaning, with_usual_keys};
pub use load::builder::ScenarioBuilder;
pub use load::design;
pub use load::fault::sentence::Sentence;
pub use load::fault::verbs::OTHER_VERBS;
pub use load::isolation;
pub use load::names::check_catchers;
pub use load::overlay::{apply_override, apply_value, set_value, value_of_text};
pub use load::resolve::programs::split_command;
pub use load::scenario::{Scenario, id_of};
pub use load::schema;
pub use load::values::{count_of_nodes, expand_loss};
pub use prepare::prepared::Prepared;
pub use protocol::erased::ProtocolType;
pub use protocol::node_kind::NodeKind;
pub use protocol::plan::grammar::can_avoid;
pub use protocol::plan::{DEAD_LINK, DEAD_NODE, EPISODES, Plan, WALK, plans};
pub use protocol::short_names::{SHORT_NAMES, protocol_meant};
pub use run::determinism::is_worth_repeating;
pub use run::replay::{Replay, Replayed};
pub use run::seeded::Seeded;
pub use run::simulation::{Run, Simulation};
pub use swarm::exercised;
pub use text::document::json_of;
pub use text::problem::{Problem, ProblemKind, ScenarioError};
pub use text::reader::reader;
pub use text::sections::lies_in;
pub use text::source::{LINK_MARK, files_read, read_text};
pub use text::strict::Strict;
