//! An executable or a shared library: its functions, and the tables for unwinding their stacks.

mod details;
mod go;
mod lines;

pub use details::Details;
pub use lines::Source;

use crate::mappings::Mapping;
use elf::abi::{PF_X, PT_INTERP, PT_LOAD, STT_FUNC};
use elf::file::{FileHeader, parse_ident};
use elf::segment::{ProgramHeader, SegmentTable};
use elf::{ElfBytes, endian::LittleEndian};
use framehop::ExplicitModuleSectionInfo;
use nix::unistd::Pid;
use splitbrain_core::node::SortedMap;
use splitbrain_kernel::files::PAGE;
use std::ops::Range;
use std::os::unix::fs::MetadataExt;
use std::sync::{Arc, Mutex, PoisonError};

type Elf<'a> = ElfBytes<'a, LittleEndian>;

/// The files that have been read, by device, inode and time.
static KNOWN: Mutex<SortedMap<[u64; 4], Option<Arc<Binary>>>> = Mutex::new(SortedMap::new());

/// Its addresses are those that the linker has given.
pub struct Binary {
    pub name: String,
    code: Vec<ProgramHeader>,
    /// In the order of their addresses.
    functions: Vec<Function>,
    /// The code from Go's compiler, which has frame pointers instead of tables.
    pub go_code: Range<u64>,
    pub tables: ExplicitModuleSectionInfo<Arc<[u8]>>,
}

pub struct Function {
    pub addresses: Range<u64>,
    name: String,
}

impl Function {
    pub fn symbol(&self) -> &str {
        &self.name
    }

    pub fn readable_name(&self) -> String {
        format!("{:#}", rustc_demangle::demangle(&self.name))
    }
}

struct Section<'a> {
    addresses: Range<u64>,
    bytes: &'a [u8],
}

fn section<'a>(file: &Elf<'a>, name: &str) -> Option<Section<'a>> {
    let header = file.section_header_by_name(name).ok()??;
    let addresses = header.sh_addr..header.sh_addr.checked_add(header.sh_size)?;
    Some(Section { addresses, bytes: file.section_data(&header).ok()?.0 })
}

impl Binary {
    pub fn of(mapping: &Mapping, thread: Pid) -> Option<Arc<Binary>> {
        let path = mapping.on_host(thread)?;
        let status = std::fs::metadata(&path).ok().filter(|status| status.is_file())?;
        let key = [status.dev(), status.ino(), status.ctime() as u64, status.ctime_nsec() as u64];

        let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
        known.entry(key).or_insert_with(|| Binary::read(&path).map(Arc::new)).clone()
    }

    fn read(path: &str) -> Option<Binary> {
        let bytes = std::fs::read(path).ok()?;
        let file = Elf::minimal_parse(&bytes).ok()?;
        let is_code = |segment: &ProgramHeader| segment.p_type == PT_LOAD && segment.p_flags & PF_X != 0;

        let mut functions = go::functions(&file).unwrap_or_default();
        let ends = functions.first().zip(functions.last());
        let go_code = ends.map_or(0..0, |(first, last)| first.addresses.start..last.addresses.end);
        functions.extend(symbols(&file).into_iter().flatten().filter(|one| !go_code.contains(&one.addresses.start)));
        functions.sort_by_key(|function| function.addresses.start);

        let table = |name| section(&file, name).map(|found| (found.addresses, Arc::from(found.bytes))).unzip();
        let ((eh_frame_svma, eh_frame), (eh_frame_hdr_svma, eh_frame_hdr)) =
            (table(".eh_frame"), table(".eh_frame_hdr"));
        Some(Binary {
            name: path.rsplit('/').next()?.to_owned(),
            code: file.segments()?.iter().filter(is_code).collect(),
            functions,
            go_code,
            tables: ExplicitModuleSectionInfo {
                eh_frame_svma,
                eh_frame,
                eh_frame_hdr_svma,
                eh_frame_hdr,
                ..Default::default()
            },
        })
    }

    /// Converts an offset in the file. A mapping begins with the page that contains its segment.
    pub fn address_of(&self, offset: u64) -> Option<u64> {
        let pages = |segment: &ProgramHeader| {
            segment.p_offset & !(PAGE as u64 - 1)..segment.p_offset.saturating_add(segment.p_filesz)
        };
        let segment = self.code.iter().find(|segment| pages(segment).contains(&offset))?;
        Some(offset.wrapping_sub(segment.p_offset).wrapping_add(segment.p_vaddr))
    }

    pub fn function_at(&self, address: u64) -> Option<&Function> {
        function_at(&self.functions, address)
    }
}

fn function_at(functions: &[Function], address: u64) -> Option<&Function> {
    let after = functions.partition_point(|function| function.addresses.start <= address);
    functions[..after].last().filter(|function| function.addresses.contains(&address))
}

/// Returns the bytes from the path of an executable's dynamic loader on. The start of the file is enough.
pub fn loader(start: &[u8]) -> Option<&[u8]> {
    let (ident, tail) = start.split_at_checked(elf::abi::EI_NIDENT)?;
    let header = FileHeader::parse_tail(parse_ident::<LittleEndian>(ident).ok()?, tail).ok()?;

    let segments = SegmentTable::new(LittleEndian, header.class, start.get(header.e_phoff as usize..)?);
    let path = segments.iter().take(header.e_phnum.into()).find(|segment| segment.p_type == PT_INTERP)?;
    start.get(path.p_offset as usize..)
}

fn symbols(file: &Elf) -> Option<Vec<Function>> {
    let (symbols, names) = file.symbol_table().ok()?.or(file.dynamic_symbol_table().ok()?)?;
    let functions = symbols.iter().filter(|symbol| symbol.st_symtype() == STT_FUNC && symbol.st_size > 0);
    let function = |symbol: elf::symbol::Symbol| {
        let addresses = symbol.st_value..symbol.st_value.checked_add(symbol.st_size)?;
        Some(Function { addresses, name: names.get(symbol.st_name as usize).ok()?.to_owned() })
    };
    Some(functions.filter_map(function).collect())
}
