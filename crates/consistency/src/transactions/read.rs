//! Extracts transactions from a history of any format. Their value is a list of steps, `[[:append 3 1] [:r 3 nil]]`.

use super::history::{Builder, Ending, History, Seen, Span, Step};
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
    value.list().is_some_and(|words| !words.is_empty() && words.iter().all(|word| step(word, None, false).is_some()))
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
        let same = |(one, other): (&Step, &Step)| match (one, other) {
            (Step::Read(key, _), Step::Read(other, _)) => key == other,
            (one, other) => one == other,
        };
        // A transaction that only reads may return its keys in any order.
        let is_asked = |step| reads_all(operation) || asked.iter().any(|one| same((one, step)));
        let only_reads = asked.iter().chain(&done).all(|step| matches!(step, Step::Read(..)));
        let fits = || (done.len() == asked.len() || reads_all(operation)) && only_reads && done.iter().all(is_asked);
        if (done.len() != asked.len() || !asked.iter().zip(&done).all(same)) && !fits() {
            let message = format!("the transaction ends as another one than it began in line {}", operation.line);
            return Err(BadLine { line: end_line, message });
        }
        let (begin, end) = (operation.call, operation.ret);
        let span = Span { begin, end, begin_line: operation.line, end_line: operation.end_line };
        self.add(operation.process, span, ending, &done)
    }
}

/// Reads a list of steps, or the map from keys to values of a `read` or a `write`.
fn steps(value: &Value, of: &Operation, done: bool, line: u32) -> Result<Vec<Step>, BadLine> {
    let read = |word: &Value| step(word, of.key.as_ref(), done).ok_or_else(|| no_transaction(word, line));
    let word = |(key, value): &(Value, Value)| Value::List(vec![Value::Word(of.f.clone()), key.clone(), value.clone()]);
    match value {
        Value::List(words) => words.iter().map(read).collect(),
        Value::Map(pairs) if of.f != "txn" => pairs.iter().map(|pair| read(&word(pair))).collect(),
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

/// Reads a step. Independent objects have separate keys.
fn step(word: &Value, object: Option<&Value>, done: bool) -> Option<Step> {
    let [Value::Word(f) | Value::Text(f), key, rest @ ..] = word.list()? else { return None };
    let key = object.map_or_else(|| key.to_string(), |object| format!("{object}/{key}"));
    let f = match f.as_str() {
        "read" => "r",
        "write" => "w",
        other => other,
    };
    match (f, rest) {
        ("append", [value]) => Some(Step::Append(key, value.to_string())),
        ("w", [value]) => Some(Step::Write(key, value.to_string())),
        ("r", []) => Some(Step::Read(key, Seen::Unknown)),
        ("r", [_]) if !done => Some(Step::Read(key, Seen::Unknown)),
        ("r", [Value::Nil]) => Some(Step::Read(key, Seen::Nil)),
        ("r", [Value::List(values)]) => {
            Some(Step::Read(key, Seen::List(values.iter().map(Value::to_string).collect())))
        }
        ("r", [value]) => Some(Step::Read(key, Seen::Value(value.to_string()))),
        _ => None,
    }
}
