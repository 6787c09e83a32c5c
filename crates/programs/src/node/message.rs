//! Messages between nodes, and timers.

use super::services::Call;
use crate::family::Body;
use std::fmt;

#[derive(Clone, Hash)]
pub enum Message {
    /// A message of a program. `source` is the client if the program passes a request on.
    Program { source: String, body: Body },
    /// A request to a service. The node repeats it until the service answers, because Maelstrom never loses it.
    Call(Call),
    /// The answer to the call with the same ID.
    Return(Call),
    /// A message that a program sends before it has answered `init` and `topology`. The receiver gets it even if it has
    /// not answered them either.
    Early { source: String, body: Body },
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Message::Program { body, .. } | Message::Early { body, .. } => write!(f, "{body}"),
            Message::Call(call) => write!(f, "{} to {}", call.body, call.service),
            Message::Return(call) => write!(f, "{} from {}", call.body, call.service),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Starts the process, unless a message has already done so.
    Start,
    /// Ends the wait of the process.
    Wake,
    /// Answers the earliest `sleep` request to `sim-clock`.
    Sleep,
    /// Repeats the open calls to services.
    Resend,
    /// Ends the time for the answer to `init` or `topology`.
    Init,
    /// The fault `kill` begins.
    Kill,
    /// That fault ends.
    Restart,
    /// A fault has set the wall clock.
    ClockStep,
    /// Lets the process look again for what it can do.
    Resume,
    /// Old changes in the page cache reach the disk.
    WriteBack,
    /// The run has stopped for an inspection.
    Inspect,
    /// The command of that inspection runs.
    Errand,
}
