//! Reads the history for `check` from a file or from standard input.

use crate::args::{CheckArgs, DataType, Order};
use crate::output::{Failure, plain};
use crate::progress::Progress;
use flate2::read::MultiGzDecoder;
use splitbrain_consistency::format::streamed::{Objects, Transactions, calls_and_bytes};
use splitbrain_consistency::format::{Format, Notes, Reader};
use splitbrain_consistency::history::{BadLine, Event, History};
use splitbrain_consistency::transactions::Builder;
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
    Transactions(Box<Builder>),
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
    let mut attempt =
        |may_give_up| read(open(path)?, &name, args, may_give_up, progress).map_err(|bad| in_file(&name, &bad));

    // Only a regular file can be read twice.
    if name != "-"
        && path.is_file()
        && let Some(loaded) = attempt(true)?
    {
        return Ok(loaded);
    }
    Ok(attempt(false)?.expect("it may not give up"))
}

fn open(path: &Path) -> Result<Box<dyn Read>, Failure> {
    let unreadable = |why| Failure::Bad(format!("{} cannot be read: {}", path.display(), plain(&why)));
    let mut input: Box<dyn Read> =
        if path == "-" { Box::new(io::stdin().lock()) } else { Box::new(File::open(path).map_err(unreadable)?) };

    let mut start = Vec::new();
    input.by_ref().take(2).read_to_end(&mut start).map_err(unreadable)?;
    let is_gzip = start == [0x1f, 0x8b];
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
    fn after(first: &[Event], args: &CheckArgs, may_give_up: bool) -> Self {
        if args.html.is_some() || args.convert.is_some() || args.order == Some(Order::Time) {
            return Target::Events;
        }
        let transactions = matches!(args.model, None | Some(DataType::Transactions(_)));
        let objects = may_give_up && matches!(args.model, None | Some(DataType::Object(_)));
        if let Some(transactions) = Transactions::after(first).filter(|_| transactions) {
            return Target::Transactions(Box::new(transactions));
        }
        Objects::after(first).filter(|_| objects).map_or(Target::Events, Target::Objects)
    }
}

/// Returns `None` if it has dropped events that turn out to be needed. That happens only with `may_give_up`.
fn read(
    input: impl Read,
    name: &str,
    args: &CheckArgs,
    may_give_up: bool,
    progress: &mut Progress,
) -> Result<Option<Loaded>, BadLine> {
    let mut reader = Reader::new(input, args.format)?;
    reader.allows_any_times = args.order.is_some();
    let needs_both_orders = |notes: &Notes| args.order.is_none() && notes.first_early.is_some();

    let (mut events, mut target) = (Vec::new(), None);
    let (mut operations, mut bytes) = (0, 0);
    let fits = |bytes| args.memory.is_none_or(|limit| bytes <= limit.0);
    while let Some(mut batch) = reader.batch()?.filter(|_| fits(bytes)) {
        if !events.is_empty() && target.is_none() {
            target = Some(Target::after(&events, args, may_give_up));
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
        progress.say(&format!("{name}: {} read", count(operations, "operation")));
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
            if args.order == Some(Order::Time) {
                events = reader.sorted(events)?;
            } else if needs_both_orders(&reader.notes) {
                // If the times alone give no history, because some are missing, only the lines remain.
                by_time = reader.sorted(events.clone()).and_then(|sorted| reader.history(sorted)).ok();
            }
            let history = reader.history(events)?;
            operations = history.operations.len() as u64;
            Content::Operations(history)
        }
    };
    let Reader { format, notes, .. } = reader;
    Ok(Some(Loaded { name: name.to_owned(), format, notes, content, by_time, operations, bytes }))
}
