//! `merge`: runs the command of the shards again, with their results instead of new runs.

use crate::args::{self, Cli, Command, MergeArgs};
use crate::commands::{hunt, sweep};
use crate::shared::campaign::{Invocation, split_off, with_options};
use crate::shared::catalog::Catalog;
use crate::shared::output::{Failure, say};
use crate::shared::read;
use clap::{FromArgMatches, ValueEnum};
use splitbrain_results::{Campaign, Folder};
use std::path::Path;

pub(crate) fn run(catalog: &Catalog, args: &MergeArgs, quiet: bool) -> Result<u8, Failure> {
    let name = args.results[0].display();
    let folder = Folder::read(&args.results).map_err(Failure::Bad)?.ok_or_else(|| {
        Failure::Bad(format!("{name} has no results: expected the folder of `--results`, or DIR/* for its subfolders"))
    })?;
    let campaign = &folder.campaign;
    note_differences(&folder);
    crate::shared::provenance::set_command(&campaign.command);

    let has_one_reading = !campaign.options.iter().any(|option| option == crate::shared::campaign::TWO_READINGS);
    let catalog = Catalog { stored: &campaign.inputs, has_one_reading, tries_start: false, ..*catalog };
    let merge = Invocation::Merge(&folder, &args.results);
    match stored_command(campaign, args)? {
        // The time and the threads were those of each shard.
        Command::Sweep(stored) => {
            sweep::run(&catalog, &args::SweepArgs { time: None, jobs: args.jobs, ..stored }, merge, quiet)
        }
        Command::Hunt(stored) => hunt::run(&catalog, &args::HuntArgs { jobs: args.jobs, ..stored }, merge, quiet),
        #[cfg(feature = "charts")]
        Command::Chart(stored) => {
            crate::commands::chart::run(&catalog, &args::ChartArgs { jobs: args.jobs, ..stored }, merge, quiet)
        }
        _ => Err(Failure::Bad(format!("{name} has results of `{}`, which this program cannot merge", campaign.verb()))),
    }
}

/// Says where the report may not be the one that the user expects.
fn note_differences(folder: &Folder) {
    for input in folder.campaign.inputs.iter().filter(|input| Path::new(&input.origin).is_file()) {
        if read::text(Path::new(&input.origin)).is_ok_and(|text| text != input.text) {
            say(&format!(
                "note: {} has changed since the shards read it; this report is on the earlier text",
                input.origin
            ));
        }
    }

    let with_value = ["--per-seed", "--shrink", "--failures", "--junit", "--out", "-o", "--save", "--name", "--scale"];
    let output = |words: &[String]| {
        split_off(words, &with_value, &["--json", "--verbose", "-v", "--no-shrink", "--html", "--dark"]).1
    };
    let used = output(&folder.campaign.command);
    if let Some(first) = folder.first.as_ref().filter(|_| folder.commands.iter().any(|other| output(other) != used)) {
        let used = if used.is_empty() { "none".to_owned() } else { used.join(" ") };
        say(&format!("note: the files differ in their options for output; those of {} apply: {used}", first.display()));
    }
}

fn word_of(value: impl ValueEnum) -> Option<String> {
    Some(value.to_possible_value()?.get_name().to_owned())
}

/// Returns the command of the shards with the options of the merge.
fn stored_command(campaign: &Campaign, args: &MergeArgs) -> Result<Command, Failure> {
    let (per_seed, shrink) = (args.per_seed.and_then(word_of), args.shrink.and_then(word_of));
    let values = [
        ("out", &args.out),
        ("failures", &args.failures),
        ("junit", &args.junit),
        ("per-seed", &per_seed),
        ("shrink", &shrink),
    ];
    let options = values.into_iter().filter_map(|(option, value)| Some(format!("--{option}={}", value.as_ref()?)));

    let stored = match args.text || args.json || per_seed.is_some() {
        true => split_off(&campaign.command, &["--per-seed"], &["--json"]).0,
        false => campaign.command.clone(),
    };
    let words = with_options(&stored, options.chain(args.json.then(|| "--json".to_owned())));

    let command = args::command().no_binary_name(true).args_override_self(true);
    let cli = command.try_get_matches_from(words).and_then(|matches| Cli::from_arg_matches(&matches));
    cli.map(|cli| cli.command).map_err(|error| {
        let text = error.to_string();
        let why = text.lines().next().unwrap_or_default().trim_start_matches("error: ");
        Failure::Bad(format!(
            "these are results of `{}`, for which an option does not fit: {why}",
            campaign.command.join(" ")
        ))
    })
}
