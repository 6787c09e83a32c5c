//! Forged runs for the file system.

use super::case::{Case, judged};
use super::chunked_files_words::*;
use super::forger::{Act, Move, done, line, n, request, stage, step, violated};
use splitbrain::node::Outcome;
use splitbrain::spec::chunked_files::{ChunkedFiles, FileFact, Reply};
use splitbrain::spec::replicated_log::{LogFact, Term};
use splitbrain_files::families::chunked_files::Chunk;
use std::collections::BTreeSet;

type Cases = Vec<Case<ChunkedFiles>>;

pub fn covered() -> BTreeSet<&'static str> {
    judged(cases)
}

pub fn cases() -> Cases {
    [of_masters(), names(), leases(), versions(), mutations(), reads(), locations(), repair()]
        .into_iter()
        .flatten()
        .collect()
}

fn names() -> Cases {
    const NAMES: &str = "linearizable-namespace";
    let create = || line("request n1 c1#1 create f1");
    let elected = tells(FileFact::Logged { fact: LogFact::Elected { term: Term(2) } });
    vec![
        Case::new(
            NAMES,
            &["c1#1", "`done`", "expected `exists`"],
            after_start([create(), step(1, [executes(1, 1, 1), done(request(1, 1), Reply::Done)])]),
        ),
        Case::new(NAMES, &["twice"], after_start([create(), step(1, [executes(1, 1, 1), executes(2, 1, 1)])])),
        Case::new(NAMES, &["c2#1", "nobody has asked"], after_start([step(1, [executes(1, 2, 1)])])),
        Case::new(NAMES, &["h1", "f7"], after_start([step(1, [allocates(1, 7, 0, 1)])])),
        Case::new(NAMES, &["n2", "does not lead"], after_start([step(2, takes_over().into_iter().skip(1))])),
        Case::new(
            NAMES,
            &["n1", "position 1", "at least 2"],
            after_append([step(1, [elected, tells(FileFact::TookOver { index: 1, at: ms(0) })])]),
        ),
        Case::new("copy-on-write", &["h2 replaces h1"], after_append([step(1, [allocates(3, 1, 0, 2)])])),
        Case::new(
            "copy-on-write",
            &["n2", "h1", "snapshot"],
            after_append([
                line("request n1 c1#2 snapshot f1 f3"),
                step(1, [executes(3, 1, 2)]),
                step(2, [orders(2, 1, &["a"], 0)]),
            ]),
        ),
    ]
}

fn leases() -> Cases {
    const LEASE: &str = "one-lease";
    let append = || line("request n1 c1#2 append f1 b");
    vec![
        Case::new(LEASE, &["n1", "500ms before"], after_append([Move::At(ms(100)), step(1, [reclaims(1, 100)])])),
        // The master claims a time that has not come yet.
        Case::new(LEASE, &["n1", "700ms", "true time"], after_append([step(1, [reclaims(1, 700)])])),
        Case::new(
            LEASE,
            &["h1", "600ms before the lease for version 1 ended"],
            after_append([step(3, [raises(1, 2)]), step(1, [logs(3, 1, 2, &[3])])]),
        ),
        // The primary uses its margin.
        Case::new(
            LEASE,
            &["n2", "ended"],
            after_append([Move::At(ms(550)), append(), step(2, [orders(2, 1, &["b"], 550)])]),
        ),
        // The primary claims a time within its lease, but the request came later.
        Case::new(
            LEASE,
            &["n2", "100ms", "from 900ms"],
            after_append([Move::At(ms(900)), append(), step(2, [orders(2, 1, &["b"], 100)])]),
        ),
        Case::new(LEASE, &["n3", "not the primary"], after_append([append(), step(3, [orders(2, 1, &["b"], 0)])])),
    ]
}

fn versions() -> Cases {
    const STALE: &str = "no-stale-replica";
    let located = FileFact::Located { chunk: Chunk(1), version: 2, replicas: vec![n(3)], shadow: false };
    let drops = |corrupt| Act::Write(FileFact::Dropped { chunk: Chunk(1), corrupt });
    vec![
        Case::new(STALE, &["n3", "version 2"], after_append([step(1, [tells(located)])])),
        Case::new(STALE, &["before n2 had it"], after_start([step(1, [allocates(1, 1, 0, 1), logs(2, 1, 1, &[2])])])),
        Case::new("only-garbage-collected", &["n3", "current"], after_append([step(3, [drops(false)])])),
        Case::new("only-garbage-collected", &["n3", "nothing has damaged"], after_append([step(3, [drops(true)])])),
        // The original is in no file, but the copy that replaces it has no data yet.
        Case::new(
            "only-garbage-collected",
            &["n3", "current"],
            after_copy([line("request n1 c1#3 delete f1"), step(1, [executes(5, 1, 3)]), step(3, [drops(false)])]),
        ),
    ]
}

/// Continues after f3 has become a snapshot of f1, and has got the unfinished copy h2.
fn after_copy(more: impl IntoIterator<Item = FileMove>) -> Vec<FileMove> {
    let copy = [line("request n1 c1#2 snapshot f1 f3"), step(1, [executes(3, 1, 2), allocates(4, 3, 0, 2)])];
    after_append(copy.into_iter().chain(more))
}

fn mutations() -> Cases {
    const EVERYWHERE: &str = "acknowledged-everywhere";
    let applied = |op, offset, content: &[&str], reply| {
        after_append([
            line(op),
            step(2, [orders(2, offset, &["b"], 0), stores(1, 1, 2, content)]),
            step(3, [stores(1, 1, 2, content)]),
            step(1, [done(request(1, 2), reply)]),
        ])
    };
    let append = "request n1 c1#2 append f1 b";
    let only_primary = [
        line(append),
        step(2, [orders(2, 1, &["b"], 0), stores(1, 1, 2, &["a", "b"])]),
        step(1, [done(request(1, 2), written(2, 1, &[2, 3]))]),
    ];
    let refuses = Act::Answer(request(1, 2), Outcome::Refused("too long"));
    let extends_none = Act::Tell(FileFact::Extending { leases: 0 });
    vec![
        Case::new("serial-order", &["n3", "mutation 3"], after_append([step(3, [stores(1, 1, 3, &["a"])])])),
        Case::new("serial-order", &["two mutations"], after_append([step(2, [orders(1, 1, &["a"], 0)])])),
        Case::new("serial-order", &["n2", "c1#1 twice"], after_append([step(2, [admits(1), admits(1)])])),
        Case::new("one-lease", &["extend 0 leases", "used 1"], after_append([step(2, [admits(1), extends_none])])),
        Case::new(EVERYWHERE, &["c1#2", "n3"], after_append(only_primary)),
        Case::new(EVERYWHERE, &["c1#2", "names [n2]"], applied(append, 1, &["a", "b"], written(2, 1, &[2]))),
        Case::new(
            EVERYWHERE,
            &["h1 is not chunk 1 of f1"],
            applied("request n1 c1#2 write f1 5 b", 1, &["a", "b"], written(2, 1, &[2, 3])),
        ),
        Case::new(
            EVERYWHERE,
            &["h1 is not the last chunk of f2"],
            applied("request n1 c1#2 append f2 b", 1, &["a", "b"], written(2, 1, &[2, 3])),
        ),
        Case::new("atomic-append", &["c1#2", "not free"], applied(append, 0, &["b"], written(2, 0, &[2, 3]))),
        Case::new("atomic-append", &["padded blocks 0..4"], after_append([step(2, [orders(2, 0, &[""; 4], 0)])])),
        Case::new("atomic-append", &["c1#2", "refused"], after_append([line(append), step(1, [refuses])])),
        Case::new("defined-regions", &["\"z\"", "no client"], after_append([step(2, [orders(2, 1, &["z"], 0)])])),
    ]
}

fn reads() -> Cases {
    const REGIONS: &str = "defined-regions";
    let returns = |reply| after_append([line("request n1 c2#1 read f1 0"), step(1, [done(request(2, 1), reply)])]);
    vec![
        Case::new(REGIONS, &["c2#1", "\"a\" was acknowledged"], returns(data(1, 1, &[]))),
        Case::new(REGIONS, &["c2#1", "at least version 1"], returns(data(1, 0, &[]))),
        Case::new(REGIONS, &["c2#1", "no server has version 9"], returns(data(1, 9, &["a"]))),
        Case::new(
            REGIONS,
            &["c2#1", "h2", "at least version 1"],
            after_copy([line("request n1 c2#1 read f3 0"), step(1, [done(request(2, 1), data(2, 0, &[]))])]),
        ),
    ]
}

/// n2 caches the location of f1, the file is deleted through `deleter`, and n2 reads it again at a later time.
fn stale_read(deleter: u32, at: u64) -> Vec<FileMove> {
    let delete = if deleter == 2 { "request n2 c1#2 delete f1" } else { "request n1 c1#2 delete f1" };
    after_append([
        line("request n2 c2#1 read f1 0"),
        step(1, [tells(FileFact::Consulted { request: request(2, 1) })]),
        step(2, [tells(FileFact::Cached { request: request(2, 1), at: ms(0) })]),
        Move::At(ms(10)),
        line(delete),
        step(1, [executes(3, 1, 2)]),
        step(deleter, [done(request(1, 2), Reply::Done)]),
        Move::At(ms(at)),
        line("request n2 c3#1 read f1 0"),
        step(2, [tells(FileFact::CacheUsed { age: ms(0) }), done(request(3, 1), data(1, 1, &["a"]))]),
    ])
}

fn locations() -> Cases {
    const FRESH: &str = "fresh-locations";
    let copies = |index| tells(FileFact::Copied { index });
    vec![
        Case::new(FRESH, &["c3#1", "h1 is not at this place", "500ms old"], stale_read(1, 500)),
        Case::new(FRESH, &["c3#1", "20.0ms old"], stale_read(2, 20)),
        Case::new(FRESH, &["n2", "501ms"], after_start([step(2, [tells(FileFact::CacheUsed { age: ms(501) })])])),
        Case::new(
            FRESH,
            &["n2 from report 9 of life 1", "report 1 of life 2"],
            after_start([step(1, [hears(2, 1, false), hears(1, 9, true)])]),
        ),
        Case::new(FRESH, &["n2", "position 5", "position 4"], after_start([step(2, [copies(5), copies(4)])])),
        Case::new(
            FRESH,
            &["n2", "neither"],
            after_start([step(2, [tells(FileFact::Consulted { request: request(1, 1) })])]),
        ),
    ]
}

#[test]
fn a_read_may_be_stale_within_the_timeout_of_the_cache() {
    assert_eq!(violated(&stage(3, true, stale_read(1, 499), &[])), None);
}

#[test]
fn a_new_lease_or_a_restart_lets_a_primary_repeat_a_request() {
    let moves = [step(2, [admits(1), admits(2)]), line("crash n2"), line("restart n2"), step(2, [admits(2)])];
    assert_eq!(violated(&stage(3, true, after_start(moves), &[])), None);
}

#[test]
fn a_late_report_may_add_a_replica() {
    let moves = after_start([step(1, [hears(1, 5, true), hears(1, 4, false)])]);
    assert_eq!(violated(&stage(3, true, moves, &[])), None);
}

fn repair() -> Cases {
    // h1 and h2 are only on n2. The master begins new versions of both.
    let cloning = |more: Vec<FileMove>| {
        let begun = [
            step(1, [allocates(1, 1, 0, 1), allocates(2, 2, 0, 2)]),
            step(2, [stores(1, 1, 0, &[]), stores(2, 1, 0, &[])]),
            step(1, [logs(3, 1, 1, &[2]), logs(4, 2, 1, &[2]), reclaims(1, 0), reclaims(2, 0)]),
            step(2, [raises(1, 2), raises(2, 2)]),
        ];
        after_start(begun.into_iter().chain(more))
    };
    let both = vec![
        Move::At(ms(20)),
        step(3, [stores(1, 2, 0, &[]), stores(2, 2, 0, &[])]),
        step(1, [logs(5, 1, 2, &[2, 3]), logs(6, 2, 2, &[2, 3])]),
    ];
    let misses = tells(FileFact::Missed { server: n(3), heartbeats: 4 });
    let prefers = tells(FileFact::Preferred { chunk: Chunk(1), replicas: 2, fewest: 1 });
    vec![
        Case::new("clone-limits", &["h1", "2 replicas", "with 1 waits"], after_start([step(1, [prefers])])),
        Case::new("clone-limits", &["n1", "2 clones", "at most 1"], cloning(both)),
        Case::new("clone-limits", &["n3", "5.00ms"], cloning(vec![Move::At(ms(5)), step(3, [stores(1, 2, 0, &[])])])),
        Case::new("replica-count", &["[n2, n2]"], cloning(vec![step(1, [logs(5, 1, 2, &[2, 2])])])),
        Case::new(
            "replica-count",
            &["h1", "[]"],
            after_append([step(2, [releases(1)]), step(1, [logs(3, 1, 2, &[])])]),
        ),
        Case::new("failure-detected", &["n1", "n3", "4 silent"], after_start([step(1, [misses])])),
    ]
}
