//! The lowest layer of splitbrain. The engine and the protocols do not know each other: they meet here.

pub mod compact;
pub mod design;
pub mod marks;
pub mod node;
pub mod programs;
pub mod spec;
pub mod text;
pub mod values;
