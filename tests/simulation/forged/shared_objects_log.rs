//! Forged runs of shared objects in a replicated log. Every check of logs must also apply inside a store.

use super::case::Case;
use super::forger::{Act, line, n, request, step};
use super::shared_objects::{ObjectAct, ObjectCase, ObjectMove, acknowledges, model, of, refuses, returns};
use serde_json::json;
use splitbrain::spec::replicated_log::{Command, Configuration, Entry, Index, LogFact, NodeSet, Term};
use splitbrain::spec::shared_objects::ObjectFact;
use splitbrain::spec::store::{Element, Key, Op};

pub fn cases() -> Vec<ObjectCase> {
    [of_the_store(), elections_and_logs(), commitment(), members()].into_iter().flatten().collect()
}

fn logged(fact: LogFact) -> ObjectAct {
    Act::Write(ObjectFact::Logged { fact })
}

fn elected(term: u64) -> ObjectAct {
    logged(LogFact::Elected { term: Term(term) })
}

fn adopts(term: u64) -> ObjectAct {
    logged(LogFact::TermAdopted { term: Term(term) })
}

fn votes(term: u64, candidate: u32) -> ObjectAct {
    logged(LogFact::Voted { term: Term(term), candidate: n(candidate) })
}

fn appends(index: u64, term: u64, command: Command) -> ObjectAct {
    logged(LogFact::Appended { index: Index(index), entry: Entry { term: Term(term), command } })
}

fn noop(index: u64, term: u64) -> ObjectAct {
    appends(index, term, Command::Noop)
}

fn put(index: u64, value: u64) -> ObjectAct {
    appends(index, 1, Command::Apply(request(1, 1), Op::Put(Key(0), Element(value))))
}

fn cuts(last: u64) -> ObjectAct {
    logged(LogFact::Truncated { last: Index(last) })
}

/// Commits up to an entry of the current term.
fn commits(index: u64, term: u64) -> ObjectAct {
    logged(LogFact::Committed { index: Index(index), entry_term: Term(term), term: Term(term) })
}

fn applies(state: u64) -> ObjectAct {
    logged(LogFact::Applied { index: Index(1), state })
}

fn forwards(client: u32) -> ObjectAct {
    Act::Tell(ObjectFact::Forwarded { request: request(client, 1) })
}

fn log(moves: impl IntoIterator<Item = ObjectMove>) -> Vec<ObjectMove> {
    model("sequential", moves)
}

/// n3 has forwarded the request `put k1 5` of c1.
fn forwarded(moves: impl IntoIterator<Item = ObjectMove>) -> Vec<ObjectMove> {
    log([line("request n3 c1#1 put k1 5"), step(3, [forwards(1)])].into_iter().chain(moves))
}

/// That request is on n1 and n2, and n1 has committed it.
fn committed(moves: impl IntoIterator<Item = ObjectMove>) -> Vec<ObjectMove> {
    forwarded([step(2, [put(1, 5)]), step(1, [put(1, 5), commits(1, 1)])].into_iter().chain(moves))
}

fn of_the_store() -> Vec<ObjectCase> {
    let reads = |asked, value, token| [line(asked), step(2, [returns(2, value, token)])];
    let stale = [
        step(3, [acknowledges(1, "time=1")]),
        line("request n2 c2#1 get k1"),
        step(2, [forwards(2), returns(2, &[], "time=1")]),
    ];
    let dropped = [line("request n1 c1#1 put k1 5"), step(1, [acknowledges(1, "")])];
    let compacting = |moves: Vec<ObjectMove>| of(json!({ "model": "sequential", "snapshot_every": 1 }), moves);
    let no_snapshot = vec![
        step(2, [noop(1, 1), noop(2, 1)]),
        step(1, [noop(1, 1), noop(2, 1), commits(1, 1), applies(0), commits(2, 1)]),
    ];
    vec![
        Case::new("nothing-overdue", &["n1 has applied i1", "`snapshot_every` is 1"], compacting(no_snapshot)),
        Case::new("true-refusals", &["c1#1", "can still run"], forwarded([step(2, [refuses(1)])])),
        Case::new("executed-once", &["put k1 6", "no client"], forwarded([step(1, [put(1, 6)])])),
        Case::new("acknowledged-is-stored", &["not in the committed log"], log(dropped)),
        Case::new("session-tokens", &["from i1 to i1"], committed([step(3, [acknowledges(1, "")])])),
        Case::new("session-tokens", &["from i1 to i1"], committed([step(3, [acknowledges(1, "time=2")])])),
        Case::new("reads-match-state", &["[5] after i1"], committed(reads("request n2 c2#1 get k1", &[], "time=1"))),
        Case::new("dependencies-first", &["up to i1"], committed(reads("request n2 c2#1 get k1 time=1", &[], ""))),
        Case::new("replies-match-model", &["c2#1", "with [] instead of [5]"], committed(stale)),
    ]
}

fn elections_and_logs() -> Vec<ObjectCase> {
    vec![
        Case::new("election-safety", &["n1", "n2"], log([step(1, [elected(1)]), step(2, [elected(1)])])),
        Case::new("one-vote-per-term", &["n3"], log([step(3, [adopts(1), votes(1, 1), votes(1, 2)])])),
        Case::new("term-monotone", &["t3", "t2"], log([step(2, [adopts(3), adopts(2)])])),
        Case::new("leader-append-only", &["n1"], log([step(1, [adopts(1), elected(1), noop(1, 1), cuts(0)])])),
        Case::new("log-matching", &["n2", "i1"], forwarded([step(1, [noop(1, 1)]), step(2, [put(1, 5)])])),
        Case::new("log-terms-monotone", &["n2", "i2"], log([step(2, [noop(1, 2), noop(2, 1)])])),
    ]
}

fn commitment() -> Vec<ObjectCase> {
    let goes_back = [step(2, [noop(2, 1)]), step(1, [noop(2, 1), commits(2, 1), commits(1, 1)])];
    let differs = [step(1, [applies(77)]), step(2, [commits(1, 1), applies(78)])];
    let compacts = logged(LogFact::Compacted { index: Index(1), entry_term: Term(1), state: 77, members: None });
    vec![
        Case::new("leader-completeness", &["n3", "i1"], committed([step(3, [adopts(2), elected(2)])])),
        Case::new("state-machine-safety", &["n3", "i1"], committed([step(3, [noop(1, 2), commits(1, 2)])])),
        Case::new("committed-is-durable", &["1 of 3"], log([step(1, [noop(1, 1), commits(1, 1)])])),
        Case::new("commit-monotone", &["i2", "i1"], committed(goes_back)),
        Case::new("commit-within-log", &["n3", "i1"], committed([step(3, [commits(1, 1)])])),
        Case::new("committed-never-truncated", &["n2"], committed([step(2, [commits(1, 1), cuts(0)])])),
        Case::new("equal-state", &["n1", "n2"], committed(differs)),
        Case::new("snapshot-is-committed", &["n1", "i1"], log([step(1, [noop(1, 1), compacts])])),
    ]
}

fn configuration(voters: &[u32], joining: &[u32]) -> Configuration {
    let set = |nodes: &[u32]| nodes.iter().map(|node| n(*node)).collect();
    Configuration { voters: set(voters), joining: set(joining), learners: NodeSet::default() }
}

fn configures(index: u64, voters: &[u32], joining: &[u32]) -> ObjectAct {
    appends(index, 1, Command::Configure(configuration(voters, joining)))
}

fn members() -> Vec<ObjectCase> {
    let everywhere = |act: fn() -> ObjectAct| [1, 2, 3].map(|node| step(node, [act()]));
    let mut stays = log([step(1, [adopts(1), elected(1)])]);
    stays.extend(everywhere(|| configures(1, &[1, 2, 3], &[])));
    stays.push(step(1, [commits(1, 1)]));
    stays.extend(everywhere(|| configures(2, &[2, 3], &[])));
    stays.push(step(1, [commits(2, 1)]));
    stays.extend(everywhere(|| noop(3, 1)));
    stays.push(step(1, [commits(3, 1)]));

    let joins_empty = [
        step(2, [configures(1, &[1, 2], &[])]),
        step(
            1,
            [adopts(1), elected(1), configures(1, &[1, 2], &[]), commits(1, 1), configures(2, &[1, 2], &[1, 2, 3])],
        ),
    ];

    let first = Entry { term: Term(0), command: Command::Reconfigure(configuration(&[1, 2], &[]), 2) };
    let decides = || logged(LogFact::Decided { index: Index(1), entry: first });
    let entry = Entry { term: Term(1), command: Command::Noop };
    let accepts = |index| logged(LogFact::Accepted { index: Index(index), entry });
    let runs_ahead =
        [step(2, [decides()]), step(1, [decides(), commits(1, 0), adopts(1), accepts(2), accepts(3), accepts(4)])];

    let two_changes = step(1, [configures(1, &[1, 2, 3], &[]), configures(2, &[1, 2], &[])]);
    vec![
        Case::new("one-change-at-a-time", &["n1"], log([two_changes])),
        Case::new("removed-leader-resigns", &["n1", "i3"], stays),
        Case::new("newcomers-caught-up", &["n3"], log(joins_empty)),
        Case::new("settled-configuration", &["n1", "i4"], log(runs_ahead)),
    ]
}
