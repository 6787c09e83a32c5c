//! Runs a program on a disk with a page cache, and stops it wherever the power could fail.

use super::cache::{Cache, Leftover};
use super::{Ending, Exec, Heard, Streams};
use crate::disk::{FileSystem, Image};
use crate::log::{Lines, Log, plain};
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::programs::failpoints::{Armed, FailpointAction, Selector, SharedFailpoints, Side};
use splitbrain_core::programs::monitor::Monitor;
use splitbrain_core::programs::places::{CallKind, Place};
use splitbrain_supervisor::{Channel, Machine, Output, Status, Supervisor};
use std::cell::RefCell;
use std::ops::ControlFlow;
use std::rc::Rc;
use std::sync::Arc;

/// What a program finds when it starts.
#[derive(Clone, Copy)]
pub struct Start<'a> {
    pub seed: u64,
    pub time: Nanos,
    pub folder: &'a Image,
    pub file_system: FileSystem,
    pub input: Feed<'a>,
}

/// The standard input of a program.
#[derive(Clone, Copy)]
pub enum Feed<'a> {
    Bytes(&'a [u8]),
    /// Our own, from its beginning. It is read only as far as a program asks for it, because it may never end.
    Own(&'a RefCell<Streams>),
}

/// When the power fails.
#[derive(Clone)]
pub enum CutPoint {
    Before(Arc<Place>),
    /// Just before changes become durable without such a call, as through `sync`, `O_SYNC` or their age.
    BeforeWriteBack,
    AfterEnd,
}

/// A moment of a run, with all that a power failure depends on.
pub struct Cut<'a> {
    /// The cuts of a run count from 0. They begin anew if the run does, because a thread spins.
    pub number: usize,
    pub moment: CutPoint,
    pub time: Nanos,
    /// The standard output until then.
    pub printed: &'a [u8],
    /// The number of changes of files until then.
    pub changes: u64,
    cache: &'a Cache,
}

impl Cut<'_> {
    /// Returns the states in which the folder can be afterwards. The first has lost nothing, as after a kill.
    pub fn leftovers(&self, seed: u64) -> Vec<Leftover> {
        self.cache.leftovers(seed.wrapping_add(self.number as u64))
    }
}

/// Looks at each cut, and can end the run there.
pub type Observer<'a> = &'a mut dyn FnMut(&Cut) -> ControlFlow<()>;

/// A run up to its end, or up to the cut at which its observer has ended it.
pub struct Ran {
    /// `None` in the second case.
    pub ending: Option<Ending>,
    pub heard: Heard,
    pub time: Nanos,
    pub folder: Image,
    pub printed: Vec<u8>,
    /// Both of its outputs.
    pub log: Log,
    /// The last file of the host that it has tried to change.
    pub read_only_path: Option<String>,
}

struct Run<'a, 'o> {
    supervisor: Supervisor,
    machine: Arc<Machine>,
    input: Feed<'a>,
    failpoints: SharedFailpoints,
    observer: Option<&'a mut Observer<'o>>,
    cache: Cache,
    now: Nanos,
    cuts: usize,
    /// The number of changes and of printed bytes at the last cut.
    at_last_cut: (u64, usize),
    heard: Heard,
    printed: Vec<u8>,
    lines: [Lines; 2],
    log: Log,
}

impl Exec {
    /// The error says why the program cannot start.
    pub fn run_on_disk(&self, start: Start, mut observer: Option<Observer>) -> Result<Ran, String> {
        let monitor = Rc::new(Monitor::default());
        monitor.settle(|| {
            let machine = Arc::new(self.machine()?);
            machine.restore(&start.folder.0).map_err(|why| why.to_string())?;
            let mut supervisor = Exec::start(machine.clone(), start.seed, start.time, monitor.clone())?;
            match start.input {
                Feed::Bytes(bytes) => {
                    supervisor.give(bytes);
                    supervisor.end_input();
                }
                Feed::Own(streams) => _ = streams.borrow_mut().rewind(),
            }

            let failpoints = SharedFailpoints::default();
            supervisor.expose(NodeId::new(0), &failpoints);
            let mut run = Run {
                supervisor,
                machine,
                input: start.input,
                failpoints,
                observer: observer.as_mut(),
                cache: Cache::new(start.folder, start.file_system, start.time),
                now: start.time,
                cuts: 0,
                at_last_cut: (0, 0),
                heard: Heard::default(),
                printed: Vec::new(),
                lines: Default::default(),
                log: Log::default(),
            };

            run.arm();
            let ending = run.until_end(self.timeout.map(|timeout| (timeout, start.time + timeout))).continue_value();
            Ok(run.result(ending))
        })
    }
}

impl Run<'_, '_> {
    /// `limit` has the time that the program may take, and the moment at which that is over.
    fn until_end(&mut self, limit: Option<(Nanos, Nanos)>) -> ControlFlow<(), Ending> {
        let why = loop {
            self.supervisor.set_space(true);
            let (outputs, status) = self.supervisor.run(self.now);
            outputs.into_iter().for_each(|output| self.take(output));

            // The failpoint has only held the program, which now goes on as if nothing had happened.
            let strike = self.failpoints.borrow_mut().struck.pop();
            if let Some(strike) = strike {
                // What it has sent stays within the machine.
                if strike.call.place.call != CallKind::Send {
                    self.cut(CutPoint::Before(strike.call.place))?;
                }
                self.arm();
                continue;
            }

            let due = match status {
                Status::Waits(_)
                    if let Feed::Own(streams) = self.input
                        && self.supervisor.wants_input() =>
                {
                    match streams.borrow_mut().input() {
                        [] => self.supervisor.end_input(),
                        piece => self.supervisor.give(piece),
                    }
                    continue;
                }
                Status::Waits(due) => due.into_iter().chain(self.cache.end_of_next_sync()).min(),
                Status::NeedsSpace => continue,
                Status::Ended(exit) => {
                    self.cut(CutPoint::AfterEnd)?;
                    return ControlFlow::Continue(Ending::Exited(exit));
                }
                Status::Unsupported(why) => return ControlFlow::Continue(Ending::Unsupported(why)),
                Status::Floods => unreachable!("the output has no limit"),
            };
            match (due, limit) {
                (None, _) => break "waits forever".to_owned(),
                (Some(due), Some((timeout, end))) if due > end => break format!("has not ended after {timeout}"),
                (Some(due), _) => self.wait_until(due)?,
            }
        };
        ControlFlow::Continue(Ending::Stalled { why, threads: self.supervisor.describe_waits() })
    }

    /// Lets a failpoint hold the program before its next call that has a place.
    fn arm(&mut self) {
        let mut failpoints = self.failpoints.borrow_mut();
        failpoints.holding.clear();
        failpoints.armed.extend(self.observer.is_some().then(|| Armed {
            by: 0,
            nodes: vec![NodeId::new(0)],
            selector: Selector::default(),
            spared: 0,
            side: Side::Before,
            action: FailpointAction::Pause,
        }));
    }

    fn take(&mut self, output: Output) {
        match output {
            Output::Written(Channel::Report, bytes) => self.heard.add(&bytes),
            Output::Written(channel, bytes) => {
                self.printed.extend(bytes.iter().filter(|_| channel == Channel::Out));
                self.log_output(channel, &bytes);
            }
            Output::Disk(request) => self.cache.submit(request, self.now),
            Output::Crashed(crash) => self.heard.note_crash(crash),
            Output::DiskError(_) | Output::Called(_) | Output::Reached(_) => {}
            Output::GuestWrote(..) | Output::GuestEnded(..) => unreachable!("the program is alone"),
        }
    }

    fn log_output(&mut self, channel: Channel, bytes: &[u8]) {
        self.lines[channel as usize].add(bytes).into_iter().for_each(|line| self.log.note(self.now, plain(&line)));
    }

    fn wait_until(&mut self, time: Nanos) -> ControlFlow<()> {
        // Most syncs have had a cut before their call, and nothing has happened since.
        if self.cache.becomes_durable_until(time) {
            self.note_dirty_pages();
            if self.at_last_cut != (self.cache.changes, self.printed.len()) {
                self.cut(CutPoint::BeforeWriteBack)?;
            }
        }

        self.now = time.max(self.now);
        self.cache.advance(self.now).into_iter().for_each(|sync| self.supervisor.end_sync(sync, true));
        ControlFlow::Continue(())
    }

    fn note_dirty_pages(&mut self) {
        self.machine.dirty_pages(self.now).into_iter().for_each(|request| self.cache.submit(request, self.now));
    }

    fn cut(&mut self, moment: CutPoint) -> ControlFlow<()> {
        self.note_dirty_pages();
        let Run { cache, printed, now, .. } = self;
        let cut = Cut { number: self.cuts, moment, time: *now, printed, changes: cache.changes, cache };

        self.cuts += 1;
        self.at_last_cut = (cut.changes, cut.printed.len());
        self.observer.as_mut().map_or(ControlFlow::Continue(()), |observer| observer(&cut))
    }

    fn result(mut self, ending: Option<Ending>) -> Ran {
        // Its last words may lack their line feed.
        [Channel::Out, Channel::Error].into_iter().for_each(|channel| self.log_output(channel, b"\n"));

        let read_only_path = self.supervisor.read_only_path().map(str::to_owned);
        let Run { heard, now, cache, printed, log, .. } = self;
        Ran { ending, heard, time: now, folder: cache.folder(), printed, log, read_only_path }
    }
}
