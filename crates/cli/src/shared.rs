//! What several commands need. None of these modules imports a command.

pub(crate) mod advice;
pub(crate) mod article;
pub(crate) mod baseline;
pub(crate) mod campaign;
pub(crate) mod catalog;
pub(crate) mod claim_file;
pub(crate) mod compare;
pub(crate) mod described;
pub(crate) mod doing;
pub(crate) mod executables;
pub(crate) mod export;
pub(crate) mod failures;
pub(crate) mod files;
pub(crate) mod host;
pub(crate) mod open;
pub(crate) mod output;
pub(crate) mod progress;
pub(crate) mod provenance;
pub(crate) mod read;
pub(crate) mod set_aside;
pub(crate) mod signals;
pub(crate) mod smallest;
pub(crate) mod travel;
pub(crate) mod vary;
pub(crate) mod workers;
pub(crate) mod write;
