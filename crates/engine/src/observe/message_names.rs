//! Gives each message of a recorded run its name.

use crate::observe::trace::MessageName;
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::NodeId;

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
