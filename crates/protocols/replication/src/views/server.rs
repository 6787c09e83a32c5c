//! A server enters views, commits entries and executes them.

use crate::views::{Answers, Change, Copies, Cx, Layout, Message, Mistake, Role, Server, Timer, View, ViewNode};
use splitbrain_core::node::{Context, Outcome, SortedSet};
use splitbrain_families::replicated_log::{Command, Index, LogFact, NodeSet, Term};
use splitbrain_parts::machine::{Answer, Machine};
use splitbrain_parts::reads::PendingReads;
use splitbrain_parts::snapshot::Snapshot;
use std::collections::VecDeque;
use std::marker::PhantomData;
use std::sync::Arc;

impl<L: Layout> Server<L> {
    /// Starts with the state of the latest snapshot. What else is committed, it learns from the others.
    pub(super) fn start(cx: Cx<'_, '_, L>) -> Self {
        let mut server = Server {
            role: Role::Backup { joined: false },
            commit: Index(0),
            applied: Index(0),
            machine: Machine::default(),
            early: VecDeque::new(),
            asked: SortedSet::new(),
            copies: Copies::new(cx.nodes(), NodeSet::default(), Index(0)),
            reads: PendingReads::default(),
            layout: PhantomData,
        };
        if let Some(snapshot) = cx.stable().log.snapshot.clone() {
            server.load(&snapshot, cx);
        }
        cx.set_timer(Timer::Ping, L::shared(cx.config()).ping);
        let (me, view) = (cx.id(), cx.stable().view.clone());
        if view.number == Term(0) {
            server.enter(L::shared(cx.config()).first_view(cx.nodes()), cx);
        } else if me != view.primary() && me != L::committer(&view) {
            server.restart_as_backup(cx);
        } else if L::makes(cx.config(), Mistake::RestartKeepsView) {
            server.begin_view(cx);
        } else {
            server.role = Role::Restarted;
            server.ask_for_new_view(cx);
        }
        server
    }

    /// Sends the view service a sign of life, and heartbeats to the servers that copy the log.
    pub(super) fn on_ping_timer(&mut self, cx: Cx<'_, '_, L>) {
        let shared = L::shared(cx.config());
        cx.set_timer(Timer::Ping, shared.ping);
        let (view, end) = (cx.stable().view.number, cx.stable().end());
        for server in shared.view_servers() {
            cx.send(server, Message::Ping { view, end });
        }
        if self.is_joined() {
            self.send_heartbeats(cx);
            self.repeat_round(cx);
        } else if self.role == Role::Restarted {
            self.ask_for_new_view(cx);
        }
    }

    /// Handles the announcement of a view. The server that this one copies repeats it until it knows the end of this
    /// log.
    pub(super) fn on_new_view(&mut self, view: View, cx: Cx<'_, '_, L>) {
        let current = cx.stable().view.number;
        if view.number > current {
            return self.enter(view, cx);
        }
        match self.role {
            Role::Backup { joined: true } if view.number == current => self.acknowledge(cx),
            Role::Backup { joined: false } if view.number == current => self.follow(cx),
            Role::Backup { .. } | Role::Primary | Role::Restarted => {}
        }
    }

    /// Enters a view. It is on disk before anything is sent in the new view, so the server never returns to an earlier
    /// one.
    fn enter(&mut self, view: View, cx: Cx<'_, '_, L>) {
        cx.write(Change::Enter(view));
        self.begin_view(cx);
    }

    /// Takes its role in the view. The primary begins with an entry that names the servers in sync. If it was the
    /// primary before, it keeps its open requests.
    fn begin_view(&mut self, cx: Cx<'_, '_, L>) {
        let (me, view, servers) = (cx.id(), cx.stable().view.clone(), L::shared(cx.config()).servers(cx.nodes()));
        let needed = view.in_sync.iter().copied().filter(|server| L::source(&view, *server) == Some(me)).collect();
        self.copies = Copies::new(cx.nodes(), needed, cx.stable().log.last_index());
        for request in std::mem::take(&mut self.reads).abandon() {
            cx.reply(request, Outcome::Refused("the view has changed"));
        }
        if view.primary() == me {
            self.role = Role::Primary;
            cx.fact(LogFact::Elected { term: view.number });
            self.announce_view(cx);
            return self.append(Command::Configure(view.configuration(servers)), cx);
        }
        // The next primary may still commit the open requests.
        for request in std::mem::take(&mut self.asked) {
            cx.reply(request, Outcome::Unknown);
        }
        // The next primary may not have the entries that this one has executed early.
        if self.applied > self.commit {
            self.machine = self.committed_machine(cx);
            self.applied = self.commit;
            self.early.clear();
        }
        self.role = Role::Backup { joined: false };
        self.follow(cx);
    }

    /// Returns the store without what was executed early.
    fn committed_machine(&self, cx: &Context<ViewNode<L>>) -> Machine {
        if self.applied == self.commit {
            return self.machine.clone();
        }
        let log = &cx.stable().log;
        let mut machine = log.snapshot.as_ref().map_or_else(Machine::default, |snapshot| snapshot.machine.clone());
        let count = self.commit.0 - log.snapshot_index().0;
        for entry in log.entries_after(log.snapshot_index(), count as u32) {
            machine.apply(&entry.command);
        }
        machine
    }

    /// Advances the commit index and executes the newly committed entries.
    pub(super) fn commit_to(&mut self, index: Index, cx: Cx<'_, '_, L>) {
        if index <= self.commit {
            return;
        }
        let term = cx.stable().view.number;
        let entry_term = cx.stable().log.term_at(index).expect("what is committed is in the log");
        self.commit = index;
        cx.fact(LogFact::Committed { index, entry_term, term });
        while let Some((index, state)) = self.early.pop_front_if(|(index, _)| *index <= self.commit) {
            cx.fact(LogFact::Applied { index, state });
        }
        self.execute_up_to(index, cx);
        let due = cx.stable().log.snapshot_index().0 + L::shared(cx.config()).snapshot_every;
        if index.0 >= due {
            self.compact(cx);
        }
    }

    /// Executes the entries up to `index`. The server that commits them also answers their clients.
    pub(super) fn execute_up_to(&mut self, index: Index, cx: Cx<'_, '_, L>) {
        let answers = self.is_joined() && L::committer(&cx.stable().view) == cx.id();
        while self.applied < index {
            self.applied = self.applied.next();
            let entry = *cx.stable().log.entry(self.applied).expect("what is executed is in the log");
            let answer = self.machine.apply(&entry.command);
            let state = self.machine.hash();
            if self.applied <= self.commit {
                cx.fact(LogFact::Applied { index: self.applied, state });
            } else {
                self.early.push_back((self.applied, state));
            }
            let (request, outcome) = match answer {
                Answer::Reply(request, reply) => (request, Outcome::Done(reply)),
                Answer::Stale(request) => (request, Outcome::Unknown),
                Answer::None => continue,
            };
            // If requests are passed on, another server has appended this one.
            let is_own = self.asked.remove(&request);
            if answers && (is_own || L::PASSES_ON) {
                cx.reply(request, outcome);
            }
        }
    }

    /// Returns the last entry that the primary may execute and answer.
    pub(super) fn answered_up_to(&self, cx: &Context<ViewNode<L>>) -> Index {
        let (me, last) = (cx.id(), cx.stable().log.last_index());
        let early = match L::answers(cx.config()) {
            Answers::Committed if L::makes_if(cx.config(), Mistake::AnsweredTooEarly, || last > self.commit) => last,
            Answers::Committed => self.commit,
            Answers::Appended => last,
            Answers::Copied(copies) => {
                let backups = cx.stable().view.in_sync.iter().filter(|server| **server != me);
                let mut matched: Vec<Index> =
                    backups.map(|server| self.copies.progress[server.index()].matched).collect();
                matched.sort_unstable();
                matched.iter().rev().nth(copies as usize - 1).copied().unwrap_or_default()
            }
        };
        early.max(self.commit)
    }

    fn compact(&mut self, cx: Cx<'_, '_, L>) {
        let (index, log) = (self.commit, &cx.stable().log);
        let term = log.term_at(index).expect("what is committed is in the log");
        let configuration = log.configuration_up_to(index).map(|(_, configuration)| configuration);
        let snapshot = Snapshot { index, term, configuration, machine: self.committed_machine(cx) };
        cx.write(Change::Compact(Arc::new(snapshot)));
    }

    /// Replaces the state by that of a snapshot, which contains only committed entries.
    pub(super) fn load(&mut self, snapshot: &Snapshot, cx: Cx<'_, '_, L>) {
        let Snapshot { index, term: entry_term, .. } = *snapshot;
        self.machine = snapshot.machine.clone();
        (self.commit, self.applied) = (index, index);
        cx.fact(LogFact::Committed { index, entry_term, term: cx.stable().view.number });
        cx.fact(LogFact::Applied { index, state: self.machine.hash() });
    }
}
