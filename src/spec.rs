//! The problems that protocols solve, called *families*, such as consensus or a replicated log.
//!
//! Each family defines its operations, facts and checks. To write one, start with [`FamilySpec`](family::FamilySpec)
//! and `examples/own_family.rs`.

pub use splitbrain_base::spec::*;

/// A primary that answers before its replicas have a write.
pub mod asynchronous_replication {
    pub use splitbrain_replication::families::asynchronous_replication::{AsynchronousReplication, ReplicationFact};
}

/// Jobs of tasks, as in MapReduce.
pub mod batch_jobs {
    pub use splitbrain_files::families::batch_jobs::{BatchJobs, JobFact};
}

/// Files whose chunks have replicas, as in GFS.
pub mod chunked_files {
    pub use splitbrain_files::families::chunked_files::{ChunkedFiles, FileFact, Op, Reply};
}

/// Requests that are spread over servers.
pub mod load_balancing {
    pub use splitbrain_placement::families::load_balancing::{BalancerFact, LoadBalancing, Op};
}

/// Locks, with leases and fencing tokens.
pub mod mutual_exclusion {
    pub use splitbrain_locks::families::mutual_exclusion::{Fence, Lock, LockFact, MutualExclusion, Op, Owner};
}

/// The owners of keys, while members come and go.
pub mod placement {
    pub use splitbrain_placement::families::placement::{
        Answer, Op, Placement, PlacementFact, Rules, Said, Scheme, Standing, Status, View,
    };
}

/// A store whose partitions have replicas on a ring.
pub mod replicated_store {
    pub use splitbrain_placement::families::replicated_store::{
        Partition, Placement, ReplicatedStore, RingVersion, StoreFact, Table,
    };
}

/// A store whose shards move between groups of replicas.
pub mod sharded_store {
    pub use splitbrain_commit::families::sharded_store::{ShardFact, ShardedStore};
}

/// Objects under a chosen consistency model.
pub mod shared_objects {
    pub use splitbrain_stores::families::shared_objects::{ObjectFact, SharedObjects};
}

/// A store that keeps concurrent versions, as in Dynamo.
pub mod versioned_store {
    pub use splitbrain_stores::families::versioned_store::{VersionFact, VersionedStore};
}
