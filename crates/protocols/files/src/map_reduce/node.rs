//! A node: the master or a worker, together with its part of the file system.

use super::Config;
use super::master::{Checkpoint, Master};
use super::message::{MASTER, Message, OfFiles};
use super::worker::Worker;
use crate::families::batch_jobs::{BatchJobs, JobFact, Program};
use crate::families::chunked_files::{FileFact, Op, Reply};
use crate::file_system::{self, FileSystem};
use splitbrain_core::node::{
    Context, EffectBuffer, Hosts, Nanos, Node, NodeId, NotDurable, Outcome, Record, RequestId, Requires, Span, Stable,
};
use splitbrain_parts::status::Status;
use std::collections::VecDeque;
use std::sync::Arc;

pub type Cx<'c, 'e> = &'c mut Context<'e, MapReduce>;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    Heartbeat,
    Checkpoint,
    Work(usize),
    Files(<FileSystem as Node>::Timer),
}

#[derive(Clone, Default)]
pub struct Disk {
    pub life: u32,
    pub checkpoint: Arc<Checkpoint>,
    files: <FileSystem as Node>::Stable,
}

#[derive(Clone, Debug, Hash)]
pub enum Change {
    Start,
    Checkpoint(Arc<Checkpoint>),
    Files(Record<FileSystem>),
}

impl Stable for Disk {
    type Record = Change;

    fn apply(&mut self, change: Change) {
        match change {
            Change::Start => self.life += 1,
            Change::Checkpoint(checkpoint) => self.checkpoint = checkpoint,
            Change::Files(change) => self.files.apply(change),
        }
    }

    fn rot(&self, draw: u64) -> Option<Change> {
        self.files.rot(draw).map(Change::Files)
    }
}

/// The file system on this node, with one open operation for each slot.
#[derive(Clone, Debug)]
pub struct Files {
    system: FileSystem,
    effects: EffectBuffer<FileSystem>,
    open: [Option<(RequestId, Op)>; 2],
    calls: u32,
    answers: VecDeque<(RequestId, Outcome<Reply>)>,
}

impl Files {
    fn step(&mut self, cx: Cx, step: impl FnOnce(&mut FileSystem, &mut Context<FileSystem>)) {
        let ((), answers) = cx.lend((), &mut self.effects, |cx| step(&mut self.system, cx));
        for (request, outcome) in answers {
            if let Outcome::Done(reply) = &outcome {
                cx.fact(JobFact::Returned { request, reply: reply.clone() });
            }
            self.answers.push_back((request, outcome));
        }
    }

    pub fn call(&mut self, slot: usize, op: Op, cx: Cx) {
        self.calls += 1;
        let process = (cx.stable().life - 1) * cx.nodes() + cx.id().index() as u32;
        let request = RequestId::of_host(process * 2 + slot as u32, self.calls);
        self.open[slot] = Some((request, op.clone()));

        cx.fact(JobFact::Called { request, op: op.clone(), at: cx.now() });
        self.step(cx, |system, cx| system.on_request(request, op, cx));
    }

    pub fn cancel(&mut self, slot: usize) {
        self.open[slot] = None;
    }

    /// Returns the next result with its slot. Repeats operations without a result, which does no harm here.
    fn next(&mut self, cx: Cx) -> Option<(usize, Reply)> {
        loop {
            let (request, outcome) = self.answers.pop_front()?;
            let open = (0..2).find_map(|slot| Some((slot, self.open[slot].take_if(|open| open.0 == request)?.1)));
            match (open, outcome) {
                (Some((slot, _)), Outcome::Done(reply)) => return Some((slot, reply)),
                (Some((slot, op)), _) => self.call(slot, op, cx),
                (None, _) => {}
            }
        }
    }
}

/// A node of the cluster.
#[derive(Clone, Debug)]
pub struct MapReduce {
    files: Files,
    master: Option<Box<Master>>,
    worker: Worker,
}

impl MapReduce {
    fn proceed(&mut self, cx: Cx) {
        if let Some(master) = &mut self.master {
            master.start_reads(&mut self.files, cx);
        }
        while let Some((slot, reply)) = self.files.next(cx) {
            match &mut self.master {
                Some(master) => master.on_file(slot, reply, &mut self.files, cx),
                None => self.worker.on_file(slot, reply, &mut self.files, cx),
            }
        }
    }
}

impl Hosts<FileSystem> for MapReduce {
    type Key = ();

    fn part_config((): (), config: &Config) -> &file_system::Config {
        &config.file_system
    }

    fn part_stable((): (), disk: &mut Disk) -> &mut <FileSystem as Node>::Stable {
        &mut disk.files
    }

    fn message((): (), message: <FileSystem as Node>::Message, _: &Disk) -> Message {
        Message::Files(OfFiles(message))
    }

    fn timer((): (), timer: <FileSystem as Node>::Timer) -> Timer {
        Timer::Files(timer)
    }

    fn record((): (), change: Record<FileSystem>) -> Change {
        Change::Files(change)
    }

    fn fact((): (), fact: FileFact) -> Option<JobFact> {
        Some(JobFact::Files { fact })
    }
}

impl Node for MapReduce {
    type Family = BatchJobs;
    type Config = Config;
    type Stable = Disk;
    type Message = Message;
    type Timer = Timer;
    type View = Status;
    const NOTIFY_ON_SYNC: bool = true;

    fn start(cx: &mut Context<Self>) -> Self {
        cx.write(Change::Start);
        cx.set_timer(Timer::Heartbeat, Span::new(Nanos::ZERO, cx.config().heartbeat));
        let mut effects = EffectBuffer::default();
        let (system, _) = cx.lend((), &mut effects, FileSystem::start);
        let files = Files { system, effects, open: [None, None], calls: 0, answers: VecDeque::new() };
        let master = (cx.id() == MASTER).then(|| {
            cx.set_timer(Timer::Checkpoint, cx.config().checkpoint);
            Box::new(Master::start(cx))
        });
        MapReduce { files, master, worker: Worker::default() }
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Files(OfFiles(message)) => self.files.step(cx, |system, cx| system.on_message(from, message, cx)),
            Message::Master(message) => self.master.as_mut().expect("n1 is the master").on_message(from, message, cx),
            Message::Worker(message) => self.worker.on_message(from, message, &mut self.files, cx),
        }
        self.proceed(cx);
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        match timer {
            Timer::Files(timer) => self.files.step(cx, |system, cx| system.on_timer(timer, cx)),
            Timer::Heartbeat => {
                cx.set_timer(timer, cx.config().heartbeat);
                match &mut self.master {
                    Some(master) => master.tick(cx),
                    None => self.worker.tick(&mut self.files, cx),
                }
            }
            Timer::Checkpoint => {
                cx.set_timer(timer, cx.config().checkpoint);
                let master = self.master.as_ref().expect("only the master has this timer");
                master.checkpoint(cx);
                cx.fact(JobFact::Checkpointed { job: master.state.job });
            }
            Timer::Work(slot) => self.worker.on_computed(slot, &mut self.files, cx),
        }
        self.proceed(cx);
    }

    fn on_synced(&mut self, durable: &Disk, cx: &mut Context<Self>) {
        self.files.step(cx, |system, cx| system.on_synced(&durable.files, cx));
        self.proceed(cx);
    }

    fn on_request(&mut self, request: RequestId, program: Program, cx: &mut Context<Self>) {
        match &mut self.master {
            Some(master) => master.on_request(request, program, cx),
            None => cx.reply(request, Outcome::Redirect(MASTER)),
        }
        self.proceed(cx);
    }

    fn view(&self, _: &Disk) -> Status {
        match &self.master {
            Some(master) => Status::of(
                "master",
                &[
                    ("job", master.state.job as usize),
                    ("idle tasks", master.idle.len()),
                    ("running tasks", master.running.len()),
                    ("live workers", master.workers.len()),
                ],
            ),
            None => Status::of("worker", &[("tasks", self.worker.busy()), ("map files", self.worker.outputs.len())]),
        }
    }

    fn waits_for(&self, _: NodeId, _: u32, _: &Disk) -> Option<String> {
        let master = self.master.as_ref()?;
        let running =
            master.running.first_key_value().map(|(task, workers)| format!("waits for {task} at {workers:?}"));
        running.or_else(|| master.idle.first().map(|task| format!("has no worker for {task}")))
    }

    fn configuration(config: &Config) -> Option<serde_json::Value> {
        let mut rules = serde_json::to_value(config).ok()?;
        rules["file_system"] = FileSystem::configuration(&config.file_system)?;
        Some(rules)
    }

    fn facts_of(change: &Change, emit: &mut impl FnMut(JobFact)) {
        match change {
            Change::Files(change) => FileSystem::facts_of(change, &mut |fact| emit(JobFact::Files { fact })),
            // A checkpoint only repeats earlier facts.
            Change::Start | Change::Checkpoint(_) => {}
        }
    }

    fn check_durable(
        message: &Message,
        from: NodeId,
        to: NodeId,
        disk: &Disk,
    ) -> Result<Requires<JobFact>, NotDurable> {
        if let Message::Files(OfFiles(message)) = message {
            FileSystem::check_durable(message, from, to, &disk.files)?;
        }
        Ok(Requires::Nothing)
    }
}
