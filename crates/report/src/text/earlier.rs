//! Tells the earlier facts that a violation contradicts.

use crate::text::table::number;
use splitbrain_engine::observe::checks::Violation;
use splitbrain_engine::observe::plain::without_braces;
use splitbrain_engine::observe::trace::{Line, Recording, TraceEvent};
use splitbrain_explain::earlier::facts;

/// The maximum length of a fact, in characters.
const LENGTH: usize = 100;

/// Returns a sentence about each of those facts, with its step and its node.
pub(super) fn steps(recording: &Recording, violation: &Violation) -> Vec<String> {
    let tell = |line: &Line| {
        let TraceEvent::Fact { fact, .. } = &line.what else { unreachable!("these lines are facts") };
        let index = recording.lines.element_offset(line).expect("it is a line of this recording");
        let words = recording.words_of(index).filter(|words| !words.is_empty());
        sentence(line, &without_braces(words.unwrap_or(fact)))
    };
    facts(recording, violation).into_iter().map(tell).collect()
}

fn sentence(line: &Line, text: &str) -> String {
    let node = line.node.map_or(String::new(), |node| format!(" at {node}"));
    let short: String = text.chars().take(LENGTH).collect();
    let more = if short.len() < text.len() { "…" } else { "" };
    format!("earlier, in step {}{node}: {short}{more}", number(line.step))
}
