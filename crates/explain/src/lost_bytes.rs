//! Finds the calls that may have destroyed a write which the evidence names.
//!
//! Nobody knows how a program encodes a value. But what it stores of a write, it stores before the answer. So this
//! follows all bytes that a node has written between the request and the answer.

use crate::happened_before::names_of_evidence;
use splitbrain_core::node::{NodeId, RequestId, SortedMap, SortedSet};
use splitbrain_core::programs::external::{FileChange, FileEffect};
use splitbrain_core::programs::failpoints::ObservedCall;
use splitbrain_core::programs::places::CallKind;
use splitbrain_core::spec::evidence::{Evidence, names_in};
use splitbrain_engine::observe::trace::{Line, Recording, TraceEvent};
use splitbrain_engine::transcript::words::begins_step;
use std::ops::Range;

/// A name that more operations have, such as a key, does not tell which one is lost.
const OPERATIONS_OF_NAME_MAX: usize = 2;

/// The latest suspects are the most likely.
const DESTRUCTIONS_MAX: usize = 8;

/// A change that has removed or overwritten bytes, or a write that a power failure has undone.
pub struct Destruction<'r> {
    /// Its index in the trace.
    pub line: usize,
    /// The change of the file.
    pub change: &'r FileChange,
    /// Why it is a suspect.
    pub harm: Harm,
}

/// What a change has to do with a lost write.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Harm {
    /// It destroys bytes that were written during the request.
    Destroys(RequestId),
    /// It has written bytes during the request, and they were not on the disk when the power failed.
    IsLost(RequestId),
    /// It is the last change that removes bytes, which may include a later copy.
    MayDestroyCopy,
}

/// An operation that has had its answer.
struct Operation {
    request: RequestId,
    /// From its beginning to the first reply, as indexes in the trace.
    lines: Range<usize>,
}

/// Some bytes of a file.
struct Extent<'r> {
    file: u64,
    path: &'r str,
    bytes: Range<usize>,
    write: &'r (usize, FileChange),
}

impl Extent<'_> {
    fn is_destroyed_by(&self, FileChange { file, path, does }: &FileChange) -> bool {
        match does {
            FileEffect::Writes(bytes) => {
                *file == self.file && bytes.start <= self.bytes.start && self.bytes.end <= bytes.end
            }
            FileEffect::Resizes(size) => *file == self.file && *size < self.bytes.end,
            FileEffect::Renames => *file != self.file && path == self.path,
            FileEffect::Removes => *file == self.file && path == self.path,
            FileEffect::Loses(all) => {
                *file == self.file && all.iter().any(|lost| lost.start < self.bytes.end && self.bytes.start < lost.end)
            }
        }
    }
}

/// Returns the suspects in their order. There are none unless the evidence names an operation that has stored bytes.
pub fn destructions<'r>(recording: &'r Recording, evidence: &Evidence) -> Vec<Destruction<'r>> {
    let mut by_node: SortedMap<NodeId, Vec<&(usize, FileChange)>> = SortedMap::new();
    for change @ (line, _) in &recording.file_changes {
        recording.lines[*line].node.into_iter().for_each(|node| by_node.entry(node).or_default().push(change));
    }
    if by_node.is_empty() {
        return Vec::new();
    }

    // Of several operations, the last is the read that shows the loss.
    let operations = named_operations(&recording.lines, evidence);
    if let [_, .., read] = &operations[..] {
        by_node.values_mut().for_each(|changes| changes.retain(|(line, _)| *line < read.lines.start));
    }

    let mut all = Vec::new();
    for operation in operations {
        for changes in by_node.values() {
            let direct = of_own_bytes(&operation, changes);
            // A compaction destroys those bytes too, but keeps a copy.
            let last = direct.iter().rfind(|it| matches!(it.harm, Harm::Destroys(_)));
            all.extend(last.and_then(|last| of_later_copy(last.line, changes)));
            all.extend(direct);
        }
    }
    all.sort_by_key(|it| (it.line, it.harm == Harm::MayDestroyCopy));
    all.dedup_by_key(|it| it.line);
    all.drain(..all.len().saturating_sub(DESTRUCTIONS_MAX));
    all
}

fn named_operations(lines: &[Line], evidence: &Evidence) -> Vec<Operation> {
    let names = names_of_evidence(evidence);
    let mut by_name: SortedMap<&str, Vec<(usize, RequestId)>> = SortedMap::new();
    for (index, line) in lines.iter().enumerate() {
        let TraceEvent::Begun { request, op } = &line.what else { continue };
        let words = format!("{request} {op}");
        for name in names.iter().filter(|name| names_in(&words).any(|word| word == **name)) {
            by_name.entry(name.as_str()).or_default().push((index, *request));
        }
    }

    let answered = |(begin, request): (usize, RequestId)| {
        let is_reply =
            |it: &Line| matches!(it.what, TraceEvent::Replied { request: own, done: true, .. } if own == request);
        Some(Operation { request, lines: begin..begin + lines[begin..].iter().position(is_reply)? })
    };
    let rare = by_name.into_values().filter(|all| all.len() <= OPERATIONS_OF_NAME_MAX);
    SortedSet::from_iter(rare.flatten()).into_iter().filter_map(answered).collect()
}

/// Returns, for each file in which a node has stored bytes during an operation, the change that has left none of them.
fn of_own_bytes<'r>(operation: &Operation, changes: &[&'r (usize, FileChange)]) -> Vec<Destruction<'r>> {
    let (mut extents, mut all) = (Vec::<Extent>::new(), Vec::new());
    for write @ (line, change) in changes.iter().filter(|(line, _)| *line >= operation.lines.start) {
        let gone = Vec::from_iter(extents.extract_if(.., |extent| extent.is_destroyed_by(change)));
        let is_last = gone.first().is_some_and(|gone| extents.iter().all(|extent| extent.file != gone.file));

        match &change.does {
            // The operation replaces what it has stored itself.
            FileEffect::Writes(bytes) if operation.lines.contains(line) => {
                extents.push(Extent { file: change.file, path: &change.path, bytes: bytes.clone(), write });
            }
            // The write is to blame, and not a recovery that tidies up after it.
            FileEffect::Loses(_) => all.extend(gone.first().map(|Extent { write: (line, change), .. }| Destruction {
                line: *line,
                change,
                harm: Harm::IsLost(operation.request),
            })),
            _ if is_last => all.push(Destruction { line: *line, change, harm: Harm::Destroys(operation.request) }),
            _ => {}
        }
        if change.does == FileEffect::Renames {
            extents.iter_mut().filter(|it| it.file == change.file).for_each(|it| it.path = &change.path);
        }
    }
    all
}

/// Returns the last change of a node that shortens, removes or replaces a file, if that comes after a line.
fn of_later_copy<'r>(after: usize, changes: &[&'r (usize, FileChange)]) -> Option<Destruction<'r>> {
    let (mut sizes, mut last) = (SortedMap::<u64, usize>::new(), None);
    for (line, change) in changes {
        let size = sizes.entry(change.file).or_default();
        let destroys = match &change.does {
            FileEffect::Writes(bytes) => {
                *size = bytes.end.max(*size);
                false
            }
            FileEffect::Resizes(new) => *new < std::mem::replace(size, *new),
            FileEffect::Renames | FileEffect::Removes => *size > 0,
            FileEffect::Loses(_) => false,
        };
        if destroys && *line > after {
            last = Some(Destruction { line: *line, change, harm: Harm::MayDestroyCopy });
        }
    }
    last
}

impl Destruction<'_> {
    /// Returns the index of the line that begins its step.
    pub fn step_in(&self, lines: &[Line]) -> Option<usize> {
        lines[..self.line].iter().rposition(|line| begins_step(&line.what))
    }

    /// Returns the sort of call that has made the change, and the call itself if `calls` has it.
    pub fn call<'c>(&self, lines: &[Line], calls: &'c [ObservedCall]) -> (CallKind, Option<&'c ObservedCall>) {
        let Line { time, node, .. } = &lines[self.line];
        let FileChange { path, does, .. } = self.change;
        let kind = match does {
            FileEffect::Writes(_) | FileEffect::Loses(_) => CallKind::Write,
            FileEffect::Resizes(_) => CallKind::Resize,
            FileEffect::Renames => CallKind::Rename,
            FileEffect::Removes => CallKind::Remove,
        };

        let in_step = calls.iter().filter(|it| (Some(it.node), it.time) == (*node, *time));
        let of_kind = |kind| in_step.clone().find(|it| it.path() == Some(path) && it.place.call == kind);
        match of_kind(kind) {
            // An `open` can truncate.
            None if kind == CallKind::Resize => (kind, of_kind(CallKind::Create)),
            call => (kind, call),
        }
    }
}
