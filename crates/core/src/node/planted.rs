//! Planted bugs: mistakes that a scenario switches on to show that the checks find them.
//!
//! A planted bug that never acts shows nothing. A protocol can therefore ask whether a bug is planted only where the
//! bug would act now, and [`Bugs::makes`] counts these cases. A trace shows the step of each.

use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::de::{Deserialize, Deserializer, Error};
use serde::{Serialize, Serializer};
use std::borrow::Cow;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::atomic::{AtomicU64, Ordering};

/// A bug that a scenario can plant with `config.bugs`: a mistake that someone has made in a real system or could make.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PlantedBug {
    /// The name in scenarios, in kebab-case.
    pub name: &'static str,
    /// The mistake, in one line.
    pub about: &'static str,
    /// The check that must find the bug, or the expectation that it breaks, such as `stalls` or `leader-within`.
    pub caught_by: &'static str,
    /// The system or publication that the mistake comes from.
    pub source: &'static str,
}

/// Defines the enum `Bug` of a protocol and the table `BUGS` that describes its variants.
///
/// Call it in a module of its own. The crate needs `serde` and `schemars`.
#[macro_export]
macro_rules! planted_bugs {
    ($(
        $bug:ident = $name:literal { about: $about:literal, caught_by: $caught_by:literal, source: $source:literal, }
    )*) => {
        /// A planted bug.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize, schemars::JsonSchema)]
        pub enum Bug {
            $(
                #[doc = concat!("Planted bug: ", $about, ".")]
                #[schemars(description = $about)]
                #[serde(rename = $name)]
                $bug,
            )*
        }

        /// The planted bugs, as `list bugs` prints them, in the order of the enum.
        pub(super) const BUGS: &[$crate::node::PlantedBug] = &[
            $( $crate::node::PlantedBug { name: $name, about: $about, caught_by: $caught_by, source: $source } ),*
        ];
    };
}
pub use planted_bugs;

/// How often a planted bug has acted, that is, made the node do something that correct code would not do.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct BugCount {
    /// The name of the bug.
    pub bug: String,
    /// The number of times that it has acted.
    pub acted: u64,
}

impl BugCount {
    /// Adds the key of a part's configuration to the name of the bug, as in `raft.stale-votes-counted`. A host uses
    /// this for the bugs of its parts.
    #[must_use]
    pub fn of_part(self, key: &str) -> Self {
        BugCount { bug: format!("{key}.{}", self.bug), ..self }
    }
}

/// The planted bugs of a configuration, as listed in `config.bugs`. `B` is an enum of their names.
///
/// Call [`Bugs::makes`] where correct and incorrect code differ. Each run has its own counts: a clone starts at 0, and
/// comparisons ignore the counts.
pub struct Bugs<B> {
    planted: Vec<(B, AtomicU64)>,
}

impl<B: Copy + PartialEq> Bugs<B> {
    /// Returns whether the bug is planted, and if so, counts that it has acted.
    ///
    /// Call this only where correct code would do something else. Put the correct condition first, as in
    /// `term < current && !bugs.makes(Bug::LowerTermAccepted)`. If that condition takes long to compute, use
    /// [`Bugs::makes_if`].
    #[inline]
    pub fn makes(&self, bug: B) -> bool {
        self.makes_if(bug, || true)
    }

    /// Returns whether the bug is planted and `differs` returns true, and if so, counts that the bug has acted.
    ///
    /// `differs` computes whether correct code would do something else. It is called only if the bug is planted.
    #[inline]
    pub fn makes_if(&self, bug: B, differs: impl FnOnce() -> bool) -> bool {
        match self.planted.iter().find(|(planted, _)| *planted == bug) {
            Some((_, acted)) if !super::correction::is_correct() && differs() => {
                acted.fetch_add(1, Ordering::Relaxed);
                true
            }
            Some(_) | None => false,
        }
    }
}

impl<B> Bugs<B> {
    /// Returns whether no bug is planted.
    pub fn is_empty(&self) -> bool {
        self.planted.is_empty()
    }

    /// Iterates over the planted bugs, to check a configuration. To decide what a node does, call [`Bugs::makes`].
    pub fn iter(&self) -> impl Iterator<Item = &B> {
        self.planted.iter().map(|(bug, _)| bug)
    }
}

impl<B: Serialize> Bugs<B> {
    /// Returns the name of each planted bug and how often it has acted, for
    /// [`Protocol::bugs`](crate::node::Protocol::bugs).
    ///
    /// # Panics
    /// Panics if a bug does not serialise to a string.
    pub fn counts(&self) -> Vec<BugCount> {
        let count = |(bug, acted): &(B, AtomicU64)| {
            let name = serde_json::to_value(bug).ok().and_then(|name| name.as_str().map(str::to_owned));
            BugCount { bug: name.expect("a bug is written as a string"), acted: acted.load(Ordering::Relaxed) }
        };
        self.planted.iter().map(count).collect()
    }
}

impl<B> FromIterator<B> for Bugs<B> {
    fn from_iter<I: IntoIterator<Item = B>>(bugs: I) -> Self {
        Bugs { planted: bugs.into_iter().map(|bug| (bug, AtomicU64::new(0))).collect() }
    }
}

impl<B, const N: usize> From<[B; N]> for Bugs<B> {
    fn from(bugs: [B; N]) -> Self {
        bugs.into_iter().collect()
    }
}

impl<B> Default for Bugs<B> {
    fn default() -> Self {
        Bugs { planted: Vec::new() }
    }
}

impl<B: Clone> Clone for Bugs<B> {
    fn clone(&self) -> Self {
        self.iter().cloned().collect()
    }
}

impl<B: fmt::Debug> fmt::Debug for Bugs<B> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.iter()).finish()
    }
}

impl<B: PartialEq> PartialEq for Bugs<B> {
    fn eq(&self, other: &Self) -> bool {
        self.iter().eq(other.iter())
    }
}

impl<B: Eq> Eq for Bugs<B> {}

impl<B: Hash> Hash for Bugs<B> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.planted.len().hash(state);
        self.iter().for_each(|bug| bug.hash(state));
    }
}

impl<B: Serialize> Serialize for Bugs<B> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.iter())
    }
}

impl<'de, B: Deserialize<'de> + PartialEq + Serialize> Deserialize<'de> for Bugs<B> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let bugs = Vec::<B>::deserialize(deserializer)?;
        for (place, bug) in bugs.iter().enumerate() {
            if bugs[..place].contains(bug) {
                let name = serde_json::to_string(bug).unwrap_or_default();
                return Err(D::Error::custom(format!("{name} is listed twice")));
            }
        }
        Ok(bugs.into_iter().collect())
    }
}

impl<B: JsonSchema> JsonSchema for Bugs<B> {
    fn inline_schema() -> bool {
        true
    }
    fn schema_name() -> Cow<'static, str> {
        <Vec<B>>::schema_name()
    }
    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        <Vec<B>>::json_schema(generator)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, serde::Deserialize)]
    #[serde(rename_all = "kebab-case")]
    enum Bug {
        OffByOne,
        VoteLost,
    }

    #[test]
    fn a_bug_acts_only_where_it_is_planted_and_makes_a_difference() {
        let bugs: Bugs<Bug> = serde_json::from_str(r#"["vote-lost"]"#).unwrap();
        assert!(!bugs.makes(Bug::OffByOne) && !bugs.makes_if(Bug::VoteLost, || false));
        assert_eq!(bugs.counts(), [BugCount { bug: "vote-lost".to_owned(), acted: 0 }]);
        assert!(bugs.makes(Bug::VoteLost) && bugs.makes_if(Bug::VoteLost, || true));
        assert_eq!(bugs.counts()[0].acted, 2);
        assert!(!bugs.makes_if(Bug::OffByOne, || panic!("it is not planted")));
        // Each run has its own counts, and comparisons ignore them.
        assert_eq!((bugs.clone().counts()[0].acted, &bugs.clone()), (0, &bugs));
        assert_eq!(serde_json::to_string(&bugs).unwrap(), r#"["vote-lost"]"#);
    }

    #[test]
    fn a_bug_is_listed_once() {
        let twice = serde_json::from_str::<Bugs<Bug>>(r#"["off-by-one", "off-by-one"]"#).unwrap_err();
        assert!(twice.to_string().contains("\"off-by-one\" is listed twice"), "{twice}");
    }
}
