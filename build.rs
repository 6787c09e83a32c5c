//! Prepares what `src/cli.rs` builds into the program: the commit, and the files in `scenarios/` and
//! `examples/servers/`, the projects in `examples/projects/`, and the scripts in `examples/scripts/`.

use std::path::Path;
use std::process::Command;
use std::{env, fs, io};

/// The number of hexadecimal digits of the commit in `--version`.
const DIGITS: usize = 10;

fn main() -> io::Result<()> {
    println!("cargo::rerun-if-env-changed=SPLITBRAIN_COMMIT");
    let given = env::var("SPLITBRAIN_COMMIT").ok().filter(|commit| !commit.is_empty());
    let commit = given.or_else(commit_of_package).or_else(commit_of_checkout);
    println!("cargo::rustc-env=SPLITBRAIN_BUILT_FROM={}", commit.as_deref().unwrap_or("unknown commit"));

    list_scenarios()
}

/// Returns the commit that `cargo package` has noted.
fn commit_of_package() -> Option<String> {
    let notes = fs::read_to_string(".cargo_vcs_info.json").ok()?;
    let (_, value) = notes.split_once("\"sha1\"")?;
    Some(value.split('"').nth(1)?.get(..DIGITS)?.to_owned())
}

fn commit_of_checkout() -> Option<String> {
    // The log changes with every commit, even while the branch is packed. A missing file would cause endless rebuilds.
    let branch = git(&["symbolic-ref", "HEAD"]);
    for name in ["HEAD", "logs/HEAD"].into_iter().chain(branch.as_deref()) {
        let path = git(&["rev-parse", "--git-path", name])?;
        if Path::new(&path).exists() {
            println!("cargo::rerun-if-changed={path}");
        }
    }

    Some(git(&["rev-parse", "HEAD"])?.get(..DIGITS)?.to_owned())
}

/// Returns the output of git. The explicit folder keeps a copy inside another repository from naming that one's commit.
fn git(args: &[&str]) -> Option<String> {
    let output = Command::new("git").arg("--git-dir=.git").args(args).output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

fn list_scenarios() -> io::Result<()> {
    // Cargo watches the whole tree, so it also notices added and removed files.
    println!("cargo::rerun-if-changed=scenarios");
    println!("cargo::rerun-if-changed=examples/servers");
    println!("cargo::rerun-if-changed=examples/projects");
    println!("cargo::rerun-if-changed=examples/scripts");

    let mut paths = Vec::new();
    collect("scenarios", &mut paths)?;
    collect("examples/servers", &mut paths)?;
    collect("examples/projects", &mut paths)?;
    collect("examples/scripts", &mut paths)?;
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

/// Adds the JSON files and the scripts below a folder. Skips hidden names, such as the lock files of editors.
fn collect(folder: &str, paths: &mut Vec<String>) -> io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let name = entry?.file_name();
        let Some(name) = name.to_str().filter(|name| !name.starts_with('.')) else { continue };

        let path = format!("{folder}/{name}");
        if Path::new(&path).is_dir() {
            collect(&path, paths)?;
        } else if [".json", ".py", ".sh", ".js", ".d.ts"].iter().any(|extension| name.ends_with(extension)) {
            paths.push(path);
        }
    }
    Ok(())
}
