//! The faults that a hunt tries at each class of places, with the most promising first.

use super::cluster::Cluster;
use Position::{After, Before, BeforeNextSync, Later};
use splitbrain_core::node::Stream;
use splitbrain_core::programs::failpoints::FailpointAction::{self, Crash, CrashAll, Error, Kill, Pause, Stall};
use splitbrain_core::programs::failpoints::Side;
use splitbrain_core::programs::places::CallKind;
use std::ops::Range;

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

/// A fault at a place.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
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
    /// A stalled thread just goes on. After an error, the server soon restarts.
    Usual,
    /// The power fails as soon as a write has succeeded despite the fault, before anybody can cover its loss.
    PromptLoss,
    /// It fails much later, when the server has built on the call that has failed.
    LateLoss,
    /// A stalled thread finishes work that the others have outdated, and then the server must rely on its files.
    Restart,
}

impl PlaceFault {
    /// Returns whether healthy peers would hide its damage, so that only a disturbance with lagging nodes can try it.
    pub fn needs_lag(self, call: CallKind, cluster: &Cluster) -> bool {
        let damages_one = self.action == Error && (call == CallKind::Read || self.sequel != Sequel::Usual);
        cluster.can_lag() && (damages_one || self.sequel == Sequel::Restart)
    }

    /// Returns whether lagging nodes can make its damage matter.
    pub fn suits_lag(self) -> bool {
        matches!(self.action, Kill | Crash | Error) || self.sequel == Sequel::Restart
    }

    pub fn side(self) -> Side {
        if self.position == After { Side::After } else { Side::Before }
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
    /// Clients rely on it once a write is acknowledged, and further writes may cover its loss.
    AfterNextWrite,
}

/// Random values for the `choice` of a power failure. They cover all kinds of loss equally, and are short to type.
const RANDOM_DISKS: Range<u32> = 16..1000;

pub fn random_disk(draws: &mut Stream) -> u32 {
    RANDOM_DISKS.start + draws.below(RANDOM_DISKS.len() as u64) as u32
}

pub const KEEPS_NOTHING: u32 = 0;
const KEEPS_DATA: u32 = 1;
pub const KEEPS_NAMES: u32 = 2;
const KEEPS_ALL_BUT_ONE: u32 = 3;

pub const fn fault(action: FailpointAction, position: Position) -> PlaceFault {
    PlaceFault { action, position, disk: KEEPS_NOTHING, sequel: Sequel::Usual }
}

pub const fn loss(action: FailpointAction, position: Position, disk: u32) -> PlaceFault {
    PlaceFault { action, position, disk, sequel: Sequel::Usual }
}

const PROMPT_ERROR: PlaceFault = PlaceFault { sequel: Sequel::PromptLoss, ..fault(Error, Before) };
const LATE_ERROR: PlaceFault = PlaceFault { sequel: Sequel::LateLoss, ..fault(Error, Before) };
const PROMPT_STALL: PlaceFault = PlaceFault { sequel: Sequel::PromptLoss, ..fault(Stall, Before) };
const RACE: PlaceFault = PlaceFault { sequel: Sequel::Restart, ..fault(Stall, Before) };

/// No class has more faults.
pub const FAULTS_MAX: usize = AT_METADATA.len();

const AT_METADATA: &[PlaceFault] = &[
    fault(Kill, After),
    loss(Crash, BeforeNextSync, KEEPS_DATA),
    loss(Crash, BeforeNextSync, KEEPS_NAMES),
    fault(Error, Before),
    fault(Kill, Before),
    PROMPT_STALL,
    loss(CrashAll, BeforeNextSync, KEEPS_ALL_BUT_ONE),
    RACE,
    LATE_ERROR,
];
const AT_SYNC: &[PlaceFault] = &[
    fault(Kill, After),
    PROMPT_STALL,
    fault(Error, Before),
    loss(Crash, Before, KEEPS_ALL_BUT_ONE),
    PROMPT_ERROR,
    loss(CrashAll, Before, KEEPS_NOTHING),
    RACE,
    LATE_ERROR,
];
const AT_WRITE: &[PlaceFault] =
    &[fault(Error, Before), PROMPT_STALL, fault(Kill, After), fault(Crash, Later), PROMPT_ERROR, RACE, LATE_ERROR];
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

    /// Servers have hundreds of places that log, and few that rename. So the faults of some classes wait for this many
    /// faults of the others.
    pub fn handicap(self) -> u32 {
        match self {
            Class::Metadata | Class::Sync => 0,
            Class::Write => 1,
            Class::Read => 3,
            Class::Send | Class::Log => 5,
        }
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
        let cuts_power = |fault: &PlaceFault| fault.action.is_power_failure() || *fault == PROMPT_ERROR;
        all.iter().copied().enumerate().filter(move |(_, fault)| cluster.is_durable || !cuts_power(fault))
    }
}
