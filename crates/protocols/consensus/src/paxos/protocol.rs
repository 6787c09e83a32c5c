//! What splitbrain needs to know about Paxos to run it: its options, its quorums and its limits on time.

use crate::paxos::{Config, Paxos, Roles, bugs, features};
use splitbrain_core::node::workload::PlainWorkload;
use splitbrain_core::node::{
    BugCount, Deadline, Delays, Feature, Harness, Nanos, Need, NodeId, NodeRole, PlantedBug, Protocol, StateConstraint,
    schema_of,
};
use splitbrain_families::consensus::Decree;
use splitbrain_parts::settings::check_times;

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
        harness.notation = Some(&[('b', "ballot"), ('d', "decree")]);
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

    fn message_kinds(_: &Self::Config) -> Vec<&'static str> {
        super::message::message_kinds()
    }
}

impl Config {
    /// Returns the time that a proposer needs if it backs off three times. Returns `None` if there is no such time:
    /// without back-off, proposers may duel forever, and after a coin toss there may be no leader.
    fn attempt(&self, delays: &Delays) -> Option<Nanos> {
        let backoff = self.backoff.filter(|_| !self.leaders_by_coin && !self.leader_by_first_head)?;
        Some(self.patience + (delays.message_max + delays.sync_max) * 4 + backoff * 8)
    }
}
