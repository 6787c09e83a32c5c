//! Completes each lesson of the site in Chromium, at a desk and on a phone. Every step first gets a wrong move.

use crate::chromium::{DESK, Tab};
use crate::site::serve;

pub const PHONE: [u32; 2] = [390, 844];

fn at_both_sizes(name: &str, lesson: impl Fn(&mut Tab)) {
    for size in [DESK, PHONE] {
        let mut tab = Tab::of_size(&format!("{}#lesson={name}", serve()), size);
        tab.evaluate("speed.value = '0.1'");
        lesson(&mut tab);
    }
}

impl Tab {
    /// Requires that an element is on the screen, and that nothing covers it.
    #[track_caller]
    pub fn assert_visible(&mut self, selector: &str) {
        let is_visible = self.evaluate(&format!(
            "{{ const it = document.querySelector('{selector}'), box = it.getBoundingClientRect();
                const shows = (y) => it.contains(document.elementFromPoint(box.left + box.width / 2, y));
                box.height > 12 && box.right <= innerWidth && [box.top + 3, box.bottom - 3].every(shows) }}"
        ));
        if is_visible != true {
            self.photograph("hidden");
            panic!("{selector} is out of sight in {}", self.text("#lesson-title"));
        }
    }

    #[track_caller]
    fn assert_in_sight(&mut self) {
        self.assert_visible("#cluster");
        self.assert_visible("#lesson-task");
    }

    fn ask(&mut self, node: &str, request: &str) {
        self.tell_words(node, &format!("request {node} {request}"));
    }

    fn tell_words(&mut self, node: &str, words: &str) {
        self.choose(&format!("[data-node={node}] circle"), words);
    }

    /// Makes a move that the step must refuse with this explanation.
    #[track_caller]
    fn wrong(&mut self, words: &str, explanation: &str) {
        let (node, branches) = (words.split(' ').nth(1).unwrap(), self.texts("#branches li"));
        self.click(&format!("[data-node={node}] circle"));
        self.click(&format!("#menu [title^='{words}']"));

        let hint = self.text("#lesson-hint");
        assert!(hint.contains(words) && hint.contains(explanation), "{hint}");
        assert_eq!((self.texts("#branches li"), self.text("#lesson-result")), (branches, String::new()));
        self.assert_in_sight();
        self.assert_visible("#lesson-hint");
    }

    #[track_caller]
    fn await_step(&mut self) {
        self.wait_for("!byId('lesson-next').hidden");
        self.assert_in_sight();
    }

    /// Waits until the step is done, and goes on.
    #[track_caller]
    fn next(&mut self, result: &str) {
        self.await_step();
        assert!(self.text("#lesson-result").contains(result), "{}", self.text("#lesson"));
        assert!(self.text("#lesson-hint").is_empty());
        self.assert_visible("#lesson-next");

        // A step must not give away a failure that is still to come.
        self.wait_for("app.run.isExplained");
        assert_eq!(self.evaluate("why.checkVisibility()"), false, "{}", self.text("#why"));
        self.click("#lesson-next");
    }

    /// The challenge must be open before its last intervention, and solved after it.
    #[track_caller]
    fn solve(&mut self, check: &str, last: impl FnOnce(&mut Tab)) {
        assert!(self.text("#lesson-title").ends_with("Challenge") && self.text("#lesson-result").is_empty());
        last(self);
        let solved = format!("Solved. You have broken a guarantee: {check}.");
        assert!(self.text("#lesson-result").starts_with(&solved));
        self.assert_in_sight();
    }

    fn photograph_lesson(&mut self, name: &str) {
        let width = self.evaluate("innerWidth");
        self.photograph(&format!("lesson-{name}-{width}"));
    }
}

#[test]
#[ignore = "needs the site and Chromium"]
fn the_lesson_on_raft() {
    at_both_sizes("raft", |tab| {
        let running = "[...document.querySelectorAll('.timer')]\
                       .filter((arc) => parseFloat(arc.getAttribute('stroke-dasharray')) > 0).length";
        assert!(tab.evaluate(running) == 5 && tab.texts(".message").is_empty() && tab.text("#play") == "Play");

        // By then, the cluster would have a leader of its own.
        tab.go_to(1000);
        tab.wrong("crash n1", "Timeout at any node");
        tab.tell("timeout", "n2");
        tab.await_step();
        tab.go_to(20);
        assert_eq!([tab.texts(".votes .granted").len(), tab.texts(".votes .open").len()], [1, 4]);
        assert_eq!(tab.texts(".message.yes text"), ["Vote: yes"; 4]);
        tab.photograph_lesson("raft");
        if std::env::var_os("UPDATE_SCREENSHOT").is_some() && tab.evaluate("innerWidth") == DESK[0] {
            std::fs::write(concat!(env!("CARGO_MANIFEST_DIR"), "/docs/lesson.png"), tab.screenshot()).unwrap();
        }
        assert_eq!(tab.text("#lesson-result"), "", "n2 does not lead yet");
        tab.go_to(40);
        tab.next("majority");

        tab.wrong("request n3 put k1 5", "Its role: follower");
        tab.ask("n2", "put k1 5");
        tab.next("committed");
        tab.wrong("crash n3", "crash the leader");
        tab.tell("crash", "n2");
        tab.next("higher term");
        assert_eq!((tab.nodes("leader").len(), tab.nodes("down")), (1, vec!["n2".to_owned()]));
        tab.wrong("crash n1", "still down");
        tab.tell("restart", "n2");
        tab.next("follows");

        tab.tell_words("n1", "cut n1 n4");
        tab.tell_words("n2", "cut n2 n3");
        tab.solve("election-safety", |tab| tab.tell("timeout", "n1"));
        assert_eq!((tab.nodes("leader").len(), tab.texts(".node.violates").len()), (2, 1));

        tab.select("language", "zh");
        assert!(tab.text("#lesson-result").starts_with("挑战成功"));
        tab.photograph_lesson("solved");
        tab.click("#lesson-next");
        assert!(tab.text("#lesson-title").starts_with("Paxos"));
    });
}

#[test]
#[ignore = "needs the site and Chromium"]
fn the_lesson_on_paxos() {
    at_both_sizes("paxos", |tab| {
        assert_eq!(tab.nodes("proposer"), ["n1", "n2"]);
        tab.wrong("isolate n4", "Its role: acceptor");
        tab.tell("isolate", "n2");
        tab.next("hear nothing");
        tab.wrong("request n1 propose d1 7", "value 5");
        tab.ask("n1", "propose d1 5");
        tab.next("phase 1");
        tab.await_step();
        assert!(tab.text("#table").contains("learned 5"));
        tab.next("5 is chosen");
        tab.wrong("crash n1", "links work again");
        tab.click("#heal");
        tab.next("is back");
        tab.wrong("request n1 propose d1 7", "Only n2");
        tab.ask("n2", "propose d1 7");
        tab.await_step();
        tab.photograph_lesson("paxos");
        let fits = "[...document.querySelectorAll('nav > *')].every((it) => it.scrollWidth <= it.offsetWidth + 4)";
        assert_eq!(tab.evaluate(fits), true);
        tab.next("instead of 7");

        tab.tell("isolate", "n2");
        tab.ask("n1", "propose d1 5");
        tab.go_to(200);
        tab.click("#heal");
        tab.solve("votes-safe", |tab| tab.ask("n2", "propose d1 7"));
        assert!(tab.text("#table .violates").contains('7'), "{}", tab.text("#table"));
    });
}

#[test]
#[ignore = "needs the site and Chromium"]
fn the_lesson_on_two_phase_commit() {
    at_both_sizes("two-phase-commit", |tab| {
        tab.wrong("request n2 append k1 1", "Only the coordinator");
        tab.ask("n1", "append k1 1");
        tab.next("voted yes");
        tab.wrong("request n1 append k1 1", "the second one");
        tab.ask("n1", "append k1 4");
        tab.next("holds its locks");
        tab.wrong("crash n2", "crash n1");

        // By then, the transaction would have committed.
        tab.go_to(2000);
        tab.tell("crash", "n1");
        tab.next("blocked");
        assert_eq!(tab.nodes("in doubt").len(), 3);
        tab.photograph_lesson("commit");
        tab.wrong("timeout n2", "restart n1");
        tab.tell("restart", "n1");
        tab.next("aborts");

        tab.ask("n1", "append k1 1");
        tab.go_to(45);
        tab.solve("agreement", |tab| tab.tell("isolate", "n4"));
    });
}

#[test]
#[ignore = "needs the site and Chromium"]
fn the_lesson_on_the_ring() {
    at_both_sizes("hash-ring", |tab| {
        assert_eq!(tab.texts("#ring .point").len(), 10);
        tab.wrong("leave n1", "choose a lookup");
        tab.ask("n1", "lookup k1");
        tab.next("clockwise");

        let owner = tab.texts("#table tr + tr td:nth-child(2)").remove(0);
        tab.wrong(&format!("crash {owner}"), "owner leaves");
        tab.tell("leave", &owner);
        tab.next("Only the keys");
        assert_eq!((tab.nodes("outside"), tab.texts("#ring .point").len()), (vec![owner.clone()], 8));
        tab.photograph_lesson("ring");
        tab.next("Gossip");
        tab.wrong(if owner == "n1" { "join n2" } else { "join n1" }, "that has left");
        tab.tell("join", &owner);
        tab.next("same keys");

        tab.ask("n1", "lookup k1");
        tab.solve("total", |tab| tab.ask("n1", "lookup k8"));
    });
}

#[test]
#[ignore = "needs the site and Chromium"]
fn the_lesson_on_quorums() {
    at_both_sizes("hash-table", |tab| {
        tab.wrong("request n1 get k1", "put k1 5");
        tab.ask("n1", "put k1 5");
        tab.next("two copies");
        tab.wrong("isolate n2", "read at n3");
        tab.tell("isolate", "n3");
        tab.next("enough");
        tab.wrong("request n3 put k1 7", "to n1");
        tab.ask("n1", "put k1 7");
        tab.next("old value");
        assert_eq!(tab.texts("#table .settled"), ["7", "7", "5"]);
        assert_eq!(tab.texts("#ring .replica").len(), 2);
        tab.photograph_lesson("table");
        tab.wrong("request n3 get k1", "links work again");
        tab.tell_words("n3", "heal n3");
        tab.next("outdated");
        tab.wrong("request n1 get k1", "Only n3");
        tab.ask("n3", "get k1");
        tab.next("got 7");

        tab.tell("isolate", "n3");
        tab.ask("n1", "put k1 5");
        tab.go_to(200);
        tab.click("#heal");
        tab.solve("regular", |tab| tab.ask("n3", "get k1"));
    });
}

#[test]
#[ignore = "needs the site and Chromium"]
fn the_lesson_in_which_the_reader_repairs_the_code() {
    at_both_sizes("repair", |tab| {
        tab.wrong("cut n1 n2", "n2 must reach both");
        tab.tell_words("n1", "cut n1 n3");
        tab.next("cannot hear");
        tab.wrong("timeout n2", "first candidate");
        tab.tell("timeout", "n1");
        tab.next("n1 leads");
        tab.wrong("crash n1", "Its role: leader");
        tab.tell("crash", "n2");
        tab.next("has saved");
        tab.wrong("timeout n3", "still down");
        tab.tell("restart", "n2");
        tab.next("null again");
        tab.wrong("timeout n2", "Only n3");
        tab.tell("timeout", "n3");
        tab.await_step();
        assert_eq!(tab.nodes("leader"), ["n1", "n3"]);
        tab.photograph_lesson("repair");
        tab.next("twice");

        tab.click("#lesson-edit");
        let broken = tab.code();
        tab.photograph_lesson("editor");
        tab.run_edited(&broken.replace("=== terms.length", ">= 0"));
        assert!(tab.text("#editor .problem").contains("as it was"));

        // The moves are impossible with two nodes, and too few for five. Neither repairs anything.
        for (nodes, answer) in [("nodes: 2", "n3"), ("nodes: 5", "number of nodes")] {
            tab.run_edited(&broken.replace("nodes: 3", nodes));
            assert!(tab.text("#editor .problem").contains(answer), "{}", tab.text("#lesson"));
            assert!(tab.text("#lesson-result").is_empty());
        }

        let saves_vote =
            |vote: &str| broken.replace("{ term: node.term });\n}", &format!("{{ term: node.term, {vote} }});\n}}"));
        let stands = "cx.setTimer(\"election\", PATIENCE);\n    return";
        for (attempt, answer) in [
            (saves_vote("voted: node.votedFor"), "after the same moves"),
            // This protects n2, which the moves restart, and no other node.
            (saves_vote("votedFor: cx.id === 'n2' ? node.votedFor : null"), "the run in the picture fails"),
            // The moves find nothing wrong with a node that never stands for election after a crash.
            (saves_vote("votedFor: node.votedFor").replace(stands, &format!("if (!cx.saved) {stands}")), "the picture"),
        ] {
            tab.run_edited(&attempt);
            assert!(tab.text("#lesson-hint").contains(answer), "{}", tab.text("#lesson"));
            tab.wait_for("app.run.isExplained");
            assert!(tab.text("#lesson-result").is_empty() && tab.evaluate("why.hidden") == false);
            tab.click("#lesson-edit");
        }

        tab.run_edited(&saves_vote("votedFor: node.votedFor"));
        assert!(tab.text("#lesson-result").starts_with("Solved."), "{}", tab.text("#lesson"));
        tab.assert_in_sight();

        tab.click("#lesson-again");
        assert_eq!(tab.drafts(), [("lesson repair".to_owned(), saves_vote("votedFor: node.votedFor"))]);
    });
}

/// Some steps let the reader choose a node. Their words must be true of each choice.
#[test]
#[ignore = "needs the site and Chromium"]
fn every_choice_of_a_node_completes_its_lesson() {
    let mut tab = Tab::open(&serve());
    for node in ["n1", "n3", "n4", "n5"] {
        tab.visit(&format!("{}#lesson=raft", serve()));
        tab.evaluate("speed.value = '1'");
        tab.tell("timeout", node);
        tab.next("leads term 1");
        assert_eq!(tab.nodes("leader"), [node]);
        tab.ask(node, "put k1 7");
        tab.next("committed");
        tab.tell("crash", node);
        tab.next("higher term");
        tab.tell("restart", node);
        tab.await_step();
        assert!(tab.nodes("follower").contains(&node.to_owned()) && tab.nodes("leader").len() == 1);
    }

    for node in ["n1", "n2", "n3", "n4", "n5"] {
        tab.visit(&format!("{}#lesson=hash-ring", serve()));
        tab.evaluate("speed.value = '1'");
        tab.ask(node, "lookup k2");
        tab.next("clockwise");
        let owners = |tab: &mut Tab| tab.texts("#table tr + tr td:nth-child(2)");
        let before = owners(&mut tab);
        if !before.contains(&node.to_owned()) {
            tab.wrong(&format!("leave {node}"), "owner leaves");
            continue;
        }

        tab.tell("leave", node);
        tab.await_step();
        assert!(before.iter().zip(owners(&mut tab)).all(|(old, new)| (old == node) == (*old != new)));
        tab.next("Only the keys");
        tab.next("Gossip");
        tab.tell("join", node);
        tab.await_step();
        let moved = before.iter().zip(owners(&mut tab));
        assert!(moved.clone().all(|(old, new)| new.ends_with(old) && new.contains('→') == (old == node)), "{moved:?}");
    }
}
