//! Checks that commands write files completely or not at all, and that they replace only regular files.
#![cfg(unix)]

use crate::{HAPPY_PATH, Ran, VOTE_NOT_PERSISTED, folder, program, splitbrain};
use splitbrain::registry::built_in;
use splitbrain_experiment::{Checkpoint, Experiment, Identity, Sample};
use splitbrain_scenario::Strict;
use std::fs;
use std::os::unix::fs::{FileTypeExt, PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

const CHART: &str = "scenarios/charts/keys-moved.json";

/// Writes a single file: a scenario that replays a violation.
fn explore(out: &Path) -> Ran {
    splitbrain(&["explore", "-q", VOTE_NOT_PERSISTED, "--set", "nodes=3", "--out", out.to_str().unwrap()])
}

fn run(out: &Path) -> Ran {
    splitbrain(&["run", "-q", HAPPY_PATH, "--seed", "1", "--out", out.to_str().unwrap()])
}

fn chart(out: &Path) -> Ran {
    splitbrain(&["chart", "-q", CHART, "--seeds", "0..2", "--out", out.to_str().unwrap()])
}

fn refused(ran: &Ran, path: &Path, why: &str) {
    assert_eq!(ran.code, 2, "{path:?}: {}{}", ran.out, ran.err);
    let error = ran.err.lines().last().unwrap_or_default();
    assert!(error.starts_with("error: ") && error.contains(path.to_str().unwrap()), "{path:?}: {}", ran.err);
    assert!(error.contains(why) && !ran.err.contains("panicked"), "{path:?}: {}", ran.err);
}

/// Returns the sorted names in a folder, including temporary files.
fn names(folder: &Path) -> Vec<String> {
    let mut names: Vec<_> =
        fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect();
    names.sort();
    names
}

fn fifo(path: &Path) {
    assert!(Command::new("mkfifo").arg(path).status().unwrap().success());
}

#[test]
fn what_is_no_regular_file_is_not_replaced() {
    let root = folder("targets");
    let victim = root.join("victim");
    fs::write(&victim, "precious").unwrap();
    let link = root.join("link");
    symlink(&victim, &link).unwrap();
    refused(&explore(&link), &link, "it is a symbolic link");
    let dangling = root.join("dangling");
    symlink(root.join("nothing"), &dangling).unwrap();
    refused(&explore(&dangling), &dangling, "it is a symbolic link");
    let folder = root.join("folder");
    fs::create_dir(&folder).unwrap();
    refused(&explore(&folder), &folder, "it is a directory");
    let protected = root.join("protected");
    fs::write(&protected, "precious").unwrap();
    fs::set_permissions(&protected, fs::Permissions::from_mode(0o444)).unwrap();
    refused(&explore(&protected), &protected, "it is write-protected");
    let socket = root.join("socket");
    let _listens = std::os::unix::net::UnixListener::bind(&socket).unwrap();
    refused(&explore(&socket), &socket, "it is not a regular file");
    refused(&explore(Path::new("-")), Path::new("-"), "use /dev/stdout");
    assert_eq!(fs::read_to_string(&victim).unwrap(), "precious");
    assert_eq!(fs::read_to_string(&protected).unwrap(), "precious");
    assert!(fs::symlink_metadata(&link).unwrap().is_symlink() && fs::symlink_metadata(&dangling).unwrap().is_symlink());
    assert!(fs::symlink_metadata(&socket).unwrap().file_type().is_socket());
    assert_eq!(names(&root), ["dangling", "folder", "link", "protected", "socket", "victim"]);
}

/// `new` never replaces anything, not even a link to a missing file.
#[test]
fn a_new_scenario_replaces_nothing() {
    let root = folder("new-targets");
    let link = root.join("link");
    symlink(root.join("nothing"), &link).unwrap();
    for path in [&link, &root] {
        let ran = splitbrain(&["new", "echo", "--out", path.to_str().unwrap()]);
        refused(&ran, path, "already exists; not overwriting");
    }
    assert_eq!(names(&root), ["link"]);
    assert_eq!(splitbrain(&["new", "echo", "--out", "/dev/null"]).code, 0);
}

#[test]
fn a_stream_takes_what_is_written_and_stays_one() {
    let root = folder("streams");
    let expected = root.join("expected");
    assert_eq!(explore(&expected).code, 0);
    let expected = fs::read_to_string(expected).unwrap();
    let pipe = root.join("pipe");
    fifo(&pipe);
    let reader = Command::new("cat").arg(&pipe).stdout(Stdio::piped()).spawn().unwrap();
    assert_eq!(explore(&pipe).code, 0);
    let read: Ran = reader.wait_with_output().unwrap().into();
    assert_eq!(read.out, expected);
    assert!(fs::symlink_metadata(&pipe).unwrap().file_type().is_fifo());
    // A link to a stream, such as the name of the program's own standard output.
    let ran = explore(Path::new("/dev/stdout"));
    assert!(ran.code == 0 && ran.out.contains(&expected), "{}{}", ran.out, ran.err);
    assert_eq!(explore(Path::new("/dev/null")).code, 0);
    assert!(fs::metadata("/dev/null").unwrap().file_type().is_char_device());
    refused(&explore(Path::new("/dev/full")), Path::new("/dev/full"), "No space left");
}

#[test]
fn a_file_is_replaced_whole_and_keeps_its_permissions() {
    let root = folder("replaced");
    let path = root.join("deep/er/found.json");
    assert_eq!(explore(&path).code, 0);
    let first = fs::read_to_string(&path).unwrap();
    fs::write(&path, first.clone() + &" ".repeat(1 << 20)).unwrap();
    fs::set_permissions(&path, fs::Permissions::from_mode(0o604)).unwrap();
    assert_eq!(explore(&path).code, 0);
    assert_eq!(fs::read_to_string(&path).unwrap(), first);
    assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o604);
    // The umask decides who can read a new file.
    let fresh = root.join("fresh.json");
    let mut command = Command::new("sh");
    command.args(["-c", "umask 027; exec \"$0\" new echo --out \"$1\""]).arg(program().get_program()).arg(&fresh);
    assert!(command.output().unwrap().status.success());
    assert_eq!(fs::metadata(&fresh).unwrap().permissions().mode() & 0o777, 0o640);
}

/// Several processes write the same file. All of them succeed, and the result is complete.
#[test]
#[ignore = "slow: `.ci/run slow` runs it"]
fn writers_of_one_file_do_not_meet() {
    let root = folder("together");
    let args = ["run", "-q", HAPPY_PATH, "--seed", "1", "--out"];
    let start = || program().args(args).arg(&root).stdout(Stdio::null()).stderr(Stdio::piped()).spawn().unwrap();
    for _ in 0..6 {
        let children: Vec<_> = (0..4).map(|_| start()).collect();
        for child in children {
            let ran: Ran = child.wait_with_output().unwrap().into();
            assert_eq!((ran.code, ran.err.as_str()), (0, ""));
        }
    }
    let inside = root.join("raft/happy-path/1");
    assert_eq!(names(&inside), ["history.jsonl", "requests.csv", "schedule.json", "trace.txt", "verdict.json"]);
    let verdict = fs::read_to_string(inside.join("verdict.json")).unwrap();
    assert_eq!(verdict, splitbrain(&["run", HAPPY_PATH, "--seed", "1", "--json"]).out);
}

/// Tests a path that leads through a file, and a folder in which no file can be created.
#[test]
fn every_command_names_the_path_that_cannot_be_written() {
    let root = folder("unwritable");
    let file = root.join("file");
    fs::write(&file, "precious").unwrap();
    let within = file.join("x.json");
    let new = |path: &PathBuf| splitbrain(&["new", "echo", "--out", path.to_str().unwrap()]);
    for (ran, path) in
        [(explore(&within), &within), (new(&within), &within), (run(&file), &file), (chart(&file), &file)]
    {
        refused(&ran, path, "ot a directory");
    }
    // Not even root can create files here.
    let proc = PathBuf::from("/proc/splitbrain/x.json");
    for ran in [explore(&proc), new(&proc), run(&proc), chart(&proc)] {
        refused(&ran, Path::new("/proc/splitbrain"), "cannot be written");
    }
    assert_eq!((names(&root), fs::read_to_string(&file).unwrap().as_str()), (vec!["file".to_owned()], "precious"));
}

/// Rejects names that would hide the results or put them into a different folder, before the first run.
#[test]
fn results_need_a_name() {
    let root = folder("stems");
    let text = fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(HAPPY_PATH)).unwrap();
    let experiment = fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(CHART)).unwrap();
    let out = root.join("o");
    for name in ["...json", ".json", ".hidden.json", "..json"] {
        for (command, text) in [("run", &text), ("chart", &experiment)] {
            let path = root.join(name);
            fs::write(&path, text).unwrap();
            let args = [command, "-q", path.to_str().unwrap(), "--out", out.to_str().unwrap(), "--seeds", "0..1"];
            refused(&splitbrain(&args), &path, "a name that does not begin with a dot");
        }
    }
    let twins: Vec<PathBuf> = ["a/x.json", "b/x.json"].iter().map(|name| root.join(name)).collect();
    for path in &twins {
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, &experiment).unwrap();
    }
    let [one, other] = [&twins[0], &twins[1]].map(|path| path.to_str().unwrap());
    let ran = splitbrain(&["chart", "-q", one, other, "--seeds", "0..2", "--out", out.to_str().unwrap()]);
    refused(&ran, &out.join("x.svg"), "would both write");
    assert!(ran.err.contains(one) && ran.err.contains(other), "{}", ran.err);
    assert!(!out.exists());
}

/// If a chart cannot be written, its samples are saved. The next attempt uses them.
#[test]
fn a_chart_forgets_its_samples_only_when_its_files_are_there() {
    let out = folder("kept");
    symlink("/dev/full", out.join("keys-moved.svg")).unwrap();
    refused(&chart(&out), &out.join("keys-moved.svg"), "No space left");
    let kept = fs::read_to_string(out.join(".keys-moved.partial")).unwrap();
    assert!(kept.lines().count() > 10, "{kept}");
    fs::remove_file(out.join("keys-moved.svg")).unwrap();
    // To prove this, save a sample that no run can produce. It must appear in the numbers of the chart.
    let program = Identity::of(fs::File::open(env!("CARGO_BIN_EXE_splitbrain")).unwrap()).unwrap();
    let seeds = Some("0..2".parse().unwrap());
    let chart_file = Path::new(env!("CARGO_MANIFEST_DIR")).join(CHART);
    let experiment = Experiment::of(&built_in(), Strict::read(&chart_file).unwrap(), seeds).unwrap();
    let mut odd = Checkpoint::in_file(&out.join(".keys-moved.partial"), Some(program)).unwrap();
    odd.keep(&experiment, &experiment.points[0], &[Sample::Share(77, 100); 2]).unwrap();
    let ran = chart(&out);
    assert_eq!(ran.code, 5, "two seeds test no law: {}{}", ran.out, ran.err);
    assert_eq!(names(&out), ["keys-moved.csv", "keys-moved.png", "keys-moved.svg"]);
    let csv = fs::read_to_string(out.join("keys-moved.csv")).unwrap();
    assert!(csv.lines().nth(1).unwrap().contains(",0.77,"), "{csv}");
}

/// Files that belong together are either all new or all old.
#[test]
fn a_failure_leaves_no_mixture_of_old_and_new_files() {
    let root = folder("mixture");
    // An empty file may be replaced, and a full device fails only after the work.
    symlink("/dev/full", root.join("keys-moved.csv")).unwrap();
    fs::write(root.join("keys-moved.svg"), "").unwrap();
    refused(&chart(&root), &root.join("keys-moved.csv"), "No space left");
    assert_eq!(fs::read_to_string(root.join("keys-moved.svg")).unwrap(), "");
    assert_eq!(names(&root), [".keys-moved.partial", "keys-moved.csv", "keys-moved.svg"]);
    let inside = root.join("raft/happy-path/1");
    fs::create_dir_all(&inside).unwrap();
    symlink("/dev/full", inside.join("schedule.json")).unwrap();
    fs::write(inside.join("verdict.json"), "").unwrap();
    refused(&run(&root), &inside.join("schedule.json"), "No space left");
    assert_eq!(fs::read_to_string(inside.join("verdict.json")).unwrap(), "");
    assert_eq!(names(&inside), ["schedule.json", "verdict.json"]);
}

/// Saved samples are read only from a regular file, because a FIFO or a device may never end.
#[test]
fn samples_are_read_from_a_regular_file_only() {
    let root = folder("odd-samples");
    let partial = root.join(".keys-moved.partial");
    fifo(&partial);
    refused(&chart(&root), &partial, "it is not a regular file");
    fs::remove_file(&partial).unwrap();
    symlink("/dev/zero", &partial).unwrap();
    refused(&chart(&root), &partial, "it is not a regular file");
    assert_eq!(names(&root), [".keys-moved.partial"]);
}

/// The name of a scenario becomes part of its id and of commands, so it must be valid UTF-8. Otherwise two different
/// names could look the same.
#[test]
fn names_that_are_not_text_are_refused() {
    use std::os::unix::ffi::OsStrExt;
    let root = folder("not-text");
    let path = root.join(std::ffi::OsStr::from_bytes(b"\xe9.json"));
    fs::copy(Path::new(env!("CARGO_MANIFEST_DIR")).join(HAPPY_PATH), &path).unwrap();
    let commands = [&["run"][..], &["validate"], &["trace"], &["new", "echo", "--out"]];
    for args in commands {
        let ran: Ran = program().args(args).arg(&path).output().unwrap().into();
        assert_eq!((ran.code, ran.out.as_str()), (2, ""), "{args:?}");
        assert!(ran.err.contains("the name of the file must be UTF-8"), "{args:?}: {}", ran.err);
    }
}
