//! A reference model of a site's data. It is as simple as possible and shares no code with the protocols that it
//! checks.

use crate::atomic_commit::{Decision, Key, Step, Txn, Value};
use splitbrain_core::node::SortedMap;
use splitbrain_core::spec::evidence::{Evidence, phrase};
use std::sync::Arc;

/// A site: the values of its keys, and the parts of transactions that it has prepared but not finished.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Model {
    values: SortedMap<Key, Value>,
    in_doubt: SortedMap<Txn, Arc<[Step]>>,
}

impl Model {
    /// Returns the values that these steps would read now.
    ///
    /// # Errors
    /// Returns a sentence that names the step that cannot be executed, and the reason.
    pub fn reads(&self, steps: &[Step]) -> Result<Vec<Value>, Evidence> {
        if steps.iter().all(|step| step.only_reads()) {
            return Ok(steps.iter().map(|step| self.value(step.key())).collect());
        }
        let mut touched = SortedMap::new();
        for key in steps.iter().map(|step| step.key()) {
            touched.insert(key, self.value(key));
        }
        execute(&mut touched, steps)
    }

    fn value(&self, key: Key) -> Value {
        self.values.get(&key).cloned().unwrap_or_else(|| key.initial())
    }

    /// Returns a transaction that is in doubt here and conflicts with these steps, and the key that both use.
    pub fn in_the_way(&self, txn: Txn, steps: &[Step]) -> Option<(Txn, Key)> {
        self.in_doubt.iter().filter(|(other, _)| **other != txn).find_map(|(other, theirs)| {
            let meets = |step: &Step| {
                let same = |their: &&Step| their.key() == step.key() && !(their.only_reads() && step.only_reads());
                theirs.iter().find(same).map(|their| (*other, their.key()))
            };
            steps.iter().find_map(meets)
        })
    }

    /// Records that the site has prepared a part.
    pub fn prepare(&mut self, txn: Txn, steps: Arc<[Step]>) {
        self.in_doubt.insert(txn, steps);
    }

    /// Finishes a transaction. If the site has not prepared it, nothing changes.
    pub fn finish(&mut self, txn: Txn, decision: Decision) {
        let Some(steps) = self.in_doubt.remove(&txn).filter(|_| decision == Decision::Commit) else { return };
        for key in steps.iter().map(|step| step.key()) {
            self.values.entry(key).or_insert_with(|| key.initial());
        }
        // If a step is impossible, this was reported when the site prepared it.
        let _ = execute(&mut self.values, steps.iter().filter(|step| !step.only_reads()));
    }

    /// Returns the transactions that are in doubt here.
    pub fn in_doubt(&self) -> impl Iterator<Item = Txn> {
        self.in_doubt.keys().copied()
    }

    /// Forgets everything, because the site's disk has lost records. The facts that it still holds follow.
    pub fn clear(&mut self) {
        *self = Model::default();
    }
}

/// Executes steps in order. All of their keys must exist in `values`. Returns the results of the reads.
pub(super) fn execute<'s>(
    values: &mut SortedMap<Key, Value>,
    steps: impl IntoIterator<Item = &'s Step>,
) -> Result<Vec<Value>, Evidence> {
    let mut reads = Vec::new();
    for step in steps {
        let value = values.get_mut(&step.key()).expect("a key that is touched is there");
        match (step, value) {
            (Step::Read(_), value) => reads.push(value.clone()),
            (Step::Append(_, element), Value::List(list)) => list.push(*element),
            (Step::Add(_, amount), Value::Number(balance)) if *balance + *amount >= 0 => *balance += *amount,
            (Step::Relink(_, expected, next), Value::Number(link)) if *link == i64::from(*expected) => {
                *link = i64::from(*next);
            }
            (step, value) => return Err(phrase!("`{step}` is impossible, because the value is {value}")),
        }
    }
    Ok(reads)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::atomic_commit::words::parse_op;

    fn txn(number: u32) -> Txn {
        Txn { epoch: 1, number }
    }

    fn steps(text: &str) -> Arc<[Step]> {
        parse_op(text).unwrap().steps.into()
    }

    #[test]
    fn what_commits_is_read_and_what_aborts_is_not() {
        let mut model = Model::default();
        let read = |model: &Model| format!("{:?}", model.reads(&steps("read k1; read a1; read r2/2")).unwrap());
        assert_eq!(read(&model), "[[], 100, 1]");
        model.prepare(txn(1), steps("append k1 7; add a1 -40; relink r2/2 1 2"));
        assert_eq!(read(&model), "[[], 100, 1]");
        model.finish(txn(1), Decision::Commit);
        assert_eq!(read(&model), "[[7], 60, 2]");
        model.prepare(txn(2), steps("append k1 8"));
        model.finish(txn(2), Decision::Abort);
        assert_eq!(read(&model), "[[7], 60, 2]");
        assert!(
            model
                .reads(&steps("add a1 -61"))
                .unwrap_err()
                .contains("`add a1 -61` is impossible, because the value is 60")
        );
        assert!(model.reads(&steps("relink r2/2 1 2")).is_err());
        assert_eq!(
            model.reads(&steps("append k1 9; read k1")).unwrap(),
            model.reads(&steps("append k1 9; read k1")).unwrap()
        );
    }

    #[test]
    fn what_is_in_doubt_is_in_the_way_of_what_touches_it() {
        let mut model = Model::default();
        model.prepare(txn(1), steps("append k1 7; read k3"));
        assert_eq!(model.in_the_way(txn(2), &steps("read k3")), None);
        assert_eq!(model.in_the_way(txn(2), &steps("read k5; append k3 8")), Some((txn(1), Key::List(2))));
        assert_eq!(model.in_the_way(txn(2), &steps("read k1")), Some((txn(1), Key::List(0))));
        assert_eq!(model.in_the_way(txn(1), &steps("read k1")), None, "its own");
    }
}
