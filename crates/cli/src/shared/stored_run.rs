//! Says when the seed of a failure file, a branch or a link no longer gives the run that was stored.

use crate::shared::output::warn_once;
use splitbrain_report::text::run::{permission, program, quoted_path};
use splitbrain_scenario::{Scenario, Seed};

/// Why the run of a stored seed may not be the stored run.
pub(crate) enum Doubt {
    /// The digests differ.
    Differs,
    /// Another version has stored the seed, and there are no digests to compare.
    OtherVersion,
}

impl Doubt {
    /// Compares a run with the one in its file. `digest` returns that of the present run, if it is known.
    pub fn about(scenario: &Scenario, seed: u64, digest: impl FnOnce() -> Option<String>) -> Option<Doubt> {
        let file = &scenario.file;
        let is_stored_run = file.seed == Some(Seed(seed)) && scenario.overrides.is_empty() && scenario.drawn.is_none();
        if !is_stored_run {
            return None;
        }

        let recorded = scenario.recorded_digest.as_deref().filter(|recorded| !recorded.is_empty());
        if let Some(recorded) = recorded
            && let Some(present) = digest()
        {
            return (present != recorded).then_some(Doubt::Differs);
        }

        // A file that expects its failure cannot pass without it.
        let is_of_other_version = match file.written_by {
            Some(_) => file.other_version().is_some(),
            None => scenario.recorded_digest.is_some(),
        };
        (is_of_other_version && !file.expect.expects_failure()).then_some(Doubt::OtherVersion)
    }

    pub fn words(&self) -> &'static str {
        match self {
            Doubt::Differs => "this run differs from the stored one",
            Doubt::OtherVersion => "another version has stored this seed, so its run may differ",
        }
    }

    /// Prints a warning with the command that searches. `argument` is the file as that command names it.
    pub fn warn(&self, name: &str, argument: &str) {
        let replay = format!("{} replay {argument}{}", program(), permission());
        warn_once(format!("{name}: {}; `{replay}` searches for its failure", self.words()));
    }
}

/// Warns if a run is not certain to be the one in its file.
pub(crate) fn warn_of_other_run(scenario: &Scenario, seed: u64, digest: impl FnOnce() -> Option<String>) {
    if let Some(doubt) = Doubt::about(scenario, seed, digest) {
        doubt.warn(&scenario.origin, &quoted_path(&scenario.origin));
    }
}
