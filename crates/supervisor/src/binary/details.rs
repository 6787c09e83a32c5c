//! What only a stack for people needs of a file. It can be in a separate debug file, so no place may depend on it.

use super::lines::{self, Source, content};
use super::{Elf, Function, function_at, section, symbols};
use crate::mappings::Mapping;
use nix::unistd::Pid;
use std::ffi::CStr;

const DEBUG_FOLDER: &str = "/usr/lib/debug";
/// The three words and the name `GNU` that begin a note.
const NOTE_HEADER: usize = 16;

pub struct Details {
    /// The file with the debug information, if there is any.
    bytes: Vec<u8>,
    /// In the order of their addresses. Only a separate file adds some.
    functions: Vec<Function>,
    pub debug_frame: Vec<u8>,
}

impl Details {
    pub fn of(mapping: &Mapping, thread: Pid) -> Option<Details> {
        let read = |path: &str| {
            let path = format!("/proc/{thread}/root{path}");
            std::fs::metadata(&path).ok().filter(|status| status.is_file()).and_then(|_| std::fs::read(path).ok())
        };
        let own = read(mapping.path()?)?;
        let file = Elf::minimal_parse(&own).ok()?;

        let separate =
            section(&file, ".debug_line").is_none().then(|| find_separate(&file, mapping.path()?, &read)).flatten();
        let other = separate.as_ref().and_then(|bytes| Elf::minimal_parse(bytes).ok());
        let mut functions = other.as_ref().and_then(symbols).unwrap_or_default();
        functions.sort_by_key(|function| function.addresses.start);

        let informed = other.as_ref().unwrap_or(&file);
        let debug_frame = content(informed, ".debug_frame").unwrap_or_default().into_owned();
        let has_lines = section(informed, ".debug_line").is_some();
        Some(Details { bytes: if has_lines { separate.unwrap_or(own) } else { Vec::new() }, functions, debug_frame })
    }

    pub fn function_at(&self, address: u64) -> Option<&Function> {
        function_at(&self.functions, address)
    }

    /// Returns the functions of each address, with the innermost first.
    pub fn sources(&self, addresses: &[u64]) -> Vec<Vec<Source>> {
        lines::find(&self.bytes, addresses).unwrap_or_default()
    }
}

/// Looks where gdb does: see "Debugging Information in Separate Files" in its manual.
fn find_separate(file: &Elf, path: &str, read: &dyn Fn(&str) -> Option<Vec<u8>>) -> Option<Vec<u8>> {
    let by_build_id = || {
        let (first, rest) = section(file, ".note.gnu.build-id")?.bytes.get(NOTE_HEADER..)?.split_first()?;
        let rest: String = rest.iter().map(|byte| format!("{byte:02x}")).collect();
        read(&format!("{DEBUG_FOLDER}/.build-id/{first:02x}/{rest}.debug"))
    };

    by_build_id().or_else(|| {
        let link = section(file, ".gnu_debuglink")?.bytes;
        let (name, sum) =
            (CStr::from_bytes_until_nul(link).ok()?.to_str().ok()?, u32::from_le_bytes(*link.last_chunk()?));
        // The file of another build would give wrong lines.
        let belongs = |bytes: &Vec<u8>| {
            let mut crc = flate2::Crc::new();
            crc.update(bytes);
            crc.sum() == sum
        };

        let (folder, _) = path.rsplit_once('/')?;
        let folders = [folder.to_owned(), format!("{folder}/.debug"), format!("{DEBUG_FOLDER}{folder}")];
        folders.iter().find_map(|folder| read(&format!("{folder}/{name}")).filter(belongs))
    })
}
