//! What the engine does only for machines with programs: it passes on faults as orders, grants quiet periods, and lets
//! clients wait for long requests.

mod failpoints;

use crate::faults::plan::{NodeFault, Window};
use crate::run::event::Event;
use crate::run::timed::TimedRun;
use splitbrain_core::node::external::{self, LongRequest};
use splitbrain_core::node::order::Order;
use splitbrain_core::node::{Harness, Nanos, NodeId, RequestId};
use splitbrain_core::spec::sometimes::Sometimes;
use std::collections::BTreeSet;

#[derive(Default)]
pub(crate) struct Machines {
    /// Whether the nodes are servers, which can ask for a quiet period.
    run_servers: bool,
    /// Whether the nodes have processes, which can end while their machine runs.
    pub have_processes: bool,
    /// No fault begins before this time.
    pub quiet_until: Nanos,
    /// The occurrences that a quiet period would end, and those that have ended early.
    active: Vec<usize>,
    cut_short: BTreeSet<usize>,
    /// The damage to machines that are down. They find it when they start.
    undelivered: Vec<Ordered>,
    /// The part of the fault phase that quiet periods cover.
    quiet_time: Nanos,
    /// Whether a quiet period has held a fault back.
    has_postponed: bool,
    /// Whether each pattern of `damage` has found a file, and each failpoint a call.
    pub patterns: Sometimes,
    /// The failpoints that have stopped threads, each with its node.
    pub halts: Vec<(usize, NodeId)>,
    /// The number of strikes whose faults have begun.
    pub strikes: u64,
}

#[derive(Clone, Copy)]
struct Ordered {
    by: usize,
    node: NodeId,
    order: Order,
}

impl Machines {
    pub fn new(harness: &Harness) -> Self {
        let have_processes = harness.runs_servers || harness.has_processes;
        Machines { run_servers: harness.runs_servers, have_processes, ..Machines::default() }
    }

    pub fn begin(&mut self, planned: usize, length: Window) {
        if self.run_servers && length != Window::Forever {
            self.active.push(planned);
        }
    }

    /// Returns false if the occurrence has already ended.
    pub fn end(&mut self, planned: usize) -> bool {
        self.active.retain(|other| *other != planned);
        !self.was_cut_short(planned)
    }

    /// Adds what a search must see at least once, or else its faults have tested nothing.
    pub fn add_requirements(&self, all: &mut Sometimes, run_for: Nanos) {
        all.merge(&self.patterns);
        if self.has_postponed {
            all.note("quiet periods leave a tenth of the time to faults", self.quiet_time.0 <= run_for.0 / 10 * 9);
        }
    }

    pub fn was_cut_short(&self, planned: usize) -> bool {
        self.cut_short.contains(&planned)
    }
}

impl TimedRun<'_> {
    /// Tells a node about an event of its machine. Returns whether it has one that is up.
    pub fn notify(&mut self, node: NodeId, event: external::Event) -> bool {
        let timer = self.nodes.timer_for(node, event, &mut self.transport);
        let Some(timer) = timer.filter(|_| self.cluster.is_up(node)) else { return false };
        self.nodes.fire(node, timer, &mut self.cluster, &mut self.transport);
        true
    }

    /// Begins an occurrence of a fault of machines.
    pub fn order_all(&mut self, by: usize, nodes: &[NodeId], order: Order, lasts: bool) {
        for &node in nodes {
            if lasts {
                self.transport.active_faults.add(by, node, NodeFault::Killed);
            }
            if self.cluster.is_up(node) {
                self.order(Ordered { by, node, order });
            } else if matches!(order, Order::Damage { .. }) {
                self.machines.undelivered.push(Ordered { by, node, order });
            }
        }
    }

    /// Damages the files of a machine that has just started, before its server does.
    pub fn deliver_damage(&mut self, node: NodeId) {
        while let Some(place) = self.machines.undelivered.iter().position(|ordered| ordered.node == node) {
            let ordered = self.machines.undelivered.remove(place);
            self.order(ordered);
        }
    }

    fn order(&mut self, Ordered { by, node, order }: Ordered) {
        let was_lossy = self.lossy_disks[node.index()];
        if matches!(order, Order::Damage { .. }) {
            // A minority of one server is nobody, but the scenario asks for this fault by name.
            self.lossy_disks[node.index()] |= self.setup.disk.budget.is_none() && !self.lossy_disks.contains(&true);
            if !self.may_lose(self.plan[by].fault, node) {
                return;
            }
        }

        let is_delivered = self.notify(node, external::Event::Order(order));
        let refusal = self.cluster.slots[node.index()].surroundings.refusal.take();
        let refusal = refusal.or((!is_delivered).then(|| "the node is down".to_owned()));
        let text = match (&refusal, order) {
            (Some(why), _) => format!("skips `{}`: {why}", self.faults[self.plan[by].fault].fault),
            (None, Order::Stop(signal)) => format!("stops its server with {signal}"),
            (None, Order::Act(name)) => format!("runs the action `{name}`"),
            (None, Order::Damage { files, .. }) => format!("gets damage to `{files}`"),
        };
        self.cluster.narrate(|chronicle, now| chronicle.strikes(now, format!("{node} {text}")));
        self.cluster.note_fault(Some(node), || text);

        if let Order::Damage { files, .. } = order {
            self.machines.patterns.note(&format!("damage finds a file that matches {files}"), refusal.is_none());
        }
        match refusal {
            None => self.transport.effective.push(by),
            // A pattern without a file must not use up the budget.
            Some(_) => self.lossy_disks[node.index()] = was_lossy,
        }
    }

    /// Ends all faults that do not last forever, and begins no new one before a time. Overlapping periods merge.
    pub fn begin_quiet_period(&mut self, until: Nanos) {
        let from = self.machines.quiet_until.max(self.cluster.now);
        self.machines.quiet_time += until.min(self.setup.run_for).saturating_sub(from);
        self.machines.quiet_until = self.machines.quiet_until.max(until);
        self.cluster.note_fault(None, || format!("a program stops all faults until {}", until.rounded()));

        self.end_failpoints().into_iter().for_each(|planned| self.postpone(planned));
        for planned in self.machines.active.clone() {
            self.end_early(planned);
        }
        for node in NodeId::all(self.setup.nodes) {
            if !self.gone[node.index()] {
                self.disarm_crashes(node);
                self.restart(node);
            }
        }
    }

    /// Ends an occurrence now. The event of its planned end then does nothing.
    pub fn end_early(&mut self, planned: usize) {
        self.end(planned);
        self.machines.cut_short.insert(planned);
    }

    /// Moves an occurrence to the end of the quiet period, unless its fault repeats anyway.
    pub fn postpone(&mut self, planned: usize) {
        self.machines.has_postponed = true;
        let timing = &self.setup.faults[self.plan[planned].fault].timing;
        let until = self.machines.quiet_until;
        if timing.every.is_none() && timing.whenever.is_none() && until < self.setup.run_for {
            self.transport.queue.push(until, Event::Fault { planned });
            self.targets.wait(planned);
        } else {
            self.targets.forget(planned);
        }
    }

    /// Tells the machines that clients begin their last operations.
    pub fn wind_down(&mut self) {
        if self.machines.run_servers {
            NodeId::all(self.setup.nodes).for_each(|node| _ = self.notify(node, external::Event::WindDown));
        }
    }

    /// Returns whether the client of a request must wait for another timeout.
    pub fn is_still_served(&mut self, request: RequestId) -> bool {
        self.machines.run_servers
            && self.cluster.slots.iter_mut().filter(|slot| slot.is_up).any(|slot| {
                let requests = slot.surroundings.long_requests.get_mut();
                requests.get(&request) == Some(&LongRequest::Open) || requests.remove(&request).is_some()
            })
    }
}
