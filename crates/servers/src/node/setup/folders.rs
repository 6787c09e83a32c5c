//! Runs `config.setup` on each node. The result depends on no seed, so all runs of this process share it.

use super::bench::Bench;
use super::{Prepared, without_clients};
use crate::config::Config;
use crate::node::Server;
use crate::node::shared::Shared;
use splitbrain_core::node::order::StopSignal;
use splitbrain_core::node::{Nanos, NodeId, Purpose, Stream};
use splitbrain_core::programs::host::Inputs;
use splitbrain_core::programs::monitor::Monitor;
use std::collections::VecDeque;
use std::rc::Rc;
use std::sync::{Arc, Mutex, PoisonError};

/// The latest results, by the settings of all nodes. A chart can have hundreds of settings.
static PREPARED: Mutex<VecDeque<(String, Prepared)>> = Mutex::new(VecDeque::new());
const KEPT: usize = 8;

pub fn prepared(configs: &[Config], monitor: &Rc<Monitor>) -> Result<Prepared, String> {
    let relevant = Vec::from_iter(configs.iter().map(|config| Config { boot_seed: None, ..without_clients(config) }));
    let key = format!("{relevant:?}");

    // The other threads of a search wait here, and do not repeat the work.
    let mut all = PREPARED.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some((_, result)) = all.iter().find(|(other, _)| *other == key) {
        return Ok(used(result, monitor));
    }

    // A later run may ask what the set-up has read.
    let of_run = monitor.inputs.replace(Some(Inputs::default()));
    let work = monitor.work.get();
    let result = monitor.settle(|| prepare(configs, monitor));
    // Chance decides which run gets here first.
    monitor.work.set(work);
    let inputs = Arc::new(monitor.inputs.replace(of_run).unwrap_or_default());

    all.push_front((key, Prepared { inputs, ..result? }));
    all.truncate(KEPT);
    Ok(used(&all[0].1, monitor))
}

fn used(result: &Prepared, monitor: &Monitor) -> Prepared {
    if monitor.records_inputs() {
        result.inputs.paths.iter().for_each(|(path, access)| monitor.note_path(path.clone(), *access));
    }
    result.clone()
}

fn stream(node: NodeId) -> Stream {
    Stream::new(0, Purpose::Choices, node.index() as u64)
}

fn prepare(configs: &[Config], monitor: &Rc<Monitor>) -> Result<Prepared, String> {
    let streams: Vec<Stream> = NodeId::all(configs.len() as u32).map(stream).collect();
    let mut bench = Bench::new(configs, &streams, &Prepared::default(), Shared::default(), monitor)?;
    for node in bench.nodes() {
        set_up(&mut bench, node, &[])?;
    }

    // After a clean shutdown, no seed pays for a recovery. A server that ignores the signal is killed.
    for node in bench.nodes() {
        bench.seats[node.index()].may_end = true;
        bench.step(node, |server, _| {
            server.has_run_before = true;
            if let Some(service) = &mut server.service {
                service.program.supervisor.terminate(StopSignal::Term);
                service.program.due = Some(Nanos::ZERO);
            }
        })?;
    }
    let nodes = bench.nodes();
    bench.run_until(configs[0].recovery, |bench| nodes.iter().all(|node| bench.server(*node).service.is_none()))?;
    let result = bench.prepared()?;

    // Nothing but a trial can tell whether an unchanged program will call `setup_complete`.
    let awaits_signal = match configs[0].setup_complete {
        Some(given) => given,
        None => {
            configs[0].has_tests()
                && Bench::new(configs, &streams, &result, Shared::default(), monitor)?.await_signal()?
        }
    };
    Ok(Prepared { awaits_signal, ..result })
}

/// Prepares a folder once. If the command calls another node, as a standby does for its first copy, that node is set up
/// and started, and the command begins again.
fn set_up(bench: &mut Bench, node: NodeId, waiting: &[NodeId]) -> Result<(), String> {
    let called = |bench: &Bench| {
        bench.seats[node.index()]
            .packets
            .iter()
            .map(|sent| sent.to)
            .find(|other| bench.server(*other).service.is_none())
    };

    while !bench.seats[node.index()].disk.is_installed {
        bench.step(node, Server::start_setup)?;
        bench.await_job(node, |bench| called(bench).is_some())?;
        let Some(other) = called(bench) else { break };
        if waiting.contains(&other) {
            return Err(format!("`setup` of {node} and of {other} need each other's server: use `cluster_setup`"));
        }

        bench.boot(node, stream(node), None)?;
        set_up(bench, other, &[waiting, &[node]].concat())?;

        // This is the first start of its server.
        let image = bench.image(other);
        bench.boot(other, stream(other).part(1), Some(image))?;
        bench.start_servers(&[other])?;
    }
    Ok(())
}
