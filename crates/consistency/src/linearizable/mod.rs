//! Linearizability (Herlihy & Wing, TOPLAS 1990): every operation appears to take effect at one moment between its call
//! and its return.
//!
//! The search is the algorithm of Wing & Gong (1993) with the cache of Lowe (2017), as in Porcupine. It tries each
//! operation that may come next, backtracks from dead ends, and never visits the same set of operations with the same
//! state twice. [`search`] describes the additional pruning rules and why they are sound. Independent objects are
//! checked separately (locality, section 3.3 of the first paper). They take turns ([`turns`]), so that one hard key
//! does not hide an illegal one.
//!
//! [`cell`], [`queue`] and [`lock`] are the objects. A [`part`] is one object with its operations, and [`translate`]
//! creates the parts of a history. [`moments`] says when each operation may have taken effect. [`evidence`] finds
//! conflicting operations, and [`smallest`] reduces them to as few as possible.

pub mod cell;
pub mod cell_values;
pub mod evidence;
pub mod lock;
pub mod model;
pub mod moments;
pub mod part;
pub mod queue;
pub mod search;
pub mod sequences;
pub mod smallest;
pub mod suppliers;
mod timeline;
pub mod translate;
pub mod turns;
pub mod windows;
