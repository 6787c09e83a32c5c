//! Plays the turns of one run. Each begins as soon as the cluster serves again.

mod sequels;

use super::cluster::{Cluster, LONG, WARM_UP};
use super::faults::{KEEPS_NAMES, KEEPS_NOTHING, PlaceFault, Position, loss};
use super::list::List;
use super::mutation::end_of;
use super::steps::are_costly;
use super::turn::{Blow, Change, Moment, Quarry, STRIKES_MAX, Turn, Wish, catch_up};
use super::watch::Watch;
use super::{MILLISECOND, in_millis, next_milli};
use crate::hunt::strategy::pick;
use sequels::{Lag, Stage};
use splitbrain_core::node::failpoints::FailpointAction::{CrashAll, Error};
use splitbrain_core::node::failpoints::{Observed, ObservedCall};
use splitbrain_core::node::{Nanos, Purpose, Stream};
use splitbrain_engine::faults::declared::Fault;
use splitbrain_engine::run::nemesis::{FAULTS_MAX, Nemesis, Orders};
use splitbrain_scenario::change_of_links;
use std::collections::VecDeque;
use std::ops::Range;

/// The nemesis looks at the time so often in a timeout.
const LOOKS_PER_TIMEOUT: u64 = 20;
/// No turn has more faults.
const FAULTS_OF_TURN: usize = 80;

/// Where the turns come from.
#[derive(Clone)]
pub enum Source {
    Wishes(VecDeque<Wish>, Box<List>),
    /// The turns of an earlier run. Without a time for the first, all keep their times and their calls.
    Script(VecDeque<Turn>, Option<Nanos>),
}

/// A nemesis, and its state at the beginning of the run.
pub struct Striker {
    fresh: Game,
    pub game: Game,
}

#[derive(Clone)]
pub struct Game {
    pub cluster: Cluster,
    /// See [`Moment::is_guest`].
    is_guest: bool,
    source: Source,
    draws: Stream,
    watch: Watch,
    open: Option<Open>,
    /// The turns that are over.
    turns: Vec<Turn>,
    pub faults: Vec<Fault>,
    /// The faults that the engine has not got yet.
    orders: Vec<Fault>,
    /// The time at which all faults so far have ended.
    busy_until: Nanos,
    /// A program has asked for no faults before this time.
    quiet_until: Nanos,
    strikes_seen: usize,
    pub end: Option<Nanos>,
    /// Whether the cluster has not served again after the last turn.
    pub has_given_up: bool,
    /// The time from which the cluster is spared power failures, because Linux has forgotten a failed sync.
    pub forgotten_sync: Option<Nanos>,
}

/// The turn that is under way.
#[derive(Clone)]
struct Open {
    turn: Turn,
    quarry: Quarry,
    draws: Stream,
    /// The time in which it waits for its first strike. Before that, only rare calls can get one.
    window: Range<Nanos>,
    lag: Option<Lag>,
    stage: Stage,
}

impl Striker {
    pub fn new(cluster: Cluster, is_guest: bool, source: Source, luck: u64) -> Striker {
        let game = Game {
            cluster,
            is_guest,
            source,
            draws: Stream::new(luck, Purpose::Swarm, 0),
            watch: Watch::default(),
            open: None,
            turns: Vec::new(),
            faults: Vec::new(),
            orders: Vec::new(),
            busy_until: Nanos::ZERO,
            quiet_until: Nanos::ZERO,
            strikes_seen: 0,
            end: None,
            has_given_up: false,
            forgotten_sync: None,
        };
        Striker { fresh: game.clone(), game }
    }
}

impl Nemesis for Striker {
    fn on_begin(&mut self) {
        self.game = self.fresh.clone();
    }

    fn on_call(&mut self, observed: &Observed) -> Option<Fault> {
        let game = &mut self.game;
        game.watch.follow(observed, game.busy_until);
        game.watch.count(observed.calls.last()?);

        let mut open = game.open.take()?;
        let failpoint = match open.stage {
            Stage::Waits => game.choose(&mut open, observed).and_then(|blow| game.deal(&mut open, blow, observed)),
            _ => game.follow(&mut open, observed),
        };
        game.open = Some(open);
        game.faults.extend(failpoint.clone());
        failpoint
    }

    fn on_news(&mut self, now: Nanos, observed: &Observed) -> Orders {
        let game = &mut self.game;
        game.watch.follow(observed, game.busy_until);
        let strikes = &observed.strikes[std::mem::replace(&mut game.strikes_seen, observed.strikes.len())..];

        if let Some(mut open) = game.open.take() {
            strikes.iter().for_each(|strike| game.on_struck(&mut open, strike, now));
            game.restart_if_due(&mut open, now);
            if game.is_over(&open, now) { game.close(open, now) } else { game.open = Some(open) }
        }
        if game.open.is_none() && game.end.is_none() {
            game.begin_turn(now, observed);
        }

        let look = now + Nanos(game.cluster.timeout.0 / LOOKS_PER_TIMEOUT).max(MILLISECOND);
        let due = game.open.as_ref().and_then(|open| open.stage.alarm()).filter(|due| *due > now);
        let may_end = !game.is_guest && game.cluster.fixed_length.is_none();

        // The failpoints of a turn follow the faults that the engine has got before them.
        let faults = std::mem::take(&mut game.orders);
        game.faults.extend(faults.iter().cloned());
        let with_change = |fault: Fault| (fault.clone(), change_of_links(&fault, 0).expect("its latency is valid"));
        let faults = faults.into_iter().map(with_change).collect();
        Orders { faults, alarm: look.min(due.unwrap_or(look)), end: game.end.filter(|end| may_end && *end > now) }
    }

    fn on_quiet(&mut self, until: Nanos) {
        self.game.quiet_until = next_milli(until);
        self.game.busy_until = self.game.busy_until.max(until);
    }
}

impl Game {
    /// Returns all turns of a run that has ended at this time.
    pub fn turns(&self, end: Nanos) -> Vec<Turn> {
        let last =
            |Open { turn, .. }: &Open| Turn { time: turn.time.start..end, faults: self.faults.len(), ..turn.clone() };
        self.turns.iter().cloned().chain(self.open.as_ref().map(last)).collect()
    }

    fn order(&mut self, fault: Fault) {
        self.busy_until = self.busy_until.max(end_of(&fault));
        self.orders.push(fault);
    }

    /// Begins the next turn if its time has come, or else ends the faults.
    fn begin_turn(&mut self, now: Nanos, observed: &Observed) {
        let (cluster, watch, is_guest) = (&self.cluster, &self.watch, self.is_guest);
        let serves = !self.turns.is_empty() || now > Nanos::ZERO && watch.serves(Nanos::ZERO, now, cluster);
        let has_room = self.faults.len() + FAULTS_OF_TURN <= FAULTS_MAX && !self.has_given_up;

        let next = match &mut self.source {
            Source::Wishes(wishes, _) if !serves && wishes.front() != Some(&Wish::FirstStart) => return,
            Source::Wishes(wishes, list) => {
                let moment = Moment { cluster, watch, observed, is_guest };
                wishes.pop_front().map(|wish| wish.plan(list, &moment, &mut self.draws))
            }
            Source::Script(turns, first) => {
                let begin = turns
                    .front()
                    .map(|turn| first.filter(|_| turn.time.start > Nanos::ZERO).unwrap_or(turn.time.start));
                if begin.is_some_and(|begin| now < begin || !serves && begin > Nanos::ZERO) {
                    return;
                }
                turns.pop_front().map(|mut turn| {
                    let blows = std::mem::take(&mut turn.blows);
                    (turn, if blows.is_empty() { Quarry::Nothing } else { Quarry::Again(blows.into()) })
                })
            }
        };
        match next.filter(|_| has_room) {
            Some((turn, quarry)) => self.open = Some(self.open(turn, quarry, now)),
            None => self.end = Some(next_milli(now.max(self.busy_until)).max(self.cluster.least_length)),
        }
    }

    fn open(&mut self, mut turn: Turn, quarry: Quarry, now: Nanos) -> Open {
        let mut draws = Stream::new(turn.luck, Purpose::Swarm, 0);
        let first = next_milli(now);
        let (lag, mut from) = if turn.lags { self.begin_lag(first, &mut draws) } else { (None, now) };

        if !turn.steps.is_empty() {
            if self.turns.is_empty() {
                from = from.max(first) + self.cluster.time(WARM_UP, &mut draws);
            }
            for fault in self.cluster.episode(&turn.steps, from.max(first), turn.form, &mut draws) {
                self.order(fault);
            }
            from = self.busy_until + catch_up(&self.cluster, &mut draws);
        }

        // A rare call of a script may need all the work that has preceded it in the earlier run.
        let mut until = from + quarry.patience(&self.cluster);
        if let (Quarry::Again(blows), true) = (&quarry, turn.steps.is_empty()) {
            until = until.max(blows[0].call.time + self.cluster.aftermath());
        }
        (turn.time, turn.missed) = (now..now, None);
        Open { turn, quarry, draws, window: from..until, lag, stage: Stage::Waits }
    }

    /// Returns whether the cluster serves again, and the turn waits for nothing else. Gives up if it stays down.
    fn is_over(&mut self, Open { turn, quarry, window, stage, .. }: &Open, now: Nanos) -> bool {
        let has_struck = !turn.blows.is_empty();
        let waits_until = match quarry {
            Quarry::Again(rest) if has_struck && !rest.is_empty() => self.busy_until + self.cluster.aftermath(),
            _ if has_struck => Nanos::ZERO,
            Quarry::OutOfRoutine if self.watch.is_old() => Nanos::ZERO,
            _ => window.end,
        };
        let longest = self.cluster.timeout * (LONG.end() / 10) + self.cluster.aftermath();
        self.has_given_up = now > self.busy_until.max(window.end).max(stage.alarm().unwrap_or_default()) + longest;

        let is_idle = matches!(stage, Stage::Waits) && now >= waits_until;
        let has_recovered = now >= self.busy_until && self.watch.serves(self.busy_until, now, &self.cluster);
        self.has_given_up || is_idle && (has_recovered || has_struck && turn.is_hasty)
    }

    fn close(&mut self, Open { mut turn, quarry, .. }: Open, now: Nanos) {
        if let (Quarry::Listed { aim: Some(aim), .. }, Source::Wishes(_, list)) = (quarry, &mut self.source)
            && turn.blows.iter().all(|blow| blow.call.place.id != aim.place && !are_costly(&turn.steps))
        {
            list.miss(aim);
            turn.missed = Some(aim);
        }
        (turn.time.end, turn.faults) = (now, self.faults.len() + self.orders.len());
        self.turns.push(turn);
    }

    /// Decides whether the latest call gets a strike.
    fn choose(&mut self, open: &mut Open, observed: &Observed) -> Option<Blow> {
        let (index, call) = (observed.calls.len() - 1, observed.calls.last()?);
        let Open { turn, quarry, window, lag, .. } = open;
        let is_lagging = lag.as_ref().is_some_and(|lag| lag.nodes.contains(&call.node));
        // A script can have one more, from a crash state.
        if turn.blows.len() == STRIKES_MAX && !matches!(quarry, Quarry::Again(_)) || is_lagging {
            return None;
        }

        // Ordinary work goes on during every fault, and would take all strikes that are meant for its consequences.
        let waited = (turn.blows.is_empty() && call.time >= window.start).then(|| call.time - window.start);
        let has_led = self.watch.leader == Some(call.node);
        let blow = |fault, pair| Blow { call: call.clone(), index, has_led, fault, pair, change: None };

        match (quarry, &mut self.source) {
            (Quarry::Stall(place, fault), _) if waited.is_some() && call.place.id == *place => Some(blow(*fault, None)),
            (Quarry::OutOfRoutine, _) if waited.is_some() && self.watch.is_out_of_routine => {
                let disk = pick(&[KEEPS_NOTHING, KEEPS_NAMES], &mut self.draws);
                Some(blow(loss(CrashAll, Position::AfterNextWrite, disk), None))
            }
            (Quarry::Again(rest), Source::Script(_, first)) => {
                let is_due = first.is_none() || waited.is_some() || !self.watch.is_busy(call);
                let own = rest.pop_front_if(|own| is_due && own.fits(observed, &self.watch, first.is_none()))?;
                Some(Blow { change: own.change, ..blow(moved(&own, call), None) })
            }
            (Quarry::Listed { levels, step, .. }, Source::Wishes(_, list)) => {
                let steps = waited.zip(*step).map(|(waited, step)| (waited.0 / step.0.max(1)) as usize);
                let is_wasted = turn.blows.is_empty() && are_costly(&turn.steps) && !list.is_rare(call.place.id);
                if is_wasted || steps.is_none() && self.watch.is_busy(call) {
                    return None;
                }
                let (cluster, is_guest, is_first) = (&self.cluster, self.is_guest, turn.blows.is_empty());
                let fits = |fault: PlaceFault| match turn.lags {
                    true => fault.suits_lag() || !is_first,
                    false => !(fault.needs_lag(call.place.call, cluster) || is_guest && fault.action == Error),
                };
                let entry = list.at(&call.place, self.watch.stake(), cluster, fits)?;
                let bar = levels[steps.unwrap_or(0).min(levels.len() - 1)];
                (entry.level <= bar).then(|| blow(list.take(entry, &mut self.draws), Some(entry.pair)))
            }
            _ => None,
        }
    }
}

/// Returns the fault of a blow for another call. A power failure that spares some changes could pass there by luck.
fn moved(blow: &Blow, call: &ObservedCall) -> PlaceFault {
    if blow.change != Some(Change::Elsewhere) {
        return blow.fault;
    }
    let is_even = in_millis(call.time).0.is_multiple_of(2 * MILLISECOND.0);
    PlaceFault { position: Position::After, disk: if is_even { KEEPS_NOTHING } else { blow.fault.disk }, ..blow.fault }
}
