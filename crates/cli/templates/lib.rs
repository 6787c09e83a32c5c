//! An election in which each node votes once. Replace it with your own protocol.

use splitbrain::prelude::*;

/// The state of a node. A crash deletes it, except for the copy that `cx.save` has written.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Voter {
    /// The candidate that has this node's vote.
    vote: Option<NodeId>,
    /// The nodes that have voted for this one.
    supporters: SortedSet<NodeId>,
    is_leader: bool,
}

/// The messages between nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// A candidate asks for a vote.
    Ask,
    /// The receiver has the vote of the sender.
    Vote,
}

impl Actor for Voter {
    type Message = Message;

    fn start(cx: &mut Cx<Self>) -> Self {
        let (min, max) = (Nanos::from_millis(100), Nanos::from_millis(200));
        cx.set_timer("campaign", Span::new(min, max));
        cx.saved().cloned().unwrap_or_default()
    }

    fn on_timer(&mut self, _: &'static str, cx: &mut Cx<Self>) {
        if self.vote_for(cx.id(), cx) {
            cx.broadcast(Message::Ask);
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Cx<Self>) {
        match message {
            Message::Ask if self.vote_for(from, cx) => cx.send(from, Message::Vote),
            Message::Ask => {}
            Message::Vote => {
                self.supporters.insert(from);
                let votes = self.supporters.len() as u32 + 1;
                self.is_leader = votes > cx.nodes() / 2;
            }
        }
    }
}

impl Voter {
    /// Votes for a candidate, unless another one has the vote. Returns whether this one has it.
    fn vote_for(&mut self, candidate: NodeId, cx: &mut Cx<Self>) -> bool {
        if self.vote.is_none() {
            self.vote = Some(candidate);
            // Remove this line to see the tests fail.
            cx.save(self);
        }
        self.vote == Some(candidate)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn leaders(nodes: &Nodes<Voter>) -> usize {
        nodes.count(|node| node.is_leader)
    }

    fn cluster() -> Cluster<Voter> {
        Cluster::new(3)
            // Checked after every step.
            .always("at most one leader", |nodes| leaders(nodes) <= 1)
            // Without this, a cluster that does nothing would pass.
            .sometimes("a leader", |nodes| leaders(nodes) == 1)
    }

    #[test]
    fn random_faults() {
        cluster().hunt();
    }

    #[test]
    fn every_order_of_events() {
        cluster().explore();
    }
}
