//! The library interface of b049b61. This release had no features, so one list contains all paths.

#[rustfmt::skip]
#[allow(clippy::all, unused_variables, reason = "generated code")]
mod paths {
    mod cli;
}

use splitbrain::engine::{fault::Target, plan::Whom, record::What, schedule::Happening};
use splitbrain::experiment::Promise;
use splitbrain::node::Purpose;
use splitbrain::protocols::raft;
use splitbrain::scenario::Runnable;
use splitbrain::spec::atomic_commit::Op;
use std::collections::BTreeMap;

/// Constants and functions replace these variants, so `use` cannot import them.
fn renamed_variants(old: (Purpose, Target, Whom, Promise)) {
    let _ = matches!(old, (Purpose::Core, Target::Teller, Whom::Teller, Promise::Nothing));
    let _ = (What::Spared, Happening::<Op>::Rot, Happening::<Op>::Doom);
}

/// Method calls find these through `Deref` and a supertrait.
fn moved_methods(disk: &raft::Disk, runnable: &dyn Runnable) {
    let _ = (disk.entry(disk.last_index()), disk.term_at(disk.snapshot_index()), disk.configuration());
    let _ = disk.entries_after(disk.begin_of(disk.last_term()), 1);
    let _ = runnable.run(0, false);
}

fn gather_accepts_a_standard_map(op: &Op) {
    splitbrain::parts::intake::gather(op, 1, &BTreeMap::new());
}
