//! The configuration, and its checks.

use super::{Bug, LoadBalancer, bugs, features, limits};
use crate::families::load_balancing::Policy;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{
    BugCount, Bugs, Chance, Deadline, Delays, Feature, Nanos, Need, NodeId, NodeRole, PlantedBug, Protocol, schema_of,
};
use splitbrain_parts::settings::{check_count, check_times};

/// The time that a backend needs for a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub enum Service {
    /// Always the same time.
    Constant(Nanos),
    /// An exponential distribution with this mean.
    Exponential(Nanos),
    /// One of two times.
    Bimodal {
        /// The usual time.
        fast: Nanos,
        /// The rare time.
        slow: Nanos,
        /// The probability of the rare time.
        chance: Chance,
    },
}

/// The configuration, which is the same for all nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// The number of balancers. All other nodes are backends.
    pub balancers: u32,
    /// How a balancer chooses a backend.
    pub policy: Policy,
    /// The weights of the backends, for the three weighted policies. The list repeats if there are more backends.
    pub weights: Vec<u32>,
    /// The time that a backend needs for a request.
    pub service: Service,
    /// The number of requests that a backend holds before it rejects more. Default: unlimited.
    pub queue: Option<u32>,
    /// The number of parts of a request. Each goes to a backend, and the client waits for all of them.
    pub fan_out: u32,
    /// The time after which an attempt has failed.
    pub timeout: Nanos,
    /// How often a failed `get` is repeated.
    pub retries: u32,
    /// The limit of retries and hedges, in percent of the first attempts. `null` means no limit.
    #[serde(deserialize_with = "optional_percent")]
    pub retry_budget: Option<u32>,
    /// The time after which a `get` without an answer is sent a second time. Default: never.
    pub hedge: Option<Nanos>,
    /// The time between two health checks.
    pub probe_every: Nanos,
    /// The number of missed health checks after which a backend is unhealthy.
    pub unhealthy_after: u32,
    /// The number of errors in a row after which a backend is ejected for ten health checks. `null` means never.
    pub eject_after: Option<u32>,
    /// Whether a backend that returns gains a quarter of its weight with each health check, under a weighted policy.
    pub slow_start: bool,
    /// The planted bugs that are switched on.
    pub bugs: Bugs<Bug>,
}

impl Default for Config {
    fn default() -> Self {
        let millis = Nanos::from_millis;
        Config {
            balancers: 1,
            policy: Policy::RoundRobin,
            weights: vec![1],
            service: Service::Exponential(millis(5)),
            queue: None,
            fan_out: 1,
            timeout: millis(150),
            retries: 2,
            retry_budget: Some(20),
            hedge: None,
            probe_every: millis(100),
            unhealthy_after: 2,
            eject_after: Some(5),
            slow_start: false,
            bugs: Bugs::default(),
        }
    }
}

impl Config {
    /// Returns the mean time for one request.
    pub(super) fn work(&self) -> Nanos {
        match self.service {
            Service::Constant(time) | Service::Exponential(time) => time,
            Service::Bimodal { fast, slow, chance } => {
                let extra = (u128::from(slow.saturating_sub(fast).0) * u128::from(chance.parts())) >> 32;
                fast + Nanos(extra as u64)
            }
        }
    }
}

impl Protocol for LoadBalancer {
    const ABOUT: &'static str = "a load balancer: nine policies, health checks, retries with a budget, hedged requests";
    const SOURCE: &'static str = "Mitzenmacher 2001; Dean & Barroso 2013; Bronson et al. 2021; nginx and Envoy";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const NODE_OPTIONS: Option<&'static [&'static str]> = Some(&["bugs"]);
    const SIZES: &'static [u32] = &[4, 6, 3, 9];
    const NOT_EXPLORED: Option<&'static str> =
        Some("its checks are about long sequences of random choices, and not about orders of messages");
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = features::SIGNS;

    fn features() -> Vec<Feature> {
        features::features()
    }

    fn bugs(config: &Config) -> Vec<BugCount> {
        config.bugs.counts()
    }

    fn named_nodes(config: &Config, nodes: u32) -> Vec<NodeRole> {
        let backends = NodeId::all(nodes).skip(config.balancers as usize);
        [NodeRole::group("balancer", NodeId::all(config.balancers)), NodeRole::group("backend", backends)].concat()
    }

    fn check_config(config: &Config, nodes: u32) -> Result<(), (&'static str, String)> {
        if !(1..nodes).contains(&config.balancers) {
            return Err((
                "balancers",
                format!("{} of {nodes} nodes are balancers: expected at least one, and a backend", config.balancers),
            ));
        }
        if config.weights.is_empty() {
            return Err(("weights", "the list is empty: expected at least one weight".to_owned()));
        }
        config
            .weights
            .iter()
            .try_for_each(|weight| check_count("weights", *weight, 1..=1000, "a window is as long as their sum"))?;
        let is_weighted =
            matches!(config.policy, Policy::ClassicWeighted | Policy::SmoothWeighted | Policy::EarliestDeadline);
        if !is_weighted && (config.slow_start || config.weights != [1]) {
            return Err((
                "policy",
                "`weights` and `slow_start` need `classic-weighted`, `smooth-weighted` or `earliest-deadline`"
                    .to_owned(),
            ));
        }
        check_count("fan_out", config.fan_out, 1..=10_000, "each part is a message")?;
        check_count("retries", config.retries, 0..=100, "each retry is a message")?;
        check_count("unhealthy_after", config.unhealthy_after, 1..=1000, "it counts health checks")?;
        check_count("queue", config.queue.unwrap_or(1), 1..=u32::MAX, "it includes the request in progress")?;
        check_times(&[("timeout", config.timeout), ("probe_every", config.probe_every), ("service", config.work())])
    }

    fn unused_options(config: &Config) -> Vec<(&'static str, &'static str)> {
        let mut unused = Vec::new();
        if config.retries == 0 && config.hedge.is_none() {
            unused.push(("retry_budget", "`retries` is 0 and `hedge` is not set"));
        }
        if config.hedge.is_some_and(|delay| delay > config.timeout * u64::from(config.retries + 1)) {
            unused.push(("hedge", "a request ends earlier, after its `timeout` and `retries`"));
        }
        unused
    }

    fn needs(config: &Config, nodes: u32) -> Vec<Need> {
        vec![
            Need::of("balancers", NodeId::all(config.balancers), config.balancers),
            Need::of("backends", NodeId::all(nodes).skip(config.balancers as usize), 1),
        ]
    }

    fn deadlines(config: &Config, nodes: u32) -> Vec<Deadline> {
        let parts_per_backend = config.fan_out.div_ceil(nodes.saturating_sub(config.balancers).max(1));
        vec![
            Deadline {
                delay: config.work() * u64::from(parts_per_backend),
                ..Deadline::of("timeout", config.timeout, 2, 0)
            },
            Deadline::of("probe_every", config.probe_every, 2, 0),
        ]
    }

    fn config_schema() -> Option<serde_json::Value> {
        Some(schema_of::<Config>())
    }

    fn base_timeout(config: &Config) -> Nanos {
        config.timeout
    }

    fn liveness_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        limits::liveness(config, nodes, delays)
    }

    fn recovery_bound(config: &Config, _: u32, delays: &Delays) -> Nanos {
        limits::recovery(config, delays)
    }

    fn steady_bound(config: &Config, nodes: u32, delays: &Delays) -> Option<Nanos> {
        Some(limits::steady(config, nodes, delays))
    }

    fn average_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        limits::average(config, delays)
    }

    fn message_kinds(_: &Self::Config) -> Vec<&'static str> {
        super::node::message_kinds()
    }
}

fn optional_percent<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<Option<u32>, D::Error> {
    let written = Option::<serde_json::Value>::deserialize(deserializer)?;
    written.map(crate::percent::required).transpose().map_err(serde::de::Error::custom)
}
