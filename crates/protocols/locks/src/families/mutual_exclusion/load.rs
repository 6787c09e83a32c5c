//! The workload: critical sections under random locks.

use crate::families::mutual_exclusion::{Lock, MutualExclusion, Op};
use splitbrain_core::node::{ClientId, Stream};
use splitbrain_core::spec::family::Generator;

/// Draws a lock for each critical section.
#[derive(Clone, Debug)]
pub struct Sections {
    locks: u32,
}

impl Generator<MutualExclusion> for Sections {
    fn new(keys: u32) -> Self {
        Sections { locks: keys }
    }
    fn draw(&mut self, _kind: usize, _client: ClientId, draws: &mut Stream) -> Op {
        Op(Lock(draws.below(u64::from(self.locks)) as u32))
    }
    fn learn(&mut self, _op: &Op, _reply: Option<&u64>) {}
}
