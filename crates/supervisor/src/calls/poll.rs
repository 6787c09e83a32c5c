//! The poll family. The kernel knows which descriptors are ready, and the supervisor does the waiting.

use super::call::{Action, Call, DONE, Handled, RUN};
use crate::descriptor::Descriptor;
use crate::program::Program;
use crate::thread::Blocker;
use nix::errno::Errno;
use nix::libc;
use nix::poll::PollFlags;
use std::rc::Rc;

/// The limit of descriptors that a process starts with.
const DESCRIPTORS_MAX: usize = 4096;

/// How a call waits.
#[derive(Clone, Copy)]
struct Wait {
    deadline: Option<u64>,
    /// The signals that are blocked meanwhile.
    mask: Option<u64>,
}

impl Call {
    fn after_milliseconds(&self, timeout: u64) -> Option<u64> {
        u64::try_from(timeout as i32).ok().map(|timeout| self.began + timeout * 1_000_000)
    }

    fn after_time(&self, address: u64, unit: u64) -> nix::Result<Option<u64>> {
        Ok(self.memory.time(address, unit)?.map(|timeout| self.began + timeout))
    }

    /// Reads a word, unless the address is null.
    pub(super) fn word(&self, address: u64) -> nix::Result<Option<u64>> {
        (address != 0).then(|| self.memory.words(address).map(|[word]| word)).transpose()
    }
}

/// Decides about a call that has found nothing ready. Returns `None` if its time is up.
fn await_events(
    program: &mut Program,
    call: &Call,
    watched: Vec<(Rc<Descriptor>, PollFlags)>,
    Wait { deadline, mask }: Wait,
) -> Option<Handled> {
    program.stdin.is_awaited |= watched
        .iter()
        .any(|(descriptor, events)| matches!(**descriptor, Descriptor::Input(_)) && events.contains(PollFlags::POLLIN));
    if call.is_interrupted() {
        // Only the kernel can deliver a signal under another mask.
        return Some(if mask.is_some() { RUN } else { Err(Errno::EINTR) });
    }
    if deadline.is_some_and(|deadline| deadline <= program.clock.now()) {
        program.tasks.threads[call.index].activity.vain_calls += u64::from(call.woken_by.is_none());
        return None;
    }
    Some(Ok(Action::Park(Blocker::Events(watched, mask), deadline)))
}

pub fn watch_descriptor(program: &mut Program, call: &Call) -> Handled {
    if matches!(*program.descriptor(call, call.arguments[2])?, Descriptor::Input(_)) {
        program.stdin.is_watched = call.arguments[1] as i32 != libc::EPOLL_CTL_DEL;
    }
    RUN
}

pub fn epoll(program: &mut Program, call: &Call) -> Handled {
    let [number, _, _, timeout, mask, _] = call.arguments;
    let descriptor = program.descriptor(call, number)?;
    if descriptor.is_ready(PollFlags::POLLIN) {
        return RUN;
    }
    let wait = match call.number {
        libc::SYS_epoll_wait => Wait { deadline: call.after_milliseconds(timeout), mask: None },
        libc::SYS_epoll_pwait => Wait { deadline: call.after_milliseconds(timeout), mask: call.word(mask)? },
        _ => Wait { deadline: call.after_time(timeout, 1)?, mask: call.word(mask)? },
    };
    await_events(program, call, vec![(descriptor, PollFlags::POLLIN)], wait).unwrap_or(DONE)
}

pub fn poll(program: &mut Program, call: &Call) -> Handled {
    let [address, count, timeout, mask, ..] = call.arguments;
    let wait = match call.number {
        libc::SYS_poll => Wait { deadline: call.after_milliseconds(timeout), mask: None },
        _ => Wait { deadline: call.after_time(timeout, 1)?, mask: call.word(mask)? },
    };
    if count as u32 as usize > DESCRIPTORS_MAX {
        return Err(Errno::EINVAL);
    }

    let mut entries = call.memory.read((address, count as u32 as usize * 8))?;
    let (mut watched, mut ready) = (Vec::new(), 0);
    for entry in entries.as_chunks_mut::<8>().0 {
        let word = u64::from_le_bytes(*entry);
        let events = PollFlags::from_bits_retain((word >> 32) as i16);
        let found = match program.descriptor(call, word) {
            _ if (word as i32) < 0 => PollFlags::empty(),
            Ok(descriptor) => {
                watched.push((descriptor.clone(), events));
                descriptor.poll(events)
            }
            Err(_) => PollFlags::POLLNVAL,
        };
        entry[6..].copy_from_slice(&found.bits().to_le_bytes());
        ready += i64::from(!found.is_empty());
    }

    if ready == 0
        && let Some(waits) = await_events(program, call, watched, wait)
    {
        return waits;
    }
    call.memory.write(address, &entries)?;
    Ok(Action::Return(ready))
}

pub fn select(program: &mut Program, call: &Call) -> Handled {
    let [count, reads, writes, exceptions, timeout, mask] = call.arguments;
    let (unit, mask) = if call.number == libc::SYS_select { (1000, None) } else { (1, call.word(mask)?) };
    let wait = Wait { deadline: call.after_time(timeout, unit)?, mask: call.word(mask.unwrap_or(0))? };
    let count = usize::try_from(count as i32).map_err(|_| Errno::EINVAL)?.min(DESCRIPTORS_MAX);

    // Each set has the event that it asks for, and those that also end its wait.
    let sets = [
        (reads, PollFlags::POLLIN, PollFlags::POLLHUP | PollFlags::POLLERR),
        (writes, PollFlags::POLLOUT, PollFlags::POLLERR),
        (exceptions, PollFlags::POLLPRI, PollFlags::empty()),
    ];
    let (mut watched, mut ready, mut results) = (Vec::new(), 0, Vec::new());
    for (address, event, others) in sets.into_iter().filter(|(address, ..)| *address != 0) {
        let asked = call.memory.read((address, count.div_ceil(64) * 8))?;
        let mut result = vec![0; asked.len()];
        for number in (0..count).filter(|number| asked[number / 8] >> (number % 8) & 1 == 1) {
            let descriptor = program.descriptor(call, number as u64)?;
            let found = descriptor.poll(event);
            if found.intersects(event | others) {
                result[number / 8] |= 1 << (number % 8);
                ready += 1;
            } else if found.is_empty() {
                watched.push((descriptor, event));
            }
        }
        results.push((address, result));
    }

    if ready == 0
        && let Some(waits) = await_events(program, call, watched, wait)
    {
        return waits;
    }
    results.iter().try_for_each(|(address, result)| call.memory.write(*address, result))?;
    // As in the kernel, it is no error if the remaining time cannot be written.
    let _ = call.memory.put_time(timeout, wait.deadline.unwrap_or(0).saturating_sub(program.clock.now()), unit);
    Ok(Action::Return(ready))
}
