//! Opens pages of `view` and `profile` in a real browser without a window, presses keys and clicks, and looks at the
//! result.
//!
//! These tests need Chromium: `cargo test --release --test cli -- --ignored browser`. With `UPDATE_SCREENSHOT=1`
//! they also renew the picture in the README.

use crate::chromium;
use serde_json::Value;
use std::path::{Path, PathBuf};
use std::process::Command;

const TWO_LEADERS: &str = "scenarios/raft/bugs/vote-not-persisted-two-leaders.json";

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

pub fn splitbrain(arguments: &[&str]) -> String {
    let ran = crate::program().args(arguments).output().unwrap();
    assert!(ran.status.success(), "{arguments:?}: {}", String::from_utf8_lossy(&ran.stderr));
    String::from_utf8(ran.stdout).unwrap()
}

/// Writes the page of a scenario.
pub fn page(scenario: &str, name: &str) -> PathBuf {
    page_with(&[scenario], name)
}

fn page_with(arguments: &[&str], name: &str) -> PathBuf {
    let path = crate::scratch::of_test().join(name);
    splitbrain(&[&["view"], arguments, &["--out", path.to_str().unwrap()]].concat());
    path
}

/// Opens a page and returns what the browser prints. Fails if the page reports an error.
fn browse(page: &Path, options: &[&str]) -> String {
    let (profile, address) = (page.with_extension("profile"), format!("file://{}", page.display()));
    let mut browser = Command::new(chromium::program());
    browser.args(chromium::options(&profile)).args(["--enable-logging=stderr", "--virtual-time-budget=10000"]);
    // A page that plays would use up that time frame by frame.
    let ran = browser.arg("--force-prefers-reduced-motion").args(options).arg(address).output().unwrap();
    let _ = std::fs::remove_dir_all(&profile);
    let errors = String::from_utf8_lossy(&ran.stderr).into_owned();
    let said: Vec<&str> = errors.lines().filter(|line| line.contains("CONSOLE")).collect();
    assert!(said.is_empty(), "{}: {said:#?}", page.display());
    String::from_utf8_lossy(&ran.stdout).into_owned()
}

/// Runs a script in the page once it is ready, and returns the value of its last expression.
pub fn evaluate(page: &Path, script: &str) -> Value {
    let text = std::fs::read_to_string(page).unwrap();
    let driver = format!(
        r#"<script>
        const press = (key) => document.body.dispatchEvent(new KeyboardEvent("keydown", {{ key, bubbles: true }}));
        const texts = (selector) => [...document.querySelectorAll(selector)].map((found) => found.textContent);
        const timer = setInterval(() => {{
            if (document.body.dataset.ready !== "true") return;
            clearInterval(timer);
            const answer = document.createElement("pre");
            answer.id = "answer";
            answer.textContent = encodeURIComponent(JSON.stringify((() => {{ {script} }})()));
            document.body.append(answer);
        }}, 10);
        </script></body>"#
    );
    let driven = page.with_extension("driven.html");
    std::fs::write(&driven, text.replace("</body>", &driver)).unwrap();
    let shown = browse(&driven, &["--dump-dom"]);
    let answer = shown.split("<pre id=\"answer\">").nth(1).and_then(|rest| rest.split("</pre>").next());
    let answer = answer.unwrap_or_else(|| panic!("no answer from {}", driven.display()));
    let mut bytes = Vec::new();
    let mut rest = answer.as_bytes();
    while let Some((first, others)) = rest.split_first() {
        let code = std::str::from_utf8(&others[..others.len().min(2)]).unwrap_or_default();
        let (byte, used) = if *first == b'%' { (u8::from_str_radix(code, 16).unwrap(), 2) } else { (*first, 0) };
        bytes.push(byte);
        rest = &others[used..];
    }
    serde_json::from_slice(&bytes).unwrap()
}

/// Returns the text with single spaces.
fn plain(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Every step in the page has the lines that `trace` prints for it.
#[test]
#[ignore = "needs Chromium"]
fn the_page_shows_what_trace_prints() {
    let shown = evaluate(
        &page(TWO_LEADERS, "trace.html"),
        r##"const lines = [];
        for (let at = 0; at < app.run.steps.length; at++) {
            app.select(at);
            lines.push(...texts("#step li"));
        }
        return lines;"##,
    );
    // The page names the node only once for each step.
    let without_columns = |line: &str| {
        let line = plain(line);
        let words: Vec<&str> = line.split(' ').collect();
        let begins = words[0].contains('.') && words[0].parse::<f64>().is_ok();
        let is_node = |word: &&str| word.starts_with('n') && word[1..].parse::<u32>().is_ok();
        let node = words.iter().take(3).position(is_node);
        let first = if begins && !line.contains("VIOLATED") { 2 } else { node.unwrap() + 1 };
        words[first..].join(" ")
    };
    let trace = splitbrain(&["trace", TWO_LEADERS]);
    let printed: Vec<String> =
        trace.lines().skip(1).filter(|line| !line.starts_with("as expected: ")).map(without_columns).collect();
    let shown: Vec<String> = shown.as_array().unwrap().iter().map(|line| plain(line.as_str().unwrap())).collect();
    assert!(printed.len() > 600, "the trace is too short to tell");
    for (place, (one, other)) in shown.iter().zip(&printed).enumerate() {
        assert_eq!(one, other, "line {place}");
    }
    assert_eq!(shown.len(), printed.len());
}

#[test]
#[ignore = "needs Chromium"]
fn keys_clicks_and_searches_lead_to_steps() {
    let found = evaluate(
        &page(TWO_LEADERS, "keys.html"),
        r##"const step = () => `#step=${app.run.steps[app.diagram.selected].number}`;
        document.getElementById("to-cluster").click();
        const result = { start: step(), evidence: texts("#evidence")[0], story: texts("#story li") };
        const leaders = () => [...document.querySelectorAll("#state tbody tr")]
            .filter((row) => row.cells[0].textContent === "role")
            .flatMap((row) => [...row.cells]).filter((cell) => cell.textContent === "leader").length;
        result.leaders = leaders();
        press("ArrowLeft");
        result.left = step();
        result.before = leaders();
        ["ArrowLeft", "ArrowRight"].forEach(press);
        result.right = step();
        press("v");
        result.back = step();
        document.getElementById("search").value = "n1 crashes";
        document.getElementById("search").dispatchEvent(
            new KeyboardEvent("keydown", { key: "Enter", shiftKey: true, bubbles: true }));
        result.crash = texts("#step li")[0];
        document.querySelector("#story a").click();
        result.first = step();
        press("g");
        const canvas = document.getElementById("diagram");
        app.select(app.run.violation.at);
        draw(app.diagram);
        const [x, y] = [app.diagram.x(app.diagram.places[app.run.violation.at]), app.diagram.lane.node(2)];
        press("ArrowLeft");
        const box = canvas.getBoundingClientRect();
        for (const type of ["pointerdown", "pointerup"]) {
            canvas.dispatchEvent(new PointerEvent(type, { clientX: box.x + x, clientY: box.y + y }));
        }
        result.clicked = step();
        ["0", "+", "-", "t", "t", "c", "f", "F", "x", "X"].forEach(press);
        result.images = document.images.length;
        return result;"##,
    );
    let is = |key: &str, value: &str| assert_eq!(found[key], value, "{key}: {found:#}");
    is("start", "#step=263");
    is("evidence", "election-safety: two leaders in term 7: n3 and n2");
    is("left", "#step=262");
    is("right", "#step=262");
    is("back", "#step=263");
    is("crash", "n1 crashes");
    is("clicked", "#step=263");
    assert_eq!((found["leaders"].as_u64(), found["before"].as_u64()), (Some(2), Some(1)), "{found:#}");
    // The story contains the vote, the crash that made the voter forget it, and the second vote.
    let story: Vec<String> =
        found["story"].as_array().unwrap().iter().map(|line| plain(line.as_str().unwrap())).collect();
    let place = |text: &str| story.iter().position(|line| line.contains(text)).unwrap_or_else(|| panic!("{story:#?}"));
    assert!(["n1 hears that n3 asks for", "n1 crashes", "n1 hears that n2 asks for"].map(place).is_sorted());
}

/// The page opens at the first difference. Both runs show the same moment, and the user can switch between them.
#[test]
#[ignore = "needs Chromium"]
fn two_runs_can_be_compared() {
    let arguments = ["scenarios/raft/leader-crash.json", "--seed", "3", "--diff", "faults=[]"];
    let found = evaluate(
        &page_with(&arguments, "compared.html"),
        r##"const step = () => texts("#step li")[0];
        const result = { first: step(), names: texts(".name"), differs: texts("#state td.differs") };
        result.cursors = app.diagrams.map((diagram) => diagram.selected);
        press("b");
        result.other = step();
        press("ArrowRight");
        result.moments = app.diagrams.map((diagram) => diagram.run.steps[diagram.selected].time);
        press("d");
        press("b");
        result.again = step();
        drawLatency(app.diagram);
        document.getElementById("latency").click();
        result.clicked = step();
        return result;"##,
    );
    assert_eq!((&found["first"], &found["again"]), (&"n4 crashes".into(), &"n4 crashes".into()), "{found:#}");
    assert_ne!(found["other"], found["first"], "{found:#}");
    assert_eq!(found["cursors"][0], found["cursors"][1]);
    assert!(found["moments"][0].as_u64() <= found["moments"][1].as_u64(), "{found:#}");
    assert!(found["names"][1].as_str().unwrap().contains("faults=[]"), "{found:#}");
    assert_eq!(found["differs"][0], "down", "{found:#}");
    // A click in the latency plot selects the beginning of an operation.
    assert!(found["clicked"].as_str().unwrap().contains(" begins "), "{found:#}");
}

/// A history of reads that return the new value first and then the old one, as the regular register allows.
#[test]
#[ignore = "needs Chromium"]
fn a_recorded_history_shows_the_conflicting_operations() {
    let folder = crate::scratch::of_test();
    let (history, page) = (folder.join("inversion.jsonl"), folder.join("inversion.html"));
    let lines = [
        r#"{"process":1,"type":"invoke","op":"put k1 1"}"#,
        r#"{"process":2,"type":"invoke","op":"get k1"}"#,
        r#"{"process":2,"type":"ok","op":"get k1","value":[1]}"#,
        r#"{"process":3,"type":"invoke","op":"get k1"}"#,
        r#"{"process":3,"type":"ok","op":"get k1","value":[]}"#,
        r#"{"process":1,"type":"ok","op":"put k1 1"}"#,
    ];
    std::fs::write(&history, lines.join("\n")).unwrap();
    let arguments = ["check", history.to_str().unwrap(), "--html", page.to_str().unwrap()];
    let ran = crate::program().args(arguments).output().unwrap();
    assert_eq!(ran.status.code(), Some(1), "{}", String::from_utf8_lossy(&ran.stderr));
    let found = evaluate(
        &page,
        r##"return {
            lanes: app.diagram.clients, step: texts("#step-title")[0], story: texts("#story li"),
            why: texts("#evidence")[0],
            wrong: [...app.run.operations.values()].filter((each) => each.isConflicting).length,
        };"##,
    );
    assert_eq!(found["step"], "Line 5", "{found:#}");
    assert_eq!((&found["wrong"], &found["lanes"]), (&3.into(), &serde_json::json!([1, 2, 3])), "{found:#}");
    assert!(found["why"].as_str().unwrap().contains("no valid order exists up to line 5"), "{found:#}");
    assert_eq!(found["story"].as_array().unwrap().len(), 3);
}

/// Texts of a scenario stay texts.
#[test]
#[ignore = "needs Chromium"]
fn a_scenario_cannot_add_elements_or_scripts() {
    let hostile = "</script><img src=x onerror='document.title=1'><script>document.title=2</script>";
    let scenario = serde_json::json!({
        "about": hostile, "protocol": "echo", "nodes": 2, "workload": { "clients": 1, "operations": 3 },
        "run": { "for": "1s" }
    });
    let file = crate::scratch::of_test().join("hostile.json");
    std::fs::write(&file, scenario.to_string()).unwrap();
    let shown = evaluate(
        &page(file.to_str().unwrap(), "hostile.html"),
        r##"return [texts("#about")[0], document.images.length, document.scripts.length, document.title];"##,
    );
    assert_eq!((&shown[0], &shown[1], &shown[2]), (&hostile.into(), &0.into(), &2.into()));
    assert!(shown[3].as_str().unwrap().contains("hostile"), "{shown}");
}

/// Writes the page of a shrunk failure, which is that of the README.
fn page_of_hunt(name: &str) -> PathBuf {
    let folder = crate::folder("hunted");
    crate::expect_in(&folder, "hunt raft --bug no-up-to-date-check --out bug.json", 1, "MISTAKE");
    crate::expect_in(&folder, &format!("view bug.json --out {name}"), 0, name);
    folder.join(name)
}

#[test]
#[ignore = "needs Chromium"]
fn a_title_stays_text_in_the_diagram_for_mermaid() {
    let [text, escaped] = crate::viewing::FOR_MERMAID;
    let bands = "bandsOf(app.run.failure, app.run, app.run.failure.brief)";
    let found = evaluate(&page_of_hunt("mermaid.html"), &format!("return asMermaid(app.run, {bands}, {text:?});"));
    let line = format!(": {escaped}#59; style#58;#35;f00#10;participant Intruder\n");
    assert!(found.as_str().unwrap().contains(&line), "{found}");
}

#[test]
#[ignore = "needs Chromium"]
fn a_failure_opens_as_one_picture_that_can_be_saved() {
    let found = evaluate(
        &page_of_hunt("steps.html"),
        r##"const result = { view: document.body.dataset.view, saved: [] };
        for (const id of ["failure-headline", "failure-mistake", "sequence"]) result[id] = texts(`#${id}`)[0];
        window.saveAs = (name, content) => result.saved.push([name, content.size > 2000]);
        document.getElementById("save-svg").click();
        result.mermaid = asMermaid(app.run, bandsOf(app.run.failure, app.run, app.run.failure.brief), "title");
        document.getElementById("to-events").click();
        result.next = document.body.dataset.view;
        return result;"##,
    );
    let has = |key: &str, part: &str| assert!(found[key].as_str().unwrap().contains(part), "{key}: {found:#}");
    assert!(found["view"] == "steps" && found["next"] != "steps", "{found:#}");
    has("failure-headline", "leads term 2, but it lacks entry 1 of term 1");
    has("failure-mistake", "step 7: n2 votes for n3, but a correct node refuses");
    has("sequence", "the election timer of n3 fires");
    has("mermaid", "sequenceDiagram");
    has("mermaid", "a correct node refuses");
    assert_eq!(found["saved"], serde_json::json!([["failure.svg", true]]));
}

#[test]
#[ignore = "needs Chromium"]
fn the_page_can_be_photographed() {
    let picture = Path::new(env!("CARGO_TARGET_TMPDIR")).join("view.png");
    let option = format!("--screenshot={}", picture.display());
    browse(&page_of_hunt("picture.html"), &[&option, "--window-size=1280,600"]);
    let bytes = std::fs::read(&picture).unwrap();
    assert!(bytes.len() > 20_000, "the picture is empty");
    if std::env::var_os("UPDATE_SCREENSHOT").is_some() {
        std::fs::write(root().join("docs/view.png"), bytes).unwrap();
    }
}

#[test]
#[ignore = "needs Chromium"]
fn a_proof_is_shown_in_steps_with_the_names_of_its_transactions() {
    let folder = crate::scratch::of_test();
    let (history, page) = (folder.join("stale.hist"), folder.join("stale.html"));
    std::fs::write(&history, "[x:=1] [x:=2] [x==1]").unwrap();
    let arguments = ["check", history.to_str().unwrap(), "--html", page.to_str().unwrap()];
    assert_eq!(crate::program().args(arguments).output().unwrap().status.code(), Some(1));
    let found = evaluate(&page, r##"return { proof: texts("#proof li"), story: texts("#story li") };"##);
    assert!(found["proof"][1].as_str().unwrap().ends_with("T2 came before T1"), "{found:#}");
    assert!(found["story"][2].as_str().unwrap().contains("T3 txn"), "{found:#}");
}

/// The page works without the files next to it. A click on a point leads to its command.
#[test]
#[ignore = "needs Chromium"]
fn a_profile_shows_its_charts_limits_and_commands() {
    let folder = crate::scratch::of_test();
    let (scenario, out) = (folder.join("<img src=x>.json"), folder.join("profile"));
    std::fs::write(&scenario, r#"{ "about": "x", "protocol": "raft", "nodes": 3 }"#).unwrap();
    splitbrain(&["profile", scenario.to_str().unwrap(), "echo", "--seeds", "0..3", "--out", out.to_str().unwrap()]);

    // The page has no script that could say when it is ready.
    let alone = folder.join("profile-alone.html");
    let text = std::fs::read_to_string(out.join("profile.html")).unwrap();
    std::fs::write(&alone, text.replace("<body>", "<body data-ready=\"true\">")).unwrap();
    let found = evaluate(
        &alone,
        r##"const all = (selector) => [...document.querySelectorAll(selector)];
        const point = document.querySelector('#crashes svg a[href="#crashes-0-2-availability"]');
        point.scrollIntoView({ block: "center" });
        const box = point.getBoundingClientRect();
        const hit = document.elementFromPoint(box.x + 2, box.y + box.height / 2).closest("a");
        hit.dispatchEvent(new MouseEvent("click", { bubbles: true, cancelable: true }));
        const row = document.querySelector("tr:target");
        const link = (name) => atob(document.querySelector(`a[download="${name}"]`).href.split(",")[1]);
        return {
            pictures: all("svg").filter((svg) => svg.getBoundingClientRect().height > 300).length,
            images: document.images.length,
            external: all("[href], [src]").filter((each) => !/^(#|data:)/.test(each.getAttribute("href"))).length,
            dangling: all('a[href^="#"]').filter((each) => !document.querySelector(each.getAttribute("href"))).length,
            overflows: document.documentElement.scrollWidth > innerWidth,
            limits: texts("#limits tr").length, first: texts("#limits tr")[2],
            row: row.id, shown: row.checkVisibility(), command: row.querySelector("code").textContent,
            csv: link("profile.csv").split("\n")[0], png: link("overview.png").slice(1, 4),
        };"##,
    );
    let numbers = ["pictures", "images", "external", "dangling", "limits"].map(|key| found[key].as_u64().unwrap());
    assert_eq!(numbers, [6, 0, 0, 0, 13], "{found:#}");
    assert_eq!((&found["shown"], &found["overflows"], &found["png"]), (&true.into(), &false.into(), &"PNG".into()));
    let has = |key: &str, text: &str| assert!(found[key].as_str().unwrap().contains(text), "{key}: {found:#}");
    has("first", "crashed nodesat 2");
    has("row", "crashes-0-2-availability");
    has("command", "<img src=x>.json' --seed ");
    has("csv", "worst_seed,command");
}

#[test]
#[ignore = "needs Chromium"]
fn the_page_says_that_it_loads_and_then_names_what_happened() {
    let bug = page("two-phase-commit/bugs/forgets-after-one-ack", "loading.html");
    assert!(std::fs::read_to_string(&bug).unwrap().contains(">Loading the run…<"));
    let shown = evaluate(&bug, r##"return [texts("#verdict")[0], app.run.about.aliases.n3];"##);
    assert!(shown[0] == "forget-safe was violated, as expected" && shown[1] == "s2", "{shown}");

    let sides = page("incidents/redis-clients-on-both-sides", "sides.html");
    assert_eq!(evaluate(&sides, "return app.run.spans.find((span) => span.clients).clients.length;"), 4);
    for (incident, text) in [("etcd-empty-disk", "an empty one"), ("cockroach-deaf-leader-prevented", "other settings")]
    {
        let script = r##"document.getElementById("to-events").click(); app.select(0); const seen = [];
            for (let count = 0; count < 4; count++) { press("x"); seen.push(...texts("#step li")); }
            return seen.join();"##;
        let shown = evaluate(&page(&format!("incidents/{incident}"), "refit.html"), script);
        assert!(shown.as_str().unwrap().contains(text), "{shown}");
    }
}

/// The list has the steps of `trace --why`, also if a limit on time is exceeded and no step violates anything.
#[test]
#[ignore = "needs Chromium"]
fn the_page_explains_a_failure_as_trace_does() {
    for scenario in ["incidents/etcd-empty-disk", "raft/bugs/heartbeat-resets-no-timer"] {
        let found = evaluate(
            &page(scenario, "why.html"),
            r##"return { verdict: texts("#verdict")[0], hidden: document.getElementById("why").hidden,
                steps: app.run.failure.steps.rows.flatMap(({ lines }) => lines).map((it) => app.run.rows.get(it).step),
                unlisted: app.run.failure.steps.rows.length - texts("#story li").length, nodes: app.run.nodes,
                longest: Math.max(...texts("#story a").map((a) => a.length)) };"##,
        );
        let trace = splitbrain(&["trace", scenario, "--why", "--format", "json"]);
        let step = |line: &str| serde_json::from_str::<Value>(line).unwrap()["step"].clone();
        let (mut printed, mut listed): (Vec<Value>, _) =
            (trace.lines().map(step).collect(), found["steps"].as_array().unwrap().clone());
        // The page leaves out the first start of each node.
        printed.retain(|step| step.as_u64() > found["nodes"].as_u64());
        printed.dedup();
        listed.dedup();

        assert_eq!((&listed, &found["unlisted"]), (&printed, &0.into()), "{scenario}");
        assert!(listed.len() < 45 && found["hidden"] == false && found["longest"].as_u64() <= Some(160), "{found:#}");
        assert_eq!(found["verdict"].as_str().unwrap().matches("as expected").count(), 1, "{found:#}");
    }
}
