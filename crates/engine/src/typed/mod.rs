//! The only part of the engine that is generic over the node: handlers, their effects, and the values that they use.
//!
//! Every protocol compiles this folder again. Code that does not need the types of a protocol belongs elsewhere.

mod checks;
mod disk;
mod effects;
mod handlers;
pub(crate) mod history;
mod lifecycle;
mod messages;
pub(crate) mod nodes;
pub(crate) mod operations;
pub(crate) mod settings;
mod timer_names;
mod twins;
