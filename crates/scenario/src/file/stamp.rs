//! The record of the program that has written a file.

use crate::file::scenario_file::ScenarioFile;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::sync::{PoisonError, RwLock};

/// The program that has written a file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct WrittenBy {
    /// Its version, as in `--version`.
    pub version: String,
    /// Its command line.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub command: Option<String>,
}

static VERSION: RwLock<&str> = RwLock::new(env!("CARGO_PKG_VERSION"));

impl WrittenBy {
    /// Returns the version of the running program.
    pub fn own_version() -> &'static str {
        *VERSION.read().unwrap_or_else(PoisonError::into_inner)
    }

    /// Sets the version of the running program, if it knows more than the number of the release.
    pub fn set_own_version(version: &'static str) {
        *VERSION.write().unwrap_or_else(PoisonError::into_inner) = version;
    }
}

impl ScenarioFile {
    /// Returns the version that has written this file, unless that is the running one.
    pub fn other_version(&self) -> Option<&str> {
        let version = self.written_by.as_ref()?.version.as_str();
        if version == WrittenBy::own_version() { None } else { Some(version) }
    }

    /// Returns whether splitbrain has written this file. It then has keys that the user has not chosen.
    pub fn is_generated(&self) -> bool {
        self.written_by.is_some()
    }
}
