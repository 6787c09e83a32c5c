//! Paxos as a [`Node`]: the start, the dispatch of events, and what must be on disk before each message is sent.

use crate::paxos::Roles;
use crate::paxos::{Change, Config, Disk, Message, Paxos, Timer, View, bugs, features};
use splitbrain_core::node::workload::PlainWorkload;
use splitbrain_core::node::{
    BugCount, Context, Deadline, Delays, Fact, Feature, Harness, Nanos, Need, Node, NodeId, NodeRole, NotDurable,
    PlantedBug, Protocol, Record, RequestId, Requires, SortedMap, StateConstraint, schema_of,
};
use splitbrain_core::spec::picture::Votes;
use splitbrain_families::consensus::{Consensus, ConsensusFact, Decree, Op};
use splitbrain_parts::settings::check_times;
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
        let mut node = Paxos {
            leads: !config.leader_by_first_head && (!config.leaders_by_coin || cx.choose(2) == 1),
            all_tails: false,
            proposals: SortedMap::new(),
            asked: SortedMap::new(),
            acceptors: cx.stable().all_promises().clone(),
            votes: SortedMap::new(),
            first_unknown: Default::default(),
        };
        if config.leader_by_first_head && cx.id() == NodeId::default() {
            node.toss(cx);
        }
        node.start_catching_up(cx);
        node
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Prepare { decree, ballot } => self.on_prepare(from, decree, ballot, cx),
            Message::Promise { decree, ballot, accepted } => self.on_promise(from, decree, ballot, accepted, cx),
            Message::Accept { decree, ballot, value } => self.on_accept(from, decree, ballot, value, cx),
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
        self.look(disk)
    }

    fn answer_in(message: &Message) -> Option<bool> {
        message.answer()
    }

    fn votes_so_far(&self, config: &Config, nodes: u32) -> Option<Votes> {
        self.open_votes(config.roles.acceptor_count(nodes))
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

    splitbrain_core::former_names!(Node);
}

impl Paxos {
    /// Sends a message to one node. If it is this node, the message is handled at once.
    pub(super) fn send_or_handle(&mut self, to: NodeId, message: Message, cx: &mut Context<Self>) {
        if to == cx.id() { self.on_message(to, message, cx) } else { cx.send(to, message) }
    }

    /// Sends a message to all acceptors. This node comes last, so that its reaction follows the other messages.
    pub(super) fn tell_acceptors(&mut self, message: Message, cx: &mut Context<Self>) {
        let (roles, me) = (cx.config().roles, cx.id());
        roles.acceptors(cx.nodes()).filter(|acceptor| *acceptor != me).for_each(|to| cx.send(to, message.clone()));
        if roles.is_acceptor(me) {
            self.on_message(me, message, cx);
        }
    }

    /// Sends a message to all learners. This node comes last.
    pub(super) fn tell_learners(&mut self, message: Message, cx: &mut Context<Self>) {
        let (roles, me) = (cx.config().roles, cx.id());
        roles.learners(cx.nodes()).filter(|learner| *learner != me).for_each(|to| cx.send(to, message.clone()));
        if roles.is_learner(me) {
            self.on_message(me, message, cx);
        }
    }
}

impl Protocol for Paxos {
    const ABOUT: &'static str = "consensus on one value per decree: proposers, acceptors, learners, flexible quorums";
    const SOURCE: &'static str = "Lamport 2001 (Paxos Made Simple), section 2; Howard, Malkhi & Spiegelman 2016";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const NODE_OPTIONS: Option<&'static [&'static str]> = Some(&["backoff", "bugs", "catch_up", "patience"]);
    const STATE_CONSTRAINTS: &'static [StateConstraint<Self>] = &[
        StateConstraint {
            name: "votes",
            text: "ballots of round 1, until a learner counts votes",
            within: |node, disk| disk.highest_round() <= 1 && !node.counts_votes() && disk.learnt(Decree(0)).is_none(),
        },
        StateConstraint { name: "one-round", text: "ballots of round 1", within: |_, disk| disk.highest_round() <= 1 },
        StateConstraint {
            name: "two-rounds",
            text: "ballots of rounds 1 and 2",
            within: |_, disk| disk.highest_round() <= 2,
        },
    ];

    fn features() -> Vec<Feature> {
        features::features()
    }

    fn bugs(config: &Config) -> Vec<BugCount> {
        config.bugs.counts()
    }

    fn unused_options(config: &Config) -> Vec<(&'static str, &'static str)> {
        if config.leader_by_first_head {
            return vec![("leaders_by_coin", "`leader_by_first_head` decides who proposes")];
        }
        vec![("toss_again", "`leader_by_first_head` is off")]
    }

    fn harness(config: &Config, _: u32) -> Harness {
        let proposers = match config.roles {
            Roles::Collocated => 1,
            Roles::Apart(apart) => apart.proposers,
        };
        let about = "the clients propose values for one decree at a time";
        let mut harness = Harness::default();
        harness.plain_workload =
            Some(PlainWorkload { about, mix: &[("propose", 1)], keys: Some(1), single_clients: Some(proposers) });
        harness
    }

    fn named_nodes(config: &Config, nodes: u32) -> Vec<NodeRole> {
        let roles = config.roles;
        // Separate proposers learn too, but a scenario counts them only as proposers.
        let learners = roles.learners(nodes).filter(|node| roles.is_acceptor(*node) || !roles.is_proposer(*node));
        [
            NodeRole::group("proposer", NodeId::all(roles.proposer_count(nodes))),
            NodeRole::group("acceptor", roles.acceptors(nodes)),
            NodeRole::group("learner", learners),
        ]
        .concat()
    }

    fn check_config(config: &Config, nodes: u32) -> Result<(), (&'static str, String)> {
        check_times(&[("patience", config.patience)])?;
        for (key, time) in [("backoff", config.backoff), ("catch_up", config.catch_up)] {
            if time == Some(Nanos::ZERO) {
                return Err((key, "0s is not allowed: expected more than 0s, or null for none".to_owned()));
            }
        }
        config.check_roles(nodes)
    }

    /// One proposer, and enough acceptors for the larger of the two quorums.
    fn needs(config: &Config, nodes: u32) -> Vec<Need> {
        let proposers = NodeId::all(nodes).filter(|node| config.roles.is_proposer(*node));
        let quorum = config.phase1(nodes).max(config.phase2(nodes));
        vec![Need::of("proposers", proposers, 1), Need::of("acceptors", config.roles.acceptors(nodes), quorum)]
    }

    /// Both phases of a ballot must succeed within the proposer's patience.
    fn deadlines(config: &Config, _: u32) -> Vec<Deadline> {
        vec![Deadline::of("patience", config.patience, 4, 6)]
    }

    fn config_schema() -> Option<serde_json::Value> {
        Some(schema_of::<Config>())
    }

    fn base_timeout(config: &Config) -> Nanos {
        config.patience
    }

    /// Twenty attempts of a proposer. The interval of the back-off grows up to 64 times its first length. Among several
    /// proposers, one then soon has enough time alone for both phases.
    fn liveness_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        let round = delays.message_max * 4 + delays.sync_max * 4;
        let backoff = config.backoff.unwrap_or(Nanos::ZERO) * 64;
        let learning = config.catch_up.unwrap_or(Nanos::ZERO) * 40;
        (config.patience + round + backoff) * 20 + learning + delays.retry_max * u64::from(nodes + 4)
    }

    /// Clients may have started several proposers for the same decree. After each has backed off a few times, one of
    /// them has enough time alone.
    fn steady_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        config.attempt(delays).map(|attempt| attempt * (delays.clients_ahead() + 1))
    }

    fn average_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        config.attempt(delays).map(|attempt| attempt * 2)
    }

    splitbrain_core::former_names!(Protocol);
}

impl Config {
    /// Returns the time that a proposer needs if it backs off three times. Returns `None` if there is no such time:
    /// without back-off, proposers may duel forever, and after a coin toss there may be no leader.
    fn attempt(&self, delays: &Delays) -> Option<Nanos> {
        let backoff = self.backoff.filter(|_| !self.leaders_by_coin && !self.leader_by_first_head)?;
        Some(self.patience + (delays.message_max + delays.sync_max) * 4 + backoff * 8)
    }
}
