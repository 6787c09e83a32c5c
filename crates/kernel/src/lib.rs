//! The parts of an operating system that faults act on. They are plain data, and make no system call.

pub mod cache;
pub mod content;
pub mod files;
pub mod journal;
pub mod losses;
pub mod network;
pub mod unordered;
