//! Selects parts of a trace.

use crate::text::trace;
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_engine::observe::trace::{Line, Recording, TraceEvent};
use splitbrain_explain::happened_before::{causes, explanation};

/// A place in a run: a step or a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    /// The number of a step, from 1.
    Step(u64),
    /// A simulated time.
    Time(Nanos),
}

impl std::str::FromStr for Place {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        match text.parse() {
            Ok(step) => Ok(Place::Step(step)),
            // A trace shows times with decimal places.
            Err(_) => text.parse().ok().or_else(|| Nanos::of_decimal(text)).map(Place::Time).ok_or_else(|| {
                format!(
                    "`{text}` is neither a step nor a time: expected a number such as `120`, or a time such as `3.2s`"
                )
            }),
        }
    }
}

/// The lines of a trace to show. All conditions must be met. The default selects everything.
#[derive(Clone, Debug, Default)]
pub struct Selection {
    /// Only these nodes, and the messages that they exchange with others. Empty for all nodes.
    pub nodes: Vec<NodeId>,
    /// Names that a line must mention, such as `c2#17`, `k3` or `AppendEntries`.
    pub about: Vec<String>,
    /// The first step or time.
    pub from: Option<Place>,
    /// The last step or time.
    pub until: Option<Place>,
    /// Only the last steps.
    pub last: Option<u64>,
    /// Only facts.
    pub facts: bool,
    /// Only what could have caused the violation.
    pub causes: bool,
    /// Only the steps that explain the violation.
    pub why: bool,
}

impl Selection {
    /// Returns the selected lines, each with the line that begins its step.
    pub fn of<'r>(&self, recording: &'r Recording) -> Vec<&'r Line> {
        let all = match (self.why, self.causes) {
            (true, _) => explanation(recording),
            (false, true) => causes(recording),
            (false, false) => None,
        };
        self.among(recording, all.unwrap_or_else(|| recording.lines.iter().collect()))
    }

    /// Returns the selected ones of `lines`, which replace the lines of `why` and `causes`.
    pub fn among<'r>(&self, recording: &Recording, lines: Vec<&'r Line>) -> Vec<&'r Line> {
        let end = recording.lines.iter().map(|line| line.step).max().unwrap_or(0);
        let first = self.last.map_or(0, |last| (end + 1).saturating_sub(last));
        let (mut chosen, mut begin): (Vec<&Line>, Option<&Line>) = (Vec::new(), None);
        for line in lines {
            if trace::begins_step(&line.what) {
                begin = Some(line);
            }
            if line.step >= first && self.has(line) {
                chosen.extend(begin.take().filter(|begin| !std::ptr::eq(*begin, line)));
                chosen.push(line);
                begin = begin.filter(|begin| !std::ptr::eq(*begin, line));
            }
        }
        chosen
    }

    fn has(&self, line: &Line) -> bool {
        if matches!(line.what, TraceEvent::Violated { .. }) {
            return true;
        }
        let is_after = self.from.is_none_or(|from| match from {
            Place::Step(step) => line.step >= step,
            Place::Time(time) => line.time >= time,
        });
        let is_before = self.until.is_none_or(|until| match until {
            Place::Step(step) => line.step <= step,
            Place::Time(time) => line.time <= time,
        });
        let is_kind = !self.facts || matches!(line.what, TraceEvent::Fact { .. });
        is_after && is_before && is_kind && self.is_at_node(line) && self.is_about(line)
    }

    fn is_at_node(&self, line: &Line) -> bool {
        let other = match &line.what {
            TraceEvent::Delivered { from, .. } | TraceEvent::Undelivered { from, .. } => Some(*from),
            TraceEvent::Sent { to, .. } => Some(*to),
            _ => None,
        };
        self.nodes.is_empty() || line.node.into_iter().chain(other).any(|node| self.nodes.contains(&node))
    }

    fn is_about(&self, line: &Line) -> bool {
        if self.about.is_empty() {
            return true;
        }
        let text = trace::entry(line);
        // `k1` is not a part of `k12`, and `c1#2` belongs to `c1`.
        let words: Vec<&str> = text.split(|c: char| !c.is_alphanumeric() && !"#-_.".contains(c)).collect();
        self.about.iter().all(|name| words.iter().any(|word| word == name || word.split('#').next() == Some(name)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn recording() -> Recording {
        let mut recording = Recording::default();
        let mut add = |step, node, what| recording.add(Nanos(step * 10), step, NodeId::new(node), what);
        let fired = |timer: &str| TraceEvent::Fired { timer: timer.to_owned() };
        let fact = |fact: &str| TraceEvent::Fact { fact: fact.to_owned(), leads: None };
        add(1, 0, fired("Election"));
        add(1, 0, fact("Elected { term: t1 }"));
        add(1, 0, fact("Appended { entry: c1#2 put k12 5 }"));
        add(2, 1, fired("Heartbeat"));
        add(3, 1, fired("Election"));
        add(3, 1, fact("Elected { term: t2 }"));
        recording
    }

    fn lines(selection: &Selection) -> Vec<String> {
        selection.of(&recording()).into_iter().map(trace::entry).collect()
    }

    #[test]
    fn a_line_comes_with_the_beginning_of_its_step() {
        let about = |name: &str| Selection { about: vec![name.to_owned()], ..Selection::default() };
        assert_eq!(lines(&Selection::default()).len(), 6);
        assert_eq!(lines(&about("c1")), ["n1 election timer fires", "n1 fact Appended { entry: c1#2 put k12 5 }"]);
        assert!(lines(&about("k1")).is_empty(), "k12 is another key");
        assert_eq!(lines(&Selection { facts: true, ..about("Elected") }).len(), 4);
        assert_eq!(lines(&Selection { nodes: vec![NodeId::new(1)], ..Selection::default() }).len(), 3);
        assert_eq!(lines(&Selection { last: Some(2), ..Selection::default() }).len(), 3);
        let from = |from: &str| Selection { from: Some(from.parse().unwrap()), ..Selection::default() };
        assert_eq!((lines(&from("2")).len(), lines(&from("30ns")).len()), (3, 2));
        assert_eq!((lines(&from("0.00000003")).len(), lines(&from("0.03us")).len()), (2, 2));
        let until = Selection { until: Some(Place::Step(2)), ..Selection::default() };
        assert_eq!(lines(&until).len(), 4);
    }
}
