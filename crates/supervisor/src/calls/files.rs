//! Opening, closing and duplicating descriptors, and the status of files.

use super::dispatch::{Action, After, Call, Handled, RUN};
use crate::clock::EPOCH;
use crate::memory::{Memory, SECOND};
use crate::supervisor::Supervisor;
use nix::libc::{
    self, CLOSE_RANGE_CLOEXEC, F_DUPFD, F_DUPFD_CLOEXEC, O_ACCMODE, O_CREAT, S_IFDIR, S_IFIFO, S_IFMT, S_IFSOCK,
};
use nix::sys::stat::makedev;

/// The structure that has the status of a file.
pub enum Layout {
    Stat,
    Statx,
}

impl Supervisor {
    pub(super) fn open(call: &Call) -> Handled {
        if call.number == libc::SYS_creat {
            return Ok(Action::Run(After::Open(call.arguments[0])));
        }
        let [path, flags, ..] = call.arguments[usize::from(call.number == libc::SYS_openat)..] else { return RUN };
        if flags as i32 & (O_ACCMODE | O_CREAT) == 0 { RUN } else { Ok(Action::Run(After::Open(path))) }
    }

    pub(super) fn close(&mut self, call: &Call) -> Handled {
        let [first, last, flags, ..] = call.arguments.map(|argument| argument as u32);
        if call.number == libc::SYS_close {
            self.descriptors(call.process).forget(first..=first);
        } else if flags & CLOSE_RANGE_CLOEXEC == 0 {
            self.descriptors(call.process).forget(first..=last);
        }
        RUN
    }

    pub(super) fn duplicate(&mut self, call: &Call) -> Handled {
        let [old, second, ..] = call.arguments.map(|argument| argument as u32);
        if call.number == libc::SYS_fcntl && !matches!(second as i32, F_DUPFD | F_DUPFD_CLOEXEC) {
            return RUN;
        }
        let descriptors = self.descriptors(call.process);
        let stand_in = descriptors.stand_in(old as i32);
        if matches!(call.number, libc::SYS_dup2 | libc::SYS_dup3) {
            descriptors.forget(second..=second);
        }
        Ok(Action::Run(stand_in.map_or(After::Nothing, After::Duplicate)))
    }

    pub(super) fn status(call: &Call) -> Handled {
        Ok(Action::Run(match call.number {
            libc::SYS_statx => After::Status(call.arguments[4], Layout::Statx),
            libc::SYS_newfstatat => After::Status(call.arguments[2], Layout::Stat),
            _ => After::Status(call.arguments[1], Layout::Stat),
        }))
    }

    /// Removes from the status of a file what differs between runs: the time of the last access, the times of folders,
    /// and for the machine's own files all times and the numbers that the kernel has chosen.
    pub(super) fn disguise(&mut self, memory: Memory, address: u64, layout: &Layout) -> nix::Result<()> {
        let mut words: [u64; 18] = memory.words(address)?;

        // The places of the fields. The first time is that of the last access, and the last that of the last change.
        let (mode, device_at, inode_at, times) = match layout {
            Layout::Stat => (words[3] as u32, 0, 1, &[9, 13, 11][..]),
            Layout::Statx => ((words[3] >> 32) as u32, 17, 4, &[8, 10, 12, 14][..]),
        };
        let device = match layout {
            Layout::Stat => words[device_at],
            Layout::Statx => makedev(words[device_at] & u64::from(u32::MAX), words[device_at] >> 32),
        };

        let is_private = device == self.machine.devices.private;
        let is_own =
            is_private || device == self.machine.devices.proc || matches!(mode & S_IFMT, S_IFIFO | S_IFSOCK | 0);
        if is_own {
            let file = (device, words[inode_at]);
            if !is_private {
                let known = self.inodes.iter().position(|other| *other == file);
                self.inodes.extend(known.is_none().then_some(file));
                words[inode_at] = known.unwrap_or(self.inodes.len() - 1) as u64 + 1;
            }
            let minor = if is_private { 254 } else { 255 };
            words[device_at] = if matches!(layout, Layout::Stat) { minor } else { minor << 32 };
        }

        // Any process on the host can add a file to a folder. Python watches the times of those in which it looks for
        // modules, and would list them again.
        if is_own || mode & S_IFMT == S_IFDIR {
            for time in times {
                words[*time..][..2].copy_from_slice(&[EPOCH / SECOND, 0]);
            }
        }
        let changed = times[times.len() - 1];
        words.copy_within(changed..changed + 2, times[0]);
        memory.put_words(address, words)
    }
}
