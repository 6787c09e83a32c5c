//! All that the simulator knows about the nodes of a user's own design: an actor in Rust, or a script.

#![expect(missing_docs, reason = "the names of these fields say what they hold")]

mod usage;

pub use usage::{Review, Site, Usage, Use, Watch, Watcher};

use crate::node::NodeId;
use crate::spec::evidence::{Evidence, evidence};
use std::fmt;
use std::sync::Arc;

/// What precedes the values in the evidence against an `always` property.
pub const FALSE_WITH: &str = "it is false with ";

/// What precedes the name of an `eventually` property in the kind of its evidence.
const EVENTUALLY: &str = "eventually ";

/// Returns the reason for a stall in which the `eventually` property with this name stays false.
pub fn never_true(name: &str) -> Evidence {
    evidence!(format!("{EVENTUALLY}{name}"), "`{name}` does not become true")
}

/// Returns the name of the property, if some evidence contains the result of [`never_true`].
pub fn false_property(evidence: &Evidence) -> Option<&str> {
    evidence.kind().strip_prefix(EVENTUALLY)
}

/// What a design says about itself. A built-in protocol has a family and constants for this.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Design {
    pub properties: Vec<Property>,
    pub assumes: Assumptions,
    /// Whether clients get and put keys, so that their history can be checked.
    pub has_store: bool,
    /// Whether it limits the states of the exhaustive search.
    pub has_constraint: bool,
    pub failure_limits: Vec<FailureLimit>,
    /// The patterns of the facts at which a search can aim its faults.
    pub facts: Arc<[String]>,
    /// The kinds of messages that have a handler. Empty if only a run shows them.
    pub messages: Vec<&'static str>,
    /// The settings of a script, as an object in JSON.
    pub settings: Arc<str>,
    /// `None` if a compiler has checked the names in the code.
    pub watch: Option<Watch>,
}

/// At most so many of these nodes crash in a run. Each of those may crash any number of times.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FailureLimit {
    pub nodes: Vec<NodeId>,
    pub most: u32,
}

impl fmt::Display for FailureLimit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let nodes = Vec::from_iter(self.nodes.iter().map(NodeId::to_string)).join(", ");
        match self.most {
            0 => write!(f, "no crash of {nodes}"),
            most => write!(f, "crashes of at most {most} of {nodes}"),
        }
    }
}

/// A check that the user has written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Property {
    pub kind: PropertyKind,
    pub name: &'static str,
}

/// When a property must hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PropertyKind {
    Always,
    Sometimes,
    Eventually,
}

/// The faults that a design rules out. Searches do not add them, but a scenario can.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Assumptions {
    pub no_crashes: bool,
    pub no_loss: bool,
    pub no_duplicates: bool,
    /// Whether messages, nodes and disks are on time, and clocks are right.
    pub timing: bool,
    /// Whether the messages from one node to another arrive in the order in which they were sent.
    pub ordered_links: bool,
}

impl Design {
    /// Returns whether all these nodes may crash in one run.
    pub fn tolerates(&self, crashed: &[NodeId]) -> bool {
        let is_kept = |limit: &FailureLimit| {
            limit.nodes.iter().filter(|node| crashed.contains(node)).count() <= limit.most as usize
        };
        self.failure_limits.iter().all(is_kept)
    }

    /// Returns a phrase for each kind of fault that searches leave out.
    pub fn assumptions_in_words(&self) -> Vec<String> {
        let Assumptions { no_crashes, no_loss, no_duplicates, timing, ordered_links } = self.assumes;
        let phrases = [
            (no_crashes, "no crash"),
            (no_loss, "no loss"),
            (no_duplicates, "no duplicate"),
            (timing, "nothing is late"),
            (ordered_links, "links keep their order"),
        ];
        let phrases = phrases.into_iter().filter(|(holds, _)| *holds).map(|(_, phrase)| phrase.to_owned());
        phrases.chain(self.failure_limits.iter().map(FailureLimit::to_string)).collect()
    }

    /// Iterates over the names of the properties of one kind.
    pub fn names(&self, kind: PropertyKind) -> impl Iterator<Item = &'static str> {
        self.properties.iter().filter(move |property| property.kind == kind).map(|property| property.name)
    }
}
