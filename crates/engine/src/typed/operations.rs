//! The operations and replies of a run, and the generator that draws the operations.

use crate::clients::operations::{NumberedEvent, OpId, Operations, ReplyId};
use crate::clients::workload::ROOM_FOR_OPERATIONS;
use crate::erased::{AnyOp, FamilyHistory};
use crate::typed::history::TypedHistory;
use splitbrain_core::node::{ClientId, NodeId, Outcome, Stream};
use splitbrain_core::programs::machines::{Round, Rounds};
use splitbrain_core::spec::family::{FamilySpec, Generator, ReadBack};
use splitbrain_core::spec::history::{Event, History, Stage};
use std::cell::{Ref, RefCell, RefMut};

/// Keeps every operation and every result until the end of the run, when they become its history.
pub(crate) struct Ledger<F: FamilySpec> {
    /// `None` in a schedule, whose lines contain the operations.
    generator: RefCell<Option<F::Generator>>,
    ops: RefCell<Vec<F::Op>>,
    /// A result becomes `None` when it moves into the history.
    replies: RefCell<Vec<Option<F::Reply>>>,
}

impl<F: FamilySpec> Ledger<F> {
    pub fn new() -> Self {
        Ledger { generator: RefCell::new(None), ops: RefCell::default(), replies: RefCell::default() }
    }

    /// Returns a copy of an operation.
    pub fn op(&self, op: OpId) -> F::Op {
        self.ops.borrow()[op.0].clone()
    }

    /// Replaces the result in an outcome by its number.
    pub fn keep_reply(&self, outcome: Outcome<F::Reply>) -> Outcome<ReplyId> {
        outcome.map(|reply| {
            let mut replies = self.replies.borrow_mut();
            replies.push(Some(reply));
            ReplyId(replies.len() - 1)
        })
    }

    #[inline(never)]
    fn keep_op(&self, op: F::Op) -> OpId {
        let mut ops = self.ops.borrow_mut();
        ops.push(op);
        OpId(ops.len() - 1)
    }

    fn reply(&self, reply: ReplyId) -> Ref<'_, F::Reply> {
        Ref::map(self.replies.borrow(), |replies| replies[reply.0].as_ref().expect("the run has not ended"))
    }

    fn generator(&self) -> RefMut<'_, F::Generator> {
        RefMut::map(self.generator.borrow_mut(), |generator| generator.as_mut().expect("the workload has started"))
    }
}

impl<F: FamilySpec> Operations for Ledger<F> {
    fn start_workload(&self, keys: u32, config: Option<&serde_json::Value>) {
        let mut generator = F::Generator::new(keys);
        if let Some(config) = config {
            generator.configured(config);
        }
        self.generator.replace(Some(generator));
        self.ops.borrow_mut().reserve(ROOM_FOR_OPERATIONS as usize);
        self.replies.borrow_mut().reserve(ROOM_FOR_OPERATIONS as usize);
    }

    fn draw(&self, kind: usize, client: ClientId, draws: &mut Stream) -> OpId {
        self.keep_op(self.generator().draw(kind, client, draws))
    }

    fn draw_fresh(&self, kind: usize, client: ClientId, draws: &mut Stream) -> OpId {
        self.keep_op(self.generator().draw_fresh(kind, client, draws))
    }

    fn on_possible_loss(&self) {
        self.generator().on_possible_loss();
    }

    fn final_read(&self, node: NodeId) -> Option<OpId> {
        Some(self.keep_op(self.generator().final_read(node)?))
    }

    fn read_back(&self, survivors: &[bool]) -> Vec<ReadBack<OpId>> {
        let mut numbered = Vec::new();
        for read in self.generator().read_back(survivors) {
            numbered.push(read.map(|op| self.keep_op(op)));
        }
        numbered
    }

    fn next_round(&self, events: &[NumberedEvent], rounds: &Rounds) -> Round<OpId> {
        // The constant keeps the rest out of the build of every other family.
        if const { F::MACHINES.is_none() } {
            return Round::Done;
        }
        let history = typed::<F>(events, &self.ops.borrow(), |reply| self.reply(reply).clone());
        match F::MACHINES.map_or(Round::Done, |machines| (machines.next_round)(&history, rounds)) {
            Round::Read { pause, reads } => {
                Round::Read { pause, reads: reads.into_iter().map(|read| read.map(|op| self.keep_op(op))).collect() }
            }
            Round::Done => Round::Done,
            Round::Stalled(why) => Round::Stalled(why),
        }
    }

    fn reads_in_rounds(&self) -> bool {
        F::MACHINES.is_some()
    }

    fn learn_for(&self, client: ClientId, op: OpId, reply: Option<ReplyId>) {
        let reply = reply.map(|reply| self.reply(reply));
        self.generator().learn_for(client, &self.ops.borrow()[op.0], reply.as_deref());
    }

    fn depends_on_others(&self, op: OpId) -> bool {
        F::depends_on_others(&self.ops.borrow()[op.0])
    }

    fn is_progress(&self, op: OpId) -> bool {
        F::is_progress(&self.ops.borrow()[op.0])
    }

    fn reads_only(&self, op: OpId) -> bool {
        F::reads_only(&self.ops.borrow()[op.0])
    }

    fn serves(&self, reply: ReplyId) -> bool {
        F::serves(&self.reply(reply))
    }

    fn finds_nothing(&self, reply: ReplyId) -> bool {
        F::finds_nothing(&self.reply(reply))
    }

    fn is_success(&self, reply: ReplyId) -> bool {
        F::is_success(&self.reply(reply))
    }

    fn is_dead_end(&self, reply: ReplyId, is_up: &dyn Fn(NodeId) -> bool) -> bool {
        let reply = self.reply(reply);
        let nodes = F::refers_to(&reply);
        !nodes.is_empty() && !nodes.iter().any(|node| is_up(*node))
    }

    fn adopt(&self, op: &AnyOp) -> OpId {
        self.keep_op(op.get::<F::Op>().clone())
    }

    fn are_equal(&self, one: OpId, other: OpId) -> bool {
        let ops = self.ops.borrow();
        ops[one.0] == ops[other.0]
    }

    fn op_text(&self, op: OpId) -> String {
        self.ops.borrow()[op.0].to_string()
    }

    fn reply_text(&self, reply: ReplyId) -> String {
        self.reply(reply).to_string()
    }

    fn take_history(&self, events: &[NumberedEvent]) -> Box<dyn FamilyHistory> {
        self.generator.take();
        let (ops, mut replies) = (self.ops.take(), self.replies.take());
        let history = typed::<F>(events, &ops, |reply| replies[reply.0].take().expect("a reply ends one operation"));
        Box::new(TypedHistory::<F>(history))
    }
}

/// Replaces the numbers in a history with their operations and results.
fn typed<F: FamilySpec>(
    events: &[NumberedEvent],
    ops: &[F::Op],
    mut result: impl FnMut(ReplyId) -> F::Reply,
) -> History<F> {
    let mut history = Vec::with_capacity(events.len());
    for &Event { time, process, request, op, ref stage, rank } in events {
        let stage = match stage {
            Stage::Invoke => Stage::Invoke,
            Stage::Ok(reply) => Stage::Ok(result(*reply)),
            Stage::Fail => Stage::Fail,
            Stage::Info => Stage::Info,
        };
        history.push(Event { time, process, request, op: ops[op.0].clone(), stage, rank });
    }
    history
}
