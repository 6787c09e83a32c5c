//! The third step of loading: the protocol completes the scenario, once. It supplies the names of its nodes, its
//! members and its defaults through its trait, so this module names no protocol.

pub(crate) mod config;
pub(crate) mod faults;
pub(crate) mod members;
pub(crate) mod programs;
pub(crate) mod repairs;
pub(crate) mod workload;

use crate::load::check;
use crate::load::scenario::Scenario;
use crate::protocol::erased::ProtocolType;
use crate::text::document::Object;
use crate::text::problem::{Problem, ScenarioError};
use config::{checked_config, roles_in};
use faults::Cluster;
use serde_json::Value;
use splitbrain_core::node::{NodeRole, SortedSet};
use splitbrain_engine::config::Transport;
use splitbrain_engine::faults::declared::{Crash, Fault, Kill, Kind};

/// The parts of a document that only its protocol can read.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Unresolved {
    /// The faults as they are written.
    pub faults: Vec<Value>,
    /// What `file.faults` shows of them to a caller without the protocol. If it changes these, its own stay.
    pub read_early: Vec<Fault>,
    /// The keys at the top of the document that may belong to the protocol.
    pub strays: Object,
    /// The keys of `workload` that the document has. `None` if the workload is complete.
    pub workload: Option<SortedSet<String>>,
}

/// How the document has a fault.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct WrittenFault {
    pub index: usize,
    /// Whether it is a sentence or a flat object.
    pub is_short: bool,
}

impl Scenario {
    /// Completes the scenario for its protocol. A second call changes nothing. Errors go to `found`.
    pub(crate) fn resolve(&mut self, protocol: &ProtocolType, found: &mut Vec<Problem>) {
        config::complete(&mut self.file, protocol);
        config::respell_names(&mut self.file, protocol);

        let Unresolved { faults, read_early, .. } = &mut self.unresolved;
        let (written, read_early) = (std::mem::take(faults), std::mem::take(read_early));
        if !written.is_empty() && self.file.faults.starts_with(&read_early) {
            let added = self.file.faults.split_off(read_early.len());
            self.file.faults.clear();
            let mut file = self.file.clone();
            if protocol.kind().needs_programs {
                _ = programs::rename_keys(&mut file, protocol);
            }
            let config = checked_config(protocol, &file, &mut Vec::new());
            let names = [self.zones(), roles_in(protocol, &file, config.as_deref())].concat();
            self.read_faults(&written, &Cluster::of_protocol(&names, protocol, config.as_deref(), &file));
            self.file.faults.extend(added);
        }
        check::of_faults(&self.file, found);

        let transport = self.file.network.transport;
        self.file.faults.iter_mut().for_each(|fault| config::respell_facts(fault, protocol.family));
        if protocol.kind().needs_programs {
            found.extend(programs::rename_keys(&mut self.file, protocol).err());
        } else {
            self.file.faults.iter_mut().for_each(|fault| choose_end_of_node(fault, transport));
        }

        members::resolve(self, protocol, found);
        // A fault with an error may be the one that stops the node.
        found.extend(repairs::useless_recovery(&self.file).filter(|_| self.is_valid()));
    }

    /// Reads the faults for a caller that has no protocol, and returns the scenario or its errors.
    pub fn validated(self) -> Result<Self, ScenarioError> {
        let mut read = self.clone();
        if self.unresolved.read_early.is_empty() && !self.unresolved.faults.is_empty() {
            read.read_faults(&self.unresolved.faults, &Cluster::with_names(&self.zones()));
            read.unresolved.read_early.clone_from(&read.file.faults);
        }

        let mut found = Vec::new();
        check::of_faults(&read.file, &mut found);
        let error = read.error(found);
        if error.problems.is_empty() { Ok(read) } else { Err(error) }
    }

    fn zones(&self) -> Vec<NodeRole> {
        self.file.network.zones.iter().map(|(name, nodes)| NodeRole::of(name, nodes.clone())).collect()
    }

    fn read_faults(&mut self, written: &[Value], cluster: &Cluster) {
        (self.file.faults, self.written_faults, self.remarks) = Default::default();
        for (index, fault) in written.iter().enumerate() {
            let key = format!("faults[{index}]");
            let read = cluster.read(&key, fault, (written.len() > 1).then_some(&self.file.faults[..]));
            self.problems.extend(read.problems);
            self.remarks.extend(read.remarks);
            match read.fault {
                Some(fault) => {
                    self.file.faults.push(fault);
                    self.written_faults.push(WrittenFault { index, is_short: read.is_short });
                }
                None => _ = self.broken.insert(key),
            }
        }
    }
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
