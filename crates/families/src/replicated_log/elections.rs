//! Terms, votes and leaders.

use crate::replicated_log::{Index, Term};
use splitbrain_core::node::{NodeId, SortedMap};
use splitbrain_core::spec::evidence::{Evidence, evidence};
/// The elected leaders, and the term and vote of each node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Elections {
    /// The leader of each term that had one.
    leaders: SortedMap<Term, NodeId>,
    /// The state of each node.
    nodes: Vec<Standing>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Standing {
    term: Term,
    leads: Option<Term>,
    /// The last vote: its term and the candidate. Older votes cannot be repeated, because terms only increase.
    vote: Option<(Term, NodeId)>,
}

impl Standing {
    /// Returns the term that the node is in. It has either entered this term or voted in it.
    fn present(&self) -> Term {
        self.vote.map_or(self.term, |(of, _)| self.term.max(of))
    }
}

impl Elections {
    pub fn new(nodes: u32) -> Self {
        Elections { leaders: SortedMap::new(), nodes: vec![Standing::default(); nodes as usize] }
    }

    /// Checks that at most one leader is elected in a term.
    pub fn elected(&mut self, node: NodeId, term: Term) -> Result<(), Evidence> {
        self.nodes[node.index()].leads = Some(term);
        let first = *self.leaders.entry(term).or_insert(node);
        if first == node { Ok(()) } else { Err(evidence!("two-leaders", "two leaders in {term}: {first} and {node}")) }
    }

    /// Checks that a node's term only increases.
    pub fn adopted(&mut self, node: NodeId, term: Term) -> Result<(), Evidence> {
        let standing = &mut self.nodes[node.index()];
        let (before, present) = (standing.term, standing.present());
        standing.term = term;
        standing.leads = standing.leads.filter(|leads| *leads >= term);
        // A vote can reach the disk before its term does, because one record may contain both.
        if term > before && term >= present {
            Ok(())
        } else if term == before {
            Err(evidence!("term-repeated", "{node} adopted {term} twice, so it had forgotten the term"))
        } else {
            Err(evidence!("term-decreased", "{node} went back from {present} to {term}"))
        }
    }

    /// Checks that a node votes for at most one candidate in a term.
    pub fn voted(&mut self, node: NodeId, term: Term, candidate: NodeId) -> Result<(), Evidence> {
        let standing = &mut self.nodes[node.index()];
        let present = standing.present();
        if term < present {
            return Err(evidence!(
                "old-vote",
                "{node} voted for {candidate} in {term}, but it was already in {present}"
            ));
        }
        standing.leads = standing.leads.filter(|leads| *leads >= term);
        match standing.vote {
            Some((of, for_whom)) if of == term && for_whom != candidate => {
                Err(evidence!("two-votes", "{node} voted twice in {term}: for {for_whom} and for {candidate}"))
            }
            Some(_) | None => {
                standing.vote = Some((term, candidate));
                Ok(())
            }
        }
    }

    /// Checks that a node accepts an entry in a slot only in the term that it is in. It must have promised this term
    /// before.
    pub fn accepts(&self, node: NodeId, term: Term) -> Result<(), Evidence> {
        let present = self.nodes[node.index()].present();
        if term == present {
            Ok(())
        } else {
            Err(evidence!("old-entry", "{node} accepted an entry of {term}, but it is in {present}"))
        }
    }

    /// Checks that a leader does not shorten or overwrite its log. The log ended at `before`, and the node kept the
    /// entries up to `kept`.
    pub fn rewrote(&self, node: NodeId, kept: Index, before: Index) -> Result<(), Evidence> {
        match self.nodes[node.index()].leads {
            Some(term) if kept < before => Err(evidence!(
                "leader-rewrote",
                "{node}, the leader of {term}, deleted or overwrote its log after {kept}; the log ended at {before}"
            )),
            Some(_) | None => Ok(()),
        }
    }

    /// Returns the term in which the node is currently the leader.
    pub fn leads(&self, node: NodeId) -> Option<Term> {
        self.nodes[node.index()].leads
    }

    /// Returns the highest term that has had a leader.
    pub fn highest(&self) -> Term {
        self.leaders.last_key_value().map_or(Term(0), |(term, _)| *term)
    }

    /// Returns the most recently elected leader by term, if it is still the leader.
    pub fn newest(&self) -> Option<(NodeId, Term)> {
        let (term, node) = self.leaders.last_key_value()?;
        (self.leads(*node) == Some(*term)).then_some((*node, *term))
    }

    pub fn crashed(&mut self, node: NodeId) {
        self.nodes[node.index()].leads = None;
    }
}
