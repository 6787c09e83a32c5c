//! Translates Maelstrom's options into a scenario, and into the command that runs it.

use super::options::{Distribution, Nemesis, Options};
use serde_json::{Value, json};
use splitbrain_core::node::{Digest, Nanos};
use splitbrain_programs::config::Workload;
use splitbrain_programs::{Needs, Settings};
use splitbrain_registry::Entry;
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

/// The options, with their defaults.
pub struct Test {
    pub options: Options,
    pub defaults: &'static Defaults,
}

impl Test {
    fn names(&self) -> Vec<&str> {
        let given = self.options.nodes.iter().chain(self.options.nodes_file.iter().flatten()).map(|name| name.trim());
        given.filter(|_| self.options.node_count.is_none()).collect()
    }

    pub fn nodes(&self) -> u32 {
        self.options
            .node_count
            .or(Some(self.names().len() as u32).filter(|count| *count > 0))
            .unwrap_or(self.defaults.nodes)
    }

    fn length(&self) -> Nanos {
        Nanos::from_secs(self.options.time_limit.unwrap_or(self.defaults.time_limit).into())
    }

    fn mean_latency(&self) -> Option<Nanos> {
        self.options.latency.or(self.defaults.latency).map(|mean| Nanos::from_millis(mean.into()))
    }

    fn latency(&self) -> Option<Value> {
        let least = if self.defaults.as_maelstrom { NO_LATENCY[0] } else { Nanos::ZERO };
        self.mean_latency().map(|mean| match self.options.latency_dist {
            _ if mean < least => json!({ "uniform": NO_LATENCY }),
            Distribution::Constant if self.options.reorder => {
                json!({ "uniform": [mean + NO_LATENCY[0], mean + NO_LATENCY[1]] })
            }
            Distribution::Constant => json!({ "constant": mean }),
            Distribution::Uniform => json!({ "uniform": [least, mean * 2 - least] }),
            Distribution::Exponential => json!({ "exponential": { "min": least, "mean": mean } }),
        })
    }

    /// Maelstrom delivers by the time of sending plus the latency, so only different latencies reorder messages.
    fn keeps_order(&self) -> bool {
        let is_constant = matches!(self.options.latency_dist, Distribution::Constant);
        self.defaults.as_maelstrom && !self.options.reorder && (is_constant || self.mean_latency() == Some(Nanos::ZERO))
    }

    /// Each kind of fault is active half of the time. In Maelstrom, it begins soon after the start.
    fn faults(&self) -> Vec<Value> {
        let half = Nanos(self.options.nemesis_interval.unwrap_or(self.defaults.nemesis_interval).0 / 2);
        let first = [Nanos::ZERO, Nanos(half.min(self.length()).0 / 5)];
        let mut faults = Vec::new();
        for nemesis in &self.options.nemesis {
            let (kind, fault) = match nemesis {
                Nemesis::Partition if self.nodes() == 1 && self.defaults.as_maelstrom => continue,
                Nemesis::Partition => ("partition", json!({ "shape": "any" })),
                Nemesis::Kill => ("crash", json!({ "target": "random", "unsynced": "any" })),
                Nemesis::Pause => ("pause", json!({ "target": "random" })),
            };
            let begins = self.defaults.as_maelstrom.then_some(("at", first));
            let repeats = (begins.is_none() || half * 3 < self.length()).then_some(("every", [half * 3, half * 5]));
            for (key, times) in begins.into_iter().chain(repeats) {
                let mut fault = fault.clone();
                fault[key] = json!(times);
                fault["for"] = json!([half, half * 3]);
                faults.push(json!({ kind: fault }));
            }
        }
        faults
    }

    /// Returns whether plans crash nodes. Maelstrom does not by default, so its programs keep everything in memory.
    fn has_crashes(&self) -> bool {
        let are_wanted =
            self.options.plan.is_some() || self.options.nemesis.iter().any(|nemesis| matches!(nemesis, Nemesis::Kill));
        !self.options.no_crashes && (are_wanted || !self.defaults.as_maelstrom)
    }

    fn clients(&self) -> u32 {
        self.options.concurrency.0 * if self.options.concurrency.1 { self.nodes() } else { 1 }
    }

    /// Returns the rate. Instead of 0, it is one request in months.
    fn rate(&self) -> f64 {
        self.options.rate.unwrap_or(self.defaults.rate).max(1e-7)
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
        let (options, every) = (&self.options, Nanos((1e9 / self.rate()) as u64));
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

    fn settings(&self, Needs { has_log, has_services }: Needs) -> Settings {
        let options = &self.options;
        let as_maelstrom = self.defaults.as_maelstrom;
        let names = self.names();
        let faults = self.faults();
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
            ("workload.keys", json!(options.key_count.or(self.defaults.key_count))),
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

    /// Returns the settings, with the services and the checks of a log if the program needs them.
    pub fn detected(&self, entries: &[Entry]) -> Settings {
        let needs = Needs { has_log: false, has_services: self.defaults.as_maelstrom };
        // `test` always has the services, and looks for facts only in one workload.
        if needs.has_services && self.options.workload != Workload::LinKv {
            return self.settings(needs);
        }
        self.settings(needs.complete(&|needs| self.settings(needs), entries))
    }

    /// Returns the file in which the scenario is kept, so that the commands in the report are short. Its name depends
    /// on its content, and other tests therefore do not replace it or its results.
    pub fn file(&self, scenario: &Value) -> Option<PathBuf> {
        let folder = self.defaults.out.filter(|_| self.options.out.is_none())?;
        let (workload, hash) = (json!(self.options.workload), Digest::fingerprint(&scenario.to_string()) as u32);
        Some(Path::new(folder).join(format!("{}-{hash:08x}.json", workload.as_str()?)))
    }

    /// Returns the arguments of the command that runs the scenario.
    pub fn arguments(&self, settings: &Settings, file: Option<&Path>) -> Vec<OsString> {
        let Test { options, defaults } = self;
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
            // Exercises of Maelstrom have goals for its statistics, such as `msgs-per-op`.
            (!options.hunt, "--verbose"),
            (options.json, "--json"),
            (options.quiet, "--quiet"),
        ];
        args.extend(flags.into_iter().filter(|(is_set, _)| *is_set).map(|(_, flag)| flag.into()));
        args
    }
}
