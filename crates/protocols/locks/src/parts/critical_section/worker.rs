//! The clients on a node: each request is executed in a critical section.

use crate::families::mutual_exclusion::{Lock, LockFact, Owner};
use crate::parts::critical_section::locking::{Cx, Event, Locking};
use crate::parts::critical_section::{LockUser, Message, ResourceMessage, Section, Stage, Timer};
use splitbrain_core::node::{Outcome, RequestId};

impl<L: Locking> LockUser<L> {
    /// Executes a request, unless a client on this node is already working on it.
    pub(super) fn on_client_request(&mut self, request: RequestId, lock: Lock, cx: Cx<'_, '_, L>) {
        // A client makes one request at a time. With a later one, it has given up the earlier one.
        let of_client = |section: &&Section| section.request.client == request.client;
        match self.sections.values().find(of_client).map(|section| (section.request, section.owner.number)) {
            Some((current, _)) if current.sequence >= request.sequence => return,
            Some((_, number)) => self.leave(number, false, cx),
            None => {}
        }
        self.begin(request, lock, cx);
    }

    /// Starts an attempt under a new name.
    fn begin(&mut self, request: RequestId, lock: Lock, cx: Cx<'_, '_, L>) {
        self.attempts += 1;
        let owner = Owner { node: cx.id(), life: cx.stable().life, number: self.attempts };
        self.sections.insert(owner.number, Section { request, lock, owner, stage: Stage::Acquiring });
        cx.fact(LockFact::Began { lock, owner });
        self.locking.acquire(owner, lock, cx);
    }

    /// Handles what the lock protocol says about an attempt.
    pub(super) fn on_event(&mut self, event: Event, cx: Cx<'_, '_, L>) {
        match event {
            Event::Acquired(owner, fence) => {
                let Some(section) = self.section(owner) else { return };
                section.stage = Stage::Entering { fence };
                let lock = section.lock;
                cx.fact(LockFact::Acquired { lock, owner, fence });
                self.access(owner.number, cx);
            }
            Event::Lost(owner) => self.start_again(owner, cx),
        }
    }

    /// Ends an attempt and starts the next one for the same request.
    fn start_again(&mut self, owner: Owner, cx: Cx<'_, '_, L>) {
        let Some(Section { request, lock, .. }) = self.section(owner).cloned() else { return };
        self.leave(owner.number, false, cx);
        self.begin(request, lock, cx);
    }

    /// Ends an attempt. `is_answered` says whether the resource has answered its last message.
    fn leave(&mut self, number: u32, is_answered: bool, cx: Cx<'_, '_, L>) {
        let Some(Section { lock, owner, stage, .. }) = self.sections.remove(&number) else { return };
        cx.cancel_timer(Timer::Work(number));
        cx.cancel_timer(Timer::Answer(number));

        // A rejected attempt has already given its lock back.
        if stage == Stage::Rejected {
            return;
        }
        if stage != Stage::Acquiring {
            cx.fact(LockFact::Left { lock, owner });
        }

        // A message that is still on its way must not arrive under the lock of the next owner.
        if matches!(stage, Stage::Entering { .. } | Stage::Writing { .. }) && !is_answered {
            self.locking.abandon(owner, cx);
        } else {
            self.locking.release(owner, lock, cx);
        }
    }

    /// Sends the next message to the resource, and again if there is no answer. If the client does not know whether it
    /// still has the lock, it waits.
    fn access(&mut self, number: u32, cx: Cx<'_, '_, L>) {
        let Some(Section { request, lock, owner, stage }) = self.sections.get(&number).cloned() else { return };
        let message = match stage {
            Stage::Entering { fence } => ResourceMessage::Enter { lock, owner, fence, request },
            Stage::Writing { fence, count } => ResourceMessage::Write { lock, owner, fence, request, count },
            Stage::Acquiring | Stage::Working { .. } | Stage::Rejected => return,
        };

        if self.locking.may_use(owner) {
            cx.fact(LockFact::Accessed { lock, owner, writes: matches!(stage, Stage::Writing { .. }) });
            cx.send(L::shared(cx.config()).resource(), Message::Resource(message));
        }
        cx.set_timer(Timer::Answer(number), L::shared(cx.config()).resend);
    }

    /// Asks the resource again, or starts again after it has rejected the client.
    pub(super) fn on_no_answer(&mut self, number: u32, cx: Cx<'_, '_, L>) {
        match self.sections.get(&number) {
            Some(Section { request, lock, stage: Stage::Rejected, .. }) => {
                let (request, lock) = (*request, *lock);
                self.sections.remove(&number);
                self.begin(request, lock, cx);
            }
            Some(_) | None => self.access(number, cx),
        }
    }

    /// Writes the next count at the end of the critical section.
    pub(super) fn on_worked(&mut self, number: u32, cx: Cx<'_, '_, L>) {
        let Some(section) = self.sections.get_mut(&number) else { return };
        if let Stage::Working { fence, count } = section.stage {
            section.stage = Stage::Writing { fence, count: count + 1 };
            self.access(number, cx);
        }
    }

    /// Handles an answer of the resource.
    pub(super) fn on_answer(&mut self, message: &ResourceMessage, cx: Cx<'_, '_, L>) {
        match *message {
            ResourceMessage::Counter { owner, count, .. } => {
                let Some(section) = self.section(owner) else { return };
                if let Stage::Entering { fence } = section.stage {
                    section.stage = Stage::Working { fence, count };
                    cx.cancel_timer(Timer::Answer(owner.number));
                    cx.set_timer(Timer::Work(owner.number), L::shared(cx.config()).work);
                }
            }
            ResourceMessage::Written { owner, count, .. } => {
                let Some(Section { request, .. }) = self.section(owner).cloned() else { return };
                self.leave(owner.number, true, cx);
                cx.reply(request, Outcome::Done(count));
            }
            ResourceMessage::Rejected { owner } => self.on_rejected(owner, cx),
            ResourceMessage::Outdated { owner } => {
                if self.section(owner).is_some() {
                    self.leave(owner.number, true, cx);
                }
            }
            ResourceMessage::Enter { .. } | ResourceMessage::Write { .. } => {}
        }
    }

    /// Gives up the lock whose token is too old, and waits before the next attempt.
    fn on_rejected(&mut self, owner: Owner, cx: Cx<'_, '_, L>) {
        let Some(section) = self.section(owner).cloned() else { return };
        if L::reports_rejections(cx) {
            for server in L::shared(cx.config()).servers() {
                cx.send(server, Message::Resource(ResourceMessage::Rejected { owner }));
            }
        }

        self.leave(owner.number, true, cx);
        self.sections.insert(owner.number, Section { stage: Stage::Rejected, ..section });
        cx.set_timer(Timer::Answer(owner.number), L::shared(cx.config()).resend);
    }

    /// Returns the attempt of an owner. `None` if it has ended, perhaps before a crash.
    fn section(&mut self, owner: Owner) -> Option<&mut Section> {
        self.sections.get_mut(&owner.number).filter(|section| section.owner == owner)
    }
}
