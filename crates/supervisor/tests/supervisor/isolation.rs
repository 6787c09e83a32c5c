//! What a program cannot reach of the host, although a read-only mount would let it.

use super::*;
use nix::sys::stat::Mode;

static PIPES: LazyLock<PathBuf> = LazyLock::new(|| compiled("pipes"));

fn output_of(options: Options) -> (String, Status) {
    run(&mut start(&Arc::new(Machine::new(options).unwrap()), 0, Nanos::ZERO), Nanos::ZERO, NEVER)
}

#[test]
fn no_call_opens_a_named_pipe_of_the_host() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("pipe");
    nix::unistd::mkfifo(&path, Mode::S_IRWXU).unwrap();
    // With both ends here, a call that gets through does not wait.
    let _ends = std::fs::File::options().read(true).write(true).open(&path).unwrap();

    let outcome = output_of(options(&PIPES, &[folder.path().to_str().unwrap()]));
    assert_eq!(outcome, ("0 opened, 71 refused".to_owned(), SUCCESS));
}

#[test]
fn every_call_opens_a_named_pipe_of_the_program() {
    let script = r#"mkfifo pipe && exec "$0" /run/node"#;
    let outcome = output_of(options(Path::new("/bin/sh"), &["-c", script, PIPES.to_str().unwrap()]));
    assert_eq!(outcome, ("71 opened, 0 refused".to_owned(), SUCCESS));
}

#[test]
fn pipes_without_a_name_and_the_devices_of_the_machine_can_be_opened() {
    let script = "for name in null zero full random urandom ptmx; do true <>/dev/$name || exit 1; done
        echo piped | cat /dev/stdin >/dev/stdout";
    assert_eq!(output_of(options(Path::new("/bin/sh"), &["-c", script])), ("piped".to_owned(), SUCCESS));
}

#[test]
fn root_cannot_read_the_variables_of_the_supervisor() {
    let script = "id -u; for id in self 1; do cat /proc/$id/environ >/dev/null && echo $id; done; true";
    let as_root = Options { user: 0, group: 0, ..options(Path::new("/bin/sh"), &["-c", script]) };
    assert_eq!(output_of(as_root), ("0\nself".to_owned(), SUCCESS));
}
