//! The data on a site's disk: the values of its keys, the transactions that it has prepared, and the decisions on them.
//!
//! A prepared part contains its steps, the results of its reads, and the new values (redo logging). Nothing changes
//! before the decision, so an abort has nothing to undo. Decisions are kept forever. A late message must not start a
//! transaction again, and other sites that are in doubt may ask for the decision.

use splitbrain_core::node::SortedMap;
use splitbrain_families::atomic_commit::{CommitFact, Decision, Key, Site, Step, Txn, Value};
/// The part of a transaction at one site.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Work {
    /// The id that determines the age of the transaction, for locks.
    pub age: Txn,
    /// All sites of the transaction.
    pub sites: Vec<Site>,
    /// The steps at this site.
    pub steps: Vec<Step>,
}

/// The results of a part.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Effects {
    /// The results of its reads, in order.
    pub reads: Vec<Value>,
    /// The new values.
    pub writes: SortedMap<Key, Value>,
}

/// A change of a site's data.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ResourceChange {
    /// The site has prepared a part.
    Prepare {
        /// The site.
        site: Site,
        /// The transaction.
        txn: Txn,
        /// The part of this site.
        work: Work,
        /// The results of this part.
        effects: Effects,
    },
    /// The site votes against a commit and aborts.
    Refuse {
        /// The site.
        site: Site,
        /// The transaction.
        txn: Txn,
        /// The reason.
        why: &'static str,
    },
    /// The site has executed a decision.
    Finish {
        /// The site.
        site: Site,
        /// The transaction.
        txn: Txn,
        /// The decision.
        decision: Decision,
    },
}

impl ResourceChange {
    /// Emits the facts that follow from the change.
    pub fn facts(&self, emit: &mut impl FnMut(CommitFact)) {
        match self {
            ResourceChange::Prepare { site, txn, work, effects } => emit(CommitFact::Prepared {
                site: *site,
                txn: *txn,
                steps: work.steps.clone(),
                reads: effects.reads.clone(),
            }),
            ResourceChange::Refuse { site, txn, why } => {
                emit(CommitFact::VotedNo { site: *site, txn: *txn, why });
                emit(CommitFact::Finished { site: *site, txn: *txn, decision: Decision::Abort });
            }
            ResourceChange::Finish { site, txn, decision } => {
                emit(CommitFact::Finished { site: *site, txn: *txn, decision: *decision });
            }
        }
    }

    /// Returns the transaction that ends with this change.
    pub fn finishes(&self) -> Option<Txn> {
        match self {
            ResourceChange::Prepare { .. } => None,
            ResourceChange::Refuse { txn, .. } | ResourceChange::Finish { txn, .. } => Some(*txn),
        }
    }
}

/// The data of a site.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Resource {
    values: SortedMap<Key, Value>,
    prepared: SortedMap<Txn, (Work, Effects)>,
    finished: SortedMap<Txn, Decision>,
}

impl Resource {
    /// Applies a change.
    pub fn apply(&mut self, change: ResourceChange) {
        match change {
            ResourceChange::Prepare { txn, work, effects, .. } => {
                self.prepared.insert(txn, (work, effects));
            }
            ResourceChange::Refuse { txn, .. } => {
                self.finished.insert(txn, Decision::Abort);
            }
            ResourceChange::Finish { txn, decision, .. } => {
                self.finished.insert(txn, decision);
                if let Some((_, effects)) = self.prepared.remove(&txn)
                    && decision == Decision::Commit
                {
                    self.values.extend(effects.writes);
                }
            }
        }
    }

    /// Returns the results that these steps would have now, without changing anything.
    ///
    /// # Errors
    /// Returns the reason if a step cannot be executed.
    pub fn execute(&self, steps: &[Step]) -> Result<Effects, &'static str> {
        execute(steps, |key| self.values.get(&key).cloned().unwrap_or_else(|| key.initial()))
    }

    /// Returns a prepared part and its results.
    pub fn prepared(&self, txn: Txn) -> Option<&(Work, Effects)> {
        self.prepared.get(&txn)
    }

    /// Iterates over all parts that are prepared but not decided.
    pub fn in_doubt(&self) -> impl Iterator<Item = (Txn, &Work)> {
        self.prepared.iter().map(|(txn, (work, _))| (*txn, work))
    }

    /// Returns the decision on a transaction, if this site has executed it.
    pub fn finished(&self, txn: Txn) -> Option<Decision> {
        self.finished.get(&txn).copied()
    }

    /// Returns the number of transactions that have ended at this site.
    pub fn finished_count(&self) -> usize {
        self.finished.len()
    }
}

/// Returns the results of these steps on the values that `stored` returns. A read sees the writes before it.
///
/// # Errors
/// Returns the reason if a step cannot be executed.
pub(crate) fn execute(steps: &[Step], stored: impl Fn(Key) -> Value) -> Result<Effects, &'static str> {
    let Effects { mut reads, mut writes } = Effects::default();
    for step in steps {
        let key = step.key();
        if step.only_reads() {
            reads.push(writes.get(&key).cloned().unwrap_or_else(|| stored(key)));
        } else {
            change(*step, writes.entry(key).or_insert_with(|| stored(key)))?;
        }
    }
    Ok(Effects { reads, writes })
}

/// Executes a step that changes a value.
fn change(step: Step, value: &mut Value) -> Result<(), &'static str> {
    match (step, value) {
        (Step::Append(_, element), Value::List(list)) => list.push(element),
        (Step::Add(_, amount), Value::Number(balance)) => {
            let left = balance.checked_add(amount).filter(|left| *left >= 0);
            *balance = left.ok_or("the account holds too little")?;
        }
        (Step::Relink(_, expected, next), Value::Number(link)) => {
            if *link != i64::from(expected) {
                return Err("the place names another one as the next");
            }
            *link = i64::from(next);
        }
        (Step::Read(_) | Step::Append(..) | Step::Add(..) | Step::Relink(..), _) => {
            return Err("the key holds a value of another kind");
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::spec::family::FamilySpec;
    use splitbrain_families::atomic_commit::AtomicCommit;

    fn steps(text: &str) -> Vec<Step> {
        AtomicCommit::parse_op(text).unwrap().steps
    }

    fn prepare(resource: &mut Resource, number: u32, text: &str) -> Txn {
        let txn = Txn { epoch: 1, number };
        let work = Work { age: txn, sites: vec![Site(0)], steps: steps(text) };
        let effects = resource.execute(&work.steps).unwrap();
        resource.apply(ResourceChange::Prepare { site: Site(0), txn, work, effects });
        txn
    }

    fn finish(resource: &mut Resource, txn: Txn, decision: Decision) {
        resource.apply(ResourceChange::Finish { site: Site(0), txn, decision });
    }

    fn read(resource: &Resource, text: &str) -> String {
        format!("{:?}", resource.execute(&steps(text)).unwrap().reads)
    }

    #[test]
    fn a_commit_changes_what_it_has_prepared_and_an_abort_nothing() {
        let mut resource = Resource::default();
        let one = prepare(&mut resource, 1, "append k1 5; add a1 -100; relink r1/3 2 3");
        assert_eq!(read(&resource, "read k1; read a1"), "[[], 100]");
        finish(&mut resource, one, Decision::Commit);
        assert_eq!(read(&resource, "read k1; read a1; read r1/3"), "[[5], 0, 3]");
        let two = prepare(&mut resource, 2, "append k1 6; read k1");
        assert_eq!(format!("{:?}", resource.prepared(two).unwrap().1.reads), "[[5, 6]]", "it sees its own");
        finish(&mut resource, two, Decision::Abort);
        assert_eq!(read(&resource, "read k1"), "[[5]]");
        assert_eq!((resource.finished(one), resource.finished(two)), (Some(Decision::Commit), Some(Decision::Abort)));
        assert_eq!((resource.in_doubt().count(), resource.finished_count()), (0, 2));
    }

    #[test]
    fn what_cannot_be_done_says_why() {
        let resource = Resource::default();
        let fails = |text: &str| resource.execute(&steps(text)).err();
        assert_eq!(fails("add a1 -101"), Some("the account holds too little"));
        assert_eq!(fails("add a1 -60; add a1 -60"), Some("the account holds too little"));
        assert_eq!(fails("relink r1/3 3 2"), Some("the place names another one as the next"));
        assert_eq!(fails("add a1 -60; add a1 60; add a1 -90"), None);
    }
}
