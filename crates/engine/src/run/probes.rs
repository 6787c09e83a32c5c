//! Measures the availability of a cluster with probes, as a monitoring service does.
//!
//! The clients of a scenario cannot measure it. One that waits for a lost reply, or repeats a transaction with a dead
//! site, learns nothing meanwhile, so the result would depend on their number. The seed therefore runs again with the
//! same faults, and with probes instead of the clients. Probes begin at a steady pace whatever has become of the
//! earlier ones, and their links lose nothing.

use crate::cluster::panics::catch_panic;
use crate::config::{Arrivals, WorkloadConfig};
use crate::erased::Blueprint;
use crate::faults::declared::{Fault, Kind};
use crate::faults::plan::Planned;
use crate::observe::availability::Availability;
use crate::observe::service::usual::grace;
use crate::observe::service::{Answer, Service};
use crate::run::setup::Setup;
use crate::run::timed::TimedRun;
use splitbrain_core::node::{Chance, ClientId, Nanos, NodeId};
use splitbrain_core::spec::outline::Outline;

/// The time between two probes, in percent of their usual deadline. More probes would queue behind each other on slow
/// disks. It is a prime, so that they do not keep step with heartbeats or faults.
const INTERVAL_PERCENT: u64 = 47;
/// The number of operations that show the latency of the healthy cluster.
const TRIAL_OPERATIONS: u64 = 40;
/// A probe can ask this many nodes before its deadline, if each refuses at once.
const ATTEMPTS_MAX: u64 = 20;
/// The largest number of probes that begin within one deadline.
const OVERLAP_MAX: u64 = 50;

/// The node whose result has reached a client last.
#[derive(Clone, Copy)]
pub(crate) struct LastResult {
    pub node: NodeId,
    pub at: Nanos,
}

/// The timing of the probes.
#[derive(Clone, Copy)]
struct Pace {
    interval: Nanos,
    deadline: Nanos,
}

/// Measures the availability of the run that `setup` describes. `deadline` replaces the usual one. Returns `None` if
/// the run with probes ends early, for example with a panic.
pub fn probe(setup: &Setup, blueprint: &dyn Fn() -> Blueprint, deadline: Option<Nanos>) -> Option<Availability> {
    let measure = || {
        let pace = Pace::of(setup, &healthy_latencies(setup, blueprint()), deadline);
        let (replayed, occurrences) = reactions_to_clients(setup, blueprint());

        let probed = with_probes(setup, pace);
        let mut run = TimedRun::with_probes(&probed, blueprint());
        replayed.into_iter().for_each(|fault| run.draws.leave_out(fault));
        run.plan.extend(occurrences);
        Availability::of(run.send_probes(pace)?, pace.deadline)
    };
    catch_panic(measure).ok().flatten()
}

/// Returns whether anything is stopped, cut or lost. Otherwise the cluster is at most slowed down.
fn breaks_anything(setup: &Setup) -> bool {
    let breaks = |fault: &Fault| match &fault.kind {
        Kind::Slow(_) | Kind::DiskSlow(_) | Kind::Clock(_) => false,
        Kind::Degrade(degrade) => degrade.network.loss.max(degrade.network.corruption) > Some(Chance::NEVER),
        _ => true,
    };
    let mut links = setup.network.models.iter();
    setup.faults.iter().any(breaks) || links.any(|link| link.loss.max(link.corruption) > Chance::NEVER)
}

impl Pace {
    /// Chooses a pace at which the healthy cluster serves every probe, and hardly ever two at once.
    fn of(setup: &Setup, latencies: &[Nanos], deadline: Option<Nanos>) -> Pace {
        let median = latencies.get(latencies.len() / 2).copied().unwrap_or_default();
        let slowest = latencies.last().copied().unwrap_or_default();

        let usual = grace(median, setup.workload.timeout, breaks_anything(setup)).max(slowest * 2);
        let deadline = deadline.unwrap_or(usual);

        let shortest = (median * 2).max(Nanos(deadline.0.div_ceil(OVERLAP_MAX)));
        Pace { interval: Nanos(usual.0 / 100 * INTERVAL_PERCENT).max(shortest), deadline }
    }
}

/// Returns the latencies of a single client without any fault, in ascending order. They are the same for all seeds.
fn healthy_latencies(setup: &Setup, blueprint: Blueprint) -> Vec<Nanos> {
    let workload = WorkloadConfig { clients: 1, operations: TRIAL_OPERATIONS, ..same_operations(setup) };
    let mut healthy = Setup { faults: Vec::new(), seed: 0, ..with_workload(setup, workload) };
    healthy.network.heal();

    let mut run = TimedRun::with_probes(&healthy, blueprint);
    run.start_cluster();
    run.start_clients();
    run.run_until_enough(healthy.run_for, |run| run.clients.count.done >= TRIAL_OPERATIONS);

    // The first operation has waited for the start-up.
    let served = run.service().calls.into_iter().filter(|call| call.answer == Answer::Served).skip(1);
    let mut latencies: Vec<Nanos> = served.map(|call| call.ended - call.begun).collect();
    latencies.sort_unstable();
    latencies
}

/// Returns the faults whose triggers may depend on the clients, and their occurrences with the scenario's clients.
/// Probes might never reach `Committed x500`.
fn reactions_to_clients(setup: &Setup, blueprint: Blueprint) -> (Vec<usize>, Vec<Planned>) {
    let family = blueprint.family;
    let faults: Vec<usize> =
        (0..setup.faults.len()).filter(|place| reacts_to_clients(&setup.faults[*place], family)).collect();
    if faults.is_empty() {
        return (faults, Vec::new());
    }

    let mut run = TimedRun::new(setup, blueprint);
    run.run_with_faults();
    run.plan.retain(|planned| faults.contains(&planned.fault));
    (faults, run.plan)
}

/// Elections need no client, and a fault that reacts to them must hit the leaders of its own run.
fn reacts_to_clients(fault: &Fault, family: &Outline) -> bool {
    let election = family.fact_roles.lead.filter(|_| family.has_leaders || family.has_groups);
    fault.timing.reacts_to().is_some_and(|(pattern, _)| Some(pattern.fact.as_str()) != election)
}

fn same_operations(setup: &Setup) -> WorkloadConfig {
    WorkloadConfig { keys: setup.workload.keys, mix: setup.workload.mix.clone(), ..WorkloadConfig::default() }
}

/// Replaces the workload, and removes what refers to the run of the former one.
fn with_workload(setup: &Setup, workload: WorkloadConfig) -> Setup {
    Setup { workload, bounds: None, blocks: None, draws: Vec::new(), redraw: Vec::new(), ..setup.clone() }
}

fn with_probes(setup: &Setup, Pace { interval, deadline }: Pace) -> Setup {
    let pause = Nanos(deadline.0.div_ceil(ATTEMPTS_MAX));
    // The last attempt of a probe can begin just before its deadline, and be refused just before its timeout.
    let busy = (deadline * 2 + pause).0 / interval.0 + 1;
    let workload = WorkloadConfig {
        clients: named_clients(setup) + busy as u32,
        operations: u64::MAX,
        timeout: deadline,
        deadline,
        backoff: pause.into(),
        arrivals: Some(Arrivals { every: interval, burst: 1 }),
        ..same_operations(setup)
    };

    let mut probed = with_workload(setup, workload);
    probed.network.clients = probed.network.clients.healed();
    probed
}

/// Returns the number of the last client that a partition names. Probes have later numbers.
fn named_clients(setup: &Setup) -> u32 {
    let parties = setup.faults.iter().filter_map(Fault::shape).flat_map(|shape| shape.parties());
    parties.filter_map(|(party, _)| Some(party.client()?.index() as u32 + 1)).max().unwrap_or(0)
}

impl<'s> TimedRun<'s> {
    fn with_probes(setup: &'s Setup, blueprint: Blueprint) -> Self {
        let mut run = TimedRun::new(setup, blueprint);
        run.clients.become_probes(run.cluster.judge.family);
        run
    }

    /// Sends probes until the faults end. The faults then stay until the last probe is due.
    fn send_probes(&mut self, Pace { interval, deadline }: Pace) -> Option<Service> {
        self.start_cluster();

        let times = (0..self.setup.run_for.0.div_ceil(interval.0)).map(|number| interval * number);
        let clients = (named_clients(self.setup)..self.setup.workload.clients).map(ClientId::new).cycle();
        let mut node = NodeId::new(self.members - 1);
        for (now, client) in times.zip(clients) {
            if self.run_until(now).is_some() {
                return None;
            }
            self.cluster.now = now;

            node = self.node_to_probe(node, interval * 2);
            let action = self.of_clients(|clients| clients.begin_at(client, node, now));
            self.perform(client, action);
        }

        let end = self.setup.run_for + deadline;
        if self.run_until(end).is_some() {
            return None;
        }
        self.cluster.now = end;
        Some(self.service())
    }

    /// Stays with a node that has served within `patience`. Otherwise tries the next one that is up.
    fn node_to_probe(&self, previous: NodeId, patience: Nanos) -> NodeId {
        let serving = self.last_result.filter(|last| self.cluster.now - last.at <= patience).map(|last| last.node);
        let in_turn = (1..=self.members).map(|step| NodeId::new((previous.index() as u32 + step) % self.members));
        serving.into_iter().chain(in_turn).find(|node| self.cluster.is_up(*node)).unwrap_or(previous)
    }
}
