//! The files in the memory of a process, and the names of their functions.

use crate::machine::Identity;
use elf::abi::{PT_LOAD, STT_FUNC};
use elf::{ElfBytes, endian::LittleEndian};
use nix::sys::stat::makedev;
use nix::unistd::Pid;
use std::ops::Range;

/// A line of proc_pid_maps(5).
pub struct Mapping {
    pub addresses: Range<u64>,
    pub is_shared: bool,
    pub is_code: bool,
    pub offset: u64,
    pub file: Identity,
    path: String,
}

impl Mapping {
    pub fn all(thread: Pid) -> Vec<Mapping> {
        let text = std::fs::read(format!("/proc/{thread}/maps")).unwrap_or_default();
        String::from_utf8_lossy(&text).lines().filter_map(Mapping::parse).collect()
    }

    pub fn at(thread: Pid, address: u64) -> Option<Mapping> {
        Mapping::all(thread).into_iter().find(|mapping| mapping.addresses.contains(&address))
    }

    fn parse(line: &str) -> Option<Mapping> {
        let number = |text| u64::from_str_radix(text, 16).ok();
        let [range, access, offset, device, inode, path] = line.splitn(6, ' ').collect::<Vec<_>>()[..] else {
            return None;
        };
        let ((start, end), (major, minor)) = (range.split_once('-')?, device.split_once(':')?);
        Some(Mapping {
            addresses: number(start)?..number(end)?,
            is_shared: access.ends_with('s'),
            is_code: access.contains('x'),
            offset: number(offset)?,
            file: Identity { device: makedev(number(major)?, number(minor)?), inode: inode.parse().ok()? },
            path: path.trim().to_owned(),
        })
    }

    pub fn offset_of(&self, address: u64) -> u64 {
        self.offset + address - self.addresses.start
    }

    /// Returns the path under which the host reaches the file, if there is one.
    pub fn on_host(&self, thread: Pid) -> Option<String> {
        self.path.starts_with('/').then(|| format!("/proc/{thread}/root{}", self.path))
    }
}

/// Names an instruction, as in "`work` (server+0x1a2b)".
pub fn describe(thread: Pid, address: u64) -> String {
    let Some((path, mapping)) = Mapping::at(thread, address).and_then(|it| Some((it.on_host(thread)?, it))) else {
        return format!("generated code at {address:#x}");
    };
    let offset = mapping.offset_of(address);
    let place = format!("{}+{offset:#x}", path.rsplit('/').next().unwrap_or_default());
    function(&path, offset).map_or_else(|| place.clone(), |name| format!("`{name}` ({place})"))
}

fn function(path: &str, offset: u64) -> Option<String> {
    let bytes = std::fs::read(path).ok()?;
    let file = ElfBytes::<LittleEndian>::minimal_parse(&bytes).ok()?;

    let mut loaded = file.segments()?.iter().filter(|segment| segment.p_type == PT_LOAD);
    let segment = loaded.find(|segment| offset.wrapping_sub(segment.p_offset) < segment.p_filesz)?;
    let address = offset.wrapping_sub(segment.p_offset).wrapping_add(segment.p_vaddr);

    let (symbols, names) = file.symbol_table().ok()?.or(file.dynamic_symbol_table().ok()?)?;
    let mut functions = symbols.iter().filter(|symbol| symbol.st_symtype() == STT_FUNC);
    let symbol = functions.find(|symbol| address.wrapping_sub(symbol.st_value) < symbol.st_size)?;
    Some(format!("{:#}", rustc_demangle::demangle(names.get(symbol.st_name as usize).ok()?)))
}
