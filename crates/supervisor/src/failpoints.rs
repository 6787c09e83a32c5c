//! Stops a thread or the whole program at a failpoint, or lets its call fail. The engine does all the rest.

use crate::calls::{Action, Call, act_of, kind_of};
use crate::output::Output;
use crate::places::Places;
use crate::program::Program;
use crate::tasks::Tasks;
use crate::thread::{Blocker, Thread};
use nix::errno::Errno;
use splitbrain_core::node::{Digest, NodeId};
use splitbrain_core::programs::failpoints::{FailpointAction, SharedFailpoints, Side, Strike};
use splitbrain_core::programs::places::CallKind;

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

impl Exposure {
    pub fn expose(&mut self, node: NodeId, failpoints: &SharedFailpoints) {
        self.node = Some(node);
        self.failpoints = failpoints.clone();
    }

    pub fn must_fail(&self, sync: u64) -> bool {
        self.failing_syncs.contains(&sync)
    }

    pub fn is_frozen(&self) -> bool {
        self.frozen_by.is_some()
    }

    /// Lets the threads continue whose failpoints have ended.
    pub fn thaw(&mut self, tasks: &mut Tasks) {
        let holding = &self.failpoints.borrow().holding;
        self.frozen_by.take_if(|by| !holding.contains(by));
        tasks.wake_all(|_, blocker| matches!(blocker, Blocker::Failpoint(by) if !holding.contains(by)));
    }

    /// Looks at a call before its first attempt. Returns what happens instead of that attempt.
    pub fn before_call(&mut self, program: &mut Program, call: &Call) -> Option<Action> {
        let node = self.node?;
        if call.is_read() && !self.failpoints.borrow().needs_places(node) {
            return None;
        }
        let kind = kind_of(program, call)?;
        // A failpoint that is armed later must find the same places.
        if call.creates_temporary_file() {
            let path = act_of(program, call, kind).map(|act| Digest::fingerprint(&act.object));
            self.failpoints.borrow_mut().temporary_files.extend(path);
        }

        let due = self.count_call(program, node, call, kind);
        let thread = &mut program.tasks.threads[call.index];
        // Reads are seen only while they are needed, so no place may depend on them.
        if kind != CallKind::Read {
            thread.last_act = Some(kind);
        }

        let strike = due?;
        if strike.side == Side::After {
            thread.strike = Some(strike);
            return None;
        }

        let blocker = self.strike(&strike)?;
        match (strike.action, kind) {
            // A failed sync takes its time, and drops its data.
            (FailpointAction::Error, CallKind::Sync) => {
                self.failing_syncs.push(program.files.syncs + 1);
                None
            }
            (FailpointAction::Error, CallKind::Send) => Some(Action::Return(-(Errno::ENOBUFS as i64))),
            (FailpointAction::Error, CallKind::Read) => {
                let guest = program.tasks.process(call.process).guest;
                program.outbox.outputs.push(Output::DiskError(guest));
                Some(Action::Return(-(Errno::EIO as i64)))
            }
            (FailpointAction::Error, _) => Some(Action::Return(-(Errno::EIO as i64))),
            _ => Some(Action::Park(blocker, None)),
        }
    }

    /// Returns whether a failpoint holds the thread, whose call is complete.
    pub fn after_call(&mut self, thread: &mut Thread) -> bool {
        let Some(blocker) = thread.strike.take().and_then(|strike| self.strike(&strike)) else { return false };
        thread.park(blocker, None);
        true
    }

    fn count_call(&self, program: &mut Program, node: NodeId, call: &Call, kind: CallKind) -> Option<Strike> {
        if !self.failpoints.borrow().needs_places(node) {
            return None;
        }
        let act = act_of(program, call, kind)?;
        let thread = &program.tasks.threads[call.index];
        let process = program.tasks.processes.iter_mut().find(|process| process.id == call.process)?;
        let is_temporary =
            kind.is_on_disk() && self.failpoints.borrow().temporary_files.contains(&Digest::fingerprint(&act.object));
        let place = process.places.get_or_insert_with(|| Places::of(thread)).find(&act, is_temporary, thread);

        let mut failpoints = self.failpoints.borrow_mut();
        if let Some(observed) = failpoints.observed.as_ref().filter(|_| kind.is_on_disk()) {
            program.outbox.outputs.push(Output::Reached(observed.calls.len()));
        }
        failpoints.count_call(node, place, act.object)
    }

    fn strike(&mut self, strike: &Strike) -> Option<Blocker> {
        if !self.failpoints.borrow_mut().strike(strike) {
            return None;
        }
        if !matches!(strike.action, FailpointAction::Error | FailpointAction::Stall) {
            self.frozen_by = Some(strike.by);
        }
        Some(Blocker::Failpoint(strike.by))
    }
}
