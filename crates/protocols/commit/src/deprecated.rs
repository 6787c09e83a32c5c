//! Former names, for code that was written against an earlier release.

use crate::{replicated_commit, three_phase_commit, two_phase_commit};

impl replicated_commit::Config {
    #[deprecated = "use `Bugs::makes`"]
    #[doc(hidden)]
    pub fn has(&self, bug: replicated_commit::Bug) -> bool {
        self.bugs.iter().any(|planted| *planted == bug)
    }
}

impl three_phase_commit::Config {
    #[deprecated = "use `Bugs::makes`"]
    #[doc(hidden)]
    pub fn has(&self, bug: three_phase_commit::Bug) -> bool {
        self.bugs.iter().any(|planted| *planted == bug)
    }
}

impl two_phase_commit::Config {
    #[deprecated = "use `Bugs::makes`"]
    #[doc(hidden)]
    pub fn has(&self, bug: two_phase_commit::Bug) -> bool {
        self.bugs.iter().any(|planted| *planted == bug)
    }
}
