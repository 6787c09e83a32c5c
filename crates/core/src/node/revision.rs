//! The behaviour of a protocol in earlier releases.

/// A state of the built-in protocols, in the order of time.
///
/// A schedule names every message, timer and choice, so it fits only a protocol that behaves as when it was written.
/// A change of behaviour therefore keeps the former one behind [`Context::revision`](crate::node::Context::revision).
/// A run from a seed always has the current one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Revision {
    /// The behaviour of the release b049b61.
    First,
    /// The behaviour of the release 1638fea.
    Second,
    /// The behaviour of the release 47a0bbad.
    Third,
    /// The behaviour of the release cb24a9e2.
    Fourth,
    /// The behaviour of the release 39550568.
    Fifth,
    /// The behaviour of the release 9de6826a.
    Sixth,
    /// The behaviour of this version.
    Current,
}

/// A former behaviour that a protocol keeps for stored schedules.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FormerBehaviour {
    /// The last revision that had it.
    pub revision: Revision,
    /// How it differs from the current one, as a clause for a warning.
    pub difference: &'static str,
    /// Whether it was a mistake, and can therefore be the cause of the violation in a schedule.
    pub is_mistake: bool,
}
