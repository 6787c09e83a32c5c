//! The command `exec`.

mod hunt;

use super::say;
use clap::{ArgMatches, CommandFactory, FromArgMatches, Parser};
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::sometimes::Sometimes;
use splitbrain_host::config::{CpuChoice, HostConfig};
use splitbrain_host::exec::{Ending, Exec, Exit, Heard, Streams};
use splitbrain_scenario::{Seed, SeedRange};
use std::ffi::OsString;
use std::ops::RangeInclusive;

const AFTER_HELP: &str = "Examples:
  splitbrain exec -- python3 -m unittest
  splitbrain exec --seeds 0..100 -- ./queue.test
  splitbrain exec -- env RUST_LOG=debug ./queue.test
  splitbrain exec --hunt --check './store verify' -- ./store fill

Exit codes: that of the program, or 128 plus its signal. With a line that starts with `error:`, 1 if an assertion of \
the SDKs of Antithesis fails, 2 if it cannot start, 3 if it stalls, 4 if it cannot be simulated, and 5 if none of the \
`--seeds` makes an assertion true that must be. With `--hunt`: 0 if the check always passes, 1 if it fails after a \
power failure, 2 if a command fails without one, 4 if one cannot be simulated, and 5 if the program changes no file.";

/// Run one program on a simulated Linux machine
///
/// The seed decides the order of its threads and its random numbers, and its sleeps take no real time. It starts in the
/// current directory, whose files it can read. What it creates there or in /tmp is gone afterwards. It has no network
/// but its own, and inherits only a few variables, such as `PATH`. Pass others with `env`.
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
    /// Show the program the host's processor, with AES and AVX-512, instead of the same one on every host
    #[arg(long)]
    real_cpu: bool,
    /// Print each simulated system call to standard error
    #[arg(long)]
    trace_calls: bool,
    #[command(flatten)]
    hunt: hunt::HuntOptions,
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
    fn exec(&self, program: &str, arguments: &[OsString]) -> Result<Exec, String> {
        let host = HostConfig { cpu: self.real_cpu.then_some(CpuChoice::Real), ..HostConfig::default() };
        let patience = self.patience.unwrap_or(Nanos::from_secs(10));
        let mut exec = Exec::new(program, arguments, self.processors, patience, &host)?;
        exec.timeout = self.timeout;
        exec.traces_calls = self.trace_calls;
        Ok(exec)
    }

    fn all_seeds(&self) -> RangeInclusive<u64> {
        self.seeds.map_or(self.seed.0..=self.seed.0, SeedRange::all)
    }

    fn run(&self) -> Result<u8, String> {
        let program = self.command[0].to_string_lossy();
        let exec = self.exec(&program, &self.command[1..])?;
        if self.hunt.hunt {
            return hunt::run(self, exec);
        }

        let mut streams = Streams::new(self.seeds.is_none(), say);
        let run = |seed, streams: &mut Streams| {
            exec.run(seed, streams).map_err(|why| format!("`{program}` cannot start: {why}"))
        };

        let mut sometimes = Sometimes::default();
        for seed in self.all_seeds() {
            let (ending, heard) = run(seed, &mut streams)?;
            let code = exit_code(&ending, &heard);
            if self.seeds.is_some() && code == 0 {
                sometimes.merge(&heard.sometimes);
                continue;
            }

            // The output of a seed can be too large to keep, so the one that fails runs again.
            if !std::mem::replace(&mut streams.is_live, true) {
                run(seed, &mut streams)?;
            }
            streams.finish()?;
            self.report(&program, seed, &ending, &heard);
            return Ok(code);
        }

        self.seeds.iter().for_each(|seeds| say(&format!("all seeds of {seeds} exit with code 0")));
        let missed: Vec<_> = sometimes.properties().filter(|(_, property)| property.is_missed()).collect();
        for (name, _) in &missed {
            say(&format!("error: the assertion `{name}` must be true at least once, but it never was"));
        }
        Ok(if missed.is_empty() { 0 } else { 5 })
    }

    fn report(&self, program: &str, seed: u64, ending: &Ending, heard: &Heard) {
        heard.failure.iter().chain(&heard.damaged).for_each(|why| say(&format!("error: `{program}` {why}")));
        // A test can expect a child to crash.
        if exit_code(ending, heard) != 0 {
            heard.stack.iter().for_each(|line| say(line));
        }
        match ending {
            // A single run adds nothing to the output of its program.
            Ending::Exited(_) if self.seeds.is_none() => {}
            Ending::Exited(exit) => say(&format!("with seed {seed}, `{program}` {exit}")),
            Ending::Stalled { why, threads } => {
                say(&format!("error: `{program}` {why}"));
                for thread in threads {
                    say(&format!("  {thread}"));
                }
            }
            Ending::Unsupported(why) => say(&format!("error: `{program}` {why}")),
        }
        if self.seeds.is_some() {
            say(&self.repeat(seed));
        }
    }

    fn repeat(&self, seed: u64) -> String {
        let options = [
            self.timeout.map(|time| format!(" --timeout {time}")),
            self.processors.map(|count| format!(" --processors {count}")),
            self.patience.map(|time| format!(" --patience {time}")),
            self.real_cpu.then(|| " --real-cpu".to_owned()),
        ];
        let options: String = options.into_iter().flatten().collect();
        let command = self.command.iter().map(|word| word.to_string_lossy().into_owned());
        let words: Vec<String> = self.hunt.words().into_iter().chain(["--".to_owned()]).chain(command).collect();
        let rest = shlex::try_join(words.iter().map(String::as_str)).unwrap_or_default();
        format!("repeat: splitbrain exec --seed {seed}{options} {rest}")
    }
}

/// Returns the code that [`AFTER_HELP`] promises.
fn exit_code(ending: &Ending, heard: &Heard) -> u8 {
    match *ending {
        Ending::Exited(Exit::Code(0)) if heard.failure.is_some() => 1,
        Ending::Exited(Exit::Code(0)) if heard.damaged.is_some() => 4,
        Ending::Exited(Exit::Code(code)) => code as u8,
        Ending::Exited(Exit::Signal(signal)) => 128 + signal as u8,
        Ending::Stalled { .. } => 3,
        Ending::Unsupported(_) => 4,
    }
}
