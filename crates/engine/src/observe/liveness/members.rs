//! Changes of members. One that an administrator wants for good must advance, also while clients work.

use super::{Circumstances, IN_DUE_TIME, LivenessMonitor};
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::OpenChange;

/// A leader gets so many turns of the administrator for each step.
const TURNS: u64 = 3;

/// A turn may need so many exchanges of messages.
const EXCHANGES: u64 = 4;

/// A member keeps up if it lacks at most one in so many of the items that were committed between two looks.
const LAG_SHARE: u64 = 32;

/// A member always learns of the latest commits a little later.
const LAG_MIN: u64 = 2;

/// An open change of members at one time.
#[derive(Clone, Debug)]
pub(super) struct Look {
    at: Nanos,
    /// The number of messages that the network had lost.
    losses: u64,
    change: OpenChange,
}

impl LivenessMonitor {
    /// Returns whether a look at the change of members could tell something new.
    pub fn may_look_at_change(&self, moment: Circumstances) -> bool {
        self.period.as_ref().is_some_and(|period| !period.only_leader)
            && self.look.as_ref().is_none_or(|look| self.is_overdue(look, moment))
    }

    /// Compares the change with the previous look. A lost message or a member that lags may be a reason to wait.
    pub fn look_at_change(&mut self, change: Option<OpenChange>, losses: u64, moment: Circumstances) {
        let before = std::mem::replace(&mut self.look, change.map(|change| Look { at: moment.now, losses, change }));
        let (Some(before), Some(Look { change, .. })) = (before, &self.look) else { return };
        let allowed = LAG_MIN + change.committed.saturating_sub(before.change.committed) / LAG_SHARE;
        if before.losses < losses || before.change.lag.max(change.lag) > allowed {
            return;
        }

        self.checked[IN_DUE_TIME] += 1;
        if before.change.step == change.step && self.found[IN_DUE_TIME].is_none() {
            let (from, to, env) = (before.at.rounded(), moment.now.rounded(), self.circumstances(moment));
            let evidence =
                evidence!("change-of-members", "{} from {from} to {to}, {env}; the wanted ones kept up", change.what);
            self.find(IN_DUE_TIME, evidence, moment);
        }
    }

    /// A new leader begins anew.
    fn is_overdue(&self, look: &Look, moment: Circumstances) -> bool {
        let (Some(bounds), Some(period), Some(_)) = (&self.bounds, &self.period, self.leads) else { return false };
        let waited = self.in_calm(period, moment).min(moment.now - look.at);
        waited > (look.change.pause + bounds.exchange * EXCHANGES) * TURNS
    }
}
