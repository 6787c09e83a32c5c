//! Tests nodes that misbehave, with a separate program. Nondeterminism must be detected. No panic, impossible request
//! or endless loop of a node may end the program.

mod findings;
mod nondeterminism;

use std::path::{Path, PathBuf};
use std::process::{Command, Output};

/// The result of a command.
struct Ran {
    code: i32,
    out: String,
    err: String,
}

/// Runs the example. `cargo test` has built it in a folder next to the program.
fn misbehaving(args: &[&str]) -> Ran {
    let folder = Path::new(env!("CARGO_BIN_EXE_splitbrain")).parent().expect("programs lie in a folder");
    let path = folder.join("examples/misbehaving").with_extension(std::env::consts::EXE_EXTENSION);
    let Output { status, stdout, stderr } = Command::new(&path)
        .args(args)
        .env_remove("RUST_BACKTRACE")
        .output()
        .unwrap_or_else(|error| panic!("{}: {error}; `cargo test` builds it", path.display()));
    let text = |bytes| String::from_utf8(bytes).expect("output is UTF-8");
    Ran { code: status.code().unwrap_or(-1), out: text(stdout), err: text(stderr) }
}

/// Writes a scenario with three nodes and the additional keys `more`, and returns its path.
fn scenario(name: &str, more: &str) -> String {
    let folder: PathBuf = crate::scratch::of_test().join("misbehaving");
    std::fs::create_dir_all(&folder).unwrap();
    let path = folder.join(name).with_extension("json");
    let text = format!("{{ \"about\": \"x\", \"protocol\": \"misbehaving\", \"nodes\": 3, {more} }}\n");
    std::fs::write(&path, text).unwrap();
    path.to_str().unwrap().to_owned()
}

/// Keys for one second of simulated time, with clients, duplicate messages and crashes.
const TIMED: &str = r#"
    "network": { "latency": { "uniform": ["1ms", "10ms"] }, "duplication": 0.2 },
    "faults": [ { "crash": { "every": "300ms", "target": "random", "for": "50ms" } } ],
    "workload": { "clients": 2, "operations": 40 }, "run": { "for": "1s" }"#;
