//! Paxos as a [`Node`]: the start, the dispatch of events, and what must be on disk before each message is sent.

use crate::paxos::{Change, Config, Disk, Message, Paxos, Timer, View};
use splitbrain_core::node::{Context, Fact, Node, NodeId, NotDurable, Record, RequestId, Requires, SortedMap};
use splitbrain_core::spec::picture::Votes;
use splitbrain_families::consensus::{Consensus, ConsensusFact, Op, Vote};

impl Node for Paxos {
    type Family = Consensus;
    type Config = Config;
    type Stable = Disk;
    type Message = Message;
    type Timer = Timer;
    type View = View;

    fn start(cx: &mut Context<Self>) -> Self {
        let (config, nodes) = (cx.config(), cx.nodes());
        cx.fact(ConsensusFact::Configured {
            acceptor: config.roles.is_acceptor(cx.id()),
            learner: config.roles.is_learner(cx.id()),
            phase1: config.phase1(nodes),
            phase2: config.phase2(nodes),
        });

        // An acceptor keeps its promises. A proposer forgets its proposals, and its clients ask again.
        let mut node = Paxos {
            leads: !config.leader_by_first_head && (!config.leaders_by_coin || cx.choose(2) == 1),
            all_tails: false,
            proposals: SortedMap::new(),
            requests: SortedMap::new(),
            acceptors: cx.stable().all_promises().clone(),
            votes: SortedMap::new(),
            first_unknown: Default::default(),
        };

        if config.leader_by_first_head && cx.id() == NodeId::default() {
            node.toss(cx);
        }
        node.set_catch_up_timer(cx);
        node
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Prepare { decree, ballot } => self.on_prepare(from, decree, ballot, cx),
            Message::Promise { decree, ballot, accepted } => self.on_promise(from, decree, ballot, accepted, cx),
            Message::Accept { decree, ballot, value } => self.on_accept(from, decree, Vote { ballot, value }, cx),
            Message::Accepted { decree, vote } => self.on_accepted(from, decree, vote, cx),
            Message::Nack { decree, ballot, promised } => self.on_nack(decree, ballot, promised, cx),
            Message::Decided { decree, value } => self.learn(decree, value, cx),
            Message::CatchUp { first, beyond } => self.on_catch_up(from, first, &beyond, cx),
            Message::Toss => self.toss(cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        match timer {
            Timer::Retry(decree) => self.begin_ballot(decree, cx),
            Timer::CatchUp => self.ask_another_learner(cx),
        }
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        self.on_client_request(request, op, cx);
    }

    fn view(&self, disk: &Disk) -> View {
        self.to_view(disk)
    }

    fn answer_in(message: &Message) -> Option<bool> {
        message.answer()
    }

    fn votes_so_far(&self, config: &Config, nodes: u32) -> Option<Votes> {
        self.open_votes(config.roles.acceptor_count(nodes))
    }

    fn message_in_words(message: &Message) -> Option<String> {
        Some(super::words::message_in_words(message))
    }

    fn waits_for(&self, id: NodeId, nodes: u32, disk: &Disk) -> Option<String> {
        Some(self.waits(id, nodes, disk))
    }

    fn configuration(config: &Config) -> Option<serde_json::Value> {
        serde_json::to_value(config).ok()
    }

    fn facts_of(record: &Record<Self>, emit: &mut impl FnMut(Fact<Self>)) {
        emit(match *record {
            Change::Begin { decree, ballot } => ConsensusFact::Began { decree, ballot },
            Change::Promise { decree, ballot } => ConsensusFact::Promised { decree, ballot },
            Change::Accept { decree, vote } => {
                ConsensusFact::Accepted { decree, ballot: vote.ballot, value: vote.value }
            }
            Change::Learn { decree, value } => ConsensusFact::Learned { decree, value },
        });
    }

    /// "Stable storage, preserved during failures, is used to maintain the information that the acceptor must
    /// remember." (2.5)
    fn check_durable(
        message: &Message,
        _: NodeId,
        _: NodeId,
        disk: &Disk,
    ) -> Result<Requires<ConsensusFact>, NotDurable> {
        match *message {
            Message::Prepare { decree, ballot } if disk.begun(decree) < ballot => {
                Err("the start of this ballot is not on its disk")
            }
            Message::Promise { decree, ballot, .. } if disk.promises(decree).promised < ballot => {
                Err("the promise is not on its disk")
            }
            Message::Promise { decree, accepted, .. } if disk.promises(decree).accepted != accepted => {
                Err("the vote that it reports is not the last one on its disk")
            }
            Message::Accept { decree, ballot, value } => {
                Ok(Requires::FactOfSender(ConsensusFact::Issued { decree, ballot, value }))
            }
            Message::Accepted { decree, vote } if disk.promises(decree).accepted != Some(vote) => {
                Err("the vote is not on its disk")
            }
            Message::Nack { decree, promised, .. } if disk.promises(decree).promised < promised => {
                Err("the promise in its refusal is not on its disk")
            }
            Message::Decided { decree, value } if disk.learnt(decree) != Some(value) => {
                Err("the chosen value is not on its disk")
            }
            Message::Prepare { .. }
            | Message::Promise { .. }
            | Message::Accepted { .. }
            | Message::Nack { .. }
            | Message::Decided { .. }
            | Message::Toss
            | Message::CatchUp { .. } => Ok(Requires::Nothing),
        }
    }
}

impl Paxos {
    /// Sends a message to one node. If it is this node, the message is handled at once.
    pub(super) fn send_or_handle(&mut self, to: NodeId, message: Message, cx: &mut Context<Self>) {
        if to == cx.id() { self.on_message(to, message, cx) } else { cx.send(to, message) }
    }

    /// Sends a message to all acceptors. This node comes last, so that its reaction follows the other messages.
    pub(super) fn send_to_acceptors(&mut self, message: Message, cx: &mut Context<Self>) {
        let (roles, me) = (cx.config().roles, cx.id());
        roles.acceptors(cx.nodes()).filter(|acceptor| *acceptor != me).for_each(|to| cx.send(to, message.clone()));
        if roles.is_acceptor(me) {
            self.on_message(me, message, cx);
        }
    }

    /// Sends a message to all learners. This node comes last.
    pub(super) fn send_to_learners(&mut self, message: Message, cx: &mut Context<Self>) {
        let (roles, me) = (cx.config().roles, cx.id());
        roles.learners(cx.nodes()).filter(|learner| *learner != me).for_each(|to| cx.send(to, message.clone()));
        if roles.is_learner(me) {
            self.on_message(me, message, cx);
        }
    }
}
