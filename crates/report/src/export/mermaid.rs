//! A sequence diagram for [Mermaid](https://mermaid.js.org), which GitHub and GitLab draw inside issues.

use crate::export::{steps, summary};
use splitbrain_core::node::NodeId;
use splitbrain_engine::observe::trace::{Line, Sent, TraceEvent};

/// The maximum number of steps. A browser cannot draw many more, and nobody could read them.
pub const STEPS_MAX: usize = 200;

/// Formats some lines of a trace. Returns the number of steps instead if there are too many.
///
/// # Errors
/// If there are more than [`STEPS_MAX`] steps.
pub fn text(lines: &[&Line], nodes: u32) -> Result<String, usize> {
    let count = steps(lines).count();
    if count > STEPS_MAX {
        return Err(count);
    }
    let mut text = String::from("sequenceDiagram\n");
    for node in NodeId::all(nodes) {
        text.push_str(&format!("    participant {node}\n"));
    }
    let all = if nodes > 1 { format!("n1,n{nodes}") } else { "n1".to_owned() };
    for step in steps(lines) {
        let first = step[0];
        let told = escaped(&summary(step));
        let line = match (&first.what, first.node) {
            (TraceEvent::Delivered { from, .. }, Some(node)) => {
                // The arrow already shows the direction.
                let told = told.trim_start_matches(&format!("<- {from}")).trim_start();
                format!("{from}->>{node}: {told}")
            }
            (TraceEvent::Violated { .. }, _) | (_, None) => format!("Note over {all}: {told}"),
            (TraceEvent::Undelivered { from, name, why }, Some(node)) => {
                format!("{from}-x{node}: {}: {why}", escaped(&name.to_string()))
            }
            (_, Some(node)) => format!("Note over {node}: {told}"),
        };
        text.push_str(&format!("    {line}\n"));
        for line in step {
            let (TraceEvent::Sent { to, name, fate, .. }, Some(node)) = (&line.what, line.node) else { continue };
            if matches!(fate, Sent::Lost | Sent::Corrupted | Sent::Overflowed | Sent::Cut) {
                text.push_str(&format!("    {node}-x{to}: {}\n", escaped(&name.to_string())));
            }
        }
    }
    Ok(text)
}

/// Writes each part on a line of its own. Mermaid ends a statement at `;` and begins a code at `#`.
fn escaped(text: &str) -> String {
    let escape = |part: &str| -> String {
        let code = |c: char| if "#;".contains(c) { format!("#{};", u32::from(c)) } else { c.to_string() };
        part.chars().map(code).collect()
    };
    text.split("; ").map(escape).collect::<Vec<_>>().join("<br>")
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::node::Nanos;
    use splitbrain_engine::observe::trace::{MessageName, Recording};

    #[test]
    fn messages_are_arrows_and_lost_ones_end_with_a_cross() {
        let mut recording = Recording::default();
        let name = || MessageName { kind: "Vote".to_owned(), number: 1 };
        let text = || "Vote { term: t1 }".to_owned();
        let sent = |to, fate| TraceEvent::Sent { to: NodeId::new(to), name: name(), text: text(), fate };
        recording.add(Nanos(0), 1, NodeId::new(0), TraceEvent::Fired { timer: "Election".to_owned() });
        recording.add(Nanos(0), 1, NodeId::new(0), sent(1, Sent::OnItsWay));
        recording.add(Nanos(0), 1, NodeId::new(0), sent(2, Sent::Lost));
        let delivered = TraceEvent::Delivered { from: NodeId::new(0), name: name(), text: text() };
        recording.add(Nanos(5), 2, NodeId::new(1), delivered);
        recording.add(Nanos(5), 2, NodeId::new(1), TraceEvent::Fact { fact: "Voted".to_owned(), leads: None });
        let lines: Vec<&Line> = recording.lines.iter().collect();
        let expected = "sequenceDiagram
    participant n1
    participant n2
    participant n3
    Note over n1: election timer fires
    n1-xn3: Vote#35;1
    n1->>n2: Vote#35;1 { term: t1 }<br>Voted
";
        assert_eq!(super::text(&lines, 3).unwrap(), expected);
        let many: Vec<&Line> = lines.iter().copied().cycle().take(1000).collect();
        assert_eq!(super::text(&many, 3), Err(400));
    }
}
