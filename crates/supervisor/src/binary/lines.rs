//! The files and lines of instructions, from the DWARF sections of a program.

use super::Elf;
use addr2line::gimli::{self, EndianSlice, LittleEndian, SectionId};
use elf::abi::ELFCOMPRESS_ZLIB;
use splitbrain_core::node::SortedMap;
use std::borrow::Cow;
use std::io::Read;

/// A function in which an instruction lies, as far as it is known. Inlining gives one instruction several.
#[derive(Clone, Default)]
pub struct Source {
    pub function: Option<String>,
    /// As in `src/store.c:17`.
    pub line: Option<String>,
}

/// Returns the functions of each address, with the innermost first. A file without DWARF has none.
pub fn find(bytes: &[u8], addresses: &[u64]) -> Option<Vec<Vec<Source>>> {
    let file = Elf::minimal_parse(bytes).ok()?;
    let needed = |id: SectionId| !matches!(id, SectionId::DebugLoc | SectionId::DebugLocLists | SectionId::DebugTypes);
    let load = |id: SectionId| Ok::<_, ()>(needed(id).then(|| content(&file, id.name())).flatten().unwrap_or_default());

    let sections = gimli::DwarfSections::load(load).ok()?;
    let context =
        addr2line::Context::from_dwarf(sections.borrow(|bytes| EndianSlice::new(bytes, LittleEndian))).ok()?;

    let mut known: SortedMap<u64, Vec<Source>> = SortedMap::new();
    let sources = |address: u64| {
        let (mut frames, mut sources) = (context.find_frames(address).skip_all_loads().ok()?, Vec::new());
        while let Ok(Some(frame)) = frames.next() {
            sources.push(Source {
                function: frame.function.and_then(|name| Some(name.raw_name().ok()?.into_owned())),
                line: frame.location.and_then(|at| Some(format!("{}:{}", at.file?, at.line?))),
            });
        }
        Some(sources)
    };
    Some(
        addresses
            .iter()
            .map(|at| known.entry(*at).or_insert_with(|| sources(*at).unwrap_or_default()).clone())
            .collect(),
    )
}

/// Go's linker compresses these sections by default.
pub fn content<'a>(file: &Elf<'a>, name: &str) -> Option<Cow<'a, [u8]>> {
    match file.section_data(&file.section_header_by_name(name).ok()??).ok()? {
        (bytes, None) => Some(bytes.into()),
        (bytes, Some(header)) if header.ch_type == ELFCOMPRESS_ZLIB => {
            let mut plain = Vec::new();
            flate2::read::ZlibDecoder::new(bytes).take(header.ch_size).read_to_end(&mut plain).ok()?;
            Some(plain.into())
        }
        _ => None,
    }
}
