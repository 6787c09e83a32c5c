//! The lines that a program prints, and the excerpt of its log in a report.

use splitbrain_core::node::Nanos;
use splitbrain_core::programs::places::form_of_cause;
use splitbrain_core::programs::places::{CAUSES, Exception};
use splitbrain_core::spec::evidence::{Evidence, evidence};
use splitbrain_core::text::escape::QUOTE;
use std::collections::VecDeque;

/// The number of lines that are kept for reports. The stack traces of a Go program can be this long.
const KEPT: usize = 2000;
/// The maximum number of characters of a line in a report.
const WIDTH: usize = 300;
/// The maximum number of lines in a report.
const QUOTED: usize = 12;
/// The numbers of first and last lines that it always has.
const OPENING: usize = 4;
const ENDING: usize = 3;
/// Lines with shorter pauses between them belong to one event.
const BURST_GAP: Nanos = Nanos::from_millis(50);

/// Splits the bytes of a stream into lines.
#[derive(Clone, Default)]
pub struct Lines(Vec<u8>);

impl Lines {
    /// Adds bytes, and returns the lines that they complete. Skips blank lines.
    pub fn add(&mut self, bytes: &[u8]) -> Vec<String> {
        let end = bytes.iter().rposition(|byte| *byte == b'\n').map(|end| self.0.len() + end + 1);
        self.0.extend(bytes);
        let complete: Vec<u8> = self.0.drain(..end.unwrap_or(0)).collect();
        String::from_utf8_lossy(&complete).lines().filter(|line| !line.trim().is_empty()).map(str::to_owned).collect()
    }
}

/// The end of a log.
#[derive(Clone, Default)]
pub struct Log {
    log: VecDeque<(Nanos, String)>,
}

impl Log {
    pub fn note(&mut self, now: Nanos, line: String) {
        if self.log.len() == KEPT {
            self.log.pop_front();
        }
        self.log.push_back((now, line));
    }

    pub fn last(&self) -> Option<&str> {
        self.log.back().map(|(_, line)| line.as_str())
    }

    /// Returns the end of a sentence about the program.
    pub fn excerpt(&self) -> String {
        if self.log.is_empty() {
            "; its log is empty".to_owned()
        } else {
            format!("; its log ends with:{}", self.quotation())
        }
    }

    /// Quotes the likely cause of an end, and then the last lines. Go prints the cause first, and Python last.
    pub fn quotation(&self) -> String {
        let pairs = self.log.iter().rev().zip(self.log.iter().rev().skip(1));
        let burst = 1 + pairs.take_while(|((later, _), (earlier, _))| *later <= *earlier + BURST_GAP).count();
        let recent = self.log.iter().skip(self.log.len().saturating_sub(burst.max(QUOTED)));
        let mut lines: Vec<&str> = recent.map(|(_, line)| line.as_str()).collect();

        let first_with =
            |words: &&[&str]| lines.iter().position(|line| words.iter().any(|word| line.to_lowercase().contains(word)));
        // Python has survived all its tracebacks but the last.
        let traceback = lines.iter().rposition(|line| line.starts_with("Traceback"));
        let cause = traceback.or_else(|| CAUSES.iter().find_map(first_with));
        lines.drain(..cause.unwrap_or(lines.len().saturating_sub(QUOTED)));

        // Java prints the root cause between two stacks.
        let middle = |lines: &[&str]| QUOTED - ENDING - 1..lines.len().saturating_sub(ENDING);
        let is_hidden = |root: &Exception| lines.len() > QUOTED && middle(&lines).contains(&root.line);
        if let Some(Exception { line, .. }) = Exception::last(&lines).filter(is_hidden) {
            lines.splice(OPENING..line, ["…"]);
        }
        if lines.len() > QUOTED {
            lines.splice(middle(&lines), ["…"]);
        }
        lines.into_iter().flat_map(|line| [QUOTE.to_owned(), short(line)]).collect()
    }
}

pub fn short(line: &str) -> String {
    let line = line.trim();
    line.char_indices().nth(WIDTH).map_or_else(|| line.to_owned(), |(end, _)| format!("{}…", &line[..end]))
}

/// Removes the colours of a line, and replaces its tabs.
pub fn plain(line: &str) -> String {
    let mut parts = line.split("\x1b[");
    let first = parts.next().into_iter();
    let rest = parts.map(|part| {
        part.trim_start_matches(|c: char| c.is_ascii_digit() || c == ';').strip_prefix('m').unwrap_or(part)
    });
    first.chain(rest).collect::<String>().replace('\t', "  ")
}

/// The kind of the evidence against a program that writes too much.
pub const FLOOD: &str = "flood";

/// Adds the end of its log to the way in which a program has ended. All panics of a program have the same exit code, so
/// the cause in the log becomes a part of the kind.
pub fn with_log(how: &Evidence, log: &str) -> Evidence {
    // The log of a flood is cut off at any line.
    let cause = if how.kind() == FLOOD { String::new() } else { form_of_cause(log) };
    evidence!(format!("{}{cause}", how.kind()), "{how}{log}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_cause_comes_first_and_each_line_stands_alone() {
        let mut log = Log::default();
        log.note(Nanos::ZERO, "FATAL: an old login has failed".to_owned());
        let lines = ["error: retrying", "PANIC: no checkpoint"].map(str::to_owned).into_iter();
        lines.chain((0..50).map(|frame| format!("frame {frame}"))).for_each(|line| log.note(Nanos::from_secs(9), line));

        let text = log.quotation();
        let lines: Vec<&str> = text.split(QUOTE).skip(1).collect();
        assert_eq!((lines[0], lines[11], lines.len()), ("PANIC: no checkpoint", "frame 49", 12));
    }

    #[test]
    fn an_exception_that_python_has_handled_is_not_quoted() {
        let mut log = Log::default();
        let lines = ["Traceback:", "  File a", "OSError: optional", "Traceback:", "  File b", "KeyError: 3"];
        lines.into_iter().for_each(|line| log.note(Nanos::ZERO, line.to_owned()));
        assert_eq!(log.quotation(), ["", "Traceback:", "File b", "KeyError: 3"].join(QUOTE));
    }

    #[test]
    fn the_root_cause_is_quoted_wherever_it_stands() {
        for (before, after) in (0..20).flat_map(|before| (0..20).map(move |after| (before, after))) {
            let (root, frame) = ("Caused by: java.io.EOFException", "at a.B.throwError(B.java:1)");
            let mut log = Log::default();
            let all = [vec!["ERROR cannot load"], vec![frame; before], vec![root], vec![frame; after], vec!["exiting"]];
            all.concat().into_iter().for_each(|line| log.note(Nanos::ZERO, line.to_owned()));

            let text = log.quotation();
            let lines: Vec<&str> = text.split(QUOTE).skip(1).collect();
            assert!(lines.len() <= QUOTED && lines.contains(&root), "{text}");
            assert_eq!((lines[0], lines[lines.len() - 1]), ("ERROR cannot load", "exiting"));
        }
    }

    fn exit(lines: &[&str]) -> String {
        let log = format!("; its log ends with:{QUOTE}{}", lines.join(QUOTE));
        with_log(&evidence!("exit", "exits with code 1"), &log).kind().to_owned()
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
        let flood = |last| with_log(&evidence!(FLOOD, "floods"), &format!(":{QUOTE}{last}")).kind().to_owned();
        assert_eq!(flood("java.lang.RuntimeException: again"), flood("Caused by: java.io.EOFException"));
    }
}
