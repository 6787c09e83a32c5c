//! Tests `check` with histories as real tools and people produce them. It must read them, and never guess silently.

use crate::{Ran, as_saved, file, folder, splitbrain};
use flate2::write::GzEncoder;
use std::io::Write;

/// Process 1 reads 1 after process 0 has written 2.
const STALE: &str = "0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :write 2\n0 :ok :write 2\n\
                     1 :invoke :read nil\n1 :ok :read 1\n";

/// Checks a history, and requires an exit code and a part of the output.
#[track_caller]
pub fn check(history: impl AsRef<[u8]>, options: &[&str], code: i32, part: &str) -> Ran {
    let path = file(std::thread::current().name().unwrap().rsplit(':').next().unwrap(), &history);
    let ran = splitbrain(&[&["check", &path], options].concat());
    let shown = String::from_utf8_lossy(history.as_ref());
    assert!(ran.code == code && (ran.out.contains(part) || ran.err.contains(part)), "{shown}{}{}", ran.out, ran.err);
    ran
}

/// Converts lines such as `0 ok read 1 40` to JSON lines. The last word is the time.
pub fn timed(lines: &str) -> String {
    let event = |line: &str| {
        let [process, kind, f, value, time] = line.split_whitespace().collect::<Vec<_>>()[..] else { panic!("{line}") };
        format!("{{\"process\":{process},\"type\":\"{kind}\",\"f\":\"{f}\",\"value\":{value},\"time\":{time}}}\n")
    };
    lines.split(';').map(event).collect()
}

fn gzip(text: &str) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), flate2::Compression::fast());
    encoder.write_all(text.as_bytes()).unwrap();
    encoder.finish().unwrap()
}

#[test]
fn a_value_that_nobody_wrote_is_a_violation_with_a_hint() {
    let edn = "[0 :invoke :txn [[:r :x nil]]]\n[0 :ok :txn [[:r :x 77]]]\n\
               [1 :invoke :txn [[:w :x 1]]]\n[1 :ok :txn [[:w :x 1]]]\n";
    let register = "0 :invoke :read nil\n0 :ok :read 77\n";
    for history in [edn, "[x:=1]\n---\n[x==77]\n", "w 3 1\n=====\nr 3 77\n", "w(3,1,0,0)\nr(3,77,1,1)\n", register] {
        check(history, &[], 1, "nobody wrote 77: use `--initial 77`");
        check(history, &["--initial", "77"], 0, "holds");
    }

    let two = "[x==5 y==6]\n";
    check(two, &["--initial", "5"], 1, "nobody wrote");
    check(two, &["--unknown-initial"], 0, "holds");
    check("[x==5]\n[x==6]\n", &["--unknown-initial"], 1, "thin-air-read");
    assert!(!check(STALE, &[], 1, "violated").out.contains("--initial"));
}

#[test]
fn only_in_dbcop_an_unwritten_zero_is_the_initial_value() {
    check("[x==0 x:=1]\n---\n[x==1]\n", &[], 0, "holds");
    check("[x==0]\n[x:=0]\n", &[], 1, "violated");
    check("r 3 0\n", &[], 1, "nobody wrote 0");
}

#[test]
fn a_missing_value_is_an_error_that_names_the_other_fields() {
    let json = timed("0 invoke write 1 1; 0 ok write 1 2").replace("value", "data");
    check(json, &[], 2, ":1: `value` is missing: expected it in the `invoke` of a `write`, even if it is nil");
    let edn = "{:process 0, :type :invoke, :f :read}\n{:process 0, :type :ok, :f :read, :seen 3}\n";
    assert!(check(edn, &[], 2, ":2: `:value` is missing").err.contains(":seen"));
    check("{:process 0, :type :ok, :f :write, :v 3}\n", &[], 2, ":1: `:value` is missing");
    let own = r#"{"process":0,"type":"invoke","op":"get k1"}"#;
    check(format!("{own}\n{}\n", own.replace("invoke", "ok")), &[], 2, ":2: `value` is missing");

    // These values would say nothing.
    let short = "{:type :invoke, :f :write, :value 3}\n{:type :ok, :f :write}\n\
                 {:type :invoke, :f :read}\n{:type :info, :f :read}\n\
                 {:process 1, :type :invoke, :f :read}\n{:process 1, :type :ok, :f :read, :value 3}\n";
    check(short, &[], 0, "holds");
}

#[test]
fn times_that_contradict_the_lines_are_refused_or_sorted() {
    for (events, by_time, by_lines) in [
        ("1 invoke read null 30; 1 ok read null 40; 0 invoke write 1 10; 0 ok write 1 20", 1, 0),
        ("0 invoke write 1 30; 0 ok write 1 40; 1 invoke read null 10; 1 ok read null 20", 0, 1),
        // The operations overlap in one of the two orders.
        ("0 invoke write 1 10; 0 ok write 1 90; 1 invoke read null 50; 1 ok read null 60", 0, 1),
        ("1 invoke read null 30; 0 invoke write 1 10; 0 ok write 1 20; 1 ok read null 40", 1, 0),
        // Equal times prove no order.
        ("0 invoke write 1 1; 0 ok write 1 5; 1 invoke read null 5; 1 ok read null 6; 2 invoke read null 2", 0, 1),
        ("1 invoke read null 3; 1 ok read null 3.5; 0 invoke write 1 1.25; 0 ok write 1 2", 1, 0),
    ] {
        let history = timed(events);
        assert!(check(&history, &[], 2, "the times contradict the order").err.contains("--order time"));
        check(&history, &["--order", "time"], by_time, "linearizable");
        check(&history, &["--order", "lines"], by_lines, "linearizable");
    }

    let log = "2024-03-05 10:00:03 1 :invoke :read nil\n2024-03-05 10:00:04 1 :ok :read nil\n\
               2024-03-05 10:00:01 0 :invoke :write 1\n2024-03-05 10:00:02 0 :ok :write 1\n";
    check(log, &[], 2, ":4: the times contradict");
    check(log, &["--order", "time"], 1, "violated");
    for other in ["2024/03/05 10:00:0", "10:00:0", "Mar  5 10:00:0", "17 170963280"] {
        check(log.replace("2024-03-05 10:00:0", other), &[], 2, ":4: the times contradict");
    }
    let json = timed("1 invoke read null 3; 1 ok read null 4; 0 invoke write 1 1; 0 ok write 1 2");
    for field in ["@timestamp", "Time", "time_ms", "t", "index"] {
        check(json.replace("time", field), &[], 2, ":4: the times contradict");
    }
    check(STALE, &["--order", "time"], 2, ":1: this event cannot be sorted by time");
}

/// Threads of older versions of Jepsen read the clock before they wait for their turn to record an event.
#[test]
fn a_small_disorder_that_does_not_matter_is_only_mentioned() {
    let history = timed("0 invoke write 1 10; 0 ok write 1 21; 1 invoke read null 20; 1 ok read 1 30");
    check(history, &[], 0, "by lines, although line 3 has an earlier time");
}

#[test]
fn what_is_not_checked_is_mentioned() {
    let json = timed("0 invoke write 1 1; 0 ok write 1 1; 1 invoke read null 2; 1 ok read 1 2");
    check(json.replace("time", "trace"), &[], 0, "ignored    trace: `--field`");
    check(timed("0 ok write 1 1; 1 ok read null 2"), &[], 4, "the history has no `invoke`");
    let log: String = STALE.lines().map(|line| format!("INFO jepsen.util - {line}\n")).collect();
    check(log.replace("1 :ok :read 1", "1"), &[], 5, "1 unknown line; the first is line 6");
}

#[test]
fn a_whole_number_may_have_a_point() {
    check(timed("0 invoke write 3 1; 0.0 ok write 3.0 2; 1 invoke read null 3; 1 ok read 3.0 4"), &[], 0, "holds");
}

#[test]
fn a_guessed_model_is_printed_with_its_alternative() {
    let read = |value: u32| format!("1 :invoke :read nil\n1 :ok :read {value}\n");
    let late = "0 :invoke :add 3\n0 :ok :add 3\n".to_owned() + &read(0);
    check(&late, &[], 1, "the model `counter` is a guess: use `--model eventual-counter`");
    assert!(check(&late, &["--json"], 1, "").json()[0]["assumptions"][0].as_str().unwrap().contains("is a guess"));
    assert!(!check(&late, &["--model", "counter"], 1, "violated").out.contains("is a guess"));
    check(&late, &["--model", "eventual-counter"], 4, "no read is marked as final");
    check(late + &read(3), &["--model", "eventual-counter"], 0, "holds");

    check("0 :invoke :dequeue nil\n0 :ok :dequeue 1\n", &[], 1, "`--model total-queue`");
    check("0 :invoke :acquire nil\n0 :ok :acquire nil\n", &[], 0, "`--model lock`");
    let skew = "[x==? y:=1]\n---\n[y==? x:=1]\n";
    check(skew, &[], 1, "is a guess: name what the system promises with `--consistency`");
    assert!(!check(skew, &["--consistency", "serializable"], 1, "violated").out.contains("is a guess"));
}

#[test]
fn logs_may_have_other_fields_and_colours() {
    for prefix in [
        "17\t1709632800\t",
        "[10:00:00] [INFO] client - ",
        "2024-03-05T10:00:00.1Z ",
        "  ",
        "control-1  | INFO [2024-03-05 10:00:00,123] jepsen worker 0 - jepsen.util ",
        "\x1b[1;34mINFO\x1b[0m [jepsen worker 0] \x1b[36mjepsen.util\x1b[m: \x1b[32m",
    ] {
        let log: String = STALE.lines().map(|line| format!("{prefix}{line}\x1b(B\x1b[0m\x1b[K\n")).collect();
        check(&log, &[], 1, "jepsen-log, 3 operations");
        check(log.replace(":read 1", ":read 2"), &[], 0, "holds");
    }

    check(format!("([{}])", STALE.trim().replace('\n', "] ; next\n [")), &[], 1, "edn, 3 operations");

    // A message that quotes an event is no event.
    let log: String = STALE.lines().map(|line| format!("INFO jepsen.util - {line}\n")).collect();
    check(log + "WARN jepsen.core - cannot explain 1 :ok :read 1\n", &[], 1, "3 operations");
}

#[test]
fn errors_may_follow_a_space_and_have_many_lines() {
    let details = "no answer from the server\n".repeat(20);
    for error in [" :timeout\n", " [:refused \"n1\"] (unclosed\n", &format!("\tfailed:\n{details}")] {
        let history = format!("0 :invoke :write [7 8]\n0 :info :write [7 8]{error}1 :invoke :read [7 nil]\n");
        assert!(!check(history + "1 :ok :read [7 8]\n", &[], 0, "holds").out.contains("skipped"), "{error}");
    }

    // A broken event must not pass as a part of an error.
    let broken = "0 :invoke :write 7\n0 :info :write 7 :timeout\np :ok read\n";
    check(broken, &[], 2, ":3: ");
    check("0 :invoke :read nil\n0 :ok :read 7 8\n", &[], 2, "more than one value");
}

#[test]
fn another_encoding_is_an_error() {
    let log = [STALE.as_bytes(), b"Caused by: \xd5\xd2\xb2\xbb\n"].concat();
    check(&log, &[], 2, ":7: found the byte 0xd5, expected text in UTF-8");
    check(
        ["\n".repeat(1 << 19).as_bytes(), STALE.as_bytes(), &[b'\n'; 1 << 20], b"\xe4 \n"].concat(),
        &[],
        2,
        ":1572871: found",
    );
    check(STALE.replace('\n', "\r"), &[], 2, "found lines that end in CR");
    check(Vec::from_iter(STALE.encode_utf16().flat_map(u16::to_le_bytes)), &[], 2, "with a byte order mark");
}

#[test]
fn every_format_may_be_saved_in_any_way() {
    let edn: String = STALE.lines().map(|line| format!("[{line}] ; an event\n")).collect();
    let json = timed("0 invoke write 1 1; 0 ok write 1 2; 1 invoke read null 3; 1 ok read null 4");
    let awdit = "w 0 0\n=====\nr 0 0\nw 0 1\n-----\nr 0 1\n=====\nr 0 0\nw 0 2\n";
    for history in [STALE, &edn, &json, awdit, "[x:=1]\n[x==?]\n"] {
        let plain = check(history, &[], 1, "violated").out;
        let (first, second) = history.split_at(history.find('\n').unwrap() + 1);
        let joined = format!("\u{feff}{first}\u{feff}{second}").into_bytes();
        for saved in as_saved(history).into_iter().chain([gzip(history), [gzip(first), gzip(second)].concat(), joined])
        {
            assert_eq!(check(saved, &[], 1, "").out, plain);
        }
    }
    check(awdit, &["--consistency", "causal"], 0, "awdit, 4 operations");
    check("w 0 0\nx 1 1\n", &[], 2, ":2: `x 1 1` is not a step");
    check(&gzip(STALE)[..30], &[], 2, "cannot be read");
    check(b"\x28\xb5\x2f\xfd", &[], 2, "convert or unpack the file");
}

#[test]
fn a_store_without_a_latest_run_is_checked_completely() {
    let store = folder("whole-store");
    let put = |path: &str, content: &[u8]| {
        std::fs::create_dir_all(store.join(path).parent().unwrap()).unwrap();
        std::fs::write(store.join(path), content).unwrap();
    };
    put("lin-kv/1/history.txt.gz", &gzip(&STALE.replace(":read 1", ":read 2")));
    put("lin-kv/2/history.edn", b"");
    put("lin-kv/2/jepsen.log", STALE.as_bytes());
    put("lin-kv/2/independent/0/history.txt", STALE.as_bytes());
    let verdicts = || {
        let results = splitbrain(&["check", store.to_str().unwrap(), "--json"]).json();
        results.as_array().unwrap().iter().map(|one| one["verdict"].to_string()).collect::<Vec<_>>().join(" ")
    };
    assert_eq!(verdicts(), r#""pass" "violated""#);
    put("latest/history.txt", STALE.as_bytes());
    assert_eq!(verdicts(), r#""violated""#);
}
