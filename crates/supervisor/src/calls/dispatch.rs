//! Finds the handler of a call, and describes calls for logs.

use super::call::{Action, After, Call, DONE, ERESTARTSYS, Handled, RUN, arguments, unsupported};
use crate::descriptor::Descriptor;
use crate::memory::Memory;
use crate::output::Output;
use crate::supervisor::Supervisor;
use crate::table::{self, Treatment};
use crate::thread::Pending;
use nix::errno::Errno;
use nix::libc::{self, user_regs_struct};
use nix::sys::ptrace;
use std::rc::Rc;

impl Supervisor {
    fn call(&self, index: usize, registers: &user_regs_struct) -> Call {
        let thread = &self.threads[index];
        Call {
            index,
            process: thread.process,
            memory: Memory(thread.id),
            number: registers.orig_rax as i64,
            arguments: arguments(registers),
            began: thread.call.and_then(|call| call.began).unwrap_or(self.clock.now()),
            woken_by: thread.call.and_then(|call| call.woken_by),
        }
    }

    /// Handles the call before which a thread has stopped.
    pub(crate) fn handle(&mut self, index: usize) -> Action {
        let pending = self.threads[index].call.expect("the thread has stopped before a call");
        let call = self.call(index, &pending.registers);
        self.threads[index].call = Some(Pending { began: Some(call.began), woken_by: None, ..pending });

        let outputs = self.outputs.len();
        let instead = if pending.began.is_none() { self.before_call(&call) } else { None };
        let action =
            instead.map_or_else(|| self.dispatch(&call), Ok).unwrap_or_else(|error| Action::Return(-(error as i64)));
        if self.describes_calls {
            let description = self.describe(&call, &action, self.outputs.get(outputs));
            self.outputs.insert(outputs, Output::Called(description));
        }
        action
    }

    fn dispatch(&mut self, call: &Call) -> Handled {
        match call.number {
            libc::SYS_futex => self.futex(call),
            libc::SYS_read | libc::SYS_readv => self.read(call),
            libc::SYS_recvfrom | libc::SYS_recvmsg | libc::SYS_accept | libc::SYS_accept4 => self.read(call),
            libc::SYS_write | libc::SYS_writev | libc::SYS_sendto | libc::SYS_sendmsg => self.write(call),

            libc::SYS_preadv2 if call.offset().is_none() => self.read(call),
            libc::SYS_pwritev2 if call.offset().is_none() => self.write(call),
            libc::SYS_sendfile | libc::SYS_splice | libc::SYS_copy_file_range => self.splice(call),

            libc::SYS_socket => self.create_socket(call),
            libc::SYS_bind | libc::SYS_listen | libc::SYS_connect | libc::SYS_shutdown => self.on_socket(call),
            libc::SYS_getsockname | libc::SYS_getpeername | libc::SYS_ioctl => self.on_socket(call),
            libc::SYS_setsockopt | libc::SYS_getsockopt => self.on_socket(call),

            libc::SYS_pwrite64 | libc::SYS_pwritev | libc::SYS_ftruncate | libc::SYS_fallocate => self.on_file(call),
            libc::SYS_pwritev2 | libc::SYS_fsync | libc::SYS_fdatasync => self.on_file(call),
            libc::SYS_sync | libc::SYS_syncfs => self.sync(call, None, 0),
            libc::SYS_mmap => self.map_file(call),
            libc::SYS_msync => self.sync_mapping(call),

            libc::SYS_poll | libc::SYS_ppoll => self.poll(call),
            libc::SYS_select | libc::SYS_pselect6 => self.select(call),
            libc::SYS_epoll_wait | libc::SYS_epoll_pwait | libc::SYS_epoll_pwait2 => self.epoll(call),

            libc::SYS_clock_gettime | libc::SYS_clock_getres | libc::SYS_gettimeofday => self.read_clock(call),
            libc::SYS_time | libc::SYS_times => self.read_clock(call),
            libc::SYS_adjtimex | libc::SYS_clock_adjtime => self.clock_status(call),
            libc::SYS_nanosleep | libc::SYS_clock_nanosleep => self.sleep(call),
            libc::SYS_sched_yield => self.in_vain(call, DONE),

            libc::SYS_timerfd_create => self.create_timer_descriptor(call),
            libc::SYS_timerfd_settime | libc::SYS_timerfd_gettime => self.timer_descriptor(call),
            libc::SYS_alarm | libc::SYS_setitimer | libc::SYS_getitimer => self.alarm(call),
            libc::SYS_timer_create => self.create_posix_timer(call),
            libc::SYS_timer_settime | libc::SYS_timer_gettime => self.posix_timer(call),
            libc::SYS_timer_getoverrun | libc::SYS_timer_delete => self.posix_timer(call),

            libc::SYS_open | libc::SYS_openat | libc::SYS_creat => self.open(call),
            libc::SYS_close | libc::SYS_close_range => self.close(call),
            libc::SYS_flock | libc::SYS_fcntl if call.is_lock() => self.lock(call),
            libc::SYS_semop | libc::SYS_semtimedop | libc::SYS_semctl => self.semaphores(call),
            libc::SYS_epoll_ctl => self.watch_descriptor(call),
            libc::SYS_statfs | libc::SYS_fstatfs => self.file_system(call),
            libc::SYS_dup | libc::SYS_dup2 | libc::SYS_dup3 | libc::SYS_fcntl => self.duplicate(call),
            libc::SYS_stat | libc::SYS_fstat | libc::SYS_lstat | libc::SYS_newfstatat => Self::status(call),
            libc::SYS_statx => Self::status(call),

            libc::SYS_clone => Self::create(call),
            libc::SYS_execve | libc::SYS_execveat => Ok(Action::Run(After::Execute)),
            libc::SYS_exit => self.exit_thread(call),
            libc::SYS_wait4 | libc::SYS_waitid => self.await_child(call),
            libc::SYS_pause | libc::SYS_rt_sigsuspend | libc::SYS_rt_sigtimedwait => self.await_signal(call),
            libc::SYS_kill | libc::SYS_tkill | libc::SYS_tgkill => Ok(Action::Run(After::Signal)),
            libc::SYS_rt_sigqueueinfo | libc::SYS_rt_tgsigqueueinfo => Ok(Action::Run(After::Signal)),
            libc::SYS_pidfd_send_signal => Ok(Action::Run(After::Signal)),
            libc::SYS_signalfd | libc::SYS_signalfd4 => self.create_signal_descriptor(call),

            libc::SYS_getrandom => self.fill_randomly(call.memory, &[(call.arguments[0], call.arguments[1] as usize)]),
            libc::SYS_getcpu | libc::SYS_sched_getaffinity | libc::SYS_sched_setaffinity => self.processors(call),
            libc::SYS_getrusage | libc::SYS_sysinfo => self.resources(call),

            _ if let Some(names) = call.changed_names() => self.change_names(&names),
            _ if let Some(file) = call.changed_file() => {
                Ok(Action::Run(file.map_or(After::Nothing, After::Attributes)))
            }
            number => by_table(number),
        }
    }

    /// Completes a call that the kernel has executed. `registers` are those before the call.
    pub(crate) fn finish(&mut self, index: usize, registers: &user_regs_struct, after: After) -> nix::Result<()> {
        let call = self.call(index, registers);
        let result = ptrace::getregs(call.memory.0)?.rax as i64;
        match after {
            After::Signal => self.has_signalled = true,
            After::Status(address, layout) if result == 0 => self.disguise(call.memory, address, &layout)?,
            After::Open { path, .. } if result == -(Errno::EROFS as i64) => {
                let path = Some(call.memory.text(path)).filter(|path| !path.starts_with("/proc/"));
                self.read_only_path = path.or(self.read_only_path.take());
            }
            After::Open { flags, .. } if result >= 0 => self.opened(&call, result as u64, flags)?,
            After::Fifo(bridge) => drop(bridge),
            After::Names(entries) if result == 0 => self.names_changed(&entries),
            After::Attributes(file) if result == 0 => self.attributes_changed(&call, &file)?,
            After::FileSystem { is_data } if result == 0 => self.disguise_file_system(&call, is_data)?,
            After::Code if result >= 0 => self.code_mapped(&call, result as u64)?,
            After::Received if result >= 0 => self.adopt_sockets(&call)?,
            After::Socket(id, options) => self.add_socket(&call, registers, id, options, result)?,
            After::Signals(mask) => self.add_signal_descriptor(&call, registers, mask, result)?,
            After::SignalRead(address) => self.signal_was_read(&call, registers, address)?,
            After::Interruption => {
                ptrace::setregs(call.memory.0, user_regs_struct { rax: -ERESTARTSYS as u64, ..*registers })?;
            }
            After::Duplicate(descriptor) if result >= 0 => {
                self.descriptors(call.process).insert(result as i32, descriptor)
            }
            After::Timer(clock) => self.add_timer_descriptor(&call, registers, clock, result)?,
            After::Child => self.looked_for_child(&call, registers, result)?,
            // The call has failed, or needs nothing.
            _ => {}
        }
        Ok(())
    }

    /// Changes the registers with which the kernel executes a call. [`Supervisor::finish`] must restore them.
    pub(super) fn rewrite(&self, call: &Call, change: impl FnOnce(&mut user_regs_struct)) -> nix::Result<()> {
        let mut registers = ptrace::getregs(call.memory.0)?;
        change(&mut registers);
        ptrace::setregs(call.memory.0, registers)
    }

    /// Counts a call that has achieved nothing.
    pub(super) fn in_vain(&mut self, call: &Call, result: Handled) -> Handled {
        self.threads[call.index].vain_calls += 1;
        result
    }

    pub(super) fn descriptor(&mut self, call: &Call, number: u64) -> nix::Result<Rc<Descriptor>> {
        let machine = self.machine.clone();
        let monitor = self.monitor.clone();
        self.descriptors(call.process).get(number as i32, &machine, &monitor)
    }

    /// Returns the descriptor through which a call reads or writes. A socket stays the same while the call waits.
    pub(super) fn hold(&mut self, call: &Call) -> nix::Result<Rc<Descriptor>> {
        let descriptor =
            self.threads[call.index].held.take().map_or_else(|| self.descriptor(call, call.arguments[0]), Ok)?;
        self.threads[call.index].held = matches!(*descriptor, Descriptor::Socket(_)).then(|| descriptor.clone());
        Ok(descriptor)
    }

    /// Describes a call, as in `thread 2 calls write(0x1, 0x4c5000, 0x3): returns 3, with "ok\n"`.
    fn describe(&self, call: &Call, action: &Action, output: Option<&Output>) -> String {
        let [a, b, c, ..] = call.arguments;
        let arguments = match call.number {
            libc::SYS_open | libc::SYS_stat | libc::SYS_access | libc::SYS_execve => {
                format!("{:?}", call.memory.text(a))
            }
            libc::SYS_openat | libc::SYS_newfstatat | libc::SYS_statx => format!("{:?}", call.memory.text(b)),
            _ => format!("{a:#x}, {b:#x}, {c:#x}"),
        };
        let outcome = match action {
            Action::Return(result) if *result < 0 => format!("fails with {:?}", Errno::from_raw(-result as i32)),
            Action::Return(result) => format!("returns {result}"),
            Action::Run(_) => "goes to the kernel".to_owned(),
            Action::Park(_, Some(deadline)) => format!("waits, at most until {}", self.clock.on_node(*deadline)),
            Action::Park(_, None) => "waits".to_owned(),
            Action::AskForSpace => "needs room on the disk".to_owned(),
            Action::End(_) => "ends the run".to_owned(),
        };
        let data = match output {
            Some(Output::Written(_, bytes)) => format!(", with {:?}", String::from_utf8_lossy(bytes)),
            Some(_) | None => String::new(),
        };
        let (thread, name) = (self.threads[call.index].number, table::find(call.number).0);
        format!("thread {thread} calls {name}({arguments}): {outcome}{data}")
    }
}

/// Answers a call that has no handler.
fn by_table(number: i64) -> Handled {
    match table::find(number) {
        // It is enough that these stop: they can make a descriptor ready, begin or end a process, or be polled.
        (_, Treatment::Simulated | Treatment::Passed) => RUN,
        (_, Treatment::Refused(error)) => Err(error),
        (name, Treatment::Unsupported) => unsupported(&format!("makes the system call `{name}`")),
    }
}
