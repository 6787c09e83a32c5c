//! The inputs of a timed run.

use crate::config::{DiskConfig, WorkloadConfig};
use crate::faults::declared::Fault;
use crate::faults::survivors::Survivors;
use crate::network::latency;
use crate::network::model::{ClientZone, NetworkModel};
use crate::observe::liveness::LivenessBounds;
use crate::overrides::{Draw, Draws, Redraw};
use splitbrain_core::node::{Choices, FinalReads, Nanos, Need, NodeId, Purpose, SortedMap, Span, Stream};
use splitbrain_core::spec::pattern::Pattern;

/// All inputs of a timed run except the protocol's configuration.
#[derive(Clone, Debug)]
pub struct Setup {
    /// The number of nodes.
    pub nodes: u32,
    /// The properties of the network.
    pub network: NetworkModel,
    /// The links of each entry of `workload.zones`.
    pub client_zones: Vec<ClientZone>,
    /// How messages travel on these links.
    pub delivery: Delivery,
    /// The properties of every disk.
    pub disk: DiskConfig,
    /// The distribution of syncs between the ends of `disk.sync`, if it is not uniform.
    pub measured_sync: Option<latency::Draw>,
    /// The declared faults, in the scenario's order.
    pub faults: Vec<Fault>,
    /// The behavior of the clients.
    pub workload: WorkloadConfig,
    /// The time at which the faults end.
    pub run_for: Nanos,
    /// The maximum number of events in the run.
    pub events_max: u64,
    /// The maximum amount of memory that the run holds, if there is one.
    pub memory_max: Option<crate::units::Size>,
    /// The protocol's time limits in stable periods. `None` if there are none, for example because the network loses
    /// too many messages.
    pub bounds: Option<LivenessBounds>,
    /// The reason why the configured timeouts may be too short for any progress, if they are.
    pub too_short: Option<String>,
    /// The time for which clients continue to work after the faults have ended.
    pub after_faults: Nanos,
    /// The time limits during this time, in which the network loses no messages.
    pub bounds_after_faults: Option<LivenessBounds>,
    /// The time limits on a network that loses nothing. They apply in overtime.
    pub strict_bounds: Option<LivenessBounds>,
    /// Whether the run goes on until it has judged these limits.
    pub overtime: Overtime,
    /// Whether the other nodes can serve clients although a node sends messages without receiving any.
    pub deaf_are_harmless: bool,
    /// Whether a leader keeps its role as long as a majority is connected to it.
    pub keeps_connected_leaders: bool,
    /// The maximum time without progress while the cluster settles.
    pub liveness_bound: Nanos,
    /// The maximum time that a message and its reply take after the faults have ended, including syncs.
    pub exchange: Nanos,
    /// The maximum number of nodes whose disks may lose synced records.
    pub disk_budget: u32,
    /// The nodes that heal when the faults end.
    pub survivors: Survivors,
    /// The sets of nodes that must heal so that the cluster can decide anything.
    pub needs: Vec<Need>,
    /// The reads with which the run ends, if any.
    pub final_reads: Option<FinalReads>,
    /// The names of disabled checks.
    pub except: Vec<String>,
    /// Patterns of facts whose matches are counted.
    pub watched: Vec<Pattern>,
    /// The index of the fault under which no operation should complete.
    pub blocks: Option<usize>,
    /// The times from which all draws differ from those before, in ascending order.
    pub redraw: Vec<Redraw>,
    /// Single draws with another result.
    pub draws: Vec<Draw>,
    /// The seed of all random streams.
    pub seed: u64,
    /// Whether to record a trace.
    pub record: bool,
    /// Whether every handler runs a second time, on a copy of its node, to find hidden state.
    pub twins: bool,
}

/// Whether clients go on after the end of a run, until its time limits are judged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Overtime {
    /// They do not.
    Never,
    /// They do, but the trace and the story end before.
    Untold,
    /// They do, and the trace has their steps.
    Told,
}

/// The keys of `network` that are the same for all links.
#[derive(Clone, Debug, Default)]
pub struct Delivery {
    /// Whether the engine puts messages into TCP connections.
    pub is_tcp: bool,
    /// `network.user_timeout`.
    pub user_timeout: Option<Nanos>,
    /// `network.duplex`.
    pub is_duplex: bool,
    /// `network.second_connection`.
    pub second_connection: Vec<String>,
    /// `network.forward`.
    pub forwards: bool,
    /// `network.processing`.
    pub processing: Option<Span>,
}

impl Setup {
    pub(crate) fn end_of_open_load(&self) -> Option<Nanos> {
        self.workload.rate.map(|_| self.run_for.saturating_sub(self.workload.deadline))
    }

    /// Returns the list of draws for the part of the engine that makes those selected by `are_own`.
    pub(crate) fn draws(&self, are_own: impl Fn(&Draw) -> bool) -> Draws {
        Draws::new(&self.draws, self.record, are_own)
    }

    /// Returns the source of a node's choices.
    pub(crate) fn choices(&self, node: NodeId) -> Choices {
        let stream = Stream::new(self.seed, Purpose::Choices, node.index() as u64);
        let changed = |draw: &Draw| match draw {
            Draw::Choice { node: of, number, result } if *of == node => Some((*number, *result)),
            _ => None,
        };
        let results: SortedMap<u64, u64> = self.draws.iter().filter_map(changed).collect();
        if results.is_empty() { Choices::Seeded(stream) } else { Choices::Changed { stream, results } }
    }
}
