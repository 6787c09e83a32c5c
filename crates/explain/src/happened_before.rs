//! Selects the steps of a trace that could have caused a violation.
//!
//! A step can only be influenced by earlier steps of the same node and by the steps that sent it messages (Lamport
//! 1978, "happened before"). Everything else happened elsewhere at the same time. A step stays even if the trace shows
//! no effect of it: a candidate that counts one more vote looks the same as before.

use crate::lost_bytes::destructions;
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{ClientId, NodeId, RequestId, SortedMap, SortedSet};
use splitbrain_core::spec::evidence::{Evidence, names_in};
use splitbrain_engine::observe::trace::{Line, MessageName, Recording, TraceEvent};
use splitbrain_engine::transcript::words::{Words, begins_step};
use std::collections::BTreeSet;

/// The nodes, clients and messages whose earlier events matter.
#[derive(Default)]
struct Past {
    nodes: SortedSet<NodeId>,
    clients: SortedSet<ClientId>,
    messages: BTreeSet<(NodeId, NodeId, MessageName)>,
    /// The replies that clients received: the sender, the client and the number of the operation.
    replies: Vec<(NodeId, RequestId)>,
}

/// The maximum number of steps in a story that mention what the evidence names.
const TOLD_MAX: usize = 30;
/// The maximum number of steps in a story.
const STORY_MAX: usize = 50;
/// The maximum number of faults in a story that have struck within a step.
const STRIKES_MAX: usize = 3;
/// How many of the first and of the last steps stand for a name that appears almost everywhere.
const SAMPLES: (usize, usize) = (3, 7);

/// Returns the numbers of the lines that begin the steps which explain the violation, in order.
///
/// These are the steps that mention what the evidence names: a term, a request, a value. A name that appears almost
/// everywhere explains nothing, so the rarest names come first. Crashes, partitions and changes of roles between these
/// steps belong to the story too. Returns no lines if nothing is violated.
pub fn story(recording: &Recording) -> Vec<usize> {
    let lines = &recording.lines;
    let Some(end) = lines.iter().rposition(|line| matches!(line.what, TraceEvent::Violated { .. })) else {
        return Vec::new();
    };
    let TraceEvent::Violated { evidence, .. } = &lines[end].what else { return Vec::new() };
    story_until(recording, end, evidence)
}

/// Does the same for the lines before `end`. A check of the whole history has no line of its own.
pub(crate) fn story_until(recording: &Recording, end: usize, evidence: &Evidence) -> Vec<usize> {
    let lines = &recording.lines;
    let names = names_of_evidence(evidence);
    let mut steps: SortedMap<&str, Vec<usize>> = names.iter().map(|name| (name.as_str(), Vec::new())).collect();
    let (mut begin, mut turns) = (0, Vec::new());
    for (number, line) in lines[..end].iter().enumerate() {
        if begins_step(&line.what) {
            begin = number;
        }
        if matches!(
            line.what,
            TraceEvent::Crashed { .. }
                | TraceEvent::Links { .. }
                | TraceEvent::DiskEmptied
                | TraceEvent::Configured { .. }
        ) {
            turns.push(begin);
        }
        // Offsets and sizes are no values.
        if recording.file_changes.binary_search_by_key(&number, |(line, _)| *line).is_ok() {
            continue;
        }
        for name in names_in(&Words(&line.what).to_string()) {
            steps.get_mut(name).into_iter().for_each(|steps| steps.push(begin));
        }
    }
    turns.extend(changes_of_role(recording).into_iter().filter(|change| *change < end));
    turns.sort();
    let mut by_name: Vec<Vec<usize>> = steps.into_values().collect();
    by_name.iter_mut().for_each(Vec::dedup);
    by_name.sort_by_key(Vec::len);
    let mut told = BTreeSet::from([begin]);
    for steps in by_name {
        let more: BTreeSet<usize> = told.iter().copied().chain(steps).collect();
        if more.len() <= TOLD_MAX {
            told = more;
            continue;
        }
        if told.len() == 1 {
            told.extend(samples(lines, more.into_iter().collect(), evidence));
        }
        break;
    }
    told.extend(strikes(&lines[..end]).into_iter().rev().take(STRIKES_MAX).flatten());
    told.extend(destructions(recording, evidence).iter().filter_map(|it| it.step_in(lines)));
    let first = told.first().copied().unwrap_or(end);
    let room = STORY_MAX - told.len();
    told.extend(turns.into_iter().rev().take_while(|turn| *turn > first).take(room));
    told.into_iter().collect()
}

/// Returns the terms, requests and values that the violation mentions.
pub(crate) fn names_of_evidence(evidence: &Evidence) -> SortedSet<String> {
    let mut names = evidence.names();
    names.retain(|name| name.contains(|c: char| c.is_ascii_digit()) && name.parse::<NodeId>().is_err());
    names
}

/// Returns the lines that begin the steps in which a fault has struck their own node, each with the line of that fault.
fn strikes(lines: &[Line]) -> Vec<[usize; 2]> {
    let begins = Vec::from_iter((0..lines.len()).filter(|number| begins_step(&lines[*number].what)));
    let is_strike = |[step, fault]: &[usize; 2]| {
        let (step, fault) = (&lines[*step], &lines[*fault]);
        let is_at_once = (step.node, step.step, step.time) == (fault.node, fault.step, fault.time);
        matches!(fault.what, TraceEvent::Fault { .. }) && fault.node.is_some() && is_at_once
    };
    begins.windows(2).map(|pair| [pair[0], pair[1]]).filter(is_strike).collect()
}

/// Returns the first and the last of many steps, at the nodes that the evidence names if it names any of theirs.
fn samples(lines: &[Line], mut steps: Vec<usize>, evidence: &Evidence) -> Vec<usize> {
    let nodes = evidence.nodes();
    let is_named = |step: &usize| lines[*step].node.is_some_and(|node| nodes.contains(&node));
    if steps.iter().any(is_named) {
        steps.retain(is_named);
    }

    let (first, last) = SAMPLES;
    steps.iter().take(first).chain(steps.iter().rev().take(last)).copied().collect()
}

/// Returns all lines of the steps that explain the violation, in order. Returns `None` if nothing is violated.
pub fn explanation(recording: &Recording) -> Option<Vec<&Line>> {
    let begins = story(recording);
    let violation = recording.lines.iter().rfind(|line| matches!(line.what, TraceEvent::Violated { .. }))?;
    Some(lines_of(recording, &begins).into_iter().chain([violation]).collect())
}

/// Returns the numbers of the lines that begin steps after which a node has another role.
pub(crate) fn changes_of_role(recording: &Recording) -> Vec<usize> {
    let begins = |number: &usize| begins_step(&recording.lines[*number].what);
    let (mut roles, mut changes) = (Lookup::new(), Vec::new());
    for viewed in &recording.views {
        let role = viewed.role();
        if roles.insert(viewed.node, role.clone()).is_some_and(|before| before != role) {
            changes.extend((0..viewed.line).rev().find(begins));
        }
    }
    changes
}

/// Returns the lines of the trace that could have caused the violation, in order. Returns `None` if there is none.
pub fn causes(recording: &Recording) -> Option<Vec<&Line>> {
    let lines = &recording.lines;
    let place = lines.iter().rposition(|line| matches!(line.what, TraceEvent::Violated { .. }))?;
    let TraceEvent::Violated { evidence, .. } = &lines[place].what else { return None };
    let mut past = Past::default();
    // The evidence names all nodes that take part, such as two leaders of the same term.
    past.nodes.extend(evidence.nodes());
    past.nodes.extend(lines[..place].iter().rev().find_map(|line| line.node));
    let mut chosen = vec![&lines[place]];
    for line in lines[..place].iter().rev() {
        if past.has(line) {
            past.follow(line);
            chosen.push(line);
        }
    }
    chosen.reverse();
    Some(chosen)
}

impl Past {
    /// Returns whether a line belongs to the past. Sending a message that matters makes everything before it matter.
    fn has(&mut self, line: &Line) -> bool {
        match (&line.what, line.node) {
            // The node never learns of it.
            (TraceEvent::Undelivered { .. }, _) => false,
            (TraceEvent::Begun { request, .. }, _)
            | (TraceEvent::Refused { request } | TraceEvent::GaveUp { request, .. }, _)
            | (TraceEvent::Answered { request, .. }, _) => self.clients.contains(&request.client),
            (TraceEvent::Sent { to, name, .. }, Some(node)) => {
                if self.messages.remove(&(node, *to, name.clone())) {
                    self.nodes.insert(node);
                }
                self.nodes.contains(&node)
            }
            (TraceEvent::Replied { request, .. }, Some(node)) => {
                let before = self.replies.len();
                self.replies.retain(|reply| *reply != (node, *request));
                if self.replies.len() < before {
                    self.nodes.insert(node);
                }
                self.nodes.contains(&node)
            }
            (_, Some(node)) => self.nodes.contains(&node),
            // Faults of the network.
            (what, None) => matches!(what, TraceEvent::Fault { .. } | TraceEvent::Links { .. }),
        }
    }

    /// Adds what a line depends on.
    fn follow(&mut self, line: &Line) {
        match (&line.what, line.node) {
            (TraceEvent::Delivered { from, name, .. }, Some(node)) => {
                self.messages.insert((*from, node, name.clone()));
            }
            (TraceEvent::Requested { request, .. }, _) => {
                self.clients.insert(request.client);
            }
            (TraceEvent::Answered { request, from, .. }, _) => self.replies.push((*from, *request)),
            _ => {}
        }
    }
}

/// Returns all lines of the steps that begin at these lines.
pub fn lines_of<'r>(recording: &'r Recording, steps: &[usize]) -> Vec<&'r Line> {
    let mut lines = Vec::new();
    for begin in steps {
        lines.push(&recording.lines[*begin]);
        lines.extend(recording.lines[begin + 1..].iter().take_while(|line| !begins_step(&line.what)));
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::node::Nanos;

    #[test]
    fn only_what_could_have_caused_the_violation_remains() {
        let mut recording = Recording::default();
        let name = |number| MessageName { kind: "Vote".to_owned(), number };
        let mut add = |step, node, what| recording.add(Nanos(step), step, NodeId::new(node), what);
        let fired = |timer: &str| TraceEvent::Fired { timer: timer.to_owned() };
        let sent = |to, number| TraceEvent::Sent {
            to: NodeId::new(to),
            name: name(number),
            text: "Vote".to_owned(),
            fate: splitbrain_engine::observe::trace::Sent::OnItsWay,
        };
        let delivered =
            |from, number| TraceEvent::Delivered { from: NodeId::new(from), name: name(number), text: "Vote".into() };
        add(1, 0, fired("Early"));
        add(1, 0, sent(1, 1));
        add(1, 0, sent(2, 1));
        add(2, 2, delivered(0, 1));
        add(2, 2, TraceEvent::Fact { fact: "Elsewhere".to_owned(), leads: None });
        add(3, 0, fired("Late"));
        add(3, 0, sent(2, 2));
        add(4, 1, fired("Idle"));
        add(5, 1, delivered(0, 1));
        add(5, 1, TraceEvent::Fact { fact: "Wrong".to_owned(), leads: None });
        add(5, 1, TraceEvent::Violated { invariant: "x", evidence: "n2 is wrong".into() });
        let entry = |line: &Line| format!("{} {}", line.node.unwrap(), Words(&line.what).to_string().trim_start());
        let found: Vec<String> = causes(&recording).unwrap().into_iter().map(entry).collect();
        let expected = [
            "n1 early timer fires",
            "n1 -> n2  Vote#1",
            "n2 idle timer fires",
            "n2 <- n1  Vote#1",
            "n2 fact Wrong",
            "n2 VIOLATED x: n2 is wrong",
        ];
        assert_eq!(found, expected);
        recording.lines.pop();
        assert_eq!(causes(&recording), None);
    }

    /// A name that is everywhere explains nothing. A crash between two steps of the story belongs to it.
    #[test]
    fn the_story_mentions_rare_names_and_crashes() {
        let mut recording = Recording::default();
        let fact = |text: &str| TraceEvent::Fact { fact: text.to_owned(), leads: None };
        let mut add = |step, text: &str| {
            recording.add(Nanos(step), step, NodeId::new(0), TraceEvent::Fired { timer: "Tick".to_owned() });
            recording.add(Nanos(step), step, NodeId::new(0), fact(text));
        };
        (1..=50).for_each(|step| add(step, "Applied { term: t1 }"));
        add(51, "Voted { term: t1, entry: i70 }");
        add(52, "Idle");
        let loss = splitbrain_engine::cluster::disk::Loss::default();
        recording.add(Nanos(53), 53, NodeId::new(0), TraceEvent::Crashed { loss, kept: 0, inside_step: false });
        recording.add(Nanos(54), 54, NodeId::new(0), TraceEvent::Started);
        recording.add(Nanos(54), 54, NodeId::new(0), fact("Voted { term: t1, entry: i7 }"));
        recording.add(Nanos(55), 55, NodeId::new(0), TraceEvent::Fired { timer: "Tick".to_owned() });
        let evidence = "n1 voted twice in t1 for i70".into();
        recording.add(Nanos(55), 55, NodeId::new(0), TraceEvent::Violated { invariant: "x", evidence });
        let steps: Vec<u64> = story(&recording).into_iter().map(|line| recording.lines[line].step).collect();
        assert_eq!(steps, [51, 53, 55]);
        recording.lines.pop();
        assert!(story(&recording).is_empty());
    }
}
