//! Tests the key-value clients and their check of linearizability.

use super::failure;
use splitbrain::prelude::*;
use store::{Element, Key, Op, Reply};

#[derive(Clone, Copy, PartialEq)]
enum Mistake {
    None,
    ReadsAnywhere,
    Forgets,
    NeverAnswers,
    NeverReads,
    ReadsNoValue,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Register(SortedMap<Key, Vec<Element>>);

impl Actor for Register {
    type Message = ();

    fn start(cx: &mut Cx<Self>) -> Self {
        cx.saved().cloned().unwrap_or_default()
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Cx<Self>) {
        let (mistake, primary) = (*cx.settings::<Mistake>(), NodeId::new(0));
        let is_local = mistake == Mistake::ReadsAnywhere && matches!(op, Op::Get(_));
        match op {
            _ if mistake == Mistake::NeverAnswers => {}
            _ if cx.id() != primary && !is_local => cx.redirect(request, primary),
            Op::Put(key, value) => {
                self.0.insert(key, vec![value]);
                if mistake != Mistake::Forgets {
                    cx.save(self);
                }
                cx.reply(request, Reply::Written);
            }
            _ if mistake == Mistake::NeverReads => {}
            _ if mistake == Mistake::ReadsNoValue => cx.reply(request, Reply::Written),
            _ => cx.reply(request, Reply::Value(self.0.get(&op.key()).cloned().unwrap_or_default())),
        }
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Cx<Self>) {}
}

fn cluster(mistake: Mistake) -> Cluster<Register> {
    Cluster::new(3).settings(mistake).key_value_clients(2).seeds(0..50)
}

#[test]
fn a_correct_register_passes() {
    cluster(Mistake::None).hunt();
    cluster(Mistake::None).explore();
}

#[test]
fn stale_reads_and_lost_writes_are_not_linearizable() {
    for cluster in [Mistake::ReadsAnywhere, Mistake::Forgets, Mistake::ReadsNoValue].map(cluster) {
        for result in [cluster.try_hunt(), cluster.try_explore()] {
            let found = failure(result, FailureKind::Violated, Some("linearizable"));
            assert!(found.steps.len() < 30, "{found}");
        }
    }
}

#[test]
fn a_register_that_never_answers_does_not_pass() {
    failure(cluster(Mistake::NeverAnswers).try_sweep(), FailureKind::Stalled, None);
    failure(cluster(Mistake::NeverAnswers).try_explore(), FailureKind::Vacuous, None);
    failure(cluster(Mistake::NeverReads).try_explore(), FailureKind::Vacuous, None);
}

#[test]
fn the_search_reads_even_with_one_client() {
    failure(cluster(Mistake::Forgets).key_value_clients(1).try_explore(), FailureKind::Violated, Some("linearizable"));
}
