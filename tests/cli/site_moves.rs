//! Makes random moves in the editor of the site, in two tabs of Chromium. No text may be lost.

use crate::chromium::{DESK, Page, Tab};
use crate::site::serve;
use crate::site_drafts::{FAILS_AT_ONCE, RAFT};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use std::collections::BTreeSet;

const SEED: u64 = 1;
const MOVES: usize = 200;
const CHOICES: [&str; 5] = ["saga.js", "election.js", "raft/happy-path", "lesson=raft", "lesson=repair"];

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Move {
    Type,
    Paste,
    Undo,
    Submit,
    LeaveCheck,
    CopyLink,
    Choose,
    OpenDraft,
    Rename,
    Delete,
    Travel,
    Reload,
    OtherTab,
    SameAddress,
    CloseTab,
}

/// How often each move is drawn.
const WEIGHTS: [(Move, usize); 15] = [
    (Move::Type, 9),
    (Move::Paste, 2),
    (Move::Undo, 3),
    (Move::Submit, 3),
    (Move::LeaveCheck, 1),
    (Move::CopyLink, 1),
    (Move::Choose, 3),
    (Move::OpenDraft, 2),
    (Move::Rename, 1),
    (Move::Delete, 1),
    (Move::Travel, 2),
    (Move::Reload, 2),
    (Move::OtherTab, 4),
    (Move::SameAddress, 2),
    (Move::CloseTab, 1),
];

struct User {
    tab: Tab,
    other: Page,
    draws: ChaCha8Rng,
    /// Each text that the user has written, and has neither changed nor deleted since.
    kept: BTreeSet<String>,
    /// The texts of the open document since it was opened, in this tab and in the other one.
    undoable: [Vec<String>; 2],
    /// How often the user has changed a draft that the other tab had changed.
    conflicts: usize,
}

impl User {
    fn make(&mut self, chosen: Move, number: usize) {
        let before = self.screen();
        match chosen {
            Move::Type => self.type_mark(number),
            Move::Paste => {
                let texts = [format!("{RAFT}# {number}"), format!("{FAILS_AT_ONCE}// {number}")];
                self.tab.paste(&texts[self.draws.random_range(0..2)]);
                self.note_change(before);
            }
            Move::Undo => {
                self.tab.undo();
                let after = self.screen();
                assert!(after == before || self.undoable[0].contains(&after), "Undo has left the document");
                self.note_change(before);
            }
            Move::Submit => self.submit(number),
            Move::LeaveCheck => {
                self.tab.click_only("#editor-run");
                self.type_mark(number);
                self.choose();
            }
            Move::CopyLink => self.copy_link(&before),
            Move::Choose => self.choose(),
            Move::OpenDraft | Move::Rename | Move::Delete => self.use_list(chosen, number),
            Move::Travel => self.travel(),
            Move::Reload => {
                let is_saved = self.tab.text("#editor-state").starts_with("Saved");
                self.tab.reload();
                self.undoable[0].clear();
                assert!(!is_saved || self.screen() == before, "the reload has changed the text");
            }
            Move::OtherTab => self.swap(),
            Move::SameAddress => {
                let address = self.address();
                self.swap();
                self.reopen(&address);
            }
            Move::CloseTab => {
                let address = self.address();
                self.tab.type_at_end(" ");
                self.reopen(&address);
                self.kept.remove(&before);
                self.kept.insert(before + " ");
            }
        }
    }

    /// Opens the editor, and returns its text.
    fn screen(&mut self) -> String {
        self.tab.click("#edit");
        self.tab.code()
    }

    fn address(&mut self) -> String {
        self.tab.evaluate("location.href").as_str().unwrap().to_owned()
    }

    fn reopen(&mut self, address: &str) {
        self.tab.replace_page(address);
        self.undoable[0].clear();
    }

    fn type_mark(&mut self, number: usize) {
        let before = self.tab.code();
        let comment = if self.tab.text("#editor-run") == "Check" { "//" } else { "#" };
        self.conflicts += usize::from(self.tab.text("#editor-state").starts_with("Another tab"));
        self.tab.type_at_end(&format!(" {comment} {number}"));
        assert_eq!(self.tab.code(), format!("{before} {comment} {number}"));
        self.note_change(before);
    }

    fn note_change(&mut self, before: String) {
        let after = self.tab.code();
        if after != before {
            self.kept.remove(&before);
            self.kept.insert(after);
            self.undoable[0].push(before);
        }
    }

    /// Runs or checks the text, and types on meanwhile.
    fn submit(&mut self, number: usize) {
        let is_short = self.tab.text("#editor-run") == "Run" || self.tab.code().starts_with(FAILS_AT_ONCE);
        self.tab.click_only("#editor-run");
        self.type_mark(number);
        let typed = self.tab.code();
        if !is_short {
            self.tab.evaluate("document.querySelector('.stop').click()");
        }
        self.tab.wait_for("!document.body.dataset.busy");
        assert_eq!(self.screen(), typed, "a run has changed the text");
    }

    fn copy_link(&mut self, text: &str) {
        let link = self.tab.copy_link();
        let packed = link.split_once("#run=").unwrap().1.split('&').next().unwrap();
        assert_eq!(self.tab.evaluate(&format!("unpackLink('{packed}').then((start) => writtenOf(start).text)")), text);
    }

    fn choose(&mut self) {
        self.tab.select("examples", CHOICES[self.draws.random_range(0..CHOICES.len())]);
        self.undoable[0].clear();
    }

    fn use_list(&mut self, chosen: Move, number: usize) {
        self.tab.click("#to-drafts");
        let rows = self.tab.texts("#drafts li").len();
        let row = self.draws.random_range(1..=rows.max(1));
        let part = |name: &str| format!("#drafts li:nth-child({row}) .{name}");
        if self.tab.texts(&part("open")).is_empty() {
            return self.tab.click("#drafts-close");
        }
        let text = self.tab.offered_by(&part("download"));

        if chosen == Move::OpenDraft {
            self.tab.click(&part("open"));
            self.undoable[0].clear();
            return assert_eq!(self.screen(), text);
        }
        if chosen == Move::Rename {
            self.tab.rename(row, &format!("draft {number}"));
        } else {
            self.tab.click(&part("delete"));
            if self.draws.random_bool(0.5) {
                self.tab.click(&part("undo"));
            } else {
                self.kept.remove(&text);
            }
        }
        self.tab.click("#drafts-close");
    }

    fn travel(&mut self) {
        let (way, step) = if self.draws.random_bool(0.6) { ("back", -1) } else { ("forward", 1) };
        let leads_elsewhere = format!(
            "{{ const next = navigation.entries()[navigation.currentEntry.index + {step}];
                next?.sameDocument && addressOf(new URL(next.url).hash) != addressOf(location.hash) }}"
        );
        if self.tab.evaluate(&leads_elsewhere) == true {
            self.tab.travel(way);
            self.undoable[0].clear();
        }
    }

    fn swap(&mut self) {
        let keys = "Object.keys(localStorage).sort().join()";
        let written = self.tab.evaluate(keys);
        self.tab.swap(&mut self.other);
        self.undoable.swap(0, 1);
        // A tab sees the writes of another one late.
        self.tab.wait_for(&format!("{keys} == {written}"));
        self.tab.evaluate("new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)))");
    }

    fn stored_texts(&mut self) -> BTreeSet<String> {
        let texts = self.tab.evaluate("Object.values(localStorage).map((value) => JSON.parse(value).text)");
        serde_json::from_value(texts).unwrap()
    }
}

#[test]
#[ignore = "needs the site and Chromium"]
fn random_moves_in_two_tabs_lose_no_text() {
    let site = serve();
    let mut tab = Tab::open(&format!("{site}#script=saga"));
    let other = tab.add_page(&format!("{site}#script=saga"), DESK);
    let draws = ChaCha8Rng::seed_from_u64(SEED);
    let mut user = User { tab, other, draws, kept: BTreeSet::new(), undoable: Default::default(), conflicts: 0 };

    let urn: Vec<Move> = WEIGHTS.iter().flat_map(|&(each, weight)| vec![each; weight]).collect();
    let mut made = BTreeSet::new();
    for number in 0..MOVES {
        let chosen = urn[user.draws.random_range(0..urn.len())];
        println!("move {number}: {chosen:?}");
        user.make(chosen, number);
        made.insert(chosen);
        let stored = user.stored_texts();
        assert_eq!(user.kept.difference(&stored).next(), None, "move {number} has lost a text");
    }

    user.reopen(&site);
    let listed = BTreeSet::from_iter(user.tab.draft_texts());
    assert_eq!(user.kept.difference(&listed).next(), None, "the list lacks a text");
    println!("{} texts are kept, after {} conflicts", user.kept.len(), user.conflicts);
    assert!(
        made.len() == WEIGHTS.len() && user.kept.len() >= 5 && user.conflicts > 0,
        "the moves have tried too little"
    );
}
