//! The nodes of one protocol, and every value of a run that has one of its types.

use crate::clients::operations::OpId;
use crate::cluster::disk::AnyDisk;
use crate::cluster::nodes::{AnyMessage, AnyOracle, Envelope, MessageId, Nodes, TimerId};
use crate::cluster::state::Cluster;
use crate::cluster::transport::Transport;
use crate::erased::Layout;
use crate::faults::plan::Remains;
use crate::typed::checks::Checks;
use crate::typed::disk::Disk;
use crate::typed::messages::Messages;
use crate::typed::operations::Ledger;
use crate::typed::settings::Settings;
use crate::typed::timer_names::TimerNames;
use crate::typed::twins::Twins;
use splitbrain_core::node::{BugCount, Effect, Node, NodeId, RequestId};
use splitbrain_core::programs::external;
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::oracle::Observed;
use splitbrain_core::spec::picture::Votes;
use std::any::Any;
use std::fmt::Debug;
use std::rc::Rc;

pub(crate) struct Typed<N: Node<Family: FamilySpec>> {
    pub(super) settings: Settings<N>,
    pub(super) members: Vec<Member<N>>,
    pub(super) messages: Messages<N::Message>,
    pub(super) ledger: Rc<Ledger<N::Family>>,
    pub(super) checks: Checks<N::Family>,
    /// The effects of the current step.
    pub(super) effects: Vec<Effect<N>>,
    /// Copies of the nodes, if every handler runs twice.
    pub(super) twins: Option<Box<Twins<N>>>,
}

pub(super) struct Member<N: Node> {
    /// `None` while the node is down.
    pub node: Option<N>,
    /// The state that the node reads, including all written records.
    pub stable: N::Stable,
    /// The number of its configuration.
    pub config: usize,
    /// What [`Node::may_lead`] said after its last step.
    pub may_lead: bool,
    pub disk: Disk<N>,
    pub timers: TimerNames<N::Timer>,
}

impl<N: Node<Family: FamilySpec>> Typed<N> {
    pub fn new(mut settings: Settings<N>, ledger: Rc<Ledger<N::Family>>, layout: Layout) -> Self {
        settings.salt = layout.salt;
        let checks = Checks::new(layout, settings.described());
        let mut members = Vec::new();
        for id in NodeId::all(layout.nodes) {
            let (config, disk) = (settings.first(id), Disk::new(layout.immediate));
            members.push(Member {
                node: None,
                stable: N::Stable::default(),
                config,
                may_lead: false,
                disk,
                timers: TimerNames::new(),
            });
        }
        let twins = layout.twins.then(|| Twins::new(layout.nodes));
        Typed { settings, members, messages: Messages::new(), ledger, checks, effects: Vec::new(), twins }
    }
}

impl<N: Node<Family: FamilySpec>> Nodes for Typed<N> {
    fn start(&mut self, id: NodeId, cluster: &mut Cluster, transport: &mut dyn Transport) {
        self.on_start(id, cluster, transport);
    }

    fn deliver(&mut self, envelope: &Envelope, cluster: &mut Cluster, transport: &mut dyn Transport) {
        self.on_message(envelope, cluster, transport);
    }

    fn fire(&mut self, id: NodeId, timer: TimerId, cluster: &mut Cluster, transport: &mut dyn Transport) {
        self.on_timer(id, timer, cluster, transport);
    }

    fn request(
        &mut self,
        id: NodeId,
        request: RequestId,
        op: OpId,
        cluster: &mut Cluster,
        transport: &mut dyn Transport,
    ) {
        self.on_request(id, request, op, cluster, transport);
    }

    fn sync(&mut self, id: NodeId, upto: u64, cluster: &mut Cluster, transport: &mut dyn Transport) {
        self.on_sync(id, upto, cluster, transport);
    }

    fn crash(&mut self, id: NodeId, remains: Remains, cluster: &mut Cluster, transport: &mut dyn Transport) {
        self.on_crash(id, remains, cluster, transport);
    }

    fn rot(&mut self, id: NodeId, draw: u64, cluster: &mut Cluster, transport: &mut dyn Transport) -> bool {
        self.on_rot(id, draw, cluster, transport)
    }

    fn empty_disk(&mut self, id: NodeId, cluster: &mut Cluster) {
        let member = &mut self.members[id.index()];
        member.stable = N::Stable::default();
        member.disk.empty();
        cluster.on_disk_emptied(id);
        self.checks.observe(id, &Observed::Lost(id), cluster);
    }

    fn configure(&mut self, id: NodeId, change: &str, cluster: &mut Cluster) -> bool {
        let member = &mut self.members[id.index()];
        let Ok(config) = self.settings.apply(member.config, change) else { return false };
        member.config = config;
        cluster.on_configured(id, change);
        self.checks.on_reconfigured(id, change);
        true
    }

    fn would_change(&self, id: NodeId, change: &str) -> bool {
        let config = self.members[id.index()].config;
        self.settings.after(config, change).is_none_or(|after| after != config)
    }

    fn check_change(&mut self, change: &str) -> Result<(), String> {
        self.settings.apply(0, change).map(drop)
    }

    fn abandon_step(&mut self) {
        self.effects.clear();
    }

    fn bug_counts(&self) -> Vec<BugCount> {
        self.settings.bug_counts()
    }

    fn timer(&self, id: NodeId, timer: TimerId) -> Option<&dyn Debug> {
        Some(self.members[id.index()].timers.all().get(timer.0 as usize)?)
    }

    fn timer_for(&mut self, id: NodeId, event: external::Event, transport: &mut dyn Transport) -> Option<TimerId> {
        let (timer, timers) = (N::timer_for(event)?, &mut self.members[id.index()].timers);
        Some(timers.find(timer).unwrap_or_else(|| {
            transport.add_timer(id, &timer);
            timers.add(timer)
        }))
    }

    fn message(&self, message: MessageId) -> &dyn AnyMessage {
        self.messages.get(message)
    }

    fn discard(&mut self, message: MessageId) {
        self.messages.take(message);
    }

    fn disk(&mut self, id: NodeId) -> &mut dyn AnyDisk {
        &mut self.members[id.index()].disk
    }

    fn keep_image(&mut self, id: NodeId) {
        let member = &mut self.members[id.index()];
        member.disk.shadow.keep(&member.stable, 0);
    }

    fn oracle(&mut self) -> &mut dyn AnyOracle {
        &mut self.checks
    }

    fn headline(&self, id: NodeId) -> String {
        let member = &self.members[id.index()];
        match &member.node {
            Some(node) => format!("{}", node.view(&member.stable)),
            None => "down".to_owned(),
        }
    }

    fn view(&self, id: NodeId) -> Option<serde_json::Result<String>> {
        let member = &self.members[id.index()];
        let node = member.node.as_ref()?;
        Some(node.fields_of_view().map_or_else(|| serde_json::to_string(&node.view(&member.stable)), Ok))
    }

    fn votes_so_far(&self, id: NodeId) -> Option<Votes> {
        let member = &self.members[id.index()];
        member.node.as_ref()?.votes_so_far(&self.settings.configs[member.config], self.members.len() as u32)
    }

    fn waits_for(&self, id: NodeId) -> Option<String> {
        let member = &self.members[id.index()];
        member.node.as_ref()?.waits_for(id, self.members.len() as u32, &member.stable)
    }

    fn remains(&self, id: NodeId, survivors: &[bool]) -> Option<String> {
        N::remains(&self.members[id.index()].stable, |node| survivors[node.index()])
    }

    fn configuration(&self) -> Option<serde_json::Value> {
        self.settings.described()
    }

    fn drop_node(&mut self, id: NodeId) {
        self.members[id.index()].node = None;
    }

    fn drop_messages(&mut self) {
        self.messages.clear();
    }

    fn finish(self: Box<Self>, configs: &mut Vec<Box<dyn Any>>) {
        for config in self.settings.configs {
            configs.push(Box::new(config));
        }
    }
}
