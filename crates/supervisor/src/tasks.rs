//! The table of a program's threads and processes.

use crate::calls::{Call, Handled};
use crate::descriptor::{Descriptor, Descriptors};
use crate::memory::Memory;
use crate::thread::{self, Blocker, Process, Reason, Thread};
use nix::unistd::Pid;

/// Both lists are in the order of creation, which is the same in every run of a seed.
#[derive(Default)]
pub struct Tasks {
    pub threads: Vec<Thread>,
    pub processes: Vec<Process>,
    pub threads_created: u32,
}

impl Tasks {
    pub fn add_thread(&mut self, id: Pid, process: Pid) {
        assert!(self.index_of(id).is_none(), "the table has each thread once");
        self.threads_created += 1;
        self.threads.push(Thread::new(id, process, self.threads_created));
    }

    pub fn index_of(&self, id: Pid) -> Option<usize> {
        self.threads.iter().position(|thread| thread.id == id)
    }

    /// Returns the index of the thread that the program knows by this ID.
    pub fn index_of_inner(&self, id: u32) -> Option<usize> {
        self.threads.iter().position(|thread| thread::status(thread.id, ["NSpid:"], 10) == [u64::from(id)])
    }

    pub fn count_threads(&self, process: Pid) -> usize {
        self.threads.iter().filter(|thread| thread.process == process).count()
    }

    pub fn process(&mut self, id: Pid) -> &mut Process {
        self.processes.iter_mut().find(|process| process.id == id).expect("each thread belongs to a process")
    }

    pub fn descriptors(&mut self, process: Pid) -> &mut Descriptors {
        &mut self.process(process).descriptors
    }

    /// Counts a call that has achieved nothing.
    pub fn in_vain(&mut self, call: &Call, result: Handled) -> Handled {
        self.threads[call.index].activity.vain_calls += 1;
        result
    }

    /// Counts a call that has read or written something.
    pub fn has_worked(&mut self, call: &Call, result: Handled) -> Handled {
        let activity = &mut self.threads[call.index].activity;
        activity.vain_calls = 0;
        activity.idle_sleeps = 0;
        result
    }

    /// Returns the number of bytes that earlier attempts of a call have moved.
    pub fn moved(&mut self, call: &Call) -> &mut usize {
        &mut self.threads[call.index].call.as_mut().expect("the thread is in this call").moved
    }

    /// Wakes the threads whose wait this function selects.
    pub fn wake_all(&mut self, is_over: impl Fn(&Thread, &Blocker) -> bool) {
        for thread in &mut self.threads {
            if thread.blocker().is_some_and(|blocker| is_over(thread, blocker)) {
                thread.wake(Reason::Event);
            }
        }
    }

    /// Lets all threads that wait for a lock try again after this turn.
    pub fn retry_locks(&mut self) {
        self.wake_all(|_, blocker| matches!(blocker, Blocker::Lock));
    }

    /// At the end of a thread, the kernel changes the word on which `pthread_join` waits, and those of its robust
    /// mutexes. Its wake-ups reach no parked thread.
    pub fn wake_for_dead_owners(&mut self) {
        self.wake_all(|thread, blocker| match blocker {
            Blocker::Futex(futex) => {
                futex.is_shared && Memory(thread.id).half_word(futex.address) != Ok(futex.expected)
            }
            _ => false,
        });
    }

    /// Lets the thread continue that waits for a sync.
    pub fn end_sync(&mut self, number: u64, succeeds: bool) {
        let mut failed = None;
        for thread in &mut self.threads {
            if let Some(&Blocker::Disk { id, file }) = thread.blocker()
                && id == number
            {
                failed = file.filter(|_| !succeeds);
                thread.wake(if succeeds { Reason::Event } else { Reason::Failure });
            }
        }

        let Some(failed) = failed else { return };
        for descriptor in self.processes.iter().flat_map(|process| process.descriptors.all()) {
            if let Descriptor::Private(open) = &**descriptor
                && open.identity == failed
            {
                open.has_error.set(true);
            }
        }
    }
}
