//! Shows the progress of long work on standard error, if that is a terminal.

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressFinish, ProgressStyle};
use splitbrain_core::node::Nanos;
use splitbrain_core::text::escape;
use std::time::Duration;

/// The time between two updates of the elapsed time.
const TICK: Duration = Duration::from_millis(200);

/// Prints a line about the start of real servers now and then, once that has taken long. This is for log files too.
#[expect(clippy::disallowed_types, reason = "a person waits, outside of every run")]
pub(crate) fn show_slow_start(line: &str) {
    use std::time::Instant;
    static NEXT: std::sync::Mutex<Option<Instant>> = std::sync::Mutex::new(None);

    let (now, Ok(mut next)) = (Instant::now(), NEXT.lock()) else { return };
    if now >= *next.get_or_insert(now + Duration::from_secs(5)) {
        *next = Some(now + Duration::from_secs(2));
        crate::shared::output::say(&format!("starting: {line}"));
    }
}

/// Returns a function that tells whether this time is over.
#[expect(clippy::disallowed_types, reason = "a person waits, outside of every run")]
pub(crate) fn deadline(time: Option<Nanos>) -> impl Fn() -> bool {
    let end = time.map(|time| std::time::Instant::now() + Duration::from_nanos(time.0));
    move || end.is_some_and(|end| std::time::Instant::now() >= end)
}

/// One line that is redrawn. It disappears when it is cleared or dropped.
pub(crate) struct Progress {
    is_enabled: bool,
    /// The line, and its layout.
    shown: Option<(ProgressBar, String)>,
}

impl Progress {
    pub fn new(quiet: bool) -> Self {
        Progress { is_enabled: !quiet && !ProgressDrawTarget::stderr().is_hidden(), shown: None }
    }

    /// Returns whether anything is shown.
    pub fn is_enabled(&self) -> bool {
        self.is_enabled
    }

    /// Shows what is being done, for work of unknown size.
    pub fn say(&mut self, text: &str) {
        self.show("{elapsed:>3} {wide_msg}", text, 0, 0);
    }

    /// Shows a bar, and an estimate of the remaining time. `units` names what is counted.
    pub fn count(&mut self, text: &str, done: u64, all: u64, units: &str) {
        let amount = format!("[{{bar:20}}] {{human_pos}} of {{human_len}} {units}");
        // An estimate needs the time between two counts.
        let has_rate = self.shown.as_ref().is_some_and(|(bar, layout)| layout.contains("eta") || bar.position() < done);
        let estimate = if has_rate { ", about {eta} left" } else { "" };
        self.show(&format!("{amount}{estimate}  {{wide_msg}}"), text, done, all);
    }

    fn show(&mut self, layout: &str, text: &str, done: u64, all: u64) {
        if !self.is_enabled {
            return;
        }
        let style = || ProgressStyle::with_template(layout).expect("a valid layout").progress_chars("=> ");
        let (bar, before) = self.shown.get_or_insert_with(|| {
            // Work that an earlier command has done must not count for the estimate.
            let bar = ProgressBar::new(all).with_style(style()).with_finish(ProgressFinish::AndClear);
            bar.set_position(done);
            bar.reset_eta();
            bar.enable_steady_tick(TICK);
            (bar, layout.to_owned())
        });
        bar.set_length(all);
        bar.set_position(done);
        if before != layout {
            bar.set_style(style());
            layout.clone_into(before);
        }
        bar.set_message(escape::line(text).into_owned());
    }

    /// Hides the line while something else is printed.
    pub fn hidden<T>(&self, print: impl FnOnce() -> T) -> T {
        match &self.shown {
            Some((bar, _)) => bar.suspend(print),
            None => print(),
        }
    }

    pub fn clear(&mut self) {
        if let Some((bar, _)) = self.shown.take() {
            bar.finish_and_clear();
        }
    }
}
