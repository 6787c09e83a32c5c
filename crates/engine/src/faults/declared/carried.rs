//! The kinds of faults that have no variant in [`Fault`].
//!
//! [`Fault`] is released and cannot get new variants. A [`Crash`] therefore carries each of these faults in its
//! `config`, so that timing, targets and shrinking work as for all others. Only this file knows how.

use super::kinds::{Action, Damage, Failpoint, Heal, Written};
use super::{CarriedFault, Crash, Fault, Target};
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::Deserialize;
use serde_json::{Map, Value};
use splitbrain_core::interned::intern;
use splitbrain_core::node::Nanos;
use splitbrain_core::node::order::Order;
use std::borrow::Cow;

/// No setting of a protocol has this name.
const KEY: &str = "\0machine";

#[doc(hidden)]
impl Fault {
    pub fn carried(&self) -> Option<CarriedFault> {
        let Fault::Crash(carrier) = self else { return None };
        CarriedFault::deserialize(carrier.config.get(KEY)?).ok()
    }

    pub fn as_failpoint(&self) -> Option<Failpoint> {
        if let CarriedFault::Failpoint(failpoint) = self.carried()? { Some(failpoint) } else { None }
    }

    /// Returns the keys of `config` to which the fault gives other values.
    pub fn change_of_config(&self) -> Map<String, Value> {
        match self.carried() {
            Some(CarriedFault::Plant(plant)) => Map::from_iter([("bugs".to_owned(), plant.bugs.into())]),
            _ => self.as_crash().map(|crash| crash.config.clone()).unwrap_or_default(),
        }
    }

    /// Returns the fault if it is a true crash.
    pub fn as_crash(&self) -> Option<&Crash> {
        if let (None, Fault::Crash(crash)) = (self.carried(), self) { Some(crash) } else { None }
    }
}

impl CarriedFault {
    pub fn needs_servers(&self) -> bool {
        matches!(self, Self::Stop(_) | Self::Action(_) | Self::Damage(_) | Self::Failpoint(_))
    }

    /// Returns whether it ends other faults.
    pub(crate) fn repairs(&self) -> bool {
        matches!(self, Self::Restart(_) | Self::Resume(_) | Self::Heal(_))
    }

    pub(crate) fn stored_in(&self, mut carrier: Crash) -> Fault {
        if let (CarriedFault::Failpoint(_), Crash { at: None, every: None, when: None, whenever: None, .. }) =
            (self, &carrier)
        {
            carrier.at = Some(Nanos::ZERO.into());
        }
        carrier.config.insert(KEY.to_owned(), serde_json::json!(self));
        Fault::Crash(carrier)
    }

    pub(super) fn headline(&self, target: Target) -> String {
        match self {
            CarriedFault::Failpoint(failpoint) => failpoint.headline(target),
            CarriedFault::Stop(_) => format!("stop {target}"),
            CarriedFault::Action(Action { run, .. }) => format!("action {run} on {target}"),
            CarriedFault::Damage(Damage { files, how, .. }) => format!("damage {target}: {} {files}", how.word()),
            CarriedFault::Restart(_) => format!("restart {target}"),
            CarriedFault::Resume(_) => format!("resume {target}"),
            CarriedFault::Heal(Heal { peer: None, .. }) => format!("heal {target}"),
            CarriedFault::Heal(Heal { peer: Some(peer), .. }) => format!("heal {target} {peer}"),
            CarriedFault::Request(request) => format!("request {target} {}", request.op),
            CarriedFault::Plant(plant) if plant.bugs.is_empty() => format!("plant no bugs on {target}"),
            CarriedFault::Plant(plant) => format!("plant {} on {target}", plant.bugs.join(", ")),
        }
    }

    /// Returns what an occurrence with this random number asks of a machine.
    pub(crate) fn order(&self, draw: u64) -> Order {
        match self {
            CarriedFault::Stop(_) => Order::Stop,
            CarriedFault::Action(Action { run, .. }) => Order::Act(intern(run)),
            CarriedFault::Damage(Damage { files, how, choice, .. }) => {
                Order::Damage { files: intern(files), how: *how, draw: choice.unwrap_or(draw as u32) }
            }
            _ => unreachable!("the engine carries it out without the node"),
        }
    }
}

impl JsonSchema for Fault {
    fn schema_name() -> Cow<'static, str> {
        Written::schema_name()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        Written::json_schema(generator)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_fault_of_a_machine_is_written_as_it_was_read() {
        let written = json!({ "action": { "name": "tidy", "every": "1s", "target": "leader", "run": "compact" } });
        let fault = Fault::deserialize(&written).unwrap();
        assert_eq!((json!(fault), fault.kind(), fault.as_crash()), (written, "action", None));

        let once = json!({ "action": { "at": "2s", "target": "leader", "run": "compact" } });
        assert_eq!(json!(fault.once(Nanos::from_secs(2), None)), once);
    }
}
