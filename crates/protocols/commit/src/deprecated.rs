//! Former names, for code that was written against an earlier release.

use crate::parts::participant::{Participant, Ready};
use crate::{replicated_commit, three_phase_commit, two_phase_commit};
use splitbrain_core::node::RequestId;
use splitbrain_families::atomic_commit::Txn;

impl Participant {
    #[deprecated = "use `release_locks`"]
    #[doc(hidden)]
    pub fn let_go(&mut self, txn: Txn) -> (Option<RequestId>, Vec<Ready>) {
        self.release_locks(txn)
    }
}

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
