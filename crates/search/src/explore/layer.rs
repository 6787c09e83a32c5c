//! All states of one depth, stored as numbers in one list.
//!
//! A state consists of its judgement, the number of remaining crashes, the local state of each node, and the items in
//! flight in ascending order. (A bag may contain an item several times.) Only two layers exist at a time.

use crate::explore::room;

/// The index of the judgement in a state.
pub(super) const JUDGEMENT: usize = 0;
/// The index of the number of remaining crashes.
pub(super) const CRASHES_LEFT: usize = 1;
/// The index of the first local state.
pub(super) const LOCALS: usize = 2;

#[derive(Default)]
pub(super) struct Layer {
    words: Vec<u32>,
    /// For each state, the index of its end.
    ends: Vec<usize>,
    /// For each state, its fingerprint.
    prints: Vec<u128>,
}

impl Layer {
    pub fn len(&self) -> usize {
        self.ends.len()
    }

    #[inline]
    pub fn state(&self, index: usize) -> &[u32] {
        let start = if index == 0 { 0 } else { self.ends[index - 1] };
        &self.words[start..self.ends[index]]
    }

    #[inline]
    pub fn fingerprint(&self, index: usize) -> u128 {
        self.prints[index]
    }

    pub fn prints(&self) -> &[u128] {
        &self.prints
    }

    /// Returns the size in bytes. If a state of `more` words makes the lists grow, this includes the memory needed
    /// meanwhile.
    #[inline]
    pub fn bytes(&self, more: usize) -> usize {
        room::of_list(&self.words, more) + room::of_list(&self.ends, 1) + room::of_list(&self.prints, 1)
    }

    /// Removes all states but keeps the allocated memory.
    pub fn clear(&mut self) {
        self.words.clear();
        self.ends.clear();
        self.prints.clear();
    }

    /// Adds a state.
    pub fn push(&mut self, state: &[u32], fingerprint: u128) {
        self.words.extend_from_slice(state);
        self.ends.push(self.words.len());
        self.prints.push(fingerprint);
    }

    /// Adds a state that differs from `before` in a few places.
    pub fn push_after(&mut self, before: &[u32], after: &Difference, fingerprint: u128) {
        let first = self.words.len();
        self.words.extend_from_slice(before);
        self.words[first + JUDGEMENT] = after.judgement;
        self.words[first + CRASHES_LEFT] = after.crashes_left;
        self.words[first + LOCALS + after.node] = after.local;
        let in_flight = first + LOCALS + after.nodes;
        if let Some(item) = after.leaves {
            let place = self.words[in_flight..].binary_search(&item).expect("what is delivered is in flight");
            self.words.remove(in_flight + place);
        }
        for item in after.sent_messages {
            match self.words[in_flight..].binary_search(item) {
                Ok(_) if after.set => {}
                Ok(place) | Err(place) => self.words.insert(in_flight + place, *item),
            }
        }
        self.ends.push(self.words.len());
        self.prints.push(fingerprint);
    }
}

/// The changes that a step makes to a state.
pub(super) struct Difference<'a> {
    pub nodes: usize,
    pub judgement: u32,
    pub crashes_left: u32,
    pub node: usize,
    /// The local state of the node after the step.
    pub local: u32,
    /// The item that leaves the network.
    pub leaves: Option<u32>,
    /// The items that enter the network.
    pub sent_messages: &'a [u32],
    /// Whether the network is a set.
    pub set: bool,
}
