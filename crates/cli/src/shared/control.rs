//! Records what the programs that have a failure do, so that `replay` can compare a changed one.

use crate::shared::output::{say, warn_once};
use crate::shared::progress::{Progress, deadline};
use crate::shared::workers::Workers;
use splitbrain_core::node::Nanos;
use splitbrain_engine::run::interrupt;
use splitbrain_registry::Entry;
use splitbrain_report::files::failure::FailureFile;
use splitbrain_report::text::table::count;
use splitbrain_scenario::{Prepared, Scenario};
use splitbrain_search::replay::{Control, Rate, Stored};

/// A log file gets a line this often. Some CI services end a job that is silent for minutes.
const LINE_EVERY: Nanos = Nanos::from_secs(30);

/// What the searches of one command share.
#[derive(Clone, Copy)]
pub(crate) struct Searcher<'a> {
    pub pool: &'a Workers,
    pub quiet: bool,
}

pub(crate) fn stored<'a>(file: &'a FailureFile, ready: &'a Prepared) -> Stored<'a> {
    let FailureFile { seed, check, kind, evidence, struck, control, .. } = file;
    let (struck, control) = (struck.as_deref(), control.as_ref());
    Stored { ready, seed: seed.0, check, kind: kind.as_deref(), evidence: Some(evidence), struck, control }
}

impl Searcher<'_> {
    /// Runs a search on all threads, and shows what it says about its progress after `what`.
    pub fn run<T: Send>(self, what: &str, search: impl FnOnce(&mut dyn FnMut(String)) -> T + Send) -> T {
        let mut progress = Progress::new(self.quiet);
        let mut is_due = deadline(Some(LINE_EVERY));
        let mut show = |done| {
            let line = format!("{what}: {done}");
            progress.say(&line);
            if !self.quiet && !progress.is_enabled() && is_due() {
                say(&format!("searching: {line}"));
                is_due = deadline(Some(LINE_EVERY));
            }
        };
        self.pool.install(|| search(&mut show))
    }

    /// Measures the control of a failure that has just been stored. An interrupt leaves the control as it is.
    pub fn first_control(self, entry: &Entry, file: &FailureFile) -> Option<Control> {
        let Some(mut control) = self.measure(entry, file, None) else { return file.control.clone() };
        control.places = file.control.as_ref().map(|stored| stored.places.clone()).unwrap_or_default();
        Some(control)
    }

    /// Finds the places of a failure again, and measures its control. Returns `None` after an interrupt.
    pub fn control(self, entry: &Entry, file: &FailureFile, seeds: Option<u64>) -> Option<Control> {
        let places = places(entry, file).map(|control| control.places).unwrap_or_default();
        let mut control = self.measure(entry, file, seeds)?;
        control.places = places;
        Some(control)
    }

    fn measure(self, entry: &Entry, file: &FailureFile, seeds: Option<u64>) -> Option<Control> {
        let what = format!("control for {}", file.check);
        reopened(entry, file, |stored| {
            self.run(&what, |say| stored.measure(seeds, &mut |seeds| say(count(seeds, "seed"))))
        })
    }

    /// Repeats the control with today's programs.
    pub fn rate(self, entry: &Entry, file: &FailureFile) -> Option<Rate> {
        let what = format!("rate of {}", file.check);
        reopened(entry, file, |stored| self.run(&what, |say| stored.rate(&mut |seeds| say(count(seeds, "seed")))))
    }
}

/// Returns a control with the places of a failure of servers, but without a rate. That takes only one run.
pub(crate) fn places(entry: &Entry, file: &FailureFile) -> Option<Control> {
    if !entry.kind().needs_programs || interrupt::is_set() {
        return None;
    }
    let mut control = file.control.clone().unwrap_or_default();
    control.places = reopened(entry, file, |stored| {
        if stored.ready.kind().has_places { Some(stored.places(file.cause.as_ref())) } else { None }
    })?;
    // An interrupted run has reached only some of them.
    if interrupt::is_set() { None } else { Some(control) }
}

/// Reads the failure as `replay` will, because both must make the same runs.
fn reopened<T>(entry: &Entry, file: &FailureFile, search: impl FnOnce(Stored) -> Option<T>) -> Option<T> {
    let text = serde_json::to_string(file).ok()?;
    let Ok(ready) = Scenario::parse(&text, &file.name(), &[]).and_then(|scenario| entry.load(scenario)) else {
        warn_once(format!("the rate of {} is not measured: `replay` says why it does not open", file.name()));
        return None;
    };
    search(stored(file, &ready))
}
