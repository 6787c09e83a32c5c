//! The steps of running nodes. A step calls one handler and then carries out its effects in order.

use crate::clients::operations::OpId;
use crate::cluster::nodes::{Envelope, Nodes, TimerId};
use crate::cluster::panics::Running;
use crate::cluster::state::{Cluster, Step};
use crate::cluster::transport::Transport;
use crate::observe::checks::{SYNCS_PER_STEP_MAX, endless_syncs};
use crate::typed::messages::Messages;
use crate::typed::nodes::Typed;
use splitbrain_core::node::input::Input;
use splitbrain_core::node::{Context, Node, NodeId, RequestId, StepEnv};
use splitbrain_core::spec::family::FamilySpec;
use std::hash::Hash;

const IS_UP: &str = "a step of a node that is up";

impl<N: Node<Family: FamilySpec>> Typed<N> {
    #[inline(always)]
    pub(super) fn on_message(&mut self, envelope: &Envelope, cluster: &mut Cluster, transport: &mut dyn Transport) {
        let Envelope { from, to: id, message, .. } = *envelope;
        cluster.begin_delivery(envelope);
        if cluster.is_recording() {
            self.record_delivery(envelope, cluster);
        }
        if self.twins.is_some() {
            self.note_input(id, Input::Message(from, self.messages.copy(message)), cluster);
        }

        let (node, mut cx, messages) = self.enter_with_messages(id, cluster);
        node.expect(IS_UP).on_message(from, messages.take(message), &mut cx);
        self.exit(id, cluster, transport);

        self.carry_out_quickly(id, cluster, transport);
        self.sync_records(id, cluster, transport);
    }

    #[cold]
    fn record_delivery(&self, envelope: &Envelope, cluster: &mut Cluster) {
        let message = self.messages.get(envelope.message);
        cluster.record_delivery(envelope, message);
        cluster.record_words(&|| N::message_in_words(message));
    }

    #[inline(always)]
    pub(super) fn on_timer(
        &mut self,
        id: NodeId,
        timer: TimerId,
        cluster: &mut Cluster,
        transport: &mut dyn Transport,
    ) {
        let timer = self.members[id.index()].timers.get(timer);
        cluster.begin(Step::Timer, id);
        timer.hash(&mut cluster.judge.digest);
        if cluster.is_recording() {
            match N::order_of(timer) {
                Some(order) => cluster.record_order(id, order),
                None => cluster.record_timer(id, &timer),
            }
        }
        if self.twins.is_some() {
            self.note_input(id, Input::Timer(timer), cluster);
        }

        let (node, mut cx) = self.enter(id, cluster);
        node.expect(IS_UP).on_timer(timer, &mut cx);
        self.end_of_handler(id, cluster, transport);
    }

    #[inline(always)]
    pub(super) fn on_request(
        &mut self,
        id: NodeId,
        request: RequestId,
        op: OpId,
        cluster: &mut Cluster,
        transport: &mut dyn Transport,
    ) {
        cluster.begin(Step::Request, id);
        if self.twins.is_some() {
            self.note_input(id, Input::Request(request, self.ledger.op(op)), cluster);
        }
        let op = self.ledger.op(op);
        request.hash(&mut cluster.judge.digest);
        op.hash(&mut cluster.judge.digest);
        if cluster.is_recording() {
            cluster.record_request(id, request, &op);
        }
        self.checks.on_asked(id, request, &op, cluster);

        let (node, mut cx) = self.enter(id, cluster);
        node.expect(IS_UP).on_request(request, op, &mut cx);
        self.end_of_handler(id, cluster, transport);
    }

    /// Returns the node, if it is up, and the context for its handler. From now on, a panic is the node's fault.
    #[inline(always)]
    pub(super) fn enter<'a>(&'a mut self, id: NodeId, cluster: &'a mut Cluster) -> (Option<&'a mut N>, Context<'a, N>) {
        let (node, cx, _) = self.enter_with_messages(id, cluster);
        (node, cx)
    }

    /// Also returns the messages in flight, so that one can move straight into the handler.
    #[inline(always)]
    fn enter_with_messages<'a>(
        &'a mut self,
        id: NodeId,
        cluster: &'a mut Cluster,
    ) -> (Option<&'a mut N>, Context<'a, N>, &'a mut Messages<N::Message>) {
        let member = &mut self.members[id.index()];
        cluster.running = Running::Node;
        let (nodes, now, note_choices) = (cluster.nodes(), cluster.reads(id), cluster.is_recording());
        let slot = &mut cluster.slots[id.index()];
        if N::Family::MACHINES.is_some() {
            slot.surroundings.failpoints.borrow_mut().now = cluster.now;
        }
        let env = StepEnv {
            id,
            nodes,
            now,
            note_choices,
            steps: cluster.steps,
            now_read: &cluster.clock_read,
            config: &self.settings.configs[member.config],
            stable: &mut member.stable,
            choices: &mut slot.choices,
            effects: &mut self.effects,
            disk_is_full: member.disk.is_full,
            shadow: Some(&mut member.disk.shadow),
        };
        let cx = Context::new(env).within(&slot.surroundings);
        (member.node.as_mut(), cx, &mut self.messages)
    }

    /// Carries out the effects of a handler that has returned, and then makes its records durable.
    #[inline(always)]
    pub(super) fn end_of_handler(&mut self, id: NodeId, cluster: &mut Cluster, transport: &mut dyn Transport) {
        self.exit(id, cluster, transport);
        self.carry_out_all(id, cluster, transport);
        self.sync_records(id, cluster, transport);
    }

    #[inline(always)]
    fn sync_records(&mut self, id: NodeId, cluster: &mut Cluster, transport: &mut dyn Transport) {
        if !cluster.immediate {
            self.start_sync(id, cluster, transport);
        } else if N::NOTIFY_ON_SYNC && self.members[id.index()].disk.lazy {
            self.on_all_lazy_synced(id, cluster, transport);
        }
    }

    /// Takes control back from a handler that has returned.
    #[inline(always)]
    fn exit(&mut self, id: NodeId, cluster: &mut Cluster, transport: &mut dyn Transport) {
        if self.twins.is_some() {
            self.compare_with_twin(id, cluster);
        }
        cluster.running = Running::Engine;
        if cluster.clock_read.get() {
            cluster.clock_read.set(false);
            transport.on_clock_read(id);
        }
        if N::Family::MACHINES.is_some()
            && !cluster.slots[id.index()].surroundings.failpoints.borrow().struck.is_empty()
        {
            transport.on_failpoint(cluster.now);
        }
        cluster.judge.on_handler_ended();
        let member = &mut self.members[id.index()];
        let may_lead = member.node.as_ref().is_none_or(|node| node.may_lead());
        if N::Family::HAS_LEADERS && std::mem::replace(&mut member.may_lead, may_lead) && !may_lead {
            transport.on_resigned(cluster.now, id);
        }
        if cluster.chronicle.is_some() && !may_lead {
            cluster.narrate_follower(id);
        }
        if cluster.is_recording() {
            cluster.record_change(id, self);
        }
    }

    /// Notifies a node of its lazy writes on a disk that makes every record durable immediately. If the node writes
    /// lazily in response, it is notified again within the same step. A node that never stops is reported as a
    /// violation.
    #[inline(never)]
    fn on_all_lazy_synced(&mut self, id: NodeId, cluster: &mut Cluster, transport: &mut dyn Transport) {
        for _ in 0..SYNCS_PER_STEP_MAX {
            let wrote_lazily = self.members[id.index()].disk.take_lazy();
            if !wrote_lazily || !cluster.is_up(id) {
                return;
            }
            self.notify_of_sync(id, cluster, transport);
        }
        if self.members[id.index()].disk.lazy && cluster.is_up(id) {
            cluster.judge.stands_still(cluster.context(id), endless_syncs(id));
        }
    }

    /// Notifies a node, within the same step, that a sync has made its lazy writes durable. Then starts the next sync.
    #[inline(never)]
    pub(super) fn on_lazy_synced(&mut self, id: NodeId, cluster: &mut Cluster, transport: &mut dyn Transport) {
        let wrote_lazily = self.members[id.index()].disk.take_lazy();
        if N::NOTIFY_ON_SYNC && wrote_lazily && cluster.is_up(id) {
            self.notify_of_sync(id, cluster, transport);
        }
        self.start_sync(id, cluster, transport);
    }

    fn notify_of_sync(&mut self, id: NodeId, cluster: &mut Cluster, transport: &mut dyn Transport) {
        // The node reads the durable image while it writes, so the disk needs a separate image.
        self.keep_image(id);
        if let (Some(durable), true) = (&self.members[id.index()].disk.shadow.image, self.twins.is_some()) {
            self.note_input(id, Input::Synced(durable.clone()), cluster);
        }

        let member = &mut self.members[id.index()];
        let durable = member.disk.shadow.image.as_ref().expect("it is kept from now on");
        cluster.running = Running::Node;
        let (nodes, now, note_choices) = (cluster.nodes(), cluster.reads(id), cluster.is_recording());
        let slot = &mut cluster.slots[id.index()];
        if N::Family::MACHINES.is_some() {
            slot.surroundings.failpoints.borrow_mut().now = cluster.now;
        }
        let env = StepEnv {
            id,
            nodes,
            now,
            note_choices,
            steps: cluster.steps,
            now_read: &cluster.clock_read,
            config: &self.settings.configs[member.config],
            stable: &mut member.stable,
            choices: &mut slot.choices,
            effects: &mut self.effects,
            disk_is_full: member.disk.is_full,
            shadow: None,
        };
        let mut cx = Context::new(env).within(&slot.surroundings);
        member.node.as_mut().expect(IS_UP).on_synced(durable, &mut cx);
        self.exit(id, cluster, transport);
        self.carry_out_all(id, cluster, transport);
    }
}
