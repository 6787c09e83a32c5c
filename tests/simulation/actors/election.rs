//! Tests `always` and `sometimes`, the reports of failures, and wrong options.

use super::failure;
use splitbrain::prelude::*;

/// The mistakes of a voter.
#[derive(Clone, Copy, PartialEq)]
enum Mistake {
    None,
    Forgets,
    SavesLate,
    Panics,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Voter {
    has_voted: bool,
    is_leader: bool,
}

impl Actor for Voter {
    type Message = &'static str;

    fn start(cx: &mut Cx<Self>) -> Self {
        cx.set_timer("campaign", Span::new(Nanos::ZERO, Nanos::from_secs(1)));
        cx.saved().cloned().unwrap_or_default()
    }

    fn on_timer(&mut self, _: &'static str, cx: &mut Cx<Self>) {
        self.vote(cx, |cx| cx.broadcast("vote for me"));
    }

    fn on_message(&mut self, from: NodeId, message: &'static str, cx: &mut Cx<Self>) {
        assert!(message != "yes" || *cx.settings::<Mistake>() != Mistake::Panics, "too much honour");
        if message == "yes" { self.is_leader = true } else { self.vote(cx, |cx| cx.send(from, "yes")) }
    }
}

impl Voter {
    fn vote(&mut self, cx: &mut Cx<Self>, tell: impl FnOnce(&mut Cx<Self>)) {
        if std::mem::replace(&mut self.has_voted, true) {
            return;
        }
        let mistake = *cx.settings::<Mistake>();
        if mistake == Mistake::None {
            cx.save(self);
        }
        tell(cx);
        if mistake == Mistake::SavesLate {
            cx.save(self);
        }
    }
}

fn cluster(mistake: Mistake) -> Cluster<Voter> {
    let leaders = |nodes: &Nodes<Voter>| nodes.count(|node| node.is_leader);
    let cluster = Cluster::new(3).settings(mistake).seeds(0..300).always("one leader", move |all| leaders(all) <= 1);
    cluster.sometimes("elected", move |all| leaders(all) == 1)
}

#[test]
fn a_correct_election_passes_every_method() {
    let cluster = cluster(Mistake::None);
    assert_eq!((cluster.sweep().seeds, cluster.hunt().seeds), (300, 300));

    let (all, classes) = (cluster.explore().states, cluster.symmetry().explore().states);
    assert!(classes * 4 < all && all <= classes * 6, "{classes} classes of {all} states");
}

#[test]
fn a_failure_has_its_seed_few_steps_and_a_page() {
    let cluster = cluster(Mistake::Forgets);
    for result in [cluster.try_sweep(), cluster.try_hunt()] {
        let found = failure(result, FailureKind::Violated, Some("one leader"));
        let (seed, text) = (found.seed.unwrap(), found.to_string());
        assert!(text.contains(&format!("SPLITBRAIN_SEED={seed}")) && text.contains("crash"), "{text}");
        assert!(text.contains("\nstory ") && text.contains(" restarts as "), "{text}");
        assert!(found.steps.len() < 30, "{text}");
        assert!(std::fs::read_to_string(found.page.as_ref().unwrap()).unwrap().contains("</html>"));
    }
    let found = failure(cluster.try_explore(), FailureKind::Violated, Some("one leader"));
    assert!(found.seed.is_none() && found.page.is_some(), "{found}");

    cluster.clone().no_crashes().sweep();
    cluster.no_crashes().explore();
}

#[test]
fn the_search_crashes_a_node_between_its_message_and_its_write() {
    let found = failure(cluster(Mistake::SavesLate).try_explore(), FailureKind::Violated, Some("one leader"));
    // The steps come from the engine, so it has repeated the crash and the violation.
    assert!(found.steps.iter().any(|step| step.contains("VIOLATED")), "{found}");
}

#[test]
fn a_closure_that_tells_nodes_apart_is_not_hidden_by_symmetry() {
    for id in NodeId::all(3) {
        let leads = move |nodes: &Nodes<Voter>| nodes.get(id).is_some_and(|node| node.is_leader);
        let cluster = cluster(Mistake::None).symmetry();
        cluster.clone().sometimes("leads", leads).explore();
        failure(cluster.always("humble", move |all| !leads(all)).try_explore(), FailureKind::Violated, Some("humble"));
    }
}

#[test]
fn a_panic_is_a_violation() {
    for result in [cluster(Mistake::Panics).try_sweep(), cluster(Mistake::Panics).try_explore()] {
        assert!(failure(result, FailureKind::Violated, Some("no-panic")).evidence[0].contains("too much honour"));
    }
}

#[test]
fn a_test_that_shows_nothing_does_not_pass() {
    let never = cluster(Mistake::None).sometimes("two", |nodes| nodes.count(|node| node.is_leader) == 2);
    for result in [never.try_sweep(), never.try_hunt(), never.try_explore()] {
        failure(result, FailureKind::Vacuous, Some("two"));
    }

    let correct = cluster(Mistake::None);
    for limited in [correct.clone().max_states(20), correct.clone().max_depth(2), correct.max_memory(1000)] {
        failure(limited.try_explore(), FailureKind::Undecided, None);
    }
}

#[test]
fn wrong_options_get_their_cause() {
    let correct = || cluster(Mistake::None);
    for (wrong, cause) in [
        (Cluster::new(3), "the test checks nothing"),
        (Cluster::new(0).always("true", |_| true), "nodes"),
        (correct().always("elected", |_| true), "`elected` is used twice"),
        (correct().plan("defualt"), "did you mean `default`"),
        (correct().loss(1.5), "network.loss"),
        (correct().seeds(5..5), "are empty"),
        (correct().set("nodes", "5"), "unknown section `nodes`"),
    ] {
        let found = failure(wrong.try_sweep(), FailureKind::Invalid, None);
        assert!(found.to_string().contains(cause), "{found}");
    }
}
