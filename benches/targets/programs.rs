//! Runs builds of splitbrain, and measures their time, memory and instructions. Needs Linux.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

/// The program in the profile that `cargo install` uses.
pub fn current() -> &'static Path {
    Path::new(env!("CARGO_BIN_EXE_splitbrain"))
}

/// Returns a path for a temporary file.
pub fn temporary(name: &str) -> PathBuf {
    Path::new(env!("CARGO_TARGET_TMPDIR")).join(name)
}

/// Returns the build that the user wants to compare with this one, such as the prebuilt program.
pub fn other() -> Option<PathBuf> {
    let path = std::env::var_os("SPLITBRAIN_BENCH_OTHER")?;
    Some(std::fs::canonicalize(path).expect("SPLITBRAIN_BENCH_OTHER is the path of a program"))
}

/// What a process has used and printed.
pub struct Usage {
    /// User and system time.
    pub seconds: f64,
    pub peak_bytes: f64,
    pub exit_code: Option<i32>,
    pub output: String,
}

/// Runs a program with the words of `args`, in the folder of the temporary files.
pub fn measure(program: &Path, args: &str) -> Usage {
    let path = temporary("output.txt");
    let file = std::fs::File::create(&path).expect("the output can be written");
    let before = seconds_of_children();
    let mut command = Command::new(program);
    let command = command.args(args.split(' ')).current_dir(temporary("")).stdout(file).stderr(Stdio::null());
    let mut child = command.spawn().expect("the program starts");

    let mut peak_bytes = 0;
    let status = loop {
        peak_bytes = peak_bytes.max(crate::peak::peak_memory_of(&child.id().to_string()));
        match child.try_wait().expect("the program is a child") {
            Some(status) => break status,
            None => std::thread::sleep(Duration::from_millis(5)),
        }
    };

    let output = std::fs::read_to_string(&path).expect("the output is text");
    Usage { seconds: seconds_of_children() - before, peak_bytes: peak_bytes as f64, exit_code: status.code(), output }
}

/// Returns the user and system time of all children that have ended.
fn seconds_of_children() -> f64 {
    const TICKS_PER_SECOND: f64 = 100.0;
    let stat = std::fs::read_to_string("/proc/self/stat").expect("this benchmark needs Linux");
    let (_, fields) = stat.rsplit_once(") ").expect("the fields follow the name");
    let ticks = fields.split(' ').skip(13).take(2).map(|ticks| ticks.parse::<f64>().expect("a number of ticks"));
    ticks.sum::<f64>() / TICKS_PER_SECOND
}

/// Runs a program under callgrind. Returns its number of instructions, and what it has printed.
pub fn count_instructions(program: &Path, args: &str) -> (f64, String) {
    let mut command = Command::new("valgrind");
    command.args(["--tool=callgrind", "--callgrind-out-file=/dev/null"]).arg(program).args(args.split(' '));
    let output = command.output().expect("counting instructions needs valgrind");

    let said = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{command:?} has failed: {said}");
    let count = said.lines().find_map(|line| line.split_once("Collected : ")?.1.trim().parse().ok());
    (count.expect("callgrind prints its count"), String::from_utf8_lossy(&output.stdout).into_owned())
}
