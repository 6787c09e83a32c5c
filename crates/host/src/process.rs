//! A running program: its supervisor, the lines that it prints, and how it ends.

use crate::inspection::Tap;
use crate::log::FLOOD;
use crate::log::{Lines, Log};
use splitbrain_core::node::{Nanos, SortedMap};
use splitbrain_core::programs::external::{LogKind, LogLine};
use splitbrain_core::programs::monitor::Monitor;
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::text::escape::QUOTE;
use splitbrain_kernel::files::Request;
use splitbrain_supervisor::{Channel, Crash, Exit, GuestId, Output, SharedNetwork, Snapshot, Status, Supervisor};
use std::io;
use std::rc::Rc;

/// Dropping it kills the program.
pub struct Process {
    pub supervisor: Supervisor,
    /// The time at which it must run again, even without news.
    pub due: Option<Nanos>,
    /// The lines that its node counts as its log.
    pub log: Log,
    /// The latest of its processes that a signal has killed.
    pub crash: Option<Crash>,
    /// Takes the output of an inspection's command.
    pub tap: Option<Tap>,
    /// The unfinished line of each channel.
    lines: [Lines; 3],
    lines_of_guests: SortedMap<GuestId, [Lines; 2]>,
}

/// The same in a snapshot.
pub struct SavedProcess {
    pub snapshot: Snapshot,
    due: Option<Nanos>,
    log: Log,
    crash: Option<Crash>,
    lines: [Lines; 3],
}

impl SavedProcess {
    /// See [`Supervisor::restore`].
    pub fn restore(&self, network: SharedNetwork, monitor: Rc<Monitor>) -> io::Result<Process> {
        let process = Process::new(Supervisor::restore(&self.snapshot, network, monitor)?, false);
        Ok(Process {
            due: self.due,
            log: self.log.clone(),
            crash: self.crash.clone(),
            lines: self.lines.clone(),
            ..process
        })
    }
}

/// Something that a program has done.
pub enum Event {
    Line(Channel, String),
    /// It made the system call with this description.
    Called(String),
    Disk(Request),
    /// See [`Output::Reached`].
    Reached(usize),
    GuestLine(GuestId, String),
    GuestEnded(GuestId, Exit),
    DiskError(Option<GuestId>),
    Crashed(Crash),
}

impl Process {
    pub fn new(mut supervisor: Supervisor, traces_calls: bool) -> Process {
        supervisor.describe_calls(traces_calls);
        Process {
            supervisor,
            due: Some(Nanos::ZERO),
            log: Log::default(),
            crash: None,
            tap: None,
            lines: Default::default(),
            lines_of_guests: SortedMap::new(),
        }
    }

    /// See [`Supervisor::save`], which refuses all that has had guests.
    pub fn save(&self) -> io::Result<SavedProcess> {
        let Process { supervisor, due, log, crash, tap: _, lines, lines_of_guests: _ } = self;
        Ok(SavedProcess {
            snapshot: supervisor.save()?,
            due: *due,
            log: log.clone(),
            crash: crash.clone(),
            lines: lines.clone(),
        })
    }

    pub fn must_run(&self, now: Nanos) -> bool {
        self.supervisor.has_news() || self.due.is_some_and(|due| due <= now)
    }

    /// Lets the program run until it waits.
    pub fn run(&mut self, now: Nanos) -> (Vec<Event>, Status) {
        let (mut outputs, status) = self.supervisor.run(now);
        self.tap.iter().for_each(|tap| tap.divert(&mut outputs, &status));
        self.due = match status {
            Status::Waits(due) => due,
            Status::NeedsSpace => Some(now),
            Status::Ended(_) | Status::Floods | Status::Unsupported(_) => {
                // Its last words may lack their line feed.
                outputs.extend([Channel::Out, Channel::Error].map(|channel| Output::Written(channel, b"\n".into())));
                None
            }
        };

        let mut events = Vec::new();
        for output in outputs {
            match output {
                Output::Called(call) => events.push(Event::Called(call)),
                Output::DiskError(guest) => events.push(Event::DiskError(guest)),
                Output::Crashed(crash) => events.push(Event::Crashed(self.crash.insert(crash).clone())),
                Output::Disk(request) => events.push(Event::Disk(request)),
                Output::Reached(call) => events.push(Event::Reached(call)),
                Output::GuestWrote(guest, channel, bytes) => {
                    let lines = self.lines_of_guests.entry(guest).or_default()[channel as usize].add(&bytes);
                    events.extend(lines.into_iter().map(|line| Event::GuestLine(guest, line)));
                }
                Output::GuestEnded(guest, exit) => {
                    let rest = self.lines_of_guests.remove(&guest).into_iter().flatten();
                    events.extend(rest.flat_map(|mut rest| rest.add(b"\n")).map(|line| Event::GuestLine(guest, line)));
                    events.push(Event::GuestEnded(guest, exit));
                }
                Output::Written(channel, bytes) => {
                    let lines = self.lines[channel as usize].add(&bytes);
                    events.extend(lines.into_iter().map(|line| Event::Line(channel, line)));
                }
            }
        }
        (events, status)
    }

    /// Returns the stack of its latest crash as the end of a sentence. A fact must not have it, because the lines
    /// would then be a part of the digest.
    pub fn stack(&self) -> String {
        let Some(Crash { what, frames }) = &self.crash else { return String::new() };
        frames.iter().fold(format!("{QUOTE}{what}"), |text, frame| format!("{text}{QUOTE}  {frame}"))
    }
}

/// Returns the lines of a crash in a trace.
pub fn crash_lines(Crash { what, frames }: Crash) -> impl Iterator<Item = LogLine> {
    let frames = frames.into_iter().map(|text| LogLine { kind: LogKind::Frame, text });
    [LogLine { kind: LogKind::Crash, text: what }].into_iter().chain(frames)
}

/// Says how a program has ended that should have kept running. Returns an error if it is not to blame.
pub fn ending(status: Status) -> Result<Evidence, String> {
    match status {
        Status::Ended(exit @ Exit::Code(0)) => Ok(phrase!("{}, but must stay in the foreground", exited(exit))),
        Status::Ended(exit) => Ok(exited(exit)),
        Status::Floods => Ok(evidence!(FLOOD, "floods its output with 16 MiB or 100,000 writes without waiting")),
        Status::Unsupported(why) => Err(why),
        Status::Waits(_) | Status::NeedsSpace => unreachable!("the program has ended"),
    }
}

/// Says with which code or signal a program has ended.
pub fn exited(exit: Exit) -> Evidence {
    match exit {
        Exit::Code(_) => evidence!("exit", "{exit}"),
        Exit::Signal(_) => evidence!("signal", "{exit}"),
    }
}
