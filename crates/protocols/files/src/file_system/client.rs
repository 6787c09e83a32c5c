//! The client library (sections 2.4 and 3.1). It caches locations, splits writes at chunk boundaries, and retries.

use super::Bug;
use super::message::{Intent, Location, Lookup, Message, ToClient, ToMaster, ToServer};
use super::node::{Cx, Duty, Timer};
use crate::families::chunked_files::{Block, Extent, FileFact, Op, Path, Reply};
use splitbrain_core::node::{Nanos, NodeId, Outcome, RequestId, SortedMap};
use splitbrain_parts::waiting::Waiting;

const ATTEMPTS_MAX: u32 = 50;

#[derive(Clone, Debug)]
struct Call {
    op: Op,
    /// The index of the current chunk.
    index: u32,
    location: Option<Location>,
    written: Vec<Extent>,
    attempts: u32,
}

impl Call {
    /// Returns the key in the cache, unless the operation concerns only the namespace.
    fn place(&self) -> Option<(Path, Intent, u32)> {
        match self.op {
            Op::Read(path, _) => Some((path, Intent::Read, self.index)),
            Op::Write(path, ..) => Some((path, Intent::Write, self.index)),
            Op::Append(path, _) => Some((path, Intent::Append, 0)),
            Op::Create(_) | Op::Delete(_) | Op::Rename(..) | Op::Snapshot(..) => None,
        }
    }

    /// Returns the offset and the data for the current chunk.
    fn part(&self, size: u32) -> (Option<u32>, &[Block]) {
        match &self.op {
            Op::Write(_, offset, data) => {
                let [from, to] = [self.index, self.index + 1]
                    .map(|index| data.len().min((index * size).saturating_sub(*offset) as usize));
                (Some(offset.saturating_sub(self.index * size)), &data[from..to])
            }
            Op::Append(_, data) => (None, data),
            Op::Read(..) | Op::Create(_) | Op::Delete(_) | Op::Rename(..) | Op::Snapshot(..) => (None, &[]),
        }
    }

    fn contact(&mut self, request: RequestId, location: Location, cx: Cx) {
        self.index = location.index;
        let mut chain = location.replicas.clone();
        // The nearest replica comes first. After a failure, the next one does.
        let nearest = chain.iter().position(|replica| *replica >= cx.id()).unwrap_or(0);
        let first = chain.remove((nearest + self.attempts as usize) % chain.len());
        let message = match self.part(cx.config().chunk_size).1 {
            [] => ToServer::Read(request, location.chunk),
            data => ToServer::Push { piece: (request, self.index), data: data.to_vec(), chain, client: cx.id() },
        };
        cx.send(first, Message::Server(message));
        cx.set_timer(Timer::Own(Duty::Retry(request)), cx.config().heartbeat * u64::from(cx.config().copies.max(2)));
        self.location = Some(location);
    }
}

#[derive(Clone, Debug, Default)]
pub struct Client {
    calls: Waiting<Call>,
    cache: SortedMap<(Path, Intent, u32), (Nanos, Location)>,
}

impl Client {
    pub fn open(&self) -> usize {
        self.calls.iter().len()
    }

    pub fn on_request(&mut self, request: RequestId, op: Op, cx: Cx) {
        let config = cx.config();
        let now = cx.now();

        // An old location can name a stale replica, or a chunk that the file no longer has.
        self.cache.retain(|_, (since, _)| now < *since + config.cache);

        let index = match op {
            Op::Read(_, index) => index,
            Op::Write(_, offset, _) => offset / config.chunk_size,
            Op::Append(_, ref data) if data.len() > config.chunk_size as usize => {
                return cx.reply(request, Outcome::Refused("a record must fit into a chunk"));
            }
            Op::Append(..) => 0,
            Op::Create(path) | Op::Delete(path) | Op::Rename(path, _) | Op::Snapshot(path, _) => {
                // Later operations through this node must see the change.
                self.cache.retain(|(cached, ..), _| *cached != path);
                0
            }
        };

        let mut call = Call { op, index, location: None, written: Vec::new(), attempts: 0 };
        match call.place().and_then(|place| self.cache.get_mut(&place)) {
            Some((since, location)) => {
                cx.fact(FileFact::CacheUsed { age: now.saturating_sub(*since) });
                if config.bugs.makes(Bug::CacheNeverExpires) {
                    *since = now;
                }
                call.contact(request, location.clone(), cx);
            }
            None => ask_master(request, &mut call, cx),
        }
        self.calls.insert(request, call);
    }

    pub fn retry(&mut self, request: RequestId, cx: Cx) {
        let Some(call) = self.calls.get_mut(request) else { return };
        call.attempts += 1;
        if let Some(place) = call.place() {
            self.cache.remove(&place);
        }
        if call.attempts < ATTEMPTS_MAX {
            ask_master(request, call, cx)
        } else {
            self.finish(request, Outcome::Unknown, cx)
        }
    }

    fn finish(&mut self, request: RequestId, outcome: Outcome<Reply>, cx: Cx) {
        if self.calls.remove(request).is_some() {
            cx.cancel_timer(Timer::Own(Duty::Retry(request)));
            cx.reply(request, outcome);
        }
    }

    pub fn on_message(&mut self, message: ToClient, cx: Cx) {
        let (ToClient::Result(request, _)
        | ToClient::Failed(request, _)
        | ToClient::Location((request, _), _)
        | ToClient::Pushed((request, _))
        | ToClient::Mutated((request, _), ..)) = message;
        let (Some(call), size) = (self.calls.get_mut(request), cx.config().chunk_size) else { return };
        let current = (request, call.index);
        match (message, &call.location) {
            (ToClient::Result(_, reply), _) => self.finish(request, Outcome::Done(reply), cx),
            (ToClient::Location(piece, location), None) if piece == current => {
                self.cache.extend(call.place().map(|place| (place, (cx.now(), location.clone()))));
                cx.fact(FileFact::Cached { request, at: cx.now() });
                call.contact(request, location, cx);
            }
            (ToClient::Pushed(piece), Some(Location { chunk, replicas, .. })) if piece == current => {
                cx.send(
                    replicas[0],
                    Message::Server(ToServer::Mutate { piece, chunk: *chunk, offset: call.part(size).0 }),
                );
            }
            (ToClient::Mutated(piece, chunk, mutation), Some(location))
                if (piece, chunk) == (current, location.chunk) =>
            {
                let extent = Extent {
                    chunk: chunk.0,
                    order: (chunk.1, mutation.serial),
                    offset: mutation.offset,
                    replicas: location.replicas.clone(),
                };
                call.written.extend(mutation.data.map(|_| extent));
                call.index += 1;
                // A record that did not fit continues in the next chunk, like the rest of a write.
                if mutation.data.is_none() || matches!(call.part(size), (Some(_), [_, ..])) {
                    return ask_master(request, call, cx);
                }
                let written = std::mem::take(&mut call.written);
                self.finish(request, Outcome::Done(Reply::Written(written)), cx);
            }
            (ToClient::Failed(_, chunk), Some(location)) if chunk == location.chunk => {
                cx.set_timer(Timer::Own(Duty::Retry(request)), cx.config().heartbeat * u64::from(call.attempts > 0));
            }
            (ToClient::Location(..) | ToClient::Pushed(_) | ToClient::Mutated(..) | ToClient::Failed(..), _) => {}
        }
    }
}

/// Asks all masters, of which one acts. A repeated read also asks the shadow masters (section 5.1.3).
fn ask_master(request: RequestId, call: &mut Call, cx: Cx) {
    call.location = None;
    let message = match call.place() {
        Some((path, intent, _)) => ToMaster::Locate(Lookup { request, path, index: call.index, intent }),
        None => ToMaster::Request(request, call.op.clone()),
    };
    let shadows = if call.attempts > 0 && matches!(call.op, Op::Read(..)) { cx.config().shadows } else { 0 };
    NodeId::all(cx.config().masters + shadows).for_each(|master| cx.send(master, Message::Master(message.clone())));
    cx.set_timer(Timer::Own(Duty::Retry(request)), cx.config().heartbeat);
}
