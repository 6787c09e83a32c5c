//! The command line. One file per command; they only handle arguments and output.

mod args;
mod bugs;
mod cause;
mod chart;
mod check;
mod claims;
mod compare;
mod crash_points;
mod dispatch;
mod experiment;
mod explain;
mod explore;
mod files;
mod glossary;
mod hunt;
mod keys;
mod lint;
mod list;
mod list_json;
mod maelstrom;
mod new;
mod open;
mod output;
mod replay;
mod run;
mod shrink;
mod signals;
mod sweep;
mod trace;
mod validate;
mod vary;
mod view;
mod write;

pub use dispatch::{main, main_with, write_scenario};
