//! Starts the servers of a run, and waits until all are ready.
//!
//! With `config.boot_seed`, that depends on no run, so hunts keep snapshots of the ready cluster.

use super::bench::{Bench, Seat};
use super::{Prepared, without_clients};
use crate::config::Config;
use crate::node::Server;
use crate::node::service::SavedService;
use crate::node::shared::Shared;
use splitbrain_core::node::{Context, Digest, Nanos, NodeId, Purpose, SortedSet, Stream};
use splitbrain_core::programs::monitor::Monitor;
use splitbrain_host::syncs::Syncs;
use splitbrain_kernel::network::Network;
use std::collections::VecDeque;
use std::io;
use std::rc::Rc;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// Ready servers get this part of a timeout to come to rest. Only then can they be saved.
const REST_ONE_IN: u64 = 10;
/// A start with fewer turns costs no more than a snapshot.
const TURNS_MIN: u64 = 1000;
/// The number of bytes in the snapshots of all clusters in this process. The least recently used ones go first.
const MEMORY_MAX: usize = 1 << 30;
const KNOWN_MAX: usize = 256;

/// With the most recently used first.
static KNOWN: Mutex<VecDeque<Known>> = Mutex::new(VecDeque::new());

struct Known {
    key: u128,
    /// `None` if this start must stay cold.
    cluster: Option<Arc<SavedCluster>>,
}

struct SavedCluster {
    seats: Vec<Seat<SavedServer>>,
    now: Nanos,
    /// A snapshot must not change what counts as the work of a run.
    work: u64,
    is_setup_complete: bool,
    has_begun_on_signal: bool,
}

/// What a server has beyond a machine that has just booted.
struct SavedServer {
    network: Network,
    service: SavedService,
    asserted: SortedSet<u64>,
    due: Option<Nanos>,
    syncs: Syncs,
}

/// Returns a bench whose servers are ready, and get their random numbers from `streams`.
pub fn ready_bench<'a>(
    configs: &'a [Config],
    streams: &[Stream],
    prepared: &Prepared,
    shared: &Shared,
    monitor: &'a Rc<Monitor>,
) -> Result<Bench<'a>, String> {
    let Some(seed) = configs[0].boot_seed else {
        let mut bench = Bench::new(configs, streams, prepared, shared.clone(), monitor)?;
        return start(&mut bench, prepared, &configs[0]).and(Ok(bench));
    };

    let stream = |node: NodeId| Stream::new(seed, Purpose::Choices, node.index() as u64).part(1);
    let own = Vec::from_iter(NodeId::all(configs.len() as u32).map(stream));
    let key = (monitor.uses_snapshots && !configs[0].trace_calls).then(|| key_of(configs, monitor));
    let known = key.and_then(look_up);
    let explain = |why| monitor.note_cold_start("the servers", why);

    let mut bench = Bench::new(configs, &own, prepared, shared.clone(), monitor)?;
    let restored = known.as_ref().and_then(Option::as_ref).map(|saved| saved.restore(&mut bench, monitor));
    if restored.is_none_or(|result| result.map_err(explain).is_err()) {
        let before = monitor.work.get();
        bench = Bench::new(configs, &own, prepared, shared.clone(), monitor)?;
        start(&mut bench, prepared, &configs[0])?;
        come_to_rest(&mut bench, &configs[0])?;

        if let Some(key) = key {
            // What has failed once would fail again.
            let work = monitor.work.get() - before;
            let saved = (known.is_none() && work >= TURNS_MIN).then(|| SavedCluster::of(&bench, work));
            remember(Known { key, cluster: saved.and_then(|result| result.map_err(explain).ok()).map(Arc::new) });
        }
    }

    for (node, random) in bench.nodes().into_iter().zip(streams) {
        bench.step(node, |server, cx| server.reseed(*random, cx))?;
    }
    Ok(bench)
}

fn start(bench: &mut Bench, prepared: &Prepared, config: &Config) -> Result<(), String> {
    if prepared.awaits_signal {
        if !bench.await_signal()? {
            return Err(format!("no program calls `setup_complete` within `recovery`, {}", config.recovery));
        }
        bench.shared.borrow_mut().has_begun_on_signal = true;
        bench.nodes().into_iter().try_for_each(|node| bench.step(node, Server::notice_readiness))?;
    }
    bench.start_servers(&bench.nodes())
}

fn come_to_rest(bench: &mut Bench, config: &Config) -> Result<(), String> {
    let rests = |server: &Server| server.service.iter().all(|service| service.program.supervisor.is_at_rest());
    let all_rest = |bench: &Bench| bench.nodes().into_iter().all(|node| rests(bench.server(node)));
    bench.run_until(Nanos(config.timeout.0 / REST_ONE_IN), all_rest).map(drop)
}

fn key_of(configs: &[Config], monitor: &Monitor) -> u128 {
    let configs = Vec::from_iter(configs.iter().map(without_clients));
    Digest::of(&format!("{configs:?} {:?}", monitor.yield_points.borrow()))
}

fn known() -> MutexGuard<'static, VecDeque<Known>> {
    KNOWN.lock().unwrap_or_else(PoisonError::into_inner)
}

fn look_up(key: u128) -> Option<Option<Arc<SavedCluster>>> {
    let mut all = known();
    let index = all.iter().position(|known| known.key == key)?;
    all.make_contiguous()[..=index].rotate_right(1);
    Some(all[0].cluster.clone())
}

fn remember(new: Known) {
    let size = |known: &Known| known.cluster.as_ref().map_or(0, |cluster| cluster.size());
    let mut all = known();
    all.retain(|known| known.key != new.key);
    all.push_front(new);
    while all.len() > KNOWN_MAX || all.iter().map(size).sum::<usize>() > MEMORY_MAX {
        all.pop_back();
    }
}

impl SavedCluster {
    fn of(bench: &Bench, work: u64) -> io::Result<SavedCluster> {
        let seats = bench.seats.iter().zip(bench.nodes()).map(|(seat, node)| Ok(seat.with(bench.server(node).save()?)));
        let shared = bench.shared.borrow();
        let cluster = SavedCluster {
            seats: seats.collect::<io::Result<_>>()?,
            now: bench.now,
            work,
            is_setup_complete: shared.is_setup_complete,
            has_begun_on_signal: shared.has_begun_on_signal,
        };
        if cluster.size() > MEMORY_MAX {
            Err(io::Error::other("their snapshot would take more than 1 GiB"))
        } else {
            Ok(cluster)
        }
    }

    fn size(&self) -> usize {
        self.seats.iter().flat_map(|seat| &seat.server).map(|server| server.service.program.snapshot.size()).sum()
    }

    /// Puts the servers on a bench whose machines have just booted. After an error, that bench is spoilt.
    fn restore(&self, bench: &mut Bench, monitor: &Monitor) -> io::Result<()> {
        for (seat, saved) in bench.seats.iter_mut().zip(&self.seats) {
            let mut server = seat.server.take().expect("it has booted");
            server.restore(saved.server.as_ref().expect("it has been saved"))?;
            *seat = saved.with(server);
        }

        bench.now = self.now;
        let shared = &mut *bench.shared.borrow_mut();
        (shared.is_setup_complete, shared.has_begun_on_signal) = (self.is_setup_complete, self.has_begun_on_signal);
        monitor.work.update(|work| work + self.work);
        monitor.has_used_snapshot.set(true);
        Ok(())
    }
}

impl Server {
    fn save(&self) -> io::Result<SavedServer> {
        Ok(SavedServer {
            service: self.service.as_ref().ok_or(io::ErrorKind::NotFound)?.save()?,
            network: self.network.borrow().clone(),
            asserted: self.asserted.clone(),
            due: self.due,
            syncs: self.syncs.clone(),
        })
    }

    fn restore(&mut self, SavedServer { network, service, asserted, due, syncs }: &SavedServer) -> io::Result<()> {
        self.network.replace(network.clone());
        let service = self.service.insert(service.restore(self.network.clone(), self.monitor.clone())?);
        self.machine = Some(service.program.supervisor.machine().clone());
        (self.asserted, self.due, self.syncs) = (asserted.clone(), *due, syncs.clone());
        Ok(())
    }

    fn reseed(&mut self, mut random: Stream, cx: &Context<Self>) {
        let (life, now) = (random.next_word(), self.now(cx));
        self.network.borrow_mut().reseed(random.part(0));
        self.service.iter_mut().for_each(|service| service.program.supervisor.reseed(random.part(life), now));
        self.random = random;
    }
}
