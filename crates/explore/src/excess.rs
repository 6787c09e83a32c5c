//! Enumerates the ways to lose messages until their number is within the limit.

use crate::states::LOCALS;
use crate::successors::Tables;

/// One choice of the messages that stay in flight.
#[derive(Default)]
pub(super) struct Kept {
    /// The number of messages to choose from. Requests do not count, and always stay.
    messages: usize,
    /// The positions of the chosen ones among them, in ascending order.
    chosen: Vec<usize>,
}

impl Kept {
    /// Begins with the first choice for a state.
    pub fn start(&mut self, tables: &Tables, words: &[u32]) {
        let is_message = |item: &&u32| tables.results.address(**item).from.is_some();
        self.messages = words[LOCALS + tables.nodes..].iter().filter(is_message).count();
        let count = tables.in_flight_max.map_or(self.messages, |most| self.messages.min(most as usize));
        self.chosen.clear();
        self.chosen.extend(0..count);
    }

    /// Moves on to the next choice. Returns false after the last one.
    pub fn advance(&mut self) -> bool {
        let count = self.chosen.len();
        let can_grow = |place: &usize| self.chosen[*place] + (count - place) < self.messages;
        let Some(place) = (0..count).rev().find(can_grow) else { return false };

        self.chosen[place] += 1;
        for later in place + 1..count {
            self.chosen[later] = self.chosen[later - 1] + 1;
        }
        true
    }

    /// Writes the state without the other messages to `after`.
    pub fn apply(&self, tables: &Tables, words: &[u32], after: &mut Vec<u32>) {
        let (head, in_flight) = words.split_at(LOCALS + tables.nodes);
        after.clear();
        after.extend_from_slice(head);

        let (mut chosen, mut position) = (self.chosen.iter().peekable(), 0);
        for item in in_flight {
            let is_message = tables.results.address(*item).from.is_some();
            if !is_message || chosen.next_if_eq(&&position).is_some() {
                after.push(*item);
            }
            position += usize::from(is_message);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_choice_comes_once() {
        let mut kept = Kept { messages: 4, chosen: vec![0, 1] };
        let mut all = vec![kept.chosen.clone()];
        while kept.advance() {
            all.push(kept.chosen.clone());
        }
        assert_eq!(all, [[0, 1], [0, 2], [0, 3], [1, 2], [1, 3], [2, 3]]);
        assert!(!Kept::default().advance());
    }
}
