//! Extracts transactions from a history of any format. Their value is a list of steps, `[[:append 3 1] [:r 3 nil]]`.

use super::builder::Builder;
use super::history::{Ending, History, Shape, Span};
use crate::history::{self, BadLine, End, Operation, Value};

/// Returns whether a history appears to consist of transactions.
pub fn is_transactional(history: &history::History) -> bool {
    let mut others = history.operations.iter().filter(|one| !reads_all(one)).peekable();
    others.peek().is_some() && others.all(|one| one.f == "txn" || are_steps(&one.asked))
}

/// Returns whether an operation is a read that does not name its keys in advance.
fn reads_all(operation: &Operation) -> bool {
    operation.f == "read" && operation.asked == Value::Nil
}

/// Returns whether a value is a list of steps.
pub fn are_steps(value: &Value) -> bool {
    value.list().is_some_and(|words| !words.is_empty() && words.iter().all(|word| Step::of_word(word).is_some()))
}

/// Returns the transactions of a history. A transaction that failed had no effect.
///
/// # Errors
///
/// Returns an error if a step is none of `[:append KEY VALUE]`, `[:w KEY VALUE]` and `[:r KEY …]`. Also returns an
/// error if the result of a transaction has other steps than its request, or if a key is used both as a list and as a
/// register.
pub fn transactions(history: &history::History) -> Result<History, BadLine> {
    let mut builder = Builder::default();
    builder.lacks_real_time = history.lacks_calls;
    history.operations.iter().try_for_each(|operation| builder.add_operation(operation))?;
    Ok(builder.finish())
}

impl Builder {
    /// Adds an operation as a transaction.
    ///
    /// # Errors
    /// Returns the same errors as [`transactions`].
    pub fn add_operation(&mut self, operation: &Operation) -> Result<(), BadLine> {
        let asked = steps(&operation.asked, operation, false, operation.line)?;
        let ending = match &operation.end {
            End::Done(_) => Ending::Committed,
            End::Failed(_) => Ending::Aborted,
            End::Unknown => Ending::Unknown,
        };
        let end_line = operation.end_line.unwrap_or(operation.line);
        let done = match &operation.end {
            End::Done(value) => steps(value, operation, true, end_line)?,
            End::Failed(_) | End::Unknown => asked.clone(),
        };
        let same = |(one, other): (&Step, &Step)| {
            one.verb == other.verb && one.key == other.key && (one.verb == Verb::Read || one.value == other.value)
        };
        // A transaction that only reads may return its keys in any order.
        let is_asked = |step| reads_all(operation) || asked.iter().any(|one| same((one, step)));
        let only_reads = || asked.iter().chain(&done).all(|step| step.verb == Verb::Read);
        let fits = || (done.len() == asked.len() || reads_all(operation)) && only_reads() && done.iter().all(is_asked);
        if (done.len() != asked.len() || !asked.iter().zip(&done).all(same)) && !fits() {
            let message = format!("the transaction ends as another one than it began in line {}", operation.line);
            return Err(BadLine { line: end_line, message });
        }
        let (begin, end) = (operation.call, operation.ret);
        let span = Span { begin, end, begin_line: operation.line, end_line: operation.end_line };
        self.add_with(operation.process, span, ending, &mut |builder, line| {
            done.iter().try_for_each(|step| builder.add_step(step, operation, line))
        })
    }

    fn add_step(&mut self, step: &Step, of: &Operation, line: u32) -> Result<(), BadLine> {
        // Independent objects have separate keys.
        let key = match &of.key {
            Some(object) => self.keys.of_text(&format!("{object}/{}", step.key)),
            None => self.keys.of_value(step.key),
        };

        let (shape, seen) = match (step.verb, step.value) {
            (Verb::Write(shape), Some(value)) => {
                let value = self.values.of_value(value);
                return self.write(key, shape, value, line);
            }
            (_, Some(_)) if of.result().is_none() => return self.read(key, None, None, line),
            (_, None) => return self.read(key, None, None, line),
            (_, Some(Value::Nil)) => (None, &[][..]),
            (_, Some(Value::List(values))) => (Some(Shape::List), &values[..]),
            (_, Some(value)) => (Some(Shape::Register), std::slice::from_ref(value)),
        };
        let seen: Vec<u32> = seen.iter().map(|value| self.values.of_value(value)).collect();
        self.read(key, shape, Some(&seen), line)
    }
}

/// A step as the history has it.
#[derive(Clone, Copy)]
struct Step<'v> {
    verb: Verb,
    key: &'v Value,
    /// Only a read can lack it.
    value: Option<&'v Value>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Verb {
    Read,
    Write(Shape),
}

impl<'v> Step<'v> {
    fn new(name: &str, key: &'v Value, value: Option<&'v Value>) -> Option<Self> {
        let verb = match (name, value) {
            ("r" | "read", _) => Verb::Read,
            ("w" | "write", Some(_)) => Verb::Write(Shape::Register),
            ("append", Some(_)) => Verb::Write(Shape::List),
            _ => return None,
        };
        Some(Step { verb, key, value })
    }

    fn of_word(word: &'v Value) -> Option<Self> {
        match word.list()? {
            [name, key] => Step::new(name.word()?, key, None),
            [name, key, value] => Step::new(name.word()?, key, Some(value)),
            _ => None,
        }
    }
}

/// Reads a list of steps, or the map from keys to values of a `read` or a `write`.
fn steps<'v>(value: &'v Value, of: &Operation, done: bool, line: u32) -> Result<Vec<Step<'v>>, BadLine> {
    let of_word = |word: &'v Value| Step::of_word(word).ok_or_else(|| no_transaction(word, line));
    let of_pair = |(key, value): &'v (Value, Value)| {
        let word = || Value::List(vec![Value::Word(of.f.clone()), key.clone(), value.clone()]);
        Step::new(&of.f, key, Some(value)).ok_or_else(|| no_transaction(&word(), line))
    };
    match value {
        Value::List(words) => words.iter().map(of_word).collect(),
        Value::Map(pairs) if of.f != "txn" => pairs.iter().map(of_pair).collect(),
        Value::Nil if reads_all(of) && !done => Ok(Vec::new()),
        _ => Err(no_transaction(value, line)),
    }
}

fn no_transaction(value: &Value, line: u32) -> BadLine {
    let message = format!(
        "{value} is not part of a transaction: expected [[:append KEY VALUE] …], [[:w KEY VALUE] …] or [[:r KEY …] …]"
    );
    BadLine { line, message }
}
