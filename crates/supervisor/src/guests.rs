//! Further commands next to a running program, as with `docker exec`.
//!
//! They share its scheduler, so locks, signals and Unix sockets work between them. They end with it.

use crate::machine::{Input, StartError};
use crate::output::{Exit, Output};
use crate::supervisor::Supervisor;
use nix::unistd::Pid;
use splitbrain_core::node::{Nanos, Stream};

/// A command with all the processes that it has started.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct GuestId(usize);

pub struct Guest {
    /// `None` once that has ended.
    first_process: Option<Pid>,
    /// With a stream of its own, it makes the same random choices if other commands are left out.
    entropy: Stream,
}

impl Supervisor {
    /// Executes another command of the machine, without input.
    ///
    /// # Errors
    /// Returns an error if its file cannot be executed.
    pub fn start_guest(&mut self, command: u8, entropy: Stream, now: Nanos) -> Result<GuestId, StartError> {
        self.clock.follow(now);
        let process = self.machine.fork(command, Input::Nothing).map_err(StartError::of_tracing)?;
        let id = GuestId(self.guests.len());
        self.guests.push(Guest { first_process: Some(process), entropy });

        self.trace(process, Some(id)).map_err(StartError::of_tracing)?;
        self.await_execution(Some(id)).map(|()| id)
    }

    /// Kills all processes of a guest. No output reports that.
    pub fn kill_guest(&mut self, id: GuestId) {
        self.guests[id.0].first_process = None;
        while let Some(process) = self.processes.iter().rfind(|process| process.guest == Some(id)) {
            self.kill_process(process.id);
        }
    }

    pub(crate) fn guest_of(&self, process: Pid) -> Option<GuestId> {
        self.processes.iter().find(|other| other.id == process)?.guest
    }

    /// Does some work with the random bytes of a guest, or else with those of the program.
    pub(crate) fn on_behalf_of<T>(&mut self, guest: Option<GuestId>, work: impl FnOnce(&mut Self) -> T) -> T {
        let Some(GuestId(index)) = guest else { return work(self) };
        std::mem::swap(&mut self.entropy, &mut self.guests[index].entropy);
        let result = work(self);
        std::mem::swap(&mut self.entropy, &mut self.guests[index].entropy);
        result
    }

    /// Reports the end of a guest, if this was its first process.
    pub(crate) fn note_exit_in(&mut self, id: GuestId, process: Pid, exit: Exit) {
        if self.guests[id.0].first_process.take_if(|first| *first == process).is_some() {
            self.outputs.push(Output::GuestEnded(id, exit));
        }
    }
}
