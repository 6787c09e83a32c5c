//! A still: the part of a run that the page needs for a single moment. It arrives long before the whole run.

#![expect(missing_docs, reason = "the names of these fields say what they hold")]

use crate::observe::trace::{Line, Recording, TraceEvent, Viewed};
use splitbrain_core::node::{Nanos, SortedMap};

/// The number of lines before and after the moment. They have the messages that are on their way.
const NEIGHBOURS: usize = 500;

pub struct Still {
    pub recording: Recording,
    /// The number of lines of the whole run up to the moment. The edits of the picture refer to those.
    pub lines_before: usize,
}

pub fn still(whole: &Recording, now: Nanos) -> Still {
    let lines_before = whole.lines.partition_point(|line| line.time <= now);
    let is_needed = |(index, line): &(usize, &Line)| {
        index.abs_diff(lines_before) <= NEIGHBOURS || index + 1 == whole.lines.len() || has_lasting_effect(&line.what)
    };
    let earlier_views = whole.views.iter().take_while(|viewed| viewed.line <= lines_before);
    let mut latest = SortedMap::new();
    earlier_views.for_each(|viewed| _ = latest.insert(viewed.node, viewed));

    let mut recording = Recording::default();
    recording.lines = whole.lines.iter().enumerate().filter(is_needed).map(|(_, line)| line.clone()).collect();
    recording.views = latest.into_values().map(|viewed| Viewed { line: 0, ..viewed.clone() }).collect();
    (recording.picture, recording.story) = (whole.picture.clone(), whole.story.clone());
    Still { recording, lines_before }
}

fn has_lasting_effect(what: &TraceEvent) -> bool {
    matches!(
        what,
        TraceEvent::Started
            | TraceEvent::Crashed { .. }
            | TraceEvent::Links { .. }
            | TraceEvent::Fault { .. }
            | TraceEvent::Begun { .. }
            | TraceEvent::Answered { .. }
            | TraceEvent::Refused { .. }
            | TraceEvent::GaveUp { .. }
            | TraceEvent::Logged { .. }
            | TraceEvent::Violated { .. }
    )
}
