//! Names of nodes, clients and requests. Indexes in code start at 0, and the printed numbers start at 1.

use std::cmp::Ordering;
use std::fmt;

/// A node of the cluster, printed as `n1`, `n2`, …
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct NodeId(u32);

impl NodeId {
    /// Returns the position of this node in a group that begins at `first`. After the last of all `nodes` comes n1.
    #[must_use]
    pub const fn counted_from(self, first: NodeId, nodes: u32) -> NodeId {
        NodeId((self.0 + nodes - first.0) % nodes)
    }

    /// Returns the node at this position of such a group.
    #[must_use]
    pub const fn after(self, first: NodeId, nodes: u32) -> NodeId {
        NodeId((self.0 + first.0) % nodes)
    }

    /// Creates the id of the node at `index`, counted from 0.
    pub const fn new(index: u32) -> Self {
        NodeId(index)
    }

    /// Returns the index of the node in a table of all nodes, counted from 0.
    pub const fn index(self) -> usize {
        self.0 as usize
    }

    /// Iterates over all nodes of a cluster of `nodes` nodes, in ascending order.
    pub fn all(nodes: u32) -> impl DoubleEndedIterator<Item = NodeId> + Clone {
        (0..nodes).map(NodeId)
    }

    /// Returns the node if a cluster of `nodes` has it, and otherwise an error message.
    pub fn in_cluster(self, nodes: u32) -> Result<Self, String> {
        if self.index() >= nodes as usize {
            return Err(format!("unknown node {self}, expected n1 to n{nodes}"));
        }
        Ok(self)
    }
}

/// A client of the cluster, printed as `c1`, `c2`, …
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct ClientId(u32);

impl ClientId {
    /// Creates the id of the client at `index`, counted from 0.
    pub const fn new(index: u32) -> Self {
        ClientId(index)
    }

    /// Returns the index of the client in a table of all clients, counted from 0.
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

/// An operation of a client, printed as `c1#4`. All attempts at the operation have the same id, so a protocol can
/// detect repeated requests and execute the operation only once.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct RequestId {
    /// The client that requested the operation. Its id also names its session.
    pub client: ClientId,
    /// The number of the operation in the session, counted from 1 without gaps.
    pub sequence: u32,
}

impl RequestId {
    /// Creates the id of a request that a host makes to one of its parts. No client is involved, so `life` takes the
    /// place of the client. It must differ after each restart of the host, and `number` must differ within a life.
    pub const fn of_host(life: u32, number: u32) -> Self {
        RequestId { client: ClientId::new(life), sequence: number }
    }

    /// Packs both numbers into one word, with the client first. Tables of requests compare ids often, and one
    /// comparison is faster than two.
    #[inline(always)]
    fn word(self) -> u64 {
        (self.client.index() as u64) << 32 | u64::from(self.sequence)
    }
}

impl Ord for RequestId {
    #[inline]
    fn cmp(&self, other: &Self) -> Ordering {
        self.word().cmp(&other.word())
    }
}

impl PartialOrd for RequestId {
    #[inline]
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl fmt::Display for NodeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "n{}", u64::from(self.0) + 1)
    }
}

impl fmt::Display for ClientId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "c{}", u64::from(self.0) + 1)
    }
}

impl fmt::Display for RequestId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}#{}", self.client, self.sequence)
    }
}

/// Implements `Debug` with the short text of `Display`, because traces show the `Debug` text.
///
/// It takes a list of types: `debug_is_display!(Term, Ballot);`.
#[macro_export]
macro_rules! debug_is_display {
    ($($name:ty),*) => { $(
        impl std::fmt::Debug for $name {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                std::fmt::Display::fmt(self, f)
            }
        }
    )* };
}
pub use debug_is_display;

/// Implements `Debug` for an enum that wraps the messages, timers or records of parts. Traces then show their names.
///
/// It takes the enum and all its variants, which have one field each: `debug_is_inner!(Message: Raft, Gossip);`.
#[macro_export]
macro_rules! debug_is_inner {
    ($name:ty: $($variant:ident),+) => {
        impl std::fmt::Debug for $name {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                match self {
                    $(Self::$variant(inner) => std::fmt::Debug::fmt(inner, f),)+
                }
            }
        }
    };
}
pub use debug_is_inner;

/// Returns the names of the variants of an enum, and does not compile if the list lacks one. Those after a semicolon
/// wrap the messages of a part, and are left out.
#[macro_export]
macro_rules! kinds_of {
    ($name:ty: $($kind:ident)+ $(; $($wrapper:ident)+)?) => {{
        type Kinds = $name;
        let _ = |message: &Kinds| match message {
            $(Kinds::$kind { .. })|+ $($(| Kinds::$wrapper { .. })+)? => {}
        };
        vec![$(stringify!($kind)),+]
    }};
}

/// Implements `Serialize` for a list of types, with the text of `Display`. The crate needs `serde`.
#[macro_export]
macro_rules! serialised_as_text {
    ($($name:ty),*) => { $(
        impl serde::Serialize for $name {
            fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.collect_str(self)
            }
        }
    )* };
}
pub use serialised_as_text;

debug_is_display!(NodeId, ClientId, RequestId);
serialised_as_text!(NodeId, ClientId, RequestId);

/// Parses a name such as `n3` or `c3`: the letter and a number from 1.
pub fn parse_numbered(text: &str, letter: char, what: &str) -> Result<u32, String> {
    let wrong =
        || format!("`{text}` is not a valid {what}: expected `{letter}` and a number from 1, such as `{letter}3`");
    let number: u32 =
        text.strip_prefix([letter, letter.to_ascii_uppercase()]).ok_or_else(wrong)?.parse().map_err(|_| wrong())?;
    number.checked_sub(1).ok_or_else(wrong)
}

impl std::str::FromStr for NodeId {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        parse_numbered(text, 'n', "node").map(NodeId)
    }
}

impl std::str::FromStr for ClientId {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        parse_numbered(text, 'c', "client").map(ClientId)
    }
}

impl std::str::FromStr for RequestId {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        let wrong = || format!("`{text}` is not a request: expected a client and a number, such as `c1#4`");
        let (client, sequence) = text.split_once('#').ok_or_else(wrong)?;
        let client = client.parse()?;
        let sequence = sequence.parse().ok().filter(|s| *s > 0).ok_or_else(wrong)?;
        Ok(RequestId { client, sequence })
    }
}

/// Implements `Deserialize` for a list of types, with the text of `FromStr`. The crate needs `serde`.
#[macro_export]
macro_rules! deserialised_from_text {
    ($($name:ty),*) => { $(
        impl<'de> serde::Deserialize<'de> for $name {
            fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                <String as serde::Deserialize>::deserialize(deserializer)?.parse().map_err(serde::de::Error::custom)
            }
        }
    )* };
}
pub use deserialised_from_text;

deserialised_from_text!(NodeId, RequestId);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_read_as_they_are_written() {
        assert_eq!("n3".parse(), Ok(NodeId::new(2)));
        assert_eq!(NodeId::new(2).to_string(), "n3");
        let request = RequestId { client: ClientId::new(0), sequence: 4 };
        assert_eq!(request.to_string(), "c1#4");
        assert_eq!("c1#4".parse(), Ok(request));
        for wrong in ["", "n", "n0", "3", "n-1", "m3", "n4294967296"] {
            assert!(wrong.parse::<NodeId>().is_err(), "{wrong}");
        }
        for wrong in ["c1", "c1#0", "c0#1", "n1#1", "c1#"] {
            assert!(wrong.parse::<RequestId>().is_err(), "{wrong}");
        }
    }
}
