//! Reads the history for `check` from a file or from standard input.

use crate::args::{CheckArgs, DataType, Order};
use crate::output::{Failure, plain};
use crate::progress::Progress;
use flate2::read::MultiGzDecoder;
use splitbrain_consistency::format::{Format, Notes, Reader};
use splitbrain_consistency::history::{BadLine, Event, History, Kind};
use splitbrain_consistency::pairing::Pairing;
use splitbrain_consistency::transactions::{Builder, are_steps};
use splitbrain_report::table::count;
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
    Transactions(Builder),
    /// The history does not fit into `--memory`.
    TooLarge,
}

/// The approximate memory for an event and its share of an operation and of the checker's tables, without its value.
const EVENT_BYTES: u64 = 400;

pub(super) fn in_file(name: &str, bad: &BadLine) -> Failure {
    Failure::Bad(format!("{name}:{}: {}", bad.line, bad.message))
}

pub(super) fn load(path: &Path, args: &CheckArgs, progress: &mut Progress) -> Result<Loaded, Failure> {
    let name = path.display().to_string();
    let unreadable = |why| Failure::Bad(format!("{name} cannot be read: {}", plain(&why)));
    let mut input: Box<dyn Read> =
        if name == "-" { Box::new(io::stdin().lock()) } else { Box::new(File::open(path).map_err(unreadable)?) };

    let mut start = Vec::new();
    input.by_ref().take(2).read_to_end(&mut start).map_err(unreadable)?;
    let is_gzip = start == [0x1f, 0x8b];
    let input = io::Cursor::new(start).chain(input);
    let input: Box<dyn Read> = if is_gzip { Box::new(MultiGzDecoder::new(input)) } else { Box::new(input) };
    read(input, &name, args, progress).map_err(|bad| in_file(&name, &bad))
}

fn read(input: impl Read, name: &str, args: &CheckArgs, progress: &mut Progress) -> Result<Loaded, BadLine> {
    let mut reader = Reader::new(input, args.format)?;
    reader.allows_any_times = args.order.is_some();
    let needs_events = args.html.is_some() || args.convert.is_some() || args.order == Some(Order::Time);
    let mut may_stream = !needs_events && matches!(args.model, None | Some(DataType::Transactions(_)));
    let (mut events, mut streamed) = (Vec::new(), None::<(Pairing, Builder)>);
    let (mut operations, mut bytes) = (0, 0);
    let fits = |bytes| args.memory.is_none_or(|limit| bytes <= limit.0);
    while let Some(batch) = reader.batch()?.filter(|_| fits(bytes)) {
        if !events.is_empty() && std::mem::take(&mut may_stream) && are_transactions(&events) {
            streamed = Some(Default::default());
        }
        let values: u64 = batch.iter().map(|event| event.value.bytes()).sum();
        bytes += batch.len() as u64 * EVENT_BYTES + if streamed.is_some() { values / 8 } else { values * 2 };
        operations += batch.iter().filter(|event| event.kind == Kind::Invoke).count() as u64;
        events.extend(batch);
        if let Some((pairing, builder)) = &mut streamed {
            reader.forget_times();
            for event in events.drain(..) {
                pairing.add(&event)?.map_or(Ok(()), |operation| builder.add_operation(&operation))?;
            }
        }
        progress.say(&format!("{name}: {} read", count(operations, "operation")));
    }
    let mut by_time = None;
    let content = match streamed {
        _ if !fits(bytes) => Content::TooLarge,
        Some((pairing, mut builder)) => {
            pairing.unfinished().try_for_each(|operation| builder.add_operation(&operation))?;
            Content::Transactions(builder)
        }
        None => {
            if args.order == Some(Order::Time) {
                events = reader.sorted(events)?;
            } else if args.order.is_none() && reader.notes.first_early.is_some() {
                // If the times alone give no history, because some are missing, only the lines remain.
                by_time = reader.sorted(events.clone()).and_then(|sorted| reader.history(sorted)).ok();
            }
            let history = reader.history(events)?;
            operations = history.operations.len() as u64;
            Content::Operations(history)
        }
    };
    let Reader { format, notes, .. } = reader;
    Ok(Loaded { name: name.to_owned(), format, notes, content, by_time, operations, bytes })
}

/// Returns whether the first events are plain transactions, so that the rest can be converted one by one.
fn are_transactions(events: &[Event]) -> bool {
    let mut calls = events.iter().filter(|event| event.kind == Kind::Invoke).peekable();
    calls.peek().is_some() && calls.all(|call| call.key.is_none() && are_steps(&call.value))
}
