//! Client interaction (section 8; thesis, chapter 6).

use crate::raft::{Raft, Reads, Role};
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Context, Outcome, RequestId};
use splitbrain_families::replicated_log::Command;
use splitbrain_families::store::Op;
use splitbrain_parts::session::Standing;

impl Raft {
    /// "If the client's first choice is not the leader, that server will reject the client's request and supply
    /// information about the most recent leader it has heard from." (8) The leader appends the request to its log and
    /// answers after it has applied the entry.
    pub(super) fn on_client_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        let Role::Leader { asked, extras, .. } = &mut self.role else {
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

        // With new entries, the successor might never catch up.
        if extras.successor.is_some() {
            return cx.reply(request, Outcome::Refused("leadership is being handed over"));
        }

        // A client repeats a request if the reply is lost. The session table, which is part of the state machine, has
        // that reply. It also executes a request only once if the log has it twice (thesis, 6.3).
        match self.state_machine.standing(request) {
            Standing::Executed(reply) => return cx.reply(request, Outcome::Done(reply.clone())),
            Standing::Stale => return cx.reply(request, Outcome::Unknown),
            Standing::Fresh => {}
        }

        // If the entry of an earlier attempt is still pending, its reply also answers this one.
        if !asked.insert(request) {
            return;
        }

        self.append_as_leader(Command::Apply(request, op), cx);
        planted!(cx, Bug::EntriesWaitForHeartbeat => return);
        self.replicate_to_all(cx);
    }

    /// Answers all pending requests when this node stops leading. Their clients ask the next leader.
    pub(super) fn abandon_requests(&mut self, cx: &mut Context<Self>) {
        let Role::Leader { asked, extras, .. } = &mut self.role else { unreachable!("only a leader has clients") };

        for request in extras.readings.abandon() {
            cx.reply(request, Outcome::Refused("it does not lead any more"));
        }

        // These are in the log, so a later leader may still commit them.
        for request in std::mem::take(asked) {
            cx.reply(request, Outcome::Unknown);
        }
    }
}
