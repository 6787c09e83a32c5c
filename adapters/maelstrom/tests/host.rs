//! What a program sees of its host, and how the host reports programs that misbehave.
#![cfg(target_os = "linux")]

mod common;

use common::{Folder, source};

const PROBE: &str = "maelstrom --bin node --workload unique-ids --node-count 1 --time-limit 2";

fn native_probe() -> Folder {
    Folder::empty().build("cc", &[], &source("probe.c"), "a C compiler")
}

#[test]
fn a_program_can_use_thread_sanitizer() {
    let folder = Folder::empty().build("cc", &["-fsanitize=thread"], &source("probe.c"), "ThreadSanitizer");
    folder.expect(&format!("{PROBE} files"), 0, "pass");
}

#[test]
fn both_kinds_of_process_behave_alike() {
    for folder in [Folder::with("probe.c"), native_probe()] {
        for (arguments, code, part) in [
            ("files", 0, "pass"),
            ("exit", 1, "standard error:\n             | giving up"),
            ("flood", 1, "floods its output"),
            ("silent", 1, "does not answer `init`"),
            ("print hello", 1, "not a JSON object"),
            (r#"print {"dest":"n2","body":{}}"#, 1, "unknown receiver"),
            (r#"print {"dest":"c1","body":{}}"#, 1, "invalid reply"),
            (r#"print {"dest":"c9","body":{"in_reply_to":1}}"#, 1, "no client has made that request"),
            (r#"print {"dest":"checker","body":{"name":"Elected"}}"#, 1, "missing field `term`"),
            (r#"sdk {"antithesis_sdk":{}}"#, 0, "pass"),
            (r#"sdk {"antithesis_assert":{}}"#, 1, "invalid assertion"),
            ("assert always true true true", 0, "pass"),
            ("assert always true true false", 1, r#"fails the assertion "the probe", with {"x":1}"#),
            ("assert sometimes true true true", 0, "pass"),
            ("assert reachability false true false", 5, "must be true at least once"),
            ("assert reachability false false false", 0, "pass"),
            ("assert reachability true false false", 1, "fails the assertion"),
        ] {
            folder.expect(&format!("{PROBE} -- {arguments}"), code, part);
        }
    }
}

#[test]
fn findings_of_modules_have_backtraces() {
    let folder = Folder::with("probe.c");
    for (arguments, part) in [("trap", "executed; backtrace: act < "), ("recurse", "stack"), ("loop", "out of fuel")] {
        let text = folder.expect(&format!("{PROBE} --set config.fuel=50000000 -- {arguments}"), 1, part);
        assert!(text.contains("backtrace: ") && text.contains(" act"), "{text}");
    }
    folder.expect(&format!("{PROBE} -- syncs"), 0, "pass");
    for search in ["--seeds 0..5", "--hunt --seeds 0..1"] {
        folder.expect(
            &format!("{PROBE} {search} -- assert sometimes true true false"),
            5,
            "must be true at least once",
        );
    }
    let elected = r#"print {"dest":"checker","body":{"type":"fact","name":"Elected","term":1}}"#;
    folder.expect(&format!("{PROBE} --set nodes=2 -- {elected}"), 1, "two leaders in t1");
}

#[test]
fn modules_read_the_clock_of_their_node() {
    let folder = Folder::with("probe.c");
    folder.expect(&format!("new --{PROBE} --set config.env.NAME=it --out s.json -- clocks"), 0, "written");
    folder.expect("trace s.json", 0, "it took 260 ms");
    let jump = r#"faults+={"clock":{"at":"100ms","target":"n1","change":{"jump":"5s"}}}"#;
    folder.expect(&format!("trace s.json --set {jump}"), 0, "it took 5260 ms");
    assert!(!folder.expect("trace s.json --set config.cost=1ms", 0, "it took").contains("it took 260 ms"));
}

#[test]
fn random_bytes_come_from_the_seed_unless_the_supervisor_is_off() {
    let command = "maelstrom --bin node --workload unique-ids --nemesis kill";
    for folder in [Folder::with("probe.c"), native_probe()] {
        assert_eq!(folder.expect(command, 0, "digest"), folder.expect(command, 0, "digest"));
    }
    let folder = native_probe();
    for search in ["", "--seeds 1..2", "--hunt"] {
        folder.expect(&format!("{command} --set config.supervise=false {search}"), 6, "differ");
    }
}

#[test]
fn disk_faults_reach_the_files() {
    let folder = Folder::with("wal.c");
    folder.expect("new --maelstrom --bin node --node-count 1 --set disk.budget=1 --out s.json", 0, "written");
    for (fault, length, code, part) in [
        ("disk-full", r#","for":"1s""#, 0, "No space left on device"),
        ("disk-stall", r#","for":"1s""#, 0, "disk-stall"),
        ("disk-lie", r#","for":"5s""#, 1, "that its disk had reported as synced"),
        ("disk-corrupt", "", 1, "a bit has flipped"),
    ] {
        let crash = r#"{"crash":{"at":"5s","target":"n1","for":"0s"}}"#;
        let faults = format!(r#"--set faults=[{{"{fault}":{{"at":"2s","target":"n1"{length}}}}},{crash}]"#);
        folder.expect(&format!("trace s.json {faults}"), code, part);
        // The schedule has no faults, but it must repeat their effects.
        let digest = |text: String| text.lines().find(|line| line.starts_with("digest")).unwrap().to_owned();
        let timed = digest(folder.expect(&format!("run s.json {faults} --out ."), code, ""));
        assert_eq!(digest(folder.expect("run s/0/schedule.json", code, "")), timed, "{fault}");
    }
}

#[test]
fn a_crash_keeps_what_its_keys_say() {
    let crash = |keys: &str| format!(r#"--set faults=[{{"crash":{{"at":"1s","target":"n1","for":"0s",{keys}}}}}]"#);

    let folder = Folder::with("wal.c");
    folder.expect("new --maelstrom --bin node --node-count 1 --out s.json -- never-synced", 0, "written");
    for seed in 0..8 {
        let trace = format!("trace s.json --seed {seed} --set run.for=2s --set disk.sync=0s --set run.read_back=false");
        folder.expect(&format!("{trace} {}", crash(r#""choice":"data""#)), 0, "crashes");

        let text = folder.expect(&format!("{trace} {}", crash(r#""unsynced":"lost""#)), 1, "the crash lost");
        assert!(text.matches("recovered 0 records").count() == 2 && !text.contains("page_cache"), "{text}");
    }

    native_probe().expect(&format!("{PROBE} {}", crash(r#""unsynced":"lost""#)), 0, "without `config.page_cache`");
}

/// The program keeps its state in a service. With a weak service, each check must fail, in the run and in its history.
#[test]
fn every_workload_passes_and_fails() {
    let folder = Folder::with("services.py");
    for workload in "echo unique-ids g-set g-counter pn-counter kafka txn-list-append txn-rw-register".split(' ') {
        for (options, code) in
            [("--set network.loss=0.05 --set network.duplication=0.1 -- lin-kv", 0), ("-- lww-kv", 1)]
        {
            let cluster = "--node-count 2 --concurrency 2n --key-count 2 --rate 100 --time-limit 2";
            folder.expect(&format!("maelstrom --bin node -w {workload} {cluster} --out . {options}"), code, "3 nodes");
            folder.expect("check maelstrom/0/history.jsonl", code, "");
        }
    }
}

#[test]
fn a_native_process_has_no_network_and_leaves_no_children() {
    let (folder, mark) = (native_probe(), format!("sleep 9{}", std::process::id()));
    let path = folder.0.path().display();
    let script = format!("setsid {mark} &\ngrep -q ^[^I] /proc/net/route && exit 9\nexec {path}/node counts");
    std::fs::write(folder.0.path().join("script"), script).unwrap();
    folder.expect(&format!("{} -- {path}/script", PROBE.replace("--bin node", "--bin /bin/sh")), 0, "pass");
    for process in std::fs::read_dir("/proc").unwrap() {
        let command = std::fs::read_to_string(process.unwrap().path().join("cmdline")).unwrap_or_default();
        assert!(!command.replace('\0', " ").starts_with(&mark), "{command}");
    }
}

#[test]
fn bad_programs_get_clear_errors() {
    let folder = Folder::empty();
    folder.expect("maelstrom --bin missing", 2, "no such file");
    for (content, part) in
        [("text", "chmod +x"), ("\0asm\x01\0\0\0", "`_start`"), ("\0asm\x01\0\0\0\x01", "cannot run")]
    {
        std::fs::write(folder.0.path().join("node"), content).unwrap();
        folder.expect("new --maelstrom --bin node", 2, part);
    }
}
