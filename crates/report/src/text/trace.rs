//! Formats a trace, with one line per event in fixed columns.
//!
//! ```text
//!        time      step  node
//! 0.151204331        12  n3    election timer fires
//!                        n3     follower t0 -> candidate t1
//!                        n3     writes Term(t1)
//!                        n3   -> n1  RequestVote#1 { term: t1, last_index: i0, last_term: t0 }
//! 0.155000120        13  n1   <- n3  RequestVote#1 { term: t1, last_index: i0, last_term: t0 }
//! ```

use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::programs::external::LogKind;
use splitbrain_core::text::escape;
use splitbrain_engine::observe::trace::{Line, Recording, TraceEvent};
use splitbrain_engine::transcript::words::Words;

pub use splitbrain_engine::transcript::words::begins_step;

/// Formats the trace of a recorded run.
pub fn text(recording: &Recording) -> String {
    selected(&recording.lines.iter().collect::<Vec<_>>())
}

/// Formats some lines of a trace.
pub fn selected(lines: &[&Line]) -> String {
    let mut text = String::from("       time      step  node\n");
    for line in lines {
        text.push_str(&escape::line(&one(line)));
        text.push('\n');
    }
    text
}

/// Returns what the program of a node has written to its log, each line with its time.
pub fn standard_error(recording: &Recording, node: NodeId) -> String {
    let written = |event: &Line| match &event.what {
        TraceEvent::Logged { line } if line.kind == LogKind::Output => {
            Some(format!("{} {}", seconds(event.time), line.text))
        }
        _ => None,
    };
    escape::joined(recording.lines.iter().filter(|line| line.node == Some(node)).filter_map(written))
}

/// Returns all random draws of a run, one per line: the time, and the draw as an element of `run.draws`.
pub fn draws(recording: &Recording) -> String {
    let text = |draw| serde_json::to_string(draw).expect("a draw is plain data");
    escape::joined(recording.draws.iter().map(|(time, draw)| format!("{}  {}", seconds(*time), text(draw))))
}

/// Formats a time in seconds with all nine decimal places, to align columns.
pub fn seconds(time: Nanos) -> String {
    format!("{}.{:09}", time.0 / 1_000_000_000, time.0 % 1_000_000_000)
}

/// Formats a single event without time and step.
pub fn entry(line: &Line) -> String {
    let node = line.node.map_or(String::new(), |node| format!("{node} "));
    format!("{node}{}", words(&line.what))
}

/// Formats one line of the trace.
pub(crate) fn one(line: &Line) -> String {
    let node = line.node.map_or(String::new(), |node| node.to_string());
    let what = Words(&line.what);
    let (time, step) = match begins_step(&line.what) {
        true => (seconds(line.time), line.step.to_string()),
        false => (String::new(), String::new()),
    };
    format!("{time:>11}  {step:>8}  {node:<4} {what}").trim_end().to_owned()
}

/// Describes an event.
pub fn words(what: &TraceEvent) -> String {
    Words(what).to_string().trim_start().to_owned()
}
