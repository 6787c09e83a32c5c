//! Three-phase commit as a [`Node`]: the start, the dispatch of events, and what must be on disk before each message is
//! sent.

use crate::parts::participant::{Participant, Ready, Vote};
use crate::parts::resource::Work;
use crate::parts::transaction_requests::TransactionRequests;
use crate::three_phase_commit::state::{node_of, site_of, sites};
use crate::three_phase_commit::{Change, Config, Disk, Message, State, ThreePhaseCommit, Timer, View, bugs};
use serde_json::json;
use splitbrain_core::node::{
    BugCount, Context, Deadline, Delays, Fact, Feature, Harness, Nanos, Need, Node, NodeId, NodeRole, NotDurable,
    PlantedBug, Protocol, Record, RequestId, Requires, SortedMap, StateConstraint, schema_of,
};
use splitbrain_families::atomic_commit::{AtomicCommit, CommitFact, Decision, Op, Part};
use splitbrain_parts::settings::check_times;
impl Node for ThreePhaseCommit {
    type Family = AtomicCommit;
    type Config = Config;
    type Stable = Disk;
    type Message = Message;
    type Timer = Timer;
    type View = View;

    fn start(cx: &mut Context<Self>) -> Self {
        let part = site_of(cx.id()).map_or(Part::Coordinator, Part::Site);
        cx.fact(CommitFact::Configured { part, sites: sites(cx.nodes()) });
        let mut node = ThreePhaseCommit {
            begun: 0,
            intake: TransactionRequests::default(),
            voting: SortedMap::new(),
            acknowledged: SortedMap::new(),
            recovered: SortedMap::new(),
            unfinished: SortedMap::new(),
            participant: Participant::default(),
            watched: SortedMap::new(),
        };
        match part {
            Part::Coordinator | Part::CoordinatorGroup => node.recover_coordinator(cx),
            Part::Site(_) => node.recover_site(cx),
        }
        node
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Prepare { txn, request, age, sites, steps } => {
                self.on_prepare(Ready { txn, request, work: Work { age, sites, steps } }, cx);
            }
            Message::Vote { txn, vote, .. } => self.on_vote(from, txn, vote, cx),
            Message::PreCommit { txn } => self.on_precommit(from, txn, cx),
            Message::Ack { txn } => self.on_ack(from, txn, cx),
            Message::Decision { txn, decision } => self.on_decision(txn, decision, cx),
            Message::Done { txn } => self.on_done(from, txn, cx),
            Message::Nominate { txn } => self.on_nominate(from, txn, cx),
            Message::StateRequest { txn } => self.on_state_request(from, txn, cx),
            Message::StateReport { txn, state } => self.on_state_report(from, txn, state, cx),
            Message::Inquire { txn } => self.on_inquiry(from, txn, cx),
            Message::Recovered { txn } => self.on_recovered(from, txn, cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        match timer {
            Timer::Votes(txn) => self.on_votes_missing(txn, cx),
            Timer::Answers(txn) if site_of(cx.id()).is_none() => self.on_acks_missing(txn, cx),
            Timer::Answers(txn) => self.on_answers_missing(txn, cx),
            Timer::Resend(txn) => self.on_resend(txn, cx),
            Timer::Doubt(txn) => self.on_doubt(txn, cx),
        }
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        self.on_client_request(request, op, cx);
    }

    fn view(&self, disk: &Disk) -> View {
        self.look(disk)
    }

    fn waits_for(&self, id: NodeId, _: u32, disk: &Disk) -> Option<String> {
        Some(self.waits(id, disk))
    }

    /// The coordinator must forget each commit after all sites have carried it out.
    fn remains(disk: &Disk, survivors: impl Fn(NodeId) -> bool) -> Option<String> {
        let kept = disk.commits.iter().find(|(_, sites)| sites.iter().all(|site| survivors(node_of(*site))));
        kept.map(|(txn, _)| format!("the coordinator has not forgotten {txn}, which has ended"))
    }

    fn configuration(_: &Config) -> Option<serde_json::Value> {
        Some(json!({ "retries_conflicts": true }))
    }

    fn facts_of(record: &Record<Self>, emit: &mut impl FnMut(Fact<Self>)) {
        match record {
            Change::Commit { txn } => emit(CommitFact::Decided { txn: *txn, decision: Decision::Commit }),
            Change::Abort { txn } => emit(CommitFact::Decided { txn: *txn, decision: Decision::Abort }),
            Change::Forget { txn } => emit(CommitFact::Forgotten { txn: *txn }),
            Change::Hear { site, txn } => emit(CommitFact::Precommitted { site: *site, txn: *txn }),
            Change::Resource(change) => change.facts(emit),
            Change::Epoch { .. } | Change::PreCommit { .. } | Change::GiveUp { .. } => {}
        }
    }

    /// A node logs each transition before it sends messages about it. So the disk must contain the state that a message
    /// claims.
    fn check_durable(
        message: &Message,
        from: NodeId,
        _: NodeId,
        disk: &Disk,
    ) -> Result<Requires<CommitFact>, NotDurable> {
        let honest = |holds: bool, why| if holds { Ok(Requires::Nothing) } else { Err(why) };
        match *message {
            Message::Prepare { txn, .. } => honest(disk.epoch == txn.epoch, "its epoch is not on its disk"),
            Message::Vote { txn, vote: Vote::Yes { .. }, .. } | Message::Recovered { txn } => {
                honest(disk.resource.prepared(txn).is_some(), "its part is not prepared on its disk")
            }
            Message::Vote { txn, vote: Vote::No { .. }, .. } => {
                honest(disk.state(txn) == Some(State::Aborted), "the abort is not on its disk")
            }
            Message::PreCommit { txn } if site_of(from).is_none() => {
                honest(disk.committable.contains_key(&txn), "the pre-commit is not on its disk")
            }
            Message::PreCommit { txn } | Message::Ack { txn } => {
                honest(disk.state(txn) >= Some(State::Committable), "the pre-commit is not on its disk")
            }
            Message::Decision { txn, decision: Decision::Commit } => {
                let committed = disk.commits.contains_key(&txn) || disk.state(txn) == Some(State::Committed);
                honest(committed, "the commit is not on its disk")
            }
            Message::Decision { txn, decision: Decision::Abort } if site_of(from).is_none() => {
                let undecided = !disk.commits.contains_key(&txn) && !disk.committable.contains_key(&txn);
                honest(undecided, "its disk says that it may have committed")
            }
            Message::Decision { txn, decision: Decision::Abort } => {
                honest(disk.state(txn) == Some(State::Aborted), "the abort is not on its disk")
            }
            Message::Done { txn } => {
                honest(disk.state(txn) == Some(State::Committed), "the commit is not executed on its disk")
            }
            Message::StateReport { txn, state } => {
                honest(disk.state(txn) == Some(state), "the state that it reports is not the one on its disk")
            }
            Message::Nominate { .. } | Message::StateRequest { .. } | Message::Inquire { .. } => Ok(Requires::Nothing),
        }
    }
}

impl Protocol for ThreePhaseCommit {
    const ABOUT: &'static str =
        "three-phase commit: does not block when nodes crash, because the remaining sites elect a new coordinator";
    const SOURCE: &'static str =
        "Skeen 1981; Skeen & Stonebraker 1983; Bernstein, Hadzilacos & Goodman 1987, section 7.5";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const NODE_OPTIONS: Option<&'static [&'static str]> = Some(&["bugs", "resend", "timeout", "vote_timeout"]);
    const SIZES: &'static [u32] = &[4, 5, 3, 2];
    /// Nothing is replicated.
    const INAPPLICABLE_CHECKS: &'static [&'static str] =
        &["vote-durable", "ballot-fence", "votes-safe", "decision-chosen", "group-logs"];
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] =
        &[("all-sites", &["InDoubt", "bank-total"])];
    const STATE_CONSTRAINTS: &'static [StateConstraint<Self>] =
        &[StateConstraint { name: "two-epochs", text: "epochs up to 2", within: |_, disk| disk.epoch() <= 2 }];
    const SAFE_ONLY_IN_TIME: bool = true;
    /// The protocol takes silence for a crash. It is not safe if links are cut, or if a message, a sync, a pause or a
    /// clock can take longer than the timeout.
    const NOT_UNDER: &'static [&'static str] = &[
        "default",
        "swarm",
        "split-then-swap",
        "rejoin-storm",
        "skew-one",
        "cut-off-leaders",
        "one-link",
        "churn",
        "priorities",
        "straggler",
        "slow-disk-one",
        "slow-network",
        "deaf-leader",
        "drift",
        "deaf-node",
        "deaf-candidate",
        "late-replies",
        "old-copies",
        "crash-loop",
        "pause-and-restart",
        "leader-assassin",
        "lag-one",
        "holder-pause",
        "figure-eight",
        "bridge-restarts",
    ];

    /// Everything must take less than `timeout`, so a swarm does not change the network and the disks on its own.
    fn features() -> Vec<Feature> {
        // Each transaction involves all sites, so that several of them can take over.
        let all_sites = json!({
            "nodes": 4,
            "network": { "latency": { "uniform": ["15ms", "45ms"] } },
            "workload": { "clients": 1, "operations": 100_000, "keys": 6, "mix": { "audit": 1000 }, "think": "0s" },
            "run": { "for": "300s" },
        });
        // A site may wait for a lock before it votes. If the coordinator gives up earlier, a writer can starve.
        let slow = json!({
            "network": { "latency": { "uniform": ["15ms", "45ms"] } },
            "config": { "vote_timeout": "400ms" },
        });
        vec![
            Feature::of("all-sites", all_sites).reserved_for(&["second-failure", "failing-successor"]),
            Feature::of("slow-disks", json!({ "disk": { "sync": ["1ms", "10ms"] } })),
            Feature::of("slow-messages", slow).tested_by(&["walk", "dead-node"]),
        ]
    }

    fn bugs(config: &Config) -> Vec<BugCount> {
        config.bugs.counts()
    }

    /// The coordinator leads the sites. An elected site only finishes single transactions.
    fn harness(_: &Config, nodes: u32) -> Harness {
        crate::parts::harness::with_coordinator(nodes)
    }

    fn named_nodes(_: &Config, nodes: u32) -> Vec<NodeRole> {
        crate::parts::harness::roles_of_sites(1, nodes)
    }

    fn check_config(config: &Config, nodes: u32) -> Result<(), (&'static str, String)> {
        let times = [("vote_timeout", config.vote_timeout), ("timeout", config.timeout), ("resend", config.resend)];
        check_times(&times)?;
        if config.resend > config.timeout {
            let (resend, timeout) = (config.resend, config.timeout);
            let why = format!(
                "{resend} is longer than `timeout` ({timeout}), after which no site waits: expected a shorter time"
            );
            return Err(("resend", why));
        }
        if nodes < 2 {
            let why = "a coordinator without sites has nothing to decide: expected at least 2 nodes";
            return Err(("nodes", why.to_owned()));
        }
        Ok(())
    }

    /// The coordinator and all sites. A transaction needs every site that it touches.
    fn needs(_: &Config, nodes: u32) -> Vec<Need> {
        vec![Need::all("nodes (the coordinator and the sites):", NodeId::all(nodes))]
    }

    /// Sites must answer before they are considered crashed, and vote before the coordinator aborts.
    fn deadlines(config: &Config, _: u32) -> Vec<Deadline> {
        let (answers, votes) = (config.timeout, config.vote_timeout);
        vec![Deadline::of("timeout", answers, 2, 2), Deadline::of("vote_timeout", votes, 2, 2)]
    }

    fn config_schema() -> Option<serde_json::Value> {
        Some(schema_of::<Config>())
    }

    fn base_timeout(config: &Config) -> Nanos {
        config.timeout
    }

    /// In the worst case, every site except the last one fails to take over, and each attempt takes up to three
    /// timeouts. Then all old transactions are decided. The oldest new one gets its locks and commits within six
    /// messages and three syncs. A transaction that dies is retried, so a few rounds serve all clients.
    fn liveness_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        let round = delays.message_max * 8 + delays.sync_max * 8;
        let attempt = config.vote_timeout + config.timeout + delays.retry_max + round;
        (config.timeout * 4 + round) * u64::from(nodes) + attempt * u64::from(nodes + 20)
    }

    /// Every site except the last one may fail to take over.
    fn recovery_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        let round = delays.message_max * 8 + delays.sync_max * 8;
        (config.timeout * 4 + round) * u64::from(nodes) + config.vote_timeout
    }

    /// The oldest transaction gets its locks and commits in one round. Each client may have to wait for all others.
    fn steady_bound(_: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        let round = delays.message_max * 8 + delays.sync_max * 8;
        Some((round + delays.refusal_max) * u64::from(delays.clients + 4))
    }

    /// On average, a client waits for the clients that need the same keys.
    fn average_bound(_: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        let round = delays.message_max * 8 + delays.sync_max * 8;
        Some((round + delays.refusal_max) * delays.clients_ahead())
    }

    fn message_kinds(_: &Self::Config) -> Vec<&'static str> {
        super::message::message_kinds()
    }
}
