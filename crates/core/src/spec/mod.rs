//! The problems that protocols solve, called *families*, such as consensus or a replicated log.
//!
//! Each family defines its operations, facts and checks, and the operations of its clients. It knows neither the
//! protocols nor the engine. To write one, start with [`FamilySpec`](family::FamilySpec); [`echo`] is the smallest
//! example.

pub mod echo;
pub mod escape;
pub mod evidence;
pub mod family;
pub mod field;
pub mod history;
pub mod history_check;
pub mod losses;
pub mod machines;
pub mod measure;
pub mod names;
pub mod oracle;
pub mod outline;
pub mod pattern;
pub mod picture;
pub mod salt;
pub mod scoped;
pub mod sheet;
pub mod sometimes;
pub mod story;
