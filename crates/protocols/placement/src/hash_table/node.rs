//! The hash table as a [`Node`]: the start, the dispatch of events, and what must be on disk before each message is
//! sent.

use crate::families::replicated_store::{ReplicatedStore, StoreFact};
use crate::hash_table::config::rounds_to_all;
use crate::hash_table::{Change, Config, Disk, HashTable, Message, RingView, Timer, View, bugs, constraints, features};
use splitbrain_core::compact::Cached;
use splitbrain_core::node::{
    BugCount, Context, Deadline, Delays, Fact, Feature, FormerBehaviour, Harness, Leaders, MemberKeys, Nanos, Need,
    Node, NodeId, NodeRole, NotDurable, PlantedBug, Protocol, Record, RequestId, Requires, Revision, SortedMap,
    SortedSet, StateConstraint, schema_of,
};
use splitbrain_families::store::Op;
use splitbrain_parts::quorum::{Tally, majority};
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
        node.await_administrator(cx);
        node.trim(cx);
        node.begin_pulls(cx);
        node
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Gossip { ring, beats } => self.on_gossip(from, ring, &beats, cx),
            Message::Behind { ring } => self.compare_rings(from, ring, cx),
            Message::Ring(view) => self.adopt(view, cx),
            Message::Read { request, ring, key } => self.on_read(from, request, ring, key, cx),
            Message::ReadReply { request, ring, copy, .. } => self.on_read_reply(from, request, ring, copy, cx),
            Message::Write { request, ring, key, copy } => self.on_write(from, request, ring, (key, &copy), cx),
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
            Timer::Patience(request) => self.out_of_patience(request, cx),
            Timer::Administrator => self.hear_administrator(cx),
        }
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        self.on_client_request(request, op, cx);
    }

    fn view(&self, disk: &Disk) -> View {
        self.look(disk)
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

    splitbrain_core::former_names!(Node);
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

impl Protocol for HashTable {
    const ABOUT: &'static str =
        "a replicated hash table on a ring: read and write quorums that stay correct while owners change";
    const SOURCE: &'static str =
        "DeCandia et al. 2007 (Dynamo), section 4; Attiya, Bar-Noy & Dolev 1995; van Renesse et al. 1998";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const FORMER_BEHAVIOURS: &'static [FormerBehaviour] = &[FormerBehaviour {
        revision: Revision::Second,
        difference: "a read counts the write-backs of its earlier attempts",
        is_mistake: true,
    }];
    const USES_SALT: bool = true;
    const MEMBERS: Option<MemberKeys> = Some(MemberKeys::administered("members", "administrator"));
    const NODE_OPTIONS: Option<&'static [&'static str]> = Some(&["bugs"]);
    const SIZES: &'static [u32] = &[5, 4, 3, 7];
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = features::SIGNS;
    const EXPLORED_SIZE: Option<u32> = Some(3);
    const STATE_CONSTRAINTS: &'static [StateConstraint<Self>] = constraints::STATE_CONSTRAINTS;

    fn features() -> Vec<Feature> {
        features::features()
    }

    fn bugs(config: &Config) -> Vec<BugCount> {
        config.bugs.counts()
    }

    fn harness(config: &Config, nodes: u32) -> Harness {
        let mut harness = Harness::from(Leaders::appointed(config.master, nodes));
        harness.administrator = config.administrator.is_some().then_some("administrator");
        harness
    }

    fn named_nodes(config: &Config, _: u32) -> Vec<NodeRole> {
        vec![NodeRole::of("master", [config.master])]
    }

    fn check_config(config: &Config, nodes: u32) -> Result<(), (&'static str, String)> {
        config.check(nodes)
    }

    fn unused_options(config: &Config) -> Vec<(&'static str, &'static str)> {
        let mut unused = Vec::new();
        if config.reads + config.writes > config.copies {
            unused.push(("allow_stale_reads", "`reads` and `writes` together exceed `copies`"));
        }
        if config.write_back {
            unused.push(("read_repair", "with `write_back`, a read writes to all owners anyway"));
        }
        if config.copies == 1 {
            unused.push(("zones", "`copies` is 1"));
        }
        unused
    }

    /// An acknowledged write is on W disks. As the ring changes, these can be any W, so fewer may lose data.
    fn disk_groups(config: &Config, nodes: u32) -> Vec<Need> {
        let intact = (nodes + 1 - config.writes).max(majority(nodes));
        vec![Need::of("nodes", NodeId::all(nodes), intact)]
    }

    /// As many nodes as the larger quorum. With fewer, no partition could serve both reads and writes.
    fn needs(config: &Config, nodes: u32) -> Vec<Need> {
        vec![Need::of("nodes", NodeId::all(nodes), config.reads.max(config.writes))]
    }

    /// A write first reads and then writes, and both must succeed within the coordinator's patience.
    fn deadlines(config: &Config, _: u32) -> Vec<Deadline> {
        vec![Deadline::of("patience", config.patience, 4, 2)]
    }

    fn config_schema() -> Option<serde_json::Value> {
        Some(schema_of::<Config>())
    }

    fn base_timeout(config: &Config) -> Nanos {
        config.gossip * u64::from(config.suspect_after)
    }

    /// Crashed nodes are detected and removed from the ring, and the ring changes again when they return. Each version
    /// spreads in a number of rounds that grows with the logarithm of the number of nodes. Then each owner compares its
    /// copies with every other owner. The limit starts again whenever the backlog has shrunk.
    fn liveness_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        let trip = delays.message_max + delays.sync_max;
        let spread = config.gossip * (2 * rounds_to_all(nodes)) + trip * 2;
        let suspicion = config.gossip * u64::from(config.suspect_after) + spread;
        let change = (spread + config.patience * 2 + trip * 6 + config.gossip) * 2;
        let compared = (config.anti_entropy.unwrap_or(Nanos::ZERO) + trip) * u64::from(nodes + 1);

        // An administrator never stops, so the cluster must find a gap between two changes.
        let tries = if config.administrator.is_some() { 3 } else { 1 };
        let repair = (suspicion + change * 2) * tries + compared;

        // Meanwhile, each client tries the nodes until it finds a survivor.
        let search = (config.patience + delays.retry_max) * u64::from(nodes + 1);
        repair.max(suspicion + search)
    }

    /// Two rounds, to read and to write, after the coordinator and the owners have the same ring. A change of the ring
    /// takes two versions, and each spreads by gossip.
    fn steady_bound(config: &Config, nodes: u32, delays: &Delays) -> Option<Nanos> {
        let trip = delays.message_max + delays.sync_max * 2;
        let spread = config.gossip * (2 * rounds_to_all(nodes)) + trip * 2;
        Some((spread + config.patience + delays.refusal_max) * 2 + trip * 8)
    }

    /// A request usually takes two rounds. Sometimes an owner does not answer in time.
    fn average_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        Some(config.patience + (delays.message_max + delays.sync_max * 2) * 8)
    }

    splitbrain_core::former_names!(Protocol);
}
