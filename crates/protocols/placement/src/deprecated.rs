//! Former names, for code that was written against an earlier release.

use crate::{hash_ring, hash_table};

impl hash_ring::Config {
    #[deprecated = "use `Bugs::makes`"]
    #[doc(hidden)]
    pub fn has(&self, bug: hash_ring::Bug) -> bool {
        self.bugs.iter().any(|planted| *planted == bug)
    }
}

impl hash_table::Config {
    #[deprecated = "use `Bugs::makes`"]
    #[doc(hidden)]
    pub fn has(&self, bug: hash_table::Bug) -> bool {
        self.bugs.iter().any(|planted| *planted == bug)
    }
}
