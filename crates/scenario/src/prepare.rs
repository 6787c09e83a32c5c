//! Checks a loaded scenario against its protocol, and builds what its runs share.

pub(crate) mod abilities;
pub(crate) mod client_script;
pub(crate) mod equal_timeouts;
pub(crate) mod fit;
pub(crate) mod node_configs;
pub(crate) mod prepared;
pub(crate) mod requests;
pub(crate) mod schedule;
pub(crate) mod warnings;
