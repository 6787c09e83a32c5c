//! The event queue, ordered by time. Events at the same time keep the order in which they were queued.
//!
//! Events stay in place in a slab. Those of the near future are linked into a timing wheel (Varghese & Lauck 1987):
//! each slot has a short sorted list, and two levels of bits find the next slot without a loop. All other events go
//! into a heap. The next event is the earlier one at the front of these two, so the order is always exact.
//!
//! A large cluster has more events than lists or a heap can sort within the cache. They wait unsorted, in one *crowd*
//! for each slot of time, and enter the heap only when that time has come.
//!
//! Some counters use wrapping arithmetic to save checks in the main loop. None of them can reach the limit of its type.

use splitbrain_core::compact::Lookup;
use splitbrain_core::node::Nanos;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// time (64 bits) | sequence number (40 bits) | index in the slab (24 bits)
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Key(u128);

const INDEX_BITS: u32 = 24;
const SEQUENCE_BITS: u32 = 40;

impl Key {
    /// A key that is later than any event.
    const NONE: Key = Key(u128::MAX);

    #[inline]
    fn new(at: Nanos, sequence: u64, index: u32) -> Self {
        assert!(sequence < 1 << SEQUENCE_BITS, "more than 2^40 events in one run");
        Key(u128::from(at.0) << 64 | u128::from(sequence << INDEX_BITS | u64::from(index)))
    }

    /// Returns the time of the event.
    #[inline]
    pub fn time(self) -> Nanos {
        Nanos((self.0 >> 64) as u64)
    }

    /// Returns the sequence number, which determines the order of events at the same time.
    pub fn sequence(self) -> u64 {
        self.0 as u64 >> INDEX_BITS
    }

    #[inline]
    fn index(self) -> usize {
        (self.0 as u64 & ((1 << INDEX_BITS) - 1)) as usize
    }

    /// Returns the number of the key's group of slots, counted from time 0.
    #[inline]
    fn group(self) -> u64 {
        self.time().0 >> (SLOT_BITS + GROUP.ilog2())
    }
}

/// A slot of the wheel covers 2^14 ns.
const SLOT_BITS: u32 = 14;
/// The number of slots in a group, and of groups in the wheel: one for each bit of a word.
const GROUP: usize = 64;
/// The wheel covers 67 ms. Most messages and heartbeats take less time.
const SLOTS: usize = GROUP * GROUP;
/// A new event passes at most this many others in its slot. Otherwise it goes into the heap.
const PASSES_MAX: usize = 8;
/// With more pending events than this, new ones join crowds.
const CROWDED: usize = 4096;
/// The same for events beyond the wheel. They are spread more thinly, so most crowds would have one member.
const CROWDED_FAR: usize = 4 * CROWDED;
/// The place that ends every list. Its key is [`Key::NONE`], so an empty list needs no special case.
const END: u32 = 0;

#[derive(Debug)]
struct Entry<E> {
    key: Key,
    /// The next entry of the same slot, or the next free one.
    next: u32,
    event: E,
}

/// The lists of the events in the near future.
#[derive(Debug)]
struct Wheel {
    /// The first entry of each slot.
    heads: [u32; SLOTS],
    /// For each group, one bit per slot: whether it has events.
    slots: [u64; GROUP],
    /// One bit per group: whether it has events.
    groups: u64,
    /// The number of the first group, counted from time 0.
    start: u64,
}

impl Wheel {
    /// Returns the first slot with events, or any slot if there is none.
    #[inline(always)]
    fn first_slot(&self) -> usize {
        let ahead = self.groups.rotate_right(self.start as u32).trailing_zeros();
        let group = (self.start as usize).wrapping_add(ahead as usize) % GROUP;
        group * GROUP + self.slots[group].trailing_zeros() as usize % GROUP
    }

    #[inline(always)]
    fn prepend(&mut self, slot: usize, index: u32) {
        self.heads[slot] = index;
        self.slots[slot / GROUP] |= 1 << (slot % GROUP);
        self.groups |= 1 << (slot / GROUP);
    }

    /// Removes the first entry of a slot. This has no branches, because no processor could predict them.
    #[inline(always)]
    fn remove_head(&mut self, slot: usize, next: u32) {
        self.heads[slot] = next;
        let group = &mut self.slots[slot / GROUP];
        *group ^= u64::from(next == END) << (slot % GROUP);
        self.groups ^= u64::from(*group == 0) << (slot / GROUP);
    }
}

/// A queue of future events. It reuses the places of handled events, so a run in a steady state allocates no memory.
#[derive(Debug)]
pub struct Queue<E> {
    wheel: Box<Wheel>,
    far: BinaryHeap<Reverse<Key>>,
    /// The first key of the heap.
    first_far: Key,
    /// The crowds by the number of their slot, counted from time 0. For each, the heap has a key with the place
    /// [`END`] at the start of the slot.
    crowds: Lookup<u64, Vec<Key>>,
    slab: Vec<Entry<E>>,
    /// The first free entry.
    free: u32,
    len: usize,
    sequence: u64,
}

impl<E: Default> Default for Queue<E> {
    fn default() -> Self {
        Queue {
            wheel: Box::new(Wheel { heads: [END; SLOTS], slots: [0; GROUP], groups: 0, start: 0 }),
            far: BinaryHeap::new(),
            first_far: Key::NONE,
            crowds: Lookup::new(),
            slab: vec![Entry { key: Key::NONE, next: END, event: E::default() }],
            free: END,
            len: 0,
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

    /// Queues an event.
    #[inline(always)]
    pub fn push(&mut self, at: Nanos, event: E) -> Key {
        let sequence = self.next_sequence();
        self.push_as(at, sequence, event)
    }

    /// Queues an event with a reserved sequence number. The caller writes the event straight into the slab.
    #[inline(always)]
    pub fn push_as(&mut self, at: Nanos, sequence: u64, event: E) -> Key {
        let key = self.add(at, sequence);
        self.slab[key.index()].event = event;
        key
    }

    /// Queues an event. This is an inlined [`Queue::push`], for the path that most messages take.
    #[inline(always)]
    pub fn push_inline(&mut self, at: Nanos, event: E) -> Key {
        let sequence = self.next_sequence();
        self.link(at, sequence, |stored| *stored = event)
    }

    /// Each call in here comes last and returns the key, so this function need not save any registers.
    #[inline(never)]
    fn add(&mut self, at: Nanos, sequence: u64) -> Key {
        if self.free == END {
            return self.grow_and_add(at, sequence);
        }
        self.link(at, sequence, |_| {})
    }

    #[cold]
    #[inline(never)]
    fn grow_and_add(&mut self, at: Nanos, sequence: u64) -> Key {
        self.grow();
        self.add(at, sequence)
    }

    /// Takes a free entry and puts it in order.
    #[inline(always)]
    fn link(&mut self, at: Nanos, sequence: u64, fill: impl FnOnce(&mut E)) -> Key {
        if self.free == END {
            self.grow();
        }
        let index = self.free;
        let key = Key::new(at, sequence, index);
        let slot = (at.0 >> SLOT_BITS) as usize % SLOTS;
        let head = self.wheel.heads[slot];

        let entry = &mut self.slab[index as usize];
        self.free = std::mem::replace(&mut entry.next, head);
        entry.key = key;
        fill(&mut entry.event);
        self.len = self.len.wrapping_add(1);

        if key.group().wrapping_sub(self.wheel.start) >= GROUP as u64 {
            self.push_far(key, CROWDED_FAR)
        } else if key < self.slab[head as usize].key {
            self.wheel.prepend(slot, index);
            key
        } else {
            self.insert_behind(head, key)
        }
    }

    /// Inserts an entry into the list of its slot, somewhere behind the entry `earlier`.
    #[inline(never)]
    fn insert_behind(&mut self, mut earlier: u32, key: Key) -> Key {
        for _ in 0..if self.len > CROWDED { 0 } else { PASSES_MAX } {
            let next = self.slab[earlier as usize].next;
            if key < self.slab[next as usize].key {
                self.slab[earlier as usize].next = key.index() as u32;
                self.slab[key.index()].next = next;
                return key;
            }
            earlier = next;
        }
        self.push_far(key, CROWDED)
    }

    #[inline(never)]
    fn push_far(&mut self, key: Key, crowded: usize) -> Key {
        let mut in_heap = key;
        if self.len > crowded {
            let slot = key.time().0 >> SLOT_BITS;
            let crowd = self.crowds.entry(slot).or_default();
            crowd.push(key);
            if crowd.len() > 1 {
                return key;
            }
            in_heap = Key::new(Nanos(slot << SLOT_BITS), 0, END);
        }
        self.far.push(Reverse(in_heap));
        self.first_far = self.first_far.min(in_heap);
        key
    }

    #[cold]
    fn grow(&mut self) {
        assert!(self.slab.len() < 1 << INDEX_BITS, "more than 2^{INDEX_BITS} events are pending");
        self.free = self.slab.len() as u32;
        self.slab.push(Entry { key: Key::NONE, next: END, event: E::default() });
    }

    /// Returns the number of pending events.
    pub fn len(&self) -> usize {
        self.len
    }

    /// Removes and returns the next event if it is due before `end`.
    pub fn pop_before(&mut self, end: Nanos) -> Option<(Key, E)> {
        self.pop_key_before(end).map(|key| (key, *self.event(key)))
    }

    /// Returns the event of a key that was just removed. The next push overwrites it.
    #[inline(always)]
    pub fn event(&self, key: Key) -> &E {
        &self.slab[key.index()].event
    }

    /// Removes the next event if it is due before `end`, and returns only its key. That saves a copy.
    #[inline(always)]
    pub fn pop_key_before(&mut self, end: Nanos) -> Option<Key> {
        let slot = self.wheel.first_slot();
        let index = self.wheel.heads[slot];
        let entry = &mut self.slab[index as usize];
        let key = entry.key;
        if self.first_far < key {
            return self.pop_far(end);
        }
        // `Key::NONE` has the latest possible time, so it is never due.
        if key.time() >= end {
            return None;
        }

        self.wheel.remove_head(slot, std::mem::replace(&mut entry.next, self.free));
        self.wheel.start = key.group();
        self.free = index;
        self.len = self.len.wrapping_sub(1);
        Some(key)
    }

    #[inline(never)]
    fn pop_far(&mut self, end: Nanos) -> Option<Key> {
        let key = Some(self.first_far).filter(|key| key.time() < end)?;
        self.far.pop();
        let is_crowd = key.index() == END as usize;
        if is_crowd {
            let crowd = self.crowds.remove(&(key.time().0 >> SLOT_BITS)).expect("the heap has one key for each crowd");
            self.far.extend(crowd.into_iter().map(Reverse));
        }
        self.first_far = self.far.peek().map_or(Key::NONE, |first| first.0);
        if is_crowd {
            return self.pop_key_before(end);
        }

        // The wheel must not turn back for an event that was queued for the past.
        self.wheel.start = self.wheel.start.max(key.group());
        self.slab[key.index()].next = std::mem::replace(&mut self.free, key.index() as u32);
        self.len -= 1;
        Some(key)
    }
}

#[cfg(test)]
mod tests;
