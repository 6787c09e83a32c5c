//! The node that hosts a server and its drivers.
//!
//! A step passes a packet, a request or the time to the machine, and lets all its programs run until they wait again.
//!
//! `host` dispatches events. `service` handles the server and its log, and `clients` the drivers.
//! `setup` prepares the cluster before a run, and `protocol` describes the node to splitbrain.

mod answer;
mod clients;
mod host;
mod protocol;
mod service;
mod setup;

pub use host::Server;
