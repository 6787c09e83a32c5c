//! What splitbrain needs to know to run a program from a scenario.

use super::Host;
use super::names::{self, Names};
use crate::config::{Config, Workload};
use crate::program::{Program, Runtime};
use splitbrain_core::node::{Delays, FinalReads, Harness, Nanos, NodeId, PlantedBug, Protocol, schema_of};
use splitbrain_host::config::{Invalid, NODES_MAX, check_machine, require, require_positive};
use splitbrain_host::history::isolation_level;
use splitbrain_registry::{Entry, entry};

/// Returns the protocols `maelstrom` and `maelstrom-log`.
pub fn entries<R: Runtime>() -> [Entry; 2] {
    [entry::<Host<false, R>>("maelstrom"), entry::<Host<true, R>>("maelstrom-log")]
}

impl<const LOG: bool, R: Runtime> Protocol for Host<LOG, R> {
    const ABOUT: &'static str = match LOG {
        false => "a program that speaks Maelstrom's protocol, as a WASI module or a native process",
        true => "a Maelstrom program that also reports the facts of a replicated log",
    };
    const SOURCE: &'static str = "Maelstrom, doc/protocol.md; WASI preview 1";
    const BUGS: &'static [PlantedBug] = &[];
    const IS_EXTERNAL: bool = true;
    /// This plan starts hundreds of processes in each run, which takes too long for a hunt.
    const NOT_UNDER: &'static [&'static str] = &["restart-storm"];

    fn check_config(config: &Config, nodes: u32) -> Result<(), Invalid> {
        require(!config.bin.is_empty(), "bin", "is missing: expected the path of a WASI module or an executable file")?;
        require(config.workload.is_some(), "workload", "is missing: expected a workload of Maelstrom, such as `echo`")?;
        require(
            config.programs(nodes) > 0,
            "services",
            "need a node of their own: expected at least 2 nodes, found 1",
        )?;
        require(nodes <= NODES_MAX, "bin", &format!("can run on at most {NODES_MAX} nodes, found {nodes}"))?;
        require(!config.consistency_models.is_empty(), "consistency_models", "is empty: expected at least one model")?;
        for name in &config.consistency_models {
            isolation_level(name).map_err(|why| ("consistency_models", why))?;
        }

        let length = config.max_txn_length;
        require(
            (1..=1000).contains(&length),
            "max_txn_length",
            &format!("must be between 1 and 1000, found {length}"),
        )?;
        require_positive("max_writes_per_key", config.max_writes_per_key.into())?;
        require_positive("fuel", config.fuel)?;
        require_positive("timeout", config.timeout.0)?;
        require_positive("recovery", config.recovery.0)?;
        check_machine(config.processors, config.patience, config.sector, config.write_back())?;
        config.host.check()?;

        require(config.first_node <= 1, "first_node", &format!("must be 0 or 1, found {}", config.first_node))?;
        names::check(config, nodes).map_err(|why| ("names", why))?;
        let has_null =
            config.args.iter().chain(config.env.keys()).chain(config.env.values()).any(|text| text.contains('\0'));
        require(!has_null, "args", "or `env` contains a null character, which no program can receive")?;

        // This must come first: loading runs `unshare`, which a packed failure can replace.
        if let Some(weakening) = config.weakening() {
            require(weakening.may_load(), weakening.key(), weakening.explanation())?;
        }

        let program = Program::load::<R>(config).map_err(|why| ("bin", why))?;
        let why = "needs a native program under the supervisor: remove it; a WASI module always has a page cache";
        require(!config.page_cache || matches!(program, Program::Supervised(_)), "page_cache", why)?;
        let why = "needs a native program with `config.page_cache`: remove it, or set that";
        require(config.page_cache || config.file_system.is_none(), "file_system", why)?;
        require(config.page_cache || config.write_back.is_none(), "write_back", why)?;
        if let Program::Supervised(_) | Program::Native(_) = program {
            let why = "has no effect on a native program: remove it, or compile the program to WASI";
            require(config.cost == Nanos::ZERO, "cost", why)?;
            let why = "has no effect on a native program without `config.page_cache`: remove it, or set that";
            require(config.page_cache || config.sync_failures.is_never(), "sync_failures", why)?;
        }
        Ok(())
    }

    fn not_guaranteed(_: &Config) -> Vec<&'static str> {
        vec!["durable-before-send"]
    }

    fn survives_crashes(config: &Config) -> bool {
        config.durable
    }

    fn may_differ(config: &Config) -> bool {
        !matches!(Program::of(config), Program::Wasi(_))
    }

    fn harness(config: &Config, nodes: u32) -> Harness {
        let mut harness = Harness::default();
        harness.has_processes = true;
        harness.abilities.keeps_all_writes = !config.page_cache && Program::is_native(config);
        harness.helpers = u32::from(config.as_maelstrom && config.services);
        harness.has_local_clients = config.as_maelstrom;
        harness.allows_idle_faults = config.as_maelstrom;
        harness.seldom_differs = config.is_supervised();
        harness.availability = config.availability;
        harness.warning = match config.weakening() {
            Some(weakening) if !weakening.is_allowed() => Some(weakening.explanation()),
            _ => Program::is_unsupervised(config)
                .then_some("without the supervisor, the program's own timers are not simulated; use `sim-clock`"),
        };
        // The program may be an interpreter, whose script is an argument.
        let scripts = config.args.iter().map(std::path::PathBuf::from).filter(|path| path.is_file());
        harness.executables = [config.bin.clone().into()].into_iter().chain(scripts).collect();
        let names = Names::of(config, nodes);
        harness.names = NodeId::all(config.programs(nodes)).map(|node| names.name(node).to_owned()).collect();
        harness
    }

    fn final_reads(config: &Config, nodes: u32) -> Option<FinalReads> {
        // The final polls are the read-back, which follows after the same pause.
        if config.as_maelstrom && config.workload() == Workload::Kafka {
            return Some(FinalReads { after: config.convergence, nodes: Vec::new() });
        }
        let nodes = NodeId::all(config.programs(nodes)).collect();
        config.workload().is_eventual().then_some(FinalReads { after: config.convergence, nodes })
    }

    fn config_schema() -> Option<serde_json::Value> {
        Some(schema_of::<Config>())
    }

    fn base_timeout(config: &Config) -> Nanos {
        config.timeout
    }

    fn liveness_bound(config: &Config, _: u32, delays: &Delays) -> Nanos {
        // A program may refuse a request now and then, and each new one follows a pause.
        config.recovery + delays.retry_max * 20
    }

    fn steady_bound(_: &Config, _: u32, _: &Delays) -> Option<Nanos> {
        None
    }
}
