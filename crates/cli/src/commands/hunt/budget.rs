//! How long a hunt goes on, and how far it has come.

use crate::args::HuntArgs;
use crate::shared::campaign::Invocation;
use crate::shared::open::Opened;
use crate::shared::output::say;
use crate::shared::progress::{Progress, deadline};
use splitbrain_core::node::Nanos;
use splitbrain_core::programs::places::Exception;
use splitbrain_core::text::escape::QUOTE;
use splitbrain_report::text::table::count;
use splitbrain_scenario::SeedRange;
use splitbrain_search::hunt::{FailureKind, Hunt, PlaceCount};

/// The time between two lines of progress in a log file.
const LOG_INTERVAL: Nanos = Nanos::from_secs(30);

#[derive(Clone, Copy)]
pub struct Budget {
    pub seeds: SeedRange,
    pub time: Option<Nanos>,
}

impl Budget {
    /// Without `--seeds`, the hunt begins at `first`.
    pub fn of(
        HuntArgs { seeds, time, spread, .. }: &HuntArgs,
        opened: &Opened,
        first: u64,
        invocation: Invocation,
    ) -> Budget {
        // The coverage may have moved on since the shards have read it.
        if let (Invocation::Merge(folder, _), None) = (invocation, seeds)
            && let [seeds] = folder.campaign.parts[..]
        {
            return Budget { seeds, time: *time };
        }

        // A merge needs all seeds of its shards, unless the user has set a time.
        let is_spread = spread.results.is_some() || spread.on.is_some() || spread.emit.is_some();
        let usual_time = opened.ready.kind().hunt_time;
        let (count, time) = match time {
            Some(_) => (1_000_000_000, *time),
            None if seeds.is_some() || usual_time.is_none() => (1000, None),
            None if is_spread => (100, None),
            None => (1000, usual_time),
        };
        Budget { seeds: seeds.unwrap_or(SeedRange { first, last: first.saturating_add(count - 1) }), time }
    }
}

/// Returns a function that shows the progress. A hunt that takes minutes also prints lines without a terminal, and
/// names each failure as soon as it has it.
pub fn watch<'a>(
    opened: &'a Opened,
    known: &'a [FailureKind],
    total: u64,
    Budget { time, .. }: Budget,
    quiet: bool,
) -> impl FnMut(&Hunt) + 'a {
    let (id, is_long) = (&opened.scenario.id, time.or(opened.ready.kind().hunt_time).is_some());
    let show = move |progress: &mut Progress, done: u64, details: &str| match time {
        Some(time) => progress.say(&format!("of {time}  {id}: {}{details}", count(done, "seed"))),
        None => progress.count(&format!("{id}{details}"), done, total, "seeds"),
    };

    let (mut progress, mut named, mut is_line_due) = (Progress::new(quiet), 0, deadline(Some(LOG_INTERVAL)));
    let mut has_named_undecided = false;
    show(&mut progress, 0, "");
    move |hunt| {
        let details = details(hunt);
        show(&mut progress, hunt.count, &details);
        if quiet || !is_long {
            return;
        }

        for found in &hunt.found[std::mem::replace(&mut named, hunt.found.len())..] {
            let verb =
                if known.iter().any(|known| known.accounts_for(&found.kind())) { "found again" } else { "found" };
            let evidence = in_one_line(&found.evidence);
            progress.hidden(|| {
                say(&format!("{verb} after {}: {}: {evidence}", count(found.after, "seed"), found.reason.check))
            });
        }
        if let Some(undecided) = hunt.undecided.as_ref().filter(|_| !has_named_undecided) {
            progress.hidden(|| say(&format!("a run is undecided: {}", in_one_line(&undecided.why))));
            has_named_undecided = true;
        }
        if !progress.is_enabled() && is_line_due() {
            say(&format!("hunting: {}{details}, {}", count(hunt.count, "seed"), count(named as u64, "failure")));
            is_line_due = deadline(Some(LOG_INTERVAL));
        }
    }
}

fn details(hunt: &Hunt) -> String {
    let places = hunt.places.map(|PlaceCount { seen, hit, .. }| format!(", {hit} of {seen} places hit"));
    let undecided: u64 = hunt.tallies.iter().map(|tally| tally.undecided).sum();
    places.into_iter().chain((undecided > 0).then(|| format!(", {undecided} undecided"))).collect()
}

fn in_one_line(evidence: &str) -> String {
    let lines = Vec::from_iter(evidence.split(QUOTE));
    match Exception::last(&lines[1..]) {
        Some(root) => format!("{} | {}", lines[0], lines[1 + root.line]),
        // Python ends with its exception, whose name can be any word.
        None if lines.len() > 2 && lines[1].starts_with("Traceback") => {
            format!("{} | {}", lines[0], lines[lines.len() - 1])
        }
        None => lines[..lines.len().min(3)].join(" | "),
    }
}
