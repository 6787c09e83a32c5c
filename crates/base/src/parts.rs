//! Building blocks of protocols.

/// Ordered connections over a network that loses messages, for libraries that expect TCP.
pub mod connections {
    pub use splitbrain_parts::connections::{Connections, Event, Patience, Segment};
}

/// Features that several protocols offer to a hunt.
pub mod features {
    pub use splitbrain_parts::features::overtaken_requests;
}

/// The time limits of a protocol with a leader.
pub mod leader_timeouts {
    pub use splitbrain_parts::leader_timeouts::LeaderTimeouts;
}

/// A log of entries, whose beginning a snapshot can replace.
pub mod log {
    pub use splitbrain_parts::log::EntryLog;
}

/// The key-value store that a replicated log applies its entries to.
pub mod machine {
    pub use splitbrain_parts::machine::{Answer, Machine};
}

/// Changes of the members of a replicated log.
pub mod membership {
    pub use splitbrain_parts::membership::{Membership, Wrong, check_members, first_members, needed_voters, one_step};
}

/// Majorities, and the votes for them.
pub mod quorum {
    pub use splitbrain_parts::quorum::{Tally, majority, reached_by_majority};
}

/// Reads that wait until a leader has confirmed its role.
pub mod reads {
    pub use splitbrain_parts::reads::PendingReads;
}

/// Sessions, which apply a repeated request only once.
pub mod session {
    pub use splitbrain_parts::session::{Sessions, Standing};
}

/// Checks of a configuration.
pub mod settings {
    pub use splitbrain_parts::settings::{check_nodes, check_times};
}

/// The state of the store after a prefix of the log.
pub mod snapshot {
    pub use splitbrain_parts::snapshot::Snapshot;
}

/// Settings for the rare paths that a node takes at random.
pub mod sometimes {
    pub use splitbrain_parts::sometimes::Sometimes;
}
