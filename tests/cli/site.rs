//! Uses the static site in Chromium. `site/build` must have built it. The screenshots go to `target/tmp`.

use crate::chromium::Tab;
use crate::{file, splitbrain};
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine};
use serde_json::json;
use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;
use std::path::Path;

/// Serves the site on loopback until the tests end, and returns its address.
#[expect(clippy::disallowed_methods, reason = "the threads serve files, and run no simulation")]
fn serve() -> String {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = format!("http://{}/", listener.local_addr().unwrap());
    std::thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            std::thread::spawn(move || {
                let head: Vec<String> =
                    BufReader::new(&stream).lines().map_while(Result::ok).take_while(|line| !line.is_empty()).collect();
                let path = head.first()?.split(' ').nth(1)?.trim_start_matches('/');
                let path = if path.is_empty() { "index.html" } else { path };

                let media = match path.rsplit('.').next()? {
                    "js" => "text/javascript",
                    "wasm" => "application/wasm",
                    _ => "text/html",
                };
                let body = std::fs::read(Path::new(env!("CARGO_MANIFEST_DIR")).join("target/site").join(path)).ok()?;
                let head =
                    format!("HTTP/1.0 200 OK\r\nContent-Type: {media}\r\nContent-Length: {}\r\n\r\n", body.len());
                stream.write_all(&[head.as_bytes(), &body].concat()).ok()
            });
        }
    });
    address
}

fn link(content: &[u8]) -> String {
    let mut packed = flate2::write::ZlibEncoder::new(Vec::new(), flate2::Compression::best());
    packed.write_all(content).unwrap();
    format!("{}#run={}", serve(), BASE64_URL_SAFE_NO_PAD.encode(packed.finish().unwrap()))
}

fn link_to(scenario: &str) -> String {
    link(json!({ "version": 1, "text": scenario, "seed": "", "interventions": "[]" }).to_string().as_bytes())
}

impl Tab {
    fn lesson(name: &str) -> Tab {
        let mut tab = Tab::open(&format!("{}#lesson={name}", serve()));
        tab.evaluate("speed.value = '0.03'");
        tab
    }

    fn select(&mut self, id: &str, value: &str) {
        self.evaluate(&format!("byId('{id}').value = '{value}'; byId('{id}').dispatchEvent(new Event('change'))"));
        self.wait_for("!document.body.dataset.busy");
    }

    fn ask(&mut self, node: &str, request: &str) {
        self.choose(&format!("[data-node={node}] circle"), &format!("request {node} {request}"));
    }

    /// Waits until the step is done, and goes on.
    fn next(&mut self, result: &str) {
        self.wait_for("!byId('lesson-next').hidden");
        assert!(self.text("#lesson-result").contains(result), "{}", self.text("#lesson"));
        self.click("#lesson-next");
    }

    /// The challenge must be open before its last intervention, and solved after it.
    fn solve(&mut self, check: &str, last: impl FnOnce(&mut Tab)) {
        assert!(self.text("#lesson-title").ends_with("Challenge") && self.text("#lesson-result").is_empty());
        last(self);
        let solved = format!("Solved. You have broken a guarantee: {check}.");
        assert!(self.text("#lesson-result").starts_with(&solved));
    }

    fn run_edited(&mut self, scenario: &str) {
        self.evaluate(&format!("byId('editor-text').value = {}", json!(scenario)));
        self.click("#editor-run");
    }
}

#[test]
#[ignore = "needs the site and Chromium"]
fn the_lesson_on_raft() {
    let mut tab = Tab::lesson("raft");
    let running = "[...document.querySelectorAll('.timer')]\
                   .filter((arc) => parseFloat(arc.getAttribute('stroke-dasharray')) > 0).length";
    assert!(tab.evaluate(running) == 5 && tab.texts(".message").is_empty() && tab.text("#play") == "Play");

    tab.tell("timeout", "n2");
    tab.wait_for("!byId('lesson-next').hidden");
    tab.go_to(20);
    assert_eq!([tab.texts(".votes .granted").len(), tab.texts(".votes .open").len()], [1, 4]);
    assert_eq!(tab.texts(".message.yes text"), ["Vote: yes"; 4]);
    tab.photograph("lesson-raft");
    if std::env::var_os("UPDATE_SCREENSHOT").is_some() {
        std::fs::write(concat!(env!("CARGO_MANIFEST_DIR"), "/docs/lesson.png"), tab.screenshot()).unwrap();
    }

    tab.go_to(30);
    tab.next("majority");
    tab.ask("n2", "put k1 5");
    tab.next("committed");
    tab.tell("crash", "n2");
    tab.next("higher term");
    assert_eq!((tab.nodes("leader").len(), tab.nodes("down")), (1, vec!["n2".to_owned()]));
    tab.tell("restart", "n2");
    tab.next("follows");

    tab.choose("[data-link='n1 n4'] .reach", "cut n1 n4");
    tab.choose("[data-link='n2 n3'] .reach", "cut n2 n3");
    tab.solve("election-safety", |tab| tab.tell("timeout", "n1"));
    assert_eq!((tab.nodes("leader").len(), tab.texts(".node.violates").len()), (2, 1));

    tab.select("language", "zh");
    assert!(tab.text("#lesson-result").starts_with("挑战成功"));
    tab.photograph("lesson-solved");
}

#[test]
#[ignore = "needs the site and Chromium"]
fn the_lesson_on_paxos() {
    let mut tab = Tab::lesson("paxos");
    tab.tell("isolate", "n2");
    tab.next("hear nothing");
    tab.ask("n1", "propose d1 5");
    tab.next("phase 1");
    tab.next("chosen");
    tab.click("#heal");
    tab.next("is back");
    tab.ask("n2", "propose d1 7");
    tab.wait_for("!byId('lesson-next').hidden");
    tab.photograph("lesson-paxos");
    tab.next("instead of 7");

    tab.tell("isolate", "n2");
    tab.ask("n1", "propose d1 5");
    tab.go_to(200);
    tab.click("#heal");
    tab.solve("votes-safe", |tab| tab.ask("n2", "propose d1 7"));
    assert!(tab.text("#table .violates").contains('7'), "{}", tab.text("#table"));
}

#[test]
#[ignore = "needs the site and Chromium"]
fn the_lesson_on_two_phase_commit() {
    let mut tab = Tab::lesson("two-phase-commit");
    tab.ask("n1", "append k1 1");
    tab.next("voted yes");
    tab.ask("n1", "append k1 4");
    tab.next("holds its locks");
    tab.tell("crash", "n1");
    tab.next("blocked");
    assert_eq!(tab.nodes("in doubt").len(), 3);
    tab.photograph("lesson-commit");
    tab.tell("restart", "n1");
    tab.next("aborts");

    tab.ask("n1", "append k1 1");
    tab.go_to(45);
    tab.solve("agreement", |tab| tab.tell("isolate", "n4"));
}

#[test]
#[ignore = "needs the site and Chromium"]
fn the_lesson_on_the_ring() {
    let mut tab = Tab::lesson("hash-ring");
    tab.ask("n1", "lookup k1");
    tab.next("clockwise");

    let owner = tab.texts("#table tr + tr td:nth-child(2)").remove(0);
    tab.tell("leave", &owner);
    tab.next("Only the keys");
    assert_eq!(tab.nodes("outside"), [&*owner]);
    tab.photograph("lesson-ring");
    tab.next("Gossip");
    tab.tell("join", &owner);
    tab.next("same keys");

    tab.ask("n1", "lookup k1");
    tab.solve("total", |tab| tab.ask("n1", "lookup k8"));
}

#[test]
#[ignore = "needs the site and Chromium"]
fn the_lesson_on_quorums() {
    let mut tab = Tab::lesson("hash-table");
    tab.ask("n1", "put k1 5");
    tab.next("two copies");
    tab.tell("isolate", "n3");
    tab.next("enough");
    tab.ask("n1", "put k1 7");
    tab.next("old value");
    assert_eq!(
        (tab.texts("#table .settled"), tab.texts("#ring .replica").len()),
        (["7", "7", "5"].map(String::from).into(), 2)
    );
    tab.photograph("lesson-table");
    tab.click("#heal");
    tab.next("outdated");
    tab.ask("n3", "get k1");
    tab.next("got 7");

    tab.tell("isolate", "n3");
    tab.ask("n1", "put k1 5");
    tab.go_to(200);
    tab.click("#heal");
    tab.solve("regular", |tab| tab.ask("n3", "get k1"));
}

#[test]
#[ignore = "needs the site and Chromium"]
fn a_link_is_a_run_that_the_program_repeats() {
    let mut tab = Tab::open(&serve());
    tab.select("examples", "raft/happy-path");
    tab.go_to(500);
    tab.click("#set-loss");
    tab.evaluate("bugs.value = 'vote-not-persisted'");
    tab.click("#plant");
    tab.click("#hunt");
    assert!(tab.text("#verdict").starts_with("violated"), "{}", tab.text("#status"));
    tab.save_and_repeat("violated");
    let saved = tab.text("#status");

    tab.click("#copy-link");
    let mut other = Tab::open(tab.evaluate("document.querySelector('#status a').href").as_str().unwrap());
    assert!(other.texts("#branches li").len() == 4 && other.text("#step").contains("VIOLATED"));
    other.save_and_repeat("violated");
    assert_eq!(other.text("#status").rsplit(' ').next(), saved.rsplit(' ').next());
}

#[test]
#[ignore = "needs the site and Chromium"]
fn the_editor_has_the_errors_of_the_program_and_a_chart_its_numbers() {
    let mut tab = Tab::open(&serve());
    tab.click("#edit");
    let wrong = "protocol: raft\nnodes: 3\nfaults:\n  - crash laeder at 1s\n";
    tab.run_edited(wrong);
    let path = file("site-wrong", wrong);
    assert_eq!(tab.text("#editor .problem"), splitbrain(&["run", &path]).err.replace(&path, "scenario").trim_end());

    tab.evaluate("byId('editor-seed').value = '7'");
    tab.run_edited(&(wrong.replace("laeder", "leader") + "duration: 3s"));
    tab.click("#edit");
    tab.click("#editor-run");
    assert_eq!(tab.evaluate("app.run.about.seed"), "7");
    assert!(tab.text("#events").contains("(leader) crashes") && tab.evaluate("editor.open") == false);

    tab.click("#to-chart");
    tab.evaluate("byId('chart-values').value = '0,0.4'");
    tab.click("#chart-draw");
    tab.wait_for("document.querySelector('#chart-result img').naturalWidth > 0");
    tab.photograph("site-chart");

    let [csv, experiment] = ["chart.csv", "experiment.json"].map(|name| {
        tab.click(&format!("[download='{name}']"));
        std::fs::read_to_string(tab.downloaded()).unwrap()
    });
    let folder = crate::folder("site-chart");
    std::fs::write(folder.join("it.json"), experiment).unwrap();
    assert_eq!(crate::charting::in_folder(&folder, "chart it.json --scale 1").code, 0);
    assert_eq!(std::fs::read_to_string(folder.join("output/charts/it.csv")).unwrap(), csv);
}

#[test]
#[ignore = "needs the site and Chromium"]
fn the_chart_of_a_lesson_has_its_network() {
    for name in ["raft", "paxos", "two-phase-commit", "hash-ring", "hash-table"] {
        let mut tab = Tab::lesson(name);
        tab.click("#to-chart");
        tab.evaluate("byId('chart-values').value = '0'");
        tab.click("#chart-draw");
        assert_eq!(tab.text("#charts .problem"), "", "{name}");

        tab.click("[download='chart.svg']");
        assert!(std::fs::read_to_string(tab.downloaded()).unwrap().contains("10ms to 14ms"), "{name}");
    }
}

#[test]
#[ignore = "needs the site and Chromium"]
fn a_bad_link_gets_a_message_and_a_working_page() {
    let raft = |rest: &str| link_to(&format!("protocol: raft\nnodes: 3\n{rest}"));
    let whole = raft("");
    let interventions = json!({ "text": "protocol: raft\nnodes: 3", "seed": "", "interventions": "[{\"at\":7}]" });

    let mut tab = Tab::open(&serve());
    for (address, message) in [
        (whole[..whole.len() - 9].to_owned(), "damaged"),
        (format!("{}#run=%25", serve()), "damaged"),
        (link(b"[1]"), "damaged"),
        (link(br#"{"version":2}"#), "version 2"),
        (link(interventions.to_string().as_bytes()), "expected a duration"),
        (link(&vec![b' '; 30_000_000]), "more than 1048576 bytes"),
        (format!("{}#run={}", serve(), "A".repeat(70_000)), "too long"),
        (link_to("protocol: raft\nnodes: 5000"), "at most 100 in a browser"),
        (link_to("protocol: servers\nnodes: 1"), "needs the program"),
        (format!("{}#lesson=none", serve()), "unknown lesson"),
    ] {
        tab.visit(&address);
        assert!(tab.text("#problem").contains(message), "{message}: {}", tab.text("#problem"));
        tab.tell("timeout", "n1");
    }

    // The test does not wait for the whole limit of time.
    let endless = raft("run: { for: 100d, events: 100000000000 }");
    tab.evaluate(
        "{ const wait = setTimeout; setTimeout = (task, time) => wait(task, time == LINK_TIME_MAX ? 1 : time) }",
    );
    tab.evaluate(&format!(
        "byId('problem').textContent = ''; location.hash = '{}'",
        endless.split_once('#').unwrap().1
    ));
    tab.wait_for("byId('problem').textContent && !document.body.dataset.busy");
    assert!(tab.text("#problem").contains("was stopped"), "{}", tab.text("#problem"));
    tab.tell("timeout", "n1");
}

#[test]
#[ignore = "needs the site and Chromium"]
fn the_text_of_a_link_stays_text_and_no_labels_overlap() {
    let markup = "<img src=x onerror=alert(1)></script>";
    let fault = json!({ "pause": "n1", "at": "1s", "for": "1s", "name": markup });
    let mut tab = Tab::open(&link_to(
        &json!({ "about": markup, "protocol": "paxos", "nodes": 5, "mix": {}, "faults": [fault] }).to_string(),
    ));
    assert!(tab.text("#about") == markup && tab.evaluate("document.images.length") == 0);

    let overlaps = "{ const boxes = [...document.querySelectorAll('.labelled text, .node text')]
        .filter((text) => text.textContent).map((text) => [text, text.getBoundingClientRect()]);
        const meet = (a, b) => a.left < b.right && b.left < a.right && a.top + 2 < b.bottom && b.top + 2 < a.bottom;
        const isCovered = (one) => boxes.some(([, other]) => one != other && meet(one, other));
        boxes.filter(([text, box]) => text.matches('.labelled *') && isCovered(box)).length }";
    let mut labels = 0;
    for time in (100..400).step_by(7) {
        tab.go_to(time);
        labels += tab.texts(".labelled text").len();
        assert_eq!(tab.evaluate(overlaps), 0, "at {time} ms");
        assert!(!tab.text("#state td").contains(['{', '[', '"']), "{}", tab.text("#state td"));
    }
    assert!(labels > 40, "{labels}");
}
