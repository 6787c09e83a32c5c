//! The lowest layer of splitbrain. The engine and the protocols do not know each other: they meet here.

#[doc(hidden)]
pub mod compact;
#[doc(hidden)]
pub mod interned;
#[doc(hidden)]
pub mod marks;
pub mod node;
pub mod percentile;
pub mod spec;
#[doc(hidden)]
pub mod text;
