//! Forged runs of stores with versions: copies, hints, tombstones, replies, and the steps of a coordinator.

use super::case::{Case, judged};
use super::forger::{Act, Move, done, line, n, request, stage, step, violated};
use super::{versioned_store_paxos, versioned_store_rings};
use serde_json::{Value, json};
use splitbrain::node::{Nanos, Outcome};
use splitbrain::spec::store::{self, Element, Key};
use splitbrain::spec::versioned_store::{VersionFact, VersionedStore};
use splitbrain_families::store::sessions::{Reply, parse_op};
use splitbrain_families::version_vector::Dot;
use splitbrain_stores::families::versioned_store::Version;
use std::collections::BTreeSet;

pub type VersionAct = Act<VersionedStore>;
pub type VersionMove = Move<VersionedStore>;
pub type VersionCase = Case<VersionedStore>;

/// Plays all cases, and returns the checks that they violate.
pub fn covered() -> BTreeSet<&'static str> {
    let mut covered = judged(|| {
        let all = [versions(), copies(), tombstones(), replies(), quorums(), substitutes(), repairs()];
        all.into_iter().flatten().collect()
    });
    covered.extend(judged(versioned_store_rings::cases));
    covered.extend(versioned_store_paxos::covered());
    covered
}

pub const K1: Key = Key(0);

/// Starts a run of a store that reports its steps. Without virtual nodes, every preference list is n1, n2, n3. The
/// replicas are thus n1 and n2, and n3 is their substitute.
pub fn with(changes: Value, moves: impl IntoIterator<Item = VersionMove>) -> Vec<VersionMove> {
    let mut config = json!({
        "reports_steps": true, "copies": 2, "reads": 2, "writes": 2, "sloppy": true, "read_repair": true,
        "proxies": 0, "virtual_nodes": 0, "timeout": "100ms", "anti_entropy": "300ms", "attempts": 4,
    });
    config.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    [Move::Configured(config)].into_iter().chain(moves).collect()
}

fn version(node: u32, counter: u64, value: Option<u64>) -> Version {
    Version { time: Nanos::ZERO, dot: Dot { node: n(node), counter }, value: value.map(Element) }
}

/// The version of c1's write.
pub fn five() -> Version {
    version(1, 1, Some(5))
}

/// The version of c2's write.
fn six() -> Version {
    version(2, 1, Some(6))
}

fn issues(client: u32, version: Version) -> VersionAct {
    Act::Write(VersionFact::Issued { request: request(client, 1), version, replicas: vec![n(1), n(2)] })
}

pub fn stores(versions: &[Version]) -> VersionAct {
    Act::Write(VersionFact::Stored { key: K1, versions: versions.to_vec() })
}

fn hints(target: u32) -> VersionAct {
    Act::Write(VersionFact::Hinted { key: K1, target: n(target), versions: vec![five()] })
}

fn compares(peer: u32, root: u64) -> VersionAct {
    Act::Tell(VersionFact::Compared { peer: n(peer), root })
}

fn coordinates(client: u32) -> VersionAct {
    Act::Tell(VersionFact::Coordinated { request: request(client, 1), replicas: vec![n(1), n(2)] })
}

/// Serves the read that n1 coordinates for c2.
pub fn serves() -> VersionAct {
    Act::Tell(VersionFact::Served { request: request(2, 1), coordinator: n(1), key: K1 })
}

fn hears(client: u32, from: u32) -> VersionAct {
    Act::Tell(VersionFact::Heard { request: request(client, 1), from: n(from) })
}

fn closes(client: u32) -> VersionAct {
    Act::Tell(VersionFact::Closed { request: request(client, 1) })
}

/// Answers the first request of a client. `context` is written as in a request.
fn returns(client: u32, values: &[u64], context: &str) -> VersionAct {
    let token = parse_op(&format!("get k1 {context}")).unwrap().token;
    done(request(client, 1), Reply::One(store::Reply::Value(values.iter().copied().map(Element).collect()), token))
}

/// n1 has created a version for c1's `put k1 5`, and has stored it.
pub fn after_put(changes: Value, moves: impl IntoIterator<Item = VersionMove>) -> Vec<VersionMove> {
    let first = [line("request n1 c1#1 put k1 5"), step(1, [issues(1, five()), stores(&[five()])])];
    with(changes, first.into_iter().chain(moves))
}

/// After the same write, both replicas have served c2's read, and n1 has their answers. Only n1 had the value.
fn after_answers(changes: Value, acts: impl IntoIterator<Item = VersionAct>) -> Vec<VersionMove> {
    let read = [
        line("request n1 c2#1 get k1"),
        step(1, [coordinates(2), serves(), hears(2, 1)]),
        step(2, [serves()]),
        step(1, [hears(2, 2)].into_iter().chain(acts)),
    ];
    after_put(changes, read)
}

fn versions() -> Vec<VersionCase> {
    let puts = |act| with(json!({}), [line("request n1 c1#1 put k1 5"), step(1, [act])]);
    let reuses = [line("request n1 c2#1 put k1 6"), step(1, [issues(2, version(1, 1, Some(6)))])];
    let later = Version { time: Nanos::from_millis(7), ..five() };
    let misplaced = VersionFact::Issued { request: request(1, 1), version: five(), replicas: vec![n(1), n(3)] };
    vec![
        Case::new("unique-versions", &["n1 created 6", "after 5"], after_put(json!({}), reuses)),
        Case::new("unique-versions", &["n1 created 6", "put k1 5"], puts(issues(1, version(1, 1, Some(6))))),
        Case::new("unique-versions", &["no client's write"], after_put(json!({}), [step(2, [stores(&[later])])])),
        Case::new("true-timestamps", &["n1 created 5", "7.00ms"], puts(issues(1, later))),
        Case::new("one-preference-list", &["[n1, n3]", "[n1, n2]"], puts(Act::Write(misplaced))),
    ]
}

fn copies() -> Vec<VersionCase> {
    let then = |node, acts: Vec<VersionAct>| after_put(json!({}), [step(node, acts)]);
    let second =
        |put, kept: &[Version]| after_put(json!({}), [line(put), step(2, [issues(2, six())]), step(1, [stores(kept)])]);
    let hands_off = Act::Write(VersionFact::HandedOff { key: K1, target: n(2) });
    let roots = |first, second| after_put(json!({}), [step(2, [compares(1, first)]), step(1, [compares(2, second)])]);
    let same_data = [step(2, [stores(&[five()]), compares(1, 7)]), step(1, [compares(2, 8)])];
    vec![
        Case::new("one-preference-list", &["n3 stored a copy"], then(3, vec![stores(&[five()])])),
        Case::new("one-preference-list", &["a hint for n3"], then(2, vec![hints(3)])),
        Case::new("no-lost-update", &["n1 dropped 5"], second("request n2 c2#1 put k1 6", &[six()])),
        Case::new("no-lost-update", &["n1 removed 5"], then(1, vec![Act::Write(VersionFact::Purged { key: K1 })])),
        Case::new("no-false-siblings", &["n1 keeps 5"], second("request n2 c2#1 put k1 6 read=n1:1", &[five(), six()])),
        Case::new("hint-delivered", &["n3 deleted", "before n2"], then(3, vec![hints(2), hands_off])),
        Case::new("tree-matches-data", &["n1 shows to n2"], roots(7, 7)),
        Case::new("tree-matches-data", &["n1 shows to n2"], after_put(json!({}), same_data)),
        Case::new("timers-on-time", &["n1", "2 times"], then(1, vec![compares(2, 7), compares(2, 7)])),
    ]
}

fn tombstones() -> Vec<VersionCase> {
    // The grace period ends after 1 s, and n1 looks for old tombstones at this time.
    let swept_at = |millis, acts: Vec<VersionAct>| {
        let tombstone = version(1, 2, None);
        let clock = Nanos::from_millis(millis);
        let moves = [
            line("request n1 c2#1 delete k1"),
            step(1, [issues(2, tombstone), stores(&[tombstone])]),
            Move::At(clock),
            step(1, [Act::Tell(VersionFact::Swept { clock })].into_iter().chain(acts)),
        ];
        after_put(json!({ "versioning": "last-write-wins", "grace": "1s" }), moves)
    };
    let purges = || Act::Write(VersionFact::Purged { key: K1 });
    vec![
        Case::new("tombstones-expire", &["n1 removed", "before its grace"], swept_at(999, vec![purges()])),
        Case::new("tombstones-expire", &["n1 keeps", "after its grace"], swept_at(1001, vec![compares(2, 7)])),
        Case::new("no-resurrection", &["n1 stored 5"], swept_at(1001, vec![purges(), stores(&[five()])])),
    ]
}

/// These checks also apply to a store that does not report its steps.
fn replies() -> Vec<VersionCase> {
    let strict = |moves: Vec<VersionMove>| after_put(json!({ "reports_steps": false, "sloppy": false }), moves);
    let acknowledges = || step(1, [returns(1, &[5], "read=n1:1")]);
    let get = || line("request n1 c2#1 get k1");
    let reads = |values, context| strict(vec![get(), step(1, [returns(2, values, context)])]);
    let stale = vec![step(2, [stores(&[five()])]), acknowledges(), get(), step(1, [returns(2, &[], "")])];
    vec![
        Case::new("acknowledged-is-durable", &["c1#1", "1 of 2"], strict(vec![acknowledges()])),
        Case::new("acknowledged-is-durable", &["c1#1", "1 of 2"], strict(vec![step(3, [hints(2)]), acknowledges()])),
        Case::new("exact-context", &["c2#1", "no write of 5"], reads(&[5], "")),
        Case::new("exact-context", &["c2#1", "would also replace 5"], reads(&[], "read=n1:1")),
        Case::new("strict-quorum", &["c2#1", "was acknowledged before"], strict(stale)),
    ]
}

fn quorums() -> Vec<VersionCase> {
    let writes = |act| after_put(json!({}), [step(1, [coordinates(1), hears(1, 1), act])]);
    let reads = |acts: Vec<VersionAct>| with(json!({}), [line("request n1 c2#1 get k1"), step(1, acts)]);
    let refuses = |client| Act::Answer(request(client, 1), Outcome::Refused("no"));
    let timestamps = json!({ "versioning": "last-write-wins" });
    let one_answer = vec![coordinates(2), serves(), hears(2, 1), returns(2, &[], "")];
    vec![
        Case::new("quorum-heard", &["n2 has not stored k1"], writes(hears(1, 2))),
        Case::new("quorum-heard", &["n1 refused c1#1"], writes(refuses(1))),
        Case::new("quorum-heard", &["n2 has not read k1"], reads(vec![coordinates(2), hears(2, 2)])),
        Case::new("quorum-heard", &["without asking"], reads(vec![returns(2, &[], "")])),
        Case::new("quorum-heard", &["after 1 answers, expected 2"], reads(one_answer)),
        Case::new("quorum-heard", &["context lacks 5"], after_answers(json!({}), [returns(2, &[], "")])),
        Case::new("quorum-heard", &["it has read 5"], after_answers(timestamps, [returns(2, &[], "")])),
        Case::new("quorum-heard", &["n1 gave up c2#1"], after_answers(json!({}), [refuses(2)])),
    ]
}

/// n2 does not answer c1's write, and n1 acts at this time.
fn after_silence(millis: u64, acts: impl IntoIterator<Item = VersionAct>) -> Vec<VersionMove> {
    after_put(json!({}), [step(1, [coordinates(1), hears(1, 1)]), Move::At(Nanos::from_millis(millis)), step(1, acts)])
}

fn times_out() -> VersionAct {
    Act::Tell(VersionFact::TimedOut { request: request(1, 1) })
}

fn asks_instead_of_n2(substitute: u32) -> VersionAct {
    Act::Tell(VersionFact::Substituted { request: request(1, 1), replica: n(2), substitute: n(substitute) })
}

fn substitutes() -> Vec<VersionCase> {
    let wrong_node = [times_out(), asks_instead_of_n2(1)];
    vec![
        Case::new("substitutes-asked", &["needs no substitute"], after_silence(0, [asks_instead_of_n2(3)])),
        Case::new("substitutes-asked", &["without waiting for [n2]"], after_silence(0, [closes(1)])),
        Case::new(
            "substitutes-asked",
            &["no substitute for the silent n2"],
            after_silence(100, [times_out(), closes(1)]),
        ),
        Case::new("substitutes-asked", &["continues with [n3]"], after_silence(100, wrong_node)),
        Case::new("timers-on-time", &["c1#1", "after 99"], after_silence(99, [times_out()])),
    ]
}

fn sends_repair() -> VersionAct {
    Act::Tell(VersionFact::RepairSent { request: request(2, 1), replica: n(2) })
}

fn repairs() -> Vec<VersionCase> {
    let ends = |is_on, act| after_answers(json!({ "read_repair": is_on }), [returns(2, &[5], "read=n1:1"), act]);
    vec![
        Case::new("read-repair", &["did not repair n2"], ends(true, closes(2))),
        Case::new("read-repair", &["not a read with read repair"], ends(false, sends_repair())),
    ]
}

#[test]
fn a_repairing_read_and_a_hinted_write_pass() {
    let read = after_answers(json!({}), [returns(2, &[5], "read=n1:1"), sends_repair(), closes(2)]);
    assert_eq!(violated(&stage(3, true, read, &[])), None);

    let mut write = after_silence(100, [times_out(), asks_instead_of_n2(3)]);
    write.extend([step(3, [hints(2)]), step(1, [hears(1, 3), returns(1, &[5], "read=n1:1"), closes(1)])]);
    assert_eq!(violated(&stage(3, true, write, &[])), None);
}
