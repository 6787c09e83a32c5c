//! A node with its roles and its disk.

use super::Config;
use super::client::Client;
use super::master::Master;
use super::message::{Message, ToMaster, ToServer, Versioned};
use super::metadata::Command;
use super::server::{Replica, Server};
use crate::families::chunked_files::{Block, Chunk, ChunkedFiles, FileFact, Op};
use splitbrain_consensus::hosted::{HostsLog, Log, LogChange, LogMessage};
use splitbrain_consensus::raft::{self, Raft};
use splitbrain_core::node::{
    Context, Nanos, Node, NodeId, NotDurable, RequestId, Requires, SortedMap, Span, Stable, debug_is_inner,
};
use splitbrain_families::replicated_log::LogFact;
use splitbrain_parts::status::Status;
use std::ops::Range;

pub type Cx<'c, 'e> = &'c mut Context<'e, FileSystem>;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Duty {
    Heartbeat,
    Retry(RequestId),
    Clone(Versioned),
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    Own(Duty),
    Log(Logging),
}

/// A timer of Raft. The wrapper keeps its heartbeat apart from that of the file system in schedules.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Logging(raft::Timer);

debug_is_inner!(Timer: Own, Log);

#[derive(Clone, Default)]
pub struct Disk {
    pub life: u32,
    log: Log<Command>,
    pub replicas: SortedMap<Chunk, Replica>,
    /// The versions of deleted replicas. A late message must not create one again, empty but with a current version.
    dropped: SortedMap<Chunk, u32>,
}

#[derive(Clone, Debug, Hash)]
pub enum Change {
    Start,
    Log(LogChange<Command>),
    Create(Versioned, Vec<Block>),
    Version(Versioned),
    /// `blocks` is the new content. Only the primary sets `ordered_at`.
    Mutate {
        chunk: Versioned,
        serial: u32,
        blocks: Vec<Block>,
        changed: Range<usize>,
        ordered_at: Option<Nanos>,
    },
    Release(Versioned),
    Drop {
        chunk: Chunk,
        corrupt: bool,
    },
    /// Not the server's doing: the disk changes the first block of a replica, because of the option `bit_rot`.
    Rot(Chunk),
    /// The same for any block, because of the fault `bit-rot`.
    Damage(Chunk, u32),
}

impl Disk {
    /// Returns the version of a replica, or 0 if there is none.
    pub fn version(&self, chunk: Chunk) -> u32 {
        self.replicas.get(&chunk).map_or(0, |replica| replica.version)
    }

    /// Returns whether a version is higher than any that this server has had.
    pub fn is_new(&self, (chunk, version): Versioned) -> bool {
        version > self.version(chunk) && Some(&version) > self.dropped.get(&chunk)
    }

    fn spoil(&mut self, chunk: Chunk, place: u32) {
        if let Some(block) = self.replicas.get_mut(&chunk).and_then(|replica| replica.blocks.get_mut(place as usize)) {
            *block = "?".into();
        }
    }

    pub fn exactly(&self, (chunk, version): Versioned) -> Option<&Replica> {
        self.replicas.get(&chunk).filter(|replica| replica.version == version)
    }
}

impl Stable for Disk {
    type Record = Change;

    fn apply(&mut self, change: Change) {
        match change {
            Change::Start => self.life += 1,
            Change::Log(change) => self.log.apply(change),
            Change::Create((chunk, version), blocks) => {
                drop(self.replicas.insert(chunk, Replica::new(version, 0, blocks)))
            }
            Change::Mutate { chunk, serial, blocks, .. } => {
                drop(self.replicas.insert(chunk.0, Replica::new(chunk.1, serial, blocks)))
            }
            Change::Version((chunk, version)) => {
                let replica = self.replicas.entry(chunk).or_default();
                (replica.version, replica.serial, replica.is_released) = (version, 0, false);
            }
            Change::Release((chunk, version)) => {
                if let Some(replica) = self.replicas.get_mut(&chunk) {
                    replica.is_released |= replica.version == version;
                }
            }
            Change::Drop { chunk, .. } => {
                self.dropped.extend(self.replicas.remove(&chunk).map(|old| (chunk, old.version)))
            }
            Change::Rot(chunk) => self.spoil(chunk, 0),
            Change::Damage(chunk, place) => self.spoil(chunk, place),
        }
    }

    /// Selects one of all the blocks on this disk.
    fn rot(&self, draw: u64) -> Option<Change> {
        let count = self.replicas.values().map(|replica| replica.blocks.len() as u64).sum();
        let mut blocks = self
            .replicas
            .iter()
            .flat_map(|(chunk, replica)| (0..replica.blocks.len() as u32).map(|place| Change::Damage(*chunk, place)));
        blocks.nth(draw.checked_rem(count)? as usize)
    }
}

/// A node: a master or a chunk server, and the client library.
#[derive(Clone, Debug)]
pub struct FileSystem {
    master: Option<Box<Master>>,
    server: Server,
    client: Client,
}

impl FileSystem {
    fn as_master(&mut self, cx: Cx, step: impl FnOnce(&mut Master, Cx)) {
        if let Some(master) = &mut self.master {
            step(master, cx);
            master.catch_up(cx);
        }
    }
}

impl HostsLog for FileSystem {
    type Group = ();
    type Command = Command;

    fn log_config(config: &Config) -> &raft::Config {
        &config.raft
    }

    fn replicas(config: &Config, _: u32) -> u32 {
        config.masters
    }

    fn log((): (), disk: &Disk) -> &Log<Command> {
        &disk.log
    }

    fn log_mut((): (), disk: &mut Disk) -> &mut Log<Command> {
        &mut disk.log
    }

    fn log_message((): (), message: LogMessage<Command>) -> Message {
        Message::Log(message)
    }

    fn log_timer((): (), timer: raft::Timer) -> Timer {
        Timer::Log(Logging(timer))
    }

    fn log_record((): (), change: LogChange<Command>) -> Change {
        Change::Log(change)
    }

    fn log_fact((): (), fact: LogFact) -> Option<FileFact> {
        Some(FileFact::Logged { fact })
    }
}

impl Node for FileSystem {
    type Family = ChunkedFiles;
    type Config = Config;
    type Stable = Disk;
    type Message = Message;
    type Timer = Timer;
    type View = Status;
    const NOTIFY_ON_SYNC: bool = true;

    fn start(cx: &mut Context<Self>) -> Self {
        let config = cx.config();
        cx.write(Change::Start);
        let master = (cx.id() < NodeId::new(config.masters + config.shadows)).then(|| Box::new(Master::start(cx)));
        if master.is_some() || config.chunk_servers(cx.nodes()).any(|server| server == cx.id()) {
            cx.set_timer(Timer::Own(Duty::Heartbeat), Span::new(Nanos::ZERO, config.heartbeat));
        }
        FileSystem { master, server: Server::default(), client: Client::default() }
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Log(message) => self.as_master(cx, |master, cx| {
                if let Some(log) = &mut master.log {
                    log.on_message((), from, message, cx);
                }
            }),
            Message::Master(message) => self.as_master(cx, |master, cx| master.on_message(from, message, cx)),
            Message::Server(message) => self.server.on_message(from, message, cx),
            Message::Client(message) => self.client.on_message(message, cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        match timer {
            Timer::Log(Logging(timer)) => self.as_master(cx, |master, cx| {
                if let Some(log) = &mut master.log {
                    log.on_timer((), timer, cx);
                }
            }),
            Timer::Own(Duty::Heartbeat) => {
                cx.set_timer(timer, cx.config().heartbeat);
                if self.master.is_some() { self.as_master(cx, Master::tick) } else { self.server.tick(cx) }
            }
            Timer::Own(Duty::Retry(request)) => self.client.retry(request, cx),
            Timer::Own(Duty::Clone(chunk)) => self.server.send_clone(chunk, cx),
        }
    }

    fn on_synced(&mut self, durable: &Disk, cx: &mut Context<Self>) {
        self.as_master(cx, |master, cx| {
            if let Some(log) = &mut master.log {
                log.on_synced((), &durable.log, cx);
            }
        });
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        self.client.on_request(request, op, cx);
    }

    fn view(&self, disk: &Disk) -> Status {
        let requests = ("requests", self.client.open());
        let Some(master) = &self.master else {
            return Status::of(
                "chunk server",
                &[("chunks", disk.replicas.len()), ("leases", self.server.leases.len()), requests],
            );
        };
        let role = match (&master.log, master.took_over) {
            (None, _) => "shadow master",
            (_, None) => "standby master",
            (_, Some(_)) => "master",
        };
        Status::of(
            role,
            &[
                ("files", master.metadata.files.len()),
                ("live servers", master.locations.alive().count()),
                ("new versions", master.renewals.len()),
                requests,
            ],
        )
    }

    fn configuration(config: &Config) -> Option<serde_json::Value> {
        let mut rules = serde_json::to_value(config).ok()?;
        rules["lease_margin"] = serde_json::json!(Nanos(config.lease.0 / 10));
        rules["annotates"] = true.into();
        Some(rules)
    }

    fn facts_of(change: &Change, emit: &mut impl FnMut(FileFact)) {
        match *change {
            Change::Create((chunk, version), ref blocks) => {
                emit(FileFact::Stored { chunk, version, serial: 0, blocks: Some(blocks.clone()) })
            }
            Change::Version((chunk, version)) => emit(FileFact::Stored { chunk, version, serial: 0, blocks: None }),
            Change::Mutate { chunk: (chunk, version), serial, ref blocks, ref changed, ordered_at } => {
                if let Some(at) = ordered_at {
                    emit(FileFact::Ordered {
                        chunk,
                        version,
                        serial,
                        offset: changed.start as u32,
                        blocks: blocks[changed.clone()].to_vec(),
                        at,
                    });
                }
                emit(FileFact::Stored { chunk, version, serial, blocks: Some(blocks.clone()) });
            }
            Change::Release((chunk, version)) => emit(FileFact::Released { chunk, version }),
            Change::Drop { chunk, corrupt } => emit(FileFact::Dropped { chunk, corrupt }),
            Change::Rot(chunk) => emit(FileFact::Damaged { chunk, block: 0 }),
            Change::Damage(chunk, block) => emit(FileFact::Damaged { chunk, block }),
            Change::Log(LogChange::Entries(ref change)) => {
                Raft::facts_of(change, &mut |fact| emit(FileFact::Logged { fact }));
            }
            Change::Start | Change::Log(LogChange::Command(..) | LogChange::Prune) => {}
        }
    }

    fn check_durable(
        message: &Message,
        from: NodeId,
        to: NodeId,
        disk: &Disk,
    ) -> Result<Requires<FileFact>, NotDurable> {
        match message {
            Message::Log(message) => disk.log.check_durable(message, from, to)?,
            Message::Master(ToMaster::VersionSet { chunk, .. }) if disk.exactly(*chunk).is_none() => {
                return Err("the version is not on its disk");
            }
            Message::Server(ToServer::Applied(chunk, serial))
                if disk.exactly(*chunk).is_none_or(|replica| replica.serial < *serial) =>
            {
                return Err("the mutation is not on its disk");
            }
            Message::Master(_) | Message::Server(_) | Message::Client(_) => {}
        }
        Ok(Requires::Nothing)
    }
}
