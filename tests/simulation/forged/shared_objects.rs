//! Forged runs of shared objects: one for each rule about copies, sessions, majorities and memories.

use super::case::{Case, judged};
use super::forger::{Act, Move, done, line, n, request, stage, step, violated};
use super::{shared_objects_end, shared_objects_log};
use serde_json::{Value, json};
use splitbrain::node::{Nanos, Outcome};
use splitbrain::spec::shared_objects::{ObjectFact, SharedObjects};
use splitbrain::spec::store::{self, Element, Key};
use splitbrain_families::store::sessions::{Reply, parse_op};
use splitbrain_families::version_vector::Dot;
use std::collections::BTreeSet;

pub type ObjectAct = Act<SharedObjects>;
pub type ObjectMove = Move<SharedObjects>;
pub type ObjectCase = Case<SharedObjects>;

/// Plays all cases, and returns the checks that they violate.
pub fn covered() -> BTreeSet<&'static str> {
    let mut covered = judged(|| {
        let all = [values(), replies(), requests(), dependencies(), tokens(), majorities(), memories()];
        all.into_iter().flatten().collect()
    });
    covered.extend(judged(shared_objects_log::cases));
    covered.extend(shared_objects_end::covered());
    covered
}

const K1: Key = Key(0);

/// Starts a run of a store with this design.
pub fn of(design: Value, moves: impl IntoIterator<Item = ObjectMove>) -> Vec<ObjectMove> {
    [Move::Configured(json!({ "store_design": design }))].into_iter().chain(moves).collect()
}

pub fn model(name: &str, moves: impl IntoIterator<Item = ObjectMove>) -> Vec<ObjectMove> {
    of(json!({ "model": name }), moves)
}

fn dot(node: u32, counter: u64) -> Dot {
    Dot { node: n(node), counter }
}

fn elements(values: &[u64]) -> Vec<Element> {
    values.iter().copied().map(Element).collect()
}

/// Answers the first request of a client. `token` is written as in a request.
fn answers(client: u32, reply: store::Reply, token: &str) -> ObjectAct {
    let token = parse_op(&format!("get k1 {token}")).unwrap().token;
    done(request(client, 1), Reply::One(reply, token))
}

pub fn returns(client: u32, values: &[u64], token: &str) -> ObjectAct {
    answers(client, store::Reply::Value(elements(values)), token)
}

pub fn acknowledges(client: u32, token: &str) -> ObjectAct {
    answers(client, store::Reply::Written, token)
}

pub fn refuses(client: u32) -> ObjectAct {
    Act::Answer(request(client, 1), Outcome::Refused("no"))
}

fn accepts(client: u32, dot: Dot) -> ObjectAct {
    Act::Write(ObjectFact::Accepted { request: request(client, 1), dot })
}

fn stores(updates: &str, value: &[u64]) -> ObjectAct {
    Act::Write(ObjectFact::Stored { key: K1, updates: updates.parse().unwrap(), value: elements(value) })
}

/// c1 has put 5 at n1.
fn after_put(moves: impl IntoIterator<Item = ObjectMove>) -> Vec<ObjectMove> {
    let first = [line("request n1 c1#1 put k1 5"), step(1, [accepts(1, dot(1, 1)), stores("n1:1", &[5])])];
    model("eventual", first.into_iter().chain(moves))
}

/// n1 and n2 have concurrently accepted the updates in these requests, whose arguments are 1 and 2.
fn concurrent(requests: [&'static str; 2], moves: impl IntoIterator<Item = ObjectMove>) -> Vec<ObjectMove> {
    let first = [
        line(requests[0]),
        line(requests[1]),
        step(1, [accepts(1, dot(1, 1)), stores("n1:1", &[1])]),
        step(2, [accepts(2, dot(2, 1)), stores("n2:1", &[2])]),
    ];
    model("eventual", first.into_iter().chain(moves))
}

const PUTS: [&str; 2] = ["request n1 c1#1 put k1 1", "request n2 c2#1 put k1 2"];
const INCREMENTS: [&str; 2] = ["request n1 c1#1 inc k1 1", "request n2 c2#1 inc k1 2"];
const ADDITIONS: [&str; 2] = ["request n1 c1#1 add k1 1", "request n2 c2#1 add k1 2"];

fn values() -> Vec<ObjectCase> {
    let merges = |node, value| step(node, [stores("n1:1,n2:1", value)]);
    let second_put = [line("request n1 c2#1 put k1 6"), step(1, [accepts(2, dot(1, 2)), stores("n1:2", &[5])])];
    let later_put = [
        step(2, [stores("n1:1", &[5])]),
        line("request n2 c2#1 put k1 6"),
        step(2, [accepts(2, dot(2, 1)), stores("n1:1,n2:1", &[5])]),
    ];
    let loser_returns = [
        merges(1, &[2]),
        line("request n2 c3#1 put k1 3"),
        step(2, [accepts(3, dot(2, 2)), stores("n2:2", &[3])]),
        step(1, [stores("n1:1,n2:2", &[1])]),
    ];
    vec![
        Case::new(
            "validity",
            &["n1", "7", "k1"],
            vec![line("request n1 c1#1 get k1"), step(1, [returns(1, &[7], "")])],
        ),
        Case::new(
            "validity",
            &["n1 stored 7"],
            after_put([step(1, [Act::Write(ObjectFact::ordered(K1, Element(7)))])]),
        ),
        Case::new("strong-convergence", &["[1]", "[2]"], concurrent(PUTS, [merges(1, &[1]), merges(2, &[2])])),
        Case::new("no-lost-update", &["expected [3]"], concurrent(INCREMENTS, [merges(1, &[2])])),
        Case::new("no-lost-update", &["expected [1, 2]"], concurrent(ADDITIONS, [merges(1, &[2])])),
        Case::new("no-lost-update", &["n1 had", "n1:1"], concurrent(PUTS, [step(1, [stores("n2:1", &[2])])])),
        Case::new("latest-write-wins", &["n1:2", "[5]"], after_put(second_put)),
        Case::new("latest-write-wins", &["n1:1,n2:1", "[5]"], after_put(later_put)),
        Case::new("latest-write-wins", &["[]"], concurrent(PUTS, [merges(1, &[])])),
        Case::new("latest-write-wins", &["[1] at n1", "lost against [2]"], concurrent(PUTS, loser_returns)),
    ]
}

fn replies() -> Vec<ObjectCase> {
    let reads = |merged, read| {
        [step(1, [stores("n1:1,n2:1", merged)]), line("request n1 c3#1 get k1"), step(1, [returns(3, read, "")])]
    };
    let reads_all =
        [line("request n1 c2#1 final-read"), step(1, [done(request(2, 1), Reply::All(Default::default()))])];
    let unstored = [line("request n1 c2#1 put k1 6"), step(1, [acknowledges(2, "")])];
    vec![
        Case::new("reads-match-state", &["c3#1", "`[1]`", "[3]"], concurrent(INCREMENTS, reads(&[3], &[1]))),
        Case::new("reads-match-state", &["c3#1", "`[2]`", "[1, 2]"], concurrent(ADDITIONS, reads(&[1, 2], &[2]))),
        Case::new("reads-match-state", &["c3#1", "`[1]`", "[2]"], concurrent(PUTS, reads(&[2], &[1]))),
        Case::new("reads-match-state", &["final-read", "[5]"], after_put(reads_all)),
        Case::new("acknowledged-is-stored", &["c2#1", "not on its disk"], after_put(unstored)),
        Case::new("acknowledged-is-stored", &["another kind"], after_put([step(1, [returns(1, &[], "")])])),
    ]
}

fn requests() -> Vec<ObjectCase> {
    let pushing = |moves: Vec<ObjectMove>| of(json!({ "model": "eventual", "push": true }), moves.into_iter().skip(1));
    let second_put = [line("request n1 c2#1 put k1 6"), step(1, [accepts(2, dot(1, 2))])];
    let pushes = step(1, [Act::Tell(ObjectFact::Pushed { dot: dot(1, 1) })]);
    let supplies_nothing = step(1, [Act::Tell(ObjectFact::Supplied { peer: n(2), keys: 0 })]);
    vec![
        Case::new("executed-once", &["c1#1", "again"], after_put([step(1, [accepts(1, dot(1, 2))])])),
        Case::new("executed-once", &["c2#1", "asked for none"], after_put([step(1, [accepts(2, dot(1, 2))])])),
        Case::new("executed-once", &["n3:1", "no node"], after_put([step(2, [stores("n1:1,n3:1", &[5])])])),
        Case::new("true-refusals", &["c1#1", "has run"], after_put([step(1, [refuses(1)])])),
        Case::new("push-as-configured", &["n1 has not sent n1:1"], pushing(after_put(second_put))),
        Case::new("push-as-configured", &["n1:1", "off"], after_put([pushes])),
        Case::new("nothing-overdue", &["gossip of n2 with 0 keys"], after_put([supplies_nothing])),
    ]
}

fn executes(client: u32) -> ObjectAct {
    Act::Tell(ObjectFact::Executes { request: request(client, 1) })
}

fn applies(dot: Dot, value: u64, time: u64) -> ObjectAct {
    Act::Write(ObjectFact::Applied { dot, key: K1, value, time })
}

/// c1 has put 5 at n1, in a store that replicates single writes.
fn after_write(name: &str, moves: impl IntoIterator<Item = ObjectMove>) -> Vec<ObjectMove> {
    let first =
        [line("request n1 c1#1 put k1 5"), step(1, [executes(1), applies(dot(1, 1), 5, 1), stores("n1:1", &[5])])];
    model(name, first.into_iter().chain(moves))
}

fn dependencies() -> Vec<ObjectCase> {
    let keeps_waiting = [
        line("request n2 c2#1 get k1 read=n1:1"),
        step(2, [Act::Tell(ObjectFact::Behind { request: request(2, 1) })]),
        step(2, [applies(dot(1, 1), 5, 1), stores("n1:1", &[5])]),
        step(2, [Act::Tell(ObjectFact::Gossiped { peer: n(1) })]),
    ];
    let overtakes = [
        step(2, [applies(dot(1, 1), 5, 1)]),
        line("request n2 c2#1 put k1 6 read=n1:1"),
        step(2, [executes(2), applies(dot(2, 1), 6, 2)]),
        step(3, [applies(dot(2, 1), 6, 2)]),
    ];
    let skips = [
        line("request n1 c2#1 put k1 6"),
        step(1, [executes(2), applies(dot(1, 2), 6, 2)]),
        step(2, [applies(dot(1, 2), 6, 2)]),
    ];
    let reads_early = [line("request n2 c2#1 get k1 wrote=n1:1"), step(2, [returns(2, &[], "wrote=n1:1")])];
    let behind = Act::Tell(ObjectFact::Behind { request: request(2, 1) });
    let waits = [line("request n2 c2#1 get k1 wrote=n1:1"), step(2, [behind])];
    let keeps_own = [
        line("request n2 c2#1 put k1 6"),
        step(2, [executes(2), applies(dot(2, 1), 6, 1), stores("n2:1", &[6])]),
        step(2, [applies(dot(1, 1), 5, 1), stores("n1:1,n2:1", &[6])]),
    ];
    vec![
        Case::new("dependencies-first", &["n3", "n2:1", "depends on n1:1"], after_write("causal", overtakes)),
        Case::new("dependencies-first", &["n2", "n1:2", "out of order"], after_write("pram", skips)),
        Case::new("dependencies-first", &["c2#1", "before it had"], after_write("causal", reads_early)),
        Case::new("dependencies-first", &["c2#1", "wait"], after_write("none", waits)),
        Case::new("nothing-overdue", &["n2 has the writes", "c2#1"], after_write("causal", keeps_waiting)),
        Case::new("latest-write-wins", &["n1:1, the last to arrive"], after_write("pram", keeps_own)),
        Case::new(
            "executed-once",
            &["n2", "no such write"],
            after_write("causal", [step(2, [applies(dot(1, 1), 6, 1)])]),
        ),
    ]
}

fn tokens() -> Vec<ObjectCase> {
    let reads = |token| [line("request n1 c2#1 get k1"), step(1, [returns(2, &[5], token)])];
    let away = [line("request n2 c2#1 get k1 home=n1"), step(2, [returns(2, &[], "home=n2")])];
    let early = [line("request n2 c2#1 put k1 6 time=1"), step(2, [executes(2), applies(dot(2, 1), 6, 1)])];
    vec![
        Case::new("session-tokens", &["wrote=n1:1"], after_write("causal", [step(1, [acknowledges(1, "time=1")])])),
        Case::new("session-tokens", &["read=n1:1"], after_write("causal", reads("time=1"))),
        Case::new("session-tokens", &["time=1"], after_write("causal", reads("read=n1:1"))),
        Case::new("session-tokens", &["home=n1"], after_write("pram", reads("read=n1:1 time=1"))),
        Case::new("session-tokens", &["not the client's home"], after_write("pram", away)),
        Case::new("session-tokens", &["not later"], after_write("session", early)),
    ]
}

/// A node stores the value of a client's request under a tag.
fn tags(node: u32, number: u64, client: u32, value: u64) -> ObjectMove {
    step(node, [Act::Write(ObjectFact::Tagged { key: K1, number, request: request(client, 1), value })])
}

fn majorities() -> Vec<ObjectCase> {
    let at_one = |moves: Vec<ObjectMove>| {
        model("linearizable", [line("request n1 c1#1 put k1 5"), tags(1, 2, 1, 5)].into_iter().chain(moves))
    };
    let put = || line("request n3 c2#1 put k1 6");
    let get = || line("request n3 c2#1 get k1");
    let acknowledged = |client| step(1, [acknowledges(client, "")]);
    vec![
        Case::new("acknowledged-is-stored", &["c1#1", "only no tag"], at_one(vec![acknowledged(1)])),
        Case::new("acknowledged-is-stored", &["c2#1"], at_one(vec![tags(2, 2, 1, 5), put(), acknowledged(2)])),
        // The value is not written back, so a later read could miss it.
        Case::new("reads-match-state", &["[5]", "no tag now"], at_one(vec![get(), step(3, [returns(2, &[5], "")])])),
        Case::new(
            "reads-match-state",
            &["[]", "(2, c1#1) when"],
            at_one(vec![tags(2, 2, 1, 5), get(), step(3, [returns(2, &[], "")])]),
        ),
        Case::new("tags-increase", &["a majority had"], at_one(vec![tags(2, 2, 1, 5), put(), tags(3, 1, 2, 6)])),
        Case::new("tags-increase", &["n1 replaced"], at_one(vec![put(), tags(1, 1, 2, 6)])),
        Case::new("executed-once", &["n2 has 6"], at_one(vec![tags(2, 2, 1, 6)])),
        Case::new("executed-once", &["wrote 7", "put k1 6"], at_one(vec![put(), tags(3, 3, 2, 7)])),
    ]
}

fn buffers(sequence: u32, value: u64) -> ObjectMove {
    step(1, [Act::Write(ObjectFact::Buffered { request: request(1, sequence), key: K1, value })])
}

fn flushes(sequence: u32, value: u64) -> ObjectMove {
    step(1, [Act::Write(ObjectFact::Flushed { request: request(1, sequence), key: K1, value })])
}

fn memories() -> Vec<ObjectCase> {
    let buffered = |least: &str, moves: Vec<ObjectMove>| {
        let design = json!({ "model": "store-buffers", "buffered": [least, "1s"] });
        of(design, [line("request n1 c1#1 put k1 5"), buffers(1, 5)].into_iter().chain(moves))
    };
    let put = || line("request n1 c1#2 put k1 6");
    let swap = || line("request n1 c1#2 test-and-set k1 6");
    let swapped = step(1, [done(request(1, 2), Reply::read([]))]);
    let sees_buffer = vec![line("request n1 c2#1 get k1"), step(1, [returns(2, &[5], "")])];
    let unstored = [line("request n1 c1#1 put k1 5"), step(1, [acknowledges(1, "")])];
    let too_soon = vec![Move::At(Nanos::from_millis(99)), flushes(1, 5)];
    vec![
        Case::new("buffers-in-order", &["earlier write"], buffered("0s", vec![put(), buffers(2, 6), flushes(2, 6)])),
        Case::new("buffers-in-order", &["earlier write"], buffered("0s", vec![swap(), flushes(2, 6)])),
        Case::new("buffers-in-order", &["waits in"], buffered("0s", vec![swap(), buffers(2, 6)])),
        Case::new("buffers-in-order", &["bypasses"], buffered("0s", vec![flushes(1, 5), put(), flushes(2, 6)])),
        Case::new("buffers-in-order", &["99ms", "100ms"], buffered("100ms", too_soon)),
        Case::new("reads-match-state", &["c2#1", "has []"], buffered("0s", sees_buffer)),
        Case::new(
            "reads-match-state",
            &["test-and-set", "has [5]"],
            buffered("0s", vec![flushes(1, 5), swap(), flushes(2, 6), swapped]),
        ),
        Case::new("acknowledged-is-stored", &["neither"], model("shared-memory", unstored)),
    ]
}

/// A schedule may repeat a request. One attempt can then be refused while the other one runs.
#[test]
fn a_refusal_concerns_only_its_own_attempt() {
    let moves = after_put([line("request n2 c1#1 put k1 5"), step(2, [refuses(1)]), step(1, [acknowledges(1, "")])]);
    assert_eq!(violated(&stage(3, true, moves, &[])), None);
}

/// A node can serve several waiting requests in one step, and their answers leave after all of its records.
#[test]
fn a_resumed_read_returns_the_copy_of_that_moment() {
    let violation = |values, token| {
        let resumes = Act::Tell(ObjectFact::Resumed { request: request(2, 1) });
        let answer = returns(2, values, token);
        let moves = [
            line("request n1 c2#1 get k1"),
            line("request n1 c3#1 put k1 6"),
            step(1, [resumes, executes(3), applies(dot(1, 2), 6, 2), stores("n1:2", &[6]), answer]),
        ];
        violated(&stage(3, true, after_write("causal", moves), &[])).map(|(check, _)| check)
    };
    assert_eq!(violation(&[5], "read=n1:1 time=1"), None);
    assert_eq!(violation(&[6], "read=n1:2 time=2"), Some("reads-match-state"));
}
