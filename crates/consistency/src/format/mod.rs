//! Formats of recorded histories: those of Jepsen, Knossos, Elle, Plume, PolySI, AWDIT and dbcop, and our own.
//!
//! All formats are converted to the same events. An error names the line that cannot be understood. Events that do not
//! belong to clients, such as those of Jepsen's nemesis, are skipped.

mod brackets;
mod chunks;
mod convert;
pub mod edn;
mod fields;
mod independent;
pub mod jepsen_log;
mod json;
pub mod json_lines;
mod layout;
mod meaning;
mod own_transactions;
mod plain;
mod promise;
mod read;
mod sessions;
mod stamp;
pub mod streamed;
mod ties;
mod times;
mod whole;
mod write;

pub use convert::converted;
pub use fields::Notes;
pub use layout::{Layout, UnknownField};
pub use meaning::Meaning;
pub use own_transactions::only_lists;
pub use promise::promised;
pub use read::{Format, Reader, read, read_own};
pub use write::edn as write_edn;
