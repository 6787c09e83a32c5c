//! Only a few files may print, or write files.

use crate::{code, source};

const DRIVER: &str = "crates/servers/src/drivers/command.rs";
// These write only to the memory of a private namespace.
const NAMESPACE: &str = "crates/cli/src/shared/travel/namespace.rs";
const UNPACK: &str = "crates/cli/src/shared/travel/packed/unpack.rs";
const OUTPUT: &str = "crates/cli/src/shared/output.rs";

/// Only two files may write output. They escape it, and they know which files may be replaced. A driver is a program
/// of its own, which prints JSON.
#[test]
fn output_has_one_way_out() {
    const WAYS: &[(&str, &[&str])] = &[
        ("println!(", &[]),
        (" print!(", &[]),
        // `exec` passes on the bytes of its program unchanged.
        ("io::stdout()", &["crates/host/src/exec/streams.rs", OUTPUT, "crates/cli/src/dispatch.rs", DRIVER]),
        // These files report panics, the seeds that cause them, and the numbers of a test that passes.
        (
            "io::stderr()",
            &[
                "src/cli.rs",
                "crates/allocator/src/lib.rs",
                "crates/host/src/exec/streams.rs",
                OUTPUT,
                "crates/engine/src/cluster/panics.rs",
                "crates/search/src/sweep/seed.rs",
                "crates/simple/src/cluster.rs",
                DRIVER,
            ],
        ),
        // The name of a test's page depends on its content, so it replaces nothing else.
        ("fs::write", &["crates/simple/src/page.rs", NAMESPACE]),
        // These files belong to a simulated machine, or to the emptied folder of an inspection.
        (
            "File::create",
            &["crates/supervisor/src/journal/restore.rs", "crates/supervisor/src/snapshot/trees.rs", NAMESPACE, UNPACK],
        ),
        // Results that resume are appended to their files, and a core file has its own mode.
        (
            "OpenOptions",
            &[
                "crates/cli/src/shared/write.rs",
                "crates/experiment/src/resume.rs",
                "crates/results/src/writer.rs",
                "crates/supervisor/src/core_file.rs",
                UNPACK,
            ],
        ),
        // Reports must join their lines with `escape::joined`. The listed files join complete texts, or data that is
        // not printed.
        (r#"join("\n")"#, &["crates/cli/src/commands/explain.rs", OUTPUT, "crates/cli/src/commands/trace.rs"]),
    ];
    for (file, text) in source() {
        let above = ["crates/cli/src/", "crates/report/src/"].iter().any(|folder| file.starts_with(folder));
        for (number, line) in code(&text) {
            for (way, allowed) in WAYS.iter().filter(|(way, _)| above || !way.starts_with("join")) {
                assert!(
                    !line.contains(way) || allowed.contains(&file.as_str()),
                    "{file}:{number}: {way}: see cli/src/shared/output.rs"
                );
            }
        }
    }
}
