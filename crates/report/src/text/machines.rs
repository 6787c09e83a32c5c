//! Reports what the machines know about a failed run: the stack of a crash, and what the disks have lost.

use serde_json::{Value, json};
use splitbrain_core::programs::failpoints::ObservedCall;
use splitbrain_engine::observe::trace::Line;
use splitbrain_explain::examined::{Crash, Examined};
use splitbrain_explain::lost_bytes::{Destruction, Harm};
use splitbrain_explain::power_failures::{Loss, Lost};

/// A long run can lose thousands of files. The latest losses are nearest to the failure.
const LOSSES_MAX: usize = 30;

pub(crate) fn stack(examined: &Examined) -> Vec<String> {
    let Some(Crash { time, node, what, frames }) = &examined.crash else { return Vec::new() };
    let frames = frames.iter().map(|frame| format!("  {frame}"));
    [format!("{node}, at {}: {what}", time.rounded())].into_iter().chain(frames).collect()
}

pub(crate) fn losses(examined: &Examined) -> Vec<String> {
    let losses = &examined.disks.losses;
    let hidden = losses.len().saturating_sub(LOSSES_MAX);

    let mut lines = Vec::new();
    if hidden > 0 {
        lines.push(format!("{hidden} earlier losses are only in the trace"));
    }
    for Loss { time, node, what } in &losses[hidden..] {
        lines.push(format!("{node}, before {}: {}", time.rounded(), in_words(what)));
    }
    lines
}

fn in_words(lost: &Lost) -> String {
    match lost {
        Lost::Logged(line) => line.clone(),
        Lost::WaitingSince(since) => {
            format!("the crash lost the writes and syncs that had waited for the disk since {}", since.rounded())
        }
    }
}

pub(crate) fn file_systems(examined: &Examined) -> Option<String> {
    let names = |fails: bool| {
        let those = examined.disks.fails_on.iter().filter(|(_, is_failure)| *is_failure == fails);
        Vec::from_iter(those.map(|(name, _)| *name)).join(", ")
    };
    match (names(true).as_str(), names(false).as_str()) {
        ("", _) => None,
        (failing, "") => Some(format!("it fails on {failing}")),
        (failing, passing) => Some(format!("it fails on {failing}; the same seed does not on {passing}")),
    }
}

/// Adds all that to a report in JSON.
pub(crate) fn add_to(report: &mut Value, Examined { disks, crash }: &Examined) {
    if !disks.losses.is_empty() {
        let loss = |it: &Loss| json!({ "time_ns": it.time.0, "node": it.node, "text": in_words(&it.what) });
        report["lost"] = disks.losses.iter().map(loss).collect();
        report["fails_on"] = disks.fails_on.iter().copied().collect();
    }
    if let Some(Crash { time, node, what, frames }) = crash {
        report["stack"] = json!({ "time_ns": time.0, "node": node, "text": what, "frames": frames });
    }
}

/// Describes a change that may have destroyed a write, with its functions if `calls` has them.
pub fn destruction(destruction: &Destruction, lines: &[Line], calls: &[ObservedCall]) -> String {
    let Line { step, node, .. } = &lines[destruction.line];
    let call = match destruction.call(lines, calls) {
        (_, Some(call)) => call.place.to_string(),
        (kind, None) => format!("{} {}", kind.word(), destruction.change.path),
    };
    let what = match destruction.harm {
        Harm::Destroys(request) => format!("destroys bytes that were written during {request}"),
        Harm::IsLost(request) => format!("writes bytes during {request} that a power failure finds unsynced"),
        Harm::MayDestroyCopy => "may destroy a later copy".to_owned(),
    };
    format!("step {step} on {} {what}: {call}", node.map(|node| node.to_string()).unwrap_or_default())
}
