//! The family's picture: for each decree, what each node has proposed, promised, accepted and learned.

use super::{Ballot, Consensus, ConsensusFact, Decree, Value, Vote};
use splitbrain_core::node::{NodeId, SortedMap, SortedSet};
use splitbrain_core::spec::oracle::Observed;
use splitbrain_core::spec::picture::{Cell, Illustrator, Look, Picture};
use splitbrain_core::spec::story::Setting;

pub(super) struct Ballots {
    ledgers: SortedMap<NodeId, Ledger>,
    /// The number of nodes at the beginning of the cluster that are there to propose. They also learn.
    proposers: usize,
}

impl Ballots {
    pub fn new(setting: &Setting) -> Self {
        let proposers = setting.config.as_ref().and_then(|config| config["roles"]["apart"]["proposers"].as_u64());
        Ballots { ledgers: SortedMap::new(), proposers: proposers.unwrap_or(0) as usize }
    }
}

#[derive(Default)]
struct Ledger {
    /// The role of the node while it proposes nothing.
    usual_role: &'static str,
    is_proposer: bool,
    notes: SortedMap<Decree, Notes>,
    /// The decrees with a ballot since the node's start, whose value it has not learned.
    proposing: SortedSet<Decree>,
}

#[derive(Default)]
struct Notes {
    began: Option<Ballot>,
    issued: Option<Value>,
    promised: Option<Ballot>,
    accepted: Option<Vote>,
    learned: Option<Value>,
}

impl Illustrator<Consensus> for Ballots {
    fn begin(&mut self, picture: &mut Picture) {
        picture.caption(
            "What each node has noted about each decree. The ballot b2.n1 is round 2 of n1. A cell is solid when its \
             node has learned the chosen value.",
        );
    }

    fn observe(&mut self, seen: &Observed<Consensus>, picture: &mut Picture) {
        match *seen {
            Observed::Fact(node, fact) | Observed::Holds(node, fact) => {
                let ledger = self.ledgers.entry(node).or_default();
                let role = ledger.role();
                ledger.is_proposer = node.index() < self.proposers;

                if let Some(decree) = ledger.note(fact) {
                    picture.column(decree.0.into(), decree);
                    picture.cell(node.index(), decree.0.into(), ledger.notes[&decree].cell());
                }
                if ledger.role() != role {
                    picture.row(node.index(), node);
                    picture.role(node, ledger.role());
                }
            }
            Observed::Lost(node) => {
                self.ledgers.entry(node).or_default().notes.clear();
                picture.erase(node.index(), 0..u64::MAX);
            }
            Observed::Asked(..) | Observed::Answered(..) | Observed::Crashed(_) | Observed::Restarted(_) => {}
        }
    }
}

impl Ledger {
    fn role(&self) -> &'static str {
        if self.proposing.is_empty() { self.usual_role } else { "proposer" }
    }

    /// Returns the decree whose notes have changed.
    fn note(&mut self, fact: &ConsensusFact) -> Option<Decree> {
        match *fact {
            ConsensusFact::Configured { acceptor, learner, .. } => {
                self.usual_role = match (acceptor, learner) {
                    (true, _) => "acceptor",
                    (false, _) if self.is_proposer => "proposer",
                    (false, true) => "learner",
                    (false, false) => "idle",
                };
                self.proposing = SortedSet::new();
                None
            }
            ConsensusFact::Asked { .. } => None,

            ConsensusFact::Began { decree, ballot } => {
                self.proposing.insert(decree);
                self.change(decree, |notes| (notes.began, notes.issued) = (Some(ballot), None))
            }
            ConsensusFact::Promised { decree, ballot } => self.change(decree, |notes| notes.promised = Some(ballot)),

            ConsensusFact::Issued { decree, value, .. } => self.change(decree, |notes| notes.issued = Some(value)),
            ConsensusFact::Accepted { decree, ballot, value } => self.change(decree, |notes| {
                // A vote is also a promise.
                (notes.accepted, notes.promised) = (Some(Vote { ballot, value }), notes.promised.max(Some(ballot)));
            }),

            ConsensusFact::Learned { decree, value } => {
                self.proposing.remove(&decree);
                self.change(decree, |notes| notes.learned = Some(value))
            }
        }
    }

    fn change(&mut self, decree: Decree, change: impl FnOnce(&mut Notes)) -> Option<Decree> {
        change(self.notes.entry(decree).or_default());
        Some(decree)
    }
}

impl Notes {
    fn cell(&self) -> Cell {
        let proposal = self.began.map(|ballot| match self.issued {
            Some(value) => format!("proposed {value} in {ballot}"),
            None => format!("began {ballot}"),
        });
        let lines = [
            self.promised.map(|ballot| format!("promised {ballot}")),
            self.accepted.map(|vote| format!("accepted {} in {}", vote.value, vote.ballot)),
            self.learned.map(|value| format!("learned {value}")).or(proposal),
        ];

        let look = if self.learned.is_some() { Look::Settled } else { Look::Tentative };
        let cell = Cell::new(lines.into_iter().flatten().collect::<Vec<_>>().join("\n"), look);
        match self.learned.or(self.accepted.map(|vote| vote.value)) {
            Some(value) => cell.shade(value.0),
            None => cell,
        }
    }
}
