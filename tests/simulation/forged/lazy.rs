//! Tests leaders that write lazily. Their disks lag behind the log that they use, including the configuration.

use super::beyond::members;
use super::forger::{line, n, stage, step, violated};
use super::words::{LogMove, adopts, appends, appends_lazily, commits, elected, noop, replicate, votes};
use splitbrain::node::{NodeId, Stream};
use splitbrain::spec::family::FamilySpec;
use splitbrain::spec::oracle::{CheckResults, Observed, Oracle};
use splitbrain::spec::replicated_log::{Entry, Index, LogFact, ReplicatedLog, Term};
use splitbrain_core::node::Purpose;
use splitbrain_families::replicated_log::LogOracle;

/// n1 leads t1 in a cluster of `voters`. All of them have the configuration on disk. Every disk needs explicit syncs.
fn led_by_n1(voters: &[u32]) -> Vec<LogMove> {
    let mut moves = replicate(voters, 0, &[members(1, voters, &[])]);
    moves.push(step(1, [adopts(1), votes(1, 1)]));
    moves.extend(voters.iter().filter(|voter| **voter != 1).map(|voter| step(*voter, [adopts(1), votes(1, 1)])));
    // The first sync covers the earlier writes, and the second one those made in the meantime.
    for _ in 0..2 {
        moves.extend(["sync n1", "sync n2", "sync n3"].map(line));
    }
    moves.push(step(1, [elected(1), commits(1, 1, 1)]));
    moves
}

/// The leader writes an entry lazily, and other nodes have it on disk.
fn passed_on(index: u64, entry: Entry, to: &[(u32, &'static str)]) -> Vec<LogMove> {
    let mut moves = vec![step(1, [appends_lazily(index, entry)])];
    for (node, sync) in to {
        moves.extend([step(*node, [appends(index, entry)]), line(sync)]);
    }
    moves
}

const N2: (u32, &str) = (2, "sync n2");
const N3: (u32, &str) = (3, "sync n3");

/// n4 and n5 have all entries from before they joined.
fn caught_up() -> Vec<LogMove> {
    let mut moves = replicate(&[4, 5], 0, &[members(1, &[1, 2, 3], &[])]);
    moves.extend(["sync n4", "sync n5"].map(line));
    moves
}

const N4: (u32, &str) = (4, "sync n4");
const N5: (u32, &str) = (5, "sync n5");

/// The members change twice while the leader's disk contains only the first configuration. The last configuration
/// applies, and the leader is not part of it. Its commits must not be checked against the first or the joint
/// configuration.
#[test]
fn a_leader_goes_by_configurations_that_its_own_disk_lacks() {
    let mut moves = led_by_n1(&[1, 2, 3]);
    moves.extend(caught_up());
    moves.extend(passed_on(2, members(1, &[1, 2, 3], &[3, 4, 5]), &[N2, N3, N4, N5]));
    moves.push(step(1, [commits(2, 1, 1)]));
    moves.extend(passed_on(3, members(1, &[3, 4, 5], &[]), &[N4, N5]));
    moves.push(step(1, [commits(3, 1, 1)]));
    moves.extend(passed_on(4, noop(1), &[N4, N5]));
    moves.push(step(1, [commits(4, 1, 1)]));
    assert_eq!(violated(&stage::<ReplicatedLog>(5, false, moves, &[])), None);
}

/// The last configuration is not on any disk yet, so the one before it applies. Quorums of the two intersect.
#[test]
fn a_leader_goes_by_a_configuration_that_no_disk_holds() {
    let mut moves = led_by_n1(&[1, 2, 3]);
    moves.extend(caught_up());
    moves.extend(passed_on(2, members(1, &[1, 2, 3], &[3, 4, 5]), &[N2, N3, N4, N5]));
    moves.push(step(1, [commits(2, 1, 1)]));
    moves.extend(passed_on(3, noop(1), &[N4, N5]));
    moves.push(step(1, [appends_lazily(4, members(1, &[3, 4, 5], &[])), commits(3, 1, 1)]));
    assert_eq!(violated(&stage::<ReplicatedLog>(5, false, moves, &[])), None);
}

/// A leader must not count entries that are not on its own disk, whichever configuration is.
#[test]
fn a_leader_that_counts_its_own_lazy_write_is_accused() {
    for last in [members(1, &[1, 2, 3], &[]), noop(1)] {
        let mut moves = led_by_n1(&[1, 2, 3]);
        moves.extend(passed_on(2, last, &[N2]));
        moves.push(step(1, [commits(2, 1, 1)]));
        let summary = stage::<ReplicatedLog>(3, false, moves, &[]);
        let (invariant, evidence) = violated(&summary).expect("a finding");
        assert_eq!(invariant, "committed-is-durable");
        assert!(evidence.contains("n1 considers i2 of t1 committed") && evidence.contains("{n1,n2,n3}"), "{evidence}");
    }
}

/// After a change of members, a quorum of the old ones is not enough, even if the leader's disk contains only the old
/// configuration.
#[test]
fn a_quorum_of_a_configuration_that_is_no_longer_in_use_is_not_enough() {
    let mut moves = led_by_n1(&[1, 2, 3]);
    moves.extend(caught_up());
    moves.extend(passed_on(2, members(1, &[1, 2, 3], &[3, 4, 5]), &[N2, N3, N4, N5]));
    moves.push(step(1, [commits(2, 1, 1)]));
    moves.extend(passed_on(3, members(1, &[3, 4, 5], &[]), &[N4, N5]));
    moves.push(step(1, [commits(3, 1, 1)]));
    moves.push(step(1, [appends_lazily(4, noop(1))]));
    moves.extend([step(2, [appends(3, members(1, &[3, 4, 5], &[])), appends(4, noop(1))]), line(N2.1)]);
    moves.push(line("sync n1"));
    moves.push(step(1, [commits(4, 1, 1)]));
    let summary = stage::<ReplicatedLog>(5, false, moves, &[]);
    let (invariant, evidence) = violated(&summary).expect("a finding");
    assert_eq!(invariant, "committed-is-durable");
    assert!(evidence.contains("n1 considers i4 of t1 committed") && evidence.contains("{n3,n4,n5}"), "{evidence}");
}

/// Returns the nodes that heal when the faults end, after n1 has written these entries.
fn core_after(entries: &[Entry], seed: u64) -> Vec<NodeId> {
    let mut oracle = LogOracle::new(5);
    let mut findings = CheckResults::new(ReplicatedLog::INVARIANTS, &[]);
    for (entry, index) in entries.iter().zip(1..) {
        let fact = LogFact::Appended { index: Index(index), entry: *entry };
        oracle.observe(&Observed::Fact(n(1), &fact), &mut findings);
    }
    ReplicatedLog::survivors(&oracle, 5, &[false; 5], &mut Stream::new(seed, Purpose::Survivors, 0))
}

/// If members change, all nodes must heal. A leader may be about to use a configuration that is on no disk yet, so it
/// is impossible to know which nodes it needs.
#[test]
fn all_nodes_heal_where_members_change() {
    let first = Entry { term: Term(0), ..members(0, &[1, 2, 3], &[]) };
    let after = |entries: &[Entry]| (0..50).map(|seed| core_after(entries, seed).len()).min();
    assert_eq!(after(&[first, noop(1)]), Some(3), "those of the first configuration never change");
    assert_eq!(after(&[first, noop(1), members(1, &[1, 2], &[])]), Some(5));
}

/// If a service outside of the log decides on the members, an entry is committed only when all of them have it.
#[test]
fn a_majority_is_not_enough_if_all_members_are_needed() {
    let violated = |quorums: &str, holders: &[u32]| {
        let (mut oracle, mut results) = (LogOracle::new(3), CheckResults::new(ReplicatedLog::INVARIANTS, &[]));
        Oracle::<ReplicatedLog>::configured(&mut oracle, &serde_json::json!({ "quorums": quorums }));
        let mut see = |node: u32, fact: LogFact| oracle.observe(&Observed::Fact(n(node), &fact), &mut results);
        see(1, LogFact::TermAdopted { term: Term(1) });
        see(1, LogFact::Elected { term: Term(1) });
        for holder in holders {
            see(*holder, LogFact::Appended { index: Index(1), entry: members(1, &[1, 2, 3], &[]) });
        }
        see(1, LogFact::Committed { index: Index(1), entry_term: Term(1), term: Term(1) });
        results.violated.map(|(place, _)| ReplicatedLog::INVARIANTS[place].name)
    };
    assert_eq!((violated("majorities", &[1, 2]), violated("all", &[1, 2, 3])), (None, None));
    assert_eq!(violated("all", &[1, 2]), Some("committed-is-durable"));
}
