//! Reads the output files of a job, one chunk after the other.

use super::node::{Cx, Files};
use crate::families::batch_jobs::{Output, output_file};
use crate::families::chunked_files::{Op, Reply};

#[derive(Clone, Debug)]
pub struct Reader {
    /// The slot of the file system that the reads use.
    slot: usize,
    pub job: u32,
    partition: u32,
    chunk: u32,
    output: Output,
}

impl Reader {
    pub fn start(job: u32, slot: usize, files: &mut Files, cx: Cx) -> Self {
        let reader = Reader { slot, job, partition: 0, chunk: 0, output: Output::default() };
        reader.read(files, cx);
        reader
    }

    fn read(&self, files: &mut Files, cx: Cx) {
        files.call(self.slot, Op::Read(output_file(self.job, self.partition), self.chunk), cx);
    }

    /// Takes in a chunk and asks for the next one. Returns the whole output after the last file.
    pub fn on_file(&mut self, reply: Reply, files: &mut Files, cx: Cx) -> Option<Output> {
        if let Reply::Data(_, _, lines) = reply {
            // Empty blocks are padding.
            self.output.0.extend(lines.into_iter().filter(|line| !line.is_empty()));
            self.chunk += 1;
        } else {
            self.partition += 1;
            self.chunk = 0;
        }

        if self.partition == cx.config().reduces {
            return Some(std::mem::take(&mut self.output));
        }
        self.read(files, cx);
        None
    }
}
