//! Writes to standard output and standard error. All output goes through this file, which escapes control characters.
//! So text from a file can never control the terminal.

use anstream::stream::RawStream;
use anstream::{AutoStream, ColorChoice};
use splitbrain_core::text::escape;
pub(crate) use splitbrain_core::text::reading::plain;
use splitbrain_core::text::sheet::Sheet;
use splitbrain_report::text::problems;
use splitbrain_scenario::ScenarioError;
use std::fmt;
use std::io::{self, ErrorKind, Write};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};

/// The reason why a command ended without a verdict.
#[derive(Debug)]
pub(crate) enum Failure {
    /// A usage error, or a file that cannot be read or written. Exit code 2.
    Bad(String),
    /// An error in a scenario. Exit code 2.
    Scenario(ScenarioError),
    /// An internal error. Exit code 70.
    Internal(String),
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Failure::Bad(why) | Failure::Internal(why) => f.write_str(why),
            Failure::Scenario(error) => write!(f, "{error}"),
        }
    }
}

impl From<ScenarioError> for Failure {
    fn from(error: ScenarioError) -> Self {
        Failure::Scenario(error)
    }
}

/// Explains that a file belongs to a different command. A file is of the other kind if it has a key that only that kind
/// has, and lacks one that this kind requires.
pub(crate) fn instead(error: &ScenarioError, (has, lacks): (&str, &str), kind: &str, command: &str) -> Option<Failure> {
    let value: serde_json::Value = splitbrain_scenario::json_of(error.text.as_deref()?).ok()?;
    let is_it = value.get(has).is_some() && value.get(lacks).is_none();
    is_it.then(|| Failure::Bad(format!("{}: this is {kind}: `{command}` takes it", error.origin)))
}

/// Whether the reader of standard output has closed it, as `head` does. That is not an error: the rest is not printed,
/// and the exit code does not change.
static READER_GONE: AtomicBool = AtomicBool::new(false);

/// Returns whether the reader of the results has closed them, so that the command can skip further work.
pub(crate) fn reader_has_gone() -> bool {
    READER_GONE.load(Ordering::Relaxed)
}

pub(crate) fn prints_to_terminal() -> bool {
    io::IsTerminal::is_terminal(&io::stdout())
}

/// Prints a text for people.
pub(crate) fn print(text: &str) -> Result<(), Failure> {
    print_bytes(escape::lines(text).as_bytes())
}

/// Prints a report. On a terminal, the verdict has a colour.
pub(crate) fn print_report(text: &str) -> Result<(), Failure> {
    let text = escape::lines(text);
    if !has_colours(io::stdout()) {
        return print_bytes(text.as_bytes());
    }
    // The text is already escaped. Escaping the result would destroy the colours.
    let coloured: Vec<String> = text.split('\n').map(coloured).collect();
    print_bytes(coloured.join("\n").as_bytes())
}

/// Colours the line with the verdict: green if all is as expected, yellow if nothing is proved, otherwise red.
fn coloured(line: &str) -> String {
    let Some(verdict) = line.strip_prefix("verdict    ") else { return line.to_owned() };
    let colour = match verdict {
        _ if verdict.starts_with("pass") || verdict.starts_with("as expected") => 32,
        _ if verdict.starts_with("vacuous") || verdict.starts_with("undecided") => 33,
        _ => 31,
    };
    Sheet::line("verdict", format!("\x1b[1;{colour}m{verdict}\x1b[0m"))
}

/// Returns whether a stream shows colours. That depends on the terminal, `NO_COLOR` and `CLICOLOR_FORCE`.
fn has_colours(stream: impl RawStream) -> bool {
    AutoStream::auto(stream).current_choice() == ColorChoice::AlwaysAnsi
}

/// Prints data for programs: JSON or EDN.
pub(crate) fn print_data(text: &str) -> Result<(), Failure> {
    print_bytes(escape::data(text).as_bytes())
}

/// Prints one JSON value.
pub(crate) fn print_json(value: &serde_json::Value) -> Result<(), Failure> {
    print_data(&format!("{value:#}\n"))
}

/// The most bytes that a pipe takes completely or not at all (`PIPE_BUF`).
const PIECE_MAX: usize = if cfg!(target_os = "linux") { 4096 } else { 512 };

static PIECES_PRINTED: AtomicUsize = AtomicUsize::new(0);
static IS_PRINTING: AtomicBool = AtomicBool::new(false);

/// Returns a number that changes as long as the output makes progress.
pub(crate) fn pieces_printed() -> usize {
    PIECES_PRINTED.load(Ordering::Relaxed)
}

/// Returns whether a thread is writing to standard output, or waits for its reader.
pub(crate) fn is_printing() -> bool {
    IS_PRINTING.load(Ordering::Relaxed)
}

/// Prints bytes without escaping them.
pub(crate) fn print_bytes(bytes: &[u8]) -> Result<(), Failure> {
    if reader_has_gone() {
        return Ok(());
    }
    let mut out = io::stdout().lock();
    IS_PRINTING.store(true, Ordering::Relaxed);
    let written = write_in_pieces(&mut out, bytes);
    IS_PRINTING.store(false, Ordering::Relaxed);
    written.or_else(output_failed)
}

/// Writes a few whole lines at a time. If an interrupt ends the program, a pipe then holds no part of a line, unless
/// that line is longer than [`PIECE_MAX`].
fn write_in_pieces(out: &mut impl Write, mut bytes: &[u8]) -> io::Result<()> {
    while !bytes.is_empty() {
        let most = &bytes[..bytes.len().min(PIECE_MAX)];
        let length = most.iter().rposition(|byte| *byte == b'\n').map_or(most.len(), |last| last + 1);
        let (piece, rest) = bytes.split_at(length);
        out.write_all(piece)?;
        PIECES_PRINTED.fetch_add(1, Ordering::Relaxed);
        bytes = rest;
    }
    out.flush()
}

/// Converts an error of standard output. If the reader has closed it, this is not a failure.
pub(crate) fn output_failed(error: io::Error) -> Result<(), Failure> {
    if error.kind() == ErrorKind::BrokenPipe {
        READER_GONE.store(true, Ordering::Relaxed);
        return Ok(());
    }
    Err(Failure::Bad(format!("standard output cannot be written: {}", plain(&error))))
}

/// Prints a line to standard error. Ignores errors, because there is no other way to report them.
pub(crate) fn say(line: &str) {
    let _ = writeln!(io::stderr(), "{}", escape::line(line));
}

/// Passes on what a program has written to its standard error.
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
pub(crate) fn say_bytes(bytes: &[u8]) {
    let _ = io::stderr().write_all(bytes);
}

/// Prints a warning to standard error, unless it has been printed before. A command may open a scenario many times.
pub(crate) fn warn_once(warning: String) {
    static PRINTED: Mutex<Vec<String>> = Mutex::new(Vec::new());
    let mut printed = PRINTED.lock().unwrap_or_else(PoisonError::into_inner);
    if !printed.contains(&warning) {
        say(&format!("warning: {warning}"));
        printed.push(warning);
    }
}

/// Prints the errors of a scenario to standard error.
pub(crate) fn print_error(error: &ScenarioError) {
    let styled = has_colours(io::stderr());
    // The text from the file is already escaped. Escaping the result would destroy the colours.
    let text = problems::text(error, styled);
    let _ = if styled { writeln!(io::stderr(), "{text}") } else { writeln!(io::stderr(), "{}", escape::lines(&text)) };
}
