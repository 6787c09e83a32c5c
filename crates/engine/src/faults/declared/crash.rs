//! The options of a crash.

use super::Crash;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The fate of records that were not synced before a crash.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Unsynced {
    /// All of them are lost.
    #[default]
    Lost,
    /// The first few reached the disk. Their number is random, from none to all.
    Partly,
    /// The first few reached the disk, and the next one only in part. The node detects the torn record at its start and
    /// discards it.
    Torn,
    /// One of the three above, with equal probability.
    Any,
}

impl Unsynced {
    pub(super) fn is_lost(&self) -> bool {
        *self == Unsynced::Lost
    }
}

/// The disk with which a crashed node restarts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum RestartDisk {
    /// The one that it had.
    #[default]
    Same,
    /// A new one without any data. It counts against `disk.budget`.
    Empty,
}

impl RestartDisk {
    pub(super) fn is_same(&self) -> bool {
        *self == RestartDisk::Same
    }
}

impl Crash {
    pub(super) fn headline(&self, target: &str) -> String {
        let details = [
            (self.inside.is_some(), " inside a step"),
            (self.again.is_some(), " twice"),
            (self.disk == RestartDisk::Empty, " with an empty disk"),
            (!self.config.is_empty(), " with other settings"),
        ];
        let details: Vec<&str> = details.iter().filter(|(applies, _)| *applies).map(|(_, words)| *words).collect();
        format!("crash {target}{}", details.join(","))
    }
}
