//! The types of `config`.

use super::text::{Content, Scalar, Words};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Chance, Nanos, NodeId};
use splitbrain_families::store::OPERATIONS;
use splitbrain_host::disk::FileSystem;
use std::collections::{BTreeMap, BTreeSet};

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
        /// Groups of nodes that differ from the rest, by name.
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        pub roles: BTreeMap<String, Role>,
        /// A command that prepares the running cluster. It runs next to n1 when all servers are ready, without faults.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub cluster_setup: Option<Words>,
        /// The operations that the driver supports. Clients make another read or write instead of the rest.
        #[serde(default = "all_operations")]
        pub operations: Vec<String>,
        /// The server's main timeout, such as its election timeout. Plans and hunts scale to it.
        #[serde(default = "seconds::<1>")]
        pub timeout: Nanos,
        /// The time after the faults within which all servers must be ready and serve every client.
        #[serde(default = "seconds::<60>")]
        pub recovery: Nanos,
        /// The time without requests before the final reads.
        #[serde(default = "seconds::<1>")]
        pub convergence: Nanos,
        /// Whether the servers keep their data on disk. If not, plans have no power failures.
        #[serde(default = "yes")]
        pub durable: bool,
        /// Writes that were acknowledged at most this long before a power failure may be lost. `linearizable` is then
        /// not checked.
        #[serde(default)]
        pub may_lose: Nanos,
        /// What a power failure can leave of data that was not synced.
        #[serde(default)]
        pub file_system: FileSystem,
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
        /// The real time for which a thread may compute without a system call. It then counts as spinning.
        #[serde(default = "seconds::<10>")]
        pub patience: Nanos,
        /// Whether traces show each system call that the supervisor handles.
        #[serde(default)]
        pub trace_calls: bool,
    }
}

with_server! {
    /// The settings of some nodes. They replace those of `config`, or add to its variables, files and facts.
    Role {
        /// The nodes that have this role.
        pub nodes: Vec<NodeId>,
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

impl Role {
    /// Returns whether it has a value of its own for this key.
    pub fn sets(&self, key: &str) -> bool {
        match key {
            "command" => self.command.is_some(),
            "driver" => self.driver.is_some(),
            "setup" => self.setup.is_some(),
            "cluster_setup" => false,
            "ready" => self.ready.is_some(),
            "restart" => self.restart.is_some(),
            "files" => !self.files.is_empty(),
            "facts" => !self.facts.is_empty(),
            _ => !self.environment.is_empty(),
        }
    }
}

impl Config {
    /// Returns the role of a node, with its name.
    pub fn role(&self, node: NodeId) -> Option<(&String, &Role)> {
        self.roles.iter().find(|(_, role)| role.nodes.contains(&node))
    }

    /// Returns the names of the patterns in `facts`, including those of roles.
    pub fn fact_names(&self) -> BTreeSet<&str> {
        let of_roles = self.roles.values().filter(|role| !role.nodes.is_empty()).flat_map(|role| role.facts.keys());
        self.facts.keys().chain(of_roles).map(String::as_str).collect()
    }

    pub fn has_setup(&self) -> bool {
        self.setup.is_some() || self.cluster_setup.is_some() || self.roles.values().any(|role| role.setup.is_some())
    }

    pub fn has_driver(&self, node: NodeId) -> bool {
        self.driver.is_some() || self.role(node).is_some_and(|(_, role)| role.driver.is_some())
    }
}
