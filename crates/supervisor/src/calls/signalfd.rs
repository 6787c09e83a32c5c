//! Descriptors from which a program reads signals.
//!
//! The kernel's would report the signals of whoever polls them, which is the supervisor. So an eventfd stands in, and
//! is ready while a signal is pending. A read takes that signal with `rt_sigtimedwait`.

use super::call::{Action, After, Call, Handled};
use crate::descriptor::Descriptor;
use crate::program::Program;
use crate::tasks::Tasks;
use crate::thread::{Blocker, pending_signals};
use crate::wake::Hints;
use nix::errno::Errno;
use nix::libc;
use nix::poll::PollFlags;
use nix::unistd::{Pid, read, write};
use std::cell::Cell;
use std::rc::Rc;

/// The size of both `siginfo_t` and `signalfd_siginfo`.
const INFO: u64 = 128;

pub fn create_signal_descriptor(program: &mut Program, call: &Call) -> Handled {
    let [number, mask, _, flags, ..] = call.arguments;
    let [mask] = call.memory.words(mask)?;
    program.hints.has_signalled = true;
    if number as i32 != -1 {
        let Descriptor::Signals(_, own) = &*program.descriptor(call, number)? else { return Err(Errno::EINVAL) };
        own.set(mask);
        return Ok(Action::Return(number as i64));
    }

    let flags = if call.number == libc::SYS_signalfd4 { flags } else { 0 };
    call.replace(libc::SYS_eventfd2, &[0, flags])?;
    Ok(Action::Run(After::Signals(mask)))
}

pub fn add_signal_descriptor(tasks: &mut Tasks, call: &Call, mask: u64, result: i64) -> nix::Result<()> {
    if result >= 0 {
        let descriptors = tasks.descriptors(call.process);
        let descriptor = Descriptor::Signals(descriptors.duplicate(result as i32)?, Cell::new(mask));
        descriptors.insert(result as i32, Rc::new(descriptor));
    }
    call.restore(result)
}

/// Makes each stand-in ready if one of its signals is pending in a process that has it.
pub fn show_signals(tasks: &Tasks, hints: &mut Hints) {
    let all: Vec<(Pid, &Rc<Descriptor>)> = tasks
        .processes
        .iter()
        .flat_map(|process| process.descriptors.for_signals().map(|it| (process.id, it)))
        .collect();
    for (_, descriptor) in &all {
        let Descriptor::Signals(stand_in, mask) = &***descriptor else { continue };
        let has_it = |process: Pid| all.iter().any(|(owner, other)| *owner == process && Rc::ptr_eq(other, descriptor));
        let is_pending =
            tasks.threads.iter().any(|thread| has_it(thread.process) && pending_signals(thread.id) & mask.get() != 0);
        let _ = match (is_pending, descriptor.is_ready(PollFlags::POLLIN)) {
            (true, false) => write(stand_in, &1_u64.to_le_bytes()),
            (false, true) => read(stand_in, &mut [0; 8]),
            _ => continue,
        };
        hints.has_moved_data = true;
    }
}

pub fn read_signal(tasks: &mut Tasks, call: &Call, descriptor: &Rc<Descriptor>, mask: u64) -> Handled {
    let (address, _) =
        call.buffers()?.first().copied().filter(|(_, length)| *length as u64 >= INFO).ok_or(Errno::EINVAL)?;
    if pending_signals(call.memory.0) & mask == 0 {
        if !call.blocks_on(descriptor) {
            return tasks.in_vain(call, Err(Errno::EAGAIN));
        }
        return if call.is_interrupted() { Err(Errno::EINTR) } else { Ok(Action::Park(Blocker::Signals(mask), None)) };
    }

    // The kernel reads the set and a timeout of 0 from the buffer before it writes the result there.
    call.memory.put_words(address, [mask, 0, 0])?;
    call.replace(libc::SYS_rt_sigtimedwait, &[address, address, address + 8, 8])?;
    Ok(Action::Run(After::SignalRead(address)))
}

/// Converts the `siginfo_t`: the signal, the error and the code, then the sender and a status or value.
pub fn signal_was_read(hints: &mut Hints, call: &Call, address: u64) -> nix::Result<()> {
    let [signal_and_error, code, sender, value] = call.memory.words(address)?;
    let mut info = [0; INFO as usize / 8];
    info[..3].copy_from_slice(&[signal_and_error, code & u64::from(u32::MAX) | sender << 32, sender >> 32]);
    info[5] = value << 32 | value & u64::from(u32::MAX);
    info[6] = value;
    call.memory.put_words(address, info)?;

    hints.has_signalled = true;
    call.restore(INFO as i64)
}
