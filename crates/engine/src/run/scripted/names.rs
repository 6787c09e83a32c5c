//! Numbers for the names of messages and timers. Shrinking plays millions of steps, and texts are slow to compare.

use crate::observe::message_names::write_kind;
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::NodeId;
use std::fmt::Debug;

/// A kind of message, a timer or a kind of timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(in crate::run) struct Name(u32);

/// The messages of one kind on one directed link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(in crate::run) struct Channel {
    pub from: NodeId,
    pub to: NodeId,
    pub kind: Name,
}

#[derive(Default)]
pub(in crate::run) struct Names {
    texts: Vec<String>,
    of_text: Lookup<String, Name>,
    /// Keeps its memory from one message to the next.
    kind: String,
}

impl Names {
    pub fn get(&self, text: &str) -> Option<Name> {
        self.of_text.get(text).copied()
    }

    pub fn text(&self, name: Name) -> &str {
        &self.texts[name.0 as usize]
    }

    pub fn add(&mut self, text: &str) -> Name {
        self.get(text).unwrap_or_else(|| {
            let name = Name(self.texts.len() as u32);
            self.texts.push(text.to_owned());
            self.of_text.insert(text.to_owned(), name);
            name
        })
    }

    pub fn add_kind_of(&mut self, message: &dyn Debug) -> Name {
        let mut kind = std::mem::take(&mut self.kind);
        kind.clear();
        write_kind(&mut kind, message);

        let name = self.add(&kind);
        self.kind = kind;
        name
    }

    /// Returns `None` if no message of this kind has been sent.
    pub fn channel(&self, from: NodeId, to: NodeId, kind: &str) -> Option<Channel> {
        Some(Channel { from, to, kind: self.get(kind)? })
    }
}
