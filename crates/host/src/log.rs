//! The lines that a program prints, and the excerpt of its log in a report.

use splitbrain_core::node::Nanos;
use std::collections::VecDeque;

/// The number of lines that are kept for reports. The stack traces of a Go program can be this long.
const KEPT: usize = 2000;
/// The maximum number of characters of a line in a report.
const WIDTH: usize = 300;

/// Splits the bytes of a stream into lines.
#[derive(Default)]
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
#[derive(Default)]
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

    /// Quotes the end of the log. Go prints the cause of its end first and Python last, so both ends of a burst stay.
    pub fn excerpt(&self) -> String {
        if self.log.is_empty() {
            return "; its log is empty".to_owned();
        }
        let pairs = self.log.iter().rev().zip(self.log.iter().rev().skip(1));
        let burst =
            1 + pairs.take_while(|((later, _), (earlier, _))| *later <= *earlier + Nanos::from_millis(5)).count();
        let mut lines: Vec<String> =
            self.log.iter().skip(self.log.len().saturating_sub(burst.max(4))).map(|(_, line)| short(line)).collect();

        let is_cause = |line: &String| ["panic", "fatal"].iter().any(|word| line.to_lowercase().contains(word));
        if lines.len() > 8 {
            let cause = lines.iter().position(is_cause).filter(|cause| cause + 8 < lines.len());
            let start = cause.map_or(Vec::new(), |cause| [&lines[cause..cause + 3], &["…".to_owned()]].concat());
            lines = [&start, &lines[lines.len() - 8 + start.len()..]].concat();
        }
        format!("; its log ends with: {}", lines.join(" | "))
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
