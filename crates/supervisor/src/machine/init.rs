//! The first process of a machine, and the start of the program.
//!
//! Both run in the memory of the supervisor and must not allocate, so [`Plan::new`] prepares everything.

use super::mounts::{self, Step};
use super::{COMMAND_FILE, Command, Input, Limits, Options, StartError};
use crate::sys::{self, Stack, Strings};
use crate::table;
use nix::errno::Errno;
use nix::fcntl::{OFlag, open};
use nix::libc;
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use nix::sys::personality::{self, Persona};
use nix::sys::resource::{Resource, getrlimit, setrlimit};
use nix::sys::signal::{SigSet, Signal, kill};
use nix::sys::stat::{Mode, umask};
use nix::sys::wait::{WaitPidFlag, WaitStatus, waitpid};
use nix::sys::{prctl, ptrace};
use nix::unistd::{Pid, dup2_stdin, getpid, read, setsid, unlink, write};
use seccompiler::BpfProgram;
use std::ffi::{CString, OsStr};
use std::os::fd::{AsFd, BorrowedFd};
use std::os::unix::ffi::OsStrExt;

pub struct Plan {
    steps: Vec<Step>,
    commands: Vec<Prepared>,
    filter: BpfProgram,
    limits: Limits,
    /// Those of the first process, and of its latest child until that has executed its program.
    own_stack: Stack,
    stack_of_child: Stack,
}

struct Prepared {
    command: Strings,
    /// The command for a script without a `#!` line.
    in_shell: Strings,
    environment: Strings,
}

impl Prepared {
    fn new(given: &Command) -> Result<Prepared, StartError> {
        let strings = |texts: Vec<Vec<u8>>| {
            let texts: Result<_, _> = texts.into_iter().map(CString::new).collect();
            texts
                .map(Strings::new)
                .map_err(|_| StartError::Program("an argument or variable has a null byte".to_owned()))
        };
        let bytes = |text: &OsStr| text.as_bytes().to_vec();
        let mut command = vec![bytes(given.program.as_os_str())];
        command.extend(given.arguments.iter().map(|argument| bytes(argument)));
        let variables = given.environment.iter().map(|(name, value)| [bytes(name), bytes(value)].join(&b'='));
        Ok(Prepared {
            in_shell: strings([vec![b"/bin/sh".to_vec()], command.clone()].concat())?,
            command: strings(command)?,
            environment: strings(variables.collect())?,
        })
    }
}

impl Plan {
    pub fn new(options: &Options) -> Result<Plan, StartError> {
        let commands = options.commands.iter().map(Prepared::new).collect::<Result<_, _>>()?;
        let (own_stack, stack_of_child) = (Stack::new(), Stack::new());
        Ok(Plan {
            steps: mounts::steps(options),
            commands,
            filter: table::filter(),
            limits: options.limits,
            own_stack,
            stack_of_child,
        })
    }

    /// Explains what [`Plan::run`] has reported.
    pub fn failure(&self, step: usize, error: Errno) -> StartError {
        match self.steps.get(step) {
            Some(step) => StartError::of_namespaces(&step.to_string(), error),
            None => StartError::of_tracing(error),
        }
    }

    /// Creates the first process in new namespaces. The plan must stay where it is until that has been killed.
    pub fn spawn(&self, streams: [BorrowedFd; 3], report: BorrowedFd) -> nix::Result<Pid> {
        let namespaces = libc::CLONE_NEWUSER
            | libc::CLONE_NEWPID
            | libc::CLONE_NEWNS
            | libc::CLONE_NEWNET
            | libc::CLONE_NEWUTS
            | libc::CLONE_NEWIPC;
        self.own_stack.spawn(namespaces, move || self.run(streams, report))
    }

    /// Is the first process. Writes a byte to `report` when it has closed all other descriptors. If a step then fails,
    /// writes its number and its error, and returns.
    fn run(&self, streams: [BorrowedFd; 3], report: BorrowedFd) -> u8 {
        let Ok(report) = sys::keep_only(streams, report) else { return 1 };
        let _ = write(&report, &[0]);

        // If the supervisor has died before this setting, nobody reads the pipe any more.
        let _ = prctl::set_pdeathsig(Signal::SIGKILL);
        if poll(&mut [PollFd::new(report.as_fd(), PollFlags::empty())], PollTimeout::ZERO) == Ok(1) {
            return 1;
        }

        // Signals from the terminal are for splitbrain. `SIGCHLD` would only stop this process.
        let _ = setsid();
        let _ = SigSet::from(Signal::SIGCHLD).thread_set_mask();
        sys::reset_signals();
        umask(Mode::from_bits_truncate(0o022));

        let results = self.steps.iter().map(Step::take).chain(std::iter::once_with(ptrace::traceme));
        if let Some((step, Err(error))) = results.enumerate().find(|(_, result)| result.is_err()) {
            let _ = write(&report, [step as i32, error as i32].map(i32::to_le_bytes).as_flattened());
            return 1;
        }
        drop(report);

        loop {
            let _ = kill(getpid(), Signal::SIGSTOP);

            // Only a wait adds the processor time of a process to that of its parent, and in the end to ours.
            while !matches!(waitpid(None, Some(WaitPidFlag::WNOHANG)), Ok(WaitStatus::StillAlive) | Err(Errno::ECHILD))
            {
            }

            let mut request = [0; 2];
            if open(COMMAND_FILE, OFlag::O_RDONLY, Mode::empty()).and_then(|file| read(file, &mut request)).is_ok() {
                let program = move || self.execute(request).err().map_or(0, |error| error as u8);
                if unlink(COMMAND_FILE).and_then(|()| self.stack_of_child.spawn(0, program)).is_err() {
                    return 1;
                }
            }
        }
    }

    /// Becomes the program. The error is the exit code.
    fn execute(&self, [index, input]: [u8; 2]) -> nix::Result<()> {
        let Prepared { command, in_shell, environment } = self.commands.get(usize::from(index)).ok_or(Errno::EINVAL)?;

        if input == Input::Nothing as u8 {
            dup2_stdin(open(c"/dev/null", OFlag::O_RDONLY, Mode::empty())?)?;
        }
        setsid()?;
        SigSet::empty().thread_set_mask()?;

        // A core limit of 1 also keeps crash reporters away.
        let Limits { open_files, stack } = self.limits;
        for (resource, limit) in
            [(Resource::RLIMIT_STACK, stack), (Resource::RLIMIT_NOFILE, open_files), (Resource::RLIMIT_CORE, 1)]
        {
            let most = getrlimit(resource)?.1;
            let may_rise = resource == Resource::RLIMIT_STACK;
            setrlimit(resource, most.min(limit), if may_rise { most } else { most.min(limit) })?;
        }
        personality::set(Persona::ADDR_NO_RANDOMIZE)?;
        sys::trap_time_stamps()?;
        // A program that runs as root could otherwise read splitbrain's own variables and memory in `/proc/1`.
        sys::forbid_tracing()?;
        seccompiler::apply_filter(&self.filter).map_err(|_| Errno::last())?;

        match sys::execute(command, environment) {
            Errno::ENOEXEC => Err(sys::execute(in_shell, environment)),
            error => Err(error),
        }
    }
}
