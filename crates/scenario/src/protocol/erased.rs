//! A protocol as plain data and a trait object, so that loading and judging scenarios is compiled only once.

use crate::protocol::node_kind::NodeKind;
use crate::text::reader::{ReadError, read};
use serde_json::{Map, Value};
use splitbrain_core::node::{
    BugCount, Deadline, Delays, FinalReads, Harness, MemberKeys, Nanos, Need, NodeRole, PlantedBug, Protocol,
};
use splitbrain_core::spec::family::{FamilySpec, Invariant};
use splitbrain_core::spec::measure::MeasureInfo;
use splitbrain_core::spec::outline::Outline;
use splitbrain_engine::erased::{AnyOp, Blueprint, Derive, Variants};
use std::any::Any;
use std::panic::{AssertUnwindSafe, RefUnwindSafe};
use std::sync::Arc;

/// The items of [`Protocol`] and of its family that need no configuration.
#[derive(Clone)]
pub struct ProtocolType {
    /// The description of the family.
    pub family: &'static Outline,
    pub(crate) bugs: &'static [PlantedBug],
    pub(crate) append: Option<&'static str>,
    pub(crate) uses_salt: bool,
    pub(crate) members: Option<MemberKeys>,
    pub(crate) complete_config: fn(&mut Map<String, Value>, u32),
    pub(crate) derive_config: Derive,
    /// See [`Protocol::IS_EXTERNAL`]. Decisions come from [`ProtocolType::kind`].
    pub is_external: bool,
    pub(crate) safe_only_in_time: bool,
    /// See [`Protocol::NODE_OPTIONS`].
    pub node_options: Option<&'static [&'static str]>,
    pub(crate) applies: fn(&str, Option<&Value>, bool) -> bool,
    pub(crate) exported_model: fn(Option<&Value>) -> Option<&'static str>,
    pub(crate) parse_op: fn(&str) -> Result<AnyOp, String>,
    /// Parses the operation of the fault `request`, and checks that a guest can perform it.
    pub(crate) parse_request: fn(&str) -> Result<AnyOp, String>,
    /// Returns the number of earlier writes that a valid operation claims to have seen.
    pub(crate) writes_seen: fn(&str) -> u64,
    parse_config: fn(&Value) -> Result<Box<dyn Configured>, ReadError>,
    /// Adds to a configuration what its JSON cannot say.
    define: Option<Arc<Define>>,
    /// Returns the counts of the planted bugs in the configuration that a run has used.
    pub(crate) bugs_after_run: fn(&dyn Any) -> Vec<BugCount>,
    history_check: fn(usize) -> Option<(&'static Invariant, bool)>,
    measure: fn(usize) -> Option<MeasureInfo>,
}

type Define = dyn Fn(&mut dyn Any) + Send + Sync + RefUnwindSafe;

impl ProtocolType {
    /// Describes the protocol `N`, whose configurations `define` completes after they are read.
    pub fn defined_by<N: Protocol<Family: FamilySpec>>(
        define: impl Fn(&mut N::Config) + Send + Sync + 'static,
    ) -> Self {
        let define = AssertUnwindSafe(define);
        let define = move |config: &mut dyn Any| {
            (*define)(&mut config.downcast_mut::<ConfigOf<N>>().expect("the configuration of this protocol").0);
        };
        ProtocolType { define: Some(Arc::new(define)), ..Self::of::<N>().clone() }
    }

    pub(crate) fn read_config(&self, written: &Value) -> Result<Box<dyn Configured>, ReadError> {
        let mut config = (self.parse_config)(written)?;
        if let Some(define) = &self.define {
            define(&mut *config);
        }
        Ok(config)
    }

    /// Returns the kind of its nodes in this harness.
    pub(crate) fn kind_in(&self, harness: &Harness) -> NodeKind {
        NodeKind::of(self.is_external, harness)
    }

    /// Returns the kind of its nodes, as far as it is known without a configuration.
    pub fn kind(&self) -> NodeKind {
        NodeKind::without_config(self.is_external)
    }

    /// Describes the protocol `N`.
    pub const fn of<N: Protocol<Family: FamilySpec>>() -> &'static Self {
        const {
            &ProtocolType {
                family: Outline::of::<N::Family>(),
                bugs: N::BUGS,
                append: N::APPEND,
                uses_salt: N::USES_SALT,
                members: N::MEMBERS,
                complete_config: N::complete_config,
                derive_config: |config, change, nodes| {
                    let config: &N::Config = config.downcast_ref().expect("the configuration of this protocol");
                    let changed = crate::protocol::mixed_cluster::with_change(serde_json::to_value(config), change)?;
                    let config: N::Config = read(&changed).map_err(|error| error.to_string())?;
                    N::check_config(&config, nodes).map_err(|(_, why)| why)?;
                    Ok(Box::new(config))
                },
                is_external: N::IS_EXTERNAL,
                safe_only_in_time: N::SAFE_ONLY_IN_TIME,
                node_options: N::NODE_OPTIONS,
                applies: N::Family::applies,
                exported_model: N::Family::exported_model,
                parse_op: |text| N::Family::parse_op(text).map(AnyOp::of::<N::Family>),
                parse_request: |text| {
                    let op = N::Family::parse_op(text)?;
                    N::Family::check_request(&op).map(|()| AnyOp::of::<N::Family>(op))
                },
                writes_seen: |text| N::Family::parse_op(text).map_or(0, |op| N::Family::writes_seen(&op)),
                parse_config: |value| Ok(Box::new(ConfigOf::<N>(read(value)?))),
                define: None,
                bugs_after_run: |config| N::bugs(config.downcast_ref().expect("the configuration of this protocol")),
                history_check: |place| {
                    N::Family::HISTORY_CHECKS.get(place).map(|check| (&check.invariant, check.guaranteed))
                },
                measure: |place| N::Family::MEASURES.get(place).map(|measure| measure.info),
            }
        }
    }

    /// Iterates over the checks of the history, each with whether the family guarantees it.
    pub fn history_checks(&self) -> impl Iterator<Item = (&'static Invariant, bool)> {
        (0..).map_while(self.history_check)
    }

    /// Returns the measures that the family offers to charts.
    pub fn measures(&self) -> Vec<MeasureInfo> {
        (0..).map_while(self.measure).collect()
    }
}

/// A protocol with its configuration.
pub(crate) trait Configured: Any + Send + Sync {
    fn protocol(&self) -> &'static ProtocolType;
    fn to_json(&self) -> serde_json::Result<Value>;
    /// Prepares one run. The configuration counts how often planted bugs act, so each run gets its own copy.
    fn blueprint(&self) -> Blueprint;
    /// Prepares one run of nodes that have this configuration or one of the `others`.
    fn mixed_blueprint(&self, others: &[Box<dyn Configured>], variants: Arc<Variants>) -> Blueprint;
    /// Returns the [`ConfigOf`] with the scenario's `config`.
    fn common(&self) -> &dyn Any;
    /// Returns whether checks are off, because they need the same settings at all nodes.
    fn weakens_checks(&self) -> bool {
        false
    }

    // The functions of `Protocol` and `Node`, under the same names.
    fn bugs(&self) -> Vec<BugCount>;
    fn check_config(&self, nodes: u32) -> Result<(), (&'static str, String)>;
    fn configuration(&self) -> Option<Value>;
    fn mixed_configuration(&self) -> Option<Value>;
    fn needs(&self, nodes: u32) -> Vec<Need>;
    fn roles(&self, nodes: u32) -> Vec<NodeRole>;
    fn disk_groups(&self, nodes: u32, salt: u64) -> Vec<Need>;
    fn unused_options(&self) -> Vec<(&'static str, &'static str)>;
    fn deadlines(&self, nodes: u32) -> Vec<Deadline>;
    fn not_guaranteed(&self) -> Vec<&'static str>;
    fn stronger_model(&self) -> Option<&'static str>;
    fn survives_crashes(&self) -> bool;
    fn may_differ(&self) -> bool;
    fn harness(&self, nodes: u32) -> Harness;
    fn final_reads(&self, nodes: u32) -> Option<FinalReads>;
    fn base_timeout(&self) -> Nanos;
    fn liveness_bound(&self, nodes: u32, delays: &Delays) -> Nanos;
    fn recovery_bound(&self, nodes: u32, delays: &Delays) -> Nanos;
    fn steady_bound(&self, nodes: u32, delays: &Delays) -> Option<Nanos>;
    fn average_bound(&self, nodes: u32, delays: &Delays) -> Option<Nanos>;
    fn heard_bound(&self, nodes: u32, delays: &Delays) -> Option<Nanos>;
    fn due_bound(&self, delays: &Delays) -> Option<Nanos>;
    fn deaf_are_harmless(&self) -> bool;
    fn keeps_connected_leaders(&self) -> bool;
    fn batch(&self) -> u64;
    fn message_kinds(&self) -> Vec<&'static str>;
}

pub(crate) struct ConfigOf<N: Protocol>(pub N::Config);

impl<N: Protocol<Family: FamilySpec>> Configured for ConfigOf<N> {
    fn protocol(&self) -> &'static ProtocolType {
        ProtocolType::of::<N>()
    }

    fn to_json(&self) -> serde_json::Result<Value> {
        serde_json::to_value(&self.0)
    }

    fn blueprint(&self) -> Blueprint {
        Blueprint::of_protocol::<N>(vec![self.0.clone()], None)
    }

    fn mixed_blueprint(&self, others: &[Box<dyn Configured>], variants: Arc<Variants>) -> Blueprint {
        let mut configs = vec![self.0.clone()];
        for other in others {
            configs.push(other.common().downcast_ref::<Self>().expect("a configuration of this protocol").0.clone());
        }
        Blueprint::of_protocol::<N>(configs, Some(variants))
    }

    fn common(&self) -> &dyn Any {
        self
    }

    fn mixed_configuration(&self) -> Option<Value> {
        N::mixed_configuration(&self.0)
    }

    fn bugs(&self) -> Vec<BugCount> {
        N::bugs(&self.0)
    }

    fn check_config(&self, nodes: u32) -> Result<(), (&'static str, String)> {
        N::check_config(&self.0, nodes)
    }

    fn configuration(&self) -> Option<Value> {
        N::configuration(&self.0)
    }

    fn roles(&self, nodes: u32) -> Vec<NodeRole> {
        N::named_nodes(&self.0, nodes)
    }

    fn needs(&self, nodes: u32) -> Vec<Need> {
        N::needs(&self.0, nodes)
    }

    fn disk_groups(&self, nodes: u32, salt: u64) -> Vec<Need> {
        N::salted_disk_groups(&self.0, nodes, salt)
    }

    fn unused_options(&self) -> Vec<(&'static str, &'static str)> {
        N::unused_options(&self.0)
    }

    fn deadlines(&self, nodes: u32) -> Vec<Deadline> {
        N::deadlines(&self.0, nodes)
    }

    fn not_guaranteed(&self) -> Vec<&'static str> {
        N::not_guaranteed(&self.0)
    }

    fn stronger_model(&self) -> Option<&'static str> {
        N::stronger_model(&self.0)
    }

    fn survives_crashes(&self) -> bool {
        N::survives_crashes(&self.0)
    }

    fn may_differ(&self) -> bool {
        N::may_differ(&self.0)
    }

    fn harness(&self, nodes: u32) -> Harness {
        let mut harness = N::harness(&self.0, nodes);
        let is_set = |key: &&str| self.to_json().is_ok_and(|config| !config[*key].is_null());
        harness.administrator = harness.administrator.or_else(|| N::MEMBERS?.administrator.filter(is_set));
        harness
    }

    fn final_reads(&self, nodes: u32) -> Option<FinalReads> {
        N::final_reads(&self.0, nodes)
    }

    fn base_timeout(&self) -> Nanos {
        N::base_timeout(&self.0)
    }

    fn liveness_bound(&self, nodes: u32, delays: &Delays) -> Nanos {
        N::liveness_bound(&self.0, nodes, delays)
    }

    fn recovery_bound(&self, nodes: u32, delays: &Delays) -> Nanos {
        N::recovery_bound(&self.0, nodes, delays)
    }

    fn steady_bound(&self, nodes: u32, delays: &Delays) -> Option<Nanos> {
        N::steady_bound(&self.0, nodes, delays)
    }

    fn average_bound(&self, nodes: u32, delays: &Delays) -> Option<Nanos> {
        N::average_bound(&self.0, nodes, delays)
    }

    fn heard_bound(&self, nodes: u32, delays: &Delays) -> Option<Nanos> {
        N::heard_bound(&self.0, nodes, delays)
    }

    fn due_bound(&self, delays: &Delays) -> Option<Nanos> {
        N::due_bound(&self.0, delays)
    }

    fn deaf_are_harmless(&self) -> bool {
        N::deaf_are_harmless(&self.0)
    }

    fn keeps_connected_leaders(&self) -> bool {
        N::keeps_connected_leaders(&self.0)
    }

    fn message_kinds(&self) -> Vec<&'static str> {
        N::message_kinds(&self.0)
    }

    fn batch(&self) -> u64 {
        N::batch(&self.0)
    }
}
