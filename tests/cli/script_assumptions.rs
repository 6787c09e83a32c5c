//! What a script assumes and what its properties can see. `hunt` and `explore` must agree on both.

use crate::script_designs::design;
use crate::{expect_in, folder};
use std::fs::write;
use std::path::PathBuf;

fn with_script(name: &str, script: &str) -> PathBuf {
    let folder = folder(&format!("assumes-{name}"));
    write(folder.join("s.js"), script).unwrap();
    folder
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn searches_crash_as_many_nodes_as_are_allowed_and_no_more() {
    let script = |[all, base]: [&str; 2], holds: &str| {
        format!(
            "const start = (cx) => {{
               cx.save({{ crashed: cx.saved !== undefined }}); cx.setTimer('tick', 50); return {{}};
             }};
             const timers = {{ tick(_, __, cx) {{ cx.broadcast('Ping'); cx.setTimer('tick', 500); }} }};
             const role = {{ start, timers, messages: {{ Ping() {{}} }} }};
             const failed = (disks) => disks.filter((disk) => disk.crashed).length;
             protocol({{ {all} roles: {{ base: {{ ...role, {base} }}, crew: {{ ...role, nodes: 3 }} }},
               always: {{ few: (_, {{ saved }}) => {holds} }} }});"
        )
    };
    for (name, limits, holds, code) in [
        ("two", ["failures: 2,", ""], "failed(saved) <= 2", 0),
        ("one", ["failures: 2,", ""], "failed(saved) <= 1", 1),
        ("any-two", ["failures: 2,", ""], "!(saved.n2?.crashed && saved.n4?.crashed)", 1),
        ("role", ["", "failures: 0"], "failed(saved.base) === 0", 0),
        ("crew", ["", "failures: 0"], "failed(saved) <= 2", 1),
        ("both", ["failures: 1,", "failures: 0"], "failed(saved.base) === 0 && failed(saved) <= 1", 0),
    ] {
        let folder = with_script(name, &script(limits, holds));
        expect_in(&folder, "hunt s.js --seeds 0..100 --no-shrink", code, "");
        expect_in(&folder, "explore s.js --crashes 3 --timers 1", code, "");
    }

    let folder = with_script("own", &script(["", "failures: 0"], "failed(saved.base) === 0"));
    write(folder.join("it.yaml"), "protocol: s.js\nnodes: 4\nfaults: [crash base at 1s for 1s]").unwrap();
    expect_in(&folder, "run it.yaml", 1, "few");
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn ordered_links_keep_their_order_and_may_still_lose_and_repeat() {
    let script = |assumes: &str, holds: &str| {
        format!(
            "protocol({{ nodes: 2, assumes: ['no-crashes', {assumes}],
               start(cx) {{ cx.setTimer('tick', 1); return {{ sent: 0, last: 0, step: 1 }}; }},
               timers: {{ tick(node, _, cx) {{ cx.broadcast('Number', ++node.sent); cx.setTimer('tick', [1, 60]); }} }},
               messages: {{ Number(node, number) {{ node.step = number - node.last; node.last = number; }} }},
               constraint: (node) => node.sent <= 3,
               always: {{ next: (nodes) => nodes.every((node) => {holds}) }} }});"
        )
    };
    for (name, assumes, holds, code) in [
        ("any", "", "node.step >= 0", 1),
        ("ordered", "'ordered-links'", "node.step >= 0", 0),
        ("lost", "'ordered-links'", "node.step <= 1", 1),
        ("repeated", "'ordered-links'", "node.step !== 0", 1),
        ("reliable", "'ordered-links', 'no-loss', 'no-duplicates'", "node.step === 1", 0),
    ] {
        let folder = with_script(name, &script(assumes, holds));
        expect_in(&folder, "hunt s.js --seeds 0..100", code, "");
        expect_in(&folder, "explore s.js", code, "");
    }
}

#[test]
fn a_hold_keeps_the_order_of_a_link() {
    let script = "protocol({ nodes: 2,
      start(cx) { cx.setTimer('tick', 50); return { sent: 0, last: 0, step: 1 }; },
      timers: { tick(node, _, cx) { cx.broadcast('Number', ++node.sent); cx.setTimer('tick', 50); } },
      messages: { Number(node, number) { node.step = number - node.last; node.last = number; } },
      always: { next: (nodes) => nodes.every((node) => node.step === 1) } });";
    let folder = with_script("hold", script);
    // A pause ends during a hold, a message arrives just when one ends, and an inbox outlasts one.
    for faults in [
        "[pause n2 at 1s for 500ms, { hold: { isolate: n2 }, at: 1200ms, for: 600ms }]",
        "[{ hold: { isolate: n2 }, at: 1200ms, for: 610ms }]",
        "[{ slow: { target: n2, takes: 200ms, at: 1s, for: 2s } }, \
          { hold: { isolate: n2 }, at: 2s, for: 300ms }]",
    ] {
        let network = "{ order: fifo, latency: 10ms }";
        let scenario = format!("protocol: s.js\nnodes: 2\nnetwork: {network}\nfaults: {faults}");
        write(folder.join("it.yaml"), scenario).unwrap();
        expect_in(&folder, "run it.yaml", 0, "pass");
    }
}

#[test]
fn a_hunt_does_not_stop_the_clock_while_timers_fire() {
    let script = "protocol({ nodes: 1,
      start(cx) { cx.setTimer('t', 100); return { due: cx.now() + 50, ok: true }; },
      timers: { t(node, _, cx) { node.ok = cx.now() >= node.due; } },
      always: { ok: (nodes) => nodes.every((node) => node.ok) } });";
    let report = expect_in(&with_script("clock", script), "hunt s.js --seeds 0..3", 0, "pass");
    assert!(!report.contains("every order"), "{report}");
}

#[test]
fn explore_keeps_the_order_of_the_links_of_its_scenario() {
    expect_in(&with_script("snapshot", &design("snapshot", true)), "explore s.js", 0, "in the order of its link");
    let folder = with_script("wrong-snapshot", &design("snapshot", false));
    expect_in(&folder, "explore s.js --out path.json", 1, "the snapshot has all the money");
    expect_in(&folder, "run path.json", 0, "the snapshot has all the money");
}

#[test]
fn a_property_sees_the_replies_of_a_node_that_has_forgotten_them() {
    let script = |save: &str| {
        format!(
            "protocol({{ nodes: 1, start: (cx) => cx.saved ?? {{ next: 1 }},
               requests: {{
                 take(node, request, cx) {{ node.next++; {save} cx.reply(request, {{ ticket: node.next }}); }},
               }},
               always: {{ rising: (_, {{ history }}) => history.every((a) => history.every((b) =>
                 !(a.answered < b.asked && b.status === 'replied') || a.result.ticket < b.result.ticket)) }} }});"
        )
    };
    let folder = with_script("forgets", &script(""));
    for command in ["hunt s.js", "explore s.js --requests 2"] {
        expect_in(&folder, command, 1, r#"status: "replied", result: {ticket: 2}"#);
    }
    let folder = with_script("remembers", &script("cx.save(node);"));
    expect_in(&folder, "explore s.js --requests 3", 0, "pass");
    expect_in(&folder, "run s.js --set plan=crash-loop", 0, "pass");
}

#[test]
fn faults_aim_at_leaders_roles_and_handlers() {
    let folder = folder("script-facts");
    expect_in(&folder, "new --script s.js --from election", 0, "");
    for (fault, story) in [
        ("crash leader at 1s for 1s", "(leader) crashes"),
        ("{ crash: emitter, when: 'Handled{name: Heartbeat}', for: 1s }", "has emitted Handled{name: Heartbeat}"),
        ("{ crash: emitter, when: 'Became{role: candidate}', for: 1s }", "has emitted Became{role: candidate}"),
    ] {
        write(folder.join("it.yaml"), format!("protocol: s.js\nnodes: 3\nfaults:\n  - {fault}")).unwrap();
        expect_in(&folder, "run it.yaml", 0, story);
    }

    expect_in(&folder, "new --script other.js --from paxos", 0, "");
    write(folder.join("it.yaml"), "protocol: other.js\nnodes: 3\nfaults: [crash leader at 1s for 1s]").unwrap();
    expect_in(&folder, "run it.yaml", 2, "no leaders");
}
