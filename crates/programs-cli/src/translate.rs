//! Translates Maelstrom's options into a scenario, and into the command that runs it.

use crate::options::{Distribution, Nemesis, Options};
use serde_json::{Value, json};
use splitbrain_core::node::monitor::Obstacle;
use splitbrain_core::node::{Digest, Nanos};
use splitbrain_programs::config::Workload;
use splitbrain_registry::{Entry, find};
use splitbrain_scenario::{Runnable, Scenario, apply_override};
use std::ffi::OsString;
use std::path::{Path, PathBuf};

/// The values of the options that are not given.
pub struct Defaults {
    nodes: u32,
    time_limit: u32,
    rate: f64,
    latency: Option<u32>,
    nemesis_interval: Nanos,
    key_count: Option<u32>,
    /// Whether clients, faults and services follow Maelstrom.
    as_maelstrom: bool,
    out: Option<&'static str>,
}

/// Those of `maelstrom test`.
pub const OF_MAELSTROM: Defaults = Defaults {
    nodes: 5,
    time_limit: 60,
    rate: 5.0,
    latency: Some(0),
    nemesis_interval: Nanos::from_secs(10),
    key_count: Some(10),
    as_maelstrom: true,
    out: Some("store"),
};

/// Those without `test`: a short run with roaming clients and frequent faults, which also hit the services.
pub const SHORT: Defaults = Defaults {
    nodes: 3,
    time_limit: 10,
    rate: 30.0,
    latency: None,
    nemesis_interval: Nanos::from_secs(1),
    key_count: None,
    as_maelstrom: false,
    out: None,
};

/// The delays of `--latency 0`. Maelstrom's threads and pipes take about as long, and time must pass while nodes talk.
const NO_LATENCY: [Nanos; 2] = [Nanos(100_000), Nanos(500_000)];

/// A protocol, and the overrides that turn its default scenario into the requested one.
pub struct Settings {
    protocol: &'static str,
    overrides: Vec<String>,
}

/// The options, with their defaults.
pub struct Test(pub Options, pub &'static Defaults);

impl Test {
    fn names(&self) -> Vec<&str> {
        let given = self.0.nodes.iter().chain(self.0.nodes_file.iter().flatten()).map(|name| name.trim());
        given.filter(|_| self.0.node_count.is_none()).collect()
    }

    pub fn nodes(&self) -> u32 {
        self.0.node_count.or(Some(self.names().len() as u32).filter(|count| *count > 0)).unwrap_or(self.1.nodes)
    }

    fn length(&self) -> Nanos {
        Nanos::from_secs(self.0.time_limit.unwrap_or(self.1.time_limit).into())
    }

    fn mean_latency(&self) -> Option<Nanos> {
        self.0.latency.or(self.1.latency).map(|mean| Nanos::from_millis(mean.into()))
    }

    fn latency(&self) -> Option<Value> {
        let least = if self.1.as_maelstrom { NO_LATENCY[0] } else { Nanos::ZERO };
        self.mean_latency().map(|mean| match self.0.latency_dist {
            _ if mean < least => json!({ "uniform": NO_LATENCY }),
            Distribution::Constant if self.0.reorder => {
                json!({ "uniform": [mean + NO_LATENCY[0], mean + NO_LATENCY[1]] })
            }
            Distribution::Constant => json!({ "constant": mean }),
            Distribution::Uniform => json!({ "uniform": [least, mean * 2 - least] }),
            Distribution::Exponential => json!({ "exponential": { "min": least, "mean": mean } }),
        })
    }

    /// Maelstrom delivers by the time of sending plus the latency, so only different latencies reorder messages.
    fn keeps_order(&self) -> bool {
        let is_constant = matches!(self.0.latency_dist, Distribution::Constant);
        self.1.as_maelstrom && !self.0.reorder && (is_constant || self.mean_latency() == Some(Nanos::ZERO))
    }

    /// Each kind of fault is active half of the time. In Maelstrom, it begins soon after the start.
    fn faults(&self) -> Vec<Value> {
        let half = Nanos(self.0.nemesis_interval.unwrap_or(self.1.nemesis_interval).0 / 2);
        let first = [Nanos::ZERO, Nanos(half.min(self.length()).0 / 5)];
        let mut faults = Vec::new();
        for nemesis in &self.0.nemesis {
            let (kind, fault) = match nemesis {
                Nemesis::Partition if self.nodes() == 1 && self.1.as_maelstrom => continue,
                Nemesis::Partition => ("partition", json!({ "shape": "any" })),
                Nemesis::Kill => ("crash", json!({ "target": "random", "unsynced": "any" })),
                Nemesis::Pause => ("pause", json!({ "target": "random" })),
            };
            let begins = self.1.as_maelstrom.then_some(("at", first));
            let repeats = (begins.is_none() || half * 3 < self.length()).then_some(("every", [half * 3, half * 5]));
            for (key, times) in begins.into_iter().chain(repeats) {
                let mut fault = fault.clone();
                (fault[key], fault["for"]) = (json!(times), json!([half, half * 3]));
                faults.push(json!({ kind: fault }));
            }
        }
        faults
    }

    /// Returns whether plans crash nodes. Maelstrom does not by default, so its programs keep everything in memory.
    fn has_crashes(&self) -> bool {
        let are_wanted = self.0.plan.is_some() || self.0.nemesis.iter().any(|nemesis| matches!(nemesis, Nemesis::Kill));
        !self.0.no_crashes && (are_wanted || !self.1.as_maelstrom)
    }

    fn clients(&self) -> u32 {
        self.0.concurrency.0 * if self.0.concurrency.1 { self.nodes() } else { 1 }
    }

    /// Returns the rate. Instead of 0, it is one request in months.
    fn rate(&self) -> f64 {
        self.0.rate.unwrap_or(self.1.rate).max(1e-7)
    }

    /// Returns the settings of clients that ask random nodes, and pause after each answer.
    fn roaming_clients(&self) -> Vec<(&'static str, Value)> {
        let think = Nanos((2e6 * f64::from(self.clients()) / self.rate()).min(1e12) as u64 * 1000);
        let timeout = self.mean_latency().map(|mean| (mean * 50).max(Nanos::from_secs(1)));
        vec![
            (
                "workload.operations",
                json!((2.0 * self.rate() * (self.length().0 / 1_000_000_000) as f64).ceil() as u64),
            ),
            ("workload.roam", json!(1)),
            ("workload.think", json!([Nanos::ZERO, think])),
            ("workload.timeout", json!(timeout)),
            ("workload.deadline", json!(timeout.map(|timeout| timeout * 2))),
        ]
    }

    /// Returns the settings of Maelstrom's clients, for which requests arrive at the rate.
    fn local_clients(&self) -> Vec<(&'static str, Value)> {
        let (options, every) = (&self.0, Nanos((1e9 / self.rate()) as u64));
        let timeout = match options.workload {
            Workload::LinKv => (self.mean_latency().unwrap_or_default() * 10).max(Nanos::from_secs(1)),
            _ => Nanos::from_secs(5),
        };
        // `other` is a second kind of write in these workloads, and Maelstrom reads as often as it writes.
        let has_two_kinds = !matches!(options.workload, Workload::LinKv | Workload::Kafka);
        vec![
            ("workload.mix", json!(has_two_kinds.then(|| json!({ "read": 1, "write": 1 })))),
            ("workload.operations", json!(100 + 2 * self.length().0 / every.0)),
            ("workload.arrivals", json!({ "every": every })),
            // This pause applies after the faults, when nothing arrives any more.
            ("workload.think", json!(every.clamp(Nanos::from_millis(10), Nanos::from_millis(100)))),
            ("workload.timeout", json!(timeout)),
            ("workload.deadline", json!(timeout)),
        ]
    }

    fn settings(&self, has_log: bool, has_services: bool) -> Settings {
        let (options, as_maelstrom, names, faults) = (&self.0, self.1.as_maelstrom, self.names(), self.faults());
        let values = [
            ("config.bin", json!(options.bin)),
            ("config.args", json!((!options.args.is_empty()).then_some(&options.args))),
            ("config.workload", json!(options.workload)),
            ("config.as_maelstrom", json!(as_maelstrom.then_some(true))),
            ("config.services", json!(has_services.then_some(true))),
            ("config.first_node", json!(options.node_count.filter(|_| as_maelstrom).map(|_| 0))),
            ("config.names", json!((!names.is_empty()).then_some(names))),
            ("config.availability", json!(options.availability)),
            ("config.durable", json!((!self.has_crashes()).then_some(false))),
            ("config.topology", json!(options.topology)),
            ("config.consistency_models", json!(options.consistency_models)),
            ("config.max_txn_length", json!(options.max_txn_length)),
            ("config.max_writes_per_key", json!(options.max_writes_per_key)),
            ("nodes", json!(self.nodes() + u32::from(has_services))),
            ("network.latency", json!(self.latency())),
            ("network.order", json!(self.keeps_order().then_some("fifo"))),
            ("faults", json!((!faults.is_empty()).then_some(faults))),
            ("plan", json!(options.plan)),
            ("run.for", json!(self.length())),
            ("workload.clients", json!(self.clients())),
            ("workload.keys", json!(options.key_count.or(self.1.key_count))),
        ];
        let clients = if as_maelstrom { self.local_clients() } else { self.roaming_clients() };
        let given = values.into_iter().chain(clients).filter(|(_, value)| !value.is_null());
        let overrides = given.map(|(path, value)| match value.as_str() {
            Some(text) if serde_json::from_str::<Value>(text).is_err() => format!("{path}={text}"),
            _ => format!("{path}={value}"),
        });
        let protocol = if has_log { "maelstrom-log" } else { "maelstrom" };
        Settings { protocol, overrides: overrides.chain(options.set.iter().cloned()).collect() }
    }

    /// Runs the program briefly to see whether it reports facts or uses services.
    pub fn detected(&self, entries: &[Entry]) -> Settings {
        let (mut has_log, mut has_services) = (false, self.1.as_maelstrom);
        if has_services && self.0.workload != Workload::LinKv {
            return self.settings(has_log, has_services);
        }
        loop {
            let mut trial = self.settings(has_log, has_services);
            trial
                .overrides
                .extend(["faults=[]", "plan=null", "run.for=1s", "workload.operations=20"].map(str::to_owned));
            match trial.ready(entries).and_then(|ready| ready.run(0, false).observations.obstacle) {
                Some(Obstacle::NeedsLog) if !has_log => has_log = true,
                Some(Obstacle::NeedsServices) if !has_services => has_services = true,
                _ => return self.settings(has_log, has_services),
            }
        }
    }

    /// Returns the file in which the scenario is kept, so that the commands in the report are short. Its name depends
    /// on its content, and other tests therefore do not replace it or its results.
    pub fn file(&self, scenario: &Value) -> Option<PathBuf> {
        let folder = self.1.out.filter(|_| self.0.out.is_none())?;
        let (workload, hash) = (json!(self.0.workload), Digest::fingerprint(&scenario.to_string()) as u32);
        Some(Path::new(folder).join(format!("{}-{hash:08x}.json", workload.as_str()?)))
    }

    /// Returns the arguments of the command that runs the scenario.
    pub fn arguments(&self, settings: &Settings, file: Option<&Path>) -> Vec<OsString> {
        let Test(options, defaults) = self;
        let verb = match (options.hunt, &options.seeds) {
            (true, _) => "hunt",
            (false, Some(_)) => "sweep",
            (false, None) => "run",
        };
        let mut args: Vec<OsString> = vec!["splitbrain".into(), verb.into()];
        args.push(file.map_or(settings.protocol.into(), Into::into));
        args.extend(
            settings.overrides.iter().filter(|_| file.is_none()).map(|change| format!("--set={change}").into()),
        );

        let seeds = options.seeds.clone().or(options.test_count.map(|count| format!("0..{count}")));
        let jobs = options.jobs.clone().filter(|_| verb != "run");
        for (option, value) in [("--seed", &options.seed), ("--seeds", &seeds), ("--jobs", &jobs)] {
            args.extend(value.iter().map(|value| format!("{option}={value}").into()));
        }
        let out = options.out.clone().or(defaults.out.filter(|_| verb == "run").map(PathBuf::from));
        args.extend(out.into_iter().flat_map(|out| ["--out".into(), out.into()]));

        let flags = [
            (options.log_stderr, "--show=logs"),
            (options.log_net_send, "--show=sent"),
            (options.log_net_recv, "--show=received"),
            (options.json, "--json"),
            (options.quiet, "--quiet"),
        ];
        args.extend(flags.into_iter().filter(|(is_set, _)| *is_set).map(|(_, flag)| flag.into()));
        args
    }
}

impl Settings {
    fn scenario(&self) -> Option<Value> {
        let mut scenario = json!({ "about": "A Maelstrom program serves its workload", "protocol": self.protocol });
        self.overrides.iter().try_for_each(|change| apply_override(&mut scenario, change)).ok()?;
        Some(scenario)
    }

    /// Returns `None` if the scenario is invalid. `run` then explains why.
    pub fn valid_scenario(&self, entries: &[Entry]) -> Option<Value> {
        self.scenario().filter(|_| self.ready(entries).is_some())
    }

    fn ready(&self, entries: &[Entry]) -> Option<Box<dyn Runnable>> {
        let scenario = Scenario::parse(&self.scenario()?.to_string(), self.protocol, &[]).ok()?;
        find(entries, &scenario).ok()?.load(scenario).ok()
    }
}
