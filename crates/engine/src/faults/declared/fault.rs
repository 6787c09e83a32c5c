//! A declared fault: what all kinds have in common.

use super::kinds::{KINDS, Written};
use super::{Crash, Degrade, Hold, Kind, Length, Partition, Party, Shape, Target, Timing};
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::{Deserialize, Serialize, Serializer, ser::Error};
use serde_json::{Map, Value, json};
use splitbrain_core::node::{Nanos, NodeId, Span};
use splitbrain_core::spec::pattern::Pattern;
use std::borrow::Cow;

/// A fault declared in a scenario.
///
/// Make a fault of nodes with the method `on` of its kind, such as [`Crash::on`], and one of links with `Fault::from`.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(from = "Written")]
#[non_exhaustive]
pub struct Fault {
    /// The name by which expectations refer to the fault.
    pub name: Option<String>,
    /// When it occurs, and for how long.
    pub timing: Timing,
    /// The affected nodes. It is `None` exactly for a fault of links, whose kind has a [`Shape`] instead.
    pub target: Option<Target>,
    /// What happens.
    pub kind: Kind,
}

/// The description of a kind of fault.
#[derive(Clone, Copy, Debug)]
pub struct KindInfo {
    /// Its keyword in a scenario.
    pub word: &'static str,
    /// What it does.
    pub about: &'static str,
    /// Its keys, apart from the name and the timing.
    pub keys: &'static [&'static str],
}

impl Fault {
    pub(super) fn new(target: Option<Target>, kind: Kind) -> Self {
        Fault { name: None, timing: Timing::default(), target, kind }
    }

    /// Returns whether the fault destroys synced data on nodes that it names: as a list, as a zone or with `all`.
    pub fn damages_named_disks(&self) -> bool {
        let damages = match &self.kind {
            Kind::Crash(crash) => crash.disk == super::RestartDisk::Empty,
            kind => matches!(kind, Kind::DiskLie(_) | Kind::DiskCorrupt(_) | Kind::BitRot(_) | Kind::Damage(_)),
        };
        damages && matches!(self.target, Some(Target::Node(_) | Target::Nodes(_) | Target::All))
    }

    /// Sets [`Timing::at`].
    pub fn at(mut self, time: impl Into<Span>) -> Self {
        self.timing.at = Some(time.into());
        self
    }

    /// Sets [`Timing::every`].
    pub fn every(mut self, interval: impl Into<Span>) -> Self {
        self.timing.every = Some(interval.into());
        self
    }

    /// Sets [`Timing::when`].
    pub fn when(mut self, fact: Pattern) -> Self {
        self.timing.when = Some(fact);
        self
    }

    /// Sets [`Timing::length`], the key `for`.
    pub fn lasting(mut self, length: impl Into<Span>) -> Self {
        self.timing.length = Some(Length::For(length.into()));
        self
    }

    /// Returns the same fault without a name, so that it occurs exactly once, at this time.
    pub fn once(self, at: Nanos, length: Option<Length>) -> Self {
        Fault { name: None, timing: Timing { length, ..Timing::default() }, ..self }.at(at)
    }

    /// Arms a failpoint at the start, unless it has a trigger. It waits for its call anyway.
    pub(super) fn with_default_trigger(self) -> Self {
        let has_trigger = self.timing.at.or(self.timing.every).is_some() || self.timing.reacts_to().is_some();
        if matches!(self.kind, Kind::Failpoint(_)) && !has_trigger { self.at(Nanos::ZERO) } else { self }
    }

    /// Summarizes the fault without its times: `crash leader`, `partition majority-minority`.
    pub fn headline(&self) -> String {
        let subject = match (self.target, self.shape()) {
            (Some(target), _) => target.to_string(),
            (None, Some(shape)) => shape.to_string(),
            (None, None) => "all links".to_owned(),
        };
        match &self.name {
            Some(name) => format!("{name}: {}", self.kind.headline(&subject)),
            None => self.kind.headline(&subject),
        }
    }

    /// Returns the affected links, unless these are all or none.
    pub fn shape(&self) -> Option<&Shape> {
        match &self.kind {
            Kind::Partition(Partition { shape }) | Kind::Hold(Hold { shape }) => Some(shape),
            Kind::Degrade(degrade) => degrade.shape.as_ref(),
            _ => None,
        }
    }

    /// Returns all targets with their keys, including those in the shape.
    pub fn targets(&self) -> Vec<(Target, &'static str)> {
        let mut targets = Vec::from_iter(self.target.map(|target| (target, "target")));
        if let Some(shape) = self.shape() {
            targets.extend(shape.target());
            for (party, key) in shape.parties() {
                if let Party::Nodes(target) = party {
                    targets.push((target, key));
                }
            }
        }
        if let Kind::Heal(heal) = &self.kind {
            targets.extend(heal.other_end().map(|peers| (peers, "peer")));
        }
        targets
    }

    /// Returns the keys of `config` to which the fault gives other values. `administrator` is that of the harness.
    pub fn change_of_config(&self, administrator: Option<&str>) -> Map<String, Value> {
        match &self.kind {
            Kind::Members(_) if let Some(key) = administrator => {
                wish(key, self.target.as_ref().map_or(&[], Target::named))
            }
            Kind::Crash(Crash { config, .. }) => config.clone(),
            Kind::Plant(plant) => Map::from_iter([("bugs".to_owned(), plant.bugs.clone().into())]),
            _ => Map::new(),
        }
    }
}

/// Returns the change of `config` with which an administrator wants these members.
pub(crate) fn wish(administrator: &str, members: &[NodeId]) -> Map<String, Value> {
    Map::from_iter([(administrator.to_owned(), json!({ "sets": [members] }))])
}

impl From<Partition> for Fault {
    fn from(partition: Partition) -> Self {
        Fault::new(None, Kind::Partition(partition))
    }
}

impl From<super::Walk> for Fault {
    fn from(walk: super::Walk) -> Self {
        Fault::new(None, Kind::Walk(walk))
    }
}

impl From<Hold> for Fault {
    fn from(hold: Hold) -> Self {
        Fault::new(None, Kind::Hold(hold))
    }
}

impl From<Degrade> for Fault {
    fn from(degrade: Degrade) -> Self {
        Fault::new(None, Kind::Degrade(degrade))
    }
}

impl Serialize for Fault {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        // A user can change the target and the kind separately.
        let word = self.kind.word();
        let takes_target = KINDS.iter().any(|kind| kind.word == word && kind.keys.contains(&"target"));
        match self.target {
            None if takes_target => Err(S::Error::custom(format!("`{word}` needs a target"))),
            Some(_) if !takes_target => Err(S::Error::custom(format!("`{word}` takes a shape instead of a target"))),
            _ => Written::from(self.clone()).serialize(serializer),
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
