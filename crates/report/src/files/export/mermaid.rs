//! A sequence diagram for [Mermaid](https://mermaid.js.org), which GitHub and GitLab draw inside issues.

use crate::files::export::{steps, summary};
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
        let told = summary(step);
        let line = match (&first.what, first.node) {
            (TraceEvent::Delivered { from, .. }, Some(node)) => {
                // The arrow already shows the direction.
                let told = told.trim_start_matches(&format!("<- {from}")).trim_start();
                format!("{from}->>{node}: {}", in_lines(told))
            }
            (TraceEvent::Violated { .. }, _) | (_, None) => format!("Note over {all}: {}", in_lines(&told)),
            (TraceEvent::Undelivered { from, name, why }, Some(node)) => {
                format!("{from}-x{node}: {}", escaped(&format!("{name}: {why}")))
            }
            (_, Some(node)) => format!("Note over {node}: {}", in_lines(&told)),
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

/// Writes each part on a line of its own.
fn in_lines(text: &str) -> String {
    text.split("; ").map(escaped).collect::<Vec<_>>().join("<br>")
}

/// Replaces all that Mermaid would not show as text by its code. `page/typed/sequence.js` has the same rules.
fn escaped(text: &str) -> String {
    // The end of a statement, a code, HTML, a comment, a formula, and Mermaid's own stand-ins for codes.
    const SYNTAX: &str = ";#<>&%$ﬂ¶\u{2028}\u{2029}";

    let mut escaped = String::new();
    for (place, letter) in text.char_indices() {
        let is_syntax = match letter {
            // `wrap:` is an option, and after `style`, Mermaid takes `:#` for the start of a colour.
            ':' => text[..place].ends_with("wrap") || !text[place + 1..].starts_with(' '),
            _ => letter.is_control() || SYNTAX.contains(letter),
        };
        if is_syntax {
            escaped.push_str(&format!("#{};", u32::from(letter)));
        } else {
            escaped.push(letter);
        }
    }
    escaped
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
