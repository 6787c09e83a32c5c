//! The lines of a schedule, without orders.

use super::convert::Released;
use super::recording::Recording;
use splitbrain_core::node::{Nanos, NodeId, RequestId};
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_engine::faults::crash_point::CrashPoint;
use splitbrain_engine::observe::trace::MessageName;
use splitbrain_engine::run::schedule as inner;
use std::fmt;

/// The released type has no variant for a salt, so it holds one as a change of settings. A real one is an object.
const SALT: &str = "salt ";

/// One line of a schedule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line<O> {
    /// The new simulated time, if the line contains one.
    pub at: Option<Nanos>,
    /// The step.
    pub what: ScheduleStep<O>,
}

/// The step that a line describes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ScheduleStep<O> {
    /// A timer expires. Its name has the format of [`timer_name`](inner::timer_name).
    Fire(NodeId, String),
    /// A message arrives: sender, receiver, name.
    Deliver(NodeId, NodeId, MessageName),
    /// A message is lost: sender, receiver, name.
    Drop(NodeId, NodeId, MessageName),
    /// A client's request arrives at a node.
    Request(NodeId, RequestId, O),
    /// A client begins an operation.
    Begin(RequestId, O),
    /// A client receives a reply: the node, the request, and the number among the node's successful replies to it, from
    /// 1.
    Answer(NodeId, RequestId, u64),
    /// A client ends an operation for which every attempt was refused.
    Fail(RequestId),
    /// A client gives up on an operation. The line may contain the process number under which the client continues.
    GiveUp(RequestId, Option<u32>),
    /// A sync completes: the node, the last synced record, and whether the disk reports it falsely.
    Sync(NodeId, Option<u64>, bool),
    /// A node crashes, and this number of its unsynced records survives.
    Crash(NodeId, u64),
    /// A node will crash inside a step, and this number of its unsynced records will survive.
    CrashPoint(NodeId, CrashPoint, u64),
    /// A synced record becomes corrupted.
    Corrupt(NodeId, u64),
    /// A clock changes: its new reading, and its deviation in parts per million (positive if too fast).
    Clock(NodeId, Nanos, i64),
    /// An armed crash is disarmed.
    Spare(NodeId),
    /// A node starts again.
    Restart(NodeId),
    /// Links are cut: senders, receivers.
    Cut(Vec<NodeId>, Vec<NodeId>),
    /// Links are healed: senders, receivers.
    Heal(Vec<NodeId>, Vec<NodeId>),
    /// The next random choice of a node is determined.
    Choose(NodeId, u64),
    /// Data of a running node is silently damaged. The number selects it.
    BitRot(NodeId, u64),
    /// The clients begin to read back what they have written.
    ReadBack,
    /// A node that is down gets an empty disk.
    EmptyDisk(NodeId),
    /// A node that is down gets other settings. The text is a JSON object without spaces.
    Configure(NodeId, String),
}

/// Converts the steps that have no operation. The last arms are for the others.
macro_rules! convert_step {
    ($step:expr, $from:ident => $to:ident, $($arms:tt)*) => {
        match $step {
            $from::Fire(node, timer) => $to::Fire(node.clone(), timer.clone()),
            $from::Deliver(from, to, name) => $to::Deliver(from.clone(), to.clone(), name.clone()),
            $from::Drop(from, to, name) => $to::Drop(from.clone(), to.clone(), name.clone()),
            $from::Answer(node, request, number) => $to::Answer(node.clone(), request.clone(), number.clone()),
            $from::Fail(request) => $to::Fail(request.clone()),
            $from::GiveUp(request, process) => $to::GiveUp(request.clone(), process.clone()),
            $from::Sync(node, upto, lie) => $to::Sync(node.clone(), upto.clone(), lie.clone()),
            $from::Crash(node, kept) => $to::Crash(node.clone(), kept.clone()),
            $from::CrashPoint(node, point, kept) => $to::CrashPoint(node.clone(), point.clone(), kept.clone()),
            $from::Corrupt(node, record) => $to::Corrupt(node.clone(), record.clone()),
            $from::Clock(node, reads, ppm) => $to::Clock(node.clone(), reads.clone(), ppm.clone()),
            $from::Spare(node) => $to::Spare(node.clone()),
            $from::Restart(node) => $to::Restart(node.clone()),
            $from::Cut(from, to) => $to::Cut(from.clone(), to.clone()),
            $from::Heal(from, to) => $to::Heal(from.clone(), to.clone()),
            $from::Choose(node, answer) => $to::Choose(node.clone(), answer.clone()),
            $from::BitRot(node, draw) => $to::BitRot(node.clone(), draw.clone()),
            $from::ReadBack => $to::ReadBack,
            $from::EmptyDisk(node) => $to::EmptyDisk(node.clone()),
            $from::Configure(node, change) => $to::Configure(node.clone(), change.clone()),
            $($arms)*
        }
    };
}

impl<O> Line<O> {
    pub(super) fn to_inner<'l, P>(&'l self, convert: impl Fn(&'l O) -> P) -> inner::Line<P> {
        use inner::ScheduleStep as Inner;

        if let ScheduleStep::Configure(_, change) = &self.what
            && let Some(salt) = change.strip_prefix(SALT).and_then(|salt| salt.parse().ok())
        {
            return inner::Line { at: self.at, what: Inner::Salt(salt) };
        }
        let what = convert_step!(&self.what, ScheduleStep => Inner,
            ScheduleStep::Request(node, request, op) => Inner::Request(*node, *request, convert(op)),
            ScheduleStep::Begin(request, op) => Inner::Begin(*request, convert(op)),
        );
        inner::Line { at: self.at, what }
    }
}

impl<O: fmt::Display> fmt::Display for Line<O> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.to_inner(|op| op).fmt(f)
    }
}

impl<O> ScheduleStep<O> {
    /// Returns the request of a client to which the step refers.
    pub fn request(&self) -> Option<RequestId> {
        match self {
            ScheduleStep::Request(_, request, _)
            | ScheduleStep::Begin(request, _)
            | ScheduleStep::Answer(_, request, _)
            | ScheduleStep::Fail(request)
            | ScheduleStep::GiveUp(request, _) => Some(*request),
            _ => None,
        }
    }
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

/// Parses one line of a schedule for a cluster of `nodes` nodes.
///
/// # Errors
/// Returns a sentence with the text found and the forms allowed.
pub fn parse<F: FamilySpec>(text: &str, nodes: u32) -> Result<Line<F::Op>, String> {
    use inner::ScheduleStep as Inner;

    let inner::Line { at, what } = inner::parse_with(text, nodes, F::parse_op)?;
    let what = convert_step!(&what, Inner => ScheduleStep,
        Inner::Request(node, request, op) => ScheduleStep::Request(*node, *request, op.clone()),
        Inner::Begin(request, op) => ScheduleStep::Begin(*request, op.clone()),
        Inner::Salt(salt) => ScheduleStep::Configure(NodeId::new(0), format!("{SALT}{salt}")),
        Inner::Order(..) => return Err(format!("`{text}` is an order, which only the protocol `servers` takes")),
    );
    Ok(Line { at, what })
}

/// Returns the schedule of a recorded run.
///
/// Playing it repeats the run, with the same steps, the same digest and the same history. Results that depend on time
/// are not repeated: the schedule of a stalled run simply ends after its last line.
pub fn of_recording(recording: &Recording, nodes: u32) -> Vec<String> {
    inner::of_recording(&recording.to_inner(), nodes)
}

/// Returns, for each line of the schedule of a recorded run that is not a choice, the index of its event.
pub fn lines_of_steps(recording: &Recording, nodes: u32) -> Vec<usize> {
    inner::lines_of_steps(&recording.to_inner(), nodes)
}
