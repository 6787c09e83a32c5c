//! Forged runs of stores with versions, in which a node leaves the ring.

use super::case::Case;
use super::forger::{Act, Move, line, n, stage, step, violated};
use super::versioned_store::{K1, VersionAct, VersionCase, VersionMove, after_put, five, serves, stores};
use serde_json::json;
use splitbrain::node::Nanos;
use splitbrain::spec::store::Key;
use splitbrain::spec::versioned_store::VersionFact;

fn adopts(epoch: u32, members: &[u32]) -> VersionAct {
    Act::Write(VersionFact::Adopted { epoch, members: members.iter().copied().map(n).collect() })
}

fn takes_over() -> VersionAct {
    Act::Write(VersionFact::TookOver { giver: n(1) })
}

fn releases(keys: &[Key]) -> VersionAct {
    Act::Write(VersionFact::Released { taker: n(3), keys: keys.to_vec() })
}

/// n1 has a value of k1. The first change is allowed after 1 s, and the moves begin at this time.
fn at(millis: u64, moves: impl IntoIterator<Item = VersionMove>) -> Vec<VersionMove> {
    let config = json!({ "membership": { "changes": 2, "pause": "1s", "spares": 0 } });
    after_put(config, [Move::At(Nanos::from_millis(millis))].into_iter().chain(moves))
}

/// n1 leaves, so k1 moves to n3. Both know it.
fn leaving(moves: impl IntoIterator<Item = VersionMove>) -> Vec<VersionMove> {
    at(1000, [step(1, [adopts(1, &[2, 3])]), step(3, [adopts(1, &[2, 3])])].into_iter().chain(moves))
}

fn handed_over(keys: &[Key]) -> Vec<VersionMove> {
    leaving([step(3, [stores(&[five()]), takes_over()]), step(1, [releases(keys)])])
}

pub fn cases() -> Vec<VersionCase> {
    let unaware_giver = [step(3, [adopts(1, &[2, 3]), stores(&[five()]), takes_over()])];
    let early_answer = [line("request n1 c2#1 get k1"), step(3, [serves()])];
    vec![
        Case::new("ring-changes", &["the pause lasts"], at(999, [step(1, [adopts(1, &[2, 3])])])),
        Case::new("ring-changes", &["exactly one node"], at(1000, [step(1, [adopts(1, &[3])])])),
        Case::new("ring-changes", &["n2 adopted", "other nodes have"], leaving([step(2, [adopts(1, &[1, 2])])])),
        Case::new("ring-changes", &["n1 is still handing"], leaving([step(1, [adopts(2, &[1, 2, 3])])])),
        Case::new("range-handed-over", &["n3 answered for k1"], leaving(early_answer)),
        Case::new("range-handed-over", &["still accepts writes"], at(1000, unaware_giver)),
        Case::new("range-handed-over", &["from n1 without 5"], leaving([step(3, [takes_over()])])),
        Case::new("range-handed-over", &["before n3 had stored"], leaving([step(1, [releases(&[K1])])])),
        Case::new("range-handed-over", &["n1 keeps k1"], handed_over(&[])),
    ]
}

#[test]
fn an_orderly_hand_over_passes() {
    assert_eq!(violated(&stage(3, true, handed_over(&[K1]), &[])), None);
}
