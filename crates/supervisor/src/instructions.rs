//! The instructions that would read the time or random numbers of the host. They raise `SIGSEGV` instead.
//!
//! Linux cannot trap `rdrand` and `rdseed`. With CPUID faulting, programs believe that the processor lacks them. For
//! other hosts, the supervisor overwrites them where they have the form that GCC gives them, as in libstdc++.

use crate::mappings::Mapping;
use crate::memory::Memory;
use crate::program::Program;
use nix::libc::CLOCK_MONOTONIC;
use nix::sys::ptrace;
use nix::unistd::Pid;
use splitbrain_core::node::SortedMap;
use std::fs::File;
use std::io;
use std::ops::Range;
use std::os::unix::fs::{FileExt, MetadataExt};
use std::sync::{Mutex, PoisonError};

/// The instruction `hlt`, which replaces the first byte.
const TRAP: u8 = 0xf4;
/// OF, SF, ZF, AF, PF and CF. A random number sets only the last one.
const STATUS_FLAGS: u64 = 0x8d5;

/// The offsets of these instructions, by the device, inode and time of a file and the range within it.
static FOUND: Mutex<SortedMap<[u64; 6], Vec<u64>>> = Mutex::new(SortedMap::new());

#[derive(PartialEq, Eq)]
pub enum Emulated {
    /// A thread may be waiting for a later one.
    TimeStamp,
    Other,
}

/// Executes the instruction at which a thread has faulted. Returns `None` if the fault is the program's own.
pub fn emulate(program: &mut Program, thread: Pid, process: Pid) -> nix::Result<Option<Emulated>> {
    let (mut cpu, mut code) = (ptrace::getregs(thread)?, [0; 3]);
    let _ = Memory(thread).read_into(cpu.rip, &mut code);

    let (length, emulated) = match code {
        [0x0f, 0x31, _] => (2, Emulated::TimeStamp),
        // `rdtscp` also names the processor.
        [0x0f, 0x01, 0xf9] => {
            cpu.rcx = 0;
            (3, Emulated::TimeStamp)
        }
        [0x0f, 0xa2, _] => {
            let answer = program.machine.options.cpu.cpuid(cpu.rax as u32, cpu.rcx as u32);
            [cpu.rax, cpu.rbx, cpu.rcx, cpu.rdx] = answer.map(u64::from);
            (2, Emulated::Other)
        }
        [TRAP, 0xc7, operand @ 0xf0..=0xff] => {
            let targets = [&mut cpu.rax, &mut cpu.rcx, &mut cpu.rdx, &mut cpu.rbx];
            *targets[usize::from(operand & 3)] = program.entropy(process).next_word() >> 32;
            cpu.eflags = cpu.eflags & !STATUS_FLAGS | 1;
            (3, Emulated::Other)
        }
        _ => return Ok(None),
    };

    if emulated == Emulated::TimeStamp {
        let time = program.clock.read(CLOCK_MONOTONIC);
        cpu.rax = time & u64::from(u32::MAX);
        cpu.rdx = time >> 32;
    }
    cpu.rip += length;
    ptrace::setregs(thread, cpu).map(|()| Some(emulated))
}

/// Overwrites the instructions in the program that a process has just executed.
pub fn trap_in_program(process: Pid) {
    for mapping in Mapping::all(process).into_iter().filter(|mapping| mapping.is_code) {
        // Code that cannot be read stays as it is.
        if let Some(file) = mapping.on_host(process).and_then(|path| File::open(path).ok()) {
            let _ = trap_in_mapping(process, &file, mapping.offset, mapping.addresses);
        }
    }
}

/// Overwrites the instructions in a private mapping of a file.
pub fn trap_in_mapping(thread: Pid, file: &File, offset: u64, addresses: Range<u64>) -> io::Result<()> {
    let status = file.metadata()?;
    let length = (addresses.end - addresses.start).min(status.len().saturating_sub(offset));
    let key = [status.dev(), status.ino(), status.ctime() as u64, status.ctime_nsec() as u64, offset, length];

    let mut found = FOUND.lock().unwrap_or_else(PoisonError::into_inner);
    let search = || {
        let mut code = vec![0; length as usize];
        let _ = file.read_exact_at(&mut code, offset);
        let starts = memchr::memmem::find_iter(&code, &[0x0f, 0xc7]).filter(|start| *start > 0);
        starts.filter(|start| is_random_step(&code[start - 1..])).map(|start| start as u64).collect()
    };
    for start in found.entry(key).or_insert_with(search) {
        let address = (addresses.start + *start) as ptrace::AddressType;
        ptrace::write(thread, address, ptrace::read(thread, address)? & !0xff | i64::from(TRAP))?;
    }
    Ok(())
}

/// Recognizes `_rdrand32_step` and `_rdseed32_step` after one other byte: the instruction, a store of its register, and
/// a test of the carry. The instruction alone could be a part of another one.
fn is_random_step(code: &[u8]) -> bool {
    let [before, _, _, operand @ (0xf0..=0xf3 | 0xf8..=0xfb), 0x89, store, rest @ ..] = code else { return false };
    let has_prefix = matches!(before, 0x41 | 0x48 | 0x49 | 0x66);

    let (mode, register, base) = (store >> 6, store >> 3 & 7, store & 7);
    let test = rest.get(usize::from(base == 4) + usize::from(mode)..).unwrap_or_default();
    let tests_carry = matches!(test, [0x72 | 0x73, ..] | [0x0f, 0x42 | 0x43 | 0x82 | 0x83 | 0x92, ..]);
    !has_prefix && mode <= 1 && register == operand & 7 && tests_carry
}
