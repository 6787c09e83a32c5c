//! What splitbrain needs to know about Multi-Paxos to run it: its options, its quorums and its limits on time.

use crate::multi_paxos::{Config, MultiPaxos, bugs, features};
use splitbrain_core::node::sign::Sign;
use splitbrain_core::node::{
    BugCount, Deadline, Delays, Feature, Harness, MemberKeys, Nanos, Need, PlantedBug, Protocol, StateConstraint,
    schema_of,
};
use splitbrain_parts::membership::needed_voters;

impl Protocol for MultiPaxos {
    const ABOUT: &'static str = "a replicated log with a leader and one Paxos instance per slot";
    const SOURCE: &'static str =
        "van Renesse & Altınbüken 2015 (PMMC); Chandra, Griesemer & Redstone 2007; Lamport 2001";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const MEMBERS: Option<MemberKeys> = Some(MemberKeys::administered("voters", "membership"));
    const NODE_OPTIONS: Option<&'static [&'static str]> =
        Some(&["batch", "bootstrap", "bugs", "election_timeout", "heartbeat", "reads", "snapshot_every", "sometimes"]);
    // These are rules of Raft's log. Here a leader fills single slots, and new members count α slots later.
    const INAPPLICABLE_CHECKS: &'static [&'static str] =
        &["leader-append-only", "one-change-at-a-time", "removed-leader-resigns", "newcomers-caught-up"];
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = &[
        ("snapshots", &["Compacted", "Installed"]),
        ("sudden-snapshots", &["Compacted"]),
        ("hasty-changes", &["settled-configuration"]),
    ];
    const STATE_CONSTRAINTS: &'static [StateConstraint<Self>] = &[
        StateConstraint {
            name: "elections",
            text: "terms up to t3, 1 slot",
            within: |_, disk| disk.promised.0 <= 3 && disk.last_index().0 <= 1,
        },
        StateConstraint {
            name: "two-terms",
            text: "terms up to t2, 1 slot",
            within: |_, disk| disk.promised.0 <= 2 && disk.last_index().0 <= 1,
        },
        StateConstraint {
            name: "two-slots",
            text: "terms up to t2, 2 slots",
            within: |_, disk| disk.promised.0 <= 2 && disk.last_index().0 <= 2,
        },
    ];
    const APPEND: Option<&'static str> = Some("Accepted");

    fn features() -> Vec<Feature> {
        features::features()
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

    /// An acceptor rejects every ballot below its promise.
    fn harness(config: &Config, nodes: u32) -> Harness {
        let mut harness = Harness::default();
        harness.administrator = config.membership.is_some().then_some("membership");
        harness.on_new_disk = config.first_members(nodes).map(|_| r#"{"bootstrap":false}"#);
        harness.stricter_checks = &["no-deposed-reads", "no-deposed-proposals"];
        harness.notation = Some(&[('t', "term"), ('i', "slot")]);
        harness.ignores_deposed_leaders = true;
        harness.terms_can_fall = config.membership.is_some();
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

    /// After a membership change, clients may have to wait for a new leader.
    fn steady_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        // A follower catches up by one batch per round trip, so more clients leave it ever further behind. Any member
        // can become the leader, and must then decide all that it has missed.
        if config.membership.is_some() && delays.clients > config.batch {
            return None;
        }

        let elections = if config.membership.is_some() { 20 } else { 0 };
        // Lost proposals are repeated one batch at a time. If that is lost too, it waits for the next heartbeat.
        // A client has up to two open proposals, because it may have repeated its request.
        let repeats = config.heartbeat * u64::from(delays.clients / config.batch) * 2;
        Some(config.timeouts().steady_bound(delays, config.queue(delays.clients), elections) + repeats)
    }

    fn average_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        let queue = config.queue(delays.clients);
        config.membership.is_none().then(|| config.timeouts().average_bound(delays, queue))
    }

    fn heard_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        config.timeouts().heard_bound(delays).filter(|_| config.membership.is_none())
    }

    fn batch(config: &Config) -> u64 {
        u64::from(config.batch.min(config.window().unwrap_or(u32::MAX)))
    }

    fn message_kinds(_: &Self::Config) -> Vec<&'static str> {
        super::message::message_kinds()
    }
}
