//! `maelstrom test` treats a program as Maelstrom does: correct programs pass, and wrong ones fail.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

mod common;

use common::Folder;
use std::os::unix::fs::PermissionsExt;
use std::process::{Command, Stdio};

/// Runs `cases.py` with these options and this case, and checks the exit code and a part of the output.
#[track_caller]
fn case(options: &str, name: &str, code: i32, part: &str) -> String {
    Folder::with("cases.py").expect(&format!("maelstrom test --bin node {options} {name}"), code, part)
}

/// Returns the number before a text.
fn number_before(output: &str, text: &str) -> f64 {
    output.split(text).next().unwrap().split_whitespace().last().unwrap().replace(',', "").parse().unwrap()
}

#[test]
fn correct_programs_pass() {
    for name in ["slow-reply", "late-service", "greets"] {
        case("-w echo --node-count 2", name, 0, "all done");
    }
    for name in ["random", "process", "start", "node-zero", "client"] {
        case("-w unique-ids --node-count 3 --time-limit 10", name, 0, "all done");
    }
    // A node that is still starting must not get the broadcasts of others before its topology.
    case("-w broadcast --node-count 4 --topology line --time-limit 5 --rate 50", "slow-start", 0, "pass");
    case("-w kafka --node-count 1 --rate 100 --time-limit 10", "log", 0, "unobserved records: 0");
}

#[test]
fn wrong_programs_fail() {
    for (name, code, part) in [
        ("drops-zero", 1, "0 was acknowledged, but a final read lacks it"),
        ("wrong-field", 1, "needs a list in the field `messages`"),
        ("extra-field", 1, "has the field `message`"),
        ("no-source", 1, "its own ID in `src`"),
        ("never-ready", 1, "does not answer `init` within 10s"),
    ] {
        case("-w broadcast --node-count 2 --time-limit 20", name, code, part);
    }
    case("-w broadcast --node-count 2 --time-limit 30 --nemesis partition", "short-retry", 1, "a final read lacks it");
    case("-w unique-ids --node-count 1 --time-limit 3 --rate 1000 --concurrency 8", "races", 1, "generated twice");
    case("-w lin-kv --node-count 1", "refuses-reads", 5, "some read succeeds");
    case("-w kafka --node-count 1", "mixes-keys", 1, "kafka");
    case("-w kafka --node-count 1", "empty-polls", 5, "some poll returns a record");
    assert!(!case("-w kafka --node-count 1", "loses-tail", 0, "unobserved records").contains("records: 0"));
    for mode in ["", "--set config.supervise=false"] {
        case(&format!("-w echo --node-count 1 {mode}"), "asserts", 1, r#"fails the assertion "1 is 2""#);
    }
}

#[test]
fn a_link_keeps_its_order_unless_asked() {
    for (option, code) in
        [("", 0), ("--reorder", 1), ("--latency 5 --reorder", 1), ("--latency 5 --latency-dist uniform", 1)]
    {
        case(&format!("-w broadcast --node-count 2 --time-limit 5 {option}"), "needs-order", code, "verdict");
    }
}

#[test]
fn read_uncommitted_rules_out_write_cycles() {
    let test = "-w txn-rw-register --node-count 1 --time-limit 5 --rate 1000 --key-count 2 --max-txn-length 8 \
                --consistency-models read-uncommitted";
    case(&format!("{test} --concurrency 2"), "interleaves", 1, "G0");
    case(test, "interleaves", 0, "pass");
    case(test, "reads-zero", 1, "answer `null`");
}

#[test]
fn faults_and_clients_leave_the_services_alone() {
    case("-w unique-ids --node-count 2 --nemesis partition --availability total", "service", 0, "all done");
    case("-w unique-ids --node-count 2 --nemesis partition --time-limit 3 --seeds 0..2", "service", 0, "0 effective");
}

/// On a third node, without the services, this program would fail even without a partition.
#[test]
fn a_shrunk_scenario_keeps_the_surroundings_of_the_program() {
    let folder = Folder::with("cases.py");
    let test = "--bin node -w broadcast --node-count 2 --time-limit 3 --nemesis partition --nemesis-interval 1";
    folder.expect(&format!("new --maelstrom test {test} --out s.json flood"), 0, "written");
    folder.expect("shrink s.json --seed 0 --out small.json", 0, "a final read lacks it");

    let config = |file| {
        let text = std::fs::read_to_string(folder.0.path().join(file)).unwrap();
        serde_json::from_str::<serde_json::Value>(&text).unwrap()["config"].take()
    };
    assert_eq!(config("small.json"), config("s.json"));
}

#[test]
fn clients_keep_their_rate_whatever_the_latency() {
    let output = case("-w echo --node-count 2 --rate 100 --latency 100 --time-limit 10", "echo", 0, "all done");
    assert!((900.0..1100.0).contains(&number_before(&output, " operations")), "{output}");
    case("-w echo --node-count 1 --rate 0", "echo", 5, "vacuous");
    case("-w echo --node-count 1 --rate 0.5", "echo", 0, "pass");
}

#[test]
fn availability_is_a_share_of_the_operations() {
    for (share, code, part) in
        [("total", 1, "must be 1"), ("0.8", 1, "must be 0.8"), ("0.7", 0, "pass"), ("2", 2, "0 to 1")]
    {
        case(&format!("-w echo --node-count 1 --availability {share}"), "refuses-some", code, part);
    }
}

/// Each value crosses both links of the line in both directions, and reaches the far end after two delays.
#[test]
fn the_report_has_messages_per_operation_and_stable_latencies() {
    let output =
        case("-w broadcast --node-count 3 --topology line --latency 100 --rate 100 --time-limit 10", "flood", 0, "");
    assert!((1.8..2.2).contains(&number_before(&output, " per operation")), "{output}");
    let longest: u64 = output.split("maximum: ").nth(1).unwrap().lines().next().unwrap().parse().unwrap();
    assert!((190..=200).contains(&longest), "{output}");
}

#[test]
fn nodes_have_the_given_names_and_their_own_logs() {
    let folder = Folder::with("cases.py");
    let test = "maelstrom test --bin node -w echo --time-limit 1 --no-ssh --log-stderr";
    std::fs::write(folder.0.path().join("names"), "x\r\n\r\ny\r\n").unwrap();
    for (options, names) in [
        ("", "n1 of n1 n2 n3 n4 n5"),
        ("--node-count 2 --nodes a", "n0 of n0 n1"),
        ("--nodes a,b -n n1", "b of a b n1"),
        ("--nodes-file names", "y of x y"),
    ] {
        folder.expect(&format!("{test} {options} --out . echo"), 0, &format!("logs: I am {names}\n"));
        let file = format!("maelstrom/0/node-logs/{}.log", names.split(' ').next().unwrap());
        assert!(std::fs::read_to_string(folder.0.path().join(file)).unwrap().ends_with(&format!(" I am {names}\n")));
    }
    folder.expect(&format!("{test} --nodes a,a echo"), 2, "expected different names");
    folder.expect(&format!("{test} --node-count 1 --log-net-recv echo"), 0, "Please echo 1");

    // The report's command refers to a scenario in `store`.
    let output = folder.expect(&format!("{test} --node-count 1 --test-count 3 echo"), 0, "3 of 3 ran");
    let digest = output.lines().find(|line| line.starts_with("digest")).unwrap();
    let repeat = output.lines().find(|line| line.starts_with("repeat")).unwrap();
    folder.expect(&repeat[repeat.find("run store/").unwrap()..], 0, digest);
}

#[test]
fn what_escapes_the_supervisor_is_never_a_violation() {
    let options = "-w echo --node-count 1 --time-limit 2 --set config.patience=1s";
    case(options, "traces", 4, "makes the system call `ptrace`");
    case("-w broadcast --node-count 2 --set config.message_rate=500", "storm", 4, "more than 500 messages in a second");
    case(options, "loops", 4, "without a system call");
    case(options, "writes-home", 4, "could not write to /etc/splitbrain-test");

    // Both runs have a wrong echo, and they differ in it. If it also differs in length, so does an earlier call.
    for search in ["", "--seeds 0..1", "--hunt"] {
        let output = case(&format!("{options} {search}"), "escapes", 6, "differ");
        assert!(search == "--hunt" || output.contains("first run   n1 thread 1 calls "), "{output}");
        assert!(!search.is_empty() || output.contains("/sched,") && !output.contains("ended as"), "{output}");
    }
}

#[test]
fn a_file_for_another_platform_is_bad_input() {
    let for_arm = [&b"\x7fELF"[..], &[0; 14], &[183, 0]].concat();
    let foreign = (2, "for Linux on x86-64");
    for (content, (code, part)) in [
        (&for_arm[..], foreign),
        (b"\xcf\xfa\xed\xfe", foreign),
        (b"MZ\0\0", foreign),
        (b"exit 7\n", (1, "exits with code 7")),
    ] {
        let folder = Folder::empty();
        let file = folder.0.path().join("node");
        std::fs::write(&file, content).unwrap();
        std::fs::set_permissions(file, std::fs::Permissions::from_mode(0o755)).unwrap();
        folder.expect("maelstrom test --bin node -w echo", code, part);
    }
}

#[test]
fn without_namespaces_the_error_says_what_to_do() {
    let folder = Folder::with("cases.py");
    let run = |options: &str| {
        let script = format!(
            "echo 0 >/proc/sys/user/max_user_namespaces; exec \"$0\" maelstrom --bin node -w echo {options} echo"
        );
        let mut command = Command::new("unshare");
        command.args(["--map-root-user", "sh", "-c", &script, env!("CARGO_BIN_EXE_splitbrain-maelstrom")]);
        let ran = command.current_dir(&folder.0).output().unwrap();
        (ran.status.code(), String::from_utf8(ran.stderr).unwrap())
    };
    let (code, error) = run("");
    assert!(
        code == Some(2) && error.contains("user.max_user_namespaces") && error.contains("config.isolate=false"),
        "{error}"
    );
    assert_eq!(run("--set config.isolate=false").0, Some(0));
}

#[test]
#[expect(clippy::disallowed_methods, reason = "it waits for real processes")]
fn nothing_outlives_a_killed_splitbrain() {
    let (folder, mark) = (Folder::with("cases.py"), format!("mark-{}", std::process::id()));
    let temporary = Folder::empty();
    let mut command = Command::new(env!("CARGO_BIN_EXE_splitbrain-maelstrom"));
    command
        .args(["maelstrom", "test", "--bin", "node", "-w", "echo", "loops", &mark])
        .env("TMPDIR", temporary.0.path());
    let mut running = command.current_dir(&folder.0).stdout(Stdio::null()).spawn().unwrap();

    let await_count = |is_expected: fn(usize) -> bool| {
        let is_marked = |process: &std::fs::DirEntry| {
            std::fs::read_to_string(process.path().join("cmdline")).is_ok_and(|command| command.contains(&mark))
        };
        let count = || std::fs::read_dir("/proc").unwrap().flatten().filter(is_marked).count();
        (0..6000).any(|_| is_expected(count()) || (std::thread::sleep(std::time::Duration::from_millis(10)), false).1)
    };
    // Splitbrain, and the first process and the program of five nodes.
    assert!(await_count(|count| count >= 11));
    running.kill().unwrap();
    running.wait().unwrap();
    assert!(await_count(|count| count == 0));
    assert_eq!(std::fs::read_dir(&temporary.0).unwrap().count(), 0);
}
