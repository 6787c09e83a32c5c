//! Where a protocol's configuration lists its members, for the faults `join` and `leave`.

/// Says how nodes join and leave a cluster of a protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct MemberKeys {
    /// The key of `config` with the list of the members at the start. If a scenario leaves it out, splitbrain sets it
    /// to all nodes except those that join later.
    pub first: &'static str,
    /// The key of `config` with the settings of an administrator. `None` if clients request the changes.
    pub administrator: Option<&'static str>,
}

impl MemberKeys {
    /// Describes a protocol whose family has the operations `join n4` and `leave n4`. An additional client sends the
    /// operation to the node that it names.
    pub const fn requested(first: &'static str) -> Self {
        MemberKeys { first, administrator: None }
    }

    /// Describes a protocol whose nodes poll their configuration for the members that an administrator wants. The key
    /// `administrator` gets a value such as `{ "every": "100ms", "sets": [["n1", "n2", "n4"]] }`, and each fault
    /// replaces the set at all nodes.
    pub const fn administered(first: &'static str, administrator: &'static str) -> Self {
        MemberKeys { first, administrator: Some(administrator) }
    }
}
