//! Checks transactions for serializability, snapshot isolation and weaker models, by searching for cycles.
//!
//! **Problem.** Clients ran transactions that read and wrote many keys. Does a given isolation level allow the results?
//! Testing this by trying all orders is NP-complete (Papadimitriou 1979). Kingsbury & Alvaro, "Elle: Inferring
//! Isolation Anomalies from Experimental Observations" (VLDB 2020), generate histories in which the reads reveal the
//! order of versions. Adya's dependencies between transactions ("Weak Consistency", 1999) then form a graph, and each
//! of its cycles is an anomaly with a name.
//!
//! **Input.** The checker supports lists that transactions append to (`[:append k v]`, `[:r k [..]]`) and registers
//! (`[:w k v]`, `[:r k v]`). A transaction is committed, aborted or of unknown outcome. One of unknown outcome is
//! treated as committed if a committed transaction has read its writes; its own reads are ignored.
//!
//! **Steps.** `read` extracts transactions from a history of any format, and `history` stores them. `index` finds the
//! writer and the readers of each value. `inside` checks each transaction and each read separately. `lists` takes the
//! order of versions from the longest read; all others must be prefixes of it. `registers` finds the little that is
//! known about the order of their versions. `dependencies` builds the graph, with the order of each process and real
//! time. `cycles` finds its cycles, `explain` describes them in sentences, and `model` says which model forbids which
//! anomaly. This takes almost linear time. For the models that it leaves open, `complete` searches all orders of the
//! versions within a budget. [`judge()`] returns the result.
//!
//! **Limitations.** If an element is appended to a list twice, or if reads of a list contradict each other, violations
//! are still found, but no model is proved. Predicates are not supported.

mod anomaly;
mod builder;
mod complete;
mod cycles;
mod dependencies;
mod explain;
mod finding;
mod graph;
mod history;
mod index;
mod inside;
mod judge;
mod lists;
mod model;
mod orders;
mod pairs;
mod read;
mod registers;
mod search;

pub use anomaly::{Anomaly, Kind, SCOPES, Scope};
pub use builder::Builder;
pub use builder::ListStep;
pub use finding::{Edge, Finding};
pub use history::{Ending, History, Seen, Shape, Span, Step};
pub use judge::{Report, Standing, judge, judge_models};
pub use model::{ALIASES, MODELS, Model};
pub use orders::Assume;
pub use read::{are_steps, is_transactional, transactions};
