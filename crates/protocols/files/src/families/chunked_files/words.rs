//! Files, chunks and operations.

use splitbrain_core::node::{NodeId, debug_is_display, serialised_as_text};
use splitbrain_core::spec::field::field_values;
use std::fmt;
use std::sync::Arc;

/// The name of a file, printed as `f1`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Path(pub u64);

/// The handle of a chunk, printed as `h1`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Chunk(pub u32);

/// The smallest unit of data. An empty one is padding.
pub type Block = Arc<str>;

/// An operation that a client can request.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Op {
    /// Creates an empty file.
    Create(Path),
    /// Deletes a file.
    Delete(Path),
    /// Renames a file, unless the new name exists.
    Rename(Path, Path),
    /// Copies a file, unless the new name exists.
    Snapshot(Path, Path),
    /// Writes blocks at an offset.
    Write(Path, u32, Vec<Block>),
    /// Appends a record at least once, at an offset that the file system chooses.
    Append(Path, Vec<Block>),
    /// Reads the chunk with this index.
    Read(Path, u32),
}

/// The place of the blocks that one mutation has written.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Extent {
    /// The chunk.
    pub chunk: Chunk,
    /// The version of the chunk and the serial number of the mutation.
    pub order: (u32, u32),
    /// The first block within the chunk.
    pub offset: u32,
    /// The servers that have it.
    pub replicas: Vec<NodeId>,
}

/// The result of an operation.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Reply {
    /// The namespace has changed.
    Done,
    /// The file or the chunk does not exist.
    NotFound,
    /// The new name exists already.
    Exists,
    /// The blocks are written.
    Written(Vec<Extent>),
    /// A chunk with its version and its blocks.
    Data(Chunk, u32, Vec<Block>),
}

impl fmt::Display for Path {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "f{}", self.0)
    }
}

impl fmt::Display for Chunk {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "h{}", self.0)
    }
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Op::Create(path) => write!(f, "create {path}"),
            Op::Delete(path) => write!(f, "delete {path}"),
            Op::Rename(from, to) => write!(f, "rename {from} {to}"),
            Op::Snapshot(from, to) => write!(f, "snapshot {from} {to}"),
            Op::Write(path, offset, blocks) => write!(f, "write {path} {offset} {}", blocks.join(" ")),
            Op::Append(path, blocks) => write!(f, "append {path} {}", blocks.join(" ")),
            Op::Read(path, index) => write!(f, "read {path} {index}"),
        }
    }
}

impl fmt::Display for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Reply::Done => f.write_str("done"),
            Reply::NotFound => f.write_str("not found"),
            Reply::Exists => f.write_str("exists"),
            Reply::Written(extents) => {
                f.write_str("written to")?;
                extents.iter().try_for_each(|extent| write!(f, " {}+{}", extent.chunk, extent.offset))
            }
            Reply::Data(chunk, version, blocks) => write!(f, "{chunk} v{version}: {}", blocks.join(",")),
        }
    }
}

debug_is_display!(Path, Chunk, Op, Reply);
serialised_as_text!(Path, Chunk, Op, Reply);
field_values! {
    Path: ["f1"];
    Chunk: ["h1"];
    Op: [];
    Reply: [];
}

pub(super) fn parse(text: &str) -> Option<Op> {
    let path = |word: &str| word.strip_prefix('f')?.parse().ok().map(Path);
    let number = |word: &str| word.parse::<u16>().ok().map(u32::from);
    let blocks = |words: &[&str]| (!words.is_empty()).then(|| words.iter().map(|word| Block::from(*word)).collect());
    Some(match &text.split_whitespace().collect::<Vec<_>>()[..] {
        ["create", name] => Op::Create(path(name)?),
        ["delete", name] => Op::Delete(path(name)?),
        ["rename", from, to] => Op::Rename(path(from)?, path(to)?),
        ["snapshot", from, to] => Op::Snapshot(path(from)?, path(to)?),
        ["write", name, offset, data @ ..] => Op::Write(path(name)?, number(offset)?, blocks(data)?),
        ["append", name, data @ ..] => Op::Append(path(name)?, blocks(data)?),
        ["read", name, index] => Op::Read(path(name)?, number(index)?),
        _ => return None,
    })
}
