//! The view service: it agrees on the views with Raft, and replaces a primary that is silent.

use crate::views::{Cx, End, Layout, Message, Mistake, Successor, Timer, View, ViewNode};
use splitbrain_consensus::hosted::{Log, LogMessage, Next, Replica};
use splitbrain_consensus::raft;
use splitbrain_core::node::{Context, NodeId};
use splitbrain_families::replicated_log::{LogFact, Term};

/// What a view server knows about a server.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Known {
    /// The number of pings that the server has missed.
    missed: u32,
    /// The end of its log, according to its last ping.
    end: End,
}

/// A view server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ViewServer {
    replica: Replica,
    /// The current view, which the log determines.
    view: View,
    /// What it knows about each node.
    known: Vec<Known>,
    /// Whether it has led since the last check.
    leads: bool,
}

impl ViewServer {
    pub(super) fn start<L: Layout>(cx: Cx<'_, '_, L>) -> Self {
        cx.set_timer(Timer::Ping, L::shared(cx.config()).ping);
        ViewServer {
            replica: Replica::start((), cx),
            view: L::shared(cx.config()).first_view(cx.nodes()),
            known: vec![Known::default(); cx.nodes() as usize],
            leads: false,
        }
    }

    /// Returns the current view, as far as this view server knows.
    pub(super) fn view(&self) -> &View {
        &self.view
    }

    /// Whether this view server leads the others.
    pub(super) fn leads(&self) -> bool {
        self.replica.leads()
    }

    pub(super) fn on_log<L: Layout>(&mut self, from: NodeId, message: LogMessage<View>, cx: Cx<'_, '_, L>) {
        self.replica.on_message((), from, message, cx);
        self.execute(cx);
    }

    pub(super) fn on_log_timer<L: Layout>(&mut self, timer: raft::Timer, cx: Cx<'_, '_, L>) {
        self.replica.on_timer((), timer, cx);
        self.execute(cx);
    }

    pub(super) fn on_synced<L: Layout>(&mut self, durable: &Log<View>, cx: Cx<'_, '_, L>) {
        self.replica.on_synced((), durable, cx);
        self.execute(cx);
    }

    /// Notes that a server is alive, and tells it the view if it has missed the change.
    pub(super) fn on_ping<L: Layout>(&mut self, from: NodeId, view: Term, end: End, cx: Cx<'_, '_, L>) {
        self.known[from.index()] = Known { missed: 0, end };
        if view < self.view.number && self.replica.leads_up_to_date() {
            cx.send(from, Message::NewView(self.view.clone()));
        }
    }

    /// Looks for a silent primary. A new leader first waits for the pings of all servers.
    pub(super) fn check<L: Layout>(&mut self, cx: Cx<'_, '_, L>) {
        cx.set_timer(Timer::Ping, L::shared(cx.config()).ping);
        let led = std::mem::replace(&mut self.leads, self.replica.leads_up_to_date());
        if led && self.leads {
            let primary = self.view.primary();
            cx.fact(LogFact::Watched { primary, in_sync: self.view.in_sync.iter().copied().collect() });
            if self.is_dead(primary, cx) {
                self.replace_primary(cx);
            }
        }

        cx.fact(LogFact::Ticked { watches: self.leads });
        let most = L::shared(cx.config()).misses;
        for known in &mut self.known {
            known.missed = if self.leads { (known.missed + 1).min(most) } else { 0 };
        }
    }

    fn is_dead<L: Layout>(&self, server: NodeId, cx: &Context<ViewNode<L>>) -> bool {
        self.known[server.index()].missed >= L::shared(cx.config()).misses
    }

    /// Makes a backup the primary. Only a server in sync has everything that clients know to be written. If all of them
    /// are dead, the view service waits for one to return.
    fn replace_primary<L: Layout>(&mut self, cx: Cx<'_, '_, L>) {
        let mut live = self.view.without(|server| self.is_dead(server, cx));
        let any = || L::shared(cx.config()).servers(cx.nodes()).find(|server| !self.is_dead(*server, cx));
        if live.is_empty() && L::makes_if(cx.config(), Mistake::UncleanElection, || any().is_some()) {
            live.extend(any());
        }
        let most_recent = live.iter().map(|server| self.known[server.index()].end).max();
        let place = match L::shared(cx.config()).successor {
            Successor::MostRecent => live.iter().position(|server| Some(self.known[server.index()].end) == most_recent),
            Successor::FirstInLine => (!live.is_empty()).then_some(0),
        };
        if let Some(place) = place {
            live[..=place].rotate_right(1);
            let next = self.view.next(live);
            cx.fact(self.view.replaced_by(&next));
            self.agree(next, cx);
        }
    }

    /// Handles the proposal of a server. Views have consecutive numbers, so only one proposal for each of them
    /// succeeds.
    pub(super) fn on_propose<L: Layout>(&mut self, view: View, cx: Cx<'_, '_, L>) {
        if view.number == self.view.number.next() && self.replica.leads_up_to_date() {
            self.agree(view, cx);
        }
    }

    /// Agrees with the other view servers on the next view.
    fn agree<L: Layout>(&mut self, view: View, cx: Cx<'_, '_, L>) {
        if L::makes_if(cx.config(), Mistake::ViewWithoutQuorum, || L::shared(cx.config()).view_servers > 1) {
            self.begin(view.clone(), cx);
        }
        let life = cx.stable().life;
        self.replica.append((), life, view, cx);
        self.execute(cx);
    }

    /// Enters the committed views. A snapshot is just the latest of them.
    fn execute<L: Layout>(&mut self, cx: Cx<'_, '_, L>) {
        while let Some(next) = self.replica.next((), cx) {
            if let Next::Execute(view) = next
                && view.number > self.view.number
            {
                self.begin((*view).clone(), cx);
            }
        }
        self.replica.compact((), cx, || self.view.clone());
    }

    fn begin<L: Layout>(&mut self, view: View, cx: Cx<'_, '_, L>) {
        if self.replica.leads() {
            for server in L::shared(cx.config()).servers(cx.nodes()) {
                cx.send(server, Message::NewView(view.clone()));
            }
        }
        self.view = view;
    }
}
