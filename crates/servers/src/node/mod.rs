//! The node that hosts a server, its drivers and the commands next to it.
//!
//! A step passes a packet, a request or the time to the machine, and lets all its programs run until they wait again.
//!
//! | module | content |
//! |---|---|
//! | `host`, `events` | the machine, and the handlers of the node |
//! | `service`, `reports` | the server with its log; what programs say through an SDK |
//! | `clients`, `answer`, `warm_drivers` | the drivers, their lines, and their starts |
//! | `orders`, `damage` | the faults `stop`, `action` and `damage` |
//! | `guests` | the commands that run next to a server |
//! | `composer`, `commands` | the rules for test commands, and the requests that run them |
//! | `setup`, `shared` | prepares the cluster before a run; what all its nodes know |
//! | `crash_states` | restarts one server from the disks that a crash would have left |
//! | `protocol` | describes the node to splitbrain |

mod answer;
mod clients;
mod commands;
mod composer;
mod crash_states;
mod damage;
mod events;
mod guests;
mod host;
mod inspection;
mod orders;
mod protocol;
mod reports;
mod service;
mod setup;
mod shared;
mod warm_drivers;

pub use host::Server;
