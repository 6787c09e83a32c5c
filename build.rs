//! Lists the files in `scenarios/` and `examples/servers/`, so that `src/cli.rs` can build them into the program.

use std::path::Path;
use std::{env, fs, io};

fn main() -> io::Result<()> {
    // Cargo watches the whole tree, so it also notices added and removed files.
    println!("cargo::rerun-if-changed=scenarios");
    println!("cargo::rerun-if-changed=examples/servers");

    let mut paths = Vec::new();
    collect("scenarios", &mut paths)?;
    collect("examples/servers", &mut paths)?;
    paths.sort();

    let mut table = String::from("&[\n");
    for path in paths {
        let text = format!(r#"include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/", {path:?}))"#);
        table.push_str(&format!("    ({path:?}, {text}),\n"));
    }
    table.push_str("]\n");

    let out = env::var_os("OUT_DIR").expect("Cargo sets OUT_DIR");
    fs::write(Path::new(&out).join("scenarios.rs"), table)
}

/// Adds the JSON files below a folder. Skips hidden names, such as the lock files of editors.
fn collect(folder: &str, paths: &mut Vec<String>) -> io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let name = entry?.file_name();
        let Some(name) = name.to_str().filter(|name| !name.starts_with('.')) else { continue };

        let path = format!("{folder}/{name}");
        if Path::new(&path).is_dir() {
            collect(&path, paths)?;
        } else if name.ends_with(".json") {
            paths.push(path);
        }
    }
    Ok(())
}
