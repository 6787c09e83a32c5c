//! The namespaces of a node. They outlive its processes, so a restarted program finds its files.
//!
//! Nothing of a machine is in the host's file system, and the kernel ends all its processes when its first one ends.
//! That one dies with the thread that has created the machine, even after `kill -9`.

mod host_paths;
mod init;
mod mounts;
mod options;
mod saved;

pub use options::{Command, Limits, Mount, Options};
pub(crate) use saved::SavedMachine;

use crate::clock::EPOCH;
use crate::journal::Journal;
use crate::output::Channel;
use crate::times::FileTimes;
use crate::{copies, sys};
use nix::errno::Errno;
use nix::fcntl::{FcntlArg, OFlag, fcntl, open};
use nix::libc;
use nix::sys::ptrace::{self, Options as Trace};
use nix::sys::resource::{Resource, getrlimit, setrlimit};
use nix::sys::signal::{Signal, kill};
use nix::sys::socket::{UnixAddr, connect};
use nix::sys::stat::{Mode, fstat, stat};
use nix::sys::wait::{WaitPidFlag, WaitStatus, waitpid};
use nix::unistd::{Pid, write};
use splitbrain_core::node::{Nanos, SortedSet};
use splitbrain_kernel::files::{Change, Request, Tree};
use std::ffi::CStr;
use std::fmt;
use std::io::{self, PipeReader, PipeWriter, Read};
use std::os::fd::{AsFd, AsRawFd, OwnedFd};
use std::os::unix::net::UnixListener;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};

/// A file whose bytes arrive as [`Channel::Report`].
pub const REPORT_FILE: &str = "/run/report";
/// A folder in which that file has the name `sdk.jsonl`, as in Antithesis.
pub const SDK_FOLDER: &str = "/run/antithesis";
/// A script that reports `{"stop_faults":"ITS ARGUMENTS"}`.
pub const STOP_FAULTS_FILE: &str = "/run/antithesis/stop-faults";
/// The folder in which a program starts. It is empty at first.
pub const WORKING_DIRECTORY: &str = "/run/node";
/// The file with the page of the clocks.
pub const CLOCK_FILE: &str = "/run/clock";

/// The root of the file system with all its own files, except those of the working directory.
pub(crate) const PRIVATE_ROOT: &str = "/sys";
/// The file with two bytes for the next process: the index of its command, and its [`Input`].
const COMMAND_FILE: &CStr = c"/run/command";
/// The socket from which the stand-ins for TCP and UDP sockets get their other ends.
const PAIRING_SOCKET: &str = "/run/pairing";

/// The standard input of a new process.
#[derive(Clone, Copy)]
pub(crate) enum Input {
    Pipe,
    Nothing,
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

/// The real numbers of a file.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Identity {
    pub device: u64,
    pub inode: u64,
}

impl From<libc::stat> for Identity {
    fn from(status: libc::stat) -> Self {
        Identity { device: status.st_dev, inode: status.st_ino }
    }
}

/// Namespaces with a first process, which starts the program on request. Use it only on the thread that has created it.
pub struct Machine {
    pub(crate) options: Options,
    init: Init,
    /// The first process reads it, so it must be dropped after that.
    _plan: Box<init::Plan>,
    /// The program's standard input, and its other end until the input is over.
    pub(crate) input: PipeReader,
    feed: Mutex<Option<PipeWriter>>,
    /// The supervisor takes the output from the calls that write it, so these pipes stay empty.
    _unread: [PipeReader; 2],
    pub(crate) outputs: [(Identity, Channel); 3],
    pub(crate) devices: Devices,
    pub(crate) pairing: UnixListener,
    journal: Mutex<Option<Journal>>,
    times: Mutex<FileTimes>,
    /// The first program to read it draws it.
    pub(crate) boot_id: OnceLock<String>,
    /// The entries of the host's private folders that stay visible.
    kept: OnceLock<SortedSet<PathBuf>>,
}

/// The real numbers of a machine's file systems.
#[derive(Clone, Copy)]
pub struct Devices {
    pub private: u64,
    pub proc: u64,
    /// That of the working directory.
    pub data: u64,
    /// That of its pseudoterminals.
    pub terminals: u64,
    /// That of all pipes without a name.
    pub pipes: u64,
}

impl Devices {
    /// Returns whether a file is in a folder to which programs can write.
    pub fn own(&self, file: Identity) -> bool {
        file.device == self.private || file.device == self.data
    }
}

/// The first process of a machine. Dropping it ends all others.
struct Init(Pid);

/// The first processes that have been killed, and not collected yet.
static DYING: Mutex<Vec<Pid>> = Mutex::new(Vec::new());

/// Waits until all dropped machines have gone. Their processor time then counts as that of our children, as in `time`.
pub fn await_machines() {
    for init in DYING.lock().unwrap_or_else(PoisonError::into_inner).drain(..) {
        let _ = waitpid(init, None);
    }
}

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

        let plan = Box::new(init::Plan::new(&options)?);
        let streams = [input.0.as_fd(), stdout.1.as_fd(), stderr.1.as_fd()];
        let init = copies::during(|| {
            let init = plan.spawn(streams, report.as_fd());
            drop(report);
            init.inspect(|_| _ = failure.read_exact(&mut [0]))
        });
        let init = init.map_err(|error| StartError::of_namespaces("create namespaces", error))?;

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
            let [report, proc, data, terminals] =
                [REPORT_FILE, "/proc", WORKING_DIRECTORY, "/dev/pts"].map(|path| stat(&inside(init.0, path)));
            let files =
                [(fstat(&stdout.0)?, Channel::Out), (fstat(&stderr.0)?, Channel::Error), (report?, Channel::Report)];
            let devices = Devices {
                private: report?.st_dev,
                proc: proc?.st_dev,
                data: data?.st_dev,
                terminals: terminals?.st_dev,
                pipes: fstat(&stdout.0)?.st_dev,
            };
            Ok((files.map(|(file, channel)| (file.into(), channel)), devices))
        };
        let (outputs, devices) = inspect().map_err(StartError::of_tracing)?;
        let pairing = UnixListener::bind(inside(init.0, PAIRING_SOCKET));
        let pairing = pairing.map_err(|error| StartError::of_namespaces("create a socket", error))?;
        let _unread = [stdout.0, stderr.0];
        Ok(Machine {
            options,
            init,
            _plan: plan,
            input: input.0,
            feed: Mutex::new(Some(input.1)),
            _unread,
            outputs,
            devices,
            pairing,
            journal: Mutex::default(),
            times: Mutex::default(),
            boot_id: OnceLock::new(),
            kept: OnceLock::new(),
        })
    }

    /// Fills the empty working directory with these files.
    ///
    /// # Errors
    /// Returns an error if they do not fit.
    pub fn fill(&self, files: &Tree) -> Result<(), StartError> {
        self.write_files(files).map(drop)
    }

    /// Fills the empty working directory with these files. From then on, supervisors report its changes and syncs.
    ///
    /// # Errors
    /// Returns an error if the files do not fit.
    pub fn restore(&self, files: &Tree) -> Result<(), StartError> {
        *self.journal() = Some(self.write_files(files)?);
        Ok(())
    }

    fn write_files(&self, files: &Tree) -> Result<Journal, StartError> {
        let journal = Journal::restore(&self.path(WORKING_DIRECTORY), files, &mut self.times());
        journal.map_err(|error| StartError::System(format!("its files cannot be written: {error}")))
    }

    pub(crate) fn journal(&self) -> MutexGuard<'_, Option<Journal>> {
        self.journal.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Connects a new Unix socket, and returns its other end.
    pub(crate) fn connect(&self, socket: &OwnedFd) -> nix::Result<OwnedFd> {
        connect(socket.as_raw_fd(), &UnixAddr::new(&self.path(PAIRING_SOCKET))?)?;
        self.pairing.accept().map(|(far, _)| far.into()).map_err(|_| Errno::last())
    }

    pub(crate) fn times(&self) -> MutexGuard<'_, FileTimes> {
        self.times.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns how often its own files have changed.
    pub fn changes(&self) -> u64 {
        self.times().changes
    }

    pub(crate) fn feed(&self) -> MutexGuard<'_, Option<PipeWriter>> {
        self.feed.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns what programs have written through memory since it was last reported. The wall clock has advanced by
    /// `elapsed` since the start of the run.
    pub fn dirty_pages(&self, elapsed: Nanos) -> Vec<Request> {
        let mut journal = self.journal();
        let Some(journal) = journal.as_mut() else { return Vec::new() };

        // These files are open and in memory. The next sync would report an error.
        let _ = journal.find_dirty_pages(None);
        let time = i128::from(EPOCH) + i128::from(elapsed.0);
        journal.take_changes().into_iter().map(|(path, change)| Request::Change { path, change, time }).collect()
    }

    /// Writes to, shortens or removes a regular file of the working directory. No supervisor reports this change.
    ///
    /// # Errors
    /// Returns an error if the file does not exist.
    pub fn damage(&self, path: &str, change: &Change) -> io::Result<()> {
        self.journal().as_mut().map_or(Ok(()), |journal| journal.damage(&self.path(WORKING_DIRECTORY), path, change))
    }

    /// Returns the path under which the host reaches a file of the machine.
    pub fn path(&self, path: &str) -> PathBuf {
        inside(self.init.0, path)
    }

    /// Creates the process that will execute the program. It has not run yet, and its first stop is pending.
    pub(crate) fn fork(&self, command: u8, input: Input) -> nix::Result<Pid> {
        let flags = OFlag::O_WRONLY | OFlag::O_CREAT | OFlag::O_NOFOLLOW | OFlag::O_CLOEXEC;
        write(open(&self.path(&COMMAND_FILE.to_string_lossy()), flags, Mode::S_IRWXU)?, &[command, input as u8])?;
        self.run_init()?.ok_or(Errno::ECHILD)
    }

    /// Lets the first process collect those that have ended without another parent.
    pub(crate) fn reap_orphans(&self) {
        let _ = self.run_init();
    }

    /// Lets the first process run until it stops itself. Returns the child that it has created, if any.
    fn run_init(&self) -> nix::Result<Option<Pid>> {
        let (init, mut child) = (self.init.0, None);
        loop {
            sys::resume(init, 0, false)?;
            match sys::wait(Some(init))?.1 {
                status if status >> 16 == libc::PTRACE_EVENT_FORK => {
                    child = Some(Pid::from_raw(ptrace::getevent(init)? as i32))
                }
                status if libc::WSTOPSIG(status) == libc::SIGSTOP => return Ok(child),
                _ => {}
            }
        }
    }
}

/// Fills an empty folder of the host with the files of a model.
///
/// # Errors
/// Returns an error if one cannot be written.
pub fn write_files(folder: &Path, files: &Tree) -> io::Result<()> {
    Journal::restore(folder, files, &mut FileTimes::default()).map(drop)
}

fn inside(init: Pid, path: &str) -> PathBuf {
    format!("/proc/{init}/root{path}").into()
}
