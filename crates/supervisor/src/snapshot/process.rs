//! What the kernel knows about a process and its threads, apart from their memory and their descriptors.

use super::{require, unsupported};
use crate::inject::{AtCall, rewound};
use crate::memory::Memory;
use crate::program::Program;
use crate::tasks::Tasks;
use crate::thread::{self, Pending};
use crate::{lifecycle, sys};
use nix::errno::Errno;
use nix::libc::{self, user_regs_struct};
use nix::sys::ptrace;
use nix::unistd::Pid;
use std::fs::{read, read_link, read_to_string};
use std::io;
use std::os::unix::ffi::OsStringExt;

/// The sizes of the kernel's `sigaction`, `stack_t`, set of signals and `seminfo`.
const ACTION: usize = 32;
const SIGNAL_STACK: usize = 24;
const SIGNAL_SET: u64 = 8;
const SEMAPHORE_INFO: usize = 40;
/// The number of resources in getrlimit(2).
const RESOURCES: u64 = 16;

pub struct ProcessState {
    threads: Vec<ThreadState>,
    /// The number of IDs that are used up.
    threads_created: u32,
    /// The signals that have another action than at the start, with that.
    actions: Vec<(u64, [u8; ACTION])>,
    limits: Vec<[u8; 16]>,
    /// The addresses in a `prctl_mm_map`, and the auxiliary vector.
    layout: [u64; 11],
    auxiliary: Vec<u8>,
    /// With a null byte.
    folder: Vec<u8>,
    umask: u64,
    has_registered_barriers: bool,
}

struct ThreadState {
    number: u32,
    registers: user_regs_struct,
    vector_registers: Vec<u8>,
    mask: u64,
    name: [u8; 16],
    signal_stack: [u8; SIGNAL_STACK],
    /// The address and the length of the list of robust mutexes.
    robust_list: [u64; 2],
    /// The word that the kernel clears when the thread ends.
    id_address: u64,
    settings: Vec<String>,
}

/// Makes a call that writes its result to the address that it gets.
fn ask<const N: usize>(thread: AtCall, call: impl FnOnce(u64) -> nix::Result<u64>) -> nix::Result<[u8; N]> {
    thread.with_bytes(&[0; N], |address| {
        let mut answer = [0; N];
        call(address).and_then(|_| Memory(thread.id).read_into(address, &mut answer)).map(|()| answer)
    })
}

fn word(bytes: &[u8]) -> u64 {
    u64::from_le_bytes(*bytes.first_chunk().expect("the answer has a word"))
}

/// Returns some fields of proc_pid_stat(5), by their numbers there.
fn stat<const N: usize>(thread: Pid, numbers: [usize; N]) -> io::Result<[u64; N]> {
    let text = read(format!("/proc/{thread}/stat"))?;
    let text = String::from_utf8_lossy(&text);
    let fields = Vec::from_iter(text.rsplit(") ").next().unwrap_or_default().split_whitespace());
    Ok(numbers.map(|number| fields.get(number - 3).and_then(|field| field.parse::<i128>().ok()).unwrap_or(0) as u64))
}

/// Describes what must be equal in the rebuilt thread, including all that nothing here sets.
fn settings(thread: Pid) -> io::Result<Vec<String>> {
    const KEYS: [&str; 8] = ["Name:", "Umask:", "SigBlk:", "SigIgn:", "SigCgt:", "NoNewPrivs:", "Seccomp", "THP_"];
    const NICE_AND_POLICY: [usize; 2] = [19, 41];

    let status = read_to_string(format!("/proc/{thread}/status"))?;
    let own = status.lines().filter(|line| KEYS.iter().any(|key| line.starts_with(key)));
    let inner_ids =
        status.lines().filter(|line| line.starts_with("NS")).filter_map(|line| line.split('\t').next_back());
    Ok(own.chain(inner_ids).map(str::to_owned).chain([format!("{:?}", stat(thread, NICE_AND_POLICY)?)]).collect())
}

impl ProcessState {
    pub fn of(tasks: &Tasks) -> io::Result<ProcessState> {
        let first = tasks.threads[0].at_call();
        let semaphores: [u8; SEMAPHORE_INFO] =
            ask(first, |to| first.inject(libc::SYS_semctl, [0, 0, libc::SEM_INFO as u64, to]))?;
        require(semaphores[28..32] == [0; 4], "semaphores of System V")?;

        let any_child = (libc::WEXITED | libc::WNOHANG | libc::WNOWAIT | libc::__WALL) as u64;
        let child = first.inject(libc::SYS_waitid, [libc::P_ALL.into(), 0, 0, any_child]);
        require(child == Err(Errno::ECHILD), "a child that has not been collected")?;

        // Even a default action has flags, such as `SA_NOCLDWAIT`.
        let signals = (1..=64).filter(|signal| ![libc::SIGKILL, libc::SIGSTOP].contains(&(*signal as i32)));
        let action = |signal| ask(first, |to| first.inject(libc::SYS_rt_sigaction, [signal, 0, to, SIGNAL_SET]));
        let mut actions: Vec<_> = signals.map(|signal| Ok((signal, action(signal)?))).collect::<nix::Result<_>>()?;
        actions.retain(|(_, action)| *action != [0; ACTION]);
        let limit = |resource| ask(first, |to| first.inject(libc::SYS_getrlimit, [resource, to]));

        // The file lacks the end of the heap.
        let mut layout = stat(first.id, [26, 27, 45, 46, 47, 47, 28, 48, 49, 50, 51])?;
        layout[5] = first.inject(libc::SYS_brk, [0])?;

        let barrier = first.inject(libc::SYS_membarrier, [libc::MEMBARRIER_CMD_PRIVATE_EXPEDITED as u64]);
        let threads = tasks.threads.iter().map(|thread| ThreadState::of(thread.at_call(), thread.number));
        Ok(ProcessState {
            threads: threads.collect::<io::Result<_>>()?,
            threads_created: tasks.threads_created,
            actions,
            limits: (0..RESOURCES).map(limit).collect::<nix::Result<_>>()?,
            layout,
            auxiliary: read(format!("/proc/{}/auxv", first.id))?,
            folder: [read_link(format!("/proc/{}/cwd", first.id))?.into_os_string().into_vec(), vec![0]].concat(),
            umask: thread::status(first.id, ["Umask:"], 8)[0],
            has_registered_barriers: barrier.is_ok(),
        })
    }

    /// Leaves each thread stopped before the call at which the saved one had stopped.
    pub fn rebuild(&self, program: &mut Program) -> io::Result<()> {
        let first = program.tasks.threads[0].at_call();
        self.rebuild_settings(first)?;

        // Programs remember the IDs of their threads, and the kernel gives them out in order.
        for number in 2..=self.threads_created {
            match self.threads.iter().any(|thread| thread.number == number) {
                true => add_thread(first, program)?,
                false => skip_id(first, &mut program.tasks)?,
            }
        }

        for (saved, thread) in self.threads.iter().zip(&mut program.tasks.threads) {
            saved.rebuild(AtCall { id: thread.id, ..first })?;
            thread.call = Some(Pending::new(saved.registers));
        }
        Ok(())
    }

    fn rebuild_settings(&self, first: AtCall) -> nix::Result<()> {
        for (signal, action) in &self.actions {
            first.with_bytes(action, |from| first.inject(libc::SYS_rt_sigaction, [*signal, from, 0, SIGNAL_SET]))?;
        }
        for (resource, limit) in (0..).zip(&self.limits) {
            first.with_bytes(limit, |from| first.inject(libc::SYS_setrlimit, [resource, from]))?;
        }
        first.with_bytes(&self.folder, |path| first.inject(libc::SYS_chdir, [path]))?;
        first.inject(libc::SYS_umask, [self.umask])?;
        if self.has_registered_barriers {
            first.inject(libc::SYS_membarrier, [libc::MEMBARRIER_CMD_REGISTER_PRIVATE_EXPEDITED as u64])?;
        }

        // The map ends with the address and the size of the vector, and with no descriptor for another executable.
        let (size, rest) = (size_of_val(&self.layout) as u64 + 16, self.auxiliary.len() as u64 | u64::MAX << 32);
        first.with_bytes(&[&vec![0; size as usize][..], &self.auxiliary].concat(), |map| {
            Memory(first.id).put_words(map, self.layout)?;
            Memory(first.id).put_words(map + size - 16, [map + size, rest])?;
            first.inject(libc::SYS_prctl, [libc::PR_SET_MM as u64, libc::PR_SET_MM_MAP as u64, map, size]).map(drop)
        })
    }
}

/// Adds a thread that has stopped before the same call as the first one.
fn add_thread(first: AtCall, program: &mut Program) -> nix::Result<()> {
    const FLAGS: i32 = libc::CLONE_VM
        | libc::CLONE_FS
        | libc::CLONE_FILES
        | libc::CLONE_SIGHAND
        | libc::CLONE_THREAD
        | libc::CLONE_SYSVSEM;

    first.make_call(libc::SYS_clone, [FLAGS as u64, 0, 0, 0, 0, 0], &mut || {
        let id = lifecycle::adopt(program, first.id, first.id, true)?;
        ptrace::setregs(id, rewound(first.registers))?;
        sys::resume(id, 0, false).and_then(|()| sys::wait(Some(id))).map(drop)
    })?;
    Ok(())
}

/// Uses up the ID of a thread or a process that has ended. This call fails only after it has taken one.
fn skip_id(first: AtCall, tasks: &mut Tasks) -> io::Result<()> {
    const BAD_ADDRESS: u64 = 1;

    tasks.threads_created += 1;
    let flags = (libc::CLONE_VM | libc::CLONE_FILES | libc::CLONE_PIDFD) as u64;
    match first.inject(libc::SYS_clone, [flags, 0, BAD_ADDRESS]) {
        Err(Errno::EFAULT) => Ok(()),
        _ => Err(unsupported("a gap in the IDs of threads")),
    }
}

impl ThreadState {
    fn of(thread: AtCall, number: u32) -> io::Result<ThreadState> {
        require(thread::pending_signals(thread.id) == 0, "a pending signal")?;
        let robust: [u8; 16] = ask(thread, |to| thread.inject(libc::SYS_get_robust_list, [0, to, to + 8]))?;
        let id: [u8; 8] = ask(thread, |to| thread.inject(libc::SYS_prctl, [libc::PR_GET_TID_ADDRESS as u64, to]))?;

        Ok(ThreadState {
            number,
            registers: thread.registers,
            vector_registers: sys::vector_registers(thread.id)?,
            mask: sys::change_mask(thread.id, |mask| mask)?,
            name: ask(thread, |to| thread.inject(libc::SYS_prctl, [libc::PR_GET_NAME as u64, to]))?,
            signal_stack: ask(thread, |to| thread.inject(libc::SYS_sigaltstack, [0, to]))?,
            robust_list: [word(&robust), word(&robust[8..])],
            id_address: word(&id),
            settings: settings(thread.id)?,
        })
    }

    fn rebuild(&self, thread: AtCall) -> io::Result<()> {
        thread.with_bytes(&self.name, |from| thread.inject(libc::SYS_prctl, [libc::PR_SET_NAME as u64, from]))?;
        thread.with_bytes(&self.signal_stack, |from| thread.inject(libc::SYS_sigaltstack, [from, 0]))?;
        thread.inject(libc::SYS_set_tid_address, [self.id_address])?;
        if self.robust_list[0] != 0 {
            thread.inject(libc::SYS_set_robust_list, self.robust_list)?;
        }

        // The kernel reads the number and the arguments of a call again after such a stop.
        ptrace::setregs(thread.id, self.registers)?;
        sys::set_vector_registers(thread.id, &self.vector_registers)?;
        sys::change_mask(thread.id, |_| self.mask)?;
        require(settings(thread.id)? == self.settings, "the settings of this thread")
    }
}
