//! Exports the history of a run in two formats. `check` must return the verdict of the run for both.

use crate::{file, folder, splitbrain};

/// Returns the exit codes of `check` for both exports, and its output for the second one.
fn exported(name: &str, scenario: &[&str], check: &[&str]) -> (i32, i32, String) {
    let out = folder(&format!("export-{name}"));
    let run = splitbrain(&[&["run"], scenario, &["--out", out.to_str().unwrap()]].concat());
    let written = run.err.lines().find_map(|line| line.strip_prefix("written to ")).expect("it was written");
    let lines = std::path::Path::new(written).join("history.jsonl");
    let own = splitbrain(&[&["check", lines.to_str().unwrap()], check].concat());
    let edn = splitbrain(&[&["trace"], scenario, &["--format", "jepsen"]].concat());
    let edn = splitbrain(&[&["check", &file(&format!("export-{name}-edn"), &edn.out)], check].concat());
    (edn.code, own.code, own.out + &own.err)
}

/// Tests passing runs of each family whose histories a model can decide, and several violating runs.
#[test]
#[ignore = "slow: `.ci/run slow` runs it"]
fn both_exports_of_every_family_have_the_verdict_of_the_run() {
    let locks = "scenarios/two-phase-commit/bugs/locks-not-restored-lost-update.json";
    let acceptors = "scenarios/replicated-commit/bugs/locks-not-restored-lost-update.json";
    let stale = "scenarios/hash-table/bugs/first-answer-taken.json";
    let paxos = "scenarios/paxos/bugs/third-is-quorum-two-values.json";
    let raft = "scenarios/raft/bugs/reads-locally.json";
    for (name, scenario, check, violated) in [
        ("raft", "scenarios/raft/leader-crash.json", &[][..], false),
        ("multi-paxos", "scenarios/multi-paxos/leader-crash.json", &[], false),
        ("paxos", "scenarios/paxos/happy-path.json", &[], false),
        ("two-phase-commit", "scenarios/two-phase-commit/happy-path.json", &[], false),
        ("three-phase-commit", "scenarios/three-phase-commit/crashes.json", &[], false),
        ("replicated-commit", "scenarios/replicated-commit/happy-path.json", &[], false),
        ("hash-table", "scenarios/hash-table/happy-path.json", &[], false),
        ("echo", "scenarios/echo/happy-path.json", &[], false),
        ("hash-ring", "scenarios/hash-ring/churn.json", &[], false),
        ("two-phase-commit-locks", locks, &[], true),
        ("replicated-commit-locks", acceptors, &[], true),
        ("hash-table-stale", stale, &[], true),
        ("raft-local-reads", raft, &[], true),
        ("paxos-two-values", paxos, &[], true),
    ] {
        // In these scenarios, other checks would stop the run before a client sees the violation.
        let set: &[&str] = match name {
            "raft-local-reads" => &["--set", r#"expect={"holds":["linearizable"],"violates":"linearizable"}"#],
            "paxos-two-values" => &["--set", r#"expect={"holds":["no-panic"]}"#],
            _ => &[],
        };
        let seed = match (violated, name) {
            (false, _) => "7".to_owned(),
            // No remaining check of the run can detect the violation. Its clients see two values with every seed.
            (true, "paxos-two-values") => "0".to_owned(),
            (true, _) => violating_seed(scenario, set),
        };
        let (edn, own, text) = exported(name, &[&[scenario, "--seed", &seed], set].concat(), check);
        assert_eq!((edn, own), (i32::from(violated), i32::from(violated)), "{name} seed {seed}: {text}");
    }
}

/// Returns a seed that shows the expected violation of the scenario.
fn violating_seed(scenario: &str, set: &[&str]) -> String {
    let run = splitbrain(&[&["run", scenario, "--seeds", "0..3000"], set].concat());
    assert_eq!(run.code, 0, "{}", run.out);
    let shown = run.out.lines().find_map(|line| line.strip_prefix("repeat ")).expect("a command");
    let seed = shown.split("--seed ").nth(1).unwrap().split_whitespace().next().unwrap();
    seed.to_owned()
}

/// Stores with one register per key are exported for Knossos, transactions for Elle.
#[test]
fn exports_are_in_the_form_of_knossos_and_elle() {
    let mix = "workload.mix={\"get\":2,\"put\":2,\"cas\":1,\"delete\":1}";
    let knossos = splitbrain(&["trace", "scenarios/raft/happy-path.json", "--format", "jepsen", "--set", mix]);
    assert!(!knossos.out.contains(":key"), "{}", knossos.out);
    for line in knossos.out.lines() {
        let known = [":f :read, :value [\"k", ":f :write, :value [\"k", ":f :cas, :value [\"k"];
        assert!(known.iter().any(|known| line.contains(known)), "{line}");
    }
    for shown in [" nil]}", ":type :ok, :f :cas", ":error :did-not-match"] {
        assert!(knossos.out.contains(shown), "{shown}");
    }
    // With appends, the values are lists.
    let lists = splitbrain(&["trace", "scenarios/raft/happy-path.json", "--format", "jepsen"]);
    assert!(lists.out.contains(":f :append, :value [\"k") && lists.out.contains(":f :write, :value [\"k1\" ["));
    let elle = splitbrain(&["trace", "scenarios/two-phase-commit/happy-path.json", "--format", "jepsen"]);
    for line in elle.out.lines() {
        assert!(line.contains(":f :txn, :value [["), "{line}");
        assert!(!line.contains(";") && !line.contains(":add") && !line.contains(":relink"), "{line}");
    }
    assert!(elle.out.contains("[:append \"k") && elle.out.contains("[:r \"k"), "{}", elle.out);
}

/// A run with only single reads still consists of transactions. If no model can decide a history, the command must say
/// so instead of passing.
#[test]
fn what_cannot_be_decided_is_said() {
    let reads = ["--set", "workload.mix={\"read\":1}", "--set", "expect={}"];
    let reads = [&["scenarios/two-phase-commit/happy-path.json", "--seed", "7"], &reads[..]].concat();
    let (edn, own, text) = exported("reads", &reads, &[]);
    assert_eq!((edn, own), (0, 0), "{text}");
    // A model for single operations cannot check transactions.
    let (edn, own, text) = exported("pram", &reads, &["--consistency", "pram"]);
    assert_eq!((edn, own), (2, 2), "{text}");
    assert!(text.contains("pram is a model of single operations"), "{text}");
}

/// Transactions on accounts and rings are exported and checked too. A changed value must be noticed.
#[test]
fn banks_and_rings_are_exported() {
    for (name, mix, read, says) in [
        ("bank", r#"{"transfer":3,"audit":1}"#, r#"[:r "a1" "#, "add up to"),
        ("ring", r#"{"swap":3,"walk":1}"#, r#"[:r "r1/8" "#, "do not form a single circle"),
    ] {
        let mix = format!("workload.mix={mix}");
        let scenario =
            ["scenarios/two-phase-commit/happy-path.json", "--seed", "7", "--set", &mix, "--set", "expect={}"];
        let (edn, own, text) = exported(name, &scenario, &[]);
        assert_eq!((edn, own), (0, 0), "{name}: {text}");
        let edn = splitbrain(&[&["trace"], &scenario[..], &["--format", "jepsen"]].concat()).out;
        // Puts another digit before the first value of the last transaction that reads everything.
        let last = edn.lines().rfind(|line| line.contains(":ok") && line.contains(read)).expect("an audit or a walk");
        let changed = edn.replace(last, &last.replace(read, &format!("{read}1")));
        let ran = splitbrain(&["check", &file(&format!("export-{name}-changed"), &changed)]);
        assert!(ran.code == 1 && ran.out.contains(says), "{name}: {}{}", ran.out, ran.err);
    }
}

/// A planted bug commits a transaction without the answers of a site that has lost its part.
#[test]
fn a_commit_without_all_answers_is_exported() {
    let scenario = ["scenarios/two-phase-commit/bugs/majority-commits.json", "--seed", "9213827503529800308"];
    let (edn, own, text) = exported("lost-answers", &scenario, &[]);
    assert_eq!((edn, own), (0, 0), "{text}");
}

/// A store that guarantees only regular reads names this model in its exports. So `check` does not apply a stronger
/// one.
#[test]
fn exports_name_a_weaker_promise() {
    let scenario = ["scenarios/hash-table/read-one-churn.json", "--seed", "6"];
    let (edn, own, text) = exported("weaker", &scenario, &[]);
    assert_eq!((edn, own), (0, 0), "{text}");
    assert!(text.contains("regular ("), "{text}");
    let (edn, own, text) = exported("weaker-linearizable", &scenario, &["--consistency", "linearizable"]);
    assert_eq!((edn, own), (1, 1), "{text}");
    // If the scenario expects linearizability, the export does too.
    let more = [&scenario[..], &["--set", r#"expect={"holds":["all","linearizable"]}"#]].concat();
    let (edn, own, text) = exported("more", &more, &[]);
    assert_eq!((edn, own), (1, 1), "{text}");
}

/// Even for clients that only query, an answer can contradict the question or another answer.
#[test]
fn wrong_answers_of_clients_that_only_ask_are_found() {
    let event = |kind: &str, op: &str, value: &str| {
        format!("{{\"process\":0,\"type\":\"{kind}\",\"op\":\"{op}\",\"value\":{value}}}\n")
    };
    let asked = |op: &str, value: &str| event("invoke", op, "null") + &event("ok", op, value);
    let one = asked("lookup k1", r#""n1, n2 in v{}""#);
    for (name, text, code, says) in [
        ("said", asked("7", "7"), 0, "echo (1 answer): holds\n"),
        ("misheard", asked("7", "8"), 1, "\n  `say 7` on line 1 returned 8\n"),
        ("moved", one.clone() + &asked("lookup k1", r#""n2, n1 in v{n3 left 1}""#), 0, "placement (2 answers): holds"),
        (
            "differs",
            one.clone() + &asked("lookup k1", r#""n2, n1 in v{}""#),
            1,
            "\n  `lookup k1` on line 3 returned n2, n1, and on line 1 n1, n2, for the same members\n",
        ),
        ("nothing", asked("lookup k1", "5"), 2, "does not name its members"),
    ] {
        let ran = splitbrain(&["check", &file(&format!("answers-{name}"), text)]);
        assert_eq!(ran.code, code, "{name}: {}{}", ran.out, ran.err);
        assert!((ran.out.clone() + &ran.err).contains(says), "{name}: {}{}", ran.out, ran.err);
    }
}
