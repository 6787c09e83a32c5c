//! The validation and the description of a failpoint.

use super::{Failpoint, Length};
use splitbrain_core::node::Nanos;
use splitbrain_core::programs::failpoints::{FailpointAction, Selector, Side};
use splitbrain_core::programs::places::CallKind;
use splitbrain_core::programs::places::check_pattern;

impl Failpoint {
    pub(crate) fn selector(&self) -> Selector {
        let Failpoint { place, call, file, function, line, .. } = self.clone();
        Selector { place, call, file, function, line }
    }

    pub(super) fn headline(&self, target: &str) -> String {
        let parts = [
            Some(self.call.map_or("a call", CallKind::word).to_owned()),
            self.file.clone(),
            self.line.as_ref().map(|line| format!("\"{line}\"")),
            self.function.as_ref().map(|function| format!("in {function}")),
            self.place.map(String::from),
        ];
        let place = parts.into_iter().flatten().collect::<Vec<_>>().join(" ");
        format!("failpoint on {target}: {} {} {place}", self.does.word(), self.side.word())
    }

    /// Returns the wrong key, and the reason.
    pub(super) fn check(&self, length: Option<Length>) -> Result<(), (&'static str, String)> {
        for (key, text) in [("file", &self.file), ("function", &self.function), ("line", &self.line)] {
            if text.as_ref().is_some_and(|text| text.trim().is_empty()) {
                return Err((key, "the text is empty: leave the key out to match every call".to_owned()));
            }
        }
        self.file.as_deref().map_or(Ok(()), check_pattern).map_err(|why| ("file", why))?;

        let (key, why) = if self.selector() == Selector::default() {
            ("call", "a failpoint needs at least one of `call`, `file`, `function`, `line` and `place`")
        } else if self.file.is_some() && (self.line.is_some() || self.call.is_some_and(|call| !call.is_on_disk())) {
            ("file", "a call that sends or logs has no file: leave `file` out")
        } else if self.line.is_some() && self.call.is_some_and(|call| call != CallKind::Log) {
            ("line", "only the call `log` has a line: leave `line` or `call` out")
        } else if self.does == FailpointAction::Error && self.side == Side::After {
            ("side", "found `after`, expected `before`: an error replaces the call")
        } else if self.does == FailpointAction::Error && length.is_some() {
            ("for", "an error hits one call: leave `for` out, and use `every` for more")
        } else if matches!(self.does, FailpointAction::Stall | FailpointAction::Pause)
            && length == Some(Length::For(Nanos::ZERO.into()))
        {
            ("for", "0s is not allowed: expected more than 0s")
        } else if length == Some(Length::Forever) {
            ("for", "found `forever`, expected a time; without `for`, it lasts until the faults end")
        } else if self.choice.is_some() && !self.does.is_power_failure() {
            ("choice", "only `crash` and `crash-all` lose unsynced changes: leave `choice` out")
        } else {
            return Ok(());
        };
        Err((key, why.to_owned()))
    }
}
