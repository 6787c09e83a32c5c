//! The command `driver`.

use super::say;
use clap::{ArgMatches, CommandFactory, FromArgMatches, Parser, ValueEnum};
use splitbrain_servers::Driver;
use std::ffi::OsString;

/// Pass the operations of a scenario to etcd or Redis
///
/// It reads one operation per line, such as {"f":"put","key":"k1","value":5}, and prints the server's answer. A
/// scenario of the protocol `servers` names this command in `config.driver`.
#[derive(Parser)]
#[command(name = "driver")]
#[command(after_help = "Examples:\n  splitbrain driver etcd\n  splitbrain driver redis 127.0.0.1:6380")]
struct Options {
    /// The kind of server
    server: Server,
    /// Its address [default: the usual port on 127.0.0.1]
    #[arg(value_name = "HOST:PORT", value_parser = address)]
    address: Option<String>,
    /// Let etcd answer reads without its leader
    #[arg(long)]
    serializable: bool,
}

#[derive(Clone, Copy, ValueEnum)]
enum Server {
    Etcd,
    Redis,
}

fn address(text: &str) -> Result<String, &'static str> {
    text.contains(':').then(|| text.to_owned()).ok_or("expected a host and a port, such as 127.0.0.1:2379")
}

/// Returns the name and the options.
pub fn define() -> clap::Command {
    Options::command()
}

/// Runs the command if these arguments of the program are a valid call of it. A driver starts hundreds of times in a
/// search, so it should not wait for the definitions of all other commands and protocols.
pub fn run_early(args: &[OsString]) -> Option<u8> {
    let matches = args.get(1).filter(|word| *word == "driver").map(|_| define().try_get_matches_from(&args[1..]))?;
    matches.ok().as_ref().map(run)
}

/// Runs the command, and returns its exit code.
pub fn run(matches: &ArgMatches) -> u8 {
    let Options { server, address, serializable } = Options::from_arg_matches(matches).expect("they are its own");
    let driver = match server {
        Server::Etcd => Ok(Driver::Etcd { is_serializable: serializable }),
        Server::Redis if serializable => Err("found --serializable for redis, expected it only for etcd".to_owned()),
        Server::Redis => Ok(Driver::Redis),
    };
    let served = driver.and_then(|driver| driver.serve(address.as_deref()).map_err(|error| error.to_string()));
    served.inspect_err(|why| say(&format!("error: {why}"))).map_or(2, |()| 0)
}
