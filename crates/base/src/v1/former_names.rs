//! The names of b049b61 that have changed since, each in a module with the name of its public one.

pub mod engine {
    #[deprecated = "use `engine::units`"]
    #[doc(hidden)]
    pub mod amount {
        pub use crate::engine::units::{Rate, Size};
    }

    #[deprecated = "use `engine::faults::survivors`"]
    #[doc(hidden)]
    pub mod core {
        pub use crate::engine::faults::survivors::Survivors as Core;
    }

    #[deprecated = "use `engine::cluster::disk`"]
    #[doc(hidden)]
    pub mod disk {
        pub use crate::engine::cluster::disk::Loss;
    }

    #[deprecated = "use `engine::faults::crash_point`"]
    #[doc(hidden)]
    pub mod doom {
        pub use crate::engine::faults::crash_point::CrashPoint as Doom;
    }

    #[deprecated = "use `engine::faults::declared`"]
    #[doc(hidden)]
    pub mod fault {
        pub use crate::engine::faults::declared::{
            Clock, ClockChange, Count, Crash, Degrade, DiskCorrupt, DiskFull, DiskLie, DiskSlow, DiskStall, Fault,
            Hold, Inside, Length, Partition, Pause, Ppm, Shape, Shift, Slow, Strobe, Target, Timing, Unsynced,
        };
    }

    #[deprecated = "use `engine::observe::checks`"]
    #[doc(hidden)]
    pub mod judge {
        pub use crate::engine::observe::checks::{GENERIC, Violation};
    }

    #[deprecated = "use `engine::network::latency`"]
    #[doc(hidden)]
    pub mod latency {
        pub use crate::engine::network::latency::{
            CELLS, Draw, Exponential, Latency, LogNormal, Normal, Pareto, Quantiles,
        };
    }

    #[deprecated = "use `engine::network::model`"]
    #[doc(hidden)]
    pub mod model {
        pub use crate::engine::network::model::{LinkModel, ModelChange, NetworkModel, client_model};
    }

    #[deprecated = "use `engine::cluster::panics`"]
    #[doc(hidden)]
    pub mod panics {
        pub use crate::engine::cluster::panics::quiet_panics;
    }

    #[deprecated = "use `engine::faults::plan`"]
    #[doc(hidden)]
    pub mod plan {
        pub use crate::engine::faults::plan::{Action, Draws, Links, Planned, Remains, Whom, Window};
    }

    #[deprecated = "use `engine::run::scripted`"]
    #[doc(hidden)]
    pub mod play {
        pub use crate::engine::run::scripted::{Script, play};
    }

    #[deprecated = "use `engine::observe::trace`"]
    #[doc(hidden)]
    pub mod record {
        pub use crate::engine::observe::trace::{Line, MessageName, Recording, Sent, TraceEvent as What, kind_of};
    }

    #[deprecated = "use `engine::run::schedule`"]
    #[doc(hidden)]
    pub mod schedule {
        pub use crate::engine::run::schedule::{Line, ScheduleStep as Happening, of_recording, parse, timer_name};
    }

    #[deprecated = "use `engine::observe::summary`"]
    #[doc(hidden)]
    pub mod summary {
        pub use crate::engine::observe::summary::{
            Blocked, ClientCount, DoubtTimes, Ending, FaultCount, RecordsLost, Summary,
        };
    }

    #[deprecated = "use `engine::run::timed`"]
    #[doc(hidden)]
    pub mod world {
        pub use crate::engine::run::setup::Setup;
        pub use crate::engine::run::timed::{Outcome, run};
    }
}

pub mod consistency {
    #[deprecated = "use `spec::atomic_commit::strict_serializable`"]
    #[doc(hidden)]
    pub mod committed {
        pub use crate::spec::atomic_commit::strict_serializable::{OfTransactions, strict_serializable};
    }

    #[deprecated = "use `spec::store::regular`"]
    #[doc(hidden)]
    pub mod regular {
        pub use crate::spec::store::regular::{Regularity, regular};
    }

    #[deprecated = "use `spec::store::linearizable`"]
    #[doc(hidden)]
    pub mod stores {
        pub use crate::spec::history_check::Failure as Broken;
        pub use crate::spec::store::linearizable::{OnStore, linearizable};
    }
}

pub mod experiment {
    use crate::experiment::{ChartPoint, Checkpoint, DrawnNodes};

    #[doc(hidden)]
    pub use crate::experiment::Expectation as Promise;

    #[deprecated = "use `DrawnNodes`"]
    #[doc(hidden)]
    pub type Draw = DrawnNodes;

    #[deprecated = "use `Checkpoint`"]
    #[doc(hidden)]
    pub type Kept = Checkpoint;

    #[deprecated = "use `ChartPoint`"]
    #[doc(hidden)]
    pub type Spot = ChartPoint;
}

pub mod explore {
    #[deprecated = "use `StateConstraint`"]
    #[doc(hidden)]
    pub type Horizon<N> = splitbrain_core::node::StateConstraint<N>;
}
