//! Views, and the part of the view service that its log determines.

use splitbrain_core::node::{NodeId, debug_is_display};
use splitbrain_families::replicated_log::{Configuration, LogFact, NodeSet, Term};
use std::fmt;

/// A view: the primary, and the servers that have everything that is committed.
///
/// Kafka calls the number of a view the *leader epoch*, and PacificA the *version* of a configuration.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct View {
    /// The number. Views are numbered from 1, and facts call the number a term.
    pub number: Term,
    /// The in-sync set: the primary, and then its backups. Each of them has every committed entry on disk.
    pub in_sync: Vec<NodeId>,
}

impl View {
    /// Returns the primary.
    ///
    /// # Panics
    /// Panics if there is no view yet.
    pub fn primary(&self) -> NodeId {
        self.in_sync[0]
    }

    /// Returns the view after this one, with these members.
    pub fn next(&self, in_sync: Vec<NodeId>) -> View {
        View { number: self.number.next(), in_sync }
    }

    /// Returns the in-sync set without these servers.
    pub fn without(&self, gone: impl Fn(NodeId) -> bool) -> Vec<NodeId> {
        self.in_sync.iter().copied().filter(|server| !gone(*server)).collect()
    }

    /// Returns the annotation for the proposal of a view with another primary.
    pub(super) fn replaced_by(&self, next: &View) -> LogFact {
        let [before, after] = [self, next].map(|view| view.in_sync.iter().copied().collect());
        LogFact::Replaced { term: next.number, old: self.primary(), new: next.primary(), before, after }
    }

    /// Returns the entry with which a primary begins the view. All servers outside the in-sync set are learners.
    pub fn configuration(&self, servers: impl Iterator<Item = NodeId>) -> Configuration {
        let voters: NodeSet = self.in_sync.iter().copied().collect();
        Configuration { voters, learners: servers.collect::<NodeSet>().without(voters), ..Configuration::default() }
    }
}

impl fmt::Display for View {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names: Vec<String> = self.in_sync.iter().map(NodeId::to_string).collect();
        write!(f, "{} {{{}}}", self.number, names.join(","))
    }
}

debug_is_display!(View);
