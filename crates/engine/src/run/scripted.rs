//! Runs a schedule. Only the events in its lines occur.

mod calm;
mod delivery;
mod names;
mod origins;
mod transport;

pub use calm::Calm;
pub(in crate::run) use origins::{Origin, Origins};

use crate::clients::scripted::PlayedClients;
use crate::cluster::clocks::Clock;
use crate::cluster::nodes::Nodes;
use crate::cluster::panic_origin::record_ending;
use crate::cluster::panics::catch_panic;
use crate::cluster::state::Cluster;
use crate::erased::{AnyOp, AnyOutcome, Blueprint, Layout};
use crate::faults::plan::Remains;
use crate::observe::checks::Judge;
use crate::observe::summary::{Ending, Summary, Unplayable};
use crate::observe::trace::TraceEvent;
use crate::run::schedule::{Line, ScheduleStep};
use crate::run::scripted::transport::ScriptedTransport;
use splitbrain_core::node::order::Order;
use splitbrain_core::node::{Choices, NodeId};
use splitbrain_core::programs::external;
use splitbrain_core::spec::evidence::Evidence;
use splitbrain_core::spec::pattern::Pattern;
use std::fmt::Debug;

/// All inputs of a scheduled run except the protocol's configuration.
#[derive(Clone, Debug)]
pub struct Script<O> {
    /// The number of nodes.
    pub nodes: u32,
    /// Whether a record is durable as soon as it is written. Otherwise `sync` lines make records durable.
    pub immediate: bool,
    /// The lines of the schedule.
    pub lines: Vec<Line<O>>,
    /// The names of disabled checks.
    pub except: Vec<String>,
    /// Patterns of facts whose matches are counted.
    pub watched: Vec<Pattern>,
    /// Whether to record a trace.
    pub record: bool,
}

/// What the lines of a schedule need from its cluster.
#[derive(Clone, Copy, Debug)]
pub(in crate::run) struct Needs {
    clients: u32,
    /// Whether the disks must be able to rebuild their images.
    keeps_records: bool,
}

impl<O> Script<O> {
    /// Returns the number of choices at the beginning of the schedule. They belong to the start of the nodes.
    pub(in crate::run) fn choices_ahead(&self) -> usize {
        let is_ahead = |line: &&Line<O>| {
            matches!(line.what, ScheduleStep::Choose(..) | ScheduleStep::Salt(_) | ScheduleStep::Epoch(_))
        };
        self.lines.iter().take_while(is_ahead).count()
    }

    pub(in crate::run) fn needs(&self) -> Needs {
        let requests = self.lines.iter().filter_map(|line| line.what.request());
        let destroys_records = |line: &Line<O>| {
            matches!(line.what, ScheduleStep::Corrupt(..) | ScheduleStep::EmptyDisk(_) | ScheduleStep::Sync(_, _, true))
        };
        Needs {
            clients: requests.map(|request| request.client.index() as u32 + 1).max().unwrap_or(0),
            keeps_records: self.lines.iter().any(destroys_records),
        }
    }

    /// Returns the salt in the first line, or 0.
    fn salt(&self) -> u64 {
        match self.lines.first() {
            Some(Line { what: ScheduleStep::Salt(salt), .. }) => *salt,
            Some(_) | None => 0,
        }
    }
}

/// Runs a schedule. The result depends only on the arguments.
///
/// # Panics
/// If the engine itself fails. A panic in a node is reported as a violation.
pub fn play_any(script: &Script<AnyOp>, blueprint: Blueprint) -> AnyOutcome {
    play_with(script, script.needs(), script.record, blueprint, &mut |run| run.play_all(script))
}

/// Runs a schedule. The run stalls if the nodes that are up still wait for something at its end.
pub fn play_to_stall(script: &Script<AnyOp>, blueprint: Blueprint) -> AnyOutcome {
    play_with(script, script.needs(), script.record, blueprint, &mut |run| {
        run.play_all(script)?;
        let up: Vec<bool> = NodeId::all(script.nodes).map(|id| run.cluster.is_up(id)).collect();
        run.waits_for = run.nodes.oracle().is_quiescent(&up).err();
        Ok(())
    })
}

/// Prepares a cluster, and lets `play` run the lines of the schedule.
pub(in crate::run) fn play_with(
    script: &Script<AnyOp>,
    needs: Needs,
    record: bool,
    Blueprint { family, operations, build, mut surroundings, .. }: Blueprint,
    play: &mut dyn FnMut(&mut ScriptedRun) -> Result<(), Unplayable>,
) -> AnyOutcome {
    let salt = script.salt();
    (surroundings.salt, surroundings.wants_words) = (salt, true);
    let layout = Layout { nodes: script.nodes, immediate: script.immediate, twins: false, salt, counts_losses: false };
    let mut nodes = match catch_panic(|| build(layout)) {
        Ok(nodes) => nodes,
        Err(panic) => return AnyOutcome::of_nothing(family, &*operations, panic, record),
    };
    for id in NodeId::all(script.nodes).filter(|_| needs.keeps_records) {
        nodes.disk(id).keep_persisted_log();
    }

    let choices = (0..script.nodes).map(|_| Choices::scripted([])).collect();
    let judge = Judge::new(family, &script.except, &script.watched, &[]);
    let clients = PlayedClients::new(operations, needs.clients);
    let mut run = ScriptedRun {
        cluster: Cluster::new(judge, choices, script.immediate, record, &surroundings),
        nodes,
        transport: ScriptedTransport::new(script.nodes, clients),
        before_read_back: None,
        waits_for: None,
    };

    let played = catch_panic(|| {
        if record {
            run.cluster.begin_story(&mut *run.nodes, false);
        }
        let played = play(&mut run);
        if let Some(inspection) = run.cluster.inspection() {
            run.cluster.inspect(&inspection, &mut *run.nodes, &mut run.transport);
        }
        played
    });
    let played = played.unwrap_or_else(|panic| {
        run.cluster.on_panicked(panic);
        Ok(())
    });
    run.finish(played.err())
}

/// A cluster that follows a schedule.
pub(in crate::run) struct ScriptedRun {
    pub cluster: Cluster,
    pub nodes: Box<dyn Nodes>,
    pub transport: ScriptedTransport,
    /// The summary at the line `read-back`.
    before_read_back: Option<Summary>,
    /// The reason for the stall at the end of the schedule, if one was asked for.
    waits_for: Option<Evidence>,
}

impl ScriptedRun {
    fn finish(self, unplayable: Option<Unplayable>) -> AnyOutcome {
        let ScriptedRun { mut cluster, mut nodes, transport, before_read_back, waits_for } = self;
        cluster.drop_nodes(&mut *nodes);
        let ending = match (&cluster.judge.violation, unplayable) {
            (Some(violation), _) => violation.ending(),
            (None, Some(why)) => Ending::Unplayable(why),
            (None, None) => waits_for.map_or(Ending::Completed, |reason| Ending::Stalled(vec![reason])),
        };
        record_ending(&ending, cluster.recording.as_mut());

        let operations = transport.clients.operations.clone();
        let (clients, history) = transport.clients.finish();
        let summary = Summary { traffic: transport.traffic, clients, ..cluster.summary(ending, nodes.oracle()) };
        let summary = summary.split_at_read_back(before_read_back);
        let early_timer = transport.early_timer.filter(|_| transport.clock_was_read);
        AnyOutcome { early_timer, ..cluster.finish(summary, nodes, history, &*operations) }
    }

    pub fn play_all(&mut self, script: &Script<AnyOp>) -> Result<(), Unplayable> {
        let ahead = script.choices_ahead();
        for (index, line) in script.lines.iter().take(ahead).enumerate() {
            self.play_line(line).map_err(|why| at_line(index, line, &why))?;
        }
        for id in NodeId::all(script.nodes) {
            self.nodes.start(id, &mut self.cluster, &mut self.transport);
        }
        if let (Err(why), Some(last)) = (self.choices_fit(), ahead.checked_sub(1)) {
            // It is unknown which of these choices does not fit, so the error refers to the last one.
            return Err(at_line(last, &script.lines[last], &why));
        }
        self.cluster.judge.watches.on_all_started();
        for (index, line) in script.lines.iter().enumerate().skip(ahead) {
            if self.cluster.judge.violation.is_some() || self.cluster.stops_before(line.at) {
                return Ok(());
            }
            if let Some(origins) = &mut self.transport.origins {
                origins.begin_step(index + 1);
            }
            let played = self.play_line(line).and_then(|()| self.choices_fit());
            played.map_err(|why| at_line(index, line, &why))?;
        }
        Ok(())
    }

    /// Checks that every choice in the schedule was a valid answer to the node's question.
    fn choices_fit(&self) -> Result<(), String> {
        for (slot, id) in self.cluster.slots.iter().zip(NodeId::all(self.cluster.nodes())) {
            if let Choices::Scripted { wrong: Some((answer, bound)), .. } = &slot.choices {
                return Err(format!("{id} cannot choose {answer}: expected 0 to {}", bound - 1));
            }
        }
        Ok(())
    }

    /// Plays a line about a client, in which no node takes a step.
    fn of_client(&mut self, what: &ScheduleStep<AnyOp>) -> Result<(), String> {
        let (clients, now) = (&mut self.transport.clients, self.cluster.now);
        let is_recording = self.cluster.is_recording();
        let what = match *what {
            ScheduleStep::Begin(request, ref op) => {
                let op = clients.operations.adopt(op);
                clients.begin(now, request, op)?;
                is_recording.then(|| TraceEvent::Begun { request, op: clients.operations.op_text(op) })
            }
            ScheduleStep::Answer(from, request, number) => {
                let (number, reply) = clients.answer(now, from, request, number)?;
                let reply = is_recording.then(|| clients.operations.reply_text(reply));
                reply.map(|reply| TraceEvent::Answered { request, from, number, reply })
            }
            ScheduleStep::Fail(request) => Some(clients.fail(now, request)?),
            ScheduleStep::GiveUp(request, process) => Some(clients.give_up(now, request, process)?),
            _ => None,
        };
        if let (Some(recording), Some(what)) = (&mut self.cluster.recording, what) {
            recording.add(now, self.cluster.steps, None, what);
        }
        Ok(())
    }

    fn play_line(&mut self, line: &Line<AnyOp>) -> Result<(), String> {
        if let Some(at) = line.at {
            if at < self.cluster.now {
                return Err(format!("the clock is already at {}", self.cluster.now));
            }
            self.cluster.now = at;
        }
        self.play_step(&line.what)
    }

    /// Plays a step now. After an error, nothing has changed.
    pub fn play_step(&mut self, what: &ScheduleStep<AnyOp>) -> Result<(), String> {
        match what {
            ScheduleStep::Fire(node, timer) => self.fire(*node, timer)?,
            ScheduleStep::Order(node, order) => self.order(*node, *order)?,
            ScheduleStep::Deliver(from, to, name) => self.deliver(*from, *to, name)?,
            ScheduleStep::Drop(from, to, name) => self.drop_message(*from, *to, name)?,
            ScheduleStep::Request(node, request, op) => {
                self.up(*node)?;
                let op = self.transport.clients.operations.adopt(op);
                self.transport.clients.on_arrival(self.cluster.now, *request, op)?;
                self.nodes.request(*node, *request, op, &mut self.cluster, &mut self.transport);
            }
            ScheduleStep::Begin(..) | ScheduleStep::Answer(..) | ScheduleStep::Fail(_) | ScheduleStep::GiveUp(..) => {
                self.of_client(what)?;
            }
            ScheduleStep::Sync(node, upto, lie) => self.sync(*node, *upto, *lie)?,
            ScheduleStep::Crash(node, kept) => {
                self.up(*node)?;
                self.nodes.crash(*node, Remains::Exactly(*kept), &mut self.cluster, &mut self.transport);
            }
            ScheduleStep::CrashPoint(node, crash_point, kept) => {
                // A node that is down can crash inside its next start.
                self.cluster.crash_point(*node, *crash_point, Remains::Exactly(*kept), &mut *self.nodes);
            }
            ScheduleStep::Corrupt(node, record) => self.corrupt(*node, *record)?,
            ScheduleStep::Clock(node, reads, ppm) => {
                let clock = Clock::put(self.cluster.now, *reads, *ppm);
                self.transport.clocks[node.index()] = clock;
                self.cluster.clock_put(*node, clock);
            }
            // The nodes were created with the salt of the first line.
            ScheduleStep::Salt(salt) if *salt == self.cluster.slots[0].surroundings.salt => {}
            ScheduleStep::Salt(_) => return Err("only the first line can set the salt".to_owned()),
            ScheduleStep::Epoch(_) if self.cluster.steps > 0 => {
                return Err("the epoch must come before the first step".to_owned());
            }
            ScheduleStep::Epoch(reads) => self.transport.clocks.fill(self.cluster.start_clocks_at(*reads)),
            ScheduleStep::Spare(node) => self.cluster.disarm_crash(*node),
            ScheduleStep::Restart(node) => self.restart(*node)?,
            ScheduleStep::EmptyDisk(node) => {
                self.down(*node)?;
                self.nodes.empty_disk(*node, &mut self.cluster);
            }
            ScheduleStep::Configure(node, change) => self.configure(*node, change)?,
            ScheduleStep::Cut(from, to) => {
                self.cluster.on_links_changed(false, None, from, to);
                self.transport.cuts.push((from.clone(), to.clone()));
            }
            ScheduleStep::Heal(from, to) => {
                let cut = self.transport.cuts.iter().position(|cut| cut.0 == *from && cut.1 == *to);
                self.transport.cuts.remove(cut.ok_or("these links were not cut together")?);
                self.cluster.on_links_changed(true, None, from, to);
            }
            ScheduleStep::Choose(node, answer) => {
                if let Choices::Scripted { script, .. } = self.cluster.choices(*node) {
                    script.push_back(*answer);
                }
            }
            ScheduleStep::BitRot(node, draw) => self.rot(*node, *draw)?,
            ScheduleStep::ReadBack => self.begin_read_back()?,
        }
        Ok(())
    }

    fn restart(&mut self, node: NodeId) -> Result<(), String> {
        self.down(node)?;
        if self.cluster.slots[node.index()].halted {
            return Err(format!("{node} has found its disk damaged and stays down"));
        }
        self.nodes.start(node, &mut self.cluster, &mut self.transport);
        Ok(())
    }

    fn configure(&mut self, node: NodeId, change: &str) -> Result<(), String> {
        // A running node asks anew for its planted bugs and its administrator's sets, but may have used other settings
        // at its start.
        let keys: serde_json::Map<_, _> = serde_json::from_str(change).unwrap_or_default();
        let is_wish = |value: &serde_json::Value| value.as_object().is_some_and(|keys| keys.keys().eq(["sets"]));
        if keys.iter().any(|(key, value)| key != "bugs" && !is_wish(value)) {
            self.down(node)?;
        }
        if !self.nodes.configure(node, change, &mut self.cluster) {
            return Err("only the schedule of a scenario can change settings".to_owned());
        }
        if !self.cluster.is_up(node) {
            self.cluster.narrate_settings(node, change);
        }
        Ok(())
    }

    fn rot(&mut self, node: NodeId, draw: u64) -> Result<(), String> {
        self.up(node)?;
        if !self.nodes.rot(node, draw, &mut self.cluster, &mut self.transport) {
            return Err(format!("{node} has no data that can rot"));
        }
        Ok(())
    }

    fn begin_read_back(&mut self) -> Result<(), String> {
        if self.before_read_back.is_some() {
            return Err("the read-back has already begun".to_owned());
        }

        self.before_read_back = Some(Summary {
            traffic: self.transport.traffic,
            clients: self.transport.clients.count_so_far(),
            ..self.cluster.summary(Ending::Completed, self.nodes.oracle())
        });
        self.cluster.begin_read_back();
        Ok(())
    }

    fn sync(&mut self, node: NodeId, upto: Option<u64>, lie: bool) -> Result<(), String> {
        self.up(node)?;
        let under_way = self.nodes.disk(node).syncing().ok_or("the disk is not syncing")?;
        let upto = upto.unwrap_or(under_way);
        if upto != under_way {
            return Err(format!("the current sync includes the records up to {under_way}"));
        }
        self.nodes.disk(node).set_lying(lie);
        self.nodes.sync(node, upto, &mut self.cluster, &mut self.transport);
        Ok(())
    }

    fn corrupt(&mut self, node: NodeId, record: u64) -> Result<(), String> {
        let records = self.nodes.disk(node).records();
        if record > records {
            return Err(format!("the disk of {node} holds {records} records"));
        }
        self.cluster.corrupt(node, record, &mut *self.nodes);
        Ok(())
    }

    fn order(&mut self, node: NodeId, order: Order) -> Result<(), String> {
        self.up(node)?;
        if let Order::Transfer(successor) = order {
            successor.in_cluster(self.cluster.nodes())?;
            self.cluster.narrate(|chronicle, now| chronicle.on_transfer_begun(now, node, successor, None));
        }
        let timer = self.nodes.timer_for(node, external::Event::Order(order), &mut self.transport);
        let timer = timer.ok_or("this protocol does not take that order")?;
        self.nodes.fire(node, timer, &mut self.cluster, &mut self.transport);
        Ok(())
    }

    fn down(&self, node: NodeId) -> Result<(), String> {
        if self.cluster.is_up(node) { Err(format!("{node} is up")) } else { Ok(()) }
    }

    fn up(&self, node: NodeId) -> Result<(), String> {
        if self.cluster.is_up(node) { Ok(()) } else { Err(format!("{node} is down")) }
    }
}

fn at_line(index: usize, line: &Line<AnyOp>, why: &str) -> Unplayable {
    Unplayable { place: index, why: format!("`{line}`: {why}") }
}
