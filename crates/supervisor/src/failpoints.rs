//! Stops a thread or the whole program at a failpoint, or lets its call fail. The engine does all the rest.

use crate::calls::{Action, Call};
use crate::places::Places;
use crate::supervisor::Supervisor;
use crate::thread::{Blocker, Parked};
use nix::errno::Errno;
use splitbrain_core::node::NodeId;
use splitbrain_core::node::failpoints::{FailpointAction, SharedFailpoints, Side, Strike};
use splitbrain_core::node::places::CallKind;

/// What a program has to do with the failpoints of its run.
#[derive(Default)]
pub struct Exposure {
    /// `None` for a program that has none, such as a driver.
    node: Option<NodeId>,
    failpoints: SharedFailpoints,
    /// The occurrence that has stopped all threads.
    frozen_by: Option<usize>,
    failing_syncs: Vec<u64>,
}

impl Supervisor {
    /// Lets the failpoints of a node strike this program.
    pub fn expose(&mut self, node: NodeId, failpoints: &SharedFailpoints) {
        (self.exposure.node, self.exposure.failpoints) = (Some(node), failpoints.clone());
    }

    /// Returns whether a failpoint has struck the sync with this number.
    pub fn must_fail(&self, sync: u64) -> bool {
        self.exposure.failing_syncs.contains(&sync)
    }

    pub(crate) fn is_frozen(&self) -> bool {
        self.exposure.frozen_by.is_some()
    }

    /// Lets the threads continue whose failpoints have ended.
    pub(crate) fn thaw(&mut self) {
        let holding = self.exposure.failpoints.borrow().holding.clone();
        self.exposure.frozen_by.take_if(|by| !holding.contains(by));
        self.wake_all(|_, blocker| matches!(blocker, Blocker::Failpoint(by) if !holding.contains(by)));
    }

    /// Looks at a call before its first attempt. Returns what happens instead of that attempt.
    pub(crate) fn before_call(&mut self, call: &Call) -> Option<Action> {
        let node = self.exposure.node?;
        let kind = self.kind_of(call)?;
        let due = self.visit(node, call, kind);
        self.threads[call.index].last_act = Some(kind);

        let strike = due?;
        if strike.side == Side::After {
            self.threads[call.index].strike = Some(strike);
            return None;
        }

        let blocker = self.strike(&strike)?;
        match (strike.action, kind) {
            // A failed sync takes its time, and drops its data.
            (FailpointAction::Error, CallKind::Sync) => {
                self.exposure.failing_syncs.push(self.syncs + 1);
                None
            }
            (FailpointAction::Error, CallKind::Send) => Some(Action::Return(-(Errno::ENOBUFS as i64))),
            (FailpointAction::Error, _) => Some(Action::Return(-(Errno::EIO as i64))),
            _ => Some(Action::Park(blocker, None)),
        }
    }

    /// Returns whether a failpoint holds the thread, whose call is complete.
    pub(crate) fn after_call(&mut self, index: usize) -> bool {
        let Some(blocker) = self.threads[index].strike.take().and_then(|strike| self.strike(&strike)) else {
            return false;
        };
        self.threads[index].parked = Some(Parked { blocker, deadline: None });
        true
    }

    fn visit(&mut self, node: NodeId, call: &Call, kind: CallKind) -> Option<Strike> {
        if !self.exposure.failpoints.borrow().needs_places(node) {
            return None;
        }
        let (act, thread) = (self.act_of(call, kind)?, &self.threads[call.index]);
        let process = self.processes.iter_mut().find(|process| process.id == call.process)?;
        let place = process.places.get_or_insert_with(|| Places::of(thread)).find(&act, thread);
        self.exposure.failpoints.borrow_mut().visit(node, place.clone(), &|selector| act.matches(&place, selector))
    }

    fn strike(&mut self, strike: &Strike) -> Option<Blocker> {
        if !self.exposure.failpoints.borrow_mut().strike(strike) {
            return None;
        }
        if !matches!(strike.action, FailpointAction::Error | FailpointAction::Stall) {
            self.exposure.frozen_by = Some(strike.by);
        }
        Some(Blocker::Failpoint(strike.by))
    }
}
