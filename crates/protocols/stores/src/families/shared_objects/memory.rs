//! One memory, with or without a store buffer for each client (Sewell et al. 2010, section 3.1).

use super::checks::{ACKNOWLEDGED_IS_STORED, BUFFERS_IN_ORDER, NOTHING_OVERDUE, READS_MATCH_STATE};
use super::requests::{Answer, Requests};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{ClientId, Nanos, NodeId, RequestId, SortedMap, Span};
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::CheckResults;
use splitbrain_families::store::sessions::Action;
use splitbrain_families::store::{Element, Key};

/// The node that holds the memory.
pub(super) const MACHINE: NodeId = NodeId::new(0);

/// A write as the disk shows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Write {
    pub request: RequestId,
    pub key: Key,
    pub value: Element,
}

/// The cells and the buffers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Memory {
    /// The time for which a write stays in a buffer. `None` if the memory has no buffers.
    stay: Option<Span>,
    cells: SortedMap<Key, Element>,
    /// The buffered writes of each client, starting with the oldest, each with the time when it became durable.
    buffers: SortedMap<ClientId, Vec<(Write, Nanos)>>,
    /// The last write that a client has added, with the value that was then in its cell.
    latest: Option<(RequestId, Option<Element>)>,
    /// For each write, the earliest time at which it may leave its buffer.
    earliest: Lookup<RequestId, Nanos>,
    /// Whether the run has had a test-and-set or a crash. Both empty a buffer early.
    has_fences: bool,
}

impl Memory {
    pub fn new(stay: Option<Span>) -> Self {
        Memory { stay, ..Memory::default() }
    }

    pub fn asked(&mut self, request: RequestId, action: Action, results: &CheckResults) {
        self.has_fences |= matches!(action, Action::TestAndSet(..));
        if let (Some(stay), Some(time)) = (self.stay, results.time())
            && !action.reads_only()
        {
            self.earliest.entry(request).or_insert(time.now + stay.min);
        }
    }

    pub fn crashed(&mut self) {
        self.has_fences = true;
    }

    pub fn lost(&mut self) {
        self.cells.clear();
        self.buffers.clear();
    }

    fn buffer(&self, client: ClientId) -> &[(Write, Nanos)] {
        self.buffers.get(&client).map_or(&[], Vec::as_slice)
    }

    /// Adds a write to its buffer, without any check.
    pub fn enqueue(&mut self, write: Write, now: Nanos) {
        self.buffers.entry(write.request.client).or_default().push((write, now));
    }

    /// Puts a write into its cell, without any check.
    pub fn store(&mut self, write: Write) {
        self.buffers.entry(write.request.client).or_default().retain(|(other, _)| *other != write);
        self.cells.insert(write.key, write.value);
    }

    /// Checks a new write, which must go into a buffer if it is a plain one and the memory has buffers.
    fn added(&mut self, node: NodeId, write: Write, is_buffered: bool, all: &mut Requests, results: &mut CheckResults) {
        let Write { request, key, value } = write;
        self.latest = Some((request, self.cells.get(&key).copied()));
        let Some(op) = all.wrote(node, request, key, value, results) else { return };

        let must_wait = self.stay.is_some() && !matches!(op.action, Action::TestAndSet(..));
        results.require(BUFFERS_IN_ORDER, is_buffered == must_wait, || {
            let mistake = if is_buffered { "waits in a store buffer" } else { "bypasses its store buffer" };
            evidence!("wrong-buffering", "{request} (`{op}`) {mistake}")
        });
    }

    pub fn buffered(&mut self, node: NodeId, write: Write, requests: &mut Requests, results: &mut CheckResults) {
        self.added(node, write, true, requests, results);
        self.enqueue(write, results.time().map_or(Nanos::ZERO, |time| time.now));
    }

    /// Checks a write that reaches the memory.
    pub fn flushed(&mut self, node: NodeId, write: Write, requests: &mut Requests, results: &mut CheckResults) {
        let request = write.request;
        let buffer = self.buffer(request.client);
        let overtaken = buffer.first().map(|(oldest, _)| oldest.request).filter(|oldest| *oldest != request);
        results.require(BUFFERS_IN_ORDER, overtaken.is_none(), || {
            evidence!(
                "out-of-order",
                "{request} reaches the memory while an earlier write of its client is still buffered"
            )
        });

        if buffer.iter().any(|(other, _)| *other == write) {
            self.check_stay(request, results);
        } else {
            self.added(node, write, false, requests, results);
        }
        self.store(write);
    }

    fn check_stay(&mut self, request: RequestId, results: &mut CheckResults) {
        let (Some(earliest), Some(time)) = (self.earliest.remove(&request), results.time()) else { return };
        if time.clocks_are_true && !self.has_fences {
            results.require(BUFFERS_IN_ORDER, time.now >= earliest, || {
                evidence!(
                    "left-early",
                    "{request} leaves its store buffer at {}, but must stay until {earliest}",
                    time.now
                )
            });
        }
    }

    pub fn answered(&self, answer: &Answer, results: &mut CheckResults) {
        let Some(key) = answer.action().key() else { return };
        if answer.action().reads_only() {
            let own = self.buffer(answer.request.client).iter().rfind(|(write, _)| write.key == key);
            let expected = own.map(|(write, _)| write.value).or(self.cells.get(&key).copied());
            return Self::check_read(answer, expected, results);
        }

        // The reply to a write directly follows its record.
        let latest = self.latest.filter(|(request, _)| *request == answer.request);
        results.require(ACKNOWLEDGED_IS_STORED, latest.is_some(), || {
            evidence!("write-missing", "{}, but the write is neither in the memory nor in a buffer", answer.describe())
        });
        if let (Action::TestAndSet(..), Some((_, replaced))) = (answer.action(), latest) {
            Self::check_read(answer, replaced, results);
        }
    }

    fn check_read(answer: &Answer, expected: Option<Element>, results: &mut CheckResults) {
        results.require(READS_MATCH_STATE, answer.reply.values() == expected.as_slice(), || {
            evidence!(
                "wrong-read",
                "{}, but the memory has {:?} for this client",
                answer.describe(),
                expected.as_slice()
            )
        });
    }

    /// Checks that every write that had to leave its buffer before `then` has left it.
    pub fn check_flushed(&self, then: Nanos, results: &mut CheckResults) {
        let Some(stay) = self.stay else { return };
        for (write, since) in self.buffers.values().flatten() {
            results.require(NOTHING_OVERDUE, *since + stay.max >= then, || {
                evidence!(
                    "left-late",
                    "{} has been in its store buffer since {since}, for more than {}",
                    write.request,
                    stay.max
                )
            });
        }
    }
}
