//! The meanings of fields, and the names that other tools give them.

/// What a field of an event says.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Meaning {
    /// The client.
    Process,
    /// Whether the event is a call, or how the operation ended.
    Type,
    /// The name of the operation.
    F,
    /// The object.
    Key,
    /// The argument or the result.
    Value,
    /// The result, if the argument has a field of its own.
    Result,
    /// The reason for a failure.
    Error,
    /// The time of the event.
    Time,
    /// The time of the call, on a line with a whole operation.
    Start,
    /// The time of its return.
    End,
}

impl Meaning {
    /// All meanings with their usual names.
    pub const ALL: &'static [(&'static str, Meaning)] = &[
        ("process", Meaning::Process),
        ("type", Meaning::Type),
        ("f", Meaning::F),
        ("key", Meaning::Key),
        ("value", Meaning::Value),
        ("result", Meaning::Result),
        ("error", Meaning::Error),
        ("time", Meaning::Time),
        ("start", Meaning::Start),
        ("end", Meaning::End),
    ];

    /// Returns the usual name.
    pub fn word(self) -> &'static str {
        Meaning::ALL.iter().find(|(_, meaning)| *meaning == self).map_or("", |(word, _)| word)
    }

    /// Returns the meaning of a name, if it can have only one.
    pub(super) fn of(name: &str) -> Option<Meaning> {
        let name = letters(name);
        Some(match name.strip_suffix("id").unwrap_or(&name) {
            "process" | "proc" | "client" | "thread" | "worker" | "session" => Meaning::Process,
            _ => match name.as_str() {
                "p" => Meaning::Process,
                "type" | "status" | "outcome" => Meaning::Type,
                "f" | "op" | "operation" | "function" | "inputop" => Meaning::F,
                "key" | "k" | "inputkey" => Meaning::Key,
                "value" | "val" | "input" | "inputvalue" => Meaning::Value,
                "result" | "output" | "outputvalue" => Meaning::Result,
                "error" | "err" | "exception" => Meaning::Error,
                _ => return Meaning::of_time(&name),
            },
        })
    }

    fn of_time(name: &str) -> Option<Meaning> {
        let name = without_ending(name, &["ms", "us", "ns", "millis", "micros", "nanos"]);
        match without_ending(name, &["timestamp", "time", "ts", "at"]) {
            "start" | "started" | "begin" | "call" | "invoke" | "invoked" => Some(Meaning::Start),
            "end" | "ended" | "finish" | "finished" | "return" | "complete" | "completed" => Some(Meaning::End),
            "" | "wall" | "mono" | "monotonic" | "unix" if !name.is_empty() => Some(Meaning::Time),
            _ => None,
        }
    }
}

/// Returns the first letter of the unit at the end of a name.
pub(super) fn unit(name: &str) -> Option<char> {
    let units = [("ms", 'm'), ("millis", 'm'), ("us", 'u'), ("micros", 'u'), ("ns", 'n'), ("nanos", 'n')];
    units.into_iter().find(|(ending, _)| letters(name).ends_with(ending)).map(|(_, unit)| unit)
}

/// Returns whether a name often belongs to a key, although it has other uses too.
pub(super) fn may_be_key(name: &str) -> bool {
    const WORDS: [&str; 18] = [
        "key", "path", "obj", "object", "register", "resource", "name", "item", "row", "var", "variable", "doc",
        "document", "addr", "address", "queue", "lock", "topic",
    ];
    let word = first_word(name);
    let stem = without_ending(&word, &["id", "name", "s"]);
    WORDS.contains(&word.as_str()) || WORDS.contains(&stem) || letters(name).ends_with("key")
}

/// Returns `row` for `row_id`, `RowId` and `ROW2`.
fn first_word(name: &str) -> String {
    let mut word = String::new();
    for letter in name.chars().skip_while(|letter| !letter.is_alphabetic()) {
        let begins_next = letter.is_uppercase() && word.ends_with(char::is_lowercase);
        if begins_next || !letter.is_alphabetic() {
            break;
        }
        word.push(letter);
    }
    word.to_lowercase()
}

/// Makes `ClientId`, `client_id` and `client-id` equal.
pub(super) fn letters(name: &str) -> String {
    name.chars().filter(|c| c.is_alphanumeric()).map(|c| c.to_ascii_lowercase()).collect()
}

fn without_ending<'n>(name: &'n str, endings: &[&str]) -> &'n str {
    endings.iter().find_map(|ending| name.strip_suffix(ending)).unwrap_or(name)
}
