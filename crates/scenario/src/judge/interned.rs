//! Names that are constants in a run, and texts in a file.

use serde::{Deserialize, Deserializer, Serialize};
use splitbrain_core::compact::interned::intern;

/// The name of a check, a fact, a feature or a counter. Each one that is read stays in memory, but only once.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Name(pub &'static str);

impl<'de> Deserialize<'de> for Name {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Ok(Name(intern(&String::deserialize(deserializer)?)))
    }
}
