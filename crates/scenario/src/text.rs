//! Reads JSON and YAML into values with positions, and values into types. It knows nothing about scenarios.

pub(crate) mod document;
pub(crate) mod json;
pub(crate) mod place;
pub(crate) mod problem;
pub(crate) mod reader;
pub(crate) mod sections;
pub(crate) mod source;
pub(crate) mod strict;
pub(crate) mod verbatim;
pub(crate) mod yaml;
