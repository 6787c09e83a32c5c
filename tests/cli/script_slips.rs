//! A slip in a name must not make a script pass, and a correct script must get no alarm.

use crate::scripts::MISTAKES;
use crate::{expect_in, folder, program};
use std::fs::{read_to_string, write};
use std::path::{Path, PathBuf};

/// Every node leads after one vote.
const TWO_LEADERS: &str = r#"protocol({
  start(cx) {
    cx.setTimer("stand", [100, 200]);
    return { role: "follower", term: 0, votes: [] };
  },
  timers: {
    stand(node, _, cx) {
      node.term = 1;
      cx.broadcast("Ask", { term: node.term });
    },
  },
  messages: {
    Ask(node, m, cx) {
      cx.send(cx.from, "Vote", { term: m.term });
    },
    Vote(node, m, cx) {
      if (m.term === node.term && !node.votes.includes(cx.from)) node.votes.push(cx.from);
      if (node.votes.length >= 1) node.role = "leader";
    },
  },
  always: { "one leader": (nodes) => nodes.filter((n) => n.role === "leader").length <= 1 },
});
"#;

/// With this change, only n1 stands.
const REPAIR: [&str; 2] = ["    cx.setTimer(\"stand", "    if (cx.index === 0) cx.setTimer(\"stand"];

fn changed(name: &str, changes: &[[&str; 2]]) -> PathBuf {
    let folder = folder(&format!("slip-{name}"));
    let apply = |script: String, [from, to]: &[&str; 2]| {
        assert!(script.contains(from), "{name}: {from}");
        script.replace(from, to)
    };
    write(folder.join("s.js"), changes.iter().fold(TWO_LEADERS.to_owned(), apply)).unwrap();
    folder
}

/// A name, the slip, and what the result must say.
const SLIPS: [(&str, &[[&str; 2]], &str); 33] = [
    ("dropped", &[["n.role", "n"]], "s.js:21: `one leader` takes the nodes, but reads no field"),
    ("dot", &[["n.role", "n.rolle"]], "s.js:21: `rolle` is read, but no `node` has it; did you mean `role`?"),
    ("pattern", &[["(n) => n.role", "({ rolle }) => rolle"]], "s.js:21: `rolle` is read"),
    ("string", &[["n.role", "n['rolle']"]], "s.js:21: `rolle` is read"),
    (
        "set",
        &[["[] }", "new Set() }"], ["includes", "has"], ["push", "add"]],
        "s.js:18: `length` is read, but no `Set`",
    ),
    (
        "array",
        &[["votes.length", "votes.size"]],
        "s.js:18: `size` is read, but no `Array` has it; did you mean `length`?",
    ),
    ("write", &[["node.role =", "node.rol ="]], "s.js:18: `node.rol` is written, but never read; did you mean `role`?"),
    ("message", &[["{ term: m.term }", "{ granted: true }"]], "s.js:17: `term` is read, but no `Vote` has it"),
    (
        "context",
        &[[">= 1", ">= cx.node?.length"]],
        "s.js:18: `node` is read, but no `cx` has it; did you mean `nodes`?",
    ),
    ("node", &[["nodes.filter(", "!nodes.n7 || nodes.filter("]], "s.js:21: `n7` is read, but no `nodes` has it"),
    ("capital", &[["nodes.filter(", "!nodes.N1 || nodes.filter("]], "s.js:21: `N1` is read, but no `nodes` has it"),
    ("chain", &[["n.role", "n?.['rolle']"]], "s.js:21: `rolle` is read"),
    ("in", &[["n.role ===", "'rolle' in n && n.role ==="]], "s.js:21: `rolle` is read"),
    ("local", &[["nodes.filter((n) => n.role", "nodes.filter((n) => ({ is: n.role }).si"]], "no object has it"),
    ("constant", &[["protocol({", "const A = { few: 1 }; protocol({"], [">= 1", ">= A.fwe"]], "s.js:18: `fwe` is read"),
    ("compared", &[["=== \"leader", "=== \"leadr"]], "s.js:21: \"leadr\" is compared, but only \"leader\" is a value"),
    ("assigned", &[["role = \"leader", "role = \"laeder"]], "s.js:21: \"leader\" is compared, but only \"laeder\" is"),
    ("reversed", &[["n.role === \"leader\"", "'leaderr' == n.role"]], "s.js:21: \"leaderr\" is compared"),
    ("arrow", &[["n.role === \"leader\"", "{ n.role === 'leader'; }"]], "s.js:21: the callback of `filter` has braces"),
    ("function", &[["(n) => n.role === \"leader\"", "function (n) { n.role === 'leader'; }"]], "but no `return`"),
    ("handler", &[["cx.send(", "if (m.term > 1) cx.send("]], "s.js:16: the handler `Vote` never runs"),
    ("unsent", &[["cx.send(cx.from, \"Vote\", { term: m.term })", "node.term = m.term"]], "`Vote` never runs, because"),
    ("parameter", &[[LEADS, "node = { ...node, role: 'leader' }"]], "s.js:18: `Vote` assigns to `node`, which has no"),
    ("copy", &[[COUNTS, "[]"], [LEADS, "{ const next = { ...node }; next.role = 'leader'; }"]], NO_EFFECT),
    ("content", &[[COUNTS, "node.votes.concat(cx.from)"], [LEADS, "m.role = 'leader'"]], NO_EFFECT),
    ("equality", &[[COUNTS, "[]"], [LEADS, "node.role === 'leader'"]], NO_EFFECT),
    ("returned", &[[COUNTS, "[]"], [LEADS, "return { role: 'leader' }"]], NO_EFFECT),
    ("variable", &[[COUNTS, "[]"], [LEADS, "{ let { role } = node; role = 'leader'; }"]], NO_EFFECT),
    (
        "helper",
        &[[COUNTS, "lead(node)"], [LEADS, ";"], ["protocol({", "function lead(it) { it = { ...it }; } protocol({"]],
        NO_EFFECT,
    ),
    ("guard", &[["m.term === node.term", "m.term > 1"]], NO_EFFECT),
    ("identical", &[["votes.length >= 1", "votes === 1"]], "s.js:18: `votes` gives an object, which never equals"),
    ("different", &[[".length <= 1", " !== 2"]], "s.js:21: `filter` gives an object"),
    ("count", &[["node.votes.length >= 1", "cx.peers.length === new Set(node.votes)"]], "s.js:18: `Set` gives an"),
];

const COUNTS: &str = "node.votes.push(cx.from)";
const LEADS: &str = "node.role = \"leader\"";
const NO_EFFECT: &str = "s.js:16: the handler `Vote` never changes the state or uses `cx`";

/// The slip that only a hunt or a search can tell from a rare event.
const ONLY_SUSPECTS: [&str; 1] = ["handler"];

#[test]
fn a_single_run_proves_a_slip() {
    for (name, slip, message) in SLIPS.iter().filter(|(name, ..)| !ONLY_SUSPECTS.contains(name)) {
        expect_in(&changed(&format!("run-{name}"), slip), "run s.js", 5, message);
    }
}

#[test]
fn a_run_and_a_sweep_probe_their_suspects() {
    let (name, slip, message) = SLIPS.iter().find(|(name, ..)| *name == "guard").unwrap();
    for command in ["run s.js", "sweep s.js --seeds 0..2"] {
        expect_in(&changed(name, slip), command, 5, message);
    }
}

/// Only some seeds reach the misspelt field, and an earlier one must not change the verdict of a later one.
#[test]
fn a_slip_counts_only_in_the_seeds_that_have_it() {
    let rarely = ["node.term = 1;", "node.term = cx.choose(4) === 0 ? node.tern ?? 1 : 1;"];
    let folder = changed("some-seeds", &[REPAIR, rarely]);
    let code = |seed: u64| {
        let run = program().current_dir(&folder).args(["run", "s.js", "--seed", &seed.to_string()]).output();
        run.unwrap().status.code()
    };
    let passed = (0..12).filter(|seed| code(*seed) == Some(0)).count();
    assert!(0 < passed && passed < 12, "{passed}");

    let sweep = program().current_dir(&folder).args(["sweep", "s.js", "--seeds", "0..12", "--json", "-j1"]).output();
    assert_eq!(crate::Ran::from(sweep.unwrap()).json()["sweep"]["vacuous"], 12 - passed);
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn no_measurement_passes_with_a_slip() {
    let serves = ["  always", "  requests: { ask: (node, request, cx) => cx.reply(request) }, always"];
    let commands = [
        "trace s.js",
        "chart s.js --vary loss=0,0.1 --measure availability --seeds 0..1 --scale 1",
        "profile s.js --seeds 0..1 --scale 1",
        "nines s.js --mtbf 30d --mttr 1h",
    ];
    for (name, slip, message) in SLIPS.iter().filter(|(name, ..)| ["dot", "guard"].contains(name)) {
        let folder = changed(&format!("measured-{name}"), &[slip[0], serves]);
        commands.iter().for_each(|command| _ = expect_in(&folder, command, 5, message));
    }
}

#[test]
fn a_slip_does_not_fix_a_failure() {
    let folder = changed("fix", &[]);
    expect_in(&folder, "hunt s.js --failures found --no-shrink", 1, "one leader");
    write(folder.join("s.js"), TWO_LEADERS.replace("n.role", "n.rolle")).unwrap();
    expect_in(&folder, "replay found --search 3", 4, "`rolle` is read");
}

#[test]
fn what_only_looks_like_a_slip_passes() {
    const CHECKS: &str = "function must(is) { if (!is) throw new Error('no'); } protocol({";
    const BODY: &str = "if (m.term === node.term";
    let heard = |code| [["    Ask(", code], [BODY, "cx.broadcast('Heard', { term: 1 }); if (m.term === node.term"]];
    let before = |code| [[BODY, code]];
    let cases: [&[[&str; 2]]; 14] = [
        &heard("Heard() {},\nAsk("),
        &heard("Heard: () => null,\nAsk("),
        &heard("Heard(node, m) { if (m.term > 1) throw new Error('no'); },\nAsk("),
        &[&heard("Heard(node, m) { must(m.term === 1); },\nAsk(")[..], &[["protocol({", CHECKS]]].concat(),
        &heard("Heard(node, m) { node.role = node.role; },\nAsk("),
        &heard("Heard(node) { ++node.term; },\nAsk("),
        &heard("Heard({ votes }) { [votes[0]] = ['n1']; },\nAsk("),
        &heard("Heard(node, m) { for (const m of [node]) m.term += 1; },\nAsk("),
        &heard("Heard(node) { node = node.votes; node.length = 0; node.push('n1'); },\nAsk("),
        &[["\"Vote\"", "'Vo' + 'te'"]],
        &before("node.first ??= cx.from; if (m.term === node.term"),
        &before("if (!node.wasAsked) node['was' + 'Asked'] = true; if (m.term === node.term"),
        &before("const some = node.votes.filter((id) => id).length; if (some !== 9 && m.term === node.term"),
        &before("console.log('votes: ' + node.votes, `${m}`); if (m.term === node.term"),
    ];
    for (number, changes) in cases.into_iter().enumerate() {
        let folder = changed(&format!("alike-{number}"), &[&[REPAIR], changes].concat());
        expect_in(&folder, "run s.js", 0, "verdict    pass");
        expect_in(&folder, "sweep s.js --seeds 0..2", 0, "verdict    pass");
    }
}

#[test]
fn a_slip_makes_a_hunt_vacuous() {
    expect_in(&changed("none", &[]), "hunt s.js --no-shrink", 1, "n1: role = \"leader\" (since step ");
    for (name, slip, message) in [SLIPS[0], SLIPS[3]] {
        let folder = changed(name, slip);
        expect_in(&folder, "hunt s.js --seeds 0..1", 5, message);
    }
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn every_command_reports_every_kind_of_slip() {
    SLIPS.iter().for_each(|(name, slip, message)| {
        let folder = changed(&format!("all-{name}"), slip);
        expect_in(&folder, "hunt s.js --seeds 0..10", 5, message);
        expect_in(&folder, "explore s.js --crashes 0", 5, message);
    });

    let (_, slip, message) = SLIPS[0];
    let folder = changed("sweeps", slip);
    for command in ["run s.js", "sweep s.js --seeds 0..3", "sweep s.js --swarm --seeds 0..3"] {
        expect_in(&folder, command, 5, message);
    }
    for shard in ["1/2", "2/2"] {
        expect_in(&folder, &format!("hunt s.js --seeds 0..4 --results parts --shard {shard}"), 0, "");
    }
    expect_in(&folder, "merge parts", 5, message);
}

#[test]
fn a_key_or_a_function_must_not_replace_an_earlier_one() {
    for (name, slip, message) in [
        ("always", ["\n});", "\n  always: { other: () => true },\n});"], "key `always` again"),
        ("handler", ["    Vote(", "    Ask() {},\n    Vote("], "it replaces that of line 13"),
        ("quoted", ["term: 0,", "term: 0, /* } */ 'term': `${{ a: 1 }.a}`,"], "key `term` again"),
        ("function", ["protocol({", "function f() {}\nfunction f() {}\nprotocol({"], "function `f` again"),
    ] {
        expect_in(&changed(&format!("twice-{name}"), &[slip]), "hunt s.js", 2, message);
    }

    let code = "const { a: x, a: y } = { a: /[/{]a:,a:/ }, f = () => 4 / 2; { f(), f(), f(); }\nprotocol({";
    expect_in(&changed("once", &[REPAIR, ["protocol({", code]]), "run s.js", 0, "verdict    pass");
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn a_correct_script_gets_no_alarm() {
    let recovers = [
        ["    return {", "    if (cx.saved) cx.broadcast('Back');\n    cx.save(true);\n    return {"],
        ["    Ask(", "    Back(node) { node.doubts = true; },\n    Ask("],
        ["node.term = 1;", "node.term = node.doubts ? 2 : 1;"],
    ];
    let helper = [
        ["protocol({", "const isOld = (node, m) => m.since < node.term;\nprotocol({"],
        ["(node, m, cx) {", "(node, m, cx) { if (isOld(node, m)) return;"],
        ["{ term: node.term }", "{ term: node.term, since: 1 }"],
    ];
    let tables = [
        ["votes: []", "votes: [], seen: {}, picture: 1"],
        ["node.term = 1;", "node.term = node.seen[node.role] ?? node.seen.n2 ?? ({ stand: 1 })[node.role] ?? 1;"],
    ];
    let named = [["n.role ===", "!n.never && n.role ==="], ["    Ask(", "    Later() {},\n    Ask("]];
    let strings = [
        ["node.term = 1;", "node.term = ['ready', 'v1a1'].some((it) => { if (it === 'reads') return true; }) ? 2 : 1;"],
        [
            "if (m.term ===",
            "if (typeof m !== 'string' && node.role !== 'v1a2' && node.role !== 'learner' && m.term ===",
        ],
    ];
    let cases: [(&str, &[[&str; 2]], &str, &str); 6] = [
        ("strings", &strings, "optional: ['reads'],", "3 of 3 handlers"),
        (
            "recovers",
            &recovers,
            "assumes: ['no-crashes'],",
            "the handler `Back` needs faults that this search did not have",
        ),
        ("helper", &helper, "", "3 of 3 handlers"),
        ("tables", &tables, "", "nothing reads `picture`"),
        ("named", &named, "optional: ['never', 'Later'],", "3 of 4 handlers"),
        ("plain", &[], "", "3 of 3 handlers; 3 of 3 fields"),
    ];
    cases.iter().for_each(|(name, changes, keys, part)| {
        let keys = format!("protocol({{ {keys}");
        let folder = changed(&format!("right-{name}"), &[&[REPAIR], *changes, &[["protocol({", &*keys]]].concat());
        for command in ["hunt s.js --seeds 0..25", "explore s.js --crashes 0"] {
            let report = expect_in(&folder, command, 0, part);
            assert!(!report.contains("warning"), "{report}");
        }
    });
    expect_in(&changed("unknown", &[["protocol({", "protocol({ optional: ['x'],"]]), "run s.js", 2, "of the script");
}

/// Returns three lists of scripts: with one name misspelt, with one dropped, and with one repeated.
fn with_one_slip(script: &str) -> [Vec<String>; 3] {
    let mut slips = [(); 3].map(|()| Vec::new());
    let mut offset = 0;
    for line in script.split_inclusive('\n') {
        let code = if line.trim_start().starts_with(['/', '*']) { "" } else { line.split("//").next().unwrap() };
        for word in code.split(|letter: char| !letter.is_alphabetic()).filter(|word| word.len() > 3) {
            let column = word.as_ptr() as usize - line.as_ptr() as usize;
            let (before, after) = (&script[..offset + column], &script[offset + column + word.len()..]);
            let is_field = before.ends_with('.') && !before.ends_with("..");
            let is_key = before.ends_with("{ ") && after.starts_with([':', ',', ' ']) && !before.ends_with("? { ");

            if is_field || is_key {
                slips[0].push(format!("{before}{}{}{after}", &word[..word.len() - 2], &word[word.len() - 1..]));
            }
            if is_field {
                slips[1].push(format!("{}{after}", before.trim_end_matches(['.', '?'])));
            }
            if is_key && after.starts_with(':') {
                slips[2].push(format!("{before}{word}: null, {word}{after}"));
            }
        }
        offset += line.len();
    }
    slips
}

#[test]
#[ignore = "slow: `.ci/run slow` runs it"]
fn none_of_sixty_slips_hides_the_bug_of_a_script() {
    let mut scripts = Vec::new();
    for (name, [right, wrong], ..) in MISTAKES {
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("examples/scripts/{name}.js"));
        let slips = with_one_slip(&read_to_string(path).unwrap().replacen(right, wrong, 1));
        for (all, count) in slips.iter().zip([6, 4, 2]) {
            scripts.extend((0..count).map(|number| all[(2 * number + 1) * all.len() / (2 * count)].clone()));
        }
    }
    assert_eq!(scripts.len(), 60);

    scripts.iter().enumerate().for_each(|(number, script)| {
        let folder = folder(&format!("slip-{number}"));
        write(folder.join("s.js"), script).unwrap();
        let output = program().current_dir(folder).args(["hunt", "s.js", "--no-shrink"]).output().unwrap();
        assert!(matches!(output.status.code(), Some(1 | 2 | 3 | 5)), "{}\n{script}", output.status);
    });
}

#[test]
#[ignore = "slow: `.ci/run slow` runs it"]
fn the_correct_scripts_pass_a_default_hunt_without_a_warning() {
    for (name, ..) in MISTAKES {
        let ran = crate::splitbrain(&["hunt", &format!("examples/scripts/{name}.js")]);
        assert!(ran.code == 0 && !ran.err.contains("warning") && ran.out.contains(" in 1,000 seeds"), "{}", ran.out);
    }
}

#[test]
fn a_property_may_leave_the_nodes_alone_or_be_optional() {
    let counts = ["nodes.filter((n) => n.role === \"leader\").length <= 1", "nodes.length <= 3"];
    let also = ["always: {", "always: { roles: (nodes) => nodes.every((n) => n.role),"];
    let optional = ["  always", "  optional: [\"one leader\"],\n  always"];
    for (name, changes) in [("counts", &[counts, also][..]), ("optional", &[["n.role", "n"], also, optional])] {
        expect_in(&changed(name, changes), "hunt s.js --seeds 0..8", 0, "verdict    pass");
    }
}

#[test]
fn a_key_in_brackets_after_a_map_is_an_error() {
    let slip = [["[] }", "new Map() }"], ["votes.includes(cx.from)", "votes[cx.from]"]];
    expect_in(&changed("brackets", &slip), "run s.js", 1, "on a Map, expected `.get(…)`");
}
