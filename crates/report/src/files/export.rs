//! Writes a trace for other viewers.

pub mod mermaid;
pub mod perfetto;
pub mod shiviz;

use crate::text::trace;
use splitbrain_engine::observe::trace::{Line, TraceEvent};

/// Groups the lines of a trace by step.
fn steps<'l>(lines: &'l [&Line]) -> impl Iterator<Item = &'l [&'l Line]> {
    lines.chunk_by(|_, next| !trace::begins_step(&next.what))
}

/// Describes a step and its facts in one line.
fn summary(step: &[&Line]) -> String {
    let facts = step.iter().filter(|line| matches!(line.what, TraceEvent::Fact { .. }));
    let rest = facts.map(|line| trace::words(&line.what).replacen("fact ", "", 1));
    let first = step.first().map(|line| trace::words(&line.what));
    first.into_iter().chain(rest).collect::<Vec<_>>().join("; ")
}
