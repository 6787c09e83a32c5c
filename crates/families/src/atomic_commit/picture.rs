//! The family's picture: each transaction at the coordinator and at its sites, with their locks.

use super::{AtomicCommit, CommitFact, Decision, Part, Site, Step, Txn};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{NodeId, SortedMap, SortedSet};
use splitbrain_core::spec::oracle::Observed;
use splitbrain_core::spec::picture::{Cell, Illustrator, Look, Picture};
use splitbrain_core::spec::story::some_of;

const COORDINATOR: usize = 0;

#[derive(Default)]
pub(super) struct Sites {
    /// Transactions get their columns in the order in which they appear.
    columns: Lookup<Txn, u64>,
    nodes_of: SortedMap<Part, SortedSet<NodeId>>,
    /// For each site, the transactions that are in doubt, with their locks.
    in_doubt: SortedMap<Site, SortedMap<Txn, String>>,
    /// The replicas of a site repeat its facts, even after the end of a transaction.
    finished: Lookup<(Site, Txn), ()>,
}

impl Illustrator<AtomicCommit> for Sites {
    fn begin(&mut self, picture: &mut Picture) {
        picture.caption(
            "Each transaction at the coordinator and at its sites. A site that has voted yes is in doubt: it keeps its \
             locks until it learns the decision.",
        );
    }

    fn observe(&mut self, seen: &Observed<AtomicCommit>, picture: &mut Picture) {
        let Observed::Fact(node, fact) = *seen else { return };
        match *fact {
            CommitFact::Configured { part, .. } => self.introduce(node, part, picture),

            CommitFact::Began { txn, ref op, .. } => {
                self.draw(COORDINATOR, txn, Cell::new("asked for votes", Look::Tentative).detail(op), picture);
            }
            CommitFact::Decided { txn, decision } => self.draw(COORDINATOR, txn, cell_of(decision), picture),

            CommitFact::Prepared { site, txn, ref steps, .. } if !self.finished.contains_key(&(site, txn)) => {
                self.in_doubt.entry(site).or_default().insert(txn, locks(steps));
                self.draw_doubt(site, txn, "in doubt", picture);
            }
            CommitFact::Precommitted { site, txn } => self.draw_doubt(site, txn, "precommitted", picture),
            CommitFact::InDoubt { site, txn } => self.draw_doubt(site, txn, "in doubt, asks", picture),

            CommitFact::VotedNo { site, txn, why } => {
                self.finish(site, txn, Cell::new("voted no", Look::Cancelled).detail(why), picture);
            }
            CommitFact::Finished { site, txn, decision } => self.finish(site, txn, cell_of(decision), picture),
            _ => {}
        }
    }
}

impl Sites {
    fn introduce(&mut self, node: NodeId, part: Part, picture: &mut Picture) {
        let nodes = self.nodes_of.entry(part).or_default();
        nodes.insert(node);
        let heading = format!("{part}\n{}", some_of(&*nodes));

        picture.row(if let Part::Site(site) = part { row_of(site) } else { COORDINATOR }, heading);
        picture.role(node, self.role_of(node));
    }

    fn draw_doubt(&mut self, site: Site, txn: Txn, state: &str, picture: &mut Picture) {
        let Some(locks) = self.in_doubt.get(&site).and_then(|open| open.get(&txn)) else { return };
        self.draw(row_of(site), txn, Cell::new(format!("{state}{locks}"), Look::Waiting), picture);
        self.draw_roles(site, picture);
    }

    fn finish(&mut self, site: Site, txn: Txn, cell: Cell, picture: &mut Picture) {
        self.finished.insert((site, txn), ());
        self.in_doubt.entry(site).or_default().remove(&txn);
        self.draw(row_of(site), txn, cell, picture);
        self.draw_roles(site, picture);
    }

    fn draw(&mut self, row: usize, txn: Txn, cell: Cell, picture: &mut Picture) {
        let next = self.columns.len() as u64;
        let column = *self.columns.entry(txn).or_insert(next);
        if column == next {
            picture.column(column, txn);
        }
        picture.cell(row, column, cell);
    }

    fn draw_roles(&self, site: Site, picture: &mut Picture) {
        for node in self.nodes_of.get(&Part::Site(site)).into_iter().flatten() {
            picture.role(*node, self.role_of(*node));
        }
    }

    fn role_of(&self, node: NodeId) -> &'static str {
        let parts = || self.nodes_of.iter().filter(|(_, nodes)| nodes.contains(&node)).map(|(part, _)| *part);
        let doubts = |site| self.in_doubt.get(&site).is_some_and(|open| !open.is_empty());

        if parts().any(|part| matches!(part, Part::Site(site) if doubts(site))) {
            "in doubt"
        } else if parts().any(|part| matches!(part, Part::Site(_))) {
            "site"
        } else {
            "coordinator"
        }
    }
}

fn row_of(site: Site) -> usize {
    site.0 as usize + 1
}

fn cell_of(decision: Decision) -> Cell {
    match decision {
        Decision::Commit => Cell::new("commit", Look::Settled),
        Decision::Abort => Cell::new("abort", Look::Cancelled),
    }
}

/// Returns a line for the exclusive locks of these steps, and one for the shared locks.
fn locks(steps: &[Step]) -> String {
    let written: SortedSet<_> = steps.iter().filter(|step| !step.only_reads()).map(|step| step.key()).collect();
    let read: SortedSet<_> = steps.iter().map(|step| step.key()).filter(|key| !written.contains(key)).collect();

    let held = [("write", written), ("read", read)].into_iter().filter(|(_, keys)| !keys.is_empty());
    held.map(|(mode, keys)| format!("\n{mode} lock {}", some_of(&keys))).collect()
}
