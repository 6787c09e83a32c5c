//! Nodes spread the highest number by gossip. They pick their peers with the crate `rand`.

use rand::seq::IteratorRandom;
use splitbrain::prelude::*;

const INTERVAL: Nanos = Nanos::from_millis(50);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Gossiper {
    highest: usize,
}

impl Actor for Gossiper {
    type Message = usize;

    fn start(cx: &mut Cx<Self>) -> Self {
        cx.set_timer("gossip", INTERVAL);
        Gossiper { highest: cx.id().index() }
    }

    fn on_timer(&mut self, timer: &'static str, cx: &mut Cx<Self>) {
        if let Some(peer) = cx.peers().choose(&mut cx.rng()) {
            cx.send(peer, self.highest);
        }
        cx.set_timer(timer, INTERVAL);
    }

    fn on_message(&mut self, _: NodeId, number: usize, _: &mut Cx<Self>) {
        self.highest = self.highest.max(number);
    }
}

fn cluster() -> Cluster<Gossiper> {
    Cluster::<Gossiper>::new(5).eventually("all know the highest", |nodes| nodes.all(|node| node.highest == 4))
}

fn main() {
    let passed = cluster().seeds(0..100).hunt();
    println!("{} seeds with {} steps have passed", passed.seeds, passed.steps);
}

#[test]
fn the_seed_decides_what_rand_returns() {
    let steps = |seeds| cluster().seeds(seeds).hunt().steps;
    assert_eq!(steps(0..20), steps(0..20));
    assert_ne!(steps(0..20), steps(20..40));
}
