//! The attempts at an operation: timeouts, refusals, redirects and retries.

use crate::clients::operations::{OpId, ReplyId};
use crate::clients::workload::{ClientAction, Clients};
use crate::observe::trace::TraceEvent;
use splitbrain_core::node::{ClientId, Nanos, NodeId, Outcome, RequestId};
use splitbrain_core::spec::history::Stage;

impl Clients {
    /// Returns the client's open operation and the number of its latest attempt.
    pub fn attempt(&self, id: ClientId) -> Option<(RequestId, OpId, u32)> {
        self.clients[id.index()].open.as_ref().map(|open| (open.request, open.op, open.attempts))
    }

    /// Returns the node that has sent the client to the one that it asks now, and forgets it.
    pub fn take_redirect(&mut self, id: ClientId) -> Option<NodeId> {
        self.clients[id.index()].open.as_mut()?.redirected_by.take()
    }

    /// Returns the time at which an attempt that begins now expires.
    #[inline]
    pub fn expiry(&self, id: ClientId, now: Nanos) -> Nanos {
        self.in_time(id, now + self.config.timeout)
    }

    /// A request of the open load ends at its deadline. Other clients notice theirs only when an attempt is over.
    #[inline]
    fn in_time(&self, id: ClientId, time: Nanos) -> Nanos {
        match &self.clients[id.index()].open {
            Some(open) if self.is_connection(id) => time.min(open.deadline),
            Some(_) | None => time,
        }
    }

    /// Handles the timeout of an attempt by asking the next node.
    pub fn on_timed_out(&mut self, request: RequestId, attempt: u32, now: Nanos) -> ClientAction {
        let client = &self.clients[request.client.index()];
        let current = client.open.as_ref().is_some_and(|open| open.request == request && open.attempts == attempt);
        if !current {
            return ClientAction::Rest;
        }
        if self.is_connection(request.client) {
            return self.on_connection_timed_out(request.client, now);
        }

        // A client that pauses after an answer has chosen its next node already.
        if !client.open.as_ref().is_some_and(|open| open.is_pausing) {
            self.clients[request.client.index()].take_turn(&self.rotation);
        }
        self.ask_again(request.client, now, self.retries)
    }

    /// Retries an operation after a pause.
    pub fn on_woken(&mut self, request: RequestId, attempt: u32, now: Nanos) -> ClientAction {
        let client = &self.clients[request.client.index()];
        match &client.open {
            Some(open) if open.request == request && open.attempts == attempt => {
                // A refusal by one node says nothing about the others, and nothing can take effect twice after it.
                let is_harmless = self.is_connection(request.client) && open.refused == attempt && !self.has_copies;
                self.ask_again(request.client, now, self.retries || is_harmless)
            }
            Some(_) | None => ClientAction::Rest,
        }
    }

    /// Makes another attempt, or ends the operation if that is too late or not allowed.
    pub(super) fn ask_again(&mut self, id: ClientId, now: Nanos, is_allowed: bool) -> ClientAction {
        let client = &mut self.clients[id.index()];
        let Some(open) = &mut client.open else { return ClientAction::Rest };
        // In the end, every client begins something new, so nobody may come to do what this operation waits for.
        let in_vain = self.settled_from.is_some() && self.operations.depends_on_others(open.op);
        if now >= open.deadline || in_vain || !is_allowed {
            let refused = open.refused == open.attempts && !self.has_copies;
            let (request, process) = (open.request, client.process + self.config.clients);
            if let Some(log) = &mut self.log {
                log.push(if refused {
                    TraceEvent::Refused { request }
                } else {
                    TraceEvent::GaveUp { request, process }
                });
            }
            return self.end(id, if refused { Stage::Fail } else { Stage::Info }, now);
        }
        open.attempts += 1;
        open.asked_at = now;
        (open.redirected, open.is_pausing) = (false, false);
        self.count.retries += 1;
        ClientAction::Ask(client.asks)
    }

    /// Handles a reply that comes from the node `from`. The node `author` has made it, and `number` is its position
    /// among all replies of that node to this client.
    pub fn on_answered(
        &mut self,
        request: RequestId,
        from: NodeId,
        author: NodeId,
        number: u64,
        outcome: Outcome<ReplyId>,
        now: Nanos,
    ) -> ClientAction {
        if matches!(outcome, Outcome::Done(_)) {
            self.prefer(request, from, now);
            if let (Some(tour), Some(_)) = (&mut self.tour, self.settled_from) {
                tour.served_late(request);
            }
        }

        let nodes = &self.rotation;
        let client = &mut self.clients[request.client.index()];
        let Some(open) = client.open.as_mut().filter(|open| open.request == request) else { return ClientAction::Rest };
        match outcome {
            Outcome::Done(reply) => {
                if let Some(log) = &mut self.log {
                    let reply = self.operations.reply_text(reply);
                    log.push(TraceEvent::Answered { request, from: author, number, reply });
                }
                self.end(request.client, Stage::Ok(reply), now)
            }
            Outcome::Redirect(leader) => {
                open.refused = (open.refused + 1).min(open.attempts);
                self.count.redirects += 1;
                // Follow a redirect only if the client is still asking this node. Ignore late redirects.
                if from != client.asks {
                    return ClientAction::Rest;
                }
                if !client.bound {
                    (client.asks, open.redirected_by) = (leader, Some(from));
                }
                // Follow the first redirect immediately and pause before the next one. Otherwise two nodes that
                // redirect to each other would keep the client busy without time passing.
                if open.redirected || leader == from || client.bound {
                    return self.back_off(request.client, now);
                }
                let action = self.ask_again(request.client, now, true);
                if let Some(open) = &mut self.clients[request.client.index()].open {
                    open.redirected = true;
                }
                action
            }
            Outcome::Refused(_) | Outcome::Unknown => {
                let refusal = u32::from(matches!(outcome, Outcome::Refused(_)));
                open.refused = (open.refused + refusal).min(open.attempts);
                open.errors += 1;
                if from != client.asks {
                    return ClientAction::Rest;
                }
                client.take_turn(nodes);
                self.back_off(request.client, now)
            }
        }
    }

    /// Pauses before the next attempt.
    fn back_off(&mut self, id: ClientId, now: Nanos) -> ClientAction {
        let client = &mut self.clients[id.index()];
        let open = client.open.as_mut().expect("only an open operation has attempts");
        open.is_pausing = true;
        let attempts = open.attempts;
        let pause = client.wait(id, attempts, self.config.backoff, now, &mut self.draws);
        ClientAction::AskAt(self.in_time(id, now + pause))
    }
}
