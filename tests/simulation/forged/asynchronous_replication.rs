//! Forged runs for asynchronous replication.

use super::forger::{Act, Move, done, line, n, request, step};
use super::store_histories::lost_write;
use super::{Case, asynchronous_replication_mechanisms as mechanisms, judged, names};
use splitbrain::node::Nanos;
use splitbrain::spec::asynchronous_replication::{AsynchronousReplication, ReplicationFact};
use splitbrain::spec::family::FamilySpec;
use splitbrain::spec::store::{Element, Key, Op, Reply};
use splitbrain_replication::families::asynchronous_replication::{Epoch, Position, ReplicationId, Write};
use std::collections::BTreeSet;

pub type Copied = Move<AsynchronousReplication>;
pub type CopyAct = Act<AsynchronousReplication>;

pub const K: Key = Key(0);

/// Returns a position in the history that the master of an epoch began at this start.
pub fn at(epoch: u64, start: u32, offset: u64) -> Position {
    Position { id: ReplicationId { epoch: Epoch(epoch), start }, offset }
}

/// In these runs, the hash of the data is simply the number of writes.
pub fn begins(position: Position, continues: Option<Position>) -> CopyAct {
    let state = continues.map_or(0, |at| at.offset);
    Act::Tell(ReplicationFact::Began { epoch: position.id.epoch, position, continues, state })
}

pub fn changes(position: Position, write: Write) -> CopyAct {
    Act::Tell(ReplicationFact::Changed { position, write, state: position.offset })
}

fn replicates(position: Position, state: u64) -> CopyAct {
    Act::Tell(ReplicationFact::Replicated { position, state })
}

pub fn puts(position: Position) -> CopyAct {
    let op = Op::Put(K, Element(5));
    changes(position, Write::Execute { request: request(1, 1), op, expires: None })
}

pub fn written() -> CopyAct {
    done(request(1, 1), Reply::Written)
}

fn votes(candidate: u32) -> CopyAct {
    Act::Tell(ReplicationFact::Voted { epoch: Epoch(2), candidate: n(candidate) })
}

/// n1 is the master and executes a write, which n2 receives.
fn replicated() -> Vec<Copied> {
    vec![
        step(1, [begins(at(1, 1, 0), None)]),
        line("request n1 c1#1 put k1 5"),
        step(1, [puts(at(1, 1, 1))]),
        step(2, [replicates(at(1, 1, 1), 1)]),
    ]
}

/// The client has its answer.
fn acknowledged(moves: impl IntoIterator<Item = Copied>) -> Vec<Copied> {
    replicated().into_iter().chain([step(1, [written()])]).chain(moves).collect()
}

pub fn covered() -> BTreeSet<&'static str> {
    let mut covered = judged(|| [failovers(), data(), clients(), mechanisms::cases()].into_iter().flatten().collect());
    covered.insert(lost_write::<AsynchronousReplication>());
    covered
}

#[test]
fn every_invariant_of_asynchronous_replication_is_violated_by_its_own_forgery() {
    assert_eq!(covered(), &names(AsynchronousReplication::INVARIANTS) | &BTreeSet::from(["linearizable"]));
}

fn failovers() -> Vec<Case<AsynchronousReplication>> {
    let chosen = ReplicationFact::Chosen {
        epoch: Epoch(2),
        server: n(2),
        position: Some(at(1, 1, 7)),
        highest: Some(at(1, 2, 3)),
    };
    let empty = ReplicationFact::Chosen { epoch: Epoch(2), server: n(2), position: None, highest: Some(at(1, 1, 0)) };
    vec![
        Case::new("one-vote-per-epoch", &["n3", "n1", "n2", "e2"], vec![step(3, [votes(1), votes(2)])]),
        Case::new(
            "one-master-per-epoch",
            &["n2", "n1", "e1"],
            vec![step(1, [begins(at(1, 1, 0), None)]), step(2, [begins(at(1, 2, 0), None)])],
        ),
        Case::new("most-recent-promoted", &["n3", "n2", "r1.1:7", "r1.2:3"], vec![step(3, [Act::Tell(chosen)])]),
        Case::new("most-recent-promoted", &["no data", "r1.1:0"], vec![step(3, [Act::Tell(empty)])]),
        Case::new(
            "lost-only-by-failover",
            &["n1", "0 writes", "r1.1:1"],
            acknowledged([line("crash n1"), line("restart n1"), step(1, [begins(at(1, 2, 0), None)])]),
        ),
    ]
}

fn data() -> Vec<Case<AsynchronousReplication>> {
    let same = "same-data-at-position";
    vec![
        Case::new(same, &["n3", "r1.1:1", "n1"], acknowledged([step(3, [replicates(at(1, 1, 1), 9)])])),
        Case::new(same, &["n3", "r1.1:2", "no master"], acknowledged([step(3, [replicates(at(1, 1, 2), 2)])])),
        Case::new(same, &["n3", "r1.1:2", "not begun"], acknowledged([step(3, [puts(at(1, 1, 2))])])),
        // The new master has continued at the first write, so the second one of n1 belongs to an abandoned history.
        Case::new(
            same,
            &["n1", "r2.1:2"],
            acknowledged([
                step(1, [changes(at(1, 1, 2), Write::Invalidate { key: K, version: 1 })]),
                step(2, [begins(at(2, 1, 1), Some(at(1, 1, 1)))]),
                step(1, [replicates(at(2, 1, 2), 2)]),
            ]),
        ),
    ]
}

fn clients() -> Vec<Case<AsynchronousReplication>> {
    let read = |value: Vec<Element>| done(request(2, 1), Reply::Value(value));
    let asked = || line("request n1 c2#1 get k1");
    let fill = Write::Fill { key: K, value: vec![Element(5)], version: 1, expires: None };
    let early = vec![
        step(1, [begins(at(1, 1, 0), None)]),
        line("request n1 c1#1 put k1 5"),
        step(1, [puts(at(1, 1, 1)), written()]),
    ];
    let unexecuted = vec![step(1, [begins(at(1, 1, 0), None)]), line("request n1 c1#1 put k1 5"), step(1, [written()])];
    vec![
        Case::new("replies-match-data", &["n1", "c2#1", "[5]"], acknowledged([asked(), step(1, [read(Vec::new())])])),
        Case::new("replies-match-data", &["n1", "c1#1", "not executed"], unexecuted),
        Case::new("confirmed-by-replicas", &["n1", "c1#1", "0 of 1"], early),
        Case::new(
            "removed-for-a-reason",
            &["n1", "k1", "no expiry time"],
            acknowledged([step(1, [changes(at(1, 1, 2), Write::Expire { key: K, now: Nanos(7) })])]),
        ),
        Case::new(
            "removed-for-a-reason",
            &["n1", "k1", "no limit"],
            acknowledged([step(1, [changes(at(1, 1, 2), Write::Evict(K))])]),
        ),
        Case::new(
            "no-late-fill",
            &["k1", "v1", "v2"],
            acknowledged([step(
                1,
                [changes(at(1, 1, 2), Write::Invalidate { key: K, version: 2 }), changes(at(1, 1, 3), fill)],
            )]),
        ),
    ]
}
