//! Names the public items of earlier releases. This library stops compiling if one of them disappears.

#![warn(clippy::all)]
#![allow(dead_code, reason = "the code only has to compile")]
#![deny(rustdoc::broken_intra_doc_links)]

#[path = "../1638fea/mod.rs"]
mod release_1638fea;
#[cfg(feature = "cli")]
#[path = "../b049b61/mod.rs"]
mod release_b049b61;
#[cfg(doctest)]
#[doc = include_str!("required_methods.md")]
mod required_methods {}
