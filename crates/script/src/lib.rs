//! Runs a protocol that is written in JavaScript as an [`Actor`](splitbrain_simple::Actor). `docs/scripts.md` describes
//! the language.
//!
//! A step is a pure function. The state of a node lives in Rust, where it can be compared, hashed and saved. Each
//! handler gets a copy, and returns a new state and a list of effects. The interpreter keeps nothing between steps, so
//! each thread has its own.
//!
//! | module | job |
//! |---|---|
//! | `script` | checks a script once, and describes it as a cluster and a scenario |
//! | `actor` | turns the handlers of an actor into steps, and their effects into calls of its context |
//! | `interpreter` | runs steps and properties within limits, and looks for hidden state |
//! | `natives` | the functions of Rust that a script can reach |
//! | `data`, `copy`, `restore`, `shown` | values, and their way out of the interpreter and into it |
//! | `mistake` | errors with their places |
//! | `prelude/` | the JavaScript that runs before a script: its sandbox, `protocol` and `cx` |

mod actor;
mod copy;
mod data;
mod interpreter;
mod mistake;
mod natives;
mod restore;
mod script;
mod shown;

use splitbrain_registry::Entry;

/// Returns the protocol that runs scripts.
pub fn entry() -> Entry {
    let mut entry = splitbrain_simple::entry_of("script", script::cluster_for);
    entry.about = "your own protocol in JavaScript: a scenario names its file, as in `protocol: saga.js`";
    entry.read_script = Some(script::scenario_of);
    entry
}
