//! The supervisor's own state of a program in a snapshot. It refers to open files by their descriptor numbers.

use super::{require, unsupported};
use crate::calls::SavedFiles;
use crate::descriptor::{Descriptor, Descriptors};
use crate::machine::Identity;
use crate::output::Outbox;
use crate::program::Program;
use crate::report::Report;
use crate::scheduler::Activity;
use crate::socket::{SetOptions, Socket};
use crate::stdin::Stdin;
use crate::thread::{Blocker, Futex, Parked, Pending, Process, Thread};
use crate::wake::Hints;
use nix::poll::PollFlags;
use splitbrain_core::programs::places::CallKind;
use splitbrain_kernel::network::SocketId;
use std::io;
use std::os::fd::RawFd;
use std::rc::Rc;

pub struct Model {
    threads: Vec<SavedThread>,
    processor_time: u64,
    report: Report,
    /// Each descriptor that has been looked at, with the lowest one that shares its record.
    known: Vec<(RawFd, RawFd)>,
    /// In the order in which they show their news.
    sockets: Vec<SavedSocket>,
    has_called_out: bool,
    hints: Hints,
    time: u64,
    files: SavedFiles,
    stdin: Stdin,
    outbox: Outbox,
}

struct SavedSocket {
    descriptor: RawFd,
    id: SocketId,
    options: SetOptions,
}

struct SavedThread {
    call: Option<Pending>,
    wait: Wait,
    deadline: Option<u64>,
    activity: Activity,
    lacks_child: bool,
    processor_time: u64,
    held: Option<RawFd>,
    follows_wall_clock: bool,
    affinity: u64,
    last_act: Option<CallKind>,
}

/// See [`Blocker`].
enum Wait {
    Time,
    Nap,
    Futex(Futex),
    Descriptors(Vec<(RawFd, PollFlags)>, Option<u64>),
    Events(Vec<(RawFd, PollFlags)>, Option<u64>),
    Signals(u64),
    Network,
}

fn number_of(descriptor: &Rc<Descriptor>, descriptors: &Descriptors) -> io::Result<RawFd> {
    let found = descriptors.numbered().find(|(_, known)| Rc::ptr_eq(known, descriptor));
    found.map(|(number, _)| number).ok_or_else(|| unsupported("a closed descriptor that is still in use"))
}

impl Model {
    pub fn of(program: &Program) -> io::Result<Model> {
        // A new field must be saved or refused here. The caller brings the random numbers, and with them a scheduler.
        let Program {
            machine: _,
            monitor: _,
            inspected: _,
            driver: _,
            first_process: _,
            entropy: _,
            scheduler: _,
            // Only a failed start mentions them, and this program has started.
            refusals: _,
            guests,
            unsaved_call,
            tasks,
            hints,
            clock,
            timers,
            sockets,
            files,
            stdin,
            outbox,
        } = program;
        let [Process { id: _, descriptors, processor_time, guest: None, report, places: _ }] = &tasks.processes[..]
        else {
            return Err(unsupported("several processes"));
        };
        unsaved_call.iter().try_for_each(|call| Err(unsupported(call)))?;
        require(guests.is_empty(), "the traces of guests")?;
        require(timers.is_empty(), "timers")?;
        require(sockets.in_transit.is_empty() && !sockets.has_news(), "sockets with news")?;

        let mut known = Vec::new();
        for (number, descriptor) in descriptors.numbered() {
            require(!matches!(**descriptor, Descriptor::Signals(..)), "a signalfd")?;
            require(!matches!(&**descriptor, Descriptor::Private(open) if open.has_error.get()), "a failed sync")?;
            known.push((number, number_of(descriptor, descriptors)?));
        }
        let saved_socket = |descriptor: Rc<Descriptor>| {
            let Descriptor::Socket(Socket { id, options, .. }) = &*descriptor else { unreachable!("it is a socket") };
            Ok(SavedSocket {
                descriptor: number_of(&descriptor, descriptors)?,
                id: *id,
                options: options.borrow().clone(),
            })
        };

        Ok(Model {
            threads: tasks.threads.iter().map(|it| SavedThread::of(it, descriptors)).collect::<io::Result<_>>()?,
            processor_time: *processor_time,
            report: report.clone(),
            known,
            sockets: sockets.all().map(saved_socket).collect::<io::Result<_>>()?,
            has_called_out: sockets.has_called_out,
            hints: *hints,
            time: clock.now(),
            files: files.save(descriptors).ok_or_else(|| unsupported("a closed descriptor that is still in use"))?,
            stdin: stdin.clone(),
            outbox: outbox.clone(),
        })
    }

    /// Connects the stand-ins, closes the input if it is over, and looks at the descriptors that were known.
    pub fn rebuild_descriptors(&self, program: &mut Program) -> nix::Result<()> {
        let Program { tasks, sockets, machine, monitor, stdin, first_process, .. } = program;
        let descriptors = tasks.descriptors(*first_process);
        stdin.clone_from(&self.stdin);
        stdin.fill(machine);

        for SavedSocket { descriptor, id, options } in &self.sockets {
            let near = descriptors.duplicate(*descriptor)?;
            let far = machine.connect(&near)?;
            let socket = Socket::new(*id, sockets.network.clone(), near, far)?;
            socket.options.replace(options.clone());
            descriptors.insert(*descriptor, sockets.add(socket));
        }
        sockets.has_called_out = self.has_called_out;
        sockets.show();

        for (number, lowest) in &self.known {
            let descriptor = descriptors.get(*lowest, machine, monitor)?;
            descriptors.insert(*number, descriptor);
        }
        Ok(())
    }

    /// Sets the rest, once all threads exist. `moved` gives the identity that a saved file has on the new machine.
    pub fn rebuild(&self, program: &mut Program, moved: impl Fn(Identity) -> Identity) {
        let process = &mut program.tasks.processes[0];
        (process.processor_time, process.report) = (self.processor_time, self.report.clone());
        for (saved, thread) in self.threads.iter().zip(&mut program.tasks.threads) {
            saved.rebuild(thread, &process.descriptors);
        }

        program.files = self.files.restore(&process.descriptors, moved);
        program.clock.advance_to(self.time);
        (program.hints, program.outbox) = (self.hints, self.outbox.clone());
    }
}

impl SavedThread {
    fn of(thread: &Thread, descriptors: &Descriptors) -> io::Result<SavedThread> {
        // The spin of a thread ends at its call, and a strike is due only during one.
        let Thread {
            id: _,
            process: _,
            number: _,
            call: call @ Some(_),
            parked: Some(Parked { ref blocker, deadline }),
            activity,
            lacks_child,
            processor_time,
            spin: _,
            ref held,
            follows_wall_clock,
            affinity,
            last_act,
            strike: None,
        } = *thread
        else {
            return Err(unsupported("a thread that does not wait in a call"));
        };

        let numbered = |all: &[(Rc<Descriptor>, PollFlags)]| -> io::Result<_> {
            all.iter().map(|(descriptor, events)| Ok((number_of(descriptor, descriptors)?, *events))).collect()
        };
        let wait = match blocker {
            Blocker::Time => Wait::Time,
            Blocker::Nap => Wait::Nap,
            Blocker::Futex(futex) => Wait::Futex(*futex),
            Blocker::Descriptors(all, mask) => Wait::Descriptors(numbered(all)?, *mask),
            Blocker::Events(all, mask) => Wait::Events(numbered(all)?, *mask),
            Blocker::Signals(set) => Wait::Signals(*set),
            Blocker::Network => Wait::Network,
            _ => return Err(unsupported("this wait of a thread")),
        };

        let held = held.as_ref().map(|held| number_of(held, descriptors)).transpose()?;
        Ok(SavedThread {
            call,
            wait,
            deadline,
            activity,
            lacks_child,
            processor_time,
            held,
            follows_wall_clock,
            affinity,
            last_act,
        })
    }

    fn rebuild(&self, thread: &mut Thread, descriptors: &Descriptors) {
        let known = |number| descriptors.known(number).expect("all known descriptors have been looked at");
        let all_known =
            |all: &[(RawFd, PollFlags)]| all.iter().map(|(number, events)| (known(*number), *events)).collect();
        let blocker = match &self.wait {
            Wait::Time => Blocker::Time,
            Wait::Nap => Blocker::Nap,
            Wait::Futex(futex) => Blocker::Futex(*futex),
            Wait::Descriptors(all, mask) => Blocker::Descriptors(all_known(all), *mask),
            Wait::Events(all, mask) => Blocker::Events(all_known(all), *mask),
            Wait::Signals(set) => Blocker::Signals(*set),
            Wait::Network => Blocker::Network,
        };

        let SavedThread { call, activity, lacks_child, processor_time, follows_wall_clock, affinity, last_act, .. } =
            *self;
        *thread = Thread {
            call,
            parked: Some(Parked { blocker, deadline: self.deadline }),
            activity,
            lacks_child,
            processor_time,
            held: self.held.map(known),
            follows_wall_clock,
            affinity,
            last_act,
            ..Thread::new(thread.id, thread.process, thread.number)
        };
    }
}
