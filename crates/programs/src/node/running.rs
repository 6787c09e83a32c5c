//! Drives a process: passes it its input, and turns its waits into timers and syncs.

use super::disk::Record;
use super::host::Hosting;
use super::launch::{Boot, launch};
use super::message::Timer;
use super::names::Names;
use super::services::Call;
use crate::family::{Fact, short};
use crate::process::{Output, Process, Wait, Wake};
use serde_json::{Value, json};
use splitbrain_core::node::{Context, Nanos, NodeId, Stream};
use splitbrain_core::programs::external::LogKind;
use splitbrain_core::spec::evidence::evidence;
use splitbrain_host::clock::Clock;
use splitbrain_host::log::Log;
use splitbrain_host::log::with_log;
use splitbrain_host::syncs::Syncs;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// The client that sends `init` and `topology`.
pub const CONTROL: &str = "c0";

/// The time that Maelstrom waits for the answer to `init`.
pub const INIT_TIMEOUT: Nanos = Nanos::from_secs(10);

/// The maximum number of syncs without time passing. Syncs can take no time, and a program can sync in a loop.
const SYNCS_MAX: u32 = 200;
/// The maximum number of immediate answers of `sim-clock` in one step.
const ROUNDS_MAX: u32 = 10_000;

/// With `until_idle`, a step has at most so many slices of work. A program that polls is never idle.
const SLICES_MAX: u32 = 2_000;
/// The maximum number of lines of standard error in the trace of a flood.
const LAST_LINES: usize = 12;

/// A process, and everything that ends with it.
pub struct Running {
    pub process: Box<dyn Process>,
    pub wait: Wait,
    pub random: Stream,
    /// The request of [`CONTROL`] that the program has not answered yet. Requests of clients wait for the answer.
    pub unanswered: Option<&'static str>,
    /// The messages that the process has not received yet: the sender, the body, and whether it waits for that answer.
    pub inbox: VecDeque<(String, Value, bool)>,
    pub names: Names,
    /// The current second, and the number of messages in it.
    received: (u64, u32),
    /// The standard error since the program has last waited.
    log: Log,
    clock: Clock,
    /// The syncs of threads that use the page cache.
    thread_syncs: Syncs,
    /// The result of the sync that the process waits for.
    pub syncing: Option<bool>,
    /// The time of the last sync, and the number of syncs at that time.
    syncs: (Nanos, u32),
    /// Whether the program has answered a client since its last record.
    pub has_replied: bool,
    has_printed: bool,
    /// Whether a call has failed because of the disk. Exiting is then a correct reaction.
    disk_has_failed: bool,
    pub calls: BTreeMap<u64, Call>,
    /// The answers to `sleep`, by the time when they are due.
    pub sleeps: BTreeMap<Nanos, Vec<Value>>,
    /// The hashes of the assertions so far. The checks need each result only once.
    pub asserted: BTreeSet<u64>,
    pub leads: bool,
}

impl Running {
    /// Starts the program and sends it `init`.
    pub fn start<H: Hosting>(boot: &mut Boot, random: Stream, cx: &mut Context<H>) -> Running {
        let (config, names) = (cx.config(), Names::of(cx.config(), cx.nodes()));
        let init = json!({ "type": "init", "msg_id": 1, "node_id": names.name(cx.id()), "node_ids": names.all() });
        let mut process = launch(boot, names.name(cx.id()), random.part(0), cx);
        process.set_clock_steps(boot.clock.steps);
        let mut running = Running {
            process,
            wait: Wait::Input(None),
            random,
            unanswered: Some("init"),
            inbox: VecDeque::new(),
            names,
            received: (0, 0),
            log: Log::default(),
            clock: boot.clock,
            thread_syncs: Syncs::default(),
            syncing: None,
            syncs: (Nanos::ZERO, 0),
            has_replied: false,
            has_printed: false,
            disk_has_failed: !cx.stable().folder.damaged.is_empty(),
            calls: BTreeMap::new(),
            sleeps: BTreeMap::new(),
            asserted: BTreeSet::new(),
            leads: false,
        };
        if !config.sync_failures.is_never() {
            running.assert(sync_fails(false), cx);
        }
        if config.as_maelstrom {
            cx.set_timer(Timer::Init, INIT_TIMEOUT);
        }
        running.receive(CONTROL, init, cx);
        running
    }

    pub fn has_ended(&self) -> bool {
        matches!(self.wait, Wait::Ended(_) | Wait::Killed(_) | Wait::Unsupported(_))
    }

    /// Reports a program that is not ready in time.
    pub fn end_patience<H: Hosting>(&self, cx: &mut Context<H>) {
        if let Some(kind) = self.unanswered {
            let expected = format!("expected `{kind}_ok` on standard output, with a newline and flushed");
            cx.fact(Fact::Malformed {
                how: evidence!("silent", "does not answer `{kind}` within {INIT_TIMEOUT}: {expected}"),
            });
        }
    }

    pub fn receive<H: Hosting>(&mut self, source: &str, body: Value, cx: &mut Context<H>) {
        self.enqueue(source, body, false, cx);
    }

    /// Passes a message to the program. With `must_wait`, it gets it only when it has answered `init` and `topology`.
    pub fn enqueue<H: Hosting>(&mut self, source: &str, body: Value, must_wait: bool, cx: &mut Context<H>) {
        if cx.config().as_maelstrom {
            self.notice_storm(&body, cx);
        }
        let is_request = source != CONTROL && source.starts_with('c');
        self.inbox.push_back((source.to_owned(), body, must_wait || is_request));
        if self.feed(cx.id()) {
            self.run(Wake::Input, cx);
        }
    }

    /// Gives up if messages multiply. On a real machine the processor limits such a storm, but simulated work takes
    /// next to no time.
    fn notice_storm<H: Hosting>(&mut self, body: &Value, cx: &mut Context<H>) {
        let (second, most) = (cx.now().0 / 1_000_000_000, cx.config().message_rate);
        self.received = (second, if self.received.0 == second { self.received.1 + 1 } else { 1 });
        if self.received.1 > most {
            let (last, guess) = (short(&body.to_string()), "nodes may be answering each other's answers");
            let why = format!(
                "receives more than {most} messages in a second (`config.message_rate`), such as `{last}`: {guess}"
            );
            cx.fact(Fact::Unsupported { why });
        }
    }

    /// Passes messages to the process. Returns whether it was waiting for one of them.
    fn feed(&mut self, id: NodeId) -> bool {
        let reads = matches!(self.wait, Wait::Input(_));
        let due = match self.unanswered {
            None => 0..self.inbox.len(),
            Some(_) => {
                let next = self.inbox.iter().position(|(.., must_wait)| !must_wait);
                next.filter(|_| reads).map_or(0..0, |next| next..next + 1)
            }
        };
        let id = self.names.name(id);
        for (source, body, _) in self.inbox.drain(due.clone()) {
            self.process.give(&format!(r#"{{"src":{},"dest":"{id}","body":{body}}}"#, json!(source)));
        }
        reads && !due.is_empty()
    }

    pub fn on_wake<H: Hosting>(&mut self, cx: &mut Context<H>) {
        if matches!(self.wait, Wait::Sync(..)) { self.sync(cx) } else { self.run(Wake::Time, cx) }
    }

    /// Shows the process the new wall clock. It finds its new deadline when it runs next.
    pub fn follow_clock<H: Hosting>(&mut self, clock: Clock, cx: &mut Context<H>) {
        self.clock = clock;
        self.process.set_clock_steps(clock.steps);
        if let Wait::Input(Some(due)) | Wait::Time(due) = self.wait {
            cx.set_timer(Timer::Wake, due.saturating_sub(clock.monotonic(cx)));
            cx.set_timer(Timer::Resume, Nanos::ZERO);
        }
    }

    pub fn resume<H: Hosting>(&mut self, cx: &mut Context<H>) {
        if matches!(self.wait, Wait::Input(_)) {
            self.run(Wake::Input, cx);
        }
    }

    /// Lets the threads continue whose syncs are among the first `count`.
    pub fn end_syncs<H: Hosting>(&mut self, count: u64, cx: &mut Context<H>) {
        let now = self.clock.monotonic(cx);
        match self.thread_syncs.complete(count, now, |id, succeeds| self.process.end_sync(id, succeeds)) {
            Some(due) if due > now => cx.set_timer(Timer::Resume, due.saturating_sub(now)),
            Some(_) => self.resume(cx),
            None => {}
        }
    }

    /// Lets the process run until it needs another event.
    pub fn run<H: Hosting>(&mut self, mut wake: Wake, cx: &mut Context<H>) {
        let had_timer = matches!(self.wait, Wait::Input(Some(_)));
        if !self.process.is_busy() {
            self.log = Log::default();
        }
        for round in 1.. {
            let (mut outputs, wait) = self.process.resume(self.clock.monotonic(cx), wake);
            let spins = || Wait::Killed(evidence!("spin", "asks `sim-clock` again and again without waiting"));
            self.wait = if round < ROUNDS_MAX { wait } else { spins() };
            if matches!(self.wait, Wait::Killed(_)) {
                outputs.retain(|output| matches!(output, Output::Log(_)));
                outputs.drain(..outputs.len().saturating_sub(LAST_LINES));
            }
            outputs.into_iter().for_each(|output| self.carry_out(output, cx));
            wake = match (self.feed(cx.id()), &self.wait) {
                (true, _) => Wake::Input,
                (_, Wait::Space) => Wake::Disk(self.has_space(cx)),
                _ if cx.config().until_idle && self.process.is_busy() && round < SLICES_MAX => Wake::Time,
                _ => break,
            };
        }
        if had_timer && !matches!(self.wait, Wait::Input(Some(_)) | Wait::Time(_)) {
            cx.cancel_timer(Timer::Wake);
        }
        match &self.wait {
            Wait::Input(Some(due)) | Wait::Time(due) => {
                cx.set_timer(Timer::Wake, due.saturating_sub(self.clock.monotonic(cx)))
            }
            Wait::Input(None) if !self.has_printed && self.thread_syncs.is_empty() => {
                let how = "does not answer `init`: expected `init_ok` on standard output, with a newline and flushed";
                cx.fact(Fact::Malformed { how: evidence!("silent", "{how}") });
            }
            Wait::Input(None) | Wait::Space => {}
            Wait::Sync(..) if self.syncs == (cx.now(), SYNCS_MAX) => cx.set_timer(Timer::Wake, Nanos::from_millis(1)),
            Wait::Sync(..) => self.sync(cx),
            Wait::Ended(how) | Wait::Killed(how) => {
                let is_allowed = self.disk_has_failed && matches!(self.wait, Wait::Ended(_));
                cx.fact(Fact::Ended { how: with_log(how, &excerpt(&self.log)), is_allowed });
            }
            Wait::Unsupported(why) => cx.fact(Fact::Unsupported { why: format!("{why}{}", excerpt(&self.log)) }),
        }
    }

    fn carry_out<H: Hosting>(&mut self, output: Output, cx: &mut Context<H>) {
        match output {
            Output::Line(line) => {
                self.has_printed = true;
                if let Err(why) = self.interpret(&line, cx) {
                    cx.fact(Fact::Malformed { how: evidence!("bad-line", "{why}; it wrote `{}`", short(&line)) });
                }
            }
            Output::Crashed(lines) => lines.into_iter().for_each(|line| cx.log_as(line.kind, || line.text)),
            Output::Log(line) => {
                cx.log_as(LogKind::Output, || line.replace('\t', "  "));
                self.log.note(Nanos::ZERO, line);
            }
            Output::Assertion(line) => {
                if let Err(why) = self.interpret_assertion(&line, cx) {
                    cx.fact(Fact::Malformed { how: evidence!("bad-line", "{why}; it wrote `{}`", short(&line)) });
                }
            }
            Output::Called(call) => cx.log(|| call),
            Output::Disk(request) => {
                // A crash must be possible between a reply and a sync.
                if std::mem::take(&mut self.has_replied) {
                    cx.write_lazy(Record::Mark("it has replied"));
                }
                if !self.thread_syncs.submit(request, cx.config().sync_failures, &[], &mut self.random, cx) {
                    self.disk_has_failed = true;
                    self.assert(sync_fails(true), cx);
                }
            }
            Output::Changed(path, change) => {
                self.has_replied = false;
                cx.write_lazy(Record::Change { path, change, is_damaged: false });
            }
        }
    }

    fn has_space<H: Hosting>(&mut self, cx: &mut Context<H>) -> bool {
        let is_full = cx.disk_is_full();
        if is_full {
            self.disk_has_failed = true;
            cx.write_lazy(Record::Mark("the disk is full"));
        }
        !is_full
    }

    fn sync<H: Hosting>(&mut self, cx: &mut Context<H>) {
        let Wait::Sync(path, inode) = self.wait.clone() else { return };
        self.syncs = (cx.now(), if self.syncs.0 == cx.now() { self.syncs.1 % SYNCS_MAX + 1 } else { 1 });
        let succeeds = !cx.config().sync_failures.happens(self.random.next_word() as u32);
        if !succeeds {
            self.disk_has_failed = true;
            self.assert(sync_fails(true), cx);
        }
        // A crash must be possible between a reply and this sync.
        if std::mem::take(&mut self.has_replied) {
            cx.write_lazy(Record::Mark("fsync begins"));
        }
        cx.write_lazy(Record::Sync { path, inode, succeeds });
        self.syncing = Some(succeeds);
    }
}

/// Returns the assertion that makes a run vacuous if `config.sync_failures` has no effect.
fn sync_fails(is_true: bool) -> Fact {
    Fact::Asserted { name: "a sync fails".to_owned(), is_true, must_occur: true, details: None }
}

/// Quotes the standard error of a program's last step.
fn excerpt(log: &Log) -> String {
    log.last().map_or(String::new(), |_| format!("; standard error:{}", log.quotation()))
}
