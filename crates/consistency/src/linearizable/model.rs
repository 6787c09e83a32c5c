//! The interface between sequential objects and the search.

/// The time between the call and the return of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Span {
    /// The index of its call among all events.
    pub call: u32,
    /// The index of its return among all events. `None` if the outcome is unknown: the operation may take effect at any
    /// time after its call, or never.
    pub ret: Option<u32>,
}

/// Properties of an operation that do not depend on the current state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Traits {
    /// It never changes the state.
    pub pure: bool,
    /// It is legal in every state, and always leads to the same state.
    pub blind: bool,
    /// The class of the operation. Operations of one class have the same effect in every state.
    pub class: u32,
    /// The only state in which it is legal, if there is only one.
    pub needs: Option<u32>,
    /// The only state that it can change, if there is only one. The operation may be illegal even there.
    pub tries: Option<u32>,
    /// The only state it can lead to, if there is only one. States that no operation's `needs` can name are ignored.
    pub makes: Option<u32>,
    /// The state that it could lead to if its outcome were unknown. Set only if the operation changes nothing as
    /// recorded.
    pub could_make: Option<u32>,
    /// Whether it may lead to states that other operations need but that cannot be listed.
    pub makes_any: bool,
}

/// A sequential object with the operations of one history. States are numbers, and the initial state is 0.
pub trait Object: Clone {
    /// Returns the properties of each operation.
    fn traits(&self) -> &[Traits];
    /// Returns the state after an operation. `None` if the operation is illegal in `state` with its recorded outcome.
    /// Also `None` if its outcome is unknown and it would change nothing, because it need not have happened.
    fn step(&mut self, state: u32, operation: u32) -> Option<u32>;
    /// Returns the number of states and other nodes that it keeps in memory.
    fn size(&self) -> usize;
}
