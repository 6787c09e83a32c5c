//! Forged runs for the rules that primary-backup and chain replication add to the replicated log.

use super::beyond::members;
use super::forger::{Act, Move, done, line, n, request, stage, step, violated};
use super::words::{LogAct, LogMove, adopts, appends, asked, commits, cuts, elected, entry, noop, put, replicate};
use super::{Case, judged};
use serde_json::{Value, json};
use splitbrain::spec::replicated_log::{Index, LogFact, NodeSet, ReplicatedLog, Term};
use splitbrain::spec::store::Reply;

type Cases = Vec<Case<ReplicatedLog>>;

#[test]
fn every_rule_of_in_sync_sets_is_violated_by_its_own_forgery() {
    judged(|| [views(), copies(), reads(), early_replies(), failovers()].into_iter().flatten().collect());
}

/// Begins a run in which all `in_sync` have the first entry of n1, the primary of t1. `changed` replaces some rules.
fn run(changed: Value, in_sync: &[u32], moves: impl IntoIterator<Item = LogMove>) -> Vec<LogMove> {
    let mut rules = json!({ "min_in_sync": 1, "early_copies": null, "confirms_reads": true, "copies_primary": true });
    for (key, value) in changed.as_object().expect("rules") {
        rules[key] = value.clone();
    }
    let config = json!({ "quorums": "all", "membership": "by views", "in_sync_sets": rules });

    let mut all = vec![Move::Configured(config), begins(1, 1, 1, in_sync)];
    all.extend(in_sync[1..].iter().map(|backup| step(*backup, [adopts(1), appends(1, members(1, in_sync, &[]))])));
    all.extend(moves);
    all
}

/// A primary begins a view with the entry at `index`.
fn begins(primary: u32, term: u64, index: u64, in_sync: &[u32]) -> LogMove {
    step(primary, [adopts(term), elected(term), appends(index, members(term, in_sync, &[]))])
}

fn views() -> Cases {
    vec![
        Case::new(
            "leader-completeness",
            &["n3 is in sync in t2", "lacks"],
            run(json!({}), &[1, 2], [step(1, [commits(1, 1, 1)]), begins(1, 2, 2, &[1, 2, 3])]),
        ),
        Case::new(
            "committed-is-durable",
            &["n1", "i2", "`min_in_sync` is 2"],
            run(json!({ "min_in_sync": 2 }), &[1], [step(1, [appends(2, asked(1))])]),
        ),
        Case::new(
            "committed-is-durable",
            &["n1", "i1", "`min_in_sync` is 2"],
            run(json!({ "min_in_sync": 2 }), &[1], [step(1, [commits(1, 1, 1)])]),
        ),
        // The old primary commits without the server that has joined since.
        Case::new(
            "committed-is-durable",
            &["n1 committed i1", "n3 is in sync in t2"],
            run(json!({}), &[1, 2], [begins(2, 2, 2, &[2, 3]), step(1, [commits(1, 1, 1)])]),
        ),
    ]
}

fn copies() -> Cases {
    let pair = |moves: Vec<LogMove>| run(json!({}), &[1, 2], moves);
    let (monotone, kept) = ("log-terms-monotone", "committed-never-truncated");
    vec![
        Case::new(monotone, &["n3", "only entered t0"], pair(vec![step(3, [appends(1, members(1, &[1, 2], &[]))])])),
        Case::new(monotone, &["n2", "i2", "n1 has no such entry"], pair(vec![step(2, [appends(2, noop(1))])])),
        Case::new(kept, &["n2", "which is committed"], pair(vec![step(1, [commits(1, 1, 1)]), step(2, [cuts(0)])])),
        Case::new(kept, &["n2", "its primary n1 has"], pair(vec![step(2, [cuts(0)])])),
    ]
}

#[test]
fn a_removed_server_of_a_chain_may_delete_what_a_later_view_has_committed() {
    let moves = [begins(1, 2, 2, &[1]), step(1, [commits(2, 2, 2)]), step(2, [cuts(0)])];
    let summary = stage(3, true, run(json!({ "copies_primary": false }), &[1, 2], moves), &[]);
    assert_eq!(violated(&summary), None);
}

fn reads() -> Cases {
    let empty = || done(request(1, 1), Reply::Value(Vec::new()));
    let replaced =
        [begins(2, 2, 2, &[2]), step(2, [commits(2, 2, 2)]), line("request n1 c1#1 get k1"), step(1, [empty()])];
    vec![
        Case::new(
            "replies-match-model",
            &["n3", "c1#1", "not in sync in t1"],
            run(json!({}), &[1, 2], [line("request n3 c1#1 get k1"), step(3, [adopts(1), empty()])]),
        ),
        Case {
            except: &["no-deposed-reads"],
            ..Case::new("replies-match-model", &["n1", "c1#1", "i2 of t2"], run(json!({}), &[1, 2], replaced))
        },
    ]
}

fn written() -> LogAct {
    done(request(1, 1), Reply::Written)
}

/// The `holders` have the entry of a write, and a reply must wait for this number of backups.
fn early(copies: u32, holders: &[u32], moves: impl IntoIterator<Item = LogMove>) -> Vec<LogMove> {
    let write = [line("request n1 c1#1 put k1 5")].into_iter().chain(replicate(holders, 1, &[asked(1)]));
    run(json!({ "early_copies": copies }), &[1, 2, 3], write.chain(moves))
}

fn early_replies() -> Cases {
    let model = "replies-match-model";
    let invented = entry(1, request(1, 1), put(6));
    let swapped = done(request(1, 1), Reply::Swapped(true));
    vec![
        Case::new(model, &["n1", "put k1 6", "no client"], early(0, &[], [step(1, [appends(2, invented)])])),
        Case::new(model, &["n1", "0 of 1"], early(1, &[1], [step(1, [written()])])),
        Case::new(model, &["n1", "1 of 2"], early(2, &[1, 2], [step(1, [written()])])),
        Case::new(model, &["n2", "not the primary"], early(1, &[1, 2], [step(2, [written()])])),
        Case::new(model, &["n1", "not in its log"], early(0, &[], [step(1, [written()])])),
        Case::new(model, &["n1", "its log gives `written`"], early(0, &[1], [step(1, [swapped])])),
        Case::new(
            model,
            &["n1", "only after the commit"],
            early(1, &[1, 2, 3], [step(1, [commits(2, 1, 1), written()])]),
        ),
    ]
}

#[test]
fn an_early_reply_is_lost_if_the_next_primary_lacks_its_write() {
    for (primary, index, lost) in [(2, 3, 0), (3, 2, 1)] {
        let moves = early(1, &[1, 2], [step(1, [written()]), begins(primary, 2, index, &[primary])]);
        let summary = stage(3, true, moves, &[]);

        assert_eq!(violated(&summary), None);
        assert_eq!(summary.counted, [("replies before the commit", 1), ("acknowledged writes lost", lost)]);
    }
}

/// The stage has only three nodes, so n1 also plays the view server that replaces it.
fn failovers() -> Cases {
    let watches = |most_recent: bool, facts: Vec<LogFact>| {
        let rules = json!({ "failover": { "misses": 2, "most_recent": most_recent } });
        run(rules, &[1, 2, 3], [step(1, facts.into_iter().map(Act::Tell))])
    };
    let set = |nodes: &[u32]| nodes.iter().copied().map(n).collect::<NodeSet>();
    let replaces = |new, after: &[u32]| LogFact::Replaced {
        term: Term(2),
        old: n(1),
        new: n(new),
        before: set(&[1, 2, 3]),
        after: set(after),
    };
    let ping = |server, index| LogFact::Pinged { server: n(server), index: Index(index), entry_term: Term(1) };
    let (tick, idle) = (LogFact::Ticked { watches: true }, LogFact::Ticked { watches: false });
    let failover = |most_recent, last| watches(most_recent, vec![tick, tick, ping(2, 1), ping(3, 2), last]);
    let (answer, removal) = (LogFact::Heard { server: n(2) }, LogFact::Suspected { server: n(2) });
    let watch = LogFact::Watched { primary: n(1), in_sync: set(&[1, 2, 3]) };

    let complete = "leader-completeness";
    vec![
        Case::new(complete, &["removes n2", "1 of 2"], watches(true, vec![tick, answer, tick, removal])),
        Case::new(complete, &["removes n1", "1 of 2"], watches(true, vec![tick, idle, tick, replaces(2, &[2, 3])])),
        Case::new(complete, &["keeps the primary n1"], watches(true, vec![tick, tick, ping(2, 1), watch, tick])),
        Case::new(complete, &["{n3}", "{n2,n3}"], failover(true, replaces(3, &[3]))),
        Case::new(complete, &["makes n2", "n3 has reported i2"], failover(true, replaces(2, &[2, 3]))),
        Case::new(complete, &["makes n3", "n2 is first in line"], failover(false, replaces(3, &[2, 3]))),
    ]
}
