//! Finds the smallest form of a failing run, for every command that shrinks and for the site.

mod of_hunt;

use crate::explanation::Explanation;
use splitbrain_engine::observe::trace::Recording;
use splitbrain_engine::run::interrupt;
use splitbrain_registry::Entry;
use splitbrain_scenario::{Expect, Finished, Prepared, RunOptions, Scenario, ScenarioFile};
use splitbrain_search::shrink::{
    Failure, Form, Load, Part, Reason, Schedule, Stage, first_failure, parts, smallest_form,
};

/// Learns how far shrinking has come.
pub type Progress<'p> = &'p mut dyn FnMut(Stage);

/// A failing run and its smallest form.
pub struct Shrunk<'e> {
    /// The protocol.
    pub entry: &'e Entry,
    /// The failure as it was found.
    pub original: Failure,
    /// The smallest failure. Its scenario expects it.
    pub failure: Failure,
    /// That scenario, ready to run.
    pub ready: Box<Prepared>,
    /// What sort of run it is.
    pub smallest: Smallest,
}

/// The smallest form of a failure. After an interrupt, it may have no explanation.
pub enum Smallest {
    /// A list of steps.
    Schedule {
        /// Its run.
        explained: Option<Box<Explained>>,
        /// Whether each step is needed.
        is_minimal: bool,
        /// Whether the steps are only an excerpt: see [`Failure::shrinks_to_excerpt`].
        is_excerpt: bool,
    },
    /// A simpler scenario, because no schedule repeats the failure.
    Scenario {
        /// Its run.
        explained: Option<Box<Explained>>,
        /// What happens without each of its parts.
        needed: Vec<Part>,
    },
    /// The run of real servers, with faults and operations at fixed times.
    Timeline(Box<Recording>),
}

/// A recorded run, with the steps that explain its failure.
pub struct Explained {
    /// Its seed.
    pub seed: u64,
    /// The run.
    pub finished: Finished,
    /// The steps.
    pub explanation: Explanation,
}

impl Shrunk<'_> {
    /// Returns the smallest scenario.
    pub fn file(&self) -> &ScenarioFile {
        &self.failure.file
    }

    /// Returns the smallest run, unless servers have run it or an interrupt has cut it short.
    pub fn explained(&self) -> Option<&Explained> {
        match &self.smallest {
            Smallest::Schedule { explained, .. } | Smallest::Scenario { explained, .. } => explained.as_deref(),
            Smallest::Timeline(_) => None,
        }
    }

    /// Returns the lengths of the prefix and of the cycle, if the run ends in one.
    pub fn lasso(&self) -> Option<(usize, usize)> {
        let Explanation { steps, cycle } = &self.explained()?.explanation;
        Some((steps.len(), cycle.as_ref()?.len()))
    }

    /// Returns the number of steps that remain. For a stall, these are its prefix and one round of its cycle.
    pub fn steps(&self) -> u64 {
        self.lasso().map_or(self.failure.steps, |(prefix, cycle)| (prefix + cycle) as u64)
    }
}

/// A run that fails.
pub struct Failing<'e> {
    entry: &'e Entry,
    scenario: Scenario,
    failed: Failure,
}

impl<'e> Failing<'e> {
    /// Returns `None` if the run from `seed` does not fail.
    pub fn of(entry: &'e Entry, scenario: &Scenario, seed: u64) -> Option<Self> {
        let read = as_if_read(scenario, &scenario.file)?;
        let failed = first_failure(&|file| loaded(entry, &read, file), &scenario.file, seed)?;
        Some(Failing { entry, scenario: read, failed })
    }

    /// Returns why the run fails.
    pub fn reason(&self) -> &Reason {
        &self.failed.reason
    }

    /// See [`Failure::shrinks_to_excerpt`].
    pub fn shrinks_to_excerpt(&self) -> bool {
        self.failed.shrinks_to_excerpt()
    }

    /// Shrinks the run. It becomes a schedule only `by_steps`.
    pub fn shrink(self, by_steps: bool, progress: Progress) -> Shrunk<'e> {
        let Failing { entry, scenario, mut failed } = self;
        let load = |file: &ScenarioFile| loaded(entry, &scenario, file);
        let mut start = failed.clone();

        // The size of a schedule is that of its lines, before and after.
        let ready = failed.file.schedule.as_ref().and_then(|_| load(&failed.file));
        failed.steps = ready.and_then(|ready| Some(ready.steps(0).ok()?.count() as u64)).unwrap_or(failed.steps);

        start.file.expect = expecting(&failed.file.expect, &failed);
        let is_excerpt = start.shrinks_to_excerpt();
        let (failure, ready, smallest) = match smallest_form(&load, start, by_steps, progress) {
            Form::Steps(Schedule { mut failure, all_needed }) => {
                let ready = finish(&load, &mut failure);
                let explained = Explained::by_all_steps(&ready);
                (failure, ready, Smallest::Schedule { explained, is_minimal: all_needed, is_excerpt })
            }
            Form::Scenario(mut failure) => {
                let needed = if interrupt::is_set() { Vec::new() } else { parts(&load, &failure) };
                let ready = finish(&load, &mut failure);
                let explained = Explained::by_condensing(&ready, &failure.reason);
                (failure, ready, Smallest::Scenario { explained, needed })
            }
            Form::Timeline(mut failure) => {
                let ready = finish(&load, &mut failure);
                let recording = ready.run(failure.seed(), RunOptions::recording(true)).recording.unwrap_or_default();
                (failure, ready, Smallest::Timeline(Box::new(recording)))
            }
        };
        Shrunk { entry, original: failed, failure, ready, smallest }
    }
}

impl Explained {
    fn by_all_steps(ready: &Prepared) -> Option<Box<Self>> {
        // An interrupt ends the runs of programs, so the steps would be those of a run that is cut short.
        if !ready.kind().is_cheap_to_repeat && interrupt::is_set() {
            return None;
        }
        let finished = in_words(ready, 0);
        let explanation = Explanation::by_all_steps(finished.recording.as_ref()?);
        Some(Box::new(Explained { seed: 0, finished, explanation }))
    }

    fn by_condensing(ready: &Prepared, reason: &Reason) -> Option<Box<Self>> {
        // The steps would be those of a run that is cut short.
        if interrupt::is_set() {
            return None;
        }
        let seed = ready.scenario().file.seeds_to_run().first;
        let finished = in_words(ready, seed);
        let explanation = Explanation::by_condensing(&finished, finished.recording.as_ref()?, &reason.check);
        Some(Box::new(Explained { seed, finished, explanation }))
    }
}

/// Records a run, with the protocol's words for its steps.
fn in_words(ready: &Prepared, seed: u64) -> Finished {
    ready.run(seed, RunOptions { words: true, ..RunOptions::recording(true) })
}

/// Makes the smallest scenario expect its stall, removes its needless settings, and prepares it.
fn finish(load: &Load, failure: &mut Failure) -> Box<Prepared> {
    const IS_VALID: &str = "it has run, and lacks only settings that change nothing";

    if failure.reason.is_stall() && failure.file.expect.stalls.is_none() {
        failure.file.expect.stalls = longest_phrase(&failure.evidence);
    }
    if load(&failure.file).expect(IS_VALID).kind().varies_config {
        drop_needless_settings(load, &mut failure.file);
    }
    load(&failure.file).expect(IS_VALID)
}

/// Returns a changed scenario as it is after it was written to a file, which forgets how it has come about.
pub fn as_if_read(scenario: &Scenario, file: &ScenarioFile) -> Option<Scenario> {
    let text = file.to_json().ok()?.to_string();
    Scenario::parse(&text, &scenario.origin, &[]).ok().map(Scenario::into_variant)
}

fn loaded(entry: &Entry, original: &Scenario, file: &ScenarioFile) -> Option<Box<Prepared>> {
    entry.load(original.with_file(file.clone()).ok()?).ok()
}

/// Removes the keys of `config` without which the run is exactly the same. That must also hold for correct nodes,
/// because a planted bug may be to ignore a key.
fn drop_needless_settings(load: &Load, file: &mut ScenarioFile) {
    let run = |file: &ScenarioFile| {
        let summary = load(file)?.run(file.seeds_to_run().first, RunOptions::default()).summary;
        Some((summary.digest, summary.ending))
    };
    let result = |file: &ScenarioFile| {
        let correct = file.without_bugs().map(|correct| ScenarioFile { lenient: file.schedule.is_some(), ..correct });
        Some((run(file)?, correct.as_ref().and_then(run)))
    };
    let Some(wanted) = result(file).filter(|_| !interrupt::is_set()) else { return };

    for key in file.config.clone().keys() {
        let mut fewer = file.clone();
        fewer.config.remove(key);
        if result(&fewer).as_ref() == Some(&wanted) {
            *file = fewer;
        }
    }
}

/// Returns the expectation that the run fails as it does.
fn expecting(expect: &Expect, found: &Failure) -> Expect {
    let (violates, stalls) = match found.reason.is_stall() {
        true => (None, expect.stalls.clone()),
        false => (Some(found.reason.check.clone()), None),
    };
    Expect { violates, stalls, reaches: Vec::new(), limits: Default::default(), ..expect.clone() }
}

/// Returns the longest phrase of a reason that contains no names and numbers.
fn longest_phrase(evidence: &str) -> Option<String> {
    let words: Vec<&str> = evidence.split(' ').collect();
    let phrases = words.split(|word| !word.chars().all(char::is_alphabetic)).map(|phrase| phrase.join(" "));
    phrases.max_by_key(String::len).filter(|phrase| !phrase.is_empty())
}
