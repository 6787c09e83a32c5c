//! Attributes a panic to a protocol, to a family or to splitbrain itself.
//!
//! This file also drops the nodes and messages of a run, because dropping them runs protocol code.

use crate::cluster::nodes::Cluster;
use crate::cluster::panics::{Origin, Panic, Running, catch_panic};
use crate::observe::summary::Ending;
use crate::observe::trace::{Recording, TraceEvent};
use splitbrain_core::node::{Node, NodeId};
use splitbrain_core::spec::family::FamilySpec;

impl<N: Node<Family: FamilySpec>> Cluster<N> {
    /// Reports a panic as a violation that ends the run. Resumes a panic of the engine itself.
    pub fn panicked(&mut self, panic: Panic) {
        let (context, node) = (self.context(self.actor), (self.steps > 0).then_some(self.actor));
        let (node, evidence) = match (panic.origin(), self.running) {
            (Origin::Machinery, _) => panic.resume(),
            (_, Running::Node) => (node, format!("{} panicked: {panic}", self.actor)),
            (_, Running::Engine) if self.judge.checking.get() => {
                (node, family_panicked::<N::Family>("checker", &panic))
            }
            (_, Running::Family) => (None, family_panicked::<N::Family>("code", &panic)),
            // The engine was running foreign code that is not marked as such: it compared, cloned or dropped a message.
            (Origin::Family, Running::Engine) => (node, family_panicked::<N::Family>("code", &panic)),
            (Origin::Protocol | Origin::Elsewhere, Running::Engine) => {
                (node, format!("{} panicked: {panic}", self.actor))
            }
            (Origin::Std, Running::Engine) => panic.resume(),
        };
        self.judge.panicked(context, node, evidence);
    }

    /// Drops all nodes one by one and reports those that panic.
    pub fn drop_nodes(&mut self) {
        for id in NodeId::all(self.nodes()) {
            let node = self.slots[id.index()].node.take();
            if let Err(panic) = catch_panic(|| drop(node)) {
                (self.actor, self.running) = (id, Running::Node);
                self.panicked(panic);
            }
        }
    }

    /// Drops messages that were never delivered. If one of them panics, the rest is leaked, because a second panic
    /// could abort the program.
    pub fn drop_sent<T>(&mut self, sent: impl IntoIterator<Item = T>) {
        let mut sent = sent.into_iter();
        while let Some(one) = sent.next() {
            if let Err(panic) = catch_panic(|| drop(one)) {
                self.running = Running::Node;
                self.panicked(panic);
                return sent.for_each(std::mem::forget);
            }
        }
    }
}

/// Adds the violation that ended the run to the trace.
pub(crate) fn record_ending(ending: &Ending, recording: Option<&mut Recording>) {
    if let (Ending::Violated(violation), Some(recording)) = (ending, recording) {
        let what = TraceEvent::Violated { invariant: violation.invariant, evidence: violation.evidence.clone() };
        recording.add(violation.time, violation.step, violation.node, what);
    }
}

/// Describes a panic in the code of a family.
fn family_panicked<F: FamilySpec>(what: &str, panic: &Panic) -> String {
    format!("the {what} of the family `{}` panicked: {panic}", F::NAME)
}
