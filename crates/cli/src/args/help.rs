//! The parts of `--help` that the arguments do not define: the groups of commands, examples and exit codes.

use super::Cli;
use clap::CommandFactory;
use std::fmt::Write;

const EXIT_CODES: &str = "Exit codes: 0 as expected, 1 violation or expectation not met, 2 invalid arguments, \
    scenario or file, 3 stalled (the cluster did not recover), 4 undecided (a limit was reached), 5 vacuous (the run \
    proves nothing), 6 two runs with the same seed differ, 70 internal error, 130 interrupted.";

const TASKS: [(&str, &[&str]); 6] = [
    ("Write a scenario", &["new", "validate", "list", "explain"]),
    ("Find failures", &["run", "play", "sweep", "hunt", "merge", "explore", "lint", "bugs"]),
    ("Understand a failure", &["shrink", "trace", "view", "cause", "inspect", "replay", "pack"]),
    ("Measure", &["profile", "chart", "nines", "claims"]),
    ("Test real systems", &["check", "maelstrom", "exec", "driver"]),
    ("Set up your tools", &["schema", "completions", "man"]),
];

/// The commands that a new user needs first.
const FIRST: [&str; 5] = ["new", "run", "play", "hunt", "chart"];

/// Each example begins with its command.
const EXAMPLES: &[&str] = &[
    "new raft -o mine.json",
    "new raft/leader-crash -o mine.json",
    "new --script saga.js",
    "new --crate my-protocol",
    "new --crate my-raft --from raft",
    "validate mine.json",
    "validate raft/leader-crash --resolved",
    "list protocols",
    "list bugs raft --json",
    "explain crash",
    "explain election-safety",
    "play raft --set nodes=5",
    "play two-phase-commit --port 8080",
    "run raft/leader-crash --seed 42",
    "run raft --plan leader-assassin --set loss=5%",
    "sweep raft/leader-crash --seeds 0..100",
    "sweep raft --vary loss=0,0.1 --seeds 0..20",
    "sweep raft --seeds 0..1000000 --on slurm --shards 64",
    "hunt raft --bug no-up-to-date-check -o failure.json",
    "hunt paxos --all --seeds 0..200",
    "hunt raft --seeds 0..100000 --shard 3/8 --results results",
    "merge results",
    "merge results --junit report.xml",
    "explore raft --set nodes=2",
    "explore raft --symmetry --bug vote-not-persisted -o failure.json",
    "explore two-phase-commit --requests 1 --eventually",
    "explore saga.js --requests order,order",
    "lint raft",
    "lint mine.json --seeds 0..3",
    "bugs paxos --starts 1",
    "bugs raft --bug vote-not-persisted",
    "shrink raft/bugs/vote-not-persisted -o failure.json",
    "shrink raft/bugs/vote-not-persisted --no-schedule",
    "trace raft/leader-crash --facts --until 3s",
    "trace raft/bugs/vote-not-persisted --why",
    "view raft/leader-crash --seed 42",
    "view raft/leader-crash --seed 42 --diff 43 -o both.html",
    "cause raft/bugs/vote-not-persisted-two-leaders",
    "cause raft/bugs/vote-not-persisted-two-leaders --futures 100",
    "inspect failure.json --node n2 --at 3.2s",
    "inspect failure.json --node n1 -- redis-cli get k1",
    "pack failure.json",
    "pack failure.json -o for-the-laptop.tar.gz",
    "replay failures",
    "replay failures --update",
    "profile raft multi-paxos two-phase-commit",
    "profile mine.json --set nodes=5 -o report",
    "chart cap",
    "chart raft multi-paxos --compare --vary loss=0:0.3:0.05 --measure availability",
    "chart raft --set nodes=5 --vary crashed=0:4:1 --measure availability --measure latency-p99",
    "chart raft --vary disk.sync=1ms,5ms,20ms --vary nodes=3,5 --measure throughput --save mine.json",
    "nines raft --set nodes=5 --mtbf 30d --mttr 4h",
    "nines hash-table --vary nodes=5,10 --afr 2% --mttr 1d",
    "nines one-region.json three-regions.json --deadline 500ms",
    "claims",
    "claims a-third-is-a-quorum",
    "check store/latest",
    "check history.edn.gz --consistency all",
    "maelstrom test -w echo --bin ./echo.py",
    "maelstrom test -w broadcast --bin ./broadcast --nemesis partition",
    "schema > scenario.schema.json",
    "schema experiments > experiment.schema.json",
    "completions bash > ~/.local/share/bash-completion/completions/splitbrain",
    "completions fish > ~/.config/fish/completions/splitbrain.fish",
    "man ~/.local/share/man/man1",
    "man /usr/local/share/man/man1",
];

/// Returns the whole definition of the command line.
pub(crate) fn command() -> clap::Command {
    command_with(Vec::new())
}

/// Returns the definition of the command line with further commands, which bring their own examples.
pub(crate) fn command_with(extensions: Vec<clap::Command>) -> clap::Command {
    let cli = Cli::command().after_help(EXIT_CODES).mut_subcommands(|command| {
        let mut text = "Examples:\n".to_owned();
        for example in EXAMPLES.iter().filter(|example| example.split(' ').next() == Some(command.get_name())) {
            let _ = writeln!(text, "  splitbrain {example}");
        }
        command.after_help(format!("{text}\n{EXIT_CODES}"))
    });
    let cli = extensions.into_iter().fold(cli, with_extension);

    // clap has only one list of commands.
    let (heading, name) = (*cli.get_styles().get_header(), *cli.get_styles().get_literal());
    let mut layout = "{about-with-newline}\n{usage-heading} {usage}\n".to_owned();
    layout += "\nStart with the commands that have a *, such as `splitbrain run raft/leader-crash`.\n";
    for (task, words) in TASKS {
        let commands = words.iter().filter_map(|word| cli.find_subcommand(word)).filter(|one| !one.is_hide_set());
        for (place, command) in commands.enumerate() {
            if place == 0 {
                let _ = writeln!(layout, "\n{heading}{task}:{heading:#}");
            }
            let about = command.get_about().map(ToString::to_string).unwrap_or_default();
            let mark = if FIRST.contains(&command.get_name()) { '*' } else { ' ' };
            let _ = writeln!(layout, "{mark} {name}{:12}{name:#} {about}", command.get_name());
        }
    }
    let _ = write!(layout, "\n{heading}Options:{heading:#}\n{{options}}\n\n");
    cli.help_template(layout + "`splitbrain help COMMAND` shows the options of a command, with examples.{after-help}")
}

/// Adds a command. One that replaces an outline keeps its summary and its examples.
fn with_extension(cli: clap::Command, extension: clap::Command) -> clap::Command {
    let name = extension.get_name().to_owned();
    if cli.find_subcommand(&name).is_none() {
        return cli.subcommand(extension);
    }
    cli.mut_subcommand(name, |outline| {
        let about = outline.get_about().cloned().unwrap_or_default();
        extension.about(about).after_help(outline.get_after_help().cloned().unwrap_or_default())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_command_has_one_task_and_two_valid_examples() {
        for name in Cli::command().get_subcommands().map(clap::Command::get_name) {
            assert_eq!(TASKS.iter().filter(|(_, commands)| commands.contains(&name)).count(), 1, "{name}");
            assert!(EXAMPLES.iter().filter(|example| example.starts_with(name)).count() >= 2, "{name}");
        }
        for example in EXAMPLES {
            let words = example.split(' ').take_while(|word| *word != ">");
            let parsed = command().try_get_matches_from(["splitbrain"].into_iter().chain(words));
            assert!(parsed.is_ok(), "{example}: {parsed:?}");
        }
    }
}
