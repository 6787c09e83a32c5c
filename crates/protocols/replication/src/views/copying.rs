//! A server copies its log to others, commits what all of them have, and watches which of them are in sync.

use crate::views::{Change, Copies, Cx, End, Layout, Message, Mistake, Progress, Role, Server, ViewNode};
use splitbrain_core::node::{Context, NodeId};
use splitbrain_families::replicated_log::{Command, Entry, Index, LogFact};

impl<L: Layout> Server<L> {
    /// Returns the servers that copy this log.
    fn copied_by(cx: &Context<ViewNode<L>>) -> Vec<NodeId> {
        let (me, view) = (cx.id(), &cx.stable().view);
        let servers = L::shared(cx.config()).servers(cx.nodes());
        servers.filter(|server| L::source(view, *server) == Some(me)).collect()
    }

    /// Appends an entry as the primary.
    pub(super) fn append(&mut self, command: Command, cx: Cx<'_, '_, L>) {
        let entry = Entry { term: cx.stable().view.number, command };
        cx.write(Change::Append { index: cx.stable().log.last_index().next(), entry });
        self.replicate_to_all(cx);
        self.advance(cx);
    }

    /// Tells the servers that copy this log that the view has begun, if it does not know their logs yet.
    pub(super) fn announce_view(&mut self, cx: Cx<'_, '_, L>) {
        let view = cx.stable().view.clone();
        for server in Self::copied_by(cx) {
            if self.copies.progress[server.index()].next.is_none() {
                cx.send(server, Message::NewView(view.clone()));
            }
        }
    }

    /// Sends new entries to the servers that copy this log. Only their progress has a next entry.
    pub(super) fn replicate_to_all(&mut self, cx: Cx<'_, '_, L>) {
        for server in L::shared(cx.config()).servers(cx.nodes()) {
            self.replicate(server, cx);
        }
    }

    /// Sends a server the next entries, or a snapshot if the log no longer contains them.
    fn replicate(&mut self, to: NodeId, cx: Cx<'_, '_, L>) {
        let Some(next) = &mut self.copies.progress[to.index()].next else { return };
        let (view, log) = (cx.stable().view.number, &cx.stable().log);
        let after = next.previous();
        if after < log.snapshot_index() {
            *next = log.snapshot_index().next();
            return self.transfer(to, cx);
        }
        let entries = log.entries_after(after, L::shared(cx.config()).batch).to_vec();
        *next = Index(after.0 + entries.len() as u64).next();
        cx.send(to, Message::Append { view, after, entries, commit: self.commit });
    }

    /// Sends the state of the store, with its sessions.
    fn transfer(&self, to: NodeId, cx: Cx<'_, '_, L>) {
        let snapshot = cx.stable().log.snapshot.clone().expect("a snapshot has replaced the start of the log");
        cx.send(to, Message::Transfer { view: cx.stable().view.number, snapshot });
    }

    /// Repeats what was not acknowledged, and asks the view service to change the in-sync set if necessary.
    pub(super) fn send_heartbeats(&mut self, cx: Cx<'_, '_, L>) {
        let shared = L::shared(cx.config());
        self.review_in_sync(cx);
        self.await_near_servers(cx);

        cx.fact(LogFact::Ticked { watches: true });
        for progress in &mut self.copies.progress {
            progress.next = progress.next.map(|_| progress.matched.next());
            progress.missed = (progress.missed + 1).min(shared.misses);
        }
        self.announce_view(cx);
        self.replicate_to_all(cx);
        if let Some(proposed) = &self.copies.proposed {
            for server in shared.view_servers() {
                cx.send(server, Message::Propose(proposed.clone()));
            }
        }
    }

    /// Lets commits wait for the servers outside that have what was committed at the last heartbeat. While clients
    /// write, the commit index would otherwise move on before each of their acknowledgements.
    fn await_near_servers(&mut self, cx: Cx<'_, '_, L>) {
        let before = std::mem::replace(&mut self.copies.commit_before, self.commit);
        let Copies { progress, needed, .. } = &self.copies;
        let is_near = |server: &NodeId| {
            let Progress { next, matched, missed } = progress[server.index()];
            !needed.has(*server) && next.is_some() && missed == 0 && matched >= before
        };
        let near = Self::copied_by(cx).into_iter().filter(is_near).collect();

        // A server that has fallen silent holds nothing up any more.
        if !std::mem::replace(&mut self.copies.awaited, near).without(near).is_empty() {
            self.advance(cx);
        }
    }

    /// Annotates the first answer of a server after a heartbeat.
    pub(super) fn annotate_answer(&self, from: NodeId, cx: Cx<'_, '_, L>) {
        if self.copies.progress[from.index()].missed > 0 {
            cx.fact(LogFact::Heard { server: from });
        }
    }

    /// Tells another server up to where their logs can agree: terms never decrease along a log, and all entries of a
    /// term come from the same primary (KIP-101, "leader epoch").
    pub(super) fn on_follow(&mut self, from: NodeId, start: u32, end: End, cx: Cx<'_, '_, L>) {
        if !self.is_joined() {
            return;
        }
        self.copies.progress[from.index()].missed = 0;
        let (view, log) = (cx.stable().view.number, &cx.stable().log);
        let index = log.begin_of(end.0.next()).previous();
        match log.term_at(index).filter(|term| *term <= end.0) {
            Some(term) => cx.send(from, Message::Agreement { view, start, asked: end, last: (term, index) }),
            None => self.transfer(from, cx),
        }
    }

    /// Handles the acknowledgement of a server that copies this log. It may also bring news of committed entries.
    pub(super) fn on_appended(&mut self, from: NodeId, index: Index, commit: Index, cx: Cx<'_, '_, L>) {
        if !self.is_joined() {
            return;
        }
        let (known, last) = (self.commit, cx.stable().log.last_index());
        // The copy is longer than the log only if this server's disk has lost entries.
        let index = index.min(last);
        let progress = &mut self.copies.progress[from.index()];
        progress.missed = 0;
        progress.matched = progress.matched.max(index);
        let next = progress.next.unwrap_or_default().max(index.next());
        progress.next = Some(next);
        self.commit_to(commit.min(last), cx);
        self.advance(cx);
        if next <= last {
            self.replicate(from, cx);
        }
        if !cx.stable().view.in_sync.contains(&from) {
            self.review_in_sync(cx);
        }
        if self.commit > known && self.role != Role::Primary {
            self.acknowledge(cx);
        }
    }

    /// Commits what all needed servers have on disk, if this server is the one that commits.
    pub(super) fn advance(&mut self, cx: Cx<'_, '_, L>) {
        let (me, view, last) = (cx.id(), &cx.stable().view, cx.stable().log.last_index());
        let (shared, progress) = (L::shared(cx.config()), &self.copies.progress);
        let dropped = |server: &NodeId| {
            let Progress { missed, matched, .. } = progress[server.index()];
            missed >= shared.misses && L::makes_if(cx.config(), Mistake::BackupDropped, || matched < last)
        };
        let copied = || {
            let others = self.copies.needed.union(self.copies.awaited).nodes().filter(|server| !dropped(server));
            others.map(|server| progress[server.index()].matched).min().unwrap_or(last).min(last)
        };

        let is_hasty = || L::makes_if(cx.config(), Mistake::CommittedByAnyone, || copied() > self.commit);
        if !self.is_joined() || L::committer(view) != me && !is_hasty() {
            return;
        }
        if view.in_sync.len() as u32 >= shared.min_in_sync {
            self.commit_to(copied(), cx);
        }
        let answered = self.answered_up_to(cx);
        self.execute_up_to(answered, cx);
    }

    /// Proposes a new view if a server in sync is silent, or if another one has caught up.
    ///
    /// A server has caught up if it has everything that may be committed. The commit index is not enough: that of a new
    /// primary may be out of date (KAFKA-7128).
    ///
    /// From now on, the proposed servers must have every entry too: nobody knows when the view service agrees. This is
    /// never taken back within a view.
    fn review_in_sync(&mut self, cx: Cx<'_, '_, L>) {
        let (view, commit, most) = (cx.stable().view.clone(), self.commit, L::shared(cx.config()).misses);
        let copied_by = Self::copied_by(cx);
        let Copies { progress, began, .. } = &self.copies;
        let is_silent = |server: NodeId| copied_by.contains(&server) && progress[server.index()].missed >= most;
        let is_ready = |server: &NodeId| {
            let Progress { next, matched, .. } = progress[server.index()];
            let is_known = || matched >= commit || L::makes(cx.config(), Mistake::AddedTooEarly);
            next.is_some() && is_known() && (matched >= *began || L::makes(cx.config(), Mistake::OldCommitTrusted))
        };
        let mut wanted = view.without(is_silent);
        let others = copied_by.iter().copied().filter(|server| !view.in_sync.contains(server) && !is_silent(*server));
        wanted.extend(others.filter(is_ready));
        let is_new = self.copies.proposed.as_ref().is_none_or(|proposed| proposed.in_sync != wanted);
        let needs_others = self.copies.needed.nodes().any(|server| !view.in_sync.contains(&server));
        if wanted == view.in_sync && !needs_others || !is_new {
            return;
        }

        for server in view.without(|server| wanted.contains(&server)) {
            cx.fact(LogFact::Suspected { server });
        }
        let needed = copied_by.into_iter().filter(|server| wanted.contains(server)).collect();
        self.copies.needed = self.copies.needed.union(needed);
        self.copies.proposed = Some(view.next(wanted));
    }

    /// Asks for a new view with the same members, after a restart.
    pub(super) fn ask_for_new_view(&mut self, cx: Cx<'_, '_, L>) {
        let view = &cx.stable().view;
        let proposed = view.next(view.in_sync.clone());
        for server in L::shared(cx.config()).view_servers() {
            cx.send(server, Message::Propose(proposed.clone()));
        }
    }
}
