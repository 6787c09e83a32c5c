//! Obligations: actions that nodes have started and must complete in time.

use super::{Circumstances, IN_DUE_TIME, LivenessMonitor, StablePeriod};
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::family::Obligation;

impl LivenessMonitor {
    /// Registers a new obligation, or that earlier obligations have been met.
    pub fn obligation(&mut self, node: NodeId, obligation: Obligation, moment: Circumstances) {
        match obligation {
            Obligation::Made { number, what } => {
                let known = self.obligations.iter().any(|(known, ..)| *known == number);
                // The obligation may depend on any node, so all nodes must be free of faults. For example, the
                // designated successor of a leader may have crashed.
                let all = self.is_all_due(moment);
                // An obsolete obligation cannot be met any more, because another node has already moved on.
                if all && !known && number >= self.met_before {
                    self.obligations.push((number, format!("{node} {what}"), moment.now));
                }
            }
            Obligation::MetBefore(number) => {
                self.check_obligations(moment);
                self.met_before = self.met_before.max(number);
                self.obligations.retain(|(made, ..)| *made >= number);
            }
        }
    }

    /// Returns whether the disturbance has passed. Before that, another node may already be ahead of the leader, which
    /// makes its obligations obsolete.
    fn is_calm(&self, moment: Circumstances) -> bool {
        let (Some(bounds), Some(period)) = (&self.bounds, &self.period) else { return false };
        self.leads.is_some() && self.in_calm(period, moment) > bounds.due
    }

    /// Returns whether all nodes have been calm for so long that nothing may be overdue.
    pub fn is_all_due(&self, moment: Circumstances) -> bool {
        self.period.as_ref().is_some_and(StablePeriod::is_whole) && self.is_calm(moment)
    }

    /// Reports what the oracle has found unfinished at such a time.
    pub fn check_unfinished(&mut self, unfinished: Option<Evidence>, moment: Circumstances) {
        self.checked[IN_DUE_TIME] += u64::from(unfinished.is_some());
        if let (Some(what), None) = (unfinished, &self.found[IN_DUE_TIME]) {
            let evidence = phrase!("{what} at {}, {}", moment.now.rounded(), self.circumstances(moment));
            self.find(IN_DUE_TIME, evidence, moment);
        }
    }

    /// Checks whether an obligation is overdue.
    pub fn check_obligations(&mut self, moment: Circumstances) {
        let Some(bounds) = self.bounds else { return };
        let after_faults = self.period.as_ref().map_or(Nanos::ZERO, |period| moment.now.saturating_sub(period.since));
        self.checked[IN_DUE_TIME] += if after_faults > bounds.due { self.obligations.len() as u64 } else { 0 };
        let late = self.obligations.iter().find(|(.., made)| moment.now.saturating_sub(*made) > bounds.due);
        if let (Some((_, what, made)), None) = (late, &self.found[IN_DUE_TIME]) {
            let (made, now, due) = (made.rounded(), moment.now.rounded(), bounds.due.rounded());
            let env = self.circumstances(moment);
            let evidence = evidence!(
                "obligation",
                "{what} at {made}, but this was not complete at {now}, {env}; the limit is {due}"
            );
            self.find(IN_DUE_TIME, evidence, moment);
        }
    }
}
