//! The `expect` section of a scenario.

use schemars::JsonSchema;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::{Value, json};
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::pattern::Pattern;
use splitbrain_engine::observe::liveness::LIVENESS;
use std::cmp::Ordering;
use std::collections::BTreeMap;

/// The expected result of a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default, rename_all = "kebab-case")]
#[schemars(extend("patternProperties" = {
    ".-at-(least|most)$": {
        "description": "A limit on a metric, such as `availability-at-least` or `latency-p99-at-most`.",
        "type": ["string", "number", "null"],
    },
}))]
pub struct Expect {
    /// The checks that count: names, or `all`.
    pub holds: Vec<String>,
    /// Checks that do not count.
    pub except: Vec<String>,
    /// The name of the check that must fail first, or of a limit in this section that the run must break.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub violates: Option<String>,
    /// The run must stall for a reason that contains this text.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stalls: Option<String>,
    /// No operation may start and complete while the named fault is active.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub blocks: Option<Blocks>,
    /// Facts that must occur. Without them the run is vacuous, that is, it proves nothing.
    pub reaches: Vec<Pattern>,
    /// Facts with the highest number of times that each may occur: `Elected x3`. `x0` means never.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub at_most: Vec<Pattern>,
    /// The longest time without a leader during the fault phase.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub leader_within: Option<Nanos>,
    /// The longest time during the fault phase in which clients wait and no operation completes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unavailable_at_most: Option<Nanos>,
    /// The longest time that a node may be in doubt, up to the end of the run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub in_doubt_at_most: Option<Nanos>,
    /// At least one node must be in doubt for this long. Use it where theory predicts that a protocol blocks.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub in_doubt_at_least: Option<Nanos>,
    /// How often the highest term may rise after the first election, during the fault phase.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub term_bumps_at_most: Option<u64>,
    /// The longest time that the recovery may take. It must be shorter than the protocol's own limit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub settles_within: Option<Nanos>,
    /// The lowest number of operations that must complete.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub done_at_least: Option<u64>,
    /// Whether `done-at-least` and `settles-within` apply only to the scenario as it is written. `--set` then removes
    /// these limits, because they were measured for other settings.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub as_written: bool,
    /// The keys `NAME-at-least` and `NAME-at-most`, where NAME is a metric. They were chosen for the scenario as it is
    /// written, so the expectations of a hunt or a chart have none.
    #[serde(flatten, skip_deserializing)]
    #[schemars(skip)]
    pub limits: BTreeMap<String, Value>,
}

/// Expects that no operation completes while a fault is active.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Blocks {
    /// The name of the fault.
    #[serde(rename = "while")]
    pub fault: String,
}

impl Default for Expect {
    fn default() -> Self {
        Expect {
            holds: vec!["all".to_owned()],
            except: Vec::new(),
            violates: None,
            stalls: None,
            blocks: None,
            reaches: Vec::new(),
            at_most: Vec::new(),
            leader_within: None,
            unavailable_at_most: None,
            in_doubt_at_most: None,
            in_doubt_at_least: None,
            term_bumps_at_most: None,
            settles_within: None,
            done_at_least: None,
            as_written: false,
            limits: BTreeMap::new(),
        }
    }
}

/// The checks of families that demand more than clients can see. They count only if a scenario names them.
pub const STRICTER: [&str; 3] = ["no-deposed-reads", "no-deposed-proposals", "some-node-electable"];

impl Expect {
    /// Returns whether the run must end in a violation or a stall.
    pub fn expects_failure(&self) -> bool {
        self.violates.is_some() || self.stalls.is_some()
    }

    /// The names of the expectations that a run can fail without violating an invariant.
    pub const BREAKABLE: &'static [&'static str] = &[
        "stalls",
        "blocks",
        "at-most",
        "leader-within",
        "unavailable-at-most",
        "in-doubt-at-most",
        "in-doubt-at-least",
        "term-bumps-at-most",
        "settles-within",
        "done-at-least",
    ];

    /// Reads the whole section. Serde cannot combine the limits, whose keys vary, with an error for unknown keys.
    pub(crate) fn with_limits<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let mut section = Value::deserialize(deserializer)?;
        let limits = Expect::take_limits(&mut section);
        let others = crate::text::reader::read(&section).map_err(D::Error::custom)?;
        Ok(Expect { limits, ..others })
    }

    /// Takes the limits on metrics out of a section as it is written. `null` removes a limit.
    pub(crate) fn take_limits(section: &mut Value) -> BTreeMap<String, Value> {
        let Value::Object(keys) = section else { return BTreeMap::new() };
        let is_limit = |key: &&String| split_key(key).is_some() && !Expect::BREAKABLE.contains(&key.as_str());
        let names = Vec::from_iter(keys.keys().filter(is_limit).cloned());
        names.iter().filter_map(|name| keys.remove_entry(name)).filter(|(_, limit)| !limit.is_null()).collect()
    }

    /// Whether `holds` or `violates` names this check.
    pub fn names(&self, check: &str) -> bool {
        self.holds.iter().any(|held| held == check) || self.violates.as_deref() == Some(check)
    }

    /// Returns those of the `invariants` that do not count.
    pub fn left_out(&self, invariants: &[&str]) -> Vec<String> {
        let counts = |name: &str| self.holds.iter().any(|held| held == "all" || held == name);
        let excepted = |name: &str| self.except.iter().any(|excepted| excepted == name);
        let left_out = invariants.iter().filter(|name| !counts(name) || excepted(name));
        left_out.map(|name| (*name).to_owned()).collect()
    }

    /// Returns the facts that a run must count: first those of `reaches`, then those of `at-most`.
    pub fn watched(&self) -> Vec<Pattern> {
        self.reaches.iter().chain(&self.at_most).cloned().collect()
    }

    /// Returns the names of the limits in this section. `violates` may name one of them, because a bug that only makes
    /// a protocol slow violates no invariant.
    pub fn bounds(&self) -> Vec<&'static str> {
        let given = [
            ("blocks", self.blocks.is_some()),
            ("at-most", !self.at_most.is_empty()),
            ("leader-within", self.leader_within.is_some()),
            ("unavailable-at-most", self.unavailable_at_most.is_some()),
            ("in-doubt-at-most", self.in_doubt_at_most.is_some()),
            ("in-doubt-at-least", self.in_doubt_at_least.is_some()),
            ("term-bumps-at-most", self.term_bumps_at_most.is_some()),
            ("settles-within", self.settles_within.is_some()),
            ("done-at-least", self.done_at_least.is_some()),
        ];
        given.iter().filter(|(_, given)| *given).map(|(key, _)| *key).collect()
    }

    /// Returns the expectations that apply to every variant of a scenario. Limits and facts that must occur were chosen
    /// for the scenario itself, but facts that must never occur stay.
    pub fn of_variants(&self) -> Expect {
        let Expect { holds, except, violates, stalls, .. } = self.clone();
        Expect { holds, except, violates, stalls, ..self.of_measurements() }
    }

    /// Names these checks too, if all others must hold and no violation is expected.
    pub(crate) fn with_stricter(mut self, checks: &[&str]) -> Self {
        let wants_all = self.holds.iter().any(|name| name == "all") && self.violates.is_none();
        for check in checks.iter().filter(|_| wants_all) {
            if !self.holds.iter().chain(&self.except).any(|name| name == check) {
                self.holds.push((*check).to_owned());
            }
        }
        self
    }

    /// Returns the expectations for the variants of a swarm: those of [`Expect::of_variants`], and the limits that
    /// `violates` or one of the `overrides` names.
    pub fn of_swarm(&self, overrides: &[String]) -> Expect {
        let set =
            overrides.iter().filter_map(|change| change.strip_prefix("expect.")?.split(['=', '+', '[', ' ']).next());
        let named = set.chain(self.violates.as_deref()).filter(|key| self.bounds().contains(key));

        let mut kept = json!(self.of_variants());
        named.for_each(|key| kept[key] = json!(self)[key].take());
        crate::text::reader::read(&kept).expect("its parts were valid")
    }

    /// Returns what must hold under any fault and any load: the checks, and the facts that must never occur.
    pub fn of_measurements(&self) -> Expect {
        let at_most = self.at_most.iter().filter(|pattern| pattern.times == 0).cloned().collect();
        Expect { holds: self.holds.clone(), except: self.except.clone(), at_most, ..Expect::default() }
    }

    /// Returns the expectations that `kept` lacks, each as its key and perhaps a fact.
    pub fn set_aside(&self, kept: &Expect) -> Vec<String> {
        let (all, kept) = (json!(self), json!(kept));
        let mut missing = Vec::new();
        for (key, value) in all.as_object().into_iter().flatten().filter(|(key, _)| *key != "as-written") {
            let is_kept = |item: &Value| kept[key].as_array().is_some_and(|items| items.contains(item));
            match value.as_array() {
                Some(items) => {
                    missing.extend(items.iter().filter(|item| !is_kept(item)).map(|item| format!("`{key}` {item}")))
                }
                None => missing.extend((kept[key] != *value).then(|| format!("`{key}`"))),
            }
        }
        missing
    }

    /// Returns the keys of the limits that `kept` lacks, apart from those that apply only to the scenario as written.
    pub fn limits_beyond(&self, kept: &Expect) -> Vec<String> {
        let mut binding = self.clone();
        binding.forget_as_written();

        let is_lost = |key: &&str| !kept.bounds().contains(key) || *key == "at-most" && kept.at_most != self.at_most;
        let of_metrics = self.limits.keys().filter(|key| !kept.limits.contains_key(*key)).cloned();
        binding.bounds().into_iter().filter(is_lost).map(str::to_owned).chain(of_metrics).collect()
    }

    /// Removes the limits that apply only to the scenario as it is written. Call this after changing a scenario.
    pub fn forget_as_written(&mut self) {
        if std::mem::take(&mut self.as_written) {
            self.done_at_least = None;
            self.settles_within = None;
        }
    }

    /// Removes the expectations about time, and those about facts that must occur.
    pub(crate) fn forget_time(&mut self) {
        let about_time = self.about_time();
        let Expect { holds, except, violates, at_most, .. } = std::mem::take(self);
        let is_about_time = |name: &String| {
            about_time.contains(&name.as_str()) || LIVENESS.iter().any(|invariant| invariant.name == name)
        };
        let violates = violates.filter(|name| !is_about_time(name));
        *self = Expect { holds, except, violates, at_most, ..Expect::default() };
    }

    /// Returns the keys of the expectations about time. They make no sense with a schedule, in which no time passes.
    pub fn about_time(&self) -> Vec<&'static str> {
        let mut keys = self.bounds();
        // `at-most` only counts facts.
        keys.retain(|key| *key != "at-most");
        if self.stalls.is_some() {
            keys.insert(0, "stalls");
        }
        keys
    }
}

/// Returns the name of the metric in a key, and the side on which a value breaks its limit.
pub(crate) fn split_key(key: &str) -> Option<(&str, Ordering)> {
    let at_least = key.strip_suffix("-at-least").map(|name| (name, Ordering::Less));
    at_least.or_else(|| Some((key.strip_suffix("-at-most")?, Ordering::Greater)))
}
