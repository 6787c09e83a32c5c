//! The chunk server: replicas with versions and checksums (sections 4.5 and 5.2), and the data that clients push (3.2).

use super::Bug;
use super::config::PATIENCE;
use super::message::{Message, Mutation, Piece, Stamp, ToClient, ToMaster, ToServer, Versioned};
use super::node::{Change, Cx, Duty, Timer};
use super::primary::Primary;
use crate::families::chunked_files::{Block, Chunk, FileFact, Reply};
use splitbrain_core::node::{Digest, Nanos, NodeId, SortedMap};
use std::collections::BTreeMap;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Replica {
    pub version: u32,
    pub serial: u32,
    pub blocks: Vec<Block>,
    pub checksum: u64,
    /// Whether the server has given up the lease for this version. A late `Lease` must not bring it back.
    pub is_released: bool,
}

impl Replica {
    pub fn new(version: u32, serial: u32, blocks: Vec<Block>) -> Self {
        Replica { version, serial, checksum: Digest::fingerprint(&blocks), blocks, is_released: false }
    }
}

#[derive(Clone, Debug, Default)]
pub struct Server {
    pub ticks: u64,
    reports: u64,
    /// Data that clients have pushed, with the tick of its arrival.
    pub pushed: BTreeMap<Piece, (u64, Vec<Block>)>,
    /// Mutations that have overtaken their predecessors.
    early: SortedMap<(Versioned, u32), Mutation>,
    pub leases: SortedMap<Versioned, Primary>,
    /// Clones that this server is sending, with their targets and masters.
    clones: SortedMap<Versioned, (NodeId, NodeId)>,
}

/// Returns a replica with at least this version. If its checksum is wrong, deletes it instead.
pub fn verified((chunk, version): Versioned, cx: Cx) -> Option<Replica> {
    let replica = cx.stable().replicas.get(&chunk).filter(|replica| replica.version >= version)?;
    if is_intact(replica) {
        return Some(replica.clone());
    }
    cx.write(Change::Drop { chunk, corrupt: true });
    None
}

fn is_intact(replica: &Replica) -> bool {
    replica.checksum == Digest::fingerprint(&replica.blocks)
}

impl Server {
    fn stamp(&mut self, cx: Cx) -> Stamp {
        self.reports += 1;
        (cx.stable().life, self.reports)
    }

    pub fn on_message(&mut self, from: NodeId, message: ToServer, cx: Cx) {
        match message {
            ToServer::SetVersion { chunk, base } => self.set_version(from, chunk, base, cx),
            ToServer::Lease { chunk, secondaries, since } => self.on_lease(chunk, secondaries, since, cx),
            ToServer::Revoke(chunk) => self.release(chunk, cx),
            ToServer::CloneTo(chunk, target) => {
                if self.clones.insert(chunk, (target, from)).is_none() {
                    cx.set_timer(Timer::Own(Duty::Clone(chunk)), cx.config().clone_time);
                }
            }
            ToServer::Clone { chunk, blocks, master } => {
                if cx.stable().is_new(chunk) {
                    cx.write(Change::Create(chunk, blocks));
                    cx.fact(FileFact::Cloned { chunk: chunk.0 });
                }
                self.confirm(master, chunk, cx);
            }
            ToServer::Delete(chunks) => {
                for (chunk, needed) in chunks {
                    if (1..needed).contains(&cx.stable().version(chunk)) {
                        cx.write(Change::Drop { chunk, corrupt: false });
                    }
                }
            }
            ToServer::Push { piece, data, mut chain, client } => {
                self.pushed.insert(piece, (self.ticks, data.clone()));
                match chain.pop() {
                    Some(next) => cx.send(next, Message::Server(ToServer::Push { piece, data, chain, client })),
                    None => cx.send(client, Message::Client(ToClient::Pushed(piece))),
                }
            }
            ToServer::Mutate { piece, chunk, offset } => {
                if self.order(from, piece, chunk, offset, cx).is_none() {
                    cx.send(from, Message::Client(ToClient::Failed(piece.0, chunk)));
                }
            }
            ToServer::Apply(chunk, mutation) => self.on_apply(from, chunk, mutation, cx),
            ToServer::Applied(chunk, serial) => self.on_applied(from, chunk, serial, cx),
            ToServer::Read(request, chunk) => {
                let data = verified(chunk, cx)
                    .map(|replica| ToClient::Result(request, Reply::Data(chunk.0, replica.version, replica.blocks)));
                cx.send(from, Message::Client(data.unwrap_or(ToClient::Failed(request, chunk))));
            }
        }
    }

    fn set_version(&mut self, master: NodeId, chunk: Versioned, base: Option<Versioned>, cx: Cx) {
        let own = cx.stable().version(chunk.0);
        let change = match base {
            _ if !cx.stable().is_new(chunk) => None,
            Some((same, logged)) if same == chunk.0 => (own >= logged).then_some(Change::Version(chunk)),
            Some(parent) => verified(parent, cx).map(|parent| Change::Create(chunk, parent.blocks)),
            None => Some(Change::Create(chunk, Vec::new())),
        };
        change.into_iter().for_each(|change| cx.write(change));
        self.confirm(master, chunk, cx);
    }

    fn confirm(&mut self, master: NodeId, chunk: Versioned, cx: Cx) {
        if cx.stable().version(chunk.0) == chunk.1 {
            let stamp = self.stamp(cx);
            cx.send(master, Message::Master(ToMaster::VersionSet { stamp, at: cx.now(), chunk }));
        }
    }

    pub fn send_clone(&mut self, chunk: Versioned, cx: Cx) {
        let is_unchecked =
            |replica: &&Replica| cx.config().bugs.makes_if(Bug::CloneNotVerified, || !is_intact(replica));
        let unchecked = cx.stable().replicas.get(&chunk.0).filter(is_unchecked).cloned();
        let source = unchecked.or_else(|| verified(chunk, cx)).filter(|replica| replica.version == chunk.1);
        if let Some(((target, master), Replica { blocks, .. })) = self.clones.remove(&chunk).zip(source) {
            cx.send(target, Message::Server(ToServer::Clone { chunk, blocks, master }));
        }
    }

    /// Writes the next mutation. Returns `None` if the data or an intact replica is missing.
    pub fn apply(
        &self,
        chunk: Versioned,
        Mutation { serial, offset, data }: Mutation,
        ordered_at: Option<Nanos>,
        cx: Cx,
    ) -> Option<()> {
        let (mut blocks, start) = (verified(chunk, cx)?.blocks, offset as usize);
        let data = match data {
            Some(piece) => self.pushed.get(&piece)?.1.clone(),
            None => vec![Block::default(); cx.config().chunk_size as usize - start],
        };
        let changed = start..start + data.len();
        blocks.resize(blocks.len().max(changed.end), Block::default());
        blocks[changed.clone()].clone_from_slice(&data);
        cx.write(Change::Mutate { chunk, serial, blocks, changed, ordered_at });
        Some(())
    }

    fn on_apply(&mut self, primary: NodeId, chunk: Versioned, mutation: Mutation, cx: Cx) {
        let Some(mut serial) = cx.stable().exactly(chunk).map(|replica| replica.serial) else { return };
        if mutation.serial > serial {
            self.early.insert((chunk, mutation.serial), mutation);
        }
        while let Some(next) = self.early.remove(&(chunk, serial + 1)) {
            if self.apply(chunk, next, None, cx).is_none() {
                return;
            }
            serial += 1;
        }
        cx.send(primary, Message::Server(ToServer::Applied(chunk, serial)));
    }

    pub fn tick(&mut self, cx: Cx) {
        let config = cx.config();
        self.ticks += 1;
        self.pushed.retain(|_, (arrived, _)| *arrived + 4 * PATIENCE > self.ticks);
        self.early.retain(|(chunk, _), _| cx.stable().exactly(*chunk).is_some());
        let handles: Vec<Chunk> = cx.stable().replicas.keys().copied().collect();
        if !handles.is_empty() {
            // Chunks that nobody reads are verified in turn.
            verified((handles[self.ticks as usize % handles.len()], 0), cx);
            if config.chunk_servers(cx.nodes()).next() == Some(cx.id()) && cx.sometimes(config.bit_rot) {
                let damaged = handles[cx.choose(handles.len() as u64) as usize];
                cx.write(Change::Rot(damaged));
            }
        }
        let (extend, stamp) = (self.review_leases(cx), self.stamp(cx));
        cx.fact(FileFact::Extending { leases: extend.len() as u32 });
        let chunks = cx.stable().replicas.iter().map(|(chunk, replica)| (*chunk, replica.version)).collect();
        let heartbeat = Message::Master(ToMaster::Heartbeat { stamp, at: cx.now(), chunks, extend });
        NodeId::all(config.masters + config.shadows).for_each(|master| cx.send(master, heartbeat.clone()));
    }
}
