//! The verdict on a sweep. It combines the worst result of a seed with everything that no seed showed.

use super::{Group, Total};
use crate::outcomes::Shown;
use crate::repeat::Repeated;
use splitbrain_scenario::{Expect, SeedRange, VerdictKind, true_at_start};

/// The worst verdict so far, and all reasons.
struct Worst {
    kind: VerdictKind,
    reasons: Vec<String>,
}

impl Worst {
    fn add(&mut self, kind: VerdictKind, reason: String) {
        if kind.badness() > self.kind.badness() {
            self.kind = kind;
        }
        self.reasons.push(reason);
    }
}

impl Total {
    /// Returns the verdict on the seeds that were run, and the reasons if it is not a pass.
    pub(super) fn verdict(&self, failures: &[Group], asked: SeedRange, expect: &Expect) -> (VerdictKind, Vec<String>) {
        let mut worst = Worst { kind: VerdictKind::Pass, reasons: Vec::new() };
        for group in failures.iter().filter(|group| group.kind != VerdictKind::Nondeterministic) {
            worst.add(group.kind, format!("{}: {} of {} seeds", group.cause, group.count, self.count));
        }
        let interrupted = u128::from(self.count) < asked.count() && !self.stopped;
        if interrupted {
            let (count, all) = (self.count, asked.count());
            worst.add(VerdictKind::Undecided, format!("interrupted: {count} of {all} seeds were run"));
        }
        if self.twice.differing > 0 {
            let Repeated { seeds, differing, .. } = self.twice;
            let reason = format!("{differing} of {seeds} seeds gave two different runs when run twice");
            worst.add(VerdictKind::Nondeterministic, reason);
        }
        if self.count == 0 {
            worst.add(VerdictKind::Vacuous, "no seed was run".to_owned());
        }
        for (reach, _) in expect.reaches.iter().zip(&self.reached_at_start).filter(|(_, at_start)| **at_start) {
            worst.add(VerdictKind::Vacuous, true_at_start(reach));
        }
        // After an interrupt, missing events may still occur with the remaining seeds.
        if !interrupted {
            self.missing(expect, &mut worst);
        }
        (worst.kind, worst.reasons)
    }

    /// Adds everything that at least one seed should have shown and none did.
    fn missing(&self, expect: &Expect, worst: &mut Worst) {
        let (found, hollow) = (self.outcomes.count(Shown::AsExpected), self.outcomes.count(Shown::Vacuous));
        if let (Some(expected), 0, 0) = (&expect.violates, found, hollow) {
            let reason = format!("expected a violation of {expected}, found none");
            worst.add(VerdictKind::Unmet, reason);
        }
        for (reach, _) in expect.reaches.iter().zip(&self.reached).filter(|(_, count)| **count == 0) {
            worst.add(VerdictKind::Vacuous, format!("`{reach}` was not reached in any seed"));
        }
        for fault in self.faults.iter().filter(|fault| fault.effective == 0 && !self.allows_idle_faults) {
            worst.add(VerdictKind::Vacuous, format!("the fault `{}` had no effect in any seed", fault.fault));
        }
        for bug in self.bugs.iter().filter(|bug| bug.acted == 0) {
            worst.add(VerdictKind::Vacuous, format!("the planted bug `{}` never took effect in any seed", bug.bug));
        }
        self.sometimes.missed().for_each(|reason| worst.add(VerdictKind::Vacuous, reason));
        // Even if every fact, fault and bug appeared with some seed, there may be no single run with everything that it
        // needs.
        let none_shows = if expect.violates.is_some() { found == 0 && hollow > 0 } else { self.vacuous == self.count };
        if let (Some((seed, why)), true, true) = (&self.first_vacuous, none_shows, worst.reasons.is_empty()) {
            worst.add(VerdictKind::Vacuous, format!("every seed alone is vacuous; seed {seed}: {why}"));
        }
    }
}
