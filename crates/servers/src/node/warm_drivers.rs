//! Starts drivers. An interpreter can cost more than the rest of a run, so a driver warms up outside the run if it can.
//! Hunts keep snapshots of these warm-ups.
//!
//! Two copies of a snapshot would invent the same random IDs. So each start on a node has a warm-up of its own.

use super::Server;
use crate::config::address;
use splitbrain_core::node::{Context, Digest, Nanos, NodeId, Purpose, Stream};
use splitbrain_host::disk::Image;
use splitbrain_host::process::Process;
use splitbrain_kernel::network::Network;
use splitbrain_supervisor::{Machine, StartError, Supervisor, WarmUp};
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The number of bytes in all snapshots of this process. Further drivers start cold.
const MEMORY_MAX: usize = 1 << 30;
/// The machines of drivers take the numbers from 1 to this one in turn.
const MACHINES: u32 = 63;

/// By a hash of the driver's settings, and the number of its start.
static KNOWN: Mutex<BTreeMap<(u128, u32), Known>> = Mutex::new(BTreeMap::new());

#[derive(Clone)]
enum Known {
    /// It needs the network before its first request, has threads, or starts quickly anyway.
    HasNoWarmUp,
    HasNoSnapshot,
    Saved(Arc<WarmUp>),
}

fn known() -> MutexGuard<'static, BTreeMap<(u128, u32), Known>> {
    KNOWN.lock().unwrap_or_else(PoisonError::into_inner)
}

fn memory_in_use() -> usize {
    known().values().filter_map(|known| if let Known::Saved(warm_up) = known { warm_up.size() } else { None }).sum()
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
        if is_tidy && !self.monitor.is_former {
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
        let key = (Digest::of(&(format!("{options:?}"), &self.plan.files)), start);

        let earlier = known().get(&key).cloned();
        let uses_snapshots = self.monitor.uses_snapshots && !cx.config().trace_calls;
        let (desk, mut supervisor, warm_up) = match earlier {
            Some(Known::HasNoWarmUp) => return Ok(None),
            Some(Known::Saved(warm_up)) if uses_snapshots => {
                let (desk, mut supervisor) = self.begin_warm_up(start, cx)?;
                if !supervisor.restore(&warm_up) {
                    known().insert(key, Known::HasNoSnapshot);
                    drop((supervisor, desk));
                    return self.warm_driver(cx);
                }
                self.monitor.has_used_snapshot.set(true);
                (desk, supervisor, warm_up)
            }
            _ => {
                let saves = uses_snapshots && earlier.is_none() && memory_in_use() < MEMORY_MAX;
                let (desk, mut supervisor) = self.begin_warm_up(start, cx)?;
                let Some(warm_up) = supervisor.warm_up(saves).map(Arc::new) else {
                    known().insert(key, Known::HasNoWarmUp);
                    return Ok(None);
                };
                if saves {
                    let fits = warm_up.size().is_some_and(|size| memory_in_use() + size <= MEMORY_MAX);
                    known().insert(key, if fits { Known::Saved(warm_up.clone()) } else { Known::HasNoSnapshot });
                }
                (desk, supervisor, warm_up)
            }
        };
        self.shared.borrow_mut().warm_ups.insert(cx.id(), start + 1);

        let life = self.random.next_word();
        let joined = supervisor.join(&warm_up, self.network.clone(), self.random.part(life), self.now(cx));
        joined.map_err(|error| StartError::System(format!("it has gone after its warm-up: {error}")))?;
        Ok(Some((desk, self.process_of(supervisor, cx))))
    }

    /// Starts a driver on a new machine, with nothing that depends on the run.
    fn begin_warm_up(&self, start: u32, cx: &Context<Self>) -> Result<(Desk, Supervisor), StartError> {
        let desk = self.new_desk(1 + start % MACHINES, cx)?;
        let random = Stream::new(start.into(), Purpose::Choices, cx.id().index() as u64);
        let network = Network::new(address(cx.id()), NodeId::all(cx.nodes()).map(address).collect(), random.part(2));

        let network = Rc::new(RefCell::new(network));
        let mut supervisor =
            Supervisor::start(desk.machine.clone(), 0, network, random, Nanos::ZERO, self.monitor.clone())?;
        supervisor.describe_calls(cx.config().trace_calls);
        Ok((desk, supervisor))
    }
}
