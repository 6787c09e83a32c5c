//! [OmniPaxos](https://docs.rs/omnipaxos/0.2.4) as a node of splitbrain.
//!
//! OmniPaxos contains only the algorithm. The application stores the log, sends the messages and applies the entries.
//! This crate is such an application with a key-value store. It belongs to the family of replicated logs, so it passes
//! the same checks as our own Multi-Paxos, under the same scenarios and plans.
//!
//! | file | content |
//! |---|---|
//! | `node` | the start, and the dispatch of events |
//! | `work` | what follows from each call of the library: to save, to apply and to send |
//! | `members` | reconfiguration, and the log for new members |
//! | `disk`, `storage` | what is durable, and how the library reads and writes it |
//! | `message`, `convert` | messages and what they rely on; names and ballots |
//! | `misuse` | planted bugs: wrong uses of the library |
//! | `workarounds` | two bugs and a limitation of the library itself |

mod config;
mod convert;
mod disk;
mod members;
mod message;
mod misuse;
mod node;
mod storage;
mod work;
mod workarounds;

pub use config::Config;
pub use disk::{Batch, Change, Disk, Request, Saved, Start};
pub use message::{Message, Packet};
pub use misuse::Bug;
pub use node::{OmniNode, Timer, View};
pub use workarounds::Workarounds;
