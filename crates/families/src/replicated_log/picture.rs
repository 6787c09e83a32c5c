//! The family's picture: the logs side by side, as in figure 7 of Ongaro & Ousterhout 2014.

use super::{Entry, Index, LogFact, ReplicatedLog, Term};
use splitbrain_core::node::NodeId;
use splitbrain_core::spec::oracle::Observed;
use splitbrain_core::spec::picture::{Cell, Illustrator, Look, Picture};

pub(super) struct Logs {
    pub nodes: u32,
}

impl Illustrator<ReplicatedLog> for Logs {
    fn begin(&mut self, picture: &mut Picture) {
        picture.caption(
            "The logs on disk, with the term of each entry. An entry is solid if its node knows that it is committed. \
             ▲ marks the commit index, and S a snapshot.",
        );
        NodeId::all(self.nodes).for_each(|node| picture.row(node.index(), node));
    }

    fn observe(&mut self, seen: &Observed<ReplicatedLog>, picture: &mut Picture) {
        match *seen {
            Observed::Fact(node, fact) | Observed::Holds(node, fact) => draw(node, fact, picture),
            // The commit index is only in memory.
            Observed::Crashed(node) => picture.mark(node.index(), 0),
            Observed::Lost(node) => {
                picture.row(node.index(), node);
                picture.erase(node.index(), 0..u64::MAX);
            }
            Observed::Asked(..) | Observed::Answered(..) | Observed::Restarted(_) => {}
        }
    }
}

fn draw(node: NodeId, fact: &LogFact, picture: &mut Picture) {
    let row = node.index();
    match *fact {
        LogFact::TermAdopted { term } => picture.row(row, format_args!("{node} in {term}")),
        LogFact::Appended { index, entry } | LogFact::Accepted { index, entry } => {
            picture.cell(row, index.0, cell_of(entry, Look::Tentative));
        }
        LogFact::Decided { index, entry } => picture.cell(row, index.0, cell_of(entry, Look::Settled)),
        LogFact::Committed { index, .. } => picture.mark(row, index.0),

        LogFact::Truncated { last } => picture.erase(row, last.next().0..u64::MAX),
        LogFact::Installed { index, entry_term, kept: false, .. } => {
            picture.erase(row, index.0..u64::MAX);
            draw_snapshot(row, index, entry_term, picture);
        }
        LogFact::Installed { index, entry_term, .. } | LogFact::Compacted { index, entry_term, .. } => {
            draw_snapshot(row, index, entry_term, picture);
        }
        _ => {}
    }
}

fn cell_of(entry: Entry, look: Look) -> Cell {
    Cell::new(entry.term.0, look).shade(entry.term.0).detail(entry.command)
}

fn draw_snapshot(row: usize, last: Index, term: Term, picture: &mut Picture) {
    picture.erase(row, 0..last.0);
    picture.cell(row, last.0, Cell::new(format_args!("S{}", term.0), Look::Settled).shade(term.0));
}
