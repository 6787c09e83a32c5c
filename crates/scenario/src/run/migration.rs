//! Lets the schedules and links of earlier releases open.
//!
//! A seed always runs with today's engine and protocol. A schedule names every message and timer, so it may need the
//! protocol for which it was written. It does not name its release, so it is tried with each behaviour, and the current
//! one wins unless a former one gets further.

use crate::load::scenario::Scenario;
use crate::prepare::prepared::Prepared;
use crate::run::runnable::Runnable;
use splitbrain_core::node::{FormerBehaviour, Revision};
use splitbrain_engine::observe::summary::Ending;

/// Any protocol can have a replicated log as a part.
const FORMER_PARTS: [FormerBehaviour; 2] = [
    FormerBehaviour {
        revision: Revision::Sixth,
        difference: "nodes catch up, repeat messages and answer old ones in other ways",
        is_mistake: false,
    },
    FormerBehaviour {
        revision: Revision::Fifth,
        difference: "the leader of a log does not pipeline, refills no empty disk, and counts confirmations of old \
            terms",
        is_mistake: false,
    },
];

/// How well a schedule fits a behaviour, from worst to best.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Fit {
    /// A line is impossible. The behaviour that gets furthest names the line that is really wrong.
    Until {
        line: usize,
    },
    Whole,
}

impl Scenario {
    /// Writes out the default of 39550568 in a resolved scenario: that release had no plain workloads.
    pub fn use_demanding_workload(&mut self) {
        // Random joins and leaves would undo those of the faults.
        if !self.changes_members()
            && let Some(workload) = self.before_plain.take()
        {
            self.file.workload = *workload;
        }
    }
}

impl Prepared {
    /// Selects the behaviour that fits a schedule. With `lenient`, the user asks what the current protocol does.
    pub(crate) fn migrated(mut self) -> Self {
        if self.schedule.is_none() || self.scenario.file.lenient || !self.kind().has_former_behaviours {
            return self;
        }

        let mut best = self.fit(None);
        for behaviour in self.former_behaviours() {
            if best == Fit::Whole {
                break;
            }
            let fit = self.fit(Some(behaviour));
            if fit > best {
                (best, self.former) = (fit, Some(behaviour));
            }
        }
        self
    }

    /// Iterates over the former behaviours of the protocol, beginning with those that differ least.
    fn former_behaviours(&self) -> impl Iterator<Item = FormerBehaviour> + use<> {
        FORMER_PARTS.into_iter().chain(self.protocol().former_behaviours.iter().copied())
    }

    fn fit(&self, former: Option<FormerBehaviour>) -> Fit {
        match self.ending_with(former) {
            Ending::Unplayable(line) => Fit::Until { line: line.place },
            Ending::Completed | Ending::Violated(_) | Ending::Stalled(_) | Ending::Undecided(_) => Fit::Whole,
        }
    }

    fn ending_with(&self, former: Option<FormerBehaviour>) -> Ending {
        let lines = self.schedule.as_deref().expect("only a schedule is migrated");
        self.judged(self.play_strictly(lines, false, self.blueprint_of(former))).summary.ending
    }

    /// Says that the verdict is not about the current protocol, or that only a former one has a violation.
    pub(crate) fn warning_of_migration(&self) -> Option<String> {
        let (origin, protocol) = (&self.scenario.origin, &self.scenario.file.protocol);
        let release = |former: FormerBehaviour, is_mistake: bool| {
            let remark = if is_mistake { "; that mistake is corrected" } else { "" };
            format!("`{protocol}` of an earlier release, in which {}{remark}", former.difference)
        };

        if let Some((needed, is_ours)) = self.needed_behaviour() {
            let release = release(needed, needed.is_mistake || is_ours);
            return Some(format!("{origin}: the violation of this schedule needs {release}"));
        }
        let former = self.former?;
        Some(format!("{origin}: this schedule plays with {}", release(former, former.is_mistake)))
    }

    /// Finds a former behaviour with a violation, if the schedule plays without one. Also tells whether the violation
    /// occurs without planted bugs.
    fn needed_behaviour(&self) -> Option<(FormerBehaviour, bool)> {
        let lines = self.schedule.as_deref().filter(|_| self.kind().has_former_behaviours)?;

        // An exported run expects nothing, although it may have had a violation. A schedule by hand has stored no run.
        let expected = self.scenario.file.expect.violates.as_deref();
        let may_have_violated = expected.is_some() || self.scenario.file.written_by().is_some();
        if !may_have_violated || self.ending_with(self.former) != Ending::Completed {
            return None;
        }

        self.former_behaviours().find_map(|former| {
            let summary = self.judged(self.play_strictly(lines, false, self.blueprint_of(Some(former)))).summary;
            let Ending::Violated(violation) = &summary.ending else { return None };
            expected.is_none_or(|check| violation.invariant == check).then_some((former, summary.bugs.is_empty()))
        })
    }
}
