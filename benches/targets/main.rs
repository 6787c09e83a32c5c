//! Measures the main figures of docs/performance.md.
//!
//! `cargo bench --bench targets` prints all rows, and `-- hunts raft` only those of these groups. `-- instructions`
//! compares the numbers of instructions with the recorded ones, and `-- record` records them.
//! `SPLITBRAIN_BENCH_OTHER` names a second build of the program, which `hunts`, `steps` and `check` then compare with.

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
mod workers;

use histories::Workload;
use programs::{Usage, current, measure, other, temporary};
use serde_json::{Value, json};
use std::path::Path;
use std::process::ExitCode;

const GROUPS: [(&str, fn()); 12] = [
    ("hunts", hunts),
    ("workers", workers::workers),
    ("memory", workers::memory),
    ("steps", steps),
    ("bugs", bugs),
    ("ping", ping),
    ("raft", raft),
    ("check", check),
    ("transactions", transactions),
    ("nodes", nodes),
    ("loading", loading),
    ("scripts", scripts),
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
            println!("| work | compared with | result |\n|---|---|---|");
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

fn row(work: &str, compared_with: &str, (value, unit): (f64, &str)) {
    let value = match value {
        0.0 | 100.0.. => splitbrain_report::text::table::number(value.round() as u64),
        10.0.. => format!("{value:.1}"),
        _ => format!("{value:.2}"),
    };
    println!("| {work} | {compared_with} | {value} {unit} |");
}

/// The medians of three runs of a command.
struct Measured {
    seconds: f64,
    /// The usage of one of the runs.
    usage: Usage,
    /// How many times as fast the other build is, if there is one.
    speed_of_other: Option<f64>,
}

/// Runs this build and the other one in turn. Both must end with this exit code, and print the same.
fn compared(args: &str, code: i32, other: Option<&Path>) -> Measured {
    let mut ratios = Vec::new();
    let usages = [(); 3].map(|()| {
        let usage = measure(current(), args);
        assert_eq!(usage.exit_code, Some(code), "{args}: {}", usage.output);

        if let Some(theirs) = other.map(|program| measure(program, args)) {
            assert_eq!((theirs.exit_code, &theirs.output), (usage.exit_code, &usage.output), "{args}");
            ratios.push(usage.seconds / theirs.seconds);
        }
        usage
    });

    let seconds = peer::median(usages.iter().map(|usage| usage.seconds).collect());
    let [usage, ..] = usages;
    Measured { seconds, usage, speed_of_other: other.map(|_| peer::median(ratios)) }
}

fn geometric_mean(values: &[f64]) -> f64 {
    (values.iter().map(|value| value.ln()).sum::<f64>() / values.len() as f64).exp()
}

fn protocols() -> Vec<String> {
    let list: Value = serde_json::from_str(&measure(current(), "list protocols --json").output).expect("it is JSON");
    let all = list["protocols"].as_array().expect("it is a list").iter();
    all.filter_map(|one| one["name"].as_str()).filter(|name| !EXTERNAL.contains(name)).map(str::to_owned).collect()
}

fn hunts() {
    const SEEDS: u32 = 72;
    let mut rates = Vec::new();
    let mut ratios = Vec::new();
    for protocol in protocols() {
        let hunt =
            compared(&format!("hunt {protocol} --all --quiet --jobs 1 --seeds 0..{SEEDS}"), 0, other().as_deref());
        let rate = f64::from(SEEDS) / hunt.seconds;
        let ratio = hunt.speed_of_other.map(|ratio| format!("; the other build has {ratio:.2} times as many"));
        eprintln!("{protocol}: {rate:.0} seeds per second{}", ratio.unwrap_or_default());

        rates.push(rate);
        ratios.extend(hunt.speed_of_other);
    }

    let work = format!("`hunt --all`, geometric mean of {} protocols", rates.len());
    row(&work, "", (geometric_mean(&rates), "seeds per second"));
    if !ratios.is_empty() {
        row("the same in the other build", "this build", (geometric_mean(&ratios), "times as fast"));
    }
}

fn steps() {
    for protocol in instructions::STEPPED {
        let (work, count) = (format!("a step of `{protocol}`"), instructions::per_step(current(), protocol));
        row(&work, "", (count, "instructions"));
        if let Some(other) = other() {
            row(&work, "the other build", (count / instructions::per_step(&other, protocol), "times the instructions"));
        }
    }
}

fn bugs() {
    let usage = measure(current(), "bugs --starts 1 --no-shrink --quiet --jobs 1");
    assert_eq!(usage.exit_code, Some(0), "a bug was not found: {}", usage.output);
    row("`bugs --starts 1 --no-shrink`", "", (usage.seconds, "s"));
}

fn ping() {
    for ((_, threshold), in_flight) in pings::LOADS.into_iter().zip([5, 270]) {
        let work = format!("ping, {in_flight} messages in flight");
        row(&work, "a bare event loop", (pings::measure(threshold), "times as fast"));
        row(&work, "", (instructions::per_delivery(threshold), "instructions per delivery"));
    }
}

fn raft() {
    for ((open, seconds), counted) in commits::LOADS.into_iter().zip([[5, 45], [1, 4]]) {
        let work = format!("checked Raft, {open} at a time");
        let (_, ratio) = commits::measure(open, seconds);
        row(&work, "raft-rs in a bare loop", (ratio, "times as fast"));
        let instructions = instructions::per_unit(&format!("only-raft {open}"), counted);
        row(&work, "", (instructions, "instructions per commit"));
    }
}

fn check() {
    for (name, workload) in [("register", Workload::Register), ("list-append", Workload::ListAppend)] {
        histories::write(&temporary("history.edn"), workload, 1_000_000, true);
        let check = compared("check history.edn", 1, other().as_deref());

        let work = format!("`check`, a million operations, {name}");
        row(&work, "", (check.seconds, "s"));
        row(&work, "", (check.usage.peak_bytes / MIB, "MiB"));
        if let Some(ratio) = check.speed_of_other {
            row("the same in the other build", "this build", (ratio, "times as fast"));
        }
    }
    std::fs::remove_file(temporary("history.edn")).expect("the history is there");
}

fn transactions() {
    let [few, many] = [100_000, 1_000_000].map(|count| {
        histories::write(&temporary("history.edn"), Workload::RegisterTransactions, count, false);
        compared("check history.edn", 0, None).seconds
    });
    row("`check`, a million register transactions", "100,000 of them", (many / few, "times the CPU time"));
    std::fs::remove_file(temporary("history.edn")).expect("the history is there");
}

fn loading() {
    let load = |count: usize, fault: fn(usize) -> Value| {
        let faults = Vec::from_iter((1..=count).map(fault));
        let scenario = json!({ "protocol": "raft", "nodes": 3, "run": { "for": "2d" }, "faults": faults });
        let path = temporary("loading.json");
        std::fs::write(&path, scenario.to_string()).expect("the folder is writable");
        compared(&format!("validate {}", path.display()), 0, None).seconds
    };
    let sentence = |second: usize| json!(format!("loss {}% at {second}s", second % 20 + 1));
    let nested = |second: usize| {
        let loss = format!("{}%", second % 20 + 1);
        json!({ "degrade": { "at": format!("{second}s"), "network": { "loss": loss } } })
    };

    let sentences = load(10_000, sentence);
    row("loading 10,000 sentences", "their nested form", (sentences / load(10_000, nested), "times the CPU time"));
    row("loading 100,000 sentences", "10,000 of them", (load(100_000, sentence) / sentences, "times the CPU time"));
}

fn scripts() {
    for name in ["election", "saga", "abd", "paxos", "two-phase-commit"] {
        let file = format!("{name}.js");
        let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("examples/scripts").join(&file);
        std::fs::copy(source, temporary(&file)).expect("the folder is writable");
        row(&format!("`run {file}`"), "", (compared(&format!("run {file}"), 0, None).seconds, "s"));

        let sweep = compared(&format!("sweep {file} --swarm --seeds 0..200 --jobs 1 --json"), 0, None);
        let report: Value = serde_json::from_str(&sweep.usage.output).expect("it is JSON");
        let steps = report["sweep"]["steps"].as_f64().expect("a sweep has steps");
        row(&format!("`sweep {file}`"), "", (steps / sweep.seconds, "steps per second"));

        let hunt = measure(current(), &format!("hunt {file}"));
        assert_eq!(hunt.exit_code, Some(0), "{}", hunt.output);
        row(&format!("`hunt {file}`"), "", (hunt.seconds, "s"));
        row(&format!("`hunt {file}`"), "", (hunt.peak_bytes / MIB, "MiB"));
    }
    for name in ["election", "abd"] {
        let [small, large] = [0, 1_000].map(|entries| steps_with_log(name, entries));
        row(&format!("`{name}.js`, 1,000 untouched entries in each node"), "none", (large / small, "times the speed"));
    }
}

/// Returns the steps per second of a script whose nodes also have a log that they never touch.
fn steps_with_log(name: &str, entries: u32) -> f64 {
    let script = std::fs::read_to_string(temporary(&format!("{name}.js"))).expect("it was just copied");
    let log = format!("log: Array.from({{ length: {entries} }}, (_, index) => ({{ term: 1, index }})), ");
    let script = script.replace("return { role", &format!("return {{ {log}role"));
    let script = script.replace("({ values", &format!("({{ {log}values"));
    std::fs::write(temporary("log.js"), script).expect("the folder is writable");

    let sweep = compared("sweep log.js --seeds 0..20 --set run.for=60s --jobs 1 --json", 0, None);
    let report: Value = serde_json::from_str(&sweep.usage.output).expect("it is JSON");
    report["sweep"]["steps"].as_f64().expect("a sweep has steps") / sweep.seconds
}

fn nodes() {
    // With Raft's default timeouts, hundreds of candidates split the votes for ever.
    let patient = r#" --set config.election_timeout=["1s","60s"] --set config.max_inflight=1"#;
    for (protocol, settings) in [("hash-ring", ""), ("dynamo", ""), ("raft", patient)] {
        let [few, many] = [1_000, 10_000].map(|nodes| {
            let Measured { seconds, usage, .. } =
                compared(&format!("run {protocol} --set nodes={nodes} --set run.for=10s{settings} --json"), 0, None);
            let report: Value = serde_json::from_str(&usage.output).expect("it is JSON");
            (seconds / report["steps"].as_f64().expect("a run has steps"), usage.peak_bytes)
        });
        let work = format!("`{protocol}`, 10,000 nodes for 10 s");
        row(&work, "1,000 nodes", (many.0 / few.0, "times the CPU time per step"));
        row(&work, "", (many.1 / MIB, "MiB"));
    }
}
