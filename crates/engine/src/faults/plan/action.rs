//! What an occurrence of each kind of fault does, and the draws that decide its details.

use super::draw::{Occurrence, part};
use super::{Links, Remains, Window};
use crate::faults::crash_point::CrashPoint;
use crate::faults::declared::{ClockChange, Crash, Damage, Failpoint, Heal, Kind, Unsynced, Walk};
use splitbrain_core::compact::interned::intern;
use splitbrain_core::node::order::Order;
use splitbrain_core::node::{Nanos, NodeId, Span, Stream};
use splitbrain_core::spec::story::{by_number, some_of};

/// The effect of an occurrence on its nodes or links.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// Crashes the nodes.
    Crash {
        /// The point inside a step, or `None` for a crash between two steps.
        inside: Option<CrashPoint>,
        /// The point after the restart at which the node crashes again.
        again: Option<CrashPoint>,
        /// The unsynced records that survive.
        remains: Remains,
    },
    /// Affects their processes, disks or clocks, until the occurrence ends.
    Node(NodeFault),
    /// Corrupts a record on each disk. The random word selects it.
    Corrupt(u64),
    /// Silently damages data of running nodes. The random number selects it.
    Rot(u64),
    /// Cuts links.
    Cut(Links),
    /// Holds back the messages on links.
    Hold(Links),
    /// Changes the properties of links. `None` means all links.
    Degrade(Option<Links>),
    /// Gives an order to the machines of servers.
    Order {
        /// What they must do.
        order: Order,
        /// Whether the servers are out of the cluster until the occurrence ends.
        lasts: bool,
    },
    /// Arms a failpoint. That of a power failure has its `choice`.
    Arm(Box<Failpoint>),
    /// Starts nodes that are down, or else reboots them.
    Restart {
        /// Whether running nodes are left alone.
        only_down: bool,
    },
    /// Lets paused nodes run.
    Resume,
    /// Heals the links between the nodes and their peers.
    Heal(Heal),
    /// Sends the request of an additional client.
    Request,
    /// Replaces the planted bugs of the nodes.
    Plant(Vec<String>),
    /// Sets the clocks of the nodes ahead to their next timers.
    Timeout,
    /// Makes the nodes the members that the administrator wants.
    Members,
    /// Adds the nodes to the members.
    Join,
    /// Removes the nodes from the members.
    Leave,
    /// Asks the leader to hand its role over to the node.
    Transfer,
    /// Begins a walk.
    Walk(Walk),
}

impl Action {
    pub(super) fn draw(kind: &Kind, occurrence: &mut Occurrence) -> Action {
        let mut target = occurrence.stream.part(part::TARGET);
        let mut amount = occurrence.stream.part(part::AMOUNT);

        match kind {
            Kind::Crash(crash) => draw_crash(crash, &occurrence.stream),
            Kind::Pause(_) => Action::Node(NodeFault::Paused),
            Kind::Slow(slow) => Action::Node(NodeFault::Slow(slow.takes)),
            Kind::Kill(_) => Action::Node(NodeFault::Killed),
            Kind::Clock(clock) => Action::Node(draw_clock(&clock.change, &mut amount)),

            Kind::Partition(partition) => Action::Cut(occurrence.links(&partition.shape, &mut target)),
            Kind::Hold(hold) => Action::Hold(occurrence.links(&hold.shape, &mut target)),
            Kind::Degrade(degrade) => {
                Action::Degrade(degrade.shape.as_ref().map(|shape| occurrence.links(shape, &mut target)))
            }

            Kind::DiskStall(_) => Action::Node(NodeFault::Stalled),
            Kind::DiskSlow(slow) => Action::Node(NodeFault::SlowSync(slow.sync)),
            Kind::DiskFull(_) => Action::Node(NodeFault::Full),
            Kind::DiskLie(_) => Action::Node(NodeFault::Lies),
            Kind::DiskCorrupt(_) => Action::Corrupt(amount.next_word()),
            Kind::BitRot(_) => Action::Rot(half_word(&mut amount).into()),

            Kind::Stop(stop) => Action::Order { order: Order::Stop(stop.signal), lasts: true },
            Kind::Action(action) => {
                // Only an action with `rejoin` has a duration. The others end on their own.
                let lasts = occurrence.length != Window::UntilSettling;
                Action::Order { order: Order::Act(intern(&action.run)), lasts }
            }
            Kind::Damage(Damage { files, how, choice }) => {
                let draw = choice.unwrap_or(half_word(&mut amount));
                Action::Order { order: Order::Damage { files: intern(files), how: *how, draw }, lasts: false }
            }
            Kind::Failpoint(failpoint) => {
                let mut failpoint = Box::new(failpoint.clone());
                if failpoint.does.is_power_failure() {
                    failpoint.choice.get_or_insert(half_word(&mut amount));
                }
                Action::Arm(failpoint)
            }

            Kind::Restart(restart) => Action::Restart { only_down: restart.only_down },
            Kind::Resume(_) => Action::Resume,
            Kind::Heal(heal) => Action::Heal(heal.clone()),
            Kind::Request(_) => Action::Request,
            Kind::Plant(plant) => Action::Plant(plant.bugs.clone()),
            Kind::Timeout(_) => Action::Timeout,
            Kind::Members(_) => Action::Members,
            Kind::Join(_) => Action::Join,
            Kind::Leave(_) => Action::Leave,
            Kind::Transfer(_) => Action::Transfer,
            Kind::Walk(walk) => Action::Walk(walk.clone()),
        }
    }

    /// Returns the links that the action affects, unless these are all or none.
    pub(crate) fn links_mut(&mut self) -> Option<&mut Links> {
        match self {
            Action::Cut(links) | Action::Hold(links) | Action::Degrade(Some(links)) => Some(links),
            _ => None,
        }
    }
}

pub(super) fn half_word(stream: &mut Stream) -> u32 {
    (stream.next_word() >> u32::BITS) as u32
}

fn draw_crash(crash: &Crash, stream: &Stream) -> Action {
    let inside = crash.inside.map(|inside| inside.draw(&mut stream.part(part::INSIDE)));
    let again = crash.again.map(|again| again.draw(&mut stream.part(part::AGAIN)));

    // Both numbers are always drawn, so that `any` leaves the same records as the fate that it selects.
    let mut stream = stream.part(part::REMAINS);
    let fate = stream.below(3);
    let word = stream.next_word();
    let remains = match (crash.unsynced, fate) {
        (Unsynced::Lost, _) | (Unsynced::Any, 0) => Remains::Nothing,
        (Unsynced::Partly, _) | (Unsynced::Any, 1) => Remains::First(word),
        (Unsynced::Torn, _) | (Unsynced::Any, _) => Remains::Torn(word),
    };
    Action::Crash { inside, again, remains }
}

fn draw_clock(change: &ClockChange, amount: &mut Stream) -> NodeFault {
    match change {
        ClockChange::Offset(shift) => NodeFault::Offset(shift.draw(amount)),
        ClockChange::Jump(shift) => NodeFault::Jumped(shift.draw(amount)),
        ClockChange::Drift(ppm) => NodeFault::Drifts(ppm.draw(amount)),
        ClockChange::Strobe(strobe) => NodeFault::Strobes { by: strobe.by.draw(amount), off: true },
        ClockChange::Freeze => NodeFault::Frozen,
    }
}

/// A fault of a node that is up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum NodeFault {
    /// The node does not run.
    Paused,
    /// Each step of the node takes this long.
    Slow(Span),
    /// The disk completes no sync.
    Stalled,
    /// The disk has no room for new records.
    Full,
    /// Each sync of the disk takes this long.
    SlowSync(Span),
    /// The disk reports syncs as complete without performing them.
    Lies,
    /// The clock is off by this number of nanoseconds. The end of the fault reverts it.
    Offset(i64),
    /// The clock was moved once, by this number of nanoseconds. The end of the fault does not revert it.
    Jumped(i64),
    /// The clock jumps back and forth.
    Strobes {
        /// The distance in nanoseconds.
        by: i64,
        /// Whether the clock is currently off.
        off: bool,
    },
    /// The clock runs too fast by this number of parts per million.
    Drifts(i64),
    /// The clock stands still.
    Frozen,
    /// The processes of the node are dead, and its machine runs.
    Killed,
}

impl NodeFault {
    pub(crate) fn is_of_clock(self) -> bool {
        matches!(self, Self::Offset(_) | Self::Jumped(_) | Self::Strobes { .. } | Self::Drifts(_) | Self::Frozen)
    }

    /// Says what is wrong with the node, for the report of a stalled run.
    pub(crate) fn symptom(self) -> &'static str {
        match self {
            NodeFault::Paused => "it is paused",
            NodeFault::Killed => "its processes are killed",
            NodeFault::Slow(_) => "its steps are slow",
            NodeFault::Stalled => "its disk stalls",
            NodeFault::Full => "its disk is full",
            NodeFault::SlowSync(_) => "its disk is slow",
            NodeFault::Lies => "its disk lies",
            NodeFault::Offset(_)
            | NodeFault::Jumped(_)
            | NodeFault::Strobes { .. }
            | NodeFault::Drifts(_)
            | NodeFault::Frozen => "its clock is wrong",
        }
    }

    /// Describes the fault at these nodes, for the story.
    pub(crate) fn describe(self, nodes: &[NodeId]) -> String {
        let (names, is) = (some_of(nodes), by_number(nodes.len(), "is", "are"));
        let each = by_number(nodes.len(), "", "each of ");
        let shift =
            |by: i64| format!("{} {}", Nanos(by.unsigned_abs()).rounded(), if by < 0 { "back" } else { "ahead" });
        match self {
            NodeFault::Paused => format!("{names} {is} paused"),
            NodeFault::Killed => format!("the server on {each}{names} is killed, and is down"),
            NodeFault::Slow(takes) => format!("a step of {names} takes up to {}", takes.max.rounded()),
            NodeFault::SlowSync(takes) => format!("a sync of {names} takes up to {}", takes.max.rounded()),
            NodeFault::Stalled => format!("the disk of {each}{names} stalls"),
            NodeFault::Full => format!("the disk of {each}{names} is full"),
            NodeFault::Lies => format!("the disk of {each}{names} only pretends to sync"),
            NodeFault::Offset(by) | NodeFault::Jumped(by) => format!("the clock of {each}{names} is set {}", shift(by)),
            NodeFault::Strobes { .. } => format!("the clock of {each}{names} jumps back and forth"),
            NodeFault::Drifts(ppm) => format!("the clock of {each}{names} drifts by {ppm}ppm"),
            NodeFault::Frozen => format!("the clock of {each}{names} stands still"),
        }
    }
}
