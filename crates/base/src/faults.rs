//! Faults as types. Each kind has a struct with its own keys, and a [`Fault`] adds the target and the timing.
//!
//! ```
//! # use splitbrain_base as splitbrain;
//! use splitbrain::faults::{Crash, Fault, Heal, Partition, RestartDisk, Shape, Target};
//! use splitbrain::prelude::{Nanos, Scenario};
//!
//! let second = Nanos::from_secs(1);
//! let scenario = Scenario::builder("raft", 5)
//!     .fault(Crash::new().disk(RestartDisk::Empty).on(Target::Leader).at(second).lasting(second))
//!     .fault(Fault::from(Partition::new(Shape::Split)).at(second * 3))
//!     .fault(Heal::new().on(Target::All).at(second * 4))
//!     .build()?;
//!
//! assert_eq!(scenario.file.faults[2].headline(), "heal all");
//! # Ok::<(), splitbrain::scenario::ScenarioError>(())
//! ```

pub use splitbrain_core::node::order::{Harm, StopSignal};
pub use splitbrain_core::programs::failpoints::{FailpointAction, Side};
pub use splitbrain_core::programs::places::{CallKind, PlaceId};
pub use splitbrain_engine::config::LinkChange;
pub use splitbrain_engine::faults::crash_point::CrashPoint;
pub use splitbrain_engine::faults::declared::{
    ClockChange, Fault, Inside, Kind, Length, Party, Ppm, RestartDisk, Route, Shape, Shift, Strobe, Target, Timing,
    Unsynced,
};
// One struct for each kind.
pub use splitbrain_engine::faults::declared::kinds::*;
