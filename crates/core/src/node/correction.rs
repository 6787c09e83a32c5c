//! Repeats a run with planted bugs that stop at one step. The two runs then show what a correct node does in that step.
//!
//! A protocol keeps its [`Bugs`](crate::node::Bugs) wherever it likes, so the engine cannot reach them. They ask here
//! instead, and only if they are planted.

use std::cell::{Cell, RefCell};
use std::fmt::Debug;

/// A value that a planted bug would have replaced.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Replaced {
    /// The name of its variable.
    pub name: &'static str,
    /// The debug text of the bug's value.
    pub wrong: String,
    /// That of the correct one.
    pub right: String,
}

thread_local! {
    static FIRST_CORRECT_STEP: Cell<Option<u64>> = const { Cell::new(None) };
    static STEP: Cell<u64> = const { Cell::new(0) };
    static REPLACED: RefCell<Vec<Replaced>> = const { RefCell::new(Vec::new()) };
}

/// Makes a recorded run whose planted bugs do nothing from this step on. Also returns what they would have replaced in
/// that step.
pub fn correct_from<T>(step: u64, run: impl FnOnce() -> T) -> (T, Vec<Replaced>) {
    /// Later runs of this thread need their bugs, even after a panic.
    struct Reset;
    impl Drop for Reset {
        fn drop(&mut self) {
            FIRST_CORRECT_STEP.set(None);
        }
    }

    let _reset = Reset;
    FIRST_CORRECT_STEP.set(Some(step));
    STEP.set(0);
    REPLACED.take();
    (run(), REPLACED.take())
}

/// Notes the number of the step that a recorded run has reached.
pub fn on_step(step: u64) {
    STEP.set(step);
}

/// Returns whether planted bugs must do nothing now.
pub fn is_correct() -> bool {
    FIRST_CORRECT_STEP.get().is_some_and(|first| STEP.get() >= first)
}

/// Notes a value that a planted bug has left alone.
#[cold]
pub fn note(name: &'static str, wrong: &dyn Debug, right: &dyn Debug) {
    let replaced = Replaced { name, wrong: format!("{wrong:?}"), right: format!("{right:?}") };
    if FIRST_CORRECT_STEP.get() == Some(STEP.get()) && replaced.wrong != replaced.right {
        REPLACED.with_borrow_mut(|all| all.push(replaced));
    }
}
