//! After the faults, a script must serve every kind of its requests. Those that wait for others are no false alarm.

use crate::{expect_in, folder};
use std::fs::{read_to_string, write};
use std::path::PathBuf;

fn with_protocol(test: &str, keys: &str) -> PathBuf {
    let folder = folder(&format!("script-requests-{test}"));
    write(folder.join("s.js"), format!("protocol({{ {keys} }});")).unwrap();
    folder
}

/// Creates a script with a request that works, and with another that has this body.
fn with_second_request(test: &str, body: &str) -> PathBuf {
    let requests = format!("ping(node, request, cx) {{ cx.reply(request); }}, other(node, request, cx) {{ {body} }}");
    with_protocol(test, &format!("start: () => ({{}}), requests: {{ {requests} }}"))
}

#[test]
fn a_kind_of_request_that_is_never_served_is_a_stall() {
    for (body, evidence) in [("", "unanswered, 0 refused)"), ("cx.refuse(request);", "(0 unanswered, ")] {
        let folder = with_second_request("never", body);
        for options in ["--seed 1", "--set workload.clients=1", "--set workload.rate=5", "--set run.after_faults=1s"] {
            let report = expect_in(&folder, &format!("run s.js {options}"), 3, "no `other` has been served since");
            assert!(report.contains(evidence) && !report.contains("`ping` has"), "{report}");
        }
        expect_in(&folder, "hunt s.js --seeds 0..1 --no-shrink", 3, "no `other` has been served since");

        expect_in(&folder, "run s.js --set workload.mix.ping=1", 0, "verdict    pass");
        expect_in(&folder, r#"hunt s.js --seeds 0..30 --set expect.except=["every-kind-served"]"#, 0, "pass");
    }
}

#[test]
fn a_search_in_which_a_kind_is_always_late_does_not_pass() {
    let keys = "nodes: 1, start: () => ({ open: {} }), settings: { delay: 2000 },
        requests: {
          ping(node, request, cx) { cx.reply(request); },
          other(node, request, cx) {
            node.open[request.id] = request;
            cx.setTimer('t', cx.settings.delay, request.id);
          },
        },
        timers: { t(node, id, cx) { cx.reply(node.open[id]); delete node.open[id]; } }";
    let (folder, missing) = (with_protocol("late", keys), "(other before its timeout)` must");

    expect_in(&folder, "sweep s.js --seeds 0..10", 5, missing);
    expect_in(&folder, "hunt s.js --seeds 0..30", 5, missing);
    expect_in(&folder, "hunt s.js --seeds 0..30 --set delay=100", 0, "verdict    pass");
}

#[test]
fn a_store_that_only_reads_after_a_crash_is_stalled() {
    let folder = with_protocol(
        "read-only",
        "nodes: 1,
        start(cx) { const node = { values: cx.saved ?? {}, isOpen: !cx.saved }; cx.save(node.values); return node; },
        requests: {
          get(node, request, cx) { cx.reply(request, node.values[request.key] ?? null); },
          put(node, request, cx) {
            if (!node.isOpen) return;
            node.values[request.key] = request.value;
            cx.save(node.values);
            cx.reply(request);
          },
        },",
    );
    write(folder.join("crash.yaml"), "protocol: s.js\nnodes: 1\nfaults: [crash n1 at 5s for 1s]").unwrap();

    expect_in(&folder, "run s.js", 0, "verdict    pass");
    for seed in 0..5 {
        expect_in(&folder, &format!("run crash.yaml --seed {seed}"), 3, "no `put` has been served since");
    }
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn a_shrunk_stall_repeats_and_keeps_the_requests_that_a_repair_needs() {
    // A job that times out keeps its slot. The failure depends on the pauses of the clients.
    let queue = "nodes: 1, assumes: ['no-crashes'], start: () => ({ slots: 2, taken: [] }), requests: {
        take(node, request, cx) {
          if (node.slots === 0) return cx.refuse(request);
          node.slots--;
          node.taken.push(request.number);
          cx.setTimer('expire', 1000, request.number);
          cx.reply(request);
        },
        ack(node, request, cx) {
          if (node.taken.shift()) node.slots++;
          cx.reply(request);
        },
      },
      timers: { expire(node, job) { node.taken = node.taken.filter((other) => other !== job); } },";
    let folder = with_protocol("shrunk", queue);

    for first in [0, 20, 40] {
        let hunt = format!("hunt s.js --seeds {first}..1000 --out {first}.json");
        let report = expect_in(&folder, &hunt, 3, "no `take` has been served");
        assert!(report.contains(" of c1: ack") && report.contains("repeat without progress"), "{report}");
        expect_in(&folder, &format!("run {first}.json"), 0, "as expected");

        // Without this key, the file would get the longer pauses of a script, and so another run.
        assert!(read_to_string(folder.join(format!("{first}.json"))).unwrap().contains("think"));
    }

    let repaired = queue.replace("cx.setTimer('expire', 1000, request.number);", "");
    write(folder.join("s.js"), format!("protocol({{ {repaired} }});")).unwrap();
    expect_in(&folder, "replay 0.json", 4, "the handler `expire` never runs");
    write(folder.join("s.js"), format!("protocol({{ {repaired} optional: ['expire'] }});")).unwrap();
    expect_in(&folder, "replay 0.json", 0, "no longer fails");

    write(folder.join("s.js"), format!("protocol({{ {} }});", queue.replace("1000", "900"))).unwrap();
    expect_in(&folder, "replay 0.json", 1, "still fails");
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn requests_that_need_each_other_are_no_stall() {
    let refusing =
        "nodes: 1, start: () => ({ stage: 0 }), requests: Object.fromEntries(['c', 'b', 'a'].map((name, place) =>
        [name, (node, request, cx) => {
          if (node.stage !== 2 - place) return cx.refuse(request);
          node.stage = (node.stage + 1) % 3;
          cx.reply(request);
        }]))";
    let lock = "nodes: 1, start: () => ({ isHeld: false, waiting: [] }), requests: {
        acquire(node, request, cx) {
          if (node.isHeld) return void node.waiting.push(request);
          node.isHeld = true;
          cx.reply(request);
        },
        release(node, request, cx) {
          if (!node.isHeld) return cx.refuse(request);
          if (node.waiting.length > 0) cx.reply(node.waiting.shift());
          else node.isHeld = false;
          cx.reply(request);
        },
    }";
    let signal = "nodes: 1, start: () => ({ waiting: [] }), requests: {
        wait(node, request) { node.waiting.push(request); },
        notify(node, request, cx) { for (const one of [...node.waiting.splice(0), request]) cx.reply(one); },
    }";
    // Each kind has its own node, and the others say nothing.
    let spread = "nodes: 4, timeout: 10, start: () => ({}),
        requests: Object.fromEntries(['a', 'b', 'c', 'd'].map((name, place) =>
          [name, (node, request, cx) => { if (cx.index === 3 - place) cx.reply(request); }]))";

    // Every node replies to `release`, but only n2 frees its lock, which it holds from the start.
    let holder = "nodes: 3, start: () => ({ isHeld: true }), requests: {
        acquire(node, request, cx) {
          if (node.isHeld) return cx.refuse(request);
          node.isHeld = true;
          cx.reply(request);
        },
        release(node, request, cx) { node.isHeld = cx.id !== 'n2'; cx.reply(request); },
    }";

    for keys in [refusing, lock, signal, spread, holder] {
        let folder = with_protocol("correct", keys);
        expect_in(&folder, "hunt s.js --seeds 0..100 --no-shrink", 0, "verdict    pass");
        // A client that is alone cannot be woken while it waits, so its runs show nothing about `wait`.
        let (code, verdict) = if keys == signal { (5, "verdict    vacuous") } else { (0, "verdict    pass") };
        expect_in(&folder, "sweep s.js --seeds 0..20 --set workload.clients=1", code, verdict);
    }
}
