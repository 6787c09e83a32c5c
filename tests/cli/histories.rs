//! Tests `check` with the formats and workloads of other tools.

use crate::{Ran, file, folder, splitbrain};

fn check(name: &str, text: impl AsRef<[u8]>, options: &str) -> Ran {
    let path = file(name, text);
    splitbrain(&["check", &path].into_iter().chain(options.split_whitespace()).collect::<Vec<_>>())
}

/// Writes the operations of one process as EDN: `write 1; read nil = 1`.
fn edn(operations: &str) -> String {
    let events = operations.split("; ").flat_map(|operation| {
        let (f, values) = operation.split_once(' ').unwrap();
        let (asked, result) = values.split_once(" = ").unwrap_or((values, values));
        [("invoke", asked), ("ok", result)]
            .map(|(kind, value)| format!("{{:process 0, :type :{kind}, :f :{f}, :value {value}}}\n"))
    });
    events.collect()
}

/// Options, a history, a right and a wrong value for its `?`, and a part of the report on the wrong one.
#[rustfmt::skip]
const WORKLOADS: &[[&str; 5]] = &[
    ["--initial 7", "read nil = ?", "7", "nil", "read: nil"],
    ["", "write 2; read nil = ?", "2", "[2]", "read: [2]"],
    ["", "write 99999999999999999999N; read nil = ?", "99999999999999999999N", "99999999999999999998N", "98"],
    ["--model multi-register", "txn [[:write :x 1]]; txn [[:read :x nil]] = [[:read :x ?]]", "1", "nil", "G-single"],
    ["--initial 0", "txn [[:r :x nil]] = [[:r :x ?]]", "0", "1", "thin-air-read"],
    ["", "append 1; append 2; read nil = ?", "[1 2]", "[2 1]", "violated"],
    ["", "read nil = {0 5, 1 5}; transfer {:from 0, :to 1, :amount 2}; read nil = {0 3, 1 ?}", "7", "5", "wrong-total"],
    ["", "read nil = {0 5, 1 5}; read nil = ?", "{0 0, 1 10}", "{0 -1, 1 11}", "negative-balance"],
    ["--negative-balances --initial 10", "read nil = {0 -1, 1 ?}", "11", "10", "wrong-total"],
    ["", "add 1; add 2; read nil = #{}; read nil = #{?}", "1 2", "2", "lost: 1 was"],
    ["", "add 1; read nil = #{?}", "1", "1 2", "unexpected"],
    ["--model set-full --consistency linearizable", "add 1; read nil = [?]; read nil = [1]", "1", "", "stale: 1 was"],
    ["", "add 2; add -1; read nil = ?", "1", "2", "too-high"],
    ["--initial 5", "add 2; read nil = ?", "7", "5", "too-low"],
    ["", "enqueue 1; enqueue 2; dequeue nil = 2; drain nil = [?]", "1", "", "lost"],
    ["", "generate nil = 1; generate nil = ?", "2", "1", "duplicate"],
    ["", "inc nil = 1; inc nil = 2; read nil = ?", "2", "1", "decrease"],
    ["", "inc nil; inc nil; read nil = ?", "2.0M", "900", "too-high"],
    ["", "enqueue [1 5]; enqueue [2 6]; dequeue [2 nil] = [2 ?]", "6", "5", "violated"],
    ["", "acquire [1 nil]; acquire [? nil]", "2", "1", "mutex"],
    ["", "write [[:w :x 1]]; read nil = [[:r :x ?]]", "1", "nil", "G-single"],
    ["--model multi-register", "write {:x 1}; write {:y 2}; read nil = {:x ?, :y 2}", "1", "nil", "G-single"],
    ["", "write [[:w 0 1]]; read [[:r 1 nil] [:r 0 nil]] = [[:r 0 ?] [:r 1 nil]]", "1", "nil", "G-single"],
    ["", r#"write 1 :exception [##NaN #'a/b "\u0000" #"\d"]; read nil = ?"#, "1", "2", "read: 2"],
    ["", "acquire nil = 2; release nil; acquire nil = ?", "3", "1", "violated"],
];

#[test]
fn each_workload_accepts_a_right_result_and_rejects_a_wrong_one() {
    let kafka = "send [[:send 0 7]] = [[:send 0 [0 7]]]; send [[:send 0 8]] = [[:send 0 [1 8]]]; \
                 send [[:send 0 9]] = [[:send 0 [2 9]]]; poll [[:poll]] = [[:poll {0 [[0 7] ?]}]]";
    let polls = [("[2 9]", "lost:"), ("[2 9]", "skipped:"), ("[2 9] [1 8]", "reordered-poll"), ("[3 7]", "duplicate:")];
    let polls = polls.map(|(wrong, says)| ["", kafka, "[1 8]", wrong, says]);
    for [options, history, right, wrong, says] in WORKLOADS.iter().chain(&polls) {
        let [right, wrong] = [right, wrong].map(|value| check("workloads", edn(&history.replace('?', value)), options));
        assert_eq!(right.code, 0, "{history}: {}{}", right.out, right.err);
        assert!(wrong.code == 1 && wrong.out.contains(says), "{history}: {}{}", wrong.out, wrong.err);
    }
    let unknown = check("workloads", edn("push 1; pop nil = 1"), "");
    assert!(unknown.code == 2 && unknown.err.contains("found pop, push"), "{}", unknown.err);
}

#[test]
fn data_that_was_never_read_does_not_pass() {
    let sent = "send [[:send 0 7]] = [[:send 0 [0 7]]]; poll [[:poll]] = [[:poll {}]]";
    for (history, code) in
        [("read nil = #{}; add 1", 4), ("drain nil = []; enqueue 1", 4), (sent, 5), ("read nil = {}", 5)]
    {
        assert_eq!(check("never-read", edn(history), "").code, code, "{history}");
    }
}

/// Returns a history in every format. A process writes 1 and then 2, and then reads `seen`.
fn formats(seen: &str) -> Vec<Vec<u8>> {
    let events = |form: &str, separator: &str| {
        let operations = [("write", "1"), ("write", "2"), ("read", seen)].into_iter();
        let event =
            |(f, value)| ["invoke", "ok"].map(|kind| form.replace("$t", kind).replace("$f", f).replace("$v", value));
        operations.flat_map(event).collect::<Vec<_>>().join(separator)
    };
    let json = r#"{"process":"c1","type":"$t","f":"$f","value":$v}"#;
    let dbcop =
        |kind, version| format!(r#"{{"events":[{{"{kind}":{{"variable":0,"version":{version}}}}}],"committed":true}}"#);
    let texts = [
        events("0\t:$t\t:$f\t$v", "\n"),
        events("INFO  jepsen.util - 0\t:$t\t:$f\t$v", "\n"),
        events("INFO [2020-04-17 14:28:24,413] jepsen worker 3 - jepsen.util 0\t:$t\t:$f\t$v", "\n"),
        events("2024-08-10 07:24:27,635{GMT}\tINFO\t[jepsen worker 3] jepsen.util: 0\t:$t\t:$f\t$v", "\n"),
        events("#jepsen.history.Op{:process \"a\", :type :$t, :f :$f, :value $vN}", "\r\n"),
        events("[0 :$t :$f $v]", "\n"),
        format!("({})", events("{:process 0 :type :$t :f :$f :value $v}", " ")),
        events(json, "\n"),
        format!("[{}]", events(json, ",")),
        format!("w(1,1,0,0)\nw(1,2,0,1)\nr(1,{seen},0,2)\n"),
        format!("[x:=1] [x:=2] [x=={seen}]\n"),
        format!("[[{},{},{}]]", dbcop("Write", "1"), dbcop("Write", "2"), dbcop("Read", seen)),
    ];
    // Five parameters, a comment, two dates, one session, and three transactions with one step each.
    let date = u64::from_le_bytes(*b"2020-1-1");
    let mut bincode = [0, 1, 1, 3, 1, 0, 8, date, 8, date, 1, 3].map(u64::to_le_bytes).concat();
    for (is_write, value) in [(1, 1), (1, 2), (0, seen.parse::<u64>().unwrap())] {
        bincode.extend([&1_u64.to_le_bytes()[..], &[is_write], &[0; 8], &value.to_le_bytes(), &[1, 1]].concat());
    }
    texts.into_iter().map(String::into_bytes).chain([bincode]).collect()
}

#[test]
fn every_format_keeps_its_verdict_when_it_is_converted() {
    for (seen, code) in [("2", 0), ("1", 1)] {
        for text in formats(seen) {
            let ran = check("formats", &text, "");
            assert_eq!(ran.code, code, "{}\n{}{}", String::from_utf8_lossy(&text), ran.out, ran.err);
            for option in ["--convert edn", "--convert jsonl"] {
                let converted = check("formats", &text, option).out;
                assert_eq!(check("formats", &converted, "").code, code, "{converted}");
                assert_eq!(check("formats", &converted, option).out, converted);
            }
        }
    }
}

#[test]
fn damaged_files_cause_no_panic() {
    use splitbrain_consistency::format::Reader;
    let is_read = |bytes: &[u8]| Reader::new(bytes, None).and_then(|mut reader| reader.batch()).is_ok();
    for text in formats("1") {
        let mut rejected = 0;
        for place in 0..text.len() {
            for inserted in ["é", "\"", "[", "}", "#", "\\", "-", "99999999999999999999"] {
                rejected += usize::from(!is_read(&[&text[..place], inserted.as_bytes(), &text[place + 1..]].concat()));
            }
            rejected += usize::from(!is_read(&text[..place]));
        }
        assert!(rejected > text.len() / 4, "{}", String::from_utf8_lossy(&text));
    }
}

#[test]
fn a_long_file_keeps_its_line_numbers_and_respects_the_memory_limit() {
    let writes: String = (0..20_000).map(|value| edn(&format!("txn [[:w \"}}]\" {value}]]"))).collect();
    let text = format!("[{writes}{}]", edn("txn [[:r \"}]\" nil]] = [[:r \"}]\" 19998]]"));
    let ran = check("long-history", &text, "");
    assert!(ran.code == 1 && ran.out.contains("T20001 (process 0, lines 40001 and 40002)"), "{}{}", ran.out, ran.err);
    assert_eq!(check("long-history", &text, "--memory 1MB").code, 4);
    assert_eq!(check("long-history", &text, "--steps 10").code, 4);
}

#[test]
fn a_store_directory_is_checked_and_its_cycle_is_drawn() {
    let store = folder("store");
    let [directory, dot] = ["", "cycle.dot"].map(|name| store.join(name).display().to_string());
    assert!(splitbrain(&["check", &directory]).err.contains("a directory without a history"));
    let history = edn("txn [[:w :x 1]]; txn [[:w :x 2]]; txn [[:r :x nil]] = [[:r :x 1]]");
    std::fs::write(store.join("history.edn"), history).unwrap();
    let ran = splitbrain(&["check", &directory, "--consistency", "causal", "--dot", &dot]);
    assert!(ran.code == 1 && ran.out.contains("--ww-->"), "{}{}", ran.out, ran.err);
    assert!(std::fs::read_to_string(dot).unwrap().contains("a0_1 -> a0_0 [label=\"ww\""));
}

#[test]
fn unknown_lines_are_counted_unless_they_are_the_majority() {
    let log = "0\t:invoke\t:read\tnil\n0\t:ok\t:read\tnil\n";
    assert_eq!(check("unknown-lines", format!("{log}what?\n"), "--json").json()[0]["unknown_lines"], 1);
    assert!(check("unknown-lines", format!("{log}a\nb\nc\n"), "").err.contains("3 of 5 lines are unknown"));
}

/// The first megabyte of a file decides how it is read. The rest can prove that wrong.
#[test]
fn the_end_of_a_long_history_of_registers_counts_like_its_start() {
    let pairs: String = (0..20_000).map(|value| edn(&format!("write [:x {value}]"))).collect();
    let check = |end: &str| check("long-registers", format!("{pairs}{}", edn(end)), "");

    assert_eq!(check("read [:x nil] = [:x 19999]").code, 0);
    let stale = check("read [:x nil] = [:x 19998]");
    assert!(stale.code == 1 && stale.out.contains("40002"), "{}{}", stale.out, stale.err);

    // This read has no key, so the pairs were the values of one register.
    let whole = check("write [:y 0]; read nil = [:y 0]");
    assert!(whole.code == 0 && whole.out.contains("1 object"), "{}{}", whole.out, whole.err);
    assert_eq!(check("write [:y 0]; read nil = [:x 19999]").code, 1);

    let wrong = check("jump [:x 1]");
    assert!(wrong.code == 2 && wrong.err.contains(":40001:"), "{}", wrong.err);
}

/// Each round has two overlapping writes. Only the read after them shows their order.
#[test]
fn a_long_history_of_register_transactions_is_decided() {
    let round = |round: u32, seen: u32| {
        let write = |kind, process| {
            format!("{{:process {process}, :type :{kind}, :f :txn, :value [[:w :x {}]]}}\n", round * 2 + process)
        };
        let read = edn(&format!("txn [[:r :x nil]] = [[:r :x {seen}]]"));
        [write("invoke", 0), write("invoke", 1), write("ok", 0), write("ok", 1), read].concat()
    };
    let history = |seen: &dyn Fn(u32) -> u32| (0..10_000).map(|one| round(one, seen(one))).collect::<String>();

    let right = check("long-transactions", history(&|round| round * 2 + round % 2), "");
    assert_eq!(right.code, 0, "{}{}", right.out, right.err);
    let stale = check("long-transactions", history(&|round| round * 2 - u32::from(round == 7_000)), "");
    assert_eq!(stale.code, 1, "{}{}", stale.out, stale.err);
}

#[test]
fn the_error_for_a_date_gives_no_advice_that_drops_the_times() {
    let date = |second| format!("Fri Jan 31 10:00:0{second} CET 2025");
    let write =
        serde_json::json!({ "process": 0, "type": "ok", "f": "write", "value": 1, "start": date(1), "end": date(2) });
    let ran = crate::splitbrain(&["check", &crate::file("named-zone", format!("{write}\n"))]);
    assert!(ran.code == 2 && ran.err.contains("UTC or an offset") && !ran.err.contains("--order"), "{}", ran.err);
}
