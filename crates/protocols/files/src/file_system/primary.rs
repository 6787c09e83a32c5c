//! The primary of a chunk: it orders mutations while it has the lease (sections 3.1 and 3.3).

use super::config::PATIENCE;
use super::message::{Message, Mutation, Piece, ToClient, ToMaster, ToServer, Versioned};
use super::node::{Change, Cx};
use super::server::{Replica, Server};
use super::{Bug, Config};
use crate::families::chunked_files::FileFact;
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{Nanos, NodeId, SortedMap};
use splitbrain_parts::quorum::majority;
use std::collections::VecDeque;

/// A mutation that some secondary lacks, with its client and the tick at which it began.
#[derive(Clone, Copy, Debug)]
struct Open {
    piece: Piece,
    mutation: Mutation,
    client: NodeId,
    began: u64,
}

#[derive(Clone, Debug, Default)]
pub struct Primary {
    until: Nanos,
    /// The last serial number that each secondary has applied.
    applied: SortedMap<NodeId, u32>,
    open: VecDeque<Open>,
    /// The completed mutations, for clients that ask again.
    done: Lookup<Piece, Mutation>,
    /// Whether the lease was used since the last heartbeat.
    is_used: bool,
}

impl Server {
    /// The lease counts from the server's own request, so it ends here before it ends at the master.
    pub fn on_lease(&mut self, chunk: Versioned, secondaries: Vec<NodeId>, since: Nanos, cx: Cx) {
        if cx.stable().exactly(chunk).is_none_or(|replica| replica.is_released) {
            return;
        }
        let lease = cx.config().lease;
        let until = if cx.config().bugs.makes(Bug::LeaseCountedFromArrival) {
            cx.now() + lease
        } else {
            since + Nanos(lease.0 / 10 * 9)
        };
        let primary = self.leases.entry(chunk).or_insert_with(|| Primary {
            applied: secondaries.into_iter().map(|node| (node, 0)).collect(),
            ..Primary::default()
        });
        primary.until = primary.until.max(until);
    }

    pub fn release(&mut self, chunk: Versioned, cx: Cx) {
        self.leases.remove(&chunk);
        cx.write(Change::Release(chunk));
        NodeId::all(cx.config().masters).for_each(|master| cx.send(master, Message::Master(ToMaster::Released(chunk))));
    }

    /// Gives a mutation the next serial number. Returns `None` if the client must ask the master again.
    pub fn order(&mut self, client: NodeId, piece: Piece, chunk: Versioned, offset: Option<u32>, cx: Cx) -> Option<()> {
        // After the lease, the master may have given the chunk to another primary.
        let primary = self.leases.get(&chunk).filter(|primary| cx.now() < primary.until)?;

        // A client that asks again gets the same answer, so its mutation is not repeated under this lease.
        if let Some(mutation) = primary.done.get(&piece) {
            cx.send(client, Message::Client(ToClient::Mutated(piece, chunk, *mutation)));
            return Some(());
        }
        if primary.open.iter().any(|open| open.piece == piece) {
            return Some(());
        }

        // A record that does not fit is replaced by padding, and its client goes on to the next chunk.
        let replica = cx.stable().exactly(chunk)?;
        let length = self.pushed.get(&piece)?.1.len() as u32;
        let offset = offset.unwrap_or_else(|| primary.append_offset(replica, cx.config()));
        let fits = offset + length <= cx.config().chunk_size;
        let mutation = Mutation { serial: replica.serial + 1, offset, data: fits.then_some(piece) };
        self.apply(chunk, mutation, Some(cx.now()), cx)?;
        cx.fact(FileFact::Admitted { chunk: chunk.0, version: chunk.1, request: piece.0, position: piece.1 });

        let primary = self.leases.get_mut(&chunk).expect("the lease was found above");
        primary.is_used = true;
        primary.open.push_back(Open { piece, mutation, client, began: self.ticks });
        primary.send(chunk, mutation, cx);
        primary.answer(chunk, cx);
        Some(())
    }

    pub fn on_applied(&mut self, from: NodeId, chunk: Versioned, serial: u32, cx: Cx) {
        let Some(primary) = self.leases.get_mut(&chunk) else { return };
        if let Some(last) = primary.applied.get_mut(&from) {
            // Answers can overtake each other.
            *last = serial.max(*last);
        }
        primary.answer(chunk, cx);
    }

    /// Repeats open mutations, and gives up leases that have ended or have a silent secondary. Returns those to extend.
    pub fn review_leases(&mut self, cx: Cx) -> Vec<Versioned> {
        let (mut used, mut ended) = (Vec::new(), Vec::new());
        for (chunk, primary) in self.leases.iter_mut() {
            let is_stuck = primary.open.front().is_some_and(|open| open.began + PATIENCE <= self.ticks);
            if is_stuck || cx.now() >= primary.until && primary.open.is_empty() || cx.stable().exactly(*chunk).is_none()
            {
                ended.push(*chunk);
                continue;
            }
            primary.open.iter().for_each(|open| primary.send(*chunk, open.mutation, cx));
            used.extend(std::mem::take(&mut primary.is_used).then_some(*chunk));
        }
        ended.into_iter().for_each(|chunk| self.release(chunk, cx));
        used
    }
}

impl Primary {
    /// Returns the offset for the next record: the end of the replica, which includes all open mutations.
    fn append_offset(&self, replica: &Replica, config: &Config) -> u32 {
        if let Some(open) = self.open.front()
            && config.bugs.makes(Bug::AppendReusesOffset)
        {
            return open.mutation.offset;
        }
        replica.blocks.len() as u32
    }

    fn send(&self, chunk: Versioned, mutation: Mutation, cx: Cx) {
        for (secondary, _) in self.applied.iter().filter(|(_, last)| **last < mutation.serial) {
            cx.send(*secondary, Message::Server(ToServer::Apply(chunk, mutation)));
        }
    }

    fn answer(&mut self, chunk: Versioned, cx: Cx) {
        let all = self.applied.len() as u32 + 1;
        while let Some(&Open { piece, mutation, client, .. }) = self.open.front() {
            let count = self.applied.values().filter(|last| **last >= mutation.serial).count() as u32 + 1;
            if count < all && !(count >= majority(all) && cx.config().bugs.makes(Bug::MajorityAcknowledges)) {
                break;
            }
            self.open.pop_front();
            self.done.insert(piece, mutation);
            cx.send(client, Message::Client(ToClient::Mutated(piece, chunk, mutation)));
        }
    }
}
