//! Records the result of each seed in a folder, so that work can be divided into shards, resumed and merged.
//!
//! A *campaign* is one sweep, hunt or chart. It consists of [`Parts`], such as the points of a chart, and each part has
//! a range of seeds. The seeds of all parts go to the [`Shard`]s in turn.
//!
//! A process appends only to a file that it has created itself. Processes therefore need no locks, even on a network
//! file system, and nothing that is recorded is ever changed. A file begins with a [`Campaign`], and has one line for
//! each seed, in order. Readers merge these lines as streams, so their memory does not grow with the number of seeds.
//!
//! [`Folder`] finds and checks the files, a [`Survey`] says what they lack, and a [`Journal`] hands out the results:
//! the recorded ones, and new ones that it records.

mod campaign;
mod counter;
mod folder;
pub mod jobs;
mod journal;
mod line;
mod lines;
pub mod parallel;
mod shard;
pub mod shell;
mod survey;
mod writer;

pub use campaign::{Campaign, Input};
pub use counter::Counter;
pub use folder::Folder;
pub use journal::{Journal, Trouble};
pub use line::{Key, Record};
pub use shard::{Parts, SHARDS_MAX, Shard};
pub use splitbrain_scenario::Name;
pub use survey::{Conflict, Failures, Survey};

/// Describes an error of a file, without the error number of the operating system.
pub fn failed(path: &std::path::Path, verb: &str, error: &std::io::Error) -> String {
    format!("{} cannot be {verb}: {}", path.display(), splitbrain_core::text::reading::plain(error))
}

#[cfg(test)]
mod tests;
