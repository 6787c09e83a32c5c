//! Runs a protocol that is written in JavaScript as an [`Actor`](splitbrain_simple::Actor). `docs/scripts.md` describes
//! the language.
//!
//! A step is a pure function. The state of a node lives in Rust, where it can be compared, hashed and saved. A handler
//! gets a view of it, which brings a part into the interpreter only when the script touches it. The views also tell
//! which fields are read and written. The interpreter keeps nothing between steps, so each thread has its own.
//!
//! | module | job |
//! |---|---|
//! | `script`, `source` | check a script once, and describe it as a cluster and a scenario |
//! | `actor` | turns the handlers of an actor into steps, and their effects into calls of its context |
//! | `interpreter` | runs functions within limits, and looks for hidden state |
//! | `properties`, `evidence` | evaluate a property if something that it reads has changed, and show what that is |
//! | `natives`, `shared`, `sys` | the functions of Rust that a script can reach, and what they share |
//! | `data`, `view`, `restore`, `copy` | values, and their way into the interpreter and out of it |
//! | `record`, `review` | what runs have used of a script, and what that says about a pass |
//! | `proofs`, `probe` | decide whether a suspect is a slip: by the words of the script, or else by further runs |
//! | `mistake`, `advice` | errors with their places, and their remedies |
//! | `prelude/` | the JavaScript that runs before a script: its sandbox, `protocol` and `cx` |

mod actor;
mod advice;
mod copy;
mod data;
mod evidence;
mod interpreter;
mod mistake;
mod natives;
mod probe;
mod proofs;
mod properties;
mod record;
mod restore;
mod review;
mod script;
mod shared;
mod source;
mod sys;
mod view;

use splitbrain_registry::Entry;

/// Returns the protocol that runs scripts.
pub fn entry() -> Entry {
    let mut entry = splitbrain_simple::entry_of("script", script::cluster_for);
    entry.about = "your own protocol in JavaScript: a scenario names its file, as in `protocol: saga.js`";
    entry.read_script = Some(script::scenario_of);
    entry
}
