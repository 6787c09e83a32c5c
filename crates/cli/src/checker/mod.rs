//! Checks a file with a recorded history, as the command `check` does: reads it, selects a checker, and makes sure that
//! the verdict does not depend on a guess about the file.

mod fields;
mod file;
mod guesses;
mod hints;
mod load;
mod options;
mod select;
mod stores;

pub use file::{CheckedFile, HistoryFile, check_file};
pub use options::{CheckOptions, Consistency, DataType, NamedField, Order, format_named};
pub use stores::histories;
