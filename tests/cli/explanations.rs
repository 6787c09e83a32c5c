//! Tests the way from a seed to its reason: the marks of mistakes, the words of steps, and the reasons in reports.

use crate::{Ran, file, folder, program, splitbrain};
use std::collections::BTreeSet;
use std::path::Path;

fn in_folder(folder: &Path, command: &str) -> Ran {
    program().current_dir(folder).args(shlex::split(command).unwrap()).output().unwrap().into()
}

/// Returns the step above the first line that begins with this mark.
fn step_with<'t>(mark: &str, text: &'t str) -> &'t str {
    let before = text.lines().take_while(|line| !line.trim_start().starts_with(mark));
    assert!(before.clone().count() < text.lines().count(), "no `{mark}` in {text}");
    before
        .filter(|line| line.get(..4).is_some_and(|number| number.trim().parse::<u64>().is_ok()))
        .last()
        .unwrap()
        .trim()
}

#[test]
fn every_command_that_a_hunt_prints_is_about_the_shrunk_failure() {
    let folder = folder("one-way");
    for bug in ["raft --bug old-term-committed-by-counting", "raft --bug no-check-quorum", "2pc --bug never-forgets"] {
        let hunted = in_folder(&folder, &format!("hunt {bug}"));
        let commands: Vec<&str> =
            hunted.out.lines().skip(1).filter_map(|line| Some(line.split_once("splitbrain ")?.1)).collect();
        assert_eq!((hunted.code == 0, commands.len()), (false, 3), "{}", hunted.out);

        for command in commands {
            let ran = in_folder(&folder, command);
            assert!(command.contains(hunted.value("written")), "{command}");
            assert!(ran.code == 0 && ran.out.lines().count() <= 100, "{command}: {}{}", ran.out, ran.err);
        }
    }
}

#[test]
fn a_hunt_keeps_its_verdict_if_it_cannot_write_the_shrunk_failure() {
    let folder = folder("no-output");
    std::fs::write(folder.join("output"), "not a folder").unwrap();
    let hunted = in_folder(&folder, "hunt paxos --bug own-value-kept");
    assert!(hunted.code == 1 && hunted.err.contains("--out chooses another file"), "{}", hunted.err);

    let repeated = in_folder(&folder, hunted.value("repeat").split_once(' ').unwrap().1);
    assert_eq!(repeated.code, 1, "{}", repeated.out);
}

#[test]
fn the_report_and_the_trace_mark_the_same_step() {
    let folder = folder("marked");
    let hunted = in_folder(&folder, "hunt raft --bug no-up-to-date-check -o f.json").out;
    let [run, trace, replay] = ["run f.json", "trace f.json --why", "replay f.json"].map(|it| in_folder(&folder, it));

    let mistake = "n2 votes for n3, but a correct node refuses its vote in term 2";
    let step = step_with(&format!("MISTAKE {mistake}"), &hunted);
    assert!(step.contains("asks for votes in term") && hunted.contains("\n   1  "), "{hunted}");
    assert_eq!((step_with("MISTAKE", &trace.out), run.value("mistake")), (step, mistake));
    assert_eq!(run.value("story"), "step 3  n2 leads in term 1 until step 7");

    assert_eq!([run.code, trace.code, replay.code], [0, 0, 1]);
    for text in [hunted, run.out, trace.out, replay.out] {
        assert_eq!(text.matches("lacks entry 1 of term 1").count(), 1, "{text}");
        assert!(text.contains("leader-completeness") && !text.contains("pass"), "{text}");
    }
}

/// The bug takes effect twice in this run, but the first time does no harm.
#[test]
fn a_long_run_names_only_the_mistake_that_the_violation_needs() {
    let ran = splitbrain(&["run", "paxos", "--seed", "3", "--bug", "own-value-kept", "-v"]);
    assert!(ran.value("bugs").ends_with("took effect 2 times"), "{}", ran.out);
    assert!(ran.value("mistake").starts_with("at 1.35s, n2 proposes 143 in ballot (3, n2)"), "{}", ran.out);

    // Alone, the needed steps have the ballot (2, n2). And 127 is the value of another decree.
    assert!(!ran.out.contains("ballot (2, n2)") && !ran.out.contains("accepts 127"), "{}", ran.out);
}

#[test]
fn steps_have_no_debug_text_and_no_hashes() {
    for bug in [
        "raft/bugs/snapshot-omits-sessions",
        "paxos/bugs/lowest-vote-taken",
        "multi-paxos/bugs/reads-locally",
        "two-phase-commit/bugs/aborts-in-doubt",
        "hash-ring/bugs/no-wraparound",
        "hash-table/bugs/first-answer-taken",
        "raft/bugs/vote-not-persisted",
        "lock-service/bugs/not-listed-again",
        "chain-replication/bugs/committed-before-tail",
    ] {
        let shrunk = in_folder(&folder("words"), &format!("shrink {bug}")).out;
        let steps = shrunk.split_once("\nsteps").unwrap().1.split_once("\nwritten").unwrap().0;
        let is_hash = |word: &str| word.len() > 12 && word.chars().all(|letter| letter.is_ascii_hexdigit());
        assert!(!steps.contains(" { ") && !steps.split([' ', ',']).any(is_hash), "{bug}: {steps}");
        assert!(steps.contains("MISTAKE"), "{bug}: {steps}");
        // This entry only stands for a command of the lock service.
        assert!(!(bug.starts_with("lock") && steps.contains("delete k1")), "{steps}");
    }
}

/// These bugs are consulted in earlier steps too, and the map-reduce job begins with a random choice.
#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn the_first_mark_is_where_a_correct_node_differs() {
    for bug in [
        "chain-replication --bug committed-before-tail",
        "file-system --bug clone-not-verified",
        "map-reduce --bug output-appended-directly",
    ] {
        let hunted = in_folder(&folder("first-mark"), &format!("hunt {bug}")).out;
        let mark = hunted.lines().find(|line| line.trim_start().starts_with("MISTAKE")).expect(&hunted);
        assert!(mark.contains("a correct node"), "{hunted}");
    }
}

#[test]
fn figure_8_has_no_change_of_members() {
    const BUG: &str = "old-term-committed-by-counting";
    for seeds in ["1000..2000", "2000..3000"] {
        let hunted = in_folder(&folder("figure-8"), &format!("hunt raft --bug {BUG} --seeds {seeds} -v"));
        assert!(hunted.value("  drawn").contains("changes"), "choose seeds with a change of members: {}", hunted.out);

        let settings = hunted.value("cluster");
        assert!(
            hunted.value("bug").starts_with(BUG) && !settings.contains("membership") && !settings.contains("voters"),
            "{settings}"
        );
    }
}

#[test]
fn a_pass_begins_with_whether_it_was_safe_and_when_it_was_down() {
    let calm = splitbrain(&["run", "raft"]).out;
    assert_eq!(calm.lines().nth(1).unwrap().trim(), "Every guarantee held, and the clients saw no outage.");
    assert!(calm.lines().count() <= 12 && !calm.contains("\nchecked "), "{calm}");

    let text = r#"{ "protocol": "raft", "nodes": 3, "faults": ["crash all at 3s for 5s"] }"#;
    let down = splitbrain(&["run", &file("down", text)]).out;
    let answer = down.lines().nth(1).unwrap().trim();
    let outage = answer.strip_prefix("Every guarantee held, but no request succeeded from ").expect(&down);
    let [from, to] = [0, 2].map(|word| outage.split(' ').nth(word).unwrap().trim_end_matches(['s', '.']));
    let [from, to] = [from, to].map(|seconds| seconds.parse::<f64>().unwrap());
    assert!((2.9..=3.1).contains(&from) && (8.0..9.0).contains(&to), "{down}");

    let text = r#"{ "protocol": "raft", "nodes": 3, "network": { "latency": "1s" }, "duration": "2s" }"#;
    let never = splitbrain(&["run", &file("never", text)]);
    assert_eq!(never.value("story"), "0s      no request succeeds until the end at 2.00s");
}

#[test]
fn a_lone_success_does_not_split_an_outage_and_failures_are_not_called_fast() {
    let text = r#"{ "protocol": "raft", "nodes": 3, "duration": "12s", "network": { "loss": "20%" },
        "workload": { "clients": 4 }, "faults": ["crash follower at 1s", "crash follower at 2s"] }"#;
    let file = file("lone-success", text);
    let reports = Vec::from_iter((0..20).map(|seed| splitbrain(&["run", &file, "--seed", &seed.to_string()]).out));
    for wanted in ["to the end at 12.0s (except at ", ", and the slowest success "] {
        assert!(reports.iter().any(|report| report.contains(wanted)), "{wanted}: {reports:#?}");
    }
}

#[test]
fn counts_that_differ_name_their_periods() {
    let text = r#"{ "protocol": "2pc", "nodes": 4, "duration": "10s", "faults": ["crash coordinator when Prepared"] }"#;
    let ran = splitbrain(&["run", &file("periods", text), "--seed", "1", "-v"]);
    assert_eq!(ran.value("clients"), "4 of 12 requests succeeded, but only after 10.0s");
    assert!(ran.out.contains("12 operations: 4 done, 8 with"), "{}", ran.out);
    assert!(
        ran.out.contains("0-10.0s transactions: 0 committed") && ran.out.contains("8 of the 8 requests until 10.0s"),
        "{}",
        ran.out
    );
}

#[test]
fn a_latency_says_which_operations_it_covers() {
    let text = r#"{ "protocol": "raft", "nodes": 3, "duration": "2s", "workload": { "clients": 1, "operations": 1 } }"#;
    let ran = splitbrain(&["run", &file("latency-period", text), "--seed", "1", "-v"]);
    assert!(ran.out.contains("2 operations") && ran.out.contains(", for the 1 request until "), "{}", ran.out);
}

#[test]
fn a_site_that_goes_against_the_decision_is_told_as_it_acts() {
    let text = r#"{
        "protocol": "three-phase-commit",
        "nodes": 3,
        "config": {"bugs": ["committable-aborts"]},
        "faults": [
            {"crash": {"at": "343334817ns", "for": "972906756ns", "inside": {"after-writes": 2}, "target": "n1"}}
        ],
        "workload": {
            "bound": 1, "clients": 1, "keys": 1, "operations": 5,
            "deadline": "15s", "think": ["0s", "150ms"], "timeout": "75ms"
        },
        "run": {"for": "651ms"},
        "seed": 64,
        "expect": {"holds": ["all", "in-due-time", "leader-kept"], "violates": "agreement"}
    }"#;
    let out = splitbrain(&["run", &file("against", text), "-v"]).out;
    assert!(out.contains("n2 decided to abort transaction 1.4") && out.contains("1.4, until it aborts at"), "{out}");
    assert!(out.contains("aborts transaction 1.4, but a correct node commits transaction 1.4"), "{out}");
    assert!(out.contains("acknowledged writes lost: 1, if the run goes on"), "{out}");
}

#[test]
fn a_rising_term_has_a_culprit_and_a_remedy() {
    for (fault, culprit) in [("leave n3 at 2s", "n3"), ("isolate n5 at 2s", "n5")] {
        let text = format!(r#"{{ "protocol": "raft", "nodes": 5, "duration": "20s", "faults": ["{fault}"] }}"#);
        let path = file("rising", text);
        let ran = splitbrain(&["run", &path, "--seed", "1"]);
        assert!(ran.out.contains(&format!(", {culprit} begins ")), "{}", ran.out);

        let remedy = ran.out.split_once("with `").unwrap().1.split_once('`').unwrap().0;
        let cured = splitbrain(&[vec!["run", &path, "--seed", "1"], remedy.split(' ').collect()].concat());
        assert!(remedy.contains("pre_vote") && !cured.out.contains(" begins "), "{remedy}: {}", cured.out);
    }

    // Here every term has its reason.
    let text =
        r#"{ "protocol": "raft", "nodes": 5, "duration": "20s", "faults": ["crash leader every 1s for 300ms"] }"#;
    let ran = splitbrain(&["run", &file("rising", text), "-v"]);
    assert!(ran.out.contains("the term rose") && !ran.out.contains(" begins "), "{}", ran.out);
}

/// Returns the label with which a line begins: up to two words that are padded to the first column of text.
fn label(line: &str) -> Option<&str> {
    let (start, rest) = line.split_at_checked(11)?;
    let label = start.trim();
    let is_padded = start.ends_with("  ") || start.ends_with(' ') && !label.contains(' ') && rest.starts_with('{');
    let is_plain = label.chars().all(|letter| letter.is_ascii_lowercase() || letter == ' ') && !label.contains("  ");
    (is_padded && is_plain && label.len() > 2 && !start.starts_with("   ")).then_some(label)
}

fn add_labels(path: &Path, labels: &mut BTreeSet<String>) {
    if path.is_dir() {
        return path.read_dir().unwrap().for_each(|entry| add_labels(&entry.unwrap().path(), labels));
    }
    let source = path.extension().filter(|it| *it == "rs").map(|_| std::fs::read_to_string(path).unwrap());
    let parts: Vec<&str> = source.iter().flat_map(|source| source.split('"')).collect();
    for pair in parts.windows(2) {
        let is_padded_later = ["Sheet::line(", "Sheet::item(", "section(", "== 0 {", "sheet.add(", "sheet.detail("];
        let padded = is_padded_later.iter().any(|call| pair[0].trim_end().ends_with(call)).then_some(pair[1]);
        let is_word = |word: &&str| word.len() > 2 && word.chars().all(|it| it.is_ascii_lowercase() || it == ' ');
        labels.extend(padded.filter(is_word).or(label(pair[1])).map(str::to_owned));
    }
}

/// The source has the labels of rare reports too.
#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn explain_knows_every_label() {
    let mut labels = BTreeSet::new();
    for folder in ["crates/report/src", "crates/cli/src/commands", "crates/cli/src/shared"] {
        add_labels(&Path::new(env!("CARGO_MANIFEST_DIR")).join(folder), &mut labels);
    }
    labels.remove("splitbrain");
    labels.extend(["MISTAKE", "VIOLATED"].map(str::to_owned));
    assert!(labels.len() > 90 && labels.contains("in doubt") && labels.contains("unsynced"), "{labels:?}");

    labels.retain(|label| !splitbrain(&["explain", label]).out.contains("a label in reports"));
    assert!(labels.is_empty(), "`explain` does not know {labels:?}");
}

#[test]
fn explain_knows_the_features_that_a_hunt_draws() {
    let hunted = splitbrain(&["hunt", "raft", "--bug", "direct-switch", "--no-shrink", "-v"]);
    let (features, _) = hunted.value("  drawn").split_once(';').unwrap();
    assert!(features.contains("moves") || features.contains("changes"), "{features}");
    for feature in features.split(", ") {
        assert_eq!(splitbrain(&["explain", feature]).code, 0, "{feature}");
    }
}

/// With one operation, the logs are equal, and a deaf node with a fast clock keeps correct nodes from leading too.
#[test]
fn a_shrunk_scenario_does_not_fail_without_its_bug_from_other_seeds() {
    let folder = folder("control");
    let hunted = in_folder(&folder, "hunt raft --bug timer-reset-on-denied-vote -v").out;
    assert!(hunted.contains("config.bugs: without it, none of "), "{hunted}");
}

#[test]
fn shrinking_a_shrunk_schedule_again_reports_no_gain() {
    let folder = folder("again");
    in_folder(&folder, "shrink paxos/bugs/lowest-vote-taken -o f.json");
    let again = in_folder(&folder, "shrink f.json -v");
    assert_eq!(again.value("before"), again.value("now"));
}

/// With this bug, the run is the same for any `clock_drift`.
#[test]
fn a_setting_that_the_bug_ignores_stays() {
    let folder = folder("ignored-setting");
    let hunted = in_folder(&folder, "hunt raft --bug lease-ignores-drift -o f.json");
    assert!(hunted.value("cluster").contains("clock_drift") && hunted.out.contains("MISTAKE"), "{}", hunted.out);
    assert_eq!(in_folder(&folder, "run f.json").code, 0);
}
