//! The workload: critical sections under random locks.

use crate::families::mutual_exclusion::{Lock, MutualExclusion, Op};
use splitbrain_core::node::{ClientId, Stream};
use splitbrain_core::spec::family::{Generator, ReadBack};
use std::collections::BTreeSet;

/// Draws a lock for each critical section.
#[derive(Clone, Debug)]
pub struct Sections {
    locks: u32,
    /// The locks whose counters clients have tried to increment, and have not read back.
    used: BTreeSet<Lock>,
}

impl Generator<MutualExclusion> for Sections {
    fn new(keys: u32) -> Self {
        Sections { locks: keys, used: BTreeSet::new() }
    }

    fn draw(&mut self, _kind: usize, _client: ClientId, draws: &mut Stream) -> Op {
        let lock = Lock(draws.below(u64::from(self.locks)) as u32);
        self.used.insert(lock);
        Op(lock)
    }

    /// A client can read a counter only in a critical section. One more increment shows that the counter contains all
    /// earlier ones, and that its lock can still be acquired.
    fn read_back(&mut self, _survivors: &[bool]) -> Vec<ReadBack<Op>> {
        std::mem::take(&mut self.used).into_iter().map(|lock| ReadBack::anywhere(Op(lock))).collect()
    }
}
