//! Converts the operations of a history, in any format, to operations on objects.

use crate::history::{BadLine, End, History, MISMATCH, Operation, Value};
use crate::linearizable::cell_values::Symbols;
use crate::linearizable::model::Span;
use crate::linearizable::part::{Action, Part, Placed};
use crate::linearizable::{cell, lock, queue};
use std::cell::RefCell;
use std::collections::BTreeMap;

/// A type of object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Model {
    /// A value with reads, writes and compare-and-set.
    Register,
    /// A store with keys. Each key is a register that also supports append and delete.
    KeyValue,
    /// A first-in, first-out queue.
    Queue,
    /// A lock, with or without fencing tokens.
    Lock,
    /// A lock that any process may release, as in Knossos.
    Mutex,
    /// Consensus: a value that is decided once, among the proposed ones.
    Consensus,
}

impl Model {
    /// All models with their names on the command line.
    pub const ALL: &'static [(&'static str, Model)] = &[
        ("register", Model::Register),
        ("key-value", Model::KeyValue),
        ("queue", Model::Queue),
        ("mutex", Model::Mutex),
        ("lock", Model::Lock),
        ("consensus", Model::Consensus),
    ];

    /// Returns the operations of the model, including their alternative names.
    pub fn operations(self) -> &'static [&'static str] {
        match self {
            Model::Register => &["read", "write", "cas"],
            Model::KeyValue => &["read", "get", "write", "put", "set", "append", "delete", "cas"],
            Model::Queue => &["enqueue", "dequeue"],
            Model::Consensus => &["propose", "learn"],
            Model::Mutex => &["acquire", "release"],
            Model::Lock => &["acquire", "lock", "try-acquire", "try-lock", "release", "unlock", "expire"],
        }
    }

    /// Returns the name on the command line.
    pub fn word(self) -> &'static str {
        match self {
            Model::Register => "register",
            Model::KeyValue => "key-value",
            Model::Queue => "queue",
            Model::Lock => "lock",
            Model::Mutex => "mutex",
            Model::Consensus => "consensus",
        }
    }

    /// Returns the first model that supports every operation of a history; `None` if there is none.
    pub fn of(history: &History) -> Option<Model> {
        let fits = |model: Model| {
            history.operations.iter().all(|operation| model.operations().contains(&operation.f.as_str()))
        };
        let has_results = || history.operations.iter().filter_map(Operation::result).any(|one| *one != Value::Nil);
        Model::ALL
            .iter()
            .map(|(_, model)| *model)
            .find(|model| fits(*model) && !(*model == Model::Mutex && has_results()))
    }
}

/// Converts a history to one part per object.
///
/// # Errors
/// Returns the first operation that the model does not support, or whose value has the wrong form.
pub fn translate(history: &History, model: Model) -> Result<Vec<Part>, BadLine> {
    Ok(objects(history, model)?.iter().map(Untranslated::part).collect())
}

/// Returns the objects of a history, after checking that all their operations can be converted.
pub(super) fn objects(history: &History, model: Model) -> Result<Vec<Untranslated<'_>>, BadLine> {
    let mut groups: BTreeMap<Option<&Value>, Vec<u32>> = BTreeMap::new();
    for (operation, place) in history.operations.iter().zip(0..) {
        if !model.operations().contains(&operation.f.as_str()) {
            let allowed = model.operations().join(", ");
            let message = format!("a {} has no operation `{}`: expected one of {allowed}", model.word(), operation.f);
            return Err(BadLine { line: operation.line, message });
        }
        groups.entry(operation.key.as_ref()).or_default().push(place);
    }

    let mut objects = Vec::with_capacity(groups.len());
    for (key, all) in groups {
        let operations = all.iter().map(|place| &history.operations[*place as usize]);
        let mut symbols = if model == Model::Register { Symbols::whole() } else { Symbols::new(operations.clone()) };
        let mut places = Vec::with_capacity(all.len());
        for (place, operation) in all.iter().zip(operations) {
            places.extend(action(operation, model, &mut symbols)?.map(|_| *place));
        }
        objects.push(Untranslated { history, model, key: key.map(Value::name), places, symbols: symbols.into() });
    }
    Ok(objects)
}

/// An object whose operations are converted on demand, because all parts together need as much memory as the history.
pub(super) struct Untranslated<'h> {
    history: &'h History,
    model: Model,
    pub key: Option<String>,
    /// The indices of the operations that belong into the part.
    pub places: Vec<u32>,
    symbols: RefCell<Symbols>,
}

impl Untranslated<'_> {
    /// Returns the operation with this index in the part.
    pub fn placed(&self, index: usize) -> Placed {
        let operation = &self.history.operations[self.places[index] as usize];
        let action = action(operation, self.model, &mut self.symbols.borrow_mut());
        let action = action.ok().flatten().expect("it was converted before");
        Placed { action, span: Span { call: operation.call, ret: operation.ret }, operation: self.places[index] }
    }

    pub fn part(&self) -> Part {
        let operations = (0..self.places.len()).map(|index| self.placed(index)).collect();
        Part { key: self.key.clone(), operations, ranks: Vec::new() }
    }
}

/// Converts an operation; `None` if it neither observed nor changed anything.
fn action(operation: &Operation, model: Model, symbols: &mut Symbols) -> Result<Option<Action>, BadLine> {
    Ok(match model {
        Model::Register | Model::KeyValue => store(operation, symbols)?.map(Action::Cell),
        Model::Queue => on_queue(operation, symbols)?.map(Action::Queue),
        Model::Lock => on_lock(operation, operation.process)?.map(Action::Lock),
        Model::Mutex => on_lock(operation, 0)?.map(Action::Lock),
        Model::Consensus => decided(operation, symbols)?.map(Action::Cell),
    })
}

fn wrong(operation: &Operation, line: u32, message: String) -> BadLine {
    BadLine { line, message: format!("`{}`: {message}", operation.f) }
}

/// Converts an operation on a store; `None` if it neither observed nor changed anything.
fn store(operation: &Operation, symbols: &mut Symbols) -> Result<Option<cell::Action>, BadLine> {
    let asked = &operation.asked;
    let changes = |action: cell::Action| match operation.end {
        End::Failed(_) => None,
        End::Done(_) | End::Unknown => Some(action),
    };
    Ok(match operation.f.as_str() {
        "read" | "get" => match &operation.end {
            End::Done(seen) => Some(cell::Action::Read(symbols.of(seen))),
            End::Failed(_) | End::Unknown => None,
        },
        "write" | "put" | "set" => changes(cell::Action::Put(symbols.of(asked))),
        "append" => changes(cell::Action::Append(symbols.of(asked))),
        "delete" => changes(cell::Action::Put(Vec::new())),
        _ => {
            let Some([expected, new]) = asked.list() else {
                let message = format!("{asked} is not what is expected and what to put in its place: expected `[1 2]`");
                return Err(wrong(operation, operation.line, message));
            };
            let swapped = match &operation.end {
                End::Done(Value::Bool(swapped)) => Some(*swapped),
                End::Done(_) => Some(true),
                End::Failed(Some(why)) if why.word() == Some(MISMATCH) => Some(false),
                End::Failed(_) => return Ok(None),
                End::Unknown => None,
            };
            Some(cell::Action::Cas(symbols.of(expected), symbols.of(new), swapped))
        }
    })
}

/// Converts an operation that proposes or learns a value; `None` if it neither observed nor changed anything.
fn decided(operation: &Operation, symbols: &mut Symbols) -> Result<Option<cell::Action>, BadLine> {
    let returned = match &operation.end {
        End::Failed(_) => return Ok(None),
        End::Unknown => None,
        End::Done(Value::Nil) if operation.f == "propose" => {
            let message = "it ends without the value that was decided".to_owned();
            return Err(wrong(operation, operation.end_line.unwrap_or(operation.line), message));
        }
        End::Done(Value::Nil) => Some(Vec::new()),
        End::Done(value) => Some(vec![symbols.one(value)]),
    };
    Ok(match operation.f.as_str() {
        "propose" => Some(cell::Action::Propose(vec![symbols.one(&operation.asked)], returned)),
        _ => returned.map(cell::Action::Read),
    })
}

/// Converts an operation on a queue; `None` if it neither observed nor changed anything.
fn on_queue(operation: &Operation, symbols: &mut Symbols) -> Result<Option<queue::Action>, BadLine> {
    let empty = |why: &Value| matches!(why.word(), Some("empty" | "exhausted"));
    Ok(match (operation.f.as_str(), &operation.end) {
        ("enqueue", End::Failed(_)) => None,
        ("enqueue", End::Done(_) | End::Unknown) => Some(queue::Action::Enqueue(symbols.one(&operation.asked))),
        (_, End::Done(Value::Nil)) => Some(queue::Action::FoundEmpty),
        (_, End::Done(why)) if empty(why) => Some(queue::Action::FoundEmpty),
        (_, End::Failed(Some(why))) if empty(why) => Some(queue::Action::FoundEmpty),
        (_, End::Failed(_)) => None,
        (_, End::Done(element)) => Some(queue::Action::Dequeued(symbols.one(element))),
        (_, End::Unknown) => Some(queue::Action::Dequeue),
    })
}

/// Converts an operation on a lock; `None` if it neither observed nor changed anything.
fn on_lock(operation: &Operation, process: u64) -> Result<Option<lock::Action>, BadLine> {
    let token = |value: &Value, line: Option<u32>| match value {
        Value::Int(token) if *token >= 0 => Ok(Some(*token as u64)),
        Value::Nil | Value::Bool(true) => Ok(None),
        Value::Int(_)
        | Value::Bool(false)
        | Value::Text(_)
        | Value::Word(_)
        | Value::List(_)
        | Value::Map(_)
        | Value::Other(_) => {
            let line = line.unwrap_or(operation.line);
            Err(wrong(operation, line, format!("{value} is not a token: expected a number from 0, or nil")))
        }
    };
    let asked = token(&operation.asked, None)?;
    Ok(match (operation.f.as_str(), &operation.end) {
        (_, End::Failed(_)) => None,
        ("acquire" | "lock" | "try-acquire" | "try-lock", end) => Some(match end {
            End::Done(Value::Bool(false)) => lock::Action::FoundHeld(process),
            End::Done(granted) => lock::Action::Acquire(process, token(granted, operation.end_line)?),
            End::Unknown | End::Failed(_) => lock::Action::Acquire(process, None),
        }),
        // The process no longer held the lock. The history contains its expiry as a separate event.
        ("release" | "unlock", End::Done(Value::Bool(false))) => None,
        ("release" | "unlock", End::Done(_) | End::Unknown) => Some(lock::Action::Release(process, asked)),
        (_, End::Done(_) | End::Unknown) => Some(lock::Action::Expire(asked)),
    })
}
