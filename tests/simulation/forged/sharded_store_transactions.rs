//! Forged runs for the requests and transactions of the sharded store.

use super::atomic_commit::{list, op, txn};
use super::case::Case;
use super::forger::{done, line, request, step};
use super::sharded_store::{G1, G2, S1, ShardMove, story, tells};
use splitbrain::spec::atomic_commit::{Decision, Key, Reply, Value};
use splitbrain::spec::sharded_store::{ShardFact, ShardedStore};
use splitbrain_commit::families::sharded_store::{Group, Shard, Stage};

const BOTH: &str = "append k1 1; read k2";

fn reaches(group: Group, after: u64, stage: Stage) -> ShardMove {
    tells(ShardFact::Transaction { group, after, txn: txn(1), stage })
}

fn prepares(group: Group, after: u64, text: &str, reads: &[Value]) -> ShardMove {
    reaches(group, after, Stage::Prepared(op(text).steps, reads.to_vec()))
}

/// A client asks, and a group executes the request alone. `after` must differ between executions of a group.
fn executes(group: Group, after: u64, client: u32, text: &str, reads: &[Value]) -> [ShardMove; 2] {
    let request = request(client, 1);
    let executed = ShardFact::Executed { group, after, request, op: op(text), reads: reads.to_vec() };
    [line(format!("request n1 {request} {text}").leak()), tells(executed)]
}

/// g1 coordinates t1.1 and has prepared its own part.
fn begun(then: impl IntoIterator<Item = ShardMove>) -> Vec<ShardMove> {
    let asked = line("request n1 c1#1 append k1 1; read k2");
    let moves = [asked, reaches(G1, 0, Stage::Began(request(1, 1), op(BOTH))), prepares(G1, 1, "append k1 1", &[])];
    story(moves.into_iter().chain(then))
}

/// Both groups have prepared t1.1, and it has committed.
fn committed(then: impl IntoIterator<Item = ShardMove>) -> Vec<ShardMove> {
    let moves = [prepares(G2, 1, "read k2", &[list(&[])]), reaches(G1, 2, Stage::Decided(Decision::Commit))];
    begun(moves.into_iter().chain(then))
}

fn appended(then: impl IntoIterator<Item = ShardMove>) -> Vec<ShardMove> {
    story(executes(G1, 1, 1, "append k1 1", &[]).into_iter().chain(then))
}

pub fn cases() -> Vec<Case<ShardedStore>> {
    [between_groups(), alone(), ranges()].into_iter().flatten().collect()
}

fn between_groups() -> Vec<Case<ShardedStore>> {
    use Decision::{Abort, Commit};
    let refuses = || reaches(G2, 2, Stage::Refused);
    vec![
        Case::new("commit-validity", &["k2 has not prepared"], begun([reaches(G1, 2, Stage::Decided(Commit))])),
        Case::new("abort-non-triviality", &["t1.1 aborts"], begun([reaches(G1, 2, Stage::Decided(Abort))])),
        Case::new("agreement", &["k2", "abort"], committed([refuses(), reaches(G2, 2, Stage::Finished(Abort))])),
        Case::new("irrevocability", &["after it had"], committed([refuses(), reaches(G1, 3, Stage::Decided(Abort))])),
        Case::new("forget-safe", &["k1 has not executed"], committed([reaches(G1, 2, Stage::Forgotten)])),
        Case::new(
            "prepared-once",
            &["g1 has prepared t1.1 a second time"],
            committed([reaches(G1, 2, Stage::Finished(Commit)), prepares(G1, 3, "append k1 1", &[])]),
        ),
        Case::new(
            "in-doubt-holds-locks",
            &["k1 is locked by t1.1"],
            begun(executes(G1, 2, 2, "read k1", &[list(&[])])),
        ),
        Case::new(
            "faithful-reply",
            &["the reads [[3]]"],
            committed([step(1, [done(request(1, 1), Reply::Committed(vec![list(&[3])]))])]),
        ),
    ]
}

fn alone() -> Vec<Case<ShardedStore>> {
    let [_, unasked] = executes(G1, 1, 1, "append k1 1", &[]);
    let [_, again] = executes(G2, 1, 1, "append k1 1", &[]);
    let forgets = ShardFact::Remembers { group: G1, after: 1, shard: S1, requests: Vec::new() };
    vec![
        Case::new("as-requested", &["no client has made"], story([unasked])),
        Case::new("exactly-once", &["commit for c1#1"], appended([again])),
        // The value of a key follows it to another group.
        Case::new("reads-current", &["instead of [[1]]"], appended(executes(G2, 1, 2, "read k1", &[list(&[])]))),
        Case::new("exact-hand-off", &["s1 has forgotten that it has executed c1#1"], appended([tells(forgets)])),
    ]
}

fn ranges() -> Vec<Case<ShardedStore>> {
    let splits = |text: &str, split: u32| {
        let keys = (1..=4).map(Key::List).collect();
        let oversized = tells(ShardFact::Oversized { group: G2, keys, split: Shard(split) });
        story(executes(G2, 1, 1, text, &[]).into_iter().chain([oversized]))
    };
    vec![
        Case::new("split-when-large", &["only 1 keys"], splits("append k2 1", 3)),
        Case::new("split-when-large", &["at s3, which is not the middle"], splits("append k2 1; append k3 2", 2)),
    ]
}
