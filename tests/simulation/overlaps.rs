//! Compares all pairs of faults with a plain model: each lasts for its interval, unless a repair names its kind.

use serde_json::{Value, json};
use splitbrain::node::{Nanos, NodeId, Stream};
use splitbrain::protocols::raft::Raft;
use splitbrain::scenario::{Scenario, Simulation};
use splitbrain_core::node::Purpose;
use splitbrain_engine::observe::trace::{Line, Sent, TraceEvent};
use std::ops::Range;

const N1: NodeId = NodeId::new(0);
const LONG: Nanos = Nanos::from_millis(120);

/// What a fault of n1 means for the lines of a trace within its interval.
type Effect = fn(&[Line], &Range<Nanos>) -> bool;

struct Kind {
    fault: Value,
    effect: Effect,
    /// The kind of the repair that ends it.
    repair: &'static str,
}

fn times(lines: &[Line], within: &Range<Nanos>, is_wanted: fn(&TraceEvent) -> bool) -> Vec<Nanos> {
    let wanted = lines.iter().filter(|line| line.node == Some(N1) && is_wanted(&line.what));
    wanted.map(|line| line.time).filter(|time| within.start < *time && *time < within.end).collect()
}

fn is_delivery(event: &TraceEvent) -> bool {
    matches!(event, TraceEvent::Delivered { .. })
}

fn is_timer(event: &TraceEvent) -> bool {
    matches!(event, TraceEvent::Fired { .. })
}

fn is_step(event: &TraceEvent) -> bool {
    is_delivery(event) || is_timer(event) || matches!(event, TraceEvent::Requested { .. })
}

fn is_sync(event: &TraceEvent) -> bool {
    matches!(event, TraceEvent::Synced { .. })
}

fn is_down(lines: &[Line], within: &Range<Nanos>) -> bool {
    times(lines, within, |event| is_step(event) || *event == TraceEvent::Started).is_empty()
}

/// What had begun before the fault may end early.
fn are_far_apart(times: &[Nanos]) -> bool {
    times.windows(2).skip(1).all(|pair| pair[1] >= pair[0] + LONG)
}

fn arrive_late(lines: &[Line], within: &Range<Nanos>) -> bool {
    let sent = lines.iter().filter(|line| line.node == Some(N1) && within.contains(&line.time));
    sent.into_iter().all(|sent| {
        let TraceEvent::Sent { to, name, .. } = &sent.what else { return true };
        let soon = lines.iter().filter(|line| line.time < sent.time + LONG && line.node == Some(*to));
        !soon
            .into_iter()
            .any(|line| matches!(&line.what, TraceEvent::Delivered { from: N1, name: other, .. } if other == name))
    })
}

fn kinds() -> Vec<Kind> {
    let kind = |fault, repair, effect: Effect| Kind { fault, effect, repair };
    let (alone, mild) = (json!({ "isolate": "n1" }), |_: &[Line], _: &Range<Nanos>| true);
    let hears_nothing: Effect = |lines, within| times(lines, within, is_delivery).is_empty();
    let on_links = |network| json!({ "degrade": { "shape": alone, "network": network } });
    vec![
        kind(json!({ "crash": { "target": "n1" } }), "restart", is_down),
        kind(json!({ "pause": { "target": "n1" } }), "resume", |lines, within| {
            times(lines, within, is_step).is_empty()
        }),
        kind(json!({ "slow": { "target": "n1", "takes": LONG } }), "", |lines, within| {
            are_far_apart(&times(lines, within, is_step))
        }),
        kind(json!({ "slow": { "target": "n1", "takes": "1us" } }), "", mild),
        kind(json!({ "partition": { "shape": alone } }), "heal", hears_nothing),
        kind(json!({ "hold": { "shape": alone } }), "heal", hears_nothing),
        kind(on_links(json!({ "loss": 1 })), "heal", |lines, within| {
            times(lines, within, |event| matches!(event, TraceEvent::Sent { fate: Sent::OnItsWay, .. })).is_empty()
        }),
        kind(on_links(json!({ "latency": LONG })), "heal", arrive_late),
        kind(on_links(json!({ "loss": 0.01, "latency": "2ms" })), "heal", mild),
        kind(json!({ "disk-stall": { "target": "n1" } }), "", |lines, within| times(lines, within, is_sync).is_empty()),
        kind(json!({ "disk-full": { "target": "n1" } }), "", |lines, within| times(lines, within, is_sync).len() < 2),
        kind(json!({ "disk-slow": { "target": "n1", "sync": LONG } }), "", |lines, within| {
            are_far_apart(&times(lines, within, is_sync))
        }),
        kind(json!({ "disk-slow": { "target": "n1", "sync": "2ms" } }), "", mild),
        kind(json!({ "disk-lie": { "target": "n1" } }), "", |lines, within| {
            times(lines, within, |event| matches!(event, TraceEvent::Synced { lie: false, .. })).is_empty()
        }),
        kind(json!({ "clock": { "target": "n1", "change": "freeze" } }), "", |lines, within| {
            // A timer may have expired before, and wait for a slow or paused node.
            times(lines, within, is_timer).len() < 3
        }),
    ]
}

fn during(fault: &Value, interval: &Range<Nanos>) -> Value {
    let mut fault = fault.clone();
    let keys = fault.as_object_mut().unwrap().values_mut().next().unwrap();
    (keys["at"], keys["for"]) = (json!(interval.start), json!(interval.end - interval.start));
    fault
}

fn trace(faults: &[Value], seed: u64) -> Vec<Line> {
    let scenario = json!({
        "protocol": "raft", "nodes": 3, "faults": faults, "disk": { "sync": "1ms" },
        "workload": { "clients": 1, "think": "40ms", "timeout": "100ms" },
        "run": { "for": "3500ms", "read_back": false }, "expect": { "except": ["durable-before-send"] },
    });
    let scenario = Scenario::parse(&scenario.to_string(), "pair.json", &[]).unwrap_or_else(|error| panic!("{error}"));
    Simulation::<Raft>::of(scenario).unwrap().seed(seed).record().run().recording.unwrap().lines
}

/// Requires each effect for its interval, and a node that works soon after the last one.
#[track_caller]
fn check(faults: &[Value], model: [(&Kind, Range<Nanos>); 2], seed: u64) {
    let lines = trace(faults, seed);
    for (kind, interval) in &model {
        assert!((kind.effect)(&lines, interval), "{} has no effect in {interval:?}: {}", kind.fault, json!(faults));
    }

    let end = model[0].1.end.max(model[1].1.end);
    let has_ended_early = lines.iter().any(|line| matches!(line.what, TraceEvent::Violated { .. }));
    let soon = end..end + Nanos::from_millis(700);
    assert!(has_ended_early || times(&lines, &soon, is_delivery).len() > 3, "n1 stays silent: {}", json!(faults));
}

/// Returns four times in ascending order, the last two at least 750 ms apart.
fn moments(draws: &mut Stream) -> [Nanos; 4] {
    [400, 700, 1300, 2200].map(|millis| Nanos::from_millis(millis + draws.below(150)))
}

#[test]
fn each_fault_lasts_as_written_whatever_overlaps_it() {
    let (kinds, mut draws) = (kinds(), Stream::new(1, Purpose::Choices, 0));
    for one in &kinds {
        for other in &kinds {
            let [a, b, c, d] = moments(&mut draws);
            for [first, second] in [[a..d, b..c], [a..c, b..d]] {
                let faults = [during(&one.fault, &first), during(&other.fault, &second)];
                check(&faults, [(one, first), (other, second)], draws.below(1000));
            }
        }
    }
}

#[test]
fn a_repair_ends_exactly_what_it_names() {
    let (kinds, mut draws) = (kinds(), Stream::new(2, Purpose::Choices, 0));
    for one in kinds.iter().filter(|kind| !kind.repair.is_empty()) {
        for other in &kinds {
            let [a, b, c, d] = moments(&mut draws);
            let repair = json!({ one.repair: { "at": c, "target": "n1" } });
            let faults = [during(&one.fault, &(a..d + d)), during(&other.fault, &(b..d)), repair];
            let end = if other.repair == one.repair { c } else { d };
            check(&faults, [(one, a..c), (other, b..end)], draws.below(1000));
        }
    }
}

#[test]
fn a_crash_that_waits_for_a_step_does_not_shield_its_node() {
    let second = Nanos::from_secs(1);
    let waiting = json!({ "crash": { "target": "n1", "inside": { "after-writes": 1 } } });
    let stalled = during(&json!({ "partition": { "shape": { "isolate": "n1" } } }), &(Nanos(1)..second));
    let paused = during(&json!({ "pause": { "target": "n1" } }), &(Nanos(1)..second));
    let short = Nanos(2)..Nanos::from_millis(10);

    let down = Nanos::from_millis(500)..second * 3;
    let crash = during(&kinds()[0].fault, &down);
    assert!(is_down(&trace(&[stalled, paused, during(&waiting, &short), crash], 0), &down));
}
