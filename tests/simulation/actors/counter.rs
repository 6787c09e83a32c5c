//! Tests nodes that never come to rest, duplicated messages, and generators in the exhaustive search.

use super::failure;
use rand::RngExt;
use splitbrain::prelude::*;

#[derive(Clone, Copy, PartialEq)]
enum Habit {
    Counts,
    Floods,
    Spins,
    Draws,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Counter(u32);

impl Actor for Counter {
    type Message = ();

    fn start(cx: &mut Cx<Self>) -> Self {
        cx.set_timer("begin", Nanos::from_millis(10));
        Counter(0)
    }

    fn on_timer(&mut self, timer: &'static str, cx: &mut Cx<Self>) {
        match *cx.settings::<Habit>() {
            Habit::Counts | Habit::Floods => cx.broadcast(()),
            Habit::Spins => cx.set_timer(timer, Nanos::ZERO),
            Habit::Draws => self.0 = cx.rng().random_range(1..=2),
        }
    }

    fn on_message(&mut self, _: NodeId, (): (), cx: &mut Cx<Self>) {
        if *cx.settings::<Habit>() == Habit::Floods { cx.broadcast(()) } else { self.0 += 1 }
    }
}

fn cluster(habit: Habit) -> Cluster<Counter> {
    let cluster = Cluster::<Counter>::new(3).settings(habit).no_crashes();
    cluster.always("one from each", |nodes| nodes.all(|node| node.0 <= 2))
}

#[test]
fn without_faults_no_message_arrives_twice() {
    let counts = cluster(Habit::Counts);
    for result in [counts.try_hunt(), counts.try_explore()] {
        failure(result, FailureKind::Violated, Some("one from each"));
    }
    for careful in [counts.clone().no_faults(), counts.duplication(0.0)] {
        careful.hunt();
        careful.explore();
    }
}

#[test]
fn a_cluster_that_never_rests_gets_a_verdict() {
    failure(cluster(Habit::Spins).no_faults().seeds(0..1).try_sweep(), FailureKind::Violated, Some("time-advances"));
    let storm = failure(cluster(Habit::Floods).no_faults().seeds(0..1).try_sweep(), FailureKind::Undecided, None);
    assert!(storm.to_string().contains("run.events"), "{storm}");
}

#[test]
fn the_search_gives_up_at_the_first_use_of_a_generator() {
    cluster(Habit::Draws).no_faults().seeds(0..20).sweep();
    let found = failure(cluster(Habit::Draws).try_explore(), FailureKind::Undecided, None);
    assert!(found.to_string().contains("use `cx.choose(n)`"), "{found}");
}
