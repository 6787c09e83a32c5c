//! The steps of a failure as numbered sentences. The terminal, the page and the site all show these.

mod numbers;
mod text;

pub use numbers::RowNumbers;

use crate::text::mistakes::correction;
use crate::text::told::{Event, Teller, ToldStep, in_a_row, is_loss, is_step, shortened};
use crate::text::trace;
use crate::text::vocabulary::{Vocabulary, listed};
use serde::Serialize;
use splitbrain_core::node::{Nanos, NodeId, RequestId, SortedSet};
use splitbrain_engine::observe::summary::Ending;
use splitbrain_engine::observe::trace::{Line, Recording, TraceEvent};
use splitbrain_explain::explanation::{Explanation, failed_check};
use splitbrain_explain::repeats::is_fault;
use splitbrain_scenario::{Finished, Prepared};
use std::collections::BTreeMap;

/// Each explained mistake costs a run.
const MISTAKES_EXPLAINED: usize = 3;
/// The number of steps with a lost message that even the shortest account has.
const LOSSES_KEPT: usize = 2;
/// The maximum number of characters about the changes of one step.
const CHANGES_MAX: usize = 300;

/// Steps in a row that differ at most in their node.
#[derive(Serialize)]
pub struct Row {
    /// The index of the first line of each step in the trace.
    pub lines: Vec<usize>,
    /// Its number among the rows, from 1, or that of its step in the trace.
    pub number: u64,
    #[serde(skip)]
    pub(crate) time: Nanos,
    /// What happens.
    pub event: String,
    /// What follows from that, in sentences.
    pub effects: Vec<String>,
    /// The planted bugs that take effect.
    pub bugs: Vec<String>,
    /// What they have changed in this run. Only a few rows have that.
    pub mistake: Vec<String>,
    /// What the run violates here.
    pub violation: Option<String>,
    /// Whether even the shortest account of the failure needs it.
    #[serde(skip)]
    pub(crate) is_key: bool,
}

/// The steps of a failure.
#[derive(Serialize)]
pub struct Steps {
    /// The rows, in their order.
    pub rows: Vec<Row>,
    /// The index of the row from which they repeat, and a sentence about that.
    pub cycle: Option<(usize, &'static str)>,
}

/// The steps of one row.
struct Fold {
    lines: Vec<usize>,
    nodes: Vec<NodeId>,
    told: ToldStep,
}

impl Steps {
    /// Tells the steps that begin with these lines, and then those of the cycle. The first start of each of the nodes
    /// is left out, unless something goes wrong in it.
    pub(crate) fn of(teller: &Teller, explanation: &Explanation, nodes: u32) -> Steps {
        let mut rows = rows_of(teller, &explanation.steps, nodes);
        let cycle = explanation.cycle.as_ref().map(|_| (rows.len(), about_cycle(explanation)));
        rows.extend(rows_of(teller, explanation.cycle.as_deref().unwrap_or_default(), nodes));
        rows.iter_mut().zip(1..).for_each(|(row, number)| row.number = number);
        Steps { rows, cycle }
    }

    /// Tells the failure of a recorded run from `seed`, and marks its mistakes and its last step.
    ///
    /// # Panics
    /// If the run was not recorded.
    pub fn of_failure(ready: &Prepared, seed: u64, finished: &Finished, explanation: &Explanation) -> Steps {
        let (recording, file) = (finished.recording.as_ref().expect("the run was recorded"), &ready.scenario().file);
        let vocabulary = Vocabulary::of(&ready.harness());
        let teller = Teller::of(recording, &vocabulary);
        let mut steps = Steps::of(&teller, explanation, file.nodes);

        let requests = match &finished.summary.ending {
            Ending::Violated(violation) => violation.evidence.requests(),
            _ => SortedSet::new(),
        };
        if let Some(check) = failed_check(&finished.summary, &file.expect) {
            steps.mark_violation(&teller, check, &requests);
        }
        if ready.kind().is_cheap_to_repeat {
            steps.explain_mistakes(&|line| correction(ready, seed, &teller, line));
        }
        steps.mark_keys(&teller, &requests);
        steps
    }

    /// Gives the rows the numbers of their steps in the trace.
    pub fn number_as_in(&mut self, recording: &Recording) {
        self.rows.iter_mut().for_each(|row| row.number = recording.lines[row.lines[0]].step);
    }

    /// Returns the number of the row of each step of the trace that has one.
    pub fn numbers(&self, recording: &Recording) -> RowNumbers {
        let of_row = |row: &Row| Vec::from_iter(row.lines.iter().map(|it| (recording.lines[*it].step, row.number)));
        // A step of the cycle can have two rows, and the first one counts.
        RowNumbers(BTreeMap::from_iter(self.rows.iter().rev().flat_map(of_row)))
    }

    /// Returns the row with which the run has failed.
    pub fn last_step(&self) -> Option<&Row> {
        self.rows.iter().find(|row| row.violation.is_some()).or(self.rows.last())
    }

    /// Returns the first mistake that says what has happened.
    pub fn first_mistake(&self) -> Option<&Row> {
        self.rows.iter().find(|row| !row.mistake.is_empty())
    }

    /// A check of the history has no step of its own, so it gets the one that has given the last answer in question.
    fn mark_violation(&mut self, teller: &Teller, check: &str, requests: &SortedSet<RequestId>) {
        let lines = &teller.recording.lines;
        let answers = |row: &Row| {
            let is_answer = |line: &Line| match &line.what {
                TraceEvent::Replied { request, done, .. } => *done && requests.contains(request),
                _ => false,
            };
            row.lines.iter().any(|line| lines[teller.effects(*line)].iter().any(is_answer))
        };
        let own = self.rows.iter().position(|row| row.violation.is_some());
        let last = own.or_else(|| self.rows.iter().rposition(answers)).or(self.rows.len().checked_sub(1));
        last.into_iter().for_each(|last| self.rows[last].violation = Some(check.to_owned()));
    }

    /// `correction` compares the step that begins with a line with that of a correct node.
    fn explain_mistakes(&mut self, correction: &dyn Fn(usize) -> Vec<String>) {
        let (mut said, marked) = (SortedSet::new(), self.marked());
        for row in marked.iter().copied() {
            let mistake = correction(self.rows[row].lines[0]);
            let is_new = mistake.first().is_none_or(|it| said.insert(it.replace(|it: char| it.is_ascii_digit(), "")));
            self.rows[row].mistake = if is_new { mistake } else { vec!["the same again".to_owned()] };
        }

        // The last mistakes can be harmless, because the first ones have done the harm.
        let first = self.rows.iter_mut().enumerate().filter(|(row, it)| !it.bugs.is_empty() && !marked.contains(row));
        for (_, row) in first.take(if said.is_empty() { MISTAKES_EXPLAINED } else { 0 }) {
            row.mistake = correction(row.lines[0]);
            if !row.mistake.is_empty() {
                break;
            }
        }
    }

    /// Returns the mistakes to explain. One that repeats in a stall has done no harm before it.
    fn marked(&self) -> Vec<usize> {
        let all = Vec::from_iter((0..self.rows.len()).filter(|row| !self.rows[*row].bugs.is_empty()));
        let first_of_cycle = self.cycle.map_or(self.rows.len(), |(first, _)| first);
        match all.split_at(all.partition_point(|row| *row < first_of_cycle)) {
            (earlier, []) => earlier[earlier.len().saturating_sub(MISTAKES_EXPLAINED)..].to_vec(),
            (_, repeated) => repeated.iter().copied().take(MISTAKES_EXPLAINED).collect(),
        }
    }

    /// Keeps the faults, the last losses, the leaders, the requests in question and the cycle, and the mistakes and the
    /// violation with the steps that have led to them.
    fn mark_keys(&mut self, teller: &Teller, requests: &SortedSet<RequestId>) {
        let lines = &teller.recording.lines;
        let is_notable = |line: &Line| match &line.what {
            TraceEvent::Requested { request, .. } | TraceEvent::Replied { request, .. } => requests.contains(request),
            TraceEvent::Fact { leads, .. } => leads.is_some(),
            what => is_fault(what),
        };
        let (marked, first_of_cycle) = (self.marked(), self.cycle.map_or(usize::MAX, |(first, _)| first));
        let loses = |row: &Row| {
            row.lines.iter().any(|line| lines[*line..teller.effects(*line).end].iter().any(|it| is_loss(&it.what)))
        };
        let losing = (0..self.rows.len().min(first_of_cycle)).rev().filter(|place| loses(&self.rows[*place]));
        let losing = Vec::from_iter(losing.take(LOSSES_KEPT));
        let is_central = |place: usize, row: &Row| marked.contains(&place) || row.violation.is_some();

        let central = self.rows.iter().enumerate().filter(|(place, row)| is_central(*place, row));
        let senders = SortedSet::from_iter(central.filter_map(|(_, row)| sender(teller.recording, row.lines[0])));
        for (place, row) in self.rows.iter_mut().enumerate() {
            let has_notable = |line: &usize| lines[*line..teller.effects(*line).end].iter().any(is_notable);
            row.is_key = is_central(place, row)
                || place >= first_of_cycle
                || losing.contains(&place)
                || row.lines.iter().any(|line| senders.contains(line) || has_notable(line));
        }
    }
}

/// Returns the sentence that introduces the cycle of an explanation.
pub fn about_cycle(explanation: &Explanation) -> &'static str {
    match explanation.cycle.as_deref() {
        Some([]) | None => "then no step repeats: everything waits",
        Some(_) => "then steps like these repeat without progress",
    }
}

/// Returns the first line of the step that has sent the message of this one.
fn sender(recording: &Recording, line: usize) -> Option<usize> {
    let Line { node, what: TraceEvent::Delivered { from, name, .. }, .. } = &recording.lines[line] else { return None };
    let sends = |it: &Line| {
        it.node == Some(*from)
            && matches!(&it.what, TraceEvent::Sent { to, name: own, .. } if Some(*to) == *node && own == name)
    };
    let sent = recording.lines[..line].iter().rposition(sends)?;
    recording.lines[..sent].iter().rposition(|line| trace::begins_step(&line.what))
}

fn rows_of(teller: &Teller, steps: &[usize], nodes: u32) -> Vec<Row> {
    let lines = &teller.recording.lines;
    let mut folds: Vec<Fold> = Vec::new();
    for line in steps.iter().copied().filter(|line| !matches!(lines[*line].what, TraceEvent::Violated { .. })) {
        let (first, told) = (&lines[line], teller.step(line));
        let is_first_start = first.what == TraceEvent::Started && first.step <= u64::from(nodes);
        if is_first_start && told.mistakes.is_empty() && violation_in(teller, line).is_none() {
            continue;
        }
        if !folds.last_mut().is_some_and(|fold| fold.takes(teller, line, &told)) {
            folds.push(Fold { lines: vec![line], nodes: first.node.into_iter().collect(), told });
        }
    }
    folds.into_iter().map(|fold| fold.row(teller)).collect()
}

/// Returns the check and the evidence, if the step that begins with this line violates one.
fn violation_in(teller: &Teller, line: usize) -> Option<String> {
    match &teller.recording.lines.get(teller.effects(line).end)?.what {
        TraceEvent::Violated { invariant, evidence } => Some(format!("{invariant}: {evidence}")),
        _ => None,
    }
}

impl Fold {
    /// Adds a step, unless it says something new.
    fn takes(&mut self, teller: &Teller, line: usize, told: &ToldStep) -> bool {
        let (own, next) = (&teller.recording.lines[self.lines[0]], &teller.recording.lines[line]);
        if let (TraceEvent::Links { healed, from, to }, [_]) = (&own.what, &self.lines[..])
            && next.what == (TraceEvent::Links { healed: *healed, from: to.clone(), to: from.clone() })
            && next.time == own.time
            && !teller.leaves_a_cut(self.lines[0])
            && !teller.leaves_a_cut(line)
        {
            let change = if *healed { "work again" } else { "are cut" };
            self.told.event =
                Event::Other(format!("the links from {} to {} and back {change}", listed(from), listed(to)));
            self.lines.push(line);
            return true;
        }

        let is_plain = |step: &ToldStep| step.logs.is_empty() && step.mistakes.is_empty();
        let is_same = is_plain(told)
            && is_plain(&self.told)
            && (&told.event, &told.losses) == (&self.told.event, &self.told.losses);
        let is_repeated = self.nodes == next.node.as_slice() && self.told.changes.is_empty();
        let is_of_other_node =
            teller.has_words && self.lines.len() == self.nodes.len() && told.changes == self.told.changes;
        match next.node {
            _ if !is_same || !is_step(&next.what) => return false,
            _ if is_repeated => self.told.changes.clone_from(&told.changes),
            Some(node) if is_of_other_node && !self.nodes.contains(&node) => self.nodes.push(node),
            _ => return false,
        }
        self.lines.push(line);
        true
    }

    fn row(self, teller: &Teller) -> Row {
        let Fold { lines, nodes, told: ToldStep { event, changes, losses, logs, mistakes } } = self;
        let is_repeated = !matches!(event, Event::Other(_)) && lines.len() > nodes.len();
        let times = if is_repeated { format!(" ({} times)", lines.len()) } else { String::new() };
        let changes = (!changes.is_empty()).then(|| match (teller.has_words, &nodes[..]) {
            (false, _) => changes.join("; "),
            (true, [node]) => format!("{node} {}", in_a_row(&changes)),
            (true, _) => format!("each {}", in_a_row(&changes)),
        });

        Row {
            number: 0,
            time: teller.recording.lines[lines[0]].time,
            event: event.sentence(&nodes) + &times,
            effects: changes.map(|text| shortened(&text, CHANGES_MAX)).into_iter().chain(losses).chain(logs).collect(),
            bugs: mistakes,
            mistake: Vec::new(),
            violation: lines.iter().find_map(|line| violation_in(teller, *line)),
            is_key: true,
            lines,
        }
    }
}
