//! Runs of one type of node, without a scenario.

use super::clients::WorkloadConfig;
use super::convert::{Released, convert_struct};
use super::fault::Fault;
use super::recording::Recording;
use super::schedule::Line;
use splitbrain_core::node::{FinalReads, Nanos, Need, Node, Op};
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::history::History;
use splitbrain_core::spec::pattern::Pattern;
use splitbrain_engine::config::DiskConfig;
use splitbrain_engine::erased::{AnyOp, AnyOutcome, Blueprint};
use splitbrain_engine::faults::survivors::Survivors;
use splitbrain_engine::network::model::NetworkModel;
use splitbrain_engine::observe::liveness::LivenessBounds;
use splitbrain_engine::observe::summary::Summary;
use splitbrain_engine::overrides::{Draw, Redraw};
use splitbrain_engine::run::subset::{AnySteps, Playing};
use splitbrain_engine::run::{scripted, setup, timed};
use std::marker::PhantomData;

/// All inputs of a timed run except the protocol's configuration.
#[derive(Clone, Debug)]
pub struct Setup {
    /// The number of nodes.
    pub nodes: u32,
    /// The properties of the network.
    pub network: NetworkModel,
    /// The properties of every disk.
    pub disk: DiskConfig,
    /// The declared faults, in the scenario's order.
    pub faults: Vec<Fault>,
    /// The behavior of the clients.
    pub workload: WorkloadConfig,
    /// The time at which the faults end.
    pub run_for: Nanos,
    /// The maximum number of events in the run.
    pub events_max: u64,
    /// The protocol's time limits in stable periods. `None` if there are none, for example because the network loses
    /// too many messages.
    pub bounds: Option<LivenessBounds>,
    /// The reason why the configured timeouts may be too short for any progress, if they are.
    pub too_short: Option<String>,
    /// The time for which clients continue to work after the faults have ended.
    pub after_faults: Nanos,
    /// The time limits during this time, in which the network loses no messages.
    pub bounds_after_faults: Option<LivenessBounds>,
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

convert_struct!(Setup = setup::Setup {
    nodes, network, disk, run_for, events_max, bounds, too_short, after_faults, bounds_after_faults,
    deaf_are_harmless, keeps_connected_leaders, liveness_bound, exchange, disk_budget, survivors, needs,
    final_reads, except, watched, blocks, redraw, draws, seed, record, twins;
    faults, workload; client_zones, delivery, measured_sync, memory_max
});

/// The results of a run.
pub struct Outcome<N: Node> {
    /// The summary.
    pub summary: Summary,
    /// The history that the clients recorded.
    pub history: History<N::Family>,
    /// The trace, if it was recorded.
    pub recording: Option<Recording>,
    /// The configuration, whose planted bugs have counted their effects. `None` if the run could not start.
    pub config: Option<N::Config>,
}

impl<N: Node<Family: FamilySpec>> Outcome<N> {
    fn of(AnyOutcome { summary, history, recording, configs, .. }: AnyOutcome) -> Self {
        let config = configs.into_iter().next().map(|config| *config.downcast().expect("it belongs to this protocol"));
        Outcome { summary, history: history.typed::<N::Family>(), recording: Released::from_inner(recording), config }
    }
}

/// Runs a cluster of `N` as described by `setup`. The result depends only on the arguments.
///
/// # Panics
/// If the engine itself fails. A panic in a node is reported as a violation.
pub fn run<N: Node<Family: FamilySpec>>(setup: &Setup, config: N::Config) -> Outcome<N> {
    Outcome::of(timed::run_any(&setup.to_inner(), Blueprint::of::<N>(config)))
}

/// All inputs of a scheduled run except the protocol's configuration.
#[derive(Clone, Debug)]
pub struct Script<O> {
    /// The number of nodes.
    pub nodes: u32,
    /// Whether a record is durable as soon as it is written. Otherwise `sync` lines make records durable.
    pub immediate: bool,
    /// The lines of the schedule.
    pub lines: Vec<Line<O>>,
    /// The names of disabled checks.
    pub except: Vec<String>,
    /// Patterns of facts whose matches are counted.
    pub watched: Vec<Pattern>,
    /// Whether to record a trace.
    pub record: bool,
}

impl<O: Clone> Script<O> {
    fn erased<F: FamilySpec<Op = O>>(&self) -> scripted::Script<AnyOp> {
        let Script { nodes, immediate, lines, except, watched, record } = self.clone();
        let lines = lines.iter().map(|line| line.to_inner(|op| AnyOp::of::<F>(op.clone()))).collect();
        scripted::Script { nodes, immediate, lines, except, watched, record }
    }
}

/// Runs a schedule on a cluster of `N`. The result depends only on the arguments.
///
/// # Panics
/// If the engine itself fails. A panic in a node is reported as a violation.
pub fn play<N: Node<Family: FamilySpec>>(script: &Script<Op<N>>, config: N::Config) -> Outcome<N> {
    Outcome::of(scripted::play_any(&script.erased::<N::Family>(), Blueprint::of::<N>(config)))
}

/// A schedule, any part of which can be played.
#[derive(Clone, Debug)]
pub struct Steps<O> {
    steps: AnySteps,
    operations: PhantomData<O>,
}

/// The result of playing some of the steps.
pub struct Played<N: Node> {
    /// The result of the run.
    pub outcome: Outcome<N>,
    /// The indexes of the steps that took place. The others were impossible, or the run had ended before them.
    pub steps: Vec<usize>,
}

impl<O: Clone> Steps<O> {
    /// Splits a schedule into its steps.
    pub fn of<N>(script: Script<O>, config: N::Config) -> Self
    where
        N: Node<Family: FamilySpec<Op = O>>,
    {
        Steps { steps: AnySteps::of(script.erased::<N::Family>(), Blueprint::of::<N>(config)), operations: PhantomData }
    }

    /// Returns the number of steps.
    pub fn count(&self) -> usize {
        self.steps.count()
    }

    /// Returns groups of steps that belong together, with the largest group first: those of a client, of a request, of
    /// a timer, of a kind of message, and of a link.
    pub fn groups(&self) -> Vec<Vec<usize>> {
        self.steps.groups()
    }

    /// Plays the steps with the indexes `kept`, in ascending order.
    pub fn play<N>(&self, kept: &[usize], record: bool, config: N::Config) -> Played<N>
    where
        N: Node<Family: FamilySpec<Op = O>>,
    {
        let (outcome, steps) =
            self.steps.play(kept, Playing { record, ..Playing::default() }, Blueprint::of::<N>(config));
        Played { outcome: Outcome::of(outcome), steps }
    }
}
