//! What a node reacts to, as a value. A handler can then run a second time.

use crate::node::{Context, Node, NodeId, Op, RequestId};

/// An event that one handler of a node handles.
pub enum Input<N: Node> {
    /// The node starts.
    Start,
    /// The node starts with a damaged disk. This record is the first unreadable one.
    Recover(u64),
    /// A message arrives from a node.
    Message(NodeId, N::Message),
    /// A timer has expired.
    Timer(N::Timer),
    /// A client asks.
    Request(RequestId, Op<N>),
    /// A sync is complete, and the disk contains this data.
    Synced(N::Stable),
}

impl<N: Node> Input<N> {
    /// Runs the handler on `node` and returns the node afterwards. Returns `None` if the node does not start.
    pub fn handle(&self, node: Option<N>, cx: &mut Context<N>) -> Option<N> {
        let mut node = match self {
            Input::Start => return Some(N::start(cx)),
            Input::Recover(damaged) => return N::recover(*damaged, cx),
            Input::Message(..) | Input::Timer(_) | Input::Request(..) | Input::Synced(_) => node?,
        };
        match self {
            Input::Start | Input::Recover(_) => {}
            Input::Message(from, message) => node.on_message(*from, message.clone(), cx),
            Input::Timer(timer) => node.on_timer(*timer, cx),
            Input::Request(request, op) => node.on_request(*request, op.clone(), cx),
            Input::Synced(durable) => node.on_synced(durable, cx),
        }
        Some(node)
    }
}
