//! The interest lists of epoll instances, as proc_pid_fdinfo(5) shows them.

use crate::inject::AtCall;
use nix::libc;

/// An entry in such a list.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub struct Interest {
    /// The descriptors of the instance, and of the file that it watches.
    epoll: u64,
    pub target: u64,
    events: u32,
    data: u64,
}

impl Interest {
    /// Returns the entries in the description of a descriptor.
    pub fn all(epoll: u64, description: &str) -> Vec<Interest> {
        let mut all = Vec::from_iter(description.lines().filter_map(|line| Interest::parse(epoll, line)));
        all.sort_unstable();
        all
    }

    fn parse(epoll: u64, line: &str) -> Option<Interest> {
        let ["tfd:", target, "events:", events, "data:", data, ..] = line.split_whitespace().collect::<Vec<_>>()[..]
        else {
            return None;
        };
        let (events, data) = (u32::from_str_radix(events, 16).ok()?, u64::from_str_radix(data, 16).ok()?);
        Some(Interest { epoll, target: target.parse().ok()?, events, data })
    }

    /// Lets a thread add it.
    pub fn add(&self, thread: AtCall) -> nix::Result<()> {
        // An `epoll_event` has no padding.
        let event = [&self.events.to_le_bytes()[..], &self.data.to_le_bytes()].concat();
        let add =
            |from| thread.inject(libc::SYS_epoll_ctl, [self.epoll, libc::EPOLL_CTL_ADD as u64, self.target, from]);
        thread.with_bytes(&event, add).map(drop)
    }
}
