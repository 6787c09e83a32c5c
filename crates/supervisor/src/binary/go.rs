//! The table of functions that even a stripped Go program has. See `pcHeader` in Go's runtime/symtab.go.

use super::{Elf, Function, section};
use std::ffi::CStr;

const GO_1_2: u64 = 0xffff_fffb;
const GO_1_16: u64 = 0xffff_fffa;
const GO_1_18: u64 = 0xffff_fff0;
const GO_1_20: u64 = 0xffff_fff1;

/// The offset of `text` in the runtime's `moduledata`.
const TEXT_IN_MODULE: usize = 22 * 8;

struct Layout<'a> {
    /// For each function, its address and the offset of its record. A last address ends the list.
    index: &'a [u8],
    /// A record begins with the address again, and the offset of the name.
    records: &'a [u8],
    names: &'a [u8],
    /// The size of an address, and what it counts from.
    width: usize,
    base: u64,
}

fn number(bytes: &[u8], offset: usize, width: usize) -> Option<u64> {
    Some(bytes.get(offset..)?.get(..width)?.iter().rfold(0, |number, byte| number << 8 | u64::from(*byte)))
}

pub fn functions(file: &Elf) -> Option<Vec<Function>> {
    let table = section(file, ".gopclntab").or_else(|| section(file, ".data.rel.ro.gopclntab"))?.bytes;
    let field = |index: usize| number(table, 8 + 8 * index, 8);
    let part = |index| table.get(field(index)? as usize..);

    let Layout { index, records, names, width, base } = match number(table, 0, 4)? {
        GO_1_2 => Layout { index: table.get(16..)?, records: table, names: table, width: 8, base: 0 },
        GO_1_16 => Layout { index: part(6)?, records: part(6)?, names: part(2)?, width: 8, base: 0 },
        GO_1_18 | GO_1_20 => {
            // Since Go 1.26, only the module has the base.
            let of_module = section(file, ".go.module").and_then(|module| number(module.bytes, TEXT_IN_MODULE, 8));
            let of_text = section(file, ".text").map(|text| text.addresses.start);
            let base = [field(2), of_module, of_text].into_iter().flatten().find(|base| *base != 0)?;
            Layout { index: part(7)?, records: part(7)?, names: part(3)?, width: 4, base }
        }
        _ => return None,
    };

    let function = |place: usize| {
        let entry = |part: usize| number(index, (2 * place + part) * width, width);
        let name = number(records.get(entry(1)? as usize..)?, width, 4)?;
        let name = CStr::from_bytes_until_nul(names.get(name as usize..)?).ok()?.to_string_lossy().into_owned();
        Some(Function { addresses: base.checked_add(entry(0)?)?..base.checked_add(entry(2)?)?, name })
    };
    (0..field(0)? as usize).map(function).collect()
}
