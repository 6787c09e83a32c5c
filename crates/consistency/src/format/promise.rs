//! The consistency model that a history declares. A store that guarantees regular reads writes it into the first line
//! of its exported history, as `"consistency":"regular"` or `:consistency :regular`. Jepsen and Elle ignore this key.

use crate::format::Format;
use crate::format::brackets::look;
use clojure_reader::edn::{Edn, read};

/// Returns the name of the declared model, if the first event contains one.
pub fn promised(text: &str, format: Format) -> Option<String> {
    let first = text.lines().find(|line| !line.trim().is_empty())?;
    match format {
        Format::JsonLines => {
            let event: serde_json::Value = serde_json::from_str(first).ok()?;
            event.get("consistency")?.as_str().map(str::to_owned)
        }
        Format::Edn => {
            look(first).ok()?;
            let (event, _) = read(first).ok()?;
            let Edn::Map(event) = &event else { return None };
            match event.get(&Edn::key("consistency"))? {
                Edn::Key(model) => Some(model.to_string()),
                _ => None,
            }
        }
        Format::JepsenLog | Format::Json | Format::Plume | Format::Dbcop | Format::Awdit => None,
    }
}
