//! Primary-backup replication: one server puts all operations in order, and the others copy its log.
//!
//! **The problem.** Clients use a store that survives the failure of servers. Unlike Raft, it works with two servers,
//! and with a single one that is left, because a separate view service names the primary.
//!
//! **The sources.** Budhiraja et al., *The Primary-Backup Approach* (1993); Lin et al., *PacificA* (2008), section 2;
//! the replication of Apache Kafka.
//!
//! **How it works.** All servers copy the log of the primary directly ([`PrimaryToBackups`]). The primary executes an
//! operation and answers its client when all servers in sync have the entry on disk. Reads take the same path: only the
//! backups can confirm that there is no new primary. [`views`](super::views) describes the messages, the view service,
//! and what is durable.
//!
//! **Options in [`Config`].**
//!
//! | key | effect | known from |
//! |---|---|---|
//! | `replication` | `semi-sync` and `async` answer earlier, and a failover can lose writes | MySQL; Kafka's `acks` |
//! | `min_in_sync` | the primary stops if too few servers are in sync | Kafka's `min.insync.replicas` |
//! | `successor` | the next primary has the most recent log, or is the first in line | PacificA; ZooKeeper's recipe |
//! | `view_servers` | with 1, the view service is a single server | the lab of MIT's course 6.824 |

mod bugs;
mod config;
mod features;
mod layout;

pub use bugs::Bug;
pub use config::{Config, Replication};
pub use layout::{PrimaryBackup, PrimaryToBackups};
