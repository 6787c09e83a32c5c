//! Looks inside real programs: stacks, `inspect`, packets and system calls. gdb and tshark judge our files.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::servers::Project;
use super::{Ran, program};
use serde_json::{Value, json};

const CRASH: &str = include_str!("servers/inside/crash.c");

/// Runs a line in a shell, and returns its standard output.
pub fn shell(project: &Project, line: &str) -> String {
    let ran: Ran = crate::as_of_user("sh").args(["-ec", line]).current_dir(&project.0).output().unwrap().into();
    assert_eq!(ran.code, 0, "{line}\n{}{}", ran.out, ran.err);
    ran.out
}

/// Returns a project whose clients append 1, 2 and so on to `k1`, every 300 ms.
fn appending(name: &str, changes: Value) -> Project {
    let scenario = json!({
        "protocol": "servers", "nodes": 1,
        "config": {
            "command": "./server", "driver": "python3 -S ./driver.py driver", "operations": ["get", "append"],
            "durable": false, "file_system": "ext4",
        },
        "disk": { "sync": "1ms" }, "run": { "for": "3s" },
        "workload": { "clients": 1, "keys": 1, "think": "300ms", "mix": { "append": 1 } },
    });
    let project = Project::of(&format!("inside {name}"), scenario, changes);
    std::fs::write(project.0.join("driver.py"), include_str!("servers/fixes/store.py")).unwrap();
    project
}

pub fn crashing(name: &str, flags: &str, changes: Value) -> Project {
    let project = appending(name, changes);
    std::fs::write(project.0.join("crash.c"), CRASH).unwrap();
    shell(&project, &format!("cc -Wall -Wextra -Werror -pthread -o server crash.c {flags}"));
    project
}

fn line_of(words: &str) -> String {
    format!("crash.c:{}", CRASH.lines().position(|line| line.contains(words)).unwrap() + 1)
}

/// Runs the command of gdb in a report, with further options.
pub fn debug(project: &Project, report: &str, options: &str) -> String {
    let command = report.lines().find_map(|line| line.strip_prefix("  debug    ")).unwrap();
    shell(project, &format!("{command} -nx -batch {options}"))
}

fn inspect(project: &Project, options: &str, command: &[&str]) -> Ran {
    let mut inspect = program();
    inspect.current_dir(&project.0).args(["inspect", "s.json", "-o", "out"]).args(options.split_whitespace());
    inspect.arg("--").args(command).output().unwrap().into()
}

fn read(project: &Project, path: &str) -> String {
    std::fs::read_to_string(project.0.join(path)).unwrap_or_else(|error| format!("{error}"))
}

#[test]
#[ignore = "needs a C compiler, Python and namespaces"]
fn a_fatal_signal_has_a_stack_however_it_comes() {
    let caller = line_of("too many");
    for (how, signal, frame) in [
        (0, "SIGSEGV", line_of("The guilty line")),
        (1, "SIGABRT", line_of("HOW == 1")),
        (2, "SIGSEGV", line_of("HOW == 2")),
        (3, "SIGSEGV", line_of("The guilty line")),
    ] {
        let project = crashing("signals", &format!("-g -DFATAL=3 -DHOW={how}"), json!({}));
        let report = project.expect("run s.json", 1, &format!("of process 1000 (server) dies of {signal}"));
        let place = |function: &str, line: &str| {
            let is_it = |text: &str| text.trim().starts_with(&format!("{function} at ")) && text.ends_with(line);
            report.lines().position(is_it).unwrap_or_else(|| panic!("{function} {line}\n{report}"))
        };
        assert!(place("fail", &frame) < place("main", &caller), "{report}");
    }

    let project = crashing("signals", "-g -DFATAL=3 -DHOW=4", json!({}));
    project.expect("run s.json", 1, &format!("{} (64 times)", line_of("static int descend")));

    // Inlined functions have frames, and a program without lines still has names.
    let project = crashing("signals", "-g -O2 -gz=zlib -DFATAL=3 -DHOW=0", json!({}));
    project.expect("hunt s.json --seeds 0..1 --no-shrink", 1, &line_of("The guilty line"));
    crashing("signals", "-DFATAL=3 -DHOW=0", json!({})).expect("run s.json --json", 1, "\"fail in server\"");

    let project = crashing("signals", "-g -DFATAL=0 -DHOW=0", json!({}));
    project.expect("exec -- ./server", 139, &line_of("The guilty line"));
    project.expect("run s.json", 2, &line_of("The guilty line"));
}

#[test]
#[ignore = "needs a C compiler, Python, gdb and namespaces"]
fn a_stack_has_only_true_frames_and_uses_a_separate_debug_file() {
    let stack = |project: &Project| {
        let report = project.expect("run s.json", 1, "dies of SIGSEGV");
        let frames = report.lines().skip_while(|line| !line.starts_with("stack")).skip(1).take(5);
        frames.map(|line| line.split_whitespace().next().unwrap().to_owned()).collect::<Vec<_>>().join(" ")
    };
    let project = crashing("unwinding", "-g -O2 -DFATAL=3 -DHOW=5", json!({}));
    assert_eq!(stack(&project), "poke realigned between fail main");
    let report = project.expect("inspect s.json -o out", 0, "  debug    ");
    assert!(debug(&project, &report, "-ex 'p $_siginfo._sifields._sigfault.si_addr'").ends_with("0x18\n"));

    let project = crashing("unwinding", "-g -O2 -fno-asynchronous-unwind-tables -DFATAL=3 -DHOW=5", json!({}));
    assert_eq!(stack(&project), "poke realigned between fail main");
    shell(
        &project,
        "objcopy --only-keep-debug server it.debug; objcopy --strip-all --add-gnu-debuglink=it.debug server",
    );
    assert_eq!(stack(&project), "poke realigned between fail main");

    // The file of another build must not count.
    shell(&project, "echo >>it.debug");
    let report = project.expect("run s.json", 1, "server+0x");
    assert!(!report.contains("crash.c") && !report.contains("in no file"), "{report}");
}

#[test]
#[ignore = "needs a C compiler, Python and namespaces"]
fn the_lines_of_a_stack_are_no_part_of_the_run() {
    let digest = |flags| {
        let report = crashing("lines", flags, json!({})).expect("run s.json --json", 1, "stack");
        serde_json::from_str::<Value>(&report).unwrap()["digest"].take()
    };
    assert_eq!(digest("-g -DFATAL=3 -DHOW=0"), digest("-DFATAL=3 -DHOW=0"));
}

#[test]
#[ignore = "needs a C compiler, Python, gdb and namespaces"]
fn gdb_reads_the_variables_of_a_server_in_c() {
    let project = crashing("core of c", "-g -DFATAL=5 -DHOW=0 -DMAPS", json!({}));
    let report = project.expect("inspect s.json", 0, "1000 (server) dies of SIGSEGV");
    let shown = debug(&project, &report, "-ex 'p requests' -ex 'p reason' -ex 'p mapped' -ex 't 2' -ex 'bt full'");
    for part in ["signal SIGSEGV", "$1 = 5", "\"too many\"", "\" text\"", "marker = 4711"] {
        assert!(shown.contains(part), "{part}\n{shown}");
    }
    // Of a mapping of 10 GiB, only the one page of its file exists.
    assert!(project.0.join("output/s/0/inspect/n1/core.ended").metadata().unwrap().len() < 100 << 20);

    // The server is alive at this time, and has had two requests.
    let report = project.expect("inspect s.json --at 500ms -o out", 0, "has 2 threads");
    assert!(debug(&project, &report, "-ex 'p requests'").contains("$1 = 2"));
    assert!(read(&project, "out/n1/stacks.txt").contains(&line_of("while (marker)")));
}

#[test]
#[ignore = "needs Python, gdb and namespaces"]
fn gdb_reads_the_variables_of_a_server_in_rust() {
    let project = appending("core of rust", json!({}));
    std::fs::write(project.0.join("server.rs"), include_str!("servers/inside/server.rs")).unwrap();
    shell(&project, "rustc -g --edition 2024 -D warnings server.rs");

    let report = project.expect("inspect s.json", 0, "server::count at ");
    let shown = debug(&project, &report, "-ex 'faas p ledger.requests'");
    assert!(shown.contains("$1 = 3"), "{shown}");
}

#[test]
#[ignore = "needs a C compiler, Python and namespaces"]
fn the_files_are_those_of_the_moment_and_the_disk_has_what_is_synced() {
    let crash = json!({ "faults": [{ "crash": { "at": "1100ms", "target": "n1", "for": "1s" } }] });
    let project = crashing("files", "-DFATAL=99 -DHOW=0", crash);

    project.expect("inspect s.json --at 800ms -o out", 0, "unsynced ");
    assert_eq!([read(&project, "out/n1/files/k1"), read(&project, "out/n1/disk/k1")], [" 1 2 3", " 1"]);

    // A step is the same moment as its time in the trace, so the run is unchanged until then.
    let trace = project.expect("trace s.json --until 1s --json --set expect.except=[\"all\"]", 0, "");
    let mut lines = trace.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
    let write = lines.rfind(|line| line["event"] == "wrote").unwrap();
    let time = write["time_ns"].as_u64().unwrap();
    let stopped = format!("at {}.{:09}s", time / 1_000_000_000, time % 1_000_000_000);
    project.expect(&format!("inspect s.json --at {} -o out", write["step"]), 0, &stopped);
    assert_eq!(read(&project, "out/n1/files/k1"), " 1 2 3 4");

    // A node that is down shows what its server finds later.
    project.expect("inspect s.json --at 1500ms -o out", 0, "the node is down");
    let left = read(&project, "out/n1/files/k1");
    project.expect("inspect s.json --at 2101ms -o out", 0, "has 2 threads");
    assert!(left.starts_with(" 1") && left == read(&project, "out/n1/files/k1"), "{left:?}");
}

#[test]
#[ignore = "needs a C compiler, Python and namespaces"]
fn a_strike_stops_at_its_call() {
    let failpoint = json!({ "does": "crash", "call": "write", "file": "k1", "skip": 2, "for": "1s" });
    let project = crashing("strike", "-g -DFATAL=99 -DHOW=0", json!({ "faults": [{ "failpoint": failpoint }] }));

    let report = project.expect("inspect s.json --at strike -o out", 0, "in `write`, at a failpoint");
    assert!(report.contains(&line_of("dprintf")), "{report}");
    assert_eq!(read(&project, "out/n1/files/k1"), " 1 2");
    assert_eq!(inspect(&project, "--at strike", &["cat", "k1"]).out, " 1 2");
    project.expect("inspect s.json --at strike:2 -o out", 2, "1 strike of a failpoint");
}

#[test]
#[ignore = "needs a C++ compiler, Python and namespaces"]
fn a_crash_after_a_strike_in_cpp_leads_back_to_it() {
    let failpoint = json!({ "does": "kill", "function": "store::Log::add", "side": "after", "skip": 2, "for": "1s" });
    let project = appending("cpp", json!({ "faults": [{ "failpoint": failpoint }] }));
    std::fs::write(project.0.join("log.cpp"), include_str!("servers/inside/log.cpp")).unwrap();
    shell(&project, "c++ -g -Wall -Wextra -Werror -pthread -o server log.cpp");

    // The library's own functions, which start the thread, tell nothing about the place.
    let why = project.expect("trace s.json --why", 1, "kill after write log in Log::add < serve (server)");
    assert!(why.contains("writes 1 byte at offset 2 of log"), "{why}");
    project.expect("run s.json --set faults[0].failpoint.function=_ZN5store3LogIcE3add", 1, "SIGABRT");

    // The restart and the crash are one event of several steps.
    let report = project.expect("inspect s.json -o out", 0, "no server runs");
    let step: u64 = report.split("SIGABRT after step ").nth(1).unwrap().split(',').next().unwrap().parse().unwrap();
    assert!(!project.expect(&format!("inspect s.json --at {step} -o out"), 0, "").contains("SIGABRT"));
    project.expect(&format!("inspect s.json --at {} -o out", step + 1), 0, &format!("stop only after {step} or"));
}

#[test]
#[ignore = "needs a C compiler, Python and namespaces"]
fn a_command_runs_at_any_moment() {
    let faults = ["kill n1 at 1s for 500ms", "pause n1 at 2s for 500ms", "isolate n1 at 2600ms for 300ms"];
    let project = crashing("command", "-DFATAL=99 -DHOW=0", json!({ "nodes": 2, "faults": faults }));
    let ask = "import socket; s = socket.create_connection(('n1', 7000), 1); s.send(b'none'); print(s.recv(9))";

    for (moment, node, code) in [
        ("500ms", "n1", 0),
        ("500ms", "n2", 0),
        ("1200ms", "n1", 1),
        ("2200ms", "n1", 1),
        ("2200ms", "n2", 1),
        ("2700ms", "n2", 1),
        ("end", "n2", 0),
    ] {
        let ran = inspect(&project, &format!("--at {moment} --node {node}"), &["python3", "-c", ask]);
        assert_eq!((ran.code, ran.out == "b'.'\n"), (code, code == 0), "{moment} on {node}: {}", ran.err);
    }

    let ran = inspect(&project, "--at 1200ms --node n1", &["sh", "-c", "printf '${a}\\0'; hostname >&2; exit 7"]);
    assert!((ran.code, &*ran.out) == (7, "${a}\0") && ran.err.starts_with("n1\n"), "{}", ran.err);
    assert!(ran.err.contains("without its server"), "{}", ran.err);

    for (options, command, part) in [
        ("--at 1s --node n1", "no-such-command", "not in `PATH`"),
        ("--at 1s --node n1 --timeout 2s", "sleep 3", "has not ended after 2s"),
        ("--at 1s", "true", "add `--node`"),
        ("--at 1s --node n3", "true", "expected n1 to n2"),
        ("--at 1h --node n1", "true", "the run ends at"),
        ("--at soon --node n1", "true", "expected a time"),
    ] {
        let ran = inspect(&project, options, &Vec::from_iter(command.split(' ')));
        assert!(ran.code == 2 && ran.err.contains(part), "{options}: {}", ran.err);
    }

    // Only an earlier inspection is replaced.
    std::fs::write(project.0.join("out/notes.txt"), "mine").unwrap();
    project.expect("inspect s.json --at 1s -o out", 2, "has other files");
    project.expect("inspect raft", 2, "runs no real programs");
}

#[test]
#[ignore = "needs Python and namespaces"]
fn a_maelstrom_program_can_be_inspected_too() {
    const ECHO: &str = r#"exec python3 -Suc '
import json, sys
for line in sys.stdin:
    m = json.loads(line); b = m["body"]
    open("seen", "a").write(b["type"] + "\n")
    b.update(type=b["type"] + "_ok", in_reply_to=b.pop("msg_id"))
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": b}))'"#;

    for page_cache in [false, true] {
        let config = json!({ "bin": "./echo", "workload": "echo", "page_cache": page_cache });
        let scenario = json!({
            "protocol": "maelstrom", "nodes": 1, "config": config, "run": { "for": "2s" },
            "faults": ["kill n1 at 1s for 500ms"], "workload": { "clients": 1, "think": "400ms" },
        });
        let project = Project::of("inside maelstrom", scenario, json!({})).with("echo", ECHO);

        project.expect("inspect s.json --at 300ms -o out", 0, "in `read`");
        assert_eq!(read(&project, "out/n1/files/seen"), "init\necho\n");
        assert_eq!(read(&project, "out/n1/disk/seen") == "init\necho\n", !page_cache);
        assert_eq!(inspect(&project, "--at 300ms", &["cat", "seen"]).out, "init\necho\n");
        assert_eq!(inspect(&project, "--at 1200ms", &["head", "-1", "seen"]).out, "init\n");
    }
}

#[test]
#[ignore = "needs Python, tshark and namespaces"]
fn tshark_reassembles_an_exchange_across_a_lost_packet() {
    let roles =
        json!({ "web": { "nodes": ["n1"], "command": "python3 ./web.py" }, "user": { "nodes": ["n2"], "tests": "t" } });
    let scenario = json!({
        "protocol": "servers", "nodes": 2, "config": { "roles": roles }, "network": { "loss": 0.15, "order": "fifo" },
        "workload": { "clients": 1, "think": "2s" }, "run": { "for": "20s" },
    });
    let project = Project::of("inside packets", scenario, json!({}));
    let fetch = format!("python3 '{}/web.py' fetch", project.0.display());
    let project = project.with("t/parallel_driver_fetch", &fetch);
    std::fs::write(project.0.join("web.py"), include_str!("servers/inside/web.py")).unwrap();

    // This is the first run that loses a part of the page, which the trace tells without our export.
    let loses_data = |seed: &u32| {
        let trace = project.expect(&format!("trace s.json --seed {seed} --about Data"), 0, "");
        trace.lines().any(|line| line.contains("port 80 to") && line.ends_with("(lost)"))
    };
    let seed = (0..20).find(loses_data).unwrap();
    project.expect(&format!("trace s.json --seed {seed} --format pcap -o all.pcap"), 0, "");
    project.expect(&format!("trace s.json --seed {seed} --format pcap --node n2 -o n2.pcap"), 0, "");

    let checks = "-o tcp.check_checksum:TRUE -o ip.check_checksum:TRUE -o tcp.reassemble_out_of_order:TRUE";
    let tshark = |options: &str| shell(&project, &format!("tshark {checks} {options}"));
    assert!(!tshark("-r all.pcap -Y 'tcp.analysis.retransmission && tcp.srcport == 80'").is_empty());
    assert_eq!(tshark("-r all.pcap -Y '_ws.malformed || tcp.checksum.status == 0 || ip.checksum.status == 0'"), "");

    let page: String = (0..6000).map(|number| format!("line {number}\n")).collect();
    for file in ["all", "n2"] {
        tshark(&format!("-r {file}.pcap -q --export-objects http,{file}"));
        assert!(read(&project, &format!("{file}/page")) == page, "{file}");
    }

    let first = project.expect(&format!("trace s.json --seed {seed} --about Syn"), 0, "Syn");
    let time = tshark("-r all.pcap -c 1 -T fields -e frame.time_epoch");
    assert!(first.contains(&time[..time.find('.').unwrap() + 7]), "{time} in {first}");
    project.expect("trace raft --format pcap", 2, "only the protocol `servers`");
}

#[test]
#[ignore = "needs a C compiler, Python and namespaces"]
fn a_trace_of_calls_has_paths_results_and_errors_and_changes_nothing() {
    let project = crashing("calls", "-DFATAL=3 -DHOW=0", json!({ "workload": { "mix": { "append": 1, "get": 1 } } }));
    let trace = project.expect("trace s.json --set config.trace_calls=true", 1, "");
    for part in [
        r#"openat(AT_FDCWD, "k1", O_WRONLY|O_CREAT|O_APPEND): returns 5"#,
        r#"write(5</run/node/k1>, " 1", 2): returns 2"#,
        r#"access("/etc/ld.so.preload"): fails with ENOENT (No such file or directory)"#,
        r#", 31): returns 5, with "k1 1\n""#,
    ] {
        assert!(trace.contains(part), "{part}");
    }

    let digest = |options: &str| {
        let report = project.expect(&format!("run s.json{options}"), 1, "digest");
        report.lines().find(|line| line.starts_with("digest")).unwrap().to_owned()
    };
    assert_eq!(digest(""), digest(" --set config.trace_calls=true"));
}
