//! The command line. One file per command; they only handle arguments and output.
//!
//! `dispatch` calls the commands. Code that several commands share has its own module, which imports no command.

#![cfg_attr(not(feature = "charts"), expect(dead_code, reason = "some shared code serves only the commands that draw"))]

mod advice;
mod args;
mod article;
mod baseline;
mod bugs;
mod bundle;
mod campaign;
mod catalog;
mod cause;
#[cfg(feature = "charts")]
mod chart;
#[cfg(feature = "charts")]
mod chart_input;
#[cfg(feature = "charts")]
mod chart_options;
mod check;
mod claim_file;
#[cfg(feature = "charts")]
mod claims;
mod compare;
mod crash_points;
mod described;
mod dispatch;
mod doing;
mod executables;
mod explain;
mod explore;
mod export;
mod failures;
mod files;
mod glossary;
mod host;
mod hunt;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod inspect;
mod keys;
mod lint;
mod list;
mod list_json;
mod losses;
mod maelstrom;
mod man;
mod merge;
mod new;
mod new_crate;
mod new_project;
#[cfg(feature = "charts")]
mod nines;
mod open;
mod output;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod pack;
mod play;
#[cfg(feature = "charts")]
mod profile;
mod progress;
mod provenance;
mod read;
mod replay;
mod run;
mod set_aside;
mod shrink;
mod signals;
mod smallest;
mod sweep;
mod trace;
mod travel;
mod validate;
mod vary;
mod view;
mod workers;
mod write;

pub use bundle::{Bundle, Extension, Next};
pub use dispatch::{main_with_bundle, write_scenario};
