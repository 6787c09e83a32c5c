//! Reads the history for `check` from a file or from standard input.

use super::{CheckOptions, DataType, Order, fields};
use flate2::read::MultiGzDecoder;
use splitbrain_consistency::format::streamed::{Objects, Transactions, calls_and_bytes};
use splitbrain_consistency::format::{Format, Notes, Reader};
use splitbrain_consistency::history::{BadLine, Event, History};
use splitbrain_consistency::transactions::Builder;
use splitbrain_report::text::table::count;
use splitbrain_results::failed;
use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

pub(super) struct Loaded {
    pub name: String,
    pub format: Format,
    pub notes: Notes,
    pub content: Content,
    /// The history in the order of its times, if that differs from the order of its lines and the user chose neither.
    pub by_time: Option<History>,
    pub operations: u64,
    /// The approximate memory that the history takes during its check.
    pub bytes: u64,
}

pub(super) enum Content {
    Operations(History),
    /// A long history of transactions, whose events were dropped as they were read.
    Transactions(Box<Builder>),
    /// The history does not fit into `--memory`.
    TooLarge,
}

/// The approximate memory for an event and its share of an operation and of the checker's tables, without its value.
const EVENT_BYTES: u64 = 400;

pub(super) fn in_file(name: &str, bad: &BadLine) -> String {
    format!("{name}:{}: {}", bad.line, bad.message)
}

/// A pipe of up to this size is kept in memory, so that it can be read again.
const PIPE_BYTES_MAX: u64 = 4 << 20;

const GZIP_MAGIC: [u8; 2] = [0x1f, 0x8b];

/// A file or a pipe with a history.
pub(super) struct Source<'p> {
    path: &'p Path,
    /// The beginning of a pipe.
    head: Vec<u8>,
    /// The rest of it. `None` for a regular file.
    rest: Option<Box<dyn Read>>,
}

impl<'p> Source<'p> {
    pub fn new(path: &'p Path) -> Result<Self, String> {
        let mut rest: Box<dyn Read> = match path {
            _ if path == "-" => Box::new(io::stdin().lock()),
            _ if path.is_file() => return Ok(Source { path, head: Vec::new(), rest: None }),
            _ => Box::new(File::open(path).map_err(|why| failed(path, "read", &why))?),
        };

        let mut head = Vec::new();
        rest.by_ref().take(PIPE_BYTES_MAX).read_to_end(&mut head).map_err(|why| failed(path, "read", &why))?;
        Ok(Source { path, head, rest: Some(rest) })
    }

    pub fn can_be_read_again(&self) -> bool {
        (self.head.len() as u64) < PIPE_BYTES_MAX
    }

    pub fn load(&mut self, options: &CheckOptions, progress: &mut dyn FnMut(&str)) -> Result<Loaded, String> {
        if self.can_be_read_again()
            && let Some(loaded) = self.attempt(options, true, progress)?
        {
            return Ok(loaded);
        }
        Ok(self.attempt(options, false, progress)?.expect("it may not give up"))
    }

    fn attempt(
        &mut self,
        options: &CheckOptions,
        may_give_up: bool,
        progress: &mut dyn FnMut(&str),
    ) -> Result<Option<Loaded>, String> {
        let path = self.path;
        let name = path.display().to_string();
        let input = self.open().and_then(unpacked).map_err(|why| failed(path, "read", &why))?;

        let mut reader = Reader::new(input, options.format).map_err(|bad| in_file(&name, &bad))?;
        reader.allows_any_times = options.order.is_some();
        reader.skips_cut_line = true;
        reader.notes.layout = fields::layout(options)?;

        read(&mut reader, &name, options, may_give_up, progress).map_err(|bad| {
            in_file(&name, &BadLine { message: bad.message + &fields::advice(&reader.notes.layout), ..bad })
        })
    }

    fn open(&mut self) -> io::Result<Box<dyn Read + '_>> {
        let is_complete = self.can_be_read_again();
        Ok(match &mut self.rest {
            None => Box::new(File::open(self.path)?),
            Some(_) if is_complete => Box::new(self.head.as_slice()),
            Some(rest) => Box::new(self.head.as_slice().chain(rest)),
        })
    }
}

fn unpacked<'i>(mut input: Box<dyn Read + 'i>) -> io::Result<Box<dyn Read + 'i>> {
    let mut start = Vec::new();
    input.by_ref().take(2).read_to_end(&mut start)?;
    let is_gzip = start == GZIP_MAGIC;
    let input = io::Cursor::new(start).chain(input);
    Ok(if is_gzip { Box::new(MultiGzDecoder::new(input)) } else { Box::new(input) })
}

/// What becomes of the events.
enum Target {
    Events,
    Transactions(Box<Transactions>),
    Objects(Objects),
}

impl Target {
    /// Chooses a way without events, if the first ones and the options permit it.
    fn after(first: &[Event], options: &CheckOptions, may_give_up: bool) -> Self {
        if options.keeps_events || options.order == Some(Order::Time) {
            return Target::Events;
        }
        let transactions = matches!(options.model, None | Some(DataType::Transactions(_)));
        let objects = may_give_up && matches!(options.model, None | Some(DataType::Object(_)));
        if let Some(transactions) = Transactions::after(first).filter(|_| transactions) {
            return Target::Transactions(Box::new(transactions));
        }
        Objects::after(first).filter(|_| objects).map_or(Target::Events, Target::Objects)
    }
}

/// Returns `None` if it has dropped events that turn out to be needed. That happens only with `may_give_up`.
fn read(
    reader: &mut Reader<impl Read>,
    name: &str,
    options: &CheckOptions,
    may_give_up: bool,
    progress: &mut dyn FnMut(&str),
) -> Result<Option<Loaded>, BadLine> {
    let needs_both_orders = |notes: &Notes| options.order.is_none() && notes.first_early.is_some();

    let mut events = Vec::new();
    let mut target = None;
    let mut operations = 0;
    let mut bytes = 0;
    let fits = |bytes| options.memory.is_none_or(|limit| bytes <= limit);
    while let Some(mut batch) = reader.batch()?.filter(|_| fits(bytes)) {
        if !events.is_empty() && target.is_none() {
            // The transactions of servers declare their level, and end with final reads that need all operations.
            let has_final_reads = reader.notes.promised.is_some() && Transactions::after(&events).is_some();
            target = Some(if has_final_reads { Target::Events } else { Target::after(&events, options, may_give_up) });
        }
        let (calls, values) = calls_and_bytes(&batch);
        let values = if let Some(Target::Transactions(_)) = target { values / 8 } else { values * 2 };
        bytes += batch.len() as u64 * EVENT_BYTES + values;
        operations += calls;

        if events.is_empty() {
            events = batch
        } else {
            events.append(&mut batch)
        }
        match &mut target {
            None | Some(Target::Events) => {}
            Some(Target::Transactions(transactions)) => {
                reader.forget_times();
                transactions.add(std::mem::take(&mut events))?;
            }
            Some(Target::Objects(objects)) => {
                reader.forget_times();
                if needs_both_orders(&reader.notes) || objects.add(std::mem::take(&mut events)).is_none() {
                    return Ok(None);
                }
            }
        }
        progress(&format!("{name}: {} read", count(operations, "operation")));
    }

    let mut by_time = None;
    let content = match target {
        _ if !fits(bytes) => Content::TooLarge,
        Some(Target::Transactions(transactions)) => Content::Transactions(Box::new(transactions.finish()?)),
        Some(Target::Objects(objects)) => match objects.finish() {
            Some(history) => Content::Operations(history),
            None => return Ok(None),
        },
        None | Some(Target::Events) => {
            if needs_both_orders(&reader.notes) {
                // If the times alone give no history, because some are missing, only the lines remain.
                by_time = reader.history_by_time(events.clone()).ok();
            }
            let history = match options.order {
                Some(Order::Time) => reader.history_by_time(events)?,
                _ => reader.history(events)?,
            };
            operations = history.operations.len() as u64;
            Content::Operations(history)
        }
    };
    let notes = std::mem::take(&mut reader.notes);
    Ok(Some(Loaded { name: name.to_owned(), format: reader.format, notes, content, by_time, operations, bytes }))
}
