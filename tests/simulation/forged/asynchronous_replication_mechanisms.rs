//! Forged runs for the sentinels, disks, timers, evictions and leases of asynchronous replication.

use super::Case;
use super::asynchronous_replication::{Copied, CopyAct, K, at, begins, changes, puts, written};
use super::forger::{Act, Move, line, n, request, step};
use serde_json::{Value, json};
use splitbrain::node::{Nanos, Outcome};
use splitbrain::spec::asynchronous_replication::{AsynchronousReplication, ReplicationFact as Fact};
use splitbrain::spec::store::{Element, Key, Op};
use splitbrain_replication::families::asynchronous_replication::{Epoch, Write};

type Cases = Vec<Case<AsynchronousReplication>>;

pub fn cases() -> Cases {
    [suspicions(), promotions(), roles(), copies(), limits(), evictions(), leases()].into_iter().flatten().collect()
}

/// Begins a run in which n1 is the master, and the other nodes are sentinels. `changed` replaces some settings.
fn run(changed: Value, moves: impl IntoIterator<Item = Copied>) -> Vec<Copied> {
    let mut config = json!({
        "servers": 1, "max_keys": null, "is_cache": false,
        "mechanisms": {
            "applications": 0, "quorum": 2, "ping": "50ms", "down_after": "100ms", "failover_timeout": "600ms",
            "persistence": "always", "backlog": 100, "wait_timeout": "200ms", "min_replicas": 0, "max_lag": "300ms",
            "ttl": null, "samples": 2, "lease": null,
        },
    });
    for (key, value) in changed.as_object().expect("settings") {
        let part = if config.get(key).is_some() { &mut config } else { &mut config["mechanisms"] };
        part[key] = value.clone();
    }
    [Move::Configured(config), step(1, [begins(at(1, 1, 0), None)])].into_iter().chain(moves).collect()
}

/// Begins a run like [`run`], in which the master executes a write first.
fn after_write(changed: Value, moves: impl IntoIterator<Item = Copied>) -> Vec<Copied> {
    run(changed, [line("request n1 c1#1 put k1 5"), step(1, [puts(at(1, 1, 1))])].into_iter().chain(moves))
}

fn tells(node: u32, facts: impl IntoIterator<Item = Fact>) -> Copied {
    step(node, facts.into_iter().map(Act::Tell))
}

const TICK: Fact = Fact::Ticked { epoch: Epoch(1) };

fn suspects() -> Fact {
    Fact::Suspected { epoch: Epoch(1), master: n(1) }
}

/// The sentinel n2 emits these facts, late enough for its heartbeats.
fn sentinel(facts: impl IntoIterator<Item = Fact>) -> Vec<Copied> {
    run(json!({}), [Move::At(Nanos::from_secs(1)), tells(2, facts)])
}

fn suspicions() -> Cases {
    let down = "down-after-silence";
    let answer = Fact::HeardServer { server: n(1), leads: Some(Epoch(1)), position: Some(at(1, 1, 0)) };
    vec![
        Case::new(down, &["n2", "n1", "1 of 2"], sentinel([TICK, TICK, answer, TICK, suspects()])),
        Case::new(down, &["n2", "does not suspect its master"], sentinel([TICK, TICK, TICK])),
        Case::new(down, &["n2", "agrees", "e1"], sentinel([Fact::Agreed { epoch: Epoch(1) }])),
        Case::new("timers-on-time", &["heartbeat of n2", "50ms"], run(json!({}), [tells(2, [TICK])])),
    ]
}

fn promotions() -> Cases {
    let (quorum, epoch, position) = ("failover-by-quorum", Epoch(2), Some(at(1, 1, 0)));
    let campaign = || Fact::Voted { epoch, candidate: n(2) };
    let answer = || Fact::HeardServer { server: n(1), leads: None, position };
    let chosen = || Fact::Chosen { epoch, server: n(1), position, highest: position };
    let agreement = || Fact::HeardDown { sentinel: n(3), epoch: Epoch(1) };
    vec![
        Case::new(quorum, &["n2", "e2", "1 of 2"], sentinel([TICK, TICK, suspects(), campaign()])),
        // The agreement is older than the suspicion.
        Case::new(quorum, &["n2", "e2", "1 of 2"], sentinel([agreement(), TICK, TICK, suspects(), campaign()])),
        Case::new(
            quorum,
            &["n2", "promoted n1", "1 of 2 votes"],
            sentinel([TICK, TICK, suspects(), agreement(), campaign(), answer(), chosen()]),
        ),
        Case::new(quorum, &["n2", "n3 has not voted"], sentinel([Fact::HeardVote { voter: n(3), epoch }])),
        Case::new(quorum, &["n1", "e2", "no sentinel"], sentinel([Fact::Configured { epoch, master: n(1) }])),
        Case::new(
            "most-recent-promoted",
            &["n1", "r1.1:5", "r1.1:0"],
            run(json!({}), [tells(1, [Fact::Reported { is_master: true, position: Some(at(1, 1, 5)) }])]),
        ),
    ]
}

fn roles() -> Cases {
    let (follows, epoch) = ("follows-latest-master", Epoch(1));
    let modest = Fact::Reported { is_master: false, position: Some(at(1, 1, 0)) };
    let misleads = Act::Answer(request(1, 1), Outcome::Redirect(n(3)));
    vec![
        Case::new(follows, &["n2", "already knew"], sentinel([Fact::Configured { epoch, master: n(1) }])),
        Case::new(follows, &["n2", "voted in e1"], sentinel([Fact::Voted { epoch, candidate: n(3) }])),
        Case::new(follows, &["n1", "a role"], run(json!({}), [tells(1, [modest])])),
        Case::new(
            follows,
            &["c1#1", "n3", "n1"],
            run(json!({}), [line("request n2 c1#1 get k1"), step(2, [misleads])]),
        ),
    ]
}

fn copies() -> Cases {
    let restart = |offset| {
        let restored = Fact::Restored { position: at(1, 1, offset), state: offset };
        [line("crash n1"), line("restart n1"), tells(1, [restored])]
    };
    let resync = |is_full| tells(1, [Fact::Resynced { position: Some(at(1, 1, 0)), is_full }]);
    let second = step(1, [changes(at(1, 1, 2), Write::Invalidate { key: K, version: 1 })]);
    let late = Fact::Copied { position: at(1, 1, 0), state: 0 };
    vec![
        Case::new("kept-on-disk", &["n1", "r1.1:0", "r1.1:1"], after_write(json!({}), restart(0))),
        Case::new("kept-on-disk", &["n1", "`none`"], after_write(json!({ "persistence": "none" }), restart(1))),
        Case::new("partial-resync", &["n1", "sent all data"], after_write(json!({}), [resync(true)])),
        Case::new(
            "partial-resync",
            &["n1", "backlog has 1"],
            after_write(json!({ "backlog": 1 }), [second, resync(false)]),
        ),
        Case::new(
            "follows-latest-master",
            &["n2", "back to r1.1:0"],
            after_write(
                json!({ "servers": 2 }),
                [tells(2, [Fact::Replicated { position: at(1, 1, 1), state: 1 }, late])],
            ),
        ),
        Case::new("replies-match-data", &["c1#1", "before"], after_write(json!({}), [step(1, [puts(at(1, 1, 2))])])),
    ]
}

/// Executes the first request of a client, which writes to the key with the same number.
fn sets(client: u32, expires: Option<Nanos>) -> CopyAct {
    let op = Op::Put(Key(client - 1), Element(5));
    changes(at(1, 1, client.into()), Write::Execute { request: request(client, 1), op, expires })
}

fn limits() -> Cases {
    let (ttl, asked) = (Nanos::from_millis(500), || line("request n1 c1#1 put k1 5"));
    let expiring = |acts: Vec<CopyAct>| run(json!({ "ttl": ttl }), [asked(), step(1, acts)]);
    let expires = changes(at(1, 1, 2), Write::Expire { key: K, now: ttl });

    // The replica has been silent for two heartbeats.
    let lagging = [Move::At(ttl), tells(1, [Fact::HeardReplica { replica: n(2) }, TICK, TICK])];
    let lagging = lagging.into_iter().chain([asked(), step(1, [sets(1, None)])]);
    vec![
        Case::new(
            "enough-replicas-to-write",
            &["n1", "0 of 1"],
            run(json!({ "servers": 2, "min_replicas": 1, "max_lag": "50ms" }), lagging),
        ),
        Case::new("expires-after-ttl", &["n1", "never", "500ms"], expiring(vec![sets(1, None)])),
        Case::new("expires-after-ttl", &["n1", "1s", "500ms"], expiring(vec![sets(1, Some(ttl * 2))])),
        Case::new("expires-after-ttl", &["k1", "the time is"], expiring(vec![sets(1, Some(ttl)), expires])),
    ]
}

fn evictions() -> Cases {
    let too_many = |acts: Vec<CopyAct>| {
        let uses = |key| Act::Tell(Fact::Requested { key: Key(key) });
        let asked = [line("request n1 c1#1 put k1 5"), line("request n1 c2#1 put k2 5")];
        let writes = [uses(0), sets(1, None), uses(1), sets(2, None)];
        run(json!({ "max_keys": 1 }), asked.into_iter().chain([step(1, writes.into_iter().chain(acts))]))
    };
    let draws = |keys: &[u32]| Act::Tell(Fact::Sampled { keys: keys.iter().copied().map(Key).collect() });
    let evicts = |key| changes(at(1, 1, 3), Write::Evict(Key(key)));

    let least = "evicts-least-used";
    vec![
        Case::new(least, &["evicted k2", "k1"], too_many(vec![draws(&[0, 1]), evicts(1)])),
        Case::new(least, &["k1", "not drawn"], too_many(vec![draws(&[1, 1]), evicts(0)])),
        Case::new(least, &["1 keys", "`samples` is 2"], too_many(vec![draws(&[0]), evicts(0)])),
        Case::new(least, &["n1", "evicts none"], too_many(vec![Act::Tell(Fact::Requested { key: K })])),
    ]
}

/// In these runs, n2 is the database and n3 is the application.
fn leases() -> Cases {
    let cache = |moves: Vec<Copied>| run(json!({ "is_cache": true, "applications": 1, "lease": "200ms" }), moves);
    let misses = |lease| Fact::Missed { key: K, lease };
    let offered = Fact::Offered { key: K, id: at(1, 1, 0).id, lease: 1, version: Some(0) };
    let fill = Write::Fill { key: K, value: Vec::new(), version: 0, expires: None };
    let write = Write::Execute { request: request(1, 1), op: Op::Put(K, Element(5)), expires: None };
    let stored = tells(2, [Fact::Stored { write, version: 1 }]);

    let one = "one-lease-per-key";
    vec![
        Case::new(one, &["second lease", "k1"], cache(vec![tells(1, [misses(Some(1)), misses(Some(2))])])),
        Case::new(one, &["refused", "k1"], cache(vec![tells(1, [misses(None)])])),
        Case::new(one, &["not stored", "k1"], cache(vec![tells(1, [misses(Some(1)), offered, misses(Some(2))])])),
        Case::new("no-late-fill", &["k1", "without a valid lease"], cache(vec![step(1, [changes(at(1, 1, 1), fill)])])),
        Case::new(
            "timers-on-time",
            &["lease", "k1", "200ms"],
            cache(vec![tells(1, [misses(Some(1)), Fact::LeaseEnded { key: K }])]),
        ),
        Case::new(
            "invalidated-before-answer",
            &["n3", "c1#1", "k1"],
            cache(vec![line("request n3 c1#1 put k1 5"), stored, step(3, [written()])]),
        ),
    ]
}
