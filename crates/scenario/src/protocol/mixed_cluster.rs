//! A cluster whose nodes have different configurations. It has the longest time limits of any of them, and only the
//! guarantees that all of them give.

use crate::protocol::erased::{Configured, ProtocolType};
use serde_json::Map;
use serde_json::Value;
use splitbrain_core::node::{BugCount, Deadline, Delays, FinalReads, Harness, Nanos, Need, NodeRole};
use splitbrain_engine::erased::{Blueprint, Variants};
use std::any::Any;
use std::sync::Arc;

pub(crate) struct Mixed {
    /// The scenario's `config`, and then its variants.
    configs: Vec<Box<dyn Configured>>,
    variants: Arc<Variants>,
}

impl Mixed {
    pub fn new(configs: Vec<Box<dyn Configured>>, variants: Variants) -> Self {
        let common = rules_of(&*configs[0]);
        let agree = configs.iter().all(|config| rules_of(&**config) == common);
        let described = if agree { configs[0].configuration() } else { configs[0].mixed_configuration() };
        Mixed { configs, variants: Arc::new(Variants { described, ..variants }) }
    }

    fn longest(&self, time: &dyn Fn(&dyn Configured) -> Nanos) -> Nanos {
        self.longest_limit(&|config| Some(time(config))).unwrap_or_default()
    }

    /// Returns `None` if any configuration has no limit.
    fn longest_limit(&self, limit: &dyn Fn(&dyn Configured) -> Option<Nanos>) -> Option<Nanos> {
        self.configs.iter().try_fold(Nanos::ZERO, |longest, config| Some(longest.max(limit(&**config)?)))
    }

    fn union<T: PartialEq>(&self, list: impl Fn(&dyn Configured) -> Vec<T>) -> Vec<T> {
        let mut all = Vec::new();
        for item in self.configs.iter().flat_map(|config| list(&**config)) {
            if !all.contains(&item) {
                all.push(item);
            }
        }
        all
    }
}

/// Returns what the checks learn about a configuration, without planted bugs. A bug must not switch a check off.
pub(crate) fn rules_of(config: &dyn Configured) -> Option<Value> {
    let mut described = config.configuration()?;
    described.as_object_mut().and_then(|keys| keys.remove("bugs"));
    Some(described)
}

/// Adds up the counts of each planted bug.
pub(crate) fn summed(counts: impl Iterator<Item = BugCount>) -> Vec<BugCount> {
    let mut sums: Vec<BugCount> = Vec::new();
    for count in counts {
        match sums.iter_mut().find(|sum| sum.bug == count.bug) {
            Some(sum) => sum.acted += count.acted,
            None => sums.push(count),
        }
    }
    sums
}

impl Configured for Mixed {
    fn protocol(&self) -> &'static ProtocolType {
        self.configs[0].protocol()
    }

    fn to_json(&self) -> serde_json::Result<Value> {
        self.configs[0].to_json()
    }

    fn blueprint(&self) -> Blueprint {
        self.mixed_blueprint(&self.configs[1..], self.variants.clone())
    }

    fn mixed_blueprint(&self, others: &[Box<dyn Configured>], variants: Arc<Variants>) -> Blueprint {
        self.configs[0].mixed_blueprint(others, variants)
    }

    fn common(&self) -> &dyn Any {
        self.configs[0].common()
    }

    fn weakens_checks(&self) -> bool {
        self.variants.described != self.configs[0].configuration()
    }

    fn bugs(&self) -> Vec<BugCount> {
        summed(self.configs.iter().flat_map(|config| config.bugs()))
    }

    fn check_config(&self, nodes: u32) -> Result<(), (&'static str, String)> {
        self.configs.iter().try_for_each(|config| config.check_config(nodes))
    }

    fn configuration(&self) -> Option<Value> {
        self.variants.described.clone()
    }

    fn mixed_configuration(&self) -> Option<Value> {
        self.configuration()
    }

    fn roles(&self, nodes: u32) -> Vec<NodeRole> {
        self.union(|config| config.roles(nodes))
    }

    fn needs(&self, nodes: u32) -> Vec<Need> {
        self.union(|config| config.needs(nodes))
    }

    fn disk_groups(&self, nodes: u32, salt: u64) -> Vec<Need> {
        self.union(|config| config.disk_groups(nodes, salt))
    }

    fn unused_options(&self) -> Vec<(&'static str, &'static str)> {
        let mut unused = self.configs[0].unused_options();
        unused.retain(|option| self.configs.iter().all(|config| config.unused_options().contains(option)));
        unused
    }

    fn deadlines(&self, nodes: u32) -> Vec<Deadline> {
        self.union(|config| config.deadlines(nodes))
    }

    fn not_guaranteed(&self) -> Vec<&'static str> {
        self.union(|config| config.not_guaranteed())
    }

    fn stronger_model(&self) -> Option<&'static str> {
        self.configs[0].stronger_model()
    }

    fn survives_crashes(&self) -> bool {
        self.configs.iter().all(|config| config.survives_crashes())
    }

    fn may_differ(&self) -> bool {
        self.configs.iter().any(|config| config.may_differ())
    }

    fn harness(&self, nodes: u32) -> Harness {
        let mut harness = self.configs[0].harness(nodes);
        harness.executables = self.union(|config| config.harness(nodes).executables);
        if self.protocol().kind_in(&harness).has_programs_per_node {
            harness.abilities.missing_programs = self.union(|config| config.harness(nodes).abilities.missing_programs);
        }
        harness
    }

    fn final_reads(&self, nodes: u32) -> Option<FinalReads> {
        self.configs.iter().filter_map(|config| config.final_reads(nodes)).max_by_key(|reads| reads.after)
    }

    fn base_timeout(&self) -> Nanos {
        self.longest(&|config| config.base_timeout())
    }

    fn liveness_bound(&self, nodes: u32, delays: &Delays) -> Nanos {
        self.longest(&|config| config.liveness_bound(nodes, delays))
    }

    fn recovery_bound(&self, nodes: u32, delays: &Delays) -> Nanos {
        self.longest(&|config| config.recovery_bound(nodes, delays))
    }

    fn steady_bound(&self, nodes: u32, delays: &Delays) -> Option<Nanos> {
        self.longest_limit(&|config| config.steady_bound(nodes, delays))
    }

    fn average_bound(&self, nodes: u32, delays: &Delays) -> Option<Nanos> {
        self.longest_limit(&|config| config.average_bound(nodes, delays))
    }

    fn heard_bound(&self, nodes: u32, delays: &Delays) -> Option<Nanos> {
        self.longest_limit(&|config| config.heard_bound(nodes, delays))
    }

    fn due_bound(&self, delays: &Delays) -> Option<Nanos> {
        self.longest_limit(&|config| config.due_bound(delays))
    }

    fn deaf_are_harmless(&self) -> bool {
        self.configs.iter().all(|config| config.deaf_are_harmless())
    }

    fn keeps_connected_leaders(&self) -> bool {
        self.configs.iter().all(|config| config.keeps_connected_leaders())
    }

    fn message_kinds(&self) -> Vec<&'static str> {
        self.configs[0].message_kinds()
    }

    fn batch(&self) -> u64 {
        self.configs.iter().map(|config| config.batch()).min().unwrap_or(1)
    }
}

/// Returns a configuration with a change, which is an object in JSON.
pub(crate) fn with_change(config: serde_json::Result<Value>, change: &str) -> Result<Value, String> {
    let mut config = config.map_err(|error| error.to_string())?;
    let change = serde_json::from_str(change).map_err(|error| error.to_string())?;
    config.as_object_mut().into_iter().for_each(|keys| merge(keys, &change));
    Ok(config)
}

/// Replaces the values of some keys. Objects keep the keys that the change does not have.
pub(crate) fn merge(keys: &mut Map<String, Value>, change: &Map<String, Value>) {
    for (key, value) in change {
        match (keys.get_mut(key), value) {
            (Some(Value::Object(inner)), Value::Object(change)) => merge(inner, change),
            _ => _ = keys.insert(key.clone(), value.clone()),
        }
    }
}
