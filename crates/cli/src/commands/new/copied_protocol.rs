//! `new --crate --from`: writes a crate with the source of a built-in protocol, some scenarios and all commands.

use super::clean_source::clean;
use super::rust_crate::NewCrate;
use crate::shared::catalog::{Catalog, SCENARIOS};
use crate::shared::output::Failure;
use splitbrain_core::text::names::unknown;
use splitbrain_registry::{Source, named};
use std::collections::BTreeSet;

/// The libraries of the crate, and the folders that Cargo puts next to its program.
const TAKEN: [&str; 7] = ["schemars", "serde", "serde_json", "build", "deps", "examples", "incremental"];

const NO_BUGS: &str = "\
//! Planted bugs: mistakes that `--bug NAME` switches on. This copy has none.
//!
//! To plant one, list it here. Where the code should go wrong, import `Bug` from this folder's `mod.rs`, and ask
//! `cx.config().bugs.makes(Bug::Mine)`. `caught_by` names the check that should fail; `list checks` has them all.

splitbrain::planted_bugs! {
    // Mine = \"mine\" { about: \"a node replies too early\", caught_by: \"durable-before-send\", source: \"my own\", }
}
";

pub(super) fn write(new: &NewCrate, protocol: &str, sources: &[&Source], catalog: &Catalog) -> Result<u8, Failure> {
    let source = find(protocol, sources, catalog)?;
    check_name(new.name, source, catalog)?;
    let (name, module) = (new.name, source.protocol.replace('-', "_"));

    for file in source.files {
        new.write_file(&format!("src/{}", file.path), &clean(file, source))?;
    }
    new.write_file(&format!("src/{module}/bugs.rs"), NO_BUGS)?;
    new.write_file("src/lib.rs", &library(source))?;
    new.write_file("src/main.rs", &program(name, &format!("{module}::{}", source.node)))?;
    new.write_file(".rustfmt.toml", "max_width = 120\nuse_small_heuristics = \"Max\"\n")?;

    for scenario in source.scenarios {
        let path = format!("{SCENARIOS}/{}/{scenario}.json", source.protocol);
        let (_, text) = catalog.built_in.iter().find(|(known, _)| *known == path).expect("a built-in scenario");
        let key = |protocol: &str| format!("\"protocol\": \"{protocol}\"");
        let text = text.replacen(&key(source.protocol), &key(name), 1);
        new.write_file(&format!("{SCENARIOS}/{name}/{scenario}.json"), &text)?;
    }

    new.finish(&manifest(name, &new.dependency(None)), &format!("cargo run -- hunt {name}"))
}

fn find<'s>(protocol: &str, sources: &[&'s Source], catalog: &Catalog) -> Result<&'s Source, Failure> {
    let known = named(catalog.entries, protocol).map(|entry| entry.name);
    if let Some(source) = sources.iter().find(|source| Some(source.protocol) == known) {
        return Ok(source);
    }

    let names: Vec<&str> = sources.iter().map(|source| source.protocol).collect();
    let why = match known {
        _ if sources.is_empty() => "this program has no built-in protocols: use `splitbrain` itself".to_owned(),
        Some(name) => format!("`{name}` cannot be copied: expected one of {}", names.join(", ")),
        None => unknown("protocol", protocol, &names),
    };
    Err(Failure::Bad(format!("--from: {why}")))
}

/// The protocol gets the name of the crate. It may replace its original, but no other protocol.
fn check_name(name: &str, source: &Source, catalog: &Catalog) -> Result<(), Failure> {
    let is_other = named(catalog.entries, name).is_some_and(|entry| entry.name != source.protocol);
    if is_other || TAKEN.contains(&name.replace('-', "_").as_str()) {
        let example = format!("my-{}", source.protocol);
        return Err(Failure::Bad(format!("--crate: the name `{name}` is taken: choose another, such as `{example}`")));
    }
    Ok(())
}

fn library(source: &Source) -> String {
    let modules: BTreeSet<&str> = source.files.iter().filter_map(|file| file.path.split(['/', '.']).next()).collect();
    let modules: String = modules.iter().map(|module| format!("pub mod {module};\n")).collect();
    let (protocol, start) = (source.protocol, source.protocol.replace('-', "_"));
    format!(
        "//! A copy of splitbrain's `{protocol}`, without its planted bugs. Begin with `{start}/mod.rs`.\n\n{modules}"
    )
}

fn program(name: &str, node: &str) -> String {
    format!(
        r#"//! All commands of splitbrain, with one more protocol.

use splitbrain::registry::explorable_entry;
use std::process::ExitCode;

fn main() -> ExitCode {{
    splitbrain::main(&[explorable_entry::<protocol::{node}>("{name}")])
}}
"#
    )
}

fn manifest(name: &str, dependency: &str) -> String {
    format!(
        r#"[package]
name = "{name}"
version = "0.1.0"
edition = "2024"

[lib]
name = "protocol"

[dependencies]
splitbrain = {{ {dependency} }}
schemars = "1" # describes the configuration for `explain` and for editors
serde = {{ version = "1", features = ["derive"] }} # reads it from scenarios
serde_json = "1"

[profile.dev] # a hunt needs some optimisation, and a short wait after each edit
opt-level = 1
debug = false

[profile.dev.package] # a quicker first build: these crates run once per command
"*" = {{ debug-assertions = false, incremental = false }}
splitbrain = {{ opt-level = 0, incremental = false }}
splitbrain-base = {{ opt-level = 0, incremental = false }}
splitbrain-cli = {{ opt-level = 0, incremental = false }}
splitbrain-experiment = {{ opt-level = 0, incremental = false }}
splitbrain-report = {{ opt-level = 0, incremental = false }}

[profile.release]
overflow-checks = true # release builds then find the same arithmetic errors as debug builds

[workspace] # remove this line to make the crate a member of a workspace around it
"#
    )
}
