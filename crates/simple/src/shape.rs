//! What a cluster of actors looks like from the outside: its roles, its requests and its times.

use crate::requests::OF_STORE;
use splitbrain_core::design::FailureLimit;
use splitbrain_core::node::{Harness, Leaders, Nanos, NodeId};
use splitbrain_core::programs::external::Operations;
use splitbrain_core::text::names::unknown;
use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};

/// The targets that every scenario has.
const TARGETS: [&str; 10] =
    ["all", "random", "leader", "follower", "emitter", "majority", "minority", "clients", "others", "rest"];

#[derive(Clone, Debug)]
pub(crate) struct Shape {
    pub base_timeout: Nanos,
    pub time_limit: Nanos,
    pub has_crashes: bool,
    /// Whether clients get and put keys.
    pub has_store: bool,
    pub own_requests: Vec<&'static str>,
    /// The roles in the order of their nodes. The last one has all remaining nodes.
    pub roles: Vec<Role>,
    /// The roles that clients ask. Empty if they ask all nodes.
    pub asked: Vec<&'static str>,
    /// For all nodes or for those of a role, the number that may crash in a run.
    pub failures: Vec<(Option<&'static str>, u32)>,
    /// Whether a node can have one of the roles that lead.
    pub has_leaders: bool,
    /// Whether properties look at the requests and their answers.
    pub keeps_history: bool,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Role {
    pub name: &'static str,
    pub nodes: u32,
}

impl Default for Shape {
    fn default() -> Self {
        Shape {
            base_timeout: Nanos::from_millis(100),
            time_limit: Nanos::from_secs(10),
            has_crashes: true,
            has_store: false,
            own_requests: Vec::new(),
            roles: Vec::new(),
            asked: Vec::new(),
            failures: Vec::new(),
            has_leaders: false,
            keeps_history: false,
        }
    }
}

impl Shape {
    pub fn has_clients(&self) -> bool {
        self.has_store || !self.own_requests.is_empty()
    }

    /// Returns the names of all requests.
    pub fn operations(&self) -> &'static [&'static str] {
        static LISTS: Mutex<BTreeSet<&[&str]>> = Mutex::new(BTreeSet::new());

        let names = [if self.has_store { OF_STORE } else { &[] }, &self.own_requests].concat();
        let mut lists = LISTS.lock().unwrap_or_else(PoisonError::into_inner);
        let list = lists.get(&names[..]).copied().unwrap_or_else(|| names.leak());
        lists.insert(list);
        list
    }

    pub fn role_of(&self, node: NodeId) -> Option<&'static str> {
        let mut end = 0;
        let has_node = |role: &&Role| {
            end += role.nodes as usize;
            node.index() < end
        };
        self.roles.iter().find(has_node).or(self.roles.last()).map(|role| role.name)
    }

    /// Iterates over the nodes with a role, in a cluster of this size.
    pub fn nodes_of(&self, role: &str, nodes: u32) -> Result<impl Iterator<Item = NodeId> + use<>, String> {
        let Some(place) = self.roles.iter().position(|known| known.name == role) else {
            return Err(unknown("role", role, &self.role_names()));
        };
        let first: u32 = self.roles[..place].iter().map(|role| role.nodes).sum();
        let end = if place + 1 == self.roles.len() { nodes } else { first + self.roles[place].nodes };
        Ok((first..end).map(NodeId::new))
    }

    fn role_names(&self) -> Vec<&'static str> {
        self.roles.iter().map(|role| role.name).collect()
    }

    pub fn harness(&self, nodes: u32) -> Harness {
        let (mut harness, names) = (Harness::default(), self.operations());
        harness.has_no_clients = !self.has_clients();

        let abilities = &mut harness.abilities;
        abilities.operations =
            self.has_clients().then_some(Operations { mixed: names, proving: names, scripted: names });
        abilities.tours_kinds = true;
        abilities.entry_nodes = self.asked.iter().flat_map(|role| self.nodes_of(role, nodes)).flatten().collect();
        abilities.unused_checks.extend((!self.has_store).then_some("linearizable"));
        harness.leaders = self.has_leaders.then(|| Leaders::elected(nodes));
        harness.terms_can_fall = self.has_leaders;
        harness
    }

    pub fn failure_limits(&self, nodes: u32) -> Vec<FailureLimit> {
        let limit = |&(role, most): &(Option<&str>, u32)| {
            let nodes = NodeId::all(nodes).filter(|node| role.is_none() || role == self.role_of(*node)).collect();
            FailureLimit { nodes, most }
        };
        self.failures.iter().map(limit).collect()
    }

    /// Checks the names, and that the roles add up to the usual number of nodes.
    pub fn check(&self, nodes: u32) -> Result<(), String> {
        let roles = self.role_names();
        check_names("role", &roles)?;
        check_names("request", &self.own_requests)?;
        if let Some(name) = roles.iter().find(|name| TARGETS.contains(name) || name.parse::<NodeId>().is_ok()) {
            return Err(format!("a role cannot have the name `{name}`, because faults use it for something else"));
        }
        if let Some(name) = self.own_requests.iter().find(|name| OF_STORE.contains(name)) {
            return Err(format!("`{name}` is a request of `key_value_clients`: expected another name"));
        }
        if let Some(name) = self.asked.iter().find(|name| !roles.contains(name)) {
            return Err(unknown("role", name, &roles));
        }

        let sum: u64 = self.roles.iter().map(|role| u64::from(role.nodes)).sum();
        match self.roles.iter().find(|role| role.nodes == 0) {
            Some(Role { name, .. }) => Err(format!("the role `{name}` has 0 nodes, expected at least 1")),
            None if sum > 0 && sum != u64::from(nodes) => Err(format!("the roles have {sum} nodes, expected {nodes}")),
            None => Ok(()),
        }
    }

    /// Checks that a scenario has a node for each role.
    pub fn check_size(&self, nodes: u32) -> Result<(), String> {
        let Some((last, others)) = self.roles.split_last() else { return Ok(()) };
        let least = 1 + others.iter().map(|role| role.nodes).sum::<u32>();
        if nodes < least {
            return Err(format!("found {nodes}, expected at least {least}, so that the role `{}` has one", last.name));
        }
        Ok(())
    }
}

/// Scenarios and schedules have these names as single words.
fn check_names(what: &str, names: &[&str]) -> Result<(), String> {
    for (place, name) in names.iter().enumerate() {
        let is_word = name.chars().all(|letter| letter.is_alphanumeric() || "_-".contains(letter));
        if !is_word || !name.starts_with(char::is_alphabetic) {
            return Err(format!("{name:?} is not a valid name of a {what}: expected one word"));
        }
        if names[..place].contains(name) {
            return Err(format!("`{name}` is used twice: each {what} needs its own name"));
        }
    }
    Ok(())
}
