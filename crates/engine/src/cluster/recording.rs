//! Adds the steps of nodes and their effects to the trace.

use crate::cluster::nodes::{Envelope, Nodes, TimerId};
use crate::cluster::panics::Running;
use crate::cluster::state::Cluster;
use crate::cluster::transport::{Sending, Transport};
use crate::observe::trace::{FaultNote, Recording, TraceEvent};
use splitbrain_core::node::order::Order;
use splitbrain_core::node::{BugCount, NodeId, Outcome, RequestId, correction};
use splitbrain_core::programs::external::FileChange;
use splitbrain_core::programs::external::{LogKind, LogLine};
use splitbrain_core::spec::family::Leadership;
use std::fmt::{Debug, Display};

impl Cluster {
    #[inline]
    pub fn is_recording(&self) -> bool {
        self.recording.is_some()
    }

    #[inline]
    pub(super) fn record(&mut self, node: NodeId, what: impl FnOnce(&mut Recording) -> TraceEvent) {
        if let Some(recording) = &mut self.recording {
            // Formatting messages, records and facts runs code of the node and its family.
            let before = std::mem::replace(&mut self.running, Running::Node);
            let what = what(recording);
            self.running = before;
            recording.add(self.now, self.steps, node, what);
            correction::on_step(self.steps);
        }
    }

    #[cold]
    pub fn record_delivery(&mut self, &Envelope { from, to, number, .. }: &Envelope, message: &dyn Debug) {
        self.record(to, |recording| TraceEvent::Delivered {
            from,
            name: recording.named(from, to, number),
            text: recording.text_of(message),
        });
    }

    /// Describes the latest event in words, if the recording wants them.
    #[cold]
    pub fn record_words(&mut self, words: &dyn Fn() -> Option<String>) {
        let Some(recording) = self.recording.as_mut().filter(|recording| recording.wants_words) else { return };

        let before = std::mem::replace(&mut self.running, Running::Node);
        words().into_iter().for_each(|words| recording.add_words(words));
        self.running = before;
    }

    #[cold]
    pub fn record_timer(&mut self, id: NodeId, timer: &dyn Debug) {
        self.record(id, |recording| TraceEvent::Fired { timer: recording.text_of(timer) });
    }

    #[cold]
    pub fn record_request(&mut self, id: NodeId, request: RequestId, op: &dyn Display) {
        self.record(id, |_| TraceEvent::Requested { request, op: op.to_string() });
    }

    #[cold]
    pub fn record_write(&mut self, id: NodeId, record: &dyn Debug, changes: Vec<FileChange>, barrier: bool) {
        self.record(id, |recording| {
            if recording.is_whole() {
                let line = recording.lines.len();
                recording.file_changes.extend(changes.into_iter().map(|change| (line, change)));
            }
            TraceEvent::Wrote { record: recording.text_of(record), barrier }
        });
    }

    #[cold]
    pub fn record_fact(&mut self, id: NodeId, fact: &dyn Debug, leads: Option<Leadership>) {
        self.record(id, |recording| TraceEvent::Fact { fact: recording.text_of(fact), leads });
    }

    #[cold]
    pub fn record_remark(&mut self, id: NodeId, text: Box<str>) {
        self.record_log(id, LogLine { kind: LogKind::Remark, text: text.into() });
    }

    #[cold]
    pub fn record_log(&mut self, id: NodeId, line: LogLine) {
        self.record(id, |_| TraceEvent::Logged { line });
    }

    #[cold]
    pub fn record_order(&mut self, id: NodeId, order: Order) {
        self.record(id, |_| TraceEvent::Ordered { order });
    }

    #[cold]
    pub fn record_choice(&mut self, id: NodeId, number: u64, answer: u64) {
        self.record(id, |_| TraceEvent::Chose { number, answer });
    }

    #[cold]
    pub fn record_reply(&mut self, id: NodeId, request: RequestId, outcome: Outcome<&dyn Display>) {
        self.record(id, |_| TraceEvent::Replied {
            request,
            outcome: outcome_text(&outcome),
            done: matches!(outcome, Outcome::Done(_)),
        });
    }

    #[cold]
    pub fn record_send(&mut self, id: NodeId, to: NodeId, message: &dyn Debug, answer: Option<bool>, sending: Sending) {
        self.record(id, |recording| {
            let text = recording.text_of(message);
            TraceEvent::Sent { to, name: recording.name(id, to, sending.number, &text), text, fate: sending.fate }
        });

        if let (Some(recording), Some(is_yes)) = (&mut self.recording, answer) {
            let name = recording.named(id, to, sending.number);
            recording.picture_now().answer(id, to, name, is_yes);
        }
    }

    /// Adds a timer to the picture after it was set, moved or cancelled. Only one that was set has a name here.
    #[cold]
    pub fn draw_timer(&mut self, id: NodeId, timer: TimerId, name: Option<&dyn Debug>, transport: &dyn Transport) {
        let Some(recording) = &mut self.recording else { return };
        let due = transport.due(id, timer);

        // Formatting the name runs code of the node.
        let before = std::mem::replace(&mut self.running, Running::Node);
        let name = name.filter(|_| due.is_some()).map(|name| recording.text_of(name));
        self.running = before;
        if let Some(name) = name.as_ref().filter(|_| recording.wants_words) {
            recording.timers_set.push((recording.line_count(), name.clone()));
        }
        recording.picture_now().timer(id, timer.0, name, self.now, due);
    }

    /// Records the view of a node after its handler.
    #[cold]
    pub fn record_change(&mut self, id: NodeId, nodes: &dyn Nodes) {
        self.running = Running::Node;
        let after = nodes.headline(id);
        // Some values have no JSON, such as maps whose keys are structures.
        let view =
            nodes.view(id).map(|view| view.unwrap_or_else(|_| serde_json::json!({ "state": after }).to_string()));
        let (bugs, votes) = (nodes.bug_counts(), nodes.votes_so_far(id));
        self.running = Running::Engine;

        self.record_mistakes(id, bugs);
        if let (Some(recording), Some(view)) = (&mut self.recording, view) {
            recording.add_view(id, view);
        }
        if let Some(recording) = &mut self.recording
            && recording.votes.insert(id, votes).flatten() != votes
        {
            recording.picture_now().votes(id, votes);
        }
        if self.slots[id.index()].headline == after {
            return;
        }
        let before = std::mem::replace(&mut self.slots[id.index()].headline, after.clone());
        if !before.is_empty() {
            self.record(id, |_| TraceEvent::Changed { before, after });
        }
    }

    /// Adds a line for each planted bug whose count has grown in the latest handler.
    fn record_mistakes(&mut self, id: NodeId, bugs: Vec<BugCount>) {
        let Some(recording) = &mut self.recording else { return };
        let before = std::mem::replace(&mut recording.bug_counts, bugs.iter().map(|bug| bug.acted).collect());
        let total = recording.bug_counts.iter().sum();
        if total > before.iter().sum() {
            recording.bugs_acted.push((recording.line_count(), total));
        }

        for (index, BugCount { bug, acted }) in bugs.into_iter().enumerate() {
            if acted > before.get(index).copied().unwrap_or(0) {
                self.record_log(id, LogLine { kind: LogKind::Mistake, text: bug });
            }
        }
    }

    /// Adds the start or the end of a fault to the trace.
    pub fn note_period(&mut self, node: Option<NodeId>, begins: bool, fault: impl FnOnce() -> String) {
        if let Some(recording) = &mut self.recording {
            let note = if begins { FaultNote::Begins(fault()) } else { FaultNote::Ends(fault()) };
            recording.add(self.now, self.steps, node, TraceEvent::Fault { note });
        }
    }

    /// Adds a line about a fault to the trace. This is not a step, because the fault shows only in later steps.
    pub fn note_fault(&mut self, node: Option<NodeId>, text: impl FnOnce() -> String) {
        if let Some(recording) = &mut self.recording {
            recording.add(self.now, self.steps, node, TraceEvent::Fault { note: FaultNote::Remark(text()) });
        }
    }
}

/// Formats an outcome for the trace.
fn outcome_text(outcome: &Outcome<&dyn Display>) -> String {
    match outcome {
        Outcome::Done(reply) => format!("done: {reply}"),
        Outcome::Refused(why) => format!("refused: {why}"),
        Outcome::Unknown => "unknown".to_owned(),
        Outcome::Redirect(node) => format!("ask {node}"),
    }
}
