//! Recognises the failures in files that have a sentence but no kind. Earlier releases wrote those.

use crate::shrink::{DETERMINISM, KEEPS_RUNNING, STALLED};
use splitbrain_core::programs::places::form_of_cause;
use splitbrain_core::spec::evidence::first_clause;

/// The kind of the failure in such a file.
pub(super) const UNNAMED: &str = "?";

/// Returns what those releases compared instead of a kind.
pub(super) fn form(check: &str, sentence: &str) -> String {
    let clause = first_clause(sentence);
    match check {
        STALLED => {
            let sign = ["too few nodes", "is not ready: it"].into_iter().find(|sign| sentence.contains(sign));
            sign.unwrap_or_default().to_owned()
        }
        DETERMINISM => String::new(),
        KEEPS_RUNNING if !clause.contains("floods its output") => clause + &form_of_cause(sentence),
        // A property of a design may read other values in each run.
        _ if sentence.starts_with("it is false with ") => String::new(),
        _ => clause,
    }
}
