//! Histories of other tools: `check` uses each field that can decide the verdict, or refuses the file.

use crate::real_histories::{check, timed};
use serde_json::{Value, json};

/// Correct if its last words are keys, and a stale read otherwise.
const TWO_KEYS: &str = "0 invoke write 1 7; 0 ok write 1 7; 0 invoke write 2 8; 0 ok write 2 8; \
                        1 invoke read null 7; 1 ok read 1 7";

fn lines(events: impl IntoIterator<Item = Value>) -> String {
    events.into_iter().map(|event| format!("{event}\n")).collect()
}

fn changed(history: &str, change: impl Fn(Value) -> Value) -> String {
    lines(history.lines().map(|line| change(serde_json::from_str(line).unwrap())))
}

#[test]
fn clients_under_other_names_stay_apart() {
    let theft = timed("1 invoke acquire null 1; 1 ok acquire null 2; 2 invoke release null 3; 2 ok release null 4");
    let lagging = timed("0 invoke write 1 1; 0 ok write 1 2; 1 invoke read null 3; 1 ok read null 4");
    for (history, model, code) in [(theft, "--model=lock", 1), (lagging, "--consistency=sequential", 0)] {
        for name in ["client", "p", "proc", "ClientId", "thread_id", "Process"] {
            check(history.replace("process", name), &[model], code, &format!("{name} as process"));
        }
        for name in ["who", "node"] {
            let history = history.replace("process", name);
            check(&history, &[model], 2, &format!("--field process={name}"));
            check(&history, &[model, "--field", &format!("process={name}")], code, "as process");
            check(&history, &[model, "--ignore-field", name], 1 - code, "operations");
        }
    }

    let overlapping = timed("0 invoke write 1 1; 1 invoke read null 2; 1 ok read 1 3");
    check(overlapping.replace("process", "who"), &[], 2, "no `process`, but `who`");
    check(&overlapping, &["--field", "process=who"], 2, "no event has a field `who`");
    assert!(!check(overlapping.replace("\"process\":1", "\"process\":\"1\""), &[], 0, "holds").out.contains("1000000"));
}

#[test]
fn keys_under_other_names_and_inside_values_stay_apart() {
    let history = timed(TWO_KEYS);
    check(history.replace("time", "Key"), &[], 0, "Key as key");
    check(history.replace("time", "shelf"), &[], 2, "--field key=shelf");
    check(history.replace("time", "shelf"), &["--field", "key=shelf"], 0, "holds");
    // The read returns the value of the other key.
    check(timed(&TWO_KEYS.replace("read 1", "read 2")).replace("time", "path"), &[], 2, "--field key=path");

    let inside = changed(&history, |mut event| {
        event["value"] = json!({ "key": event["time"].take(), "value": event["value"] });
        event
    });
    check(&inside, &[], 0, "value.key as key");
    check(inside.replace("\"key\":8", "\"key\":7"), &[], 1, "violated");
    check(inside.replace("key", "id"), &[], 2, "--field key=value.NAME");
    check(inside.replace("key", "id"), &["--field", "key=value.id"], 0, "holds");
}

#[test]
fn times_under_other_names_are_compared_with_the_lines() {
    let joined = timed("1 invoke read null 3; 1 ok read null 4; 0 invoke write 1 1; 0 ok write 1 2");
    for name in ["wall_ms", "mono_ns", "timeNanos"] {
        check(joined.replace("time", name), &[], 2, "the times contradict");
    }
    check(joined.replace("time", "tick"), &[], 2, "--field time=tick --order time");
    check(joined.replace("time", "tick"), &["--field", "time=tick", "--order", "time"], 1, "violated");
}

/// A read of 1 that begins at this time, and writes of 1 and then 2 that end at 15. The read has the first line.
fn whole(read_at: u64) -> String {
    let operations = [(2, "get", 1, read_at), (0, "put", 1, 0), (1, "put", 2, 10)];
    lines(operations.map(|(process, f, value, at)| {
        json!({ "process": process, "type": "ok", "f": f, "value": value, "start": at, "end": at + 5 })
    }))
}

#[test]
fn a_line_can_be_a_whole_operation() {
    for (history, code) in [(whole(15), 0), (whole(16), 1)] {
        check(&history, &[], code, "3 operations");
        check(
            history.replace("start", "call_ns").replace("end", "ReturnTime").replace("\"f\"", "\"op\""),
            &[],
            code,
            "op as f",
        );

        let unknown = history.replace("start", "t0").replace("end", "t1");
        check(&unknown, &[], 2, "--field start=NAME,end=NAME");
        check(&unknown, &["--field", "start=t0,end=t1"], code, "t0 as start");

        let nest = |times: fn(Value, Value) -> Value| {
            changed(&history, |mut line| {
                let fields = line.as_object_mut().unwrap();
                line["when"] = times(fields.remove("start").unwrap(), fields.remove("end").unwrap());
                line
            })
        };
        let (map, pair) =
            (nest(|from, to| json!({ "t": { "from": from, "to": to } })), nest(|from, to| json!([from, to])));
        for (nested, paths) in [(map, "start=when.t.from,end=when.t.to"), (pair, "start=when.0,end=when.1")] {
            check(&nested, &[], 2, "--field start=when.PART,end=when.PART");
            assert!(!check(&nested, &["--field", paths], code, "as start").out.contains("ignored"));
        }

        let porcupine = changed(&history, |line| {
            let text = |f: &str| if line["f"] == f { line["value"].to_string() } else { String::new() };
            json!({
                "ClientId": 0, "Input": { "Op": line["f"], "Key": "x", "Value": text("put") },
                "Call": line["start"], "Output": { "Value": text("get") }, "Return": line["end"],
            })
        });
        check(&porcupine, &[], code, "Input.Key as key");
        check(porcupine.replace("\"get\"", "0").replace("\"put\"", "1"), &[], code, "3 operations");
        check(porcupine.replace("\"Op\"", "\"Range\""), &[], 2, "Porcupine");
    }

    let untyped = whole(16).replace(",\"type\":\"ok\"", "");
    check(&untyped, &[], 1, "violated");
    check(untyped.replace("\"end\":15", "\"end\":null"), &[], 0, "holds");
    check(untyped.replace("\"end\":15", "\"end\":15,\"error\":\"timeout\""), &[], 0, "holds");
    check(untyped.replace("\"end\":15", "\"end\":15,\"error\":\"<nil>\""), &[], 1, "violated");
    check(untyped.replace("\"end\":15", "\"end\":15,\"acked\":false"), &[], 2, "whether `acked`");
    check(untyped.replace("\"end\":15", "\"end\":15,\"tenant\":1"), &[], 2, "--field key=tenant");
    check(untyped.replace("\"end\":15", "\"end\":9"), &[], 2, ":3: `end` is `9`");
}

#[test]
fn capitals_and_a_last_line_that_is_cut_off_are_read() {
    let stale = timed("0 Invoke Put 1 1; 0 OK Put 1 2; 1 invoke GET null 3; 1 ok GET null 4");
    check(stale.replace("GET\",\"value\":null", "Get\",\"value\":1"), &[], 0, "holds");
    check(format!("{stale}{{\"process\":0,\"ty"), &[], 1, "line 5, the last one");
    check(format!("{stale}{{\"process\":0,\"ty\n{stale}"), &[], 2, "expected an event");
    check("[0 :invoke :read nil]\n[0 :ok :read nil]\n[0 :inv", &[], 0, "line 3, the last one");
}

#[test]
fn a_value_that_no_write_explains_gets_its_likely_cause() {
    let read = "1 :invoke :read nil\n1 :ok :read 4\n";
    check(format!("{read}0 :invoke :write 4\n0 :ok :write 4\n"), &[], 1, "before it was read: use `--initial 4`");
    let failed = check(format!("0 :invoke :write 4\n0 :fail :write 4\n{read}"), &[], 1, "`:fail` on line 2");
    assert!(failed.out.contains("`:info`"));
    let typed = check(format!("0 :invoke :write \"4\"\n0 :ok :write \"4\"\n{read}"), &[], 1, "but the text \"4\"");
    assert!(!typed.out.contains("--initial"));
}

#[test]
fn transactions_that_overwrite_what_they_read_from_each_other_are_a_write_cycle() {
    let history = "[0 :ok :txn [[:w :x 1] [:r :y 1] [:w :y 2]]]\n[1 :ok :txn [[:w :y 1] [:r :x 1] [:w :x 2]]]\n";
    let model = "--consistency=read-uncommitted";
    check(history, &[model], 0, "holds");
    check(history, &[model, "--wfr-keys"], 1, "G0");
    check(history.replace(" [:w :x 2]", ""), &[model, "--wfr-keys"], 0, "holds");
}

#[test]
fn without_a_type_no_sign_of_a_failure_is_ignored() {
    // The read returns the second write, which has the other value of the field.
    let with = |name: &str, usual: Value, other: Value| {
        changed(&whole(16), |mut line| {
            line.as_object_mut().unwrap().remove("type");
            line[name] = if line["process"] == 1 { other.clone() } else { usual.clone() };
            line["value"] = json!(if line["process"] == 0 { 1 } else { 2 });
            line
        })
    };
    check(with("ok", json!(true), json!(false)), &[], 2, "--field type=ok");
    check(with("ok", json!(true), json!(false)), &["--field", "type=ok"], 1, "violated");
    check(with("code", json!(200), json!(409)), &[], 2, "whether `code`");
    check(with("result", json!("ok"), json!("fail")), &[], 2, "whether `result`");
    check(with("exception", json!(null), json!("Timeout")), &[], 0, "exception as error");
    check(with("host", json!("a"), json!("a")), &[], 0, "holds");
}

#[test]
fn a_missing_key_mixed_units_and_a_wrapped_result_hide_nothing() {
    let history = |field: &str, value: Value| {
        lines([
            json!({ "client": 0, "op": "write", "value": 1, "start": 10, "end": 20 }),
            json!({ "client": 1, "op": "read", "result": 1, "start": 30, "end": 40 }),
            json!({ "client": 1, "op": "read", field: value, "start": 50, "end": 60 }),
        ])
    };
    check(history("error", json!("Key not found")), &[], 1, "violated");
    check(history("error", json!("leader not found")), &[], 0, "holds");

    let mixed = history("result", json!(1)).replace("start", "start_ms").replace("end", "end_ns");
    check(mixed, &[], 2, "expected times in one unit");

    let wrapped =
        history("result", json!({ "data": 1, "version": 7 })).replace(r#""result":1"#, r#""result":{"data":1}"#);
    check(&wrapped, &[], 1, "--field result=FIELD.data");
    check(&wrapped, &["--field", "result=result.data", "--ignore-field", "result"], 0, "holds");
}
