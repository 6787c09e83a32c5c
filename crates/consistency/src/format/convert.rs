//! Writes a history as EDN or as JSON lines without changing its operations, so that reading it gives the same result.

use crate::history::{Event, History, Kind, Value};

/// Returns one line per event. JSON has no keywords, so they become strings. `promised` is the consistency model that
/// the history declares.
pub fn converted(history: &History, is_json: bool, promised: Option<&str>) -> impl Iterator<Item = String> {
    let recorded = history.events.iter().filter(|event| !history.lacks_calls || event.kind != Kind::Invoke);
    recorded.zip(0..).map(move |(event, index)| {
        let Event { process, kind, f, key, value, error, time, .. } = event;
        let word = |word: &str| match !word.is_empty() && word.chars().all(|c| c.is_alphabetic() || c == '-') {
            true => Value::Word(word.to_owned()),
            false => Value::Text(word.to_owned()),
        };
        let fields = [
            ("index", Some(Value::Int(index))),
            ("time", time.map(Value::Int)),
            ("process", Some(Value::Int(*process as i64))),
            ("type", Some(word(kind.word()))),
            ("f", Some(word(f))),
            ("key", key.clone()),
            ("value", Some(value.clone())),
            ("error", error.clone()),
            ("consistency", promised.filter(|_| index == 0).map(word)),
        ];
        let map = Value::Map(fields.into_iter().filter_map(|(name, value)| Some((word(name), value?))).collect());
        if is_json { json(&map) } else { map.to_string() }
    })
}

fn json(value: &Value) -> String {
    let string = |value: &Value| serde_json::Value::String(value.name()).to_string();
    match value {
        Value::Nil => "null".to_owned(),
        Value::Bool(_) | Value::Int(_) => value.to_string(),
        Value::Other(text) if text.parse::<serde_json::Number>().is_ok() => text.clone(),
        Value::Text(_) | Value::Word(_) | Value::Other(_) => string(value),
        Value::List(elements) => format!("[{}]", elements.iter().map(json).collect::<Vec<_>>().join(",")),
        Value::Map(pairs) => {
            let pairs: Vec<String> =
                pairs.iter().map(|(key, value)| format!("{}:{}", string(key), json(value))).collect();
            format!("{{{}}}", pairs.join(","))
        }
    }
}
