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
#[doc(hidden)]
pub mod losses;
#[doc(hidden)]
pub mod machines;
pub mod measure;
pub mod names;
pub mod oracle;
#[doc(hidden)]
pub mod outline;
pub mod pattern;
pub mod picture;
#[doc(hidden)]
pub mod salt;
pub mod scoped;
pub mod sheet;
pub mod sometimes;
pub mod story;
