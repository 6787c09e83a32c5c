//! The standard input of a program.

use crate::machine::Machine;
use nix::fcntl::{FcntlArg, OFlag, fcntl};
use nix::unistd::read;
use std::collections::VecDeque;
use std::io::Write;

#[derive(Clone, Default)]
pub struct Stdin {
    /// The bytes that do not fit into the pipe yet.
    queued: VecDeque<u8>,
    /// Whether the program has found no input since it last got some.
    pub is_awaited: bool,
    /// Whether an epoll instance waits for it.
    pub is_watched: bool,
    /// Whether it ends after the queued bytes.
    pub is_over: bool,
}

impl Stdin {
    pub fn open(machine: &Machine) -> nix::Result<Stdin> {
        // The last program may have left input in the pipe, and changed its flags.
        fcntl(&machine.input, FcntlArg::F_SETFL(OFlag::O_NONBLOCK))?;
        while read(&machine.input, &mut [0; 4096]).is_ok() {}
        fcntl(&machine.input, FcntlArg::F_SETFL(OFlag::empty()))?;
        Ok(Stdin::default())
    }

    pub fn give(&mut self, bytes: &[u8]) {
        assert!(!self.is_over, "no input follows its end");
        self.queued.extend(bytes);
        self.is_awaited = false;
    }

    pub fn is_wanted(&self, machine: &Machine) -> bool {
        let is_drained = || self.queued.is_empty() && rustix::io::ioctl_fionread(&machine.input) == Ok(0);
        (self.is_awaited || self.is_watched) && !self.is_over && is_drained()
    }

    /// Moves bytes into the pipe, or closes it after the last one. Returns whether the pipe has changed.
    pub fn fill(&mut self, machine: &Machine) -> bool {
        if self.queued.is_empty() {
            return self.is_over && machine.feed().take().is_some();
        }

        // A full pipe gives an error.
        let written = machine.feed().as_mut().map(|feed| feed.write(self.queued.make_contiguous()));
        let Some(Ok(count)) = written else { return false };
        self.queued.drain(..count);
        true
    }
}
