//! The values of a script behave as in any JavaScript, and are the same on every machine.

use crate::bad_scripts::{expect, with};
use crate::{expect_in, folder, program, splitbrain};

#[test]
fn short_and_long_collections_in_a_state_behave_like_ordinary_ones() {
    for size in ["size=30", "size=120"] {
        let ran = splitbrain(&["sweep", "tests/cli/scripts/collections.js", "--seeds", "0..40", "--set", size]);
        assert!(ran.code == 0 && !ran.err.contains("warning"), "{}{}", ran.out, ran.err);
    }
}

#[test]
fn generated_operations_do_to_a_state_what_they_do_to_plain_objects() {
    for (size, seeds) in [("size=3", "0..30"), ("size=101", "0..6")] {
        let ran = splitbrain(&["sweep", "tests/cli/scripts/operations.js", "--seeds", seeds, "--set", size]);
        assert_eq!(ran.code, 0, "{}{}", ran.out, ran.err);
    }
}

#[test]
fn every_reader_sees_one_object_at_two_places() {
    let script = "protocol({
      nodes: 1,
      start: () => ({ queue: [{ id: 1 }, { id: 1 }] }),
      requests: {
        submit(node, request, cx) {
          node.queue[1] = node.queue[0];
          cx.save(node);
          cx.reply(request, node.queue);
        },
      },
      constraint: ({ queue }) => queue[0] === queue[1] || queue.length === 2,
      always: { unique: (nodes, more) => LISTS.every((list) => new Set(list).size === list.length) },
    });";
    for lists in [
        "nodes.map((node) => node.queue)",
        "more.saved.map((disk) => disk.queue)",
        "more.history.map((call) => call.result ?? [])",
    ] {
        let folder = folder("script-identity");
        std::fs::write(folder.join("s.js"), script.replace("LISTS", lists)).unwrap();
        expect_in(&folder, "run s.js", 1, "unique");
        expect_in(&folder, "explore s.js --requests submit --out found.json", 1, "violated: unique");
    }
}

#[test]
fn the_results_of_two_requests_are_different_objects() {
    let script = "protocol({
      nodes: 1,
      start: () => ({ job: {} }),
      requests: { ask: ({ job }, request, cx) => cx.reply(request, [job, job]) },
      always: {
        apart(_, { history }) {
          const results = history.filter((call) => call.result).map((call) => call.result);
          return new Set(results.flat()).size === results.length;
        },
      },
      scenario: { run: { for: '2s' } },
    });";
    expect("results", script, 0, &["verdict    pass"]);
}

#[test]
fn what_no_state_can_keep_is_refused() {
    const NONE: &str = "const NONE = {}, KINDS = { idle: [] }, DIGIT = /\\d/g;";
    for (body, message) in [
        ("node.count++;", "`node.count` cannot be copied: found NaN"),
        ("cx.broadcast('Ping', [0 / 0]);", "`message[0]` cannot be copied: found NaN"),
        ("cx.save({ n: NaN });", "`saved.n` cannot be copied: found NaN"),
        ("if (node.set) node.set.add(NaN); node.set ??= new Set(Array(200).keys());", "found NaN"),
        ("Object.defineProperty(node, 'n', { value: 9 });", "`defineProperty` cannot change a state"),
        ("Reflect.setPrototypeOf(node, null);", "`setPrototypeOf` cannot change a state"),
        ("Object.seal(node);", "`seal` cannot change a state"),
        ("new (class extends (function () { return node; }) { n = 9; })();", "not extensible"),
        ("Object.preventExtensions(node.list);", "`node.list` cannot be copied: found an object after"),
        ("node.a = Object.create(null, { b: { value: 1 } });", "found an object after `defineProperties`"),
        ("node.a = { get b() { return 1; } };", "`node.a.b` cannot be copied: found a getter"),
        ("node.a = { [Symbol()]: 1 };", "found a symbol as a key"),
        ("node.__proto__ = { a: 1 };", "found `__proto__` as a key"),
        ("if (node.a !== NONE) node.a = NONE;", "a copy of the global `NONE`"),
        ("node.a = [KINDS.idle]; if (node.a.includes(KINDS.idle)) return;", "the global `KINDS.idle`"),
        ("node.a = DIGIT.test('12');", "a global pattern remembers its last match"),
    ] {
        expect("refused", &with(NONE, body), 1, &["no-panic", message]);
    }
}

#[test]
fn an_object_is_no_number() {
    for code in ["new Set([1]) > 1", "node.list == 2", "node.list + 1 > 2", "node - 1", "Math.max(node.list)", "-node"]
    {
        expect(
            "number",
            &with("", &format!("if ({code}) return;")),
            1,
            &["s.js:8:", "in a comparison or a calculation"],
        );
    }

    let ballots = "class Ballot { valueOf() { return 2; } } class Tag { toString() { return 'b'; } }";
    let holds = "new Ballot() > 1 && new Tag() > 'a' && 'a' + node.list === 'a3,1' && `${node}` === String({})";
    expect("text", &with(ballots, &format!("if (!({holds})) throw 1;")), 0, &["verdict    pass"]);
}

#[test]
fn a_global_pattern_can_replace_all() {
    let body = "if ('a1b2'.replace(DIGITS, '') !== 'ab' || '12'.match(DIGITS).length !== 2) throw 1;";
    expect("pattern", &with("const DIGITS = /\\d/g;", body), 0, &["verdict    pass"]);
}

/// glibc chooses its code by the processor. The pinned digests show that other platforms agree too.
#[test]
fn mathematics_does_not_depend_on_the_processor() {
    let [with, without] = ["", "glibc.cpu.hwcaps=-FMA,-AVX2,-FMA4"].map(|tunables| {
        let mut command = program();
        let output = command.env("GLIBC_TUNABLES", tunables).args(["run", "tests/cli/scripts/mathematics.js"]).output();
        crate::Ran::from(output.unwrap()).value("digest").to_owned()
    });
    assert_eq!(with, without);
}
