//! Tests `eventually`, and with it the fairness of the exhaustive search.

use super::failure;
use splitbrain::prelude::*;

/// What n1 does to get its news to n2.
#[derive(Clone, Copy, PartialEq)]
enum Habit {
    TellsOnce,
    Repeats,
    /// Its timer only flips a bit.
    Fidgets,
    /// It tells when it has counted to this number.
    CountsTo(u32),
    /// It tells if a coin shows heads.
    Tosses,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Teller {
    knows: bool,
    count: u32,
}

impl Actor for Teller {
    type Message = ();

    fn start(cx: &mut Cx<Self>) -> Self {
        let knows = cx.id() == NodeId::new(0);
        if knows {
            cx.set_timer("tick", Nanos::from_millis(10));
        }
        Teller { knows, count: 0 }
    }

    fn on_timer(&mut self, timer: &'static str, cx: &mut Cx<Self>) {
        let habit = *cx.settings::<Habit>();
        let (count, tells) = match habit {
            Habit::TellsOnce | Habit::Repeats => (0, true),
            Habit::Fidgets => (1 - self.count, false),
            Habit::CountsTo(number) => (self.count + 1, self.count >= number),
            Habit::Tosses => (0, cx.choose(2) == 1),
        };
        self.count = count;
        if tells {
            cx.broadcast(());
        }
        if habit != Habit::TellsOnce {
            cx.set_timer(timer, Nanos::from_millis(10));
        }
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Cx<Self>) {
        self.knows = true;
    }
}

fn cluster(habit: Habit) -> Cluster<Teller> {
    let cluster = Cluster::<Teller>::new(2).settings(habit).seeds(0..100).constraint(|node| node.count <= 3);
    cluster.eventually("all know", |nodes| nodes.all(|node| node.knows))
}

#[test]
fn a_message_must_be_repeated_if_it_can_be_lost() {
    let once = cluster(Habit::TellsOnce);
    failure(once.try_sweep(), FailureKind::Stalled, Some("all know"));
    let found = failure(once.clone().no_crashes().try_explore(), FailureKind::Stalled, Some("all know"));
    assert!(found.to_string().contains("then nothing changes any more"), "{found}");

    once.clone().no_faults().sweep();
    once.no_faults().explore();
    cluster(Habit::Repeats).hunt();
    cluster(Habit::Repeats).explore();
}

#[test]
fn a_cycle_without_progress_is_a_stall() {
    let found = failure(cluster(Habit::Fidgets).try_explore(), FailureKind::Stalled, Some("all know"));
    assert!(found.to_string().contains("the last 2 steps repeat forever"), "{found}");
}

#[test]
fn a_coin_does_not_show_tails_forever() {
    cluster(Habit::Tosses).explore();
}

#[test]
fn a_state_at_the_bound_is_never_stuck() {
    let counts = |number| cluster(Habit::CountsTo(number)).no_faults();
    // The constraint ends at 3. The search goes on beyond it, but not forever.
    counts(2).explore();
    counts(50).explore();
    failure(counts(u32::MAX).try_explore(), FailureKind::Undecided, None);

    for limited in [counts(2).max_depth(1), counts(2).max_states(2)] {
        failure(limited.try_explore(), FailureKind::Undecided, None);
    }
}
