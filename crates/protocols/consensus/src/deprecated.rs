//! Former names, for code that was written against an earlier release.

use crate::paxos;
use crate::v1::{multi_paxos, raft};

impl multi_paxos::Config {
    #[deprecated = "use `Bugs::makes`"]
    #[doc(hidden)]
    pub fn has(&self, bug: multi_paxos::Bug) -> bool {
        self.bugs.iter().any(|planted| *planted == bug)
    }
}

impl paxos::Config {
    #[deprecated = "use `Bugs::makes`"]
    #[doc(hidden)]
    pub fn has(&self, bug: paxos::Bug) -> bool {
        self.bugs.iter().any(|planted| *planted == bug)
    }
}

impl raft::Config {
    #[deprecated = "use `Bugs::makes`"]
    #[doc(hidden)]
    pub fn has(&self, bug: raft::Bug) -> bool {
        self.bugs.iter().any(|planted| *planted == bug)
    }
}
