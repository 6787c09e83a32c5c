//! One node stores all keys. The ready-made clients check that it is linearizable, even if it crashes.

use splitbrain::prelude::*;
use store::{Element, Key, Op, Reply};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Register {
    values: SortedMap<Key, Vec<Element>>,
}

impl Actor for Register {
    type Message = ();

    fn start(cx: &mut Cx<Self>) -> Self {
        cx.saved().cloned().unwrap_or_default()
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Cx<Self>) {
        let primary = NodeId::new(0);
        match op {
            _ if cx.id() != primary => cx.redirect(request, primary),
            Op::Put(key, value) => {
                self.values.insert(key, vec![value]);
                cx.save(self);
                cx.reply(request, Reply::Written);
            }
            _ => cx.reply(request, Reply::Value(self.values.get(&op.key()).cloned().unwrap_or_default())),
        }
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Cx<Self>) {}
}

fn main() {
    let passed = Cluster::<Register>::new(3).key_value_clients(3).seeds(0..100).hunt();
    println!("{} seeds with {} steps have passed", passed.seeds, passed.steps);
}
