//! Tests of a site that repeats facts after its disk has lost records.

use super::*;
use splitbrain_core::spec::family::FamilySpec;

const SITE: Site = Site(0);
const NODE: NodeId = NodeId::new(1);

fn txn(number: u32) -> Txn {
    Txn { epoch: 1, number }
}

fn steps(text: &str) -> Vec<Step> {
    AtomicCommit::parse_op(text).unwrap().steps
}

fn prepared(number: u32, text: &str) -> CommitFact {
    CommitFact::Prepared { site: SITE, txn: txn(number), steps: steps(text), reads: Vec::new() }
}

fn committed(number: u32) -> CommitFact {
    CommitFact::Finished { site: SITE, txn: txn(number), decision: Decision::Commit }
}

fn reads(oracle: &CommitOracle) -> String {
    format!("{:?}", oracle.stores[&SITE].reads(&steps("read k1")).unwrap())
}

#[test]
fn a_site_that_repeats_what_its_disk_has_lost_is_in_doubt_no_longer() {
    let mut oracle = CommitOracle::new(2);
    let mut results = CheckResults::new(AtomicCommit::INVARIANTS, &[]);
    let survivors = [true, true];
    let configured = CommitFact::Configured { part: Part::Site(SITE), sites: 1 };
    for fact in [configured, prepared(1, "append k1 5"), committed(1), prepared(2, "append k1 6")] {
        oracle.observe(&Observed::Fact(NODE, &fact), &mut results);
    }
    // The disk has lost the commit of the first transaction and everything about the second.
    oracle.observe(&Observed::Lost(NODE), &mut results);
    oracle.observe(&Observed::Holds(NODE, &prepared(1, "append k1 5")), &mut results);
    assert!(oracle.is_quiescent(&survivors).unwrap_err().contains("in doubt about t1.1"));
    oracle.observe(&Observed::Fact(NODE, &committed(1)), &mut results);
    assert_eq!((oracle.is_quiescent(&survivors), reads(&oracle)), (Ok(()), "[[5]]".to_owned()));
    oracle.observe(&Observed::Fact(NODE, &prepared(2, "append k1 6")), &mut results);
    assert!(oracle.is_quiescent(&survivors).is_err());
    oracle.observe(&Observed::Fact(NODE, &committed(2)), &mut results);
    assert_eq!((oracle.is_quiescent(&survivors), reads(&oracle)), (Ok(()), "[[5, 6]]".to_owned()));
}
