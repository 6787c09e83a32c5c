//! The general faults that accompany strikes. An *episode* is a chain of a few steps, because nearly all failures in
//! the field need at most three events (Yuan et al. 2014, "Simple Testing Can Prevent Most Critical Failures").

use super::cluster::{AT_ONCE, BRIEF, CATCH_UP, Cluster, LONG, MEDIUM, Tenths};
use super::in_millis;
use crate::hunt::strategy::pick;
use Begins::{After, During, Later};
use Does::{Cut, Divide, LosePower, Pause, Reorder, Restart, SlowLinks, StallDisk};
use Whom::{All, Follower, Leader, One, Others};
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Nanos, NodeId, Span, Stream};
use splitbrain_engine::config::LinkChange;
use splitbrain_engine::faults::declared::{
    self, Crash, Degrade, DiskStall, Fault, Hold, Kill, Partition, Shape, Stop, Target,
};
use splitbrain_engine::network::latency::{Delay, LogNormal};

/// The time between the starts of two steps that are independent. It is short enough for them to overlap.
const GAP: Tenths = 0..=20;
/// Writes pile up on a stalled disk, but no timeout expires.
const PILE_UP: Tenths = 2..=10;
/// For reordering: the longest run, the median delay, and the factor from that to the 99th percentile.
const REORDER_TIMEOUTS_MAX: u64 = 100;
const TYPICAL_DELAY: Tenths = 3..=12;
const SPREAD_OF_DELAYS: u64 = 100;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Step {
    does: Does,
    on: Whom,
    begins: Begins,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Does {
    /// Cuts its links, mostly in both directions.
    Cut,
    Pause,
    StallDisk,
    /// After a stop, a kill or a power failure.
    Restart,
    LosePower,
    SlowLinks,
    /// Packets overtake each other, and some arrive after their sender has given up.
    Reorder,
    /// A partition of any shape.
    Divide,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Whom {
    /// A random node, which is the same in all steps of an episode.
    One,
    /// All nodes but that one.
    Others,
    /// If there is none, the step waits for the next, and so strikes just after an election.
    Leader,
    Follower,
    All,
}

/// How a step relates to the one before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Begins {
    /// When that one has had its effect, which then lasts longer than this step.
    During,
    /// While the cluster recovers from it.
    After,
    /// At any time.
    Later,
}

/// Returns whether steps do more than restart nodes. They then take long, and can lead to rare places.
pub fn are_costly(steps: &[Step]) -> bool {
    steps.iter().any(|step| !matches!(step.does, Restart | LosePower))
}

const fn step(does: Does, on: Whom, begins: Begins) -> Step {
    Step { does, on, begins }
}

/// A race between messages needs no other fault.
const REORDERING: Step = step(Reorder, All, Later);

/// It leads to the places of a recovery.
pub const RESTART: Step = step(Restart, One, After);

/// The steps that a hunt first tries alone.
const ALONE: [Step; 4] =
    [step(LosePower, All, Later), step(Restart, Leader, Later), step(StallDisk, Leader, Later), REORDERING];
/// The steps that make nodes differ in what they know. It then tries each with the restarts that make them forget,
/// and alone, because a restart can also end a wrong belief.
const HINDRANCES: [(Does, Whom); 7] = [
    (Cut, One),
    (StallDisk, All),
    (StallDisk, Leader),
    (Cut, Leader),
    (Restart, Leader),
    (Pause, Leader),
    (SlowLinks, All),
];

// The shares in random episodes.
const REORDERING_ONE_IN: u64 = 6;
const LENGTHS: [usize; 5] = [1, 2, 2, 3, 3];
#[rustfmt::skip]
const DOINGS: [Does; 16] = [
    Restart, Restart, Restart, Restart, Restart, LosePower, Cut, Cut, Cut, Cut, Divide, Pause, StallDisk, StallDisk,
    SlowLinks, Reorder,
];
const TARGETS: [Whom; 8] = [Leader, Leader, Leader, One, One, Others, Follower, All];
const BEGINNINGS: [Begins; 5] = [During, During, After, After, Later];

#[derive(Clone, Copy)]
enum Shutdown {
    PowerFailure,
    Stop,
    Kill,
}

/// A clean stop leaves the least to recover, so it gets the smallest share.
const SHUTDOWNS: [Shutdown; 5] =
    [Shutdown::PowerFailure, Shutdown::PowerFailure, Shutdown::Stop, Shutdown::Kill, Shutdown::Kill];

/// How the faults of a step are drawn.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Form {
    /// A cut blocks both directions. That does the most visible damage, so a first try does not leave it to chance.
    Plain,
    #[default]
    Varied,
}

/// A step with its times.
#[derive(Clone, Copy)]
struct Timed {
    step: Step,
    at: Nanos,
    length: Nanos,
}

impl Cluster {
    /// Returns the episodes that a hunt tries before it draws any.
    pub fn first_episodes(&self) -> Vec<Vec<Step>> {
        let restart = |on: Whom, disturbance: usize| match disturbance % 3 {
            0 => step(Restart, if on == One { Others } else { Follower }, During),
            1 => step(Restart, on, During),
            _ => step(Restart, on, After),
        };
        // Each hindrance comes once before any comes again.
        let pair = |round, (index, (does, on))| vec![step(does, on, Later), restart(on, round + index)];
        let pairs = |round| HINDRANCES.into_iter().enumerate().map(move |it| pair(round, it));
        let alone = HINDRANCES.map(|(does, on)| vec![step(does, on, Later)]);

        let mut episodes = Vec::new();
        for episode in
            ALONE.into_iter().map(|step| vec![step]).chain(pairs(0)).chain(pairs(1)).chain(alone).chain(pairs(2))
        {
            let fitted: Option<Vec<Step>> = episode.into_iter().map(|step| self.fitted(step)).collect();
            episodes.extend(fitted.filter(|episode| !episodes.contains(episode)));
        }
        episodes
    }

    pub fn random_episode(&self, draws: &mut Stream) -> Vec<Step> {
        if self.nodes > 1 && draws.below(REORDERING_ONE_IN) == 0 {
            return vec![REORDERING];
        }
        (0..pick(&LENGTHS, draws)).map(|_| self.random_step(draws)).collect()
    }

    pub fn random_step(&self, draws: &mut Stream) -> Step {
        loop {
            let drawn = step(pick(&DOINGS, draws), pick(&TARGETS, draws), pick(&BEGINNINGS, draws));
            if let Some(step) = self.fitted(drawn) {
                return step;
            }
        }
    }

    /// Returns what a step means for this cluster, if anything.
    pub fn fitted(&self, step: Step) -> Option<Step> {
        let is_alone = self.nodes == 1;
        let on = match (step.does, step.on) {
            (SlowLinks | Reorder | Divide, _) => All,
            (_, Others | Follower) if is_alone => return None,
            _ if is_alone => One,
            (_, Leader) if !self.has_leaders => One,
            (_, Follower) if !self.has_leaders => Others,
            (Cut | Pause, Others | All) => One,
            (_, on) => on,
        };
        let fits = match step.does {
            Cut | SlowLinks | Reorder | Divide => !is_alone,
            LosePower => self.is_durable,
            Pause | StallDisk | Restart => true,
        };
        fits.then_some(Step { on, ..step })
    }

    /// Draws the times and the targets of an episode that begins at `first`.
    pub fn episode(&self, steps: &[Step], first: Nanos, form: Form, draws: &mut Stream) -> Vec<Fault> {
        let timed = self.times(steps, first, draws);
        let one = NodeId::new(draws.below(self.nodes.into()) as u32);
        let previous = [None].into_iter().chain(steps.iter().map(|step| Some(step.does)));
        timed.iter().zip(previous).map(|(it, last)| self.fault(*it, last, one, form, draws)).collect()
    }

    fn times(&self, steps: &[Step], first: Nanos, draws: &mut Stream) -> Vec<Timed> {
        let mut all: Vec<Timed> = Vec::new();
        for &step in steps {
            let [brief, medium, long] = [BRIEF, MEDIUM, LONG].map(|range| self.time(range, draws));
            let length = match step.does {
                Restart if step.begins != During && step.on != All => pick(&[brief, medium], draws),
                Restart | LosePower => brief,
                Cut | Pause | SlowLinks | Divide => pick(&[medium, medium, long], draws),
                StallDisk if self.nodes == 1 => medium,
                // Each exchange is one chance, and the user has fitted the length of a run to their number.
                Reorder if steps.len() == 1 => {
                    in_millis(self.written_length.clamp(long, self.timeout * REORDER_TIMEOUTS_MAX))
                }
                StallDisk | Reorder => long,
            };

            // A node that is down cannot fail.
            let is_down =
                |it: &Timed| matches!(it.step.does, Restart | LosePower) && [All, step.on].contains(&it.step.on);
            let is_fixed = !matches!(step.on, Leader | Follower);
            let begins =
                if step.begins == During && is_fixed && all.last().is_some_and(is_down) { After } else { step.begins };

            let at = match (all.last_mut(), begins) {
                (None, _) => first,
                (Some(previous), Later) => previous.at + self.time(GAP, draws),
                (Some(previous), After) => previous.at + previous.length + self.time(CATCH_UP, draws),
                (Some(previous), During) => {
                    let (effect, rest) = match previous.step.does {
                        StallDisk => (self.time(PILE_UP, draws), Nanos::ZERO),
                        // The election needs up to two timeouts.
                        Restart | LosePower => (self.time(AT_ONCE, draws), self.timeout * 2),
                        _ => (medium + self.timeout, self.timeout),
                    };
                    previous.length = effect + length + rest;
                    previous.at + effect
                }
            };
            all.push(Timed { step, at, length });
        }
        all
    }

    fn fault(&self, timed: Timed, last: Option<Does>, one: NodeId, form: Form, draws: &mut Stream) -> Fault {
        let Timed { step, at, length } = timed;
        let target = match step.on {
            One => Target::Node(one),
            Others => all_but(&[one], self.nodes),
            Leader => Target::Leader,
            Follower => Target::Follower,
            All => Target::All,
        };

        let fault = match step.does {
            Cut => {
                let shapes = [Shape::Isolate, Shape::Isolate, Shape::Isolate, Shape::OneWayIn, Shape::OneWayOut];
                let shape = if form == Form::Plain { Shape::Isolate } else { pick(&shapes, draws) };
                Partition::new(shape(target)).into()
            }
            Pause => declared::Pause::new().on(target),
            StallDisk => DiskStall::new().on(target),
            Restart => match pick(&SHUTDOWNS, draws) {
                // Only a power failure loses what a stalled disk has not written.
                _ if self.is_durable && (last, step.begins) == (Some(StallDisk), During) => Crash::new().on(target),
                Shutdown::PowerFailure => self.power_failure(target),
                Shutdown::Kill => Kill::new().on(target),
                Shutdown::Stop => Stop::new().on(target),
            },
            LosePower => self.power_failure(target),
            SlowLinks => with_latency(Delay::Uniform(Span::new(Nanos::ZERO, self.time(BRIEF, draws)))),
            // Nobody knows the timers of the servers, and a packet must be later than all its repetitions. So the
            // delays spread over several orders of magnitude.
            Reorder => {
                let (median, max) = (self.time(TYPICAL_DELAY, draws), Some(self.time(LONG, draws)));
                with_latency(Delay::LogNormal(LogNormal { median, p99: median * SPREAD_OF_DELAYS, max }))
            }
            Divide => pick(&[Fault::from(Partition::new(Shape::Any)), Fault::from(Hold::new(Shape::Any))], draws),
        };
        fault.at(at).lasting(length)
    }
}

fn with_latency(latency: Delay) -> Fault {
    Degrade::new(LinkChange { latency: Some(latency), ..LinkChange::default() }).into()
}

pub fn all_but(spared: &[NodeId], nodes: u32) -> Target {
    Target::of_nodes(NodeId::all(nodes).filter(|node| !spared.contains(node)).collect()).expect("a node is left")
}
