//! A failure of real programs on another host: what its file records, what `replay` restores, and `pack`.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::expect_in;
use super::inspection_of_servers::{crashing, debug, shell};
use super::servers::Project;
use super::{Ran, folder, program};
use flate2::Compression;
use flate2::write::GzEncoder;
use serde_json::{Value, json};
use std::io::Write;
use std::path::Path;

/// It answers with the word in a module and with the variable `LANG`, unless that word is `right` or `CALM` is set.
const ECHO: &str = r#"
import json, os, sys, word
for line in sys.stdin:
    m = json.loads(line); b = m["body"]
    if b["type"] == "echo" and word.WORD != "right" and "CALM" not in os.environ:
        b["echo"] = word.WORD + os.environ.get("LANG", "")
    b.update(type=b["type"] + "_ok", in_reply_to=b.pop("msg_id"))
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": b}), flush=True)
"#;

fn with(project: &Project, variables: &[(&str, &str)], command: &str) -> Ran {
    let mut program = program();
    program.env_clear().env("PATH", std::env::var_os("PATH").unwrap()).envs(variables.iter().copied());
    program.current_dir(&project.0).args(command.split(' ')).output().unwrap().into()
}

/// Returns a project with a module in `old/`, whose failure is `found.json`.
fn echo(name: &str, variables: &[(&str, &str)]) -> (Project, Value) {
    let config = json!({ "bin": "./echo", "workload": "echo" });
    let scenario = json!({ "protocol": "maelstrom", "nodes": 1, "config": config, "run": { "for": "100ms" } });
    let project = Project::of(&format!("travel {name}"), scenario, json!({}));
    let start = format!("exec python3 -S '{}/echo.py'", project.0.display());
    let project = project.with("echo", &start);

    std::fs::write(project.0.join("echo.py"), ECHO).unwrap();
    shell(&project, "mkdir old; echo 'WORD = \"wrong\"' >old/word.py");
    let modules = project.0.join("old");
    let all = [&[("PYTHONPATH", modules.to_str().unwrap())], variables].concat();
    assert_eq!(with(&project, &all, "sweep s.json --seeds 0..1 --failures f").code, 1);

    let text = shell(&project, "mv f/*.json found.json; cat found.json");
    (project, serde_json::from_str(&text).unwrap())
}

#[test]
#[ignore = "needs Python and namespaces"]
fn a_failure_file_has_no_secret_and_restores_its_variables() {
    let (project, file) = echo("variables", &[("LANG", "ja_JP"), ("TOKEN", "hunter2")]);
    assert!(!file.to_string().contains("hunter2") && !file.to_string().contains("TOKEN"));
    assert_eq!(file["host"]["variables"]["LANG"], "ja_JP");

    // Each of these would change the run, and the last one would hide the failure.
    for variables in [&[][..], &[("LANG", "C")], &[("TOKEN", "other"), ("CALM", "yes")]] {
        let replayed = with(&project, variables, "replay found.json --json");
        assert_eq!((replayed.code, &replayed.json()[0]["digest"]), (1, &file["digest"]), "{}", replayed.out);
        assert_eq!(with(&project, variables, "run found.json --json").json()["digest"], file["digest"]);
    }
}

#[test]
#[ignore = "needs Python and namespaces"]
fn a_recorded_variable_is_restored_even_if_programs_no_longer_inherit_it() {
    let (project, mut file) = echo("older", &[]);
    file["host"]["variables"]["PYTHONHOME"] = json!("/recorded");
    file["host"]["other_variables"] = json!(["TOKEN"]);
    std::fs::write(project.0.join("found.json"), file.to_string()).unwrap();

    let resolved = with(&project, &[("PYTHONHOME", "/recorded")], "validate found.json --resolved").json();
    assert_eq!(resolved["config"]["host"]["variables"]["PYTHONHOME"], "/recorded");
    assert!(with(&project, &[], "trace found.json").out.contains("PYTHONHOME = '/recorded'"));
}

#[test]
#[ignore = "needs Python and namespaces"]
fn replay_names_what_differs_and_tests_the_programs_of_today() {
    let (project, file) = echo("modules", &[("TOKEN", "hunter2")]);
    let files = file["host"]["files"].as_object().unwrap();
    assert!(files.contains_key("./old/word.py") && files.keys().any(|name| name.contains("libc.so")), "{files:?}");

    shell(&project, "echo 'WORD = \"worse\"' >old/word.py");
    let replayed = with(&project, &[], "replay found.json --json").json();
    let expected = ["`./old/word.py` differs from the recorded file"];
    assert_eq!((&replayed[0]["answer"], &replayed[0]["differences"]), (&json!("still fails"), &json!(expected)));

    // The recorded path still leads to the wrong module, but the user has a fixed one elsewhere.
    shell(&project, "echo 'WORD = \"wrong\"' >old/word.py; mkdir new; echo 'WORD = \"right\"' >new/word.py");
    let replayed = with(&project, &[("PYTHONPATH", project.0.join("new").to_str().unwrap())], "replay found.json");
    assert!(replayed.code == 0 && replayed.out.contains("`PYTHONPATH` is `"), "{}{}", replayed.out, replayed.err);
}

#[test]
#[ignore = "needs Python and namespaces"]
fn a_failure_that_goes_without_a_change_is_not_fixed() {
    // A failure file does not record the files that a program has missed.
    let (project, _) = echo("unchanged", &[]);
    let is_absent = format!("not os.path.exists('{}/calm')", project.0.display());
    std::fs::write(project.0.join("echo.py"), ECHO.replace("\"CALM\" not in os.environ", &is_absent)).unwrap();
    let modules = project.0.join("old");
    let first = [("PYTHONPATH", modules.to_str().unwrap())];
    assert_eq!(with(&project, &first, "sweep s.json --seeds 0..1 --failures g").code, 1);

    shell(&project, "touch calm");
    let replayed = with(&project, &[], "replay g --search 1");
    assert!(replayed.code == 4 && replayed.out.contains("no program has changed"), "{}", replayed.out);
}

#[test]
#[ignore = "needs Python and namespaces"]
fn the_current_directory_appears_under_the_recorded_path() {
    let project = Project::new("travel folder", "safe", json!({ "run": { "for": "1s" } }));
    let project = project
        .with("wrong", "sleep 0.5; python3 -Sc 'import os, sys; sys.exit(os.path.realpath(sys.argv[1]))' \"$0\"");
    let server =
        r#"--set config.command=["sh","-c","python3\u0020-S\u0020\"$0\"\u0020safe&\"$1\"","./store.py","./wrong"]"#;
    project.expect(&format!("sweep s.json --seeds 0..1 --failures f {server}"), 1, "travel folder/wrong");
    let file: Value = serde_json::from_str(&shell(&project, "cat f/*.json")).unwrap();

    // The recorded folder is still there at first, and then it is not.
    let other = Project(folder("travel moved").join("a/deeper/folder"));
    shell(&project, &format!("mkdir -p '{0}'; cp -a . '{0}'; rm wrong", other.0.display()));
    for _ in 0..2 {
        let replayed: Value = serde_json::from_str(&other.expect("replay f --json", 1, "")).unwrap();
        assert_eq!(replayed[0]["digest"], file["digest"], "{replayed}");
        let _ = std::fs::remove_dir_all(&project.0);
    }

    // No host has this folder, so the root must be replaced.
    shell(&other, &format!("sed 's|{}|/no-such-build/x|g' f/*.json >top.json", project.0.display()));
    other.expect("run top.json -o results", 1, "| /no-such-build/x/wrong");
    assert!(other.0.join("results").is_dir() && !Path::new("/no-such-build").exists());
}

#[test]
#[ignore = "needs a C compiler, Python and namespaces"]
fn another_reason_for_the_same_check_is_not_taken_for_the_recorded_one() {
    let project = crashing("reasons", "-DFATAL=3 -DHOW=0", json!({}));
    project.expect("sweep s.json --seeds 0..1 --failures f", 1, "signal 11");
    assert!(!project.expect("replay f", 1, "the run is the same").contains("; now "));

    shell(&project, "cc -pthread -o server crash.c -DFATAL=3 -DHOW=1");
    project.expect("replay f", 1, "; now n1 dies of signal 6");

    // A server that cannot start says nothing about the bug, in whichever folder.
    shell(&project, "cc -pthread -o server crash.c -DFATAL=0 -DHOW=0");
    let other = Project(folder("travel other reasons"));
    shell(&project, &format!("cp -a . '{}'", other.0.display()));
    for (project, command) in [(&project, "replay f"), (&other, "replay f"), (&other, "pack found.json")] {
        shell(project, "cp f/*.json found.json");
        project.expect(command, 2, "n1 does not start");
    }
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn programs_see_the_fixed_processor_if_the_host_can_show_it() {
    let project = Project::of("travel processor", json!({}), json!({}));
    let source = r#"#include <cpuid.h>
        unsigned a, b, c, d;
        int main(void) { __cpuid(1, a, b, c, d); return a == 0x306c3 && !(c & bit_AES) ? 7 : 8; }"#;
    std::fs::write(project.0.join("cpu.c"), source).unwrap();
    shell(&project, "cc -o cpu cpu.c");

    let flags = std::fs::read_to_string("/proc/cpuinfo").unwrap();
    let can_show = ["cpuid_fault", "avx2", "bmi2", "movbe"].iter().all(|flag| flags.contains(flag));
    project.expect("exec -- ./cpu", if can_show { 7 } else { 8 }, "");
    project.expect("exec --real-cpu -- ./cpu", 8, "");
}

/// Runs splitbrain as another user, in a root folder that has only itself, its libraries and `p.tar.gz`.
fn in_empty_root(project: &Project, command: &str) -> String {
    let own = env!("CARGO_BIN_EXE_splitbrain");
    let inside = format!(
        "mount -t tmpfs none empty; cd empty; mkdir dev proc sys old away; cp '{own}' ../p.tar.gz away
         for file in $(ldd '{own}' $(command -v unshare) | grep -o '/[^ :]*'); do cp --parents $file .; done
         cp $(command -v unshare) away/unshare; mount --rbind /dev dev; mount --rbind /proc proc
         $(PATH=$PATH:/usr/sbin:/sbin command -v pivot_root) . old; cd /away
         ./unshare --map-user 4321 --map-group 4321 ./splitbrain {command} || echo exit $?"
    );
    std::fs::write(project.0.join("inside.sh"), inside).unwrap();
    shell(project, "mkdir -p empty; env -i PATH=/usr/bin:/bin unshare -rm sh -e inside.sh 2>&1")
}

#[test]
#[ignore = "needs Redis, Python and namespaces"]
fn a_packed_failure_of_redis_repeats_where_redis_and_python_are_missing() {
    let config = json!({
        "command": "redis-server --appendonly yes", "driver": "splitbrain driver redis",
        "setup": "python3 -c 'import json; json.dump([], open(\"prepared\", \"w\"))'",
    });
    let scenario = json!({
        "protocol": "servers", "nodes": 1, "config": config, "run": { "for": "3s" }, "disk": { "sync": "1ms" },
        "faults": ["crash n1 at 1500ms for 100ms"], "workload": { "clients": 2, "think": "20ms" },
    });
    let project = Project::of("travel redis", scenario, json!({}));
    project.expect("sweep s.json --seeds 0..5 --failures f", 1, "new        f/");
    let file: Value =
        serde_json::from_str(&shell(&project, "cp $(ls f/* | head -1) found.json; cat found.json")).unwrap();

    let listed = project.expect("pack found.json -o p.tar.gz", 0, "redis-server");
    assert!(listed.contains("/json/"), "the set-up reads these\n{listed}");

    let replayed = in_empty_root(&project, "replay p.tar.gz --json");
    assert!(replayed.contains(file["digest"].as_str().unwrap()) && replayed.ends_with("exit 1\n"), "{replayed}");
}

#[test]
#[ignore = "needs a C compiler, Python, gdb and namespaces"]
fn a_packed_failure_can_be_inspected_after_its_program_has_gone() {
    let project = crashing("packed", "-g -DFATAL=3 -DHOW=0", json!({}));
    shell(&project, "echo hunter2 >secret.txt");
    project.expect("pack s.json -o p.tar.gz", 0, "/server\n");
    assert_eq!(shell(&project, "rm server driver.py; tar -xzOf p.tar.gz | grep -ac hunter2 || true"), "0\n");

    let elsewhere = Project(folder("travel elsewhere"));
    std::fs::copy(project.0.join("p.tar.gz"), elsewhere.0.join("p.tar.gz")).unwrap();
    let report = elsewhere.expect("inspect p.tar.gz", 0, "fail at ");
    // The second thread waits in the C library, which gdb must find to reach its caller.
    let shown = debug(&elsewhere, &report, "-ex 'p requests' -ex 'thread 2' -ex 'bt full' -ex 'info sharedlibrary'");
    assert!(["$1 = 3", "marker = 4711"].iter().all(|part| shown.contains(part)) && !shown.contains(" No "), "{shown}");

    elsewhere.expect("view p.tar.gz -o page.html", 0, "the page opens with its steps: n1 dies");
    assert!(elsewhere.0.join("page.html").is_file());
    assert_eq!(elsewhere.expect("replay p.tar.gz p.tar.gz", 1, "").matches("the run is the same").count(), 2);
    elsewhere.expect("inspect p.tar.gz -- cat k1", 2, "the archive lacks `cat`");
    shell(&elsewhere, "mkdir archives; cp p.tar.gz archives");
    elsewhere.expect("replay archives", 1, "archives/p.tar.gz still fails");
    elsewhere.expect("shrink p.tar.gz", 2, "this is a packed failure");

    shell(
        &project,
        "cc -pthread -o server crash.c -DFATAL=999 -DHOW=0; cp ../*elsewhere/p.tar.gz .; tar -xzf p.tar.gz",
    );
    std::fs::write(project.0.join("driver.py"), include_str!("servers/fixes/store.py")).unwrap();
    project.expect("pack failure.json", 2, "does not fail here");
}

/// Returns a tar file in gzip. A library would refuse to write these names.
fn archive(members: &[(&str, u8, &[u8])]) -> Vec<u8> {
    let mut gzip = GzEncoder::new(Vec::new(), Compression::fast());
    for (name, kind, content) in members {
        let mut header = [0; 512];
        header[..name.len()].copy_from_slice(name.as_bytes());
        header[124..135].copy_from_slice(format!("{:011o}", content.len()).as_bytes());
        header[156] = *kind;
        header[148..156].fill(b' ');
        let sum: u32 = header.iter().map(|byte| u32::from(*byte)).sum();
        header[148..155].copy_from_slice(format!("{sum:06o}\0").as_bytes());

        let padding = vec![0; content.len().next_multiple_of(512) - content.len()];
        gzip.write_all(&[&header[..], content, &padding].concat()).unwrap();
    }
    gzip.write_all(&[0; 1024]).unwrap();
    gzip.finish().unwrap()
}

#[test]
#[ignore = "needs namespaces"]
fn a_bad_archive_is_refused_and_writes_nothing() {
    let here = folder("travel bad archives");
    let outside = here.join("outside");
    let kind = |size: u64| json!({ "file": { "size": size, "modified": [0, 0] } });
    let file = |path: &Path, size: u64| json!({ "path": path, "kind": kind(size), "mode": 420 });
    let link = json!({ "path": "/link", "kind": { "link": { "target": here } }, "mode": 511 });
    let of = |list: Value, rest: &[(&str, u8, &[u8])]| {
        let list = list.to_string();
        archive(&[&[("failure.json", b'0', &b"{}"[..]), ("files.json", b'0', list.as_bytes())], rest].concat())
    };

    let one = json!([file(Path::new("/a"), 1)]);
    let whole = of(one.clone(), &[("root/a", b'0', b"x")]);
    let mut flipped = whole.clone();
    let checksum = flipped.len() - 6;
    flipped[checksum] ^= 1;

    for (bytes, part) in [
        (whole.clone(), "it has no failure file"),
        (whole[..whole.len() / 2].to_vec(), "damaged"),
        (whole[..whole.len() - 1].to_vec(), "damaged"),
        (flipped, "damaged"),
        (Vec::new(), "damaged"),
        (b"no archive".to_vec(), "damaged"),
        (archive(&[("../outside", b'0', b"x")]), "found `../outside`"),
        (of(one.clone(), &[]), "it ends before `root/a`"),
        (of(one.clone(), &[("root/a", b'2', b"")]), "expected the file"),
        (of(one.clone(), &[("root/a", b'0', b"xx")]), "the list says 1"),
        (of(one, &[("root/a", b'0', b"x"), ("../outside", b'0', b"x")]), "is not in its list"),
        (of(json!([file(Path::new("/a"), 5 << 30)]), &[]), "the limits are 4 GiB"),
        (of(json!([file(&Path::new("/..").join(outside.strip_prefix("/").unwrap()), 0)]), &[]), "leads outside"),
        (of(json!([file(Path::new("../outside"), 0)]), &[]), "leads outside"),
        (of(json!([link, file(Path::new("/link/outside"), 0)]), &[]), "leads outside"),
        (of(json!([link, file(Path::new("/link"), 0)]), &[]), "stands twice"),
        (of(json!([file(Path::new("/proc"), 0)]), &[]), "leads outside"),
    ] {
        std::fs::write(here.join("p.tar.gz"), bytes).unwrap();
        let error = expect_in(&here, "replay p.tar.gz", 2, part);
        assert!(error.contains("p.tar.gz is refused") && !outside.exists(), "{error}");
    }
}
