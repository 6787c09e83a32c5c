use crate::helpers::chromium::Tab;
use crate::helpers::served::Served;
use std::process::Command;

/// The clients never run out of operations.
const BUSY: &str = "--set=workload.operations=1000000";

/// Returns the milliseconds from the click until the browser has drawn the moment, and until it has the whole branch.
const CLICK: &str = "{
    const start = performance.now();
    const drawn = (element, change) => new Promise((resolve) => {
        const stop = () => requestAnimationFrame(() => setTimeout(() => resolve(performance.now() - start)));
        new MutationObserver(stop).observe(element, change);
    });
    document.querySelector('#menu button').click();
    Promise.all([drawn(cluster, { childList: true }), drawn(document.body, { attributeFilter: ['data-busy'] })])
}";
const DRAWN: &str = "new Promise((resolve) => requestAnimationFrame(() => resolve(performance.now())))";

pub fn all() {
    interventions("1,000 operations", &["--set=workload.operations=1000"]);
    interventions("busy", &[BUSY]);
    long_run(3);
    long_run(5);
}

/// Crashes a node at each second of the run.
fn interventions(load: &str, options: &[&str]) {
    let served = Served::start(&[&["raft", "--set=nodes=5"], options].concat());
    let mut tab = Tab::open(&served.url);
    let crash_at = |second: u64| {
        tab.go_to(second * 1000);
        tab.wait_for("app.run.isExplained");
        tab.click("[data-node=n1] circle");

        let times: (f64, f64) = serde_json::from_value(tab.evaluate(CLICK)).unwrap();
        assert_eq!(tab.texts(".halted .large"), ["n1"]);
        tab.click("#undo");
        times
    };

    let (visible, whole) = (1..10).map(crash_at).unzip();
    report(&format!("a crash in 10 s of 5 nodes, {load}, is visible"), visible);
    report("the whole branch is loaded", whole);
}

fn long_run(nodes: u32) {
    let folder = tempfile::tempdir().unwrap();
    let page = folder.path().join("page.html");
    let mut view = Command::new("time");
    view.args(["-f", "%M", env!("CARGO_BIN_EXE_splitbrain"), "view", "raft", BUSY, "--set=run.for=100s"]);
    let written = view.arg(format!("--set=nodes={nodes}")).arg("--out").arg(&page).output().unwrap();
    let kilobytes: u64 = String::from_utf8_lossy(&written.stderr).trim().parse().unwrap();
    println!("writing 100 s of {nodes} nodes, busy: {} MB", kilobytes / 1000);

    let open = |_| Tab::open(&format!("file://{}", page.display())).evaluate(DRAWN).as_f64().unwrap();
    report("opening that page", (0..5).map(open).collect());
}

fn report(what: &str, mut times: Vec<f64>) {
    times.sort_by(f64::total_cmp);
    println!("{what}: median {:.0} ms, at most {:.0} ms", times[times.len() / 2], times[times.len() - 1]);
}
