//! The third step of loading: the protocol completes the scenario, once. It supplies the names of its nodes, its
//! members and its defaults through its trait, so this module names no protocol.

pub(crate) mod config;
pub(crate) mod faults;
pub(crate) mod fit;
pub(crate) mod host;
pub(crate) mod members;
pub(crate) mod programs;
pub(crate) mod repairs;
pub(crate) mod workload;

use crate::load::check;
use crate::prepared::{checked_config, roles_in};
use crate::protocol::ProtocolType;
use crate::syntax::Object;
use crate::{Problem, Scenario};
use faults::{Cluster, Neighbours, read_fault};
use serde_json::Value;
use splitbrain_core::node::{Harness, SortedSet};
use splitbrain_engine::cluster::panics::catch_panic;
use splitbrain_engine::config::Transport;
use splitbrain_engine::faults::declared::{Crash, Fault, Kill, Kind};

/// The parts of a document that only its protocol can read.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Unresolved {
    pub faults: Vec<PendingFault>,
    /// The indexes of the faults that are sentences or flat objects.
    pub short_faults: SortedSet<usize>,
    /// The keys at the top of the document that may belong to the protocol.
    pub strays: Object,
    /// The keys of `workload` that the document has. `None` if the workload is complete.
    pub workload: Option<SortedSet<String>>,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct PendingFault {
    /// Its index in `faults`.
    pub place: usize,
    pub written: Value,
    /// The fault that is in the scenario meanwhile. If a program replaces that one, its own stays.
    pub stand_in: Fault,
}

impl Scenario {
    /// Completes the scenario for its protocol. A second call changes nothing. Errors go to `found`.
    pub(crate) fn resolve(&mut self, protocol: &ProtocolType, found: &mut Vec<Problem>) {
        config::adopt_strays(self, protocol);
        config::complete(&mut self.file, protocol);

        if !self.unresolved.faults.is_empty() {
            self.read_pending_faults(protocol);
        }
        config::respell_names(&mut self.file, protocol);
        if protocol.kind().needs_programs {
            found.extend(programs::rename_keys(&mut self.file, protocol).err());
        } else {
            let transport = self.file.network.transport;
            self.file.faults.iter_mut().for_each(|fault| choose_end_of_node(fault, transport));
        }

        members::resolve(self, protocol, found);
        // A fault with an error may be the one that stops the node.
        found.extend(repairs::useless_recovery(&self.file).filter(|_| self.is_valid()));
    }

    /// Returns the problems that are certain. A fault may use names that only its protocol knows, given the nodes.
    pub(crate) fn certain_problems(&self) -> Vec<Problem> {
        let is_pending = belongs_to(&self.unresolved.faults);
        let is_open = |problem: &&Problem| problem.at.is_none() && is_pending(&problem.key);
        let lacks_names = !self.has_nodes() || self.broken.contains("protocol");
        self.problems.iter().filter(|problem| !(lacks_names && is_open(problem))).cloned().collect()
    }

    fn read_pending_faults(&mut self, protocol: &ProtocolType) {
        let (file, pending) = (&self.file, std::mem::take(&mut self.unresolved.faults));
        let mut complete = file.clone();
        complete.faults.clear();
        if protocol.kind().needs_programs {
            _ = programs::rename_keys(&mut complete, protocol);
        }
        let config = checked_config(protocol, &complete, &mut Vec::new());
        let harness: Harness = config.and_then(|it| catch_panic(|| it.harness(file.nodes)).ok()).unwrap_or_default();
        let zones =
            file.network.zones.iter().map(|(name, nodes)| splitbrain_core::node::NodeRole::of(name, nodes.clone()));
        let names = Vec::from_iter(zones.chain(roles_in(protocol, &complete)));
        let cluster = Cluster::of_protocol(&names, protocol, &harness, &complete);

        // A duplicate key has its position already, and stays an error.
        let is_pending = belongs_to(&pending);
        self.problems.retain(|problem| problem.at.is_some() || !is_pending(&problem.key));
        self.remarks.retain(|remark| !is_pending(&remark.key));
        self.broken.retain(|key| !is_pending(key));

        for PendingFault { place, written, stand_in } in pending {
            if self.file.faults.get(place) != Some(&stand_in) {
                continue;
            }
            let key = format!("faults[{place}]");
            let neighbours = (self.file.faults.len() > 1).then(|| Neighbours::after(&self.file.faults[..place]));
            let read = read_fault(&key, &written, neighbours, &cluster);
            self.problems.extend(read.problems);
            self.remarks.extend(read.remarks);
            match read.fault {
                Some(fault) => self.file.faults[place] = fault,
                None => _ = self.broken.insert(key),
            }
        }

        let mut of_faults = Vec::new();
        check::of_faults(&self.file, &mut of_faults);
        self.problems.extend(of_faults.into_iter().filter(|problem| is_pending(&problem.key)));
    }
}

/// Returns a test of whether a key lies in one of these faults.
fn belongs_to(faults: &[PendingFault]) -> impl Fn(&str) -> bool + use<> {
    let places: SortedSet<String> = faults.iter().map(|fault| format!("faults[{}]", fault.place)).collect();
    move |key| key.find(']').is_some_and(|end| places.contains(&key[..=end].to_owned()))
}

/// A simulated node has no processes. Only its connections can show whether its machine has survived.
fn choose_end_of_node(fault: &mut Fault, transport: Transport) {
    let is_plain_stop = matches!(&fault.kind, Kind::Stop(stop) if stop.signal == Default::default());
    if is_plain_stop || matches!(fault.kind, Kind::Kill(_)) {
        fault.kind = match transport {
            Transport::Messages => Kind::Crash(Crash::new()),
            Transport::Tcp => Kind::Kill(Kill::new()),
        };
    }
}
