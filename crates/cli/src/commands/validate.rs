//! `validate`: checks scenarios and experiments, or prints scenarios with every default filled in.

use crate::args::{ScenarioArgs, ValidateArgs};
use crate::shared::catalog::Catalog;
use crate::shared::claim_file;
use crate::shared::export::resolved;
use crate::shared::open::{Opened, check_schedule, open_without_start};
use crate::shared::output::{Failure, print, print_data, print_error, print_json, warn_once};
use crate::shared::read::{self, Kind};
use serde_json::{Value, json};
use splitbrain_core::text::escape::joined;
use splitbrain_report::text::table::count;
use splitbrain_scenario::{Problem, ScenarioError, Seed, isolation};

pub(crate) fn run(catalog: &Catalog, args: &ValidateArgs) -> Result<u8, Failure> {
    isolation::start_nothing();

    let mut paths = Vec::new();
    for name in &args.scenarios {
        match catalog.expand(name)? {
            Some(files) => paths.extend(files),
            None if catalog.protocol(name).is_some() => paths.push(name.clone()),
            None => paths.push(catalog.file(name).unwrap_or_else(|| name.clone())),
        }
    }

    let (mut code, mut results) = (0, Vec::new());
    let unchanged = args.changes.overrides().is_empty() && !args.changes.swarm;
    for path in &paths {
        let scenario = ScenarioArgs { scenario: path.clone(), changes: args.changes.clone() };
        let name = path.display().to_string();
        let valid = |what: String| if args.json { Ok(()) } else { print(&joined([format!("{name}: valid: {what}")])) };
        let kind = if unchanged && !args.resolved { Kind::of(catalog, path) } else { Kind::Scenario };
        let checked = if kind == Kind::Experiment {
            let read = read::experiment(catalog, path, None).map_err(Failure::Scenario);
            read.and_then(|experiment| {
                valid(format!("an experiment of {}", count(experiment.points.len() as u64, "point")))
            })
        } else if kind == Kind::Claim {
            claim_file::read(catalog, path).and_then(|_| valid("a claim".to_owned()))
        } else if args.resolved {
            let Seed(seed) = args.seed.unwrap_or(Seed(0));
            open_without_start(&Catalog { needs_programs: false, ..*catalog }, &scenario).and_then(|opened| {
                let ready = opened.drawn(seed).ready;
                for (_, why) in ready.harness().abilities.missing_programs {
                    warn_once(why);
                }
                print_data(&resolved(&ready))
            })
        } else {
            open_without_start(catalog, &scenario).and_then(|opened| {
                check_schedule(&opened)?;
                let Opened { entry, scenario, .. } = opened;
                valid(format!("{}, {} nodes", entry.name, scenario.file.nodes))
            })
        };

        // Continue with the other files after an error.
        let error = match checked {
            Ok(()) => None,
            Err(Failure::Scenario(error)) => Some(error),
            Err(failure) => return Err(failure),
        };
        code = if error.is_some() { 2 } else { code };
        if args.json {
            let errors = error.as_ref().map_or(json!([]), as_json);
            results.push(json!({ "file": name, "valid": error.is_none(), "errors": errors }));
        } else {
            error.iter().for_each(print_error);
        }
    }
    if args.json {
        print_json(&results.into())?;
    }
    Ok(code)
}

fn as_json(error: &ScenarioError) -> Value {
    let problem = |problem: &Problem| {
        let (line, column) = error.position(problem).unzip();
        json!({ "key": problem.key, "line": line, "column": column, "message": problem.message })
    };
    error.problems.iter().map(problem).collect()
}
