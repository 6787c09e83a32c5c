//! Building blocks of the protocols in this crate.

pub mod attempts;
pub(crate) mod harness;
pub mod locks;
pub mod participant;
pub mod resource;
pub mod transaction_requests;
