//! The result of checking a workload.

use crate::history::{BadLine, Operation, Value};

/// The first anomaly of a kind.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The name of the anomaly, such as `lost`.
    pub anomaly: &'static str,
    /// What is wrong, in one sentence.
    pub sentence: String,
    /// The indexes of the operations that show it, in the order of their calls.
    pub operations: Vec<usize>,
    /// The number of further anomalies of this kind.
    pub more: u64,
}

/// The anomalies and statistics of a history.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Report {
    /// The anomalies. If there are any, the history is invalid.
    pub findings: Vec<Finding>,
    /// The reason why a history without anomalies may still be invalid.
    pub undecided: Option<String>,
    /// The number of results that could have been wrong.
    pub checked: u64,
    /// Named counts, such as that of stale elements.
    pub counts: Vec<(&'static str, u64)>,
    /// For each element of a set, the nanoseconds from its acknowledgement to the last read without it, ascending.
    pub visible_after: Vec<u64>,
}

impl Report {
    /// Records an anomaly. Calls `sentence` only for the first one of each kind.
    pub(super) fn note(&mut self, anomaly: &'static str, operations: &[usize], sentence: impl FnOnce() -> String) {
        if let Some(finding) = self.findings.iter_mut().find(|finding| finding.anomaly == anomaly) {
            finding.more += 1;
            return;
        }
        let mut operations = operations.to_vec();
        operations.sort_unstable();
        operations.dedup();
        self.findings.push(Finding { anomaly, sentence: sentence(), operations, more: 0 });
    }

    /// Adds to a named count.
    pub(super) fn count(&mut self, name: &'static str, more: usize) {
        match self.counts.iter_mut().find(|(known, _)| *known == name) {
            Some((_, count)) => *count += more as u64,
            None => self.counts.push((name, more as u64)),
        }
    }
}

/// The operations on one object in the order of their calls, each with its index in the history.
pub(super) type Operations<'h> = [(usize, &'h Operation)];

/// Reports each operation whose number is not above those of all operations that ended before its call.
pub(super) fn require_rising(all: &Operations, anomaly: &'static str, noun: &str, report: &mut Report) {
    let number = |place: usize| all[place].1.result().and_then(Value::int);
    let mut highest: Option<(i64, usize)> = None;
    for (place, is_return) in moments(all) {
        let (Some(own), (index, _)) = (number(place), all[place]) else { continue };
        if is_return {
            report.checked += 1;
            highest = highest.max(Some((own, index)));
        } else if let Some((earlier, by)) = highest.filter(|(earlier, _)| *earlier >= own) {
            report.note(anomaly, &[by, index], || format!("the {noun} does not rise: {own} follows {earlier}"));
        }
    }
}

/// Reports a value of the wrong form.
pub(super) fn expected(operation: &Operation, found: &Value, form: &str) -> BadLine {
    let line = operation.end_line.filter(|_| *found != operation.asked).unwrap_or(operation.line);
    BadLine { line, message: format!("`{}`: expected {form}, found {found}", operation.f) }
}

/// Returns the calls and returns in their order: the position in `operations`, and whether it is the return.
pub(super) fn moments(operations: &Operations) -> impl Iterator<Item = (usize, bool)> + use<> {
    let mut moments = Vec::with_capacity(operations.len() * 2);
    for (place, (_, operation)) in operations.iter().enumerate() {
        moments.push((operation.call, place, false));
        moments.extend(operation.ret.map(|ret| (ret, place, true)));
    }
    moments.sort_unstable();
    moments.into_iter().map(|(_, place, is_return)| (place, is_return))
}
