//! The interface of families: their operations, facts, checks and measures. [`echo`] is the smallest family.

pub mod echo;
pub mod evidence;
pub mod family;
pub mod field;
pub mod history;
pub mod history_check;
pub mod losses;
pub mod measure;
pub mod oracle;
pub mod outline;
pub mod pattern;
pub mod picture;
pub mod salt;
pub mod scoped;
pub mod sometimes;
pub mod story;
