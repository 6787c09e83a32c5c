//! Reports when a failure became likely.

use crate::text::table::number;
use crate::text::trace::{begins_step, entry, seconds};
use splitbrain_engine::observe::trace::{Line, Recording};
use splitbrain_search::cause::Branching;

/// The length of a full bar.
const BAR: u64 = 40;
/// A rise by this percentage is worth a line of its own.
const NOTABLE: u64 = 15;

/// Formats the share of failing futures after each step as a table with bars.
pub fn table(branchings: &[Branching], futures: u64) -> Vec<String> {
    let mut lines = vec![format!("{:>14}  {:>9}  still fail", "time", "after step")];
    lines.extend(branchings.iter().map(|branching| {
        let Branching { step, time, failing, .. } = branching;
        let bar = "#".repeat((failing * BAR / futures) as usize);
        let (time, step) = (seconds(*time), number(*step));
        format!("{time:>14}  {step:>10}  {:>8} %  {bar}", failing * 100 / futures).trim_end().to_owned()
    }));
    lines
}

/// Says in one sentence what the shares show.
pub fn conclusion(branchings: &[Branching], futures: u64, has_rises: bool, is_interrupted: bool) -> String {
    let from_start = branchings.first().map_or(0, |first| first.lowest * 100 / futures);
    match from_start {
        _ if is_interrupted => "interrupted: not all steps were tried, so there is no conclusion".to_owned(),
        _ if has_rises => "the share rises and stays high".to_owned(),
        100 => "this failure needs no luck: every future fails, even from the start; use `shrink`".to_owned(),
        50.. => format!("this failure needs little luck: {from_start} % or more fail from the start; use `shrink`"),
        _ => "no step raises the share by much for the rest of the run; use `shrink`".to_owned(),
    }
}

/// Names the steps at which the share rose by much and stayed high, the largest rise first. If a rise could not be
/// narrowed down to a single step, names the range.
pub fn rises(branchings: &[Branching], futures: u64, recording: &Recording) -> Vec<String> {
    let rise = |pair: &[Branching]| (pair[1].lowest - pair[0].lowest) * 100 / futures;
    let mut pairs: Vec<&[Branching]> = branchings.windows(2).filter(|pair| rise(pair) >= NOTABLE).collect();
    pairs.sort_by_key(|pair| std::cmp::Reverse(rise(pair)));
    let mut lines = Vec::new();
    for pair in pairs {
        let (before, after) = (pair[0], pair[1]);
        let share = |branching: Branching| branching.lowest * 100 / futures;
        let place = match before.step + 1 >= after.step {
            true => format!("step {}", number(after.step)),
            false => format!("steps {} to {}", number(before.step + 1), number(after.step)),
        };
        lines.push(format!("from {} % to {} % at {place}", share(before), share(after)));
        let is_it = |line: &&Line| line.step == after.step && begins_step(&line.what);
        lines.extend(recording.lines.iter().find(is_it).map(|line| format!("  {}", entry(line))));
    }
    lines
}
