//! Keeps `docs/system-calls.md` equal to the table. `SNAPSHOTS=overwrite` rewrites it.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use splitbrain_supervisor::{SYSTEM_CALLS, Treatment};

const HEAD: &str = "# System calls

What the supervisor of [native programs](machine-model.md) does with each system call of Linux 6.17 on x86-64. It
answers a *simulated* call itself, or lets the kernel do so once the call cannot block. An *unsupported* call makes the
run undecided. Newer calls fail with `ENOSYS`.

| treatment | group | calls |
|---|---|---|
";

#[test]
fn the_manual_lists_every_call() {
    let mut page = HEAD.to_owned();
    for (treatment, about, calls) in SYSTEM_CALLS {
        let treatment = match treatment {
            Treatment::Simulated => "simulated".to_owned(),
            Treatment::Refused(error) => format!("simulated: fails with `{error:?}`"),
            Treatment::Passed => "passed through".to_owned(),
            Treatment::Noted => "passed through; most prevent a snapshot".to_owned(),
            Treatment::Unsupported => "unsupported".to_owned(),
        };
        let names: Vec<&str> = calls.iter().map(|(name, _)| *name).collect();
        page += &format!("| {treatment} | {about} | `{}` |\n", names.join("`, `"));
    }

    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/system-calls.md");
    if std::env::var_os("SNAPSHOTS").is_some_and(|value| value == "overwrite") {
        std::fs::write(path, &page).unwrap();
    }
    assert_eq!(std::fs::read_to_string(path).unwrap(), page);
}
