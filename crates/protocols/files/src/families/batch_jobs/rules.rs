//! What the family reads from the configuration of a protocol.

use serde::Deserialize;
use splitbrain_core::node::{Nanos, Span};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Deserialize)]
pub(super) struct Rules {
    pub maps: u32,
    pub records_per_map: u32,
    pub bad_records: Vec<u32>,

    // A protocol need not have the remaining options.
    pub reduces: Option<u32>,
    pub backups: Option<bool>,
    pub combiner: Option<bool>,
    pub work: Option<Span>,
    pub slowdown: Option<u32>,
    pub checkpoint: Option<Nanos>,
    pub file_system: Option<FileRules>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Deserialize)]
pub(super) struct FileRules {
    chunk_size: u32,
}

impl Rules {
    /// Returns the number of map tasks that share an input file, which is one chunk.
    pub fn maps_per_file(&self) -> Option<u32> {
        Some(self.file_system.as_ref()?.chunk_size / self.records_per_map)
    }
}
