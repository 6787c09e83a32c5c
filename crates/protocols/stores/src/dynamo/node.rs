//! The start of a node, the dispatch of events, and what must be on disk before a message is sent.

use super::state::{Change, Disk, Message, Siblings, Timer};
use super::{Bug, Config, Dynamo};
use crate::families::versioned_store::{VersionFact, VersionedStore, Versioning};
use splitbrain_core::node::{
    Context, Digest, Node, NodeId, NotDurable, Outcome, RequestId, Requires, SortedMap, SortedSet,
};
use splitbrain_families::store::sessions::{Action, Op};
use splitbrain_parts::gossip::Rounds;
use splitbrain_parts::status::Status;
use splitbrain_parts::waiting::Waiting;
use splitbrain_placement::parts::placement::{Member, Ring};

const VIRTUAL_NODES: u32 = 8;

impl Node for Dynamo {
    type Family = VersionedStore;
    type Config = Config;
    type Stable = Disk;
    type Message = Message;
    type Timer = Timer;
    type View = Status;

    fn start(cx: &mut Context<Self>) -> Self {
        let config = cx.config();
        cx.set_timer(Timer::Handoff, config.timeout);
        let rounds = Rounds::start(Timer::AntiEntropy, config.anti_entropy, cx);
        let Disk { copies, issued, .. } = cx.stable();
        let forgets = !issued.is_empty() && config.bugs.makes(Bug::CounterNotDurable);
        Dynamo {
            ring: Ring::of(NodeId::all(cx.nodes()).skip(config.proxies as usize).map(Member::plain), VIRTUAL_NODES, 64),
            open: SortedMap::new(),
            transactions: Waiting::default(),
            round: 0,
            issued: if forgets { SortedMap::new() } else { issued.clone() },
            suspects: SortedSet::new(),
            hashes: copies.iter().map(|(key, copy)| (*key, Digest::fingerprint(&copy.values))).collect(),
            rounds,
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        self.suspects.remove(&from);
        match message {
            Message::Get { request, key } => cx.send(from, Message::Copy { request, copy: Self::read(key, cx) }),
            Message::Copy { request, copy } => self.on_answer(from, request, copy, cx),
            Message::Put { request, key, replica, copy } => {
                self.store(key, replica, &copy, cx);
                cx.send(from, Message::Stored { request });
            }
            Message::Stored { request } => self.on_answer(from, request, Siblings::default(), cx),
            Message::Repair { key, copy } => self.store(key, cx.id(), &copy, cx),
            Message::Handoff { key, copy } => {
                self.store(key, cx.id(), &copy, cx);
                cx.send(from, Message::HandedOff { key, copy });
            }
            Message::HandedOff { key, copy } => Self::on_handed_off(from, key, &copy, cx),
            Message::Hashes(hashes) => self.on_hashes(from, &hashes, cx),
            Message::Leaves { copies, wanted } => {
                copies.iter().for_each(|(key, copy)| self.store(*key, cx.id(), copy, cx));
                self.send_leaves(from, &wanted, Vec::new(), cx);
            }
            Message::Prepare { key, ballot } => self.vote(from, key, ballot, None, cx),
            Message::Propose { key, proposal } => self.vote(from, key, proposal.ballot, Some(proposal), cx),
            Message::Promise { ballot, accepted, .. } => self.on_promise(from, ballot, accepted, cx),
            Message::Accepted { ballot, .. } => self.on_accepted(from, ballot, cx),
            Message::Rejected { ballot, promised } => self.on_rejected(ballot, promised, cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        match timer {
            Timer::Replicas(request) => self.on_timeout(request, cx),
            Timer::Ballot(request) => self.try_again(request, cx),
            Timer::Handoff => Self::deliver_hints(cx),
            Timer::AntiEntropy => self.compare(cx),
        }
    }

    fn on_request(&mut self, request: RequestId, Op { action, token }: Op, cx: &mut Context<Self>) {
        let Action::Store(op) = action else {
            return cx.reply(request, Outcome::Refused("the store has only registers"));
        };
        match cx.config().versioning {
            Versioning::Paxos => self.prepare(request, op, 1, cx),
            Versioning::VectorClocks | Versioning::LastWriteWins => self.coordinate(request, op, &token.read, cx),
        }
    }

    fn view(&self, disk: &Disk) -> Status {
        let (keys, requests) =
            (disk.copies.len() + disk.acceptors.len(), self.open.len() + self.transactions.iter().len());
        Status::of(
            "node",
            &[("keys", keys), ("hints", disk.hints.len()), ("requests", requests), ("suspects", self.suspects.len())],
        )
    }

    fn configuration(config: &Config) -> Option<serde_json::Value> {
        serde_json::to_value(config).ok()
    }

    fn facts_of(change: &Change, emit: &mut impl FnMut(VersionFact)) {
        let versions = |copy: &Siblings| copy.values.values().copied().collect();
        emit(match *change {
            Change::Issue { request, version, ref replicas, .. } => {
                VersionFact::Issued { request, version, replicas: replicas.clone() }
            }
            Change::Store(key, ref copy) => VersionFact::Stored { key, versions: versions(copy) },
            Change::Purge(key) => VersionFact::Purged { key },
            Change::Hint(key, target, ref copy) => VersionFact::Hinted { key, target, versions: versions(copy) },
            Change::DeleteHint(key, target) => VersionFact::HandedOff { key, target },
            Change::Accept(key, _) => VersionFact::Accepted { key },
            Change::Promise(..) => return,
        });
    }

    /// The oracle checks `Stored` and `HandedOff`, because it knows which versions are still needed.
    fn check_durable(
        message: &Message,
        from: NodeId,
        _: NodeId,
        disk: &Disk,
    ) -> Result<Requires<VersionFact>, NotDurable> {
        if let Message::Put { key, copy, .. } = message
            && disk.issued.get(key).is_none_or(|own| own.seen.get(from) < copy.seen.get(from))
        {
            return Err("its counter is not on its disk");
        }
        if let Message::Promise { key, ballot, .. } | Message::Accepted { key, ballot } = message
            && disk.acceptors.get(key).is_none_or(|acceptor| acceptor.promised < Some(*ballot))
        {
            return Err("its vote is not on its disk");
        }
        Ok(Requires::Nothing)
    }
}
