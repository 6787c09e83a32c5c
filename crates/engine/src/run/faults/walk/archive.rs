//! The messages that a walk can let arrive again.

use super::style::Style;
use splitbrain_core::node::{NodeId, Stream};

/// A message counts as recent among so many of its kind.
const RECENT: u64 = 4;

#[derive(Clone, Copy)]
pub(super) enum Pile {
    Arrived,
    Stopped,
}

/// The messages of one kind, by their numbers in the walk.
struct Alike {
    kind: u32,
    messages: Vec<u32>,
}

/// For each receiver and pile, the messages by kind. A rare kind is drawn as often as a heartbeat.
pub(super) struct Archive(Vec<[Vec<Alike>; 2]>);

impl Archive {
    pub fn new(nodes: u32) -> Self {
        Archive((0..nodes).map(|_| Default::default()).collect())
    }

    pub fn add(&mut self, to: NodeId, pile: Pile, kind: u32, message: u32) {
        let kinds = &mut self.0[to.index()][pile as usize];
        match kinds.iter_mut().find(|alike| alike.kind == kind) {
            Some(alike) => alike.messages.push(message),
            None => kinds.push(Alike { kind, messages: vec![message] }),
        }
    }

    /// Draws messages of one kind for one node.
    pub fn draw(&self, to: NodeId, pile: Pile, style: &Style, draws: &mut Stream) -> Vec<u32> {
        let kinds = &self.0[to.index()][pile as usize];
        if kinds.is_empty() {
            return Vec::new();
        }
        let messages = &kinds[draws.below(kinds.len() as u64) as usize].messages;
        let (all, count) = (messages.len() as u64, 1 + draws.below(style.burst));

        // A node may heed only one of them, such as the answer with the number that it waits for.
        if draws.below(2) == 0 {
            let count = count.min(all);
            let first = if draws.below(2) == 0 { all - count } else { draws.below(all - count + 1) };
            return messages[first as usize..][..count as usize].to_vec();
        }

        let one = |_| {
            let among = if draws.below(1000) < style.recent { all.min(RECENT) } else { all };
            messages[(all - 1 - draws.below(among)) as usize]
        };
        (0..count.min(RECENT)).map(one).collect()
    }
}
