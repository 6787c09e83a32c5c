//! The files in the memory of a process.

use crate::binary::Binary;
use crate::machine::Identity;
use nix::sys::stat::makedev;
use nix::unistd::Pid;
use std::ops::Range;

/// A line of proc_pid_maps(5).
#[derive(Clone)]
pub struct Mapping {
    pub addresses: Range<u64>,
    pub is_shared: bool,
    pub is_readable: bool,
    pub is_writable: bool,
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
            is_readable: access.contains('r'),
            is_writable: access.contains('w'),
            is_code: access.contains('x'),
            offset: number(offset)?,
            file: Identity { device: makedev(number(major)?, number(minor)?), inode: inode.parse().ok()? },
            path: path.trim().to_owned(),
        })
    }

    pub fn offset_of(&self, address: u64) -> u64 {
        self.offset + address - self.addresses.start
    }

    /// Returns the path of its file on the machine.
    pub fn path(&self) -> Option<&str> {
        self.path.starts_with('/').then_some(&self.path)
    }

    /// Returns its path, or the kernel's name for it, such as `[heap]`.
    pub fn name(&self) -> &str {
        &self.path
    }

    /// Returns the path under which the host reaches the file, if there is one.
    pub fn on_host(&self, thread: Pid) -> Option<String> {
        self.path().map(|path| format!("/proc/{thread}/root{path}"))
    }
}

/// Names an instruction, as in "`work` (server+0x1a2b)".
pub fn describe(thread: Pid, address: u64) -> String {
    let Some((binary, mapping)) = Mapping::at(thread, address).and_then(|it| Some((Binary::of(&it, thread)?, it)))
    else {
        return format!("generated code at {address:#x}");
    };
    let offset = mapping.offset_of(address);
    let place = format!("{}+{offset:#x}", binary.name);
    let function = binary.address_of(offset).and_then(|address| binary.function_at(address));
    function.map_or_else(|| place.clone(), |function| format!("`{}` ({place})", function.readable_name()))
}
