//! The clients of a schedule: open operations, received replies, and the resulting history.
//!
//! An operation that starts with a `begin` line ends with an `answer`, `fail` or `give-up` line. Without these lines,
//! it starts with its first request and ends with the first successful reply. The history matches what the clients of a
//! timed run would record. A client that gives up continues as a new process, and a read without a reply is removed.

use crate::clients::operations::{NumberedEvent, OpId, Operations, ReplyId};
use crate::observe::summary::ClientCount;
use crate::observe::trace::TraceEvent;
use splitbrain_core::compact::{Lookup, LookupSet};
use splitbrain_core::node::{ClientId, Nanos, NodeId, Outcome, RequestId, SortedMap};
use splitbrain_core::spec::history::{Event, Stage};
use std::rc::Rc;

struct Asked {
    op: OpId,
    begun: Nanos,
    process: u32,
    /// Whether a `begin` line started the operation. If so, another line ends it.
    by_line: bool,
    ended: bool,
    /// The number of requests that reached a node. `refused` counts the refusals that nodes sent.
    arrived: u64,
    refused: u64,
    answers: Vec<Answer>,
}

/// A successful reply.
struct Answer {
    from: NodeId,
    /// Its number among all replies from this node to the client.
    number: u64,
    reply: ReplyId,
}

/// All clients of a schedule.
pub(crate) struct PlayedClients {
    /// The number of clients. A client that gives up continues under its process number plus this number.
    clients: u32,
    asked: Lookup<RequestId, Asked>,
    /// The processes that have ever begun an operation.
    used: LookupSet<u32>,
    /// The current process number of each client, and its open operation.
    processes: SortedMap<ClientId, (u32, Option<RequestId>)>,
    /// The number of replies from each node to each client.
    replies: Lookup<(NodeId, ClientId), u64>,
    pub operations: Rc<dyn Operations>,
    pub count: ClientCount,
    pub history: Vec<NumberedEvent>,
}

impl PlayedClients {
    /// Creates so many clients.
    pub fn new(operations: Rc<dyn Operations>, clients: u32) -> Self {
        PlayedClients {
            clients,
            asked: Lookup::new(),
            used: LookupSet::new(),
            processes: SortedMap::new(),
            replies: Lookup::new(),
            operations,
            count: ClientCount::default(),
            history: Vec::new(),
        }
    }

    /// Starts an operation. Returns an error if the schedule is invalid here.
    pub fn begin(&mut self, now: Nanos, request: RequestId, op: OpId) -> Result<(), String> {
        if self.asked.contains_key(&request) {
            return Err(format!("{request} has already begun"));
        }
        self.open(now, request, op, true)
    }

    /// Registers the arrival of a request at a node, either for the first time or as a retry.
    pub fn on_arrival(&mut self, now: Nanos, request: RequestId, op: OpId) -> Result<(), String> {
        if !self.asked.contains_key(&request) {
            self.open(now, request, op, false)?;
        }
        let asked = self.asked.get_mut(&request).expect("it is open now");
        if !self.operations.are_equal(asked.op, op) {
            let before = self.operations.op_text(asked.op);
            return Err(format!("{request} was `{before}` before: a retry must repeat the operation"));
        }
        self.count.retries += u64::from(asked.arrived > 0);
        asked.arrived += 1;
        Ok(())
    }

    fn open(&mut self, now: Nanos, request: RequestId, op: OpId, by_line: bool) -> Result<(), String> {
        let client = request.client;
        let (process, open) = *self.processes.entry(client).or_insert((client.index() as u32, None));
        let process = match open {
            None => process,
            Some(before) if by_line && self.asked[&before].by_line => {
                return Err(format!("{client} has {before} open: expected its `answer`, `fail` or `give-up` first"));
            }
            // The client has abandoned its previous operation. A reply to that one still belongs to the old process.
            Some(_) => self.next_process(process)?,
        };
        self.processes.insert(client, (process, Some(request)));
        let asked =
            Asked { op, begun: now, process, by_line, ended: false, arrived: 0, refused: 0, answers: Vec::new() };
        self.asked.insert(request, asked);
        self.used.insert(process);
        self.history.push(Event { time: now, process, request, op, stage: Stage::Invoke, rank: None });
        self.count.begun += 1;
        Ok(())
    }

    fn next_process(&self, process: u32) -> Result<u32, String> {
        process.checked_add(self.clients).ok_or_else(|| "there are too many processes to number".to_owned())
    }

    /// Returns whether a client has made this request.
    pub fn was_made(&self, request: RequestId) -> bool {
        self.asked.contains_key(&request)
    }

    /// Registers a reply that a node has sent.
    pub fn on_replied(&mut self, now: Nanos, node: NodeId, request: RequestId, outcome: Outcome<ReplyId>) {
        let number = self.replies.entry((node, request.client)).or_default();
        *number += 1;
        let Some(asked) = self.asked.get_mut(&request) else { return };
        match outcome {
            Outcome::Done(reply) if asked.by_line => asked.answers.push(Answer { from: node, number: *number, reply }),
            // Only a successful reply ends an operation. After a refusal, the client may retry.
            Outcome::Done(reply) if !asked.ended => self.end(now, request, Stage::Ok(reply)),
            Outcome::Done(_) | Outcome::Unknown => {}
            Outcome::Redirect(_) | Outcome::Refused(_) => asked.refused += 1,
        }
    }

    /// Delivers a reply to the client: reply `number` of this node to this request, counted from 1. Returns it with its
    /// number among all replies from this node to the client.
    pub fn answer(
        &mut self,
        now: Nanos,
        node: NodeId,
        request: RequestId,
        number: u64,
    ) -> Result<(u64, ReplyId), String> {
        let answers = self.open_by_line(request)?.answers.iter().filter(|answer| answer.from == node);
        let answer = usize::try_from(number - 1).ok().and_then(|place| answers.clone().nth(place));
        let &Answer { number, reply, .. } = answer
            .ok_or_else(|| format!("{node} has not sent it; answers it has sent to {request}: {}", answers.count()))?;
        self.end(now, request, Stage::Ok(reply));
        Ok((number, reply))
    }

    /// Ends an operation as failed. This requires that every attempt was refused.
    pub fn fail(&mut self, now: Nanos, request: RequestId) -> Result<TraceEvent, String> {
        let asked = self.open_by_line(request)?;
        if asked.refused < asked.arrived {
            let (arrived, refused) = (asked.arrived, asked.refused);
            return Err(format!(
                "{arrived} requests have arrived and {refused} were refused, so it may have happened: \
                 expected `give-up {request}`"
            ));
        }
        self.end(now, request, Stage::Fail);
        Ok(TraceEvent::Refused { request })
    }

    /// Gives up on an operation. The client continues as `process`, or under the next free number of its own.
    pub fn give_up(&mut self, now: Nanos, request: RequestId, process: Option<u32>) -> Result<TraceEvent, String> {
        let before = self.open_by_line(request)?.process;
        let process = process.map_or_else(|| self.next_process(before), Ok)?;
        if self.used.contains(&process) && self.history.iter().any(|event| event.process == process) {
            return Err(format!("process {process} has already begun an operation: expected a new number"));
        }
        self.end(now, request, Stage::Info);
        self.processes.insert(request.client, (process, None));
        Ok(TraceEvent::GaveUp { request, process })
    }

    fn open_by_line(&self, request: RequestId) -> Result<&Asked, String> {
        match self.asked.get(&request) {
            None => Err(format!("{request} has not begun")),
            Some(asked) if !asked.by_line => {
                Err(format!("{request} has no `begin` line: it ends with the first answer that a node gives"))
            }
            Some(asked) if asked.ended => Err(format!("{request} has already ended")),
            Some(asked) => Ok(asked),
        }
    }

    fn end(&mut self, now: Nanos, request: RequestId, stage: Stage<ReplyId>) {
        let asked = self.asked.get_mut(&request).expect("only what was asked for ends");
        asked.ended = true;
        let (process, op) = (asked.process, asked.op);
        if let Some((_, open)) = self.processes.get_mut(&request.client)
            && *open == Some(request)
        {
            *open = None;
        }
        match &stage {
            Stage::Ok(_) => {
                self.count.done += 1;
                self.count.latencies.push(now.saturating_sub(asked.begun));
            }
            Stage::Fail => self.count.refused += 1,
            Stage::Info | Stage::Invoke => {}
        }
        // A read with an unknown outcome proves nothing, so it is removed from the history, as in a timed run.
        if stage == Stage::Info && self.operations.reads_only(op) {
            let invoked = self.history.iter().rposition(|event| event.request == request);
            self.history.remove(invoked.expect("the read has begun"));
            self.count.unknown_reads.push(asked.begun);
        } else {
            self.history.push(Event { time: now, process, request, op, stage, rank: None });
        }
    }

    /// Returns the counters and the history at the end of the schedule.
    pub fn finish(self) -> (ClientCount, Vec<NumberedEvent>) {
        (self.count_so_far(), self.history)
    }

    /// Returns the counters. An operation that is still open has an unknown outcome.
    pub fn count_so_far(&self) -> ClientCount {
        let mut count = self.count.clone();
        count.latencies.sort_unstable();
        count.unknown = count.begun - count.done - count.refused;
        count
    }
}
