//! Injects the faults that a [`CarriedFault`] declares.

use crate::clients::operations::ReplyId;
use crate::faults::declared::CarriedFault;
use crate::run::timed::TimedRun;
use serde_json::Value;
use splitbrain_core::node::{ClientId, NodeId};
use splitbrain_core::spec::story::some_of;

impl TimedRun<'_> {
    pub fn inject_carried(&mut self, by: usize, nodes: &[NodeId], fault: &CarriedFault) {
        let at_each = |act: &mut dyn FnMut(NodeId) -> bool| nodes.iter().filter(|node| act(**node)).count() > 0;
        let declared = self.plan[by].fault;

        let has_effect = match fault {
            CarriedFault::Restart(_) => at_each(&mut |node| self.restart_early(node)),
            CarriedFault::Resume(_) => at_each(&mut |node| self.resume_early(node)),
            CarriedFault::Heal(heal) if heal.peer.is_none() && nodes.len() == self.members as usize => {
                self.heal_everything()
            }
            CarriedFault::Heal(heal) => self.heal_between(nodes, heal.peer),
            CarriedFault::Request(_) => at_each(&mut |node| self.send_request(declared, node)),
            CarriedFault::Plant(plant) => {
                let bugs = if plant.bugs.is_empty() { "none".to_owned() } else { plant.bugs.join(", ") };
                let text = format!("the planted bugs of {} are now: {bugs}", some_of(nodes));
                self.cluster.narrate(|chronicle, now| chronicle.strikes(now, text));

                let change = Value::Object(self.setup.faults[declared].change_of_config()).to_string();
                at_each(&mut |node| self.nodes.configure(node, &change, &mut self.cluster))
            }
            CarriedFault::Stop(_) | CarriedFault::Action(_) | CarriedFault::Damage(_) | CarriedFault::Failpoint(_) => {
                return self.order_all(by, nodes, fault);
            }
        };
        self.transport.effective.extend(has_effect.then_some(by));
    }

    fn send_request(&mut self, fault: usize, node: NodeId) -> bool {
        let (now, seed) = (self.cluster.now, self.setup.seed);
        let Some((guest, action)) = self.of_clients(|clients| clients.admit(fault, node, seed, now)) else {
            return false;
        };

        let (_, op, _) = self.clients.attempt(guest).expect("the guest has just begun");
        let text = self.of_clients(|clients| format!("{guest} asks {node} for `{}`", clients.operations.op_text(op)));
        self.cluster.narrate(|chronicle, now| chronicle.strikes(now, text));
        self.perform(guest, action);
        true
    }

    /// Adds the result of a guest to the story, because it may come from another node than the one that was asked.
    #[cold]
    pub fn narrate_result(&mut self, guest: ClientId, from: NodeId, reply: ReplyId) {
        if self.clients.attempt(guest).is_some() {
            let result = self.of_clients(|clients| clients.operations.reply_text(reply));
            self.cluster.narrate(|chronicle, now| chronicle.strikes(now, format!("{from} answers {guest}: {result}")));
        }
    }
}
