//! Further commands next to a running program, as with `docker exec`.
//!
//! They share its scheduler, so locks, signals and Unix sockets work between them. They end with it.

use nix::unistd::Pid;
use splitbrain_core::node::Stream;

/// A command with all the processes that it has started.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct GuestId(usize);

struct Guest {
    /// `None` once that has ended.
    first_process: Option<Pid>,
    /// With a stream of its own, it makes the same random choices if other commands are left out.
    entropy: Stream,
}

#[derive(Default)]
pub struct Guests(Vec<Guest>);

impl Guests {
    pub fn add(&mut self, first_process: Pid, entropy: Stream) -> GuestId {
        self.0.push(Guest { first_process: Some(first_process), entropy });
        GuestId(self.0.len() - 1)
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn entropy(&mut self, id: GuestId) -> &mut Stream {
        &mut self.0[id.0].entropy
    }

    /// Returns whether this is the first process of a guest.
    pub fn begins_with(&self, process: Pid) -> bool {
        self.0.iter().any(|guest| guest.first_process == Some(process))
    }

    /// Keeps the end of a guest from being reported.
    pub fn forget(&mut self, id: GuestId) {
        self.0[id.0].first_process = None;
    }

    /// Notes the end of one of its processes, and returns whether the guest ends with it.
    pub fn ends_with(&mut self, id: GuestId, process: Pid) -> bool {
        self.0[id.0].first_process.take_if(|first| *first == process).is_some()
    }
}
