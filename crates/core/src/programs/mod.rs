//! What the engine shares with the nodes that run real programs and servers. No other node needs any of it.

pub mod external;
pub mod failpoints;
pub mod host;
pub mod inspection;
pub mod machines;
pub mod monitor;
pub mod places;
