//! What runs have used of a design whose names no compiler checks. A misspelt name must not make it pass.

use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::fmt;
use std::panic::RefUnwindSafe;
use std::sync::Arc;

/// All that some runs have used. Their order makes no difference.
pub type Usage = BTreeSet<Use>;

/// Something that has happened at least once. An `owner` is the path of an object, such as `node.log[]`.
///
/// Files of results store this as JSON, so its keys are fixed.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Use {
    /// The function with this index has run. A property counts only if it has read a field, or needs none.
    Ran(usize),
    /// The handler with this index has changed its state, or has sent, set or saved something.
    Acted(usize),
    /// A read has found its field. Only the reads of a suspect field have a site.
    Found { owner: String, field: String, site: Option<Site> },
    /// A read has not found its field.
    Missed { owner: String, field: String, site: Site },
    /// A field has got a value. It `is_added` if its object has existed without it in an earlier step.
    Wrote { owner: String, field: String, is_added: bool },
}

/// The line and the column of a read.
pub type Site = (usize, usize);

/// What the usage says about a pass. Each text is a sentence.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Review {
    /// The fields that have never existed, and the like.
    pub slips: Vec<String>,
    /// The handlers that have never run.
    pub idle_handlers: Vec<String>,
    /// What may be a slip, but may also be meant.
    pub doubts: Vec<String>,
    /// What the runs have exercised.
    pub exercised: Vec<String>,
    /// What they have left out for a good reason.
    pub untested: Vec<String>,
}

impl Review {
    /// Iterates over the reasons why a pass shows nothing.
    pub fn vacuous(&self) -> impl Iterator<Item = &String> {
        self.slips.iter().chain(&self.idle_handlers)
    }
}

/// Observes the runs of one configuration.
pub trait Watcher: Send + Sync + RefUnwindSafe {
    /// Returns what they have used so far.
    fn usage(&self) -> Usage;
    /// Judges what a search has used in a cluster of this size. That may take further runs.
    fn review(&self, usage: &Usage, nodes: u32) -> Review;
    /// Returns only the [`Review::slips`], because a few runs need not reach every handler.
    fn slips(&self, usage: &Usage, nodes: u32) -> Vec<String>;
    /// Notes that a run begins on this thread.
    fn begin_run(&self);
    /// Returns the slips that this run proves, whatever other runs have used. That takes no further run.
    fn proven_slips(&self, nodes: u32) -> Vec<String>;
}

/// A watcher as a part of a description. It makes no difference to a run, so all are equal.
#[derive(Clone)]
pub struct Watch(pub Arc<dyn Watcher>);

impl PartialEq for Watch {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Watch {}

impl fmt::Debug for Watch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Watch")
    }
}
