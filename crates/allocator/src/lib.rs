//! The allocator of the program. It lets [the engine](splitbrain_engine::run::memory) count every request, and ends
//! the process as undecided where Rust would abort it.

#![expect(unsafe_code, reason = "the trait of allocators is unsafe")]

#[cfg(feature = "mimalloc")]
use mimalloc::MiMalloc as Inner;
use splitbrain_engine::run::memory::{self, Shortage};
#[cfg(not(feature = "mimalloc"))]
use std::alloc::System as Inner;
use std::alloc::{GlobalAlloc, Layout};
use std::io::Write;

/// The exit code of the verdict `undecided`.
const UNDECIDED: i32 = 4;

// The code that calls the allocator is compiled next to this line, and the crate of the program is not optimised.
#[global_allocator]
static ALLOCATOR: Limited = Limited;

/// An allocator that keeps the limits on memory.
struct Limited;

// SAFETY: Each method passes its arguments on to `Inner` and returns the result, so it has the same contract. Counting
// neither allocates nor panics.
unsafe impl GlobalAlloc for Limited {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        take(layout.size());
        granted(unsafe { Inner.alloc(layout) })
    }

    unsafe fn alloc_zeroed(&self, layout: Layout) -> *mut u8 {
        take(layout.size());
        granted(unsafe { Inner.alloc_zeroed(layout) })
    }

    unsafe fn realloc(&self, block: *mut u8, layout: Layout, new_size: usize) -> *mut u8 {
        memory::give_back(layout.size());
        take(new_size);
        granted(unsafe { Inner.realloc(block, layout, new_size) })
    }

    unsafe fn dealloc(&self, block: *mut u8, layout: Layout) {
        memory::give_back(layout.size());
        unsafe { Inner.dealloc(block, layout) }
    }
}

#[inline]
fn take(bytes: usize) {
    if let Err(shortage) = memory::take(bytes) {
        give_up(shortage);
    }
}

#[inline]
fn granted(block: *mut u8) -> *mut u8 {
    if block.is_null() {
        give_up(Shortage::System);
    }
    block
}

/// An allocator must not unwind, and a report would need memory, so this prints only one line.
#[cold]
fn give_up(shortage: Shortage) -> ! {
    let _ = writeln!(std::io::stderr(), "undecided: {shortage}");
    std::process::exit(UNDECIDED)
}
