//! What the engine does only for machines with programs: it passes on faults as orders, grants quiet periods, and lets
//! clients wait for long requests.

mod failpoints;

use crate::faults::plan::{NodeFault, Window};
use crate::run::faults::Injector;
use crate::run::{FaultEvent, World};
use splitbrain_core::node::order::Order;
use splitbrain_core::node::{Nanos, NodeId, RequestId};
use splitbrain_core::programs::external::{self, LongRequest};
use splitbrain_core::spec::sometimes::Sometimes;

#[derive(Default)]
pub(crate) struct Machines {
    /// No fault begins before this time.
    quiet_until: Nanos,
    /// The occurrences that a quiet period would end.
    active: Vec<usize>,
    /// The damage to machines that are down. They find it when they start.
    undelivered: Vec<Ordered>,
    /// The part of the fault phase that quiet periods cover.
    quiet_time: Nanos,
    /// Whether a quiet period has held a fault back.
    has_postponed: bool,
    /// Whether each pattern of `damage` has found a file, and each failpoint a call.
    patterns: Sometimes,
    /// The failpoints that have stopped threads.
    halts: Vec<Halt>,
    /// The number of strikes whose faults have begun.
    strikes: u64,
}

struct Halt {
    by: usize,
    node: NodeId,
}

#[derive(Clone, Copy)]
struct Ordered {
    by: usize,
    node: NodeId,
    order: Order,
}

impl Machines {
    /// Registers an occurrence that a quiet period would end. Only servers can ask for one.
    pub fn begin(&mut self, world: &World, planned: usize, length: Window) {
        if have_servers(world) && length != Window::Forever {
            self.active.push(planned);
        }
    }

    pub fn end(&mut self, planned: usize) {
        self.active.retain(|other| *other != planned);
    }

    pub fn quiet_until(&self) -> Nanos {
        self.quiet_until
    }

    pub fn is_quiet(&self, now: Nanos) -> bool {
        now < self.quiet_until
    }

    /// Adds what a search must see at least once, or else its faults have tested nothing.
    pub fn add_requirements(&self, all: &mut Sometimes, run_for: Nanos) {
        all.merge(&self.patterns);
        if self.has_postponed {
            all.note("quiet periods leave a tenth of the time to faults", self.quiet_time.0 <= run_for.0 / 10 * 9);
        }
    }

    /// Passes an order to its machine. Returns whether the machine has carried it out.
    fn deliver(&mut self, world: &mut World, Ordered { by, node, order }: Ordered) -> bool {
        let is_delivered = world.notify(node, external::Event::Order(order));
        let refusal = world.cluster.slots[node.index()].surroundings.refusal.take();
        let refusal = refusal.or((!is_delivered).then(|| "the node is down".to_owned()));
        let text = match (&refusal, order) {
            (Some(why), _) => format!("skips `{}`: {why}", world.agenda.count_of(by).fault),
            (None, Order::Stop(signal)) => format!("stops its server with {signal}"),
            (None, Order::Act(name)) => format!("runs the action `{name}`"),
            (None, Order::Damage { files, .. }) => format!("gets damage to `{files}`"),
            (None, Order::Transfer(_)) => unreachable!("a machine does not lead"),
        };
        world.cluster.narrate(|chronicle, now| chronicle.on_strike(now, format!("{node} {text}")));
        world.cluster.note_fault(Some(node), || text);

        if let Order::Damage { files, .. } = order {
            self.patterns.note(&format!("damage finds a file that matches {files}"), refusal.is_none());
        }
        world.transport.effective.extend(refusal.is_none().then_some(by));
        refusal.is_none()
    }
}

impl Injector {
    /// Begins an occurrence of a fault of machines.
    pub fn order_all(&mut self, world: &mut World, by: usize, nodes: &[NodeId], order: Order, lasts: bool) {
        for &node in nodes {
            if lasts {
                world.transport.active_faults.add(by, node, NodeFault::Killed);
            }
            if world.cluster.is_up(node) {
                self.order(world, Ordered { by, node, order });
            } else if matches!(order, Order::Damage { .. }) {
                self.machines.undelivered.push(Ordered { by, node, order });
            }
        }
    }

    /// Damages the files of a machine that has just started, before its server does.
    pub fn deliver_damage(&mut self, world: &mut World, node: NodeId) {
        while let Some(index) = self.machines.undelivered.iter().position(|ordered| ordered.node == node) {
            let ordered = self.machines.undelivered.remove(index);
            self.order(world, ordered);
        }
    }

    fn order(&mut self, world: &mut World, ordered: Ordered) {
        let mut deliver = |world: &mut World| self.machines.deliver(world, ordered);
        match ordered.order {
            Order::Damage { .. } => self.disks.damage_files(world, ordered.by, ordered.node, deliver),
            Order::Stop(_) | Order::Act(_) | Order::Transfer(_) => _ = deliver(world),
        }
    }

    /// Ends all faults that do not last forever, and begins no new one before a time. Overlapping periods merge.
    pub fn begin_quiet_period(&mut self, world: &mut World, until: Nanos) {
        let from = self.machines.quiet_until.max(world.cluster.now);
        self.machines.quiet_time += until.min(world.faults_end).saturating_sub(from);
        self.machines.quiet_until = self.machines.quiet_until.max(until);
        world.cluster.note_fault(None, || format!("a program stops all faults until {}", until.rounded()));

        self.end_failpoints(world).into_iter().for_each(|planned| self.postpone(world, planned));
        for planned in self.machines.active.clone() {
            self.end_early(world, planned);
        }
        for node in NodeId::all(world.setup.nodes) {
            if !self.lasting.is_gone(node) {
                self.disarm_crashes(world, node);
                self.restart(world, node);
            }
        }
    }

    /// Moves an occurrence to the end of the quiet period, unless its fault repeats anyway.
    pub fn postpone(&mut self, world: &mut World, planned: usize) {
        self.machines.has_postponed = true;
        let timing = &world.agenda.declared(planned).timing;
        let until = self.machines.quiet_until;
        if timing.every.is_none() && timing.whenever.is_none() && until < world.faults_end {
            world.transport.schedule(until, FaultEvent::Begin { planned });
            self.targets.wait(planned);
        } else {
            self.targets.forget(planned);
        }
    }
}

fn have_servers(world: &World) -> bool {
    world.harness.runs_servers
}

/// Returns whether the nodes have processes, which can end while their machine runs.
pub fn have_processes(world: &World) -> bool {
    have_servers(world) || world.harness.has_processes
}

/// Tells the machines that clients begin their last operations.
pub fn wind_down(world: &mut World) {
    if have_servers(world) {
        NodeId::all(world.setup.nodes).for_each(|node| _ = world.notify(node, external::Event::WindDown));
    }
}

/// Returns whether the client of a request must wait for another timeout.
pub fn is_still_serving(world: &mut World, request: RequestId) -> bool {
    have_servers(world)
        && world.cluster.slots.iter_mut().filter(|slot| slot.is_up).any(|slot| {
            let requests = slot.surroundings.long_requests.get_mut();
            requests.get(&request) == Some(&LongRequest::Open) || requests.remove(&request).is_some()
        })
}
