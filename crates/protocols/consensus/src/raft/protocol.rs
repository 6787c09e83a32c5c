//! What splitbrain needs to know about Raft to run it: its options, its quorums and its limits on time.

use crate::raft::{Config, Raft, Reads, bugs, features};
use splitbrain_core::node::sign::Sign;
use splitbrain_core::node::{
    BugCount, Deadline, Delays, Feature, Harness, MemberKeys, Nanos, Need, PlantedBug, Protocol, StateConstraint,
    schema_of,
};
use splitbrain_parts::membership::needed_voters;

impl Protocol for Raft {
    const ABOUT: &'static str = "a replicated log with a strong leader: elections, replication, sessions";
    const SOURCE: &'static str = "Ongaro & Ousterhout 2014 (extended version), sections 5 to 8; Ongaro's thesis 2014";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const MEMBERS: Option<MemberKeys> = Some(MemberKeys::administered("voters", "membership"));
    const NODE_OPTIONS: Option<&'static [&'static str]> = Some(&[
        "batch",
        "bootstrap",
        "bugs",
        "check_quorum",
        "clock_drift",
        "election_timeout",
        "fast_backtracking",
        "heartbeat",
        "lazy_append",
        "max_inflight",
        "pre_vote",
        "reads",
        "snapshot_every",
        "sometimes",
        "transfer",
    ]);
    // Raft has no independent slots: the latest configuration in its log applies at once.
    const INAPPLICABLE_CHECKS: &'static [&'static str] = &["settled-configuration"];
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = &[
        ("snapshots", &["Compacted", "Installed"]),
        ("frequent-snapshots", &["Compacted", "Installed"]),
        ("sudden-snapshots", &["Compacted"]),
        ("transfer", &["HandedOver", "in-due-time"]),
        ("lease-and-transfer", &["HandedOver"]),
        ("moves", &["one-change-at-a-time", "newcomers-caught-up"]),
    ];
    const STATE_CONSTRAINTS: &'static [StateConstraint<Self>] = &[
        StateConstraint {
            name: "elections",
            text: "term t1, logs of up to 1 entry",
            within: |_, disk| disk.term.0 <= 1 && disk.last_index().0 <= 1,
        },
        StateConstraint {
            name: "replication",
            text: "terms up to t2, logs of up to 2 entries",
            within: |_, disk| disk.term.0 <= 2 && disk.last_index().0 <= 2,
        },
        // Figure 8 of the paper needs four leaders in turn.
        StateConstraint {
            name: "four-terms",
            text: "terms up to t4, logs of up to 2 entries",
            within: |_, disk| disk.term.0 <= 4 && disk.last_index().0 <= 2,
        },
    ];

    fn features() -> Vec<Feature> {
        features::features()
    }

    fn unused_options(config: &Config) -> Vec<(&'static str, &'static str)> {
        match config.reads {
            Reads::Lease => Vec::new(),
            Reads::Log | Reads::ReadIndex => vec![("clock_drift", "`reads` is not `lease`")],
        }
    }

    fn signs(config: &Config) -> Vec<Sign<Self>> {
        super::signs::signs(config)
    }

    fn bugs(config: &Config) -> Vec<BugCount> {
        config.bugs.counts()
    }

    fn check_config(config: &Config, nodes: u32) -> Result<(), (&'static str, String)> {
        config.check(nodes)
    }

    fn needs(config: &Config, nodes: u32) -> Vec<Need> {
        needed_voters(config.voters.as_deref(), config.membership.as_ref(), nodes)
    }

    fn deadlines(config: &Config, _: u32) -> Vec<Deadline> {
        config.timeouts().deadlines()
    }

    fn config_schema() -> Option<serde_json::Value> {
        Some(schema_of::<Config>())
    }

    /// "If a server receives a request with a stale term number, it rejects the request." (5.1)
    fn harness(config: &Config, nodes: u32) -> Harness {
        let mut harness = Harness::default();
        harness.administrator = config.membership.is_some().then_some("membership");
        harness.notation = Some(&[('t', "term"), ('i', "entry")]);
        harness.ignores_deposed_leaders = true;
        config.describe_machines(nodes, &mut harness);
        harness.on_new_disk = config.first_members(nodes).map(|_| r#"{"bootstrap":false}"#);
        harness.stricter_checks = &["no-deposed-reads", "some-node-electable"];
        // The successor has one timeout to catch up, and one for its election.
        harness.transfer_timeout = Some(config.election_timeout.min * 2);
        harness
    }

    fn base_timeout(config: &Config) -> Nanos {
        config.election_timeout.min
    }

    fn liveness_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        config.timeouts().liveness_bound(nodes, delays)
    }

    fn recovery_bound(config: &Config, _: u32, delays: &Delays) -> Nanos {
        config.timeouts().recovery_bound(delays)
    }

    /// After a membership change or a transfer, clients may have to wait for a new leader.
    fn steady_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        let elections = if config.membership.is_some() { 20 } else { u64::from(config.transfer.is_some()) * 4 };
        Some(config.timeouts().steady_bound(delays, config.queue(delays.clients), elections))
    }

    fn average_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        let queue = config.queue(delays.clients);
        config.keeps_leaders().then(|| config.timeouts().average_bound(delays, queue))
    }

    fn heard_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        config.timeouts().heard_bound(delays).filter(|_| config.keeps_leaders())
    }

    /// A transfer takes three messages and two syncs. Twice that time leaves room for queues. While the members change,
    /// the successor may lose its vote.
    fn due_bound(config: &Config, delays: &Delays) -> Option<Nanos> {
        config.membership.is_none().then(|| (delays.message_max + delays.sync_max) * 6)
    }

    /// A deaf leader steps down, and nodes that hear from a leader ignore deaf candidates (thesis, 4.2.3 and 6.2).
    fn deaf_are_harmless(config: &Config) -> bool {
        config.check_quorum
    }

    /// Nodes that hear from the leader refuse to vote for a node that does not (thesis, 9.6).
    fn keeps_connected_leaders(config: &Config) -> bool {
        config.pre_vote && config.check_quorum
    }

    fn batch(config: &Config) -> u64 {
        u64::from(config.batch)
    }

    fn message_kinds(_: &Self::Config) -> Vec<&'static str> {
        super::message::message_kinds()
    }
}
