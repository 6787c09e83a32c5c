//! The namespaces of a node. They outlive its processes, so a restarted program finds its files.
//!
//! Nothing of a machine is in the host's file system, and the kernel ends all its processes when its first one ends.
//! That one dies with the thread that has created the machine, even after `kill -9`.

mod init;
mod mounts;

use crate::supervisor::Channel;
use crate::sys;
use nix::errno::Errno;
use nix::fcntl::{FcntlArg, OFlag, fcntl};
use nix::libc;
use nix::sys::ptrace::{self, Options as Trace};
use nix::sys::resource::{Resource, getrlimit, setrlimit};
use nix::sys::signal::{Signal, kill};
use nix::sys::stat::{fstat, stat};
use nix::sys::wait::{WaitPidFlag, WaitStatus, waitpid};
use nix::unistd::Pid;
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fmt;
use std::io::{self, PipeReader, PipeWriter, Read};
use std::os::fd::AsFd;
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};

/// A file whose bytes arrive as [`Channel::Report`].
pub const REPORT_FILE: &str = "/run/report";
/// The folder in which a program starts. It is empty at first.
pub const WORKING_DIRECTORY: &str = "/run/node";
/// The file with the page of the clocks.
pub const CLOCK_FILE: &str = "/run/clock";

/// A program and its surroundings.
#[derive(Clone, Debug)]
pub struct Options {
    /// The absolute path of the executable file.
    pub program: PathBuf,
    /// Its arguments.
    pub arguments: Vec<OsString>,
    /// Its whole environment.
    pub environment: BTreeMap<OsString, OsString>,
    /// Paths of the host that stay visible although they are in a private folder, such as `/tmp`.
    pub visible: Vec<PathBuf>,
    /// The name of the machine.
    pub host_name: String,
    /// The ID of the program's first process.
    pub first_process: u32,
    /// The number of processors that the program sees, from 1 to 64.
    pub processors: u32,
    /// Whether threads now and then lose their processor for up to a millisecond.
    pub preempts: bool,
    /// The real seconds for which a thread may compute or block without a call that the supervisor sees.
    pub patience: u32,
    /// The number of bytes that the program may write before it waits again.
    pub output_max: u64,
}

/// Why a program cannot start.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StartError {
    /// This system does not allow something that the supervisor needs. The text says what to enable.
    System(String),
    /// The program is to blame.
    Program(String),
}

impl fmt::Display for StartError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (StartError::System(why) | StartError::Program(why)) = self;
        f.write_str(why)
    }
}

impl std::error::Error for StartError {}

const NEEDS_NAMESPACES: &str = "it needs Linux 5.12 with user namespaces: set `user.max_user_namespaces` above 0, on \
    Ubuntu `kernel.apparmor_restrict_unprivileged_userns` to 0, and in a container use `--privileged`";
const NEEDS_PTRACE: &str = "it needs ptrace and seccomp: set `kernel.yama.ptrace_scope` to 0 or 1, in a container \
    use `--cap-add SYS_PTRACE`, and do not run splitbrain under a debugger that follows children";

impl StartError {
    fn of_namespaces(action: &str, error: impl fmt::Display) -> Self {
        StartError::System(format!("the supervisor cannot {action} ({error}); {NEEDS_NAMESPACES}"))
    }

    pub(crate) fn of_tracing(error: impl fmt::Display) -> Self {
        StartError::System(format!("the supervisor cannot trace a process ({error}); {NEEDS_PTRACE}"))
    }
}

/// The device and the inode of a file.
pub type Identity = (u64, u64);

/// Namespaces with a first process, which starts the program on request. Use it only on the thread that has created it.
pub struct Machine {
    pub(crate) options: Options,
    init: Init,
    /// Both ends of the program's standard input.
    pub(crate) input: (PipeReader, PipeWriter),
    /// The supervisor takes the output from the calls that write it, so these pipes stay empty.
    _unread: [PipeReader; 2],
    pub(crate) outputs: [(Identity, Channel); 3],
    /// The devices of the private folders and of `/proc`.
    pub(crate) devices: [u64; 2],
}

/// The first process of a machine. Dropping it ends all others.
struct Init(Pid);

/// The first processes that have been killed, and not collected yet.
static DYING: Mutex<Vec<Pid>> = Mutex::new(Vec::new());

impl Drop for Init {
    fn drop(&mut self) {
        // The kernel takes milliseconds to remove the mounts, so nobody waits for that.
        let _ = kill(self.0, Signal::SIGKILL);
        let mut dying = DYING.lock().unwrap_or_else(PoisonError::into_inner);
        dying.push(self.0);
        dying.retain(|init| waitpid(*init, Some(WaitPidFlag::WNOHANG)) == Ok(WaitStatus::StillAlive));
    }
}

impl Machine {
    /// Creates the namespaces. This runs nothing of the program.
    ///
    /// # Errors
    /// Returns an error if the system does not allow it, or if an option contains a null byte.
    pub fn new(options: Options) -> Result<Machine, StartError> {
        // Each node takes about ten descriptors of this process.
        let _ = getrlimit(Resource::RLIMIT_NOFILE).map(|(_, most)| setrlimit(Resource::RLIMIT_NOFILE, most, most));
        let pipe = || io::pipe().map_err(|error| StartError::System(format!("no pipe can be created: {error}")));
        let (input, stdout, stderr, (mut failure, report)) = (pipe()?, pipe()?, pipe()?, pipe()?);

        let plan = init::Plan::new(&options)?;
        let namespaces = libc::CLONE_NEWUSER
            | libc::CLONE_NEWPID
            | libc::CLONE_NEWNS
            | libc::CLONE_NEWNET
            | libc::CLONE_NEWUTS
            | libc::CLONE_NEWIPC;
        let streams = [input.0.as_fd(), stdout.1.as_fd(), stderr.1.as_fd()];
        let init = sys::fork(namespaces, &mut || plan.run(streams, report.as_fd()));
        let init = init.map_err(|error| StartError::of_namespaces("create namespaces", error))?;
        drop(report);

        // It stops when it is ready, and exits otherwise.
        if !sys::wait(Some(init)).is_ok_and(|(_, status)| libc::WIFSTOPPED(status)) {
            let mut bytes = [[0; 4]; 2];
            let _ = failure.read_exact(bytes.as_flattened_mut());
            let [step, error] = bytes.map(i32::from_le_bytes);
            return Err(plan.failure(step as usize, Errno::from_raw(error)));
        }
        let init = Init(init);

        let inspect = || -> nix::Result<_> {
            ptrace::setoptions(init.0, Trace::PTRACE_O_EXITKILL | Trace::PTRACE_O_TRACEFORK)?;
            fcntl(&input.1, FcntlArg::F_SETFL(OFlag::O_NONBLOCK))?;
            let [report, proc] = [REPORT_FILE, "/proc"].map(|path| stat(&inside(init.0, path)));
            let files =
                [(fstat(&stdout.0)?, Channel::Out), (fstat(&stderr.0)?, Channel::Error), (report?, Channel::Report)];
            Ok((files.map(|(file, channel)| ((file.st_dev, file.st_ino), channel)), [report?.st_dev, proc?.st_dev]))
        };
        let (outputs, devices) = inspect().map_err(StartError::of_tracing)?;
        Ok(Machine { options, init, input, _unread: [stdout.0, stderr.0], outputs, devices })
    }

    /// Returns the path under which the host reaches a file of the machine.
    pub(crate) fn path(&self, path: &str) -> PathBuf {
        inside(self.init.0, path)
    }

    /// Creates the process that will execute the program. It has not run yet, and its first stop is pending.
    pub(crate) fn fork(&self) -> nix::Result<Pid> {
        loop {
            // The first process stays stopped within its `fork` until the next start. It needs no signal.
            sys::resume(self.init.0, 0, false)?;
            if sys::wait(Some(self.init.0))?.1 >> 16 == libc::PTRACE_EVENT_FORK {
                return Ok(Pid::from_raw(ptrace::getevent(self.init.0)? as i32));
            }
        }
    }
}

fn inside(init: Pid, path: &str) -> PathBuf {
    format!("/proc/{init}/root{path}").into()
}
