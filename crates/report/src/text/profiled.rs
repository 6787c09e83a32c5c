//! Reports the limits that a profile has found, as text and JSON.

use crate::files::json::ENGINE;
use crate::text::run::{self, program, quoted, quoted_path};
use crate::text::table::{count, left_aligned};
use serde_json::{Value, json};
use splitbrain_core::text::escape::joined;
use splitbrain_core::text::sheet::Sheet;
use splitbrain_experiment::USUAL_SEEDS;
use splitbrain_experiment::profile::{Gauge, Profile, ProfilePoint, ProfiledRun, Stress};
use splitbrain_scenario::{USUAL_DEADLINE, USUAL_RATE};
use std::path::PathBuf;

/// Returns the command that repeats a run of a profile.
pub fn repeat(profile: &Profile, point: &ProfilePoint, run: &ProfiledRun) -> String {
    let mut scenario = profile.subjects[point.subject].scenario.clone();
    scenario.overrides = profile.overrides(point, run.seed);
    run::command("run", &scenario, run.seed)
}

/// Returns the command that repeats a whole profile.
pub fn command(profile: &Profile) -> String {
    let mut words = vec![program(), "profile".to_owned()];
    words.extend(
        profile.subjects.iter().filter(|subject| !subject.is_twin).map(|subject| quoted_path(&subject.scenario.origin)),
    );
    // All subjects have the same overrides.
    let overrides = profile.subjects.iter().take(1).flat_map(|subject| &subject.scenario.overrides);
    words.extend(overrides.map(|change| format!("--set {}", quoted(change))));
    words.extend((profile.rate != USUAL_RATE).then(|| format!("--rate {}", profile.rate)));
    words.extend((profile.deadline != USUAL_DEADLINE).then(|| format!("--deadline {}", profile.deadline)));
    words.extend((profile.seeds != USUAL_SEEDS).then(|| format!("--seeds {}", profile.seeds)));
    words.join(" ")
}

/// A cell of the table of limits.
pub(crate) struct Limit<'p> {
    pub text: String,
    /// The point at which the limit is reached, with the gauge that shows it.
    #[cfg_attr(not(feature = "charts"), expect(dead_code, reason = "only the page links to points"))]
    pub at: Option<(&'p ProfilePoint, Gauge)>,
}

/// Says where a subject stops serving, and where it stops being safe.
pub(crate) fn limits(profile: &Profile, subject: usize, stress: Stress) -> [Limit<'_>; 2] {
    let limits = profile.limits(subject, stress);
    let amount = |point: &ProfilePoint| stress.amount(point.level);
    let never = if limits.is_affected {
        format!("not up to {}", stress.amount(limits.highest))
    } else {
        "no effect".to_owned()
    };

    let mut serving = match (limits.stops_serving, limits.unmeasured) {
        (Some(point), _) if point.level == 0 => "too slow or overloaded without any fault".to_owned(),
        (Some(point), _) => match point.estimate(Gauge::Availability).map_or(0.0, |share| share.value * 100.0) {
            left @ 5.0.. => format!("at {} ({left:.0} % left)", amount(point)),
            _ => format!("at {}", amount(point)),
        },
        (None, Some(point)) => format!("unknown at {}", amount(point)),
        (None, None) => never.clone(),
    };
    if let Some(point) =
        limits.some_run_stops.filter(|point| Some(point.level) != limits.stops_serving.map(|all| all.level))
    {
        serving += &format!(" (some runs at {})", amount(point));
    }

    let (safety, harm) = match (limits.stops_being_safe, limits.undecided) {
        (Some((point, run)), _) => match run.violates {
            Some(check) => (format!("at {} ({check})", amount(point)), Some((point, Gauge::Violations))),
            None => (format!("at {} (loses writes)", amount(point)), Some((point, Gauge::LostWrites))),
        },
        (None, Some((point, _))) => (format!("undecided at {}", amount(point)), None),
        (None, None) => (never, None),
    };
    let stop = limits.stops_serving.or(limits.some_run_stops).map(|point| (point, Gauge::Availability));
    [Limit { text: serving, at: stop }, Limit { text: safety, at: harm }]
}

/// Says how a profile was measured. Each phrase fits into a line of a caption.
pub(crate) fn method(profile: &Profile) -> [String; 2] {
    let seeds = count(profile.seeds.count() as u64, "seed");
    let Profile { rate, deadline, from, length, .. } = profile;
    let load = if profile.has_open_load() {
        format!("open load of {rate} requests a second, deadline {deadline}; ")
    } else {
        String::new()
    };
    let range = profile.seeds;
    let runs = format!("{load}{seeds} per point ({range}); one kind of fault at a time, from {from} to {length}");
    let names = profile.subjects.iter().map(|subject| &*subject.name);
    [runs, crate::text::experiment::caption::transport(&Vec::from_iter(names.zip(profile.have_tcp.iter().copied())))]
}

/// Formats the table of limits, the commands that repeat unsafe and undecided runs, and the files written.
pub fn text(profile: &Profile, written: &[PathBuf]) -> String {
    let mut rows = vec![["protocol", "fault", "stops serving", "stops being safe"].map(str::to_owned).to_vec()];
    let mut commands = Vec::new();
    for (subject, each) in profile.subjects.iter().enumerate() {
        for stress in profile.stresses(subject) {
            let [serving, safety] = limits(profile, subject, stress).map(|limit| limit.text);
            let name = format!("{} ({})", each.name, count(each.scenario.file.nodes.into(), "node"));
            rows.push(vec![
                if stress == Stress::ALL[0] { name } else { String::new() },
                stress.title().to_owned(),
                serving,
                safety,
            ]);

            let found = profile.limits(subject, stress);
            let is_slow = |point| Some((point, ProfilePoint::slow_run(point)?));
            let slow = profile.curve(subject, stress).find_map(is_slow);
            for (word, run) in
                [("unsafe   ", found.stops_being_safe), ("too slow ", slow), ("undecided", found.undecided)]
            {
                commands.extend(run.map(|(point, run)| format!("{word}  {}", repeat(profile, point, run))));
            }
        }
    }

    let mut lines = vec![Sheet::line("profile", method(profile).join("; "))];
    lines.extend([
        Sheet::line("", "a cluster stops serving if it is available for less than half of this time"),
        String::new(),
    ]);
    lines.extend(left_aligned(&rows));
    lines.push(String::new());
    lines.extend(commands);
    lines.extend(written.iter().map(|path| Sheet::line("written", path.display())));
    joined(lines)
}

/// Formats the limits as one line of JSON.
pub fn json(profile: &Profile, written: &[PathBuf]) -> String {
    let mut rows = Vec::new();
    for (subject, each) in profile.subjects.iter().enumerate() {
        for stress in profile.stresses(subject) {
            let limits = profile.limits(subject, stress);
            let level = |point: Option<&ProfilePoint>| point.map(|point| point.level);
            let harm = limits.stops_being_safe;
            rows.push(json!({
                "scenario": each.name,
                "fault": stress.name(),
                "unit": stress.unit(),
                "highest": limits.highest,
                "has_effect": limits.is_affected,
                "stops_serving": level(limits.stops_serving),
                "some_run_stops_serving": level(limits.some_run_stops),
                "stops_being_safe": level(harm.map(|(point, _)| point)),
                "violates": harm.and_then(|(_, run)| run.violates),
                "repeat": harm.map(|(point, run)| repeat(profile, point, run)),
                "undecided": level(limits.undecided.map(|(point, _)| point)),
                "unmeasured": level(limits.unmeasured),
            }));
        }
    }
    let written: Value = written.iter().map(|path| path.display().to_string()).collect();
    format!("{}\n", json!({ "engine": ENGINE, "seeds": profile.seeds, "limits": rows, "written": written }))
}
