//! The messages in flight. The rest of the engine knows only their numbers.

use crate::cluster::nodes::{AnyMessage, MessageId};
use crate::network::size::size_of;
use std::fmt::Debug;
use std::hash::Hash;
use std::mem::ManuallyDrop;

impl<M: Debug + Hash> AnyMessage for M {
    fn size(&self) -> u64 {
        size_of(self)
    }
}

/// A slab of messages. It reuses its places, so a run in a steady state allocates no memory.
pub(super) struct Messages<M> {
    places: Vec<Place<M>>,
    /// The first free place. It equals the length if all places are in use.
    free: u32,
}

struct Place<M> {
    message: Option<M>,
    /// The number of copies of the message that are still on their way.
    copies: u32,
    /// The next free place, while this one is free.
    next_free: u32,
}

impl<M: Clone> Messages<M> {
    pub fn new() -> Self {
        Messages { places: Vec::new(), free: 0 }
    }

    /// Returns the number that the next message will get.
    #[inline]
    pub fn next_id(&self) -> MessageId {
        MessageId(self.free)
    }

    /// Keeps a message until it has been taken `copies` times, at least once. `message` is called when its place is
    /// ready, which saves a copy.
    #[inline(always)]
    pub fn insert(&mut self, message: impl FnOnce() -> M, copies: u32) {
        // After a loop, the compiler knows that the index needs no check.
        while self.free as usize >= self.places.len() {
            self.grow();
        }
        let place = &mut self.places[self.free as usize];
        // The place is empty, so there is nothing to drop. `forget` avoids the check for it.
        std::mem::forget(place.message.replace(message()));
        place.copies = copies;
        self.free = place.next_free;
    }

    #[cold]
    fn grow(&mut self) {
        self.places.push(Place { message: None, copies: 0, next_free: self.free + 1 });
    }

    pub fn get(&self, id: MessageId) -> &M {
        self.places[id.0 as usize].message.as_ref().expect("a message in flight")
    }

    /// Returns one copy of a message. The last copy frees its place.
    #[inline(always)]
    pub fn take(&mut self, id: MessageId) -> M {
        let place = &mut self.places[id.0 as usize];
        if place.copies > 1 {
            place.copies -= 1;
            return self.copy(id);
        }
        place.next_free = std::mem::replace(&mut self.free, id.0);
        place.message.take().expect("a message in flight")
    }

    #[inline(never)]
    pub fn copy(&self, id: MessageId) -> M {
        self.get(id).clone()
    }

    /// Drops all messages. If one of them panics, leaks the rest.
    pub fn clear(&mut self) {
        let mut places = ManuallyDrop::new(std::mem::take(&mut self.places));
        self.free = 0;
        for place in places.iter_mut() {
            place.message = None;
        }
        drop(ManuallyDrop::into_inner(places));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_place_is_reused_only_after_the_last_copy() {
        let mut messages = Messages::new();
        let twice = messages.next_id();
        messages.insert(|| "twice", 2);
        assert_eq!(messages.take(twice), "twice");

        let once = messages.next_id();
        messages.insert(|| "once", 1);
        assert_eq!((messages.take(twice), messages.take(once)), ("twice", "once"));

        messages.insert(|| "third", 1);
        messages.insert(|| "fourth", 1);
        assert_eq!(messages.places.len(), 2);
    }
}
