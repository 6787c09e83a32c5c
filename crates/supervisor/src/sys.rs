//! The calls for which nix has no safe wrapper. Its `waitpid` and `cont` do not know real-time signals.
#![expect(unsafe_code, reason = "this module wraps raw system calls")]

mod spawn;
mod traps;

use nix::errno::Errno;
use nix::libc::{self, c_char, c_int, c_long};
use nix::unistd::Pid;
use std::ffi::{CStr, CString};
use std::net::Ipv4Addr;
use std::os::fd::{AsRawFd, BorrowedFd, FromRawFd, OwnedFd, RawFd};
use std::ptr::{NonNull, null, null_mut};
use std::sync::atomic::AtomicU64;

pub use spawn::Stack;
pub use traps::Traps;

/// Makes a system call.
///
/// # Safety
/// Each argument that is an address must be valid for what the call does with it.
unsafe fn call(number: c_long, [a, b, c, d, e]: [usize; 5]) -> nix::Result<c_long> {
    // SAFETY: the caller guarantees it.
    Errno::result(unsafe { libc::syscall(number, a, b, c, d, e) })
}

/// Makes a system call without addresses.
fn plain(number: c_long, [a, b, c]: [usize; 3]) -> nix::Result<c_long> {
    // SAFETY: the callers in this module pass only numbers.
    unsafe { call(number, [a, b, c, 0, 0]) }
}

/// Makes three descriptors the standard streams and `fourth` descriptor 3, and closes all others. Only for a process
/// from [`Stack::spawn`], which never drops their owners.
pub fn keep_only(streams: [BorrowedFd; 3], fourth: BorrowedFd) -> nix::Result<OwnedFd> {
    for (to, from) in streams.into_iter().chain([fourth]).enumerate() {
        plain(libc::SYS_dup2, [from.as_raw_fd() as usize, to, 0])?;
    }
    plain(libc::SYS_close_range, [4, u32::MAX as usize, 0])?;
    // SAFETY: the descriptor is open, and its earlier owner is never dropped.
    Ok(unsafe { OwnedFd::from_raw_fd(3) })
}

/// Gives all signals their default action.
pub fn reset_signals() {
    for signal in 1..32 {
        // SAFETY: this action runs no code of this program.
        unsafe { libc::signal(signal, libc::SIG_DFL) };
    }
}

/// Makes `rdtsc` raise `SIGSEGV`.
pub fn trap_time_stamps() -> nix::Result<()> {
    plain(libc::SYS_prctl, [libc::PR_SET_TSC as usize, libc::PR_TSC_SIGSEGV as usize, 0]).map(drop)
}

/// Takes the right to look into more privileged processes from all programs that this process executes.
pub fn forbid_tracing() -> nix::Result<()> {
    const CAP_SYS_PTRACE: usize = 19;
    plain(libc::SYS_prctl, [libc::PR_CAPBSET_DROP as usize, CAP_SYS_PTRACE, 0]).map(drop)
}

/// Makes a mount and all below it read-only.
pub fn make_read_only(path: &CStr) -> nix::Result<()> {
    let attributes: [u64; 4] = [libc::MOUNT_ATTR_RDONLY, 0, 0, 0];
    let (path, flags) = (path.as_ptr() as usize, libc::AT_RECURSIVE as usize);
    let arguments = [libc::AT_FDCWD as usize, path, flags, attributes.as_ptr() as usize, size_of_val(&attributes)];
    // SAFETY: the kernel reads a string and a `mount_attr`.
    unsafe { call(libc::SYS_mount_setattr, arguments) }.map(drop)
}

/// Brings up the loopback interface of this network namespace, and gives it a second address unless it has that.
pub fn add_address(address: Ipv4Addr) -> nix::Result<()> {
    let socket = new_descriptor(libc::SYS_socket, [libc::AF_INET as usize, libc::SOCK_DGRAM as usize, 0])?;
    let [a, b, c, d] = address.octets();
    let up = [libc::IFF_UP as u8, 0, 0, 0, 0, 0, 0, 0];
    let alias = [libc::AF_INET as u8, 0, 0, 0, a, b, c, d];
    let requests = [(libc::SIOCSIFFLAGS, &b"lo"[..], up), (libc::SIOCSIFADDR, b"lo:0", alias)];
    for (request, name, value) in requests.into_iter().take(if address.is_loopback() { 1 } else { 2 }) {
        let mut interface = [0; size_of::<libc::ifreq>()];
        interface[..name.len()].copy_from_slice(name);
        interface[libc::IFNAMSIZ..][..value.len()].copy_from_slice(&value);
        let arguments = [socket.as_raw_fd() as usize, request as usize, interface.as_ptr() as usize, 0, 0];
        // SAFETY: the kernel reads an `ifreq`.
        unsafe { call(libc::SYS_ioctl, arguments) }?;
    }
    Ok(())
}

/// Strings in the form that `execve` needs, so that it need not allocate.
pub struct Strings {
    pointers: Vec<*const c_char>,
    _owned: Vec<CString>,
}

// SAFETY: the pointers lead into the owned strings, which never change.
unsafe impl Send for Strings {}
// SAFETY: the same.
unsafe impl Sync for Strings {}

impl Strings {
    pub fn new(owned: Vec<CString>) -> Self {
        Strings { pointers: owned.iter().map(|text| text.as_ptr()).chain([null()]).collect(), _owned: owned }
    }
}

/// Executes the first of the arguments. Returns only if that fails.
pub fn execute(arguments: &Strings, environment: &Strings) -> Errno {
    // SAFETY: both lists end with a null pointer and own their strings.
    unsafe { libc::execve(arguments.pointers[0], arguments.pointers.as_ptr(), environment.pointers.as_ptr()) };
    Errno::last()
}

/// Waits for the next change of a thread, or of any that this thread traces. Returns the thread and its raw status.
pub fn wait(thread: Option<Pid>) -> nix::Result<(Pid, c_int)> {
    let (id, flags) = thread.map_or((-1, libc::__WNOTHREAD), |thread| (thread.as_raw(), 0));
    let mut status = 0;
    loop {
        // SAFETY: the kernel writes one integer.
        match Errno::result(unsafe { libc::waitpid(id, &raw mut status, libc::__WALL | flags) }) {
            Err(Errno::EINTR) => {}
            changed => return Ok((Pid::from_raw(changed?), status)),
        }
    }
}

/// Lets a stopped thread continue with a signal, or with none for 0.
pub fn resume(thread: Pid, signal: c_int, stops_after_call: bool) -> nix::Result<()> {
    let request = if stops_after_call { libc::PTRACE_SYSCALL } else { libc::PTRACE_CONT };
    // SAFETY: these requests take no address.
    unsafe { call(libc::SYS_ptrace, [request as usize, thread.as_raw() as usize, 0, signal as usize, 0]) }.map(drop)
}

/// Sets the blocked signals of a stopped thread, and returns the former ones.
pub fn change_mask(thread: Pid, change: impl FnOnce(u64) -> u64) -> nix::Result<u64> {
    let request = |request: u32, mut mask: u64| {
        // SAFETY: the kernel reads or writes one word.
        unsafe { call(libc::SYS_ptrace, [request as usize, thread.as_raw() as usize, 8, &raw mut mask as usize, 0]) }?;
        Ok(mask)
    };
    let former = request(libc::PTRACE_GETSIGMASK, 0)?;
    request(libc::PTRACE_SETSIGMASK, change(former)).and(Ok(former))
}

/// Makes a request of ptrace about the set of all floating-point and vector registers. Returns its size.
fn request_vector_registers(request: u32, thread: Pid, bytes: &mut [u8]) -> nix::Result<usize> {
    const NT_X86_XSTATE: usize = 0x202;

    let mut room = libc::iovec { iov_base: bytes.as_mut_ptr().cast(), iov_len: bytes.len() };
    let arguments = [request as usize, thread.as_raw() as usize, NT_X86_XSTATE, &raw mut room as usize, 0];
    // SAFETY: the kernel reads or writes at most these bytes, and the `iovec`.
    unsafe { call(libc::SYS_ptrace, arguments) }.map(|_| room.iov_len)
}

/// Returns those registers of a stopped thread.
pub fn vector_registers(thread: Pid) -> nix::Result<Vec<u8>> {
    let mut bytes = vec![0; 16 << 10];
    request_vector_registers(libc::PTRACE_GETREGSET, thread, &mut bytes).map(|size| bytes[..size].to_vec())
}

/// Returns the `siginfo_t` of the signal for which a thread has stopped.
pub fn signal_information(thread: Pid) -> nix::Result<[u8; size_of::<libc::siginfo_t>()]> {
    let mut bytes = [0; _];
    let arguments = [libc::PTRACE_GETSIGINFO as usize, thread.as_raw() as usize, 0, bytes.as_mut_ptr() as usize, 0];
    // SAFETY: the kernel writes one such structure.
    unsafe { call(libc::SYS_ptrace, arguments) }.map(|_| bytes)
}

pub fn set_vector_registers(thread: Pid, bytes: &[u8]) -> nix::Result<()> {
    request_vector_registers(libc::PTRACE_SETREGSET, thread, &mut bytes.to_vec()).map(drop)
}

/// Returns whether two descriptors have the same open file description.
pub fn is_same_file(one: &OwnedFd, other: &OwnedFd) -> nix::Result<bool> {
    const KCMP_FILE: usize = 0;

    let own = std::process::id() as usize;
    // SAFETY: this comparison takes only numbers.
    unsafe { call(libc::SYS_kcmp, [own, own, KCMP_FILE, one.as_raw_fd() as usize, other.as_raw_fd() as usize]) }
        .map(|order| order == 0)
}

/// Makes a running thread stop for its tracer.
pub fn interrupt(thread: Pid) -> nix::Result<()> {
    plain(libc::SYS_tkill, [thread.as_raw() as usize, libc::SIGSTOP as usize, 0]).map(drop)
}

/// Lets a descriptor refer to another file.
pub fn replace(old: &OwnedFd, new: OwnedFd) -> nix::Result<()> {
    plain(libc::SYS_dup3, [new.as_raw_fd() as usize, old.as_raw_fd() as usize, libc::O_CLOEXEC as usize]).map(drop)
}

/// Sends the signal of a timer to a process, or to one of its threads.
pub fn send_timer_signal(process: Pid, thread: Option<Pid>, signal: c_int, (id, value): (u64, u64)) -> nix::Result<()> {
    let mut info = [0u64; 16];
    info[..4].copy_from_slice(&[signal as u64, u64::from(libc::SI_TIMER as u32), id, value]);
    let (process, signal, info) = (process.as_raw() as usize, signal as usize, info.as_ptr() as usize);
    let (number, arguments) = match thread {
        Some(thread) => (libc::SYS_rt_tgsigqueueinfo, [process, thread.as_raw() as usize, signal, info, 0]),
        None => (libc::SYS_rt_sigqueueinfo, [process, signal, info, 0, 0]),
    };
    // SAFETY: the kernel reads a `siginfo_t` of 128 bytes.
    unsafe { call(number, arguments) }.map(drop)
}

fn new_descriptor(number: c_long, arguments: [usize; 3]) -> nix::Result<OwnedFd> {
    // SAFETY: all callers name a call that returns a new descriptor.
    plain(number, arguments).map(|new| unsafe { OwnedFd::from_raw_fd(new as RawFd) })
}

/// Returns a descriptor for a process.
pub fn open_process(process: Pid) -> nix::Result<OwnedFd> {
    new_descriptor(libc::SYS_pidfd_open, [process.as_raw() as usize, 0, 0])
}

/// Duplicates a descriptor of another process.
pub fn copy_descriptor(process: BorrowedFd, descriptor: RawFd) -> nix::Result<OwnedFd> {
    new_descriptor(libc::SYS_pidfd_getfd, [process.as_raw_fd() as usize, descriptor as usize, 0])
}

/// The first words of a file, which other processes map too.
pub struct SharedWords(NonNull<[AtomicU64; 3]>);

impl SharedWords {
    /// Maps a file that is not empty.
    pub fn map(file: BorrowedFd) -> nix::Result<Self> {
        let (length, access) = (size_of::<[AtomicU64; 3]>(), libc::PROT_READ | libc::PROT_WRITE);
        // SAFETY: the kernel chooses a free address.
        let address = unsafe { libc::mmap(null_mut(), length, access, libc::MAP_SHARED, file.as_raw_fd(), 0) };
        NonNull::new(address.cast()).filter(|_| address != libc::MAP_FAILED).map(SharedWords).ok_or_else(Errno::last)
    }

    pub fn get(&self) -> &[AtomicU64; 3] {
        // SAFETY: the mapping is aligned and lives as long as `self`, and any bytes are valid atomic words.
        unsafe { self.0.as_ref() }
    }
}

impl Drop for SharedWords {
    fn drop(&mut self) {
        // SAFETY: no reference to the words is left.
        unsafe { libc::munmap(self.0.as_ptr().cast(), size_of::<[AtomicU64; 3]>()) };
    }
}
