//! The clients, and what is checked and measured in their history.

use super::ShardedStore;
use splitbrain_core::node::{ClientId, SortedMap, SortedSet, Stream};
use splitbrain_core::spec::family::{FamilySpec, Generator, ReadBack};
use splitbrain_core::spec::history::{Event, History, Stage};
use splitbrain_core::spec::history_check::{Checked, Failure, HistoryCheck};
use splitbrain_core::spec::measure::{Arguments, Measure, MeasureInfo, Sample, Unit};
use splitbrain_families::atomic_commit::{Key, Op, Reply, Step, Transactions, Value};
use splitbrain_families::store;
use splitbrain_families::store::linearizable::{LINEARIZABLE, linearizable};

/// Draws reads of lists, appends, and transactions that consist of both.
pub struct Clients {
    transactions: Transactions,
    /// The keys that are not read back yet. Those that were only read count too, because their locks must be free.
    used: SortedSet<Key>,
}

impl Generator<ShardedStore> for Clients {
    fn new(keys: u32) -> Self {
        Clients { transactions: Transactions::new(keys), used: SortedSet::new() }
    }

    fn draw(&mut self, kind: usize, _: ClientId, draws: &mut Stream) -> Op {
        let name = ShardedStore::OPERATIONS[kind];
        let mut op = if name == "read" { self.transactions.read(draws) } else { self.transactions.update(draws) };
        if name != "transaction" {
            op.steps.retain(|step| step.only_reads() == (name == "read"));
            op.steps.truncate(1);
        }
        self.used.extend(op.steps.iter().map(|step| step.key()));
        op
    }

    fn read_back(&mut self, _: &[bool]) -> Vec<ReadBack<Op>> {
        let read = |key: &Key| ReadBack::anywhere(Op { steps: vec![Step::Read(*key)] });
        std::mem::take(&mut self.used).iter().map(read).collect()
    }
}

/// Treats each step of a transaction as an operation of its own, with the same call and return.
pub(super) const PER_KEY: HistoryCheck<ShardedStore> = HistoryCheck {
    invariant: LINEARIZABLE,
    guaranteed: true,
    check: |history| {
        let longest = history.iter().map(|event| event.op.steps.len() as u32).max().unwrap_or(0);
        let (origins, steps): (Vec<usize>, Vec<_>) = history
            .iter()
            .enumerate()
            .flat_map(|(place, event)| steps(event, longest).map(move |step| (place, step)))
            .unzip();
        let mut checked = linearizable(&steps);
        if let Err(Failure::Refuted(_, last)) = &mut checked.verdict {
            *last = origins[*last];
        }
        Checked { count: checked.keys, verdict: checked.verdict }
    },
};

fn steps(event: &Event<Op, Reply>, longest: u32) -> impl Iterator<Item = Event<store::Op, store::Reply>> {
    let mut reads = if let Stage::Ok(Reply::Committed(reads)) = &event.stage { reads.iter() } else { [].iter() };
    event.op.steps.iter().zip(0..).filter_map(move |(step, place)| {
        let (op, reply) = match *step {
            Step::Append(Key::List(key), element) => {
                (store::Op::Append(store::Key(key), element), store::Reply::Written)
            }
            Step::Read(Key::List(key)) => {
                let list = if let Some(Value::List(list)) = reads.next() { list.clone() } else { Vec::new() };
                (store::Op::Get(store::Key(key)), store::Reply::Value(list))
            }
            _ => return None,
        };
        let stage = match event.stage {
            Stage::Invoke => Stage::Invoke,
            Stage::Ok(Reply::Committed(_)) => Stage::Ok(reply),
            Stage::Ok(Reply::Aborted) | Stage::Fail => Stage::Fail,
            Stage::Info => Stage::Info,
        };
        Some(Event {
            time: event.time,
            process: event.process * longest + place,
            request: event.request,
            op,
            stage,
            rank: event.rank,
        })
    })
}

const fn slowest_info(name: &'static str, about: &'static str) -> MeasureInfo {
    MeasureInfo { name, about, title: "longest latency", unit: Unit::Time, is_root: false, times: &["from", "until"] }
}

pub(super) const MEASURES: &[Measure<ShardedStore>] = &[
    Measure {
        info: slowest_info(
            "slowest-on-k1",
            "The longest latency of an operation on k1 that begins between `from` and `until`",
        ),
        sample: |history, arguments| slowest(history, arguments, true),
    },
    Measure {
        info: slowest_info(
            "slowest-elsewhere",
            "The longest latency of an operation without k1 that begins between `from` and `until`",
        ),
        sample: |history, arguments| slowest(history, arguments, false),
    },
];

fn slowest(history: &History<ShardedStore>, arguments: &Arguments, on_first: bool) -> Sample {
    let counts = |event: &&Event<Op, Reply>| {
        Some(event.time) >= arguments.time("from")
            && arguments.time("until").is_none_or(|until| event.time < until)
            && event.op.steps.iter().any(|step| step.key() == Key::List(0)) == on_first
    };
    let (mut open, mut longest, mut has_failed) = (SortedMap::new(), None, false);
    for event in history {
        if event.stage == Stage::Invoke && counts(&event) {
            open.insert(event.request, event.time);
        } else if let Some(begun) = open.remove(&event.request) {
            longest = longest.max(Some(event.time - begun));
            has_failed |= !matches!(event.stage, Stage::Ok(_));
        }
    }

    // An operation that never completed has taken at least as long as its client waited.
    let unfinished = open.values().filter_map(|begun| Some(history.last()?.time - *begun)).max();
    match longest.max(unfinished) {
        None => Sample::Nothing,
        Some(time) if has_failed || unfinished.is_some() => Sample::AtLeast(time.0),
        Some(time) => Sample::Amount(time.0),
    }
}
