//! The faults that a hunt tries at each class of places, with the most promising first.

use super::cluster::Cluster;
use Position::{After, Before, BeforeNextSync, Later};
use splitbrain_core::node::failpoints::FailpointAction::{self, Crash, CrashAll, Error, Kill, Pause, Stall};
use splitbrain_core::node::places::CallKind;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Class {
    /// Changes a name or a size.
    Metadata,
    Sync,
    Write,
    Read,
    Log,
    Send,
}

/// The pairs of a place and a fault that wait for the same turns.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Lane {
    Of(Class),
    /// These two are meant for work in the background. A large server would never get to them at the end of a class.
    Races,
    LateErrors,
}

/// A fault at a place.
#[derive(Clone, Copy, Debug)]
pub struct PlaceFault {
    pub action: FailpointAction,
    pub position: Position,
    /// The `choice` of a power failure in its first try.
    pub disk: u32,
    pub sequel: Sequel,
}

/// What must follow a fault, because its damage shows only then.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sequel {
    /// The branch draws it.
    Any,
    /// The power fails as soon as a write has succeeded despite an error, before anybody can cover its loss.
    PromptLoss,
    /// It fails much later, when the server has built on the call that has failed.
    LateLoss,
    /// A stalled thread finishes work that the others have outdated, and then the server must rely on its files.
    Restart,
}

impl PlaceFault {
    /// Returns whether it may lose nothing but the client's write that is open at its call.
    pub fn needs_open_write(self) -> bool {
        self.sequel == Sequel::PromptLoss || (self.action, self.position, self.sequel) == (Stall, Before, Sequel::Any)
    }

    pub fn lane(self, class: Class) -> Lane {
        match self.sequel {
            Sequel::Any | Sequel::PromptLoss => Lane::Of(class),
            Sequel::LateLoss => Lane::LateErrors,
            Sequel::Restart => Lane::Races,
        }
    }
}

/// When a fault occurs, relative to the call at its place.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Position {
    Before,
    After,
    /// Until then, a change and the data that relies on it can reach the disk in any order.
    BeforeNextSync,
    /// The damage that a rare call prepares often happens at a common one.
    Later,
}

pub const KEEPS_NOTHING: u32 = 0;
const KEEPS_DATA: u32 = 1;
const KEEPS_NAMES: u32 = 2;
const KEEPS_ALL_BUT_ONE: u32 = 3;

const fn fault(action: FailpointAction, position: Position) -> PlaceFault {
    PlaceFault { action, position, disk: KEEPS_NOTHING, sequel: Sequel::Any }
}

const fn loss(action: FailpointAction, position: Position, disk: u32) -> PlaceFault {
    PlaceFault { action, position, disk, sequel: Sequel::Any }
}

const PROMPT_ERROR: PlaceFault = PlaceFault { sequel: Sequel::PromptLoss, ..fault(Error, Before) };
const LATE_ERROR: PlaceFault = PlaceFault { sequel: Sequel::LateLoss, ..fault(Error, Before) };
const RACE: PlaceFault = PlaceFault { sequel: Sequel::Restart, ..fault(Stall, Before) };

/// No class has more faults.
pub const FAULTS_MAX: usize = AT_METADATA.len();

const AT_METADATA: &[PlaceFault] = &[
    fault(Kill, After),
    loss(Crash, BeforeNextSync, KEEPS_DATA),
    loss(Crash, BeforeNextSync, KEEPS_NAMES),
    fault(Error, Before),
    fault(Kill, Before),
    fault(Stall, Before),
    loss(CrashAll, BeforeNextSync, KEEPS_ALL_BUT_ONE),
    RACE,
    LATE_ERROR,
];
const AT_SYNC: &[PlaceFault] = &[
    fault(Kill, After),
    fault(Stall, Before),
    fault(Error, Before),
    loss(Crash, Before, KEEPS_ALL_BUT_ONE),
    PROMPT_ERROR,
    loss(CrashAll, Before, KEEPS_NOTHING),
    RACE,
    LATE_ERROR,
];
const AT_WRITE: &[PlaceFault] = &[
    fault(Error, Before),
    fault(Stall, Before),
    fault(Kill, After),
    fault(Crash, Later),
    PROMPT_ERROR,
    RACE,
    LATE_ERROR,
];
const AT_READ: &[PlaceFault] = &[fault(Error, Before)];
/// A line of the log or a packet announces a new state, which a pause outdates.
const AT_OUTPUT: &[PlaceFault] =
    &[fault(Crash, After), fault(Pause, After), fault(Kill, After), fault(Stall, After), fault(CrashAll, Later)];

impl Class {
    pub fn of(call: CallKind) -> Class {
        match call {
            CallKind::Create | CallKind::Rename | CallKind::Remove | CallKind::Resize => Class::Metadata,
            CallKind::Sync => Class::Sync,
            CallKind::Write => Class::Write,
            CallKind::Read => Class::Read,
            CallKind::Log => Class::Log,
            CallKind::Send => Class::Send,
            other => unreachable!("`{}` needs a class", other.word()),
        }
    }

    pub fn changes_disk(self) -> bool {
        matches!(self, Class::Metadata | Class::Sync | Class::Write)
    }

    /// Returns the faults that the cluster must survive, each with its rank among all faults of the class.
    pub fn faults(self, cluster: &Cluster) -> impl Iterator<Item = (usize, PlaceFault)> {
        let all = match self {
            Class::Metadata => AT_METADATA,
            Class::Sync => AT_SYNC,
            Class::Write => AT_WRITE,
            Class::Read => AT_READ,
            Class::Log | Class::Send => AT_OUTPUT,
        };
        let cuts_power = |fault: &PlaceFault| fault.action.is_power_failure() || fault.sequel == Sequel::PromptLoss;
        all.iter().copied().enumerate().filter(move |(_, fault)| cluster.is_durable || !cuts_power(fault))
    }
}
