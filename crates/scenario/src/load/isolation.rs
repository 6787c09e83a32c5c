//! Whether programs may run without their isolation.
//!
//! A file can come from anybody, so only the command line can allow that. Overrides are no proof, because experiments
//! and the results of shards carry their own. The permission therefore belongs to the process.

use crate::load::overlay::value_of_text;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// How much of its isolation a program loses. A later one includes the earlier one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Weakening {
    /// It can write to the user's files.
    NoSupervisor,
    /// It can also reach the network and other processes.
    NoNamespaces,
}

/// The overrides of the command line that weaken the isolation.
static TYPED: Mutex<Vec<String>> = Mutex::new(Vec::new());
static STARTS_NOTHING: AtomicBool = AtomicBool::new(false);

fn typed() -> MutexGuard<'static, Vec<String>> {
    TYPED.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Weakening {
    /// Returns what an override such as `config.isolate=false` or `node_config.n2.supervise=false` asks for.
    pub fn of_override(change: &str) -> Option<Self> {
        let (path, text) = change.split_once('=')?;
        let (path, text) = (path.trim_end(), text.trim_start());
        let key = match Vec::from_iter(path.split('.'))[..] {
            [key] | ["config", key] | ["node_config", _, key] => key,
            _ => return None,
        };
        let weakening = [Self::NoSupervisor, Self::NoNamespaces].into_iter().find(|it| it.key() == key)?;
        (value_of_text(path, text) == false).then_some(weakening)
    }

    /// Returns the key of `config` that is false.
    pub fn key(self) -> &'static str {
        match self {
            Self::NoSupervisor => "supervise",
            Self::NoNamespaces => "isolate",
        }
    }

    /// Says what the key does, and how to allow it.
    pub fn explanation(self) -> &'static str {
        match self {
            Self::NoSupervisor => {
                "`supervise: false` lets the program write to your files, which only the command line can allow: if \
                 you trust the program, add `--set config.supervise=false`"
            }
            Self::NoNamespaces => {
                "`isolate: false` lets the program write to your files and use your network, which only the command \
                 line can allow: if you trust the program, add `--set config.isolate=false`"
            }
        }
    }

    /// Returns whether such a program may start.
    pub fn is_allowed(self) -> bool {
        typed().iter().any(|change| Self::of_override(change) >= Some(self))
    }

    /// Returns whether a scenario with such a program may be loaded.
    pub fn may_load(self) -> bool {
        self.is_allowed() || STARTS_NOTHING.load(Ordering::Relaxed)
    }
}

/// Allows what these overrides ask for. The user must have typed them.
pub fn allow<'a>(overrides: impl IntoIterator<Item = &'a String>) {
    let mut typed = typed();
    for change in overrides {
        if Weakening::of_override(change).is_some() && !typed.contains(change) {
            typed.push(change.clone());
        }
    }
}

/// Lets a command that starts no program load every scenario.
pub fn start_nothing() {
    STARTS_NOTHING.store(true, Ordering::Relaxed);
}

/// Returns the overrides that give another command the permission of this one.
pub fn overrides() -> Vec<String> {
    typed().clone()
}
