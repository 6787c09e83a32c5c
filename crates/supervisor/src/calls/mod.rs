//! The simulated system calls. `dispatch` passes each one to its handler.
//!
//! A handler answers the call itself, or lets the kernel execute it once it is certain not to block. If the call must
//! wait, the handler parks the thread, and runs again when the thread wakes. It takes the parts of the program that
//! it needs, or the whole program if those are many.

mod acts;
mod addresses;
mod buffers;
mod call;
mod control;
mod direct;
mod disk;
mod dispatch;
mod fifo;
mod files;
mod futex;
mod inputs;
mod io;
mod locks;
mod names;
mod opening;
mod poll;
mod processes;
mod renewal;
mod semaphores;
mod signalfd;
mod socket_options;
mod sockets;
mod splice;
mod status;
mod streams;
mod system;
mod time;
mod timers;
mod transfer;
mod words;

pub use acts::{act_of, kind_of};
pub use call::{Action, After, Call, Handled, name};
pub use disk::{Files, SavedFiles, report_closed};
pub use dispatch::{before_read, finish, handle, note_inputs};
pub use signalfd::show_signals;
pub use timers::Timers;
