//! The lowest layer of splitbrain. The engine and the protocols do not know each other: they meet here.

pub mod node;
pub mod spec;
