//! Replaces the zones and roles in faults by their nodes.
//!
//! Zones are in the file. Roles depend on the protocol, so a fault with one is an error until the protocol is known.

use super::read;
use super::short_forms::{SHAPES, items};
use crate::Problem;
use serde_json::{Value, json};
use splitbrain_core::node::{NodeId, NodeRole};
use splitbrain_core::spec::names::meant;
use splitbrain_core::spec::story::some_of;
use splitbrain_engine::faults::declared::{Fault, Party};

/// Replaces all known names. Returns the other ones that are no targets.
pub(super) fn resolve(scenario: &mut Value, roles: &[NodeRole]) -> Vec<String> {
    let mut names = Names { known: [&zones(scenario), roles].concat(), unknown: Vec::new() };
    items(scenario.get_mut("faults")).for_each(|fault| names.replace_in_fault(fault));
    names.unknown
}

/// Reads a fault in which these roles can stand for nodes.
pub(super) fn read_fault(mut written: Value, roles: &[NodeRole]) -> Result<Fault, String> {
    let mut names = Names { known: roles.to_vec(), unknown: Vec::new() };
    names.replace_in_fault(&mut written);

    read(&written).map_err(|error| {
        let why = Problem::from_serde("", error.inner()).0.message;
        if names.unknown.is_empty() || roles.is_empty() {
            return why;
        }
        format!("{why}; this cluster also has {}", some_of(roles.iter().map(|role| format!("`{}`", role.name))))
    })
}

fn zones(scenario: &Value) -> Vec<NodeRole> {
    let zones = scenario["network"]["zones"].as_object().into_iter().flatten();
    zones.filter_map(|(name, members)| Some(NodeRole::of(name, read::<Vec<NodeId>>(members).ok()?))).collect()
}

struct Names {
    known: Vec<NodeRole>,
    unknown: Vec<String>,
}

impl Names {
    fn replace_in_fault(&mut self, fault: &mut Value) {
        for keys in fault.as_object_mut().into_iter().flat_map(|kinds| kinds.values_mut()) {
            keys.get_mut("target").into_iter().for_each(|target| self.replace(target));
            keys.get_mut("peer").into_iter().for_each(|peer| self.replace(peer));
            keys.get_mut("shape").into_iter().for_each(|shape| self.replace_in_shape(shape));
        }
    }

    fn replace_in_shape(&mut self, shape: &mut Value) {
        let [groups, links, around_target @ ..] = SHAPES;
        for group in items(shape.get_mut(groups)) {
            if group.as_str().is_some_and(|name| read::<Party>(&json!(name)).is_err() || name == "others") {
                *group = json!([group.take()]);
            }
            self.replace(group);
        }

        let routes = items(shape.get_mut(links)).filter_map(Value::as_object_mut);
        routes.flat_map(|route| route.values_mut()).for_each(|end| self.replace(end));

        for key in around_target {
            shape.get_mut(key).into_iter().for_each(|target| self.replace(target));
        }
    }

    /// Replaces a name, or each name in a list.
    fn replace(&mut self, written: &mut Value) {
        *written = match written.take() {
            Value::Array(names) => names.into_iter().flat_map(|name| self.meaning(name)).collect(),
            name => match <[Value; 1]>::try_from(self.meaning(name)) {
                Ok([only]) => only,
                Err(several) => Value::Array(several),
            },
        };
    }

    fn meaning(&mut self, written: Value) -> Vec<Value> {
        // A zone called `leader` must not change what older files mean.
        let Some(name) = written.as_str().filter(|_| read::<Party>(&written).is_err()) else { return vec![written] };

        let names: Vec<&str> = self.known.iter().map(|role| role.name.as_str()).collect();
        let meant = meant(name, &names).or_else(|| meant(&name.replace(['_', ' '], "-"), &names));
        match self.known.iter().find(|role| Some(role.name.as_str()) == meant) {
            Some(NodeRole { nodes: Some(nodes), .. }) => nodes.iter().map(|node| json!(node)).collect(),
            Some(NodeRole { follows, .. }) => vec![json!(if *follows { "follower" } else { "leader" })],
            None if name == "rest" => vec![json!("others")],
            None => {
                self.unknown.push(name.to_owned());
                vec![written]
            }
        }
    }
}
