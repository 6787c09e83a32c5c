//! All that the simulator knows about the nodes of a user's own design: an actor in Rust, or a script.

/// What a design says about itself. A built-in protocol has a family and constants for this.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Design {
    pub properties: Vec<Property>,
    pub assumes: Assumptions,
    /// Whether clients get and put keys, so that their history can be checked.
    pub has_store: bool,
    /// Whether it limits the states of the exhaustive search.
    pub has_constraint: bool,
}

/// A check that the user has written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Property {
    pub kind: PropertyKind,
    pub name: &'static str,
}

/// When a property must hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PropertyKind {
    Always,
    Sometimes,
    Eventually,
}

/// The faults that a design rules out. Searches do not add them, but a scenario can.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Assumptions {
    pub no_loss: bool,
    pub no_duplicates: bool,
    /// Whether messages, nodes and disks are on time, and clocks are right.
    pub timing: bool,
}

impl Design {
    /// Iterates over the names of the properties of one kind.
    pub fn names(&self, kind: PropertyKind) -> impl Iterator<Item = &'static str> {
        self.properties.iter().filter(move |property| property.kind == kind).map(|property| property.name)
    }
}
