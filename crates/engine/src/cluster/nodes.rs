//! The nodes of a run without their types. `typed/` implements these traits for each protocol.

use crate::clients::operations::OpId;
use crate::cluster::disk::AnyDisk;
use crate::cluster::state::Cluster;
use crate::cluster::transport::Transport;
use crate::faults::plan::Remains;
use crate::observe::story::Story;
use splitbrain_core::node::{BugCount, NodeId, RequestId, Stream};
use splitbrain_core::programs::external;
use splitbrain_core::spec::evidence::Evidence;
use splitbrain_core::spec::oracle::{Backlog, CheckResults, OpenChange};
use splitbrain_core::spec::picture::{Picture, Votes};
use splitbrain_core::spec::sometimes::Sometimes;
use splitbrain_core::spec::story::Setting;
use std::any::Any;
use std::fmt::Debug;

/// The number of a message in flight. It is reused after the last copy has arrived.
#[derive(Clone, Copy, Debug)]
pub(crate) struct MessageId(pub u32);

/// The number of a timer among those of its node, in the order in which the node first set them.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TimerId(pub u32);

/// A timer that a node sets.
#[derive(Clone, Copy)]
pub(crate) struct Timer<'t> {
    pub node: NodeId,
    pub id: TimerId,
    pub name: &'t dyn Debug,
}

/// A message on its way.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Envelope {
    pub from: NodeId,
    pub to: NodeId,
    /// The number of the message on its link, from 1.
    pub number: u64,
    pub message: MessageId,
}

/// The nodes of a run with their disks, their messages in flight and their oracle.
///
/// Each method with a transport is a step: it calls a handler or crashes a node, and carries out the effects in order.
pub(crate) trait Nodes {
    /// Starts a node from the contents of its disk. If a record is corrupted, the protocol tries to recover. If it
    /// cannot, the node stays down for good.
    fn start(&mut self, id: NodeId, cluster: &mut Cluster, transport: &mut dyn Transport);
    /// Delivers one copy of a message to a node that is up.
    fn deliver(&mut self, envelope: &Envelope, cluster: &mut Cluster, transport: &mut dyn Transport);
    /// Runs the handler of an expired timer.
    fn fire(&mut self, id: NodeId, timer: TimerId, cluster: &mut Cluster, transport: &mut dyn Transport);
    /// Delivers a client's request.
    fn request(
        &mut self,
        id: NodeId,
        request: RequestId,
        op: OpId,
        cluster: &mut Cluster,
        transport: &mut dyn Transport,
    );
    /// Completes a sync: makes all records up to `upto` durable, one by one, and carries out the effects between them.
    fn sync(&mut self, id: NodeId, upto: u64, cluster: &mut Cluster, transport: &mut dyn Transport);
    /// Crashes a node. It loses its memory, its unsynced records and the records that its disk had falsely reported as
    /// durable. `remains` determines how many unsynced records reached the disk anyway. The facts between those survive
    /// too.
    fn crash(&mut self, id: NodeId, remains: Remains, cluster: &mut Cluster, transport: &mut dyn Transport);
    /// Damages the piece of data that `draw` selects at a node that is up. Returns `false`, and takes no step, if the
    /// node has nothing to damage.
    fn rot(&mut self, id: NodeId, draw: u64, cluster: &mut Cluster, transport: &mut dyn Transport) -> bool;
    /// Replaces the disk of a node that is down by an empty one.
    fn empty_disk(&mut self, id: NodeId, cluster: &mut Cluster);
    /// Changes the settings of a node that is down. Returns `false` if the run was not prepared for this change.
    fn configure(&mut self, id: NodeId, change: &str, cluster: &mut Cluster) -> bool;
    /// Returns whether that would give the node other settings than it has.
    fn would_change(&self, id: NodeId, change: &str) -> bool;
    /// Says why the protocol does not accept a change of its configuration.
    fn check_change(&mut self, change: &str) -> Result<(), String>;
    /// Returns how often each planted bug of each configuration has acted so far.
    fn bug_counts(&self) -> Vec<BugCount>;
    /// Forgets the effects of a handler that has panicked.
    fn abandon_step(&mut self);

    /// Returns a timer of a node, or `None` if the node has set fewer timers.
    fn timer(&self, id: NodeId, timer: TimerId) -> Option<&dyn Debug>;
    /// Returns the timer that stands for an event of the node's machine, if it has one.
    fn timer_for(&mut self, id: NodeId, event: external::Event, transport: &mut dyn Transport) -> Option<TimerId>;
    fn message(&self, message: MessageId) -> &dyn AnyMessage;
    /// Drops one copy of a message that cannot arrive.
    fn discard(&mut self, message: MessageId);

    fn disk(&mut self, id: NodeId) -> &mut dyn AnyDisk;
    /// Gives a disk its own image from now on, even if its records are durable at once.
    fn keep_image(&mut self, id: NodeId);
    fn oracle(&mut self) -> &mut dyn AnyOracle;

    /// Returns the text of the node's view, or `down`.
    fn headline(&self, id: NodeId) -> String;
    /// Returns the view of a running node as JSON.
    fn view(&self, id: NodeId) -> Option<serde_json::Result<String>>;
    /// Returns [`Node::waits_for`](splitbrain_core::node::Node::waits_for) of a running node.
    fn waits_for(&self, id: NodeId) -> Option<String>;
    /// Returns the votes that a running node is collecting.
    fn votes_so_far(&self, id: NodeId) -> Option<Votes>;
    /// Returns [`Node::remains`](splitbrain_core::node::Node::remains).
    fn remains(&self, id: NodeId, survivors: &[bool]) -> Option<String>;
    /// Returns [`Node::configuration`](splitbrain_core::node::Node::configuration).
    fn configuration(&self) -> Option<serde_json::Value>;

    /// Drops the memory of a node at the end of a run.
    fn drop_node(&mut self, id: NodeId);
    /// Drops the messages that are still in flight. If one of them panics, the rest is leaked, because a second panic
    /// could abort the program.
    fn drop_messages(&mut self);
    /// Moves the configurations into `configs`, and then drops everything else, which may panic.
    fn finish(self: Box<Self>, configs: &mut Vec<Box<dyn Any>>);
}

/// A message of any protocol.
pub(crate) trait AnyMessage: Debug {
    /// Returns the size in bytes, for links with limited bandwidth.
    fn size(&self) -> u64;
}

/// The questions to an [`Oracle`](splitbrain_core::spec::oracle::Oracle) and its family, under the same names.
pub(crate) trait AnyOracle {
    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), Evidence>;
    fn is_at_rest(&self, survivors: &[bool]) -> bool;
    fn at_end(&mut self, survivors: &[bool], results: &mut CheckResults);
    fn begin_bound(&mut self);
    fn keeps_up(&self, survivors: &[bool]) -> bool;
    fn known(&self, survivors: &[bool]) -> u64;
    fn backlog(&self, survivors: &[bool]) -> Backlog;
    fn unfinished(&self) -> Option<Evidence>;
    fn open_change(&self, works: &[bool]) -> Option<OpenChange>;
    fn begin_story(&mut self, setting: &Setting);
    fn begin_picture(&mut self, setting: &Setting, picture: &mut Picture);
    fn add_to_story(&mut self, story: &mut Story);
    fn sometimes(&self) -> Sometimes;
    fn counted(&self) -> Vec<(&'static str, u64)>;
    /// Stops the checks after a violation, on which the memory of the oracle cannot build.
    fn retire(&mut self);
    /// Returns `None` unless the run tracks its writes.
    fn lost_writes(&self) -> Option<splitbrain_core::node::SortedSet<RequestId>>;
    fn replica_sets(&self) -> Vec<Vec<NodeId>>;
    fn suffice(&self, nodes: &[bool]) -> bool;
    fn suffice_for_good(&self, nodes: &[bool]) -> bool;
    fn is_voter(&self, node: NodeId) -> bool;
    fn survivors(&self, nodes: u32, lost: &[bool], draws: &mut Stream) -> Vec<NodeId>;
}
