//! Plays the disturbances of one run. Each begins as soon as the cluster serves again.

mod sequels;

use super::cluster::{Cluster, LONG, WARM_UP};
use super::disturbance::{Awaited, Change, Disturbance, Goal, Moment, PlannedStrike, STRIKES_MAX, catch_up};
use super::faults::{KEEPS_NAMES, KEEPS_NOTHING, PlaceFault, Position, loss};
use super::list::List;
use super::mutation::end_of;
use super::steps::are_costly;
use super::watch::Watch;
use super::{MILLISECOND, in_millis, next_milli};
use crate::hunt::strategy::pick;
use sequels::{Lag, Stage};
use splitbrain_core::node::{Nanos, Purpose, Stream};
use splitbrain_core::programs::failpoints::FailpointAction::{CrashAll, Error};
use splitbrain_core::programs::failpoints::{Observed, ObservedCall};
use splitbrain_engine::faults::declared::Fault;
use splitbrain_engine::run::nemesis::{FAULTS_MAX, Nemesis, Orders};
use splitbrain_scenario::change_of_links;
use std::collections::VecDeque;
use std::ops::Range;

/// The nemesis looks at the time so often in a timeout.
const LOOKS_PER_TIMEOUT: u64 = 20;
/// No disturbance has more faults.
const FAULTS_OF_DISTURBANCE: usize = 80;

/// Where the disturbances come from.
#[derive(Clone)]
pub enum Source {
    Goals(VecDeque<Goal>, Box<List>),
    /// The disturbances of an earlier run. Without a time for the first, all keep their times and their calls.
    Script(VecDeque<Disturbance>, Option<Nanos>),
}

/// A nemesis, and its state at the beginning of the run.
pub struct Striker {
    fresh: State,
    pub state: State,
}

#[derive(Clone)]
pub struct State {
    pub cluster: Cluster,
    /// See [`Moment::has_other_faults`].
    has_other_faults: bool,
    source: Source,
    draws: Stream,
    watch: Watch,
    open: Option<Open>,
    /// The disturbances that are over.
    disturbances: Vec<Disturbance>,
    pub faults: Vec<Fault>,
    /// The faults that the engine has not got yet.
    orders: Vec<Fault>,
    /// The time at which all faults so far have ended.
    busy_until: Nanos,
    /// A program has asked for no faults before this time.
    quiet_until: Nanos,
    strikes_seen: usize,
    pub end: Option<Nanos>,
    /// Whether the cluster has not served again after the last disturbance.
    pub has_given_up: bool,
    /// The time from which the cluster is spared power failures, because Linux has forgotten a failed sync.
    pub forgotten_sync: Option<Nanos>,
}

/// The disturbance that is under way.
#[derive(Clone)]
struct Open {
    disturbance: Disturbance,
    awaited: Awaited,
    draws: Stream,
    /// The time in which it waits for its first strike. Before that, only rare calls can get one.
    window: Range<Nanos>,
    lag: Option<Lag>,
    stage: Stage,
}

/// How far the open disturbance has come.
enum Progress {
    Running,
    /// The cluster serves again, and the disturbance waits for nothing else.
    Over,
    /// The cluster has not served again in time.
    StaysDown,
}

impl Striker {
    pub fn new(cluster: Cluster, has_other_faults: bool, source: Source, seed: u64) -> Striker {
        let state = State {
            cluster,
            has_other_faults,
            source,
            draws: Stream::new(seed, Purpose::Swarm, 0),
            watch: Watch::default(),
            open: None,
            disturbances: Vec::new(),
            faults: Vec::new(),
            orders: Vec::new(),
            busy_until: Nanos::ZERO,
            quiet_until: Nanos::ZERO,
            strikes_seen: 0,
            end: None,
            has_given_up: false,
            forgotten_sync: None,
        };
        Striker { fresh: state.clone(), state }
    }
}

impl Nemesis for Striker {
    fn on_begin(&mut self) {
        self.state = self.fresh.clone();
    }

    fn on_call(&mut self, observed: &Observed) -> Option<Fault> {
        let state = &mut self.state;
        state.watch.follow(observed, state.busy_until);
        state.watch.count(observed.calls.last()?);

        let mut open = state.open.take()?;
        let failpoint = match open.stage {
            Stage::Waits => {
                state.choose(&mut open, observed).and_then(|strike| state.begin_strike(&mut open, strike, observed))
            }
            _ => state.follow(&mut open, observed),
        };
        state.open = Some(open);
        state.faults.extend(failpoint.clone());
        failpoint
    }

    fn on_news(&mut self, now: Nanos, observed: &Observed) -> Orders {
        let state = &mut self.state;
        state.watch.follow(observed, state.busy_until);
        let strikes = &observed.strikes[std::mem::replace(&mut state.strikes_seen, observed.strikes.len())..];

        if let Some(mut open) = state.open.take() {
            strikes.iter().for_each(|strike| state.on_struck(&mut open, strike, now));
            state.restart_if_due(&mut open, now);
            match state.progress(&open, now) {
                Progress::Running => state.open = Some(open),
                Progress::Over => state.close(open, now),
                Progress::StaysDown => {
                    state.has_given_up = true;
                    state.close(open, now);
                }
            }
        }
        if state.open.is_none() && state.end.is_none() {
            state.begin_disturbance(now, observed);
        }

        let look = now + Nanos(state.cluster.timeout.0 / LOOKS_PER_TIMEOUT).max(MILLISECOND);
        let due = state.open.as_ref().and_then(|open| open.stage.alarm()).filter(|due| *due > now);
        let may_end = !state.has_other_faults && state.cluster.fixed_length.is_none();

        // The failpoints of a disturbance follow the faults that the engine has got before them.
        let faults = std::mem::take(&mut state.orders);
        state.faults.extend(faults.iter().cloned());
        let with_change = |fault: Fault| (fault.clone(), change_of_links(&fault, 0).expect("its latency is valid"));
        let faults = faults.into_iter().map(with_change).collect();
        Orders { faults, alarm: look.min(due.unwrap_or(look)), end: state.end.filter(|end| may_end && *end > now) }
    }

    fn on_quiet(&mut self, until: Nanos) {
        self.state.quiet_until = next_milli(until);
        self.state.busy_until = self.state.busy_until.max(until);
    }
}

impl State {
    /// Returns all disturbances of a run that has ended at this time.
    pub fn disturbances(&self, end: Nanos) -> Vec<Disturbance> {
        let last = |Open { disturbance, .. }: &Open| Disturbance {
            time: disturbance.time.start..end,
            faults: self.faults.len(),
            ..disturbance.clone()
        };
        self.disturbances.iter().cloned().chain(self.open.as_ref().map(last)).collect()
    }

    fn order(&mut self, fault: Fault) {
        self.busy_until = self.busy_until.max(end_of(&fault));
        self.orders.push(fault);
    }

    /// Begins the next disturbance if its time has come, or else ends the faults.
    fn begin_disturbance(&mut self, now: Nanos, observed: &Observed) {
        let (cluster, watch, has_other_faults) = (&self.cluster, &self.watch, self.has_other_faults);
        let serves = !self.disturbances.is_empty() || now > Nanos::ZERO && watch.serves(Nanos::ZERO, now, cluster);
        let has_room = self.faults.len() + FAULTS_OF_DISTURBANCE <= FAULTS_MAX && !self.has_given_up;

        let next = match &mut self.source {
            Source::Goals(goals, _) if !serves && goals.front() != Some(&Goal::FirstStart) => return,
            Source::Goals(goals, list) => {
                let moment = Moment { cluster, watch, observed, has_other_faults };
                goals.pop_front().map(|goal| goal.plan(list, &moment, &mut self.draws))
            }
            Source::Script(disturbances, first) => {
                // A disturbance in the first start cannot move.
                let begin = disturbances.front().map(|disturbance| match *first {
                    Some(first) if disturbance.time.start > Nanos::ZERO => first,
                    _ => disturbance.time.start,
                });
                if begin.is_some_and(|begin| now < begin || !serves && begin > Nanos::ZERO) {
                    return;
                }
                disturbances.pop_front().map(|mut disturbance| {
                    let strikes = std::mem::take(&mut disturbance.strikes);
                    (disturbance, if strikes.is_empty() { Awaited::Nothing } else { Awaited::Again(strikes.into()) })
                })
            }
        };
        match next {
            Some((disturbance, awaited)) if has_room => self.open = Some(self.open(disturbance, awaited, now)),
            _ => self.end = Some(next_milli(now.max(self.busy_until)).max(self.cluster.least_length)),
        }
    }

    fn open(&mut self, mut disturbance: Disturbance, awaited: Awaited, now: Nanos) -> Open {
        let mut draws = Stream::new(disturbance.seed, Purpose::Swarm, 0);
        let first = next_milli(now);
        let (lag, mut from) = if disturbance.lags { self.begin_lag(first, &mut draws) } else { (None, now) };

        if !disturbance.steps.is_empty() {
            if self.disturbances.is_empty() {
                from = from.max(first) + self.cluster.time(WARM_UP, &mut draws);
            }
            for fault in self.cluster.episode(&disturbance.steps, from.max(first), disturbance.form, &mut draws) {
                self.order(fault);
            }
            from = self.busy_until + catch_up(&self.cluster, &mut draws);
        }

        // A rare call of a script may need all the work that has preceded it in the earlier run.
        let mut until = from + awaited.patience(&self.cluster);
        if let (Awaited::Again(strikes), true) = (&awaited, disturbance.steps.is_empty()) {
            until = until.max(strikes[0].call.time + self.cluster.aftermath());
        }
        disturbance.time = now..now;
        disturbance.missed = None;
        Open { disturbance, awaited, draws, window: from..until, lag, stage: Stage::Waits }
    }

    fn progress(&self, open: &Open, now: Nanos) -> Progress {
        if now > self.recovery_deadline(open) {
            return Progress::StaysDown;
        }

        let has_struck = !open.disturbance.strikes.is_empty();
        let waits_until = match &open.awaited {
            Awaited::Again(rest) if has_struck && !rest.is_empty() => self.busy_until + self.cluster.aftermath(),
            _ if has_struck => Nanos::ZERO,
            Awaited::OutOfRoutine if self.watch.is_old() => Nanos::ZERO,
            _ => open.window.end,
        };
        let is_idle = matches!(open.stage, Stage::Waits) && now >= waits_until;
        let has_recovered = now >= self.busy_until && self.watch.serves(self.busy_until, now, &self.cluster);
        // After a hasty disturbance, the next one begins while the stall still lasts.
        let may_go_on = has_recovered || (has_struck && open.disturbance.is_hasty);
        if is_idle && may_go_on { Progress::Over } else { Progress::Running }
    }

    /// Returns the time by which the cluster must serve again.
    fn recovery_deadline(&self, open: &Open) -> Nanos {
        let calm_from = self.busy_until.max(open.window.end).max(open.stage.alarm().unwrap_or_default());
        calm_from + self.cluster.timeout * (LONG.end() / 10) + self.cluster.aftermath()
    }

    fn close(&mut self, Open { mut disturbance, awaited, .. }: Open, now: Nanos) {
        if let (Awaited::Listed { aim: Some(aim), .. }, Source::Goals(_, list)) = (awaited, &mut self.source)
            && disturbance
                .strikes
                .iter()
                .all(|strike| strike.call.place.id != aim.place && !are_costly(&disturbance.steps))
        {
            list.miss(aim);
            disturbance.missed = Some(aim);
        }
        disturbance.time.end = now;
        disturbance.faults = self.faults.len() + self.orders.len();
        self.disturbances.push(disturbance);
    }

    /// Decides whether the latest call gets a strike.
    fn choose(&mut self, open: &mut Open, observed: &Observed) -> Option<PlannedStrike> {
        let call = observed.calls.last()?;
        let index = observed.calls.len() - 1;
        let Open { disturbance, awaited, window, lag, .. } = open;
        let is_lagging = lag.as_ref().is_some_and(|lag| lag.nodes.contains(&call.node));
        // A script can have one more, from a crash state.
        if disturbance.strikes.len() == STRIKES_MAX && !matches!(awaited, Awaited::Again(_)) || is_lagging {
            return None;
        }

        // Ordinary work goes on during every fault, and would take all strikes that are meant for its consequences.
        let waited = (disturbance.strikes.is_empty() && call.time >= window.start).then(|| call.time - window.start);
        let has_led = self.watch.leader == Some(call.node);
        let strike = |fault, pair| PlannedStrike { call: call.clone(), index, has_led, fault, pair, change: None };

        match (awaited, &mut self.source) {
            (Awaited::Stall(place, fault), _) if waited.is_some() && call.place.id == *place => {
                Some(strike(*fault, None))
            }
            (Awaited::OutOfRoutine, _) if waited.is_some() && self.watch.is_out_of_routine => {
                let disk = pick(&[KEEPS_NOTHING, KEEPS_NAMES], &mut self.draws);
                Some(strike(loss(CrashAll, Position::AfterNextWrite, disk), None))
            }
            (Awaited::Again(rest), Source::Script(_, first)) => {
                let is_due = first.is_none() || waited.is_some() || !self.watch.is_busy(call);
                let own = rest.pop_front_if(|own| is_due && own.fits(observed, &self.watch, first.is_none()))?;
                Some(PlannedStrike { change: own.change, ..strike(moved(&own, call), None) })
            }
            (Awaited::Listed { levels, step, .. }, Source::Goals(_, list)) => {
                let steps = waited.zip(*step).map(|(waited, step)| (waited.0 / step.0.max(1)) as usize);
                let is_wasted =
                    disturbance.strikes.is_empty() && are_costly(&disturbance.steps) && !list.is_rare(call.place.id);
                if is_wasted || steps.is_none() && self.watch.is_busy(call) {
                    return None;
                }
                let cluster = &self.cluster;
                let is_first = disturbance.strikes.is_empty();
                let fits = |fault: PlaceFault| match disturbance.lags {
                    true => fault.suits_lag() || !is_first,
                    false => {
                        !(fault.needs_lag(call.place.call, cluster) || self.has_other_faults && fault.action == Error)
                    }
                };
                let entry = list.at(&call.place, self.watch.stake(), cluster, fits)?;
                let bar = levels[steps.unwrap_or(0).min(levels.len() - 1)];
                (entry.level <= bar).then(|| strike(list.take(entry, &mut self.draws), Some(entry.pair)))
            }
            _ => None,
        }
    }
}

/// Returns the fault of a strike for another call. A power failure that spares some changes could pass there by chance.
fn moved(strike: &PlannedStrike, call: &ObservedCall) -> PlaceFault {
    if strike.change != Some(Change::Elsewhere) {
        return strike.fault;
    }
    let is_even = in_millis(call.time).0.is_multiple_of(2 * MILLISECOND.0);
    PlaceFault {
        position: Position::After,
        disk: if is_even { KEEPS_NOTHING } else { strike.fault.disk },
        ..strike.fault
    }
}
