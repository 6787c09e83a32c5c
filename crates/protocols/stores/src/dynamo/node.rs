//! The start of a node, the dispatch of events, and what must be on disk before a message is sent.

use super::membership::{Epoch, VIRTUAL_NODES, ring_of, send};
use super::paxos::ATTEMPTS_MAX;
use super::state::{Change, Disk, Message, Siblings, Timer};
use super::{Bug, Config, Dynamo};
use crate::families::versioned_store::{VersionFact, VersionedStore, Versioning};
use serde_json::json;
use splitbrain_core::node::{
    Context, Digest, Node, NodeId, NotDurable, Outcome, RequestId, Requires, SortedMap, SortedSet,
};
use splitbrain_families::store::sessions::{Action, Op};
use splitbrain_parts::gossip::Rounds;
use splitbrain_parts::status::Status;
use splitbrain_parts::waiting::Waiting;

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
        Self::start_administrator(cx);

        let disk = cx.stable();
        let Disk { copies, issued, .. } = disk;
        let forgets = !issued.is_empty() && config.bugs.makes(Bug::CounterNotDurable);
        Dynamo {
            ring: ring_of(&disk.members(config, cx.nodes()), cx.salt()),
            previous_ring: disk.previous_ring(cx.salt()),
            done_givers: SortedSet::new(),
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
        if self.suspects.remove(&from) {
            cx.fact(VersionFact::Trusted { peer: from });
        }

        if let Message::InEpoch { epoch, message } = message {
            self.receive(from, Some(epoch), *message, cx);
        } else {
            self.receive(from, None, message, cx);
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        match timer {
            Timer::Replicas(request) => self.on_timeout(request, cx),
            Timer::Ballot(request) => self.try_again(request, cx),
            Timer::Handoff => {
                cx.set_timer(Timer::Handoff, cx.config().timeout);
                self.deliver_hints(cx);
                self.give_ranges(cx);
            }
            Timer::AntiEntropy => self.compare(cx),
            Timer::Membership => self.administer(cx),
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

    /// Adds the constants that the checks need, and promises the facts about single steps.
    fn configuration(config: &Config) -> Option<serde_json::Value> {
        let mut settings = json!(config);
        settings["virtual_nodes"] = json!(VIRTUAL_NODES);
        settings["attempts"] = json!(ATTEMPTS_MAX);
        settings["reports_steps"] = json!(true);
        Some(settings)
    }

    fn facts_of(change: &Change, emit: &mut impl FnMut(VersionFact)) {
        let versions = |copy: &Siblings| copy.values.values().copied().collect();
        let fact = match *change {
            Change::Issue { request, version, ref replicas, .. } => {
                VersionFact::Issued { request, version, replicas: replicas.clone() }
            }
            Change::Store(key, ref copy) => VersionFact::Stored { key, versions: versions(copy) },
            Change::Purge(key) => VersionFact::Purged { key },
            Change::Hint(key, target, ref copy) => VersionFact::Hinted { key, target, versions: versions(copy) },
            Change::DeleteHint(key, target) => VersionFact::HandedOff { key, target },
            Change::Promise(key, ballot) => VersionFact::Promised { key, ballot: ballot.into() },
            Change::Accept(key, ref proposal) => {
                emit(VersionFact::Accepted { key });
                VersionFact::Voted { key, ballot: proposal.ballot.into(), value: proposal.value(key) }
            }
            Change::Adopt(ref epoch) => VersionFact::Adopted { epoch: epoch.number, members: epoch.members.clone() },
            Change::Take(giver) => VersionFact::TookOver { giver },
            Change::Give(taker, ref keys) => VersionFact::Released { taker, keys: keys.clone() },
        };
        emit(fact);
    }

    /// The oracle checks `Stored`, `HandedOff` and `Taken`, because it knows which versions are still needed.
    fn check_durable(
        message: &Message,
        from: NodeId,
        _: NodeId,
        disk: &Disk,
    ) -> Result<Requires<VersionFact>, NotDurable> {
        let message = if let Message::InEpoch { message, .. } = message { message } else { message };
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

impl Dynamo {
    /// Handles a message if both nodes have the same ring. Otherwise the later ring spreads first.
    fn receive(&mut self, from: NodeId, epoch: Option<Epoch>, message: Message, cx: &mut Context<Self>) {
        let own = cx.stable().epoch_number();
        let theirs = epoch.as_ref().map_or(0, |epoch| epoch.number);

        // The sender may treat this node as the owner of keys that it has given away.
        let is_write = matches!(message, Message::Put { .. });
        if theirs < own && !(is_write && cx.config().bugs.makes(Bug::EarlierRingServed)) {
            return send(from, Message::Announce, cx);
        }
        if let Some(later) = epoch.filter(|_| theirs > own) {
            self.adopt(later, cx);
        }
        self.dispatch(from, message, cx);
    }

    fn dispatch(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Get { request, key } => self.on_get(from, request, key, cx),
            Message::Copy { request, copy } => self.on_answer(from, request, copy, cx),
            Message::Put { request, key, replica, copy } => {
                self.store(key, replica, &copy, cx);
                self.acknowledge(from, request, key, cx);
            }
            Message::Stored { request } => self.on_answer(from, request, Siblings::default(), cx),
            Message::Repair { key, copy } => self.store(key, cx.id(), &copy, cx),
            Message::Handoff { key, copy } => {
                self.store(key, cx.id(), &copy, cx);
                send(from, Message::HandedOff { key, copy }, cx);
            }
            Message::HandedOff { key, copy } => Self::on_handed_off(from, key, &copy, cx),

            Message::Hashes(hashes) => self.on_hashes(from, &hashes, cx),
            Message::Leaves { copies, wanted } => self.on_leaves(from, &copies, &wanted, cx),

            Message::Prepare { key, ballot } => self.vote(from, key, ballot, None, cx),
            Message::Propose { key, proposal } => self.vote(from, key, proposal.ballot, Some(proposal), cx),
            Message::Promise { ballot, accepted, .. } => self.on_promise(from, ballot, accepted, cx),
            Message::Accepted { ballot, .. } => self.on_accepted(from, ballot, cx),
            Message::Rejected { ballot, promised } => self.on_rejected(ballot, promised, cx),

            Message::Announce => Self::report_if_done(cx),
            Message::Ranges(copies) => self.on_ranges(from, &copies, cx),
            Message::Taken => self.on_taken(from, cx),
            Message::Done => self.on_done(from, cx),
            Message::InEpoch { .. } => unreachable!("{from} has sent a message with two rings"),
        }
    }
}
