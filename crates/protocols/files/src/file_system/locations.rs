//! Which servers are alive and what they store (section 2.6.2). Masters learn this only from the servers.

use super::config::PATIENCE;
use super::message::{Stamp, Versioned};
use super::node::Cx;
use crate::families::chunked_files::{Chunk, FileFact};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{NodeId, SortedMap};

#[derive(Clone, Debug, Default)]
struct Report {
    stamp: Stamp,
    heard: u64,
    chunks: Vec<Versioned>,
}

#[derive(Clone, Debug, Default)]
pub struct Locations {
    /// The number of heartbeat intervals since this node's start.
    pub ticks: u64,
    servers: SortedMap<NodeId, Report>,
    /// The version of each chunk at each of its servers.
    replicas: Lookup<Chunk, SortedMap<NodeId, u32>>,
    /// The server that has received the last new replica.
    last_chosen: NodeId,
}

impl Locations {
    /// Takes in a report. If it is complete, the server has no other replicas.
    pub fn report(&mut self, server: NodeId, stamp: Stamp, chunks: &[Versioned], is_complete: bool, cx: Cx) {
        let known = self.servers.entry(server).or_default();

        // A heartbeat that was overtaken lacks the server's newest replicas.
        if is_complete && stamp <= known.stamp {
            return;
        }
        (known.stamp, known.heard) = (stamp.max(known.stamp), self.ticks);
        if known.chunks == chunks {
            return;
        }

        cx.fact(FileFact::Heard { server, life: stamp.0, number: stamp.1, complete: is_complete });
        if is_complete {
            for (chunk, _) in known.chunks.drain(..) {
                self.replicas.entry(chunk).or_default().remove(&server);
            }
        }
        for (chunk, version) in chunks {
            known.chunks.push((*chunk, *version));
            let highest = self.replicas.entry(*chunk).or_default().entry(server).or_default();
            *highest = (*version).max(*highest);
        }
    }

    fn is_alive(&self, server: NodeId) -> bool {
        self.servers.get(&server).is_some_and(|known| known.heard + PATIENCE > self.ticks)
    }

    pub fn alive(&self) -> impl Iterator<Item = NodeId> {
        self.servers.keys().copied().filter(|server| self.is_alive(*server))
    }

    /// Returns the number of heartbeat intervals since a server's last report.
    pub fn silence(&self, server: NodeId) -> u64 {
        self.ticks - self.servers[&server].heard
    }

    /// Iterates over the live servers that have at least this version.
    pub fn of(&self, (chunk, version): Versioned) -> impl Iterator<Item = NodeId> {
        let replicas = self.replicas.get(&chunk).into_iter().flatten();
        replicas.filter(move |(server, has)| **has >= version && self.is_alive(**server)).map(|(server, _)| *server)
    }

    /// Chooses a server for a new replica. The servers take turns, so that their disks fill evenly.
    pub fn choose(&mut self, except: &[NodeId]) -> Option<NodeId> {
        self.last_chosen = self
            .alive()
            .filter(|server| !except.contains(server))
            .min_by_key(|server| (*server <= self.last_chosen, *server))?;
        Some(self.last_chosen)
    }
}
