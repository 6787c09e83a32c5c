//! Makes a cluster a protocol, which has scenarios and every command.

use crate::evidence::Reader;
use crate::host::{Config, Host, Written};
use crate::properties::Seen;
use crate::setup::Setup;
use crate::{Actor, Cluster};
use serde_json::json;
use splitbrain_core::compact::interned::intern;
use splitbrain_core::design::{Assumptions, Design, Watch};
use splitbrain_registry::{Entry, defined_entry};
use splitbrain_scenario::apply_override;
use std::sync::Arc;

/// A mistake in a scenario: the key of `config`, and a sentence.
pub type Mistake = (&'static str, String);

/// Creates the entry of a protocol whose cluster depends on the `config` of the scenario.
pub fn entry_of<A: Actor>(
    name: &'static str,
    cluster_for: impl Fn(&Written) -> Result<Cluster<A>, Mistake> + Send + Sync + 'static,
) -> Entry {
    defined_entry::<Host<A>>(name, move |config| match cluster_for(&config.written) {
        Ok(cluster) => cluster.define(config),
        Err(mistake) => config.mistake = Some(mistake),
    })
}

/// Creates the entry of a cluster of actors. With it, `main` gives the actor every command, and scenarios can name it.
/// Its properties are checks.
///
/// The name alone stands for a scenario with the options of the cluster. Searches leave out the faults that it rules
/// out. `explore` takes its constraint from the cluster, and its other bounds from the command line.
///
/// # Panics
/// Panics if an option of the cluster is invalid.
#[track_caller]
pub fn actor_entry<A: Actor>(name: &'static str, cluster: Cluster<A>) -> Entry {
    let usual = cluster.usual_scenario(name).unwrap_or_else(|why| panic!("`{name}` cannot be registered: {why}"));
    let nodes = cluster.setup.nodes;
    let operations = cluster.setup.shape.operations();

    let mut entry = entry_of(name, move |written| match written {
        Written { script: Some(_), .. } => Err(("script", format!("`{name}` is written in Rust"))),
        Written { settings, .. } => match settings.keys().next() {
            Some(key) => Err((intern(key), format!("`{name}` has no settings"))),
            None => Ok(cluster.clone()),
        },
    });
    entry.sizes = vec![nodes].leak();
    entry.family.operations = operations;
    entry.usual_scenario = Some(Arc::new(usual));
    entry
}

impl<A: Actor> Cluster<A> {
    /// Checks the options, and returns the scenario that they describe.
    pub fn usual_scenario(&self, protocol: &str) -> Result<serde_json::Value, String> {
        let setup = &self.setup;
        setup.check()?;

        let about = format!("A cluster runs {protocol} with its default settings");
        let mut scenario = json!({ "about": about, "protocol": protocol, "nodes": setup.nodes });
        if setup.shape.base_timeout > crate::shape::Shape::default().base_timeout {
            scenario["run"] = json!({ "for": setup.shape.base_timeout * 100 });
        }
        for change in setup.plan.iter().map(|plan| format!("plan={plan}")).chain(setup.overrides.clone()) {
            apply_override(&mut scenario, &change).map_err(|problem| problem.to_string())?;
        }
        Ok(scenario)
    }

    fn define(&self, config: &mut Config<A>) {
        config.rules = Arc::new(self.rules(&|_| true, &Seen::new(self.setup.properties.len())));
        config.design = Some(self.design());
    }

    pub(crate) fn design(&self) -> Design {
        let Setup { properties, assumes, shape, facts, messages, written_settings, watch, .. } = &self.setup;
        Design {
            properties: properties.clone(),
            assumes: Assumptions { no_crashes: !shape.has_crashes, ..*assumes },
            has_store: shape.has_store,
            has_constraint: self.constraint.is_some(),
            // These depend on the number of nodes.
            failure_limits: Vec::new(),
            facts: facts.clone(),
            messages: messages.clone(),
            settings: written_settings.clone(),
            watch: watch.clone(),
        }
    }
}

/// What only an interpreter knows about its actor.
impl<A: Actor> Cluster<A> {
    /// Sets the faults that the nodes rule out.
    pub fn assuming(mut self, assumes: Assumptions) -> Self {
        self.setup.assumes = assumes;
        self
    }

    /// Lets searches crash only so many nodes in a run, of all or of those with a role.
    pub fn failures(mut self, role: Option<&'static str>, most: u32) -> Self {
        self.setup.shape.failures.push((role, most));
        self
    }

    /// Sets the names that a scenario can use: the kinds of messages, and the settings as an object in JSON.
    pub fn naming(mut self, messages: Vec<&'static str>, settings: Arc<str>) -> Self {
        (self.setup.messages, self.setup.written_settings) = (messages, settings);
        self
    }

    /// Sets the patterns of the facts at which searches aim, and whether a node can lead.
    pub fn aiming_at(mut self, facts: Arc<[String]>, has_leaders: bool) -> Self {
        (self.setup.facts, self.setup.shape.has_leaders) = (facts, has_leaders);
        self
    }

    /// Sets whether the properties can look at the requests so far.
    pub fn keeping_history(mut self, is_kept: bool) -> Self {
        self.setup.shape.keeps_history = is_kept;
        self
    }

    /// Sets what observes the fields that a script reads and writes.
    pub fn watched_by(mut self, watch: Watch, reader: Reader<A>) -> Self {
        (self.setup.watch, self.reader) = (Some(watch), Some(reader));
        self
    }
}
