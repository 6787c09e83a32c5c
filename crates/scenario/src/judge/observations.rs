//! What a caller can ask of a run, and the answers. Only a detour or a nemesis changes what happens in the run.

use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::programs::failpoints::Observed;
use splitbrain_core::programs::host::Inputs;
use splitbrain_core::programs::inspection::Inspection;
use splitbrain_core::programs::monitor::{Captured, Obstacle, Progress};
use splitbrain_core::spec::measure::Arguments;
use splitbrain_engine::erased::Mark;
use splitbrain_engine::observe::requests::Requests;
use splitbrain_engine::observe::story::Story;
use splitbrain_engine::observe::summary::Unplayable;
use splitbrain_engine::observe::trace::LineSink;
use splitbrain_engine::overrides::Redraw;
use splitbrain_engine::run::nemesis::SharedNemesis;
use std::fmt;
use std::rc::Rc;

/// The options of [`Prepared::run`](crate::Prepared::run). By default, all are off.
#[derive(Default)]
pub struct RunOptions {
    /// Records a trace.
    pub record: bool,
    /// May take the first events of that trace, which the recording then lacks.
    pub line_sink: Option<LineSink>,
    /// Adds the words of the paper to the messages and the facts of that trace. A schedule always has them.
    pub words: bool,
    /// Lets the nodes log every detail, such as each system call of a program.
    pub details: bool,
    /// Fills [`Observations::story`]. This is cheaper than a recording.
    pub story: bool,
    /// Fills [`Observations::places`].
    pub places: bool,
    /// Runs every handler a second time on a copy of its node, unless the scenario is a schedule.
    pub twins: bool,
    /// Lists the lost writes under [`Summary::counted`](splitbrain_engine::observe::summary::Summary::counted). For
    /// that, a timed run continues after a violation. Its ending and its digest stay those of the violation, and
    /// everything else covers the whole run.
    pub counts_losses: bool,
    /// Fills [`Finished::history`](crate::Finished::history), as `record` does.
    pub history: bool,
    /// Fills [`Finished::operations`](crate::Finished::operations).
    pub operations: bool,
    /// The measure of the family that fills [`Finished::measured`](crate::Finished::measured).
    pub measure: Option<(String, Arguments)>,
    /// When a second run checks that the first one was deterministic.
    pub repeat: Repeat,
    /// Receives a line after each step of a server.
    pub progress: Option<Progress>,
    /// Lets drivers and servers start from the snapshots of earlier runs in this process.
    pub snapshots: bool,
    /// Fills [`Observations::inputs`].
    pub inputs: bool,
    /// Fills [`Observations::packets`].
    pub packets: bool,
    /// Ends the run at a moment, and looks inside its machines. The other results then mean nothing.
    pub inspection: Option<Rc<Inspection>>,
    /// Runs as if the scenario had these keys of `run`. That is much faster than to prepare it again.
    pub detour: Option<Detour>,
    /// Adds faults while the run goes on. It needs `places`.
    pub nemesis: Option<SharedNemesis>,
}

/// Other values for `run.redraw` and `run.for`.
#[derive(Clone)]
pub struct Detour {
    /// The times from which the run draws anew.
    pub redraw: Vec<Redraw>,
    /// The time at which the faults end.
    pub length: Nanos,
}

impl RunOptions {
    /// Returns the options of a run that at most records a trace.
    pub fn recording(record: bool) -> Self {
        RunOptions { record, ..RunOptions::default() }
    }
}

/// When a seed runs a second time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Repeat {
    /// It runs once.
    #[default]
    Never,
    /// It runs twice, unless the first run is long, has passed, and has nodes that
    /// [seldom differ](splitbrain_core::node::Harness::seldom_differs).
    IfWorthwhile,
    /// It runs twice.
    Always,
}

/// Sweeps and hunts run the multiples of this number twice.
pub const REPEAT_EVERY: u64 = 64;

impl Repeat {
    /// Returns how often a sweep runs a seed by default. This check of determinism costs 1.6 %.
    pub fn of_seed(seed: u64) -> Self {
        if seed.is_multiple_of(REPEAT_EVERY) { Repeat::Always } else { Repeat::Never }
    }
}

/// What a run has shown besides its summary. A part is empty unless [`RunOptions`] asks for it, or it costs nothing.
#[derive(Debug, Default)]
pub struct Observations {
    /// The requests of the clients. A schedule has none.
    pub requests: Requests,
    /// With [`RunOptions::counts_losses`], the disks that hold each key at the end, if the store spreads its keys.
    pub replica_sets: Vec<Vec<NodeId>>,
    /// The kinds of deliveries in a walk.
    pub marks: Vec<Mark>,
    /// The main events.
    pub story: Story,
    /// The calls of servers at which a failpoint can strike.
    pub places: Observed,
    /// The first sign that the scenario does not fit its programs. It proves that only in a run without faults.
    pub obstacle: Option<Obstacle>,
    /// Whether a driver or the cluster has started from a snapshot.
    pub has_used_snapshot: bool,
    /// How the protocol has changed since another version wrote the schedule.
    pub outdated: Option<Outdated>,
    /// Why no snapshot can replace a start, if this run is the first to learn that.
    pub cold_starts: Vec<String>,
    /// What programs have read although it is not simulated.
    pub host_inputs: Vec<String>,
    /// The variables and files that they have taken from the host.
    pub inputs: Inputs,
    /// The packets of servers, in the order of their times.
    pub packets: Vec<Captured>,
    /// The slips of a script that the run proves. With any, it shows nothing.
    pub slips: Vec<String>,
}

/// The sign that a protocol has changed since a schedule was written.
#[derive(Clone, Debug)]
pub struct Outdated {
    /// The version that has written the schedule.
    pub version: String,
    /// `None` if all lines fit, but no longer lead to the stored failure.
    pub first_impossible: Option<Unplayable>,
}

impl fmt::Display for Outdated {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let since = format!("has changed since version {} wrote this schedule", self.version);
        match &self.first_impossible {
            Some(line) => {
                write!(
                    f,
                    "the protocol {since}, so from line {} on, only the lines that fit are played",
                    line.place + 1
                )
            }
            None => write!(f, "the protocol or a planted bug {since}: all lines fit, but the stored failure is gone"),
        }
    }
}
