//! Forged runs for the sharded store: its configurations, its moves and its logs.

use super::atomic_commit::appended_then_read;
use super::case::{Case, judged, rejects};
use super::forger::{Act, Move, step};
use super::{sharded_store_logs, sharded_store_transactions};
use serde_json::json;
use splitbrain::spec::atomic_commit::Key;
use splitbrain::spec::sharded_store::{ShardFact, ShardedStore};
use splitbrain_commit::families::sharded_store::{Assignment, Edit, Group, Shard};
use std::collections::BTreeSet;

pub type ShardMove = Move<ShardedStore>;

pub const G1: Group = Group(1);
pub const G2: Group = Group(2);
const G3: Group = Group(3);
pub const S1: Shard = Shard(0);

/// Plays the forged runs and histories, and returns the checks that they violate.
pub fn covered() -> BTreeSet<&'static str> {
    let mut covered = judged(|| {
        let all = [requests(), results(), moves(), sharded_store_transactions::cases(), sharded_store_logs::cases()];
        all.into_iter().flatten().collect()
    });
    for check in ["linearizable", "strict-serializable"] {
        let wrong = appended_then_read::<ShardedStore>(&[]);
        covered.insert(rejects::<ShardedStore>(check, &wrong, &appended_then_read::<ShardedStore>(&[1])));
    }
    covered
}

/// g1 has k1, g2 has all other keys, and g3 is spare. Every group is on all three nodes.
pub fn story(moves: impl IntoIterator<Item = ShardMove>) -> Vec<ShardMove> {
    let config = json!({
        "groups": 3, "spare_groups": 1, "replicas": 3, "shards": 2, "placement": "range", "split_above": 1,
        "reports_transactions": true,
    });
    std::iter::once(Move::Configured(config)).chain(moves).collect()
}

pub fn tells(fact: ShardFact) -> ShardMove {
    step(1, [Act::Tell(fact)])
}

pub fn asks(edit: Edit, number: Option<usize>) -> ShardMove {
    tells(ShardFact::Requested { edit, number })
}

/// Publishes a configuration. `owners` lists the groups of s1, s2 and so on.
pub fn publishes(number: u32, change: &'static str, groups: &[u32], owners: &[u32]) -> ShardMove {
    let groups = groups.iter().copied().map(Group).collect();
    let owners = (0..).map(Shard).zip(owners.iter().copied().map(Group)).collect();
    let assignment = Assignment { number, groups, owners };
    tells(ShardFact::Published { group: Group::SERVICE, event: number.into(), assignment, change })
}

fn adopts(group: Group, event: u64, config: u32) -> ShardMove {
    tells(ShardFact::Adopted { group, event, config })
}

fn serves(group: Group, event: u64, config: u32) -> ShardMove {
    tells(ShardFact::Served { group, event, key: Key::List(0), config })
}

/// Both groups are in the configuration that gives s1 to g2, and g1 has frozen it.
fn frozen(then: impl IntoIterator<Item = ShardMove>) -> Vec<ShardMove> {
    let freezes = tells(ShardFact::Frozen { group: G1, event: 2, shard: S1, digest: 7 });
    story([publishes(1, "move", &[1, 2], &[2, 2]), adopts(G1, 1, 1), freezes, adopts(G2, 1, 1)].into_iter().chain(then))
}

fn wrong_change(says: &'static [&'static str], moves: impl IntoIterator<Item = ShardMove>) -> Case<ShardedStore> {
    Case::new("requested-change", says, story(moves))
}

fn requests() -> Vec<Case<ShardedStore>> {
    let balanced = |number| publishes(number, "balance", &[1, 2], &[1, 2]);
    let listed = json!({ "groups": 2, "replicas": 3, "shards": 2, "placement": "hash", "changes": ["balance"] });
    vec![
        wrong_change(&["has skipped request 1"], [asks(Edit::Balance, Some(1))]),
        wrong_change(
            &["has ignored the request Balance"],
            [asks(Edit::Balance, Some(0)), asks(Edit::Balance, Some(1))],
        ),
        wrong_change(
            &["configuration 2", "not the turn"],
            [asks(Edit::Balance, Some(0)), balanced(1), asks(Edit::Balance, Some(0)), balanced(2)],
        ),
        wrong_change(
            &["is Balance, but the service got Leave(g1)"],
            [Move::Configured(listed), asks(Edit::Leave(G1), Some(0))],
        ),
        wrong_change(&["impossible"], [asks(Edit::Leave(G3), Some(0)), publishes(1, "leave", &[1, 2], &[1, 2])]),
    ]
}

fn results() -> Vec<Case<ShardedStore>> {
    vec![
        wrong_change(
            &["Leave(g1)", "has the groups [g1] instead of {g2}"],
            [asks(Edit::Leave(G1), Some(0)), publishes(1, "leave", &[1], &[1, 1])],
        ),
        wrong_change(
            &["gives s1 to g1 instead of g2"],
            [asks(Edit::Move(S1, G2), Some(0)), publishes(1, "move", &[1, 2], &[1, 1])],
        ),
        wrong_change(
            &["does not have exactly the shards"],
            [asks(Edit::Split(Shard(2)), Some(0)), publishes(1, "split", &[1, 2], &[1, 2])],
        ),
        wrong_change(&["its reason is `move`"], [asks(Edit::Balance, Some(0)), publishes(1, "move", &[1, 2], &[1, 2])]),
        Case::new("minimal-moves", &["moves 2 shards"], story([publishes(1, "balance", &[1, 2], &[2, 1])])),
        Case::new(
            "split-when-large",
            &["s3 is split off, but no range was too large"],
            story([asks(Edit::Split(Shard(2)), None), publishes(1, "split", &[1, 2], &[1, 2, 2])]),
        ),
    ]
}

fn moves() -> Vec<Case<ShardedStore>> {
    let receives = |group, event, digest| tells(ShardFact::Received { group, event, shard: S1, digest });
    let decided = |commit| tells(ShardFact::Decided { group: G1, event: 1, commit });
    let balanced = |number| publishes(number, "balance", &[1, 2], &[1, 2]);
    vec![
        Case::new("deterministic-groups", &["event 1 of g1 differs"], story([decided(true), decided(false)])),
        Case::new(
            "configurations-in-order",
            &["g1 went from configuration 0 to 2"],
            story([balanced(1), balanced(2), adopts(G1, 1, 2)]),
        ),
        Case::new("one-serving-owner", &["g2 served k1 while g1 has s1"], frozen([serves(G2, 2, 1)])),
        Case::new("nothing-after-freeze", &["g1 served k1 after"], frozen([serves(G1, 3, 1)])),
        Case::new("exact-hand-off", &["other values or sessions"], frozen([receives(G2, 2, 8)])),
        Case::new(
            "deleted-after-install",
            &["g1 deleted s1"],
            frozen([tells(ShardFact::Deleted { group: G1, event: 3, shard: S1 })]),
        ),
        Case::new(
            "one-configuration",
            &["for an operation of configuration 0"],
            frozen([receives(G2, 2, 7), serves(G2, 3, 0)]),
        ),
    ]
}
