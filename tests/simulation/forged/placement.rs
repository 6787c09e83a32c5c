//! Forged and valid runs for placement.

use super::forger::{Act, Move, done, line, n, request, stage, step, violated};
use super::rounds::{at_end, slow_gossip};
use super::{Case, judged, names};
use serde_json::json;
use splitbrain::node::{Nanos, NodeId, Outcome};
use splitbrain::spec::family::FamilySpec;
use splitbrain::spec::placement::{Answer, Placement, PlacementFact, Rules, Said, Scheme, Standing, Status, View};
use splitbrain_placement::parts::placement::{Member, Placed};
use std::collections::BTreeSet;

type PlacementMove = Move<Placement>;
type PlacementAct = Act<Placement>;

const KEYS: u32 = 2048;
/// The oracle checks only every 64th key of a survey, and not this one.
const UNSEEN: usize = 1;

const RULES: Rules =
    Rules { scheme: Scheme::Ring, virtual_nodes: 200, hash_bits: 64, keys: KEYS, slack: 0, replicas: 2, evicts: false };

const GOSSIPED: PlacementFact = PlacementFact::Gossiped { changed: 0 };

fn placed(members: &[u32]) -> Placed {
    Placed::of(&RULES, members.iter().map(|number| Member::plain(n(*number))))
}

fn replicas(members: &[u32]) -> Vec<NodeId> {
    placed(members).preference_list(0, RULES.replicas)
}

fn owners(members: &[u32]) -> Vec<NodeId> {
    let placed = placed(members);
    (0..u64::from(KEYS)).map(|key| placed.owner(key).unwrap()).collect()
}

/// All nodes are members at first, then n3 leaves.
fn left() -> (NodeId, Standing) {
    (n(3), Standing { incarnation: 1, status: Status::Left })
}

fn view(changes: &[(NodeId, Standing)]) -> View {
    View(changes.iter().copied().collect())
}

fn configured() -> PlacementMove {
    let fact = PlacementFact::Configured { rules: RULES, member: true, weight: 1, zone: 0 };
    step(1, [Act::Tell(fact)])
}

/// Enables the removal of silent nodes, which are then presumed dead.
fn evicting() -> PlacementMove {
    let rules = Rules { evicts: true, ..RULES };
    step(1, [Act::Tell(PlacementFact::Configured { rules, member: true, weight: 1, zone: 0 })])
}

fn orders((about, standing): (NodeId, Standing)) -> PlacementAct {
    Act::Write(PlacementFact::Ordered { about, standing })
}

fn notes((about, standing): (NodeId, Standing)) -> PlacementAct {
    Act::Write(PlacementFact::Noted { about, standing })
}

fn keepers(client: u32, changes: &[(NodeId, Standing)], replicas: Vec<NodeId>) -> PlacementAct {
    done(request(client, 1), Answer { view: view(changes), said: Said::Replicas(replicas) })
}

fn survey(client: u32, changes: &[(NodeId, Standing)], owners: Vec<NodeId>) -> PlacementAct {
    let outside = changes.iter().filter(|(_, standing)| standing.status != Status::In).map(|(node, _)| *node).collect();
    done(
        request(client, 1),
        Answer { view: view(changes), said: Said::Owners { owners: owners.into_iter().map(Some).collect(), outside } },
    )
}

fn changed(client: u32, changes: &[(NodeId, Standing)]) -> PlacementAct {
    done(request(client, 1), Answer { view: view(changes), said: Said::Changed })
}

/// Clients look up a key at n1 and n2. Others request two surveys and the removal of n3.
fn asked(moves: impl IntoIterator<Item = PlacementMove>) -> Vec<PlacementMove> {
    let lines = [
        "request n1 c1#1 lookup k1",
        "request n2 c2#1 lookup k1",
        "request n1 c3#1 survey",
        "request n2 c4#1 survey",
        "request n1 c5#1 leave n3",
    ];
    let asks = lines.into_iter().map(line).chain([configured()]);
    asks.chain(moves).collect()
}

/// Returns the owners of all keys, with a wrong one for the key that the oracle does not check.
fn forged_owners(members: &[u32]) -> Vec<NodeId> {
    let mut owners = owners(members);
    owners[UNSEEN] = if owners[UNSEEN] == n(1) { n(2) } else { n(1) };
    owners
}

pub fn covered() -> BTreeSet<&'static str> {
    let mut covered = judged(|| [lookups(), surveys(), views(), changes()].into_iter().flatten().collect());
    covered.insert(slow_gossip::<Placement>(&json!({ "gossip": "50ms" }), &[], &GOSSIPED));
    covered
}

#[test]
fn every_invariant_of_placement_is_violated_by_its_own_forgery() {
    assert_eq!(covered(), names(Placement::INVARIANTS));
}

fn lookups() -> Vec<Case<Placement>> {
    let right = replicas(&[1, 2, 3]);
    let (first, second) = (right[0], right[1]);
    let third = [n(1), n(2), n(3)].into_iter().find(|node| !right.contains(node)).unwrap();
    let lookup = |invariant, says, replicas| Case::new(invariant, says, asked([step(1, [keepers(1, &[], replicas)])]));
    vec![
        lookup("one-owner", &["k1", "[n1, n2, n3]"], vec![second, first]),
        lookup("preference-list", &["k1"], vec![first, third]),
        lookup("distinct-replicas", &["k1", "there should be 2"], vec![first, first]),
        lookup("distinct-replicas", &["k1", "there should be 2"], vec![first]),
        lookup("total", &["n1", "names no owner"], vec![]),
        Case::new(
            "total",
            &["n1", "lookup k1", "has members"],
            asked([step(1, [Act::Answer(request(1, 1), Outcome::Refused("nobody"))])]),
        ),
        Case::new(
            "own-view",
            &["n1", "v{n3 left 1}", "v{}"],
            asked([step(1, [keepers(1, &[left()], replicas(&[1, 2]))])]),
        ),
        Case::new("own-view", &["n1", "leave n3", "v{}"], asked([step(1, [changed(5, &[])])])),
    ]
}

fn surveys() -> Vec<Case<Placement>> {
    // The owners are correct for all keys that the oracle checks.
    let mut uneven = owners(&[1, 2, 3]);
    uneven.iter_mut().enumerate().filter(|(key, _)| key % 64 != 0).for_each(|(_, owner)| *owner = n(1));
    vec![
        Case::new("balanced", &["n1", "2048"], asked([step(1, [survey(3, &[], uneven)])])),
        Case::new(
            "balanced",
            &["1 of 2048 keys"],
            asked([step(1, [survey(3, &[], owners(&[1, 2, 3]).into_iter().take(1).collect())])]),
        ),
        Case::new(
            "order-independent",
            &["k2", "n1", "n2"],
            asked([
                step(1, [survey(3, &[], owners(&[1, 2, 3]))]),
                step(2, [survey(4, &[], forged_owners(&[1, 2, 3]))]),
            ]),
        ),
        Case::new(
            "monotone",
            &["k2", "n3", "moves between"],
            asked([
                step(1, [survey(3, &[], forged_among_first_two())]),
                step(2, [orders(left()), survey(4, &[left()], owners(&[1, 2]))]),
            ]),
        ),
    ]
}

/// The unchecked key belongs to n1 or n2, and is assigned to the other one.
fn forged_among_first_two() -> Vec<NodeId> {
    let mut all = owners(&[1, 2, 3]);
    let of_two = owners(&[1, 2])[UNSEEN];
    all[UNSEEN] = if of_two == n(1) { n(2) } else { n(1) };
    all
}

fn views() -> Vec<Case<Placement>> {
    let back = (n(3), Standing { incarnation: 2, status: Status::In });
    let evicted = (n(3), Standing { incarnation: 1, status: Status::Evicted });
    let second = (n(3), Standing { incarnation: 2, status: Status::Left });
    vec![
        Case::new(
            "ordered-changes",
            &["n2", "n3 is `left 1`", "no node has made that change"],
            asked([step(2, [notes(left())])]),
        ),
        Case::new(
            "ordered-changes",
            &["n1", "left 1", "without a request or another cause"],
            vec![step(1, [orders(left())])],
        ),
        Case::new(
            "ordered-changes",
            &["n1", "evicted 1", "without a request or another cause"],
            asked([step(1, [orders(evicted)])]),
        ),
        Case::new(
            "ordered-changes",
            &["n3", "evicted 1", "without a request or another cause"],
            asked([evicting(), step(3, [orders(evicted)])]),
        ),
        Case::new(
            "ordered-changes",
            &["n1", "in 2", "without a request or another cause"],
            asked([step(1, [orders(left()), orders(back)])]),
        ),
        Case::new(
            "ordered-changes",
            &["n1", "left 2", "the next change of that node has the number 1"],
            asked([step(1, [orders(second)])]),
        ),
        Case::new(
            "views-grow",
            &["n2", "left 1", "it already knew the later change"],
            asked([
                step(1, [orders(left())]),
                step(2, [notes(left())]),
                line("crash n2"),
                line("restart n2"),
                step(2, [notes(left())]),
            ]),
        ),
    ]
}

fn changes() -> Vec<Case<Placement>> {
    let evicted = (n(3), Standing { incarnation: 1, status: Status::Evicted });
    let all_inside = Said::Owners { owners: owners(&[1, 2]).into_iter().map(Some).collect(), outside: Vec::new() };
    vec![
        Case::new(
            "changes-accepted",
            &["n1", "refused `leave n3`"],
            asked([step(1, [Act::Answer(request(5, 1), Outcome::Refused("busy"))])]),
        ),
        Case::new(
            "own-view",
            &["n1", "could join", "n3"],
            asked([step(1, [orders(left()), done(request(3, 1), Answer { view: view(&[left()]), said: all_inside })])]),
        ),
        // The time counts from the last heartbeat, and not from the start.
        Case::new(
            "timely-eviction",
            &["n1 evicted n3", "200ms", "600ms"],
            asked([
                Move::Configured(json!({ "gossip": "50ms", "evict_after": "600ms" })),
                evicting(),
                step(1, [Act::Tell(GOSSIPED)]),
                Move::At(Nanos::from_millis(500)),
                step(1, [Act::Tell(PlacementFact::Heard { about: n(3) })]),
                Move::At(Nanos::from_millis(700)),
                step(1, [orders(evicted)]),
            ]),
        ),
    ]
}

#[test]
fn a_silent_member_must_be_evicted() {
    let config = json!({ "gossip": "50ms", "evict_after": "600ms" });
    let start = [PlacementFact::Configured { rules: RULES, member: true, weight: 1, zone: 0 }];
    let after = |rounds| at_end::<Placement>(&config, &start, &GOSSIPED, rounds, Nanos::from_millis(50));

    assert_eq!(after(12), None);
    assert_eq!(after(14), Some("timely-eviction"));
}

/// These runs look suspicious but are valid: an answer from an old view after a change elsewhere, two nodes that order
/// the same change, a node that was presumed dead and is back, and a lookup without any members.
#[test]
fn legal_stories_accuse_nobody() {
    let evicted = (n(3), Standing { incarnation: 1, status: Status::Evicted });
    let back = (n(3), Standing { incarnation: 2, status: Status::In });
    let old_view = asked([
        step(1, [orders(left()), changed(5, &[left()])]),
        step(2, [keepers(2, &[], replicas(&[1, 2, 3]))]),
        step(1, [keepers(1, &[left()], replicas(&[1, 2])), survey(3, &[left()], owners(&[1, 2]))]),
        step(2, [orders(left()), survey(4, &[left()], owners(&[1, 2]))]),
    ]);
    let refuted = asked([
        evicting(),
        step(1, [survey(3, &[], owners(&[1, 2, 3]))]),
        step(1, [Act::Tell(PlacementFact::Suspected { about: n(3) }), orders(evicted)]),
        step(3, [notes(evicted), orders(back)]),
        step(1, [orders_of_the_administrator(), keepers(1, &[(n(3), graver())], replicas(&[1, 2]))]),
        step(2, [notes(back), survey(4, &[back], owners(&[1, 2, 3]))]),
    ]);
    let lines = [
        "request n1 c1#1 leave n1",
        "request n1 c2#1 leave n2",
        "request n1 c3#1 leave n3",
        "request n1 c4#1 lookup k1",
    ];
    let leaves = [1, 2, 3].map(|number| orders((n(number), left().1)));
    let nobody_keeps_it = keepers(4, &[1, 2, 3].map(|number| (n(number), left().1)), vec![]);
    let alone = [configured(), step(1, leaves.into_iter().chain([nobody_keeps_it]))];
    let nobody = lines.into_iter().map(line).chain(alone).collect();
    for story in [old_view, refuted, nobody] {
        let summary = stage(3, true, story, &[]);
        assert_eq!(violated(&summary), None);
    }
}

/// n1 presumes n3 dead, and an administrator removes it. The removal wins, with a higher incarnation.
fn graver() -> Standing {
    Standing { incarnation: 2, status: Status::Left }
}

fn orders_of_the_administrator() -> PlacementAct {
    orders((n(3), graver()))
}
