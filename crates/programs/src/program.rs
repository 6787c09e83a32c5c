//! Loads the file that `config.bin` names.

use crate::config::Config;
use crate::files::Tree;
use crate::process::Process;
use crate::{native, supervised};
use splitbrain_core::node::Stream;
use std::collections::BTreeMap;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// What users can do where the supervisor does not work.
pub const WITHOUT_SUPERVISOR: &str = "Otherwise compile the program to WASI, or on Linux do without simulated timers \
    and threads: `--set config.supervise=false`, or without namespaces `--set config.isolate=false`";

/// A compiled WASI module.
pub trait Module: Send + Sync {
    /// Creates a process that sees these files. It starts when it is resumed for the first time.
    fn start(&self, config: &Config, tree: Tree, random: Stream) -> Box<dyn Process>;
}

/// A runtime for WebAssembly. It takes long to build, so another crate provides it.
pub trait Runtime: 'static {
    /// Compiles a module.
    ///
    /// # Errors
    /// Returns the reason why the bytes cannot run.
    fn compile(bytes: &[u8]) -> Result<Arc<dyn Module>, String>;
}

/// The lack of a runtime.
pub struct NativeOnly;

impl Runtime for NativeOnly {
    fn compile(_: &[u8]) -> Result<Arc<dyn Module>, String> {
        Err("it is a WASI module, which needs a separate program: use `splitbrain-maelstrom`".to_owned())
    }
}

/// Returns whether a file is meant to be a WASI module.
pub fn is_module(path: &str) -> bool {
    let mut start = [0; 4];
    let is_read = std::fs::File::open(path).and_then(|mut file| file.read_exact(&mut start)).is_ok();
    path.ends_with(".wasm") || (is_read && start == *b"\0asm")
}

/// A program that nodes can start.
#[derive(Clone)]
pub enum Program {
    Wasi(Arc<dyn Module>),
    /// The absolute path of an executable file.
    Supervised(PathBuf),
    /// The same without the supervisor.
    Native(PathBuf),
}

/// Searches prepare a scenario for every seed, so each module is compiled only once.
static LOADED: Mutex<BTreeMap<(String, bool, bool), Program>> = Mutex::new(BTreeMap::new());

fn loaded() -> MutexGuard<'static, BTreeMap<(String, bool, bool), Program>> {
    LOADED.lock().unwrap_or_else(PoisonError::into_inner)
}

fn key(config: &Config) -> (String, bool, bool) {
    (config.bin.clone(), config.isolate, config.supervise)
}

impl Program {
    /// Loads the program of a configuration, or says why it cannot run.
    pub fn load<R: Runtime>(config: &Config) -> Result<Program, String> {
        if let Some(program) = loaded().get(&key(config)) {
            return Ok(program.clone());
        }
        // The compiler shares its threads with searches, so it must not run under the lock.
        let program = load::<R>(config).map_err(|why| format!("`{}` cannot run: {why}", config.bin))?;
        Ok(loaded().entry(key(config)).or_insert(program).clone())
    }

    /// Returns whether a configuration has been checked, and runs a native program without the supervisor.
    pub fn is_unsupervised(config: &Config) -> bool {
        matches!(loaded().get(&key(config)), Some(Program::Native(_)))
    }

    pub fn is_native(config: &Config) -> bool {
        matches!(loaded().get(&key(config)), Some(Program::Supervised(_) | Program::Native(_)))
    }

    /// Returns the program of a configuration that has been checked.
    pub fn of(config: &Config) -> Program {
        loaded().get(&key(config)).expect("the check has loaded it").clone()
    }
}

fn load<R: Runtime>(config: &Config) -> Result<Program, String> {
    let path = std::path::absolute(&config.bin).ok().filter(|path| path.is_file());
    let expected = "expected the path of a WASI module or an executable file";
    let path = path.ok_or_else(|| match Path::new(&config.bin).is_dir() {
        true => format!("{expected}, found a folder"),
        false => format!("{expected}, but no such file exists (`PATH` is not searched)"),
    })?;
    if is_module(&config.bin) {
        return R::compile(&std::fs::read(&path).map_err(|error| error.to_string())?).map(Program::Wasi);
    }
    if !is_executable(&path) {
        return Err("it is neither a WASI module nor executable; a script needs a `#!` line and `chmod +x`".to_owned());
    }
    if config.is_supervised() {
        supervised::check(&path, config)?;
        return Ok(Program::Supervised(path));
    }

    native::check(&path, config)?;
    Ok(Program::Native(path))
}

#[cfg(unix)]
fn is_executable(path: &Path) -> bool {
    use std::os::unix::fs::PermissionsExt;
    std::fs::metadata(path).is_ok_and(|file| file.permissions().mode() & 0o111 != 0)
}

#[cfg(not(unix))]
fn is_executable(_: &Path) -> bool {
    true
}
