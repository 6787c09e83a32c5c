//! Redlock: a lock at a majority of independent Redis servers.
//!
//! **The problem.** A lock on one Redis server is lost with that server. Redlock needs no replication between
//! servers: a client holds the lock if most of several independent servers gave it to that client.
//!
//! **The source.** The Redis documentation, *Distributed Locks with Redis*, section *The Redlock algorithm*. Martin
//! Kleppmann (*How to Do Distributed Locking*, 2016) showed that it depends on time: a pause, a clock that jumps or a
//! slow message lets two clients in. Salvatore Sanfilippo answered in *Is Redlock Safe?* (2016). Both agree that the
//! resource needs a fencing token if the lock must be correct, and that Redlock has none.
//!
//! **Roles.** The first `servers` nodes are Redis servers. The guarded resource and the clients are those of
//! [`critical_section`](crate::parts::critical_section).
//!
//! **Messages.**
//!
//! - A client notes the time and sends [`Set`](Message::Set) to all servers. It has the lock if a majority answers
//!   with a grant ([`SetReply`](Message::SetReply)) while enough of the time to live is left. It subtracts the time
//!   that has passed, and `margin` for the drift of clocks and for its last messages.
//! - If it does not get a majority, it deletes its keys at all servers ([`Delete`](Message::Delete)), and tries again
//!   after a random time.
//!
//! **Fencing.** With `fencing: true`, the protocol adds a round that Redlock does not have. The client takes the
//! highest token that a majority knows, and stores it at a majority ([`Raise`](Message::Raise)) before it uses the
//! lock. The next client therefore gets a higher one. Attiya, Bar-Noy & Dolev (1995) use the same rounds for a shared
//! register.
//!
//! **What is durable.** The keys, as with `appendfsync always`. With `persistent: false`, a server that restarts has
//! forgotten them. It then waits until all of them have expired, as the documentation demands (*delayed restarts*).
//!
//! **What is left out.** The extension of a lock that is held.

mod bugs;
mod client;
mod config;
mod locking;
mod message;

pub use bugs::Bug;
pub use config::Config;
pub use locking::{Majority, Redlock, Timer};
pub use message::Message;
