//! `replay`: repeats recorded failures, and says which still occur.

use crate::args::ReplayArgs;
use crate::failures::replay;
use crate::files::json_files;
use crate::output::{Failure, print, print_json};
use splitbrain_core::spec::escape::joined;
use splitbrain_registry::Entry;

pub(crate) fn run(entries: &[Entry], args: &ReplayArgs) -> Result<u8, Failure> {
    let mut paths = Vec::new();
    for path in &args.failures {
        paths.extend(if path.is_dir() { json_files(path)? } else { vec![path.clone()] });
    }

    let (mut fails, mut results) = (false, Vec::new());
    for path in paths {
        let replayed = replay(entries, &path, args.update)?;
        fails |= replayed.fails;
        if args.json { results.push(replayed.json) } else { print(&joined([replayed.line]))? }
    }
    if args.json {
        print_json(&results.into())?;
    }
    Ok(u8::from(fails))
}
