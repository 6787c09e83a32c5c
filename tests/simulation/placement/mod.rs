//! Tests the placement algorithms: all small rings with every change and key, the guarantees of each scheme, and the
//! laws of balance and movement.

mod laws;
mod rings;
mod schemes;
