//! A node that runs small programs. The number in a request selects a program, and each of its lines causes one effect.
//! So a test can choose the effects and check when each of them happens.

use super::commit::{Commit, CommitFact};
use crate::engine::{Outcome as Played, parse, play};
use splitbrain::node::{Context, Nanos, Node, NodeId, NotDurable, Outcome, Record, RequestId, Requires, Stable};
use splitbrain_engine::observe::summary::Ending;
use splitbrain_engine::observe::trace::TraceEvent;
use splitbrain_engine::run::scripted::Script;

/// A line of a program. Messages go to the next node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Do {
    /// Writes a note. Later effects wait until it is durable.
    Write(u64),
    /// Writes a note without delaying later effects.
    WriteLazy(u64),
    /// Sends a message that makes no statement about the disk.
    Call,
    /// Sends a message that is true only if this is the last note on disk.
    Last(u64),
    /// Emits the fact that the decision is to commit.
    Decide,
    /// Sends a message that requires this fact.
    Announce,
    /// Sends a message that requires the opposite decision, which the note [`ABORT`] produces.
    AnnounceAbort,
    /// Increments a counter in memory.
    Count,
    /// Answers with the counter.
    AnswerCount,
    /// Answers with the last note that the node has written, durable or not.
    AnswerNote,
    /// Sets the timer `Next`, which runs the first program.
    SetTimer,
    /// Cancels the timer.
    CancelTimer,
    /// Sends a message that makes its receiver panic.
    Poison,
    /// Panics.
    Panic,
}

/// The note that produces a fact: the decision to abort.
pub const ABORT: u64 = 100;

/// The note that makes [`Node::facts_of`] panic.
pub const CURSED_FACT: u64 = 666;
/// The note that makes [`Node::check_durable`] panic.
pub const CURSED_CLAIM: u64 = 667;

/// All notes in order.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Notes(pub Vec<u64>);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Noted(u64);

impl Stable for Notes {
    type Record = Noted;
    fn apply(&mut self, Noted(note): Noted) {
        self.0.push(note);
    }
}

impl Notes {
    fn last(&self) -> u64 {
        self.0.last().copied().unwrap_or(0)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    Call,
    Last(u64),
    Announcement(CommitFact),
    Poison,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    Next,
}

/// The memory of the node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Puppet {
    count: u64,
}

impl Node for Puppet {
    type Family = Commit;
    /// The programs, numbered from 1 by requests.
    type Config = Vec<Vec<Do>>;
    type Stable = Notes;
    type Message = Message;
    type Timer = Timer;
    type View = String;

    fn start(_: &mut Context<Self>) -> Self {
        Puppet { count: 0 }
    }
    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Call | Message::Last(_) | Message::Announcement(_) => {}
            Message::Poison => panic!("{} was poisoned by {from}", cx.id()),
        }
    }
    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        match timer {
            Timer::Next => self.perform(0, None, cx),
        }
    }
    fn on_request(&mut self, request: RequestId, program: u64, cx: &mut Context<Self>) {
        self.perform(program as usize - 1, Some(request), cx);
    }
    fn view(&self, notes: &Notes) -> String {
        format!("count {}, note {}", self.count, notes.last())
    }
    fn facts_of(Noted(note): &Record<Self>, tell: &mut impl FnMut(CommitFact)) {
        assert_ne!(*note, CURSED_FACT, "the record is not a fact that anybody knows");
        if *note == ABORT {
            tell(CommitFact::Decided { commit: false });
        }
    }
    fn check_durable(
        message: &Message,
        _: NodeId,
        _: NodeId,
        durable: &Notes,
    ) -> Result<Requires<CommitFact>, NotDurable> {
        match message {
            Message::Last(note) => {
                assert_ne!(*note, CURSED_CLAIM, "the message is none that anybody knows");
                if durable.last() == *note { Ok(Requires::Nothing) } else { Err("its last note on disk is another") }
            }
            Message::Announcement(fact) => Ok(Requires::FactOfAnyNode(*fact)),
            Message::Call | Message::Poison => Ok(Requires::Nothing),
        }
    }
}

impl Puppet {
    fn perform(&mut self, program: usize, request: Option<RequestId>, cx: &mut Context<Self>) {
        let next = NodeId::new((cx.id().index() as u32 + 1) % cx.nodes());
        let asked = || request.expect("only a request is answered");
        for line in &cx.config()[program] {
            match line {
                Do::Write(note) => cx.write(Noted(*note)),
                Do::WriteLazy(note) => cx.write_lazy(Noted(*note)),
                Do::Call => cx.send(next, Message::Call),
                Do::Last(note) => cx.send(next, Message::Last(*note)),
                Do::Decide => cx.fact(CommitFact::Decided { commit: true }),
                Do::Announce => cx.send(next, Message::Announcement(CommitFact::Decided { commit: true })),
                Do::AnnounceAbort => cx.send(next, Message::Announcement(CommitFact::Decided { commit: false })),
                Do::Count => self.count += 1,
                Do::AnswerCount => cx.reply(asked(), Outcome::Done(self.count)),
                Do::AnswerNote => cx.reply(asked(), Outcome::Done(cx.stable().last())),
                Do::SetTimer => cx.set_timer(Timer::Next, Nanos::from_millis(1)),
                Do::CancelTimer => cx.cancel_timer(Timer::Next),
                Do::Poison => cx.send(next, Message::Poison),
                Do::Panic => panic!("{} was told to panic", cx.id()),
            }
        }
    }
}

/// When records become durable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Disk {
    /// Immediately.
    Immediate,
    /// With a `sync` line.
    Synced,
}

/// Plays a schedule on two nodes with these programs. Their answers need not increase.
pub fn perform(disk: Disk, programs: &[&[Do]], schedule: &[&str], except: &[&str]) -> Played<Puppet> {
    let script = Script {
        nodes: 2,
        immediate: disk == Disk::Immediate,
        lines: schedule.iter().map(|line| parse::<Commit>(line, 2).expect(line)).collect(),
        except: except.iter().chain(&["growing-answers"]).map(|name| (*name).to_owned()).collect(),
        watched: Vec::new(),
        record: true,
    };
    play(&script, programs.iter().map(|program| program.to_vec()).collect())
}

/// Returns the events at the first node, and the ending of the run if it is unusual.
pub fn seen(played: &Played<Puppet>) -> Vec<String> {
    let lines = &played.recording.as_ref().expect("a record was asked for").lines;
    let here = lines.iter().filter(|line| line.node == Some(NodeId::new(0)));
    let mut seen: Vec<String> = here.filter_map(|line| shown(&line.what)).collect();
    match &played.summary.ending {
        Ending::Completed | Ending::Violated(_) => {}
        Ending::Stalled(why) => seen.push(format!("stalled: {why:?}")),
        Ending::Undecided(why) => seen.push(format!("undecided: {why}")),
        Ending::Unplayable(why) => seen.push(format!("unplayable: {why}")),
    }
    seen
}

fn shown(what: &TraceEvent) -> Option<String> {
    Some(match what {
        TraceEvent::Fired { timer } => format!("fired {timer}"),
        TraceEvent::Requested { op, .. } => format!("asked for {op}"),
        TraceEvent::Synced { upto, .. } => format!("synced {upto}"),
        TraceEvent::Crashed { loss, .. } => format!("crashed, lost {}", loss.unsynced),
        TraceEvent::Wrote { record, barrier: true } => format!("wrote {record}"),
        TraceEvent::Wrote { record, barrier: false } => format!("wrote {record} lazily"),
        TraceEvent::Sent { text, .. } => format!("sent {text}"),
        TraceEvent::Replied { outcome, .. } => format!("answered {outcome}"),
        TraceEvent::Fact { fact, .. } => format!("fact {fact}"),
        TraceEvent::Violated { invariant, evidence } => format!("{invariant}: {evidence}"),
        TraceEvent::BitRot { .. } | TraceEvent::Ordered { .. } | TraceEvent::ReadBack => return None,
        TraceEvent::DiskEmptied => "disk emptied".to_owned(),
        TraceEvent::Configured { change } => format!("configured {change}"),
        TraceEvent::RecordCorrupted { record } => format!("record {record} rotted"),
        TraceEvent::CorruptionFound { record, recovered } => {
            format!("found record {record} rotten, recovered: {recovered}")
        }
        TraceEvent::Started
        | TraceEvent::ClockPut { .. }
        | TraceEvent::Fault { .. }
        | TraceEvent::Delivered { .. }
        | TraceEvent::CrashDisarmed
        | TraceEvent::CrashArmed { .. }
        | TraceEvent::Links { .. }
        | TraceEvent::Chose { .. }
        | TraceEvent::Logged { .. }
        | TraceEvent::Changed { .. }
        | TraceEvent::Undelivered { .. }
        | TraceEvent::Client { .. }
        | TraceEvent::Begun { .. }
        | TraceEvent::Answered { .. }
        | TraceEvent::Refused { .. }
        | TraceEvent::GaveUp { .. } => return None,
    })
}
