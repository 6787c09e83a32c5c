//! `new --script`: writes a protocol in JavaScript, and the types for editors.

use crate::shared::catalog::{Catalog, SCRIPTS, stem};
use crate::shared::output::{Failure, print};
use crate::shared::write::write_new;
use splitbrain_core::text::escape::joined;
use splitbrain_core::text::names::unknown;
use splitbrain_report::text::run::{program, quoted_path};
use splitbrain_scenario::design::ScriptFile;
use std::path::Path;

/// The script that shows most of the language.
const USUAL: &str = "saga";
const TYPES: &str = "splitbrain.d.ts";

pub(crate) fn write(catalog: &Catalog, file: &str, from: Option<&str>) -> Result<u8, Failure> {
    if !ScriptFile::is_named_by(file) {
        return Err(Failure::Bad(format!(
            "--script: found `{file}`, expected the name of a file such as `{USUAL}.js`"
        )));
    }
    let built_in = |name: &str| {
        let wanted = format!("{SCRIPTS}/{name}");
        catalog.built_in.iter().find(|(path, _)| *path == wanted).map(|(_, text)| *text)
    };
    let Some(types) = built_in(TYPES).filter(|_| splitbrain_registry::interpreter(catalog.entries).is_some()) else {
        return Err(Failure::Bad("this program was built without scripts: use `splitbrain`".to_owned()));
    };

    let name = from.unwrap_or(USUAL).trim_end_matches(".js");
    let Some(text) = built_in(&format!("{name}.js")) else {
        let mut scripts = catalog.built_in_below(Path::new(SCRIPTS));
        scripts.retain(|path| !path.ends_with(TYPES));
        let names = Vec::from_iter(scripts.iter().map(|path| stem(path)));
        return Err(Failure::Bad(format!("--from: {}", unknown("script", name, &names))));
    };

    write_new(Path::new(file), text)?;
    let mut lines = vec![format!("written to {file}")];
    let path = Path::new(file).with_file_name(TYPES);
    if path.symlink_metadata().is_err() {
        write_new(&path, types)?;
        lines.push(format!("written to {}: editors use it for completions", path.display()));
    }
    lines.extend([String::new(), format!("{} hunt {}", program(), quoted_path(file))]);
    print(&joined(lines)).map(|()| 0)
}
