//! The stacks of stopped threads, in words.

use crate::binary::{Details, Source};
use crate::mappings::Mapping;
use crate::memory::Memory;
use crate::stack::{Code, Frame};
use crate::unwind::{Frames, Unwinder};
use nix::sys::ptrace;
use nix::unistd::Pid;
use splitbrain_core::node::SortedMap;
use std::cell::OnceCell;

/// An endless recursion has thousands of frames.
const DEPTH_MAX: usize = 64;

/// Returns a line for each frame of each thread, with the innermost first. The threads belong to one process.
pub fn of_threads(threads: &[Pid]) -> Vec<Vec<String>> {
    let (code, mappings) = (Code::with_interpreters(threads[0]), Mapping::all(threads[0]));

    // Each file is read at most once.
    let files = Vec::from_iter(mappings.iter().map(|_| OnceCell::new()));
    let details = |address: u64| {
        let (mapping, file) = mappings.iter().zip(&files).find(|(mapping, _)| mapping.addresses.contains(&address))?;
        file.get_or_init(|| Details::of(mapping, threads[0])).as_ref()
    };

    let unwind = |thread: &Pid| {
        let unwinder = Unwinder { code: &code, mappings: &mappings, memory: Memory(*thread) };
        ptrace::getregs(*thread).map(|registers| unwinder.frames(&registers, DEPTH_MAX, &details)).unwrap_or_default()
    };
    let stacks: Vec<Frames> = threads.iter().map(unwind).collect();

    let mut sources: SortedMap<u64, Vec<Source>> = SortedMap::new();
    for (mapping, file) in
        mappings.iter().zip(&files).filter_map(|(mapping, file)| Some((mapping, file.get()?.as_ref()?)))
    {
        let within =
            stacks.iter().flat_map(|stack| &stack.addresses).filter(|address| mapping.addresses.contains(address));
        let (outer, inner): (Vec<u64>, Vec<u64>) =
            within.filter_map(|at| Some((*at, code.frame(*at)?.address))).unzip();
        sources.extend(outer.into_iter().zip(file.sources(&inner)));
    }

    let words = |Frames { addresses, is_whole }: &Frames| {
        let frames = addresses.iter().flat_map(|at| lines(&code, *at, details(*at), sources.get(at)));
        let mut lines = without_repeats(frames.collect());
        let rest = if addresses.len() == DEPTH_MAX { "… and further callers" } else { "… and unknown callers" };
        lines.extend((!is_whole && !addresses.is_empty()).then(|| rest.to_owned()));
        lines
    };
    stacks.iter().map(words).collect()
}

/// Describes an instruction, as in `save at store.c:17`, or without lines as in `save in store`.
fn lines(code: &Code, address: u64, details: Option<&Details>, sources: Option<&Vec<Source>>) -> Vec<String> {
    let Some(Frame { binary, address }) = code.frame(address) else { return vec![format!("{address:#x}, in no file")] };
    let unknown = [Source::default()];
    let sources = sources.filter(|sources| !sources.is_empty()).map_or(&unknown[..], |sources| sources);

    let line = |(place, source): (usize, &Source)| {
        // Only the outermost function has a symbol, which also names its module.
        let function = binary.function_at(address).or_else(|| details?.function_at(address));
        let symbol = function.filter(|_| place + 1 == sources.len()).map(|function| function.symbol());
        match (symbol.or(source.function.as_deref()).map(demangled), &source.line) {
            (Some(name), Some(line)) => format!("{name} at {line}"),
            (Some(name), None) => format!("{name} in {}", binary.name),
            (None, Some(line)) => format!("{}+{address:#x} at {line}", binary.name),
            (None, None) => format!("{}+{address:#x}", binary.name),
        }
    };
    sources.iter().enumerate().map(line).collect()
}

fn demangled(symbol: &str) -> String {
    let of_rust = rustc_demangle::try_demangle(symbol).ok().map(|name| format!("{name:#}"));
    // Without the prefix, the name `f` would be taken for the type `float`.
    let of_cpp = || cpp_demangle::Symbol::new(symbol).ok().filter(|_| symbol.starts_with("_Z"))?.demangle().ok();
    of_rust.or_else(of_cpp).unwrap_or_else(|| symbol.to_owned())
}

fn without_repeats(lines: Vec<String>) -> Vec<String> {
    let once = |equal: &[String]| match equal {
        [only] => only.clone(),
        _ => format!("{} ({} times)", equal[0], equal.len()),
    };
    lines.chunk_by(PartialEq::eq).map(once).collect()
}
