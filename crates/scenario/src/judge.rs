//! The results of a run: its verdict, its metrics and the limits on them.

pub(crate) mod bounds;
pub(crate) mod ending;
pub(crate) mod history;
pub(crate) mod interned;
pub(crate) mod limits;
pub mod metric;
pub(crate) mod observations;
pub(crate) mod outcome;
pub(crate) mod record;
pub(crate) mod vacuous;
pub(crate) mod verdict;
pub(crate) mod waiver;
