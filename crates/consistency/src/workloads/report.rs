//! The result of checking a workload.

use crate::history::{BadLine, Operation, Value};
use splitbrain_core::compact::CompactSort;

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
        operations.compact_sort();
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
    moments.compact_sort();
    moments.into_iter().map(|(_, place, is_return)| (place, is_return))
}
