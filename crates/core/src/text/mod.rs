//! Text that comes from users or goes to them: its encoding, its escapes, misspelt names, and labelled lines.

pub mod escape;
pub mod names;
pub mod reading;
pub mod sheet;
