//! Detection of livelocks: an endless number of events at one instant.
//!
//! The check runs only every few thousand events, so it costs almost nothing. If a very large number of events has
//! occurred at one instant, the next events are counted by kind. If all of them are expired timers and completed syncs,
//! a node keeps itself busy, which is a violation. Otherwise, messages or requests circulate on links without latency.
//! This may not be the fault of the nodes, so the run is undecided.

use crate::cluster::nodes::{Envelope, Nodes};
use crate::observe::summary::Ending;
use crate::run::{Event, TimedRun};
use splitbrain_core::node::{Nanos, NodeId, SortedMap};
use splitbrain_core::spec::evidence::evidence;
use std::fmt::Debug;

/// The state at the last check.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct LivelockWatch {
    /// The simulated time.
    at: Nanos,
    /// An upper bound for the number of events before that time.
    before: u64,
    /// The number of completed operations. If clients complete operations, there is no livelock, even if no time
    /// passes.
    done: u64,
}

/// The number of events allowed at one instant in a small cluster. Large clusters have a higher limit, because all
/// nodes may send to all others.
const AT_ONCE_MAX: u64 = 1 << 18;
/// The number of further events that are counted by kind.
const WATCHED: u64 = 1 << 10;

/// The kinds of events in a livelock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Busy {
    Timer(NodeId),
    Sync(NodeId),
    Message(NodeId),
    Client,
}

impl TimedRun<'_> {
    /// Checks whether time advances. Returns the ending of the run if it does not.
    pub fn check_time_advances(&mut self, end: Nanos) -> Option<Ending> {
        let (now, nodes) = (self.world.cluster.now, u64::from(self.world.setup.nodes));
        let done = self.world.clients.count.done;
        if self.livelock.at != now || self.livelock.done != done {
            self.livelock = LivelockWatch { at: now, before: self.limits.events(), done };
            return None;
        }

        let at_once = self.limits.events() - self.livelock.before;
        if at_once < AT_ONCE_MAX.max(nodes.saturating_mul(nodes).saturating_mul(16)) {
            return None;
        }

        let busy = self.watch(end)?;
        let words: Vec<String> = busy.iter().map(|(busy, (count, what))| words(*busy, *count, what)).collect();
        let says = format!("time does not advance beyond {now}, after {at_once} events; of the last {WATCHED}");
        let by_itself = busy.keys().all(|busy| matches!(busy, Busy::Timer(_) | Busy::Sync(_)));
        match busy.keys().next() {
            Some(Busy::Timer(node) | Busy::Sync(node)) if by_itself => {
                let evidence = evidence!("busy", "{node} keeps itself busy: {says}: {}", words.join(", "));
                self.world.cluster.judge.stands_still(self.world.cluster.context(*node), evidence);
                self.world.ending_so_far()
            }
            Some(_) | None => {
                let why = format!("given up: {says}: {}; see `network.latency`", words.join(", "));
                Some(Ending::Undecided(why))
            }
        }
    }

    /// Handles some more events and counts them by kind. Returns `None` if time advances or the run ends.
    fn watch(&mut self, end: Nanos) -> Option<SortedMap<Busy, (u64, String)>> {
        let mut busy: SortedMap<Busy, (u64, String)> = SortedMap::new();
        for _ in 0..WATCHED {
            let (key, event) = self.world.transport.queue.pop_before(end)?;
            let time_passes = key.time() > self.world.cluster.now;
            if let Some((kind, what)) = kind_of(&event, &*self.world.nodes) {
                let (count, example) = busy.entry(kind).or_default();
                (*count, *example) = (*count + 1, what);
            }
            self.advance_slow(key);
            if time_passes || self.world.cluster.judge.violation.is_some() {
                return None;
            }
        }
        Some(busy)
    }
}

fn kind_of(event: &Event, nodes: &dyn Nodes) -> Option<(Busy, String)> {
    Some(match event {
        Event::Timer { node, timer } => (Busy::Timer(*node), format!("{:?}", nodes.timer(*node, *timer)?)),
        Event::Synced { node, .. } => (Busy::Sync(*node), String::new()),
        Event::Deliver(Envelope { to, message, .. }) => {
            let text = format!("{:?}", nodes.message(*message));
            (Busy::Message(*to), crate::observe::trace::kind_of(&text).to_owned())
        }
        Event::Request { .. }
        | Event::Walk { .. }
        | Event::Answer { .. }
        | Event::Forwarded { .. }
        | Event::Relayed { .. }
        | Event::RequestTimeout { .. }
        | Event::Wake { .. }
        | Event::Begin { .. }
        | Event::Arrival => (Busy::Client, String::new()),
        // A packet can bring a message, so it is no sign of a node that keeps itself busy.
        Event::Packet { .. } => (Busy::Client, String::new()),
        Event::PollInbox { .. } | Event::StreamTimer { .. } | Event::Fault(_) => return None,
    })
}

fn words(busy: Busy, count: u64, what: &str) -> String {
    match busy {
        Busy::Timer(node) => format!("{count} were timers of {node} (`{what}`)"),
        Busy::Sync(node) => format!("{count} were syncs of the disk of {node}"),
        Busy::Message(node) => format!("{count} were messages to {node} (`{what}`)"),
        Busy::Client => format!("{count} were requests, answers and timeouts of clients"),
    }
}
