//! Attributes a panic to a protocol, to a family or to splitbrain itself.
//!
//! This file also drops the nodes and messages of a run, because dropping them runs protocol code.

use crate::cluster::nodes::Nodes;
use crate::cluster::panics::{Origin, Panic, Running, catch_panic};
use crate::cluster::state::Cluster;
use crate::observe::summary::Ending;
use crate::observe::trace::{Recording, TraceEvent};
use splitbrain_core::node::NodeId;
use splitbrain_core::spec::evidence::{Evidence, evidence};

impl Cluster {
    /// Reports a panic as a violation that ends the run. Resumes a panic of the engine itself.
    pub fn on_panicked(&mut self, panic: Panic) {
        let family = self.judge.family.name;
        let (context, node) = (self.context(self.actor), (self.steps > 0).then_some(self.actor));
        let (node, evidence) = match (panic.origin(), self.running) {
            (Origin::Machinery, _) => panic.resume(),
            (_, Running::Node) => (node, evidence!("of-node", "{} panicked: {panic}", self.actor)),
            (_, Running::Engine) if self.judge.checking => (node, family_panicked(family, "checker", &panic)),
            (_, Running::Family) => (None, family_panicked(family, "code", &panic)),
            // The engine was running foreign code that is not marked as such: it compared, cloned or dropped a message.
            (Origin::Family, Running::Engine) => (node, family_panicked(family, "code", &panic)),
            (Origin::Protocol | Origin::Elsewhere, Running::Engine) => {
                (node, evidence!("of-node", "{} panicked: {panic}", self.actor))
            }
            (Origin::Std, Running::Engine) => panic.resume(),
        };
        self.judge.on_panicked(context, node, evidence);
    }

    /// Drops all nodes one by one, and then the messages that were never delivered. Reports those that panic.
    pub fn drop_nodes(&mut self, nodes: &mut dyn Nodes) {
        for id in NodeId::all(self.nodes()) {
            self.slots[id.index()].is_up = false;
            if let Err(panic) = catch_panic(|| nodes.drop_node(id)) {
                (self.actor, self.running) = (id, Running::Node);
                self.on_panicked(panic);
            }
        }

        if let Err(panic) = catch_panic(|| nodes.drop_messages()) {
            self.running = Running::Node;
            self.on_panicked(panic);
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
fn family_panicked(family: &str, what: &str, panic: &Panic) -> Evidence {
    evidence!(format!("of-{what}"), "the {what} of the family `{family}` panicked: {panic}")
}
