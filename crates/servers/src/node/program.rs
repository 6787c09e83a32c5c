//! A running server or driver: its supervisor, and the end of its log.

use crate::config::Config;
use splitbrain_core::node::{Nanos, Stream, details};
use splitbrain_supervisor::{Channel, Exit, Machine, Output, SharedNetwork, StartError, Status, Supervisor};
use std::collections::VecDeque;
use std::sync::Arc;

/// The number of lines that are kept for reports. The stack traces of a Go program can be this long.
const KEPT: usize = 2000;
/// The maximum number of characters of a line in a report.
const WIDTH: usize = 300;

pub struct Program {
    pub supervisor: Supervisor,
    /// The time at which it must run again, even without news.
    pub due: Option<Nanos>,
    /// The unfinished line of standard output, and that of standard error.
    partial: [Vec<u8>; 2],
    log: VecDeque<(Nanos, String)>,
}

impl Program {
    pub fn start(
        (machine, command): (&Arc<Machine>, u8),
        network: &SharedNetwork,
        config: &Config,
        random: Stream,
        now: Nanos,
    ) -> Result<Program, StartError> {
        let mut supervisor = Supervisor::start(machine.clone(), command, network.clone(), random, now)?;
        supervisor.describe_calls(config.trace_calls || details::are_wanted());
        Ok(Program { supervisor, due: Some(now), partial: Default::default(), log: VecDeque::new() })
    }

    pub fn must_run(&self, now: Nanos) -> bool {
        self.supervisor.has_news() || self.due.is_some_and(|due| due <= now)
    }

    pub fn run(&mut self, now: Nanos) -> (Vec<Output>, Status) {
        let (mut outputs, status) = self.supervisor.run(now);
        self.due = match status {
            Status::Waits(due) => due,
            Status::NeedsSpace => Some(now),
            Status::Ended(_) | Status::Floods | Status::Unsupported(_) => {
                outputs.extend([Channel::Out, Channel::Error].map(|channel| Output::Written(channel, b"\n".into())));
                None
            }
        };
        (outputs, status)
    }

    /// Adds bytes of an output, and returns the lines that they complete. Skips blank lines.
    pub fn lines(&mut self, channel: Channel, bytes: &[u8]) -> Vec<String> {
        let partial = &mut self.partial[usize::from(channel != Channel::Out)];
        let end = bytes.iter().rposition(|byte| *byte == b'\n').map_or(0, |end| partial.len() + end + 1);
        partial.extend(bytes);
        let complete: Vec<u8> = partial.drain(..end).collect();
        String::from_utf8_lossy(&complete).lines().filter(|line| !line.trim().is_empty()).map(plain).collect()
    }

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

    /// Says how the program has ended. Returns an error if it is not to blame.
    pub fn ending(&self, status: Status) -> Result<String, String> {
        let how = match status {
            Status::Ended(Exit::Code(0)) => "exits with code 0, but must stay in the foreground".to_owned(),
            Status::Ended(Exit::Code(code)) => format!("exits with code {code}"),
            Status::Ended(Exit::Signal(signal)) => format!("dies of signal {signal}"),
            Status::Floods => "floods its output with 16 MiB or 100,000 writes without waiting".to_owned(),
            Status::Unsupported(why) => return Err(why),
            Status::Waits(_) | Status::NeedsSpace => unreachable!("the program has ended"),
        };
        Ok(how)
    }
}

pub fn short(line: &str) -> String {
    let line = line.trim();
    line.char_indices().nth(WIDTH).map_or_else(|| line.to_owned(), |(end, _)| format!("{}…", &line[..end]))
}

/// Removes the colours of a line, and replaces its tabs.
fn plain(line: &str) -> String {
    let mut parts = line.split("\x1b[");
    let first = parts.next().into_iter();
    let rest = parts.map(|part| {
        part.trim_start_matches(|c: char| c.is_ascii_digit() || c == ';').strip_prefix('m').unwrap_or(part)
    });
    first.chain(rest).collect::<String>().replace('\t', "  ")
}
