//! Parses the arguments, runs the command, and returns its exit code.

use crate::args::{Cli, Command, Described, Permission};
use crate::bundle::{Bundle, Next};
use crate::commands::{
    bugs, cause, check, explain, explore, hunt, lint, list, maelstrom, man, merge, new, play, replay, run, shrink,
    sweep, trace, validate, view,
};
#[cfg(feature = "charts")]
use crate::commands::{chart, claims, profile};
use crate::shared::campaign::Invocation;
use crate::shared::catalog::Catalog;
use crate::shared::doing::take_command;
use crate::shared::output::{Failure, output_failed, print_bytes, print_data, print_error, say};
use crate::shared::write::{Kind, claim, write_template};
use crate::shared::{memory, provenance, signals, travel};
use clap::FromArgMatches;
use splitbrain_core::text::escape;
use splitbrain_engine::cluster::panics::{catch_panic, quiet_panics};
use splitbrain_experiment as experiment;
use splitbrain_registry::{Entry, scenario_schema};
use std::ffi::OsString;
use std::hint::black_box;
use std::io::Write;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;
use std::process::ExitCode;

/// Runs the command line with all that a program has built in. The first argument is the name of the program.
pub fn main_with_bundle(entries: &[Entry], bundle: &Bundle, args: Vec<OsString>) -> ExitCode {
    let matches = match parse(bundle, args.clone()) {
        Ok(matches) => matches,
        Err(code) => return ExitCode::from(code),
    };
    memory::limit_process();
    Permission::take_from(&matches);
    if let Some(next) = bundle.run_extension(&matches) {
        return continue_with(entries, bundle, next).unwrap_or_else(|failure| ExitCode::from(failed(&failure)));
    }
    let cli = Cli::from_arg_matches(&matches).expect("the parser has accepted the arguments");

    quiet_panics();
    if cfg!(panic = "abort") {
        say("error: this program cannot report a panic of a node: remove `panic = \"abort\"` from its Cargo.toml");
        return ExitCode::from(2);
    }
    if !cli.quiet && !checks_overflows() {
        say(
            "warning: this build ignores arithmetic overflows in nodes: set `overflow-checks = true` in its Cargo.toml",
        );
    }
    // No other thread may exist yet.
    let moved = match travel::begin(&cli.command) {
        Ok(moved) => moved,
        Err(failure) => return ExitCode::from(failed(&failure)),
    };
    signals::install();
    bundle.version.into_iter().for_each(splitbrain_scenario::WrittenBy::set_own_version);
    provenance::set_command(&args.iter().skip(1).map(|word| word.to_string_lossy().into_owned()).collect::<Vec<_>>());
    let progress = (!cli.quiet).then_some(crate::shared::progress::show_slow_start as _);
    let stored = moved.as_ref().map_or(&[][..], |moved| std::slice::from_ref(&moved.failure));
    let tries_start = moved.as_ref().is_none_or(|moved| !moved.is_packed);
    let catalog = Catalog {
        entries,
        built_in: bundle.files,
        stored,
        has_one_reading: false,
        tries_start,
        needs_programs: true,
        progress,
    };
    match catch_unwind(AssertUnwindSafe(|| dispatch(&catalog, bundle, &cli, &args))) {
        Ok(Ok(code)) => ExitCode::from(code),
        Ok(Err(failure)) => ExitCode::from(failed(&failure)),
        Err(_) => {
            say("error: splitbrain itself failed; please report it, with the command and the lines above");
            if let Some(command) = take_command() {
                say(&format!("repeat: {command}"));
            }
            ExitCode::from(70)
        }
    }
}

fn continue_with(entries: &[Entry], bundle: &Bundle, next: Next) -> Result<ExitCode, Failure> {
    match next {
        Next::Exit(code) => Ok(code.into()),
        Next::Forward => maelstrom::forward().map(ExitCode::from),
        Next::Run { args, file } => {
            if let Some((path, text)) = file {
                write_template(&path, &text)?;
            }
            Ok(main_with_bundle(entries, bundle, args))
        }
    }
}

/// Does what `new` does with a scenario: prints it, or writes it to a file that does not exist yet.
pub fn write_scenario(entries: &[Entry], text: &str, out: Option<&Path>) -> ExitCode {
    ExitCode::from(new::write(entries, text, out).unwrap_or_else(|failure| failed(&failure)))
}

/// Checks that an extension may create a folder for its output.
///
/// # Errors
/// If the path has anything but an empty folder, or cannot be written.
pub fn claim_new_folder(path: &Path) -> Result<(), String> {
    claim(path, Kind::NewFolder).map(drop).map_err(|why| why.to_string())
}

/// Returns whether an arithmetic overflow panics in this build. A user's crate has its own release profile, which may
/// disable that.
fn checks_overflows() -> bool {
    catch_panic(|| black_box(black_box(u8::MAX) + black_box(1))).is_err()
}

/// Prints why a command ended without a verdict, and returns its exit code.
fn failed(failure: &Failure) -> u8 {
    match failure {
        Failure::Scenario(error) => print_error(error),
        Failure::Bad(_) | Failure::Internal(_) => say(&format!("error: {failure}")),
    }
    if matches!(failure, Failure::Internal(_)) { 70 } else { 2 }
}

/// Parses the arguments. Otherwise prints the requested help or an error, and returns the exit code.
fn parse(bundle: &Bundle, args: Vec<OsString>) -> Result<clap::ArgMatches, u8> {
    let parsed = |words: &[OsString]| bundle.parser().try_get_matches_from(words);
    let error = match parsed(&args) {
        Ok(matches) => return Ok(matches),
        Err(error) => error,
    };
    // clap repeats arguments unchanged. If one contains control characters, parse an escaped copy to get a safe
    // message.
    let safe: Vec<OsString> = args.iter().map(|arg| escape::line(&arg.to_string_lossy()).into_owned().into()).collect();
    let error = if safe == args { error } else { parsed(&safe).err().unwrap_or(error) };
    let code = u8::try_from(error.exit_code()).unwrap_or(2);
    // If standard error fails, there is no way to report it. On standard output the help is the result, so a failure
    // matters.
    let printed = error.print().and_then(|()| std::io::stdout().flush());
    match if error.use_stderr() { Ok(()) } else { printed.or_else(output_failed) } {
        Ok(()) => Err(code),
        Err(failure) => Err(failed(&failure)),
    }
}

fn dispatch(catalog: &Catalog, bundle: &Bundle, cli: &Cli, words: &[OsString]) -> Result<u8, Failure> {
    let typed = Invocation::Typed(words);
    match &cli.command {
        Command::Run(args) => run::run(catalog, args, cli.quiet),
        Command::Play(args) => play::run(catalog, args),
        Command::Sweep(args) => sweep::run(catalog, args, typed, cli.quiet),
        Command::Cause(args) => cause::run(catalog, args, cli.quiet),
        Command::Replay(args) => replay::run(catalog, args, cli.quiet),
        #[cfg(all(target_os = "linux", target_arch = "x86_64"))]
        Command::Inspect(args) => crate::commands::inspect::run(catalog, args, cli.quiet),
        #[cfg(all(target_os = "linux", target_arch = "x86_64"))]
        Command::Pack(args) => crate::commands::pack::run(catalog, args),
        #[cfg(not(all(target_os = "linux", target_arch = "x86_64")))]
        Command::Inspect(_) | Command::Pack(_) => Err(Failure::Bad("this command needs Linux on x86-64".to_owned())),
        Command::Hunt(args) => hunt::run(catalog, args, typed, cli.quiet),
        Command::Merge(args) => merge::run(catalog, args, cli.quiet),
        Command::Bugs(args) => bugs::run(catalog, args, cli.quiet),
        #[cfg(feature = "charts")]
        Command::Chart(args) => chart::run(catalog, args, typed, cli.quiet),
        #[cfg(feature = "charts")]
        Command::Claims(args) => claims::run(catalog, args, cli.quiet),
        #[cfg(feature = "charts")]
        Command::Profile(args) => profile::run(catalog, args, cli.quiet),
        #[cfg(feature = "charts")]
        Command::Nines(args) => crate::commands::nines::run(catalog, args, cli.quiet),
        #[cfg(not(feature = "charts"))]
        Command::Chart(_) | Command::Nines(_) | Command::Claims(_) | Command::Profile(_) => Err(Failure::Bad(
            "this program was built without charts: enable the feature `charts` of splitbrain-base".to_owned(),
        )),
        Command::Trace(args) => trace::run(catalog, args, cli.quiet),
        Command::View(args) => view::run(catalog, args),
        Command::Check(args) => check::run(args, cli.quiet),
        Command::Shrink(args) => shrink::run(catalog, args, cli.quiet),
        Command::Lint(args) => lint::run(catalog, args, cli.quiet),
        Command::Explore(args) => explore::run(catalog, args, cli.quiet),
        Command::Validate(args) => validate::run(catalog, args),
        Command::Maelstrom { .. } => maelstrom::forward(),
        Command::New(args) if args.maelstrom.is_some() => maelstrom::forward(),
        Command::New(args) => new::run(catalog, bundle.sources, args),
        Command::List(args) => list::run(catalog, args),
        Command::Explain(args) => explain::run(catalog, args),
        Command::Schema(args) => {
            let scenarios = scenario_schema(catalog.entries);
            let mut schema = match args.of {
                Described::Scenarios => scenarios,
                Described::Experiments => experiment::schema(scenarios),
            };
            splitbrain_scenario::schema::accept_any_case(&mut schema);
            print_data(&format!("{schema:#}\n"))?;
            Ok(0)
        }
        Command::Man(args) => man::run(bundle.parser(), &args.folder),
        Command::Completions(args) => {
            let mut script = Vec::new();
            clap_complete::generate(args.shell, &mut bundle.parser(), "splitbrain", &mut script);
            print_bytes(&script)?;
            Ok(0)
        }
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn this_build_checks_overflows() {
        assert!(super::checks_overflows());
    }
}
