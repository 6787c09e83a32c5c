//! Texts that users choose, for the places that need a constant.

use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};

/// Returns a copy that stays in memory, but only once for equal texts.
pub fn intern(text: &str) -> &'static str {
    static TEXTS: Mutex<BTreeSet<&str>> = Mutex::new(BTreeSet::new());

    let mut texts = TEXTS.lock().unwrap_or_else(PoisonError::into_inner);
    let text = texts.get(text).copied().unwrap_or_else(|| text.to_owned().leak());
    texts.insert(text);
    text
}
