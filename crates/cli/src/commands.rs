//! The commands, each with a file or a folder. They only handle arguments and output.

pub(crate) mod bugs;
pub(crate) mod cause;
#[cfg(feature = "charts")]
pub(crate) mod chart;
pub(crate) mod check;
#[cfg(feature = "charts")]
pub(crate) mod claims;
pub(crate) mod explain;
pub(crate) mod explore;
pub(crate) mod hunt;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
pub(crate) mod inspect;
pub(crate) mod lint;
pub(crate) mod list;
pub(crate) mod maelstrom;
pub(crate) mod man;
pub(crate) mod merge;
pub(crate) mod new;
#[cfg(feature = "charts")]
pub(crate) mod nines;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
pub(crate) mod pack;
pub(crate) mod play;
#[cfg(feature = "charts")]
pub(crate) mod profile;
pub(crate) mod replay;
pub(crate) mod run;
pub(crate) mod shrink;
pub(crate) mod sweep;
pub(crate) mod trace;
pub(crate) mod validate;
pub(crate) mod view;
