//! What the clients and the checks know of the configuration.

use crate::config::{Config, Workload};
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::spec::oracle::read_config;

#[derive(Serialize, Deserialize)]
pub struct Settings {
    pub workload: Workload,
    pub isolation: Option<String>,
    pub operations: Vec<String>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub reads_first: bool,
    pub ttl: Nanos,
    pub may_lose: Nanos,
    pub convergence: Nanos,
    pub timeout: Nanos,
    pub recovery: Nanos,
    pub facts: Vec<String>,
    /// The machines of clients.
    pub clients: Vec<NodeId>,
    /// The nodes with a driver, or `None` if all have one.
    pub entry_nodes: Option<Vec<NodeId>>,
    /// The nodes of each role.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub roles: Vec<Vec<NodeId>>,
}

impl Settings {
    pub fn of(config: &Config) -> Settings {
        let named = config.roles.values().flat_map(|role| &role.nodes).map(|node| node.index() as u32 + 1).max();
        let named = named.unwrap_or(0);
        Settings {
            workload: config.workload(),
            isolation: config.isolation.clone(),
            operations: config.operations.clone(),
            reads_first: config.reads_first || config.reads_from.is_some(),
            ttl: config.ttl,
            may_lose: config.may_lose,
            convergence: config.convergence,
            timeout: config.timeout,
            recovery: config.recovery,
            facts: config.fact_names().into_iter().map(str::to_owned).collect(),
            clients: NodeId::all(named).filter(|node| config.is_client(*node)).collect(),
            entry_nodes: (config.driver.is_none() || config.has_clients()).then(|| config.entry_nodes(named)),
            roles: config.roles.values().map(|role| role.nodes.clone()).collect(),
        }
    }

    pub fn role_of(&self, node: NodeId) -> Option<usize> {
        self.roles.iter().position(|nodes| nodes.contains(&node))
    }

    pub fn read(json: &serde_json::Value) -> Settings {
        read_config(json)
    }
}
