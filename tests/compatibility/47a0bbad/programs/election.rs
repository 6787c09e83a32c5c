//! Three nodes elect a leader. Each votes once, so there is only one. Or is there?

use splitbrain::prelude::*;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Voter {
    has_voted: bool,
    is_leader: bool,
}

impl Actor for Voter {
    type Message = &'static str;

    fn start(cx: &mut Cx<Self>) -> Self {
        cx.set_timer("campaign", Span::new(Nanos::ZERO, Nanos::from_secs(1)));
        Voter::default()
    }

    fn on_timer(&mut self, _: &'static str, cx: &mut Cx<Self>) {
        if !self.has_voted {
            self.has_voted = true;
            cx.broadcast("vote for me");
        }
    }

    fn on_message(&mut self, from: NodeId, message: &'static str, cx: &mut Cx<Self>) {
        if message == "yes" {
            self.is_leader = true; // two votes of three
        } else if !self.has_voted {
            self.has_voted = true;
            cx.send(from, "yes");
        }
    }
}

fn main() {
    let one_leader = |nodes: &Nodes<Voter>| nodes.count(|node| node.is_leader) <= 1;
    let cluster = Cluster::new(3).always("one leader", one_leader);
    cluster.sweep();
}
