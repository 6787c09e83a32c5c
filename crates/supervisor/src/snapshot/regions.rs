//! The memory in a snapshot: all mappings, and the pages that differ from their files.

use super::require;
use super::store::{Piece, Store};
use crate::inject::AtCall;
use crate::mappings::Mapping;
use crate::memory::Memory;
use nix::libc::{self, MAP_ANONYMOUS, MAP_FIXED, MAP_NORESERVE, MAP_PRIVATE, MAP_SHARED};
use nix::unistd::Pid;
use splitbrain_kernel::files::PAGE;
use std::fs::{File, read_to_string};
use std::io;
use std::os::unix::fs::FileExt;

// The bits of a page in proc_pid_pagemap(5).
const PRESENT: u64 = 1 << 63;
const SWAPPED: u64 = 1 << 62;
const OF_FILE: u64 = 1 << 61;

/// The number of pages that are searched at once. Runtimes reserve gigabytes.
const BATCH: u64 = 1 << 12;
const STACK: &str = "[stack]";

pub struct Regions(Vec<Region>);

struct Region {
    mapping: Mapping,
    /// Whether it is a shared mapping through which the file can be changed, now or after `mprotect`.
    may_write: bool,
    pieces: Vec<Piece>,
}

/// Returns whether every process has this mapping from its `exec`, with the right content.
fn is_given(mapping: &Mapping) -> bool {
    mapping.name().starts_with("[v")
}

fn length(mapping: &Mapping) -> u64 {
    mapping.addresses.end - mapping.addresses.start
}

impl Regions {
    pub fn of(process: Pid, store: &mut Store) -> io::Result<Regions> {
        let path = |name: &str| format!("/proc/{process}/{name}");
        let (details, table, memory) =
            (read_to_string(path("smaps"))?, File::open(path("pagemap"))?, File::open(path("mem"))?);
        let values = |key: &'static str| details.lines().filter_map(move |line| line.strip_prefix(key)).map(str::trim);
        let have_own_pages = values("Anonymous:").zip(values("Swap:")).map(|sizes| sizes != ("0 kB", "0 kB"));

        let mut regions = Vec::new();
        for ((mapping, flags), has_own) in Mapping::all(process).into_iter().zip(values("VmFlags:")).zip(have_own_pages)
        {
            // The flags are explained in proc_pid_smaps(5).
            let has = |flag| flags.split(' ').any(|other| other == flag);
            let needs_copy = has_own && !is_given(&mapping);
            require(is_given(&mapping) || !["wf", "dc", "lo", "sl"].into_iter().any(has), "memory with advice")?;
            require(!mapping.name().ends_with("(deleted)"), "shared memory, or a mapped file without a name")?;
            require(mapping.name() != STACK || !mapping.is_code, "an executable stack")?;

            let pieces = if needs_copy { own_pages(&mapping, &table, &memory, store)? } else { Vec::new() };
            regions.push(Region { may_write: mapping.is_shared && has("mw"), mapping, pieces });
        }
        Ok(Regions(regions))
    }

    pub fn rebuild(&self, thread: AtCall, store: &Store) -> io::Result<()> {
        let (kept, removed): (Vec<Mapping>, Vec<Mapping>) =
            Mapping::all(thread.id).into_iter().partition(|mapping| is_given(mapping) || mapping.name() == STACK);
        let given = self.0.iter().map(|region| &region.mapping).filter(|mapping| is_given(mapping));
        let kept = kept.iter().filter(|mapping| is_given(mapping));
        require(given.map(|it| &it.addresses).eq(kept.map(|it| &it.addresses)), "a vDSO at another address")?;
        for mapping in removed {
            thread.inject(libc::SYS_munmap, [mapping.addresses.start, length(&mapping)])?;
        }

        let own = Vec::from_iter(self.0.iter().filter(|region| !is_given(&region.mapping)));
        let is_alike = |one: &&Region, next: &&Region| {
            (one.mapping.name(), one.may_write) == (next.mapping.name(), next.may_write)
        };
        own.chunk_by(is_alike).try_for_each(|alike| map(thread, alike))?;

        // Only this file can write to pages that are read-only.
        let memory = File::options().write(true).open(format!("/proc/{}/mem", thread.id))?;
        for Region { mapping, pieces, .. } in own {
            store.copy(pieces, |address, bytes| match mapping.is_writable {
                true => Ok(Memory(thread.id).write(address, bytes)?),
                false => memory.write_all_at(bytes, address),
            })?;
        }
        Ok(())
    }
}

/// Saves the pages that a new mapping would not have.
fn own_pages(mapping: &Mapping, table: &File, memory: &File, store: &mut Store) -> io::Result<Vec<Piece>> {
    // The new process has used its stack already, so that needs all pages.
    let is_stack = mapping.name() == STACK;
    let is_own = |entry: &[u8; 8]| {
        let entry = u64::from_le_bytes(*entry);
        is_stack || entry & (PRESENT | SWAPPED) != 0 && entry & OF_FILE == 0
    };
    let is_needed = |page: &[u8; PAGE]| is_stack || mapping.path().is_some() || *page != [0; PAGE];

    let mut pieces = Vec::new();
    let mut address = mapping.addresses.start;
    while address < mapping.addresses.end {
        let mut entries = vec![[0; 8]; BATCH.min((mapping.addresses.end - address) / PAGE as u64) as usize];
        table.read_exact_at(entries.as_flattened_mut(), address / PAGE as u64 * 8)?;

        for alike in entries.chunk_by(|one, next| is_own(one) == is_own(next)) {
            if !is_own(&alike[0]) {
                address += (alike.len() * PAGE) as u64;
                continue;
            }

            let mut pages = vec![[0; PAGE]; alike.len()];
            memory.read_exact_at(pages.as_flattened_mut(), address)?;
            for pages in pages.chunk_by(|one, next| is_needed(one) == is_needed(next)) {
                if is_needed(&pages[0]) {
                    pieces.push(store.put(address, pages.as_flattened())?);
                }
                address += (pages.len() * PAGE) as u64;
            }
        }
    }
    Ok(pieces)
}

/// Makes mappings of one file, or of none.
fn map(thread: AtCall, alike: &[&Region]) -> io::Result<()> {
    let Region { mapping: first, may_write, .. } = alike[0];
    if first.name() == STACK {
        // A stack grows when the kernel writes below it.
        return Ok(thread.inject(libc::SYS_uname, [first.addresses.start]).map(drop)?);
    }

    let access = if *may_write { libc::O_RDWR } else { libc::O_RDONLY };
    let file = first.path().map(|path| thread.open(path.as_ref(), access)).transpose()?;
    for Region { mapping, .. } in alike {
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
    Ok(file.into_iter().try_for_each(|file| thread.inject(libc::SYS_close, [file]).map(drop))?)
}
