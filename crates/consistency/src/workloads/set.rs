//! A set that only grows: `add 5` or `broadcast 5`, and `read`, which returns all elements.
//!
//! An element is *known* once its addition is acknowledged. With `set-full`, it is also known once a read has returned
//! it. A known element is *lost* if a later final read lacks it. If no read is marked as final, the last one is. The
//! element is *stale* if only other reads lack it, and *never read* if no read has had the chance to return it.

use super::report::{Operations, Report, expected};
use super::workload::{FINAL_READ, Options, is_read};
use crate::history::{BadLine, Operation, Value};
use std::collections::BTreeMap;

type Indexed<'h> = (usize, &'h Operation);

/// What the history says about an element.
#[derive(Default)]
struct Element<'h> {
    /// The first addition that has not failed.
    added: Option<Indexed<'h>>,
    /// The operation whose return made the element known.
    known: Option<Indexed<'h>>,
    /// The positions of the reads that returned it, ascending.
    present: Vec<u32>,
}

impl<'h> Element<'h> {
    fn know(&mut self, by: Indexed<'h>) {
        if self.known.is_none_or(|(_, known)| by.1.ret < known.ret) {
            self.known = Some(by);
        }
    }

    fn is_in(&self, read: usize) -> bool {
        self.present.binary_search(&(read as u32)).is_ok()
    }
}

pub(super) fn check(all: &Operations, is_full: bool, options: Options, report: &mut Report) -> Result<(), BadLine> {
    let reads: Vec<Indexed> = all.iter().copied().filter(|(_, one)| is_read(one) && one.result().is_some()).collect();
    let elements = elements(all, &reads, is_full || options.linearizable, report)?;
    report.checked += reads.len() as u64;
    let mut finals: Vec<usize> = (0..reads.len()).filter(|read| reads[*read].1.f == FINAL_READ).collect();
    if !all.iter().any(|(_, operation)| operation.f == FINAL_READ) {
        finals.extend(reads.len().checked_sub(1));
    } else if finals.is_empty() {
        report.undecided = Some("no final read has succeeded".to_owned());
    }
    let (mut lost, mut stale, mut never_read) = (0, 0, 0);
    for (value, element) in &elements {
        let Some((by, known)) = element.known else { continue };
        let how = if is_read(known) { "read" } else { "acknowledged" };
        let later = reads.partition_point(|(_, read)| !known.precedes(read))..reads.len();
        if let Some(read) = finals.iter().find(|read| later.contains(read) && !element.is_in(**read)) {
            lost += 1;
            report.note("lost", &[by, reads[*read].0], || format!("{value} was {how}, but a final read lacks it"));
        } else if let Some((index, read)) = later.rev().find(|read| !element.is_in(*read)).map(|read| reads[read]) {
            stale += 1;
            report.visible_after.extend(read.time.zip(known.end_time).map(|(read, known)| read.abs_diff(known)));
            if options.linearizable {
                report.note("stale", &[by, index], || format!("{value} was {how}, but a later read lacks it"));
            }
        } else if element.present.is_empty() {
            never_read += 1;
        } else {
            report.visible_after.extend(known.end_time.map(|_| 0));
        }
    }
    if never_read > 0 && never_read == elements.values().filter(|element| element.known.is_some()).count() {
        report.undecided.get_or_insert_with(|| "a set was never read after an addition".to_owned());
    }
    for (name, count) in [("elements", elements.len()), ("lost", lost), ("stale", stale), ("never read", never_read)] {
        report.count(name, count);
    }
    Ok(())
}

/// Collects the elements, and reports those that a read should not contain.
fn elements<'h>(
    all: &Operations<'h>,
    reads: &[Indexed<'h>],
    is_full: bool,
    report: &mut Report,
) -> Result<BTreeMap<&'h Value, Element<'h>>, BadLine> {
    let mut elements: BTreeMap<&Value, Element> = BTreeMap::new();
    for &(index, add) in all.iter().filter(|(_, one)| !is_read(one) && !one.has_failed()) {
        let element = elements.entry(&add.asked).or_default();
        element.added.get_or_insert((index, add));
        if add.result().is_some() {
            element.know((index, add));
        }
    }
    for (position, &(index, read)) in (0..).zip(reads) {
        let values = match read.result() {
            Some(Value::List(values)) => &values[..],
            Some(Value::Nil) | None => &[],
            Some(other) => return Err(expected(read, other, "a list of elements")),
        };
        for value in values {
            let in_time = |element: &&mut Element| element.added.is_some_and(|(_, add)| !read.precedes(add));
            let Some(element) = elements.get_mut(value).filter(in_time) else {
                let sentence =
                    || format!("a read contains {value}, but no addition of it can have taken effect by then");
                report.note("unexpected", &[index], sentence);
                continue;
            };
            if element.present.last() != Some(&position) {
                element.present.push(position);
            } else if is_full {
                report.note("duplicate", &[index], || format!("a read contains {value} twice"));
            }
            if is_full {
                element.know((index, read));
            }
        }
    }
    Ok(elements)
}
