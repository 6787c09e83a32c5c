//! Named timers of the nodes.
//!
//! Each timer has its own random stream and at most one event in the event queue. If the timer has been set to a later
//! time when its event is due, the event moves to that time. An election timeout that every heartbeat resets therefore
//! costs one event per timeout instead of one per heartbeat.
//!
//! Many protocols have a timer for each request, with a fixed length. So a stream is created only when it is needed.

use crate::cluster::clocks::{Clock, NEVER};
use crate::cluster::nodes::{Timer, TimerId};
use crate::run::queue::Key;
use splitbrain_core::node::{Digest, Nanos, NodeId, Purpose, Span, Stream, within};
use std::fmt::Debug;
use std::hash::Hasher;

/// The timers of one node.
#[derive(Debug, Default)]
pub(crate) struct Timers {
    named: Vec<Named>,
}

/// The source of the streams of all timers.
#[derive(Debug)]
pub(crate) struct TimerSeed {
    pub seed: u64,
    /// The changes of all draws so far.
    pub salts: Vec<u64>,
}

impl TimerSeed {
    /// Returns the current stream of a timer that was added after `born` changes.
    #[cold]
    fn stream(&self, node: NodeId, name: &dyn Debug, born: usize) -> Stream {
        // The key of the stream is the timer's name, so a new timer changes no other stream.
        let mut entity = Digest::default();
        entity.write_u64(node.index() as u64);
        entity.write(format!("{name:?}").as_bytes());

        let (earlier, later) = self.salts.split_at(born);
        let seed = earlier.iter().fold(self.seed, |seed, salt| seed ^ salt);
        let mut stream = Stream::new(seed, Purpose::Timer, entity.finish() >> 2);
        later.iter().for_each(|salt| stream.rekey(*salt));
        stream
    }
}

#[derive(Debug)]
struct Named {
    stream: Option<Stream>,
    /// How often the timer has been set. Each time uses up one word of the stream, even for a fixed length.
    times: u64,
    /// The number of [`TimerSeed::salts`] when the timer was added.
    born: usize,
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
    pub fn add(&mut self, seed: &TimerSeed) {
        self.named.push(Named { stream: None, times: 0, born: seed.salts.len(), due: None, queued: None });
    }

    /// Forgets all streams, because the seed has a new salt.
    pub fn rekey(&mut self) {
        self.named.iter_mut().for_each(|named| named.stream = None);
    }

    /// Returns how often a timer has been set, and how long it will run if it is set now for a length from `span`.
    #[inline]
    pub fn next(&mut self, timer: Timer, span: Span, seed: &TimerSeed) -> (u64, Nanos) {
        let named = &mut self.named[timer.id.0 as usize];
        if span.min == span.max {
            return (named.times, span.min);
        }
        let stream = named.stream.get_or_insert_with(|| seed.stream(timer.node, timer.name, named.born));
        (named.times, within(stream.at(named.times), span))
    }

    /// Sets a timer.
    ///
    /// The timer expires after `length`, measured by `clock`. `sequence` is its position in the order of events.
    ///
    /// Returns the time if the caller must queue an event. The caller then passes the event's key
    /// to [`Timers::on_queued`]. Returns `None` if the event in the queue is early enough.
    #[inline]
    pub fn set(&mut self, timer: TimerId, length: Nanos, now: Nanos, clock: Clock, sequence: u64) -> Option<Nanos> {
        let named = &mut self.named[timer.0 as usize];
        named.times = named.times.wrapping_add(1);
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
    pub fn on_queued(&mut self, timer: TimerId, key: Key) {
        self.named[timer.0 as usize].queued = Some(key);
    }

    /// Cancels a timer.
    pub fn cancel(&mut self, timer: TimerId) {
        self.named[timer.0 as usize].due = None;
    }

    /// Returns the true time at which a timer expires, if it is set.
    pub fn due(&self, timer: TimerId) -> Option<Nanos> {
        self.named[timer.0 as usize].due.map(|due| due.at)
    }

    /// Returns the timers that are set.
    pub fn pending(&self) -> impl Iterator<Item = TimerId> {
        (0..).zip(&self.named).filter(|(_, named)| named.due.is_some()).map(|(number, _)| TimerId(number))
    }

    /// Returns what the node's clock reads when its next timer expires.
    pub fn next_reading(&self) -> Option<Nanos> {
        self.named.iter().filter_map(|named| Some(named.due?.reads)).min()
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
    pub fn on_popped(&mut self, timer: TimerId, key: Key, now: Nanos) -> Popped {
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

    const SEED: TimerSeed = TimerSeed { seed: 1, salts: Vec::new() };
    const TICK: TimerId = TimerId(0);

    /// Creates a timer that was due at 10 ms and then set again for 20 ms. Its event is queued for 10 ms.
    fn set_again() -> (Timers, Key) {
        let mut timers = Timers::default();
        timers.add(&SEED);
        let at = timers.set(TICK, Nanos::from_millis(10), Nanos::ZERO, Clock::TRUE, 7).unwrap();
        let key = Queue::default().push_as(at, 7, "tick");
        timers.on_queued(TICK, key);
        assert_eq!(timers.set(TICK, Nanos::from_millis(20), Nanos::ZERO, Clock::TRUE, 8), None, "its event will do");
        (timers, key)
    }

    #[test]
    fn a_timer_that_was_set_again_moves_its_event() {
        let (mut timers, key) = set_again();
        // At 10 ms, the event must not enter the inbox of a paused node: it belongs behind all events before 20 ms.
        let due = [10, 19, 20].map(|time| timers.is_due(TICK, key, Nanos::from_millis(time)));
        assert_eq!(due, [false, false, true]);
        assert_eq!(timers.on_popped(TICK, key, Nanos::from_millis(10)), Popped::Moves(Nanos::from_millis(20), 8));
    }

    /// The event waited for a slow node. Meanwhile the node set the timer again, for a time that has passed when the
    /// event is examined. An earlier version of this code queued the event for that past time.
    #[test]
    fn a_timer_that_ran_out_while_its_event_waited_fires() {
        let (mut timers, key) = set_again();
        assert_eq!(timers.on_popped(TICK, key, Nanos::from_millis(25)), Popped::Fires);
    }

    #[test]
    fn a_stream_that_is_created_late_has_seen_every_salt_and_every_fixed_length() {
        let (mut seed, mut timers) = (TimerSeed { seed: 1, salts: vec![2] }, Timers::default());
        let timer = Timer { node: NodeId::new(0), id: TICK, name: &"tick" };
        let mut early = TimerSeed { seed: 1 ^ 2, salts: Vec::new() }.stream(timer.node, timer.name, 0);
        timers.add(&seed);

        let span = Span::new(Nanos(0), Nanos(1 << 40));
        for (salt, span) in [(4, Nanos(5).into()), (8, span), (16, span)] {
            let (_, length) = timers.next(timer, span, &seed);
            assert_eq!(length, early.within(span));
            timers.set(TICK, length, Nanos::ZERO, Clock::TRUE, 0);

            early.rekey(salt);
            seed.salts.push(salt);
            timers.rekey();
        }
    }

    #[test]
    fn each_of_many_timers_keeps_its_own_state() {
        let (mut timers, mut queue) = (Timers::default(), Queue::default());
        let mut keys = Vec::new();
        for name in 0..100_u64 {
            let timer = TimerId(name as u32);
            timers.add(&SEED);
            let at = timers.set(timer, Nanos::from_millis(name + 1), Nanos::ZERO, Clock::TRUE, name).unwrap();
            let key = queue.push_as(at, name, name);
            timers.on_queued(timer, key);
            keys.push(key);
        }
        timers.cancel(TimerId(50));
        for name in 0..100 {
            let fires = if name == 50 { Popped::Stale } else { Popped::Fires };
            assert_eq!(
                timers.on_popped(TimerId(name as u32), keys[name as usize], Nanos::from_millis(name + 1)),
                fires,
                "timer {name}"
            );
        }
    }
}
