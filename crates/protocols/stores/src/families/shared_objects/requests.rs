//! The requests of clients, and what has become of each attempt.

use super::checks::{EXECUTED_ONCE, TRUE_REFUSALS, VALIDITY};
use splitbrain_core::compact::{Lookup, LookupSet};
use splitbrain_core::node::{NodeId, RequestId};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::oracle::CheckResults;
use splitbrain_families::store::sessions::{Action, Op, Reply};
use splitbrain_families::store::{Element, Key};

/// A request with the counts of its attempts. Simulated clients make one attempt, but schedules can make several.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Request {
    pub op: Op,
    /// The attempts that have arrived at a node.
    pub arrivals: u32,
    /// The attempts that a node has passed on to another node.
    pub forwards: u32,
    refusals: u32,
    executions: u32,
    is_done: bool,
}

impl Request {
    /// Checks that no refused attempt is among those that have run, or may still run.
    fn check_refusals(&self, request: RequestId, results: &mut CheckResults) {
        let runs = self.executions.max(self.forwards).max(self.is_done.into());

        // A read that runs although it was refused changes nothing.
        if runs == 0 || self.op.action.reads_only() {
            return;
        }
        results.require(TRUE_REFUSALS, self.refusals == 0 || self.refusals + runs <= self.arrivals, || {
            let fate = if self.executions > 0 || self.is_done { "has run" } else { "was forwarded and can still run" };
            evidence!("wrong-refusal", "{request} (`{}`) was refused, but the same attempt {fate}", self.op.action)
        });
    }
}

/// All requests that have arrived.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Requests {
    all: Lookup<RequestId, Request>,
    /// The values and elements in these requests.
    written: LookupSet<(Key, Element)>,
}

impl Requests {
    pub fn get(&self, request: RequestId) -> Option<&Request> {
        self.all.get(&request)
    }

    pub fn asked(&mut self, request: RequestId, op: &Op) {
        let new = || Request { op: op.clone(), arrivals: 0, forwards: 0, refusals: 0, executions: 0, is_done: false };
        self.all.entry(request).or_insert_with(new).arrivals += 1;
        self.written.extend(op.action.key().zip(op.action.element()));
    }

    /// Checks that clients have written these values to the key. `found` says where a value has appeared.
    pub fn check_written(
        &self,
        key: Key,
        values: &[Element],
        found: impl Fn(Element) -> String,
        results: &mut CheckResults,
    ) {
        for value in values {
            results.require(VALIDITY, self.written.contains(&(key, *value)), || {
                evidence!("unwritten-value", "{}, but nobody wrote it to {key}", found(*value))
            });
        }
    }

    pub fn refused(&mut self, request: RequestId, results: &mut CheckResults) {
        self.count(request, |known| known.refusals += 1, results);
    }

    pub fn forwarded(&mut self, request: RequestId, results: &mut CheckResults) {
        self.count(request, |known| known.forwards += 1, results);
    }

    pub fn done(&mut self, request: RequestId, results: &mut CheckResults) {
        self.count(request, |known| known.is_done = true, results);
    }

    fn count(&mut self, request: RequestId, change: impl FnOnce(&mut Request), results: &mut CheckResults) {
        let Some(known) = self.all.get_mut(&request) else { return };
        change(known);
        known.check_refusals(request, results);
    }

    /// Checks an update that a node has made for a request. Returns the operation, unless no client has requested it.
    pub fn executed(&mut self, node: NodeId, request: RequestId, results: &mut CheckResults) -> Option<&Op> {
        let Some(known) = self.all.get_mut(&request).filter(|known| !known.op.action.reads_only()) else {
            results.check(
                EXECUTED_ONCE,
                Err(evidence!("unrequested-update", "{node} made an update for {request}, which asked for none")),
            );
            return None;
        };

        known.executions += 1;
        results.require(EXECUTED_ONCE, known.executions <= known.arrivals, || {
            evidence!("executed-twice", "{node} executed {request} (`{}`) again", known.op.action)
        });
        known.check_refusals(request, results);
        Some(&known.op)
    }

    /// Checks a write of a register that a node has made for a request. The disk shows its key and value.
    pub fn wrote(
        &mut self,
        node: NodeId,
        request: RequestId,
        key: Key,
        value: Element,
        results: &mut CheckResults,
    ) -> Option<&Op> {
        let op = self.executed(node, request, results)?;
        results.require(EXECUTED_ONCE, op.action.key() == Some(key) && op.action.element() == Some(value), || {
            evidence!("other-write", "{node} wrote {value} to {key} for {request}, which is `{}`", op.action)
        });
        Some(op)
    }

    /// Checks an entry of a log. It can be there several times, because the sessions of the log execute it once.
    pub fn logged(&mut self, node: NodeId, request: RequestId, action: Action, results: &mut CheckResults) {
        let is_requested = self.get(request).is_some_and(|known| known.op.action == action);
        results.require(EXECUTED_ONCE, is_requested, || {
            evidence!(
                "unrequested-entry",
                "the log of {node} has `{action}` for {request}, which no client has requested"
            )
        });
        self.count(request, |known| known.executions = 1, results);
    }
}

/// A result that a node sends to a client.
pub(super) struct Answer<'a> {
    pub node: NodeId,
    pub request: RequestId,
    pub asked: &'a Request,
    pub reply: &'a Reply,
}

impl Answer<'_> {
    pub fn action(&self) -> Action {
        self.asked.op.action
    }

    /// Returns the start of a sentence of evidence.
    pub fn describe(&self) -> Evidence {
        phrase!("{} answered {} (`{}`) with `{}`", self.node, self.request, self.asked.op, self.reply)
    }
}
