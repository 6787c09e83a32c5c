//! The reports that one machine never prints: on a shard, on missing seeds, and on seeds with two results.

use super::{Recorded, Role, Session};
use crate::shared::output::{Failure, print_json, print_report};
use crate::shared::signals::EXIT_CODE;
use serde_json::{Value, json};
use splitbrain_core::text::escape::joined;
use splitbrain_core::text::sheet::Sheet;
use splitbrain_engine::run::interrupt;
use splitbrain_report::files::json::ENGINE;
use splitbrain_report::text::run::{command_with, program};
use splitbrain_report::text::table::{count, number};
use splitbrain_results::jobs::ranges;
use splitbrain_results::{Conflict, Failures, Input, Key, Shard};
use splitbrain_scenario::VerdictKind;

/// The maximum number of shards that get a command each. More share a loop.
const COMMANDS_MAX: usize = 8;

/// Seeds that have failed in the same way.
pub(crate) struct Seen {
    /// The scenario and the failure.
    pub what: String,
    pub seeds: u64,
    /// The command that repeats one of them.
    pub repeat: Option<String>,
}

fn lines_of(seen: &[Seen]) -> Vec<String> {
    let mut lines = Vec::new();
    for Seen { what, seeds, repeat } in seen {
        lines.push(Sheet::line("failed", format!("{what}: {}", count(*seeds, "seed"))));
        lines.extend(repeat.iter().map(|repeat| Sheet::item("repeat", repeat)));
    }
    lines
}

fn json_of(seen: &[Seen]) -> Value {
    seen.iter().map(|Seen { what, seeds, repeat }| json!({ "what": what, "seeds": seeds, "repeat": repeat })).collect()
}

/// Returns whether a command would not find a file of the user's from here.
fn is_elsewhere(Input { name, origin, .. }: &Input) -> bool {
    name == "-" || name == origin && name.ends_with(".json") && !std::path::Path::new(name).is_file()
}

fn clamped(seeds: u128) -> u64 {
    u64::try_from(seeds).unwrap_or(u64::MAX)
}

impl Session<'_> {
    /// Reports what a shard has done. `verdict` is that on its own seeds. Returns the exit code.
    pub fn report_shard(&mut self, verdict: VerdictKind, seen: &[Seen]) -> Result<u8, Failure> {
        self.sync()?;
        let Some(recorded @ Recorded { role: Role::Shard(shard), .. }) = &self.recorded else {
            return Err(Failure::Internal("this is not a shard".to_owned()));
        };
        let (ran, reused, merge) =
            (self.journal.ran, self.journal.reused, format!("{} {}", program(), recorded.command.merge()));
        let verdict =
            if verdict == VerdictKind::Pass && interrupt::is_set() { VerdictKind::Undecided } else { verdict };

        let mut lines = vec![recorded.command.typed(&format!("--shard {shard}")), String::new()];
        let found = if verdict == VerdictKind::Pass { "no unexpected failure".to_owned() } else { verdict.to_string() };
        lines.push(Sheet::line("shard", format!("{} of {}: {found}", shard.number, shard.count)));
        lines.push(Sheet::line("seeds", format!("{} ran, and {} were recorded before", number(ran), number(reused))));
        lines.extend(lines_of(seen));
        lines.push(Sheet::line("merge", format!("`{merge}` gives the verdict on all shards")));
        let json = json!({
            "engine": ENGINE, "shard": shard.number, "shards": shard.count, "verdict": verdict, "ran": ran,
            "reused": reused, "interrupted": interrupt::is_set(), "failures": json_of(seen), "merge": merge,
        });
        recorded.print(lines, &json)?;

        if interrupt::is_set() {
            self.say_how_to_resume();
            return Ok(EXIT_CODE);
        }
        Ok(verdict.exit_code())
    }

    /// Reports the seeds that a merge lacks, with the failures so far. Returns the exit code.
    pub fn report_missing(&self, seen: Option<Vec<Seen>>) -> Result<u8, Failure> {
        let recorded = self.recorded.as_ref().ok_or_else(|| Failure::Internal("this is not a merge".to_owned()))?;
        let seen =
            seen.unwrap_or_else(|| recorded.survey.failures.iter().map(|failures| recorded.seen(failures)).collect());
        let missing = recorded.missing();
        let seeds = clamped(missing.iter().map(|(_, seeds)| seeds).sum());
        let (present, shards) = (clamped(recorded.survey.recorded()), self.merges().unwrap_or(1));
        let commands = recorded.commands(&missing);

        let mut lines = vec![
            Sheet::line("verdict", VerdictKind::Undecided),
            Sheet::line(
                "missing",
                format!(
                    "{}, in {} of {}",
                    count(seeds, "seed"),
                    number(missing.len() as u64),
                    count(u64::from(shards), "shard")
                ),
            ),
            Sheet::line("recorded", count(present, "seed")),
        ];
        lines.extend(lines_of(&seen));
        let place =
            if recorded.work.inputs.iter().any(is_elsewhere) { " where the shards had their input" } else { "" };
        lines.extend([String::new(), format!("run the missing seeds{place}, and then merge again:")]);
        lines.extend(commands.iter().map(|command| format!("  {command}")));

        let each = |(shard, seeds): &(Shard, u128)| json!({ "shard": shard.number, "seeds": clamped(*seeds) });
        let json = json!({
            "engine": ENGINE, "verdict": VerdictKind::Undecided, "shards": shards, "recorded": present,
            "missing": missing.iter().map(each).collect::<Value>(), "failures": json_of(&seen), "commands": commands,
        });
        recorded.print(lines, &json).map(|()| VerdictKind::Undecided.exit_code())
    }
}

impl Recorded<'_> {
    fn print(&self, lines: Vec<String>, json: &Value) -> Result<(), Failure> {
        if self.work.json { print_json(json) } else { print_report(&joined(lines)) }
    }

    fn name(&self, key: Key) -> &str {
        self.work.parts.get(key.part).map_or("", |part| &part.name)
    }

    fn repeat(&self, key: Key, options: &str) -> Option<String> {
        Some(command_with("run", self.work.parts.get(key.part)?.scenario?, key.seed, options))
    }

    fn seen(&self, Failures { failure, first, count }: &Failures) -> Seen {
        Seen { what: format!("{}: {failure}", self.name(*first)), seeds: *count, repeat: self.repeat(*first, "") }
    }

    /// Returns the commands that run these shards.
    fn commands(&self, missing: &[(Shard, u128)]) -> Vec<String> {
        match missing {
            [(Shard::WHOLE, _)] => vec![self.command.typed("")],
            [(first, _), ..] if missing.len() > COMMANDS_MAX => {
                let numbers: Vec<u32> = missing.iter().map(|(shard, _)| shard.number).collect();
                let range = |(from, to)| if from == to { format!("{from}") } else { format!("$(seq {from} {to})") };
                let list = ranges(&numbers).map(range).collect::<Vec<_>>().join(" ");
                vec![format!(
                    "for i in {list}; do {}; done",
                    self.command.typed(&format!("--shard \"$i/{}\"", first.count))
                )]
            }
            _ => missing.iter().map(|(shard, _)| self.command.typed(&format!("--shard {shard}"))).collect(),
        }
    }

    /// Reports the seeds with two different results. Returns the exit code.
    pub(super) fn report_conflicts(&self) -> Result<u8, Failure> {
        let (verdict, seeds) = (VerdictKind::Nondeterministic, self.survey.conflicting);
        let mut lines = vec![
            Sheet::line("verdict", verdict),
            Sheet::line("", format!("two different results are recorded for {}", count(seeds, "seed"))),
        ];
        let mut examples = Vec::new();
        for Conflict { key, copies } in &self.survey.conflicts {
            let (name, repeat) = (self.name(*key), self.repeat(*key, " --twice"));
            lines.extend([String::new(), format!("{name}: seed {}", key.seed)]);
            lines.extend(
                copies.iter().map(|(path, digest)| Sheet::item("digest", format!("{digest} in {}", path.display()))),
            );
            lines.extend(repeat.iter().map(|repeat| Sheet::item("repeat", repeat)));

            let copies =
                copies.each_ref().map(|(path, digest)| json!({ "file": path.to_string_lossy(), "digest": digest }));
            examples
                .push(json!({ "scenario": name, "seed": key.seed.to_string(), "copies": copies, "repeat": repeat }));
        }
        let json = json!({ "engine": ENGINE, "verdict": verdict, "differing": seeds, "examples": examples });
        self.print(lines, &json).map(|()| verdict.exit_code())
    }
}
