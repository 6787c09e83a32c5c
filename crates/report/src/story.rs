//! Lays out the steps of a failure as text, and folds those that are alike.

use crate::table::count;
use crate::told::{Teller, ToldStep, described, is_step, shortened};
use crate::trace;
use splitbrain_core::node::{Nanos, NodeId, PlantedBug};
use splitbrain_engine::observe::trace::{Line, TraceEvent};

/// The number of steps with a mistake that even the shortest story has.
const MISTAKES_KEPT: usize = 3;

/// The maximum number of characters about the changes of one step.
const CHANGES_MAX: usize = 300;

/// Steps in a row that differ at most in their node.
struct Fold<'r> {
    first: &'r Line,
    told: ToldStep,
    nodes: Vec<NodeId>,
    count: u64,
}

impl Fold<'_> {
    /// Adds a step, unless it says something new.
    fn takes(&mut self, line: &Line, told: &ToldStep, has_words: bool) -> bool {
        let is_plain = |step: &ToldStep| step.logs.is_empty() && step.mistakes.is_empty() && step.correction.is_none();
        let is_same = is_plain(told) && is_plain(&self.told) && told.event == self.told.event;
        let is_repeated = self.nodes == line.node.as_slice() && self.told.changes.is_empty();
        let is_of_other_node = has_words && self.count == self.nodes.len() as u64 && told.changes == self.told.changes;

        match line.node {
            _ if is_same && is_repeated => self.told.changes.clone_from(&told.changes),
            Some(node) if is_same && is_of_other_node && !self.nodes.contains(&node) => self.nodes.push(node),
            _ => return false,
        }
        self.count += 1;
        true
    }
}

/// Formats the steps among these lines of a trace. They have the same numbers as there. The first start of each node is
/// left out, unless something goes wrong in it. `bugs` describes the planted bugs. Beyond `lines_max` lines, earlier
/// steps are left out, except for the first mistakes.
pub fn text(teller: &Teller, lines: &[&Line], nodes: u32, bugs: &[PlantedBug], lines_max: usize) -> Vec<String> {
    let has_times = lines.iter().any(|line| line.time > Nanos::ZERO);
    let mut layout = Layout { has_times, has_words: teller.has_words(), bugs, explained: Vec::new() };
    let folds = folded(teller, lines, nodes);
    let texts: Vec<Vec<String>> = folds.iter().map(|fold| layout.lines(fold)).collect();

    // Each gap takes a line too.
    let is_wrong = |place: &usize| !folds[*place].told.mistakes.is_empty() || folds[*place].told.correction.is_some();
    let wrong: Vec<usize> = (0..folds.len()).filter(is_wrong).take(MISTAKES_KEPT).collect();
    let mut room = lines_max.saturating_sub(wrong.iter().map(|place| texts[*place].len() + 1).sum::<usize>() + 1);
    let mut fits = |place: &usize| {
        let rest = room.checked_sub(if wrong.contains(place) { 0 } else { texts[*place].len() });
        rest.inspect(|rest| room = *rest).is_some()
    };
    let first = (0..folds.len()).rev().take_while(&mut fits).last().unwrap_or(folds.len().saturating_sub(1));

    let (mut text, mut hidden) = (Vec::new(), 0);
    for (place, lines) in texts.into_iter().enumerate() {
        if place < first && !wrong.contains(&place) {
            hidden += folds[place].count;
            continue;
        }
        text.extend((hidden > 0).then(|| format!("      {} not shown", count(hidden, "step"))));
        text.extend(lines);
        hidden = 0;
    }
    text
}

fn folded<'r>(teller: &Teller, lines: &[&'r Line], nodes: u32) -> Vec<Fold<'r>> {
    let mut folds: Vec<Fold> = Vec::new();
    for line in lines.iter().filter(|line| trace::begins_step(&line.what)) {
        let told = teller.step(teller.recording().lines.element_offset(line).expect("a line of this run"));
        let is_first_start = line.what == TraceEvent::Started && line.step <= u64::from(nodes);
        if is_first_start && told.mistakes.is_empty() {
            continue;
        }
        if !folds.last_mut().is_some_and(|fold| fold.takes(line, &told, teller.has_words())) {
            folds.push(Fold { first: line, told, nodes: line.node.into_iter().collect(), count: 1 });
        }
    }
    folds
}

struct Layout<'b> {
    has_times: bool,
    has_words: bool,
    bugs: &'b [PlantedBug],
    /// The bugs that have been described.
    explained: Vec<String>,
}

impl Layout<'_> {
    fn lines(&mut self, Fold { first, told, nodes, count }: &Fold) -> Vec<String> {
        let number = if is_step(&first.what) { first.step.to_string() } else { String::new() };
        let time = if self.has_times { milliseconds(first.time) } else { String::new() };
        let names: String = nodes.iter().map(|node| format!("{node}, ")).collect();
        let names = names.strip_suffix(", ").map(|names| format!("{names} ")).unwrap_or_default();
        let times = if *count > nodes.len().max(1) as u64 { format!(" ({count} times)") } else { String::new() };
        let mut text = vec![format!("{number:>4}  {time}{names}{}{times}", told.event)];

        let indent = " ".repeat(if self.has_times { 20 } else { 10 });
        let subject = match (self.has_words, nodes.len()) {
            (false, _) => "",
            (true, 1) => &names,
            (true, _) => "each ",
        };
        let separator = if self.has_words { ", " } else { "; " };
        let changes = shortened(told.changes.join(separator), CHANGES_MAX);
        text.extend((!changes.is_empty()).then(|| format!("{indent}{subject}{changes}")));
        text.extend(told.logs.iter().map(|log| format!("{indent}{log}")));

        for bug in &told.mistakes {
            let known = if self.explained.contains(bug) { &[] } else { self.bugs };
            text.push(format!("{indent}MISTAKE {}", described(bug, known)));
            self.explained.push(bug.clone());
        }
        text.extend(told.correction.iter().map(|correction| format!("{indent}INSTEAD {correction}")));
        text
    }
}

/// Formats a time as a column, in seconds with three decimals.
fn milliseconds(time: Nanos) -> String {
    let milliseconds = time.0 / 1_000_000;
    format!("{:>3}.{:03}s  ", milliseconds / 1000, milliseconds % 1000)
}
