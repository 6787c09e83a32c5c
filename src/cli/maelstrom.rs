//! The commands `maelstrom` and `new --maelstrom`.

mod options;
mod translate;

use super::say;
use clap::error::ErrorKind;
use clap::parser::ValueSource;
use clap::{ArgMatches, CommandFactory, FromArgMatches};
use options::{Nemesis, Options};
use serde_json::{Value, json};
use splitbrain_programs::config::Workload;
use splitbrain_programs::is_module;
use splitbrain_registry::Entry;
use splitbrain_scenario::isolation;
use std::ffi::OsString;
use std::path::PathBuf;
use translate::{OF_MAELSTROM, SHORT, Test};

/// What Maelstrom's options come to.
pub struct Translation {
    /// The command line that runs the test.
    pub args: Vec<OsString>,
    /// `None` if it is invalid. The command line then has its settings, and explains why.
    pub scenario: Option<Value>,
    /// Where the scenario must be written.
    pub file: Option<PathBuf>,
}

/// Returns the name and the options.
pub fn define() -> clap::Command {
    Options::command()
}

/// Returns `None` if the options name a WASI module that `entries` cannot run.
pub fn translate(matches: &ArgMatches, entries: &[Entry], has_wasi: bool) -> Option<Translation> {
    let test = test_of(matches);
    if !has_wasi && is_module(&test.options.bin) {
        return None;
    }
    for warning in without_effect(&test) {
        say(&format!("warning: {warning}"));
    }

    let settings = test.detected(entries);
    let scenario = settings.valid_scenario(entries);
    let file = scenario.as_ref().and_then(|scenario| test.file(scenario));
    Some(Translation { args: test.arguments(&settings, file.as_deref()), scenario, file })
}

/// Returns a sentence for each option that Maelstrom accepts and then ignores.
fn without_effect(test: &Test) -> impl Iterator<Item = &'static str> {
    let options = &test.options;
    let has_names = !options.nodes.is_empty() || options.nodes_file.is_some();
    let has_transactions = matches!(options.workload, Workload::TxnListAppend | Workload::TxnRwRegister);
    let has_partitions = options.nemesis.iter().any(|nemesis| matches!(nemesis, Nemesis::Partition));
    [
        (has_names && options.node_count.is_some(), "the names of the nodes have no effect with --node-count"),
        (has_partitions && test.nodes() == 1, "--nemesis partition has no effect on one node"),
        (
            options.nemesis_interval.is_some() && options.nemesis.is_empty(),
            "--nemesis-interval has no effect without --nemesis",
        ),
        (
            options.topology.is_some() && options.workload != Workload::Broadcast,
            "--topology has an effect only on `broadcast`",
        ),
        (
            options.consistency_models.is_some() && !has_transactions,
            "--consistency-models has an effect only on transactions",
        ),
    ]
    .into_iter()
    .filter_map(|(applies, sentence)| applies.then_some(sentence))
}

/// The word `test` is Maelstrom's command if it precedes all options. Otherwise it is an argument of the program.
fn test_of(matches: &ArgMatches) -> Test {
    let mut options = Options::from_arg_matches(matches).expect("they are its own");
    let is_typed = |id: &&str| *id != "quiet" && matches.value_source(id) == Some(ValueSource::CommandLine);
    let definition = define();
    let typed = definition.get_arguments().map(|option| option.get_id().as_str()).filter(is_typed);

    let begins_with_argument = typed.min_by_key(|id| matches.index_of(id)) == Some("args");
    if begins_with_argument && options.args[0] == "test" {
        options.args.remove(0);
        return Test { options, defaults: &OF_MAELSTROM };
    }
    Test { options, defaults: &SHORT }
}

/// Returns the options if these arguments of the program call `new` for a Maelstrom program. The flag or the protocol
/// can stand anywhere among them, which no definition can express. Exits if they are invalid.
pub fn options_of_new(args: &[OsString]) -> Option<ArgMatches> {
    let mut words: Vec<&OsString> = args.iter().collect();
    let command = 1 + words.iter().skip(1).position(|word| *word != "--quiet" && *word != "-q")?;
    let is_new = words.remove(command) == "new";
    let is_flag = |word: &&OsString| ["--maelstrom", "maelstrom", "maelstrom-log"].iter().any(|name| word == name);
    let flag = 1 + words.iter().skip(1).position(is_flag).filter(|_| is_new)?;
    words.remove(flag);

    let matches = define().get_matches_from(words);
    if ["hunt", "seed", "seeds", "test_count"]
        .iter()
        .any(|id| matches.value_source(id) == Some(ValueSource::CommandLine))
    {
        let why = "`new` runs nothing: omit --seed, --seeds, --test-count and --hunt";
        define().error(ErrorKind::ArgumentConflict, why).exit();
    }
    Some(matches)
}

/// Translates them. The file is the one that the user has named.
pub fn translate_new(matches: &ArgMatches, entries: &[Entry], has_wasi: bool) -> Option<Translation> {
    // These options have a parser of their own, and the trials below already start the program.
    isolation::allow(matches.get_many::<String>("set").into_iter().flatten());

    let mut translation = translate(matches, entries, has_wasi)?;
    translation.file = matches.get_one::<PathBuf>("out").cloned();
    if let Some(scenario) = &mut translation.scenario {
        scenario["$schema"] = json!("./scenario.schema.json");
    }
    Some(translation)
}
