//! Names the place of a call: by its callers, or by the preceding call if the program has no useful stack.

use crate::memory::Memory;
use crate::stack::{Code, Frame};
use crate::thread::Thread;
use cpp_demangle::DemangleOptions;
use splitbrain_core::node::{Digest, SortedMap};
use splitbrain_core::programs::failpoints::CALLED_BY;
use splitbrain_core::programs::places::{
    CallKind, Place, PlaceId, form_of_line, form_of_path, form_of_temporary_path, former_form_of_path,
};
use std::sync::Arc;

/// The number of callers in the description of a place.
const CALLERS_SHOWN: usize = 5;

/// Stands between the file and the address of a caller that has no name.
const ADDRESS: &str = "+0x";

/// A call at which a failpoint can strike.
pub struct Act {
    pub call: CallKind,
    /// Its path in the data folder, its text, or a phrase for its receiver.
    pub object: String,
}

impl Act {
    /// Returns the object without the parts that vary.
    fn subject(&self, is_temporary: bool) -> String {
        match self.call {
            CallKind::Send => self.object.clone(),
            CallKind::Log => format!("\"{}\"", form_of_line(&self.object)),
            _ if is_temporary => form_of_temporary_path(&self.object),
            _ => form_of_path(&self.object),
        }
    }
}

/// The places of a process, until its code changes.
pub struct Places {
    code: Code,
    known: SortedMap<u64, Arc<Place>>,
}

impl Places {
    pub fn of(thread: &Thread) -> Places {
        Places { code: Code::of(thread.id), known: SortedMap::new() }
    }

    pub fn find(&mut self, act: &Act, is_temporary: bool, thread: &Thread) -> Arc<Place> {
        let registers = &thread.call.as_ref().expect("the thread has stopped before a call").registers;
        let stack = self.code.unwind(Memory(thread.id), registers);

        // A log line tells its place by itself.
        let previous = thread.last_act.filter(|_| stack.is_empty() && act.call != CallKind::Log);
        let (call, subject) = (act.call, act.subject(is_temporary));
        let former_subject = call.is_on_disk().then(|| former_form_of_path(&act.object));

        let key = Digest::fingerprint(&(call, &subject, &former_subject, &stack, previous));
        let describe = || {
            let callers: Vec<Caller> =
                stack.iter().filter_map(|address| self.code.frame(*address)).map(Caller::of).collect();
            let id_with = |subject: &String| PlaceId(Digest::fingerprint(&(call, subject, &callers, previous)) as u32);
            let id = id_with(&subject);
            let former_id = former_subject.as_ref().map_or(id, id_with);
            let site = Digest::fingerprint(&(call, &callers, previous));

            // Stored failpoints can have the ID of a place in C++, or its symbols, so both must stay valid.
            let (callers, functions): (Vec<Caller>, Vec<String>) = callers.into_iter().map(Caller::readable).unzip();
            let telling = telling(&callers);
            let context = context(&telling, previous, &self.code.program);

            // An address changes with every build.
            let named: Vec<&str> = telling.into_iter().filter(|name| !name.contains(ADDRESS)).collect();
            let function = (!named.is_empty()).then(|| named.join(CALLED_BY));
            Arc::new(Place { id, former_id, site, call, subject, function, functions, context })
        };
        self.known.entry(key).or_insert_with(describe).clone()
    }
}

/// With symbols, it stays the same when other functions of the program change.
#[derive(Hash)]
struct Caller {
    name: String,
    offset: u64,
    is_of_library: bool,
}

impl Caller {
    /// Returns its package in Go, its type or module in Rust, and else its name.
    fn module(&self) -> &str {
        self.name.rsplit_once("::").or(self.name.split_once('.')).map_or(&self.name, |(module, _)| module)
    }

    fn short_name(&self) -> &str {
        let start = self.name.rmatch_indices("::").nth(1).filter(|_| !self.name.starts_with('<'));
        &self.name[start.map_or(0, |(start, _)| start + 2)..]
    }

    /// Replaces a symbol of C++ by its name. Also returns the text in which a failpoint looks for a function.
    fn readable(self) -> (Caller, String) {
        let Some(name) = name_in_cpp(&self.name) else {
            let name = self.name.clone();
            return (self, name);
        };
        let both = format!("{name} {}", self.name);
        let is_of_library = ["std::", "__gnu_cxx::"].iter().any(|root| name.starts_with(root));
        (Caller { name, is_of_library, ..self }, both)
    }

    fn of(Frame { binary, address }: Frame) -> Caller {
        // An update of the host must not change the IDs.
        if ["libc.", "libc-", "libpthread", "libstdc++"].iter().any(|name| binary.name.starts_with(name)) {
            return Caller { name: String::new(), offset: 0, is_of_library: true };
        }
        let Some(function) = binary.function_at(address) else {
            return Caller { name: format!("{}{ADDRESS}{address:x}", binary.name), offset: 0, is_of_library: false };
        };

        let (name, offset) = (function.readable_name(), address - function.addresses.start);
        if !binary.go_code.contains(&address) {
            let root = name.trim_start_matches(['<', '&']).split("::").next().unwrap_or_default();
            return Caller {
                is_of_library: ["_start", "std", "core", "alloc", "tokio", "mio"].contains(&root),
                name,
                offset,
            };
        }

        // The path of a package outside Go's own library begins with a domain.
        let is_own = name.starts_with("main.") || name.split_once('/').is_some_and(|(root, _)| root.contains('.'));
        Caller { name: name.rsplit('/').next().unwrap_or_default().to_owned(), offset, is_of_library: !is_own }
    }
}

/// Leaves out the types, which can be many times as long as the name.
fn name_in_cpp(symbol: &str) -> Option<String> {
    let options = DemangleOptions::new().no_params().no_return_type();
    let symbol = Some(symbol).filter(|symbol| symbol.starts_with("_Z"))?;
    let whole = cpp_demangle::Symbol::new(symbol).ok()?.demangle_with_options(&options).ok()?;

    let (mut name, mut depth) = (String::new(), 0);
    for letter in whole.chars() {
        match letter {
            '<' if !name.ends_with("operator") && !name.ends_with("operator<") => depth += 1,
            '>' if depth > 0 => depth -= 1,
            _ if depth == 0 => name.push(letter),
            _ => {}
        }
    }
    Some(name)
}

/// Returns the innermost caller, and the outermost one of each module, which says why the call is made.
fn telling(callers: &[Caller]) -> Vec<&str> {
    let own: Vec<&Caller> = callers.iter().filter(|caller| !caller.is_of_library).collect();
    let outermost = own.chunk_by(|one, other| one.module() == other.module()).filter_map(|group| group.last());
    let mut names: Vec<&str> = own.first().into_iter().chain(outermost).map(|caller| caller.short_name()).collect();
    names.dedup();
    names.truncate(CALLERS_SHOWN);
    names
}

fn context(names: &[&str], previous: Option<CallKind>, program: &str) -> String {
    match previous {
        Some(call) => format!("following a {} ({program})", call.word()),
        None if names.is_empty() => format!("({program})"),
        None => format!("in {} ({program})", names.join(CALLED_BY)),
    }
}
