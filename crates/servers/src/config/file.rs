//! The types of `config`.

use super::Workload;
use super::text::{Action, Content, Scalar, Words};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Chance, Nanos, NodeId};
use splitbrain_families::store::OPERATIONS;
use splitbrain_host::config::HostConfig;
use splitbrain_host::disk::{FileSystem, Medium};
use std::collections::BTreeMap;

/// Declares a type with the keys that describe a server. Serde cannot reject unknown keys of a flattened struct.
macro_rules! with_server {
    ($(#[$about:meta])* $name:ident { $($rest:tt)* }) => {
        $(#[$about])*
        #[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
        #[serde(deny_unknown_fields)]
        pub struct $name {
            /// The server and its arguments. It runs in the data folder, without a shell, and must stay in the
            /// foreground.
            #[serde(default, skip_serializing_if = "Option::is_none")]
            pub command: Option<Words>,
            /// The environment variables of the server and the driver.
            #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
            pub environment: BTreeMap<String, Scalar>,
            /// The files that the data folder has at first, by their paths in it.
            #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
            pub files: BTreeMap<String, Content>,
            /// A command that prepares the data folder, such as `initdb`. It runs once for all seeds, without faults.
            #[serde(default, skip_serializing_if = "Option::is_none")]
            pub setup: Option<Words>,
            /// When the server can take requests. Default: when it listens on any port.
            #[serde(default, skip_serializing_if = "Option::is_none")]
            pub ready: Option<Ready>,
            /// What differs in every start but the first.
            #[serde(default, skip_serializing_if = "Option::is_none")]
            pub restart: Option<Restart>,
            /// The program that passes the operations of clients to the server.
            #[serde(default, skip_serializing_if = "Option::is_none")]
            pub driver: Option<Words>,
            /// A folder of test commands in the form of an Antithesis test template, or a folder of such templates.
            #[serde(default, skip_serializing_if = "Option::is_none")]
            pub tests: Option<String>,
            /// The commands of an administrator, by name. Plans and the fault `action` run them next to the server.
            #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
            pub actions: BTreeMap<String, Action>,
            /// Files and folders of the host, by the absolute path under which programs see them. They are read-only.
            #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
            pub mounts: BTreeMap<String, String>,
            /// Regular expressions that turn log lines into facts, by name. `leader`, `follower`, `stored` and
            /// `committed` have a meaning. Any other name gives the fact `Logged`.
            #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
            pub facts: BTreeMap<String, String>,
            $($rest)*
        }
    };
}

with_server! {
    /// The servers, their drivers and their machines.
    Config {
        /// Groups of nodes that differ from the rest, by name. The name is also a host name, and a target of faults.
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        pub roles: BTreeMap<String, Role>,
        /// A command that prepares the running cluster. It runs next to n1 when all servers are ready, without faults.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub cluster_setup: Option<Words>,
        /// Whether a run begins only after a program has called `setup_complete` of an Antithesis SDK. Default: true
        /// if there are `tests`, and a program does so within `recovery`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub setup_complete: Option<bool>,
        /// With this number, the servers become ready before the run, and in the same way for all seeds. Hunts set it
        /// if there is a set-up, so that a snapshot can replace that start.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub boot_seed: Option<u64>,
        /// What clients do. Default: `tests` if there are any, or else `key-value`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub workload: Option<Workload>,
        /// The isolation level that transactions must have, such as `serializable` or `snapshot-isolation`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub isolation: Option<String>,
        /// The length of a lease in the workload `lock`.
        #[serde(default = "seconds::<5>")]
        pub ttl: Nanos,
        /// The time that a server has after SIGTERM, before it is killed.
        #[serde(default = "seconds::<10>")]
        pub grace: Nanos,
        /// The operations of `key-value` that the driver supports. Clients make another write instead of the rest.
        #[serde(default = "all_operations")]
        pub operations: Vec<String>,
        /// The server's main timeout, such as its election timeout. Plans and hunts scale to it.
        #[serde(default = "seconds::<1>")]
        pub timeout: Nanos,
        /// The time after the faults within which all servers must be ready and serve every client. Final reads are
        /// repeated until their results are right, or have not changed for this long.
        #[serde(default = "seconds::<60>")]
        pub recovery: Nanos,
        /// The time without requests before the final reads.
        #[serde(default = "seconds::<1>")]
        pub convergence: Nanos,
        /// Whether the servers keep their data on disk. If not, plans have no power failures.
        #[serde(default = "yes")]
        pub durable: bool,
        /// Writes that were acknowledged at most this long before a power failure may be lost. `linearizable` then
        /// judges each key only up to such a power failure.
        #[serde(default)]
        pub may_lose: Nanos,
        /// What a power failure can leave of data that was not synced.
        #[serde(default)]
        pub file_system: FileSystem,
        /// Patterns for the files that lose no data in a power failure or a failed sync. A hunt sets this to get past a
        /// loss that it knows.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub safe_files: Vec<String>,
        /// A power failure tears a write only at multiples of this number of bytes.
        #[serde(default = "number::<512>")]
        pub sector: u32,
        /// The age at which changes reach the disk without a sync. It can take a sixth longer.
        #[serde(default = "write_back")]
        pub write_back: Nanos,
        /// The share of syncs that fail. As on Linux, the data stays readable but never reaches the disk.
        #[serde(default = "never")]
        pub sync_failures: Chance,
        /// The number of processors that a program sees. By default there are four, of which Go uses one.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub processors: Option<u32>,
        /// What programs see instead of the host's own state. A failure file sets this to what it has recorded.
        #[serde(default, skip_serializing_if = "HostConfig::is_empty")]
        pub host: HostConfig,
        /// Whether clients read a value before they replace it, once the faults have ended. Their last writes then
        /// cannot cover a loss.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        pub reads_first: bool,
        /// Like `reads_first`, but from this time on, and anew whenever a server stops or a fault ends.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub reads_from: Option<Nanos>,
        /// The time within which the driver answers every request by itself, if necessary with `unknown`. It is not
        /// replaced before that, even if its client has given up.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub driver_timeout: Option<Nanos>,
        /// The real time for which a thread may compute without a system call. It then counts as spinning.
        #[serde(default = "seconds::<10>")]
        pub patience: Nanos,
        /// Whether traces show each system call that the supervisor handles.
        #[serde(default)]
        pub trace_calls: bool,
    }
}

with_server! {
    /// The settings of some nodes. They replace those of `config`, or add to its maps.
    Role {
        /// The nodes that have this role.
        pub nodes: Vec<NodeId>,
        /// Whether they are machines of clients. Those run no server of `config`, and only they get its `driver` and
        /// its `tests`. A role with one of these and without any `command` is one too.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        pub client: bool,
    }
}

/// A server is ready when all of these hold. Until then, its node refuses requests.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Ready {
    /// It listens on this port.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub port: Option<u16>,
    /// It has logged a line that matches this regular expression.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub log: Option<String>,
}

/// The settings of a restart, such as a newer version.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Restart {
    /// Another command.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub command: Option<Words>,
    /// Additional environment variables.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub environment: BTreeMap<String, Scalar>,
}

impl Config {
    pub(crate) fn medium(&self) -> Medium<'_> {
        Medium { sector: self.sector as usize, survivors: &self.safe_files }
    }
}

fn all_operations() -> Vec<String> {
    OPERATIONS.iter().map(|name| (*name).to_owned()).collect()
}

fn seconds<const COUNT: u64>() -> Nanos {
    Nanos::from_secs(COUNT)
}

fn number<const NUMBER: u32>() -> u32 {
    NUMBER
}

fn write_back() -> Nanos {
    splitbrain_host::disk::WRITE_BACK
}

fn yes() -> bool {
    true
}

fn never() -> Chance {
    Chance::NEVER
}
