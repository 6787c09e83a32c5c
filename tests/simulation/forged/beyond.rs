//! Forged and valid runs with snapshots, changes of members, and reads that do not use the log.

use super::Case;
use super::forger::{Act, Move, done, line, n, request, stage, step, violated};
use super::words::{LogAct, LogMove, appends, applies, asked, commits, election, noop, replicate};
use splitbrain::spec::replicated_log::{Command, Configuration, Entry, Index, LogFact, NodeSet, ReplicatedLog, Term};
use splitbrain::spec::store::{Element, Reply};

fn set(nodes: &[u32]) -> NodeSet {
    nodes.iter().map(|node| n(*node)).collect()
}

/// Returns an entry that makes these nodes the voters. If `joining` is not empty, the configuration is a joint one of
/// both sets.
pub fn members(term: u64, voters: &[u32], joining: &[u32]) -> Entry {
    let configuration = Configuration { voters: set(voters), joining: set(joining), learners: NodeSet::default() };
    Entry { term: Term(term), command: Command::Configure(configuration) }
}

pub fn compacts(index: u64, entry_term: u64, state: u64) -> LogAct {
    Act::Write(LogFact::Compacted { index: Index(index), entry_term: Term(entry_term), state, members: None })
}

/// Writes a snapshot that contains a configuration.
fn compacts_with(index: u64, state: u64, voters: &[u32]) -> LogAct {
    let members = Some(Configuration::of(set(voters)));
    Act::Write(LogFact::Compacted { index: Index(index), entry_term: Term(1), state, members })
}

fn installs_with(index: u64, state: u64, voters: &[u32]) -> LogAct {
    let (members, kept) = (Some(Configuration::of(set(voters))), false);
    Act::Write(LogFact::Installed { index: Index(index), entry_term: Term(1), state, members, kept })
}

/// All logs start with three members. n1 leads t1 and removes itself. Only the first entry is committed.
fn changing() -> Vec<LogMove> {
    let mut moves = election(1, 1, &[2]);
    moves.extend(replicate(&[1, 2], 0, &[members(1, &[1, 2, 3], &[])]));
    moves.push(step(1, [commits(1, 1, 1), applies(1, 77)]));
    moves.extend(replicate(&[3], 0, &[members(1, &[1, 2, 3], &[])]));
    moves.extend(replicate(&[1, 2, 3], 1, &[members(1, &[2, 3], &[])]));
    moves
}

fn after_changing(more: impl IntoIterator<Item = LogMove>) -> Vec<LogMove> {
    changing().into_iter().chain(more).collect()
}

fn installs(index: u64, entry_term: u64, state: u64, kept: bool) -> LogAct {
    Act::Write(LogFact::Installed { index: Index(index), entry_term: Term(entry_term), state, members: None, kept })
}

/// The first entry, of t1, is committed on n1 and n2. n1 has applied it and is in state 77.
fn committed() -> Vec<LogMove> {
    let mut moves = election(1, 1, &[2]);
    moves.extend(replicate(&[1, 2], 0, &[asked(1)]));
    moves.push(step(1, [commits(1, 1, 1), applies(1, 77)]));
    moves
}

fn after_committed(more: impl IntoIterator<Item = LogMove>) -> Vec<LogMove> {
    committed().into_iter().chain(more).collect()
}

fn read(value: &[u64]) -> Reply {
    Reply::Value(value.iter().copied().map(Element).collect())
}

/// n1 has confirmed the put of the first client. Then a second client reads.
fn answered_then_asked() -> Vec<LogMove> {
    after_committed([step(1, [done(request(1, 1), Reply::Written)]), line("request n2 c2#1 get k1")])
}

pub fn cases() -> Vec<Case<ReplicatedLog>> {
    vec![
        Case::new(
            "snapshot-is-committed",
            &["n1", "i1", "i0"],
            vec![step(1, [appends(1, noop(1)), compacts(1, 1, 77)])],
        ),
        Case::new(
            "snapshot-is-committed",
            &["n3", "i1", "t2", "t1"],
            after_committed([step(3, [installs(1, 2, 77, false)])]),
        ),
        Case::new("equal-state", &["n1", "n3", "i1"], after_committed([step(3, [installs(1, 1, 78, false)])])),
        // n3 keeps its entry of t2 after a snapshot that contradicts its first entry.
        Case::new(
            "log-matching",
            &["n3", "i1", "t2", "t1"],
            after_committed([step(3, [appends(1, noop(2)), appends(2, noop(2)), installs(1, 1, 77, true)])]),
        ),
        // An outdated snapshot removes an entry that n2 has committed.
        Case::new(
            "committed-never-truncated",
            &["n2", "i2", "i1"],
            after_committed([
                step(1, [appends(2, noop(1))]),
                step(2, [appends(2, noop(1)), commits(2, 1, 1), installs(1, 1, 77, false)]),
            ]),
        ),
        Case::new(
            "one-change-at-a-time",
            &["n1", "{n1,n2}", "{n1,n2,n3}", "i1", "i2"],
            vec![step(1, [appends(1, members(1, &[1, 2, 3], &[])), appends(2, members(1, &[1, 2], &[]))])],
        ),
        // The change is in the log, but not committed.
        Case::new(
            "snapshot-is-committed",
            &["n1", "i1", "{n2,n3}", "{n1,n2,n3}"],
            after_changing([step(1, [compacts_with(1, 77, &[2, 3])])]),
        ),
        Case::new(
            "snapshot-is-committed",
            &["n3", "i1", "{n1,n2}", "{n1,n2,n3}"],
            after_changing([step(3, [installs_with(1, 77, &[1, 2])])]),
        ),
    ]
    .into_iter()
    .chain(about_leaving_and_joining())
    .collect()
}

/// n1 needs the vote of n2, which takes itself for a learner, and has a more recent log.
pub fn blocked_election() -> Case<ReplicatedLog> {
    let teaches = Configuration { voters: set(&[1]), joining: set(&[]), learners: set(&[2]) };
    let teaches = || appends(1, Entry { term: Term(1), command: Command::Configure(teaches) });
    let moves = vec![
        Move::Configured(serde_json::json!({ "reconfigures_at_append": true, "membership": {} })),
        step(1, [teaches(), commits(1, 1, 1), appends(2, members(1, &[1], &[1, 2]))]),
        step(2, [teaches(), appends(2, noop(2))]),
    ];
    Case::new("some-node-electable", &["without n3", "n2"], moves)
}

fn about_leaving_and_joining() -> Vec<Case<ReplicatedLog>> {
    let stale = [step(2, [done(request(2, 1), read(&[]))])];
    vec![
        // The leader knows that it has been removed, but continues to lead.
        Case::new(
            "removed-leader-resigns",
            &["n1", "t1", "i3", "{n2,n3}"],
            after_changing(
                [step(1, [commits(2, 1, 1)])]
                    .into_iter()
                    .chain(replicate(&[1, 2, 3], 2, &[noop(1)]))
                    .chain([step(1, [commits(3, 1, 1)])]),
            ),
        ),
        // n3 has no part of the log when it becomes a voter.
        Case::new(
            "newcomers-caught-up",
            &["n1", "n3", "i2", "i0", "i1"],
            election(1, 1, &[2])
                .into_iter()
                .chain(replicate(&[1, 2], 0, &[members(1, &[1, 2], &[])]))
                .chain([step(1, [commits(1, 1, 1), appends(2, members(1, &[1, 2], &[1, 2, 3]))])])
                .collect(),
        ),
        // In a joint configuration, the entry needs a majority of both sets.
        Case::new(
            "committed-is-durable",
            &["n1", "i1", "{n1,n2,n3}"],
            vec![step(1, [appends(1, members(1, &[1, 2, 3], &[1, 2, 3])), commits(1, 1, 1)])],
        ),
        Case::new(
            "replies-match-model",
            &["n2", "c2#1", "k1", "i1"],
            answered_then_asked().into_iter().chain(stale).collect(),
        ),
        Case::new("replies-match-model", &["n1", "c3#1"], after_committed([step(1, [done(request(3, 1), read(&[]))])])),
        // A later read must not miss what an earlier one has returned.
        Case::new(
            "replies-match-model",
            &["n2", "c3#1", "k1"],
            after_committed([
                line("request n1 c2#1 get k1"),
                step(1, [done(request(2, 1), read(&[5]))]),
                line("request n2 c3#1 get k1"),
                step(2, [done(request(3, 1), read(&[]))]),
            ]),
        ),
    ]
}

fn holds(moves: Vec<LogMove>) {
    assert_eq!(violated(&stage::<ReplicatedLog>(3, true, moves, &[])), None);
}

#[test]
fn a_log_goes_on_behind_a_snapshot() {
    holds(after_committed([
        step(1, [compacts(1, 1, 77)]),
        step(3, [installs(1, 1, 77, false), commits(1, 1, 1), applies(1, 77)]),
        step(1, [appends(2, noop(1))]),
        step(3, [appends(2, noop(1))]),
        step(1, [commits(2, 1, 1), applies(2, 77)]),
        // Installing the same snapshot again changes nothing and keeps the following entries.
        step(3, [installs(1, 1, 77, true), commits(2, 1, 1), applies(2, 77)]),
    ]));
}

#[test]
fn an_entry_that_was_never_committed_may_give_way_to_a_snapshot() {
    holds(after_committed([step(3, [appends(1, noop(2)), appends(2, noop(2)), installs(1, 1, 77, false)])]));
}

#[test]
fn the_next_change_may_follow_the_one_that_is_committed() {
    let joint = members(1, &[1, 2, 3], &[1, 2]);
    let after = members(1, &[1, 2], &[]);
    holds(
        election(1, 1, &[2])
            .into_iter()
            .chain(replicate(&[1, 2], 0, &[joint]))
            .chain([step(1, [commits(1, 1, 1)])])
            .chain(replicate(&[1, 2], 1, &[after]))
            .chain([step(1, [commits(2, 1, 1)])])
            .collect(),
    );
}

/// Until its removal is committed, the leader manages a cluster that does not include it. Then it may become a
/// follower, and snapshots contain the committed configuration.
#[test]
fn a_removed_leader_may_finish_its_change_and_follow() {
    let mut moves = after_changing([
        step(1, [appends(3, noop(1))]),
        step(2, [appends(3, noop(1)), commits(2, 1, 1), compacts_with(2, 78, &[2, 3])]),
        step(1, [commits(2, 1, 1), compacts_with(1, 77, &[1, 2, 3])]),
        // A lazy write from an earlier step becomes durable only now.
        step(1, [appends(4, noop(1))]),
    ]);
    moves.extend(election(2, 2, &[3]));
    moves.push(step(2, [appends(4, noop(2))]));
    moves.push(step(1, [Act::Write(LogFact::TermAdopted { term: Term(2) }), appends(4, noop(2))]));
    holds(moves);
}

#[test]
fn a_read_that_is_asked_before_an_answer_may_miss_it_or_see_it() {
    for value in [&[][..], &[5]] {
        let moves: Vec<Move<ReplicatedLog>> = vec![
            line("request n1 c2#1 get k1"),
            step(1, [done(request(1, 1), Reply::Written), done(request(2, 1), read(value))]),
        ];
        holds(after_committed(moves));
    }
}

#[test]
fn a_client_that_has_gone_on_hears_nothing() {
    holds(
        answered_then_asked()
            .into_iter()
            .chain([
                line("request n2 c2#2 get k1"),
                step(2, [done(request(2, 1), read(&[]))]),
                step(2, [done(request(2, 2), read(&[5]))]),
            ])
            .collect(),
    );
}

/// The old voters alone can elect a leader until it is committed, and the new ones afterwards.
#[test]
fn one_side_of_a_joint_configuration_is_too_few_if_nodes_use_it_at_once() {
    for at_append in [true, false] {
        let only_new = vec![appends(1, members(1, &[1, 2, 3], &[1])), commits(1, 1, 1)];
        let only_old =
            vec![appends(1, members(1, &[1], &[1, 2, 3])), commits(1, 1, 1), appends(2, noop(1)), commits(2, 1, 1)];

        for acts in [only_new, only_old] {
            let rule = Move::Configured(serde_json::json!({ "reconfigures_at_append": at_append }));
            let summary = stage(3, true, vec![rule, step(1, acts)], &[]);
            assert_eq!(violated(&summary).map(|(check, _)| check), at_append.then_some("committed-is-durable"));
        }
    }
}
