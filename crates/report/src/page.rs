//! Writes a recorded run, two runs side by side, or a history as a web page, which needs no server and no network.
//!
//! The page contains the runs as compressed JSON, and draws everything itself: see the files in `page/`.
//! It inserts all names and texts of a run as text, never as HTML.
//!
//! A row describes one event: its kind, time, step, node and text, and then the values that the diagram needs, such
//! as the receiver of a message. The texts are those of `splitbrain trace`.

use crate::trace;
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use flate2::Compression;
use flate2::write::GzEncoder;
use serde_json::{Value, json};
use splitbrain_core::node::NodeId;
use splitbrain_engine::observe::trace::{Line, TraceEvent};
use std::io::{self, Write};

mod shown;

pub use shown::{of_history, of_run};

const PAGE: &str = include_str!("page/page.html");
const STYLE: &str = include_str!("page/style.css");
const SCRIPTS: [&str; 6] = [
    include_str!("page/run.js"),
    include_str!("page/diagram.js"),
    include_str!("page/draw.js"),
    include_str!("page/panels.js"),
    include_str!("page/latency.js"),
    include_str!("page/main.js"),
];

/// Returns a page with what [`of_run`] or [`of_history`] describes. The page can compare two runs. `parting` is the
/// number of the first line at which they differ, from 0.
///
/// # Errors
/// If the runs cannot be compressed, which does not happen in memory.
pub fn html(shown: &[Value], parting: Option<usize>) -> io::Result<String> {
    let data = json!({ "runs": shown, "parting": parting });
    let mut gzip = GzEncoder::new(Vec::new(), Compression::default());
    // Many small writes would take much longer.
    gzip.write_all(&serde_json::to_vec(&data)?)?;
    let data = BASE64_STANDARD.encode(gzip.finish()?);
    // Base64 cannot contain a placeholder, so the data comes last.
    let page = PAGE.replacen("/* style */", STYLE, 1).replacen("/* script */", &SCRIPTS.concat(), 1);
    Ok(page.replacen("<!-- run -->", &data, 1))
}

/// Returns the number of a node as in its name.
fn number(node: NodeId) -> usize {
    node.index() + 1
}

fn row(line: &Line) -> Value {
    let numbers = |nodes: &[NodeId]| nodes.iter().copied().map(number).collect::<Vec<_>>();
    let (kind, more) = match &line.what {
        TraceEvent::Started => ("start", vec![]),
        TraceEvent::Delivered { from, name, .. } => ("deliver", vec![json!(number(*from)), json!(name)]),
        TraceEvent::Fired { .. } => ("fire", vec![]),
        TraceEvent::Requested { request, .. } => ("request", vec![json!(request)]),
        TraceEvent::Synced { .. } => ("sync", vec![]),
        TraceEvent::Crashed { .. } => ("crash", vec![]),
        TraceEvent::RecordCorrupted { .. } | TraceEvent::BitRot { .. } | TraceEvent::DiskEmptied => ("disk", vec![]),
        TraceEvent::Configured { .. } => ("settings", vec![]),
        TraceEvent::CorruptionFound { .. } => ("found", vec![]),
        TraceEvent::ClockPut { .. } => ("clock", vec![]),
        TraceEvent::Fault { .. } | TraceEvent::CrashArmed { .. } | TraceEvent::CrashDisarmed => ("fault", vec![]),
        TraceEvent::Links { healed, from, to } => {
            ("links", vec![json!(healed), json!(numbers(from)), json!(numbers(to))])
        }
        TraceEvent::Wrote { .. } => ("write", vec![]),
        TraceEvent::Sent { to, name, fate, .. } => ("send", vec![json!(number(*to)), json!(name), json!(fate)]),
        TraceEvent::Replied { request, done, .. } => ("reply", vec![json!(request), json!(done)]),
        TraceEvent::Fact { .. } => ("fact", vec![]),
        TraceEvent::Chose { .. } => ("choose", vec![]),
        TraceEvent::Logged { .. } => ("log", vec![]),
        TraceEvent::Changed { .. } => ("change", vec![]),
        TraceEvent::Undelivered { from, name, .. } => ("undelivered", vec![json!(number(*from)), json!(name)]),
        TraceEvent::Begun { request, .. } => ("begin", vec![json!(request)]),
        TraceEvent::Answered { request, from, .. } => ("answer", vec![json!(request), json!(number(*from))]),
        TraceEvent::Refused { request } => ("refuse", vec![json!(request)]),
        TraceEvent::GaveUp { request, .. } => ("give-up", vec![json!(request)]),
        TraceEvent::Client { .. } | TraceEvent::ReadBack => ("client", vec![]),
        TraceEvent::Violated { .. } => ("violation", vec![]),
    };
    let node = line.node.map_or(0, number);
    let mut row = vec![json!(kind), json!(line.time.0), json!(line.step), json!(node), json!(trace::words(&line.what))];
    row.extend(more);
    Value::Array(row)
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::node::Nanos;
    use splitbrain_engine::observe::trace::Recording;

    #[test]
    fn nothing_in_a_run_can_leave_its_place_in_the_page() {
        let mut recording = Recording::default();
        let hostile = "</script><script>alert(1)</script><!-- run -->/* script */";
        recording.add(Nanos(1), 1, NodeId::new(0), TraceEvent::Fact { fact: hostile.to_owned() });
        let page = html(&[of_run(&json!({ "scenario": hostile }), &recording, &[])], None).unwrap();
        assert!(!page.contains("alert(1)") && !page.contains("<!-- run -->") && !page.contains("/* style */"));
        assert_eq!(page.matches("</script>").count(), 2);
    }
}
