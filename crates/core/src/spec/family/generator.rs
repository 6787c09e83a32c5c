//! The source of a family's operations.

use crate::node::{ClientId, Family, NodeId, Stream};
#[cfg(doc)]
use crate::spec::family::FamilySpec;
use serde_json::Value;

/// A read at the end of a run, which shows whether earlier writes are still there.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReadBack<O> {
    /// The operation.
    pub op: O,
    /// The only node to ask. With `None`, the client follows redirects and tries other nodes as usual.
    pub node: Option<NodeId>,
}

impl<O> ReadBack<O> {
    /// Creates a read that any node may answer.
    pub fn anywhere(op: O) -> Self {
        ReadBack { op, node: None }
    }

    /// Creates a read that this node must answer.
    pub fn at(node: NodeId, op: O) -> Self {
        ReadBack { op, node: Some(node) }
    }

    /// Converts the operation.
    pub fn map<P>(self, convert: impl FnOnce(O) -> P) -> ReadBack<P> {
        ReadBack { op: convert(self.op), node: self.node }
    }
}

/// The source of a workload's operations.
pub trait Generator<F: Family> {
    /// Creates the generator. At any time, clients use `keys` different keys.
    fn new(keys: u32) -> Self;
    /// Receives the result of [`Node::configuration`](crate::node::Node::configuration) before the run.
    fn configured(&mut self, config: &Value) {
        let _ = config;
    }
    /// Draws the next operation of a client. `kind` is an index into [`FamilySpec::OPERATIONS`], and `draws` is the
    /// client's own random stream.
    fn draw(&mut self, kind: usize, client: ClientId, draws: &mut Stream) -> F::Op;
    /// Draws an operation that proves that the cluster works. `kind` refers to one of [`FamilySpec::PROVING`]. Earlier
    /// decisions must not be enough to answer the operation.
    fn draw_fresh(&mut self, kind: usize, client: ClientId, draws: &mut Stream) -> F::Op {
        self.draw(kind, client, draws)
    }
    /// Learns that a fault may have lost what clients have written.
    fn on_possible_loss(&mut self) {}
    /// Returns the operation for the [final reads](crate::node::FinalReads) at `node`. With `None`, the default, it is
    /// drawn with [`Generator::draw_fresh`].
    fn final_read(&mut self, node: NodeId) -> Option<F::Op> {
        let _ = node;
        None
    }
    /// Returns reads of everything that clients have written. `survivors` is indexed by node.
    ///
    /// The engine calls this function when the cluster has settled. The clients share the reads, and repeat each one
    /// until it completes. The engine then calls the function again, so that results can lead to further reads. An
    /// empty list, the default, ends the run.
    fn read_back(&mut self, survivors: &[bool]) -> Vec<ReadBack<F::Op>> {
        let _ = survivors;
        Vec::new()
    }
    /// Receives the result of an operation, or `None` if the result will never be known.
    fn learn(&mut self, op: &F::Op, reply: Option<&F::Reply>) {
        let _ = (op, reply);
    }
    /// Receives the same with the client. Implement this if clients remember something, such as a session token.
    fn learn_for(&mut self, client: ClientId, op: &F::Op, reply: Option<&F::Reply>) {
        let _ = client;
        self.learn(op, reply);
    }
}
