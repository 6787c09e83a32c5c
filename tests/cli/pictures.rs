//! Pictures are fit for a slide: their words, values, subtitles and warnings.

use crate::charting::{in_folder, values};
use crate::folder;
use std::fs::read_to_string;
use std::path::Path;

const QUICK: &str = "--seeds 0..2 --set run.for=3s --scale 1 --name it";
/// The colour of the first series.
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

/// Returns the parts of the metadata.
fn described(svg: &str) -> Vec<&str> {
    svg.split_once("<desc>").unwrap().1.split_once("</desc>").unwrap().0.split(" · ").collect()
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
        (&format!("echo {crash} --vary faults[0].crash.for=500ms,1s"), &["duration of the crash [ms]", "1,000"]),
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
fn the_subtitle_is_fixed_and_the_metadata_has_a_command_that_repeats_the_chart() {
    let here = folder("picture-subtitle");
    let charts = here.join("output/charts");
    for repeats in [0, 5, 40] {
        let line =
            format!("chart echo --vary nodes=2,3 --set crashed=1{} {QUICK}", " --set think=15ms".repeat(repeats));
        assert_eq!(in_folder(&here, &line).code, 0);
        let subtitle = "echo, 2 to 3 nodes · faults: crash random nodes at 1s · deadline 1s · no TCP";
        assert_eq!(texts(&here, "it")[1], subtitle);

        let picture = svg(&here, "it");
        let parts = described(&picture);
        let command = parts.iter().find_map(|part| part.strip_prefix("command: splitbrain ")).unwrap();
        assert!(parts.contains(&"2 seeds (0..2)"), "{parts:?}");
        assert_eq!(in_folder(&charts, &format!("{command} --scale 1 --name again")).code, 0, "{command}");
        assert_eq!(values(&charts, "again"), values(&here, "it"), "{command}");
    }

    in_folder(&here, "profile echo --set run.for=1s --seeds 0..1 --scale 1");
    let picture = read_to_string(here.join("output/profile/overview.svg")).unwrap();
    assert!(described(&picture).contains(&"command: splitbrain profile echo --set run.for=1s --seeds 0..1"));
    assert!(picture.contains(" · deadline 1s · with and without TCP"), "{picture}");
}

#[test]
fn the_method_is_in_the_terminal_on_the_page_and_in_the_metadata() {
    let here = folder("picture-details");
    let ran = in_folder(&here, "chart lease-and-outage --seeds 0..12 --scale 1 --html -v");
    let page = read_to_string(here.join("output/charts/index.html")).unwrap();
    for heading in ["about", "law", "control", "set-up", "source"] {
        assert!(ran.out.contains(&format!("\n{heading} ")) && page.contains(&format!("<b>{heading}:")), "{heading}");
        assert!(described(&svg(&here, "lease-and-outage")).iter().any(|part| part.starts_with(heading)), "{heading}");
    }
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
        assert!(!texts(&here, "it")[1].contains("Warning"));
    }
}
