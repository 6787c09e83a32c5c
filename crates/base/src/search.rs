//! Searches over many runs, on several threads: sweeps and hunts over seeds, and the search of every interleaving.

pub use splitbrain_search::{measured, outcomes};

/// A run, and its branches with other faults or other fates of messages, as in `play`.
pub mod branches {
    pub use crate::v1::search::branches;
    pub use splitbrain_search::branches::{Branches, Fork, FutureHunt, Intervention, MessageChange, Outcome};
}

/// Finds the steps after which a failure became likely.
///
/// [`splitbrain_search::cause`](mod@splitbrain_search::cause) has the details.
pub mod cause {
    pub use crate::v1::search::branch;
    pub use splitbrain_search::cause::Branching;
}

/// Crashes a node at every point of every kind of step.
///
/// [`splitbrain_search::crash_points`](mod@splitbrain_search::crash_points) has the details.
pub mod crash_points {
    pub use crate::v1::search::{crash_at_each, crash_points};
    pub use splitbrain_search::crash_points::{CrashPoint, Crashed, StepKind};
}

/// What the runs of a hunt have exercised. A check that had nothing to check, or a feature that never acted, is
/// untested however many seeds pass.
pub mod exercised {
    pub use splitbrain_scenario::exercised::{Exercised, IdleFeature};
}

/// Exhaustive search: visits every interleaving, breadth first, with the same node code as seeded runs.
///
/// [`splitbrain_explore`](mod@splitbrain_explore) has the details.
pub mod explore {
    #[doc(hidden)]
    pub use crate::v1::former_names::explore::*;
    pub use crate::v1::search::{explore_scenario, explore_scenario_with};
    pub use splitbrain_explore::{
        EVENTUALLY, Ended, Explorable, Exploration, Explored, Findings, Limits, Messages, Options, Report, Search,
        Violation, explore, explore_with,
    };
}

/// Runs one seed after another until one shows the expected violation or a failure.
pub mod first {
    pub use crate::v1::search::first;
}

/// Hunts for failures: spreads seeds over several plans of faults, each with a swarm.
///
/// [`splitbrain_search::hunt`](mod@splitbrain_search::hunt) has the details.
pub mod hunt {
    pub use crate::v1::hunt::{Candidate, Found, Hunt, Undecided, hunt};
    pub use splitbrain_search::hunt::{Method, Tally};
}

/// Makes a failing run small, so that a person can understand it.
///
/// [`splitbrain_search::shrink`](mod@splitbrain_search::shrink) has the details.
pub mod shrink {
    pub use crate::v1::shrink::{
        Failure, Load, Needed, alternatives, first_failure, freeze_faults, needed_steps, parts, shrink_settings,
        shrink_steps, shrink_steps_within, shrink_timed,
    };
    pub use splitbrain_search::shrink::{Fails, Part, Reason, Remaining};
}

/// Draws a different scenario for each seed: features of the protocol, cluster size, clients, network and disks.
pub mod swarm {
    pub use crate::v1::swarm::{Prepare, Swarm};
    pub use splitbrain_scenario::swarm::{Choices, merge};
}

/// Runs many seeds of one scenario in parallel. The result is identical for any number of workers.
pub mod sweep {
    pub use crate::v1::search::{Repeated, SweepReport, sweep};
    pub use splitbrain_search::sweep::{BugTotal, Counted, Group, Operations, Progress, REPEAT_EVERY, Repeat};
}
