//! The search of a client for a lock server that answers.

use splitbrain_core::node::{NodeId, SortedSet};

/// The servers that an attempt or a session has tried in vain.
///
/// All clients on a node share one guess of the server to ask, and each of them moves it. A client that simply took the
/// next server after that guess could meet the same failed server again and again.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Search {
    /// The index of the server that was asked last.
    asked: u32,
    /// The servers that have been silent since the last answer.
    silent: SortedSet<u32>,
}

impl Search {
    /// Notes that a message goes to the server with this index, and returns that server.
    pub(crate) fn ask(&mut self, server: u32) -> NodeId {
        self.asked = server;
        NodeId::new(server)
    }

    /// Notes that an answer has arrived.
    pub(crate) fn succeed(&mut self) {
        self.silent = SortedSet::new();
    }

    /// Notes that the last message has got no answer. Returns the first server after `guess` that has not been tried.
    pub(crate) fn next(&mut self, guess: u32, servers: u32) -> u32 {
        self.silent.insert(self.asked);

        // No server answers while there is no leader, so each one gets another chance.
        if self.silent.len() == servers as usize {
            self.silent = SortedSet::new();
        }

        let mut in_turn = (1..=servers).map(|step| (guess + step) % servers);
        in_turn.find(|server| !self.silent.contains(server)).expect("not all servers are silent")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_server_is_tried_even_if_others_keep_resetting_the_guess() {
        let mut search = Search::default();
        let mut tried = vec![search.ask(0)];
        for _ in 0..5 {
            let next = search.next(4, 5);
            tried.push(search.ask(next));
        }
        assert_eq!(tried, [0, 1, 2, 3, 4, 0].map(NodeId::new));
    }
}
