//! Loads the file that `config.bin` names.

use crate::config::Config;
use crate::process::Process;
use crate::wasi::Module;
use std::collections::BTreeMap;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

/// A program that nodes can start.
#[derive(Clone)]
pub enum Program {
    Wasi(Arc<Module>),
    /// The absolute path of an executable file.
    Native(PathBuf),
}

/// Searches prepare a scenario for every seed, so each module is compiled only once.
static LOADED: Mutex<BTreeMap<(String, bool), Program>> = Mutex::new(BTreeMap::new());

impl Program {
    /// Returns the program of a configuration, or says why it cannot run.
    pub fn of(config: &Config) -> Result<Program, String> {
        // The compiler shares its threads with searches, so it must not run under the lock.
        let loaded = || LOADED.lock().unwrap_or_else(PoisonError::into_inner);
        let key = (config.bin.clone(), config.isolate);
        if let Some(program) = loaded().get(&key) {
            return Ok(program.clone());
        }
        let program = load(config).map_err(|why| format!("`{}` cannot run: {why}", config.bin))?;
        Ok(loaded().entry(key).or_insert(program).clone())
    }
}

fn load(config: &Config) -> Result<Program, String> {
    let path = std::path::absolute(&config.bin).ok().filter(|path| path.is_file());
    let path = path.ok_or("expected the path of a WASI module or an executable file, but no such file exists")?;
    let bytes = std::fs::read(&path).map_err(|error| error.to_string())?;
    if bytes.starts_with(b"\0asm") || config.bin.ends_with(".wasm") {
        return Ok(Program::Wasi(Arc::new(Module::compile(&bytes)?)));
    }
    native::check(&path, config.isolate)?;
    // A correct program can fail because of this, and nothing in the run would show why.
    let note = "note: the program runs natively, so its own timers are not simulated; use `sim-clock` or WASI";
    let _ = writeln!(std::io::stderr(), "{note}");
    Ok(Program::Native(path))
}

/// Starts a native process in `directory`.
pub fn spawn(path: &Path, config: &Config, directory: &Path) -> std::io::Result<Box<dyn Process>> {
    native::spawn(path, config, directory)
}

#[cfg(target_os = "linux")]
use crate::native;

/// Only Linux shows whether a process waits.
#[cfg(not(target_os = "linux"))]
mod native {
    use super::{Config, Path, Process};

    pub fn check(_: &Path, _: bool) -> Result<(), String> {
        Err("native programs need Linux; compile it to WASI".to_owned())
    }

    pub fn spawn(_: &Path, _: &Config, _: &Path) -> std::io::Result<Box<dyn Process>> {
        Err(std::io::ErrorKind::Unsupported.into())
    }
}
