//! Compares all models with their definitions on small random histories, by trying every commit order and every source
//! of each read. The definitions do not use the hierarchy, so the comparison tests that too.

use crate::transactions::brute::{Op, Plain, Txn};
use splitbrain::node::Stream;
use splitbrain_consistency::order::Budget;
use splitbrain_consistency::transactions::{Assume, Ending, MODELS, Model, Standing, judge, judge_models};
use splitbrain_core::node::Purpose;

/// Returns a history of two to five transactions. Each read returns what some other transaction has left.
fn random(seed: u64) -> Plain {
    let mut draws = Stream::new(seed, Purpose::Choices, 0);
    let mut below = |bound: usize| draws.below(bound as u64) as usize;
    let (lists, repeats, keys) = (seed.is_multiple_of(4), seed % 4 == 1, 2 + below(2));
    let (mut txns, mut fresh) = (Vec::<Txn>::new(), 0);
    for id in 0..2 + below(4) as u32 {
        let (begin, mut ops) = (id * 100, Vec::new());
        for _ in 0..=below(4) {
            let key = below(keys) as u8;
            fresh += 1;
            let write = Op::Write(key, if repeats { 1 + below(2) as u32 } else { fresh });
            ops.extend(written(&ops, key).is_none().then(|| [write, Op::Read(key, Vec::new())][below(2)].clone()));
        }
        let is_idle = |process: &u64| txns.iter().all(|txn| txn.process != *process || txn.end < Some(begin));
        let process = (below(2) as u64..).find(is_idle).unwrap();
        txns.push(Txn {
            process,
            begin,
            end: Some(begin + below(3) as u32 * 100 + id + 1),
            ending: Ending::Committed,
            ops,
        });
    }
    for key in 0..keys as u8 {
        let mut values = Vec::new();
        txns.iter()
            .filter_map(|txn| written(&txn.ops, key))
            .for_each(|value| values.insert(below(values.len() + 1), value));
        for txn in &mut txns {
            let own = values.iter().position(|value| Some(*value) == written(&txn.ops, key)).unwrap_or(values.len());
            for op in txn.ops.iter_mut().filter(|op| matches!(op, Op::Read(read, _) if *read == key)) {
                let end = below(own + 1);
                *op = Op::Read(key, values[if lists { 0 } else { end.saturating_sub(1) }..end].to_vec());
            }
        }
    }
    Plain { lists, txns }
}

fn written(ops: &[Op], key: u8) -> Option<u32> {
    ops.iter().find_map(|op| if let Op::Write(other, value) = op { (*other == key).then_some(*value) } else { None })
}

/// A read. Transactions are numbered from 1 in commit order, and 0 is the initial state.
#[derive(Clone, Copy)]
struct Read {
    by: usize,
    step: usize,
    key: u8,
    source: usize,
    /// The next writer of the key after the source, or a larger number than that of any transaction.
    next: usize,
}

struct Execution<'p> {
    txns: Vec<&'p Txn>,
    reads: Vec<Read>,
}

impl Execution<'_> {
    fn all(&self) -> std::ops::RangeInclusive<usize> {
        1..=self.txns.len()
    }

    fn ops(&self, id: usize) -> &[Op] {
        &self.txns[id - 1].ops
    }

    fn writes(&self, id: usize, key: u8) -> bool {
        written(self.ops(id), key).is_some()
    }

    fn updates(&self, id: usize) -> bool {
        (0..3).any(|key| self.writes(id, key))
    }

    fn of(&self, id: usize) -> impl Iterator<Item = &Read> {
        self.reads.iter().filter(move |read| read.by == id)
    }

    /// Returns whether one of the first steps of a transaction writes a key of another one.
    fn conflicts(&self, other: usize, id: usize, steps: usize) -> bool {
        self.ops(id).iter().take(steps).any(|op| matches!(op, Op::Write(key, _) if self.writes(other, *key)))
    }

    /// Returns whether the model orders two transactions by their session or by real time.
    fn precedes(&self, model: Model, one: usize, other: usize) -> bool {
        let (one, other, name) = (self.txns[one - 1], self.txns[other - 1], model.name());
        let has_sessions = name.starts_with("strong-session") || model == Model::Causal;
        one.end < Some(other.begin) && if has_sessions { one.process == other.process } else { name.starts_with("str") }
    }

    /// Returns whether a transaction must see another one after this many steps.
    fn sees(&self, model: Model, id: usize, steps: usize, other: usize) -> bool {
        use Model::*;
        let overwrites = matches!(model, MonotonicView | UpdateAtomic | ParallelSnapshotIsolation | UpdateSerializable);
        let is_transitive = !matches!(model, MonotonicAtomicView | ReadAtomic | StrongSessionReadAtomic | UpdateAtomic);
        (other..id).any(|via| {
            let is_direct = self.of(id).any(|read| read.source == via && read.step < steps)
                || self.precedes(model, via, id)
                || (overwrites && self.conflicts(via, id, steps))
                || (model == UpdateSerializable && self.updates(via) && self.of(via).any(|read| read.next == id));
            is_direct && (via == other || (is_transitive && self.sees(model, via, usize::MAX, other)))
        })
    }

    fn allows(&self, model: Model, read: &Read) -> bool {
        use Model::*;
        let Read { by, step, key, source, next } = *read;
        let misses = |steps| (next..by).any(|other| self.writes(other, key) && self.sees(model, by, steps, other));
        let is_prefix =
            || self.of(by).all(|one| one.source < next) && !(next..by).any(|id| self.precedes(model, id, by));
        let first = self.of(by).find(|one| one.key == key).unwrap().step;
        match model {
            ReadUncommitted | StrongSessionReadUncommitted | StrongReadUncommitted => true,
            CutIsolation => self.ops(by)[first] == self.ops(by)[step],
            _ if source >= by => false,
            ReadCommitted | StrongSessionReadCommitted | StrongReadCommitted => true,
            CursorStability => next >= by || step != first || !self.writes(by, key),
            MonotonicAtomicView | MonotonicView => !misses(step),
            MonotonicSnapshotRead => self.of(by).all(|one| one.step > step || one.source < next),
            UpdateSerializable if self.updates(by) => next >= by,
            ReadAtomic
            | StrongSessionReadAtomic
            | UpdateAtomic
            | CausalCerone
            | Causal
            | ParallelSnapshotIsolation
            | UpdateSerializable => !misses(usize::MAX),
            Prefix | StrongSessionPrefix => is_prefix(),
            SnapshotIsolation | StrongSessionSnapshotIsolation | StrongSnapshotIsolation => {
                is_prefix() && !(next..by).any(|other| self.conflicts(other, by, usize::MAX))
            }
            RepeatableRead | Serializable | StrongSessionSerializable | StrictSerializable => next >= by,
        }
    }

    /// Tries all sources for the remaining reads, and removes the models that hold from the list.
    fn choose(&mut self, lists: bool, left: &[(usize, usize)], violated: &mut Vec<Model>) {
        let Some((&(by, step), left)) = left.split_first() else {
            let is_ordered = |model| self.all().all(|id| (1..id).all(|earlier| !self.precedes(model, id, earlier)));
            return violated
                .retain(|model| !self.reads.iter().all(|read| self.allows(*model, read)) || !is_ordered(*model));
        };
        let Op::Read(key, seen) = self.ops(by)[step].clone() else { return self.choose(lists, left, violated) };
        let (writers, values): (Vec<usize>, Vec<u32>) =
            self.all().filter_map(|id| Some((id, written(self.ops(id), key)?))).unzip();
        for (end, source) in [0].into_iter().chain(writers.clone()).enumerate() {
            if values[if lists { 0 } else { end.saturating_sub(1) }..end] == seen {
                self.reads.push(Read { by, step, key, source, next: writers.get(end).copied().unwrap_or(usize::MAX) });
                self.choose(lists, left, violated);
                self.reads.pop();
            }
        }
    }
}

fn try_orders(plain: &Plain, order: &[usize], violated: &mut Vec<Model>) {
    if order.len() == plain.txns.len() {
        let mut execution = Execution { txns: order.iter().map(|id| &plain.txns[*id]).collect(), reads: Vec::new() };
        let steps = execution.all().flat_map(|id| (0..execution.ops(id).len()).map(move |step| (id, step)));
        execution.choose(plain.lists, &steps.collect::<Vec<_>>(), violated);
    }
    for next in (0..plain.txns.len()).filter(|id| !order.contains(id)) {
        try_orders(plain, &[order, &[next]].concat(), violated);
    }
}

#[test]
#[ignore = "a long campaign: `.ci/run campaigns` runs it"]
fn every_model_is_decided_like_its_definition() {
    const HISTORIES: u64 = 100_000;
    let mut counts = [0; MODELS.len()];
    for seed in 0..HISTORIES {
        let (plain, mut violated) = (random(seed), MODELS.to_vec());
        try_orders(&plain, &[], &mut violated);
        let expected = |model| if violated.contains(&model) { Standing::Violated } else { Standing::Holds };
        let (history, single) = (plain.history(), MODELS[seed as usize % MODELS.len()]);
        let report = judge(&history, Assume::default());
        for model in MODELS {
            assert_eq!(
                report.standing(model),
                expected(model),
                "seed {seed}: {model}: {plain:?}\n{:?}",
                report.findings
            );
            counts[model as usize] += u64::from(violated.contains(&model));
        }
        assert!(report.findings.iter().all(|finding| !finding.transactions.is_empty()), "seed {seed}");
        let alone = judge_models(&history, Assume::default(), &[single], Budget::default());
        assert_eq!(alone.standing(single), expected(single), "seed {seed}: only {single}: {plain:?}");
    }
    assert!(counts.iter().all(|count| (100..HISTORIES * 3 / 4).contains(count)), "{counts:?}");
}
