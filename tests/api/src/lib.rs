//! Compares the interface of a library with the record of a release.
//!
//! The library is a facade over many crates. cargo-semver-checks and cargo-public-api read one crate at a time, so they
//! do not see the items behind its re-exports.
//!
//! A record lists each item with its paths and with facts about it, such as the signature of a method. A later version
//! is compatible if all these paths lead to the item and all these facts still hold.

mod additions;
mod check;
mod crates;
mod describe;
mod exports;
mod impls;
mod members;
mod names;
mod record;
mod signature;

pub use additions::additions;
pub use check::check;
pub use crates::Crates;
pub use describe::record;
pub use record::Record;
