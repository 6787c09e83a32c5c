//! A counter: `add 3`, `add -2`, `inc`, and `read`.
//!
//! A read must include the additions that were acknowledged before its call, and may include all others that were
//! called before its return. This gives a lower and an upper bound. If the counter is only eventually consistent, a
//! read that is not final may leave out any addition. A final read must also be a sum that the additions can produce.

use super::report::{Operations, Report, expected, moments};
use super::workload::{FINAL_READ, Options, is_read};
use crate::history::{BadLine, Operation, Value};
use splitbrain_core::compact::Lookup;

/// The sums of the negative and of the positive additions.
#[derive(Clone, Copy, Default)]
struct Sums {
    negative: i128,
    positive: i128,
}

pub(super) fn check(all: &Operations, is_eventual: bool, options: Options, report: &mut Report) -> Result<(), BadLine> {
    let initial = i128::from(options.initial.unwrap_or(0));
    let (mut called, mut acknowledged) = (Sums::default(), Sums::default());
    let mut required = vec![Sums::default(); all.len()];
    for (place, is_return) in moments(all).filter(|(place, _)| !all[*place].1.has_failed()) {
        let (index, operation) = all[place];
        let is_final = operation.f == FINAL_READ;
        if !is_read(operation) {
            let delta = delta(operation)?;
            let sums = if is_return { &mut acknowledged } else { &mut called };
            sums.negative += delta.min(0);
            sums.positive += delta.max(0);
        } else if !is_return && (is_final || !is_eventual) {
            required[place] = acknowledged;
        } else if let (true, Some(result)) = (is_return, operation.result()) {
            report.checked += 1;
            let value = if *result == Value::Nil { initial } else { integer(operation, result)? };
            let low = initial + required[place].positive + called.negative;
            let high = initial + required[place].negative + called.positive;
            let read = if is_final { "a final read" } else { "a read" };
            if !(low..=high).contains(&value) {
                let anomaly = if value < low { "too-low" } else { "too-high" };
                let range = if low == high { low.to_string() } else { format!("between {low} and {high}") };
                report.note(anomaly, &[index], || format!("{read} returned {value}, but the sum must be {range}"));
            } else if is_final {
                check_sum(all, (index, operation), value - low, report);
            }
        }
    }
    let mut final_reads = all.iter().filter(|(_, one)| one.f == FINAL_READ).peekable();
    if is_eventual && final_reads.peek().is_none() && !has_converged(all, options)? {
        report.undecided = Some("no read is marked as final, and the last reads do not show the sum".to_owned());
    } else if is_eventual && final_reads.peek().is_some() && final_reads.all(|(_, one)| one.result().is_none()) {
        report.undecided = Some("no final read has succeeded".to_owned());
    }
    Ok(())
}

/// Returns whether the last reads of the processes would be right as final reads. Jepsen's logs do not mark those. If
/// they are wrong, they may only have been too early.
fn has_converged(all: &Operations, options: Options) -> Result<bool, BadLine> {
    let (reads, mut adds): (Vec<_>, Vec<_>) = all.iter().copied().partition(|(_, one)| is_read(one));
    let quiet_from = adds.iter().map(|(_, add)| add.ret.unwrap_or(add.call)).max();
    let mut last = Lookup::new();
    for (index, read) in reads.into_iter().filter(|(_, read)| Some(read.call) > quiet_from && read.result().is_some()) {
        last.insert(read.process, (index, Operation { f: FINAL_READ.to_owned(), ..read.clone() }));
    }
    if last.is_empty() {
        return Ok(false);
    }

    let mut report = Report::default();
    adds.extend(last.sorted().into_iter().map(|(_, (index, read))| (*index, read)));
    check(&adds, true, options, &mut report)?;
    Ok(report.findings.is_empty() && report.undecided.is_none())
}

fn delta(add: &Operation) -> Result<i128, BadLine> {
    if add.f == "inc" && add.asked == Value::Nil { Ok(1) } else { integer(add, &add.asked) }
}

fn integer(operation: &Operation, value: &Value) -> Result<i128, BadLine> {
    value.int().map(i128::from).ok_or_else(|| expected(operation, value, "an integer"))
}

/// The maximum number of separate ranges of sums. The subset sum problem is NP-complete.
const RANGES_MAX: usize = 100_000;

/// Checks that some of the additions that a read may include explain why it is `excess` above its lower bound.
fn check_sum(all: &Operations, (index, read): (usize, &Operation), excess: i128, report: &mut Report) {
    let is_optional =
        |add: &&Operation| !is_read(add) && !add.has_failed() && !add.precedes(read) && !read.precedes(add);
    let mut sums = vec![(0, 0)];
    for delta in all.iter().map(|(_, add)| *add).filter(is_optional).filter_map(|add| delta(add).ok()) {
        let step = delta.abs();
        sums.extend(sums.clone().into_iter().map(|(low, high)| (low + step, high + step)));
        sums.sort_unstable();
        sums.dedup_by(|next, range| {
            let touches = next.0 <= range.1 + 1;
            if touches {
                range.1 = range.1.max(next.1);
            }
            touches
        });
        if sums.len() > RANGES_MAX {
            report.undecided = Some("the additions of unknown outcome allow too many sums".to_owned());
            return;
        }
    }
    if !sums.iter().any(|(low, high)| (*low..=*high).contains(&excess)) {
        let sentence = || "no choice among the additions of unknown outcome explains a final read".to_owned();
        report.note("impossible-sum", &[index], sentence);
    }
}
