//! The master: it applies its log, answers clients, and collects garbage. A shadow master has no log and only locates.

use super::Bug;
use super::config::PATIENCE;
use super::locations::Locations;
use super::message::{Intent, Location, Lookup, Message, ToClient, ToMaster, ToServer, Versioned};
use super::metadata::{Command, Metadata};
use super::node::Cx;
use super::versions::{Goal, Lease, Renewal};
use crate::families::chunked_files::{Chunk, FileFact, Op, Reply};
use splitbrain_consensus::hosted::{Next, Replica};
use splitbrain_core::node::{Nanos, NodeId, RequestId, SortedMap};
use splitbrain_parts::session::Standing;
use splitbrain_parts::waiting::Waiting;

#[derive(Clone, Debug, Default)]
pub struct Master {
    pub log: Option<Replica>,
    pub metadata: Metadata,
    pub locations: Locations,
    /// The time at which this node began to act. The other fields matter only while it does.
    pub took_over: Option<Nanos>,
    pub leases: SortedMap<Chunk, Lease>,
    pub renewals: SortedMap<Chunk, Renewal>,
    /// Clients that wait for a chunk or a lease, and snapshots that wait for the end of leases. They ask again.
    lookups: Vec<(NodeId, Lookup)>,
    snapshots: Waiting<(Op, NodeId)>,
    /// Readers that wait until the other masters have confirmed this one, each with the name of that question.
    readers: Vec<(RequestId, NodeId, Lookup)>,
}

impl Master {
    pub fn start(cx: Cx) -> Self {
        let log = (cx.id().index() < cx.config().masters as usize).then(|| Replica::start((), cx));
        Master { log, metadata: Metadata::new(cx.config()), ..Master::default() }
    }

    pub fn append(&mut self, command: Command, cx: Cx) {
        if let Some(log) = &mut self.log {
            log.append((), cx.stable().life, command, cx);
        }
    }

    /// Applies committed entries, and follows changes of the leadership.
    pub fn catch_up(&mut self, cx: Cx) {
        self.took_over = self.took_over.filter(|_| self.log.as_ref().is_some_and(Replica::leads));
        while let Some(next) = self.log.as_mut().and_then(|log| log.next((), cx)) {
            let command = match next {
                Next::Execute(command) => command,
                Next::Confirmed(name) => {
                    self.on_confirmed(name, cx);
                    continue;
                }
            };
            self.metadata.apply(&command, cx.config()).into_iter().for_each(|fact| cx.fact(fact));
            if self.took_over.is_some() {
                self.react(&command, cx);
            }
        }
        let Some(log) = &mut self.log else { return };
        log.compact((), cx, || Command::Restore(Box::new(self.metadata.clone())));
        if self.took_over.is_none() && log.leads_up_to_date() {
            (self.took_over, self.leases, self.renewals) = (Some(cx.now()), SortedMap::new(), SortedMap::new());
            cx.fact(FileFact::TookOver { index: self.metadata.index, at: cx.now() });
        }
    }

    fn react(&mut self, command: &Command, cx: Cx) {
        match *command {
            Command::Request(request, ref op, client) => match self.metadata.sessions.standing(request) {
                Standing::Executed(reply) => cx.send(client, Message::Client(ToClient::Result(request, reply.clone()))),
                Standing::Fresh if matches!(op, Op::Snapshot(..)) => {
                    self.snapshots.insert(request, (op.clone(), client));
                    self.seal(cx);
                }
                Standing::Fresh | Standing::Stale => {}
            },
            Command::Allocate(path, _) => self.look_again(|_, lookup| lookup.path == path, cx),
            Command::Reserve(chunk) => self.on_reserved(chunk, cx),
            Command::Commit { chunk, .. } => {
                self.on_committed(chunk, cx);
                self.seal(cx);
                self.look_again(
                    |metadata, lookup| find(metadata, lookup).is_some_and(|(_, found)| found == Some(chunk.0)),
                    cx,
                );
            }
            Command::Extend(chunk, since) => self.extend(chunk, since, cx),
            Command::Restore(_) => {}
        }
    }

    /// Ends the leases that delay snapshots, and logs the snapshots that nothing delays any more.
    fn seal(&mut self, cx: Cx) {
        while let Some((request, (op, client))) = self.snapshots.take(|(op, _)| self.metadata.unsealed(op).is_empty()) {
            self.append(Command::Request(request, op, client), cx);
        }
        for chunk in self.snapshots.iter().flat_map(|(_, (op, _))| self.metadata.unsealed(op)).collect::<Vec<_>>() {
            self.renew(chunk, Goal::Seal, cx);
        }
    }

    fn look_again(&mut self, concerns: impl Fn(&Metadata, &Lookup) -> bool, cx: Cx) {
        for (client, lookup) in
            self.lookups.extract_if(.., |(_, lookup)| concerns(&self.metadata, lookup)).collect::<Vec<_>>()
        {
            self.locate(client, lookup, cx);
        }
    }

    fn locate(&mut self, client: NodeId, lookup: Lookup, cx: Cx) {
        let Lookup { request, path, intent, .. } = lookup;

        // Only the log can confirm that something is missing, because this master may have been replaced.
        match (find(&self.metadata, &lookup), intent) {
            (None | Some((_, None)), Intent::Read) => {
                self.append(Command::Request(request, Op::Read(path, lookup.index), client), cx);
            }
            (None, Intent::Write | Intent::Append) => {
                self.append(Command::Request(request, Op::Append(path, Vec::new()), client), cx);
            }
            (Some((_, Some(chunk))), Intent::Read) => self.locate_for_read(client, &lookup, chunk, cx),
            (Some((index, chunk)), Intent::Write | Intent::Append) => match self.lease_for(&lookup, index, chunk, cx) {
                Some((chunk, replicas)) => self.send_location(client, &lookup, Location { index, chunk, replicas }, cx),
                None => {
                    // A client has one open request, so it has given up the earlier ones.
                    self.lookups.retain(|(_, other)| other.request.client != request.client);
                    self.lookups.push((client, lookup));
                }
            },
        }
    }

    /// Names the servers that have the data of a chunk. Until a copy is complete, that is the data of its original.
    fn locate_for_read(&self, client: NodeId, lookup: &Lookup, chunk: Chunk, cx: Cx) {
        let base = self.metadata.base(chunk);
        let is_copy = || base.is_some_and(|(original, _)| original != chunk);
        let is_overlooked = cx.config().bugs.makes_if(Bug::UnfinishedCopyReadAsEmpty, is_copy);
        let Some(base) = base.filter(|_| !is_overlooked) else {
            // The chunk has never had a lease, so it is empty.
            cx.fact(FileFact::Consulted { request: lookup.request });
            let empty = Reply::Data(chunk, 0, Vec::new());
            return cx.send(client, Message::Client(ToClient::Result(lookup.request, empty)));
        };

        // If no server has reported the chunk yet, the client asks again.
        let replicas: Vec<NodeId> = self.locations.of(base).collect();
        if !replicas.is_empty() {
            self.send_location(client, lookup, Location { index: lookup.index, chunk: base, replicas }, cx);
        }
    }

    fn send_location(&self, client: NodeId, lookup: &Lookup, location: Location, cx: Cx) {
        assert!(!location.replicas.is_empty(), "a location of {} has no replica", lookup.path);
        let (chunk, version) = location.chunk;

        cx.fact(FileFact::Consulted { request: lookup.request });
        cx.fact(FileFact::Located { chunk, version, replicas: location.replicas.clone(), shadow: self.log.is_none() });
        cx.send(client, Message::Client(ToClient::Location((lookup.request, lookup.index), location)));
    }

    /// Returns the replicas under a valid lease, or takes the next step towards one.
    fn lease_for(
        &mut self,
        lookup: &Lookup,
        index: u32,
        chunk: Option<Chunk>,
        cx: Cx,
    ) -> Option<(Versioned, Vec<NodeId>)> {
        if self.snapshots.iter().any(|(_, (op, _))| matches!(op, Op::Snapshot(from, _) if *from == lookup.path)) {
            return None;
        }
        let Some(chunk) = chunk.filter(|chunk| self.metadata.chunks[chunk].references == 1) else {
            self.append(Command::Allocate(lookup.path, index), cx);
            return None;
        };
        match self.leases.get(&chunk).filter(|lease| cx.now() < lease.until && !self.renewals.contains_key(&chunk)) {
            Some(lease) => Some(((chunk, lease.version), lease.replicas.clone())),
            None => {
                self.renew(chunk, Goal::Lease, cx);
                None
            }
        }
    }

    /// Asks whether this master still leads. Leases keep writers from a master that has been replaced, but not readers.
    fn confirm_for(&mut self, client: NodeId, lookup: Lookup, cx: Cx) {
        let Some(log) = &mut self.log else { return };
        let name = log.confirm((), cx.stable().life, cx);

        // A client has one open request, so it has given up the earlier ones.
        let is_given_up = |other: RequestId| other.client == lookup.request.client && other != lookup.request;
        self.readers.retain(|(_, _, other)| !is_given_up(other.request));
        self.readers.push((name, client, lookup));
    }

    fn on_confirmed(&mut self, name: RequestId, cx: Cx) {
        let Some(place) = self.readers.iter().position(|(own, ..)| *own == name) else { return };
        let (_, client, lookup) = self.readers.remove(place);
        if self.took_over.is_some() {
            self.locate(client, lookup, cx);
        }
    }

    pub fn on_message(&mut self, from: NodeId, message: ToMaster, cx: Cx) {
        let acts = self.took_over.is_some();
        match message {
            ToMaster::Request(request, op) if acts => {
                if cx.config().bugs.makes(Bug::ReplyBeforeLog)
                    && let Some(reply) = self.metadata.clone().execute(&op, cx.config())
                {
                    cx.send(from, Message::Client(ToClient::Result(request, reply)));
                }
                self.append(Command::Request(request, op, from), cx);
            }
            ToMaster::Locate(lookup) if acts && lookup.intent == Intent::Read && has_rivals(cx) => {
                self.confirm_for(from, lookup, cx);
            }
            ToMaster::Locate(lookup) if acts || self.log.is_none() => self.locate(from, lookup, cx),
            ToMaster::Heartbeat { stamp, at, chunks, extend } => {
                self.locations.report(from, stamp, &chunks, true, cx);
                if acts {
                    self.collect_garbage(from, &chunks, cx);
                    extend.into_iter().for_each(|chunk| self.append(Command::Extend(chunk, at), cx));
                }
            }
            ToMaster::VersionSet { stamp, at, chunk } if acts => {
                self.locations.report(from, stamp, &[chunk], false, cx);
                self.on_version_set(from, chunk, at, cx);
            }
            ToMaster::Released(chunk) if acts => self.on_released(from, chunk, cx),
            ToMaster::Checkpoint(newer) if newer.index > self.metadata.index => {
                cx.fact(FileFact::Copied { index: newer.index });
                self.metadata = *newer;
            }
            ToMaster::Request(..)
            | ToMaster::Locate(_)
            | ToMaster::VersionSet { .. }
            | ToMaster::Released(_)
            | ToMaster::Checkpoint(_) => {}
        }
    }

    /// Names a server's stale and orphaned replicas (sections 4.4 and 4.5). A newer handle comes from a later master.
    fn collect_garbage(&self, server: NodeId, chunks: &[Versioned], cx: Cx) {
        let garbage = |(chunk, has): &Versioned| {
            let needed = self.metadata.chunks.get(chunk).map_or(u32::MAX, |info| info.version);
            (*has < needed && chunk.0 <= self.metadata.handles).then_some((*chunk, needed))
        };
        let garbage: Vec<Versioned> = chunks.iter().filter_map(garbage).collect();
        if !garbage.is_empty() {
            cx.send(server, Message::Server(ToServer::Delete(garbage)));
        }
    }

    pub fn tick(&mut self, cx: Cx) {
        self.locations.ticks += 1;
        if self.took_over.is_none() {
            return;
        }

        for server in self.locations.alive() {
            // One interval can pass between two reports that are both on time.
            let heartbeats = self.locations.silence(server);
            if heartbeats > 2 {
                cx.fact(FileFact::Missed { server, heartbeats });
            }
        }

        self.leases.retain(|chunk, _| self.metadata.chunks.contains_key(chunk));
        self.repeat_renewals(cx);

        // A master that has just started must first hear from the servers.
        if self.locations.ticks > PATIENCE {
            self.replicate(cx);
        }

        // Clones come first: a chunk with too few replicas cannot be sealed, and the attempt would keep its clone away.
        self.seal(cx);

        let config = cx.config();
        for shadow in (config.masters..config.masters + config.shadows).map(NodeId::new) {
            cx.send(shadow, Message::Master(ToMaster::Checkpoint(Box::new(self.metadata.clone()))));
        }
    }
}

/// Returns the index that a client means and the chunk there, if the file exists.
fn find(metadata: &Metadata, lookup: &Lookup) -> Option<(u32, Option<Chunk>)> {
    let file = metadata.files.get(&lookup.path)?;
    let last = file.keys().next_back().filter(|_| lookup.intent == Intent::Append);
    let index = last.map_or(lookup.index, |last| lookup.index.max(*last));
    Some((index, file.get(&index).copied()))
}

fn has_rivals(cx: Cx) -> bool {
    cx.config().masters > 1
}
