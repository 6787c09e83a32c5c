//! Tries to lose a draft on the site, in Chromium. `site/build` must have built the site.

use crate::chromium::{DESK, Tab};
use crate::site::{link_to, serve};
use crate::site_lessons::PHONE;
use serde_json::json;

pub const RAFT: &str = "protocol: raft\nnodes: 3\nduration: 1s\n";
pub const FAILS_AT_ONCE: &str =
    "protocol({\n  nodes: 1,\n  start: () => ({}),\n  always: { 'never starts': (nodes) => !nodes[0] },\n});\n";

impl Tab {
    fn press_with_control(&mut self, key: &str, code: u8) {
        self.evaluate("document.querySelector('.cm-content').focus()");
        for kind in ["rawKeyDown", "keyUp"] {
            let event = json!({ "type": kind, "key": key, "windowsVirtualKeyCode": code, "modifiers": 2 });
            self.call("Input.dispatchKeyEvent", event);
        }
    }

    pub fn type_at_end(&mut self, text: &str) {
        self.press_with_control("End", 35);
        self.call("Input.insertText", json!({ "text": text }));
    }

    pub fn undo(&mut self) {
        self.press_with_control("z", b'Z');
    }

    /// Goes `back` or `forward` to another address of the site.
    pub fn travel(&mut self, way: &str) {
        self.evaluate(&format!("new Promise((resolve) => {{ onhashchange = () => resolve(); history.{way}() }})"));
        self.wait_for("!document.body.dataset.busy");
    }

    /// Returns what a button would download. Chromium drops downloads that follow each other too quickly.
    pub fn offered_by(&mut self, button: &str) -> String {
        self.evaluate("{ const save = saveAs; saveAs = (_, content) => { saveAs = save; window.offered = content } }");
        self.click(button);
        self.evaluate("offered.text().finally(() => delete window.offered)").as_str().unwrap().to_owned()
    }

    /// Returns the name and the text of each draft in the list.
    pub fn drafts(&mut self) -> Vec<(String, String)> {
        self.click("#to-drafts");
        let names = self.evaluate("[...document.querySelectorAll('#drafts input')].map((name) => name.value)");
        let mut drafts = Vec::new();
        for (place, name) in names.as_array().unwrap().iter().enumerate() {
            let text = self.offered_by(&format!("#drafts li:nth-child({} of :not(.deleted)) .download", place + 1));
            drafts.push((name.as_str().unwrap().to_owned(), text));
        }
        self.click("#drafts-close");
        drafts
    }

    pub fn draft_texts(&mut self) -> Vec<String> {
        self.drafts().into_iter().map(|(_, text)| text).collect()
    }

    /// Renames the draft in a row of the open list.
    pub fn rename(&mut self, row: usize, name: &str) {
        self.click(&format!("#drafts li:nth-child({row}) input"));
        self.evaluate("document.activeElement.select()");
        self.call("Input.insertText", json!({ "text": name }));
        self.press("Enter");
    }

    fn asks_before_leaving(&mut self) -> bool {
        self.evaluate("dispatchEvent(new Event('beforeunload', { cancelable: true }))") == false
    }

    /// Stores as much as the browser takes.
    fn fill_storage(&mut self) {
        self.evaluate(
            "for (let size = 1 << 23, text = ''; size >= 1; size /= 2) {
                try { localStorage.filling = text + 'x'.repeat(size); text = localStorage.filling } catch {}
            }",
        );
    }
}

#[test]
#[ignore = "needs the site and Chromium"]
fn an_example_opens_with_its_latest_text_whatever_has_run() {
    let mut tab = Tab::open(&format!("{}#script=saga", serve()));
    let saga = tab.code();
    let wrong = saga.replace("node.holds[order] = false;", "delete node.holds[order];");
    tab.run_edited(&wrong);
    tab.type_at_end("// after the check");
    tab.select("examples", "lesson=paxos");
    tab.select("examples", "saga.js");
    assert_eq!(tab.code(), wrong + "// after the check");

    // A repair that restores the example is the latest text too.
    tab.paste(&saga);
    tab.reload();
    assert_eq!(tab.code(), saga);

    tab.select("examples", "raft/happy-path");
    let example = tab.code();
    for seed in 0..22 {
        tab.run_edited(&format!("{RAFT}seed: {seed}\n"));
    }
    tab.paste(RAFT);
    tab.select("examples", "saga.js");
    assert_eq!(tab.code(), saga);
    tab.undo();
    assert_eq!(tab.code(), saga, "Undo has reached another document");
    tab.select("examples", "raft/happy-path");
    assert_eq!(tab.code(), RAFT);

    tab.click("#editor-original");
    assert_eq!(tab.code(), example);
    tab.type_at_end(" ");
    let expected = [("raft/happy-path (2)", example + " "), ("raft/happy-path", RAFT.into()), ("saga.js", saga)];
    assert_eq!(tab.drafts(), expected.map(|(name, text)| (name.to_owned(), text)));
}

#[test]
#[ignore = "needs the site and Chromium"]
fn a_change_of_a_link_or_a_lesson_is_a_draft_and_back_returns_to_it() {
    let link = link_to(RAFT);
    let mut tab = Tab::open(&link);
    tab.click("#edit");
    tab.type_at_end("# mine");
    tab.select("examples", "lesson=raft");
    tab.click("#edit");
    tab.type_at_end(" ");
    let of_lesson = tab.code();
    tab.reload();
    assert_eq!(tab.code(), of_lesson);

    tab.travel("back");
    assert_eq!(tab.code(), format!("{RAFT}# mine"));
    tab.travel("forward");
    assert_eq!(tab.code(), of_lesson);

    // The link itself still shows what its sender has seen, and a closed tab keeps its last key.
    tab.type_at_end("x");
    tab.replace_page(&link);
    tab.click("#edit");
    assert_eq!(tab.code(), RAFT);
    assert_eq!(tab.texts("#examples-drafts option"), ["lesson raft", "link"]);
    assert_eq!(tab.draft_texts(), [of_lesson + "x", format!("{RAFT}# mine")]);
}

#[test]
#[ignore = "needs the site and Chromium"]
fn the_challenge_of_a_repair_goes_on_with_its_draft() {
    let mut tab = Tab::open(&format!("{}#lesson=repair", serve()));
    tab.click("#edit");
    tab.type_at_end("// half a repair");
    let begun = tab.code();

    tab.click("#lesson-again");
    tab.evaluate("speed.value = '1'");
    for words in ["cut n1 n3", "timeout n1", "crash n2", "restart n2", "timeout n3"] {
        tab.choose(&format!("[data-node={}] circle", words.split(' ').nth(1).unwrap()), words);
        tab.wait_for("!byId('lesson-next').hidden");
        tab.click("#lesson-next");
    }
    tab.click("#lesson-edit");
    assert_eq!(tab.code(), begun);
}

#[test]
#[ignore = "needs the site and Chromium"]
fn two_tabs_do_not_overwrite_each_other() {
    let mut tab = Tab::open(&format!("{}#script=paxos", serve()));
    tab.type_at_end("// both");
    let (both, address) = (tab.code(), tab.evaluate("location.href"));
    let mut other = tab.add_page(address.as_str().unwrap(), DESK);
    assert_eq!(tab.code(), both);

    tab.swap(&mut other);
    tab.type_at_end(" first");
    tab.swap(&mut other);
    tab.wait_for("byId('editor-state').textContent.startsWith('Another tab has changed')");
    tab.photograph("site-two-tabs");
    tab.type_at_end(" second");
    assert!(tab.text("#notice-text").ends_with("is now the draft “paxos.js (2)”."), "{}", tab.text("#notice-text"));
    for ending in [" second", " first"] {
        tab.reload();
        assert_eq!(tab.code(), format!("{both}{ending}"));
        tab.swap(&mut other);
    }

    // A tab may write before it sees the write of another one.
    tab.evaluate("window.before = { ...localStorage }");
    tab.type_at_end(" early");
    let after = tab.evaluate("({ ...localStorage })");
    tab.evaluate("localStorage.clear(); void Object.assign(localStorage, before)");
    tab.reload();
    tab.type_at_end(" late");
    tab.evaluate(&format!("for (const [key, value] of Object.entries({after})) localStorage[key] ??= value"));
    let texts = tab.draft_texts();
    for ending in [" first", " second early", " second late"] {
        assert!(texts.contains(&format!("{both}{ending}")), "{ending}");
    }
}

#[test]
#[ignore = "needs the site and Chromium"]
fn the_front_door_leads_to_a_list_that_opens_renames_and_deletes() {
    for (size, language) in [(DESK, "en"), (PHONE, "zh")] {
        let site = serve();
        let mut tab = Tab::of_size(&site, size);
        tab.select("language", language);
        tab.click("#edit");
        tab.type_at_end("# at the door");
        let of_door = tab.code();
        tab.click("#to-drafts");
        tab.click("#drafts-new");
        tab.paste("protocol: nothing that runs");
        tab.photograph(&format!("site-draft-{language}-{}", size[0]));

        tab.visit(&site);
        tab.select("language", language);
        tab.assert_visible("#to-drafts");
        tab.photograph(&format!("site-door-drafts-{language}-{}", size[0]));
        tab.click("#to-drafts");
        tab.rename(1, "<b>mine</b>");
        tab.rename(2, "<b>mine</b>");
        tab.click("#drafts .delete");
        assert_eq!(tab.texts("#examples-drafts option"), ["<b>mine</b> (2)"]);
        for part in ["#drafts .undo", "#drafts .open", "#drafts .delete", "#drafts-close"] {
            tab.assert_visible(part);
        }
        tab.photograph(&format!("site-drafts-{language}-{}", size[0]));

        tab.click("#drafts .undo");
        tab.click("#drafts .open");
        assert!(tab.text("#editor .problem").contains("scenario:1:"), "{}", tab.text("#editor .problem"));
        tab.reload();
        assert_eq!([tab.text("#editor-name"), tab.code()], ["<b>mine</b>", "protocol: nothing that runs"]);

        tab.click("#to-drafts");
        tab.click("#drafts .delete");
        tab.reload();
        assert_eq!(tab.drafts(), [("<b>mine</b> (2)".to_owned(), of_door.clone())]);
        tab.visit(&site);
        tab.click("#edit");
        assert_eq!(tab.code(), of_door);
    }
}

#[test]
#[ignore = "needs the site and Chromium"]
fn a_full_storage_is_announced_and_the_page_keeps_the_text() {
    let mut tab = Tab::open(&format!("{}#script=abd", serve()));
    tab.type_at_end("// to be deleted");
    tab.select("examples", "saga.js");
    tab.type_at_end("// saved");
    assert!(!tab.asks_before_leaving());

    tab.fill_storage();
    tab.type_at_end(" and not saved");
    let saga = tab.code();
    tab.select("examples", "lesson=raft");
    tab.assert_visible("#unsaved");
    assert!(tab.text("#unsaved").starts_with("Not saved: saga.js.") && tab.asks_before_leaving());
    assert_eq!(tab.evaluate("Object.values(localStorage).some((value) => value.includes('// saved'))"), true);
    tab.select("examples", "saga.js");
    assert_eq!([tab.code(), tab.text("#editor-state")], [saga.as_str(), "Not saved."]);
    tab.photograph("site-full");

    tab.evaluate("localStorage.filling = localStorage.filling.slice(2000)");
    tab.click("#to-drafts");
    tab.click("#drafts li:nth-child(2) .delete");
    assert!(tab.text("#unsaved").is_empty() && !tab.asks_before_leaving());
    tab.reload();
    assert_eq!(tab.draft_texts(), [saga]);
}

#[test]
#[ignore = "needs the site and Chromium"]
fn a_forbidden_storage_is_announced_and_the_page_keeps_the_text() {
    let mut tab = Tab::open(&format!("{}#script=abd", serve()));
    let forbid = "Object.defineProperty(window, 'localStorage', { get() { throw new DOMException('denied') } })";
    tab.call("Page.addScriptToEvaluateOnNewDocument", json!({ "source": forbid }));
    tab.reload();
    tab.paste(FAILS_AT_ONCE);
    tab.select("examples", "raft/happy-path");
    tab.paste(RAFT);
    assert!(tab.text("#unsaved").starts_with("Not saved: abd.js, raft/happy-path.") && tab.asks_before_leaving());
    assert_eq!(tab.draft_texts(), [RAFT, FAILS_AT_ONCE]);

    tab.click("#to-drafts");
    tab.click("#drafts .download");
    assert_eq!(std::fs::read_to_string(tab.downloaded()).unwrap(), RAFT);
}

/// Release 077ffa20 has stored up to 20 pairs of a text that has run and its draft, the latest first.
#[test]
#[ignore = "needs the site and Chromium"]
fn every_draft_of_release_077ffa20_is_converted_once() {
    for is_full in [false, true] {
        let mut tab = Tab::open(&format!("{}#script=saga", serve()));
        let saga = tab.code();
        let mut pairs = vec![[saga.clone() + "// 1", saga.clone() + "// 2"], [saga.clone(), saga.clone() + "// 1"]];
        pairs.extend((0..17).map(|seed| [format!("{RAFT}seed: {seed}"), format!("{RAFT}seed: {seed} # 草稿")]));
        pairs.push([RAFT.to_owned(), String::new()]);
        let texts: Vec<String> = pairs.iter().map(|[_, text]| text.clone()).collect();

        tab.evaluate(&format!("localStorage['splitbrain-drafts'] = JSON.stringify({})", json!(pairs)));
        if is_full {
            tab.fill_storage();
            tab.reload();
            assert_eq!(tab.draft_texts(), texts);
            tab.evaluate("delete localStorage.filling");
        }
        let site = tab.evaluate("location.origin").as_str().unwrap().to_owned();
        tab.replace_page(&site);
        assert_eq!(tab.evaluate("'splitbrain-drafts' in localStorage"), false);
        tab.reload();
        assert_eq!(tab.draft_texts(), texts);
        tab.select("examples", "saga.js");
        assert_eq!(tab.code(), saga + "// 2");
    }
}

#[test]
#[ignore = "needs the site and Chromium"]
fn a_damaged_draft_is_listed_with_what_is_left() {
    let mut tab = Tab::open(&format!("{}#script=saga", serve()));
    tab.paste(RAFT);
    let rest = tab.evaluate("{ const key = localStorage.key(0); localStorage[key] = localStorage[key].slice(0, 50) }");
    tab.evaluate("localStorage['splitbrain-drafts'] = '[7'");
    tab.reload();
    assert_eq!(tab.drafts(), [("damaged draft".to_owned(), rest.as_str().unwrap().to_owned())]);
    assert_eq!(tab.evaluate("localStorage['splitbrain-drafts']"), "[7");
}
