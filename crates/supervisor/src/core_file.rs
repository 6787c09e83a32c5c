//! Writes the core file of a stopped process, as Linux would. See core(5), and `elf_core_dump` in fs/binfmt_elf.c.
//!
//! The kernel writes one only for a process that it kills, and wherever the host's `core_pattern` says.

use crate::machine::CLOCK_FILE;
use crate::mappings::Mapping;
use crate::memory::Memory;
use crate::vdso::packed;
use crate::{sys, thread};
use elf::abi::{EM_X86_64, ET_CORE, NT_AUXV, NT_FILE, NT_FPREGSET, NT_PRPSINFO, NT_PRSTATUS, NT_SIGINFO};
use elf::abi::{PF_R, PF_W, PF_X, PT_LOAD, PT_NOTE};
use nix::sys::ptrace::{self, regset};
use nix::unistd::Pid;
use splitbrain_kernel::files::PAGE;
use std::fs::{self, File, OpenOptions};
use std::io;
use std::ops::Range;
use std::os::unix::fs::{FileExt, OpenOptionsExt};
use std::path::Path;

const HEADER: u64 = 64;
const PROGRAM_HEADER: u64 = 56;
/// The number of pages that are looked at in one piece.
const BATCH: u64 = 512;

/// The first thread is the one that has got the signal, unless that is 0.
pub fn write(path: &Path, threads: &[Pid], signal: i32) -> io::Result<()> {
    // The memory can hold whatever the program has read, so only the owner may see it.
    let file = OpenOptions::new().write(true).create(true).truncate(true).mode(0o600).open(path)?;
    let first = threads[0];

    // The number of segments has 16 bits.
    let mappings: Vec<Mapping> =
        Mapping::all(first).into_iter().filter(|one| one.is_readable).take(0xfffe - 1).collect();
    let notes = notes(threads, signal, &mappings)?;

    let count = mappings.len() as u64 + 1;
    let mut head = b"\x7fELF\x02\x01\x01\0\0\0\0\0\0\0\0\0".to_vec();
    let fields = [ET_CORE.into(), EM_X86_64.into(), 1, 0, HEADER, 0, 0, HEADER, PROGRAM_HEADER, count, 0, 0, 0];
    head.extend(packed(&[2, 2, 4, 8, 8, 8, 4, 2, 2, 2, 2, 2, 2], &fields));

    let program_header = |fields: [u64; 8]| packed(&[4, 4, 8, 8, 8, 8, 8, 8], &fields);
    let mut offset = HEADER + count * PROGRAM_HEADER;
    head.extend(program_header([PT_NOTE.into(), 0, offset, 0, 0, notes.len() as u64, 0, 4]));
    offset = (offset + notes.len() as u64).next_multiple_of(PAGE as u64);

    let pages = File::open(format!("/proc/{first}/pagemap")).ok();
    for mapping in &mappings {
        let Range { start, end } = mapping.addresses;
        let dumped = dumped_length(Memory(first), mapping, pages.as_ref());
        let flags = PF_R | if mapping.is_writable { PF_W } else { 0 } | if mapping.is_code { PF_X } else { 0 };
        head.extend(program_header([PT_LOAD.into(), flags.into(), offset, start, 0, dumped, end - start, PAGE as u64]));

        copy_memory(
            Memory(first),
            start..start + dumped,
            pages.as_ref().filter(|_| mapping.file.inode == 0),
            (&file, offset),
        )?;
        offset += dumped;
    }

    file.write_all_at(&[head, notes].concat(), 0)?;
    file.set_len(offset)
}

/// A debugger finds the unchanged pages of a file in that file. The first one has its build ID.
fn dumped_length(memory: Memory, mapping: &Mapping, pages: Option<&File>) -> u64 {
    let length = mapping.addresses.end - mapping.addresses.start;
    let is_changed = || entries(pages, mapping.addresses.clone()).any(|entry| is_used(entry) && entry >> 61 & 1 == 0);

    match mapping.path() {
        Some(_) if mapping.is_shared || !mapping.is_code && is_changed() => length_in_file(memory, &mapping.addresses),
        Some(_) if mapping.offset == 0 => PAGE as u64,
        Some(_) => 0,
        None => length,
    }
}

/// Nothing beyond the end of a file can be read. A database maps gigabytes, so that its file can grow.
fn length_in_file(memory: Memory, addresses: &Range<u64>) -> u64 {
    let (mut readable, mut beyond) = (0, (addresses.end - addresses.start) / PAGE as u64);
    while readable < beyond {
        let page = readable.midpoint(beyond);
        match memory.read_into(addresses.start + page * PAGE as u64, &mut [0]) {
            Ok(_) => readable = page + 1,
            Err(_) => beyond = page,
        }
    }
    readable * PAGE as u64
}

/// Returns the word of each page in proc_pid_pagemap(5). Without that file, all pages count as changed.
fn entries(pages: Option<&File>, addresses: Range<u64>) -> impl Iterator<Item = u64> {
    let (first, end) = (addresses.start / PAGE as u64, addresses.end / PAGE as u64);
    (first..end).step_by(BATCH as usize).flat_map(move |page| {
        let mut words = vec![(1u64 << 63).to_le_bytes(); BATCH.min(end - page) as usize];
        let _ = pages.map(|pages| pages.read_exact_at(words.as_flattened_mut(), page * 8));
        words.into_iter().map(u64::from_le_bytes)
    })
}

/// Returns whether a page is in memory or swapped out.
fn is_used(entry: u64) -> bool {
    entry >> 62 != 0
}

/// Leaves holes for the pages that are unused or zero. Runtimes reserve gigabytes.
fn copy_memory(
    memory: Memory,
    addresses: Range<u64>,
    pages: Option<&File>,
    (file, offset): (&File, u64),
) -> io::Result<()> {
    let mut bytes = [0; PAGE];
    for (address, entry) in addresses.clone().step_by(PAGE).zip(entries(pages, addresses.clone())) {
        if is_used(entry) && memory.read_into(address, &mut bytes).is_ok() && bytes != [0; PAGE] {
            file.write_all_at(&bytes, offset + address - addresses.start)?;
        }
    }
    Ok(())
}

fn notes(threads: &[Pid], signal: i32, mappings: &[Mapping]) -> io::Result<Vec<u8>> {
    let mut notes = Vec::new();
    for (place, thread) in threads.iter().enumerate() {
        notes.extend(note(NT_PRSTATUS, &status(*thread, signal)?));
        if place == 0 {
            notes.extend(note(NT_PRPSINFO, &process_info(*thread)?));
            if signal != 0 {
                notes.extend(note(NT_SIGINFO, &sys::signal_information(*thread)?));
            }
            notes.extend(note(NT_AUXV, &fs::read(format!("/proc/{thread}/auxv"))?));
            notes.extend(note(NT_FILE, &files(mappings)));
        }
        notes.extend(note(NT_FPREGSET, &float_registers(*thread)?));
    }
    Ok(notes)
}

fn note(kind: u64, content: &[u8]) -> Vec<u8> {
    let mut note = [&packed(&[4], &[5, content.len() as u64, kind]), &b"CORE\0\0\0\0"[..], content].concat();
    note.resize(note.len().next_multiple_of(4), 0);
    note
}

/// Returns `struct elf_prstatus`, with the ID that the thread has on its machine.
fn status(thread: Pid, signal: i32) -> io::Result<Vec<u8>> {
    let ([id], cpu) = (thread::status(thread, ["NSpid:"], 10), ptrace::getregs(thread)?);
    let head = packed(&[4, 4, 4, 4, 8, 8, 4, 4, 4, 4], &[signal as u64, 0, 0, signal as u64, 0, 0, id, 0, 0, 0]);
    let registers = [
        [cpu.r15, cpu.r14, cpu.r13, cpu.r12, cpu.rbp, cpu.rbx, cpu.r11, cpu.r10, cpu.r9],
        [cpu.r8, cpu.rax, cpu.rcx, cpu.rdx, cpu.rsi, cpu.rdi, cpu.orig_rax, cpu.rip, cpu.cs],
        [cpu.eflags, cpu.rsp, cpu.ss, cpu.fs_base, cpu.gs_base, cpu.ds, cpu.es, cpu.fs, cpu.gs],
    ];

    // Four times precede the registers, and `pr_fpvalid` follows them.
    Ok([head, vec![0; 64], packed(&[8], registers.as_flattened()), packed(&[8], &[1])].concat())
}

/// Returns `struct elf_prpsinfo`.
fn process_info(thread: Pid) -> io::Result<Vec<u8>> {
    let [id] = thread::status(thread, ["NStgid:"], 10);
    let text = |name: &str, size: usize| {
        let mut bytes = fs::read(format!("/proc/{thread}/{name}"))?;
        bytes.pop();
        bytes.iter_mut().filter(|byte| **byte == 0).for_each(|byte| *byte = b' ');
        bytes.truncate(size - 1);
        bytes.resize(size, 0);
        io::Result::Ok(bytes)
    };
    Ok([vec![0; 24], packed(&[4], &[id, 0, 0, 0]), text("comm", 16)?, text("cmdline", 80)?].concat())
}

/// Returns the area of `fxsave`.
fn float_registers(thread: Pid) -> io::Result<Vec<u8>> {
    let fpu = ptrace::getregset::<regset::NT_PRFPREG>(thread)?;
    let control = [fpu.cwd, fpu.swd, fpu.ftw, fpu.fop].map(u64::from);
    let words = [fpu.mxcsr, fpu.mxcr_mask].into_iter().chain(fpu.st_space).chain(fpu.xmm_space);

    let mut area = [packed(&[2], &control), packed(&[8], &[fpu.rip, fpu.rdp])].concat();
    area.extend(words.flat_map(u32::to_le_bytes));
    area.resize(512, 0);
    Ok(area)
}

fn files(mappings: &[Mapping]) -> Vec<u8> {
    let (mut numbers, mut names) = (vec![0, PAGE as u64], Vec::new());
    // A debugger would warn that it cannot open the clock.
    let named = mappings.iter().filter_map(|mapping| Some((mapping, mapping.path()?)));
    for (mapping, path) in named.filter(|(_, path)| *path != CLOCK_FILE) {
        numbers[0] += 1;
        numbers.extend([mapping.addresses.start, mapping.addresses.end, mapping.offset / PAGE as u64]);
        names.extend(path.bytes().chain([0]));
    }
    [packed(&[8], &numbers), names].concat()
}

/// Copies the executable and the libraries of a process to their paths below a folder.
pub fn copy_code(thread: Pid, root: &Path) -> io::Result<()> {
    for mapping in Mapping::all(thread).into_iter().filter(|mapping| mapping.is_code) {
        let Some((path, source)) = mapping.path().zip(mapping.on_host(thread)) else { continue };
        let copy = root.join(path.trim_start_matches('/'));
        if Path::new(&source).is_file() && !copy.exists() {
            fs::create_dir_all(copy.parent().unwrap_or(root))?;
            fs::copy(source, copy)?;
        }
    }
    Ok(())
}
