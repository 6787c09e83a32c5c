//! Runs a prepared scenario and compares the result with its expectations.

use crate::file::delays::SyncTime;
use crate::judge::history;
use crate::judge::metric::Metric;
use crate::judge::observations::{Detour, Observations, RunOptions};
use crate::judge::outcome::AnyRun;
use crate::judge::verdict::{Verdict, VerdictKind};
use crate::load::names::not_promised;
use crate::prepare::prepared::{Prepared, delays};
use crate::protocol::mixed_cluster::summed;
use crate::protocol::time_limits::{judge_liveness, liveness_bounds, too_short};
use serde_json::json;
use splitbrain_core::node::{Chance, Delays, Nanos, Need, within};
use splitbrain_core::programs::external::Surroundings;
use splitbrain_core::programs::failpoints::Observed;
use splitbrain_core::programs::monitor::Monitor;
use splitbrain_core::spec::evidence::phrase;
use splitbrain_engine::cluster::panics::catch_panic;
use splitbrain_engine::config::{DiskConfig, NetworkConfig, Transport, WorkloadConfig};
use splitbrain_engine::erased::{AnyOp, AnyOutcome, Blueprint};
use splitbrain_engine::network::latency::Draw;
use splitbrain_engine::network::model::NetworkModel;
use splitbrain_engine::observe::checks::outside_of_steps;
use splitbrain_engine::observe::liveness::LivenessBounds;
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_engine::run::schedule::{Line, ScheduleStep};
use splitbrain_engine::run::scripted::{Script, play_any, play_to_stall};
use splitbrain_engine::run::{setup::Delivery, setup::Setup, timed::run_any};
use std::rc::Rc;

/// The check that no server exits.
pub(super) const KEEPS_RUNNING: &str = "keeps-running";

/// The pause of clients whose links have no latency. They then work about as often as on the default network.
const THINK_WITHOUT_LATENCY: Nanos = Nanos::from_millis(10);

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
        let (outcome, places) = monitor.settle(|| {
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

        let mut run = self.with_limits(self.judged(outcome));
        if let Some(watcher) = self.harness().watcher() {
            run.observations.slips = watcher.proven_slips(self.scenario.file.nodes);
        }
        // A slip can hide a violation, but takes nothing from one that has happened as expected.
        let is_clean = run.summary.ending == Ending::Completed && run.verdict.kind == VerdictKind::Pass;
        if is_clean && !run.observations.slips.is_empty() {
            run.verdict = Verdict { kind: VerdictKind::Vacuous, reasons: run.observations.slips.clone(), unmet: None };
        }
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

    /// Names a kind of message that the scenario relies on in vain. If the protocol lists its kinds, those of the
    /// faults were checked already.
    fn unsent_kind(&self, of_connection: &[String], of_faults: &[String]) -> Option<String> {
        if let Some(kind) = of_connection.first() {
            return Some(format!("no node has sent `{kind}`, which `network.second_connection` names: see `trace`"));
        }
        let kind = of_faults.first().filter(|_| self.config.message_kinds().is_empty())?;
        Some(format!("no node has sent `{kind}` during the fault whose `messages` name it: see `trace`"))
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
        let of_plan = summary.faults.iter_mut().skip(self.declared.file.faults.len());
        of_plan.for_each(|fault| fault.may_be_missing = true);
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
        let excused = self.harness().allows_idle_faults.then(|| std::mem::take(&mut summary.faults));
        let mut verdict = Verdict::on(&summary, &self.scenario.file.expect);
        summary.faults.extend(excused.into_iter().flatten());
        if (verdict.kind, &summary.ending) == (VerdictKind::Pass, &Ending::Completed)
            && let Some(why) = self.unsent_kind(&idle_kinds, &idle_kinds_of_faults)
        {
            verdict = Verdict { kind: VerdictKind::Vacuous, reasons: vec![why], unmet: None };
        }
        if let Some(unmet) =
            self.unavailable(&summary).filter(|_| verdict.kind.badness() <= VerdictKind::Vacuous.badness())
        {
            verdict = Verdict { kind: VerdictKind::Unmet, reasons: vec![unmet], unmet: Some("availability") };
        }
        if let Ending::Unplayable(line) = &summary.ending {
            let place = self.scenario.place_of(&format!("schedule[{}]", line.place));
            let place = place.map_or(String::new(), |(line, column)| format!(":{line}:{column}"));
            verdict.reasons = vec![format!("{}{place}: {line}", self.scenario.origin)];
        }
        let observations =
            Observations { requests, replica_sets, marks, story: story.unwrap_or_default(), ..Observations::default() };
        AnyRun { verdict, summary, history, recording, observations }
    }

    /// Says if too few operations have completed. The limit does not apply to variants, which have other faults.
    fn unavailable(&self, summary: &Summary) -> Option<String> {
        let applies = summary.ending == Ending::Completed && self.scenario.drawn.is_none() && self.schedule.is_none();
        let least = self.harness().availability.filter(|_| applies)?;
        let (done, begun) = (summary.clients.done, summary.clients.begun);
        // The limit has been rounded to parts of 2^32, so the share is rounded up.
        let share = Chance::from_parts((u128::from(done) << 32).div_ceil(begun.max(1).into()) as u64);
        let why = || format!("{done} of {begun} operations completed, but the availability must be {}", json!(least));
        (begun > 0 && share < least).then(why)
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

    pub(crate) fn usually_too_short(&self) -> Option<String> {
        let file = &self.scenario.file;
        let delays = delays(file, &self.network);
        let sync_median = self.measured_sync().map_or(within(1 << 63, file.disk.sync.span()), |draw| draw.median());
        let usual = Delays { message_max: self.network.message_median(), sync_max: sync_median, ..delays };
        too_short(&*self.config, file, &usual)
    }

    pub(crate) fn setup(&self, seed: u64, record: bool) -> Setup {
        let file = &self.scenario.file;
        let delays = delays(file, &self.network);
        // The limits leave room for timeouts that expire occasionally, so median delays are enough for this decision.
        let is_quick = self.usually_too_short().is_none();
        let bounds = |network: &NetworkModel| {
            let bounds = liveness_bounds(&*self.config, file, &delays, network).filter(|_| is_quick)?;
            // A client that asks a random node may be refused by nodes that know no leader.
            let refusals = if file.workload.roam.is_never() { Nanos::ZERO } else { delays.refusal_max * 2 };
            Some(LivenessBounds { average: bounds.average.map(|average| average + refusals), ..bounds })
        };
        Setup {
            nodes: file.nodes,
            network: self.network.clone(),
            client_zones: self.client_zones.clone(),
            delivery: self.delivery(),
            disk: DiskConfig { sync: file.disk.sync.span(), budget: file.disk.budget },
            measured_sync: self.measured_sync(),
            faults: file.faults.clone(),
            workload: self.workload(),
            run_for: file.faults_end(),
            events_max: file.run.events,
            memory_max: Some(file.run.memory),
            bounds: bounds(&self.network),
            too_short: too_short(&*self.config, file, &delays).or_else(|| self.equal_timeouts()),
            after_faults: file.run.after_faults.unwrap_or_default(),
            bounds_after_faults: bounds(&healed(&self.network)),
            deaf_are_harmless: self.config.deaf_are_harmless(),
            keeps_connected_leaders: self.config.keeps_connected_leaders(),
            liveness_bound: self.config.liveness_bound(file.nodes, &delays),
            exchange: delays.message_max * 2 + delays.sync_max * 2,
            disk_budget: file.disk.budget.unwrap_or((file.nodes - 1) / 2),
            survivors: file.run.survivors.clone(),
            needs: self.config.needs(file.nodes),
            final_reads: self.config.final_reads(file.nodes),
            watched: file.expect.watched(),
            blocks: file.expect.blocks.as_ref().and_then(|blocks| {
                file.faults.iter().position(|fault| fault.name.as_deref() == Some(blocks.fault.as_str()))
            }),
            except: self.except.clone(),
            redraw: file.run.redraw.clone(),
            draws: file.run.draws.clone(),
            seed,
            record,
            twins: false,
        }
    }

    fn delivery(&self) -> Delivery {
        let NetworkConfig { transport, user_timeout, duplex, forward, processing, .. } = self.scenario.file.network;
        let second_connection = self.scenario.file.network.second_connection.clone();
        let is_tcp = transport == Transport::Tcp && !self.kind().makes_connections;
        Delivery { is_tcp, user_timeout, is_duplex: duplex, second_connection, forwards: forward, processing }
    }

    fn measured_sync(&self) -> Option<Draw> {
        let SyncTime::Drawn(delay) = &self.scenario.file.disk.sync else { return None };
        Some(crate::file::delays::quantiles::resolve(delay))
    }

    fn workload(&self) -> WorkloadConfig {
        let (mut declared, harness) = (self.scenario.file.workload.clone(), self.harness());
        // Without pauses, a simulated second would start hundreds of processes.
        if harness.abilities.runs_commands && declared.think.max == Nanos::ZERO {
            declared.think.max = self.config.base_timeout() * 2;
        }
        if declared.rate.is_some() {
            declared.warm_up.get_or_insert_with(|| self.scenario.file.usual_warm_up());
        }
        // Without a limit and without any delay, clients could do all their operations before any time passes.
        let is_unlimited = declared.operations == WorkloadConfig::default().operations;
        if is_unlimited && declared.think.max == Nanos::ZERO && self.network.clients.message_max() == Nanos::ZERO {
            declared.think = THINK_WITHOUT_LATENCY.into();
        }
        if !harness.has_no_clients {
            return declared;
        }
        WorkloadConfig { clients: 0, bound: 0, rate: None, arrivals: None, ..declared }
    }

    /// Prepares the protocol for a timed run.
    pub(crate) fn timed_blueprint(&self, seed: u64) -> Blueprint {
        let mut blueprint = self.config.blueprint();
        blueprint.surroundings.salt = if self.protocol().uses_salt { seed } else { 0 };
        blueprint.damages_named_disks = self.scenario.file.disk.budget.is_none();
        blueprint.read_back = self.scenario.file.run.read_back;
        blueprint.cut_off = self.scenario.file.run.cut_off;
        blueprint.harness = self.harness();
        blueprint.first_members = crate::load::resolve::members::first_members(&self.scenario.file, self.protocol());
        blueprint.script = self.script.clone();
        blueprint.guest_ops = self.guest_ops.clone();
        blueprint.disk_groups = self.disk_groups(blueprint.surroundings.salt);
        blueprint
    }

    /// Returns the protocol's groups of disks. A budget in the scenario applies to each of them.
    fn disk_groups(&self, salt: u64) -> Vec<Need> {
        let file = &self.scenario.file;
        let mut groups = self.config.disk_groups(file.nodes, salt);
        if let Some(budget) = file.disk.budget {
            for group in &mut groups {
                group.at_least = (group.nodes.len() as u32).saturating_sub(budget);
            }
        }
        groups
    }
}

/// Returns the network as it is after all faults have ended.
fn healed(network: &NetworkModel) -> NetworkModel {
    let mut network = network.clone();
    network.heal();
    network
}
