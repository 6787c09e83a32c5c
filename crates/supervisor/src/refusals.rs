//! Remembers the system calls that the simulated machine has refused, because they can explain a failed start.

use nix::libc;

/// A program that makes so many further calls has done without the refused one. Its last words do not count.
const CALLS_OF_FALLBACK: u32 = 100;

#[derive(Default)]
pub struct Refusals {
    /// In the order of their first refusals.
    names: Vec<&'static str>,
    calls_since: u32,
}

impl Refusals {
    pub(crate) fn on_call(&mut self, number: i64) {
        self.calls_since = self.calls_since.saturating_add(u32::from(number != libc::SYS_write));
    }

    pub(crate) fn on_refused(&mut self, number: i64, name: &'static str) {
        // The C library tries these in every program, and needs neither.
        if [libc::SYS_rseq, libc::SYS_clone3].contains(&number) {
            return;
        }
        self.calls_since = 0;
        if !self.names.contains(&name) {
            self.names.push(name);
        }
    }

    /// Returns whether the program has hardly done anything since a refusal.
    pub fn is_recent(&self) -> bool {
        !self.names.is_empty() && self.calls_since < CALLS_OF_FALLBACK
    }

    /// Returns a clause that names the calls. It is empty if there are none.
    pub fn clause(&self) -> String {
        match self.names.is_empty() {
            true => String::new(),
            false => format!(" (the simulated machine has refused its calls of `{}`)", self.names.join("`, `")),
        }
    }
}
