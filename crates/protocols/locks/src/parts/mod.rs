//! Building blocks of the protocols in this crate.

pub mod critical_section;
