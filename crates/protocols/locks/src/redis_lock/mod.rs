//! A lock in Redis: one master, keys that expire, and a value that only the owner knows.
//!
//! **The problem.** Clients on several machines must take turns, and a crashed client must not block the others.
//!
//! **The source.** The Redis documentation, *Distributed Locks with Redis*, section *Correct implementation with a
//! single instance*. Martin Kleppmann, *How to Do Distributed Locking* (2016), adds fencing tokens.
//!
//! **Roles.** The first node is the Redis master. The guarded resource and the clients are those of
//! [`critical_section`](crate::parts::critical_section).
//!
//! **Messages.**
//!
//! - A client sends [`Set`](Message::Set), the command `SET lock owner NX PX ttl`. The master creates the key if it
//!   does not exist, and answers with [`SetReply`](Message::SetReply). If the lock is held, the client tries again
//!   after a random time.
//! - While it holds the lock, the client sends [`Extend`](Message::Extend) after each third of the time to live.
//! - To release the lock, it sends [`Delete`](Message::Delete). The master deletes the key only if it still has the
//!   value of this owner. Redis needs a script for that, because `GET` and `DEL` are two commands.
//!
//! **Fencing.** The master also counts the grants of each lock (`INCR` in the same script). The count is the fencing
//! token. With `fencing: false` the resource ignores it, as most programs do. Then a client that is paused for longer
//! than the time to live writes while another one holds the lock.
//!
//! **What is durable** ([`Keys`](crate::parts::critical_section::Keys)). The keys with their owners, and the fencing
//! tokens, as with `appendfsync always`. After a restart, each key gets its full time to live again. That is longer
//! than in Redis and never too short.
//!
//! **Failover.** With `failover`, a second server copies the keys. It takes over if it has not heard from the master
//! for this time. It may not know the last locks, so two clients can hold the same one. Fencing protects the resource
//! even then, because the tokens of a new master are higher than all earlier ones. A master learns that it is
//! replaced from a copy of its successor, or from a client that the resource has rejected.
//!
//! **What is left out.** A fair order: clients try at random, so one of them may wait for a long time.

mod bugs;
mod client;
mod config;
mod locking;
mod message;
mod replica;

pub use bugs::Bug;
pub use config::Config;
pub use locking::{Redis, RedisLock, Timer};
pub use message::Message;
