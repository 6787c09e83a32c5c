//! The limits on the events and the memory of a run. A run that exceeds one is undecided.

use crate::observe::summary::Ending;
use crate::observe::trace::Recording;
use crate::run::memory::Allowance;
use crate::run::{Setup, World, interrupt};
use splitbrain_core::node::NodeId;

/// The maximum number of pending events, records and held effects.
const PENDING_MAX: usize = 1 << 22;

/// The number of events between two checks of the limits.
const EVENTS_PER_CHECK: u64 = 1 << 14;
/// Each event can send a message to every node. Large clusters are checked before they can have sent more than this.
const MESSAGES_PER_CHECK: u64 = 1 << 20;

pub(crate) struct Limits {
    /// The number of events so far.
    events: u64,
    /// The number of events after which the limits are checked next.
    next_check: u64,
    memory: Allowance,
}

fn events_per_check(setup: &Setup) -> u64 {
    let broadcasts = MESSAGES_PER_CHECK / u64::from(setup.nodes.max(1));
    broadcasts.clamp(1, EVENTS_PER_CHECK)
}

impl Limits {
    /// The memory of the run counts from here on.
    pub fn new(setup: &Setup) -> Self {
        let next_check = setup.events_max.min(events_per_check(setup));
        Limits { events: 0, next_check, memory: Allowance::new(setup.memory_max) }
    }

    pub fn events(&self) -> u64 {
        self.events
    }

    #[inline(always)]
    pub fn count_event(&mut self) {
        self.events = self.events.wrapping_add(1);
    }

    #[inline(always)]
    pub fn is_check_due(&self) -> bool {
        self.events >= self.next_check
    }

    /// Ends a run that takes too much time or memory. Returns `None` if the run can continue.
    #[cold]
    pub fn check(&mut self, world: &mut World) -> Option<Ending> {
        self.next_check = world.setup.events_max.min(self.events + events_per_check(world.setup));

        let now = world.cluster.now;
        if interrupt::is_set() {
            let reason = interrupt::REASON;
            return Some(Ending::Undecided(format!("{reason} at {}, after {} events", now.rounded(), self.events)));
        }
        if self.events >= world.setup.events_max {
            let most = world.setup.events_max;
            return Some(Ending::Undecided(format!("given up after {most} events, at {now}: see `run.events`")));
        }
        if let Some(most) = world.setup.memory_max
            && self.memory.is_exceeded()
        {
            return Some(Ending::Undecided(format!(
                "given up at {now}: the run needs more than {most}: see `run.memory`"
            )));
        }

        let waiting = world.transport.holds.waiting() + world.inboxes.waiting();
        let unsynced: usize = NodeId::all(world.setup.nodes).map(|id| world.nodes.disk(id).waiting()).sum();
        let pending = world.transport.queue.len() + unsynced + waiting;
        if pending > PENDING_MAX {
            let what = "events and unsynced records are pending";
            return Some(Ending::Undecided(format!("given up at {now}: {pending} {what}")));
        }

        let recorded = world.cluster.recording.as_ref().map_or(0, Recording::line_count);
        if recorded > PENDING_MAX {
            return Some(Ending::Undecided(format!("given up at {now}: too much to record, {recorded} lines")));
        }
        None
    }
}
