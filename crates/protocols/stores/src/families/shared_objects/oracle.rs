//! The oracle: it passes each event to the checks of the configured algorithm.

use super::checks::{ACKNOWLEDGED_IS_STORED, NOTHING_OVERDUE, READS_MATCH_STATE};
use super::copies::{Copies, Rule, Stored};
use super::duties::Duties;
use super::log::Log;
use super::memory::{self, Memory};
use super::quorums::Quorums;
use super::requests::{Answer, Requests};
use super::sessions::{self, Sessions};
use super::settings::{Design, Model, Settings};
use super::{ObjectFact, SharedObjects};
use splitbrain_core::node::{NodeId, Outcome, RequestId};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::oracle::{Backlog, CheckResults, Observed, Oracle};
use splitbrain_families::store::sessions::{Action, Op, Reply};
use splitbrain_families::store::{self, Element};
use splitbrain_families::version_vector::Dot;

/// The checks that depend on the algorithm.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Algorithm {
    /// The configuration names none.
    Unknown,
    /// Nodes merge whole objects.
    States,
    Sessions(Box<Sessions>),
    Quorums(Box<Quorums>),
    Log(Box<Log>),
    Memory(Box<Memory>),
}

impl Algorithm {
    fn of(design: &Design, nodes: u32) -> Self {
        match design.model {
            Model::Eventual => Algorithm::States,
            Model::Causal | Model::Pram | Model::Session | Model::None => {
                Algorithm::Sessions(Sessions::new(design).into())
            }
            Model::Linearizable => Algorithm::Quorums(Quorums::new(nodes).into()),
            Model::LinearizableLog | Model::Sequential => Algorithm::Log(Log::new(nodes, design).into()),
            Model::SharedMemory => Algorithm::Memory(Memory::new(None).into()),
            Model::StoreBuffers => {
                let stay = design.buffered.expect("the design `store-buffers` needs the key `buffered`");
                Algorithm::Memory(Memory::new(Some(stay)).into())
            }
        }
    }
}

/// The memory of the checks.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ObjectOracle {
    nodes: u32,
    design: Option<Design>,
    algorithm: Algorithm,
    requests: Requests,
    copies: Copies,
    duties: Duties,
    /// Whether a disk has lost records.
    is_damaged: bool,
    /// The number of acknowledged updates that no survivor has at the end of the run.
    lost: Option<u64>,
}

impl Oracle<SharedObjects> for ObjectOracle {
    fn new(nodes: u32) -> Self {
        ObjectOracle {
            nodes,
            design: None,
            algorithm: Algorithm::Unknown,
            requests: Requests::default(),
            copies: Copies::default(),
            duties: Duties::new(nodes),
            is_damaged: false,
            lost: None,
        }
    }

    fn configured(&mut self, config: &serde_json::Value) {
        self.design = Settings::of(Some(config)).design;
        if let Some(design) = &self.design {
            self.algorithm = Algorithm::of(design, self.nodes);
        }
    }

    fn observe(&mut self, seen: &Observed<SharedObjects>, results: &mut CheckResults) {
        if let Some(time) = results.time() {
            self.duties.now = time.now;
        }

        match *seen {
            Observed::Asked(request, op) => self.asked(request, op, results),
            Observed::Answered(node, request, Outcome::Done(reply)) => self.answered(node, request, reply, results),
            Observed::Answered(node, request, Outcome::Refused(_) | Outcome::Redirect(_)) => {
                self.duties.answered(node, request);
                self.requests.refused(request, results);
            }
            Observed::Answered(node, request, Outcome::Unknown) => self.duties.answered(node, request),
            Observed::Fact(node, fact) => self.fact(node, fact, results),
            Observed::Crashed(node) => self.crashed(node, results),
            Observed::Restarted(node) => self.duties.reset(node),
            Observed::Lost(node) => self.disk_lost(node, results),
            Observed::Holds(node, fact) => self.holds(node, fact, results),
        }
    }

    fn at_end(&mut self, survivors: &[bool], results: &mut CheckResults) {
        if matches!(self.algorithm, Algorithm::States | Algorithm::Sessions(_)) {
            self.lost = Some(self.copies.lost_updates(survivors));
        }

        for node in NodeId::all(self.nodes).filter(|node| self.duties.is_up_to_date(*node, survivors)) {
            self.check_waiting(node, results);
            self.check_timers(node, results);
        }
    }

    fn counted(&self) -> Vec<(&'static str, u64)> {
        let mut counted = Vec::new();
        if let Some(lost) = self.lost {
            counted.push(("acknowledged writes lost", lost));
            counted.push(("writes discarded for a concurrent write", self.copies.discarded));
        }
        if let Algorithm::Sessions(sessions) = &self.algorithm
            && sessions.ordered > 0
        {
            counted.push(("writes ordered by their session", sessions.ordered));
        }
        counted
    }

    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), Evidence> {
        match self.copies.lagging(survivors).next() {
            Some((node, key, _)) => Err(phrase!("{node} lacks updates of {key}")),
            None => Ok(()),
        }
    }

    fn begin_bound(&mut self) {
        self.duties.settling.get_or_insert(self.duties.now);
    }

    fn backlog(&self, survivors: &[bool]) -> Backlog {
        if let Algorithm::Log(log) = &self.algorithm {
            return log.oracle.backlog(survivors);
        }
        Backlog { missing: self.copies.lagging(survivors).map(|(.., missing)| missing).sum(), unseen: 0 }
    }
}

impl ObjectOracle {
    fn asked(&mut self, request: RequestId, op: &Op, results: &mut CheckResults) {
        self.requests.asked(request, op);
        match (&mut self.algorithm, op.action.key()) {
            (Algorithm::Quorums(quorums), Some(key)) => quorums.asked(request, key),
            (Algorithm::Log(log), _) => log.asked(request, op, results),
            (Algorithm::Memory(memory), _) => memory.asked(request, op.action, results),
            _ => {}
        }
    }

    fn answered(&mut self, node: NodeId, request: RequestId, reply: &Reply, results: &mut CheckResults) {
        self.duties.answered(node, request);
        self.requests.done(request, results);
        let Some(asked) = self.requests.get(request) else { return };
        let answer = Answer { node, request, asked, reply };

        // The value of a counter is a sum, which no client has written.
        if let Some(key) = answer.action().key().filter(|key| !self.copies.is_counter(*key)) {
            let found = |value| format!("{node} returned {value} for {request}");
            self.requests.check_written(key, reply.values(), found, results);
        }

        if self.design.is_some() {
            check_kind(&answer, results);
        }
        match &mut self.algorithm {
            Algorithm::Unknown => {}
            Algorithm::States => self.copies.answered(&answer, results),
            Algorithm::Sessions(sessions) => {
                self.copies.answered(&answer, results);
                sessions.answered(&answer, &self.copies, self.nodes, results);
                self.copies.ended(node, request);
            }
            Algorithm::Quorums(quorums) => quorums.answered(&answer, results),
            Algorithm::Log(log) => log.answered(&answer, results),
            Algorithm::Memory(memory) => memory.answered(&answer, results),
        }
    }

    fn fact(&mut self, node: NodeId, fact: &ObjectFact, results: &mut CheckResults) {
        match *fact {
            ObjectFact::Accepted { request, dot } => {
                if self.requests.executed(node, request, results).is_some() {
                    self.accepted(node, request, dot, results);
                }
            }
            ObjectFact::Stored { key, ref updates, ref value } => {
                self.stored(Stored { node, key, updates, value }, results);
            }
            ObjectFact::Behind { request } => self.behind(node, request, results),
            ObjectFact::Resumed { request } => self.resumed(node, request),
            ObjectFact::Forwarded { request } => self.requests.forwarded(request, results),
            ObjectFact::Polled { request } => self.duties.polled(node, request),
            ObjectFact::Gossiped { .. } => {
                self.duties.gossiped(node);
                // Gossip is a step of its own, so the step that brought the writes is over.
                self.check_waiting(node, results);
            }
            ObjectFact::Pushed { dot } => {
                if let Some(design) = &self.design {
                    self.duties.pushed(node, dot, design, results);
                }
            }
            ObjectFact::Supplied { peer, keys } if !self.is_damaged => self.copies.supplied(node, peer, keys, results),
            ObjectFact::Supplied { .. } => {}
            ObjectFact::Logged { .. }
            | ObjectFact::Executes { .. }
            | ObjectFact::Applied { .. }
            | ObjectFact::Tagged { .. }
            | ObjectFact::Buffered { .. }
            | ObjectFact::Flushed { .. } => self.fact_of_algorithm(node, fact, results),
        }
    }

    /// Handles a fact that only one algorithm has.
    fn fact_of_algorithm(&mut self, node: NodeId, fact: &ObjectFact, results: &mut CheckResults) {
        let requests = &mut self.requests;
        match (&mut self.algorithm, fact) {
            (Algorithm::Log(log), ObjectFact::Logged { fact }) => log.fact(node, fact, requests, results),
            (Algorithm::Sessions(sessions), &ObjectFact::Executes { request }) => sessions.executes(node, request),
            (Algorithm::Sessions(sessions), &ObjectFact::Applied { dot, key, value, time }) => {
                let write = sessions::Write { dot, key, value: Element(value), time };
                if let Some(request) = sessions.applied(node, write, requests, results) {
                    self.accepted(node, request, dot, results);
                }
            }
            (Algorithm::Quorums(quorums), &ObjectFact::Tagged { key, number, request, value }) => {
                quorums.tagged(node, key, ((number, request), Element(value)), requests, results);
            }
            (Algorithm::Memory(memory), &ObjectFact::Buffered { request, key, value }) => {
                memory.buffered(node, memory::Write { request, key, value: Element(value) }, requests, results);
            }
            (Algorithm::Memory(memory), &ObjectFact::Flushed { request, key, value }) => {
                memory.flushed(node, memory::Write { request, key, value: Element(value) }, requests, results);
            }
            // A protocol can host one of the stores without naming its design.
            (Algorithm::Unknown, _) => {}
            (_, other) => panic!("{other:?} does not belong to the design in the configuration"),
        }
    }

    fn accepted(&mut self, node: NodeId, request: RequestId, dot: Dot, results: &mut CheckResults) {
        let Some(asked) = self.requests.get(request) else { return };
        self.copies.accepted(node, request, dot, asked.op.action);
        if let Some(design) = &self.design {
            self.duties.accepted(node, dot, design, results);
        }
    }

    fn stored(&mut self, stored: Stored, results: &mut CheckResults) {
        if stored.updates.count() > 0 {
            let rule = match &self.algorithm {
                Algorithm::States if !self.is_damaged => Rule::Latest,
                Algorithm::Sessions(sessions) if !self.is_damaged => sessions.rule(stored.node),
                _ => Rule::Unknown,
            };
            self.copies.stored(stored, rule, results);
        } else if self.design.is_some() {
            let found = |value| format!("{} stored {value}", stored.node);
            self.requests.check_written(stored.key, stored.value, found, results);
        }
    }

    fn behind(&mut self, node: NodeId, request: RequestId, results: &mut CheckResults) {
        self.duties.behind(node, request);
        if let (Algorithm::Sessions(sessions), Some(asked)) = (&self.algorithm, self.requests.get(request)) {
            sessions.behind(node, request, &asked.op, results);
        }
    }

    fn resumed(&mut self, node: NodeId, request: RequestId) {
        self.duties.resumed(node, request);

        let read = self.requests.get(request).map(|asked| asked.op.action).filter(|action| action.reads_only());
        if let Some(key) = read.and_then(Action::key) {
            self.copies.resumed(node, request, key);
        }
    }

    fn crashed(&mut self, node: NodeId, results: &mut CheckResults) {
        self.duties.reset(node);
        self.copies.crashed(node);
        match &mut self.algorithm {
            Algorithm::Sessions(sessions) => sessions.crashed(node),
            Algorithm::Log(log) => log.crashed(node, results),
            Algorithm::Memory(memory) => memory.crashed(),
            Algorithm::Unknown | Algorithm::States | Algorithm::Quorums(_) => {}
        }
    }

    fn disk_lost(&mut self, node: NodeId, results: &mut CheckResults) {
        self.is_damaged = true;
        self.copies.lost(node);
        match &mut self.algorithm {
            Algorithm::Sessions(sessions) => sessions.lost(),
            Algorithm::Quorums(quorums) => quorums.lost(),
            Algorithm::Log(log) => log.oracle.observe(&Observed::Lost(node), results),
            Algorithm::Memory(memory) if node == memory::MACHINE => memory.lost(),
            Algorithm::Unknown | Algorithm::States | Algorithm::Memory(_) => {}
        }
    }

    fn holds(&mut self, node: NodeId, fact: &ObjectFact, results: &mut CheckResults) {
        match (&mut self.algorithm, fact) {
            (_, ObjectFact::Stored { key, updates, value }) => {
                self.copies.holds(Stored { node, key: *key, updates, value });
            }
            (Algorithm::Log(log), ObjectFact::Logged { fact }) => {
                log.oracle.observe(&Observed::Holds(node, fact), results);
            }
            (Algorithm::Memory(memory), &ObjectFact::Buffered { request, key, value }) => {
                memory.enqueue(memory::Write { request, key, value: Element(value) }, self.duties.now);
            }
            (Algorithm::Memory(memory), &ObjectFact::Flushed { request, key, value }) => {
                memory.store(memory::Write { request, key, value: Element(value) });
            }
            _ => {}
        }
    }

    /// Checks that a node makes no client wait for writes that it has.
    fn check_waiting(&self, node: NodeId, results: &mut CheckResults) {
        for request in self.duties.waiting(node) {
            let Some(asked) = self.requests.get(request) else { continue };
            let must_serve = match &self.algorithm {
                Algorithm::Sessions(sessions) => sessions.must_serve(node, &asked.op),
                Algorithm::Log(log) => log.must_serve(node, &asked.op),
                _ => continue,
            };
            results.require(NOTHING_OVERDUE, !must_serve, || {
                evidence!(
                    "needless-wait",
                    "{node} has the writes that {request} (`{}`) waits for, but has not answered",
                    asked.op
                )
            });
        }
    }

    fn check_timers(&self, node: NodeId, results: &mut CheckResults) {
        let (Some(design), Some(then)) = (&self.design, self.duties.settling) else { return };

        // A slow clock stretches the timers of its node.
        if !results.time().is_some_and(|time| time.clocks_are_true) {
            return;
        }

        self.duties.check_timers(node, then, design, results);
        if let Algorithm::Memory(memory) = &self.algorithm
            && node == memory::MACHINE
        {
            memory.check_flushed(then, results);
        }
    }
}

/// Checks that a reply is of the kind that its operation needs.
fn check_kind(answer: &Answer, results: &mut CheckResults) {
    let (check, fits) = match answer.action() {
        Action::FinalRead => (READS_MATCH_STATE, matches!(answer.reply, Reply::All(_))),
        Action::Store(store::Op::Get(_)) | Action::TestAndSet(..) => {
            (READS_MATCH_STATE, matches!(answer.reply, Reply::One(store::Reply::Value(_), _)))
        }
        Action::Store(_) | Action::Increment(..) | Action::Add(..) | Action::Remove(..) => {
            (ACKNOWLEDGED_IS_STORED, matches!(answer.reply, Reply::One(store::Reply::Written, _)))
        }
    };
    if !fits {
        results.check(
            check,
            Err(evidence!("other-kind", "{}, which is the result of another kind of operation", answer.describe())),
        );
    }
}
