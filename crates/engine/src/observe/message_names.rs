//! Gives each message of a recorded run its name.

use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{NodeId, serialised_as_text};
use std::fmt;

/// The name of a message: its kind, and its number among the messages of this kind on its directed link.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct MessageName {
    /// The variant of the message enum.
    pub kind: String,
    /// The number, counted from 1 in the order of sending.
    pub number: u64,
}

impl fmt::Display for MessageName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}#{}", self.kind, self.number)
    }
}

serialised_as_text!(MessageName);

/// Returns the variant name at the start of a message's debug text, including the scope that an enclosing protocol has
/// added: `Vote`, `g1:Vote`.
pub fn kind_of(text: &str) -> &str {
    let end = text.find(|c: char| !c.is_alphanumeric() && c != '_' && c != ':').unwrap_or(text.len());
    &text[..end]
}

/// Returns whether a user's name selects a kind: `Vote` and `g1` both select `g1:Vote`.
pub(crate) fn is_named(kind: &str, name: &str) -> bool {
    name == kind || kind.split(':').any(|part| part == name)
}

/// Returns the kind of a value without formatting all of it.
pub fn kind_of_value(value: &impl fmt::Debug) -> String {
    let mut kind = String::new();
    write_kind(&mut kind, value);
    kind
}

/// Appends the kind of a value to a text.
pub(crate) fn write_kind(text: &mut String, value: &dyn fmt::Debug) {
    /// Stops the formatting at the first character that cannot belong to the kind.
    struct Head<'t>(&'t mut String);
    impl fmt::Write for Head<'_> {
        fn write_str(&mut self, text: &str) -> fmt::Result {
            let kind = kind_of(text);
            self.0.push_str(kind);
            if kind.len() < text.len() { Err(fmt::Error) } else { Ok(()) }
        }
    }
    // The error only says that the rest was not needed.
    let _ = fmt::write(&mut Head(text), format_args!("{value:?}"));
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Link {
    pub from: NodeId,
    pub to: NodeId,
}

/// A name whose kind is an index, because a long run has many messages of a few kinds.
#[derive(Clone, Copy, Debug)]
struct ShortName {
    kind: usize,
    number: u64,
}

#[derive(Clone, Debug, Default)]
pub(super) struct MessageNames {
    kinds: Vec<String>,
    index_of_kind: Lookup<String, usize>,
    /// The number of messages of each kind on each link.
    counts: Lookup<(Link, usize), u64>,
    /// All messages, by their number on the link.
    names: Lookup<(Link, u64), ShortName>,
}

impl MessageNames {
    pub fn assign(&mut self, link: Link, number: u64, kind: &str) -> MessageName {
        let index = self.index_of_kind.get(kind).copied().unwrap_or(self.kinds.len());
        if index == self.kinds.len() {
            self.kinds.push(kind.to_owned());
            self.index_of_kind.insert(kind.to_owned(), index);
        }

        let count = self.counts.entry((link, index)).or_default();
        *count += 1;
        self.names.insert((link, number), ShortName { kind: index, number: *count });
        MessageName { kind: kind.to_owned(), number: *count }
    }

    pub fn get(&self, link: Link, number: u64) -> Option<MessageName> {
        let name = self.names.get(&(link, number))?;
        Some(MessageName { kind: self.kinds[name.kind].clone(), number: name.number })
    }
}
