//! The stacks of stopped threads, in words.

use crate::binary::{self, Source};
use crate::mappings::Mapping;
use crate::memory::Memory;
use crate::stack::{Code, Frame};
use nix::sys::ptrace;
use nix::unistd::Pid;
use splitbrain_core::node::SortedMap;

/// An endless recursion has thousands of frames.
const DEPTH_MAX: usize = 64;

/// Returns a line for each frame of each thread, with the innermost first. The threads belong to one process.
pub fn of_threads(threads: &[Pid]) -> Vec<Vec<String>> {
    let mut code = Code::with_interpreters(threads[0]);
    let mut unwind = |thread: &Pid| match ptrace::getregs(*thread) {
        Ok(registers) => code.unwind_whole(Memory(*thread), &registers, DEPTH_MAX + 1),
        Err(_) => Vec::new(),
    };
    let stacks: Vec<Vec<u64>> = threads.iter().map(&mut unwind).collect();
    let sources = sources(threads[0], &code, &stacks.concat());

    let words = |stack: &Vec<u64>| {
        let frames = stack.iter().take(DEPTH_MAX).flat_map(|address| lines(&code, *address, sources.get(address)));
        let mut lines = without_repeats(frames.collect());
        lines.extend((stack.len() > DEPTH_MAX).then(|| "… and further callers".to_owned()));
        lines
    };
    stacks.iter().map(words).collect()
}

/// Looks up all addresses, and reads each file only once.
fn sources(thread: Pid, code: &Code, addresses: &[u64]) -> SortedMap<u64, Vec<Source>> {
    let mut sources = SortedMap::new();
    for mapping in Mapping::all(thread).into_iter().filter(|mapping| mapping.is_code) {
        let within = addresses.iter().filter(|address| mapping.addresses.contains(address));
        let frames = within.filter_map(|address| Some((*address, code.frame(*address)?)));
        let (outer, inner): (Vec<u64>, Vec<u64>) =
            frames.filter(|(_, frame)| frame.binary.has_lines).map(|(address, frame)| (address, frame.address)).unzip();

        let bytes = mapping.on_host(thread).filter(|_| !inner.is_empty()).and_then(|path| std::fs::read(path).ok());
        sources
            .extend(outer.into_iter().zip(bytes.and_then(|bytes| binary::lines(&bytes, &inner)).unwrap_or_default()));
    }
    sources
}

/// Describes an instruction, as in `save at store.c:17`, or without lines as in `save in store`.
fn lines(code: &Code, address: u64, sources: Option<&Vec<Source>>) -> Vec<String> {
    let Some(Frame { binary, address }) = code.frame(address) else { return vec![format!("{address:#x}, in no file")] };
    let unknown = [Source::default()];
    let sources = sources.filter(|sources| !sources.is_empty()).map_or(&unknown[..], |sources| sources);

    let line = |(place, source): (usize, &Source)| {
        // Only the outermost function has a symbol, which also names its module.
        let symbol =
            binary.function_at(address).filter(|_| place + 1 == sources.len()).map(|function| function.symbol());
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
