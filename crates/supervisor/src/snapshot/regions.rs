//! The memory in a snapshot: all mappings, and the pages that differ from their files.

use crate::machine::CLOCK_FILE;
use crate::mappings::Mapping;
use crate::memory::Memory;
use crate::thread::Thread;
use nix::errno::Errno;
use nix::libc::{self, MAP_ANONYMOUS, MAP_FIXED, MAP_NORESERVE, MAP_PRIVATE, MAP_SHARED};
use rustix::fs::{MemfdFlags, memfd_create};
use splitbrain_kernel::files::PAGE;
use std::fs::{File, read_to_string};
use std::io::Write;
use std::os::unix::fs::FileExt;

/// A larger address space takes too long to search.
const ADDRESSES_MAX: u64 = 4 << 30;

// The bits of a page in proc_pid_pagemap(5).
const PRESENT: u64 = 1 << 63;
const SWAPPED: u64 = 1 << 62;
const OF_FILE: u64 = 1 << 61;

pub struct Regions {
    mappings: Vec<Mapping>,
    pieces: Vec<Piece>,
    /// Their bytes, one after the other. In the memory of this process, they would slow down each new machine.
    content: File,
    /// The end of the heap.
    program_break: u64,
}

/// Consecutive pages of one mapping.
struct Piece {
    address: u64,
    length: usize,
    is_writable: bool,
}

/// Returns whether every process has this mapping from its `exec`, with the right content.
fn is_given(mapping: &Mapping) -> bool {
    mapping.name().starts_with("[v") || mapping.name() == CLOCK_FILE
}

/// Returns whether `mmap` can make it. The kernel makes the stack and the heap.
fn is_plain(mapping: &Mapping) -> bool {
    !is_given(mapping) && !["[stack]", "[heap]"].contains(&mapping.name())
}

fn length(mapping: &Mapping) -> u64 {
    mapping.addresses.end - mapping.addresses.start
}

impl Regions {
    pub fn of(thread: &Thread) -> Option<Regions> {
        let path = |name: &str| format!("/proc/{}/{name}", thread.id);
        let mappings = Vec::from_iter(Mapping::all(thread.id).into_iter().filter(|mapping| !is_given(mapping)));

        // The flags are those of `MADV_WIPEONFORK` and `MADV_DONTFORK`.
        let has_advice = |line: &str| line.starts_with("VmFlags:") && (line.contains(" wf") || line.contains(" dc"));
        let is_unique = |it: &Mapping| it.is_shared && it.is_writable || it.name().ends_with("(deleted)");
        if read_to_string(path("smaps")).ok()?.lines().any(has_advice)
            || mappings.iter().any(is_unique)
            || mappings.iter().map(length).sum::<u64>() > ADDRESSES_MAX
        {
            return None;
        }

        let (table, memory) = (File::open(path("pagemap")).ok()?, File::open(path("mem")).ok()?);
        let mut content = File::from(memfd_create("snapshot", MemfdFlags::CLOEXEC).ok()?);
        let mut pieces = Vec::new();
        for mapping in &mappings {
            let mut entries = vec![[0; 8]; length(mapping) as usize / PAGE];
            table.read_exact_at(entries.as_flattened_mut(), mapping.addresses.start / PAGE as u64 * 8).ok()?;

            // The other process has used its stack already.
            let is_own = |entry: &[u8; 8]| {
                let entry = u64::from_le_bytes(*entry);
                entry & (PRESENT | SWAPPED) != 0 && entry & OF_FILE == 0 || mapping.name() == "[stack]"
            };
            let mut address = mapping.addresses.start;
            for pages in entries.chunk_by(|one, next| is_own(one) == is_own(next)) {
                if is_own(&pages[0]) {
                    let mut bytes = vec![0; pages.len() * PAGE];
                    memory.read_exact_at(&mut bytes, address).ok()?;
                    content.write_all(&bytes).ok()?;
                    pieces.push(Piece { address, length: bytes.len(), is_writable: mapping.is_writable });
                }
                address += (pages.len() * PAGE) as u64;
            }
        }
        Some(Regions { mappings, pieces, content, program_break: thread.inject(libc::SYS_brk, [0]).ok()? })
    }

    pub fn size(&self) -> usize {
        self.pieces.iter().map(|piece| piece.length).sum()
    }

    pub fn restore(&self, thread: &Thread) -> nix::Result<()> {
        // The files that it has mapped are among the saved ones, and one of them has the instruction of these calls.
        for anonymous in Mapping::all(thread.id).iter().filter(|mapping| mapping.name().is_empty()) {
            thread.inject(libc::SYS_munmap, [anonymous.addresses.start, length(anonymous)])?;
        }
        if thread.inject(libc::SYS_brk, [self.program_break])? != self.program_break {
            return Err(Errno::ENOMEM);
        }
        let plain = Vec::from_iter(self.mappings.iter().filter(|mapping| is_plain(mapping)));
        plain.chunk_by(|one, next| one.name() == next.name()).try_for_each(|alike| map(thread, alike))?;

        // A stack grows when the kernel writes below it.
        let stack = self.mappings.iter().find(|mapping| mapping.name() == "[stack]").ok_or(Errno::ENOTSUP)?;
        thread.inject(libc::SYS_uname, [stack.addresses.start])?;

        // Only this file can write to pages that are read-only.
        let memory = File::options().write(true).open(format!("/proc/{}/mem", thread.id)).map_err(|_| Errno::last())?;
        let (mut bytes, mut offset) = (Vec::new(), 0);
        for &Piece { address, length, is_writable } in &self.pieces {
            bytes.resize(length, 0);
            self.content.read_exact_at(&mut bytes, offset).map_err(|_| Errno::EIO)?;
            offset += length as u64;

            match is_writable {
                true => Memory(thread.id).write(address, &bytes)?,
                false => memory.write_all_at(&bytes, address).map_err(|_| Errno::EFAULT)?,
            }
        }
        Ok(())
    }
}

/// Makes mappings of one file, or of none.
fn map(thread: &Thread, alike: &[&Mapping]) -> nix::Result<()> {
    let open =
        |path| thread.with_bytes(format!("{path}\0").as_bytes(), |path| thread.inject(libc::SYS_open, [path, 0]));
    let file = alike[0].path().map(open).transpose()?;

    for mapping in alike {
        let rights = [
            (mapping.is_readable, libc::PROT_READ),
            (mapping.is_writable, libc::PROT_WRITE),
            (mapping.is_code, libc::PROT_EXEC),
        ];
        let protection: i32 = rights.into_iter().filter(|(has, _)| *has).map(|(_, right)| right).sum();
        let kind = match (file, mapping.is_shared) {
            (None, _) => MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE,
            (Some(_), false) => MAP_PRIVATE,
            (Some(_), true) => MAP_SHARED,
        };

        let (start, flags, file) = (mapping.addresses.start, (kind | MAP_FIXED) as u64, file.unwrap_or(u64::MAX));
        thread.inject(libc::SYS_mmap, [start, length(mapping), protection as u64, flags, file, mapping.offset])?;
    }
    file.into_iter().try_for_each(|file| thread.inject(libc::SYS_close, [file]).map(drop))
}
