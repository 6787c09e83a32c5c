//! A backup finds out up to where its log agrees with that of the server that it copies, and then copies the rest.

use crate::views::{Change, Cx, End, Layout, Message, Mistake, Role, Server};
use splitbrain_core::node::NodeId;
use splitbrain_families::replicated_log::{Entry, Index};
use splitbrain_parts::snapshot::Snapshot;
use std::sync::Arc;

impl<L: Layout> Server<L> {
    /// Handles a message from another server. Only messages of the current view count, so a server that has been
    /// removed cannot change anything.
    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: Cx<'_, '_, L>) {
        let current = cx.stable().view.number;
        let is_old_append = || matches!(message, Message::Append { view, .. } if view < current);
        if message.view().is_some_and(|view| view != current)
            && !L::makes_if(cx.config(), Mistake::OldViewAccepted, is_old_append)
        {
            return;
        }

        if matches!(message, Message::Follow { .. } | Message::Appended { .. }) {
            self.annotate_answer(from, cx);
        }
        match message {
            Message::NewView(view) => self.on_new_view(view, cx),
            Message::Request(request, op) => self.on_request(request, op, false, cx),
            Message::Follow { start, end, .. } => self.on_follow(from, start, end, cx),
            Message::Agreement { start, asked, last, .. } => self.on_agreement(start, asked, last, cx),
            Message::Append { after, entries, commit, .. } => self.on_append(after, entries, commit, cx),
            Message::Appended { index, commit, .. } => self.on_appended(from, index, commit, cx),
            Message::Transfer { snapshot, .. } => self.on_transfer(snapshot, cx),
            Message::Confirm { start, round, .. } => self.on_confirm(from, start, round, cx),
            Message::Confirmed { start, round, commit, .. } => {
                // Rounds are numbered from 1 after each start.
                if start == cx.stable().life || L::makes(cx.config(), Mistake::OldAnswerCounted) {
                    self.on_confirmed(from, round, commit, cx);
                }
            }
            Message::Log(_) | Message::Ping { .. } | Message::Propose(_) => {
                panic!("{message:?} from {from} is for a view server")
            }
        }
    }

    pub(super) fn restart_as_backup(&mut self, cx: Cx<'_, '_, L>) {
        let (known, last) = (self.commit, cx.stable().log.last_index());
        if known < last && L::makes(cx.config(), Mistake::TruncatedToCommit) {
            cx.write(Change::Truncate { last: known });
        }
        self.follow(cx);
    }

    /// Asks up to where the logs agree.
    pub(super) fn follow(&mut self, cx: Cx<'_, '_, L>) {
        let (view, start, end) = (&cx.stable().view, cx.stable().life, cx.stable().end());
        if let Some(source) = L::source(view, cx.id()) {
            cx.send(source, Message::Follow { view: view.number, start, end });
        }
    }

    /// Truncates the log to the part that agrees with the other one.
    ///
    /// If the other server has no entry of this server's last term, it names an earlier term. This server may have
    /// fewer entries of that term, so it truncates its log to its own last entry of it, and asks again (KIP-279).
    ///
    /// An answer from before a restart is out of date: this server may have received and acknowledged more since then.
    fn on_agreement(&mut self, start: u32, asked: End, last: End, cx: Cx<'_, '_, L>) {
        let (log, is_late) = (&cx.stable().log, start != cx.stable().life);
        if is_late || self.role != (Role::Backup { joined: false }) || asked != cx.stable().end() {
            return;
        }
        let own = log.begin_of(last.0.next()).previous();
        let mut joined = last.0 == asked.0;
        let mut keep = own.min(last.1);
        if !joined && L::makes(cx.config(), Mistake::TermNotCompared) {
            (joined, keep) = (true, asked.1.min(last.1));
        }
        if keep < asked.1 {
            cx.write(Change::Truncate { last: keep });
        }
        if joined { self.join(cx) } else { self.follow(cx) }
    }

    /// Takes part in the view, now that its log fits.
    fn join(&mut self, cx: Cx<'_, '_, L>) {
        self.role = Role::Backup { joined: true };
        self.announce_view(cx);
        self.advance(cx);
        self.acknowledge(cx);
    }

    /// Appends the entries that follow the own log, and passes them on.
    fn on_append(&mut self, after: Index, entries: Vec<Entry>, commit: Index, cx: Cx<'_, '_, L>) {
        let last = cx.stable().log.last_index();
        match self.role {
            Role::Backup { joined: true } if after <= last => {}
            // The other server does not know yet that this one has restarted.
            Role::Backup { joined: false } => return self.follow(cx),
            Role::Backup { .. } | Role::Primary | Role::Restarted => return,
        }
        for (index, entry) in (after.0 + 1..).map(Index).zip(entries).filter(|(index, _)| *index > last) {
            if L::makes(cx.config(), Mistake::AppendNotSynced) {
                cx.write_lazy(Change::Append { index, entry });
            } else {
                cx.write(Change::Append { index, entry });
            }
        }
        self.commit_to(commit.min(cx.stable().log.last_index()), cx);
        self.replicate_to_all(cx);
        self.advance(cx);
        self.acknowledge(cx);
    }

    /// Tells the server that it copies how much it has.
    pub(super) fn acknowledge(&mut self, cx: Cx<'_, '_, L>) {
        let (view, index) = (&cx.stable().view, cx.stable().log.last_index());
        if let Some(source) = L::source(view, cx.id()) {
            cx.send(source, Message::Appended { view: view.number, index, commit: self.commit });
        }
    }

    /// Installs the state of another server. A late transfer can be older than the own log, which then stays as it is.
    fn on_transfer(&mut self, snapshot: Arc<Snapshot>, cx: Cx<'_, '_, L>) {
        let log = &cx.stable().log;
        let is_old = snapshot.index <= self.commit || log.term_at(snapshot.index) == Some(snapshot.term);
        let is_backup = matches!(self.role, Role::Backup { .. });
        if is_backup && (!is_old || L::makes(cx.config(), Mistake::OldTransferAccepted)) {
            let mut snapshot = snapshot;
            if L::makes(cx.config(), Mistake::SessionsNotTransferred) {
                let machine = snapshot.machine.without_sessions();
                snapshot = Arc::new(Snapshot { machine, ..(*snapshot).clone() });
            }
            cx.write(Change::Install(snapshot.clone()));
            self.load(&snapshot, cx);
            self.join(cx);
        } else if self.role == (Role::Backup { joined: true }) {
            self.acknowledge(cx);
        }
    }
}
