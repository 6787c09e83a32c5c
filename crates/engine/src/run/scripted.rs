//! Runs a schedule. Only the events in its lines occur.

use crate::clients::scripted::PlayedClients;
use crate::cluster::clocks::Clock;
use crate::cluster::disk::Loss;
use crate::cluster::nodes::{Cluster, Transport};
use crate::cluster::panic_origin::record_ending;
use crate::cluster::panics::catch_panic;
use crate::faults::plan::Remains;
use crate::faults::triggers::Watches;
use crate::network::state::Traffic;
use crate::observe::summary::{Ending, Summary, Unplayable};
use crate::observe::trace::{MessageName, Sent, kind_of_value};
use crate::run::schedule::{Line, ScheduleStep, timer_name};
use crate::run::subset::Origins;
use crate::run::timed::Outcome as RunOutcome;
use splitbrain_core::node::{Choices, Fact, Nanos, Node, NodeId, Op, Outcome, Reply, RequestId, Span};
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::pattern::Pattern;
use std::collections::BTreeMap;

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

impl<O> Script<O> {
    /// Returns the number of choices at the beginning of the schedule. They belong to the start of the nodes.
    pub(in crate::run) fn choices_ahead(&self) -> usize {
        self.lines.iter().take_while(|line| matches!(line.what, ScheduleStep::Choose(..))).count()
    }
}

type MessageKey = (NodeId, NodeId, MessageName);

/// Keeps messages and timers until a line of the schedule uses them.
pub(in crate::run) struct ScriptedTransport<N: Node<Family: FamilySpec>> {
    /// All messages sent so far, with their numbers on their links. `None` if a line has dropped the message.
    in_flight: BTreeMap<MessageKey, Option<(u64, N::Message)>>,
    /// The number of messages that each link has carried. `kinds` counts them by kind.
    carried: BTreeMap<(NodeId, NodeId), u64>,
    kinds: BTreeMap<(NodeId, NodeId, String), u64>,
    /// The timers that are set, each with the earliest time on the node's clock at which it expires in a timed run.
    timers: Vec<BTreeMap<String, (N::Timer, Nanos)>>,
    clocks: Vec<Clock>,
    /// Whether a node has read its clock, so that its behavior depends on the time.
    pub clock_was_read: bool,
    /// Whether a timer may expire before its time. A schedule decides about that freely.
    pub timers_are_free: bool,
    /// The step in which each message was sent. Recorded only for [`subset`](crate::run::subset).
    pub origins: Option<Origins>,
    cuts: Vec<(Vec<NodeId>, Vec<NodeId>)>,
    traffic: Traffic,
    clients: PlayedClients<N::Family>,
}

impl<N: Node<Family: FamilySpec>> Transport<N> for ScriptedTransport<N> {
    fn send(&mut self, _: Nanos, from: NodeId, to: NodeId, message: N::Message) -> (Sent, u64) {
        self.traffic.sent += 1;
        let carried = self.carried.entry((from, to)).or_default();
        *carried += 1;
        let kind = kind_of_value(&message);
        let count = self.kinds.entry((from, to, kind.clone())).or_default();
        *count += 1;
        let name = MessageName { kind, number: *count };
        if let Some(origins) = &mut self.origins {
            origins.sent(from, to, &name);
        }
        self.in_flight.insert((from, to, name), Some((*carried, message)));
        (Sent::OnItsWay, *carried)
    }

    fn was_made(&self, request: RequestId) -> bool {
        self.clients.was_made(request)
    }

    fn reply(&mut self, now: Nanos, node: NodeId, request: RequestId, outcome: Outcome<Reply<N>>) {
        self.clients.replied(now, node, request, outcome);
    }

    fn fact(&mut self, _: Nanos, _: NodeId, _: &Fact<N>) {}

    fn on_clock_read(&mut self, _: NodeId) {
        self.clock_was_read = true;
    }

    fn set_timer(&mut self, now: Nanos, node: NodeId, timer: N::Timer, after: Span) {
        let due = self.clocks[node.index()].read(now) + after.min;
        let name = timer_name(&format!("{timer:?}"));
        if let Some(origins) = &mut self.origins {
            origins.set(node, &name);
        }
        self.timers[node.index()].insert(name, (timer, due));
    }

    fn cancel_timer(&mut self, node: NodeId, timer: N::Timer) {
        self.timers[node.index()].remove(&timer_name(&format!("{timer:?}")));
    }

    fn crashed(&mut self, _: Nanos, node: NodeId, _: u32, _: Loss) {
        self.timers[node.index()].clear();
    }

    fn start_sync(&mut self, _: Nanos, _: NodeId, _: u64, _: u32) {}

    fn clock(&self, node: NodeId) -> Clock {
        self.clocks[node.index()]
    }
}

/// Runs a schedule on a cluster of `N`. The result depends only on the arguments.
///
/// # Panics
/// If the engine itself fails. A panic in a node is reported as a violation.
pub fn play<N: Node<Family: FamilySpec>>(script: &Script<Op<N>>, config: N::Config) -> RunOutcome<N> {
    play_with(script, script.record, config, play_all)
}

/// Prepares a cluster, and lets `play` run the lines of the schedule.
pub(in crate::run) fn play_with<N: Node<Family: FamilySpec>>(
    script: &Script<Op<N>>,
    record: bool,
    config: N::Config,
    play: impl FnOnce(&Script<Op<N>>, &mut Cluster<N>, &mut ScriptedTransport<N>) -> Result<(), Unplayable>,
) -> RunOutcome<N> {
    let choices = (0..script.nodes).map(|_| Choices::scripted([])).collect();
    let made = || Cluster::<N>::new(config, choices, script.immediate, &script.except, record);
    let mut cluster = match catch_panic(made) {
        Ok(cluster) => cluster,
        Err(panic) => return RunOutcome::of_nothing(panic, record),
    };
    cluster.slots.iter_mut().for_each(|slot| slot.disk.keep_persisted_log());
    cluster.judge.watches = Watches::new::<N::Family>(script.watched.clone());
    let mut desk = ScriptedTransport {
        in_flight: BTreeMap::new(),
        carried: BTreeMap::new(),
        kinds: BTreeMap::new(),
        timers: vec![BTreeMap::new(); script.nodes as usize],
        clocks: vec![Clock::TRUE; script.nodes as usize],
        clock_was_read: false,
        timers_are_free: true,
        origins: None,
        cuts: Vec::new(),
        traffic: Traffic::default(),
        clients: PlayedClients::new(script.lines.iter().filter_map(|line| line.what.request())),
    };
    let unplayable = match catch_panic(|| play(script, &mut cluster, &mut desk)) {
        Ok(played) => played.err(),
        Err(panic) => {
            cluster.panicked(panic);
            None
        }
    };
    cluster.drop_nodes();
    cluster.drop_sent(std::mem::take(&mut desk.in_flight).into_values().flatten());
    let ending = match (&cluster.judge.violation, unplayable) {
        (Some(violation), _) => Ending::Violated(violation.clone()),
        (None, Some(why)) => Ending::Unplayable(why),
        (None, None) => Ending::Completed,
    };
    finish(ending, cluster, desk)
}

fn finish<N: Node<Family: FamilySpec>>(
    ending: Ending,
    mut cluster: Cluster<N>,
    desk: ScriptedTransport<N>,
) -> RunOutcome<N> {
    record_ending(&ending, cluster.recording.as_mut());
    let ScriptedTransport { clients, in_flight, timers, traffic, .. } = desk;
    let (clients, history) = clients.finish();
    let mut summary = Summary { traffic, clients, ..cluster.summary(ending) };
    let recording = cluster.recording.take();
    let (config, rest) = cluster.take_config();
    summary.drop_rest::<N::Family, _>((rest, in_flight, timers));
    RunOutcome { summary, history, recording, config: Some(config) }
}

pub(in crate::run) fn play_all<N: Node<Family: FamilySpec>>(
    script: &Script<Op<N>>,
    cluster: &mut Cluster<N>,
    desk: &mut ScriptedTransport<N>,
) -> Result<(), Unplayable> {
    let ahead = script.choices_ahead();
    for (place, line) in script.lines.iter().take(ahead).enumerate() {
        play_line(line, cluster, desk).map_err(|why| at_line(place, line, &why))?;
    }
    for id in NodeId::all(script.nodes) {
        cluster.start(id, desk);
    }
    if let (Err(why), Some(last)) = (choices_fit(cluster), ahead.checked_sub(1)) {
        // It is unknown which of these choices does not fit, so the error refers to the last one.
        return Err(at_line(last, &script.lines[last], &why));
    }
    cluster.judge.watches.all_started();
    for (place, line) in script.lines.iter().enumerate().skip(ahead) {
        if cluster.judge.violation.is_some() {
            return Ok(());
        }
        if let Some(origins) = &mut desk.origins {
            origins.begin_step(place + 1);
        }
        let played = play_line(line, cluster, desk).and_then(|()| choices_fit(cluster));
        played.map_err(|why| at_line(place, line, &why))?;
    }
    Ok(())
}

/// Checks that every choice in the schedule was a valid answer to the node's question.
fn choices_fit<N: Node<Family: FamilySpec>>(cluster: &Cluster<N>) -> Result<(), String> {
    for (slot, id) in cluster.slots.iter().zip(NodeId::all(cluster.nodes())) {
        if let Choices::Scripted { wrong: Some((answer, bound)), .. } = &slot.choices {
            return Err(format!("{id} cannot choose {answer}: expected 0 to {}", bound - 1));
        }
    }
    Ok(())
}

/// Plays a line about a client, in which no node takes a step.
fn of_client<N: Node<Family: FamilySpec>>(
    what: &ScheduleStep<Op<N>>,
    cluster: &mut Cluster<N>,
    desk: &mut ScriptedTransport<N>,
) -> Result<(), String> {
    let (clients, now) = (&mut desk.clients, cluster.now);
    let what = match what {
        ScheduleStep::Begin(request, op) => clients.begin(now, *request, op)?,
        ScheduleStep::Answer(node, request, number) => clients.answer(now, *node, *request, *number)?,
        ScheduleStep::Fail(request) => clients.fail(now, *request)?,
        ScheduleStep::GiveUp(request, process) => clients.give_up(now, *request, *process)?,
        _ => return Ok(()),
    };
    if let Some(recording) = &mut cluster.recording {
        recording.add(now, cluster.steps, None, what);
    }
    Ok(())
}

fn at_line<O: std::fmt::Display>(place: usize, line: &Line<O>, why: &str) -> Unplayable {
    Unplayable { place, why: format!("`{line}`: {why}") }
}

fn play_line<N: Node<Family: FamilySpec>>(
    line: &Line<Op<N>>,
    cluster: &mut Cluster<N>,
    desk: &mut ScriptedTransport<N>,
) -> Result<(), String> {
    if let Some(at) = line.at {
        if at < cluster.now {
            return Err(format!("the clock is already at {}", cluster.now));
        }
        cluster.now = at;
    }
    play_step(&line.what, cluster, desk)
}

/// Plays a step now. After an error, nothing has changed.
pub(in crate::run) fn play_step<N: Node<Family: FamilySpec>>(
    what: &ScheduleStep<Op<N>>,
    cluster: &mut Cluster<N>,
    desk: &mut ScriptedTransport<N>,
) -> Result<(), String> {
    match what {
        ScheduleStep::Fire(node, timer) => fire(*node, timer, cluster, desk)?,
        ScheduleStep::Deliver(from, to, name) => deliver(*from, *to, name, cluster, desk)?,
        ScheduleStep::Drop(from, to, name) => {
            sent(desk, *from, *to, name)?;
            desk.in_flight.insert((*from, *to, name.clone()), None);
            desk.traffic.lost += 1;
        }
        ScheduleStep::Request(node, request, op) => {
            up(cluster, *node)?;
            desk.clients.arrives(cluster.now, *request, op)?;
            cluster.request(*node, *request, op.clone(), desk);
        }
        ScheduleStep::Begin(..) | ScheduleStep::Answer(..) | ScheduleStep::Fail(_) | ScheduleStep::GiveUp(..) => {
            of_client(what, cluster, desk)?;
        }
        ScheduleStep::Sync(node, upto, lie) => sync(*node, *upto, *lie, cluster, desk)?,
        ScheduleStep::Crash(node, kept) => {
            up(cluster, *node)?;
            cluster.crash(*node, Remains::Exactly(*kept), desk);
        }
        ScheduleStep::CrashPoint(node, crash_point, kept) => {
            // A node that is down can crash inside its next start.
            cluster.crash_point(*node, *crash_point, Remains::Exactly(*kept));
        }
        ScheduleStep::Corrupt(node, record) => corrupt(*node, *record, cluster)?,
        ScheduleStep::Clock(node, reads, ppm) => {
            let clock = Clock::put(cluster.now, *reads, *ppm);
            desk.clocks[node.index()] = clock;
            cluster.clock_put(*node, clock);
        }
        ScheduleStep::Spare(node) => cluster.disarm_crash(*node),
        ScheduleStep::Restart(node) => {
            if cluster.is_up(*node) {
                return Err(format!("{node} is up"));
            }
            if cluster.slots[node.index()].halted {
                return Err(format!("{node} has found its disk damaged and stays down"));
            }
            cluster.start(*node, desk);
        }
        ScheduleStep::Cut(from, to) => {
            cluster.links(false, from, to);
            desk.cuts.push((from.clone(), to.clone()));
        }
        ScheduleStep::Heal(from, to) => {
            let cut = desk.cuts.iter().position(|cut| cut.0 == *from && cut.1 == *to);
            desk.cuts.remove(cut.ok_or("these links were not cut together")?);
            cluster.links(true, from, to);
        }
        ScheduleStep::Choose(node, answer) => {
            if let Choices::Scripted { script, .. } = cluster.choices(*node) {
                script.push_back(*answer);
            }
        }
    }
    Ok(())
}

fn sync<N: Node<Family: FamilySpec>>(
    node: NodeId,
    upto: Option<u64>,
    lie: bool,
    cluster: &mut Cluster<N>,
    desk: &mut ScriptedTransport<N>,
) -> Result<(), String> {
    up(cluster, node)?;
    let under_way = cluster.syncing(node).ok_or("the disk is not syncing")?;
    let upto = upto.unwrap_or(under_way);
    if upto != under_way {
        return Err(format!("the current sync includes the records up to {under_way}"));
    }
    cluster.slots[node.index()].disk.lies = lie;
    cluster.sync(node, upto, desk);
    Ok(())
}

fn corrupt<N: Node<Family: FamilySpec>>(node: NodeId, record: u64, cluster: &mut Cluster<N>) -> Result<(), String> {
    let records = cluster.slots[node.index()].disk.records();
    if record > records {
        return Err(format!("the disk of {node} holds {records} records"));
    }
    cluster.corrupt(node, record);
    Ok(())
}

fn fire<N: Node<Family: FamilySpec>>(
    node: NodeId,
    timer: &str,
    cluster: &mut Cluster<N>,
    desk: &mut ScriptedTransport<N>,
) -> Result<(), String> {
    up(cluster, node)?;
    let timers = &mut desk.timers[node.index()];
    let Some((found, due)) = timers.get(timer).copied() else {
        let set = timers.keys().cloned().collect::<Vec<_>>().join(", ");
        let set = if set.is_empty() { "it has set none".to_owned() } else { format!("it has set {set}") };
        return Err(format!("{node} has not set this timer; {set}"));
    };
    if !desk.timers_are_free && desk.clocks[node.index()].read(cluster.now) < due {
        return Err(format!("this timer does not expire before {due}"));
    }
    timers.remove(timer);
    cluster.fire(node, found, desk);
    Ok(())
}

fn deliver<N: Node<Family: FamilySpec>>(
    from: NodeId,
    to: NodeId,
    name: &MessageName,
    cluster: &mut Cluster<N>,
    desk: &mut ScriptedTransport<N>,
) -> Result<(), String> {
    up(cluster, to)?;
    if desk.cuts.iter().any(|(cut, off)| cut.contains(&from) && off.contains(&to)) {
        return Err("the link is cut".to_owned());
    }
    let (number, message) = sent(desk, from, to, name)?;
    desk.traffic.delivered += 1;
    cluster.deliver(to, from, number, message, desk);
    Ok(())
}

fn up<N: Node<Family: FamilySpec>>(cluster: &Cluster<N>, node: NodeId) -> Result<(), String> {
    if cluster.is_up(node) { Ok(()) } else { Err(format!("{node} is down")) }
}

fn sent<N: Node<Family: FamilySpec>>(
    desk: &ScriptedTransport<N>,
    from: NodeId,
    to: NodeId,
    name: &MessageName,
) -> Result<(u64, N::Message), String> {
    match desk.in_flight.get(&(from, to, name.clone())) {
        Some(Some(sent)) => Ok(sent.clone()),
        Some(None) => Err("it was dropped".to_owned()),
        None => {
            let on_link = desk.kinds.iter().filter(|((f, t, _), _)| *f == from && *t == to);
            let so_far: Vec<String> = on_link.map(|((_, _, kind), count)| format!("{count} {kind}")).collect();
            let so_far = if so_far.is_empty() { "nothing".to_owned() } else { so_far.join(", ") };
            Err(format!("it was not sent; {from} has sent {to} so far: {so_far}"))
        }
    }
}
