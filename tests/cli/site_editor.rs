//! Writes a script on the site, in Chromium. `site/build` must have built the site.

use crate::chromium::{DESK, Tab};
use crate::script_designs::{design, steps_in};
use crate::site::{link_to, serve};
use crate::site_drafts::{FAILS_AT_ONCE, RAFT};
use crate::site_lessons::PHONE;
use crate::{expect_in, folder, splitbrain};

const IS_DONE: &str = "document.body.dataset.ready !== undefined && !document.body.dataset.busy";

impl Tab {
    fn marked_lines(&mut self) -> Vec<String> {
        self.wait_for("document.querySelector('.cm-lintRange-error')");
        self.texts(".cm-line:has(.cm-lintRange-error)")
    }
}

#[test]
#[ignore = "needs the site and Chromium"]
fn a_visitor_pastes_a_script_reloads_finds_its_bug_shares_it_and_repairs_it() {
    let (wrong, right) = (design("percolator", false), design("percolator", true));
    for size in [DESK, PHONE] {
        let mut tab = Tab::of_size(&format!("{}#script=saga", serve()), size);
        tab.paste(&wrong);
        tab.evaluate(
            "document.querySelector('.cm-content').dispatchEvent(new KeyboardEvent('keydown', { key: 'Escape' }))",
        );
        tab.click("#editor-close");
        tab.reload();
        tab.wait_for(IS_DONE);
        assert_eq!(tab.code(), wrong);
        tab.wait_for("document.querySelector('.tok-keyword')");
        assert!(tab.texts(".cm-lineNumbers .cm-gutterElement").len() > 10);

        tab.click("#editor-run");
        let report = tab.text("#editor-result");
        assert!(report.contains("violated `a committed transaction is whole`") && steps_in(&report) == 13, "{report}");
        assert!(tab.text("#title").starts_with("percolator"), "{}", tab.text("#title"));
        for part in ["#editor-text", "#editor-result", "#editor-run", "#copy-link"] {
            tab.assert_visible(part);
        }
        tab.photograph(&format!("site-check-{}", size[0]));

        let link = tab.copy_link();
        let ran = splitbrain(&["run", &link]);
        assert!(
            ran.code == 1 && ran.out.replace('`', "").contains(&tab.text("#evidence")) && ran.err.is_empty(),
            "{}{}",
            ran.out,
            ran.err
        );

        // The visitor who gets the link sees the failure, and can go on from there.
        let mut other = Tab::of_size(&link, size);
        other.wait_for("app.failure.isOpen");
        other.assert_visible("#failure-headline");
        assert!(other.text("#verdict").contains("a committed transaction is whole"), "{}", other.text("#verdict"));
        other.photograph(&format!("site-shared-{}", size[0]));
        other.click("#edit");
        other.run_edited(&wrong.replace("only for the property", "a comment"));
        assert!(other.text("#editor-result").starts_with("The last failure is still there."));

        other.paste(&right);
        other.evaluate("byId('editor-run').click()");
        other.wait_for("byId('editor-progress').value > 0");
        other.assert_visible("#editor-progress");
        assert!(
            other.text("#editor-result").starts_with("The last failure is gone."),
            "{}",
            other.text("#editor-result")
        );
        // The whole search takes minutes, so only one size waits for it.
        if size == DESK {
            other.wait_for(IS_DONE);
            assert!(
                other.text("#editor-result").contains("verdict    pass\n           The hunt found no failure"),
                "{}",
                other.text("#editor-result")
            );
            assert!(other.text("#editor-result").contains("\nexercised  "));
        } else {
            other.click("#editor .stop");
            assert_eq!((other.text("#editor .problem").contains("stopped"), other.code()), (true, right.clone()));
        }
    }
}

#[test]
#[ignore = "needs the site and Chromium"]
fn the_editor_marks_a_slip_and_opens_a_shrunk_file() {
    let mut tab = Tab::open(&format!("{}#script=election", serve()));
    assert_eq!(tab.evaluate("words.placeholder"), "or type: crash leader for 1s");
    tab.go_to(1000);
    tab.evaluate("words.value = 'crash leader for 1s'; words.focus()");
    tab.press("Enter");
    assert!(tab.text("#status").starts_with("Branch 1"), "{}", tab.text("#status"));

    let script = |code: &str| {
        crate::bad_scripts::with("", code)
            .replace("  messages: { Ping(node, message) { node.got = message; } }, optional: ['Ping'],\n", "")
    };
    tab.run_edited(&script("node.n = ;"));
    assert_eq!(tab.marked_lines(), ["      node.n = ;"]);
    tab.run_edited(&script("if (node.lits) node.n = 0;"));
    let report = tab.text("#editor-result");
    assert!(
        report.contains("verdict    vacuous") && report.contains("proves nothing: script.js:8: `lits`"),
        "{report}"
    );
    assert_eq!(tab.marked_lines(), ["      if (node.lits) node.n = 0;"]);
    assert_eq!(tab.evaluate("words.placeholder"), "or type: crash n1 for 1s");

    let folder = folder("site-shrunk");
    std::fs::write(folder.join("outbox.js"), design("outbox", false)).unwrap();
    expect_in(&folder, "hunt outbox.js --out small.json", 3, "");
    tab.run_edited(&std::fs::read_to_string(folder.join("small.json")).unwrap());
    assert!(tab.text("#verdict").contains("every order is published"), "{}", tab.text("#editor .problem"));
    assert_eq!(tab.code(), design("outbox", false));
    assert_eq!(tab.drafts()[0].1, std::fs::read_to_string(folder.join("small.json")).unwrap());
}

#[test]
#[ignore = "needs the site and Chromium"]
fn a_chart_and_a_link_have_the_text_on_the_screen() {
    let mut tab = Tab::open(&link_to(RAFT));
    let chart = |tab: &mut Tab, values: &str| {
        tab.click("#to-chart");
        assert!(tab.texts("#chart-result img").is_empty(), "the chart of another text is still there");
        tab.evaluate(&format!("byId('chart-values').value = '{values}'; byId('chart-values').focus()"));
        tab.press("Enter");
        assert_eq!(tab.evaluate("byId('charts').open"), true);
    };
    tab.click("#edit");
    chart(&mut tab, "0");
    tab.click("#chart-close");

    tab.paste("protocol: multi-paxos\nnodes: 5\nduration: 1s\n");
    tab.assert_visible("#editor-stale");
    chart(&mut tab, "0");
    tab.click("[download='experiment.json']");
    let experiment: serde_json::Value = serde_json::from_slice(&std::fs::read(tab.downloaded()).unwrap()).unwrap();
    assert!(experiment["scenario"]["protocol"] == "multi-paxos" && experiment["scenario"]["nodes"] == 5);
    tab.click("#chart-close");

    tab.evaluate("byId('editor-seed').value = '4'");
    let ran = splitbrain(&["run", &tab.copy_link()]);
    tab.click("#editor-run");
    assert_eq!((tab.evaluate("app.run.about.digest"), ran.err.as_str()), (ran.value("digest").into(), ""));
    assert_eq!(tab.evaluate("[app.run.nodes, app.run.about.seed, byId('editor-stale').hidden].join()"), "5,4,true");

    tab.paste("protocol: raft\nnodes: three\n");
    tab.click("#copy-link");
    assert!(tab.text("#problem").contains("scenario:2:") && tab.texts("#notice a").is_empty());
    chart(&mut tab, "0");
    assert!(tab.text("#charts .problem").contains("scenario:2:"), "{}", tab.text("#charts .problem"));
    tab.click("#chart-close");

    tab.paste(RAFT);
    chart(&mut tab, "0,7");
    let problem = tab.text("#charts .problem");
    assert!(problem.contains("found 7") && !problem.contains("experiment.json"), "{problem}");
}

#[test]
#[ignore = "needs the site and Chromium"]
fn a_check_tells_a_new_failure_from_the_last_one() {
    let mut tab = Tab::open(&format!("{}#script=saga", serve()));
    let saga = tab.code();
    for (line, answer) in [
        ("delete node.holds[order];", "Run "),
        ("delete node.holds[+order];", "The last failure is still there."),
        ("node.hold[order] = false;", "The last failure is gone, but its steps lead to a new one."),
        ("node.hold[order] = false; // again", "The last failure is still there."),
    ] {
        tab.run_edited(&saga.replace("node.holds[order] = false;", line));
        assert!(tab.text("#editor-result").starts_with(answer), "{line}: {}", tab.text("#editor-result"));
    }

    // The view of the steps has no line for a status.
    tab.wait_for("app.failure.isOpen");
    tab.evaluate("navigator.clipboard.writeText = () => Promise.reject()");
    assert!(tab.copy_link().contains("&step=") && tab.text("#notice-text").starts_with("Copy this: "));
}

#[test]
#[ignore = "needs the site and Chromium"]
fn the_page_answers_during_a_check() {
    let mut tab = Tab::open(&format!("{}#script=saga", serve()));
    let saga = tab.code();
    let search = |tab: &mut Tab| {
        tab.click_only("#editor-run");
        tab.wait_for("byId('editor-progress').value > 0");
    };
    tab.run_edited(&saga.replace("node.holds[order] = false;", "delete node.holds[order];"));
    tab.paste(&saga);
    search(&mut tab);
    for button in ["#to-chart", "#copy-link"] {
        tab.click_only(button);
        tab.assert_visible("#busy");
    }
    tab.click("#editor .stop");
    assert!(tab.text("#editor-result").starts_with("The last failure is gone."), "{}", tab.text("#editor-result"));
    tab.assert_visible("#editor-stale");
    assert_eq!(tab.evaluate("byId('busy').checkVisibility()"), false);

    search(&mut tab);
    tab.type_at_end("// during the check");
    tab.select("examples", "abd.js");
    assert!(tab.text("#title").starts_with("abd") && tab.code().contains("ABD"), "{}", tab.text("#title"));

    tab.travel("back");
    assert_eq!(tab.code(), saga + "// during the check");
    search(&mut tab);
    tab.click_only("#lessons [href='#lesson=paxos']");
    tab.wait_for("document.body.dataset.lesson && !document.body.dataset.busy");
    assert_eq!(tab.evaluate("[document.body.dataset.lesson, byId('examples').value].join()"), "paxos,lesson=paxos");
}

#[test]
#[ignore = "needs the site and Chromium"]
fn the_text_alone_decides_its_language() {
    let mut tab = Tab::open(&format!("{}#script=saga", serve()));
    tab.run_edited("protocl: raft\nnodes: 3\nduration: 3s\n");
    assert!(tab.text("#editor .problem").contains("scenario:1:1"), "{}", tab.text("#editor .problem"));
    tab.run_edited("protocol: saga.js\nnodes: 3\n");
    assert!(tab.text("#editor .problem").contains("paste the script"), "{}", tab.text("#editor .problem"));

    tab.select("examples", "raft/happy-path");
    tab.run_edited(&(FAILS_AT_ONCE.replace("protocol(", "const spec = (") + "protocol(spec);"));
    assert!(tab.text("#editor-result").contains("never starts"), "{}", tab.text("#editor .problem"));

    for (text, button) in [
        ("# protocol({})\nprotocol: raft", "Run"),
        ("about: the protocol (Raft)\nprotocol: raft", "Run"),
        ("protocol raft\nnodes: 3", "Run"),
        ("// a comment\n{ \"protocol\": \"raft\" }", "Run"),
        ("", "Run"),
        ("// protocol: raft\nprotocol({\nnodes: 3,\n})", "Check"),
        ("/*\nabout: it\n*/\nprotocl({\n  nodes: 3,\n})", "Check"),
        ("const spec = { protocol: 1 };", "Check"),
    ] {
        tab.paste(&format!("{text}\n"));
        assert_eq!(tab.text("#editor-run"), button, "{text}");
    }
}

#[test]
#[ignore = "needs the site and Chromium"]
fn a_reload_keeps_the_editor_and_leaves_the_seed_to_the_text() {
    let mut tab = Tab::open(&link_to(RAFT));
    tab.click("#edit");
    tab.run_edited(&format!("{RAFT}seed: 7\n"));
    let title = tab.text("#title");
    tab.reload();
    assert_eq!(tab.text("#title"), title);
    tab.assert_visible("#editor-text");
    tab.run_edited(&format!("{RAFT}seed: 9\n"));
    assert_eq!(tab.evaluate("app.run.about.seed"), "9");

    tab.evaluate("byId('editor-seed').value = '5'");
    tab.click("#editor-run");
    tab.reload();
    tab.click("#editor-run");
    assert_eq!(tab.evaluate("app.run.about.seed"), "5");
    assert_eq!(tab.text("#editor-result"), "The seed 5 of the box replaces that of the text.");
}

#[test]
#[ignore = "needs the site and Chromium"]
fn a_run_never_gets_the_explanation_of_the_next_one() {
    let mut tab = Tab::open(&link_to(RAFT));
    tab.click("#edit");
    let second_run_is_slow = "{ const fetch = fetchBranch, explain = Run.prototype.explain;
        const idle = () => new Promise((resolve) => new MutationObserver(() => document.body.dataset.busy || resolve())
            .observe(document.body, { attributes: true }));
        byId('editor-run').click();
        idle().then(async () => {
            let count = 0;
            Run.prototype.explain = function (explained) { count++; explain.call(this, explained) };
            fetchBranch = (...all) =>
                new Promise((resolve) => setTimeout(resolve, 2 * EXPLAIN_AFTER)).then(() => fetch(...all));
            byId('editor-run').click();
            await idle();
            return count;
        }) }";
    assert_eq!(tab.evaluate(second_run_is_slow), 0);
    tab.wait_for("app.run.isExplained");
}
