//! Advice for a schedule with an impossible line.

use crate::text::run::command_on;
use splitbrain_scenario::Scenario;

pub(crate) fn advice(scenario: &Scenario) -> Vec<String> {
    let cause = match scenario.overrides.is_empty() {
        true => "a schedule fits only the code, `nodes` and `config` that it was written for",
        false => {
            "a schedule fits only the code and the settings that it was written for, and this command changes some"
        }
    };
    let mut lines = vec![
        cause.to_owned(),
        "correct or remove this line; or skip all that the current protocol cannot do, which may be most:".to_owned(),
        format!("  {}", command_on("run", scenario, " --lenient")),
        "to record it again, run the original scenario with `trace --format schedule`, `shrink` or `hunt`".to_owned(),
    ];
    lines.extend(scenario.file.source.iter().map(|source| format!("its source: {source}")));
    if let Some(writer) = &scenario.file.written_by {
        let command = writer.command.as_ref().map_or(String::new(), |command| format!(" with `{command}`"));
        lines.push(format!("written by version {}{command}", writer.version));
    }
    lines
}
