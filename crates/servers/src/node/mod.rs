//! The node that hosts a server and its drivers.
//!
//! A step passes a packet, a request or the time to the machine, and lets all its programs run until they wait again.
//!
//! `host` dispatches events, and `program` runs one process. `service` handles the server and its log, `clients` the
//! drivers, and `disk` the data folder. `protocol` describes the node to splitbrain.

mod answer;
mod clients;
mod disk;
mod host;
mod program;
mod protocol;
mod service;

pub use host::Server;
