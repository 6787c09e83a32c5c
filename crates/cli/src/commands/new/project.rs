//! `new` for the examples that consist of several files: a scenario, its driver, and perhaps an application.

use crate::shared::catalog::Catalog;
use crate::shared::output::{Failure, print};
use crate::shared::write::{Kind, claim, write_new};
use splitbrain_core::text::escape::joined;
use splitbrain_report::text::run::{program, quoted_path};
use std::path::{Path, PathBuf};

const SCENARIO: &str = "scenario.json";

/// Writes the files into a folder. If `out` names a JSON file, that is the scenario, and the others go next to it.
pub(crate) fn write(
    catalog: &Catalog,
    name: &str,
    out: Option<&Path>,
    change: &dyn Fn(&str) -> Result<String, Failure>,
) -> Result<u8, Failure> {
    let out = out.unwrap_or(Path::new(name));
    let scenario = if out.extension().is_some_and(|own| own == "json") { out.to_owned() } else { out.join(SCENARIO) };
    let folder = scenario.parent().unwrap_or(out);

    let mut files: Vec<(PathBuf, String)> = Vec::new();
    for (path, text) in catalog.project(name) {
        files.push(if path == SCENARIO { (scenario.clone(), change(text)?) } else { (folder.join(path), text.into()) });
    }
    for (place, (path, _)) in files.iter().enumerate() {
        claim(path, Kind::New)?;
        if files[..place].iter().any(|(other, _)| other == path) {
            return Err(Failure::Bad(format!("{} already exists: name another folder with --out", path.display())));
        }
    }

    let mut lines = Vec::new();
    for (path, text) in &files {
        write_new(path, text)?;
        if text.starts_with("#!") {
            crate::shared::write::make_executable(path)?;
        }
        lines.push(format!("written to {}", path.display()));
    }

    lines.push(String::new());
    lines.extend((folder != Path::new("")).then(|| format!("cd {}", quoted_path(&folder.to_string_lossy()))));
    lines.push(format!(
        "{} hunt {}",
        program(),
        quoted_path(&scenario.file_name().unwrap_or_default().to_string_lossy())
    ));
    print(&joined(lines)).map(|()| 0)
}
