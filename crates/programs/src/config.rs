//! The `config` of a scenario.

#![expect(missing_docs, reason = "Maelstrom defines these workloads and topologies")]

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Chance, Nanos};
use splitbrain_engine::units::Size;
use splitbrain_host::config::HostConfig;
use splitbrain_host::disk::{FileSystem, WRITE_BACK};
use splitbrain_scenario::isolation::Weakening;
use std::collections::BTreeMap;

/// A workload of Maelstrom.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Workload {
    Echo,
    UniqueIds,
    Broadcast,
    GSet,
    GCounter,
    PnCounter,
    Kafka,
    #[default]
    LinKv,
    TxnListAppend,
    TxnRwRegister,
}

impl Workload {
    /// Returns whether nodes need to agree only in the end.
    pub fn is_eventual(self) -> bool {
        matches!(self, Workload::Broadcast | Workload::GSet | Workload::GCounter | Workload::PnCounter)
    }
}

/// The neighbours that the broadcast workload suggests to the nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Topology {
    Grid,
    Line,
    Total,
    Tree2,
    Tree3,
    Tree4,
}

impl Topology {
    /// Returns whether two of `count` nodes are neighbours. Nodes are numbered from 0.
    pub fn connects(self, one: usize, other: usize, count: usize) -> bool {
        let (low, high) = (one.min(other), one.max(other));
        let side = (count - 1).isqrt() + 1;
        match self {
            _ if low == high => false,
            Topology::Grid => high - low == side || (high - low == 1 && high % side != 0),
            Topology::Line => high - low == 1,
            Topology::Total => true,
            Topology::Tree2 => (high - 1) / 2 == low,
            Topology::Tree3 => (high - 1) / 3 == low,
            Topology::Tree4 => (high - 1) / 4 == low,
        }
    }
}

/// The program, its workload and its limits.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// The path of a WASI module or an executable file, relative to the current directory. Required.
    pub bin: String,
    /// The arguments of the program.
    pub args: Vec<String>,
    /// The environment variables of the program. A native one also inherits the few that servers do, such as `PATH`.
    pub env: BTreeMap<String, String>,
    /// The requests of the clients and their checks. Required.
    pub workload: Option<Workload>,
    /// The models that transactions must satisfy.
    pub consistency_models: Vec<String>,
    /// The neighbours that the broadcast workload suggests.
    pub topology: Topology,
    /// The maximum number of steps in a transaction.
    pub max_txn_length: u32,
    /// The number of writes after which transactions and logs move on to a new key.
    pub max_writes_per_key: u32,
    /// Whether the last node runs the services lin-kv, seq-kv, lww-kv and lin-tso instead of the program.
    pub services: bool,
    /// Whether clients, services and the checks of messages are as in Maelstrom. `maelstrom test` sets this.
    pub as_maelstrom: bool,
    /// The lowest share of the operations that must succeed.
    pub availability: Option<Chance>,
    /// The number in the name of the first node, as the program sees it: 0 or 1.
    pub first_node: u32,
    /// The names of the nodes as the program sees them, instead of n1, n2 and so on.
    pub names: Vec<String>,
    /// Whether the program keeps its data on disk. If not, plans of faults crash no nodes.
    pub durable: bool,
    /// The program's main timeout, such as its election timeout. Plans scale their faults to it.
    pub timeout: Nanos,
    /// The time after the faults within which every client must complete an operation.
    pub recovery: Nanos,
    /// The time without requests before the final reads of sets, counters and broadcasts.
    pub convergence: Nanos,
    /// The amount of output that the program may write before it waits again.
    pub output: Size,
    /// With `as_maelstrom`: the number of messages that a node may receive in a second. The run is then undecided.
    pub message_rate: u32,
    /// WASI: the fuel that the program may use before it waits again. An instruction uses about one unit.
    pub fuel: u64,
    /// WASI: the simulated time that a million units of fuel take.
    pub cost: Nanos,
    /// WASI: the maximum size of the program's memory.
    pub memory: Size,
    /// WASI and `page_cache`: the share of syncs that fail. The data stays readable but never reaches the disk.
    pub sync_failures: Chance,
    /// WASI and `page_cache`: a crash tears a write only at multiples of this number of bytes.
    pub sector: u32,
    /// Native: whether the process gets its own namespaces, without a network. The supervisor needs them. A file with
    /// `false` runs only with `--set config.isolate=false`.
    pub isolate: bool,
    /// Native: whether the supervisor simulates the clocks, threads and random numbers of the process. A file with
    /// `false` runs only with `--set config.supervise=false`.
    pub supervise: bool,
    /// Supervised: the number of processors that the program sees. Only one thread runs at a time anyway. By default
    /// there are four, of which Go uses one.
    pub processors: Option<u32>,
    /// Supervised: what the program sees instead of the host's own state. A failure file sets this.
    #[serde(skip_serializing_if = "HostConfig::is_empty")]
    pub host: HostConfig,
    /// Supervised: the real time for which a thread may compute without a system call. It then counts as spinning.
    pub patience: Nanos,
    /// Supervised: whether a crash loses what the program has not synced in its working directory, as for a server.
    pub page_cache: bool,
    /// With `page_cache`: what a power failure can leave of data that was not synced. Default: `journaled`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub file_system: Option<FileSystem>,
    /// With `page_cache`: the age at which changes reach the disk without a sync. Default: 30 s.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub write_back: Option<Nanos>,
    /// Supervised: whether a busy program runs on until it is idle, so that its work is one step. Shrinking sets this.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub until_idle: bool,
    /// Supervised: whether traces show each system call that the supervisor handles.
    pub trace_calls: bool,
}

impl Default for Config {
    fn default() -> Self {
        Config {
            bin: String::new(),
            args: Vec::new(),
            env: BTreeMap::new(),
            workload: None,
            consistency_models: vec!["strict-serializable".to_owned()],
            topology: Topology::Grid,
            max_txn_length: 4,
            max_writes_per_key: 16,
            services: false,
            as_maelstrom: false,
            availability: None,
            first_node: 1,
            names: Vec::new(),
            durable: true,
            timeout: Nanos::from_millis(150),
            recovery: Nanos::from_secs(30),
            convergence: Nanos::from_secs(10),
            output: Size(16 << 20),
            message_rate: 20_000,
            fuel: 1_000_000_000,
            cost: Nanos::ZERO,
            memory: Size(512 << 20),
            sync_failures: Chance::NEVER,
            sector: 1,
            isolate: true,
            supervise: true,
            processors: None,
            host: HostConfig::default(),
            patience: Nanos::from_secs(10),
            page_cache: false,
            file_system: None,
            write_back: None,
            until_idle: false,
            trace_calls: false,
        }
    }
}

impl Config {
    /// Returns the workload. A configuration without one is rejected before any run.
    pub fn workload(&self) -> Workload {
        self.workload.unwrap_or_default()
    }

    /// Returns the age at which changes reach the disk without a sync.
    pub fn write_back(&self) -> Nanos {
        self.write_back.unwrap_or(WRITE_BACK)
    }

    /// Returns whether a native program runs under the supervisor.
    pub fn is_supervised(&self) -> bool {
        self.supervise && self.isolate
    }

    /// Returns how much of its isolation a native program would lose.
    pub fn weakening(&self) -> Option<Weakening> {
        match (self.isolate, self.supervise) {
            (false, _) => Some(Weakening::NoNamespaces),
            (true, false) => Some(Weakening::NoSupervisor),
            (true, true) => None,
        }
    }

    /// Returns how many of the nodes run the program.
    pub fn programs(&self, nodes: u32) -> u32 {
        nodes - u32::from(self.services)
    }
}
