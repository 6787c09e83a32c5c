//! The point inside a step at which a node crashes.

/// The point at which a node crashes. It counts effects from now on, possibly over several steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CrashPoint {
    /// After this number of records became durable.
    Writes(u32),
    /// After this number of messages were sent.
    Sends(u32),
    /// After this number of effects of any kind were carried out.
    Effects(u32),
}

impl CrashPoint {
    pub(crate) fn left(&mut self) -> &mut u32 {
        match self {
            CrashPoint::Writes(left) | CrashPoint::Sends(left) | CrashPoint::Effects(left) => left,
        }
    }

    pub(crate) fn is_reached(mut self) -> bool {
        *self.left() == 0
    }
}

impl std::fmt::Display for CrashPoint {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            CrashPoint::Writes(count) => write!(f, "write {count}"),
            CrashPoint::Sends(count) => write!(f, "send {count}"),
            CrashPoint::Effects(count) => write!(f, "effect {count}"),
        }
    }
}

splitbrain_core::node::serialised_as_text!(CrashPoint);

/// The kind of an effect, as a [`CrashPoint`] counts it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Done {
    Write,
    Send,
    Other,
}
