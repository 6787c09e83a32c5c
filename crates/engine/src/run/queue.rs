//! The event queue, ordered by time. Events at the same time keep the order in which they were queued.
//!
//! A 128-bit key contains the time, the sequence number and the index of the event in a slab. Keys are moved and
//! compared, while events stay in place. While few events are pending, all keys are in one short sorted list, which
//! fits into the cache. Further keys go into a timing wheel (Varghese & Lauck 1987), whose slots are sorted only when
//! their time comes. Keys beyond the range of the wheel go into a heap. The next key is the smallest one at the front
//! of these three, so the order is always exact.
//!
//! Some counters use wrapping arithmetic to save checks in the main loop. None of them can reach the limit of its type.

use splitbrain_core::node::Nanos;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// time (64 bits) | sequence number (40 bits) | index in the slab (24 bits)
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Key(u128);

const PLACE_BITS: u32 = 24;
const SEQUENCE_BITS: u32 = 40;

impl Key {
    /// A key that is later than any event.
    const NONE: Key = Key(u128::MAX);

    #[inline]
    fn new(at: Nanos, sequence: u64, place: u32) -> Self {
        assert!(sequence < 1 << SEQUENCE_BITS, "more than 2^{SEQUENCE_BITS} events in one run");
        Key(u128::from(at.0) << 64 | u128::from(sequence << PLACE_BITS | u64::from(place)))
    }

    /// Returns the time of the event.
    #[inline]
    pub fn time(self) -> Nanos {
        Nanos((self.0 >> 64) as u64)
    }

    /// Returns the sequence number, which determines the order of events at the same time.
    pub fn sequence(self) -> u64 {
        self.0 as u64 >> PLACE_BITS
    }

    #[inline]
    fn place(self) -> usize {
        (self.0 as u64 & ((1 << PLACE_BITS) - 1)) as usize
    }

    /// Returns the number of the wheel slot to which the key belongs, counted from time 0.
    #[inline]
    fn turn(self) -> u64 {
        self.time().0 >> SLOT_BITS
    }
}

/// The maximum length of the sorted list.
const SHORT: usize = 24;
/// A slot of the wheel covers 2^14 ns.
const SLOT_BITS: u32 = 14;
/// The wheel covers 1,024 slots, or 17 ms. Most messages take less time.
const SLOTS: usize = 1024;
const WORDS: usize = SLOTS / 64;

/// The size of the ring buffer for the sorted list: a power of two, so that a mask computes the index, and at least
/// `SHORT`.
const RING: usize = 32;

/// A short list of keys, sorted by time. New keys are inserted from the end that is likely to be closer, so few other
/// keys have to move. The result does not depend on the end.
#[derive(Debug)]
struct Short {
    keys: [Key; RING],
    /// The index of the earliest key.
    head: usize,
    len: usize,
}

impl Short {
    const EMPTY: Short = Short { keys: [Key::NONE; RING], head: 0, len: 0 };

    /// Returns the earliest key.
    #[inline(always)]
    fn first(&self) -> Option<Key> {
        (self.len > 0).then(|| self.keys[self.head % RING])
    }

    #[inline(always)]
    fn pop_first(&mut self) {
        self.head = self.head.wrapping_add(1);
        self.len = self.len.wrapping_sub(1);
    }

    /// Inserts a key from the front. This is fast for keys that are due soon, such as messages. The list must not be
    /// full.
    #[inline(always)]
    fn insert_early(&mut self, key: Key) {
        let mut hole = self.head.wrapping_sub(1);
        self.head = hole;
        for _ in 0..self.len {
            let earlier = self.keys[hole.wrapping_add(1) % RING];
            if earlier > key {
                break;
            }
            self.keys[hole % RING] = earlier;
            hole = hole.wrapping_add(1);
        }
        self.keys[hole % RING] = key;
        self.len = self.len.wrapping_add(1);
    }

    /// Inserts a key from the back. This is fast for keys that are due late, such as timers. The list must not be full.
    #[inline(always)]
    fn insert_late(&mut self, key: Key) {
        let mut hole = self.head.wrapping_add(self.len);
        for _ in 0..self.len {
            let later = self.keys[hole.wrapping_sub(1) % RING];
            if later < key {
                break;
            }
            self.keys[hole % RING] = later;
            hole = hole.wrapping_sub(1);
        }
        self.keys[hole % RING] = key;
        self.len = self.len.wrapping_add(1);
    }
}

/// A timing wheel: the keys for the near future, grouped into slots of 2^14 ns.
#[derive(Debug)]
struct Wheel {
    slots: Box<[Vec<Key>; SLOTS]>,
    /// One bit per slot: whether it contains keys.
    occupied: [u64; WORDS],
    /// The number of the first slot, counted from time 0. Only this slot is sorted, with the latest key first.
    cursor: u64,
    keys: usize,
}

impl Wheel {
    fn new() -> Self {
        Wheel { slots: Box::new([const { Vec::new() }; SLOTS]), occupied: [0; WORDS], cursor: 0, keys: 0 }
    }

    /// Inserts a key. Returns `false` if it is beyond the range of the wheel.
    #[inline(always)]
    fn push(&mut self, key: Key) -> bool {
        let ahead = key.turn().wrapping_sub(self.cursor);
        if ahead >= SLOTS as u64 {
            return false;
        }
        let place = key.turn() as usize % SLOTS;
        let slot = &mut self.slots[place];
        if ahead == 0 {
            let earlier = slot.iter().rposition(|other| *other > key).map_or(0, |later| later + 1);
            slot.insert(earlier, key);
        } else {
            slot.push(key);
        }
        self.occupied[place / 64] |= 1 << (place % 64);
        self.keys = self.keys.wrapping_add(1);
        true
    }

    /// Returns the earliest key, and advances the wheel to its slot.
    #[inline(always)]
    fn first(&mut self) -> Key {
        if self.keys == 0 {
            return Key::NONE;
        }
        let turn = self.next_occupied();
        let slot = &mut self.slots[turn as usize % SLOTS];
        if turn != self.cursor {
            slot.sort_unstable_by(|one, other| other.cmp(one));
            self.cursor = turn;
        }
        slot.last().copied().unwrap_or(Key::NONE)
    }

    /// Returns the number of the first slot with keys, starting at the cursor. The wheel must not be empty.
    #[inline(always)]
    fn next_occupied(&self) -> u64 {
        let start = self.cursor as usize % SLOTS;
        let (word, bit) = (start / 64, start % 64);
        let rest = self.occupied[word] & (!0 << bit);
        if rest != 0 {
            return self.cursor & !63 | u64::from(rest.trailing_zeros());
        }
        for step in 1..=WORDS {
            let keys = self.occupied[(word + step) % WORDS];
            if keys != 0 {
                return self.cursor - bit as u64 + (step * 64) as u64 + u64::from(keys.trailing_zeros());
            }
        }
        unreachable!("a wheel that holds keys has a slot that does")
    }

    /// Removes the earliest key. [`Wheel::first`] must have been called before.
    #[inline]
    fn pop_first(&mut self) {
        let place = self.cursor as usize % SLOTS;
        self.slots[place].pop();
        if self.slots[place].is_empty() {
            self.occupied[place / 64] &= !(1 << (place % 64));
        }
        self.keys = self.keys.wrapping_sub(1);
    }
}

/// A queue of future events. It reuses the places of handled events, so a run in a steady state allocates no memory.
#[derive(Debug)]
pub struct Queue<E> {
    short: Short,
    wheel: Wheel,
    far: BinaryHeap<Reverse<Key>>,
    slab: Vec<E>,
    free: Vec<u32>,
    sequence: u64,
}

impl<E> Default for Queue<E> {
    fn default() -> Self {
        Queue {
            short: Short::EMPTY,
            wheel: Wheel::new(),
            far: BinaryHeap::new(),
            slab: Vec::new(),
            free: Vec::new(),
            sequence: 0,
        }
    }
}

impl<E: Copy + Default> Queue<E> {
    /// Reserves a sequence number for an event that may be queued later.
    #[inline]
    pub fn next_sequence(&mut self) -> u64 {
        self.sequence = self.sequence.wrapping_add(1);
        self.sequence
    }

    /// Queues an event. This is optimized for events that are due soon, as most are.
    #[inline(never)]
    pub fn push(&mut self, at: Nanos, event: E) -> Key {
        self.push_inline(at, event)
    }

    /// Does the same without a call, for the path that most messages take.
    #[inline(always)]
    pub fn push_inline(&mut self, at: Nanos, event: E) -> Key {
        let sequence = self.next_sequence();
        let key = Key::new(at, sequence, self.put(event));
        if self.len() < SHORT {
            self.short.insert_early(key);
        } else {
            self.push_long(key);
        }
        key
    }

    /// Queues an event with a reserved sequence number. This is optimized for timers, which are usually due later than
    /// other pending events.
    #[inline(never)]
    pub fn push_as(&mut self, at: Nanos, sequence: u64, event: E) -> Key {
        self.push_as_inline(at, sequence, event)
    }

    /// Does the same without a call, for a timer that a node sets.
    #[inline(always)]
    pub fn push_as_inline(&mut self, at: Nanos, sequence: u64, event: E) -> Key {
        let key = Key::new(at, sequence, self.put(event));
        if self.len() < SHORT {
            self.short.insert_late(key);
        } else {
            self.push_long(key);
        }
        key
    }

    #[inline(always)]
    fn push_long(&mut self, key: Key) {
        if !self.wheel.push(key) {
            self.push_far(key);
        }
    }

    #[inline(never)]
    fn push_far(&mut self, key: Key) {
        self.far.push(Reverse(key));
    }

    #[inline(always)]
    fn put(&mut self, event: E) -> u32 {
        let place = self.free.pop().unwrap_or_else(|| self.grow());
        self.slab[place as usize] = event;
        place
    }

    #[cold]
    fn grow(&mut self) -> u32 {
        assert!(self.slab.len() < 1 << PLACE_BITS, "more than 2^{PLACE_BITS} events are pending");
        self.slab.push(E::default());
        // Reserves space for all places, so that freeing one never allocates memory.
        self.free.reserve(self.slab.len());
        (self.slab.len() - 1) as u32
    }

    /// Returns the number of pending events.
    #[inline]
    pub fn len(&self) -> usize {
        self.short.len.wrapping_add(self.wheel.keys).wrapping_add(self.far.len())
    }

    /// Removes and returns the next event if it is due before `end`.
    pub fn pop_before(&mut self, end: Nanos) -> Option<(Key, E)> {
        self.pop_key_before(end).map(|key| (key, *self.event(key)))
    }

    /// Returns the event of a key that was just removed. The next push overwrites it.
    #[inline(always)]
    pub fn event(&self, key: Key) -> &E {
        &self.slab[key.place()]
    }

    /// Removes the next event if it is due before `end`, and returns only its key. That saves a copy.
    #[inline(always)]
    pub fn pop_key_before(&mut self, end: Nanos) -> Option<Key> {
        let key = if self.wheel.keys | self.far.len() == 0 {
            let key = self.short.first()?;
            if key.time() >= end {
                return None;
            }
            self.short.pop_first();
            key
        } else {
            self.pop_least(end)?
        };
        self.free.push(key.place() as u32);
        Some(key)
    }

    /// Removes and returns the smallest key of the list, the wheel and the heap if it is due before `end`.
    #[inline(always)]
    fn pop_least(&mut self, end: Nanos) -> Option<Key> {
        let short = self.short.first().unwrap_or(Key::NONE);
        let far = self.far.peek().map_or(Key::NONE, |key| key.0);
        let near = self.wheel.first();
        let least = short.min(far).min(near);
        // `Key::NONE` has the latest possible time, so it is never due.
        if least.time() >= end {
            return None;
        }
        if least == near {
            self.wheel.pop_first();
        } else if least == short {
            self.short.pop_first();
        } else {
            self.far.pop();
        }
        if self.wheel.keys == 0 {
            self.wheel.cursor = least.turn();
        }
        Some(least)
    }
}

#[cfg(test)]
mod tests;
