//! A lock in a versioned register: whoever changes it first has the lock.
//!
//! **The problem.** A store with a compare-and-swap operation has no locks, no timers and no sessions. Clients can
//! still use one of its registers as a lock, and they need no synchronized clocks for it.
//!
//! **The source.** The leader election of Kubernetes (package `leaderelection` of client-go), which uses such a
//! register on top of etcd. Its idea is older: Cary Gray & David Cheriton, *Leases* (1989).
//!
//! **Roles.** The first `servers` nodes are lock servers. They replicate the registers ([`Registers`]) with
//! [`raft`](splitbrain_consensus::raft). The guarded resource and the clients are those of
//! [`critical_section`](crate::parts::critical_section).
//!
//! **Messages.**
//!
//! - A client reads the register of a lock ([`Read`](Message::Read)). If it is free, the client writes its own name
//!   with [`Swap`](Message::Swap). This succeeds only if the register still has the version that the client has read.
//! - If another client is the holder, the client keeps reading. When the version has not changed for the whole time
//!   to live, by the clock of the waiting client, the holder must have failed, and the client takes its place.
//! - The holder renews its lock with further swaps. Each counts from the time when it was *sent*. Without a success
//!   for `renew_deadline`, the holder stops, before anyone else can take its place.
//! - The server answers every message with the current [`Register`](Message::Register). So if an answer is lost, the
//!   client learns from the next one whether its swap succeeded.
//!
//! **Fencing.** The version of the register is the fencing token.
//!
//! **Checks.** The servers have no clocks for the locks, so they believe a client that calls another one outdated. The
//! oracle compares each such claim with the true time since the holder's last swap.
//!
//! **What is durable.** Raft's log with the swaps. Clients remember nothing, so the lock of a crashed client has to
//! run out.
//!
//! **What is left out.** Clients cannot wait for a change of the register, as with a watch. They read it again and
//! again.

mod bugs;
mod client;
mod config;
mod locking;
mod message;
mod server;

pub use bugs::Bug;
pub use config::Config;
pub use locking::{CompareAndSwap, CompareAndSwapLock, Timer};
pub use message::{Command, Message, Swap};
pub use server::{Register, Registers};
