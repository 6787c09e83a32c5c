//! Client interaction (section 8; thesis, chapter 6).

use crate::raft::{Bug, Raft, Reads, Role};
use splitbrain_core::node::{Context, Outcome, RequestId};
use splitbrain_families::replicated_log::Command;
use splitbrain_families::store::Op;
use splitbrain_parts::session::Standing;

impl Raft {
    /// "If the client's first choice is not the leader, that server will reject the client's request and supply
    /// information about the most recent leader it has heard from." (8) The leader appends the request to its log and
    /// answers after it has applied the entry. Reads take the same path unless [`Config::reads`](super::Config::reads)
    /// says otherwise.
    ///
    /// If the request has been executed before, the leader repeats the reply from the session table, which is part of
    /// the applied state. A request may be in the log twice, but the session table ensures that it is executed once
    /// (thesis, 6.3).
    pub(super) fn on_client_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        let Role::Leader { asked, extras, .. } = &mut self.role else {
            let outcome = match self.leader {
                Some(leader) => Outcome::Redirect(leader),
                None => Outcome::Refused("no leader is known"),
            };
            return cx.reply(request, outcome);
        };
        if let (Op::Get(key), true) = (&op, cx.config().reads != Reads::Log) {
            return self.on_read(request, *key, cx);
        }
        if extras.successor.is_some() {
            return cx.reply(request, Outcome::Refused("leadership is being handed over"));
        }
        match self.machine.standing(request) {
            Standing::Executed(reply) => return cx.reply(request, Outcome::Done(reply.clone())),
            Standing::Stale => return cx.reply(request, Outcome::Unknown),
            Standing::Fresh => {}
        }
        // Insert first: in a cluster of one node, `append_as_leader` also commits, applies and answers the request.
        if !asked.insert(request) {
            // The entry of the first attempt is still in progress. Its reply also answers this retry.
            return;
        }
        self.append_as_leader(Command::Apply(request, op), cx);
        if !cx.config().bugs.makes(Bug::EntriesWaitForHeartbeat) {
            self.replicate_to_all(cx);
        }
    }

    /// Answers all open requests with "unknown": a later leader may still commit their entries.
    pub(super) fn abandon_requests(&mut self, cx: &mut Context<Self>) {
        self.abandon_reads(cx);
        let Role::Leader { asked, .. } = &mut self.role else { return };
        for request in std::mem::take(asked) {
            cx.reply(request, Outcome::Unknown);
        }
    }
}
