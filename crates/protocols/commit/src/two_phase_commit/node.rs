//! Two-phase commit as a [`Node`]: the start and recovery, the dispatch of events, and what must be on disk before each
//! message is sent.

use crate::parts::participant::{Participant, Ready, Vote};
use crate::parts::resource::Work;
use crate::parts::transaction_requests::TransactionRequests;
use crate::two_phase_commit::state::{node_of, site_of, sites};
use crate::two_phase_commit::{Bug, Change, Config, Disk, Message, Timer, TwoPhaseCommit, View, bugs};
use serde_json::json;
use splitbrain_core::node::{
    BugCount, Context, Deadline, Delays, Fact, Feature, Harness, Nanos, Need, Node, NodeId, NodeRole, NotDurable,
    PlantedBug, Protocol, Record, RequestId, Requires, SortedMap, StateConstraint, schema_of,
};
use splitbrain_core::spec::picture::Votes;
use splitbrain_families::atomic_commit::{AtomicCommit, CommitFact, Decision, Op, Part, Txn};
use splitbrain_parts::features::overtaken_requests;
use splitbrain_parts::settings::check_times;
impl Node for TwoPhaseCommit {
    type Family = AtomicCommit;
    type Config = Config;
    type Stable = Disk;
    type Message = Message;
    type Timer = Timer;
    type View = View;

    fn start(cx: &mut Context<Self>) -> Self {
        let part = site_of(cx.id()).map_or(Part::Coordinator, Part::Site);
        cx.fact(CommitFact::Configured { part, sites: sites(cx.nodes()) });
        let mut node = TwoPhaseCommit {
            begun: 0,
            intake: TransactionRequests::default(),
            voting: SortedMap::new(),
            unacknowledged: SortedMap::new(),
            participant: Participant::default(),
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
            Message::Vote { txn, request, vote } => self.on_vote(from, txn, request, vote, cx),
            Message::Decision { txn, decision } => self.on_decision(txn, decision, cx),
            Message::Ack { txn } => self.on_ack(from, txn, cx),
            Message::Inquire { txn } => self.on_inquiry(from, txn, cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        match timer {
            Timer::Votes(txn) => self.on_votes_missing(txn, cx),
            Timer::Acks(txn) => self.send_commit(txn, cx),
            Timer::Doubt(txn) => self.on_doubt(txn, cx),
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

    fn votes_so_far(&self, _: &Config, _: u32) -> Option<Votes> {
        self.open_votes()
    }

    fn waits_for(&self, id: NodeId, _: u32, disk: &Disk) -> Option<String> {
        Some(self.waits(id, disk))
    }

    /// The coordinator must forget each commit after all sites have carried it out.
    fn remains(disk: &Disk, survivors: impl Fn(NodeId) -> bool) -> Option<String> {
        let kept = disk.commits.iter().find(|(_, commit)| commit.sites.iter().all(|site| survivors(node_of(*site))));
        kept.map(|(txn, _)| format!("the coordinator has not forgotten {txn}, which has ended"))
    }

    fn configuration(_: &Config) -> Option<serde_json::Value> {
        Some(json!({ "retries_conflicts": true }))
    }

    fn facts_of(record: &Record<Self>, emit: &mut impl FnMut(Fact<Self>)) {
        match record {
            Change::Commit { txn, .. } => emit(CommitFact::Decided { txn: *txn, decision: Decision::Commit }),
            Change::Forget { txn } => emit(CommitFact::Forgotten { txn: *txn }),
            Change::Resource(change) => change.facts(emit),
            Change::Epoch { .. } | Change::GiveUp { .. } => {}
        }
    }

    fn check_durable(message: &Message, _: NodeId, _: NodeId, disk: &Disk) -> Result<Requires<CommitFact>, NotDurable> {
        let committed =
            |txn: Txn| disk.commits.contains_key(&txn) || disk.resource.finished(txn) == Some(Decision::Commit);
        match *message {
            Message::Prepare { txn, .. } if disk.epoch != txn.epoch => Err("its epoch is not on its disk"),
            Message::Vote { txn, vote: Vote::Yes { .. }, .. } if disk.resource.prepared(txn).is_none() => {
                Err("its part is not prepared on its disk")
            }
            Message::Vote { txn, vote: Vote::No { .. }, .. }
                if disk.resource.finished(txn) != Some(Decision::Abort) =>
            {
                Err("the abort is not on its disk")
            }
            Message::Decision { txn, decision: Decision::Commit } if !committed(txn) => {
                Err("the commit is not on its disk")
            }
            Message::Decision { txn, decision: Decision::Commit } => {
                Ok(Requires::FactOfAnyNode(CommitFact::Decided { txn, decision: Decision::Commit }))
            }
            Message::Decision { txn, decision: Decision::Abort } if committed(txn) => {
                Err("its disk says that it has committed")
            }
            Message::Ack { txn } if disk.resource.finished(txn) != Some(Decision::Commit) => {
                Err("the commit is not executed on its disk")
            }
            Message::Prepare { .. }
            | Message::Vote { .. }
            | Message::Decision { .. }
            | Message::Ack { .. }
            | Message::Inquire { .. } => Ok(Requires::Nothing),
        }
    }

    splitbrain_core::former_names!(Node);
}

impl TwoPhaseCommit {
    /// Sends the recorded commits to the sites again. All undecided transactions are now presumed aborted.
    fn recover_coordinator(&mut self, cx: &mut Context<Self>) {
        cx.write(Change::Epoch { epoch: cx.stable().epoch + 1 });
        let commits = cx.stable().commits.iter();
        self.unacknowledged = commits.map(|(txn, commit)| (*txn, commit.sites.iter().copied().collect())).collect();
        let decided: Vec<Txn> = self.unacknowledged.keys().copied().collect();
        decided.into_iter().for_each(|txn| self.send_commit(txn, cx));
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

impl Protocol for TwoPhaseCommit {
    const ABOUT: &'static str = "two-phase commit: presumed abort, cooperative termination, two-phase locking";
    const SOURCE: &'static str =
        "Gray 1978; Mohan, Lindsay & Obermarck 1986, section 3; Bernstein, Hadzilacos & Goodman 1987, section 7.4";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const NODE_OPTIONS: Option<&'static [&'static str]> =
        Some(&["bugs", "cooperative", "decision_timeout", "resend", "vote_timeout"]);
    const SIZES: &'static [u32] = &[4, 3, 6, 2];
    /// There is no third phase, and nothing is replicated.
    const INAPPLICABLE_CHECKS: &'static [&'static str] =
        &["no-commit-while-uncertain", "vote-durable", "ballot-fence", "votes-safe", "decision-chosen", "group-logs"];
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = &[("coordinator-only", &["InDoubt"])];
    const STATE_CONSTRAINTS: &'static [StateConstraint<Self>] =
        &[StateConstraint { name: "two-epochs", text: "epochs up to 2", within: |_, disk| disk.epoch() <= 2 }];

    fn features() -> Vec<Feature> {
        vec![
            overtaken_requests(),
            copied_requests(),
            Feature::config("coordinator-only", json!({ "cooperative": false })),
        ]
    }

    fn bugs(config: &Config) -> Vec<BugCount> {
        config.bugs.counts()
    }

    /// The coordinator leads the sites.
    fn harness(_: &Config, nodes: u32) -> Harness {
        crate::parts::harness::with_coordinator(nodes)
    }

    fn named_nodes(_: &Config, nodes: u32) -> Vec<NodeRole> {
        crate::parts::harness::roles_of_sites(1, nodes)
    }

    fn check_config(config: &Config, nodes: u32) -> Result<(), (&'static str, String)> {
        let times = [
            ("vote_timeout", config.vote_timeout),
            ("decision_timeout", config.decision_timeout),
            ("resend", config.resend),
        ];
        check_times(&times)?;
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

    /// Sites must prepare and vote before the coordinator aborts.
    fn deadlines(config: &Config, _: u32) -> Vec<Deadline> {
        vec![Deadline::of("vote_timeout", config.vote_timeout, 2, 2)]
    }

    fn config_schema() -> Option<serde_json::Value> {
        Some(schema_of::<Config>())
    }

    fn base_timeout(config: &Config) -> Nanos {
        config.decision_timeout
    }

    /// A site in doubt learns the decision with one inquiry. Then the oldest transaction gets its locks and commits
    /// within four messages and two syncs. A transaction that dies is retried, so a few rounds serve all clients.
    fn liveness_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        let round = delays.message_max * 6 + delays.sync_max * 6;
        let attempt = config.vote_timeout + delays.retry_max + round;
        config.decision_timeout + config.resend + round + attempt * u64::from(nodes + 20)
    }

    /// A site in doubt learns the decision with one inquiry.
    fn recovery_bound(config: &Config, _: u32, delays: &Delays) -> Nanos {
        let round = delays.message_max * 6 + delays.sync_max * 6;
        config.decision_timeout + config.resend + round + config.vote_timeout
    }

    /// The oldest transaction gets its locks and commits in one round. Each client may have to wait for all others.
    fn steady_bound(_: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        let round = delays.message_max * 6 + delays.sync_max * 6;
        Some((round + delays.refusal_max) * u64::from(delays.clients + 4))
    }

    /// On average, a client waits for the clients that need the same keys.
    fn average_bound(_: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        let round = delays.message_max * 6 + delays.sync_max * 6;
        Some((round + delays.refusal_max) * delays.clients_ahead())
    }

    splitbrain_core::former_names!(Protocol);
}

/// Each request arrives again after a restart, while its client still thinks. Swaps and transfers can fail the
/// first time and succeed the second.
fn copied_requests() -> Feature {
    let again = json!({ "replay": { "chance": 1, "after": ["100ms", "1s"] } });
    let think = ["0s", "2s"];
    let mix = json!({ "swap": 20, "transfer": 20 });
    let scenario = json!({
        "network": { "overrides": [{ "between": ["clients", "all"], "network": again }] },
        "disk": { "sync": ["10ms", "25ms"] },
        "workload": { "clients": 12, "operations": 5000, "keys": 2, "think": think, "deadline": "60s", "mix": mix },
        "run": { "for": "120s" },
    });
    Feature::of("copied-requests", scenario).reserved_for(&["rolling-restart"])
}
