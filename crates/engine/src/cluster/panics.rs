//! Catches panics in the code of protocols and families, so that splitbrain can report them as violations with their
//! location. The panic hook saves the details, and `Panic::origin` determines whose code panicked.

use splitbrain_core::text::escape;
use std::any::Any;
use std::cell::{Cell, RefCell};
use std::fmt;
use std::io::Write;
use std::mem::ManuallyDrop;
use std::panic::{AssertUnwindSafe, PanicHookInfo, catch_unwind, resume_unwind};
use std::sync::Once;

thread_local! {
    /// Whether this thread is running code whose panics are caught and reported.
    static CATCHING: Cell<bool> = const { Cell::new(false) };
    /// The details of the last caught panic on this thread, saved by the panic hook.
    static SEEN: RefCell<Option<Seen>> = const { RefCell::new(None) };
}

struct Seen {
    /// The text that the default hook would have printed.
    unprinted: String,
    file: String,
    line: u32,
}

/// Installs a panic hook that saves the location of caught panics instead of printing them. Other panics are printed as
/// usual.
pub fn quiet_panics() {
    static INSTALLED: Once = Once::new();
    INSTALLED.call_once(|| {
        let before = std::panic::take_hook();
        std::panic::set_hook(Box::new(move |info| if CATCHING.get() { see(info) } else { before(info) }));
    });
}

fn see(info: &PanicHookInfo) {
    let (file, line) = info.location().map_or((String::new(), 0), |place| (place.file().to_owned(), place.line()));
    SEEN.set(Some(Seen { unprinted: info.to_string(), file, line }));
}

/// The owner of the code that the engine is currently running.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Running {
    /// The engine itself.
    Engine,
    /// The node of the current step.
    Node,
    /// The family, for example while it draws a client's operation.
    Family,
}

/// The owner of a source file, derived from its path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// Splitbrain itself.
    Machinery,
    /// A built-in protocol, or a building block of such protocols.
    Protocol,
    /// A built-in family.
    Family,
    /// The standard library.
    Std,
    /// Any other crate, usually one that contains a protocol.
    Elsewhere,
}

/// A caught panic.
pub struct Panic {
    /// Never dropped, because dropping the payload may panic again.
    payload: ManuallyDrop<Box<dyn Any + Send>>,
    seen: Option<Seen>,
}

/// Runs `run` and catches its panics.
pub fn catch_panic<T>(run: impl FnOnce() -> T) -> Result<T, Panic> {
    let (mut run, mut result) = (Some(run), None);
    catch(&mut || result = run.take().map(|run| run()))?;
    Ok(result.expect("the closure has run"))
}

/// Does the part of [`catch_panic`] that is the same for every closure.
fn catch(run: &mut dyn FnMut()) -> Result<(), Panic> {
    quiet_panics();
    let outer = CATCHING.replace(true);
    let result = catch_unwind(AssertUnwindSafe(run));
    CATCHING.set(outer);
    result.map_err(|payload| Panic { payload: ManuallyDrop::new(payload), seen: SEEN.take() })
}

/// The payload of a panic with which the engine reports a bug in the code of a node.
struct Accusation(String);

/// Panics because of a bug in the code of a node. The caller of [`catch_panic`] reports `evidence`.
pub fn accuse(evidence: String) -> ! {
    std::panic::panic_any(Accusation(evidence))
}

impl Panic {
    /// Resumes a panic of splitbrain itself and prints the text that the hook has suppressed.
    pub fn resume(self) -> ! {
        if let Some(Seen { unprinted, .. }) = &self.seen {
            // If stderr is closed, the original panic still matters more than the failed write.
            let _ = writeln!(std::io::stderr(), "{}", escape::lines(unprinted));
        }
        resume_unwind(ManuallyDrop::into_inner(self.payload))
    }

    /// Returns a panic of foreign code. Resumes a panic of splitbrain itself.
    pub fn of_others(self) -> Self {
        if self.origin() == Origin::Machinery {
            self.resume();
        }
        self
    }

    /// Returns the owner of the file in which the panic occurred.
    pub fn origin(&self) -> Origin {
        match &self.seen {
            Some(seen) if !self.payload.is::<Accusation>() => origin(&seen.file),
            Some(_) | None => Origin::Elsewhere,
        }
    }
}

/// Prints the message on one line, followed by the location: `index out of bounds: … (src/node.rs:41)`.
impl fmt::Display for Panic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(Accusation(evidence)) = self.payload.downcast_ref() {
            return f.write_str(evidence);
        }
        let text = self.payload.downcast_ref::<&str>().copied();
        let text = text.or_else(|| self.payload.downcast_ref::<String>().map(String::as_str));
        let lines = text.unwrap_or("a panic without a message").lines().map(str::trim).filter(|line| !line.is_empty());
        for (place, line) in lines.enumerate() {
            write!(f, "{}{line}", if place > 0 { ", " } else { "" })?;
        }
        match &self.seen {
            Some(Seen { file, line, .. }) if !file.is_empty() => write!(f, " ({}:{line})", shortened(file)),
            Some(_) | None => Ok(()),
        }
    }
}

/// The crates that run protocols and report on them.
const MACHINERY: [&str; 8] = ["cli", "engine", "experiment", "explore", "registry", "report", "scenario", "search"];

fn origin(file: &str) -> Origin {
    origin_seen_from(&file!().replace('\\', "/"), &file.replace('\\', "/"))
}

/// Returns the owner of `file`. `here` is the path of this file, which shows where the crates of splitbrain are.
fn origin_seen_from(here: &str, file: &str) -> Origin {
    if let Some((name, inside)) = own_crate(here, file) {
        if MACHINERY.contains(&name) {
            return Origin::Machinery;
        }
        let is_family = matches!(name, "consistency" | "families")
            || inside.starts_with("spec/")
            || inside.starts_with("families/");
        return if is_family { Origin::Family } else { Origin::Protocol };
    }
    if file.starts_with("/rustc/") || file.starts_with("library/") || file.contains("/lib/rustlib/src/") {
        return Origin::Std;
    }
    Origin::Elsewhere
}

/// Splits the path of a file of splitbrain into the short name of its crate and its path below `src`.
///
/// The folders of the crates differ only in that name: `crates/engine` in a checkout, and `splitbrain-engine-0.1.0` in
/// a registry.
fn own_crate<'f>(here: &str, file: &'f str) -> Option<(&'f str, &'f str)> {
    let folder = here.strip_suffix("src/cluster/panics.rs")?;
    let Some((before, after)) = folder.rsplit_once("engine") else {
        // The engine is built on its own, so its paths are relative to its folder.
        return Some(("engine", file.strip_prefix(folder)?.strip_prefix("src/")?));
    };
    file.strip_prefix(before)?.split_once(&format!("{after}src/"))
}

/// Shortens a path so that it is the same on every machine: an absolute path starts at the folder of its crate.
fn shortened(file: &str) -> String {
    let parts: Vec<&str> = file.split(['/', '\\']).collect();
    let absolute = file.starts_with('/') || parts[0].ends_with(':');
    let from = match parts.iter().rposition(|part| *part == "src") {
        _ if !absolute => 0,
        Some(place) => place.saturating_sub(1),
        None => parts.len().saturating_sub(2),
    };
    parts[from..].join("/")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_place_names_no_folder_of_this_machine() {
        for (file, short) in [
            ("src/node.rs", "src/node.rs"),
            ("crates/node/src/node.rs", "crates/node/src/node.rs"),
            ("/home/me/node/src/log/disk.rs", "node/src/log/disk.rs"),
            (
                "/home/me/.cargo/registry/src/index.crates.io-1949cf8c6b5b557f/raft-0.7.0/src/raft.rs",
                "raft-0.7.0/src/raft.rs",
            ),
            ("/rustc/0123abcd/library/core/src/slice/mod.rs", "core/src/slice/mod.rs"),
            ("/home/me/node/build.rs", "node/build.rs"),
            (r"C:\me\node\src\node.rs", "node/src/node.rs"),
        ] {
            assert_eq!(shortened(file), short);
        }
    }

    #[test]
    fn the_folder_says_whose_code_panicked() {
        assert_eq!(origin(file!()), Origin::Machinery);
        for (folder, group) in [
            ("crates/NAME", "protocols/stores"),
            ("/home/engine/src/splitbrain/crates/NAME", "protocols/stores"),
            ("/home/me/.cargo/registry/src/index/splitbrain-NAME-0.1.0", "stores"),
            ("/home/me/vendor/splitbrain-NAME", "stores"),
        ] {
            let path = |name: &str, file: &str| format!("{}/src/{file}", folder.replace("NAME", name));
            let here = path("engine", "cluster/panics.rs");
            for (file, owner) in [
                (path("engine", "run/queue.rs"), Origin::Machinery),
                (path("search", "sweep.rs"), Origin::Machinery),
                (path("explore", "breadth.rs"), Origin::Machinery),
                (path("core", "node/context.rs"), Origin::Protocol),
                (path("parts", "log.rs"), Origin::Protocol),
                (path(group, "dynamo/node.rs"), Origin::Protocol),
                (path(group, "families/versioned_store/oracle.rs"), Origin::Family),
                (path("families", "replicated_log/oracle.rs"), Origin::Family),
                (path("core", "spec/echo.rs"), Origin::Family),
                ("src/engine/mod.rs".to_owned(), Origin::Elsewhere),
                ("/home/me/node/crates/engine/src/lib.rs".to_owned(), Origin::Elsewhere),
            ] {
                assert_eq!(origin_seen_from(&here, &file), owner, "{file}");
            }
        }
        assert_eq!(origin("/rustc/0123abcd/library/core/src/slice/mod.rs"), Origin::Std);
        assert_eq!(origin("/home/me/node/src/engine/mod.rs"), Origin::Elsewhere);
    }

    #[test]
    fn what_was_panicked_with_is_never_dropped() {
        struct Bomb;
        impl Drop for Bomb {
            fn drop(&mut self) {
                panic!("dropped");
            }
        }
        let line = line!() + 1;
        let panic = catch_panic(|| std::panic::panic_any(Bomb)).expect_err("it panics");
        assert_eq!(panic.to_string(), format!("a panic without a message ({}:{line})", file!()));
    }

    #[test]
    fn a_message_of_several_lines_becomes_one() {
        let panic = catch_panic(|| assert_eq!(1 + 1, 3, "sums")).expect_err("it panics");
        let text = panic.to_string();
        assert!(text.starts_with("assertion `left == right` failed: sums, left: 2, right: 3 ("), "{text}");
    }
}
