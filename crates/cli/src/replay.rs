//! `replay`: repeats recorded failures, and says which still occur.

use crate::args::ReplayArgs;
use crate::catalog::Catalog;
use crate::failures::{replay, text_of};
use crate::files::json_files;
use crate::output::{Failure, print, print_json};
use splitbrain_core::spec::escape::joined;

pub(crate) fn run(catalog: &Catalog, args: &ReplayArgs) -> Result<u8, Failure> {
    let mut paths = Vec::new();
    for path in &args.failures {
        paths.extend(if path.is_dir() {
            json_files(path)?
        } else {
            vec![catalog.file(path).unwrap_or_else(|| path.clone())]
        });
    }

    let (mut fails, mut results) = (false, Vec::new());
    for path in paths {
        let text = catalog.text(&path).map_or_else(|| text_of(&path), |text| Ok(text.to_owned()))?;
        let replayed = replay(catalog, &path, &text, args.update)?;
        fails |= replayed.fails;
        if args.json { results.push(replayed.json) } else { print(&joined([replayed.line]))? }
    }
    if args.json {
        print_json(&results.into())?;
    }
    Ok(u8::from(fails))
}
