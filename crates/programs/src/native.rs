//! A native process on Linux, without the supervisor.
//!
//! The process gets one line at a time. It has handled the line when its input is empty and all threads of all its
//! descendants sleep. `/proc` cannot show them all at once, so it is read twice. If no thread has run in between, there
//! was a moment at which all of them slept, and only new input or a real timer can wake one.
#![expect(clippy::disallowed_types, reason = "the real time limits how long a native process may compute")]

use crate::config::Config;
use crate::process::{ASSERTIONS_VARIABLE, Lines, OUTPUTS_MAX, Output, Process, Wait, Wake, flood};
use rustix::event::{PollFd, PollFlags, Timespec, poll};
use rustix::io::{ioctl_fionbio, ioctl_fionread};
use rustix::process::{Pid, Signal, kill_process, kill_process_group};
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::evidence::evidence;
use splitbrain_scenario::isolation::Weakening;
use std::collections::VecDeque;
use std::fs;
use std::io::{self, PipeReader, PipeWriter, Read, Write};
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::path::Path;
use std::process::{Child, Command};
use std::time::{Duration, Instant};

/// The real time that a process may take for one line.
const PATIENCE: Duration = Duration::from_secs(20);

/// Returns the command that runs a program without a network, and kills all its descendants when it ends.
fn isolated(program: &Path) -> Command {
    let mut command = Command::new("unshare");
    command.args(["--map-root-user", "--net", "--pid", "--fork", "--kill-child"]).arg(program);
    command
}

/// Checks that the file can run as a native process.
pub fn check(_: &Path, config: &Config) -> Result<(), String> {
    if !Path::new("/proc/thread-self/children").exists() {
        return Err("this kernel does not list the children of processes in /proc".to_owned());
    }
    if config.isolate && !isolated(Path::new("true")).output().is_ok_and(|ran| ran.status.success()) {
        return Err(
            "`unshare` cannot create namespaces here; `--set config.isolate=false` does without them".to_owned()
        );
    }
    Ok(())
}

pub fn spawn(path: &Path, config: &Config, directory: &Path) -> io::Result<Box<dyn Process>> {
    assert!(config.weakening().is_some_and(Weakening::is_allowed), "only the command line can weaken the isolation");

    let ((input, stdin), (stdout, output), (stderr, error)) = (io::pipe()?, io::pipe()?, io::pipe()?);
    ioctl_fionbio(&stdin, true)?;
    ioctl_fionbio(&stdout, true)?;
    ioctl_fionbio(&stderr, true)?;
    let mut command = if config.isolate { isolated(path) } else { Command::new(path) };
    let assertions = tempfile::NamedTempFile::new_in(directory)?;
    command.env_clear().envs(config.host.inherited()).env(ASSERTIONS_VARIABLE, assertions.path());
    command.args(&config.args).env("PYTHONHASHSEED", "0").env("PYTHONDONTWRITEBYTECODE", "1").envs(&config.env);
    command.current_dir(directory).process_group(0).stdin(input).stdout(output).stderr(error);
    // Other nodes of the cluster may run under the supervisor.
    #[cfg(target_arch = "x86_64")]
    let child = splitbrain_supervisor::unsupervised(|| command.spawn())?;
    #[cfg(not(target_arch = "x86_64"))]
    let child = command.spawn()?;
    Ok(Box::new(Native {
        child,
        is_isolated: config.isolate,
        stdin,
        streams: [(stderr, Lines::default()), (stdout, Lines::default())],
        assertions: (assertions, Lines::default()),
        input: VecDeque::new(),
        limit: config.output.0,
    }))
}

struct Native {
    child: Child,
    is_isolated: bool,
    stdin: PipeWriter,
    /// Standard error and standard output.
    streams: [(PipeReader, Lines); 2],
    assertions: (tempfile::NamedTempFile, Lines),
    input: VecDeque<String>,
    /// The maximum number of bytes of output for one line of input.
    limit: u64,
}

impl Process for Native {
    fn give(&mut self, line: &str) {
        self.input.push_back(format!("{line}\n"));
    }

    fn resume(&mut self, _: Nanos, _: Wake) -> (Vec<Output>, Wait) {
        let mut outputs = Vec::new();
        while let Some(line) = self.input.pop_front() {
            let mut written = [Vec::new(), Vec::new()];
            let wait = self.exchange(line.as_bytes(), &mut written);
            if matches!(wait, Wait::Killed(_)) {
                return (outputs, wait);
            }
            // The order between two pipes is unknown, so the log always comes first.
            outputs.extend(self.streams[0].1.add(&written[0]).into_iter().map(Output::Log));
            outputs.extend(self.streams[1].1.add(&written[1]).into_iter().map(Output::Line));
            let mut asserted = Vec::new();
            let _ = self.assertions.0.read_to_end(&mut asserted);
            outputs.extend(self.assertions.1.add(&asserted).into_iter().map(Output::Assertion));
            if outputs.len() > OUTPUTS_MAX {
                return (Vec::new(), Wait::Killed(flood()));
            }
            if wait != Wait::Input(None) {
                return (outputs, wait);
            }
        }
        (outputs, Wait::Input(None))
    }
}

impl Native {
    /// Writes a line, and collects the output until the process waits again.
    fn exchange(&mut self, mut line: &[u8], written: &mut [Vec<u8>; 2]) -> Wait {
        let began = Instant::now();
        let mut before = None;
        while began.elapsed() < PATIENCE {
            line = &line[self.stdin.write(line).unwrap_or(0)..];
            if before.is_none() {
                let mut pipes = self.streams.each_ref().map(|(pipe, _)| PollFd::new(pipe, PollFlags::IN));
                let pause = (began.elapsed() / 4).clamp(Duration::from_micros(50), Duration::from_millis(5));
                // The result does not matter: everything is checked below.
                let _ = poll(&mut pipes, Timespec::try_from(pause).ok().as_ref());
            }
            let status = self.child.try_wait().ok().flatten();
            for ((pipe, _), bytes) in self.streams.iter().zip(written.iter_mut()) {
                // An empty pipe ends the read with an error.
                let _ = pipe.take(self.limit.saturating_add(1)).read_to_end(bytes);
            }
            if written.iter().map(Vec::len).sum::<usize>() as u64 > self.limit {
                return Wait::Killed(flood());
            }
            if let Some(status) = status {
                written[0].push(b'\n');
                return Wait::Ended(match status.code() {
                    Some(code) => evidence!("exit", "exits with code {code}"),
                    None => evidence!("signal", "dies of signal {}", status.signal().unwrap_or(0)),
                });
            }
            let has_read = line.is_empty() && ioctl_fionread(&self.stdin) == Ok(0);
            let now = has_read.then(|| self.sleepers()).flatten();
            if now.is_some() && now == before {
                return Wait::Input(None);
            }
            before = now;
        }
        Wait::Killed(evidence!("busy", "does not wait for input within {} s of real time", PATIENCE.as_secs()))
    }

    /// Returns each thread with its numbers of context switches, or `None` if one of them does not sleep.
    fn sleepers(&self) -> Option<String> {
        let mut found = String::new();
        let mut processes = vec![(self.child.id(), 0)];
        while let Some((process, depth)) = processes.pop() {
            for thread in fs::read_dir(format!("/proc/{process}/task")).ok()? {
                let thread = thread.ok()?.path();
                let status = read(&thread.join("status"))?;
                // A program need not collect its children that have ended.
                let is_left = depth > u32::from(self.is_isolated) && status.contains("\nState:\tZ");
                if !is_left && !status.contains("\nState:\tS") {
                    return None;
                }
                found.extend(status.lines().filter(|line| line.starts_with("Pid:") || line.contains("ctxt_switches")));
                processes.extend(children(&thread)?.into_iter().map(|child| (child, depth + 1)));
            }
        }
        Some(found)
    }
}

/// Reads a file of `/proc`. These report a size of 0, so `fs::read_to_string` would read them in many small parts.
fn read(path: &Path) -> Option<String> {
    let mut bytes = Vec::with_capacity(4096);
    fs::File::open(path).ok()?.take(u64::MAX).read_to_end(&mut bytes).ok()?;
    Some(String::from_utf8_lossy(&bytes).into_owned())
}

fn children(thread: &Path) -> Option<Vec<u32>> {
    read(&thread.join("children"))?.split_whitespace().map(|child| child.parse().ok()).collect()
}

impl Drop for Native {
    fn drop(&mut self) {
        let id = self.child.id();
        let inner = children(Path::new(&format!("/proc/{id}/task/{id}"))).filter(|_| self.is_isolated);
        // The end of a namespace's first process kills all others, and `unshare` waits for that. Errors only mean that
        // the processes have already ended.
        let _ = match inner.and_then(|inner| Pid::from_raw(*inner.first()? as i32)) {
            Some(first) => kill_process(first, Signal::KILL),
            None => kill_process_group(Pid::from_child(&self.child), Signal::KILL),
        };
        let _ = self.child.wait();
    }
}
