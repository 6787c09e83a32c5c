//! Shows the checks what a node receives, before any handler decides about it.

use crate::families::asynchronous_replication::ReplicationFact;
use crate::redis_cache::{Config, Disk, Message, Timer};
use splitbrain_core::node::NodeId;
use splitbrain_families::store::Key;

/// Returns the annotation for a message, if a check needs one.
pub(super) fn of_message(from: NodeId, message: &Message, config: &Config) -> Option<ReplicationFact> {
    match *message {
        Message::Pong { configuration, is_master, position } => {
            let leads = is_master.then_some(configuration.epoch);
            Some(ReplicationFact::HeardServer { server: from, leads, position })
        }
        Message::Down { epoch } => Some(ReplicationFact::HeardDown { sentinel: from, epoch }),
        Message::Vote { epoch } => Some(ReplicationFact::HeardVote { voter: from, epoch }),
        Message::Psync { .. } | Message::Ack(_) => {
            (config.min_replicas > 0).then_some(ReplicationFact::HeardReplica { replica: from })
        }
        Message::Lookup { key, .. } => of_use(key, config),
        Message::Fill { key, ref value, version, lease } => {
            let version = (!value.is_empty()).then_some(version);
            Some(ReplicationFact::Offered { key, id: lease.id, lease: lease.number, version })
        }
        Message::Continue { .. }
        | Message::Copy { .. }
        | Message::Stream { .. }
        | Message::Ping
        | Message::IsDown { .. }
        | Message::RequestVote { .. }
        | Message::Promote { .. }
        | Message::HandOver(_)
        | Message::Known(_)
        | Message::FindMaster
        | Message::Found { .. }
        | Message::Missed { .. }
        | Message::Invalidate { .. }
        | Message::Invalidated { .. }
        | Message::Load { .. }
        | Message::Loaded { .. }
        | Message::Store { .. }
        | Message::Stored { .. }
        | Message::Outdated { .. } => None,
    }
}

/// Returns the annotation for a timer, if a check needs one.
pub(super) fn of_timer(timer: Timer, disk: &Disk) -> Option<ReplicationFact> {
    match timer {
        Timer::Tick => Some(ReplicationFact::Ticked { epoch: disk.configuration.epoch }),
        Timer::Lease(key) => Some(ReplicationFact::LeaseEnded { key }),
        Timer::Election | Timer::Planned | Timer::HandOver | Timer::Expiry(_) | Timer::Wait(_) | Timer::Retry(_) => {
            None
        }
    }
}

/// Returns the annotation for a command or a lookup, if keys are evicted.
pub(super) fn of_use(key: Key, config: &Config) -> Option<ReplicationFact> {
    config.max_keys.map(|_| ReplicationFact::Requested { key })
}
