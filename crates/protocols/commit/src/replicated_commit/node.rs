//! Commit over consensus as a [`Node`]: the start and recovery, the dispatch of events, and what must be on disk before
//! each message is sent.

use crate::parts::participant::{Participant, Ready};
use crate::parts::resource::Work;
use crate::parts::transaction_requests::TransactionRequests;
use crate::replicated_commit::{
    Bug, Change, Config, Disk, Member, Message, ReplicatedCommit, Timer, Via, View, Vote, bugs, features, limits,
    via_raft,
};
use splitbrain_core::node::{
    BugCount, Context, Deadline, Delays, Fact, Feature, Harness, Leaders, Nanos, Need, Node, NodeId, NodeRole,
    NotDurable, PlantedBug, Protocol, Record, RequestId, Requires, SortedMap, StateConstraint, schema_of,
};
use splitbrain_families::atomic_commit::{AtomicCommit, CommitFact, Decision, Op, Part, Site, Txn};
use splitbrain_families::consensus::Ballot;
use splitbrain_parts::quorum::majority;
use splitbrain_parts::settings::check_times;
impl Node for ReplicatedCommit {
    type Family = AtomicCommit;
    type Config = Config;
    type Stable = Disk;
    type Message = Message;
    type Timer = Timer;
    type View = View;
    const NOTIFY_ON_SYNC: bool = true;

    fn start(cx: &mut Context<Self>) -> Self {
        if cx.config().via == Via::Raft {
            return ReplicatedCommit { member: Some(Box::new(Member::start(cx))), ..ReplicatedCommit::idle() };
        }
        let part = cx.config().site_of(cx.id()).map_or(Part::Coordinator, Part::Site);
        cx.fact(CommitFact::Configured { part, sites: cx.config().sites(cx.nodes()) });
        let mut node = ReplicatedCommit::idle();
        match part {
            // The sites ask acceptors to finish the transactions that this node led, and may also ask this node.
            Part::Coordinator | Part::CoordinatorGroup => cx.write(Change::Life { life: cx.stable().life + 1 }),
            Part::Site(_) => node.recover_site(cx),
        }
        node
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        self.hear(from, message, cx);
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        match timer {
            Timer::Ballot(txn) => self.on_ballot_timeout(txn, cx),
            Timer::Doubt(txn) => self.on_doubt(txn, cx),
            Timer::Votes(_) | Timer::SiteDoubt(..) | Timer::Group(..) => {
                if let Some(member) = &mut self.member {
                    member.on_timer(timer, cx);
                }
            }
        }
    }

    fn on_synced(&mut self, durable: &Disk, cx: &mut Context<Self>) {
        if let Some(member) = &mut self.member {
            member.on_synced(durable, cx);
        }
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        self.on_client_request(request, op, cx);
    }

    fn view(&self, disk: &Disk) -> View {
        self.look(disk)
    }

    fn waits_for(&self, _: NodeId, _: u32, disk: &Disk) -> Option<String> {
        Some(self.waits(disk))
    }

    fn configuration(_: &Config) -> Option<serde_json::Value> {
        Some(serde_json::json!({ "retries_conflicts": true }))
    }

    fn facts_of(record: &Record<Self>, emit: &mut impl FnMut(Fact<Self>)) {
        match record {
            Change::Promise { txn, ballot } => emit(CommitFact::Promised { txn: *txn, ballot: *ballot }),
            Change::Accept { txn, ballot, votes } => {
                for (site, vote) in votes {
                    let (txn, site, ballot, vote) = (*txn, *site, *ballot, vote.decision());
                    emit(CommitFact::Accepted { txn, site, ballot, vote });
                }
            }
            Change::Prepare { resource, .. } | Change::Finish(resource) => resource.facts(emit),
            Change::Group(change) => change.facts(emit),
            Change::Life { .. } | Change::GiveUp { .. } => {}
        }
    }

    fn check_durable(
        message: &Message,
        from: NodeId,
        to: NodeId,
        disk: &Disk,
    ) -> Result<Requires<CommitFact>, NotDurable> {
        match message {
            Message::Log { group, message } => {
                via_raft::check_durable(*group, message, (from, to), disk).map(|()| Requires::Nothing)
            }
            // The configuration is not available here, so this cannot compare epochs. It only checks that a start is
            // recorded.
            Message::Prepare { .. } | Message::AskSite { .. } if disk.life == 0 => {
                Err("the number of its starts is not on its disk")
            }
            Message::Phase2a { txn, ballot, votes, .. } if ballot.round == 0 => {
                votes.iter().try_for_each(|(_, vote)| own_vote(*txn, vote, disk)).map(|()| Requires::Nothing)
            }
            Message::Phase1a { txn, ballot } | Message::Phase2a { txn, ballot, .. }
                if ballot.node != from || disk.promised(*txn) < *ballot =>
            {
                Err("the ballot does not belong to it, or is not on its disk")
            }
            Message::Phase1b { txn, ballot, .. } if disk.promised(*txn) < *ballot => {
                Err("the promise is not on its disk")
            }
            Message::Phase1b { txn, accepted, .. } => {
                let known = accepted.iter().all(|(site, ballot, vote)| has_accepted(*txn, *site, *ballot, vote, disk));
                if known { Ok(Requires::Nothing) } else { Err("a vote that it reports is not on its disk") }
            }
            Message::Phase2b { txn, ballot, votes } => {
                let known = votes.iter().all(|(site, vote)| has_accepted(*txn, *site, *ballot, vote, disk));
                if known { Ok(Requires::Nothing) } else { Err("the accepted vote is not on its disk") }
            }
            Message::Decision { txn, decision } | Message::SiteDecision { txn, decision, .. } => {
                Ok(Requires::FactOfAnyNode(CommitFact::Decided { txn: *txn, decision: *decision }))
            }
            // A site's vote is in the log of its group, which is not on a single disk. The check `commit-validity`
            // covers it.
            Message::AskSite { .. }
            | Message::SiteVote { .. }
            | Message::SiteInquiry { .. }
            | Message::Prepare { .. }
            | Message::Phase1a { .. }
            | Message::Phase2a { .. }
            | Message::Preempted { .. }
            | Message::Inquire { .. } => Ok(Requires::Nothing),
        }
    }
}

/// Checks a site's own vote in ballot 0 against what it has prepared or aborted.
fn own_vote(txn: Txn, vote: &Vote, disk: &Disk) -> Result<(), NotDurable> {
    match vote {
        Vote::Prepared { .. } if disk.resource.prepared(txn).is_none() => Err("its part is not prepared on its disk"),
        Vote::Aborted { .. } if disk.resource.finished(txn) != Some(Decision::Abort) => {
            Err("the abort is not on its disk")
        }
        Vote::Prepared { .. } | Vote::Aborted { .. } => Ok(()),
    }
}

/// Whether the acceptor has accepted this vote. A vote in a higher ballot may have replaced it since.
fn has_accepted(txn: Txn, site: Site, ballot: Ballot, vote: &Vote, disk: &Disk) -> bool {
    let accepted = disk.acceptances.get(&txn).and_then(|acceptance| acceptance.accepted.get(&site));
    accepted.is_some_and(|(last, held)| *last > ballot || *last == ballot && held == vote)
}

impl ReplicatedCommit {
    /// Creates a node without any transactions or groups.
    fn idle() -> Self {
        ReplicatedCommit {
            begun: 0,
            intake: TransactionRequests::default(),
            leads: SortedMap::new(),
            decided: SortedMap::new(),
            participant: Participant::default(),
            inquiries: SortedMap::new(),
            member: None,
        }
    }

    /// Handles a message from another node or from this one.
    pub(super) fn hear(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Prepare { txn, request, sites, age, steps } => {
                self.on_prepare(Ready { txn, request, work: Work { age, sites, steps } }, cx);
            }
            Message::Phase1a { txn, ballot } => self.on_phase1a(from, txn, ballot, cx),
            Message::Phase1b { txn, ballot, accepted } => self.on_phase1b(from, txn, ballot, accepted, cx),
            Message::Phase2a { txn, sites, ballot, votes } => self.on_phase2a(from, (txn, sites), ballot, votes, cx),
            Message::Phase2b { txn, ballot, votes } => self.on_phase2b(from, txn, ballot, votes, cx),
            Message::Preempted { txn, ballot, promised } => self.on_preempted(txn, ballot, promised),
            Message::Decision { txn, decision } => self.on_decision(txn, decision, cx),
            Message::Inquire { txn, sites } => self.on_inquiry(from, txn, sites, cx),
            Message::Log { .. }
            | Message::AskSite { .. }
            | Message::SiteVote { .. }
            | Message::SiteDecision { .. }
            | Message::SiteInquiry { .. } => {
                if let Some(member) = &mut self.member {
                    member.on_message(from, message, cx);
                }
            }
        }
    }

    /// Locks the keys of prepared transactions again and asks for their decisions.
    fn recover_site(&mut self, cx: &mut Context<Self>) {
        let in_doubt: Vec<(Txn, Work)> =
            cx.stable().resource.in_doubt().map(|(txn, work)| (txn, work.clone())).collect();
        for (txn, work) in in_doubt {
            if !cx.config().bugs.makes(Bug::LocksNotRestored) {
                self.participant.restore(txn, &work);
            }
            self.on_doubt(txn, cx);
        }
    }
}

impl Protocol for ReplicatedCommit {
    const ABOUT: &'static str = "atomic commit over consensus: Paxos Commit, or two-phase commit between Raft groups";
    const SOURCE: &'static str =
        "Gray & Lamport 2006, section 4, sites vote in ballot 0; Corbett et al. 2012 (Spanner), 4.2.1";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const NODE_OPTIONS: Option<&'static [&'static str]> =
        Some(&["ballot_timeout", "bugs", "decision_timeout", "raft", "vote_timeout"]);
    const SIZES: &'static [u32] = &[5, 4, 7, 3];
    /// There is no third phase, and decisions are kept forever.
    const INAPPLICABLE_CHECKS: &'static [&'static str] = &["no-commit-while-uncertain", "forget-safe"];
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = &[
        ("one-acceptor", &["vote-durable"]),
        ("five-acceptors", &["decision-chosen", "Promised"]),
        ("via-raft", &["group-logs"]),
        ("one-site", &["group-logs"]),
        ("fast-network", &["progress"]),
    ];
    const STATE_CONSTRAINTS: &'static [StateConstraint<Self>] = &[
        StateConstraint {
            name: "one-ballot",
            text: "first lives, and ballots of round 1",
            within: |_, disk| disk.life() <= 1 && disk.highest_round() <= 1,
        },
        StateConstraint {
            name: "one-takeover",
            text: "first lives, and one ballot of n2 after ballot 0",
            within: |_, disk| disk.life() <= 1 && disk.has_promised_only(Ballot { round: 1, node: NodeId::new(1) }),
        },
    ];

    fn features() -> Vec<Feature> {
        features::features()
    }

    fn bugs(config: &Config) -> Vec<BugCount> {
        let of_raft = config.raft.bugs.counts().into_iter().map(|count| count.of_part("raft"));
        config.bugs.counts().into_iter().chain(of_raft).collect()
    }

    /// Via Raft, `g0` coordinates and the other groups are the sites. In Paxos Commit, every acceptor leads.
    fn harness(config: &Config, nodes: u32) -> Harness {
        if config.via == Via::PaxosCommit {
            return crate::parts::harness::with_sites_from(config.acceptors, nodes);
        }
        let mut leaders = Leaders::elected(nodes);
        leaders.other_groups = config.sites;
        let mut harness = Harness::from(leaders);
        harness.plain_workload = Some(crate::parts::harness::at_all_sites(config.sites));
        config.raft.describe_machines(nodes, &mut harness);
        harness
    }

    fn named_nodes(config: &Config, nodes: u32) -> Vec<NodeRole> {
        if config.via != Via::PaxosCommit {
            return vec![NodeRole::leader("coordinator")];
        }
        [
            NodeRole::group("acceptor", config.acceptors()),
            crate::parts::harness::roles_of_sites(config.acceptors, nodes),
        ]
        .concat()
    }

    fn check_config(config: &Config, nodes: u32) -> Result<(), (&'static str, String)> {
        let times = [
            ("vote_timeout", config.vote_timeout),
            ("ballot_timeout", config.ballot_timeout.min),
            ("decision_timeout", config.decision_timeout),
        ];
        check_times(&times)?;
        if let Some(bug) = config.bugs.iter().find(|bug| bug.via() != config.via) {
            let via = serde_json::to_value(bug.via()).unwrap_or_default();
            return Err(("bugs", format!("`{}` exists only with `\"via\": {via}`", bug.name())));
        }
        let defaults = Config::default();
        if config.via == Via::Raft {
            if config.acceptors != defaults.acceptors || config.ballot_timeout != defaults.ballot_timeout {
                let key = if config.acceptors != defaults.acceptors { "acceptors" } else { "ballot_timeout" };
                return Err((key, "has no effect with `\"via\": \"raft\"`".to_owned()));
            }
            return via_raft::check_config(config, nodes);
        }
        if config.sites != defaults.sites || config.raft != defaults.raft {
            let key = if config.sites != defaults.sites { "sites" } else { "raft" };
            return Err((key, "has an effect only with `\"via\": \"raft\"`".to_owned()));
        }
        if config.acceptors.is_multiple_of(2) {
            return Err((
                "acceptors",
                format!("found {}, expected an odd number: 2F + 1 acceptors survive F crashes", config.acceptors),
            ));
        }
        if nodes <= config.acceptors {
            let acceptors = config.acceptors;
            return Err((
                "acceptors",
                format!(
                    "found {acceptors}, expected fewer than the {nodes} nodes, because at least one node must be a site"
                ),
            ));
        }
        Ok(())
    }

    /// A majority of the acceptors, and all sites that a transaction touches. Via Raft, a majority of each group.
    fn needs(config: &Config, nodes: u32) -> Vec<Need> {
        if config.via == Via::Raft {
            return vec![Need::of("nodes of each group", NodeId::all(nodes), majority(nodes))];
        }
        let sites = NodeId::all(nodes).filter(|node| config.site_of(*node).is_some());
        vec![Need::of("acceptors", config.acceptors(), majority(config.acceptors)), Need::all("sites", sites)]
    }

    /// The same quorums. With Paxos Commit, a site has the only copy of its keys, so its disk must stay intact.
    fn disk_groups(config: &Config, nodes: u32) -> Vec<Need> {
        Self::needs(config, nodes)
    }

    fn unused_options(config: &Config) -> Vec<(&'static str, &'static str)> {
        match config.via {
            Via::Raft => vec![("raft.reads", "reads use the log"), ("raft.clock_drift", "reads use the log")],
            // `check_config` rejects the options of the other variant.
            Via::PaxosCommit => Vec::new(),
        }
    }

    /// Sites must vote, and acceptors must accept the votes, before the leader starts a higher ballot.
    fn deadlines(config: &Config, _: u32) -> Vec<Deadline> {
        if config.via == Via::Raft {
            return via_raft::deadlines(config);
        }
        vec![Deadline::of("vote_timeout", config.vote_timeout, 2, 2)]
    }

    fn config_schema() -> Option<serde_json::Value> {
        Some(schema_of::<Config>())
    }

    fn base_timeout(config: &Config) -> Nanos {
        config.decision_timeout
    }

    fn liveness_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        limits::liveness(config, nodes, delays)
    }

    fn recovery_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        limits::recovery(config, nodes, delays)
    }

    /// The oldest transaction gets its locks and commits in one round. Each client may have to wait for all others.
    fn steady_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        // Transfers of the leadership can delay a client again and again.
        if !config.raft.keeps_leaders() {
            return None;
        }
        let round = delays.message_max * 12 + delays.sync_max * 12;
        Some((round + delays.refusal_max) * u64::from(delays.clients + 4))
    }

    /// On average, a client waits for the clients that need the same keys.
    fn average_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        if !config.raft.keeps_leaders() {
            return None;
        }
        let round = delays.message_max * 12 + delays.sync_max * 12;
        Some((round + delays.refusal_max) * delays.clients_ahead())
    }

    fn message_kinds(_: &Self::Config) -> Vec<&'static str> {
        super::message::message_kinds()
    }
}
