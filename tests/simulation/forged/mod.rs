//! Contains a forged run for each invariant. Exactly one thing is wrong in it, and the run must report exactly that
//! invariant.
//!
//! A check that has never failed is unproven. A node with a script plays each case through the engine, so its facts go
//! through the real checks. Without the violated invariant the same run must pass, which proves that nothing else is
//! wrong.

mod asynchronous_replication;
mod asynchronous_replication_mechanisms;
mod atomic_commit;
mod batch_jobs;
mod beyond;
mod case;
mod chunked_files;
mod chunked_files_words;
mod commit_claims;
mod consensus;
mod deep;
mod forger;
mod in_sync;
mod lazy;
mod legal;
mod load_balancing;
mod mutual_exclusion;
mod mutual_exclusion_decisions;
mod naive;
mod placement;
mod registry;
mod rounds;
mod sharded_store;
mod sharded_store_logs;
mod sharded_store_transactions;
mod shared_objects;
mod shared_objects_end;
mod shared_objects_log;
mod slots;
mod store;
mod store_histories;
mod versioned_store;
mod versioned_store_paxos;
mod versioned_store_rings;
mod votes;
mod words;

use case::{Case, judged, names};
use forger::{Act, Move, done, line, request, stage, step, violated};
use splitbrain::node::Outcome;
use splitbrain::spec::echo::{Echo, EchoFact};
use splitbrain::spec::family::FamilySpec;
use splitbrain::spec::replicated_log::{Entry, LogFact, ReplicatedLog, Term};
use splitbrain::spec::store::{Element, Reply};
use splitbrain_engine::observe::checks::GENERIC;
use std::collections::BTreeSet;
use words::{
    LogMove, adopts, appends, applies, asked, commits, cuts, elected, election, entry, get, noop, replicate, votes,
};

fn replicated_log() -> BTreeSet<&'static str> {
    let mut covered = judged(|| {
        let all = [
            elections(),
            logs(),
            completeness(),
            commitment(),
            application(),
            beyond::cases(),
            slots::members(),
            deposed(),
            vec![beyond::blocked_election()],
        ];
        all.into_iter().flatten().collect()
    });
    covered.insert(store_histories::lost_write::<ReplicatedLog>());
    covered
}

#[test]
fn every_invariant_of_the_replicated_log_is_violated_by_its_own_forgery() {
    assert_eq!(replicated_log(), &names(ReplicatedLog::INVARIANTS) | &BTreeSet::from(["linearizable"]));
}

#[test]
fn every_invariant_of_echo_is_violated_by_its_own_forgery() {
    assert_eq!(judged(echoes), names(Echo::INVARIANTS));
}

#[test]
fn every_generic_invariant_is_violated_by_its_own_forgery() {
    assert_eq!(judged(generic), names(GENERIC));
}

/// No client sees either mistake.
fn deposed() -> Vec<Case<ReplicatedLog>> {
    let read = vec![line("request n1 c1#1 get k1"), step(1, [done(request(1, 1), Reply::Value(Vec::new()))])];
    let moves = [election(1, 1, &[2]), election(2, 2, &[3]), read].into_iter().flatten().collect();
    vec![Case::new("no-deposed-reads", &["n1", "c1#1", "t1", "t2"], moves), slots::deposed()]
}

fn elections() -> Vec<Case<ReplicatedLog>> {
    vec![
        Case::new(
            "election-safety",
            &["t1", "n1", "n2"],
            vec![step(1, [adopts(1), votes(1, 1), elected(1)]), step(2, [adopts(1), votes(1, 2), elected(1)])],
        ),
        Case::new(
            "one-vote-per-term",
            &["n3", "n1", "n2", "t4"],
            vec![step(3, [adopts(4), votes(4, 1)]), line("crash n3"), line("restart n3"), step(3, [votes(4, 2)])],
        ),
        // The voter has already left this term, so it can no longer vote in it.
        Case::new("one-vote-per-term", &["n2", "n1", "t3", "t5"], vec![step(2, [adopts(5), votes(3, 1)])]),
        Case::new("term-monotone", &["n2", "t3", "t2"], vec![step(2, [adopts(3), adopts(2)])]),
        Case::new("term-monotone", &["n2", "t3"], vec![step(2, [adopts(3), adopts(3)])]),
        Case::new("term-monotone", &["n1", "t7", "t6"], vec![step(1, [votes(7, 3), adopts(6)])]),
    ]
}

fn logs() -> Vec<Case<ReplicatedLog>> {
    let leads = || election(2, 1, &[2]);
    vec![
        Case::new(
            "leader-append-only",
            &["n1", "t2", "i1"],
            [leads(), vec![step(1, [appends(1, noop(2)), appends(2, asked(2)), cuts(1)])]]
                .into_iter()
                .flatten()
                .collect(),
        ),
        // Overwriting an entry is the same as truncating the log and appending.
        Case::new(
            "leader-append-only",
            &["n1", "t5"],
            [vec![step(1, [appends(1, noop(1))])], election(5, 1, &[2]), vec![step(1, [appends(1, asked(5))])]]
                .into_iter()
                .flatten()
                .collect(),
        ),
        Case::new(
            "log-matching",
            &["n2", "i1", "t1", "noop"],
            vec![step(1, [appends(1, noop(1))]), step(2, [appends(1, asked(1))])],
        ),
        Case::new(
            "log-matching",
            &["n2", "i2", "t2", "before it differ"],
            vec![
                step(1, [appends(1, noop(1)), appends(2, asked(2))]),
                step(2, [appends(1, noop(2)), appends(2, asked(2))]),
            ],
        ),
        // An entry is overwritten without truncating the log, so the following entries belong to a different log.
        Case::new(
            "log-matching",
            &["n3", "i1", "i2", "kept"],
            vec![step(3, [appends(1, noop(1)), appends(2, noop(3)), appends(1, noop(2))])],
        ),
        Case::new(
            "log-terms-monotone",
            &["n2", "i2", "t1", "t2"],
            vec![step(2, [appends(1, noop(2)), appends(2, noop(1))])],
        ),
        Case::new(
            "log-terms-monotone",
            &["n2", "i3", "i1", "gap"],
            vec![step(2, [appends(1, noop(1)), appends(3, noop(1))])],
        ),
        Case::new("log-terms-monotone", &["n1", "i0", "gap"], vec![step(1, [appends(0, noop(1))])]),
    ]
}

/// n1 and n2 have an entry of t1 on disk, and n1 considers it committed.
fn committed() -> Vec<LogMove> {
    let mut moves = election(1, 1, &[2]);
    moves.extend(replicate(&[1, 2], 0, &[asked(1)]));
    moves.push(step(1, [commits(1, 1, 1)]));
    moves
}

fn after_committed(more: impl IntoIterator<Item = LogMove>) -> Vec<LogMove> {
    committed().into_iter().chain(more).collect()
}

fn completeness() -> Vec<Case<ReplicatedLog>> {
    let mut late = election(1, 1, &[2]);
    late.extend([step(2, [adopts(2)]), step(3, [adopts(2), votes(2, 3), elected(2)])]);
    late.extend(replicate(&[1, 2], 0, &[asked(1)]));
    late.push(step(1, [commits(1, 1, 1)]));
    vec![
        Case::new(
            "leader-completeness",
            &["n3", "t2", "i1", "t1", "its log is empty"],
            after_committed(election(2, 3, &[])),
        ),
        Case::new(
            "leader-completeness",
            &["n3", "t4", "i1", "t1", "its own entry there is from t3"],
            after_committed([step(3, [appends(1, noop(3)), elected(4)])]),
        ),
        // The leader of t1 counts acknowledgements that came too late. The leader of t2 is already active.
        Case::new("leader-completeness", &["n3", "t2", "i1", "t1"], late),
        // The first report of the entry names t3, but the entry was already committed in t1.
        Case::new(
            "leader-completeness",
            &["n3", "t2", "i1", "committed in t1"],
            vec![
                step(1, [appends(1, noop(1))]),
                step(2, [appends(1, noop(1)), commits(1, 1, 3)]),
                step(1, [commits(1, 1, 1)]),
                step(3, [elected(2)]),
            ],
        ),
    ]
}

fn commitment() -> Vec<Case<ReplicatedLog>> {
    vec![
        Case::new(
            "state-machine-safety",
            &["n3", "n1", "i1", "t1", "t2"],
            after_committed([step(3, [appends(1, noop(2)), commits(1, 2, 2)])]),
        ),
        // The node commits more than was known before, and its own log differs below that.
        Case::new(
            "state-machine-safety",
            &["n3", "n1", "i1"],
            after_committed([
                step(2, [cuts(0), appends(1, noop(2)), appends(2, noop(2))]),
                step(3, [appends(1, noop(2)), appends(2, noop(2)), commits(2, 2, 2)]),
            ]),
        ),
        Case::new(
            "committed-is-durable",
            &["n1", "i1", "t1", "1 of 3"],
            vec![step(1, [appends(1, noop(1)), commits(1, 1, 1)])],
        ),
        Case::new(
            "commit-monotone",
            &["n1", "i2", "i1"],
            after_committed([
                step(2, [appends(2, noop(1))]),
                step(1, [appends(2, noop(1)), commits(2, 1, 1), commits(1, 1, 1)]),
            ]),
        ),
        Case::new("commit-within-log", &["n3", "i1", "i0"], after_committed([step(3, [commits(1, 1, 1)])])),
        Case::new(
            "commit-within-log",
            &["n3", "i1", "t1", "t2"],
            after_committed([step(3, [appends(1, noop(2)), commits(1, 1, 1)])]),
        ),
        // A leader may lack only entries that it has appended itself.
        Case::new(
            "commit-within-log",
            &["n3", "i2", "i1"],
            after_committed([
                step(2, [appends(2, noop(1))]),
                step(3, [appends(1, asked(1)), elected(2)]),
                step(1, [appends(2, noop(1))]),
                step(3, [commits(2, 1, 2)]),
            ]),
        ),
        Case::new(
            "committed-never-truncated",
            &["n2", "i1", "i0"],
            after_committed([step(2, [commits(1, 1, 1)]), line("crash n2"), line("restart n2"), step(2, [cuts(0)])]),
        ),
        // Overwriting an entry is the same as truncating the log and appending.
        Case::new(
            "committed-never-truncated",
            &["n2", "i1", "i0"],
            after_committed([step(2, [commits(1, 1, 1), appends(1, noop(2))])]),
        ),
    ]
}

fn application() -> Vec<Case<ReplicatedLog>> {
    let read = || entry(1, request(1, 2), get());
    let answered = |element, sequence| {
        let reply = Reply::Value(vec![Element(element)]);
        let mut moves = committed();
        moves.extend(replicate(&[1, 2], 1, &[read()]));
        moves.push(step(1, [commits(2, 1, 1), done(request(1, sequence), reply)]));
        moves
    };
    vec![
        Case::new(
            "equal-state",
            &["n1", "n2", "i1"],
            after_committed([step(1, [applies(1, 77)]), step(2, [commits(1, 1, 1), applies(1, 78)])]),
        ),
        Case::new("equal-state", &["n1", "i18446744073709551615"], vec![step(1, [applies(u64::MAX, 77)])]),
        Case::new("replies-match-model", &["n1", "c1#2", "[6]", "[5]"], answered(6, 2)),
        // An answer to a request that is not in the log, and an answer of the wrong type.
        Case::new("replies-match-model", &["n1", "c1#3", "not in the committed log"], answered(5, 3)),
        Case::new("replies-match-model", &["n1", "c1#1", "written", "[5]"], answered(5, 1)),
        // The request was executed twice, because it is in the log twice.
        Case::new(
            "replies-match-model",
            &["n1", "c2#1", "[5, 6, 6]"],
            after_committed(
                [
                    replicate(&[1], 1, &twice()),
                    replicate(&[2], 1, &twice()),
                    vec![step(
                        1,
                        [commits(4, 1, 1), done(request(2, 1), Reply::Value([5, 6, 6].map(Element).to_vec()))],
                    )],
                ]
                .into_iter()
                .flatten(),
            ),
        ),
    ]
}

/// Appends an element, repeats the same request, and reads the value.
fn twice() -> [Entry; 3] {
    let adds = entry(1, request(1, 2), words::add(6));
    [adds, adds, entry(1, request(2, 1), get())]
}

fn echoes() -> Vec<Case<Echo>> {
    let hears = |word| vec![step(1, [Act::Tell(EchoFact::Asked { request: request(1, 1), word: 7 })]), word];
    vec![
        Case::new("faithful-echo", &["n2", "c1#1", "8", "7"], hears(step(2, [done(request(1, 1), 8)]))),
        // The node claims that it was asked for the word that it answers.
        Case::new(
            "faithful-echo",
            &["n1", "c1#1", "7 instead of 9"],
            [line("request n1 c1#1 9")].into_iter().chain(hears(step(1, [done(request(1, 1), 7)]))).collect(),
        ),
        Case::new(
            "faithful-echo",
            &["n2", "c2#1", "no node has received that request"],
            hears(step(2, [done(request(2, 1), 7)])),
        ),
    ]
}

fn generic() -> Vec<Case<ReplicatedLog>> {
    let of_term = |term| Some(LogFact::Elected { term: Term(term) });
    vec![
        // The record follows the message.
        Case::new(
            "durable-before-send",
            &["n1", "n2", "not on disk"],
            vec![step(1, [adopts(1), Act::Send(1, None), Act::Send(2, None), votes(1, 1)])],
        ),
        Case::new(
            "unannounced",
            &["n2", "Elected", "t2"],
            vec![step(1, [elected(1), Act::Send(0, of_term(1))]), step(2, [Act::Send(0, of_term(2))])],
        ),
        Case::new("no-panic", &["n3", "was told to"], vec![step(3, [Act::Panic])]),
        Case::new(
            "unrequested",
            &["n2", "c1#1", "no client"],
            vec![step(2, [Act::Answer(request(1, 1), Outcome::Unknown)])],
        ),
        Case::new(
            "time-advances",
            &["n1", "on_synced", "1000 times"],
            vec![step(1, [Act::WriteForEver(LogFact::Elected { term: Term(1) })])],
        ),
    ]
}

/// A huge index must cause a violation, not use endless memory.
#[test]
fn an_index_may_be_anything() {
    let nonsense =
        || vec![step(1, [appends(1, noop(1)), commits(u64::MAX, 1, 1), cuts(u64::MAX), applies(u64::MAX, 1)])];
    assert_eq!(violated(&stage(3, true, nonsense(), &[])).expect("nonsense").0, "commit-within-log");
    let except = ["commit-within-log", "committed-is-durable", "equal-state"];
    assert_eq!(violated(&stage(3, true, nonsense(), &except)), None);
}

/// Tests the stage itself: a correct run with all kinds of facts violates nothing, and every invariant is checked.
#[test]
fn an_honest_story_asks_every_invariant() {
    let mut moves = vec![Move::Configured(serde_json::json!({ "reconfigures_at_append": true, "membership": {} }))];
    moves.extend(committed());
    moves.extend([
        step(1, [applies(1, 9), done(request(1, 1), Reply::Written), Act::Send(3, None)]),
        step(2, [appends(2, noop(1)), cuts(1), commits(1, 1, 1), applies(1, 9)]),
        step(1, [Act::Send(0, Some(LogFact::Elected { term: Term(1) }))]),
        step(1, [beyond::compacts(1, 1, 9), appends(2, noop(1)), appends(3, beyond::members(1, &[1, 2, 3], &[]))]),
        step(1, [commits(1, 1, 1)]),
        line("request n1 c2#1 get k1"),
        step(1, [done(request(2, 1), Reply::Value(vec![Element(5)]))]),
    ]);
    let summary = stage(3, true, moves, &[]);
    assert_eq!(violated(&summary), None);
    // These checks apply only to protocols with independent slots.
    let of_slots = ["settled-configuration", "no-deposed-proposals"];
    let idle = summary.checked.iter().filter(|(name, times)| *times == 0 && !of_slots.contains(name));
    assert_eq!(idle.collect::<Vec<_>>(), Vec::<&(&str, u64)>::new(), "never asked");
}
