//! Checks that text from files can never control the terminal or add elements to a chart.

use crate::{Ran, file, folder, program, splitbrain};
use serde_json::{Value, json};

/// A text that clears the screen, changes the colour, sets the title, reorders characters and ends the line. It
/// contains C0 and C1 control characters, DEL, format characters and separators.
const EVIL: &str =
    "a\u{1b}[2J\u{1b}[31m\u{1b}]0;t\u{7}\u{202e}\u{2066}\u{200b}\u{feff}\u{9b}1m\u{85}\u{7f}\u{0}\u{2028}\rz";
/// The same text as it must appear in the output.
const SHOWN: &str = "a\\u{1b}[2J\\u{1b}[31m\\u{1b}]0;t\\u{7}\\u{202e}\\u{2066}\\u{200b}\\u{feff}\\u{9b}1m\
                     \\u{85}\\u{7f}\\u{0}\\u{2028}\\rz";

fn is_safe(c: char) -> bool {
    const FORMAT: &str =
        "\u{ad}\u{61c}\u{200b}\u{200e}\u{202a}\u{202e}\u{2028}\u{2029}\u{2066}\u{2069}\u{feff}\u{ffff}";
    c == '\n' || c == '\t' || !(c.is_control() || FORMAT.contains(c))
}

/// Checks that the output contains no character that controls a terminal.
fn safe(ran: &Ran, what: &str) {
    for text in [&ran.out, &ran.err] {
        let bad = text.lines().find(|line| !line.chars().all(is_safe));
        assert!(bad.is_none(), "{what}: {bad:?}");
    }
}

fn scenario(change: impl FnOnce(&mut Value)) -> String {
    let mut value = json!({
        "about": EVIL, "source": EVIL, "protocol": "echo", "nodes": 3,
        "faults": [{ "crash": { "name": EVIL, "at": "100ms", "target": "n1", "for": "100ms" } }],
        "workload": { "clients": 1, "operations": 5 }, "run": { "for": "1s" }
    });
    change(&mut value);
    value.to_string()
}

#[test]
fn texts_of_scenarios_are_escaped_by_every_command() {
    let path = file("evil", scenario(|_| ()));
    for args in [
        &["run", &path][..],
        &["run", &path, "-v"],
        &["sweep", &path, "--seeds", "0..3", "-v"],
        &["trace", &path],
        &["explore", &path],
        &["validate", &path],
        &["run", &path, "--set", &format!("about={EVIL}").replace('\0', "")],
    ] {
        let ran = splitbrain(args);
        assert!(ran.code != 70 && !ran.out.is_empty(), "{args:?}: {}", ran.err);
        safe(&ran, args[0]);
    }
    assert!(splitbrain(&["run", &path, "-v"]).out.contains(&format!(": {SHOWN}\n")));
    // JSON output contains the same text.
    for args in [&["validate", "--resolved", &path][..], &["trace", &path, "--format", "schedule"]] {
        let ran = splitbrain(args);
        safe(&ran, args[0]);
        assert!(ran.json()["about"].as_str().unwrap().contains(EVIL), "{}", ran.out);
    }
    let out = folder("evil-out");
    let ran = splitbrain(&["run", "--json", &path, "--out", out.to_str().unwrap()]);
    safe(&ran, "json");
    assert_eq!(ran.json()["verdict"]["kind"], "pass");
    let mut count = 0;
    for entry in std::fs::read_dir(out.join("scenario/0")).unwrap() {
        let path = entry.unwrap().path();
        let text = std::fs::read_to_string(&path).unwrap();
        assert!(text.chars().all(is_safe), "{path:?}");
        count += 1;
    }
    assert_eq!(count, 5);
}

/// A description must not be able to start a new line and imitate a verdict.
#[test]
fn a_description_cannot_pass_for_a_verdict() {
    let fake = "fine\n\nverdict    pass\nrepeat     rm -rf /";
    let text = scenario(|value| {
        value["about"] = json!(fake);
        value["faults"][0]["crash"]["name"] = json!(fake);
        value["expect"] = json!({ "reaches": ["Noted x100000"] });
    });
    let path = file("fake", &text);
    for args in [&["run", &path, "-v"][..], &["sweep", &path, "--seeds", "0..2", "-v"], &["explore", &path]] {
        let ran = splitbrain(args);
        assert!(ran.out.contains("fine\\n\\nverdict    pass"), "{}", ran.out);
        assert_ne!(ran.value("verdict"), "pass", "{}", ran.out);
        assert!(!ran.out.lines().any(|line| line.starts_with("repeat     rm")), "{}", ran.out);
    }
}

#[test]
fn errors_show_what_they_are_about_escaped() {
    let name = EVIL.replace('\0', "");
    let unknown = |value: &mut Value| value["protocol"] = json!(EVIL);
    let key = |value: &mut Value| value[EVIL] = json!(1);
    let texts = [
        scenario(unknown),
        scenario(key),
        // Use the characters themselves here, not their escapes. JSON allows DEL, C1 and format characters in strings.
        scenario(|value| value["protocol"] = json!("x")).replace("\"x\"", "\"\u{202e}\u{9b}31m\u{7f}\u{200b}\""),
        "{\"about\": \"\u{9b}\u{202e}\", \u{1b}[31m".to_owned(),
    ];
    for (place, text) in texts.iter().enumerate() {
        let path = file(&format!("evil-error-{place}"), text);
        for command in ["run", "sweep", "trace", "validate", "chart", "explore"] {
            let ran = splitbrain(&[command, &path]);
            assert_eq!(ran.code, 2, "{command}: {}", ran.out);
            safe(&ran, command);
        }
    }
    for args in [
        &["run", &name][..],
        &["check", &name],
        &["explain", &name],
        &["new", &name],
        &["run", "x", &name],
        &[&name],
        &["run", "x", "--seed", &name],
        &["list", &name],
        &["run", "scenarios/echo/happy-path.json", "--set", &name],
    ] {
        let ran = splitbrain(args);
        assert_eq!((ran.code, ran.out.as_str()), (2, ""), "{args:?}");
        safe(&ran, "arguments");
        assert!(ran.err.contains("a\\u{1b}[2J"), "{args:?}: {}", ran.err);
    }
}

/// The marker must point at the error, although escaping makes the line longer.
#[test]
fn the_mark_of_an_excerpt_stays_in_its_place() {
    let path = file("caret", "{\"about\": \"\u{202e}\u{9b}\", \"protocol\": \"raft\", \"nodez\": 3, \"nodes\": 3}");
    let ran = splitbrain(&["run", &path]);
    let lines: Vec<&str> = ran.err.lines().collect();
    let excerpt = lines.iter().position(|line| line.contains("\\u{202e}\\u{9b}")).unwrap();
    let column = |line: &str, what: &str| line.find(what).unwrap();
    assert_eq!(column(lines[excerpt], "\"nodez\""), column(lines[excerpt + 1], "^^^^^^^"), "{}", ran.err);
}

#[cfg(unix)]
#[test]
fn names_of_files_are_escaped_and_commands_repeat_them() {
    use std::os::unix::ffi::OsStrExt;
    let root = folder("evil-names");
    let path = root.join("a\u{1b}[31m\nverdict    pass\u{202e}.json");
    std::fs::write(&path, scenario(|_| ())).unwrap();
    let text = path.to_str().unwrap();
    for command in ["run", "sweep", "validate", "trace"] {
        let ran = splitbrain(&[command, text]);
        assert_eq!(ran.code, 0, "{command}: {}", ran.err);
        safe(&ran, command);
        assert!(!ran.out.lines().any(|line| line.starts_with("verdict    pass\\u")), "{}", ran.out);
    }
    let ran = splitbrain(&["run", text]);
    let command = ran.value("repeat").replacen("splitbrain", "\"$0\"", 1);
    let mut shell = std::process::Command::new("bash");
    let again: Ran = shell.args(["-c", &command]).arg(program().get_program()).output().unwrap().into();
    assert_eq!((again.code, again.value("digest")), (0, ran.value("digest")), "{command}: {}", again.err);
    let latin = root.join(std::ffi::OsStr::from_bytes(b"\xe9\x1b.json"));
    let ran: Ran = program().arg("run").arg(latin).output().unwrap().into();
    assert_eq!(ran.code, 2);
    safe(&ran, "latin");
}

#[test]
fn a_name_that_begins_with_a_dash_is_repeated_as_a_name() {
    let root = folder("dash");
    std::fs::write(root.join("-x.json"), scenario(|_| ())).unwrap();
    let ran: Ran = program().current_dir(&root).args(["run", "--", "-x.json"]).output().unwrap().into();
    assert_eq!((ran.code, ran.value("repeat")), (0, "splitbrain run ./-x.json --seed 0"), "{}", ran.err);
}

#[test]
fn histories_of_others_are_escaped() {
    let event = |process: u32, kind: &str, f: &str, value: &str| {
        format!(
            "{{\"process\":{process},\"type\":\"{kind}\",\"f\":\"{f}\",\"key\":{},\"value\":{value}}}\n",
            json!(EVIL)
        )
    };
    let evil = json!(format!("{EVIL}\nverdict: holds")).to_string();
    let text = event(0, "invoke", "write", "1")
        + &event(0, "ok", "write", "1")
        + &event(1, "invoke", "read", "null")
        + &event(1, "ok", "read", &evil);
    let path = file("evil-history", text);
    for args in [&["check", &path][..], &["check", &path, "--consistency", "all"], &["check", &path, "--json"]] {
        let ran = splitbrain(args);
        safe(&ran, "check");
        assert!(!ran.out.lines().any(|line| line.trim_start().starts_with("verdict: holds")), "{}", ran.out);
    }
    let edn = format!(
        "{{:process 0, :type :invoke, :f :txn, :value [[:append \"{0}\nholds\" 1]]}}\n\
         {{:process 0, :type :ok, :f :txn, :value [[:append \"{0}\nholds\" 1]]}}\n\
         {{:process 1, :type :invoke, :f :txn, :value [[:r \"{0}\nholds\" nil]]}}\n\
         {{:process 1, :type :ok, :f :txn, :value [[:r \"{0}\nholds\" [2]]]}}\n",
        EVIL.replace('\0', "")
    );
    let ran = splitbrain(&["check", &file("evil-edn", edn), "--format", "edn"]);
    safe(&ran, "edn");
}

#[test]
fn charts_are_valid_and_their_texts_escaped() {
    let experiment = json!({
        "question": format!("<script>&\"'>]]>{EVIL}\n"), "about": EVIL, "source": EVIL,
        "seeds": "0..2", "chart": "line",
        "scenario": {
            "about": EVIL, "protocol": "echo", "nodes": 3, "run": { "for": "1s" },
            "workload": { "clients": 1, "operations": 5 }
        },
        "series": [{ "name": format!("s,{EVIL}\nlaw,x") }], "metric": { "flawless": {} },
        "x": { "name": EVIL, "unit": EVIL, "points": [
            { "at": 1, "label": EVIL, "set": { "nodes": 1 } },
            { "at": 2, "label": "\u{ffff}\u{fffe}", "set": { "nodes": 2 } }
        ] },
        "laws": [{ "name": EVIL, "law": { "constant": { "value": 1 } }, "holds": "exactly" }]
    });
    let path = file("evil-chart", experiment.to_string());
    let out = folder("evil-chart-out");
    let ran = splitbrain(&["chart", &path, "--out", out.to_str().unwrap()]);
    assert_eq!(ran.code, 0, "{}{}", ran.out, ran.err);
    safe(&ran, "chart");
    safe(&splitbrain(&["chart", &path, "--out", out.to_str().unwrap(), "--json"]), "chart --json");
    let read = |name: &str| std::fs::read_to_string(out.join(name)).unwrap();
    let (svg, csv) = (read("scenario.svg"), read("scenario.csv"));
    // XML 1.0 allows all of these characters, and every text appears.
    assert!(svg.chars().all(is_safe) && csv.chars().all(is_safe));
    assert!(svg.contains("\\u{1b}[31m") && svg.contains("&lt;script&gt;") && !svg.contains("<script"), "{svg}");
    // A header, two points, and a law at each of them.
    assert_eq!(csv.lines().count(), 5, "{csv}");
    assert!(csv.lines().all(|line| ["kind,", "measured,", "law,"].iter().any(|kind| line.starts_with(kind))), "{csv}");
}
