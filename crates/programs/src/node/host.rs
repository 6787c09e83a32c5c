//! The start of a node, and the dispatch of its events.

use super::disk::{Directory, Disk, Record};
use super::launch::Boot;
use super::message::{Message, Timer};
use super::running::Running;
use super::services::Call;
use crate::config::Config;
use crate::family::{Body, Fact, Maelstrom, Request};
use crate::process::{Wait, Wake};
use crate::program::Runtime;
use serde::Serialize;
use serde_json::{Value, json};
use splitbrain_core::node::{
    Context, Family, Nanos, Node, NodeId, NotDurable, Outcome, Purpose, RequestId, Requires, Stream,
};
use splitbrain_core::programs::external::{Event, LogKind, LogLine};
use splitbrain_core::spec::evidence::phrase;
use splitbrain_host::clock::Clock;
use splitbrain_host::disk;
use std::fmt;
use std::marker::PhantomData;

/// Any [`Host`].
pub trait Hosting:
    Node<Config = Config, Stable = Disk, Message = Message, Timer = Timer, Family: Family<Reply = Body, Fact = Fact>>
{
    const HAS_LOG: bool;
}

impl<const LOG: bool, R: Runtime> Hosting for Host<LOG, R> {
    const HAS_LOG: bool = LOG;
}

/// The process starts in a step of its own, so that a crash can interrupt its very first writes.
const START_DELAY: Nanos = Nanos(1_000);

/// A node that runs a Maelstrom program. With `LOG`, the program also reports the facts of a replicated log.
pub struct Host<const LOG: bool, R> {
    state: State,
    boot: Boot,
    random: Stream,
    runtime: PhantomData<R>,
}

enum State {
    /// The process has not started yet.
    New,
    Running(Box<Running>),
    /// The process has ended. It starts again after a pause, as under a supervisor.
    Ended,
    /// The fault `kill` has ended it.
    Killed,
    Services,
}

/// The state of a node in traces.
#[derive(Serialize)]
pub struct View {
    role: &'static str,
}

impl fmt::Display for View {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.role)
    }
}

impl<const LOG: bool, R: Runtime> Host<LOG, R> {
    /// Handles an event with the running process, which is started first if necessary.
    fn with_process(&mut self, cx: &mut Context<Self>, handle: impl FnOnce(&mut Running, &mut Context<Self>)) {
        if matches!(self.state, State::New) {
            cx.cancel_timer(Timer::Start);
            let life = self.random.next_word();
            self.state = State::Running(Box::new(Running::start(&mut self.boot, self.random.part(life), cx)));
        }
        let State::Running(running) = &mut self.state else { return };
        if !running.has_ended() {
            handle(running, cx);
        }
        if running.has_ended() {
            self.state = State::Ended;
            [Timer::Wake, Timer::Sleep, Timer::Resend].into_iter().for_each(|timer| cx.cancel_timer(timer));
            cx.set_timer(Timer::Start, cx.config().timeout);
        }
    }

    /// The services are a part of the simulator, and have no process.
    fn kill(&mut self, cx: &mut Context<Self>) {
        if matches!(self.state, State::Services) {
            return;
        }
        self.state = State::Killed;
        [Timer::Start, Timer::Wake, Timer::Sleep, Timer::Resend, Timer::Init]
            .into_iter()
            .for_each(|timer| cx.cancel_timer(timer));
        cx.fact(Fact::Ended { how: phrase!("is killed"), is_allowed: true });
    }

    /// Only a host with the supervisor has the command `inspect`.
    #[cfg(not(all(target_os = "linux", target_arch = "x86_64")))]
    fn on_inspection(&mut self, _: Timer, _: &mut Context<Self>) {}

    #[cfg(all(target_os = "linux", target_arch = "x86_64"))]
    fn on_inspection(&mut self, timer: Timer, cx: &mut Context<Self>) {
        let is_held =
            cx.surroundings().and_then(|all| all.monitor.inspection.clone()).is_some_and(|it| it.is_held.get());
        if timer == Timer::Errand && is_held {
            self.state = State::Killed;
        }

        let process = if let State::Running(running) = &mut self.state { running.process.supervised() } else { None };
        match timer {
            Timer::Errand => super::inspection::run_errand(process, &self.boot, cx),
            _ => super::inspection::inspect(process, &self.boot, cx),
        }
    }

    fn serve(&mut self, from: NodeId, call: Call, cx: &mut Context<Self>) {
        if cx.stable().services.answer(from, &call).is_none() {
            let record = if cx.config().as_maelstrom { Record::LaxCall } else { Record::Call };
            cx.write(record(from, call.clone(), self.random.at(call.id)));
        }
        let body = cx.stable().services.answer(from, &call).expect("the call has been executed").clone();
        cx.send(from, Message::Return(Call { body, ..call }));
    }
}

impl<const LOG: bool, R: Runtime> Node for Host<LOG, R> {
    type Family = Maelstrom<LOG>;
    type Config = Config;
    type Stable = Disk;
    type Message = Message;
    type Timer = Timer;
    type View = View;

    const NOTIFY_ON_SYNC: bool = true;

    fn start(cx: &mut Context<Self>) -> Self {
        // One choice seeds everything, so that a schedule needs only one line for it.
        let mut random = Stream::new(cx.choose(1 << 48), Purpose::Choices, cx.id().index() as u64);
        let boot = Boot { clock: Clock::of(cx), machine: None };
        if cx.id().index() as u32 >= cx.config().programs(cx.nodes()) {
            return Host { state: State::Services, boot, random, runtime: PhantomData };
        }

        if cx.config().page_cache {
            disk::recover(disk::Medium { sector: cx.config().sector as usize, survivors: &[] }, &mut random, cx);
            let file_system = cx.config().file_system.unwrap_or_default();
            if Some(file_system) != cx.stable().folder.file_system {
                cx.write(disk::Record::Mount(file_system).into());
            }
            cx.set_timer(Timer::WriteBack, disk::write_back_period(cx.config().write_back()));
        } else if let Some(fates) = disk::draw_fates(cx.config().sector as usize, &mut random, cx) {
            let sentences = cx.stable().folder.files.describe(&fates);
            sentences.into_iter().for_each(|sentence| cx.log_as(LogKind::Damage, || sentence));
            cx.write(Record::Crash(fates));
        }
        disk::log_damage(cx);
        cx.set_timer(Timer::Start, START_DELAY);
        Host { state: State::New, boot, random, runtime: PhantomData }
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Program { source, body } => {
                // Maelstrom sends no request before all nodes are ready, so none can reach a node through another one.
                let must_wait = cx.config().as_maelstrom && body.0.get("in_reply_to").is_none_or(Value::is_null);
                self.with_process(cx, |running, cx| running.enqueue(&source, body.0, must_wait, cx))
            }
            Message::Early { source, body } => {
                self.with_process(cx, |running, cx| running.receive(&source, body.0, cx))
            }
            Message::Call(call) => self.serve(from, call, cx),
            Message::Return(call) => self.with_process(cx, |running, cx| {
                if running.calls.remove(&call.id).is_some() {
                    running.receive(call.service, call.body.0, cx);
                }
            }),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        if matches!((timer, &self.state), (Timer::Start, State::Ended) | (Timer::Restart, State::Killed)) {
            self.state = State::New;
        }
        match timer {
            Timer::Start | Timer::Restart => self.with_process(cx, |_, _| {}),
            Timer::Wake => self.with_process(cx, Running::on_wake),
            Timer::Resume => self.with_process(cx, Running::resume),
            Timer::Sleep => self.with_process(cx, Running::end_sleep),
            Timer::Resend => self.with_process(cx, Running::resend),
            Timer::Init => self.with_process(cx, |running, cx| running.end_patience(cx)),
            Timer::Kill => self.kill(cx),
            Timer::Inspect | Timer::Errand => self.on_inspection(timer, cx),
            Timer::ClockStep => {
                self.boot.clock = Clock::of(cx);
                if let State::Running(running) = &mut self.state {
                    running.follow_clock(self.boot.clock, cx);
                }
            }
            Timer::WriteBack => {
                let now = self.boot.clock.monotonic(cx);
                disk::write_back(
                    self.boot.machine.as_ref().map(|machine| machine.dirty_pages(now)).unwrap_or_default(),
                    cx,
                );
                cx.set_timer(timer, disk::write_back_period(cx.config().write_back()));
            }
        }
    }

    fn line_of(fact: &Fact) -> Option<&LogLine> {
        if let Fact::Printed(line) = fact { Some(line) } else { None }
    }

    fn timer_for(event: Event) -> Option<Timer> {
        Some(match event {
            Event::Kill => Timer::Kill,
            Event::Restart => Timer::Restart,
            Event::ClockStep => Timer::ClockStep,
            Event::Inspect => Timer::Inspect,
            Event::Errand => Timer::Errand,
            Event::Order(_) | Event::WindDown | Event::Release => return None,
        })
    }

    fn on_request(&mut self, id: RequestId, request: Request, cx: &mut Context<Self>) {
        if matches!(self.state, State::Services) {
            return cx.reply(id, Outcome::Redirect(NodeId::new(id.sequence % cx.config().programs(cx.nodes()))));
        }
        if matches!(self.state, State::Killed) {
            return cx.reply(id, Outcome::Refused("the program has been killed"));
        }
        let mut body = request.body.0;
        body["msg_id"] = json!(id.sequence);
        self.with_process(cx, |running, cx| running.receive(&id.client.to_string(), body, cx));
    }

    fn on_synced(&mut self, durable: &Disk, cx: &mut Context<Self>) {
        self.with_process(cx, |running, cx| {
            if cx.config().page_cache {
                running.end_syncs(durable.folder.syncs, cx);
            }
            if let Some(succeeded) = running.syncing.take_if(|_| durable.folder.syncs == cx.stable().folder.syncs) {
                running.run(Wake::Disk(succeeded), cx);
            }
        });
    }

    fn view(&self, _: &Disk) -> View {
        let role = match &self.state {
            State::Running(running) if running.leads => "leader",
            State::New | State::Running(_) => "running",
            State::Ended => "ended",
            State::Killed => "killed",
            State::Services => "services",
        };
        View { role }
    }

    fn waits_for(&self, _: NodeId, _: u32, disk: &Disk) -> Option<String> {
        let State::Running(running) = &self.state else { return None };
        let what = match &running.wait {
            Wait::Input(None) if matches!(disk.directory, Some(Directory::Temporary(_))) => {
                "input; without the supervisor, its own timers are not simulated"
            }
            Wait::Input(None) => "input",
            Wait::Input(Some(_)) => "input or a timer",
            Wait::Time(_) => "a timer, and does not read its input",
            _ => "its disk",
        };
        let unanswered = running.unanswered.map_or(String::new(), |kind| format!("has not answered `{kind}` and "));
        Some(format!("{unanswered}waits for {what}"))
    }

    fn configuration(config: &Config) -> Option<Value> {
        serde_json::to_value(config).ok()
    }

    /// The bytes of a program mean nothing to the node. The program reports its facts on its own.
    fn facts_of(_: &Record, _: &mut impl FnMut(Fact)) {}

    /// For the same reason, a missing sync shows only after a crash. `not_guaranteed` switches this check off.
    fn check_durable(_: &Message, _: NodeId, _: NodeId, _: &Disk) -> Result<Requires<Fact>, NotDurable> {
        Ok(Requires::Nothing)
    }
}
