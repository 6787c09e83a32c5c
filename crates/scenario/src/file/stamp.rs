//! The record in `source` of the version that has written a file. It is free text, so it only chooses warnings.

use crate::file::scenario_file::ScenarioFile;

impl ScenarioFile {
    /// Returns the version in the last stamp: "written by version 0.1.0 (cb24a9e2) with `splitbrain …`".
    pub fn written_by(&self) -> Option<&str> {
        let stamps = self.source.iter().flat_map(|source| source.split("written by version ").skip(1));
        let versions = stamps.filter_map(|stamp| Some(stamp.split_once(" with `")?.0));
        versions.filter(|version| version.starts_with(|first: char| first.is_ascii_digit())).last()
    }

    /// Returns whether splitbrain has written this file. It then has keys that the user has not chosen.
    pub(crate) fn is_generated(&self) -> bool {
        self.written_by().is_some()
    }
}
