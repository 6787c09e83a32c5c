//! The workload, and the reads at the end of a run.

use super::facts::PROGRAMS;
use super::{BatchJobs, Output, Program};
use splitbrain_core::node::{ClientId, Stream};
use splitbrain_core::spec::family::{Generator, ReadBack};
use splitbrain_core::spec::oracle::read_setting;

/// The number of jobs in one round of the read-back. Clients do not know how many jobs have run.
const ROUND: u32 = 4;

/// Requests jobs, and reads the output of all of them again in the end.
pub struct Clients {
    /// The number of jobs that have been read back.
    read: u32,
    /// Whether the output of further jobs may exist.
    has_more: bool,
}

impl Generator<BatchJobs> for Clients {
    fn new(_: u32) -> Self {
        Clients { read: 0, has_more: false }
    }

    /// A protocol without files keeps no output.
    fn configured(&mut self, config: &serde_json::Value) {
        self.has_more = read_setting::<Option<serde_json::Value>>(config, "file_system").is_some();
    }

    fn draw(&mut self, kind: usize, _: ClientId, _: &mut Stream) -> Program {
        PROGRAMS[kind]
    }

    fn learn(&mut self, program: &Program, output: Option<&Output>) {
        self.has_more |= matches!(program, Program::Reread(_)) && output.is_some_and(|output| !output.0.is_empty());
    }

    fn read_back(&mut self, _: &[bool]) -> Vec<ReadBack<Program>> {
        if !self.has_more {
            return Vec::new();
        }

        self.has_more = false;
        self.read += ROUND;
        (self.read - ROUND + 1..=self.read).map(|job| ReadBack::anywhere(Program::Reread(job))).collect()
    }
}
