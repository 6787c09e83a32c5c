//! Looks at a process that is about to end badly, while its threads and its memory are still there.

use crate::output::{Crash, Exit, Output};
use crate::program::Program;
use crate::thread::{self, Thread};
use crate::{backtrace, core_file};
use nix::libc::{SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGQUIT, SIGSEGV, SIGSYS, SIGTRAP};
use nix::sys::ptrace;
use nix::sys::signal::Signal;
use nix::unistd::Pid;
use splitbrain_core::node::NodeId;
use splitbrain_core::programs::inspection::{Core, Inspection};

/// The signals whose default action dumps a core, unless they are about a limit. See signal(7).
const FATAL: [i32; 8] = [SIGQUIT, SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE, SIGSEGV, SIGSYS];

/// Reports the stack of a thread if the signal that it receives now will kill its process.
pub fn before_signal(program: &mut Program, index: usize, signal: i32) {
    let Thread { id, process, .. } = program.tasks.threads[index];
    if !FATAL.contains(&signal) {
        return;
    }
    // Virtual machines handle `SIGSEGV` all the time.
    let [caught, ignored] = thread::status(id, ["SigCgt:", "SigIgn:"], 16);
    if (caught | ignored) >> (signal - 1) & 1 == 1 {
        return;
    }

    let name = Signal::try_from(signal).map_or("a signal", Signal::as_str);
    let what = format!("{} dies of {name}", program.tasks.threads[index].describe());
    let frames = backtrace::of_threads(&[id]).remove(0);
    program.outbox.outputs.push(Output::Crashed(Crash { what, frames }));

    keep_core(program, process, Some(id), &format!("dies of {name}"));
}

/// Keeps the core of a server, or of a command next to it, that exits with an error.
pub fn before_exit(program: &mut Program, index: usize, code: i32) {
    let Thread { id, process, .. } = program.tasks.threads[index];
    if code != 0 && (process == program.first_process || program.guests.begins_with(process)) {
        keep_core(program, process, Some(id), &Exit::Code(code & 0xff).to_string());
    }
}

/// Only the latest end of a process on each node is kept, because a run can have hundreds.
fn keep_core(program: &Program, process: Pid, culprit: Option<Pid>, how: &str) {
    let Some((node, inspection)) = program.inspected.zip(program.monitor.inspection.as_ref()) else { return };
    if inspection.findings.borrow().is_reached {
        return;
    }

    inspection.findings.borrow_mut().cores.retain(|core| core.node != node);
    dump(program, (node, inspection), process, culprit, Some(how));
}

/// Writes a core file for each process.
pub fn dump_all(program: &Program, node: NodeId, inspection: &Inspection) {
    for process in &program.tasks.processes {
        // A failpoint holds the thread whose call it has struck, and that is the one to look at.
        let is_held = |thread: &&Thread| thread.process == process.id && thread.is_at_failpoint();
        let culprit = program.tasks.threads.iter().find(is_held).map(|thread| thread.id);
        dump(program, (node, inspection), process.id, culprit, None);
    }
}

fn dump(
    program: &Program,
    (node, inspection): (NodeId, &Inspection),
    process: Pid,
    culprit: Option<Pid>,
    how: Option<&str>,
) {
    let driver = program.driver;

    // A debugger selects the first thread of a core.
    let mut threads: Vec<&Thread> = program.tasks.threads.iter().filter(|thread| thread.process == process).collect();
    threads.sort_by_key(|thread| Some(thread.id) != culprit);
    let ids: Vec<Pid> = threads.iter().map(|thread| thread.id).collect();

    let [inner] = thread::status(process, ["NStgid:"], 10);
    let name = match (how, driver) {
        (Some(_), _) => "core.ended".to_owned(),
        (None, Some(number)) => format!("core.driver{number}.{inner}"),
        (None, None) => format!("core.{inner}"),
    };
    let (folder, root) = (inspection.folder_of(node), inspection.copies_code.then(|| "root".to_owned()));

    let signal = ptrace::getsiginfo(ids[0]).ok().filter(|info| how.is_some() && info.si_code >> 8 == 0);
    let written = std::fs::create_dir_all(&folder)
        .and_then(|()| core_file::write(&folder.join(&name), &ids, signal.map_or(0, |info| info.si_signo)))
        .and_then(|()| root.as_ref().map_or(Ok(()), |root| core_file::copy_code(ids[0], &folder.join(root))));

    let stack = |(thread, frames): (&&Thread, Vec<String>)| [vec![thread.describe_call()], frames].concat();
    let core = Core {
        node,
        process: inner,
        is_driver: driver.is_some(),
        executable: std::fs::read_link(format!("/proc/{}/exe", ids[0])).unwrap_or_default(),
        stacks: threads.iter().zip(backtrace::of_threads(&ids)).map(stack).collect(),
        end: how.map(|how| (inspection.now.get(), how.to_owned())),
        name,
        root,
    };

    let findings = &mut *inspection.findings.borrow_mut();
    findings.errors.extend(written.err().map(|error| format!("{node}/{} cannot be written: {error}", core.name)));
    findings.cores.push(core);
}
