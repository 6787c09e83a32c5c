//! Client interaction (PMMC, section 2.3); sessions follow Ongaro's thesis (2014), section 6.3.

use crate::multi_paxos::{MultiPaxos, Reads, Role};
use splitbrain_core::node::{Context, Outcome, RequestId};
use splitbrain_families::replicated_log::Command;
use splitbrain_families::store::Op;
use splitbrain_parts::session::Standing;

impl MultiPaxos {
    /// The leader proposes the request in the next free slot, and answers after it has applied the command. Other nodes
    /// redirect the client.
    pub(super) fn on_client_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        let Role::Leader { asked, waiting, .. } = &mut self.role else {
            let outcome = match self.leader {
                Some(leader) => Outcome::Redirect(leader),
                None => Outcome::Refused("no leader is known"),
            };
            return cx.reply(request, outcome);
        };

        if let Op::Get(key) = op
            && cx.config().reads != Reads::Log
        {
            return self.on_read(request, key, cx);
        }

        // A client repeats a request if the reply is lost. The session table of the state machine has that reply.
        match self.state_machine.standing(request) {
            Standing::Executed(reply) => return cx.reply(request, Outcome::Done(reply.clone())),
            Standing::Stale => return cx.reply(request, Outcome::Unknown),
            Standing::Fresh => {}
        }

        // If the command of an earlier attempt is still pending, its reply also answers this one.
        if asked.insert(request) {
            waiting.push_back(Command::Apply(request, op));
            self.fill(cx);
        }
    }

    /// Answers all pending requests when this node stops leading. Their clients ask the next leader.
    pub(super) fn abandon_requests(&mut self, cx: &mut Context<Self>) {
        let Role::Leader { asked, waiting, readings, .. } = &mut self.role else { unreachable!("it has no clients") };

        for request in readings.abandon() {
            cx.reply(request, Outcome::Refused("it does not lead any more"));
        }

        // Commands without a slot will never be proposed.
        for command in std::mem::take(waiting) {
            if let Command::Apply(request, _) = command {
                asked.remove(&request);
                cx.reply(request, Outcome::Refused("it does not lead any more"));
            }
        }

        // The others have a slot, so a later leader may still choose them.
        for request in std::mem::take(asked) {
            cx.reply(request, Outcome::Unknown);
        }
    }
}
