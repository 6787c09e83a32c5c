//! Watches and breaks clusters in Chromium. The screenshots go to `target/tmp`; with `UPDATE_SCREENSHOT=1`, that of
//! Raft also goes to the README.

use crate::chromium::Tab;
use crate::examples::example;
use crate::served::Served;
use crate::{TWO_LEADERS, file, folder, splitbrain};
use serde_json::json;
use std::path::Path;

fn play(arguments: &[&str]) -> (Served, Tab) {
    let served = Served::start(arguments);
    let tab = Tab::open(&served.url);
    (served, tab)
}

fn view(scenario: &str, name: &str) -> Tab {
    let page = folder(name).join("page.html");
    assert_eq!(splitbrain(&["view", scenario, "--out", page.to_str().unwrap()]).code, 0);
    Tab::open(&format!("file://{}", page.display()))
}

impl Tab {
    pub fn text(&mut self, selector: &str) -> String {
        self.texts(selector).join("|")
    }

    /// Returns the nodes with a role or a fault.
    pub fn nodes(&mut self, role: &str) -> Vec<String> {
        self.texts(&format!(".node[aria-label*=' {role}'] .large"))
    }

    /// Clicks something, and then the entry of its menu that begins with these words.
    pub fn choose(&mut self, selector: &str, words: &str) {
        self.click(selector);
        self.click(&format!("#menu [title^='{words}']"));
        let status = self.text("#status");
        assert!(status.starts_with("Branch") && status.contains(words) && !status.contains("nothing"), "{status}");
    }

    pub fn tell(&mut self, verb: &str, node: &str) {
        self.choose(&format!("[data-node={node}] circle"), &format!("{verb} {node}"));
    }

    pub fn save_and_repeat(&mut self, verdict: &str) {
        self.click("#save");
        let ran = splitbrain(&["run", self.downloaded().to_str().unwrap()]);
        assert!(self.text("#status").ends_with(ran.value("digest")), "{}", ran.out);
        assert!(self.text("#verdict").starts_with(verdict) && ran.value("verdict") == verdict, "{}", ran.out);
    }

    pub fn photograph(&mut self, name: &str) {
        std::fs::write(Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("play-{name}.png")), self.screenshot())
            .unwrap();
    }
}

#[test]
#[ignore = "needs Chromium"]
fn raft_replaces_a_leader_that_is_cut_off() {
    let (_served, mut tab) = play(&["raft", "--set", "nodes=5"]);
    tab.go_to(280);
    let old = tab.nodes("leader").remove(0);
    tab.tell("isolate", &old);

    tab.go_to(800);
    assert_eq!((tab.nodes("leader").len(), tab.texts(".link.cut").len()), (2, 4));
    let tentative = format!("#table tr:nth-child({}) .tentative", old[1..].parse::<u32>().unwrap() + 1);
    assert!(tab.texts(&tentative).contains(&"1".to_owned()) && tab.text("#table .marked").contains('2'));
    let follower = tab.nodes("follower").remove(0);
    tab.tell("crash", &follower);
    assert_eq!(tab.nodes("down"), [&*follower]);

    tab.go_to(830);
    tab.photograph("raft");
    if std::env::var_os("UPDATE_SCREENSHOT").is_some() {
        std::fs::write(concat!(env!("CARGO_MANIFEST_DIR"), "/docs/play.png"), tab.screenshot()).unwrap();
    }

    tab.tell("restart", &follower);
    tab.click("#heal");
    tab.go_to(2000);
    assert_eq!((tab.nodes("follower").len(), tab.texts(".link.cut").len()), (4, 0));
    tab.save_and_repeat("pass");

    tab.click("#branches .compare");
    assert!(tab.text("#step").contains("links cut") && tab.evaluate("byId('diagram-2').checkVisibility()") == true);
    tab.photograph("compared");
    tab.click("#undo");
    assert!(tab.texts("#branches li").len() == 4 && tab.text("#branches .here").contains("restart"));
}

#[test]
#[ignore = "needs Chromium"]
fn a_planted_bug_shows_after_a_crash_or_in_a_hunt() {
    let (_served, mut tab) = play(&["raft"]);
    tab.go_to(1000);
    tab.evaluate("bugs.value = 'vote-not-persisted'");
    tab.click("#plant");
    assert!(tab.text("#verdict").contains("never took effect"));

    let leader = tab.nodes("leader").remove(0);
    tab.tell("crash", &leader);
    tab.save_and_repeat("violated");

    tab.click("#undo");
    tab.click("#hunt");
    assert!(tab.text("#step").contains("VIOLATED durable-before-send"), "{}", tab.text("#status"));
    tab.wait_for("document.querySelector('#story li')");
    tab.photograph("bug");
    tab.save_and_repeat("violated");

    tab.click("#hunt");
    assert!(tab.text("#status.bad").contains("choose an earlier moment"));
}

#[test]
#[ignore = "needs Chromium"]
fn the_list_says_what_each_branch_contains() {
    let (served, mut tab) = play(&["raft", "--set", "run.for=3s"]);
    for (time, node) in [(1000, "n1"), (2000, "n2"), (1500, "n3")] {
        tab.go_to(time);
        tab.tell("crash", node);
    }
    tab.click("#heal");
    assert!(tab.text("#status").contains("changes nothing"));

    tab.visit(&served.url);
    let name = tab.text("#branches .here button");
    assert!(name.starts_with("2 − crash n2 at 2") && name.contains("+ crash n3 at 15"), "{name}");

    tab.click("#branches li:nth-child(2) button");
    tab.click("#undo");
    let names = tab.texts("#branches [aria-current]");
    assert!(names.len() == 3 && names[1].starts_with("0 + crash n1 at 1") && names[1].contains("n2"), "{names:?}");
}

#[test]
#[ignore = "needs Chromium"]
fn paxos_survives_a_lost_message_and_a_pause() {
    let (_served, mut tab) = play(&["paxos", "--set", "mix={}"]);
    tab.go_to(220);
    let table = tab.text("#table td");
    assert!(["promised b", "accepted ", "learned "].iter().all(|words| table.contains(words)), "{table}");

    tab.choose(".message:last-of-type circle, .message circle", "drop");
    tab.tell("pause", "n2");
    assert_eq!(tab.nodes("paused"), ["n2"]);
    tab.click("[data-node=n1] circle");
    tab.photograph("paxos");
    tab.click("#menu [title='request n1 propose']");
    assert!(tab.text("#operations").contains("c5#1: propose"));

    tab.go_to(900);
    tab.tell("resume", "n2");
    assert!(tab.nodes("paused").is_empty());
    tab.save_and_repeat("pass");
}

#[test]
#[ignore = "needs Chromium"]
fn sites_keep_their_locks_while_the_coordinator_is_down() {
    let (_served, mut tab) = play(&["two-phase-commit"]);
    tab.go_to(500);
    let coordinator = tab.nodes("coordinator").remove(0);
    tab.tell("crash", &coordinator);

    tab.go_to(3000);
    let waiting = tab.texts("#table .waiting");
    assert!(!tab.nodes("in doubt").is_empty() && waiting[0].starts_with("in doubt") && waiting[0].contains(" lock "));
    tab.photograph("commit");

    tab.tell("restart", &coordinator);
    tab.go_to(60_000);
    assert!(!tab.text("#table").contains("asks"));
    tab.save_and_repeat("pass");
}

#[test]
#[ignore = "needs Chromium"]
fn the_keys_of_an_evicted_node_move() {
    let settings =
        [r#"--set=workload.mix={"lookup":1}"#, "--set=config.evict_after=1s", "--set=config.virtual_nodes=4"];
    let (_served, mut tab) = play(&[&["hash-ring"][..], &settings].concat());
    tab.go_to(500);
    let before = tab.texts("#table tr + tr td:nth-child(2)");
    let trace = splitbrain(&[&["trace", "hash-ring", "--until", "1s"][..], &settings].concat()).out;
    let answer = trace.split("asks: lookup k1\n").nth(1).unwrap().lines().next().unwrap();
    assert!(answer.split("done: ").nth(1).unwrap().starts_with(&before[0]), "{answer}: {before:?}");

    tab.tell("crash", &before[0]);
    tab.go_to(4000);
    for (former, owner) in before.iter().zip(tab.texts("#table tr + tr td:nth-child(2)")) {
        assert!(owner.starts_with(former) && owner.contains('→') == (*former == before[0]), "{former}: {owner}");
    }
    assert_eq!(tab.texts("#ring .move").len(), before.iter().filter(|owner| **owner == before[0]).count());

    tab.choose("[data-link='n2 n3'] .reach", "cut n2 n3");
    tab.photograph("ring");
    tab.save_and_repeat("pass");
}

#[test]
#[ignore = "needs Chromium and etcd"]
fn etcd_elects_another_leader() {
    let (_served, mut tab) = play(&["etcd", "--set", "faults=[]", "--set", "run.for=12s"]);
    // The times of elections depend on the version of etcd, and a vote can be split.
    tab.go_to(6000);
    let old = tab.nodes("leader").remove(0);
    tab.tell("kill", &old);

    tab.go_to(11_500);
    assert_eq!((tab.nodes("killed"), tab.nodes("leader").len()), (vec![old.clone()], 1));
    assert!(tab.text("#views #logs").contains("raft"));
    tab.photograph("etcd");
    tab.tell("restart", &old);
    tab.save_and_repeat("pass");
}

#[test]
#[ignore = "needs Chromium"]
fn the_keyboard_is_enough_and_text_stays_text() {
    let markup = "<img/src=x>";
    let scenario = json!({ "about": markup, "protocol": "raft", "nodes": 3,
        "faults": [{ "pause": { "name": markup, "at": "1s", "target": "n3", "for": "1s" } }] });
    let (_served, mut tab) = play(&[&file("play-markup", scenario.to_string())]);
    let tab_to = |tab: &mut Tab, selector: &str| {
        let is_reached = (0..99).any(|_| {
            tab.press("Tab");
            tab.evaluate(&format!("document.activeElement.matches('{selector}')")) == true
        });
        assert!(is_reached, "{selector}");
    };

    tab.go_to(900);
    tab.press("e");
    assert!(tab.text("#step").contains(markup));
    tab_to(&mut tab, "[data-node=n2]");
    for down in [vec!["n2"], vec![]] {
        tab.press("Enter");
        tab.press("Enter");
        assert_eq!(tab.nodes("down"), down);
    }

    tab_to(&mut tab, "#words");
    markup.chars().for_each(|letter| tab.press(&letter.to_string()));
    tab.press("Enter");
    assert!(tab.text("#status.bad").contains(markup) && tab.evaluate("document.images.length") == 0);
}

#[test]
#[ignore = "needs Chromium"]
fn the_page_of_view_plays_and_both_views_show_the_same_moment() {
    let mut tab = view("raft/leader-crash", "view-plays");
    tab.wait_for("document.querySelector('.message')");
    tab.click("#play");
    assert_eq!(tab.text("#play"), "Play");

    tab.go_to(1900);
    tab.click("#to-event");
    assert!(tab.text("#events .here").contains("crashes") && tab.nodes("down").len() == 1);

    tab.click("#to-view");
    let shown = "picture.checkVisibility() && app.diagram.left < 2 && 2 < app.diagram.right && app.diagram.right < 3";
    assert!(tab.evaluate(shown) == true && tab.text("#clock") == "2.000000 s");
}

#[test]
#[ignore = "needs Chromium"]
fn the_cluster_of_a_failure_has_its_states_in_sight() {
    for scenario in [TWO_LEADERS, "two-phase-commit/bugs/forgets-after-one-ack", "incidents/etcd-empty-disk"] {
        let mut tab = view(scenario, "view-failure");
        tab.click("#to-cluster");
        assert!(tab.text("#step").contains("VIOLATED") && tab.text("#play") == "Play");
        assert_eq!(tab.evaluate("state.getBoundingClientRect().bottom <= 768 && cluster.clientHeight > 300"), true);
    }
}

#[test]
#[ignore = "needs Chromium"]
fn a_long_run_has_the_events_of_its_trace_and_its_picture_keeps_up() {
    let rest = r#""workload": { "operations": 100000 }, "run": { "for": "30s" }, "network": { "loss": "1%" },
        "faults": [{ "crash": { "every": "4s", "target": "leader", "for": "1s" } }]"#;
    let scenario = file("long-page", crate::raft(rest));
    let mut tab = view(&scenario, "view-long");

    let texts = tab.evaluate("Array.from(app.run.rows, (_, index) => app.run.rows.get(index).text)");
    let trace = splitbrain(&["trace", &scenario]).out;
    let lines: Vec<&str> = trace.lines().skip(1).collect();
    assert!(lines.len() > 100_000 && texts.as_array().unwrap().len() == lines.len(), "{}", lines.len());
    for (line, text) in lines.iter().zip(texts.as_array().unwrap()) {
        assert!(line.ends_with(&format!(" {}", text.as_str().unwrap())), "{line}: {text}");
    }

    // `play` keeps all events in memory, and `view` does not.
    let (_served, mut whole) = play(&[&scenario]);
    for time in [3000, 15_000, 27_900] {
        let [one, other] = [&mut tab, &mut whole].map(|tab| {
            tab.go_to(time);
            tab.text("#table .marked, #state td, #step")
        });
        assert_eq!(one, other);
    }

    tab.click("#to-event");
    assert!(tab.text("#clock") == "28.000000 s" && tab.nodes("down").len() == 1);
    let below = "events.querySelector('.here').getBoundingClientRect().bottom - events.getBoundingClientRect().bottom";
    assert_eq!(tab.evaluate(&format!("events.scrollTop > 0 && {below} < 1")), true);
}

#[test]
#[ignore = "needs Chromium"]
fn a_late_failure_is_explained_by_its_own_steps() {
    let rest = r#""workload": { "operations": 100000 }, "run": { "for": "15s" }, "faults": [
        { "plant": { "at": "12s", "bugs": ["vote-not-persisted"] } },
        { "crash": { "at": "13s", "target": "leader" } }]"#;
    let mut tab = view(&file("late-failure", crate::raft(rest)), "view-late");
    assert_eq!(tab.evaluate("app.run.steps.length > 20000 && app.run.why.includes(app.run.violation.at)"), true);
}

#[test]
#[ignore = "needs Chromium"]
fn a_family_of_ones_own_has_its_picture() {
    let scenario =
        json!({ "protocol": "tickets", "nodes": 1, "workload": { "script": ["1s c1 n1 take", "2s c2 n1 take"] } });
    let (path, page) = (file("tickets-page", scenario.to_string()), folder("view-tickets").join("page.html"));
    assert_eq!(example("own_family", &["view", &path, "--out", page.to_str().unwrap()]).0, 0);

    let mut tab = Tab::open(&format!("file://{}", page.display()));
    for (time, cells) in [(2500, "c1#1|c2#1"), (1500, "c1#1")] {
        tab.go_to(time);
        assert_eq!(tab.text("#table .settled"), cells);
    }
}

#[test]
#[ignore = "needs Chromium"]
fn runs_with_different_numbers_of_nodes_can_be_compared() {
    let page = folder("view-sizes").join("page.html");
    splitbrain(&["view", "raft", "--set=nodes=5", "--diff=nodes=3", "--out", page.to_str().unwrap()]);

    let mut tab = Tab::open(&format!("file://{}", page.display()));
    for nodes in [5, 3, 5] {
        assert_eq!(tab.texts("#state thead th + th").len(), nodes);
        tab.click("#to-other");
    }
}

#[test]
#[ignore = "needs Chromium"]
fn a_search_wraps_and_takes_a_link_in_both_spellings() {
    let mut tab = view(TWO_LEADERS, "view-search");
    tab.click("#to-cluster");
    let [one, other] = ["n1->n2", "n1 -> n2"].map(|link| {
        tab.click("#to-violation");
        tab.evaluate(&format!("search.value = '{link}'; search.focus()"));
        tab.press("Enter");
        assert!(tab.text("#step").starts_with("n1") && tab.text("#step").contains("-> n2"));
        tab.text("#found")
    });
    assert!(one.starts_with("1 of ") && one == other, "{one}, {other}");
}

#[test]
#[ignore = "needs Chromium"]
fn a_message_is_on_its_way_until_it_is_lost() {
    let mut tab = view("raft/leader-crash", "view-mail");
    let name = tab.evaluate("lost = app.run.messages.find(({ failed }) => failed > 0); `n${lost.to} ${lost.name}`");
    for (step, is_listed) in [("lost.sent", true), ("lost.failed", false)] {
        tab.evaluate(&format!("app.select({step})"));
        assert_eq!(tab.text("#mail").contains(name.as_str().unwrap()), is_listed);
    }
}

#[test]
#[ignore = "needs Chromium"]
fn a_search_for_a_transaction_finds_no_longer_name() {
    let mut tab = view("two-phase-commit", "view-transaction");
    tab.evaluate("search.value = 'Began t1.5'; app.search(1)");
    assert_eq!(tab.text("#found"), "1 of 1 step");
}
