//! The checks after every step. Facts of a replicated log go to the oracle that checks our own Raft.

use super::{Body, Fact, Maelstrom, Request, schema, short};
use crate::config::{Config, Workload};
use splitbrain_core::node::{NodeId, Outcome, RequestId};
use splitbrain_core::spec::evidence::{evidence, phrase};
use splitbrain_core::spec::family::{FamilySpec, Invariant, invariant};
use splitbrain_core::spec::oracle::{CheckResults, Observed, Oracle, read_config};
use splitbrain_core::spec::sometimes::Sometimes;
use splitbrain_families::replicated_log::{Entry, Index, LogFact, LogOracle, ReplicatedLog, Term};
use std::collections::BTreeMap;

/// The checks of this file. With a log, they follow those of the log. Without one, the last is left out.
pub const INVARIANTS: &[Invariant] = &[
    invariant(
        "keeps-running",
        "a program never exits, traps, computes forever or floods its output; it may exit after an error of its disk",
        "Maelstrom, doc/protocol.md",
    ),
    invariant(
        "follows-protocol",
        "every line of standard output is a message to a known receiver, and every reply fits its request",
        "Maelstrom, doc/protocol.md and doc/workloads.md",
    ),
    invariant("assertions", "every `always` is true, and no `unreachable` is reached", "the SDKs of Antithesis"),
    invariant("vote-recovered", "a node still knows its vote after a restart", "Ongaro & Ousterhout 2014, figure 2"),
];
const KEEPS_RUNNING: usize = 0;
const FOLLOWS_PROTOCOL: usize = 1;
const ASSERTIONS: usize = 2;
const VOTE_RECOVERED: usize = 3;

#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Checks {
    /// The index of the first of [`INVARIANTS`] among those of the family.
    first: usize,
    /// The workload, if replies must be exactly as Maelstrom demands.
    strict: Option<Workload>,
    requests: BTreeMap<RequestId, Request>,
    sometimes: Sometimes,
    log: LogOracle,
    reported: Vec<Reported>,
}

/// What a program has reported as durable.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct Reported {
    term: Term,
    vote: Option<(Term, NodeId)>,
    entries: BTreeMap<Index, Entry>,
}

impl<const LOG: bool> Oracle<Maelstrom<LOG>> for Checks {
    fn new(nodes: u32) -> Self {
        Checks {
            first: if LOG { ReplicatedLog::INVARIANTS.len() } else { 0 },
            strict: None,
            requests: BTreeMap::new(),
            sometimes: Sometimes::default(),
            log: LogOracle::new(nodes),
            reported: vec![Reported::default(); nodes as usize],
        }
    }

    fn configured(&mut self, config: &serde_json::Value) {
        let config: Config = read_config(config);
        self.strict = config.as_maelstrom.then(|| config.workload());
    }

    fn observe(&mut self, seen: &Observed<Maelstrom<LOG>>, results: &mut CheckResults) {
        match *seen {
            Observed::Fact(node, fact) => self.fact(node, fact, results),
            Observed::Asked(id, request) => {
                if self.requests.insert(id, request.clone()).is_none() && self.strict.is_some() {
                    expect_success(&mut self.sometimes, request, None);
                }
            }
            Observed::Answered(node, id, Outcome::Done(reply)) => {
                let Some(request) = self.requests.get(&id) else { return };
                let wrong = |expected: String| {
                    evidence!("wrong-reply", "{node} sends a wrong reply: `{reply}` to `{request}` lacks {expected}")
                };
                let mut result = request.accepts(reply).map_err(wrong);
                if let (Some(workload), Ok(())) = (self.strict, &result) {
                    let wrong = |why: String| {
                        evidence!(
                            "wrong-reply",
                            "{node} sends a wrong reply: `{}` to `{request}` {why}",
                            short(&reply.to_string())
                        )
                    };
                    result = schema::check(workload, reply).map_err(wrong);
                    expect_success(&mut self.sometimes, request, Some(reply));
                }
                results.check(self.first + FOLLOWS_PROTOCOL, result);
                results.met(self.first + KEEPS_RUNNING, 1);
            }
            Observed::Crashed(node) => self.log.observe(&Observed::Crashed(node), results),
            Observed::Lost(node) => {
                let reported = &mut self.reported[node.index()];
                *reported = Reported { term: reported.term, ..Reported::default() };
                self.log.observe(&Observed::Lost(node), results);
            }
            Observed::Answered(..) | Observed::Restarted(_) | Observed::Holds(..) => {}
        }
    }

    fn sometimes(&self) -> Sometimes {
        self.sometimes.clone()
    }
}

/// Notes that some request of this kind must succeed, as in Maelstrom. A program that refuses all reads is never wrong.
fn expect_success(sometimes: &mut Sometimes, request: &Request, reply: Option<&Body>) {
    let kind = request.body.kind();
    sometimes.note(&format!("some {kind} succeeds"), reply.is_some());
    if kind == "poll" {
        let logs = reply.and_then(|reply| reply.0["msgs"].as_object());
        sometimes
            .note("some poll returns a record", logs.is_some_and(|logs| logs.values().any(|log| !log[0].is_null())));
    }
}

impl Checks {
    fn fact(&mut self, node: NodeId, fact: &Fact, results: &mut CheckResults) {
        match fact {
            Fact::Acknowledged { .. } | Fact::Printed(_) => {}
            Fact::Asserted { name, is_true, must_occur, details } => {
                if *must_occur {
                    self.sometimes.note(name, *is_true);
                }
                let wrong = details
                    .as_ref()
                    .map(|details| evidence!(name.clone(), "{node} fails the assertion \"{name}\"{details}"));
                results.check(self.first + ASSERTIONS, wrong.map_or(Ok(()), Err));
            }
            Fact::Ended { how, is_allowed } => {
                self.log.observe(&Observed::Crashed(node), results);
                results
                    .check(self.first + KEEPS_RUNNING, if *is_allowed { Ok(()) } else { Err(phrase!("{node} {how}")) });
            }
            Fact::Malformed { how } => results.check(self.first + FOLLOWS_PROTOCOL, Err(phrase!("{node} {how}"))),
            Fact::Unsupported { why } => results.give_up(format!("{node} {why}")),
            Fact::Recovered { term, vote, first, entries } => {
                self.recover_vote(node, *term, *vote, results);
                self.recover_log(node, *first, entries, results);
            }
            Fact::Log(fact) => self.log_fact(node, *fact, results),
        }
    }

    fn log_fact(&mut self, node: NodeId, fact: LogFact, results: &mut CheckResults) {
        let reported = &mut self.reported[node.index()];
        match fact {
            LogFact::TermAdopted { term } if term == reported.term => return,
            LogFact::TermAdopted { term } => reported.term = term,
            LogFact::Voted { term, candidate } => reported.vote = Some((term, candidate)),
            LogFact::Appended { index, entry } => _ = reported.entries.insert(index, entry),
            LogFact::Truncated { last } | LogFact::Installed { index: last, kept: false, .. } => {
                reported.entries.split_off(&last.next());
            }
            _ => {}
        }
        self.log.observe(&Observed::Fact(node, &fact), results);
    }

    fn recover_vote(&mut self, node: NodeId, term: Term, vote: Option<NodeId>, results: &mut CheckResults) {
        self.log_fact(node, LogFact::TermAdopted { term }, results);
        let lost = self.reported[node.index()].vote.filter(|(of, _)| *of >= term && vote.is_none());
        let lost = lost.map(|(term, candidate)| phrase!("{node} has forgotten its vote for {candidate} in {term}"));
        results.check(self.first + VOTE_RECOVERED, lost.map_or(Ok(()), Err));
        if let Some(candidate) = vote {
            self.log_fact(node, LogFact::Voted { term, candidate }, results);
        }
    }

    /// Derives the facts that the program could not report, because it crashed between a write and its report.
    fn recover_log(&mut self, node: NodeId, first: Index, entries: &[Entry], results: &mut CheckResults) {
        let known = &self.reported[node.index()].entries;
        let found = || (first.0..).map(Index).zip(entries.iter().copied());
        let same = found().take_while(|(index, entry)| known.get(index) == Some(entry)).count();
        let differs = Index(first.0 + same as u64);
        if known.contains_key(&differs) {
            self.log_fact(node, LogFact::Truncated { last: differs.previous() }, results);
        }
        found().skip(same).for_each(|(index, entry)| self.log_fact(node, LogFact::Appended { index, entry }, results));
    }
}
