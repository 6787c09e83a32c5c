//! Client interaction (PMMC, section 2.3); sessions follow Ongaro's thesis (2014), section 6.3.

use crate::multi_paxos::{MultiPaxos, Reads, Role};
use splitbrain_core::node::{Context, Outcome, RequestId};
use splitbrain_families::replicated_log::Command;
use splitbrain_families::store::Op;
use splitbrain_parts::session::Standing;

impl MultiPaxos {
    /// The leader proposes the request in the next free slot and answers after it has applied the command. Reads take
    /// the same path unless [`Config::reads`](super::Config::reads) says otherwise. Other nodes redirect the client. If
    /// the request has been executed before, the leader repeats the reply from the session table, which is part of the
    /// applied state.
    pub(super) fn on_client_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        let Role::Leader { .. } = &self.role else {
            let outcome = match self.leader {
                Some(leader) => Outcome::Redirect(leader),
                None => Outcome::Refused("no leader is known"),
            };
            return cx.reply(request, outcome);
        };
        if let (Op::Get(key), true) = (&op, cx.config().reads != Reads::Log) {
            return self.on_read(request, *key, cx);
        }
        match self.machine.standing(request) {
            Standing::Executed(reply) => return cx.reply(request, Outcome::Done(reply.clone())),
            Standing::Stale => return cx.reply(request, Outcome::Unknown),
            Standing::Fresh => {}
        }
        let Role::Leader { asked, waiting, .. } = &mut self.role else { return };
        if !asked.insert(request) {
            // The command of the first attempt is still in progress. Its reply also answers this retry.
            return;
        }
        waiting.push_back(Command::Apply(request, op));
        self.fill(cx);
    }

    /// Answers all open requests. Commands without a slot are refused, because this node will never propose them. The
    /// result of proposed commands is unknown: a later leader may still choose them.
    pub(super) fn abandon_requests(&mut self, cx: &mut Context<Self>) {
        self.abandon_reads(cx);
        let Role::Leader { asked, waiting, .. } = &mut self.role else { return };
        for command in std::mem::take(waiting) {
            if let Command::Apply(request, _) = command {
                asked.remove(&request);
                cx.reply(request, Outcome::Refused("it does not lead any more"));
            }
        }
        for request in std::mem::take(asked) {
            cx.reply(request, Outcome::Unknown);
        }
    }
}
