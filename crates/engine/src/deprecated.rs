//! Former names, for code that was written against an earlier release.

use crate::faults::crash_point::CrashPoint;
use crate::faults::declared::Target;
use crate::faults::plan::Whom;
use crate::observe::trace::TraceEvent;
use crate::run::schedule::ScheduleStep;
use splitbrain_core::node::NodeId;

#[deprecated = "use `engine::units`"]
#[doc(hidden)]
pub mod amount {
    pub use crate::units::{Rate, Size};
}

#[deprecated = "use `engine::faults::survivors`"]
#[doc(hidden)]
pub mod core {
    pub use crate::faults::survivors::Survivors as Core;
}

#[deprecated = "use `engine::cluster::disk`"]
#[doc(hidden)]
pub mod disk {
    pub use crate::cluster::disk::Loss;
}

#[deprecated = "use `engine::faults::crash_point`"]
#[doc(hidden)]
pub mod doom {
    pub use crate::faults::crash_point::CrashPoint as Doom;
}

#[deprecated = "use `engine::faults::declared`"]
#[doc(hidden)]
pub mod fault {
    pub use crate::faults::declared::{
        Clock, ClockChange, Count, Crash, Degrade, DiskCorrupt, DiskFull, DiskLie, DiskSlow, DiskStall, Fault, Hold,
        Inside, Length, Partition, Pause, Ppm, Shape, Shift, Slow, Strobe, Target, Timing, Unsynced,
    };
}

#[deprecated = "use `engine::observe::checks`"]
#[doc(hidden)]
pub mod judge {
    pub use crate::observe::checks::{GENERIC, Violation};
}

#[deprecated = "use `engine::network::latency`"]
#[doc(hidden)]
pub mod latency {
    pub use crate::network::latency::{CELLS, Draw, Exponential, Latency, LogNormal, Normal, Pareto, Quantiles};
}

#[deprecated = "use `engine::network::model`"]
#[doc(hidden)]
pub mod model {
    pub use crate::network::model::{LinkModel, ModelChange, NetworkModel, client_model};
}

#[deprecated = "use `engine::cluster::panics`"]
#[doc(hidden)]
pub mod panics {
    pub use crate::cluster::panics::quiet_panics;
}

#[deprecated = "use `engine::faults::plan`"]
#[doc(hidden)]
pub mod plan {
    pub use crate::faults::plan::{Action, Draws, Links, Planned, Remains, Whom, Window};
}

#[deprecated = "use `engine::run::scripted`"]
#[doc(hidden)]
pub mod play {
    pub use crate::run::scripted::{Script, play};
}

#[deprecated = "use `engine::observe::trace`"]
#[doc(hidden)]
pub mod record {
    pub use crate::observe::trace::{Line, MessageName, Recording, Sent, TraceEvent as What, kind_of};
}

#[deprecated = "use `engine::run::schedule`"]
#[doc(hidden)]
pub mod schedule {
    pub use crate::run::schedule::{Line, ScheduleStep as Happening, of_recording, parse, timer_name};
}

#[deprecated = "use `engine::observe::summary`"]
#[doc(hidden)]
pub mod summary {
    pub use crate::observe::summary::{Blocked, ClientCount, DoubtTimes, Ending, FaultCount, RecordsLost, Summary};
}

#[deprecated = "use `engine::run::timed`"]
#[doc(hidden)]
pub mod world {
    pub use crate::run::setup::Setup;
    pub use crate::run::timed::{Outcome, run};
}

impl Target {
    #[deprecated = "use `Emitter`"]
    #[doc(hidden)]
    #[expect(non_upper_case_globals, reason = "replaces a variant")]
    pub const Teller: Self = Self::Emitter;
}

impl Whom {
    #[deprecated = "use `Emitter`"]
    #[doc(hidden)]
    #[expect(non_upper_case_globals, reason = "replaces a variant")]
    pub const Teller: Self = Self::Emitter;
}

impl TraceEvent {
    #[deprecated = "use `CrashDisarmed`"]
    #[doc(hidden)]
    #[expect(non_upper_case_globals, reason = "replaces a variant")]
    pub const Spared: Self = Self::CrashDisarmed;
}

#[expect(non_snake_case, reason = "the functions replace variants")]
impl<O> ScheduleStep<O> {
    #[deprecated = "use `Corrupt`"]
    #[doc(hidden)]
    pub fn Rot(node: NodeId, record: u64) -> Self {
        Self::Corrupt(node, record)
    }

    #[deprecated = "use `CrashPoint`"]
    #[doc(hidden)]
    pub fn Doom(node: NodeId, point: CrashPoint, kept: u64) -> Self {
        Self::CrashPoint(node, point, kept)
    }
}
