//! Pairs calls and returns into operations, and keeps only those that are open.

use crate::history::{BadLine, End, Event, Kind, Operation, Value, WRITES};
use splitbrain_core::compact::Lookup;

/// The open operation of each process.
#[derive(Debug, Default)]
pub struct Pairing {
    open: Lookup<u64, Operation>,
    events: u32,
}

impl Pairing {
    /// Adds the next event. Returns the operation that it ends, if it ends one.
    ///
    /// # Errors
    /// Returns an error if the event does not fit the open operation of its process.
    pub fn add(&mut self, event: &Event) -> Result<Option<Operation>, BadLine> {
        self.take(event.clone())
    }

    /// Adds the next event without copying its values. Returns the operation that it ends, if it ends one.
    pub(crate) fn take(&mut self, event: Event) -> Result<Option<Operation>, BadLine> {
        let (process, line, place) = (event.process, event.line, self.events);
        self.events += 1;
        let message = match (event.kind, self.open.remove(&process)) {
            (Kind::Invoke, None) => return Ok(self.open.insert(process, asked(event, place))),
            (Kind::Invoke, Some(Operation { line, .. })) => format!(
                "process {process} asks, but what it asked on line {line} is still open: expected its ok, fail or info \
                 first"
            ),
            (_, Some(mut operation)) => return end(&mut operation, event, place).map(|()| Some(operation)),
            (_, None) => format!("process {process} has no operation open that could end: expected an invoke"),
        };
        Err(BadLine { line, message })
    }

    /// Returns the operations that never ended.
    pub fn unfinished(self) -> impl Iterator<Item = Operation> {
        self.open.sorted().into_iter().map(|(_, operation)| operation.clone()).collect::<Vec<_>>().into_iter()
    }
}

fn asked(event: Event, place: u32) -> Operation {
    Operation {
        process: event.process,
        f: event.f,
        key: event.key,
        asked: event.value,
        end: End::Unknown,
        call: place,
        ret: None,
        line: event.line,
        end_line: None,
        time: event.time,
        end_time: None,
    }
}

fn end(operation: &mut Operation, event: Event, place: u32) -> Result<(), BadLine> {
    if event.f != operation.f {
        let (process, line) = (event.process, operation.line);
        let message = format!("process {process} ends `{}`, but asked `{}` on line {line}", event.f, operation.f);
        return Err(BadLine { line: event.line, message });
    }
    if let (Some(from), Some(to)) = (operation.time, event.time)
        && to < from
    {
        let message = format!("it ends at {to}, but was asked at {from}, on line {}", operation.line);
        return Err(BadLine { line: event.line, message });
    }
    // A transaction with the name `write` can also read.
    let is_txn = operation.asked.list().and_then(|steps| steps.first()?.list()?.first()?.word()).is_some();
    if event.kind == Kind::Ok
        && WRITES.contains(&event.f.as_str())
        && !is_txn
        && !confirms(&event.value, &operation.asked)
    {
        let (f, line, asked, returned) = (&event.f, operation.line, &operation.asked, &event.value);
        let message = format!("`{f}` of {asked} on line {line} ends as one of {returned}: expected {asked} or nil");
        return Err(BadLine { line: event.line, message });
    }
    // Some clients record the key only with the result.
    if operation.key.is_none() {
        operation.key = event.key;
    }
    operation.end_line = Some(event.line);
    operation.end_time = event.time;
    // Some clients put the error in `:value` instead of `:error`.
    let reason = || (event.value.word().is_some() && event.value != operation.asked).then(|| event.value.clone());
    match event.kind {
        Kind::Ok => (operation.end, operation.ret) = (End::Done(event.value), Some(place)),
        Kind::Fail => (operation.end, operation.ret) = (End::Failed(event.error.or_else(reason)), Some(place)),
        Kind::Info | Kind::Invoke => {}
    }
    Ok(())
}

/// Returns whether the result of a write repeats the written value or only confirms the write.
fn confirms(returned: &Value, asked: &Value) -> bool {
    returned == asked
        || matches!(returned, Value::Nil | Value::Bool(_) | Value::Word(_))
        || returned.word() == Some("ok")
}
