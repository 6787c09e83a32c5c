//! The marks in the main protocols: statements that a reader can skip.
//!
//! `planted!` makes a mistake. Each mark is a whole statement that begins a line. Without the marks, the source is the
//! correct protocol: `new --crate --from` removes them, and the stage `clean` of CI compares the digests of the result.

use crate::node::{Context, Effect, Node};
pub use crate::planted;

/// Makes a mistake if the scenario has planted this bug, and records the step if that has changed something.
///
/// A mark follows the correct statement. Only a mark that omits a statement stands before it.
///
/// ```text
/// planted!(cx, Bug::NoUpToDateCheck => let up_to_date = true);     replaces a value
/// planted!(cx, Bug::VoteNotPersisted => return);                   runs a statement
/// planted!(cx, Bug::GapsSkipped if is_gap => continue);            runs it if it makes a difference
/// planted!(cx, _ => return self.owners_by_lookup(cx));             with any bug, avoids a shortcut past the marks
/// ```
///
/// Outside a handler, the first argument is `self.bugs`. `Bug` is the enum of the parent module.
#[macro_export]
macro_rules! planted {
    ($config:ident.bugs, $($mark:tt)+) => { $crate::planted!(@in $config.bugs, $($mark)+); };
    ($cx:ident, $($mark:tt)+) => { $crate::planted!(@in $cx.config().bugs, $($mark)+); };

    (@in $bugs:expr, Bug::$bug:ident => let $name:ident = $wrong:expr) => {
        let $name = if $bugs.iter().any(|bug| *bug == super::Bug::$bug) {
            let wrong = $wrong;
            if $bugs.makes_if(super::Bug::$bug, || wrong != $name) {
                wrong
            } else {
                $crate::node::correction::note(stringify!($name), &wrong, &$name);
                $name
            }
        } else {
            $name
        };
    };
    (@in $bugs:expr, Bug::$bug:ident $(if $differs:expr)? => $mistake:expr) => {
        if $bugs.makes_if(super::Bug::$bug, || true $(&& $differs)?) {
            $mistake;
        }
    };
    (@in $bugs:expr, _ => $detour:expr) => {
        if !$bugs.is_empty() {
            $detour;
        }
    };
}

impl<N: Node> Context<'_, N> {
    /// Turns the preceding [`Context::write`] into a lazy one.
    #[doc(hidden)]
    pub fn skip_sync(&mut self) {
        let Some(Effect::Write { barrier, .. }) = self.env.effects.last_mut() else {
            panic!("no write precedes the mark")
        };
        *barrier = false;
    }

    /// Takes back the preceding [`Context::set_timer`].
    #[doc(hidden)]
    pub fn skip_timer(&mut self) {
        assert!(matches!(self.env.effects.pop(), Some(Effect::SetTimer { .. })), "no timer precedes the mark");
    }
}
