//! The requests of clients: writes, and reads with or without an entry in the log.

use crate::views::{Cx, Layout, Message, Mistake, Reads, Role, Server, ViewNode};
use splitbrain_core::node::{Context, Nanos, NodeId, Outcome, RequestId};
use splitbrain_families::replicated_log::{Command, Index};
use splitbrain_families::store::{Key, Op, Reply};
use splitbrain_parts::session::Standing;

impl<L: Layout> Server<L> {
    /// Handles a request, or passes it on to the right server. `is_first` is false if another server has passed it on.
    pub(super) fn on_request(&mut self, request: RequestId, op: Op, is_first: bool, cx: Cx<'_, '_, L>) {
        let (me, view) = (cx.id(), &cx.stable().view);
        let is_read = matches!(op, Op::Get(_)) && L::reads(cx.config()) != Reads::Log;
        let handled_by = match L::reads(cx.config()) {
            Reads::Anyone if is_read && view.in_sync.contains(&me) => me,
            Reads::Committer | Reads::Anyone if is_read => L::committer(view),
            Reads::Log | Reads::Committer | Reads::Anyone => view.primary(),
        };
        if handled_by != me {
            match (L::PASSES_ON, is_first) {
                (true, true) => cx.send(handled_by, Message::Request(request, op)),
                // The other server is in another view. The client will ask again.
                (true, false) => {}
                (false, _) => cx.reply(request, Outcome::Redirect(handled_by)),
            }
            return;
        }
        match (self.is_joined(), op) {
            // Another copy of a request that was passed on may still be executed.
            (false, _) if !is_first => {}
            (false, _) => cx.reply(request, Outcome::Refused("it has not joined the view yet")),
            (true, Op::Get(key)) if is_read => self.on_read(request, key, cx),
            (true, op) => self.on_write(request, op, cx),
        }
    }

    /// Appends an operation as the primary.
    fn on_write(&mut self, request: RequestId, op: Op, cx: Cx<'_, '_, L>) {
        let in_sync = cx.stable().view.in_sync.len() as u32;
        if in_sync < L::shared(cx.config()).min_in_sync {
            return cx.reply(request, Outcome::Refused("too few servers are in sync"));
        }
        match self.machine.standing(request) {
            Standing::Executed(reply) => return cx.reply(request, Outcome::Done(reply.clone())),
            Standing::Stale => return cx.reply(request, Outcome::Unknown),
            Standing::Fresh => {}
        }
        if let Op::Get(key) = op
            && L::makes_if(cx.config(), Mistake::ReadsUnconfirmed, || in_sync > 1)
        {
            return cx.reply(request, Outcome::Done(Reply::Value(self.machine.value(key))));
        }
        if self.asked.insert(request) {
            self.append(Command::Apply(request, op), cx);
        }
    }

    /// Returns the servers that must confirm the view before a read: all others in sync, because any of them may have
    /// been left over in a new view. If removed servers have crashed for certain, only the one that commits is asked
    /// for the latest version, and only if the key has an uncommitted one.
    fn confirmed_by(&self, key: Option<Key>, cx: &Context<ViewNode<L>>) -> Vec<NodeId> {
        let (me, view, log) = (cx.id(), &cx.stable().view, &cx.stable().log);
        if !L::trusts_detector(cx.config()) {
            let proposed = self.copies.needed.nodes().filter(|server| !view.in_sync.contains(server));
            return view.without(|server| server == me).into_iter().chain(proposed).collect();
        }
        let open = log.entries_after(self.commit, u32::MAX).iter();
        let writes = |command: &Command| match command {
            Command::Apply(_, op) => key.is_none_or(|key| op.key() == key),
            Command::Noop | Command::Opaque(_) | Command::Configure(_) | Command::Reconfigure(..) => false,
        };
        let is_dirty = open.map(|entry| entry.command).any(|command| writes(&command));
        [L::committer(view)].into_iter().filter(|committer| is_dirty && *committer != me).collect()
    }

    fn on_read(&mut self, request: RequestId, key: Key, cx: Cx<'_, '_, L>) {
        if self.confirmed_by(Some(key), cx).is_empty() {
            return cx.reply(request, Outcome::Done(Reply::Value(self.machine.value(key))));
        }
        if self.reads.wait(request, key, Index(0)) {
            self.begin_round(cx);
        }
    }

    fn begin_round(&mut self, cx: Cx<'_, '_, L>) {
        self.reads.begin_round(cx.id(), Nanos::ZERO);
        self.repeat_round(cx);
    }

    /// Asks the servers that have not answered yet.
    pub(super) fn repeat_round(&mut self, cx: Cx<'_, '_, L>) {
        assert!(!self.reads.lacks_round(), "a read waits, but no round is under way");
        let (view, start, round) = (cx.stable().view.number, cx.stable().life, self.reads.round());
        if self.reads.is_under_way() {
            for server in self.asked_in_round(cx) {
                if !self.reads.answered().has(server) {
                    cx.send(server, Message::Confirm { view, start, round });
                }
            }
        }
    }

    /// Returns the servers that a round asks.
    fn asked_in_round(&self, cx: &Context<ViewNode<L>>) -> Vec<NodeId> {
        if L::trusts_detector(cx.config()) {
            return vec![L::committer(&cx.stable().view)];
        }
        self.confirmed_by(None, cx)
    }

    /// Confirms that the view is still the same. A server that has proposed another one to join cannot tell: the new
    /// server may already be alone in a later view.
    pub(super) fn on_confirm(&mut self, from: NodeId, start: u32, round: u64, cx: Cx<'_, '_, L>) {
        let (view, in_sync) = (cx.stable().view.number, &cx.stable().view.in_sync);
        if self.is_joined() && self.copies.needed.nodes().all(|server| in_sync.contains(&server)) {
            cx.send(from, Message::Confirmed { view, start, round, commit: self.commit });
        }
    }

    /// Answers the reads when all servers have confirmed the view. One of them has named the last committed entry.
    pub(super) fn on_confirmed(&mut self, from: NodeId, round: u64, commit: Index, cx: Cx<'_, '_, L>) {
        if !self.is_joined() || !self.reads.answer(from, round) {
            return;
        }
        let (before, commit) = (self.commit, commit.min(cx.stable().log.last_index()));
        if !L::makes_if(cx.config(), Mistake::CommitNotAsked, || commit > before) {
            self.commit_to(commit, cx);
        }
        if self.commit > before && self.role != Role::Primary {
            self.acknowledge(cx);
        }
        if self.asked_in_round(cx).iter().all(|server| self.reads.answered().has(*server)) {
            let others_wait = self.reads.end_round(Nanos::ZERO);
            for (request, key) in self.reads.take_ready(self.applied) {
                cx.reply(request, Outcome::Done(Reply::Value(self.machine.value(key))));
            }
            if others_wait {
                self.begin_round(cx);
            }
        }
    }
}
