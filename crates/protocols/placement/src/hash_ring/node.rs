//! The hash ring as a [`Node`]: the start, the dispatch of events, and what must be on disk before each message is
//! sent.

use crate::families::placement::{Op, Placement, PlacementFact, Status};
use crate::hash_ring::turns::Turns;
use crate::hash_ring::{Change, Config, Disk, HashRing, Look, Message, Timer};
use splitbrain_core::compact::Cached;
use splitbrain_core::node::{Context, Fact, Node, NodeId, NotDurable, Record, RequestId, Requires, SortedMap};

impl Node for HashRing {
    type Family = Placement;
    type Config = Config;
    type Stable = Disk;
    type Message = Message;
    type Timer = Timer;
    type View = Look;

    fn start(cx: &mut Context<Self>) -> Self {
        let me = cx.config().member(cx.id());
        cx.fact(PlacementFact::Configured {
            rules: cx.config().rules(),
            member: cx.config().begins_with(cx.id()),
            weight: me.weight,
            zone: me.zone,
        });

        let view = cx.stable().view.clone();
        let mut node = HashRing {
            view,
            placed: None,
            owners: Cached::default(),
            beats: SortedMap::new(),
            turns: Turns::default(),
        };

        node.start_detector(cx);
        node.refute_eviction(cx);
        node.start_gossiping(cx);
        node
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Push { view, beats } => self.on_push(from, &view, &beats, cx),
            Message::Pull { view, beats } => self.merge(&view, &beats, cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        match timer {
            Timer::Gossip => self.on_gossip_timer(cx),
            Timer::Silence(member) => self.on_eviction_timer(member, cx),
        }
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        match op {
            Op::Lookup(key) => self.on_lookup(request, key, cx),
            Op::Survey => self.on_survey(request, cx),
            Op::Join(about) => self.on_change(request, about, Status::In, cx),
            Op::Leave(about) => self.on_change(request, about, Status::Left, cx),
        }
    }

    fn view(&self, _: &Disk) -> Look {
        Look { view: self.view.clone(), to_tell: self.turns.len() as usize }
    }

    fn message_in_words(message: &Message) -> Option<String> {
        Some(super::words::message_in_words(message))
    }

    fn waits_for(&self, id: NodeId, _: u32, _: &Disk) -> Option<String> {
        Some(self.waits(id))
    }

    fn configuration(config: &Config) -> Option<serde_json::Value> {
        serde_json::to_value(config).ok()
    }

    fn facts_of(record: &Record<Self>, emit: &mut impl FnMut(Fact<Self>)) {
        match *record {
            Change::Boot { .. } => {}
            Change::Order { about, standing } => emit(PlacementFact::Ordered { about, standing }),
            Change::Note { about, standing } => emit(PlacementFact::Noted { about, standing }),
        }
    }

    /// "The node that serves the request writes the membership change and its time of issue to persistent store"
    /// (DeCandia et al. 2007, 4.8.1). So the sender's disk must contain all changes in a view that it sends.
    fn check_durable(
        message: &Message,
        from: NodeId,
        _: NodeId,
        disk: &Disk,
    ) -> Result<Requires<PlacementFact>, NotDurable> {
        let (view, beats) = message.content();
        let on_disk = |(node, standing)| disk.view.standing(node).is_some_and(|known| known >= standing);
        if *view != disk.view && !view.0.iter().all(|(node, standing)| on_disk((*node, *standing))) {
            return Err("a membership change in the message is not on its disk");
        }
        if beats.get(&from).is_some_and(|beat| beat.generation > disk.generation) {
            return Err("the number of its starts is not on its disk");
        }
        Ok(Requires::Nothing)
    }
}
