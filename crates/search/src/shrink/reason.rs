//! Decides whether two runs fail for the same reason.

use splitbrain_core::node::actor::FALSE_WITH;
use splitbrain_core::node::places::{CAUSES, Exception, form_of_line};
use splitbrain_core::spec::escape::QUOTE;
use splitbrain_engine::observe::summary::{Ending, Summary, TOO_FEW};
use splitbrain_scenario::{Expect, broken_bounds};

/// The reason of a failure: the check that failed, and the form of its evidence.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Reason {
    /// The name of the check or of the broken limit, or `stalled`.
    pub check: String,
    /// The beginning of the evidence without names and numbers, such as `_ voted twice in _`.
    #[doc(hidden)]
    pub form: String,
}

impl Reason {
    /// Returns the reason that a check and its evidence show.
    pub fn new(check: &str, evidence: &str) -> Self {
        let form = match check {
            STALLED => form_of_stall(evidence),
            // Two runs can begin to differ anywhere.
            DETERMINISM => String::new(),
            // The log of a flood is cut off at any line.
            KEEPS_RUNNING if form(evidence).contains(FLOODS) => form(evidence),
            // All panics of a server have the same exit code.
            KEEPS_RUNNING => form(evidence) + &form_of_cause(evidence),
            // A property of a design may read other values in each run.
            _ if evidence.starts_with(FALSE_WITH) => format!("{FALSE_WITH}_"),
            _ => form(evidence),
        };
        Reason { check: check.to_owned(), form }
    }

    /// Returns the reason why a run failed, with the evidence. Returns `None` if it did not fail, or if no planted bug
    /// took effect, because the failure has another cause then.
    pub fn of(summary: &Summary, expect: &Expect) -> Option<(Self, String)> {
        if !summary.bugs.is_empty() && summary.bugs.iter().all(|bug| bug.acted == 0) {
            return None;
        }
        match &summary.ending {
            Ending::Violated(found) => {
                let reason = Reason::new(found.invariant, &found.evidence);
                Some((reason, found.evidence.clone()))
            }
            Ending::Stalled(why) => {
                let expected = |text: &String| why.iter().any(|why| why.contains(text));
                let evidence = why.join("; ");
                expect.stalls.as_ref().is_none_or(expected).then(|| (Reason::new(STALLED, &evidence), evidence))
            }
            Ending::Completed => {
                let broken = broken_bounds(summary, expect);
                let expected = broken.iter().find(|(key, _)| expect.violates.as_deref() == Some(key));
                let (key, why) = expected.or(broken.first())?;
                Some((Reason::new(key, why), why.clone()))
            }
            Ending::Undecided(_) | Ending::Unplayable(_) => None,
        }
    }

    /// Returns the reason for a server that has ended in this way.
    pub(crate) fn of_exit(evidence: &str) -> Self {
        Reason::new(KEEPS_RUNNING, evidence)
    }

    /// Returns the reason for two different runs from the same seed.
    pub fn nondeterminism() -> Self {
        Reason::new(DETERMINISM, "")
    }

    /// Returns whether a run without this check could show something else. A server that cannot start would only stall.
    pub(crate) fn lets_run_go_on(&self) -> bool {
        ![STALLED, KEEPS_RUNNING].contains(&self.check.as_str()) && *self != Reason::nondeterminism()
    }

    /// Returns whether the cluster stalled.
    pub fn is_stall(&self) -> bool {
        self.check == STALLED
    }
}

const STALLED: &str = "stalled";
const DETERMINISM: &str = "determinism";
const KEEPS_RUNNING: &str = "keeps-running";
const FLOODS: &str = "floods its output";
const NOT_READY: &str = "is not ready: it";

/// Returns the words of the quoted lines that say why a program has ended.
fn form_of_cause(evidence: &str) -> String {
    let quoted: Vec<&str> = evidence.split(QUOTE).skip(1).collect();
    if let Some(Exception { class, message, .. }) = Exception::last(&quoted) {
        return format!(": {class}: {}", form_of_line(message));
    }

    let names_a_cause = |line: &str| CAUSES.concat().iter().any(|word| line.to_lowercase().contains(word));
    match quoted[..] {
        // After such a heading, Rust has its message in the next line, and Python in the last.
        [first, second, .., last] if names_a_cause(first) && first.ends_with(':') => {
            format!(": {}: {}", form_of_line(second), form_of_line(last))
        }
        [first, ..] if names_a_cause(first) => format!(": {}", form_of_line(first)),
        _ => String::new(),
    }
}

/// What each node waits for differs from run to run, so only two things matter: whether any protocol would stall, and
/// whether a server has failed to come up.
fn form_of_stall(evidence: &str) -> String {
    [TOO_FEW, NOT_READY].into_iter().find(|sign| evidence.contains(sign)).unwrap_or_default().to_owned()
}

/// Returns the first clause of a sentence. Words with digits and everything in brackets become `_`.
fn form(evidence: &str) -> String {
    let mut words: Vec<&str> = Vec::new();
    let mut depth = 0_i32;
    for word in evidence.split_whitespace() {
        let inside = depth > 0;
        depth += word.matches(['[', '(', '{']).count() as i32 - word.matches([']', ')', '}']).count() as i32;
        let is_name = inside || depth > 0 || word.contains(|c: char| c.is_ascii_digit() || "[({`".contains(c));
        let next = if is_name { "_" } else { word.trim_end_matches([':', ';', ',']) };
        if next != "_" || words.last() != Some(&"_") {
            words.push(next);
        }
        if depth <= 0 && word.ends_with([':', ';', ',']) {
            break;
        }
    }
    words.join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn exit(lines: &[&str]) -> Reason {
        Reason::of_exit(&format!("n3 exits with code 1; its log ends with:{QUOTE}{}", lines.join(QUOTE)))
    }

    #[test]
    fn the_root_exception_tells_exits_apart_and_earlier_errors_do_not() {
        let (heading, frame, end) = ("ERROR Peer - Unable to load", "at a.B.c(B.java:3)", "ERROR Exiting with code 1");
        let empty = exit(&[heading, "java.io.EOFException", frame, end]);
        assert_eq!(exit(&["ERROR Tree - Digest mismatch", heading, "java.io.EOFException", frame, end]), empty);
        assert_eq!(exit(&["java.net.ConnectException: refused", "Caused by: java.io.EOFException", end]), empty);
        assert_eq!(exit(&[heading, "java.lang.RuntimeException: java.io.EOFException", end]), empty);

        let old = |epoch| exit(&[heading, &format!("java.io.IOException: The epoch, {epoch}, is old"), frame, end]);
        assert_eq!(old(1), old(7));
        assert_ne!(old(1), empty);
        assert_ne!(old(1), exit(&[heading, "java.io.IOException: No snapshot found", frame, end]));

        let python = |last| exit(&["Traceback (most recent call last):", "File \"s.py\", line 3, in load", last]);
        assert_ne!(python("KeyError: 3"), python("IndexError: 3"));
        assert_ne!(python("store.Corrupt: bad header"), python("store.Corrupt: bad record"));
    }

    #[test]
    fn a_flood_is_the_same_wherever_it_is_cut_off() {
        let flood = |last| Reason::of_exit(&format!("n1 {FLOODS} with 16 MiB; its log ends with:{QUOTE}{last}"));
        assert_eq!(flood("java.lang.RuntimeException: again"), flood("Caused by: java.io.EOFException"));
    }

    #[test]
    fn names_and_details_do_not_matter() {
        assert_eq!(form("n2 voted twice in t2: for n1 and for n4"), "_ voted twice in _");
        assert_eq!(form("n3 accepted [t3 c2#1 put k2 6] at i3, but [t1 noop] is chosen there"), "_ accepted _ at _");
        assert_ne!(form("n2 leads t4, but it lacks i1"), form("n3 accepted [t3 noop] at i3, but"));
    }
}
