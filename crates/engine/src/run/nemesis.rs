//! Lets a search choose faults while a run goes on, as the nemesis of Jepsen does.
//!
//! These are ordinary faults. A scenario that declares them in the same order has the same run, so a failure can be
//! repeated without its nemesis.

use crate::faults::declared::{Fault, Kind};
use crate::network::model::ModelChange;
use crate::observe::summary::Ending;
use crate::run::{Event, FaultEvent, TimedRun, World};
use splitbrain_core::node::Nanos;
use splitbrain_core::programs::failpoints::{Ambush, Armed, Observed};
use std::cell::{Cell, RefCell};
use std::rc::Rc;

/// The number of faults that a nemesis can add to one run.
pub const FAULTS_MAX: usize = 512;

/// Chooses the faults of a run from what its servers do.
pub trait Nemesis {
    /// Forgets an earlier attempt at the same run.
    fn on_begin(&mut self);

    /// Sees the latest of the observed calls. Returns a failpoint whose `at` and `skip` select that call.
    fn on_call(&mut self, observed: &Observed) -> Option<Fault>;

    /// Is called at its `alarm`, and after each strike or landmark.
    fn on_news(&mut self, now: Nanos, observed: &Observed) -> Orders;

    /// Learns that a program has asked for a time without faults.
    fn on_quiet(&mut self, until: Nanos);
}

/// A nemesis that its search can read after the run.
pub type SharedNemesis = Rc<RefCell<dyn Nemesis>>;

/// What a nemesis wants. All its times lie in the future.
pub struct Orders {
    /// Each has `at`, and no other trigger. It comes with its change of links.
    pub faults: Vec<(Fault, ModelChange)>,
    /// The time at which it wants to be called, even without news.
    pub alarm: Nanos,
    /// The time at which all faults end, once it has decided that.
    pub end: Option<Nanos>,
}

/// What the engine shares with the ambush, which acts in the middle of a step.
#[derive(Default)]
pub(crate) struct Post {
    /// The index that the next occurrence will get. It is `None` while no failpoint may be added.
    vacancy: Cell<Option<usize>>,
    /// The failpoint that has taken that index, until the agenda has it.
    failpoint: RefCell<Option<Fault>>,
}

fn ambush(nemesis: SharedNemesis, post: Rc<Post>) -> Ambush {
    Ambush(Box::new(move |observed| {
        let by = post.vacancy.get()?;
        let fault = nemesis.borrow_mut().on_call(observed)?;
        let Kind::Failpoint(failpoint) = &fault.kind else { unreachable!("only a failpoint can strike at a call") };

        let (nodes, selector) = (vec![observed.calls.last()?.node], failpoint.selector());
        let armed = Armed { by, nodes, selector, spared: 0, side: failpoint.side, action: failpoint.does };
        post.vacancy.set(None);
        post.failpoint.replace(Some(fault));
        Some(armed)
    }))
}

impl World<'_> {
    /// Enters the failpoint that the ambush has armed. This must precede every other new occurrence.
    pub(super) fn adopt_failpoint(&mut self) {
        if let Some(fault) = self.post.as_ref().and_then(|post| post.failpoint.take()) {
            let planned = self.agenda.add(fault);
            self.agenda.count_applied(planned, self.cluster.now);
        }
    }

    fn count_news(&self) -> usize {
        self.failpoints().observed.as_ref().map_or(0, |observed| observed.strikes.len() + observed.landmarks.len())
    }
}

impl TimedRun<'_> {
    /// Runs to the end of the faults, which the nemesis can bring forward. Returns an ending if the run is over.
    #[cold]
    pub(super) fn run_with_nemesis(&mut self, nemesis: &SharedNemesis) -> Option<Ending> {
        let post = Rc::new(Post::default());
        self.world.post = Some(post.clone());
        self.world.failpoints().ambush = Some(ambush(nemesis.clone(), post.clone()));
        nemesis.borrow_mut().on_begin();

        let mut now = Nanos::ZERO;
        let ending = loop {
            let (alarm, news) = (self.consult(nemesis, now), self.world.count_news());
            let has_news = Cell::new(false);
            let before_event = |run: &mut Self| {
                run.world.adopt_failpoint();
                let is_quiet = run.faults.machines.is_quiet(run.world.cluster.now);
                post.vacancy.set((!is_quiet).then(|| run.world.agenda.len()));
                if is_quiet {
                    nemesis.borrow_mut().on_quiet(run.faults.machines.quiet_until());
                }
                has_news.set(run.world.count_news() > news);
                has_news.get()
            };
            if let Some(ending) = self.handle_events(alarm, before_event) {
                break Some(ending);
            }

            now = if has_news.get() { self.world.cluster.now } else { alarm };
            if now == self.world.faults_end {
                break None;
            }
        };
        self.world.failpoints().ambush = None;
        ending
    }

    /// Carries out the orders of the nemesis. Returns the time up to which the run goes on without it.
    fn consult(&mut self, nemesis: &SharedNemesis, now: Nanos) -> Nanos {
        let world = &mut self.world;
        let Orders { faults, alarm, end } = {
            let failpoints = world.failpoints();
            nemesis.borrow_mut().on_news(now, failpoints.observed.as_ref().expect("a nemesis needs the places"))
        };
        assert!(alarm > now && end.is_none_or(|end| end > now), "a nemesis cannot change the past");
        world.faults_end = world.faults_end.min(end.unwrap_or(world.faults_end));

        for (fault, change) in faults {
            let planned = world.agenda.add(fault);
            let changes = &mut world.transport.network.model.changes;
            changes.resize(world.agenda[planned].fault, ModelChange::default());
            changes.push(change);

            let (at, sequence) = (world.agenda[planned].at, world.agenda.sequence_of(planned));
            assert!(at > now, "a nemesis cannot change the past");
            world.transport.queue.push_as(at, sequence, Event::Fault(FaultEvent::Begin { planned }));
            self.faults.expect(planned);
        }
        alarm.min(world.faults_end)
    }
}
