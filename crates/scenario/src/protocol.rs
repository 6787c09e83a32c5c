//! What a protocol says about itself, without its type, and the plans of faults that are scaled to it.

pub(crate) mod erased;
pub(crate) mod mixed_cluster;
pub(crate) mod node_kind;
pub(crate) mod plan;
pub(crate) mod scale;
pub(crate) mod short_names;
pub(crate) mod time_limits;
