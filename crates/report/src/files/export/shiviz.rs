//! The log format of [ShiViz](https://bestchai.bitbucket.io/shiviz/), which draws events with vector clocks.
//!
//! Each event has two lines: its text, and its node with a vector clock. ShiViz reads them with its default pattern
//! `(?<event>.*)\n(?<host>\S*) (?<clock>{.*})`.

use crate::files::export::{steps, summary};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::SortedMap;
use splitbrain_engine::observe::trace::{Line, Recording, TraceEvent};

/// For each node or client, the number of its events that may have influenced an event (Mattern 1989).
type Clock = SortedMap<String, u64>;

/// Formats a whole trace. Clocks need all events, so a part of a trace would be useless.
pub fn text(recording: &Recording) -> String {
    let lines: Vec<&Line> = recording.lines.iter().collect();
    let mut clocks: Lookup<String, Clock> = Lookup::new();
    // The clocks of messages, requests and replies under way.
    let mut under_way: Lookup<String, Clock> = Lookup::new();
    let mut text = String::new();
    for step in steps(&lines) {
        let first = step[0];
        let (host, received) = match (&first.what, first.node) {
            (TraceEvent::Begun { request, .. } | TraceEvent::Refused { request }, _)
            | (TraceEvent::GaveUp { request, .. }, _) => (request.client.to_string(), None),
            (TraceEvent::Answered { request, from, .. }, _) => {
                (request.client.to_string(), Some(format!("{from} {request}")))
            }
            // These happen outside of the node.
            (TraceEvent::Undelivered { .. } | TraceEvent::Violated { .. } | TraceEvent::Fault { .. }, _) => continue,
            (TraceEvent::Delivered { from, name, .. }, Some(node)) => {
                (node.to_string(), Some(format!("{from} {node} {name}")))
            }
            (TraceEvent::Requested { request, .. }, Some(node)) => (node.to_string(), Some(request.to_string())),
            (_, Some(node)) => (node.to_string(), None),
            (_, None) => continue,
        };
        let clock = clocks.entry(host.clone()).or_default();
        for (other, count) in received.and_then(|received| under_way.get(&received)).into_iter().flatten() {
            let known = clock.entry(other.clone()).or_default();
            *known = (*known).max(*count);
        }
        *clock.entry(host.clone()).or_default() += 1;
        for line in step {
            let sent = match (&line.what, line.node) {
                (TraceEvent::Sent { to, name, .. }, Some(node)) => format!("{node} {to} {name}"),
                (TraceEvent::Replied { request, .. }, Some(node)) => format!("{node} {request}"),
                (TraceEvent::Begun { request, .. }, _) => request.to_string(),
                _ => continue,
            };
            under_way.insert(sent, clock.clone());
        }
        let clock = serde_json::to_string(clock).unwrap_or_default();
        text.push_str(&format!("{}\n{host} {clock}\n", summary(step)));
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::node::{Nanos, NodeId};
    use splitbrain_engine::observe::trace::{MessageName, Sent};

    #[test]
    fn a_receiver_knows_what_the_sender_knew() {
        let mut recording = Recording::default();
        let name = || MessageName { kind: "Ping".to_owned(), number: 1 };
        let [one, two] = [0, 1].map(NodeId::new);
        recording.add(Nanos(0), 1, one, TraceEvent::Started);
        recording.add(Nanos(0), 2, two, TraceEvent::Started);
        recording.add(Nanos(1), 3, one, TraceEvent::Fired { timer: "Tick".to_owned() });
        let text = || "Ping".to_owned();
        recording.add(Nanos(1), 3, one, TraceEvent::Sent { to: two, name: name(), text: text(), fate: Sent::OnItsWay });
        recording.add(Nanos(2), 4, two, TraceEvent::Delivered { from: one, name: name(), text: text() });
        let expected = r#"starts
n1 {"n1":1}
starts
n2 {"n2":1}
tick timer fires
n1 {"n1":2}
<- n1  Ping#1
n2 {"n1":2,"n2":2}
"#;
        assert_eq!(super::text(&recording), expected);
    }
}
