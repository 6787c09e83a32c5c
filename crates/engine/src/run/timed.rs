//! Timed runs: their parts and the order of their phases. `event_loop` handles their events.
//!
//! The faults last for exactly `run_for`, unless a nemesis ends them. `phases` handles the time after that.

use crate::cluster::panics::catch_panic;
use crate::erased::{AnyOutcome, Blueprint};
use crate::faults::declared::Fault;
use crate::observe::summary::Ending;
use crate::observe::trace::LineSink;
use crate::run::faults::Injector;
use crate::run::limits::Limits;
use crate::run::livelock::LivelockWatch;
use crate::run::nemesis::{FAULTS_MAX, SharedNemesis};
use crate::run::phases::{Losses, Recovery, RegularTime, Settled, WorkloadEnd};
use crate::run::{Setup, World};
use splitbrain_core::programs::inspection::Inspection;
use std::cell::OnceCell;
use std::rc::Rc;

/// Runs a cluster as described by `setup`. The result depends only on the arguments.
///
/// # Panics
/// If the engine itself fails. A panic in a node is reported as a violation.
pub fn run_any(setup: &Setup, blueprint: Blueprint) -> AnyOutcome {
    let (family, operations) = (blueprint.family, blueprint.operations.clone());
    let tells_story = blueprint.tells_story || setup.record;
    let nemesis = blueprint.nemesis.clone();
    let added = vec![OnceCell::new(); if nemesis.is_some() { FAULTS_MAX } else { 0 }];
    let mut run = match catch_panic(|| TimedRun::new(setup, &added, blueprint)) {
        Ok(run) => run,
        Err(panic) => return AnyOutcome::of_nothing(family, &*operations, panic, setup.record),
    };

    let ending = catch_panic(|| run.run(tells_story, nemesis)).unwrap_or_else(|panic| {
        run.world.cluster.on_panicked(panic);
        run.world.ending_so_far().unwrap_or(Ending::Completed)
    });

    run.world.tell_changed_messages();
    run.finish(ending)
}

/// A run on simulated time. Its own methods are those that handle events, or that need several of its parts.
pub(crate) struct TimedRun<'s> {
    pub world: World<'s>,
    pub faults: Injector,
    pub recovery: Recovery,
    pub settled: Option<Settled>,
    /// Whether clients read back what they have written.
    pub reads_back: bool,
    /// `None` until the read-back begins.
    pub workload_end: Option<WorkloadEnd>,
    /// `None` until overtime begins.
    pub regular_time: Option<RegularTime>,
    /// Whether a fault that outlasts the others has left overtime without a stable period.
    pub is_disturbed_for_good: bool,
    pub losses: Losses,
    pub limits: Limits,
    pub livelock: LivelockWatch,
    pub line_sink: Option<LineSink>,
    pub inspection: Option<Rc<Inspection>>,
}

impl<'s> TimedRun<'s> {
    fn new(setup: &'s Setup, added: &'s [OnceCell<Fault>], mut blueprint: Blueprint) -> Self {
        let limits = Limits::new(setup);
        let faults = Injector::new(setup, &blueprint);
        let reads_back = blueprint.read_back && blueprint.script.is_none();
        let losses = Losses::new(blueprint.counts_losses);
        let line_sink = blueprint.line_sink.take();
        let world = World::new(setup, added, blueprint);
        TimedRun {
            inspection: world.cluster.inspection(),
            world,
            faults,
            recovery: Recovery::default(),
            settled: None,
            reads_back,
            workload_end: None,
            regular_time: None,
            is_disturbed_for_good: false,
            losses,
            limits,
            livelock: LivelockWatch::default(),
            line_sink,
        }
    }

    fn run(&mut self, tells_story: bool, nemesis: Option<SharedNemesis>) -> Ending {
        if tells_story {
            let World { setup: Setup { workload, .. }, cluster, nodes, .. } = &mut self.world;
            cluster.begin_story(&mut **nodes, workload.mix.is_empty() && workload.script.is_none());
        }

        let ending = self.run_with_faults(nemesis).unwrap_or_else(|| self.settle());
        self.inspect();
        ending
    }

    /// Runs from the start to the end of the faults. Returns an ending if the run is over.
    fn run_with_faults(&mut self, nemesis: Option<SharedNemesis>) -> Option<Ending> {
        let setup = self.world.setup;
        self.world.start();
        if let Some(nemesis) = nemesis {
            return self.run_with_nemesis(&nemesis);
        }

        for redraw in setup.redraw.iter().filter(|redraw| redraw.from < setup.run_for) {
            if let Some(ending) = self.run_until(redraw.from) {
                return Some(ending);
            }
            self.world.rekey(redraw.salt());
        }
        self.run_until(setup.run_for)
    }
}
