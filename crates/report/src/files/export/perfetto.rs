//! The trace event format of Chrome, which [Perfetto](https://ui.perfetto.dev) opens.
//!
//! Each node is a process with two threads: its roles and its steps. Messages are flows between steps. Each client is a
//! process with its operations. Times are in microseconds.

use crate::files::export::{steps, summary};
use crate::text::trace;
use serde_json::{Value, json};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{Nanos, NodeId, SortedMap};
use splitbrain_engine::observe::trace::{Line, Recording, TraceEvent};

/// The process number of a client is its own number plus this.
const CLIENTS: u64 = 1_000_000;

/// Formats a whole trace.
pub fn json(recording: &Recording, nodes: u32) -> Value {
    let mut events: Vec<Value> = NodeId::all(nodes).map(|node| named(process(node), &node.to_string())).collect();
    let end = recording.lines.last().map_or(Nanos::ZERO, |line| line.time);
    add_steps(recording, end, &mut events);
    add_roles(recording, end, &mut events);
    add_operations(recording, end, &mut events);
    json!({ "displayTimeUnit": "ms", "traceEvents": events })
}

fn process(node: NodeId) -> u64 {
    node.index() as u64 + 1
}

fn named(process: u64, name: &str) -> Value {
    json!({ "ph": "M", "name": "process_name", "pid": process, "args": { "name": name } })
}

fn micros(time: Nanos) -> f64 {
    time.0 as f64 / 1000.0
}

fn slice(name: &str, (process, thread): (u64, u64), from: Nanos, to: Nanos) -> Value {
    let length = micros(to.saturating_sub(from));
    json!({ "ph": "X", "name": name, "pid": process, "tid": thread, "ts": micros(from), "dur": length })
}

/// Adds a short slice for each step, and a flow for each message.
fn add_steps(recording: &Recording, end: Nanos, events: &mut Vec<Value>) {
    let lines: Vec<&Line> = recording.lines.iter().collect();
    let all: Vec<&[&Line]> = steps(&lines).filter(|step| step[0].node.is_some()).collect();
    // A step takes no time. Its slice ends before the next one of the same node, because slices must not overlap.
    let mut next: Lookup<NodeId, Nanos> = Lookup::new();
    let mut lengths = Vec::with_capacity(all.len());
    for step in all.iter().rev() {
        let (Some(node), time) = (step[0].node, step[0].time) else { continue };
        let until = next.insert(node, time).unwrap_or(end + Nanos(1000));
        lengths.push(until.min(time + Nanos(1000)));
    }
    let mut flows = Lookup::new();
    for (step, until) in all.into_iter().zip(lengths.into_iter().rev()) {
        let (Some(node), time) = (step[0].node, step[0].time) else { continue };
        let place = (process(node), 2);
        let mut event = slice(&trace::words(&step[0].what), place, time, until);
        event["args"] = json!({ "step": step[0].step, "effects": summary(step) });
        events.push(event);
        let flow = |phase: &str, id: usize, name: &str| {
            json!({ "ph": phase, "bp": "e", "id": id, "cat": "message", "name": name, "pid": place.0, "tid": 2,
                "ts": micros(time) })
        };
        for line in step {
            match &line.what {
                TraceEvent::Sent { to, name, .. } => {
                    let id = flows.len();
                    flows.insert((node, *to, name.clone()), id);
                    events.push(flow("s", id, &name.kind));
                }
                TraceEvent::Delivered { from, name, .. } => {
                    let id = flows.get(&(*from, node, name.clone()));
                    events.extend(id.map(|id| flow("f", *id, &name.kind)));
                }
                TraceEvent::Violated { invariant, .. } => events.push(json!({
                    "ph": "i", "s": "g", "name": format!("violated {invariant}"), "pid": place.0, "tid": 2,
                    "ts": micros(time)
                })),
                _ => {}
            }
        }
    }
}

/// Adds a slice for each time in which a node has the same role, or is down.
fn add_roles(recording: &Recording, end: Nanos, events: &mut Vec<Value>) {
    let mut changes: Vec<(usize, NodeId, String)> = Vec::new();
    for viewed in &recording.views {
        changes.extend(viewed.role().map(|role| (viewed.line.saturating_sub(1), viewed.node, role)));
    }
    for (place, line) in recording.lines.iter().enumerate() {
        let is_down = matches!(line.what, TraceEvent::Crashed { .. });
        changes.extend(line.node.filter(|_| is_down).map(|node| (place, node, "down".to_owned())));
    }
    changes.sort_by_key(|(place, ..)| *place);
    let mut current: SortedMap<NodeId, (Nanos, String)> = SortedMap::new();
    for (place, node, role) in changes {
        let time = recording.lines[place].time;
        match current.get(&node) {
            Some((_, before)) if *before == role => {}
            before => {
                events.extend(before.map(|(since, role)| slice(role, (process(node), 1), *since, time)));
                current.insert(node, (time, role));
            }
        }
    }
    events.extend(current.into_iter().map(|(node, (since, role))| slice(&role, (process(node), 1), since, end)));
}

/// Adds a slice for each operation of a client.
fn add_operations(recording: &Recording, end: Nanos, events: &mut Vec<Value>) {
    let mut open = SortedMap::new();
    for line in &recording.lines {
        match &line.what {
            TraceEvent::Begun { request, op } => {
                open.insert(*request, (line.time, op.clone()));
            }
            TraceEvent::Answered { request, .. }
            | TraceEvent::Refused { request }
            | TraceEvent::GaveUp { request, .. } => {
                let Some((since, op)) = open.remove(request) else { continue };
                let mut event = slice(&op, (CLIENTS + request.client.index() as u64 + 1, 1), since, line.time);
                event["args"] = json!({ "request": request, "result": trace::words(&line.what) });
                events.push(event);
            }
            _ => {}
        }
    }
    for (request, (since, op)) in open {
        events.push(slice(&op, (CLIENTS + request.client.index() as u64 + 1, 1), since, end));
    }
}
