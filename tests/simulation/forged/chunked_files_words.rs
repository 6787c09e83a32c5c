//! Building blocks of forged runs of the file system. n1 is the master, and n2 and n3 are the chunk servers.

use super::case::Case;
use super::forger::{Act, Move, done, line, n, request, step};
use serde_json::{Value, json};
use splitbrain::node::{Family, Nanos};
use splitbrain::spec::chunked_files::{ChunkedFiles, FileFact, Reply};
use splitbrain::spec::replicated_log::{LogFact, Term};
use splitbrain_files::families::chunked_files::{Block, Chunk, Extent, Path};

pub type FileAct = Act<ChunkedFiles>;
pub type FileMove = Move<ChunkedFiles>;

pub fn config(masters: u32) -> Value {
    json!({
        "masters": masters, "shadows": 0, "copies": 2, "min_copies": 1, "chunk_size": 4, "files": 2, "lease": "600ms",
        "lease_margin": "60ms", "cache": "500ms", "clones": 1, "clone_time": "20ms", "annotates": true
    })
}

pub fn ms(millis: u64) -> Nanos {
    Nanos::from_millis(millis)
}

pub fn blocks(words: &[&str]) -> Vec<Block> {
    words.iter().map(|word| Block::from(*word)).collect()
}

pub fn tells(fact: FileFact) -> FileAct {
    Act::Tell(fact)
}

pub fn allocates(index: u64, path: u64, position: u32, chunk: u32) -> FileAct {
    tells(FileFact::Allocated { index, path: Path(path), position, chunk: Chunk(chunk) })
}

pub fn executes(index: u64, client: u32, sequence: u32) -> FileAct {
    tells(FileFact::Executed { index, request: request(client, sequence) })
}

pub fn reclaims(chunk: u32, at: u64) -> FileAct {
    tells(FileFact::Reclaimed { chunk: Chunk(chunk), at: ms(at) })
}

pub fn logs(index: u64, chunk: u32, version: u32, servers: &[u32]) -> FileAct {
    let replicas = servers.iter().map(|server| n(*server)).collect();
    tells(FileFact::Versioned { index, chunk: Chunk(chunk), version, replicas })
}

pub fn grants(version: u32) -> FileAct {
    tells(FileFact::Granted { chunk: Chunk(1), version, at: ms(0), since: ms(0) })
}

pub fn releases(version: u32) -> FileAct {
    Act::Write(FileFact::Released { chunk: Chunk(1), version })
}

pub fn stores(chunk: u32, version: u32, serial: u32, words: &[&str]) -> FileAct {
    Act::Write(FileFact::Stored { chunk: Chunk(chunk), version, serial, blocks: Some(blocks(words)) })
}

pub fn raises(chunk: u32, version: u32) -> FileAct {
    Act::Write(FileFact::Stored { chunk: Chunk(chunk), version, serial: 0, blocks: None })
}

/// Orders a mutation of h1 under its first lease.
pub fn orders(serial: u32, offset: u32, words: &[&str], at: u64) -> FileAct {
    Act::Write(FileFact::Ordered { chunk: Chunk(1), version: 1, serial, offset, blocks: blocks(words), at: ms(at) })
}

/// Turns c1#1 into a mutation of h1.
pub fn admits(version: u32) -> FileAct {
    tells(FileFact::Admitted { chunk: Chunk(1), version, request: request(1, 1), position: 0 })
}

/// Uses a report of n2.
pub fn hears(life: u32, number: u64, complete: bool) -> FileAct {
    tells(FileFact::Heard { server: n(2), life, number, complete })
}

pub fn written(serial: u32, offset: u32, servers: &[u32]) -> Reply {
    let replicas = servers.iter().map(|server| n(*server)).collect();
    Reply::Written(vec![Extent { chunk: Chunk(1), order: (1, serial), offset, replicas }])
}

pub fn data(chunk: u32, version: u32, words: &[&str]) -> Reply {
    Reply::Data(Chunk(chunk), version, blocks(words))
}

/// n1 wins its election and begins to act.
pub fn takes_over() -> [FileAct; 2] {
    let elected = FileFact::Logged { fact: LogFact::Elected { term: Term(1) } };
    [tells(elected), tells(FileFact::TookOver { index: 0, at: ms(0) })]
}

/// The first chunk of a file is h1 from a position in the log on. It is on both servers, and n2 has the lease.
pub fn lease(index: u64, path: u64) -> [FileMove; 4] {
    [
        step(1, [allocates(index, path, 0, 1), reclaims(1, 0)]),
        step(2, [stores(1, 1, 0, &[])]),
        step(3, [stores(1, 1, 0, &[])]),
        step(1, [logs(index + 1, 1, 1, &[2, 3]), grants(1)]),
    ]
}

pub fn after_start(more: impl IntoIterator<Item = FileMove>) -> Vec<FileMove> {
    [Move::Configured(config(1)), step(1, takes_over())].into_iter().chain(more).collect()
}

/// Continues after c1 has appended `a` to f1. The log has two entries.
pub fn after_append(more: impl IntoIterator<Item = FileMove>) -> Vec<FileMove> {
    let append = [
        line("request n1 c1#1 append f1 a"),
        step(2, [orders(1, 0, &["a"], 0), stores(1, 1, 1, &["a"])]),
        step(3, [stores(1, 1, 1, &["a"])]),
        step(1, [done(request(1, 1), written(1, 0, &[2, 3]))]),
    ];
    after_start(lease(1, 1).into_iter().chain(append).chain(more))
}

/// Turns a move of an inner layer into one of its host. Returns `None` if it concerns the clients of that layer.
pub fn lifted<I: Family, H: Family>(inner: Move<I>, wrap: fn(I::Fact) -> H::Fact) -> Option<Move<H>> {
    let act = |act| match act {
        Act::Write(fact) => Some(Act::Write(wrap(fact))),
        Act::Tell(fact) => Some(Act::Tell(wrap(fact))),
        _ => None,
    };
    match inner {
        Move::Step(node, acts) => Some(Move::Step(node, acts.into_iter().map(act).collect::<Option<_>>()?)),
        Move::Line(text) => (!text.starts_with("request")).then_some(Move::Line(text)),
        Move::At(time) => Some(Move::At(time)),
        Move::Configured(value) => Some(Move::Configured(value)),
    }
}

/// Returns the forged runs of replicated logs as runs of three masters, except those with clients of the log.
pub fn of_masters() -> Vec<Case<ChunkedFiles>> {
    use super::{application, beyond, commitment, completeness, elections, logs, slots};
    let all = [elections(), logs(), completeness(), commitment(), application(), beyond::cases(), slots::members()];

    let lift = |case: Case<_>| {
        let moves = case.moves.into_iter().map(|inner| lifted(inner, |fact| FileFact::Logged { fact }));
        let moves = [Some(Move::Configured(config(3)))].into_iter().chain(moves).collect::<Option<_>>()?;
        Some(Case::new(case.invariant, case.says, moves))
    };
    all.into_iter().flatten().filter_map(lift).collect()
}
