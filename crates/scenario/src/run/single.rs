//! Runs a prepared scenario and compares the result with its expectations.

use crate::judge::history;
use crate::judge::metric::Metric;
use crate::judge::observations::{Detour, Observations, RunOptions};
use crate::judge::outcome::AnyRun;
use crate::judge::record::Judgement::NotJudged;
use crate::load::names::not_promised;
use crate::prepare::prepared::{Prepared, delays};
use crate::protocol::mixed_cluster::summed;
use crate::protocol::time_limits::{judge_liveness, too_short};
use splitbrain_core::programs::external::Surroundings;
use splitbrain_core::programs::failpoints::Observed;
use splitbrain_core::programs::monitor::Monitor;
use splitbrain_core::spec::evidence::phrase;
use splitbrain_engine::cluster::panics::catch_panic;
use splitbrain_engine::erased::{AnyOp, AnyOutcome, Blueprint};
use splitbrain_engine::observe::checks::outside_of_steps;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_engine::run::schedule::{Line, ScheduleStep};
use splitbrain_engine::run::scripted::{Script, play_any, play_to_stall};
use splitbrain_engine::run::setup::{Overtime, Setup};
use splitbrain_engine::run::timed::run_any;
use std::rc::Rc;

/// The check that no server exits.
pub(super) const KEEPS_RUNNING: &str = "keeps-running";

impl Prepared {
    /// Runs from `seed`, whatever [`RunOptions::repeat`] says. Takes the line sink.
    pub(crate) fn run_once(&self, seed: u64, options: &mut RunOptions) -> AnyRun {
        match self.scenario.other_version_of_schedule() {
            Some(version) => self.play_stored(version, options),
            None => self.run_on_machines(seed, options, self.scenario.file.lenient),
        }
    }

    /// Makes one run. If it `is_lenient`, it skips the impossible lines of a schedule.
    pub(super) fn run_on_machines(&self, seed: u64, options: &mut RunOptions, is_lenient: bool) -> AnyRun {
        let monitor = Rc::new(Monitor {
            allows_exits: self.except.iter().any(|check| check == KEEPS_RUNNING),
            logs_details: options.details,
            uses_snapshots: options.snapshots,
            progress: options.progress,
            inspection: options.inspection.clone(),
            ..Monitor::default()
        });
        let harness = self.harness();
        let (outcome, places) = monitor.settle(|| {
            harness.watcher().inspect(|watcher| watcher.begin_run());
            monitor.inputs.replace(options.inputs.then(Default::default));
            monitor.work.set(0);
            monitor.packets.replace(options.packets.then(Vec::new));
            options.inspection.iter().for_each(|inspection| drop(inspection.findings.take()));

            let surroundings =
                Surroundings { monitor: monitor.clone(), wants_words: options.words, ..Surroundings::default() };
            surroundings.failpoints.borrow_mut().observed = options.places.then(Observed::default);

            let outcome = match &self.schedule {
                Some(lines) => self.play(lines, is_lenient, options, &surroundings),
                None => self.run_timed(seed, options, &surroundings),
            };
            (outcome, surroundings.failpoints.take().observed)
        });

        let slips = harness.watcher().map(|watcher| watcher.proven_slips(self.scenario.file.nodes));

        let mut run = self.with_limits(self.judged(outcome));
        run.observations.slips = slips.unwrap_or_default();
        run.verdict.note_slips(&run.summary.ending, &run.observations.slips);
        run.observations.places = Observed { work: monitor.work.get(), ..places.unwrap_or_default() };
        run.observations.has_used_snapshot = monitor.has_used_snapshot.get();
        run.observations.cold_starts = monitor.cold_starts.take();
        run.observations.obstacle = monitor.obstacle.take();
        run.observations.host_inputs = monitor.host_inputs.take();
        run.observations.inputs = monitor.inputs.take().unwrap_or_default();
        run.observations.packets = monitor.packets.take().unwrap_or_default();
        run
    }

    fn run_timed(&self, seed: u64, options: &mut RunOptions, surroundings: &Surroundings) -> AnyOutcome {
        let outcome = self.run_on_engine(seed, options, surroundings, Overtime::Untold);
        let has_failed_later = outcome.summary.overtime.is_some_and(|overtime| overtime.has_failed);
        if has_failed_later && (options.record || options.story) {
            return self.run_on_engine(seed, options, surroundings, Overtime::Told);
        }
        outcome
    }

    fn run_on_engine(
        &self,
        seed: u64,
        options: &mut RunOptions,
        surroundings: &Surroundings,
        overtime: Overtime,
    ) -> AnyOutcome {
        let mut blueprint = self.timed_blueprint(seed);
        blueprint.surroundings = Surroundings { salt: blueprint.surroundings.salt, ..surroundings.clone() };
        let limits = |is_needed: fn(&Metric) -> bool| self.limits.iter().any(|limit| is_needed(&limit.metric));
        blueprint.counts_losses = options.counts_losses || limits(Metric::counts_losses);
        blueprint.tells_story = options.story || limits(|metric| matches!(metric, Metric::OfFamily(_)));
        blueprint.nemesis.clone_from(&options.nemesis);
        if self.protocol().kind().streams_trace {
            blueprint.line_sink = options.line_sink.take();
        }

        let mut setup = Setup { twins: options.twins, ..self.setup(seed, options.record) };
        if self.allows_overtime() {
            setup.overtime = overtime;
        }
        if let Some(Detour { redraw, length }) = options.detour.clone() {
            (setup.redraw, setup.run_for) = (redraw, length);
        }
        run_any(&setup, blueprint)
    }

    fn play(
        &self,
        lines: &[Line<AnyOp>],
        is_lenient: bool,
        options: &RunOptions,
        surroundings: &Surroundings,
    ) -> AnyOutcome {
        // A schedule tells its story only while it is recorded.
        let record = options.record || options.story;
        let mut blueprint = self.config.blueprint();
        blueprint.surroundings = surroundings.clone();

        let play = if is_lenient { Self::play_leniently } else { Self::play_strictly };
        let mut outcome = play(self, lines, record, blueprint);
        if !options.record {
            outcome.recording = None;
        }
        outcome
    }

    /// Says that a failing schedule with times ignores that of a timer. That may be the cause, if nodes read clocks.
    pub(crate) fn warning_of_early_timer(&self) -> Option<String> {
        let has_times = |lines: &&[Line<AnyOp>]| lines.iter().any(|line| line.at.is_some());
        let lines = self.schedule.as_deref().filter(has_times)?;
        if self.scenario.file.lenient || !self.kind().is_cheap_to_repeat {
            return None;
        }
        let played = self.play_strictly(lines, false, self.config.blueprint());
        let early = played.early_timer.filter(|_| matches!(played.summary.ending, Ending::Violated(_)))?;
        Some(format!(
            "{}: a timer expires early, which a node that reads its clock rules out: {early}",
            self.scenario.origin
        ))
    }

    /// Plays a schedule up to its first impossible line.
    pub(crate) fn play_strictly(&self, lines: &[Line<AnyOp>], record: bool, blueprint: Blueprint) -> AnyOutcome {
        let play = if self.scenario.file.expect.stalls.is_some() { play_to_stall } else { play_any };
        play(&self.script(lines, record), blueprint)
    }

    /// Checks the history of a run, and compares the result with the expectations.
    pub(crate) fn judged(&self, outcome: AnyOutcome) -> AnyRun {
        let AnyOutcome {
            mut summary,
            history,
            requests,
            replica_sets,
            idle_kinds,
            idle_kinds_of_faults,
            marks,
            recording,
            configs,
            story,
            ..
        } = outcome;
        summary.bugs = summed(configs.iter().flat_map(|config| (self.protocol().bugs_after_run)(&**config)));
        summary.not_guaranteed = not_promised(&*self.config, &self.scenario.file.expect).collect();
        if self.harness().hides_leaders.is_some() {
            (summary.leaderless, summary.leaderless_since) = (None, None);
            (summary.term_bumps, summary.leader_changes) = (None, None);
        }
        summary.sometimes.except(&self.except);
        let may_stall = self.scenario.file.expect.stalls.is_some();
        let described = self.config.configuration();
        let selection = (described.as_ref(), &self.except[..]);
        let judged = catch_panic(|| {
            let checker = &mut *history.checker();
            history::check(self.protocol(), &mut summary, (&history, checker), selection, may_stall);
            history::check_stronger(self.protocol(), &mut summary, checker, self.config.stronger_model());
            summary.counted.extend(history.counted(described.as_ref()));
        });
        if let Err(panic) = judged {
            summary.ending = outside_of_steps(self.protocol().family, panic, summary.steps, summary.time);
        }
        if self.protocol().safe_only_in_time
            && let Ending::Violated(violation) = &mut summary.ending
            && let Some(why) =
                too_short(&*self.config, &self.scenario.file, &delays(&self.scenario.file, &self.network))
        {
            violation.evidence = phrase!("{}; {why}", violation.evidence);
        }
        judge_liveness(&mut summary, &self.scenario.file.expect, &self.except);
        history::check_losses(self.protocol(), &mut summary, &self.except);

        let mut record = self.record(&summary, &requests);
        if summary.ending == Ending::Completed {
            self.note_kinds_of_messages(&mut record, &idle_kinds, &idle_kinds_of_faults);
        }
        // A hunt adds up which time limits its runs have judged.
        let is_missed = |name: &&str| record.iter().any(|it| it.name == *name && matches!(it.judgement, NotJudged(_)));
        let missed = Vec::from_iter(summary.not_judged.time_limits.iter().copied().filter(is_missed));
        summary.checked.extend(missed.into_iter().map(|name| (name, 0)));

        let mut verdict = record.verdict();
        if let Ending::Unplayable(line) = &summary.ending {
            let place = self.scenario.place_of(&format!("schedule[{}]", line.place));
            let place = place.map_or(String::new(), |(line, column)| format!(":{line}:{column}"));
            verdict.reasons = vec![format!("{}{place}: {line}", self.scenario.origin)];
        }
        let observations =
            Observations { requests, replica_sets, marks, story: story.unwrap_or_default(), ..Observations::default() };
        AnyRun { verdict, summary, history, recording, observations }
    }

    pub(crate) fn script(&self, lines: &[Line<AnyOp>], record: bool) -> Script<AnyOp> {
        let file = &self.scenario.file;
        Script {
            nodes: file.nodes,
            // If a recorded run had separate steps for syncs, its schedule has a line for each of them.
            immediate: file.disk.sync.is_instant()
                && !lines.iter().any(|line| matches!(line.what, ScheduleStep::Sync(..))),
            lines: lines.to_vec(),
            except: self.except.clone(),
            watched: self.scenario.file.expect.watched(),
            record,
        }
    }
}
