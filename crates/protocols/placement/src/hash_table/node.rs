//! The hash table as a [`Node`]: the start, the dispatch of events, and what must be on disk before each message is
//! sent.

use crate::families::replicated_store::{ReplicatedStore, StoreFact};
use crate::hash_table::{Change, Config, Disk, HashTable, Message, RingView, Timer, View};
use splitbrain_core::compact::Cached;
use splitbrain_core::node::{
    Context, Fact, Node, NodeId, NotDurable, Record, RequestId, Requires, SortedMap, SortedSet,
};
use splitbrain_families::store::Op;
use splitbrain_parts::quorum::Tally;
use std::sync::Arc;

impl Node for HashTable {
    type Family = ReplicatedStore;
    type Config = Config;
    type Stable = Disk;
    type Message = Message;
    type Timer = Timer;
    type View = View;

    fn start(cx: &mut Context<Self>) -> Self {
        let Config { copies, reads, writes, master, .. } = *cx.config();
        cx.fact(StoreFact::Configured { copies, reads, writes, master });
        cx.write(Change::Start { generation: cx.stable().generation + 1 });
        let view = cx.stable().view.clone().unwrap_or_else(|| {
            let first = Arc::new(RingView::first(cx.config(), cx.nodes(), cx.salt()));
            cx.write(Change::Adopt(first.clone()));
            first
        });

        let mut node = HashTable {
            view,
            pending: SortedMap::new(),
            pulled: SortedMap::new(),
            heard: Self::first_beats(cx),
            partners: Cached(None),
            partner: cx.id(),
            complete: Tally::default(),
            dead: SortedSet::new(),
        };

        cx.set_timer(Timer::Gossip, cx.config().gossip);
        if let Some(interval) = cx.config().anti_entropy {
            cx.set_timer(Timer::AntiEntropy, interval);
        }
        node.set_administrator_timer(cx);

        // A crash may have interrupted the change to this ring.
        node.drop_unowned_copies(cx);
        node.begin_pulls(cx);
        node
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Gossip { ring, beats } => self.on_gossip(from, ring, &beats, cx),
            Message::Behind { ring } => self.compare_rings(from, ring, cx),
            Message::Ring(view) => self.on_ring(view, cx),
            Message::Read { request, ring, key } => self.on_read(from, request, ring, key, cx),
            Message::ReadReply { request, ring, copy, .. } => self.on_read_reply(from, request, ring, copy, cx),
            Message::Write { request, ring, key, copy } => self.on_write(from, request, ring, key, &copy, cx),
            Message::Written { request, ring, writes, .. } => self.on_written(from, request, ring, &writes, cx),
            Message::Repair { ring, key, copy } => {
                self.on_repair(ring, key, &copy, cx);
                let kept = cx.stable().copy(key).map_or_else(Vec::new, |own| own.writes().collect());
                cx.fact(StoreFact::Repaired { key, ring, writes: copy.writes().collect(), kept });
            }
            Message::Pull { ring, partitions } => self.on_pull(from, ring, partitions, cx),
            Message::Transfer { ring, partitions, copies } => self.on_transfer(from, ring, &partitions, &copies, cx),
            Message::Complete { ring } => self.on_complete(from, ring),
            Message::Digest { ring, hashes } => self.on_digest(from, ring, &hashes, cx),
            Message::Sync { ring, copies, wants } => self.on_sync(from, ring, &copies, &wants, cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        match timer {
            Timer::Gossip => self.gossip(cx),
            Timer::Pull => self.pull(cx),
            Timer::AntiEntropy => self.compare_copies(cx),
            Timer::Patience(request) => self.on_request_timeout(request, cx),
            Timer::Administrator => self.choose_members(cx),
        }
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        self.on_client_request(request, op, cx);
    }

    fn view(&self, disk: &Disk) -> View {
        self.to_view(disk)
    }

    fn message_in_words(message: &Message) -> Option<String> {
        Some(super::words::message_in_words(message))
    }

    fn waits_for(&self, id: NodeId, nodes: u32, disk: &Disk) -> Option<String> {
        Some(self.waits(id, nodes, disk))
    }

    fn configuration(config: &Config) -> Option<serde_json::Value> {
        serde_json::to_value(config).ok()
    }

    fn facts_of(record: &Record<Self>, emit: &mut impl FnMut(Fact<Self>)) {
        match record {
            Change::Start { .. } => {}
            Change::Want(members) => emit(StoreFact::Wanted { members: members.iter().copied().collect() }),
            Change::Adopt(view) => {
                emit(StoreFact::Adopted { ring: view.ring, table: view.table.clone() });
                let members = view.joining.as_ref().unwrap_or(&view.members);
                emit(StoreFact::Aimed { ring: view.ring, members: members.iter().copied().collect() });
            }
            Change::Transferred { ring } => emit(StoreFact::Transferred { ring: *ring }),
            Change::Store { key, partition, copy } => {
                emit(StoreFact::Stored { key: *key, partition: *partition, writes: copy.writes().collect() });
            }
            Change::Drop { partition, keys } => {
                keys.iter().for_each(|key| emit(StoreFact::Dropped { key: *key, partition: *partition }));
            }
        }
    }

    /// A node must have its version of the ring on disk before it answers under this version. An owner must have on
    /// disk what it claims to store.
    fn check_durable(
        message: &Message,
        from: NodeId,
        _: NodeId,
        disk: &Disk,
    ) -> Result<Requires<StoreFact>, NotDurable> {
        const RING: NotDurable = "the version of the ring in the message is not on its disk";
        const COPIES: NotDurable = "the copies that it sends are not those on its disk";
        match message {
            Message::Gossip { ring, .. }
            | Message::Behind { ring }
            | Message::Read { ring, .. }
            | Message::ReadReply { ring, .. }
            | Message::Write { ring, .. }
            | Message::Written { ring, .. }
            | Message::Repair { ring, .. }
            | Message::Pull { ring, .. }
            | Message::Transfer { ring, .. }
            | Message::Complete { ring }
            | Message::Digest { ring, .. }
            | Message::Sync { ring, .. }
                if disk.ring() < *ring =>
            {
                Err(RING)
            }
            Message::Ring(view) if disk.view.as_ref() != Some(view) => Err(RING),
            Message::Gossip { beats, .. } if beats[from.index()] >> 32 != u64::from(disk.generation) => {
                Err("the number of its starts is not on its disk")
            }
            Message::ReadReply { key, copy, .. } if disk.copy(*key).map_or(!copy.is_empty(), |own| own != copy) => {
                Err(COPIES)
            }
            Message::Written { key, writes, .. } if !disk.has_writes(*key, writes) => {
                Err("the write is not on its disk")
            }
            Message::Transfer { copies, .. } | Message::Sync { copies, .. } if !disk.has_exactly(copies) => Err(COPIES),
            Message::Complete { ring } if disk.transferred < *ring => Err("the end of the transfer is not on its disk"),
            Message::Complete { ring } => Ok(Requires::FactOfSender(StoreFact::Transferred { ring: *ring })),
            Message::Gossip { .. }
            | Message::Behind { .. }
            | Message::Ring(_)
            | Message::Read { .. }
            | Message::ReadReply { .. }
            | Message::Write { .. }
            | Message::Written { .. }
            | Message::Repair { .. }
            | Message::Pull { .. }
            | Message::Transfer { .. }
            | Message::Digest { .. }
            | Message::Sync { .. } => Ok(Requires::Nothing),
        }
    }
}

impl HashTable {
    /// Sends a message to one node. If it is this node, the message is handled at once.
    pub(super) fn send_or_handle(&mut self, to: NodeId, message: Message, cx: &mut Context<Self>) {
        if let Message::Repair { key, .. } = message {
            cx.fact(StoreFact::Repairing { key, owner: to });
        }

        if to == cx.id() { self.on_message(to, message, cx) } else { cx.send(to, message) }
    }
}
