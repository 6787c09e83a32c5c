//! Describes the work of a command, so that results of other work are recognised.

use crate::shared::executables;
use splitbrain_core::node::Digest;
use splitbrain_experiment::Identity;
use splitbrain_report::files::json::ENGINE;
use splitbrain_results::jobs::{Job, Nightly};
use splitbrain_results::{Campaign, Input, Shard, Survey};
use splitbrain_scenario::{Prepared, Scenario, SeedRange};
use std::collections::BTreeSet;
use std::path::Path;

/// What a command is about to run.
#[derive(Default)]
pub(crate) struct Work<'w> {
    pub parts: Vec<Part<'w>>,
    /// The options that change results. The seeds are in `parts`.
    pub options: Vec<String>,
    /// Each scenario or experiment in a form that does not depend on its spelling.
    pub content: Vec<String>,
    pub inputs: Vec<Input>,
    pub stops: Stops,
    /// Whether the user wants JSON.
    pub json: bool,
    /// What a workflow needs to know about a hunt.
    pub nightly: Option<Nightly>,
}

/// The seeds of one scenario, or of one point of a chart.
pub(crate) struct Part<'w> {
    pub name: String,
    pub seeds: SeedRange,
    /// What runs. This matters for the programs that it needs.
    pub ready: Option<&'w Prepared>,
    /// The scenario with which `run` repeats a seed, if there is one.
    pub scenario: Option<&'w Scenario>,
}

/// What ends the work early.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Stops {
    #[default]
    Never,
    /// Each shard ends at its first failure.
    EachShard,
    /// It depends on the failures of all shards.
    Somewhere,
    /// Each shard ends when its time is over, so a merge takes what they have got to.
    InTime,
}

/// Returns a file that the command has read under this name.
pub(crate) fn input(name: &Path, origin: &str, text: &str) -> Input {
    Input { name: name.to_string_lossy().into_owned(), origin: origin.to_owned(), text: text.to_owned() }
}

/// Returns the name by which another machine finds a file: through `PATH`, or from its working directory.
fn portable_name(path: &Path) -> String {
    let search_path = std::env::var_os("PATH").unwrap_or_default();
    let folder = std::env::split_paths(&search_path).find(|folder| path.parent() == Some(folder));
    let folder = folder.or_else(|| std::env::current_dir().ok()).unwrap_or_default();
    path.strip_prefix(folder).unwrap_or(path).display().to_string()
}

impl Work<'_> {
    /// Returns the shards that lack seeds, each with their number.
    pub(super) fn missing(&self, survey: &Survey) -> Vec<(Shard, u128)> {
        let mut missing = survey.missing(self.stops == Stops::EachShard);
        missing.retain(|(shard, _)| self.stops != Stops::InTime || !survey.has_begun(*shard));
        missing
    }

    /// Tells a job what the nodes need from their machine.
    pub(super) fn add_requirements(&self, job: &mut Job) {
        let mut programs = BTreeSet::new();
        for ready in self.parts.iter().filter_map(|part| part.ready) {
            job.needs_namespaces |= ready.kind().needs_namespaces;
            programs.extend(ready.harness().executables.iter().map(|path| portable_name(path)));
        }
        job.programs = programs.into_iter().collect();
        job.nightly.clone_from(&self.nightly);
    }

    pub(super) fn campaign(&self, command: Vec<String>) -> Campaign {
        let mut names: Vec<String> = self.parts.iter().map(|part| part.name.clone()).collect();
        names.dedup();

        // Thousands of points may run the same large program.
        let (mut hashed, mut programs) = (BTreeSet::new(), BTreeSet::new());
        for ready in self.parts.iter().filter_map(|part| part.ready) {
            if hashed.insert(ready.harness().executables) {
                programs.extend(executables::hashes(ready).iter().map(|(name, hash)| format!("{name}:{hash}")));
            }
        }

        Campaign {
            engine: ENGINE.to_owned(),
            build: Identity::of_this_program().map_or_else(|| "unknown".to_owned(), |build| build.to_string()),
            names,
            parts: self.parts.iter().map(|part| part.seeds).collect(),
            options: self.options.clone(),
            content: format!("{:032x}", Digest::of(&self.content)),
            programs: programs.into_iter().collect(),
            command,
            inputs: self.inputs.clone(),
        }
    }
}
