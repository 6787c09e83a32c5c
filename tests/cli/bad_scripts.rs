//! A bad script gets an error with its file and its line, and can do no harm.

use crate::{as_saved, expect_in, folder};

/// Returns a script with code at its top, in line 1, and in a handler, from line 8 on.
pub fn with(top: &str, body: &str) -> String {
    format!(
        "{top}
protocol({{
  nodes: 2,
  start(cx) {{ cx.setTimer('tick', 10); return {{ n: 0, list: [3, 1] }}; }},
  timers: {{
    tick(node, _, cx) {{
      if (++node.n < 5) cx.setTimer('tick', 100);
      {body}
    }},
  }},
  messages: {{ Ping(node, message) {{ node.got = message; }} }}, optional: ['Ping'],
  always: {{ fine: (nodes) => true }},
}});
"
    )
}

#[track_caller]
pub fn expect(name: &str, script: &str, code: i32, parts: &[&str]) {
    let folder = folder(&format!("bad-script-{name}"));
    std::fs::write(folder.join("s.js"), script).unwrap();
    let text = expect_in(&folder, "run s.js", code, "");
    assert!(parts.iter().all(|part| text.contains(part)), "{name}: {parts:?}?\n{text}");
}

/// The name, the code at the top, the code in the handler, and the line and a part of the message.
pub const IN_HANDLERS: [(&str, &str, &str, (u32, &str)); 30] = [
    ("exception", "", "node.a.b = 1;", (8, "TypeError: cannot set property 'b'")),
    ("own-error", "class Bad extends Error { name = 'Bad'; }", "\nthrow new Error('no quorum');", (9, "no quorum")),
    ("thrown-text", "", "throw 'x';", (6, "it throws x")),
    ("loop", "", "\n\n      while (true) {\n      }", (10, "does not end within 1000000 turns")),
    ("caught-loop", "", "for (;;) try { for (;;); } catch {}", (8, "does not end")),
    ("loop-of-calls", "const one = () => 1;", "while (one()) node.n = one();", (8, "does not end")),
    ("pattern", "", "/(a+)+b/.test('a'.repeat(60));", (8, "does not end")),
    ("memory", "", "let text = 'x'; for (;;) text += text;", (8, "more than 32 MiB")),
    ("recursion", "const deeper = (n) => deeper(n + 1) + 1;", "deeper(0);", (1, "recursion is too deep")),
    ("function", "", "node.list.push({ f() {} });", (6, "`node.list[2].f` cannot be copied: found a function")),
    ("class", "class Log {}", "node.log = new Log();", (6, "an object of the class Log")),
    ("cycle", "", "node.list.push(node);", (6, "contains itself")),
    ("key-of-array", "", "node.list.n1 = true;", (6, "an array with the key `n1`")),
    ("key-of-map", "", "node.map = new Map(); node.map['a'] = 1;", (6, "a Map with the field `a`")),
    ("large", "", "node.list.length = 1e9;", (6, "more than 100000 values")),
    ("message", "", "cx.broadcast('Ping', { big: 1n });", (8, "`message.big` cannot be copied")),
    ("variable", "let count = 0;", "count++;", (1, "the global variable `count` has changed")),
    ("global-object", "const seen = { all: [] };", "seen.all.push(1);", (8, "global values and `cx` cannot change")),
    ("global-set", "const seen = new Set();", "seen.add(1);", (8, "read-only")),
    ("built-in", "", "Math.count = 1;", (8, "cannot change")),
    ("closure", "const next = ((n) => () => n++)(0);", "node.id = next();", (6, "remembers something")),
    ("calendar", "", "node.day = new Date();", (8, "no calendar")),
    ("network", "", "fetch('http://127.0.0.1');", (8, "`fetch` does not exist here")),
    ("file", "", "require('fs');", (8, "`require` does not exist here")),
    ("page", "", "document.title = 'x';", (8, "document is not defined")),
    ("promise", "async function later() { throw 1; }", "later();", (6, "cannot use `async`")),
    ("receiver", "", "cx.send(2, 'Ping');", (8, "found 2 as a node")),
    ("name", "", "cx.send('n2', 'Pong');", (8, "did you mean `Ping`?")),
    ("storm", "", "for (;;) cx.broadcast('Ping');", (8, "at most 10000 times")),
    ("new-state", "", "return { ...node, n: 7 };", (6, "returns no new state")),
];

#[test]
fn a_mistake_in_a_handler_is_a_violation_with_its_line() {
    for (name, top, body, (line, message)) in IN_HANDLERS {
        expect(name, &with(top, body), 1, &["no-panic", &format!("fails at s.js:{line}:"), message]);
    }
}

#[test]
fn a_mistake_in_a_property_is_one_too() {
    for (name, code, message) in [
        ("no-return", "{ nodes.length; }", "found undefined as its result"),
        ("assignment", "nodes.every((node) => (node.n = 1) > 0)", "may only read"),
        ("sort", "nodes[0].list.sort().length > 0", "may only read"),
    ] {
        expect(
            name,
            &with("", "").replace("=> true", &format!("=> {code}")),
            1,
            &["`fine` fails at s.js:12:", message],
        );
    }
}

#[test]
fn a_mistake_in_a_property_that_waits_is_no_stall() {
    let script = with("", "").replace("always", "eventually").replace("=> true", "=> nodes.n7.n > 0");
    expect("eventually", &script, 1, &["no-panic", "`fine` fails at s.js:12:"]);
}

#[test]
fn a_field_that_nothing_defines_makes_a_run_vacuous() {
    let property = with("", "").replace("=> true", "=> nodes.every((node) => node.lists !== 7)");
    expect("slip", &property, 5, &["s.js:12: `lists` is read, but no `node` has it; did you mean `list`?"]);
    expect("method", &with("", "cx.brodcast('Ping');"), 1, &["did you mean `broadcast`?"]);
    expect("helper", &with("const ping = (cx) => cx.id;", "ping(_);"), 1, &["s.js:1:", "(called from line 8)"]);
}

#[test]
fn a_mistake_in_the_definition_is_an_error_with_its_line() {
    let changed = |from: &str, to: &str| with("", "").replace(from, to);
    for (name, script, line, message) in [
        ("syntax", with("", "node.n = ;"), 8, "SyntaxError"),
        ("unclosed", with("", "").replace("});\n", "\n"), 12, "SyntaxError"),
        ("import", with("import fs from 'fs';", ""), 1, "without `import`"),
        ("top-loop", with("for (;;);", ""), 1, "does not end"),
        ("top-random", with("const x = Math.random();", ""), 1, "only a handler"),
        ("key", changed("always", "allways"), 12, "did you mean `always`?"),
        ("nodes", changed("nodes: 2", "nodes: 0"), 3, "expected a whole number"),
        ("async", changed("tick(node", "async tick(node"), 6, "cannot wait"),
        ("assumption", changed("nodes: 2", "assumes: ['no-crash']"), 3, "did you mean `no-crashes`?"),
        ("only-get", changed("nodes: 2", "requests: { get() {} }"), 3, "expected both"),
        ("scenario", changed("nodes: 2", "scenario: { faults: ['crash n7 at 1s'] }"), 3, "unknown node n7"),
        ("no-check", changed("always: { fine: (nodes) => true },", ""), 2, "checks nothing"),
    ] {
        expect(name, &script, 2, &[&format!("--> s.js:{line}:"), message]);
    }
    expect("empty", "", 2, &["defines no protocol"]);
    expect("binary", "\0\u{1}", 2, &["s.js"]);
}

#[test]
fn ordinary_javascript_just_works() {
    let checks = "
        const must = (isTrue) => { if (!isTrue) throw new Error('no'); };
        if (node.n === 1) {
          const order = { paid: false };
          Object.assign(node, { order, queue: [order], votes: new Set([1]), map: new Map([[[1], { a: 1 / 0 }]]) });
          Object.assign(node, { sparse: [], none: undefined, words: { constructor: 1, 'é ': '\\u{1F600}' } });
          Object.assign(node, { zero: -0, fixed: FIXED });
          node.sparse[2] = SIZE;
          node.words.toString = 2;
        } else {
          node.queue[0].paid = true;
          node.fixed.list.push(1);
          must(node.order.paid && node.votes.has(1) && [...node.map.values()][0].a === Infinity);
          must(Object.is(node.zero, -0) && !(0 in node.sparse) && node.sparse[2] === 3 && 'none' in node);
          must(node.words.constructor === 1 && node.words.toString === 2 && FIXED.list.length === 0);
          must(Date.now() === Math.floor(cx.now()) && cx.now() > 100 && Math.random() !== Math.random());
          must(structuredClone(node).votes !== node.votes && ['a', 'b'].includes(cx.choose(['a', 'b'])));
        }";
    let script = with("#!/usr/bin/env splitbrain\nlet SIZE = 3; var FIXED = { list: [] };", checks);

    let folder = folder("script-variants");
    let mut digests = Vec::new();
    for bytes in as_saved(&script).into_iter().chain([script.clone().into_bytes()]) {
        std::fs::write(folder.join("s.js"), bytes).unwrap();
        let report = expect_in(&folder, "run s.js --twice", 0, "verdict    pass");
        assert!(!report.contains("warning"), "{report}");
        digests.extend(report.lines().find(|line| line.starts_with("digest")).map(str::to_owned));
    }
    assert!(digests.len() == 4 && digests.iter().all(|digest| *digest == digests[0]), "{digests:?}");
}

#[test]
fn a_hunt_shrinks_an_exception_and_all_threads_agree_on_a_limit() {
    let folder = folder("script-limit");
    let script = with("", "cx.broadcast('Ping', node.n); if (node.got > node.n) for (;;);");
    std::fs::write(folder.join("s.js"), script).unwrap();

    let [one, two] = ["1", "2"].map(|jobs| {
        let report = expect_in(&folder, &format!("hunt s.js -j {jobs}"), 1, "fails at s.js:8:");
        report[report.find("\nsteps").unwrap()..].to_owned()
    });
    assert!(one == two && one.contains("without any one of these steps"), "{one}\n{two}");
}
