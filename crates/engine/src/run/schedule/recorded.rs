//! Conversion of a recorded run into a schedule.

use crate::observe::trace::{Line, Recording, TraceEvent};
use crate::run::schedule;
use crate::run::schedule::{ScheduleStep, timer_name};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{ClientId, Nanos, NodeId, RequestId};

/// Returns the schedule of a recorded run.
///
/// Playing it repeats the run, with the same steps, the same digest and the same history. Results that depend on time
/// are not repeated: the schedule of a stalled run simply ends after its last line.
pub fn of_recording(recording: &Recording, nodes: u32) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    if recording.salt != 0 {
        lines.push(schedule::Line { at: None, what: ScheduleStep::<String>::Salt(recording.salt) }.to_string());
    }
    if recording.epoch > Nanos::ZERO {
        lines.push(schedule::Line { at: None, what: ScheduleStep::<String>::Epoch(recording.epoch) }.to_string());
    }
    let mut started = 0;
    let mut clock = Nanos::ZERO;
    let (answers, shift) = (Answers::of(recording), shift_of_processes(recording));
    for (index, line) in recording.lines.iter().enumerate() {
        let Some(mut what) = step_of(line.node, &line.what, &answers) else { continue };
        if let ScheduleStep::CrashPoint(node, _, kept) = &mut what {
            *kept = kept_by_the_next_crash(*node, &recording.lines[index + 1..]);
        }
        if let ScheduleStep::GiveUp(_, Some(process)) = &mut what {
            *process += shift;
        }
        // A schedule lists the node's choices before the step that makes them.
        let mut later =
            recording.lines[index + 1..].iter().take_while(|l| step_of(l.node, &l.what, &answers).is_none());
        let chosen = later.by_ref().filter_map(|l| match (&l.what, l.node) {
            (TraceEvent::Chose { answer, .. }, Some(node)) => Some(ScheduleStep::<String>::Choose(node, *answer)),
            _ => None,
        });
        lines.extend(chosen.map(|what| schedule::Line { at: None, what }.to_string()));
        if matches!(what, ScheduleStep::Restart(_)) && started < nodes {
            // A schedule begins after the start of all nodes.
            started += 1;
            continue;
        }
        let at = (line.time != clock).then_some(line.time);
        clock = line.time;
        lines.push(schedule::Line { at, what }.to_string());
    }
    lines
}

/// In a schedule, each client begins as the process with its own number. In a run, another client may have taken the
/// number of a guest. Returns how far later processes must then move.
fn shift_of_processes(recording: &Recording) -> u32 {
    let (mut clients, mut first_later) = (0, u32::MAX);
    for line in &recording.lines {
        match line.what {
            TraceEvent::Begun { request, .. } => clients = clients.max(request.client.index() as u32 + 1),
            TraceEvent::GaveUp { process, .. } => first_later = first_later.min(process),
            _ => {}
        }
    }
    clients.saturating_sub(first_later)
}

/// Returns, for each line of the schedule of a recorded run that is not a choice, the index of its event.
pub fn lines_of_steps(recording: &Recording, nodes: u32) -> Vec<usize> {
    let answers = Answers::of(recording);
    let steps =
        recording.lines.iter().enumerate().filter(|(_, line)| step_of(line.node, &line.what, &answers).is_some());
    steps.map(|(index, _)| index).skip(nodes as usize).collect()
}

/// The successful replies of the nodes. A run numbers them among all replies from one node to one client, and a
/// schedule among the successful replies of one node to one request.
struct Answers {
    /// For each node and client, the number of each reply in a schedule, or `None` for a refusal.
    sent: Lookup<(NodeId, ClientId), Vec<Option<u64>>>,
}

impl Answers {
    fn of(recording: &Recording) -> Self {
        let mut sent: Lookup<_, Vec<_>> = Lookup::new();
        let mut counts: Lookup<(NodeId, RequestId), u64> = Lookup::new();
        for line in &recording.lines {
            let (TraceEvent::Replied { request, done, .. }, Some(node)) = (&line.what, line.node) else { continue };
            let number = done.then(|| {
                let count = counts.entry((node, *request)).or_default();
                *count += 1;
                *count
            });
            sent.entry((node, request.client)).or_default().push(number);
        }
        Answers { sent }
    }

    fn number(&self, node: NodeId, request: RequestId, on_link: u64) -> u64 {
        let sent = self.sent.get(&(node, request.client)).and_then(|sent| sent.get(on_link as usize - 1));
        sent.copied().flatten().expect("an answer that arrived was sent")
    }
}

/// Returns the number of unsynced records that survive an armed crash. It is drawn and recorded at the time of the
/// crash.
fn kept_by_the_next_crash(node: NodeId, lines: &[Line]) -> u64 {
    let kept = lines.iter().filter(|line| line.node == Some(node)).find_map(|line| match line.what {
        TraceEvent::Crashed { kept, inside_step: true, .. } => Some(kept),
        TraceEvent::CrashDisarmed => Some(0),
        _ => None,
    });
    kept.unwrap_or(0)
}

/// Returns the line of a schedule that causes a recorded event. Returns `None` if the event is a consequence of another
/// one.
fn step_of(node: Option<NodeId>, what: &TraceEvent, answers: &Answers) -> Option<ScheduleStep<String>> {
    let here = || node.expect("a node takes the step");
    Some(match what {
        TraceEvent::Started => ScheduleStep::Restart(here()),
        TraceEvent::Delivered { from, name, .. } => ScheduleStep::Deliver(*from, here(), name.clone()),
        TraceEvent::Fired { timer } => ScheduleStep::Fire(here(), timer_name(timer)),
        TraceEvent::Ordered { order } => ScheduleStep::Order(here(), *order),
        TraceEvent::Requested { request, op } => ScheduleStep::Request(here(), *request, op.clone()),
        TraceEvent::Begun { request, op } => ScheduleStep::Begin(*request, op.clone()),
        TraceEvent::Answered { request, from, number, .. } => {
            ScheduleStep::Answer(*from, *request, answers.number(*from, *request, *number))
        }
        TraceEvent::Refused { request } => ScheduleStep::Fail(*request),
        TraceEvent::GaveUp { request, process } => ScheduleStep::GiveUp(*request, Some(*process)),
        TraceEvent::Synced { upto, lie } => ScheduleStep::Sync(here(), Some(*upto), *lie),
        TraceEvent::Crashed { inside_step: false, kept, .. } => ScheduleStep::Crash(here(), *kept),
        TraceEvent::RecordCorrupted { record } => ScheduleStep::Corrupt(here(), *record),
        TraceEvent::BitRot { draw } => ScheduleStep::BitRot(here(), *draw),
        TraceEvent::DiskEmptied => ScheduleStep::EmptyDisk(here()),
        TraceEvent::Configured { change } => ScheduleStep::Configure(here(), change.clone()),
        TraceEvent::ReadBack => ScheduleStep::ReadBack,
        TraceEvent::ClockPut { reads, ppm } => ScheduleStep::Clock(here(), *reads, *ppm),
        TraceEvent::CrashDisarmed => ScheduleStep::Spare(here()),
        TraceEvent::CrashArmed { crash_point } => ScheduleStep::CrashPoint(here(), *crash_point, 0),
        TraceEvent::Links { healed: false, from, to } => ScheduleStep::Cut(from.clone(), to.clone()),
        TraceEvent::Links { healed: true, from, to } => ScheduleStep::Heal(from.clone(), to.clone()),
        TraceEvent::Crashed { inside_step: true, .. }
        | TraceEvent::Wrote { .. }
        | TraceEvent::Sent { .. }
        | TraceEvent::Replied { .. }
        | TraceEvent::Fact { .. }
        | TraceEvent::Chose { .. }
        | TraceEvent::Logged { .. }
        | TraceEvent::Changed { .. }
        | TraceEvent::CorruptionFound { .. }
        | TraceEvent::Fault { .. }
        | TraceEvent::Undelivered { .. }
        | TraceEvent::Client { .. }
        | TraceEvent::Violated { .. } => return None,
    })
}
