//! The checks that users name themselves, so that no table of a family has them.

use super::{CheckResults, Counter};
use crate::spec::evidence::Evidence;

impl CheckResults {
    /// Counts a check of a property, and reports its result.
    pub fn check_own(&mut self, name: &'static str, result: Result<(), Evidence>) {
        let place = self.own_counters.iter().position(|counter| counter.name == name).unwrap_or_else(|| {
            self.own_counters.push(Counter { name, enabled: !self.is_excepted(name), checked: 0 });
            self.own_counters.len() - 1
        });

        let counter = &mut self.own_counters[place];
        counter.checked += 1;
        if let (true, Err(evidence)) = (counter.enabled, result) {
            self.fail_own(name, evidence);
        }
    }

    /// Reports a failure under a name, without counting a check.
    pub fn fail_own(&mut self, name: &'static str, evidence: Evidence) {
        if self.violated.is_none() {
            (self.violated, self.own_name) = (Some((0, evidence)), Some(name));
        }
    }

    /// Reports the failure of a check that a program has named. The invariant at index `place` stands for all of those.
    pub fn fail_as(&mut self, place: usize, name: &str, evidence: Evidence) {
        if self.violated.is_none() {
            self.check(place, Err(evidence));
            self.own_name = self.violated.is_some().then(|| crate::compact::interned::intern(name));
        }
    }

    /// Returns the name of the violation if it has its own. Its index then means nothing.
    pub fn take_own_name(&mut self) -> Option<&'static str> {
        self.own_name.take()
    }

    /// Returns the number of the current step. The exhaustive search has none.
    pub fn step(&self) -> Option<u64> {
        self.step
    }

    /// Sets the number of the current step. The engine calls this.
    pub fn set_step(&mut self, step: u64) {
        self.step = Some(step);
    }

    /// Notes that a property which must hold sometimes holds now.
    pub fn note_reached(&mut self, name: &'static str) {
        if !self.reached.contains(&name) {
            self.reached.push(name);
        }
    }

    /// Returns the names of those that have held.
    pub fn reached(&self) -> &[&'static str] {
        &self.reached
    }
}
