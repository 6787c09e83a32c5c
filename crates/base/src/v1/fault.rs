//! Faults as an enum of 14 kinds, each with its own timing.

use super::convert::Released;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use splitbrain_core::node::{Chance, Nanos, Span};
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::outline::Outline;
use splitbrain_core::spec::pattern::Pattern;
use splitbrain_engine::config::LinkChange;
use splitbrain_engine::faults::declared::{
    self as inner, ClockChange, Inside, Kind, Length, RestartDisk, Shape, Target, Unsynced,
};
use std::borrow::Cow;

/// The key in [`Crash::config`] under which programs see a fault that has no variant. No setting has this name.
const LATER_KIND: &str = "\0machine";

/// Declares a struct for each kind, the enum, and its conversions.
macro_rules! fault_kinds {
    ($( $(#[doc = $about:literal])* $kind:ident $(($target:ident))? {
        $( $(#[doc = $doc:literal])* $(#[serde($($serde:tt)*)])* $field:ident: $type:ty, )*
    } )*) => {
        $(
            $(#[doc = $about])*
            #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
            #[serde(deny_unknown_fields)]
            pub struct $kind {
                /// The name by which expectations refer to the fault.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                pub name: Option<String>,
                /// Occurs once, at this time. With `every`, this is the time of the first occurrence. With
                /// `whenever`, earlier facts cause nothing.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                pub at: Option<Span>,
                /// Occurs repeatedly. The time until the next occurrence is drawn from this interval.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                pub every: Option<Span>,
                /// Occurs once, when this fact is emitted for the k-th time: `Elected x2`.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                pub when: Option<Pattern>,
                /// Occurs each time this fact is emitted. With `x3`, it occurs every third time.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                pub whenever: Option<Pattern>,
                /// The delay after the fact of `when` or `whenever`.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                pub after: Option<Span>,
                /// The share of seeds in which the fault exists, from 0 to 1. Default: all seeds.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                pub seeds: Option<Chance>,
                /// The probability of each occurrence. Default: 1.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                pub chance: Option<Chance>,
                $(
                    /// The affected node or nodes.
                    pub $target: Target,
                )?
                $( $(#[doc = $doc])* $(#[serde($($serde)*)])* pub $field: $type, )*
                /// The duration. Default: until the faults end.
                #[serde(default, rename = "for", skip_serializing_if = "Option::is_none")]
                pub length: Option<Length>,
            }
        )*

        /// A fault declared in a scenario. Kinds without a variant appear as a [`Crash`], so use [`Fault::kind`] to
        /// tell them apart. [`faults::Fault`](crate::faults::Fault) has all kinds, and converts with `into`.
        #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
        #[serde(from = "inner::Fault", into = "inner::Fault")]
        pub enum Fault {
            $( $(#[doc = $about])* $kind($kind), )*
        }

        impl Fault {
            /// Returns when the fault occurs and how long it lasts.
            pub fn timing(&self) -> Timing<'_> {
                match *self { $(
                    Fault::$kind($kind {
                        ref name, at, every, ref when, ref whenever, after, seeds, chance, length, ..
                    })
                )|* => Timing {
                    name: name.as_deref(), when: when.as_ref(), whenever: whenever.as_ref(),
                    at, every, after, seeds, chance, length,
                } }
            }

            /// Returns the variant of the same name, with the keys that it has room for.
            fn variant_of(inner::Fault { name, timing, target, kind, .. }: inner::Fault) -> Option<Fault> {
                let inner::Timing { at, every, when, whenever, after, seeds, chance, length, .. } = timing;
                match kind {
                    $( Kind::$kind(inner::$kind { $($field,)* .. }) => Some(Fault::$kind($kind {
                        name, at, every, when, whenever, after, seeds, chance, length, $($target: target?,)? $($field),*
                    })), )*
                    _ => None,
                }
            }

            /// Returns the inner kind of the same name on the same target, without a timing.
            fn same_kind(&self) -> inner::Fault {
                match self.clone() { $(
                    Fault::$kind(keys) => inner::$kind::default()$(.$field(keys.$field))*$(.on(keys.$target))?.into(),
                )* }
            }
        }
    };
}

fault_kinds! {
    /// A node crashes and restarts with nothing but the data on its disk.
    Crash (target) {
        /// Crashes inside a step instead of between two steps.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        inside: Option<Inside>,
        /// Crashes a second time, at this point after the restart.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        again: Option<Inside>,
        /// The fate of records that were not synced.
        #[serde(default, skip_serializing_if = "is_default")]
        unsynced: Unsynced,
        /// The disk with which the node restarts.
        #[serde(default, skip_serializing_if = "is_default")]
        disk: RestartDisk,
        /// The keys of `config` that have other values at this node from the restart on.
        #[serde(default, skip_serializing_if = "Map::is_empty")]
        config: Map<String, Value>,
    }
    /// A node freezes and resumes later without noticing (SIGSTOP, a long GC pause). Incoming events wait, and the
    /// node's clock continues to run.
    Pause (target) {}
    /// Each step of a node takes longer, and incoming events wait for the previous step.
    Slow (target) {
        /// The duration of a step.
        takes: Span,
    }
    /// Links are cut: messages in transit and new messages are lost.
    Partition {
        /// The links.
        shape: Shape,
    }
    /// Links hold their messages back and deliver all of them at once when the fault ends.
    Hold {
        /// The links that a partition of this shape would cut.
        shape: Shape,
    }
    /// Links temporarily get other properties, such as more loss, delay or duplication.
    Degrade {
        /// The links that a partition of this shape would cut. Default: all links.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        shape: Option<Shape>,
        /// The properties that change.
        network: LinkChange,
        /// The kinds of messages that the change affects, such as `Vote`, `g2:Vote` or `g2`. Default: all.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        messages: Vec<String>,
    }
    /// No sync of a node's disk completes while the fault lasts.
    DiskStall (target) {}
    /// Syncs of a node's disk take longer.
    DiskSlow (target) {
        /// The duration of a sync.
        sync: Span,
    }
    /// A node's disk has no room for new records. Records written earlier still reach the disk. New ones wait until
    /// there is room again.
    DiskFull (target) {}
    /// A node's disk reports syncs as complete without performing them. A crash loses the affected records, unless an
    /// honest sync has completed before it.
    DiskLie (target) {}
    /// A synced record on a node's disk becomes corrupted. The node finds it at its next start and stays down, unless
    /// its protocol can recover.
    DiskCorrupt (target) {}
    /// A node's clock is wrong, and its timers follow it.
    Clock (target) {
        /// The error of the clock.
        change: ClockChange,
    }
    /// A piece of data on a running node's disk changes silently. Only a checksum reveals it. The fault has an effect
    /// on protocols that store blocks, such as `file-system`.
    BitRot (target) {}
    /// The processes of a server die (SIGKILL), and start again when the fault ends. The machine keeps its page cache
    /// and resets its connections. Only the protocol `servers` supports this fault.
    Kill (target) {}
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

impl Released for Fault {
    type Inner = inner::Fault;

    fn from_inner(fault: inner::Fault) -> Fault {
        // A variant must lose nothing. It would lose a later key, and misread a crash that has our key as a setting.
        if let Some(variant) = Fault::variant_of(fault.clone())
            && variant.to_inner() == fault
        {
            return variant;
        }

        let whole = Map::from_iter([(LATER_KIND.to_owned(), serde_json::json!(fault))]);
        let mut crash = inner::Crash::new().config(whole).on(fault.target.unwrap_or_default());
        crash.name = fault.name;
        crash.timing = fault.timing;
        Fault::variant_of(crash).expect("a crash has a variant")
    }

    fn to_inner(&self) -> inner::Fault {
        let mut fault = self.same_kind();
        if let Fault::Crash(crash) = self
            && let Some(Ok(later)) = crash.config.get(LATER_KIND).map(inner::Fault::deserialize)
        {
            // A program may have changed the target, like the timing below.
            fault = later;
            fault.target = fault.target.and(Some(crash.target));
        }

        fault.name = self.timing().name.map(str::to_owned);
        self.timing().write_to(&mut fault.timing);
        fault
    }
}

impl From<inner::Fault> for Fault {
    fn from(fault: inner::Fault) -> Self {
        Fault::from_inner(fault)
    }
}

impl From<Fault> for inner::Fault {
    fn from(fault: Fault) -> Self {
        fault.to_inner()
    }
}

impl JsonSchema for Fault {
    fn schema_name() -> Cow<'static, str> {
        inner::Fault::schema_name()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        inner::Fault::json_schema(generator)
    }
}

impl Fault {
    /// All kinds of faults: the keyword, the description and the keys that only this kind has.
    pub const KINDS: &'static [(&'static str, &'static str, &'static [&'static str])] = &{
        let mut all: [(&str, &str, &[&str]); inner::KINDS.len()] = [("", "", &[]); _];
        let mut index = 0;
        while index < all.len() {
            let kind = inner::KINDS[index];
            all[index] = (kind.word, kind.about, kind.keys);
            index += 1;
        }
        all
    };

    /// Returns the keyword of the kind in a scenario, such as `disk-stall`.
    pub fn kind(&self) -> &'static str {
        self.to_inner().kind.word()
    }

    /// Returns the same fault without a name, so that it occurs exactly once, at this time.
    #[must_use]
    pub fn once(self, at: Nanos, length: Option<Length>) -> Fault {
        Released::from_inner(self.to_inner().once(at, length))
    }

    /// Summarizes the fault for reports: `crash leader`, `partition majority-minority`.
    pub fn headline(&self) -> String {
        self.to_inner().headline()
    }

    /// Returns all targets with their keys, including those in lists of groups and links.
    pub fn targets(&self) -> Vec<(Target, &'static str)> {
        self.to_inner().targets()
    }

    /// Returns the target and the key that defines it. Returns `None` if the fault affects links and its shape has no
    /// target.
    pub fn target(&self) -> Option<(Target, &'static str)> {
        self.to_inner().target.map(|target| (target, "target")).or_else(|| self.shape()?.target())
    }

    /// Returns whether the fault affects syncs or records. The engine then runs syncs one by one, and keeps records.
    pub fn is_on_disks(&self) -> bool {
        self.to_inner().kind.is_on_disks()
    }

    /// Returns the affected links, if the fault affects links.
    pub fn shape(&self) -> Option<&Shape> {
        match self {
            Fault::Partition(Partition { shape, .. }) | Fault::Hold(Hold { shape, .. }) => Some(shape),
            Fault::Degrade(fault) => fault.shape.as_ref(),
            _ => None,
        }
    }

    /// Checks the fault for a cluster of `nodes` nodes with the family `F`. `run_for` is the time at which the faults
    /// end.
    ///
    /// # Errors
    /// Returns the invalid key within the fault, and a sentence with the value found and the values allowed.
    pub fn check<F: FamilySpec>(&self, nodes: u32, run_for: Nanos) -> Result<(), (String, String)> {
        self.to_inner().check_in(Outline::of::<F>(), nodes, run_for)
    }
}

/// The timing that every fault has. It has one of `at`, `every`, `when` and `whenever`, or `at` with one
/// of the two that repeat.
#[derive(Clone, Copy, Debug)]
pub struct Timing<'a> {
    /// The name by which expectations refer to the fault.
    pub name: Option<&'a str>,
    /// Occurs once, at this time.
    pub at: Option<Span>,
    /// Occurs repeatedly. The time until the next occurrence is drawn from this interval.
    pub every: Option<Span>,
    /// Occurs once, when this fact is emitted for the k-th time.
    pub when: Option<&'a Pattern>,
    /// Occurs every k-th time that this fact is emitted.
    pub whenever: Option<&'a Pattern>,
    /// The delay after the fact.
    pub after: Option<Span>,
    /// The share of seeds in which the fault exists. `None` means all.
    pub seeds: Option<Chance>,
    /// The probability of each occurrence. `None` means 1.
    pub chance: Option<Chance>,
    /// The duration. `None` means until the faults end.
    pub length: Option<Length>,
}

impl<'a> Timing<'a> {
    /// Returns the fact that triggers the fault, and whether it does so repeatedly.
    pub fn reacts_to(&self) -> Option<(&'a Pattern, bool)> {
        self.when.map(|pattern| (pattern, false)).or(self.whenever.map(|pattern| (pattern, true)))
    }

    /// Returns whether a random draw can prevent every occurrence in a run whose faults last `run_for`.
    pub fn may_be_missing(&self, run_for: Nanos) -> bool {
        let mut timing = inner::Timing::default();
        self.write_to(&mut timing);
        timing.may_be_missing(run_for)
    }

    fn write_to(&self, timing: &mut inner::Timing) {
        timing.at = self.at;
        timing.every = self.every;
        timing.when = self.when.cloned();
        timing.whenever = self.whenever.cloned();
        timing.after = self.after;
        timing.seeds = self.seeds;
        timing.chance = self.chance;
        timing.length = self.length;
    }
}
