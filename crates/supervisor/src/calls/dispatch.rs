//! Finds the handler of a call.

use super::call::{Action, After, Call, DONE, ERESTARTSYS, Handled, RUN, arguments, unsupported};
use super::{
    direct, disk, files, futex, inputs, io, locks, names, poll, processes, semaphores, signalfd, sockets, splice,
    status, streams, system, time, timers, words,
};
use crate::autopsy;
use crate::failpoints::Exposure;
use crate::memory::Memory;
use crate::output::Output;
use crate::program::Program;
use crate::refusals::Refusals;
use crate::table::{self, Treatment};
use crate::thread::Pending;
use nix::errno::Errno;
use nix::libc::{self, user_regs_struct};
use nix::sys::ptrace;

fn call_of(program: &Program, index: usize, registers: &user_regs_struct) -> Call {
    let thread = &program.tasks.threads[index];
    Call {
        index,
        process: thread.process,
        memory: Memory(thread.id),
        registers: *registers,
        number: registers.orig_rax as i64,
        arguments: arguments(registers),
        began: thread.call.and_then(|call| call.began).unwrap_or(program.clock.now()),
        woken_by: thread.call.and_then(|call| call.woken_by),
    }
}

/// Notes the files of the call before which a thread has stopped, if the caller of the run asks for them.
pub fn note_inputs(program: &Program, index: usize) {
    if let Some(pending) = program.tasks.threads[index].call.as_ref().filter(|_| program.monitor.records_inputs()) {
        inputs::note_inputs(program, &call_of(program, index, &pending.registers));
    }
}

/// Handles the call before which a thread has stopped.
pub fn handle(program: &mut Program, exposure: &mut Exposure, index: usize, describes: bool) -> Action {
    let pending = program.tasks.threads[index].call.expect("the thread has stopped before a call");
    let call = call_of(program, index, &pending.registers);
    program.tasks.threads[index].call = Some(Pending { began: Some(call.began), woken_by: None, ..pending });

    note_inputs(program, index);
    program.refusals.on_call(call.number);
    if call.number == libc::SYS_exit_group && program.inspected.is_some() {
        autopsy::before_exit(program, index, call.arguments[0] as i32);
    }

    let (outputs, request) = (program.outbox.outputs.len(), describes.then(|| words::request(program, &call)));
    let instead = if pending.began.is_none() { exposure.before_call(program, &call) } else { None };
    let action =
        instead.map_or_else(|| dispatch(program, &call), Ok).unwrap_or_else(|error| Action::Return(-(error as i64)));
    if disk::meets_error(program, &call, &action) {
        let guest = program.tasks.process(call.process).guest;
        program.outbox.outputs.push(Output::DiskError(guest));
    }
    let Some(request) = request else { return action };

    let outcome = words::outcome(program, &call, &action);
    program.outbox.outputs.insert(outputs, Output::Called(format!("{request}: {outcome}")));
    program.outbox.open_call = matches!(action, Action::Run(_)).then_some((outputs, request));
    // A further stop takes no simulated time.
    if matches!(action, Action::Run(After::Nothing)) { Action::Run(After::Watched) } else { action }
}

/// Shows a read at an offset to the failpoints. Returns what happens instead of it.
pub fn before_read(program: &mut Program, exposure: &mut Exposure, index: usize) -> Option<Action> {
    let pending = program.tasks.threads[index].call.expect("the thread has stopped before a call");
    let call = call_of(program, index, &pending.registers);
    program.tasks.threads[index].call = Some(Pending { began: Some(call.began), ..pending });
    let refused = |program: &mut Program| direct::check_read(program, &call).err();
    exposure.before_call(program, &call).or_else(|| refused(program).map(|error| Action::Return(-(error as i64))))
}

/// Handles the calls about time, threads, signals and the machine.
fn dispatch(program: &mut Program, call: &Call) -> Handled {
    let Program { tasks, clock, machine, .. } = program;
    match call.number {
        libc::SYS_futex => futex::futex(program, call),
        libc::SYS_clock_gettime | libc::SYS_clock_getres | libc::SYS_gettimeofday => {
            time::read_clock(tasks, clock, call)
        }
        libc::SYS_time | libc::SYS_times => time::read_clock(tasks, clock, call),
        libc::SYS_adjtimex | libc::SYS_clock_adjtime => time::clock_status(tasks, clock, call),
        libc::SYS_nanosleep | libc::SYS_clock_nanosleep => time::sleep(tasks, clock, call),
        libc::SYS_sched_yield => tasks.in_vain(call, DONE),

        libc::SYS_timerfd_create => timers::create_timer_descriptor(call),
        libc::SYS_timerfd_settime | libc::SYS_timerfd_gettime => timers::timer_descriptor(program, call),
        libc::SYS_alarm | libc::SYS_setitimer | libc::SYS_getitimer => timers::alarm(program, call),
        libc::SYS_timer_create => timers::create_posix_timer(program, call),
        libc::SYS_timer_settime | libc::SYS_timer_gettime => timers::posix_timer(program, call),
        libc::SYS_timer_getoverrun | libc::SYS_timer_delete => timers::posix_timer(program, call),

        libc::SYS_clone => processes::create(call),
        libc::SYS_execve | libc::SYS_execveat => Ok(Action::Run(After::Execute)),
        libc::SYS_exit => processes::exit_thread(tasks, call),
        libc::SYS_wait4 | libc::SYS_waitid => processes::await_child(tasks, call),
        libc::SYS_pause | libc::SYS_rt_sigsuspend | libc::SYS_rt_sigtimedwait => processes::await_signal(call),
        libc::SYS_kill | libc::SYS_tkill | libc::SYS_tgkill => Ok(Action::Run(After::Signal)),
        libc::SYS_rt_sigqueueinfo | libc::SYS_rt_tgsigqueueinfo => Ok(Action::Run(After::Signal)),
        libc::SYS_pidfd_send_signal => Ok(Action::Run(After::Signal)),
        libc::SYS_signalfd | libc::SYS_signalfd4 => signalfd::create_signal_descriptor(program, call),

        libc::SYS_getrandom => io::fill_randomly(program, call, &[(call.arguments[0], call.arguments[1] as usize)]),
        libc::SYS_getcpu | libc::SYS_sched_getaffinity | libc::SYS_sched_setaffinity => {
            system::processors(tasks, machine, call)
        }
        libc::SYS_getrusage | libc::SYS_sysinfo => system::resources(tasks, clock, call),

        _ => dispatch_io(program, call),
    }
}

/// Handles the calls about files, sockets, locks and other objects that processes share.
fn dispatch_io(program: &mut Program, call: &Call) -> Handled {
    match call.number {
        libc::SYS_read | libc::SYS_readv => io::read(program, call),
        libc::SYS_recvfrom | libc::SYS_recvmsg | libc::SYS_accept | libc::SYS_accept4 => io::read(program, call),
        libc::SYS_write | libc::SYS_writev | libc::SYS_sendto | libc::SYS_sendmsg => io::write(program, call),

        libc::SYS_preadv2 if call.offset().is_none() => io::read(program, call),
        libc::SYS_pwritev2 if call.offset().is_none() => io::write(program, call),
        libc::SYS_preadv2 => direct::check_read(program, call).and(RUN),
        libc::SYS_sendfile | libc::SYS_splice | libc::SYS_copy_file_range => splice::splice(program, call),

        libc::SYS_socket => sockets::create_socket(&mut program.sockets, call),
        libc::SYS_bind | libc::SYS_listen | libc::SYS_connect | libc::SYS_shutdown => sockets::on_socket(program, call),
        libc::SYS_getsockname | libc::SYS_getpeername | libc::SYS_ioctl => sockets::on_socket(program, call),
        libc::SYS_setsockopt | libc::SYS_getsockopt => sockets::on_socket(program, call),

        libc::SYS_pwrite64 | libc::SYS_pwritev | libc::SYS_ftruncate | libc::SYS_fallocate => {
            disk::on_file(program, call)
        }
        libc::SYS_pwritev2 | libc::SYS_fsync | libc::SYS_fdatasync => disk::on_file(program, call),
        libc::SYS_sync | libc::SYS_syncfs => disk::sync(program, call, None, 0),
        libc::SYS_mmap => disk::map_file(program, call),
        libc::SYS_msync => disk::sync_mapping(program, call),

        libc::SYS_poll | libc::SYS_ppoll => poll::poll(program, call),
        libc::SYS_select | libc::SYS_pselect6 => poll::select(program, call),
        libc::SYS_epoll_wait | libc::SYS_epoll_pwait | libc::SYS_epoll_pwait2 => poll::epoll(program, call),

        libc::SYS_open | libc::SYS_openat | libc::SYS_openat2 | libc::SYS_creat => files::open(program, call),
        libc::SYS_close | libc::SYS_close_range => files::close(program, call),
        libc::SYS_flock | libc::SYS_fcntl if call.is_lock() => locks::lock(&mut program.tasks, call),
        libc::SYS_semop | libc::SYS_semtimedop | libc::SYS_semctl => semaphores::semaphores(&mut program.tasks, call),
        libc::SYS_epoll_ctl => poll::watch_descriptor(program, call),
        libc::SYS_statfs | libc::SYS_fstatfs => status::file_system(program, call),
        libc::SYS_fcntl if call.arguments[1] as i32 == libc::F_SETFL => {
            program.files.has_direct_io |= call.arguments[2] as i32 & libc::O_DIRECT != 0;
            RUN
        }
        libc::SYS_dup | libc::SYS_dup2 | libc::SYS_dup3 | libc::SYS_fcntl => files::duplicate(&mut program.tasks, call),
        libc::SYS_readlink | libc::SYS_readlinkat => Ok(status::read_link(call)),
        libc::SYS_stat | libc::SYS_fstat | libc::SYS_lstat | libc::SYS_newfstatat => status::status(call),
        libc::SYS_statx => status::status(call),

        _ if let Some(names) = call.changed_names() => names::change_unless_report(&program.machine, call, &names),
        _ if let Some(file) = call.changed_file() => Ok(Action::Run(file.map_or(After::Nothing, After::Attributes))),
        number => by_table(&mut program.refusals, number),
    }
}

/// Completes a call that the kernel has executed. `registers` are those before the call.
pub fn finish(program: &mut Program, index: usize, registers: &user_regs_struct, after: After) -> nix::Result<()> {
    let call = call_of(program, index, registers);
    let result = ptrace::getregs(call.memory.0)?.rax as i64;
    match after {
        After::Signal => program.hints.has_signalled = true,
        After::Status(address, layout) if result == 0 => {
            status::disguise(&mut program.files, &program.machine, call.memory, address, &layout)?
        }
        After::Link if result > 0 => {
            status::disguise_link(&mut program.files, &program.machine, &call, result as usize)?
        }
        After::Open { path, .. } if result == -(Errno::EROFS as i64) => {
            let path = Some(call.memory.text(path)).filter(|path| !path.starts_with("/proc/"));
            program.files.read_only_path = path.or(program.files.read_only_path.take());
        }
        After::Open { flags, .. } if result >= 0 => names::opened(program, &call, result as u64, flags)?,
        After::Fifo(bridge) => drop(bridge),
        After::Names(entries) if result == 0 => names::names_changed(program, &entries),
        After::Attributes(file) if result == 0 => names::attributes_changed(program, &call, &file)?,
        After::FileSystem { is_data } if result == 0 => status::disguise_file_system(&program.files, &call, is_data)?,
        After::Code if result >= 0 => disk::code_mapped(&mut program.tasks, &call, result as u64)?,
        After::Received if result >= 0 => streams::adopt_sockets(program, &call)?,
        After::Socket(id, options) => sockets::add_socket(program, &call, id, options, result)?,
        After::Signals(mask) => signalfd::add_signal_descriptor(&mut program.tasks, &call, mask, result)?,
        After::SignalRead(address) => signalfd::signal_was_read(&mut program.hints, &call, address)?,
        After::Interruption => call.restore(-ERESTARTSYS)?,
        After::Duplicate(descriptor) if result >= 0 => {
            program.tasks.descriptors(call.process).insert(result as i32, descriptor)
        }
        After::Timer(clock) => timers::add_timer_descriptor(program, &call, clock, result)?,
        After::Child => processes::looked_for_child(&mut program.tasks, &call, result)?,
        // The call has failed, or needs nothing.
        _ => {}
    }

    // A handler may have replaced the result.
    let seen = || ptrace::getregs(call.memory.0).map_or(result, |registers| registers.rax as i64);
    program.outbox.close_call(|| words::result(&call, seen()));
    Ok(())
}

/// Answers a call that has no handler.
fn by_table(refusals: &mut Refusals, number: i64) -> Handled {
    match table::find(number) {
        // It is enough that these stop: they can make a descriptor ready, begin or end a process, or be polled.
        (_, Treatment::Simulated | Treatment::Passed | Treatment::Noted) => RUN,
        (name, Treatment::Refused(error)) => {
            refusals.on_refused(number, name);
            Err(error)
        }
        (name, Treatment::Unsupported) => unsupported(&format!("makes the system call `{name}`")),
    }
}
