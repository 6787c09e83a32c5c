//! The database behind the cache. It is a single node, and never forgets a write.

use crate::families::asynchronous_replication::ReplicationFact;
use crate::redis_cache::node::Cx;
use crate::redis_cache::{Change, Lease, Message};
use splitbrain_core::node::{NodeId, RequestId};
use splitbrain_families::store::{Key, Op};
use splitbrain_parts::session::Standing;

pub(super) fn on_message(from: NodeId, message: Message, cx: Cx<'_, '_>) {
    match message {
        Message::Load { request, key, lease } => load(from, request, key, lease, cx),
        Message::Store { request, op } => store(from, request, op, cx),
        message => panic!("{message:?} from {from} is not for the database"),
    }
}

fn load(from: NodeId, request: RequestId, key: Key, lease: Option<Lease>, cx: Cx<'_, '_>) {
    let (value, version) = (cx.stable().database.value(key), cx.stable().version);
    cx.fact(ReplicationFact::Loaded { key, version });
    cx.send(from, Message::Loaded { request, value, version, lease });
}

/// Executes a write once. If it was executed before, the answer is the same.
fn store(from: NodeId, request: RequestId, op: Op, cx: Cx<'_, '_>) {
    if cx.stable().database.standing(request) == Standing::Fresh {
        let version = cx.stable().version + 1;
        cx.write(Change::Stored { request, op, version });
    }
    let version = cx.stable().version;
    let answer = match cx.stable().database.standing(request) {
        Standing::Executed(reply) => Message::Stored { request, reply: reply.clone(), version },
        Standing::Fresh | Standing::Stale => Message::Outdated { request },
    };
    cx.send(from, answer);
}
