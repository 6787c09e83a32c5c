//! The command `exec`.

mod input;
mod streams;

use crate::say;
use clap::{ArgMatches, CommandFactory, FromArgMatches, Parser};
use splitbrain_core::node::Nanos;
use splitbrain_core::node::monitor::Monitor;
use splitbrain_host::exec::{Ending, Exec, Exit};
use splitbrain_scenario::{Seed, SeedRange};
use std::ffi::OsString;
use std::rc::Rc;
use streams::Streams;

pub use splitbrain_host::exec::await_machines;

const AFTER_HELP: &str = "Examples:
  splitbrain exec -- python3 -m unittest
  splitbrain exec --seeds 0..100 -- ./queue.test

Exit codes: that of the program, or 128 plus its signal. With a line that starts with `error:`, 2 if it cannot start, \
3 if it stalls, and 4 if it cannot be simulated.";

/// Run one program on a simulated Linux machine
///
/// The seed decides the order of its threads and its random numbers, and its sleeps take no real time. It starts in the
/// current directory, whose files it can read. What it creates there or in /tmp is gone afterwards. It has no network
/// but its own.
#[derive(Parser)]
#[command(name = "exec", after_help = AFTER_HELP)]
struct Options {
    /// The seed of the run
    #[arg(long, default_value = "0")]
    seed: Seed,
    /// Try these seeds, such as 0..100, and show only the first run that fails
    #[arg(long, conflicts_with = "seed")]
    seeds: Option<SeedRange>,
    /// The simulated time after which the program counts as stalled
    #[arg(long, value_name = "TIME")]
    timeout: Option<Nanos>,
    /// The number of processors that the program sees [default: 4, of which Go uses 1]
    #[arg(long, value_name = "COUNT", value_parser = clap::value_parser!(u32).range(1..=64))]
    processors: Option<u32>,
    /// The real time for which a thread may compute without a system call [default: 10s]
    #[arg(long, value_name = "TIME", value_parser = patience)]
    patience: Option<Nanos>,
    /// Print each simulated system call to standard error
    #[arg(long)]
    trace_calls: bool,
    /// The program and its arguments
    #[arg(required = true, trailing_var_arg = true)]
    command: Vec<OsString>,
}

fn patience(text: &str) -> Result<Nanos, String> {
    let time = text.parse::<Nanos>().map_err(|why| why.to_string())?;
    if time > Nanos::ZERO { Ok(time) } else { Err("expected more than 0".to_owned()) }
}

/// Returns the name and the options.
pub fn define() -> clap::Command {
    Options::command()
}

/// Runs the command, and returns its exit code.
pub fn run(matches: &ArgMatches) -> u8 {
    let options = Options::from_arg_matches(matches).expect("they are its own");
    options.run().inspect_err(|why| say(&format!("error: {why}"))).unwrap_or(2)
}

impl Options {
    fn run(&self) -> Result<u8, String> {
        let program = self.command[0].to_string_lossy();
        let mut exec =
            Exec::new(&program, &self.command[1..], self.processors, self.patience.unwrap_or(Nanos::from_secs(10)))?;
        (exec.timeout, exec.traces_calls) = (self.timeout, self.trace_calls);

        let mut streams = Streams::new(self.seeds.is_none());
        for seed in self.seeds.map_or(self.seed.0..=self.seed.0, SeedRange::all) {
            let monitor = Rc::new(Monitor::default());
            let ending = monitor.settle(|| exec.run(seed, streams.rewind(), monitor.clone()));
            let ending = ending.map_err(|why| format!("`{program}` cannot start: {why}"))?;
            if self.seeds.is_none() || !matches!(ending, Ending::Exited(Exit::Code(0))) {
                streams.finish()?;
                return Ok(self.report(&program, seed, ending));
            }
        }

        self.seeds.inspect(|seeds| say(&format!("all seeds of {seeds} exit with code 0")));
        Ok(0)
    }

    fn report(&self, program: &str, seed: u64, ending: Ending) -> u8 {
        let (code, lines) = match ending {
            Ending::Exited(exit) => {
                let code = match exit {
                    Exit::Code(code) => code,
                    Exit::Signal(signal) => 128 + signal,
                };
                (code as u8, self.seeds.iter().map(|_| format!("with seed {seed}, `{program}` {exit}")).collect())
            }
            Ending::Stalled { why, threads } => {
                let threads = threads.iter().map(|thread| format!("  {thread}"));
                (3, [format!("error: `{program}` {why}")].into_iter().chain(threads).collect())
            }
            Ending::Unsupported(why) => (4, vec![format!("error: `{program}` {why}")]),
        };

        lines.into_iter().chain(self.seeds.map(|_| self.repeat(seed))).for_each(|line| say(&line));
        code
    }

    fn repeat(&self, seed: u64) -> String {
        let options = [
            self.timeout.map(|time| format!(" --timeout {time}")),
            self.processors.map(|count| format!(" --processors {count}")),
            self.patience.map(|time| format!(" --patience {time}")),
        ];
        let options: String = options.into_iter().flatten().collect();
        let words: Vec<_> = self.command.iter().map(|word| word.to_string_lossy()).collect();
        let command = shlex::try_join(words.iter().map(AsRef::as_ref)).unwrap_or_default();
        format!("repeat: splitbrain exec --seed {seed}{options} -- {command}")
    }
}
