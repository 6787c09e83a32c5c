//! Heartbeats (section 5.2), and those that go with pipelining, as in etcd.

use crate::raft::disk::LogPosition;
use crate::raft::{Message, Raft, Role, Timer};
use splitbrain_core::node::{Context, NodeId};
use splitbrain_families::replicated_log::Term;

impl Raft {
    /// "Leaders send periodic heartbeats (AppendEntries RPCs that carry no log entries) to all followers in order to
    /// maintain their authority." (5.2) Here a heartbeat also carries the entries from `nextIndex` on, which repeats
    /// lost messages.
    pub(super) fn send_heartbeats(&mut self, cx: &mut Context<Self>) {
        // Messages that are still unanswered may be lost, and must not hold their follower back for ever.
        if let Role::Leader { progress, .. } = &mut self.role {
            progress.iter_mut().for_each(|follower| follower.inflight = 0);
        }
        self.age_catch_up_round(cx);

        // A follower must hear from its leader even if its pipeline is stuck, so heartbeats are messages of their own.
        if Self::pipelines(cx) {
            self.send_bare_heartbeats(cx);
        } else {
            self.replicate_to_all(cx);
        }

        // The messages that confirm the leadership for reads may be lost too.
        self.repeat_round(cx);
        cx.set_timer(Timer::Heartbeat, cx.config().heartbeat);
    }

    fn send_bare_heartbeats(&mut self, cx: &mut Context<Self>) {
        let (term, commit_index) = (cx.stable().term, self.commit_index);
        let commit_term = cx.stable().term_at(commit_index).expect("the leader has all committed entries");
        self.send_to_voters(Message::Heartbeat { term, commit_index, commit_term }, cx);

        // Only its answers to `AppendEntries` show that a learner has caught up.
        for peer in cx.peers() {
            if !self.is_voter(peer) {
                self.replicate(peer, cx);
            }
        }
    }

    pub(super) fn on_heartbeat(&mut self, from: NodeId, term: Term, commit: LogPosition, cx: &mut Context<Self>) {
        let current_term = cx.stable().term;
        if term < current_term {
            return Self::reject_stale_leader(from, cx);
        }
        self.recognize_leader(from, cx);
        if self.configuration.is_some() {
            self.leader_commit = commit.index;
        }

        // A log with that entry equals the leader's up to there (5.3). Any other may have entries of another leader.
        if cx.stable().term_at(commit.index) == Some(commit.term) {
            self.commit_to(commit.index, cx);
        }
        cx.send(from, Message::HeartbeatResponse { term, lags: self.commit_index < commit.index });
    }

    /// The link works, so the leader repeats what may be lost. `nextIndex` is past it, so the follower reports a gap.
    pub(super) fn on_heartbeat_response(&mut self, from: NodeId, term: Term, lags: bool, cx: &mut Context<Self>) {
        let (true, Role::Leader { progress, extras, .. }) = (term == cx.stable().term, &mut self.role) else { return };
        extras.mark_active(from, cx.config());

        // A follower whose disk was replaced lags although it has acknowledged everything.
        if lags || progress[from.index()].matched < cx.stable().last_index() {
            self.replicate(from, cx);
        }
    }
}
