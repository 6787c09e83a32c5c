//! Uses the static site in Chromium. `site/build` must have built it. The screenshots go to `target/tmp`.

use crate::chromium::Tab;
use crate::{file, splitbrain};
use serde_json::json;
use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;
use std::path::Path;

/// Serves the site on loopback until the tests end, and returns its address.
#[expect(clippy::disallowed_methods, reason = "the threads serve files, and run no simulation")]
pub fn serve() -> String {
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
    serve() + &crate::scripts::fragment(content)
}

pub fn link_to(scenario: &str) -> String {
    link(json!({ "version": 1, "text": scenario, "seed": "", "interventions": "[]" }).to_string().as_bytes())
}

impl Tab {
    pub fn select(&mut self, id: &str, value: &str) {
        self.evaluate(&format!("byId('{id}').value = '{value}'; byId('{id}').dispatchEvent(new Event('change'))"));
        self.wait_for("!document.body.dataset.busy");
    }

    pub fn copy_link(&mut self) -> String {
        self.click("#copy-link");
        self.assert_visible("#notice");
        self.evaluate("document.querySelector('#notice a').href").as_str().unwrap().to_owned()
    }

    pub fn run_edited(&mut self, scenario: &str) {
        self.paste(scenario);
        self.click("#editor-run");
    }

    /// Replaces the code in the editor, as a user would.
    pub fn paste(&mut self, code: &str) {
        self.evaluate(&format!(
            "{{ const field = document.querySelector('.cm-content'), clipboardData = new DataTransfer();
                clipboardData.setData('text/plain', {});
                field.focus();
                field.dispatchEvent(new KeyboardEvent('keydown', {{ key: 'a', ctrlKey: true, bubbles: true }}));
                const options = {{ clipboardData, bubbles: true, cancelable: true }};
                field.dispatchEvent(new ClipboardEvent('paste', options)) }}",
            json!(code)
        ));
    }

    /// Returns the code in the editor, which draws only the lines that are in sight.
    pub fn code(&mut self) -> String {
        let copy = "{ const field = document.querySelector('.cm-content'), clipboardData = new DataTransfer();
            field.focus();
            field.dispatchEvent(new KeyboardEvent('keydown', { key: 'a', ctrlKey: true, bubbles: true }));
            field.dispatchEvent(new ClipboardEvent('copy', { clipboardData, bubbles: true, cancelable: true }));
            clipboardData.getData('text/plain') }";
        self.evaluate(copy).as_str().unwrap().to_owned()
    }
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

    let mut other = Tab::open(&tab.copy_link());
    assert!(other.texts("#branches li").len() == 4 && other.text("#step").contains("VIOLATED"));
    other.save_and_repeat("violated");
    assert_eq!(other.text("#status").rsplit(' ').next(), saved.rsplit(' ').next());
}

#[test]
#[ignore = "needs the site and Chromium"]
fn the_editor_has_the_errors_of_the_program_and_a_chart_its_numbers() {
    let mut tab = Tab::open(&serve());
    tab.select("examples", "raft/happy-path");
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
    assert!(tab.text("#events").contains("(leader) crashes"));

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
        let mut tab = Tab::open(&format!("{}#lesson={name}", serve()));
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

#[test]
#[ignore = "needs the site and Chromium"]
fn a_visitor_breaks_a_script_and_the_program_repeats_the_link() {
    let mut tab = Tab::open(&serve());
    tab.click("#door-script");
    tab.wait_for("document.body.dataset.script === '' && !document.body.dataset.busy");
    tab.select("examples", "saga.js");
    tab.wait_for("document.body.dataset.script === '' && !document.body.dataset.busy");
    assert!(tab.text("#verdict").starts_with("pass"), "{}", tab.text("#verdict"));

    let saga = tab.code();
    tab.run_edited(&saga.replace("node.holds[order] = false;", "node.holds[order] = ;"));
    assert!(tab.text("#editor .problem").contains("--> saga.js:13:"), "{}", tab.text("#editor .problem"));
    tab.run_edited(&saga.replace("node.holds[order] = false;", "delete node.holds[order];"));
    assert!(tab.text("#evidence").starts_with("a cancelled order holds nothing"), "{}", tab.text("#status"));
    assert!(tab.texts("#state th").contains(&"holds".to_owned()) && !tab.texts("#state .changed").is_empty());
    assert_eq!(tab.nodes("payments"), ["n2"]);
    tab.photograph("site-script");

    let link = tab.copy_link();
    let mut other = Tab::open(&link);
    other.wait_for("app.failure.isOpen");

    // On a busy machine, the explanation is ready before the page has packed its own address.
    let packs_late = "{ const read = Response.prototype.arrayBuffer;
        Response.prototype.arrayBuffer = async function () {
            while (window.app && !app.run.isExplained) await new Promise((resolve) => setTimeout(resolve, 5));
            return read.call(this);
        } }";
    other.call("Page.addScriptToEvaluateOnNewDocument", json!({ "source": packs_late }));
    other.reload();
    assert_eq!(other.evaluate("app.failure.isOpen"), true);
    other.click("#to-cluster");
    other.save_and_repeat("violated");
    let ran = splitbrain(&["run", &link]);
    assert!(ran.code == 1 && other.text("#status").ends_with(ran.value("digest")), "{}{}", ran.out, ran.err);
}

#[test]
#[ignore = "needs the site and Chromium"]
fn a_stale_read_of_a_script_shows_its_operations() {
    let mut tab = Tab::open(&format!("{}#script=abd", serve()));
    let abd = tab.code();
    tab.run_edited(&abd.replace("store(node, open, cx); //", "finish(node, open, cx); //"));
    tab.wait_for("app.run.isExplained");
    let evidence = tab.text("#evidence");
    assert!(evidence.starts_with("linearizable: ") && evidence.contains(" get k"), "{evidence}");
}

#[test]
#[ignore = "needs the site and Chromium"]
fn a_bad_script_gets_the_error_of_the_program_and_leaves_the_page_working() {
    let mut tab = Tab::open(&format!("{}#script=election", serve()));
    for (name, top, body, _) in crate::bad_scripts::IN_HANDLERS {
        let script = crate::bad_scripts::with(top, body);
        tab.run_edited(&script);

        let folder = crate::folder("site-bad-script");
        std::fs::write(folder.join("script.js"), script).unwrap();
        let native = crate::expect_in(&folder, "hunt script.js", 1, "no-panic");
        let evidence = tab.text("#evidence");
        assert!(evidence.contains("fails at script.js:"), "{name}: {}", tab.text("#editor .problem"));
        assert!(native.contains(&evidence), "{name}: {evidence}\n{native}");
    }

    tab.select("examples", "abd.js");
    tab.click("#to-chart");
    tab.evaluate("byId('chart-values').value = '0.3'");
    tab.click("#chart-draw");
    assert_eq!((tab.text("#charts .problem"), tab.texts("#chart-result a").len()), (String::new(), 3));
}

#[test]
#[ignore = "needs the site and Chromium"]
fn the_front_door_moves_and_leads_on() {
    for size in [crate::chromium::DESK, crate::site_lessons::PHONE] {
        let mut tab = Tab::of_size(&serve(), size);
        let at_first = tab.text("#clock");
        tab.wait_for(&format!("byId('clock').textContent != '{at_first}' && document.querySelector('.message')"));
        for part in ["#cluster", "#door-what", "#door-lesson", "#door-script", "#door-install"] {
            tab.assert_visible(part);
        }
        tab.photograph(&format!("door-{}", size[0]));
        assert_eq!(tab.evaluate("fetch(byId('door-install').parentNode.href).then((answer) => answer.ok)"), true);

        let titles = tab.texts("#examples optgroup[label='raft: planted bugs'] option");
        assert!(titles.len() > 20 && titles.iter().all(|title| title.contains(' ')), "{titles:?}");

        tab.tell("crash", "n1");
        tab.assert_visible("#cluster");
        tab.wait_for("location.hash.startsWith('#run=')");
    }
}
