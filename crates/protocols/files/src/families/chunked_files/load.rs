//! The workload, and the reads at the end of a run.

use super::{Block, Chunk, ChunkedFiles, Op, Path, Reply};
use splitbrain_core::node::{ClientId, SortedMap, Stream};
use splitbrain_core::spec::family::{FamilySpec, Generator, ReadBack};
use splitbrain_core::spec::oracle::read_setting;

/// The number of chunks at the start of a file that writes can reach. Only appends create later ones.
const HEAD: u32 = 3;

/// The number of chunks that the read-back tries beyond the last one that it has found.
const LOOKAHEAD: u32 = 2;

/// What the clients have learned about a name. Operations with an unknown outcome make it an estimate.
#[derive(Clone, Copy, Default)]
struct File {
    /// The number of chunks.
    length: u32,
    /// The greatest length so far. An append that overlaps with a deletion can leave a hole of this size.
    longest: u32,
    /// The latest chunk that an append has gone to.
    tail: Option<Chunk>,
    /// The number of chunks that have been read back.
    read_back: u32,
}

impl File {
    fn resize(&mut self, length: u32) {
        self.length = length;
        self.longest = self.longest.max(length);
    }
}

/// Draws operations. Writes stay near the start of a file, so that they meet. All blocks are unique.
pub struct Clients {
    keys: u64,
    chunk_size: u64,
    drawn: u64,
    files: SortedMap<Path, File>,
}

impl Clients {
    fn file(&mut self, path: Path) -> &mut File {
        self.files.entry(path).or_default()
    }

    /// Draws the chunk for a read. Half of the reads go to where the mutations are: the start and the last chunk.
    fn chunk_to_read(&mut self, path: Path, draws: &mut Stream) -> u32 {
        let length = u64::from(self.file(path).length);
        if length <= 2 {
            return draws.below(2) as u32;
        }

        let busy = [0, 1, length - 1];
        let index = if draws.below(2) == 0 { busy[draws.below(3) as usize] } else { draws.below(length + 1) };
        index as u32
    }
}

impl Generator<ChunkedFiles> for Clients {
    fn new(keys: u32) -> Self {
        Clients { keys: keys.into(), chunk_size: 1, drawn: 0, files: SortedMap::new() }
    }

    fn configured(&mut self, config: &serde_json::Value) {
        self.chunk_size = read_setting(config, "chunk_size");
    }

    fn draw(&mut self, kind: usize, _: ClientId, draws: &mut Stream) -> Op {
        self.drawn += 1;
        let path = Path(1 + draws.below(self.keys));
        let other = Path(1 + draws.below(self.keys));
        self.file(path);
        self.file(other);

        let length = 1 + draws.below(self.chunk_size.min(3)) as usize;
        let number = self.drawn;
        let blocks = || ('a'..).take(length).map(|letter| Block::from(format!("{number}{letter}"))).collect();
        match ChunkedFiles::OPERATIONS[kind] {
            "read" => Op::Read(path, self.chunk_to_read(path, draws)),
            "append" => Op::Append(path, blocks()),
            "write" => Op::Write(path, draws.below(self.chunk_size + 2) as u32, blocks()),
            "create" => Op::Create(path),
            "delete" => Op::Delete(path),
            "rename" => Op::Rename(path, other),
            _ => Op::Snapshot(path, other),
        }
    }

    fn learn(&mut self, op: &Op, reply: Option<&Reply>) {
        match (op, reply) {
            (&Op::Read(path, index), Some(Reply::Data(..))) => {
                let file = self.file(path);
                file.resize(file.length.max(index + 1));
            }
            (&Op::Append(path, _), Some(Reply::Written(extents))) => {
                let chunk = extents.last().map(|extent| extent.chunk);
                let file = self.file(path);
                if chunk > file.tail {
                    file.tail = chunk;
                    file.resize(file.length + 1);
                }
            }
            (&Op::Delete(path), Some(Reply::Done)) => self.file(path).resize(0),
            (&(Op::Rename(from, to) | Op::Snapshot(from, to)), Some(Reply::Done)) => {
                let File { length, longest, tail, .. } = *self.file(from);
                let target = self.file(to);
                *target = File { length, longest: longest.max(target.longest), tail, ..*target };
                if matches!(op, Op::Rename(..)) {
                    self.file(from).resize(0);
                }
            }
            _ => {}
        }
    }

    /// Reads every chunk of every file. A chunk beyond the known length leads to another round.
    fn read_back(&mut self, _: &[bool]) -> Vec<ReadBack<Op>> {
        let mut reads = Vec::new();
        for (path, file) in self.files.iter_mut() {
            let end = (file.longest + LOOKAHEAD).max(HEAD);
            for index in file.read_back..end {
                reads.push(ReadBack::anywhere(Op::Read(*path, index)));
            }
            file.read_back = end;
        }
        reads
    }
}
