//! The kinds of nodes, and every decision that depends on the kind.
//!
//! | kind | what a node runs | [`Protocol::IS_EXTERNAL`] | [`Harness::runs_servers`] |
//! |---|---|---|---|
//! | model | Rust code that was written for splitbrain | no | no |
//! | design | a user's actor or script, which has a [`Harness::design`] | no | no |
//! | program | an external program that reads and writes messages | yes | no |
//! | server | an unmodified server on a simulated machine | yes | yes |
//!
//! Other code asks for a decision, never for the kind. If no decision fits, add one here with its reason.
//!
//! [`Protocol::IS_EXTERNAL`]: splitbrain_core::node::Protocol::IS_EXTERNAL

use crate::file::scenario_file::ScenarioFile;
use crate::protocol::scale;
use crate::protocol::scale::Scale;
use splitbrain_core::node::{Harness, Nanos};
use splitbrain_engine::config::Transport;

/// How splitbrain treats the nodes of a scenario.
#[derive(Clone, Copy)]
pub struct NodeKind {
    /// Whether a command may repeat a run only to say more about it. Each step of a program is slow.
    pub is_cheap_to_repeat: bool,
    /// Whether searches may change the settings and the size of the cluster. The settings of a program say what it
    /// expects, and without them it would fail for another cause.
    pub varies_config: bool,
    /// Whether a hunt has a guided walk, which takes many runs.
    pub has_walk: bool,
    /// Whether a hunt also tries every order of a few events. Only a design is that small from its start.
    pub has_opening: bool,
    /// Whether a hunt runs some seeds twice. Nothing keeps an actor in Rust from reading the host's clock.
    pub samples_determinism: bool,
    /// Whether an experiment may choose the clients that suit its measure. A program was written for its own.
    pub varies_workload: bool,
    /// Whether the lines of a trace can leave during the run. A run of programs begins again when it finds a yield
    /// point, and a sink cannot take anything back.
    pub streams_trace: bool,
    /// Whether the configuration names programs. They may be missing on this host, and can be inspected.
    pub needs_programs: bool,
    /// Whether a disk holds files instead of records, so that a crash decides the fate of a page cache.
    pub has_files: bool,
    /// Whether a plan leaves out the faults that do not fit, because a user cannot adapt a program to them.
    pub skips_unfit_faults: bool,
    /// Whether a report counts the messages, as users of Maelstrom expect.
    pub reports_messages: bool,

    /// The size of the search for a stored failure.
    pub replay: ReplayBudget,
    /// The number of futures in one request of the page. It asks again unless its user stops the hunt.
    pub futures_at_once: u64,
    /// The number of runs that may go into removing faults from a future. A user waits for them.
    pub future_shrinking_runs: usize,
    /// The lowest and the highest number of other seeds that shrinking tries for each kind of change.
    pub shrinking_seeds: [u64; 2],
    /// The maximum number of failures that shrinking tries as schedules.
    pub shrinking_alternatives: usize,
    /// The number of steps that shrinking may play as schedules.
    pub shrinking_steps: u64,
    /// The switch in `config` with which a node needs only one step for work that otherwise takes many.
    pub key_for_fewer_steps: Option<&'static str>,
    /// The default time of a hunt, if its runs are too slow for the usual number of seeds.
    pub hunt_time: Option<Nanos>,
    pub(crate) scale: &'static Scale,

    /// Whether the nodes have processes, which `kill` can end while their machine runs.
    pub has_processes: bool,
    /// Whether the nodes run under the supervisor, which needs namespaces.
    pub needs_namespaces: bool,
    /// Whether the nodes open TCP connections themselves. The links then carry packets whatever the transport is, and
    /// the keys of `network` about connections have no effect.
    pub makes_connections: bool,
    /// Whether a run observes the places of its system calls. A hunt then aims faults at them in short runs.
    pub has_places: bool,
    /// Whether the nodes take orders such as `stop`, `action` and `damage`.
    pub takes_orders: bool,
    /// Whether the configuration defines checks and the names of logged facts.
    pub has_own_checks: bool,
    /// Whether each node can run its own executables, so that all of them must be looked for.
    pub(crate) has_programs_per_node: bool,
    /// Whether the nodes start once before a search. A server that cannot start would fail every seed, and slowly.
    pub needs_trial_start: bool,
    /// Whether shrinking and `replay` change the times of faults and operations instead of the steps of a schedule. A
    /// server has too many steps, and each depends on all earlier ones.
    pub shrinks_by_time: bool,
}

/// The work that goes into the question whether a failure is fixed, unless the user sets it.
#[derive(Clone, Copy)]
pub struct ReplayBudget {
    /// The number of seeds that run even if fewer exclude the failure, because a wrong fix can cause another one.
    pub seeds_min: u64,
    /// The number of seeds beyond which the answer is "cannot tell".
    pub seeds_max: u64,
    /// The number of runs after which a control ends.
    pub runs_of_control: u64,
    /// Without a control, the seeds must exclude a failure in one of this many.
    pub assumed_one_in: u64,
}

impl NodeKind {
    /// Derives the kind from the two flags that a protocol sets.
    pub fn of(is_external: bool, harness: &Harness) -> Self {
        // A server is also a program.
        let (is_model, is_program, is_server) = (!is_external, is_external, harness.runs_servers);
        // A design is also a model. Its properties may count nodes, and its settings are a part of it.
        let is_design = harness.design.is_some();
        NodeKind {
            is_cheap_to_repeat: is_model,
            varies_config: is_model && !is_design,
            has_walk: is_model,
            has_opening: is_design && !harness.assumptions().timing,
            samples_determinism: is_design && harness.watcher().is_none(),
            varies_workload: is_model,
            streams_trace: is_model,
            needs_programs: is_program,
            has_files: is_program,
            skips_unfit_faults: is_program,
            reports_messages: is_program,

            replay: ReplayBudget {
                seeds_min: if is_model { 200 } else { 20 },
                seeds_max: if is_model { 10_000 } else { 1_000 },
                runs_of_control: if is_server { 24 } else { 400 },
                assumed_one_in: if is_model { 200 } else { 60 },
            },
            futures_at_once: if is_model { 10 } else { 1 },
            future_shrinking_runs: if is_model { 150 } else { 12 },
            shrinking_seeds: if is_model { [2, 300] } else { [8, 8] },
            shrinking_alternatives: if is_model { 6 } else { 1 },
            shrinking_steps: if is_model && !is_design { 20_000_000 } else { 300_000 },
            key_for_fewer_steps: (is_program && !is_server).then_some("until_idle"),
            hunt_time: is_server.then_some(Nanos::from_secs(600)),
            scale: match (is_model, is_server) {
                _ if is_design => &scale::DESIGNS,
                (true, _) => &scale::MODELS,
                (false, false) => &scale::PROGRAMS,
                (false, true) if harness.abilities.runs_commands => &scale::COMMANDS,
                (false, true) => &scale::SERVERS,
            },

            has_processes: is_server || harness.has_processes,
            // The runs of a program seldom differ exactly if it is under the supervisor.
            needs_namespaces: is_server || harness.has_processes && harness.seldom_differs,
            makes_connections: is_server,
            has_places: is_server,
            takes_orders: is_server,
            has_own_checks: is_server,
            has_programs_per_node: is_server,
            needs_trial_start: is_server,
            shrinks_by_time: is_server,
        }
    }

    /// Returns the kind as far as it is known without a configuration: a server is then only a program.
    pub fn without_config(is_external: bool) -> Self {
        Self::of(is_external, &Harness::default())
    }
}

impl ScenarioFile {
    /// Returns whether the links carry packets.
    pub fn has_tcp(&self, kind: NodeKind) -> bool {
        self.network.transport == Transport::Tcp || kind.makes_connections
    }
}
