//! The simulated system of a timed run: the nodes, their network and clients, and the agenda of its faults.
//!
//! The injector and the phases act on the world. It has no access to their state, and can only queue events for them.

use crate::clients::operations::Operations;
use crate::clients::workload::{Clients, OpenLoad};
use crate::cluster::nodes::{AnyOracle, Nodes};
use crate::cluster::state::Cluster;
use crate::erased::{Blueprint, FirstMembers, Layout};
use crate::faults::declared::{Fault, Kind};
use crate::faults::group_leaders::GroupLeaders;
use crate::faults::plan::NodeFault;
use crate::observe::checks::Judge;
use crate::observe::liveness::{DueChecks, EVERY_KIND_SERVED, LIVENESS};
use crate::observe::summary::Ending;
use crate::observe::trace::TraceEvent;
use crate::overrides::Draw;
use crate::run::faults::Agenda;
use crate::run::inbox::Inboxes;
use crate::run::nemesis::Post;
use crate::run::{Setup, TimedTransport};
use splitbrain_core::node::{Harness, Nanos, NodeId, SortedMap};
use splitbrain_core::programs::external;
use splitbrain_core::programs::failpoints::Failpoints;
use splitbrain_core::spec::outline::Outline;
use std::cell::{OnceCell, RefMut};
use std::rc::Rc;

pub(crate) struct World<'s> {
    pub setup: &'s Setup,
    pub harness: Harness,
    /// The number of nodes without the helpers, which no fault chooses.
    pub members: u32,
    pub cluster: Cluster,
    pub nodes: Box<dyn Nodes>,
    pub inboxes: Inboxes,
    pub transport: TimedTransport,
    pub clients: Clients,
    pub agenda: Agenda<'s>,
    /// The time at which the faults end: `run_for`, unless a nemesis ends them before.
    pub faults_end: Nanos,
    /// `None` without a nemesis.
    pub post: Option<Rc<Post>>,
    /// For each deaf node, the time of the last election that it could hear of.
    pub deaf_since: SortedMap<NodeId, Option<Nanos>>,
    /// Whether a change of the members has ended the stable period.
    pub lacks_members: bool,
    /// The time limits that the run must judge.
    pub due_checks: DueChecks,
    /// Whether the latest stable period has judged them all, so that the run needs no overtime.
    pub has_judged_recovery: bool,
}

impl<'s> World<'s> {
    /// `added` is the room for the faults of a nemesis.
    pub fn new(setup: &'s Setup, added: &'s [OnceCell<Fault>], blueprint: Blueprint) -> Self {
        let Blueprint { family, operations, build, harness, script, .. } = blueprint;
        let members = setup.nodes - harness.helpers;
        let agenda = Agenda::new(setup, added, members, family.has_leaders);

        let choices = NodeId::all(setup.nodes).map(|node| setup.choices(node)).collect();
        let on_disks = setup.faults.iter().any(|fault| fault.kind.is_on_disks());
        // A hunt adds faults of disks to a run of servers, which must stay the same until then.
        let immediate = setup.disk.sync.max == Nanos::ZERO && !on_disks && !harness.runs_servers;

        let (salt, counts_losses) = (blueprint.surroundings.salt, blueprint.counts_losses);
        let mut nodes = build(Layout { nodes: setup.nodes, immediate, twins: setup.twins, salt, counts_losses });
        for id in NodeId::all(setup.nodes).filter(|_| on_disks) {
            nodes.disk(id).keep_persisted_log();
        }
        operations.start_workload(setup.workload.keys, nodes.configuration().as_ref());

        let judge = Judge::new(family, &setup.except, &setup.watched, &setup.faults);
        let newcomers = newcomers(setup, &blueprint.first_members);
        let mut clients = clients_of(setup, family, operations, &harness, newcomers);
        script.into_iter().for_each(|script| clients.follow(script));
        clients.guest_ops = blueprint.guest_ops;

        let mut transport = TimedTransport::new(setup, family, clients.ids().count() as u32, clients.guest_ops.len());
        transport.client_cuts.pool = clients.pool();
        transport.ignores_deposed_leaders = harness.ignores_deposed_leaders;
        transport.ignoring_slow_disks.clone_from(&harness.ignoring_slow_disks);
        transport.terms_can_fall = harness.terms_can_fall;
        transport.group_leaders = GroupLeaders::new(harness.leaders.as_ref().and_then(|leaders| leaders.first));

        let cluster = Cluster::new(judge, choices, immediate, setup.record, &blueprint.surroundings);
        let inboxes = Inboxes::new(setup.nodes, setup.seed);
        let due = |bounds| DueChecks::new(bounds, family.has_leaders, clients.are_limited(), &setup.except);
        let due_checks = setup.strict_bounds.as_ref().map(due).unwrap_or_default();
        World {
            setup,
            harness,
            members,
            cluster,
            nodes,
            inboxes,
            transport,
            clients,
            agenda,
            faults_end: setup.run_for,
            post: None,
            deaf_since: Default::default(),
            lacks_members: false,
            due_checks,
            has_judged_recovery: false,
        }
    }

    /// Starts the nodes, queues the planned faults, and starts the clients.
    pub fn start(&mut self) {
        let clock = self.cluster.start_clocks_at(self.agenda.epoch());
        self.transport.clocks.iter_mut().for_each(|wrong| wrong.clock = clock);
        for id in NodeId::all(self.setup.nodes) {
            self.nodes.start(id, &mut self.cluster, &mut self.transport);
        }
        self.cluster.judge.watches.on_all_started();

        self.agenda.start(&mut self.transport);
        self.start_clients();
        self.review_stability();
    }

    /// Changes everything that is drawn from now on, except for planned faults.
    pub fn rekey(&mut self, salt: u64) {
        self.transport.rekey(salt);
        self.clients.rekey(salt);
        self.inboxes.rekey(salt);
        self.agenda.rekey(salt);
        self.cluster.slots.iter_mut().for_each(|slot| slot.choices.rekey(salt));
    }

    #[inline]
    pub fn ending_so_far(&self) -> Option<Ending> {
        self.cluster.judge.violation.as_ref().map(|violation| violation.ending())
    }

    /// Returns the node that the target `leader` means now.
    pub fn leader(&self) -> Option<NodeId> {
        if self.harness.leaders.is_some() { self.transport.group_leaders.of(0) } else { self.transport.leader() }
    }

    /// Returns whether a node is up, and its processes are not killed.
    pub fn is_running(&self, node: NodeId) -> bool {
        let is_killed = self.transport.active_faults.of(node).any(|active| active.node_fault == NodeFault::Killed);
        self.cluster.is_up(node) && !is_killed
    }

    /// Asks the oracle. Until it answers, a panic is the fault of its family.
    pub fn ask_oracle<T>(&mut self, ask: impl FnOnce(&mut dyn AnyOracle) -> T) -> T {
        self.cluster.judge.checking = true;
        let answer = ask(self.nodes.oracle());
        self.cluster.judge.checking = false;
        answer
    }

    /// Tells a node about an event of its machine. Returns whether it has one that is up.
    pub fn notify(&mut self, node: NodeId, event: external::Event) -> bool {
        let timer = self.nodes.timer_for(node, event, &mut self.transport);
        let Some(timer) = timer.filter(|_| self.cluster.is_up(node)) else { return false };
        self.nodes.fire(node, timer, &mut self.cluster, &mut self.transport);
        true
    }

    pub fn failpoints(&self) -> RefMut<'_, Failpoints> {
        self.cluster.slots[0].surroundings.failpoints.borrow_mut()
    }

    pub fn note(&mut self, text: impl FnOnce() -> String) {
        if let Some(recording) = &mut self.cluster.recording {
            recording.add(self.cluster.now, self.cluster.steps, None, TraceEvent::Client { text: text() });
        }
    }

    pub fn tell_changed_messages(&mut self) {
        for draws in [&mut self.transport.network.draws, &mut self.transport.draws] {
            self.cluster.narrate(|chronicle, _| chronicle.changed_messages.append(&mut draws.untold));
        }
    }
}

/// Returns the nodes that clients do not know before they join.
fn newcomers<'m>(setup: &Setup, first: &'m FirstMembers) -> &'m [NodeId] {
    let has_joins = setup.faults.iter().any(|fault| matches!(fault.kind, Kind::Join(_)));
    if has_joins { &first.outside } else { &[] }
}

/// Creates the clients, or the connections of an open load.
fn clients_of(
    setup: &Setup,
    family: &Outline,
    operations: Rc<dyn Operations>,
    harness: &Harness,
    newcomers: &[NodeId],
) -> Clients {
    let open_load = OpenLoad::new(setup, harness.has_local_clients);
    let mut workload = setup.workload.clone();
    workload.clients = open_load.as_ref().map_or(workload.clients, |load| load.pool.size);

    let mut chosen = family.with_workload(harness);
    if !workload.mix.is_empty() {
        chosen.operations = chosen.all_operations;
    }
    let (members, draws) = (setup.nodes - harness.helpers, setup.draws(Draw::is_of_clients));
    let mut clients = Clients::new(&chosen, operations, workload, members, setup.seed, draws);

    clients.enter_at(&harness.abilities.entry_nodes);
    if !newcomers.is_empty() && harness.abilities.entry_nodes.is_empty() && !harness.has_local_clients {
        clients.leave_out(newcomers);
    }
    (clients.reads_first, clients.reads_from) = (harness.abilities.reads_first, harness.abilities.reads_from);
    clients.unsupported.clone_from(&harness.abilities.unsupported);
    if harness.abilities.tours_kinds {
        clients.plan_tour(!setup.except.iter().any(|check| check == LIVENESS[EVERY_KIND_SERVED].name));
    }
    clients.start_nearby(&setup.client_zones, setup.delivery.forwards);
    if harness.has_local_clients {
        clients.make_local();
    }
    if let Some(load) = open_load {
        clients.start_open_load(load, chosen.probing);
    }
    clients
}
