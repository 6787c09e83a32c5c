//! The command that repeats the current work, for the report of an internal error.

use std::sync::Mutex;

static DOING: Mutex<Option<String>> = Mutex::new(None);

/// Remembers the current command. After an internal error, the user learns how to repeat it.
pub(crate) fn doing(command: String) {
    *DOING.lock().expect("nobody panics who holds this") = Some(command);
}

/// Returns the command that was remembered last, and forgets it.
pub(crate) fn take_command() -> Option<String> {
    DOING.lock().ok()?.take()
}
