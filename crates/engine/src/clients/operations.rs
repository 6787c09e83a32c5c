//! Operations and replies as clients see them: as numbers. `typed/operations.rs` keeps their values.

use crate::erased::{AnyOp, FamilyHistory};
use splitbrain_core::node::{ClientId, NodeId, Stream};
use splitbrain_core::programs::machines::{Round, Rounds};
use splitbrain_core::spec::family::ReadBack;
use splitbrain_core::spec::history::Event;

/// The number of an operation in a run.
#[derive(Clone, Copy, Debug)]
pub(crate) struct OpId(pub usize);

/// The number of a result that a node has sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ReplyId(pub usize);

/// An event of a history during its run.
pub(crate) type NumberedEvent = Event<OpId, ReplyId>;

/// The ledger of all operations and replies of a run, which the clients share with the nodes. Most methods call the
/// function with the same name of the family or its generator.
pub(crate) trait Operations {
    /// Creates the generator of operations for a timed run.
    fn start_workload(&self, keys: u32, config: Option<&serde_json::Value>);
    fn draw(&self, kind: usize, client: ClientId, draws: &mut Stream) -> OpId;
    fn draw_fresh(&self, kind: usize, client: ClientId, draws: &mut Stream) -> OpId;
    fn on_possible_loss(&self);
    fn final_read(&self, node: NodeId) -> Option<OpId>;
    fn read_back(&self, survivors: &[bool]) -> Vec<ReadBack<OpId>>;
    /// Only a family of real servers has these rounds.
    fn next_round(&self, events: &[NumberedEvent], rounds: &Rounds) -> Round<OpId>;
    fn reads_in_rounds(&self) -> bool;
    fn learn_for(&self, client: ClientId, op: OpId, reply: Option<ReplyId>);
    fn depends_on_others(&self, op: OpId) -> bool;
    fn is_progress(&self, op: OpId) -> bool;
    fn reads_only(&self, op: OpId) -> bool;
    fn serves(&self, reply: ReplyId) -> bool;
    fn is_success(&self, reply: ReplyId) -> bool;
    fn finds_nothing(&self, reply: ReplyId) -> bool;
    /// Returns whether a result refers to nodes, and none of them is up.
    fn is_dead_end(&self, reply: ReplyId, is_up: &dyn Fn(NodeId) -> bool) -> bool;

    /// Adds an operation of a schedule.
    fn adopt(&self, op: &AnyOp) -> OpId;
    fn are_equal(&self, one: OpId, other: OpId) -> bool;
    fn op_text(&self, op: OpId) -> String;
    fn reply_text(&self, reply: ReplyId) -> String;

    /// Replaces the numbers in a history by their values. The ledger is empty afterwards.
    fn take_history(&self, events: &[NumberedEvent]) -> Box<dyn FamilyHistory>;
}
