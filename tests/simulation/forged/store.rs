//! Forged and valid runs for replicated stores.

use super::case::{in_turn, rejects};
use super::forger::{Act, Move, done, line, n, request, stage, step, violated};
use super::rounds::{at_end, slow_gossip};
use super::{Case, judged, names};
use serde_json::{Value, json};
use splitbrain::node::{Nanos, RequestId};
use splitbrain::spec::family::FamilySpec;
use splitbrain::spec::replicated_store::{Partition, Placement, ReplicatedStore, RingVersion, StoreFact, Table};
use splitbrain::spec::store::{Element, Key, Op, Reply};
use splitbrain_placement::parts::placement::{Member, Ring};
use std::collections::BTreeSet;

type StoreMove = Move<ReplicatedStore>;
type StoreAct = Act<ReplicatedStore>;

const K: Key = Key(0);
const P: Partition = Partition(0);
const REVIEWED: StoreFact = StoreFact::Reviewed { ring: RingVersion(1) };

/// There are two copies, and a write needs both of them.
fn configured() -> StoreAct {
    Act::Tell(StoreFact::Configured { copies: 2, reads: 1, writes: 2, master: n(1) })
}

/// The only partition belongs to `owners` and moves to `next`.
fn adopted(ring: u64, owners: &[u32], next: &[u32]) -> StoreFact {
    let nodes = |ids: &[u32]| ids.iter().map(|id| n(*id)).collect();
    let table = Table::new(vec![Placement { owners: nodes(owners), next: nodes(next) }]);
    StoreFact::Adopted { ring: RingVersion(ring), table }
}

fn adopts(ring: u64, owners: &[u32], next: &[u32]) -> StoreAct {
    Act::Write(adopted(ring, owners, next))
}

fn aimed(ring: u64, members: &[u32]) -> StoreFact {
    StoreFact::Aimed { ring: RingVersion(ring), members: members.iter().map(|id| n(*id)).collect() }
}

/// The same quorums as in [`configured`], with all mechanisms that the oracle can check.
fn config() -> Value {
    json!({
        "copies": 2, "reads": 1, "writes": 2, "master": "n1", "virtual_nodes": 4, "zones": [],
        "suspect_after": 1, "gossip": "50ms", "read_repair": true, "write_back": true,
    })
}

/// Returns the right owners of the partition if all nodes are members.
fn on_ring() -> Vec<u32> {
    let ring = Ring::of((1..=3).map(|id| Member::plain(n(id))), 4, u64::BITS);
    ring.preference_list(0, 2).iter().map(|node| node.index() as u32 + 1).collect()
}

fn stores(writes: &[RequestId]) -> StoreAct {
    Act::Write(StoreFact::Stored { key: K, partition: P, writes: writes.to_vec() })
}

fn drops() -> StoreAct {
    Act::Write(StoreFact::Dropped { key: K, partition: P })
}

fn serves(ring: u64) -> StoreAct {
    Act::Tell(StoreFact::Served { key: K, partition: P, ring: RingVersion(ring) })
}

fn written(request: RequestId) -> StoreAct {
    done(request, Reply::Written)
}

/// n1 and n2 own the key and have stored a write, which is acknowledged.
fn acknowledged() -> Vec<StoreMove> {
    let write = request(1, 1);
    vec![
        step(1, [configured(), adopts(1, &[1, 2], &[])]),
        step(2, [adopts(1, &[1, 2], &[])]),
        step(3, [adopts(1, &[1, 2], &[])]),
        line("request n3 c1#1 put k1 5"),
        step(1, [serves(1), stores(&[write])]),
        step(2, [serves(1), stores(&[write])]),
        step(3, [written(write)]),
    ]
}

fn after_acknowledged(moves: impl IntoIterator<Item = StoreMove>) -> Vec<StoreMove> {
    acknowledged().into_iter().chain(moves).collect()
}

pub fn covered() -> BTreeSet<&'static str> {
    let mut covered = judged(|| [rings(), copies(), master(), reads()].into_iter().flatten().collect());
    covered.extend(histories());
    covered.insert(late_timers());

    let start = [adopted(1, &on_ring(), &[]), aimed(1, &[1, 2, 3])];
    let mut config = config();
    config["suspect_after"] = json!(100);
    covered.insert(slow_gossip::<ReplicatedStore>(&config, &start, &REVIEWED));
    covered
}

#[test]
fn every_invariant_of_the_replicated_store_is_violated_by_its_own_forgery() {
    let mut all = names(ReplicatedStore::INVARIANTS);
    all.extend(ReplicatedStore::HISTORY_CHECKS.iter().map(|check| check.invariant.name));
    assert_eq!(covered(), all);
}

fn rings() -> Vec<Case<ReplicatedStore>> {
    vec![
        Case::new(
            "one-table-per-version",
            &["v1", "p1: n1 n2", "n2", "p1: n2 n3"],
            vec![step(1, [configured(), adopts(1, &[1, 2], &[])]), step(2, [adopts(1, &[2, 3], &[])])],
        ),
        Case::new(
            "version-monotone",
            &["n2", "v1", "v2"],
            vec![
                step(1, [configured(), adopts(1, &[1, 2], &[])]),
                step(2, [adopts(2, &[1, 2], &[2, 3])]),
                line("crash n2"),
                line("restart n2"),
                step(2, [adopts(1, &[1, 2], &[])]),
            ],
        ),
        Case::new(
            "distinct-owners",
            &["p1", "n1 n1", "2 different"],
            vec![step(1, [configured(), adopts(1, &[1, 1], &[])])],
        ),
        Case::new("distinct-owners", &["p1", "v1", "`n1`"], vec![step(1, [configured(), adopts(1, &[1], &[])])]),
        Case::new("distinct-owners", &["n1 n2 -> n3 n3"], vec![step(1, [configured(), adopts(1, &[1, 2], &[3, 3])])]),
        Case::new("owners-serve", &["n3", "p1", "n1 n2"], after_acknowledged([step(3, [serves(1)])])),
        Case::new(
            "owners-serve",
            &["n2", "v1", "its current version is v2"],
            after_acknowledged([step(2, [adopts(2, &[1, 2], &[1, 3]), serves(1)])]),
        ),
    ]
}

fn copies() -> Vec<Case<ReplicatedStore>> {
    let (first, second) = (request(1, 1), request(2, 1));
    let moved = |before: Vec<StoreAct>| {
        after_acknowledged([
            step(1, [adopts(2, &[1, 2], &[1, 3])]),
            step(3, before),
            step(1, [adopts(3, &[1, 3], &[])]),
        ])
    };
    vec![
        Case::new("validity", &["n1", "k1", "c2#1"], after_acknowledged([step(1, [stores(&[first, second])])])),
        Case::new(
            "validity",
            &["n1", "k1", "c2#1"],
            after_acknowledged([line("request n1 c2#1 get k1"), step(1, [stores(&[first, second])])]),
        ),
        Case::new(
            "acknowledged-is-durable",
            &["n1, n2", "k1", "only n1 has it", "c2#1", "2 of the owners"],
            after_acknowledged([
                line("request n3 c2#1 put k1 6"),
                step(1, [stores(&[first, second])]),
                step(3, [written(second)]),
            ]),
        ),
        // The write is on two nodes, but one of them is not an owner.
        Case::new(
            "acknowledged-is-durable",
            &["only n1 has it", "c2#1"],
            after_acknowledged([
                line("request n3 c2#1 delete k1"),
                step(1, [stores(&[first, second])]),
                step(3, [stores(&[first, second]), written(second)]),
            ]),
        ),
        Case::new("handed-over-whole", &["p1", "v3", "n1, n3", "only n1 has it", "c1#1"], moved(vec![])),
        // The new owner lacks the acknowledged write.
        Case::new("handed-over-whole", &["only n1 has it", "c1#1"], moved(vec![stores(&[])])),
        Case::new("no-lost-key", &["n2 dropped", "only n1 has it", "c1#1"], after_acknowledged([step(2, [drops()])])),
        Case::new(
            "no-lost-key",
            &["n2 dropped", "only n1 has it"],
            after_acknowledged([
                step(1, [adopts(2, &[1, 2], &[1, 3])]),
                step(3, [stores(&[first])]),
                step(2, [drops()]),
            ]),
        ),
    ]
}

/// The master has made the first version of the ring, and then emits these facts.
fn after_first_ring(owners: &[u32], facts: impl IntoIterator<Item = StoreFact>) -> Vec<StoreMove> {
    vec![
        Move::Configured(config()),
        step(1, [adopts(1, owners, &[]), Act::Write(aimed(1, &[1, 2, 3]))]),
        step(1, facts.into_iter().map(Act::Tell)),
    ]
}

fn master() -> Vec<Case<ReplicatedStore>> {
    let right = on_ring();
    let stranger = (1..=3).find(|id| !right.contains(id)).unwrap();
    let heard = |id| StoreFact::Heard { node: n(id) };
    let suspected = |id| StoreFact::Suspected { node: n(id), dead: true };
    vec![
        Case::new("owners-on-ring", &["v1", "p1", "preference list"], after_first_ring(&[right[0], stranger], [])),
        Case::new(
            "silent-are-suspected",
            &["suspects {n2}"],
            after_first_ring(&right, [REVIEWED, suspected(2), REVIEWED]),
        ),
        Case::new(
            "wanted-members",
            &["keeps the members"],
            after_first_ring(&right, [REVIEWED, heard(2), REVIEWED, suspected(3), REVIEWED]),
        ),
        Case::new(
            "wanted-members",
            &["[n1, n2]", "not a set of the administrator"],
            after_first_ring(&right, [StoreFact::Wanted { members: vec![n(1), n(2)] }]),
        ),
    ]
}

/// A second write has reached only n1, and n3 coordinates a read.
fn during_a_write(moves: impl IntoIterator<Item = StoreMove>) -> Vec<StoreMove> {
    let before = [
        Move::Configured(config()),
        line("request n3 c1#2 put k1 6"),
        step(1, [stores(&[request(1, 2)])]),
        line("request n3 c2#1 get k1"),
    ];
    after_acknowledged(before.into_iter().chain(moves))
}

fn collects() -> StoreAct {
    let (old, new) = (vec![request(1, 1)], vec![request(1, 2)]);
    Act::Tell(StoreFact::Collected { key: K, writes: new.clone(), found: vec![(n(1), new), (n(2), old)] })
}

fn repaired(kept: RequestId) -> StoreAct {
    Act::Tell(StoreFact::Repaired { key: K, ring: RingVersion(1), writes: vec![request(1, 2)], kept: vec![kept] })
}

fn returns_the_second_write() -> StoreMove {
    step(3, [done(request(2, 1), Reply::Value(vec![Element(6)]))])
}

fn reads() -> Vec<Case<ReplicatedStore>> {
    vec![
        Case::new("read-repair", &["n3", "k1 on n2"], during_a_write([step(3, [collects(), collects()])])),
        Case::new("read-repair", &["n2", "did not store"], during_a_write([step(2, [repaired(request(1, 1))])])),
        Case::new(
            "owners-serve",
            &["n3 counted a copy of k1 from n1", "v2"],
            during_a_write([step(3, [adopts(2, &[1, 2], &[1, 3]), collects()])]),
        ),
        Case::new("written-back", &["n3 read 6 from k1"], during_a_write([returns_the_second_write()])),
    ]
}

/// A timer of two rounds never expires.
fn late_timers() -> &'static str {
    let ring = RingVersion(1);
    let plain = json!({ "gossip": "50ms", "patience": "100ms" });
    let comparing = json!({ "gossip": "50ms", "patience": "100ms", "anti_entropy": "100ms" });
    let starts = [
        (&plain, StoreFact::Coordinating { request: request(1, 1) }),
        (&plain, StoreFact::Pulling { ring }),
        (&comparing, StoreFact::Comparing { ring }),
    ];

    let (round, interval) = (StoreFact::Gossiped { ring }, Nanos::from_millis(50));
    for (config, fact) in starts {
        let start = [fact];
        let after = |rounds| at_end::<ReplicatedStore>(config, &start, &round, rounds, interval);
        assert_eq!((after(6), after(7)), (None, Some("timers-kept")), "{start:?}");
    }
    "timers-kept"
}

fn histories() -> [&'static str; 2] {
    let put = |element| (1, Op::Put(K, Element(element)), Reply::Written);
    let get = |element| (2, Op::Get(K), Reply::Value(vec![Element(element)]));
    let stale = in_turn::<ReplicatedStore>([put(5), put(6), get(5)]);

    // The second write ends after both reads. A regular register may then return the new value before the old one.
    let during_a_write = |first, second| {
        let mut history = in_turn::<ReplicatedStore>([put(5), put(6), get(first), get(second)]);
        let mut end = history.remove(3);
        end.time = history.last().unwrap().time + Nanos::from_millis(1);
        history.push(end);
        history
    };
    let inverted = during_a_write(6, 5);
    [
        rejects::<ReplicatedStore>("regular", &stale, &inverted),
        rejects::<ReplicatedStore>("linearizable", &inverted, &during_a_write(5, 6)),
    ]
}

fn holds(moves: Vec<StoreMove>) {
    assert_eq!(violated(&stage(3, true, moves, &[])), None);
}

/// A partition moves. The new owner fetches it, the master completes the change, and the old owner drops it.
#[test]
fn a_partition_may_change_hands() {
    let write = request(1, 1);
    holds(after_acknowledged([
        step(1, [adopts(2, &[1, 2], &[1, 3])]),
        step(2, [adopts(2, &[1, 2], &[1, 3]), serves(2)]),
        step(3, [adopts(2, &[1, 2], &[1, 3]), serves(2), stores(&[write])]),
        step(1, [adopts(3, &[1, 3], &[])]),
        step(2, [adopts(3, &[1, 3], &[]), drops()]),
        step(3, [adopts(3, &[1, 3], &[]), serves(3)]),
    ]));
}

/// A change is replaced by a different one. The new owner of the first may drop what it has fetched.
#[test]
fn a_change_may_be_given_up() {
    let write = request(1, 1);
    holds(after_acknowledged([
        step(1, [adopts(2, &[1, 2], &[1, 3])]),
        step(3, [adopts(2, &[1, 2], &[1, 3]), stores(&[write])]),
        step(1, [adopts(3, &[1, 2], &[])]),
        step(3, [adopts(3, &[1, 2], &[]), drops()]),
    ]));
}

/// The coordinator uses an old ring. It learns of the write only after the old owner has dropped the key.
#[test]
fn a_write_may_be_acknowledged_when_others_own_it() {
    let (first, second) = (request(1, 1), request(2, 1));
    holds(after_acknowledged([
        line("request n3 c2#1 put k1 6"),
        step(1, [stores(&[first, second]), adopts(2, &[1, 2], &[1, 3])]),
        step(2, [stores(&[first, second]), adopts(2, &[1, 2], &[1, 3])]),
        step(3, [stores(&[first, second])]),
        step(1, [adopts(3, &[1, 3], &[])]),
        step(2, [adopts(3, &[1, 3], &[]), drops()]),
        step(3, [written(second)]),
    ]));
}

/// A later write of the same client replaces its earlier one, and an acknowledged write replaces those before it.
#[test]
fn what_is_superseded_need_not_be_held() {
    let (first, second, other) = (request(1, 1), request(1, 2), request(2, 1));
    holds(after_acknowledged([
        line("request n3 c1#2 put k1 6"),
        step(1, [stores(&[second])]),
        step(2, [stores(&[second])]),
        step(3, [written(second)]),
        line("request n3 c2#1 put k1 7"),
        step(1, [stores(&[second, other])]),
        step(2, [stores(&[second, other])]),
        step(3, [written(other), done(first, Reply::Value(vec![Element(5)]))]),
        step(1, [adopts(2, &[1, 2], &[1, 3])]),
        step(3, [stores(&[second, other])]),
        step(1, [adopts(3, &[1, 3], &[])]),
        step(2, [drops()]),
    ]));
}

/// A correct run must trigger a check of every invariant.
#[test]
fn an_honest_story_asks_every_invariant_of_the_store() {
    let write = request(1, 2);
    let copies = during_a_write([
        step(3, [collects(), Act::Tell(StoreFact::Repairing { key: K, owner: n(2) })]),
        // A repair need not be durable at once.
        step(2, [repaired(write), stores(&[write])]),
        returns_the_second_write(),
        step(1, [adopts(2, &[1, 2], &[1, 3])]),
        step(3, [stores(&[write])]),
        step(1, [adopts(3, &[1, 3], &[])]),
        step(2, [drops()]),
    ]);

    let mut idle = names(ReplicatedStore::INVARIANTS);
    for story in [copies, after_first_ring(&on_ring(), [REVIEWED])] {
        let summary = stage(3, true, story, &[]);
        assert_eq!(violated(&summary), None);
        idle.retain(|name| summary.checked.contains(&(name, 0)));
    }

    // A schedule never reaches the checks at the end of a run.
    assert_eq!(idle, BTreeSet::from(["gossip-interval", "timers-kept"]));
}
