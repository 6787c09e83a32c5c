//! Records what the programs that have a failure do, so that `replay` can compare a changed one.

use crate::shared::open::Opened;
use crate::shared::output::{say, warn_once};
use crate::shared::progress::{Progress, deadline};
use crate::shared::workers::Workers;
use splitbrain_core::node::Nanos;
use splitbrain_registry::Entry;
use splitbrain_report::failure::FailureFile;
use splitbrain_report::table::count;
use splitbrain_scenario::{Runnable, Scenario};
use splitbrain_search::replay::{Control, Rate, Stored};

/// A log file gets a line this often. Some CI services end a job that is silent for minutes.
const LINE_EVERY: Nanos = Nanos::from_secs(30);

/// What the searches of one command share.
#[derive(Clone, Copy)]
pub(crate) struct Searcher<'a> {
    pub pool: &'a Workers,
    pub quiet: bool,
}

pub(crate) fn stored<'a>(file: &'a FailureFile, ready: &'a dyn Runnable) -> Stored<'a> {
    let FailureFile { seed, check, evidence, struck, control, .. } = file;
    let (struck, control) = (struck.as_deref(), control.as_ref());
    Stored { ready, seed: seed.0, check, evidence: Some(evidence), struck, control }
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

    /// Measures the control of a failure that a scenario has just shown. Returns `None` after an interrupt.
    pub fn first_control(self, opened: &Opened, file: &FailureFile) -> Option<Control> {
        let mut control = self.control(opened.entry, file, None)?;
        if opened.ready.kind().has_places {
            control.written = opened.ready.scenario().file.to_json().ok()?["workload"].as_object().cloned();
        }
        Some(control)
    }

    /// Returns `None` after an interrupt.
    pub fn control(self, entry: &Entry, file: &FailureFile, seeds: Option<u64>) -> Option<Control> {
        let what = format!("control for {}", file.check);
        reopened(entry, file, |stored| {
            let places = if stored.ready.kind().has_places { stored.places(file.cause.as_ref()) } else { Vec::new() };
            let mut control = self.run(&what, |say| stored.measure(seeds, &mut |seeds| say(count(seeds, "seed"))))?;
            control.places = places;
            Some(control)
        })
    }

    /// Repeats the control with today's programs.
    pub fn rate(self, entry: &Entry, file: &FailureFile) -> Option<Rate> {
        let what = format!("rate of {}", file.check);
        reopened(entry, file, |stored| self.run(&what, |say| stored.rate(&mut |seeds| say(count(seeds, "seed")))))
    }
}

/// Reads the failure as `replay` will, because both must make the same runs.
fn reopened<T>(entry: &Entry, file: &FailureFile, search: impl FnOnce(Stored) -> Option<T>) -> Option<T> {
    let text = serde_json::to_string(file).ok()?;
    let Ok(ready) = Scenario::parse(&text, &file.name(), &[]).and_then(|scenario| entry.load(scenario)) else {
        warn_once(format!("the rate of {} is not measured: `replay` says why it does not open", file.name()));
        return None;
    };
    search(stored(file, &*ready))
}
