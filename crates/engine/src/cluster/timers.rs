//! Named timers of the nodes.
//!
//! Each timer has its own random stream and at most one event in the event queue. If the timer has been set to a later
//! time when its event is due, the event moves to that time. An election timeout that every heartbeat resets therefore
//! costs one event per timeout instead of one per heartbeat.

use crate::cluster::clocks::{Clock, NEVER};
use crate::cluster::nodes::TimerId;
use crate::run::queue::Key;
use splitbrain_core::node::{Digest, Nanos, NodeId, Purpose, Span, Stream};
use std::hash::Hasher;

/// The timers of one node.
#[derive(Debug, Default)]
pub(crate) struct Timers {
    named: Vec<Named>,
}

#[derive(Debug)]
struct Named {
    /// The `Debug` text of the timer.
    name: String,
    stream: Stream,
    /// `None` while the timer is not set.
    due: Option<Due>,
    /// The timer's event in the queue, which is never later than `due`.
    queued: Option<Key>,
}

#[derive(Clone, Copy, Debug)]
struct Due {
    /// The true time at which the timer expires.
    at: Nanos,
    /// The reading of the node's clock at that time.
    reads: Nanos,
    /// The position in the order of events.
    sequence: u64,
}

/// The meaning of a timer event that has left the queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Popped {
    /// The timer expires now.
    Fires,
    /// The timer was set again in the meantime. Its event must be queued for this time and sequence number.
    Moves(Nanos, u64),
    /// The timer was cancelled, or has another event in the queue.
    Stale,
}

impl Timers {
    /// Adds a timer, which gets the next number.
    pub fn add(&mut self, seed: u64, node: NodeId, name: String) {
        // The key of the stream is the timer's name, so a new timer changes no other stream.
        let mut entity = Digest::default();
        entity.write_u64(node.index() as u64);
        entity.write(name.as_bytes());
        let stream = Stream::new(seed, Purpose::Timer, entity.finish() >> 2);
        self.named.push(Named { name, stream, due: None, queued: None });
    }

    pub fn name(&self, timer: TimerId) -> &str {
        &self.named[timer.0 as usize].name
    }

    pub fn find(&self, name: &str) -> Option<TimerId> {
        self.named.iter().position(|timer| timer.name == name).map(|place| TimerId(place as u32))
    }

    /// Changes the lengths of all timers that are set from now on.
    pub fn rekey(&mut self, salt: u64) {
        self.named.iter_mut().for_each(|named| named.stream.rekey(salt));
    }

    /// Returns how often a timer has been set, and how long it will run if it is set now for a length from `span`.
    pub fn next(&self, timer: TimerId, span: Span) -> (u64, Nanos) {
        let mut stream = self.named[timer.0 as usize].stream;
        (stream.drawn(), stream.within(span))
    }

    /// Sets a timer.
    ///
    /// The timer expires after a length of time drawn from `span` and
    /// measured by `clock`. `sequence` is its position in the order of events.
    ///
    /// Returns the time if the caller must queue an event. The caller then passes the event's key
    /// to [`Timers::queued`]. Returns `None` if the event in the queue is early enough.
    #[inline]
    pub fn set(&mut self, timer: TimerId, span: Span, now: Nanos, clock: Clock, sequence: u64) -> Option<Nanos> {
        let named = &mut self.named[timer.0 as usize];
        let length = named.stream.within(span);
        let due = if clock == Clock::TRUE {
            Due { at: now + length, reads: now + length, sequence }
        } else {
            Due { at: clock.after(now, length), reads: clock.read(now) + length, sequence }
        };
        named.due = Some(due);
        named.unqueued()
    }

    /// Adjusts all timers to a change of the node's clock. Returns whether the expiry of any timer has moved, and the
    /// events to queue with their times and sequence numbers.
    pub fn retime(&mut self, now: Nanos, clock: Clock) -> (bool, Vec<(TimerId, Nanos, u64)>) {
        let (mut moved, mut events) = (false, Vec::new());
        for (number, named) in (0..).zip(&mut self.named) {
            let Some(due) = &mut named.due else { continue };
            let at = clock.when(due.reads, now);
            moved |= at != due.at;
            due.at = at;
            let sequence = due.sequence;
            events.extend(named.unqueued().map(|at| (TimerId(number), at, sequence)));
        }
        (moved, events)
    }

    /// Stores the event that was queued for a timer.
    pub fn queued(&mut self, timer: TimerId, key: Key) {
        self.named[timer.0 as usize].queued = Some(key);
    }

    /// Cancels a timer.
    pub fn cancel(&mut self, timer: TimerId) {
        self.named[timer.0 as usize].due = None;
    }

    /// Cancels all timers.
    pub fn cancel_all(&mut self) {
        for named in &mut self.named {
            named.due = None;
        }
    }

    /// Returns whether the timer event `key`, which has left the queue, makes the timer expire now. Otherwise, the
    /// timer was cancelled or set to a later time.
    pub fn is_due(&self, timer: TimerId, key: Key, now: Nanos) -> bool {
        let named = &self.named[timer.0 as usize];
        named.queued == Some(key) && named.due.is_some_and(|due| due.at <= now)
    }

    /// Determines what to do with the timer event `key`. The caller asks as soon as the event leaves the queue, or
    /// later if the node was paused or busy.
    ///
    /// # Panics
    /// If the timer was never set.
    #[inline(always)]
    pub fn popped(&mut self, timer: TimerId, key: Key, now: Nanos) -> Popped {
        let named = &mut self.named[timer.0 as usize];
        if named.queued != Some(key) {
            return Popped::Stale;
        }
        named.queued = None;
        match named.due {
            None => Popped::Stale,
            Some(due) if due.at <= now => {
                // If a timer was set again for the same time, it fires in the position of its first event. The same
                // holds if it was set again for a time that has passed while the event waited for the node.
                named.due = None;
                Popped::Fires
            }
            Some(due) if due.at == NEVER => Popped::Stale,
            Some(due) => Popped::Moves(due.at, due.sequence),
        }
    }
}

impl Named {
    /// Returns the time for which an event must be queued, or `None` if the event in the queue is early enough.
    #[inline]
    fn unqueued(&self) -> Option<Nanos> {
        let due = self.due?.at;
        let queued = self.queued.is_some_and(|key| key.time() <= due);
        (!queued && due != NEVER).then_some(due)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run::queue::Queue;

    const NODE: NodeId = NodeId::new(0);
    const TICK: TimerId = TimerId(0);

    fn exactly(millis: u64) -> Span {
        Span { min: Nanos::from_millis(millis), max: Nanos::from_millis(millis) }
    }

    /// Creates a timer that was due at 10 ms and then set again for 20 ms. Its event is queued for 10 ms.
    fn set_again() -> (Timers, Key) {
        let mut timers = Timers::default();
        timers.add(1, NODE, "tick".to_owned());
        let at = timers.set(TICK, exactly(10), Nanos::ZERO, Clock::TRUE, 7).unwrap();
        let key = Queue::default().push_as(at, 7, "tick");
        timers.queued(TICK, key);
        assert_eq!(timers.set(TICK, exactly(20), Nanos::ZERO, Clock::TRUE, 8), None, "its event will do");
        (timers, key)
    }

    #[test]
    fn a_timer_that_was_set_again_moves_its_event() {
        let (mut timers, key) = set_again();
        // At 10 ms, the event must not enter the inbox of a paused node: it belongs behind all events before 20 ms.
        let due = [10, 19, 20].map(|time| timers.is_due(TICK, key, Nanos::from_millis(time)));
        assert_eq!(due, [false, false, true]);
        assert_eq!(timers.popped(TICK, key, Nanos::from_millis(10)), Popped::Moves(Nanos::from_millis(20), 8));
    }

    /// The event waited for a slow node. Meanwhile the node set the timer again, for a time that has passed when the
    /// event is examined. An earlier version of this code queued the event for that past time.
    #[test]
    fn a_timer_that_ran_out_while_its_event_waited_fires() {
        let (mut timers, key) = set_again();
        assert_eq!(timers.popped(TICK, key, Nanos::from_millis(25)), Popped::Fires);
    }

    #[test]
    fn each_of_many_timers_keeps_its_own_state() {
        let (mut timers, mut queue) = (Timers::default(), Queue::default());
        let mut keys = Vec::new();
        for name in 0..100_u64 {
            let timer = TimerId(name as u32);
            timers.add(1, NODE, name.to_string());
            let at = timers.set(timer, exactly(name + 1), Nanos::ZERO, Clock::TRUE, name).unwrap();
            let key = queue.push_as(at, name, name);
            timers.queued(timer, key);
            keys.push(key);
        }
        timers.cancel(TimerId(50));
        for name in 0..100 {
            let fires = if name == 50 { Popped::Stale } else { Popped::Fires };
            assert_eq!(
                timers.popped(TimerId(name as u32), keys[name as usize], Nanos::from_millis(name + 1)),
                fires,
                "timer {name}"
            );
        }
    }
}
