//! What splitbrain needs to know about two-phase commit to run it: its options, its quorums and its limits on time.

use crate::two_phase_commit::{Config, TwoPhaseCommit, bugs};
use serde_json::json;
use splitbrain_core::node::{
    BugCount, Deadline, Delays, Feature, Harness, Nanos, Need, NodeId, NodeRole, PlantedBug, Protocol, StateConstraint,
    schema_of,
};
use splitbrain_parts::features::overtaken_requests;
use splitbrain_parts::settings::check_times;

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

    fn message_kinds(_: &Self::Config) -> Vec<&'static str> {
        super::message::message_kinds()
    }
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
    Feature::of("copied-requests", scenario).reserved_for(&["rolling-restart", "episodes"])
}
