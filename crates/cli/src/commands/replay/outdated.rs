//! Answers for a schedule whose protocol has changed, and writes its successor.

use super::answer::{Answer, Replayed};
use super::judgement::INTERRUPTED;
use crate::shared::control::Searcher;
use crate::shared::export::played;
use crate::shared::open::Opened;
use crate::shared::output::Failure;
use crate::shared::provenance::stamped;
use crate::shared::smallest::shrink;
use crate::shared::write::{Kind, claim, write_files};
use crate::shared::{failures, host};
use serde_json::{Value, json};
use splitbrain_engine::run::interrupt;
use splitbrain_explain::smallest::Failing;
use splitbrain_report::files::failure::FailureFile;
use splitbrain_report::files::scenario::text;
use splitbrain_report::files::smallest::concise;
use splitbrain_report::text::table::count;
use splitbrain_scenario::{Outdated, RunOptions};
use splitbrain_search::replay::{FoundBy, NewFailure, Recovery};
use splitbrain_search::shrink::Reason;
use std::path::Path;

/// An outdated schedule, after the search for its failure.
pub(super) struct Searched<'a> {
    opened: &'a Opened<'a>,
    /// The stored check, unless the schedule expects no failure.
    check: Option<&'a str>,
    outdated: Outdated,
    recovery: Recovery<'a>,
    pub replayed: Replayed,
}

/// Searches for the failure of `check`. Returns `None` unless the protocol has changed since another version wrote the
/// schedule. `seeds` is the value of `--search`.
pub(super) fn search<'a>(
    opened: &'a Opened<'a>,
    check: Option<&'a str>,
    seeds: Option<u64>,
    searcher: Searcher,
) -> Result<Option<Searched<'a>>, Failure> {
    let Some(version) = opened.scenario.other_version_of_schedule() else { return Ok(None) };
    let run = opened.ready.run(0, RunOptions::default());

    // A failure file names its check outside of its scenario, so its run cannot know what it has lost.
    let failed = Reason::of(&run.summary, &opened.scenario.file.expect).map(|(reason, _)| reason.check);
    let outdated = match &run.observations.outdated {
        Some(outdated) => outdated.clone(),
        None if check.is_none() || check == failed.as_deref() => return Ok(None),
        None => Outdated { version: version.to_owned(), first_impossible: None },
    };

    let mut recovery = Recovery::new(opened.entry, &opened.ready)?;
    if let Some(check) = check {
        let origin = &opened.scenario.origin;
        searcher.run(origin, |say| recovery.search(check, seeds, &mut |done| say(count(done, "seed"))))?;
    }

    let replayed = Replayed::of_run(&run, check.map(str::to_owned)).in_words_of(opened);
    let mut searched = Searched { opened, check, outdated, recovery, replayed };
    searched.answer();
    Ok(Some(searched))
}

impl Searched<'_> {
    fn answer(&mut self) {
        let none = format!("no failure in the lines that fit, nor in a hunt of {}", count(self.recovery.seeds, "seed"));
        let (answer, state, result) = match (&self.recovery.failure, self.check) {
            (Some(failure), None) => {
                self.replayed.check = Some(failure.check.clone());
                (Answer::StillFails, "fails", in_words(failure))
            }
            (Some(failure), Some(check)) if failure.check == check => {
                (Answer::StillFails, "still fails", in_words(failure))
            }
            (Some(failure), Some(_)) => (Answer::StillFails, "fails differently", in_words(failure)),
            (None, _) if interrupt::is_set() => (Answer::CannotTell, "cannot tell", INTERRUPTED.to_owned()),
            (None, None) => (Answer::CannotTell, "cannot tell", "the lines that fit pass".to_owned()),
            // Nobody has repaired a planted bug, and skipped lines have tested nothing.
            (None, Some(_)) if self.has_planted_bug() || self.outdated.first_impossible.is_some() => {
                (Answer::CannotTell, "cannot tell", format!("{none}; `--search` tries more"))
            }
            (None, Some(_)) => (Answer::Fixed, "no longer fails", none),
        };

        self.replayed.answer = answer;
        self.replayed.state = state;
        self.replayed.details = format!("{}; {result}", self.outdated);
        self.replayed.runs += self.recovery.seeds;
    }

    fn has_planted_bug(&self) -> bool {
        self.opened.scenario.file.without_bugs().is_some()
    }

    /// Returns the failure that may replace the stored one. That of another check needs the same planted bug as its
    /// cause, or the file would forget its own bug.
    fn successor(&self) -> Option<&NewFailure> {
        let failure = self.recovery.failure.as_ref()?;
        if self.check == Some(&failure.check) || self.has_planted_bug() { Some(failure) } else { None }
    }

    /// Replaces a schedule with one of today's protocol.
    pub fn update_schedule(&mut self, path: &Path, searcher: Searcher) -> Result<(), Failure> {
        let destination = claim(path, Kind::Update)?;
        let stored = &self.opened.scenario.file;
        let renewed = match self.check {
            Some(_) => self.successor().and_then(|failure| self.smallest(failure, searcher)),
            None => Some(played(&self.recovery.fitting.scenario().file)),
        };
        // An interrupt may have cut the runs short.
        let Some(mut renewed) = renewed.filter(|_| !interrupt::is_set()) else {
            self.replayed.details += "; the file stays as it is";
            return Ok(());
        };

        // A description of another check would be wrong now.
        if self.replayed.state != "fails differently" {
            renewed["about"] = json!(stored.about);
        }
        if let Some(source) = &stored.source {
            renewed["source"] = json!(source);
        }
        let lines_after = renewed["schedule"].as_array().map_or(0, Vec::len);
        let lines_before = stored.schedule.as_ref().map_or(0, Vec::len);
        write_files(&[destination.data(&text(&stamped(renewed)))])?;
        self.replayed.details += "; the file now has that run";
        // A schedule without a failure passes from now on, however little is left of it.
        if self.check.is_none() {
            self.replayed.details += &format!(", with {} instead of {lines_before}", count(lines_after as u64, "line"));
        }
        Ok(())
    }

    fn smallest(&self, failure: &NewFailure, searcher: Searcher) -> Option<Value> {
        let failing = Failing::of(self.opened.entry, failure.ready.scenario(), failure.seed)?;
        let shrunk = searcher.pool.install(|| shrink(failing, true, searcher.quiet));
        Some(concise(&self.opened.scenario, &shrunk))
    }

    /// Returns a failure file with the run of today's protocol, if there is one.
    pub fn renewed(&mut self, stored: &FailureFile) -> Result<Option<FailureFile>, Failure> {
        let Some(NewFailure { ready, seed, .. }) = self.successor() else { return Ok(None) };
        let Some(file) = failures::of_finished(ready, *seed, &host::run(ready, *seed))? else { return Ok(None) };
        self.replayed.details += "; the file now has that run";
        Ok(Some(FailureFile { id: stored.id.clone(), accepted: stored.accepted.clone(), ..file }))
    }
}

fn in_words(NewFailure { check, evidence, found_by, seed, .. }: &NewFailure) -> String {
    let run = match found_by {
        FoundBy::Lines => "the lines that fit fail".to_owned(),
        FoundBy::Continuation => "a search from the end of the lines that fit fails".to_owned(),
        FoundBy::Hunt => format!("seed {seed} of a hunt with its settings fails"),
    };
    format!("{run} {check}: {evidence}")
}
