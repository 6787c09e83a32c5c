//! `replay`: repeats recorded failures, and says which still occur.

use crate::args::ReplayArgs;
use crate::failures::replay;
use crate::files::json_files;
use crate::output::{Failure, print};
use splitbrain_core::spec::escape::joined;
use splitbrain_registry::Entry;

pub(crate) fn run(entries: &[Entry], args: &ReplayArgs) -> Result<u8, Failure> {
    let mut paths = Vec::new();
    for path in &args.failures {
        paths.extend(if path.is_dir() { json_files(path)? } else { vec![path.clone()] });
    }

    let mut failing = 0;
    for path in paths {
        let (fails, line) = replay(entries, &path, args.update)?;
        print(&joined([line]))?;
        failing += u64::from(fails);
    }
    Ok(u8::from(failing > 0))
}
