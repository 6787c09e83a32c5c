//! Shared with `tests/simulation`, which demands that something violates each check.

/// The time limits that no planted bug is known for. A saboteur violates each of them.
pub const SABOTAGED: [&str; 2] = ["leader-elected", "every-kind-served"];
