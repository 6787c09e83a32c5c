//! The fault `request`: an additional client, the guest, performs one operation.

use crate::clients::operations::ReplyId;
use crate::run::timed::TimedRun;
use splitbrain_core::node::{ClientId, NodeId};

impl TimedRun<'_> {
    pub fn send_request(&mut self, by: usize, nodes: &[NodeId]) {
        assert!(nodes.len() <= 1, "a request has one client");
        // The target `follower` can be nobody.
        let &[node] = nodes else { return };

        let fault = self.plan[by].fault;
        let seed = self.setup.seed;
        let now = self.cluster.now;
        let Some((guest, action)) = self.of_clients(|clients| clients.admit(fault, node, seed, now)) else { return };

        let (_, op, _) = self.clients.attempt(guest).expect("the guest has just begun");
        let text = self.of_clients(|clients| format!("{guest} asks {node} for `{}`", clients.operations.op_text(op)));
        self.cluster.narrate(|chronicle, now| chronicle.strikes(now, text));
        self.perform(guest, action);
        self.transport.effective.push(by);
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
