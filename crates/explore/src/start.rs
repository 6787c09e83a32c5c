//! Plays the schedule from whose end a search begins. Features lie deeper than a search gets from the first start.

use crate::intern::AnyValue;
use crate::learner::{Learner, Stop};
use crate::model::Event;
use crate::path::{Written, arrival};
use crate::plan::Messages;
use crate::states::{JUDGEMENT, LOCALS};
use splitbrain_core::node::{Choices, NodeId};
use splitbrain_engine::cluster::panics::catch_panic;
use splitbrain_engine::observe::trace::MessageName;
use splitbrain_engine::run::schedule::{ScheduleStep, timer_name};

const PLAYED: &str = "`explore` cannot begin after such a line: expected `fire`, `deliver`, `drop`, `request`, \
    `choose`, `restart`, or `crash` between two steps";

/// Returns the state after a schedule, given the one in which all nodes are down. `written` gets the lines that count.
pub(super) fn play(
    learner: &mut Learner,
    mut words: Vec<u32>,
    lines: &[ScheduleStep<usize>],
    written: &mut Written,
) -> Result<Vec<u32>, Stop> {
    let search = learner.search;
    let node = |id| Node { local: search.model.unstarted(id), within: true, choices: Choices::scripted([]) };
    let (nodes, judgement) = (NodeId::all(search.nodes).map(node).collect(), words[JUDGEMENT]);
    let mut player = Player { learner, nodes, judgement, written, line: 0, dropped: Vec::new() };

    // The first choices belong to the start of the nodes.
    let ahead =
        lines.iter().take_while(|line| matches!(line, ScheduleStep::Choose(..) | ScheduleStep::Salt(_))).count();
    lines[..ahead].iter().try_for_each(|line| player.play(line))?;
    NodeId::all(search.nodes).try_for_each(|id| player.step(id, Event::Boot))?;
    lines[ahead..].iter().try_for_each(|line| player.play(line))?;

    words[JUDGEMENT] = player.judgement;
    for (word, Node { local, within, choices }) in words[LOCALS..].iter_mut().zip(player.nodes) {
        if matches!(choices, Choices::Scripted { script, .. } if !script.is_empty()) {
            return Err(Stop::Unplayable(lines.len() - 1, "the schedule ends with a choice left over".to_owned()));
        }
        *word = player.learner.memory.local(local, within);
    }
    words.extend(player.written.sent.in_flight(search.messages));
    words[LOCALS + search.nodes as usize..].sort_unstable();
    Ok(words)
}

struct Node {
    local: AnyValue,
    within: bool,
    choices: Choices,
}

struct Player<'p, 'a> {
    learner: &'p mut Learner<'a>,
    nodes: Vec<Node>,
    judgement: u32,
    written: &'p mut Written,
    /// The index of the current line.
    line: usize,
    dropped: Vec<(u32, MessageName)>,
}

impl Player<'_, '_> {
    fn play(&mut self, line: &ScheduleStep<usize>) -> Result<(), Stop> {
        if let Some((node, event)) = self.event_of(line).map_err(|why| Stop::Unplayable(self.line, why))? {
            self.step(node, event)?;
        }
        self.line += 1;
        Ok(())
    }

    /// Writes a line down, and returns the event that it causes.
    fn event_of(&mut self, line: &ScheduleStep<usize>) -> Result<Option<(NodeId, Event)>, String> {
        let (search, memory) = (self.learner.search, &mut self.learner.memory);
        let (what, event) = match *line {
            ScheduleStep::Fire(node, ref name) => {
                let timer = self.timer(node, name)?;
                (ScheduleStep::Fire(node, name.clone()), Some((node, Event::Fire { local: 0, timer })))
            }
            ScheduleStep::Deliver(from, to, ref name) => {
                let item = self.message(from, to, name)?;
                if search.messages == Messages::Bag {
                    self.written.sent.remove(item, name);
                }
                (ScheduleStep::Deliver(from, to, name.clone()), Some((to, Event::Receive(item))))
            }
            ScheduleStep::Drop(from, to, ref name) => {
                let item = self.message(from, to, name)?;
                self.written.sent.remove(item, name);
                self.dropped.push((item, name.clone()));
                (ScheduleStep::Drop(from, to, name.clone()), None)
            }
            ScheduleStep::Request(node, request, place) => {
                self.learner.judge.tally.requests.insert(request);
                let item = memory.item(search.model.request(search.requests + place));
                (arrival(item, memory, None), Some((node, Event::Receive(item))))
            }
            ScheduleStep::Crash(node, _) => (ScheduleStep::Crash(node, 0), Some((node, Event::Crash))),
            ScheduleStep::Restart(node) => (ScheduleStep::Restart(node), Some((node, Event::Restart))),
            ScheduleStep::Choose(node, answer) => {
                if let Choices::Scripted { script, .. } = &mut self.nodes[node.index()].choices {
                    script.push_back(answer);
                }
                (ScheduleStep::Choose(node, answer), None)
            }
            // In a search, disks are immediate, links are whole, and a client hears every reply at once.
            ScheduleStep::Sync(_, _, false)
            | ScheduleStep::Cut(..)
            | ScheduleStep::Heal(..)
            | ScheduleStep::Begin(..)
            | ScheduleStep::Answer(..)
            | ScheduleStep::Fail(_)
            | ScheduleStep::GiveUp(..)
            | ScheduleStep::ReadBack
            | ScheduleStep::Salt(0) => return Ok(None),
            _ => return Err(PLAYED.to_owned()),
        };

        if let Some((node, event)) = event {
            let is_up = search.model.status(&self.nodes[node.index()].local).is_up;
            if is_up == matches!(event, Event::Restart) {
                return Err(format!("{node} is {}", if is_up { "up" } else { "down" }));
            }
        }
        self.written.lines.push(what);
        Ok(event)
    }

    fn timer(&self, node: NodeId, name: &str) -> Result<u32, String> {
        let (model, local) = (self.learner.search.model, &self.nodes[node.index()].local);
        let has_name = |timer: &u32| timer_name(&format!("{:?}", model.timer(local, *timer))) == name;
        (0..model.status(local).timers).find(has_name).ok_or_else(|| format!("{node} has not set this timer"))
    }

    fn message(&self, from: NodeId, to: NodeId, name: &MessageName) -> Result<u32, String> {
        let item = self.written.sent.item(from, to, name).ok_or("it was not sent")?;
        if self.dropped.contains(&(item, name.clone())) { Err("it was dropped".to_owned()) } else { Ok(item) }
    }

    fn step(&mut self, id: NodeId, event: Event) -> Result<(), Stop> {
        let Learner { search, memory, judge, .. } = self.learner;
        let Node { local, within, choices } = &mut self.nodes[id.index()];
        let stepped = catch_panic(|| search.model.step(&memory.items, local, event, None, choices))
            .unwrap_or_else(|panic| search.model.panicked(local, panic));
        if let Choices::Scripted { wrong: Some((answer, bound)), .. } = choices {
            return Err(Stop::Unplayable(
                self.line,
                format!("{id} cannot choose {answer}: expected 0 to {}", *bound - 1),
            ));
        }

        (*local, *within) = (stepped.local, stepped.within);
        for item in stepped.sent {
            let item = memory.item(item);
            self.written.sent.take(item, memory);
        }
        if let Some(observations) = stepped.observations {
            let number = memory.all_observations.number(observations);
            let judged = judge.judge(self.judgement, number, memory.all_observations.value(number));
            self.judgement = judged.map_err(Stop::ViolationInSchedule)?;
        }
        Ok(())
    }
}
