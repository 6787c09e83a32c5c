//! Pictures are fit for a slide: their words, values, captions and warnings.

use crate::charting::{in_folder, values};
use crate::folder;
use std::fs::read_to_string;
use std::path::Path;

const QUICK: &str = "--seeds 0..2 --set run.for=3s --scale 1 --name it";
/// The colours of the caption and of the first series.
const GREY: &str = "fill=\"#646464\"";
const BLUE: &str = "#0064DC\"";

fn svg(folder: &Path, name: &str) -> String {
    read_to_string(folder.join(format!("output/charts/{name}.svg"))).unwrap()
}

/// Returns the attributes and the content of each text that a picture shows.
fn elements(svg: &str) -> Vec<(&str, String)> {
    let parts = svg.split("<text ").skip(1).map(|rest| rest.split_once("</text>").unwrap().0.split_once('>').unwrap());
    parts.map(|(attributes, text)| (attributes, text.trim().replace('\u{a0}', " "))).collect()
}

/// Returns the texts that a picture shows, beginning with its title.
pub fn texts(folder: &Path, name: &str) -> Vec<String> {
    elements(&svg(folder, name)).into_iter().map(|(_, text)| text).collect()
}

fn caption(svg: &str) -> Vec<String> {
    elements(svg).into_iter().filter(|(attributes, _)| attributes.contains(GREY)).map(|(_, text)| text).collect()
}

#[test]
fn titles_and_axes_are_english_and_shares_are_in_per_cent() {
    let here = folder("picture-words");
    let crash = r#"--set faults=[{"crash":{"at":"1s","target":"n1"}}]"#;
    for (options, wanted) in [
        ("hash-ring --vary nodes=4,5 --measure moved", &["Keys moved by number of nodes"][..]),
        (
            "echo --vary workload.keys=1,2 --vary network.duplication=0,0.07 --measure latency --measure latency-p99",
            &["Median latency and p99 latency by number of keys", "network duplication: 7 %"],
        ),
        ("echo --vary network.loss=0,0.005,0.07 --title Mine", &["Mine", "loss on all links", "7 %"]),
        ("echo --vary down=0,0.25", &["probability that a node is down", "25 %"]),
        (&format!("echo {crash} --vary faults[0].crash.for=500ms,1s"), &["duration of the crash fault [ms]", "1,000"]),
    ] {
        let ran = in_folder(&here, &format!("chart {options} {QUICK}"));
        let shown = texts(&here, "it");
        assert!(ran.code == 0 && wanted.iter().all(|text| shown.contains(&(*text).to_owned())), "{shown:?}{}", ran.err);
    }
}

#[test]
fn bars_and_the_table_have_the_values_of_the_csv() {
    let here = folder("picture-bars");
    let ran =
        in_folder(&here, &format!("chart multi-paxos --vary protocol=raft,multi-paxos --measure latency {QUICK}"));
    for (_, _, protocol, value) in values(&here, "it") {
        let value = format!("{}", (value * 10.0).round() / 10.0);
        assert!(texts(&here, "it").contains(&value), "{value}");
        let has_row = |line: &str| line.contains(&format!(" {protocol} ")) && line.contains(&format!(" {value} ms"));
        assert!(ran.out.lines().any(has_row), "{value}: {}", ran.out);
    }
}

#[test]
fn a_caption_has_three_lines_and_a_command_that_repeats_the_chart() {
    let here = folder("picture-caption");
    let charts = here.join("output/charts");
    for repeats in [0, 5, 40] {
        let line =
            format!("chart echo --vary nodes=2,3 --set crashed=1{} {QUICK}", " --set think=15ms".repeat(repeats));
        assert_eq!(in_folder(&here, &line).code, 0);
        let lines = caption(&svg(&here, "it"));
        assert!(lines.len() <= 3 && lines[0].contains("2 seeds"), "{lines:?}");

        let whole = lines.join(" ");
        let command = &whole[whole.rfind("chart ").unwrap()..];
        assert_eq!(in_folder(&charts, &format!("{command} --scale 1 --name again")).code, 0, "{command}");
        assert_eq!(values(&charts, "again"), values(&here, "it"), "{command}");
    }

    let ran = in_folder(&here, "profile echo --set run.for=1s --seeds 0..1 --scale 1");
    let lines = caption(&read_to_string(here.join("output/profile/overview.svg")).unwrap());
    assert!(lines.len() <= 3, "{lines:?}{}", ran.err);
    assert!(lines[lines.len() - 1].ends_with("profile echo --set run.for=1s --seeds 0..1"), "{lines:?}");
}

#[test]
fn what_a_caption_lacks_is_in_the_terminal_and_on_the_page() {
    let here = folder("picture-details");
    let ran = in_folder(&here, "chart lease-and-outage --seeds 0..12 --scale 1 --html");
    let page = read_to_string(here.join("output/charts/index.html")).unwrap();
    for heading in ["about", "law", "control", "set-up", "source"] {
        assert!(ran.out.contains(&format!("\n{heading} ")) && page.contains(&format!("<b>{heading}:")), "{heading}");
    }
    assert!(caption(&svg(&here, "lease-and-outage")).len() <= 3);
}

#[test]
fn a_vacuous_series_has_a_warning_and_no_mark() {
    let here = folder("picture-vacuous");
    let line = format!("chart raft --vary nodes=3,5 --measure leaderless --json {QUICK}");
    for (options, code) in [("", 5), (" --set crashed=1 --statistic max --block 1", 0)] {
        let ran = in_folder(&here, &format!("{line}{options}"));
        let (picture, is_vacuous) = (svg(&here, "it"), code == 5);
        assert_eq!(ran.code, code, "{}", ran.err);
        assert_eq!(ran.json()["plots"][0]["points"][0]["value"].is_null(), is_vacuous);
        assert_eq!(picture.contains(BLUE), !is_vacuous);
        assert_eq!(texts(&here, "it").iter().any(|text| text.starts_with("Warning: THIS SHOWS NOTHING")), is_vacuous);
        assert!(!caption(&picture).concat().contains("Warning"));
    }
}
