//! `claims`, and charts without an experiment file.

use super::{file, folder, splitbrain};
use serde_json::Value;
use std::fs::{read, read_dir, read_to_string};
use std::path::PathBuf;

const THIRD: &str = include_str!("../../scenarios/claims/58-a-third-is-a-quorum.json");

/// Returns the built-in claims in the order of their numbers.
fn claims() -> Vec<Value> {
    let entries = read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/claims")).unwrap();
    let mut paths: Vec<PathBuf> = entries.map(|entry| entry.unwrap().path()).collect();
    paths.sort();
    paths.iter().map(|path| serde_json::from_str(&read_to_string(path).unwrap()).unwrap()).collect()
}

/// Returns the numbers of built-in claims with and without evidence.
fn tested_and_untested() -> (usize, usize) {
    let all = claims();
    let tested = all.iter().filter(|claim| claim["examples"][0].is_object() || claim["counterexamples"][0].is_object());
    let tested = tested.count();
    (tested, all.len() - tested)
}

#[test]
#[ignore = "slow: `.ci/run slow` runs it"]
fn the_runs_confirm_the_verdict_of_every_claim() {
    let ran = splitbrain(&["claims"]);
    assert_eq!(ran.code, 0, "{}{}", ran.out, ran.err);
    let (tested, untested) = tested_and_untested();
    let last = ran.out.lines().last().unwrap();
    assert!(last.starts_with(&format!("72 claims: {tested} tested (")), "{last}");
    assert!(last.contains(&format!("), {untested} not tested (")) && last.ends_with(" 0 not confirmed"), "{last}");
}

#[test]
fn the_documents_count_only_claims_with_evidence_as_tested() {
    let (tested, untested) = tested_and_untested();
    let page = include_str!("../../docs/incidents-and-claims.md").replace('\n', " ");

    for phrase in [format!("tests {tested} of their"), format!("lists {untested} more")] {
        assert!(page.contains(&phrase), "docs/incidents-and-claims.md lacks `{phrase}`");
    }
}

#[test]
fn the_table_of_verdicts_matches_the_files() {
    let page = include_str!("../../docs/incidents-and-claims.md");
    for (index, claim) in claims().into_iter().enumerate() {
        let claim: splitbrain_experiment::Claim = serde_json::from_value(claim).unwrap();
        let overview = claim.origin.as_deref().and_then(|origin| origin.strip_prefix("overview ")).unwrap();
        assert!(overview.starts_with(['1', '2', '3', '4', '5']), "{overview}");
        let row = format!("| {} | {overview} | {} | {} |", index + 1, claim.gloss, claim.verdict);
        assert!(page.contains(&row), "docs/incidents-and-claims.md lacks the row {row}");
    }
}

#[test]
fn a_claim_shows_its_origin_if_it_has_one() {
    assert!(splitbrain(&["claims", "64"]).out.contains("\n  origin   overview 4, references\n"));

    let mut claim = claims().swap_remove(63);
    claim.as_object_mut().unwrap().remove("origin");
    let ran = splitbrain(&["claims", &file("claim-from-nowhere", claim.to_string())]);
    assert!(ran.code == 0 && !ran.out.contains("  origin "), "{}{}", ran.out, ran.err);
}

#[test]
fn a_claim_that_is_false_without_a_run_is_not_tested() {
    assert!(splitbrain(&["claims", "38"]).out.contains("verdict  false without a run: "));
    for (claim, tested) in [("38", false), ("60", false), ("4", true)] {
        assert_eq!(splitbrain(&["claims", claim, "--json"]).json()["tested"].as_bool(), Some(tested), "{claim}");
    }
}

/// Both of two coins show tails in a quarter of the seeds. Without another toss, these runs stall with exit code 3.
#[test]
fn only_tossing_again_always_finds_a_leader() {
    let text = r#"{ "about": "x", "protocol": "paxos", "nodes": 2, "config": { "leader_by_first_head": true },
        "workload": { "clients": 1, "operations": 2, "mix": { "propose": 1 } }, "run": { "for": "1s" } }"#;
    let path = file("first-head", text);
    let sweep = |setting| splitbrain(&["sweep", &path, "--seeds", "0..40", "--set", setting]).code;
    assert_eq!((sweep("config.toss_again=false"), sweep("config.toss_again=true")), (3, 0));
}

#[test]
fn a_claim_has_a_chart_or_a_page() {
    let out = folder("claim-pictures");
    for (claim, picture) in [("replication-is-faster", "replication-cost.png"), ("2", "02-paxos-in-five-steps.html")] {
        let ran = splitbrain(&["claims", claim, "--out", out.to_str().unwrap()]);
        assert!(ran.code == 0 && ran.out.contains("if true") && out.join(picture).exists(), "{}", ran.err);
    }
    let svg = read_to_string(out.join("replication-cost.svg")).unwrap();
    for text in [
        "<title>Does replication",
        "<desc>",
        "(refuted)",
        "1 to 5 nodes",
        "12 seeds",
        "could differ (99.9 % confidence)",
    ] {
        assert!(svg.contains(text), "{text}");
    }
}

#[test]
fn a_counterexample_that_shows_nothing_confirms_nothing() {
    let harmless = r#"{ "about": "x", "protocol": "paxos", "nodes": 3, "expect": { "violates": "agreement" } }"#;
    let claim = THIRD.replace("scenarios/paxos/bugs/third-is-quorum-two-values.json", &file("harmless", harmless));
    let ran = splitbrain(&["claims", &file("unconfirmed", claim), "--json"]);
    assert_eq!((ran.code, ran.json()["confirmed"].as_bool()), (1, Some(false)));
}

#[test]
fn mistakes_in_a_claim_are_named() {
    for (from, to, message) in [
        ("\"false\"", "\"true\"", "must have `examples`"),
        ("\"false\"", r#"{ "false-without-run": "a paper says so" }"#, "must have neither"),
        ("claim: ", "clam: ", "unknown law"),
        ("accept-quorum", "nothing", "there is no file"),
    ] {
        let ran = splitbrain(&["validate", &file("wrong-claim", THIRD.replace(from, to))]);
        assert!(ran.code == 2 && ran.err.contains(message), "{}", ran.err);
    }
    assert!(splitbrain(&["claims", "casandra"]).err.contains("did you mean `cassandra`?"));
}

#[test]
fn a_chart_needs_no_file() {
    let out = folder("varied-chart");
    let common = ["chart", "echo", "--seeds", "0..2", "--html", "--scale", "3", "--out", out.to_str().unwrap()];
    let chart = |vary, metric| splitbrain(&[&common[..], &["--vary", vary, "--measure", metric]].concat());
    assert_eq!(chart("network.loss=0:0.3:0.1", "latency-p99").code, 0);
    let table = read_to_string(out.join("echo.csv")).unwrap();
    assert!(table.contains("measured,echo over TCP,0.3,") && table.contains("measured,echo without TCP,0.3,"));
    assert_eq!(read(out.join("echo.png")).unwrap()[16..20], 2880_u32.to_be_bytes());
    let page = read_to_string(out.join("index.html")).unwrap();
    assert!(page.contains("src=\"echo.svg\"") && page.contains("--measure latency-p99") && !page.contains("http"));
    assert!(chart("network.los=0,0.1", "throughput").err.contains("--vary"));
    assert!(chart("network.loss=0,0.1", "thruput").err.contains("--measure"));
    assert!(chart("nodes=3,5", "facts").err.contains("an argument of `facts` is missing"));
    let new = file("new-experiment", splitbrain(&["new", "--experiment"]).out);
    assert!(splitbrain(&["validate", &new]).out.contains("an experiment of 12 points"));
}

/// Final reads of a whole store are not reads of a register, and sets are not transactions.
#[test]
fn exported_histories_of_weak_stores_hold() {
    for name in ["model-store/causal", "model-store/pram", "model-store/eventual", "ap-store/set", "ap-store/counter"] {
        let history = splitbrain(&["trace", &format!("scenarios/{name}.json"), "--format", "jepsen"]).out;
        let ran = splitbrain(&["check", &file("weak-history", history)]);
        assert_eq!(ran.code, 0, "{name}: {}{}", ran.out, ran.err);
    }
}

#[test]
fn the_chinese_readme_follows_the_english_one() {
    // Code, the levels of headings, the number of rows, links and numbers are the same in both languages.
    let outline = |text: &'static str| {
        let code: Vec<&str> = text.split("```").skip(1).step_by(2).collect();
        let headings: Vec<_> = text.lines().filter(|line| line.starts_with('#')).map(|line| line.find(' ')).collect();
        let rows = text.lines().filter(|line| line.starts_with('|')).count();
        let links = text.split("](").skip(1).filter_map(|rest| rest.split(')').next());
        let links: Vec<&str> = links.filter(|link| !link.starts_with("README")).collect();
        let numbers: std::collections::BTreeSet<&str> = text.split(|c: char| !c.is_ascii_digit()).collect();
        (code, headings, rows, links, numbers)
    };
    assert_eq!(outline(include_str!("../../README.md")), outline(include_str!("../../README.zh-CN.md")));
}
