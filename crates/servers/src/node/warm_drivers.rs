//! Starts drivers. An interpreter can cost more than the rest of a run, so a driver warms up outside the run if it can.
//! Hunts keep snapshots of these warm-ups.
//!
//! Two copies of a snapshot would invent the same random IDs. So each start on a node has a warm-up of its own.

use super::Server;
use crate::config::address;
use splitbrain_core::node::{Context, Digest, Nanos, NodeId, Purpose, SortedMap, Stream};
use splitbrain_host::disk::Image;
use splitbrain_host::process::Process;
use splitbrain_kernel::network::Network;
use splitbrain_supervisor::{Machine, SharedNetwork, Snapshot, StartError, Supervisor};
use std::cell::RefCell;
use std::rc::Rc;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The number of bytes in the snapshots of all drivers in this process. Further drivers start cold.
const MEMORY_MAX: usize = 1 << 30;
/// The machines of drivers take the numbers from 1 to this one in turn.
const MACHINES: u32 = 63;

/// By a hash of the driver's settings, and the number of its start.
static KNOWN: Mutex<SortedMap<(u128, u32), Known>> = Mutex::new(SortedMap::new());

#[derive(Clone)]
enum Known {
    /// It needs the network before its first request, has threads, or starts quickly anyway.
    HasNoWarmUp,
    HasNoSnapshot,
    Saved {
        snapshot: Arc<Snapshot>,
        initial_changes: u64,
    },
}

fn known() -> MutexGuard<'static, SortedMap<(u128, u32), Known>> {
    KNOWN.lock().unwrap_or_else(PoisonError::into_inner)
}

fn memory_in_use() -> usize {
    known().values().map(|known| if let Known::Saved { snapshot, .. } = known { snapshot.size() } else { 0 }).sum()
}

/// A machine for drivers. It shares the node's network, and has its own copy of the initial files.
pub struct Desk {
    pub machine: Arc<Machine>,
    /// See [`Machine::changes`].
    initial_changes: u64,
}

impl Server {
    fn new_desk(&self, number: u32, cx: &Context<Self>) -> Result<Desk, StartError> {
        let machine = Arc::new(self.new_machine(self.plan.driver.as_slice(), number, cx)?);
        machine.fill(&Image::of(&self.plan.files).0)?;
        Ok(Desk { initial_changes: machine.changes(), machine })
    }

    /// Starts the driver with this index. It finds the files that its predecessor has left on `desk`.
    pub(super) fn start_driver(
        &mut self,
        index: usize,
        desk: Option<Desk>,
        cx: &Context<Self>,
    ) -> Result<(Desk, Process), StartError> {
        let is_tidy = desk.as_ref().is_none_or(|desk| desk.machine.changes() == desk.initial_changes);
        if is_tidy {
            // A snapshot must not change what counts as the work of a run.
            let work = self.monitor.work.get();
            let warm = self.warm_driver(cx);
            self.monitor.work.set(work);
            if let Some(warm) = warm? {
                return Ok(warm);
            }
        }

        let desk = desk.map_or_else(|| self.new_desk(index as u32 + 1, cx), Ok)?;
        let process = self.spawn(desk.machine.clone(), 0, cx)?;
        Ok((desk, process))
    }

    fn warm_driver(&mut self, cx: &Context<Self>) -> Result<Option<(Desk, Process)>, StartError> {
        let start = self.shared.borrow().warm_ups.get(&cx.id()).copied().unwrap_or(0);
        let options = cx.config().machine(self.plan.driver.as_slice(), &self.plan, (cx.id(), cx.nodes()), 0);
        let key =
            (Digest::of(&(format!("{options:?} {:?}", self.monitor.yield_points.borrow()), &self.plan.files)), start);

        let earlier = known().get(&key).cloned();
        let uses_snapshots = self.monitor.uses_snapshots && !cx.config().trace_calls;
        let explain = |why| self.monitor.note_cold_start("the drivers", why);
        let (desk, mut supervisor) = match earlier {
            Some(Known::HasNoWarmUp) => return Ok(None),
            Some(Known::Saved { snapshot, initial_changes }) if uses_snapshots => {
                let restored = Supervisor::restore(&snapshot, own_network(start, cx), self.monitor.clone());
                let Ok(supervisor) = restored.map_err(explain) else {
                    known().insert(key, Known::HasNoSnapshot);
                    return self.warm_driver(cx);
                };
                self.monitor.has_used_snapshot.set(true);
                (Desk { machine: supervisor.machine().clone(), initial_changes }, supervisor)
            }
            _ => {
                let Some((desk, supervisor)) = self.warm_up(start, cx)? else {
                    known().insert(key, Known::HasNoWarmUp);
                    return Ok(None);
                };
                if uses_snapshots && earlier.is_none() && memory_in_use() < MEMORY_MAX {
                    let snapshot =
                        supervisor.save().map_err(explain).ok().filter(|it| memory_in_use() + it.size() <= MEMORY_MAX);
                    let saved = |it| Known::Saved { snapshot: Arc::new(it), initial_changes: desk.initial_changes };
                    known().insert(key, snapshot.map_or(Known::HasNoSnapshot, saved));
                }
                (desk, supervisor)
            }
        };
        self.shared.borrow_mut().warm_ups.insert(cx.id(), start + 1);

        let life = self.random.next_word();
        supervisor.join(self.network.clone());
        supervisor.reseed(self.random.part(life), self.now(cx));
        Ok(Some((desk, self.process_of(supervisor, cx))))
    }

    /// Starts a driver on a new machine, with nothing that depends on the run. Returns `None` if it has no warm-up.
    fn warm_up(&self, start: u32, cx: &Context<Self>) -> Result<Option<(Desk, Supervisor)>, StartError> {
        let desk = self.new_desk(1 + start % MACHINES, cx)?;
        let (network, random) = (own_network(start, cx), own_stream(start, cx));
        let mut supervisor =
            Supervisor::start(desk.machine.clone(), 0, network, random, Nanos::ZERO, self.monitor.clone())?;
        supervisor.describe_calls(cx.config().trace_calls);
        Ok(supervisor.warm_up().then_some((desk, supervisor)))
    }
}

fn own_stream(start: u32, cx: &Context<Server>) -> Stream {
    Stream::new(start.into(), Purpose::Choices, cx.id().index() as u64)
}

fn own_network(start: u32, cx: &Context<Server>) -> SharedNetwork {
    let hosts = NodeId::all(cx.nodes()).map(address).collect();
    Rc::new(RefCell::new(Network::new(address(cx.id()), hosts, own_stream(start, cx).part(2))))
}
