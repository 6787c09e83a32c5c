//! Timed runs: their state and their phases. `event_loop` handles their events.
//!
//! The faults last for exactly `run_for`. `settle` handles the time after that.

use crate::clients::operations::Operations;
use crate::clients::workload::{Clients, OpenLoad};
use crate::cluster::nodes::{AnyOracle, Nodes};
use crate::cluster::panics::catch_panic;
use crate::cluster::state::Cluster;
use crate::erased::{AnyOutcome, Blueprint, FirstMembers, Layout};
use crate::faults::declared::{Fault, Kind};
use crate::faults::group_leaders::GroupLeaders;
use crate::faults::plan::{Draws, Planned};
use crate::observe::checks::Judge;
use crate::observe::summary::{Ending, FaultCount, Summary};
use crate::observe::trace::{LineSink, TraceEvent};
use crate::overrides::Draw;
use crate::run::event::{Event, PendingCrash};
use crate::run::event_loop::PENDING_CHECKED_EVERY;
use crate::run::faults::blockade::Blocking;
use crate::run::faults::degrades::Degraded;
use crate::run::faults::lasting::Lasting;
use crate::run::faults::machines::Machines;
use crate::run::faults::members::Membership;
use crate::run::faults::targets::Targets;
use crate::run::inbox::Inboxes;
use crate::run::livelock::LivelockWatch;
use crate::run::phases::losses::FirstViolation;
use crate::run::setup::Setup;
use crate::run::transport::TimedTransport;
use splitbrain_core::compact::CompactSort;
use splitbrain_core::node::inspection::Inspection;
use splitbrain_core::node::{Harness, Leaders, Nanos, Need, NodeId, Revision};
use splitbrain_core::spec::outline::Outline;
use std::rc::Rc;

/// Runs a cluster as described by `setup`. The result depends only on the arguments.
///
/// # Panics
/// If the engine itself fails. A panic in a node is reported as a violation.
pub fn run_any(setup: &Setup, blueprint: Blueprint) -> AnyOutcome {
    let (family, operations) = (blueprint.family, blueprint.operations.clone());
    let tells_story = blueprint.tells_story || setup.record;
    let mut run = match catch_panic(|| TimedRun::new(setup, blueprint)) {
        Ok(run) => run,
        Err(panic) => return AnyOutcome::of_nothing(family, &*operations, panic, setup.record),
    };
    let ending = catch_panic(|| run.run(tells_story)).unwrap_or_else(|panic| {
        run.cluster.panicked(panic);
        run.ending_so_far().unwrap_or(Ending::Completed)
    });
    run.tell_changed_messages();
    run.finish(ending)
}

pub(crate) struct TimedRun<'s> {
    pub setup: &'s Setup,
    pub cluster: Cluster,
    pub nodes: Box<dyn Nodes>,
    pub transport: TimedTransport,
    pub clients: Clients,
    pub inboxes: Inboxes,
    pub plan: Vec<Planned>,
    pub draws: Draws,
    /// The planned faults that are not in the event queue yet, latest first: time, sequence number and index in the
    /// plan.
    pub ahead: Vec<(Nanos, u64, usize)>,
    /// The one that is in the queue.
    pub queued_fault: Option<usize>,
    /// The number of nodes without the helpers, which no fault chooses.
    pub members: u32,
    /// The counters of each declared fault.
    pub faults: Vec<FaultCount>,
    /// The time at which the first fault was applied.
    pub first_fault: Option<Nanos>,
    /// For each node, the occurrences that have corrupted records on its disk.
    pub corrupted: Vec<Vec<usize>>,
    /// For each node, whether its disk may have lost synced records.
    pub lossy_disks: Vec<bool>,
    /// The crashes that take effect with the one for which their node waits.
    pub queued_crashes: Vec<(NodeId, PendingCrash)>,
    /// Whether each fault lasts as written. In the stored runs of earlier releases, one can cut another short.
    pub faults_compose: bool,
    /// The active occurrences of the fault under which no operation should complete.
    pub blocking: Vec<Blocking>,
    /// For each node, whether a fault that lasts forever has affected it.
    pub gone: Vec<bool>,
    pub lasting: Lasting,
    pub machines: Machines,
    /// Whether the nodes that do not heal are disconnected when the faults end.
    pub cuts_off: bool,
    /// The nodes that `leader` and `follower` mean, unless the family has a leader of the whole cluster.
    pub leaders: Option<Leaders>,
    /// See [`Harness::peers`].
    pub peers: Vec<Vec<NodeId>>,
    /// For each node, whether it heals. `None` until the faults end.
    pub survivors: Option<Rc<[bool]>>,
    pub settled_in: Option<(Nanos, Nanos)>,
    /// The groups in which some disks must stay intact.
    pub disk_groups: Vec<Need>,
    /// Whether a fault that names its nodes damages their disks even beyond the budget, and how often one did.
    pub damages_named_disks: bool,
    pub beyond_budget: u64,
    /// Whether the run counts its lost writes, and the violation after which it has continued for that.
    pub counts_losses: bool,
    pub first_violation: Option<FirstViolation>,
    /// Whether clients read back what they have written.
    pub reads_back: bool,
    /// The summary and the length of the history when the read-back began.
    pub before_read_back: Option<(Summary, usize)>,
    pub line_sink: Option<LineSink>,
    pub inspection: Option<Rc<Inspection>>,
    pub membership: Membership,
    pub targets: Targets,
    /// The active occurrences of `degrade`.
    pub degraded: Vec<Degraded>,
    /// The number of events so far.
    pub events: u64,
    /// The number of events after which the limits of the run are checked next.
    pub next_limit_check: u64,
    /// The state of the livelock detection.
    pub livelock: LivelockWatch,
}

impl<'s> TimedRun<'s> {
    pub fn new(setup: &'s Setup, blueprint: Blueprint) -> Self {
        let Blueprint { family, operations, build, read_back, cut_off, disk_groups, harness, script, .. } = blueprint;
        let members = setup.nodes - harness.helpers;
        let choices = NodeId::all(setup.nodes).map(|node| setup.choices(node)).collect();
        let on_disks = setup.faults.iter().any(|fault| fault.kind.is_on_disks());
        let immediate = setup.disk.sync.max == Nanos::ZERO && !on_disks;
        let mut draws = Draws::new(&setup.faults, members, family.has_leaders, setup.run_for, setup.seed);
        draws.orders_by_key = blueprint.revision <= Revision::Fifth;
        let plan = draws.ahead(&setup.faults);

        let (salt, counts_losses) = (blueprint.surroundings.salt, blueprint.counts_losses);
        let mut nodes = build(Layout { nodes: setup.nodes, immediate, twins: setup.twins, salt, counts_losses });
        for id in NodeId::all(setup.nodes).filter(|_| on_disks) {
            nodes.disk(id).keep_persisted_log();
        }
        operations.start_workload(setup.workload.keys, nodes.configuration().as_ref());

        let judge = Judge::new(family, &setup.except, &setup.watched, &setup.faults);
        let newcomers = newcomers(setup, blueprint.revision, &blueprint.first_members);
        let mut clients = clients_of(setup, family, operations, &harness, newcomers);
        let reads_back = read_back && script.is_none();
        script.into_iter().for_each(|script| clients.follow(script));
        clients.guest_ops = blueprint.guest_ops;
        let transport = transport_of(setup, family, &clients, &harness, blueprint.revision > Revision::Fourth);
        let mut cluster = Cluster::new(judge, choices, immediate, setup.record, &blueprint.surroundings);
        cluster.revision = blueprint.revision;
        TimedRun {
            setup,
            inspection: cluster.inspection(),
            cluster,
            nodes,
            transport,
            members,
            clients,
            faults: counts(setup, &draws, &plan),
            first_fault: None,
            inboxes: Inboxes::new(setup.nodes, setup.seed, blueprint.revision),
            plan,
            draws,
            ahead: Vec::new(),
            queued_fault: None,
            corrupted: vec![Vec::new(); setup.nodes as usize],
            lossy_disks: vec![false; setup.nodes as usize],
            queued_crashes: Vec::new(),
            faults_compose: blueprint.revision > Revision::Fourth,
            blocking: Vec::new(),
            gone: vec![false; setup.nodes as usize],
            lasting: Lasting::default(),
            machines: Machines::new(&harness),
            cuts_off: cut_off,
            membership: Membership::new(harness.administrator, blueprint.first_members),
            targets: Targets::new(&setup.faults),
            degraded: Vec::new(),
            leaders: harness.leaders,
            peers: harness.peers,
            survivors: None,
            settled_in: None,
            disk_groups,
            damages_named_disks: blueprint.damages_named_disks,
            beyond_budget: 0,
            counts_losses,
            first_violation: None,
            reads_back,
            before_read_back: None,
            line_sink: blueprint.line_sink,
            events: 0,
            next_limit_check: setup.events_max.min(PENDING_CHECKED_EVERY),
            livelock: LivelockWatch::default(),
        }
    }

    pub fn tell_changed_messages(&mut self) {
        for draws in [&mut self.transport.network.draws, &mut self.transport.draws] {
            self.cluster.narrate(|chronicle, _| chronicle.changed_messages.append(&mut draws.untold));
        }
    }

    fn run(&mut self, tells_story: bool) -> Ending {
        if tells_story {
            let workload = &self.setup.workload;
            self.cluster.begin_story(&mut *self.nodes, workload.mix.is_empty() && workload.script.is_none());
        }
        let ending = self.run_with_faults().unwrap_or_else(|| self.settle());
        self.inspect();
        ending
    }

    /// Starts the nodes, and queues the planned faults.
    fn start_cluster(&mut self) {
        for id in NodeId::all(self.setup.nodes) {
            self.nodes.start(id, &mut self.cluster, &mut self.transport);
        }
        self.cluster.judge.watches.all_started();
        self.plan_ahead();
    }

    /// Runs from the start to the end of the faults. Returns an ending if the run is over.
    fn run_with_faults(&mut self) -> Option<Ending> {
        self.start_cluster();
        self.start_clients();
        self.review_stability();
        for redraw in self.setup.redraw.iter().filter(|redraw| redraw.from < self.setup.run_for) {
            if let Some(ending) = self.run_until(redraw.from) {
                return Some(ending);
            }
            self.rekey(redraw.salt());
        }
        self.run_until(self.setup.run_for)
    }

    /// Changes everything that is drawn from now on, except for planned faults.
    fn rekey(&mut self, salt: u64) {
        self.transport.rekey(salt);
        self.clients.rekey(salt);
        self.inboxes.rekey(salt);
        self.draws.rekey(salt);
        self.cluster.slots.iter_mut().for_each(|slot| slot.choices.rekey(salt));
    }

    /// Queues the first of the faults planned before the run. Each fault queues the next one, so only one is pending at
    /// a time. Their sequence numbers are reserved now, which fixes their order relative to other events.
    fn plan_ahead(&mut self) {
        let numbered = self.plan.iter().enumerate();
        self.ahead = numbered.map(|(place, fault)| (fault.at, self.transport.queue.next_sequence(), place)).collect();
        self.ahead.compact_sort();
        self.ahead.reverse();
        self.queue_next_fault();
    }

    pub fn queue_next_fault(&mut self) {
        self.queued_fault = None;
        if let Some((at, sequence, planned)) = self.ahead.pop() {
            self.queued_fault = Some(planned);
            self.transport.queue.push_as(at, sequence, Event::Ahead { planned });
        }
    }

    /// Returns whether faults have their current meaning. In the stored runs of earlier releases, targets are drawn
    /// from all nodes, `restart` leaves a running node alone, and `heal` ends only partitions.
    pub fn runs_as_written(&self) -> bool {
        self.cluster.revision > Revision::Fifth
    }

    /// Asks the oracle. Until it answers, a panic is the fault of its family.
    pub fn ask_oracle<T>(&mut self, ask: impl FnOnce(&mut dyn AnyOracle) -> T) -> T {
        self.cluster.judge.checking = true;
        let answer = ask(self.nodes.oracle());
        self.cluster.judge.checking = false;
        answer
    }

    pub fn note(&mut self, text: impl FnOnce() -> String) {
        if let Some(recording) = &mut self.cluster.recording {
            recording.add(self.cluster.now, self.cluster.steps, None, TraceEvent::Client { text: text() });
        }
    }
}

/// Returns the nodes that clients do not know before they join.
fn newcomers<'m>(setup: &Setup, revision: Revision, first: &'m FirstMembers) -> &'m [NodeId] {
    let has_joins = setup.faults.iter().any(|fault| matches!(fault.kind, Kind::Join(_)));
    if has_joins && revision > Revision::Fifth { &first.outside } else { &[] }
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
    clients.start_nearby(&setup.client_zones);
    if harness.has_local_clients {
        clients.make_local();
    }
    if let Some(load) = open_load {
        clients.start_open_load(load, chosen.probing);
    }
    clients
}

fn transport_of(
    setup: &Setup,
    family: &Outline,
    clients: &Clients,
    harness: &Harness,
    composes: bool,
) -> TimedTransport {
    let mut transport = TimedTransport::new(setup, family, clients.ids().count() as u32, clients.guest_ops.len());
    (transport.network.latest_wins, transport.active_faults.latest_wins) = (!composes, !composes);
    transport.client_cuts.pool = clients.pool();
    transport.ignores_deposed_leaders = harness.ignores_deposed_leaders;
    transport.group_leaders = GroupLeaders::new(harness.leaders.as_ref().and_then(|leaders| leaders.first));
    transport
}

/// Returns the counters of the declared faults before the run.
fn counts(setup: &Setup, draws: &Draws, plan: &[Planned]) -> Vec<FaultCount> {
    let count = |(place, fault): (usize, &Fault)| FaultCount {
        fault: fault.sentence(),
        absent: u64::from(draws.is_absent(place)),
        may_be_missing: fault.timing.may_be_missing(setup.run_for),
        ..FaultCount::default()
    };
    let mut counts: Vec<FaultCount> = setup.faults.iter().enumerate().map(count).collect();
    plan.iter().for_each(|planned| counts[planned.fault].scheduled += 1);
    counts
}
