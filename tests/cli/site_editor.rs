//! Writes a script on the site, in Chromium. `site/build` must have built the site.

use crate::chromium::{DESK, Tab};
use crate::script_designs::{design, steps_in};
use crate::site::serve;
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

        tab.click("#copy-link");
        let link = tab.evaluate("document.querySelector('#status a').href").as_str().unwrap().to_owned();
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
                other.text("#editor-result").contains("verdict    pass\nexercised  "),
                "{}",
                other.text("#editor-result")
            );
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
        crate::bad_scripts::with("", code).replace("  messages: { Ping(node, message) { node.got = message; } },\n", "")
    };
    tab.run_edited(&script("node.n = ;"));
    assert_eq!(tab.marked_lines(), ["      node.n = ;"]);
    tab.run_edited(&script("if (node.lits) node.n = 0;"));
    assert!(
        tab.text("#editor-result").contains("vacuous\nmissing    script.js:8: `lits`"),
        "{}",
        tab.text("#editor-result")
    );
    assert_eq!(tab.marked_lines(), ["      if (node.lits) node.n = 0;"]);
    assert_eq!(tab.evaluate("words.placeholder"), "or type: crash n1 for 1s");

    let folder = folder("site-shrunk");
    std::fs::write(folder.join("outbox.js"), design("outbox", false)).unwrap();
    expect_in(&folder, "hunt outbox.js --out small.json", 3, "");
    tab.run_edited(&std::fs::read_to_string(folder.join("small.json")).unwrap());
    assert!(tab.text("#verdict").contains("every order is published"), "{}", tab.text("#editor .problem"));
    assert_eq!(tab.code(), design("outbox", false));
}
