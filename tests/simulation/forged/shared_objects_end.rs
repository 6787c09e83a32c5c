//! Forged cases for the checks of shared objects that run at the end: those of the history, and overdue work.

use super::case::{in_turn, rejects};
use super::forger::{n, request};
use serde_json::{Value, json};
use splitbrain::node::{Nanos, Outcome};
use splitbrain::spec::family::FamilySpec;
use splitbrain::spec::history::{History, Stage};
use splitbrain::spec::oracle::{CheckResults, Observed, Oracle, Time};
use splitbrain::spec::shared_objects::{ObjectFact, SharedObjects};
use splitbrain::spec::store::{Element, Key};
use splitbrain_families::store::sessions::{Reply, parse_op};
use splitbrain_families::version_vector::Dot;
use std::collections::BTreeSet;

type ObjectOracle = <SharedObjects as FamilySpec>::Oracle;

/// An operation of a client, and the values that it returns if it reads.
type Line = (u32, &'static str, &'static [u64]);

pub fn covered() -> BTreeSet<&'static str> {
    let mut covered = models();
    covered.extend([eventual(), mutual_exclusion(), overdue()]);
    covered
}

fn history(lines: &[Line]) -> History<SharedObjects> {
    in_turn::<SharedObjects>(lines.iter().map(|(client, op, values)| {
        let values: Vec<Element> = values.iter().copied().map(Element).collect();
        let reply = match op.split(' ').next() {
            Some("get") => Reply::read(values),
            Some("final-read") => Reply::All([(Key(0), values)].into_iter().collect()),
            _ => Reply::written(),
        };
        (*client, parse_op(op).unwrap(), reply)
    }))
}

/// c1 puts 1, and in the end a client misses it although the model says that it must see it.
fn models() -> BTreeSet<&'static str> {
    let misses = |name, between: &[Line], client| {
        let reading = |values| history(&[&[(1, "put k1 1", &[][..])], between, &[(client, "get k1", values)]].concat());
        rejects::<SharedObjects>(name, &reading(&[]), &reading(&[1]))
    };
    let second_write: &[Line] = &[(1, "put k2 2", &[]), (2, "get k2", &[2])];
    let reaction: &[Line] = &[(2, "get k1", &[1]), (2, "put k2 2", &[]), (3, "get k2", &[2])];

    let mut covered = BTreeSet::from([
        misses("linearizable", &[], 2),
        misses("read-your-writes", &[], 1),
        misses("monotonic-reads", &[(2, "get k1", &[1])], 2),
        misses("monotonic-writes", second_write, 2),
        misses("pram", second_write, 2),
    ]);
    for name in ["sequential", "causal-memory", "causal-convergence", "causal", "writes-follow-reads"] {
        covered.insert(misses(name, reaction, 3));
    }
    covered
}

/// An update of unknown outcome explains some differences between final reads, but not all.
fn eventual() -> &'static str {
    let after_unknown = |update, one, other| {
        let mut history = history(&[(1, update, &[]), (2, "final-read", one), (2, "final-read", other)]);
        history[1].stage = Stage::Info;
        history
    };
    let differs = |update, one, wrong, right| {
        rejects::<SharedObjects>("eventual", &after_unknown(update, one, wrong), &after_unknown(update, one, right))
    };

    differs("put k2 3", &[1], &[3], &[1]);
    differs("put k1 3", &[1], &[2], &[3]);
    differs("inc k1 3", &[1], &[5], &[4]);
    differs("add k1 3", &[1], &[2, 3], &[1, 3])
}

fn mutual_exclusion() -> &'static str {
    let both_read_first: [Line; 4] =
        [(1, "get k4", &[]), (2, "get k4", &[]), (1, "put k4 2", &[]), (2, "put k4 4", &[])];
    let take_turns: [Line; 4] = [(1, "get k4", &[]), (1, "put k4 2", &[]), (2, "get k4", &[2]), (2, "put k4 4", &[])];
    rejects::<SharedObjects>("mutual-exclusion", &history(&both_read_first), &history(&take_turns))
}

/// A run of two nodes that goes straight to the oracle, because a schedule never reaches the end of a run.
struct Run {
    oracle: ObjectOracle,
    results: CheckResults,
}

impl Run {
    fn of(design: Value) -> Self {
        let mut oracle = ObjectOracle::new(2);
        oracle.configured(&json!({ "store_design": design }));
        Run { oracle, results: CheckResults::new(SharedObjects::INVARIANTS, &[]) }
    }

    fn see(mut self, seen: Observed<SharedObjects>) -> Self {
        self.oracle.observe(&seen, &mut self.results);
        self
    }

    fn at(mut self, millis: u64) -> Self {
        let now = Nanos::from_millis(millis);
        self.results.set_time(Some(Time::new(now, now, true)));
        self
    }

    fn ask(self, client: u32, op: &str) -> Self {
        self.see(Observed::Asked(request(client, 1), &parse_op(op).unwrap()))
    }

    fn fact(self, node: u32, fact: ObjectFact) -> Self {
        self.see(Observed::Fact(n(node), &fact))
    }

    /// The cluster begins to settle at this time, and n1 answers once more.
    fn end(mut self, millis: u64, survivors: &[bool]) -> Self {
        self = self.at(millis).ask(9, "get k1");
        self.oracle.begin_bound();
        self = self.see(Observed::Answered(n(1), request(9, 1), &Outcome::Unknown));
        self.oracle.at_end(survivors, &mut self.results);
        self
    }

    fn violated(self, millis: u64) -> Option<&'static str> {
        self.end(millis, &[true, true]).results.violated.map(|(place, _)| SharedObjects::INVARIANTS[place].name)
    }
}

fn overdue() -> &'static str {
    const NAME: &str = "nothing-overdue";
    let first = request(1, 1);

    let gossips = || Run::of(json!({ "model": "eventual", "period": "100ms" })).at(50);
    let polls = || Run::of(json!({ "model": "linearizable", "period": "100ms" })).at(50).ask(1, "get k1");
    let buffers = || Run::of(json!({ "model": "store-buffers", "buffered": "100ms" })).at(50).ask(1, "put k1 5");
    let timers: [&dyn Fn() -> Run; 3] = [
        &|| gossips().fact(1, ObjectFact::Gossiped { peer: n(2) }),
        &|| polls().fact(1, ObjectFact::Polled { request: first }),
        &|| buffers().fact(1, ObjectFact::Buffered { request: first, key: Key(0), value: 5 }),
    ];
    for run in timers {
        assert_eq!(run().violated(150), None);
        assert_eq!(run().violated(151), Some(NAME));
    }

    // A read waits at n1 for a write of n2.
    let applied = ObjectFact::Applied { dot: Dot { node: n(2), counter: 1 }, key: Key(0), value: 5, time: 1 };
    let waits = || {
        let run = Run::of(json!({ "model": "causal" })).ask(2, "put k1 5").ask(1, "get k1 read=n2:1");
        let run = run.fact(2, ObjectFact::Executes { request: request(2, 1) }).fact(2, applied.clone());
        run.fact(1, ObjectFact::Behind { request: first })
    };
    assert_eq!(waits().violated(0), None);
    assert_eq!(waits().fact(1, applied.clone()).violated(0), Some(NAME));
    NAME
}

#[test]
fn an_acknowledged_write_is_counted_as_lost_if_no_survivor_has_it() {
    for (survivors, lost) in [([true, true], 0), ([true, false], 1)] {
        let run = Run::of(json!({ "model": "eventual" }))
            .ask(1, "put k1 5")
            .fact(2, ObjectFact::Accepted { request: request(1, 1), dot: Dot { node: n(2), counter: 1 } })
            .fact(2, ObjectFact::Stored { key: Key(0), updates: "n2:1".parse().unwrap(), value: vec![Element(5)] })
            .see(Observed::Answered(n(2), request(1, 1), &Outcome::Done(Reply::written())))
            .end(0, &survivors);
        assert!(run.oracle.counted().contains(&("acknowledged writes lost", lost)));
    }
}

#[test]
#[should_panic(expected = "cannot read `object`")]
fn a_configuration_of_the_wrong_type_fails() {
    ObjectOracle::new(1).configured(&json!({ "object": 3 }));
}
