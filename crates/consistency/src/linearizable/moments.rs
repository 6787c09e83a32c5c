//! Finds a moment for each operation at which it may have taken effect, between its call and its return.

use crate::linearizable::part::{Part, Placed};
use crate::linearizable::turns::{CheckedHistory, Limits, judge_and};

/// A moment at which an operation may have taken effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LinearizationPoint {
    /// The index of the operation.
    pub operation: u32,
    /// The index of the operation whose call comes just before the moment.
    pub after_call_of: u32,
}

/// Checks all objects of a history. For each object with a valid order, returns the moments of its operations in that
/// order.
pub fn moments(parts: &[Part], limits: Limits) -> (CheckedHistory, Vec<LinearizationPoint>) {
    let mut moments = Vec::new();
    let checked = judge_and(parts, limits, |part, order| {
        // An operation takes effect once it and all earlier ones in the order have been called.
        let mut latest: Option<&Placed> = None;
        for place in order {
            let placed = &part.operations[*place as usize];
            let last = latest.filter(|latest| latest.span.call > placed.span.call).unwrap_or(placed);
            moments.push(LinearizationPoint { operation: placed.operation, after_call_of: last.operation });
            latest = Some(last);
        }
    });
    (checked, moments)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::format::{Format, read};
    use crate::linearizable::translate::{Model, translate};
    use crate::linearizable::turns::Verdict;

    /// Moments follow the order, and lie between the call and the return of each operation.
    #[test]
    fn every_operation_takes_effect_while_it_runs() {
        let lines = [
            r#"{"process":1,"type":"invoke","op":"put k1 1"}"#,
            r#"{"process":2,"type":"invoke","op":"get k1"}"#,
            r#"{"process":3,"type":"invoke","op":"put k1 2"}"#,
            r#"{"process":2,"type":"ok","op":"get k1","value":[2]}"#,
            r#"{"process":4,"type":"invoke","op":"get k1"}"#,
            r#"{"process":4,"type":"ok","op":"get k1","value":[1]}"#,
            r#"{"process":1,"type":"ok","op":"put k1 1"}"#,
            r#"{"process":3,"type":"ok","op":"put k1 2"}"#,
        ];
        let history = read(&lines.join("\n"), Some(Format::JsonLines)).unwrap();
        let parts = translate(&history, Model::of(&history).unwrap()).unwrap();
        let (checked, moments) = moments(&parts, Limits::BRIEF);
        assert_eq!(checked.verdict, Verdict::Holds);
        let found: Vec<(u32, u32)> = moments.iter().map(|moment| (moment.operation, moment.after_call_of)).collect();
        // The second write, its read, the first write, its read.
        assert_eq!(found, [(2, 2), (1, 2), (0, 2), (3, 3)]);
    }
}
