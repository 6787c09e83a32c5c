//! The settings that a protocol prefers where a scenario says nothing: for its clients, and for its measures.

/// The workload of a protocol's textbook. Tests use the demanding workload instead, which mixes all operations.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PlainWorkload {
    /// What the clients do, as a clause for reports.
    pub about: &'static str,
    /// The weights of the operations.
    pub mix: &'static [(&'static str, u32)],
    /// The number of keys that gives the operations their meaning. A scenario with other keys has its own workload.
    pub keys: Option<u32>,
    /// The number of clients, if each performs only one operation.
    pub single_clients: Option<u32>,
}

/// What a chart must add to a scenario so that it can take some measures of the family.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MeasureNeeds {
    /// The names of the measures.
    pub measures: &'static [&'static str],
    /// Paths of the scenario with their values as JSON. Those that the scenario sets keep their values.
    pub settings: &'static [(&'static str, &'static str)],
    /// Whether one more node must join, unless the scenario changes the members itself.
    pub needs_change: bool,
    /// The keys of `config` that let the members change without a request.
    pub changed_by: &'static [&'static str],
}
