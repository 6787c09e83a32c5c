//! The state of the operating system that one process sees, and the dispatch of its calls.

use super::abi::{BADF, Call, INVAL, Memory, NAMETOOLONG, NOSYS, NOTSOCK, Stop};
use super::clocks::Clocks;
use super::descriptors::{Descriptor, Target, preopened};
use splitbrain::node::{Nanos, Stream};
use splitbrain_programs::config::Config;
use splitbrain_programs::files::Tree;
use splitbrain_programs::process::{ASSERTIONS_VARIABLE, Lines, OUTPUTS_MAX, Output, Wait, Wake, evidence, flood};
use std::collections::BTreeMap;

/// The arguments of a call, as unsigned numbers. `path_open` has the most.
pub type Arguments = [u64; 9];

/// The maximum number of bytes that a process may write to files before it waits again.
const WRITTEN_MAX: u64 = 1 << 30;

/// The path that leads to [`Target::Assertions`].
const ASSERTIONS_FILE: &str = "/assertions.jsonl";

pub struct System {
    args: Vec<String>,
    env: Vec<String>,
    random: Stream,
    pub clocks: Clocks,
    pub tree: Tree,
    pub descriptors: BTreeMap<u64, Descriptor>,
    pub input: Vec<u8>,
    pub stdout: Lines,
    pub stderr: Lines,
    pub assertions: Lines,
    pub outputs: Vec<Output>,
    /// What the suspended call waits for.
    pub wait: Wait,
    /// Whether the disk has space, once the node has answered this in the current step.
    pub has_space: Option<bool>,
    /// Whether the sync that the suspended call waited for has succeeded.
    pub synced: Option<bool>,
    /// The numbers of bytes since the last wait: on the standard streams, and to files.
    pub printed: u64,
    pub written: u64,
    printed_max: u64,
}

impl System {
    pub fn new(config: &Config, tree: Tree, random: Stream, input_blocks: bool) -> Self {
        let mut env = config.env.clone();
        env.entry(ASSERTIONS_VARIABLE.to_owned()).or_insert(ASSERTIONS_FILE.to_owned());
        System {
            // The path of the module would make the run depend on where it is stored.
            args: ["node".to_owned()].into_iter().chain(config.args.iter().cloned()).collect(),
            env: env.iter().map(|(name, value)| format!("{name}={value}")).collect(),
            random,
            clocks: Clocks::new(config.cost),
            tree,
            descriptors: Descriptor::initial(input_blocks),
            input: Vec::new(),
            stdout: Lines::default(),
            stderr: Lines::default(),
            assertions: Lines::default(),
            outputs: Vec::new(),
            wait: Wait::Input(None),
            has_space: None,
            synced: None,
            printed: 0,
            written: 0,
            printed_max: config.output.0,
        }
    }

    /// Prepares the repetition of the suspended call.
    pub fn wake(&mut self, now: Nanos, wake: Wake) {
        (self.has_space, self.printed, self.written) = (None, 0, 0);
        self.clocks.advance(now, None);
        match (&self.wait, wake) {
            (Wait::Space, Wake::Disk(has_space)) => self.has_space = Some(has_space),
            (_, Wake::Disk(succeeded)) => self.synced = Some(succeeded),
            (Wait::Time(due) | Wait::Input(Some(due)), Wake::Time) => self.clocks.advance(now, Some(*due)),
            _ => {}
        }
    }

    /// Executes a function of WASI.
    pub fn call(&mut self, name: &str, arguments: Arguments, memory: &mut Memory) -> Call {
        if self.printed > self.printed_max || self.written > WRITTEN_MAX || self.outputs.len() > OUTPUTS_MAX {
            return Err(Stop::Wait(Wait::Killed(flood())));
        }
        self.clocks.before_call(name)?;
        let [a, b, c, d, e, f, g, ..] = arguments;
        match name {
            "args_get" => strings(&self.args, a, b, memory),
            "args_sizes_get" => sizes(&self.args, a, b, memory),
            "environ_get" => strings(&self.env, a, b, memory),
            "environ_sizes_get" => sizes(&self.env, a, b, memory),
            "clock_res_get" => self.clocks.read(a).and_then(|_| memory.put_words(b, &[1])),
            "clock_time_get" => memory.put_words(c, &[self.clocks.read(a)?]),
            "poll_oneoff" => self.poll((a, c), b, memory).and_then(|count| memory.put_size(d, count)),
            "random_get" => memory.bytes((a, b)).map(|bytes| bytes.fill_with(|| self.random.next_word() as u8)),
            "sched_yield" => Ok(()),
            "proc_exit" => Err(Stop::Wait(Wait::Ended(evidence!("exit", "exits with code {}", a as i32)))),
            "proc_raise" => Err(Stop::Wait(Wait::Ended(evidence!("signal", "dies of signal {a}")))),
            "fd_read" => self.read(a, (b, c), None, memory).and_then(|count| memory.put_size(d, count)),
            "fd_pread" => self.read(a, (b, c), Some(d), memory).and_then(|count| memory.put_size(e, count)),
            "fd_write" => self.write(a, memory.gather((b, c))?, None).and_then(|count| memory.put_size(d, count)),
            "fd_pwrite" => self.write(a, memory.gather((b, c))?, Some(d)).and_then(|count| memory.put_size(e, count)),
            "fd_seek" => memory.put_words(d, &[self.seek(a, b as i64, c)?]),
            "fd_tell" => memory.put_words(b, &[self.seek(a, 0, 1)?]),
            "fd_sync" | "fd_datasync" => self.sync(a),
            "fd_allocate" => self.resize(a, |size| size.max(b.saturating_add(c))),
            "fd_filestat_set_size" => self.resize(a, |_| b),
            "fd_close" => self.descriptors.remove(&a).map(drop).ok_or(BADF),
            "fd_renumber" => self.renumber(a, b),
            "fd_fdstat_get" => memory.put_words(b, &self.descriptor(a)?.status()),
            "fd_fdstat_set_flags" => self.descriptor(a).map(|descriptor| descriptor.flags = b),
            "fd_fdstat_set_rights" => self.restrict(a, b),
            "fd_advise" if d > 5 => Err(INVAL),
            "fd_advise" | "fd_filestat_set_times" => self.descriptor(a).map(drop),
            "sock_accept" | "sock_recv" | "sock_send" | "sock_shutdown" => self.descriptor(a).and(Err(NOTSOCK)),
            "fd_filestat_get" => self.descriptor(a).map(|open| open.inode()).and_then(|of| self.stat(of, b, memory)),
            "fd_prestat_get" => memory.put_words(b, &[(preopened(a)?.len() as u64) << 32]),
            "fd_prestat_dir_name" if c < preopened(a)?.len() as u64 => Err(NAMETOOLONG),
            "fd_prestat_dir_name" => memory.put(b, preopened(a)?.as_bytes()),
            "fd_readdir" => self.read_directory(a, d, memory.bytes((b, c))?).and_then(|size| memory.put_size(e, size)),
            "path_open" if memory.text((c, d))? == ASSERTIONS_FILE[1..] => {
                let descriptor = self.add(Descriptor::new(Target::Assertions, ASSERTIONS_FILE.to_owned(), 0, f))?;
                memory.put_size(arguments[8], descriptor as usize)
            }
            "path_open" => {
                let descriptor = self.open(self.place(a, (c, d), memory)?, e, f, arguments[7])?;
                memory.put_size(arguments[8], descriptor as usize)
            }
            "path_filestat_get" => self.stat(Some(self.place(a, (c, d), memory)?.existing()?), e, memory),
            "path_filestat_set_times" => self.place(a, (c, d), memory)?.existing().map(drop),
            "path_readlink" => self.place(a, (b, c), memory)?.existing().and(Err(INVAL)),
            "path_create_directory" => self.create(&self.place(a, (b, c), memory)?, true).map(drop),
            "path_remove_directory" => self.remove(self.place(a, (b, c), memory)?, true),
            "path_unlink_file" => self.remove(self.place(a, (b, c), memory)?, false),
            "path_rename" => self.rename(self.place(a, (b, c), memory)?, self.place(d, (e, f), memory)?),
            "path_link" => self.link(&self.place(a, (c, d), memory)?, self.place(e, (f, g), memory)?),
            "path_symlink" => {
                Err(Stop::Wait(Wait::Unsupported("creates a symbolic link, which is not simulated".to_owned())))
            }
            _ => Err(NOSYS),
        }
    }
}

fn sizes(strings: &[String], count: u64, size: u64, memory: &mut Memory) -> Call {
    memory.put_size(count, strings.len())?;
    memory.put_size(size, strings.iter().map(|string| string.len() + 1).sum())
}

fn strings(strings: &[String], pointers: u64, mut at: u64, memory: &mut Memory) -> Call {
    for (pointer, string) in (pointers..).step_by(4).zip(strings) {
        memory.put_size(pointer, at as usize)?;
        memory.put(at, format!("{string}\0").as_bytes())?;
        at += string.len() as u64 + 1;
    }
    Ok(())
}
