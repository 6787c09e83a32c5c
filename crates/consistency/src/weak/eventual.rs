//! Eventual convergence: some time after the writes to a key have stopped, all reads return the same written value.
//!
//! If no new updates are made, all replicas reach the same state (Terry et al. 1994; Vogels 2009). No finite history
//! can violate this, so the check needs a time within which the system should converge. A read is *quiet* if it was
//! called more than this time after the last write to its key had returned. Quiet reads of a key must agree. They must
//! also return a written value, because some write reached the store.
//!
//! An open write has no return. If its value was read, the write ended at the latest when the first such read returned,
//! and the time starts there. If nobody read the value, the write may still arrive later, so a disagreement on this key
//! is not a violation. The check ignores all reads that are not quiet: they may return old values.
//!
//! A history without a quiet read of a written key shows nothing, and the result is *undecided*.

use super::judge::{Pattern, Verdict, Violation};
use super::registers::{Registers, Source, Timestamp};
use super::staleness::untimed;
use super::story::Story;
use splitbrain_core::node::Nanos;

/// Checks that each key converges within a time after its last write. If the time is 0, only the order of events
/// counts.
pub(super) fn eventual(history: &Registers, within: Nanos) -> Verdict {
    if within > Nanos::ZERO
        && let Some(why) = untimed(history)
    {
        return Verdict::Undecided(why);
    }
    let ends = last_ends(history);
    let mut quiet: Vec<Vec<usize>> = vec![Vec::new(); history.keys.len()];
    for read in history.reads() {
        let op = &history.ops[read];
        if ends[op.key as usize].is_some_and(|end| is_quiet(op.call, end, within)) {
            quiet[op.key as usize].push(read);
        }
    }
    let mut agreed = false;
    for (key, reads) in quiet.iter().enumerate() {
        match disagreement(history, reads) {
            Some(violation) if !history.has_unread_open[key] => return Verdict::Violated(violation),
            Some(_) => {}
            None => agreed |= !reads.is_empty(),
        }
    }
    if agreed {
        Verdict::Holds
    } else {
        Verdict::Undecided("no key was read once its writes had ended for long enough: nothing was to converge".into())
    }
}

/// Returns the violation if the quiet reads of one key disagree, or return the initial value.
fn disagreement(history: &Registers, reads: &[usize]) -> Option<Violation> {
    let mut story = Story::new(history);
    if let Some(read) = reads.iter().find(|read| history.source[**read] == Source::Initial) {
        let clause = story.clause(*read);
        story.say(format!("{clause} after all writes to it had ended: what was written is lost"));
        return Some(story.end(Pattern::LostWrites));
    }
    let first = *reads.first()?;
    let other = *reads.iter().find(|read| history.ops[**read].value != history.ops[first].value)?;
    let (one, other) = (story.clause(first), story.clause(other));
    story.say(format!("after all writes to the key had ended {one}, but {other}"));
    Some(story.end(Pattern::Disagreement))
}

fn is_quiet(call: Timestamp, end: Timestamp, within: Nanos) -> bool {
    let apart = || i128::from(call.time.unwrap_or_default()) - i128::from(end.time.unwrap_or_default());
    call.place > end.place && (within == Nanos::ZERO || apart() > i128::from(within.0))
}

/// Returns the end of the last write to each key; `None` if the end is unknown or the key was never written.
fn last_ends(history: &Registers) -> Vec<Option<Timestamp>> {
    let mut ends: Vec<Option<Timestamp>> = vec![None; history.keys.len()];
    for (write, op) in history.ops.iter().enumerate().filter(|(_, op)| op.is_write) {
        // An open write appears here only if its value was read.
        let seen = history.readers[write].iter().filter_map(|read| history.ops[*read].ret);
        let Some(end) = op.ret.or_else(|| seen.min_by_key(|ret| ret.place)) else { continue };
        let last = ends[op.key as usize].get_or_insert(end);
        if end.place > last.place {
            *last = end;
        }
    }
    ends
}
