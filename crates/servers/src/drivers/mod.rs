//! The drivers that are part of splitbrain. They run under the supervisor like any other, and also work without it.

mod command;
mod etcd;
mod http;
mod redis;

pub use command::Driver;
