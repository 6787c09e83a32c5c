//! Compares what a failover loses with what it may lose: exactly the writes that the new master had not received.

use splitbrain::protocols::redis_cache::RedisCache;
use splitbrain::scenario::Simulation;
use splitbrain::spec::asynchronous_replication::AsynchronousReplication;
use splitbrain::spec::history::{History, Stage};
use splitbrain::spec::store::{Element, Key, Op, Reply};
use splitbrain_engine::observe::trace::TraceEvent;
use std::collections::{BTreeMap, BTreeSet};

/// The master is cut off for a second and accepts writes. The clients continue long after its return, so they read all
/// keys again.
const SCENARIO: &str = r#"{
  "about": "The old master accepts writes that are lost later",
  "protocol": "redis-cache",
  "nodes": 6,
  "network": { "latency": { "uniform": ["1ms", "10ms"] } },
  "faults": [{ "partition": { "at": "500ms", "shape": { "isolate": "leader" }, "for": "1s" } }],
  "workload": { "clients": 6, "operations": 2400, "keys": 3, "mix": { "append": 1, "get": 2 }, "roam": 0.1 },
  "run": { "for": "4s" }
}"#;

/// Returns the part of a fact's text after `before`, up to the next comma or bracket.
fn part<'t>(fact: &'t str, before: &str) -> Option<&'t str> {
    fact.split_once(before).and_then(|(_, rest)| rest.split([',', ')']).next())
}

/// Splits a position such as `r1.1:35` into the history and the offset.
fn position(text: &str) -> (&str, u64) {
    let (history, offset) = text.split_once(':').expect("a position");
    (history, offset.parse().expect("an offset"))
}

/// Returns the appended elements that are in no history that continues: a new master had not received them.
fn abandoned<'t>(facts: impl Iterator<Item = &'t str>) -> BTreeSet<u64> {
    let mut appended: Vec<(&str, u64, u64)> = Vec::new();
    let mut continued: BTreeMap<&str, u64> = BTreeMap::new();
    for fact in facts {
        if let Some(write) = part(fact, "write: append ") {
            let (history, offset) = position(part(fact, "position: ").expect("a position"));
            let element = write.split(' ').nth(1).expect("an element");
            appended.push((history, offset, element.parse().expect("a number")));
        } else if let Some(earlier) = part(fact, "continues: Some(") {
            continued.extend([position(earlier)]);
        }
    }
    let is_abandoned = |(history, offset, _): &(&str, u64, u64)| continued.get(history).is_some_and(|end| offset > end);
    let (gone, kept): (Vec<_>, Vec<_>) = appended.into_iter().partition(is_abandoned);
    let elements = |appended: Vec<(&str, u64, u64)>| appended.into_iter().map(|(.., element)| element).collect();
    let (gone, kept): (BTreeSet<u64>, BTreeSet<u64>) = (elements(gone), elements(kept));
    gone.difference(&kept).copied().collect()
}

/// Returns the elements whose append was complete before the last read of their key began, and those that it returned.
fn known_and_read(history: &History<AsynchronousReplication>) -> (BTreeSet<u64>, BTreeSet<u64>) {
    let mut begun = BTreeMap::new();
    let mut last_reads: BTreeMap<Key, (usize, &[Element])> = BTreeMap::new();
    for (place, event) in history.iter().enumerate() {
        match (&event.op, &event.stage) {
            (Op::Get(_), Stage::Invoke) => drop(begun.insert(event.request, place)),
            (Op::Get(key), Stage::Ok(Reply::Value(value))) => {
                last_reads.insert(*key, (begun[&event.request], value));
            }
            _ => {}
        }
    }
    let known = history.iter().enumerate().filter_map(|(place, event)| match (event.op, &event.stage) {
        (Op::Append(key, element), Stage::Ok(_)) if place < last_reads[&key].0 => Some(element.0),
        _ => None,
    });
    (known.collect(), last_reads.values().flat_map(|(_, value)| value.iter().map(|element| element.0)).collect())
}

#[test]
fn a_failover_loses_exactly_what_the_new_master_has_not_received() {
    let simulation = Simulation::<RedisCache>::from_text(SCENARIO).expect("a scenario");
    let mut most = 0;
    for seed in 0..20 {
        let run = simulation.run_from(seed, true);
        let lines = &run.recording.as_ref().expect("the run was recorded").lines;
        let facts = lines.iter().filter_map(|line| match &line.what {
            TraceEvent::Fact { fact, .. } => Some(fact.as_str()),
            _ => None,
        });
        let (known, read) = known_and_read(&run.history);
        let lost: BTreeSet<u64> = known.difference(&read).copied().collect();
        let expected: BTreeSet<u64> = abandoned(facts).intersection(&known).copied().collect();
        assert_eq!(lost, expected, "seed {seed}");
        most = most.max(lost.len());
    }
    assert!(most > 50, "at most {most} writes were lost");
}
