//! The workload `key-value` uses the checker and the measures that all stores have.

use super::{Call, Op, Reply, Servers};
use splitbrain_core::node::Family;
use splitbrain_core::spec::history::{Event, History, Stage};
use splitbrain_core::spec::history_check::HistoryCheck;
use splitbrain_core::spec::measure::Measure;
use splitbrain_families::store;
use splitbrain_families::store::linearizable::{LINEARIZABLE, linearizable_check};
use splitbrain_families::store::measures::{lost_appends_measure, lost_writes_measure, stale_reads_measure};

pub struct Store;

impl Family for Store {
    type Op = store::Op;
    type Reply = store::Reply;
    type Fact = ();
}

pub const CHECK: HistoryCheck<Servers> = HistoryCheck {
    invariant: LINEARIZABLE,
    guaranteed: true,
    check: |history| (linearizable_check::<Store>(true).check)(&on_store(history)),
};

const OF_STORES: [Measure<Store>; 3] = [stale_reads_measure(), lost_writes_measure(), lost_appends_measure()];
pub const MEASURES: &[Measure<Servers>] = &[measure::<0>(), measure::<1>(), measure::<2>()];

const fn measure<const PLACE: usize>() -> Measure<Servers> {
    Measure {
        info: OF_STORES[PLACE].info,
        sample: |history, given| (OF_STORES[PLACE].sample)(&on_store(history), given),
    }
}

/// Returns the same events, or none for another workload.
pub fn on_store(history: &History<Servers>) -> History<Store> {
    let convert = |&Event { time, process, request, ref op, ref stage, rank }: &Event<Op, Reply>| {
        let Call::Store(op) = op.call else { return None };
        let stage = match stage {
            Stage::Invoke => Stage::Invoke,
            Stage::Ok(Reply::Store(reply)) => Stage::Ok(reply.clone()),
            Stage::Ok(_) | Stage::Fail => Stage::Fail,
            Stage::Info => Stage::Info,
        };
        Some(Event { time, process, request, op, stage, rank })
    };
    history.iter().filter_map(convert).collect()
}

/// Makes all operations of a store look like plain reads, for the comparison of the final ones.
pub fn as_reads(history: &History<Servers>) -> History<Servers> {
    let mut reads = history.clone();
    for Event { op, stage, .. } in &mut reads {
        if let Call::Store(own) = op.call {
            op.call = Call::Read(Some(own.key()));
        }
        if let Stage::Ok(Reply::Store(reply)) = stage {
            *stage = Stage::Ok(Reply::Value(serde_json::json!(reply)));
        }
    }
    reads
}
