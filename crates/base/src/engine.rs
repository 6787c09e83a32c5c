//! The simulation: nodes, network, disks, clients, faults and checks.
//!
//! [`splitbrain_engine`](mod@splitbrain_engine) has the details.

#[doc(hidden)]
pub use crate::v1::former_names::engine::*;
pub use splitbrain_engine::{clients, cluster, network, overrides, units};

/// Properties of the network, the disks and the clients in the absence of faults.
pub mod config {
    pub use crate::v1::clients::WorkloadConfig;
    pub use crate::v1::network::{NetworkConfig, Override};
    pub use splitbrain_engine::config::{Arrivals, DiskConfig, LinkChange, Order, Replay, Straggle};
}

/// Faults: declarations in a scenario, their plan for a run, and the active ones.
pub mod faults {
    pub use splitbrain_engine::faults::{crash_point, survivors};

    /// Faults as declared in a scenario, with a trigger, a target and a duration. They are plain data.
    /// `plan` draws their times and targets, before the run if possible.
    pub mod declared {
        pub use crate::v1::fault::{
            BitRot, Clock, Crash, Degrade, DiskCorrupt, DiskFull, DiskLie, DiskSlow, DiskStall, Fault, Hold, Kill,
            Partition, Pause, Slow, Timing,
        };
        pub use splitbrain_engine::faults::declared::{
            ClockChange, Count, Inside, Length, OneWay, Party, Ppm, RestartDisk, Route, Shape, Shift, Strobe, Target,
            Unsynced,
        };
    }

    /// The plan of a run: all occurrences of the declared faults.
    ///
    /// [`splitbrain_engine::faults::plan`](mod@splitbrain_engine::faults::plan) has the details.
    pub mod plan {
        pub use crate::v1::plan::{Action, Draws, NodeFault, Planned};
        pub use splitbrain_engine::faults::plan::{Ends, Links, Remains, Whom, Window, links_around};
    }
}

/// Observation of a run: checks, liveness limits, measurements, the trace and the summary.
pub mod observe {
    pub use splitbrain_engine::observe::{checks, coverage, liveness, service, story, summary};

    /// The availability of a cluster: the share of the time in which it would serve a new request soon enough.
    pub mod availability {
        pub use crate::v1::availability::Availability;
    }

    /// The trace of a run: a list of events for reports. It is kept only on request.
    pub mod trace {
        pub use crate::v1::event::{Line, TraceEvent};
        pub use crate::v1::recording::Recording;
        pub use splitbrain_engine::observe::trace::{MessageName, Sent, Viewed, kind_of, kind_of_value};
    }
}

/// The execution of a run from its first event to its result, on simulated time or by a schedule.
pub mod run {
    pub use splitbrain_engine::run::interrupt;

    /// Schedules: explicit lists of events that replace simulated time and random choices. Golden tests,
    /// counterexamples of the exhaustive search, shrunk runs and manual experiments use the same format.
    ///
    /// [`splitbrain_engine::run::schedule`](mod@splitbrain_engine::run::schedule) has the details.
    pub mod schedule {
        pub use crate::v1::schedule::{Line, ScheduleStep, lines_of_steps, of_recording, parse};
        pub use splitbrain_engine::run::schedule::timer_name;
    }

    /// Runs a schedule. Only the events in its lines occur.
    pub mod scripted {
        pub use crate::v1::run::{Script, play};
    }

    /// The inputs of a timed run.
    pub mod setup {
        pub use crate::v1::run::Setup;
    }

    /// Plays some of the steps of a schedule, to find out which of them a violation needs.
    ///
    /// [`splitbrain_engine::run::subset`](mod@splitbrain_engine::run::subset) has the details.
    pub mod subset {
        pub use crate::v1::run::{Played, Steps};
    }

    /// Timed runs: their state and their phases. `event_loop` handles their events.
    ///
    /// [`splitbrain_engine::run::timed`](mod@splitbrain_engine::run::timed) has the details.
    pub mod timed {
        pub use crate::v1::run::{Outcome, run};
    }
}
