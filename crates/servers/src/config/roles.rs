//! Which node has which settings.

use super::Workload;
use super::file::{Config, Role};
use super::text::{Action, Words};
use splitbrain_core::node::{NodeId, SortedMap, SortedSet};

impl Role {
    /// Returns whether it has a value of its own for this key.
    pub fn sets(&self, key: &str) -> bool {
        match key {
            "command" => self.command.is_some(),
            "driver" => self.driver.is_some(),
            "setup" => self.setup.is_some(),
            "tests" => self.tests.is_some(),
            "actions" => !self.actions.is_empty(),
            "mounts" => !self.mounts.is_empty(),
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
    pub fn fact_names(&self) -> SortedSet<&str> {
        let of_roles = self.roles.values().filter(|role| !role.nodes.is_empty()).flat_map(|role| role.facts.keys());
        self.facts.keys().chain(of_roles).map(String::as_str).collect()
    }

    pub fn has_setup(&self) -> bool {
        let has_command = self.setup.is_some() || self.roles.values().any(|role| role.setup.is_some());
        let waits = self.setup_complete == Some(true) || self.boot_seed.is_some();
        has_command || waits || self.cluster_setup.is_some() || self.has_tests()
    }

    pub fn has_tests(&self) -> bool {
        self.tests.is_some() || self.roles.values().any(|role| role.tests.is_some())
    }

    /// Returns whether nothing calls the servers. Clients then only ask whether they are ready.
    pub fn is_unattended(&self) -> bool {
        let has_driver = self.driver.is_some() || self.roles.values().any(|role| role.driver.is_some());
        !has_driver && !self.has_tests() && self.workload.is_none()
    }

    pub fn workload(&self) -> Workload {
        let runs_commands = self.has_tests() || self.is_unattended();
        self.workload.unwrap_or(if runs_commands { Workload::Tests } else { Workload::KeyValue })
    }

    fn is_of_clients(&self, role: &Role) -> bool {
        let has_server = role.command.is_some() || self.command.is_some();
        role.client || !has_server && (role.driver.is_some() || role.tests.is_some())
    }

    pub fn is_client(&self, node: NodeId) -> bool {
        self.role(node).is_some_and(|(_, role)| self.is_of_clients(role))
    }

    pub fn has_clients(&self) -> bool {
        self.roles.values().any(|role| !role.nodes.is_empty() && self.is_of_clients(role))
    }

    /// Returns the nodes that are no machines of clients.
    pub fn servers(&self, nodes: u32) -> Vec<NodeId> {
        NodeId::all(nodes).filter(|node| !self.is_client(*node)).collect()
    }

    /// Returns the common settings if a node gets their server.
    pub(super) fn for_server(&self, node: NodeId) -> Option<&Config> {
        (!self.is_client(node)).then_some(self)
    }

    /// Returns them if it gets their driver and their tests.
    fn for_client(&self, node: NodeId) -> Option<&Config> {
        (self.is_client(node) || !self.has_clients()).then_some(self)
    }

    pub(super) fn driver_of(&self, node: NodeId) -> Option<&Words> {
        self.role(node).and_then(|(_, role)| role.driver.as_ref()).or_else(|| self.for_client(node)?.driver.as_ref())
    }

    pub(super) fn tests_of(&self, node: NodeId) -> Option<&String> {
        self.role(node).and_then(|(_, role)| role.tests.as_ref()).or_else(|| self.for_client(node)?.tests.as_ref())
    }

    pub fn actions_of(&self, node: NodeId) -> SortedMap<&String, &Action> {
        let common = self.for_server(node).into_iter().flat_map(|config| &config.actions);
        common.chain(self.role(node).into_iter().flat_map(|(_, role)| &role.actions)).collect()
    }

    /// Returns the nodes that take the requests of clients.
    pub fn entry_nodes(&self, nodes: u32) -> Vec<NodeId> {
        if self.is_unattended() {
            return self.servers(nodes);
        }
        NodeId::all(nodes).filter(|node| self.driver_of(*node).is_some() || self.tests_of(*node).is_some()).collect()
    }
}
