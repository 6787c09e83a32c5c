//! Creates processes that share the memory of this one until they execute a program, as `posix_spawn` does. A fork
//! would copy all page tables, and then each page that this process writes.

use nix::errno::Errno;
use nix::libc::{self, c_int, c_void};
use nix::unistd::Pid;
use std::cell::UnsafeCell;
use std::mem::MaybeUninit;

const STACK_SIZE: usize = 128 << 10;

/// The stack of one such process at a time.
pub struct Stack(Box<MaybeUninit<Bytes>>);

#[repr(align(16))]
struct Bytes(#[expect(dead_code, reason = "only the other process uses them")] UnsafeCell<[u8; STACK_SIZE]>);

// SAFETY: no thread of this process reads the bytes, and only `spawn` writes them.
unsafe impl Sync for Stack {}

impl Stack {
    pub fn new() -> Stack {
        Stack(Box::new_uninit())
    }

    /// Runs `child` in a new process, which ends with the returned code.
    ///
    /// That process has the thread-local data of this thread, so it must not allocate, and may run only while this
    /// thread waits for it. It must never run again once this stack, or anything that `child` refers to, has gone.
    pub fn spawn<F: FnOnce() -> u8 + Copy>(&self, flags: c_int, child: F) -> nix::Result<Pid> {
        extern "C" fn begin<F: FnOnce() -> u8 + Copy>(child: *mut c_void) -> c_int {
            // SAFETY: `spawn` has written it there.
            unsafe { child.cast::<F>().read()() }.into()
        }

        // The caller's frame may be gone before the process begins, so the closure lies at the top of the new stack.
        const { assert!(align_of::<F>() <= 16 && size_of::<F>() < STACK_SIZE / 16) };
        let bytes: *mut u8 = self.0.as_ptr().cast_mut().cast();
        // SAFETY: the place is aligned and within the cell. The C library's wrapper runs `begin` below it, and exits.
        let id = unsafe {
            let top = bytes.add(STACK_SIZE - size_of::<F>().next_multiple_of(16));
            top.cast::<F>().write(child);
            libc::clone(begin::<F>, top.cast(), flags | libc::CLONE_VM | libc::SIGCHLD, top.cast())
        };
        Errno::result(id).map(Pid::from_raw)
    }
}
