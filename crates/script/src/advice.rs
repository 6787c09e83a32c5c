//! Says what a script should do instead of a mistake.

use crate::interpreter::{MEMORY_MAX, TURNS_MAX};
use crate::mistake::{Kind, Mistake};
use crate::shared::PASSED_MAX;

pub(crate) const NO_PROMISES: &str =
    "a script cannot use `async`, `await` or `import()`: send a message or set a timer, and go on in its handler";
pub(crate) const HIDDEN_IN_CLOSURE: &str = "this function remembers something between its calls, such as a variable \
    of a closure, where crashes and searches do not see it: keep that in the state of the node";
pub(crate) const HIDDEN_IN_GLOBAL: &str =
    "global values and `cx` cannot change, because all nodes and runs share them: keep a copy in the state of the node";
pub(crate) const ONLY_READS: &str = "a property may only read: copy an array first, or use `toSorted`";

pub(crate) fn with_advice(mut mistake: Mistake, advice: &str) -> Mistake {
    if mistake.kind == Kind::Frozen {
        mistake.message += &format!("; {advice}");
    }
    mistake
}

pub(crate) fn explained(mistake: Mistake) -> Mistake {
    let message = match mistake.kind {
        Kind::Loop => format!("this does not end within {} turns of loops and calls", TURNS_MAX),
        Kind::Memory => format!("this needs more than {} MiB of memory", MEMORY_MAX >> 20),
        Kind::Flood => format!("this logs, sends, saves or copies more than {} MiB in one call", PASSED_MAX >> 20),
        Kind::Stack => "the recursion is too deep: end it earlier, or use a loop".to_owned(),
        Kind::Syntax | Kind::Frozen | Kind::Other => return mistake,
    };
    Mistake { message, ..mistake }
}
