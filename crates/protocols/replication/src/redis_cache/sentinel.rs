//! A sentinel: it watches the servers, and agrees with the other sentinels on a failover.

use crate::families::asynchronous_replication::{Epoch, Position, ReplicationFact};
use crate::redis_cache::node::Cx;
use crate::redis_cache::{Bug, Change, Configuration, Disk, Message, Timer};
use splitbrain_core::node::{Nanos, NodeId, Span};
use splitbrain_parts::quorum::Tally;

/// What a sentinel knows about a server.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Watched {
    /// The number of pings since its last answer.
    silent: u32,
    /// The position of its data, according to that answer.
    position: Option<Position>,
}

/// A sentinel.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Sentinel {
    servers: Vec<Watched>,
    /// The number of pings since the master last answered as the master.
    down: u32,
    /// The sentinels that consider the master down, with this one.
    agreeing: Tally,
    /// Whether this sentinel waits before it tries to carry out a failover.
    waits: bool,
    /// Its own last vote.
    vote: Option<(Epoch, NodeId)>,
    /// The sentinels that have voted for this one.
    votes: Option<(Epoch, Tally)>,
    /// The server that this sentinel promotes.
    promotes: Option<(Epoch, NodeId)>,
    /// Whether an operator has ordered its failover.
    is_planned: bool,
}

impl Sentinel {
    pub(super) fn start(cx: Cx<'_, '_>) -> Self {
        cx.set_timer(Timer::Tick, cx.config().ping);
        if let Some(planned) = cx.config().planned_failover
            && cx.id().index() == cx.config().servers as usize
            && cx.now() < planned.at
        {
            cx.set_timer(Timer::Planned, planned.at - cx.now());
        }
        Sentinel {
            servers: vec![Watched::default(); cx.config().servers as usize],
            down: 0,
            agreeing: Tally::default(),
            waits: false,
            vote: cx.stable().vote,
            votes: None,
            promotes: None,
            is_planned: false,
        }
    }

    /// Sends a message to all other sentinels.
    fn tell(message: &Message, cx: Cx<'_, '_>) {
        let me = cx.id();
        for sentinel in cx.config().sentinels(cx.nodes()).filter(|sentinel| *sentinel != me) {
            cx.send(sentinel, message.clone());
        }
    }

    /// Returns whether the master has been silent for too long (`SDOWN` in Redis).
    fn is_down(&self, cx: Cx<'_, '_>) -> bool {
        self.down >= cx.config().pings_in(cx.config().down_after)
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: Cx<'_, '_>) {
        match message {
            Message::Pong { configuration, is_master, position } => {
                self.servers[from.index()] = Watched { silent: 0, position };
                self.on_pong(from, configuration, is_master, cx);
            }
            Message::IsDown { epoch } => self.on_is_down(from, epoch, cx),
            Message::Down { epoch } => self.on_down(from, epoch, cx),
            Message::RequestVote { epoch } => self.on_request_vote(from, epoch, cx),
            Message::Vote { epoch } => self.on_vote(from, epoch, cx),
            Message::Known(configuration) => self.on_known(configuration, cx),
            Message::FindMaster => cx.send(from, Message::Known(cx.stable().configuration)),
            message => panic!("{message:?} from {from} is not for a sentinel"),
        }
    }

    /// Pings the servers, and the other sentinels whether the master is down.
    pub(super) fn on_tick(&mut self, cx: Cx<'_, '_>) {
        cx.set_timer(Timer::Tick, cx.config().ping);
        let gone = cx.config().pings_in(cx.config().down_after);
        let most = cx.config().pings_in(cx.config().down_after + cx.config().failover_timeout);
        for (server, watched) in cx.config().servers().zip(&mut self.servers) {
            watched.silent = (watched.silent + 1).min(gone);
            cx.send(server, Message::Ping);
        }
        self.send_order(cx);
        let was_down = self.is_down(cx);
        self.down = (self.down + 1).min(most);
        if self.is_down(cx) {
            let Configuration { epoch, master } = cx.stable().configuration;
            if !was_down {
                cx.fact(ReplicationFact::Suspected { epoch, master });
            }
            self.agreeing.add(cx.id());
            Self::tell(&Message::IsDown { epoch }, cx);
            self.prepare(cx);
        }
    }

    /// Handles the answer of a server.
    fn on_pong(&mut self, from: NodeId, theirs: Configuration, is_master: bool, cx: Cx<'_, '_>) {
        let ours = cx.stable().configuration;
        if theirs.epoch > ours.epoch {
            // The server knows of a later failover than this sentinel.
            self.adopt(theirs, cx);
            Self::tell(&Message::Known(theirs), cx);
        } else if theirs.epoch < ours.epoch {
            if from != ours.master && !(is_master && cx.config().bugs.makes(Bug::OldMasterKept)) {
                cx.send(from, Message::Known(ours));
            } else if from == ours.master && cx.config().coordinates_failovers() {
                // The old master has stepped down, but its order to the successor was lost.
                cx.send(from, Message::Promote { epoch: ours.epoch });
            }
        } else if is_master {
            self.down = 0;
            self.agreeing = Tally::default();
        }
    }

    /// Learns of a later master from another sentinel.
    fn on_known(&mut self, theirs: Configuration, cx: Cx<'_, '_>) {
        if theirs.epoch > cx.stable().configuration.epoch {
            self.adopt(theirs, cx);
        }
    }

    fn adopt(&mut self, configuration: Configuration, cx: Cx<'_, '_>) {
        cx.write(Change::Configured(configuration));
        cx.cancel_timer(Timer::Election);
        self.down = 0;
        self.agreeing = Tally::default();
        self.waits = false;
        self.abandon_failover();
    }

    fn abandon_failover(&mut self) {
        self.votes = None;
        self.promotes = None;
        self.is_planned = false;
    }

    fn on_is_down(&self, from: NodeId, epoch: Epoch, cx: Cx<'_, '_>) {
        let ours = cx.stable().configuration;
        if epoch < ours.epoch {
            cx.send(from, Message::Known(ours));
        } else if epoch == ours.epoch && self.is_down(cx) {
            cx.fact(ReplicationFact::Agreed { epoch });
            cx.send(from, Message::Down { epoch });
        }
    }

    fn on_down(&mut self, from: NodeId, epoch: Epoch, cx: Cx<'_, '_>) {
        // A late answer may concern an earlier master, or one that has returned.
        if epoch == cx.stable().configuration.epoch && self.is_down(cx) {
            self.agreeing.add(from);
            self.prepare(cx);
        }
    }

    /// Returns whether enough sentinels consider the master down (`ODOWN` in Redis).
    fn all_agree(&self, cx: Cx<'_, '_>) -> bool {
        self.is_down(cx) && self.agreeing.count() >= cx.config().quorum
    }

    /// Waits for a short random time, so that one sentinel is faster than the others.
    fn prepare(&mut self, cx: Cx<'_, '_>) {
        if !self.waits && self.all_agree(cx) {
            self.waits = true;
            cx.set_timer(Timer::Election, Span::new(Nanos::ZERO, cx.config().ping));
        }
    }

    /// Gives a failover, by this sentinel or another one, time to finish before this sentinel tries again.
    fn wait_for_failover(&mut self, cx: Cx<'_, '_>) {
        let time = cx.config().failover_timeout;
        self.waits = true;
        cx.set_timer(Timer::Election, Span::new(time, time * 2));
    }

    fn highest_epoch(&self, cx: Cx<'_, '_>) -> Epoch {
        let known = cx.stable().configuration.epoch;
        self.vote.map_or(known, |(epoch, _)| epoch.max(known))
    }

    /// Starts a failover: asks the other sentinels for their votes. Gives up its last attempt, if there was one.
    pub(super) fn on_election(&mut self, cx: Cx<'_, '_>) {
        self.waits = false;
        self.abandon_failover();

        // The master may have answered during the wait.
        if self.all_agree(cx) {
            self.ask_for_votes(cx);
        }
    }

    /// Starts a failover by order, without asking whether the master is down. It gets one attempt.
    pub(super) fn on_planned(&mut self, cx: Cx<'_, '_>) {
        self.abandon_failover();
        self.is_planned = true;
        let epoch = self.highest_epoch(cx).next();
        cx.fact(ReplicationFact::Ordered { epoch });
        self.ask_for_votes(cx);
    }

    fn ask_for_votes(&mut self, cx: Cx<'_, '_>) {
        let epoch = self.highest_epoch(cx).next();
        cx.write(Change::Voted { epoch, candidate: cx.id() });
        self.vote_for(cx.id(), epoch, cx);
        self.votes = Some((epoch, Tally::of(cx.id())));
        self.wait_for_failover(cx);
        Self::tell(&Message::RequestVote { epoch }, cx);
        self.count_votes(cx);
    }

    fn vote_for(&mut self, candidate: NodeId, epoch: Epoch, cx: Cx<'_, '_>) {
        self.vote = Some((epoch, candidate));
        cx.fact(ReplicationFact::Voted { epoch, candidate });
    }

    /// Votes for the first sentinel that asks in an epoch.
    fn on_request_vote(&mut self, from: NodeId, epoch: Epoch, cx: Cx<'_, '_>) {
        if epoch > self.highest_epoch(cx) {
            if !cx.config().bugs.makes(Bug::VoteNotPersisted) {
                cx.write(Change::Voted { epoch, candidate: from });
            }
            self.vote_for(from, epoch, cx);
            self.abandon_failover();
            self.wait_for_failover(cx);
        }

        // The first answer may have been lost.
        if self.vote == Some((epoch, from)) {
            cx.send(from, Message::Vote { epoch });
        }
    }

    fn on_vote(&mut self, from: NodeId, epoch: Epoch, cx: Cx<'_, '_>) {
        // A vote counts only in its own epoch.
        if let Some((ours, votes)) = &mut self.votes
            && *ours == epoch
        {
            votes.add(from);
            self.count_votes(cx);
        }
    }

    fn count_votes(&mut self, cx: Cx<'_, '_>) {
        let needed = cx.config().votes_needed(cx.nodes());
        if let Some((epoch, _)) = self.votes.take_if(|(_, votes)| votes.count() >= needed) {
            self.promote(epoch, cx);
        }
    }

    /// Promotes the server with the most recent data. If no server has any, it waits in case one returns.
    fn promote(&mut self, epoch: Epoch, cx: Cx<'_, '_>) {
        let pings = cx.config().pings_in(cx.config().down_after);
        let replaced = self.is_planned.then(|| cx.stable().configuration.master);
        let answering =
            || watched(&self.servers).filter(|(server, watched)| watched.silent < pings && Some(*server) != replaced);
        let highest = answering().map(|(_, watched)| watched.position).max().flatten();
        let has_waited = self.down >= cx.config().pings_in(cx.config().down_after + cx.config().failover_timeout);
        if highest.is_none() && !has_waited {
            return;
        }
        let best = answering().find(|(_, watched)| watched.position == highest);
        let first = answering().next();
        let by_offset = || answering().max_by_key(|(_, watched)| watched.position.map(|position| position.offset));
        let worse = |other: Option<(NodeId, Watched)>| other.is_some_and(|(_, other)| other.position < highest);
        let chosen = if cx.config().bugs.makes_if(Bug::FirstReplicaPromoted, || worse(first)) {
            first
        } else if cx.config().bugs.makes_if(Bug::OffsetsComparedAlone, || worse(by_offset())) {
            by_offset()
        } else {
            best
        };
        if let Some((server, Watched { position, .. })) = chosen {
            cx.fact(ReplicationFact::Chosen { epoch, server, position, highest });
            self.promotes = Some((epoch, server));
            self.send_order(cx);
        }
    }

    /// Tells the chosen server to take over, or the master to hand over to it.
    fn send_order(&self, cx: Cx<'_, '_>) {
        let Some((epoch, server)) = self.promotes else { return };
        if self.is_planned && cx.config().coordinates_failovers() {
            cx.send(cx.stable().configuration.master, Message::HandOver(Configuration { epoch, master: server }));
        } else {
            cx.send(server, Message::Promote { epoch });
        }
    }
}

impl Sentinel {
    /// Describes what the sentinel waits for.
    pub(super) fn waits(&self, id: NodeId, disk: &Disk) -> String {
        let Configuration { epoch, master } = disk.configuration;
        let agreeing = || self.agreeing.nodes().map(|node| node.to_string()).collect::<Vec<_>>().join(", ");
        match (&self.promotes, &self.votes) {
            (Some((epoch, server)), _) => format!("waits until {server} is the master of {epoch}"),
            (None, Some((epoch, _))) => format!("waits for votes in {epoch}"),
            (None, None) if self.agreeing.has(id) => {
                format!("{master} of {epoch} is down, according to {}", agreeing())
            }
            (None, None) => format!("watches {master}, the master of {epoch}"),
        }
    }
}

fn watched(servers: &[Watched]) -> impl Iterator<Item = (NodeId, Watched)> {
    NodeId::all(servers.len() as u32).zip(servers.iter().copied())
}
