//! Measures every speed target of docs/performance.md and prints its table.
//!
//! `cargo bench --bench targets` prints all rows, and `-- hunts raft` only those of these groups. `-- instructions`
//! compares the numbers of instructions with the recorded ones, and `-- record` records them.

#![allow(clippy::disallowed_types, clippy::disallowed_methods, reason = "a benchmark reads the clock and waits")]

#[path = "../raft/commits.rs"]
mod commits;
#[path = "../engine/floor.rs"]
mod floor;
mod histories;
mod instructions;
#[path = "../peak.rs"]
mod peak;
#[path = "../peer.rs"]
mod peer;
#[path = "../engine/ping.rs"]
mod ping;
#[path = "../engine/pings.rs"]
mod pings;
mod programs;

use histories::Workload;
use programs::{RELEASE, Usage, current, measure, released, temporary};
use serde_json::Value;
use std::process::ExitCode;

const GROUPS: [(&str, fn()); 7] = [
    ("hunts", hunts),
    ("bugs", bugs),
    ("ping", ping),
    ("raft", raft),
    ("check", check),
    ("transactions", transactions),
    ("nodes", nodes),
];

/// The protocols that need a program of the user.
const EXTERNAL: [&str; 3] = ["maelstrom", "maelstrom-log", "servers"];

const MIB: f64 = (1 << 20) as f64;

fn main() -> ExitCode {
    let words: Vec<String> = std::env::args().skip(1).filter(|word| word != "--bench").collect();
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    let number = |word: &str| word.parse().expect("a number");
    match words[..] {
        ["instructions" | "record"] => return instructions::check(words[0] == "record"),
        // Callgrind runs these two.
        ["only-ping", threshold, seconds] => {
            println!("{}", pings::simulation(5, number(threshold), number(seconds)).run().summary.traffic.delivered);
        }
        ["only-raft", open, seconds] => {
            println!("{}", commits::simulation(number(open), number(seconds)).run().summary.clients.done);
        }
        _ if words.iter().all(|word| GROUPS.iter().any(|(name, _)| name == word)) => {
            println!("| work | compared with | result | target |\n|---|---|---|---|");
            GROUPS.iter().filter(|(name, _)| words.is_empty() || words.contains(name)).for_each(|(_, rows)| rows());
        }
        _ => {
            let names = GROUPS.map(|(name, _)| name).join(", ");
            eprintln!("found {words:?}, expected `instructions`, `record`, or some of {names}");
            return ExitCode::FAILURE;
        }
    }
    ExitCode::SUCCESS
}

/// The bound of a target.
enum Target {
    AtLeast(f64),
    AtMost(f64),
    None,
}

fn row(work: &str, compared_with: &str, (value, unit): (f64, &str), target: Target) {
    let outcome = |is_met| if is_met { "met" } else { "missed" };
    let target = match target {
        Target::AtLeast(bound) => format!("at least {bound}: {}", outcome(value >= bound)),
        Target::AtMost(bound) => format!("at most {bound}: {}", outcome(value <= bound)),
        Target::None => "none".to_owned(),
    };
    let value = match value {
        0.0 | 100.0.. => splitbrain::report::table::number(value.round() as u64),
        10.0.. => format!("{value:.1}"),
        _ => format!("{value:.2}"),
    };
    println!("| {work} | {compared_with} | {value} {unit} | {target} |");
}

/// Runs the earlier release and then this program. Both must end with one of these exit codes.
fn both(args: &str, codes: &[i32]) -> [Usage; 2] {
    [&released(), current()].map(|program| {
        let usage = measure(program, args);
        assert!(usage.exit_code.is_some_and(|code| codes.contains(&code)), "{program:?} {args}: {}", usage.output);
        usage
    })
}

fn protocols() -> Vec<String> {
    let list: Value = serde_json::from_str(&measure(current(), "list protocols --json").output).expect("it is JSON");
    let all = list["protocols"].as_array().expect("it is a list").iter();
    all.filter_map(|one| one["name"].as_str()).filter(|name| !EXTERNAL.contains(name)).map(str::to_owned).collect()
}

fn hunts() {
    const SEEDS: u32 = 200;
    let mut ratios = Vec::new();
    for protocol in protocols() {
        let [old, new] = both(&format!("hunt {protocol} --all --quiet --jobs 1 --seeds 0..{SEEDS}"), &[0]);
        let [rate, ratio] = [f64::from(SEEDS), old.seconds].map(|amount| amount / new.seconds);
        eprintln!("{protocol}: {rate:.0} seeds per second, {ratio:.2} times as many");
        ratios.push((ratio, protocol));
    }

    let unit = "times the seeds per second";
    let mean = (ratios.iter().map(|(ratio, _)| ratio.ln()).sum::<f64>() / ratios.len() as f64).exp();
    let work = format!("`hunt --all`, geometric mean of {} protocols", ratios.len());
    row(&work, RELEASE, (mean, unit), Target::AtLeast(3.0));

    ratios.sort_by(|one, other| one.0.total_cmp(&other.0));
    for (place, (ratio, protocol)) in ratios.iter().enumerate() {
        match protocol.as_str() {
            "hash-ring" => row("`hunt hash-ring --all`", RELEASE, (*ratio, unit), Target::AtLeast(10.0)),
            _ if place < 2 => row(&format!("`hunt {protocol} --all`"), RELEASE, (*ratio, unit), Target::None),
            _ => {}
        }
    }
}

fn bugs() {
    let (mut seconds, mut lost) = ([0.0; 2], 0.0);
    for protocol in protocols() {
        let usages = both(&format!("bugs {protocol} --starts 1 --no-shrink --csv --quiet --jobs 1"), &[0, 1]);
        seconds = [0, 1].map(|which| seconds[which] + usages[which].seconds);

        // The fifth column has the number of seeds that a bug has needed.
        let is_lost = |line: &&str| line.split(',').nth(4).is_none_or(str::is_empty);
        lost += usages[1].output.lines().filter(is_lost).count() as f64;
    }
    let work = "`bugs --starts 1 --no-shrink`";
    row(work, RELEASE, (seconds[0] / seconds[1], "times as fast"), Target::AtLeast(3.0));
    row(work, "all planted bugs", (lost, "bugs not found"), Target::AtMost(0.0));
}

fn ping() {
    for ((_, threshold), (in_flight, target)) in pings::LOADS.into_iter().zip([(5, 1.0), (270, 1.4)]) {
        let work = format!("ping, {in_flight} messages in flight");
        row(&work, "a bare event loop", (pings::measure(threshold), "times as fast"), Target::AtLeast(target));
        row(&work, "", (instructions::per_delivery(threshold), "instructions per delivery"), Target::AtMost(500.0));
    }
}

fn raft() {
    for ((open, seconds), (target, counted)) in commits::LOADS.into_iter().zip([(4.0, [5, 45]), (3.0, [1, 4])]) {
        let work = format!("checked Raft, {open} at a time");
        let (_, ratio) = commits::measure(open, seconds);
        row(&work, "raft-rs in a bare loop", (ratio, "times as fast"), Target::AtLeast(target));
        let instructions = instructions::per_unit(&format!("only-raft {open}"), counted);
        row(&work, "", (instructions, "instructions per commit"), Target::None);
    }
}

fn check() {
    for (name, workload) in [("register", Workload::Register), ("list-append", Workload::ListAppend)] {
        histories::write(&temporary("history.edn"), workload, 1_000_000, true);
        let pairs = [(); 3].map(|()| both("check history.edn", &[1]));
        let speed = peer::median(pairs.iter().map(|[old, new]| old.seconds / new.seconds).collect());
        let memory = peer::median(pairs.iter().map(|[old, new]| new.peak_bytes / old.peak_bytes).collect());

        let work = format!("`check`, a million operations, {name}");
        row(&work, RELEASE, (speed, "times as fast"), Target::AtLeast(4.0));
        row(&work, RELEASE, (memory, "of the memory"), Target::AtMost(0.5));
    }
    std::fs::remove_file(temporary("history.edn")).expect("the history is there");
}

/// Returns the median time of three runs, and the usage of one of them. They must pass.
fn thrice(args: &str) -> (f64, Usage) {
    let usages = [(); 3].map(|()| measure(current(), args));
    assert!(usages.iter().all(|usage| usage.exit_code == Some(0)), "{args}: {}", usages[0].output);
    let seconds = peer::median(usages.iter().map(|usage| usage.seconds).collect());
    let [usage, ..] = usages;
    (seconds, usage)
}

fn transactions() {
    let [few, many] = [100_000, 1_000_000].map(|count| {
        histories::write(&temporary("history.edn"), Workload::RegisterTransactions, count, false);
        thrice("check history.edn").0
    });
    row(
        "`check`, a million register transactions",
        "100,000 of them",
        (many / few, "times the CPU time"),
        Target::AtMost(12.0),
    );
    std::fs::remove_file(temporary("history.edn")).expect("the history is there");
}

fn nodes() {
    // With Raft's default timeouts, hundreds of candidates split the votes for ever.
    let patient = r#" --set config.election_timeout=["1s","60s"] --set config.max_inflight=1"#;
    for (protocol, settings) in [("hash-ring", ""), ("dynamo", ""), ("raft", patient)] {
        let [few, many] = [1_000, 10_000].map(|nodes| {
            let (seconds, usage) =
                thrice(&format!("run {protocol} --set nodes={nodes} --set run.for=10s{settings} --json"));
            let report: Value = serde_json::from_str(&usage.output).expect("it is JSON");
            (seconds / report["steps"].as_f64().expect("a run has steps"), usage.peak_bytes)
        });
        let work = format!("`{protocol}`, 10,000 nodes for 10 s");
        row(&work, "1,000 nodes", (many.0 / few.0, "times the CPU time per step"), Target::AtMost(2.0));
        row(&work, "", (many.1 / MIB, "MiB"), Target::AtMost(2048.0));
    }
}
