//! Different ways to write the same thing give the same run, on scenarios that a seed generates.

use super::generated::{Fault, Generator, LATER, Scenario};
use crate::charting::{in_folder, values};
use crate::{Ran, folder};
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

fn for_seeds(name: &str, seeds: u64, check: impl Fn(&mut Generator, &Here)) {
    for seed in 0..seeds {
        check(&mut Generator::new(seed), &Here(folder(&format!("as-written-{name}"))));
    }
}

struct Here(PathBuf);

impl Here {
    fn on(&self, scenario: &Value, line: &str) -> Ran {
        std::fs::write(self.0.join("it.json"), scenario.to_string()).unwrap();
        in_folder(&self.0, line)
    }

    /// Returns the scenario as the simulator has understood it; `None` if it is refused.
    fn meaning(&self, scenario: &Value) -> Option<Value> {
        let ran = self.on(scenario, "validate it.json --resolved");
        assert!([0, 2].contains(&ran.code), "{scenario}: {}", ran.err);
        (ran.code == 0).then(|| ran.json())
    }

    fn digest(&self, scenario: &Value, options: &str) -> String {
        let ran = self.on(scenario, &format!("run it.json --seed 1{options}"));
        assert_ne!(ran.code, 2, "{scenario}{options}: {}", ran.err);
        ran.value("digest").to_owned()
    }

    fn chart(&self, scenario: &Value, line: &str) -> Vec<f64> {
        let ran = self.on(scenario, &format!("chart {line} --seeds 0..2 --name it --scale 1 --quiet"));
        // A chart whose fault has no effect exits with 5, but has its figures.
        assert!([0, 5].contains(&ran.code), "{scenario} {line}: {}", ran.err);
        values(Path::new(&self.0), "it").iter().map(|row| row.3).collect()
    }
}

/// Returns an override, and the scenario with the same edit.
fn edit(draws: &mut Generator, scenario: &Scenario) -> (String, Scenario) {
    let mut edited = scenario.clone();
    let change = match draws.below(5) {
        0 | 1 => {
            edited.nodes = 7 + draws.below(3) as u32;
            format!("nodes={}", edited.nodes)
        }
        2 => {
            edited.latency = 20;
            "latency=1ms..20ms".to_owned()
        }
        _ => {
            let place = draws.below(scenario.faults.len() as u64) as usize;
            edited.faults[place].at = 100 * (1 + draws.below(25));
            format!("faults[{place}].at={}ms", edited.faults[place].at)
        }
    };
    (change, edited)
}

#[test]
fn an_override_equals_the_edited_file() {
    for_seeds("set", 40, |draws, here| {
        let scenario = draws.scenario();
        let (change, edited) = edit(draws, &scenario);
        let spelling = draws.one_of(&[Fault::sentence, Fault::sentence, Fault::nested]);

        let overridden = here.digest(&scenario.with(spelling), &format!(" --set {change}"));
        assert_eq!(overridden, here.digest(&edited.with(spelling), ""), "{change} in {}", scenario.with(spelling));
    });
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn a_varied_point_equals_its_override_and_the_edited_file() {
    for_seeds("vary", 12, |draws, here| {
        let scenario = draws.scenario();
        let (change, edited) = edit(draws, &scenario);
        let [scenario, edited] = [scenario, edited].map(|scenario| scenario.with(Fault::sentence));

        // The number of messages notices nearly every difference between two runs.
        let measure = "--measure messages";
        let varied = here.chart(&scenario, &format!("it.json --vary {change} {measure}"));
        assert_eq!(
            varied,
            here.chart(&scenario, &format!("it.json --set {change} {measure}")),
            "{change} in {scenario}"
        );
        assert_eq!(varied, here.chart(&edited, &format!("it.json {measure}")), "{change} in {scenario}");
    });
}

#[test]
fn a_sentence_equals_its_nested_form_and_its_line_in_the_report() {
    for_seeds("nested", 40, |draws, here| {
        let scenario = draws.scenario();
        let mut in_words = scenario.with(Fault::sentence);
        let digest = here.digest(&in_words, "");
        assert_eq!(digest, here.digest(&scenario.with(Fault::nested), ""), "{in_words}");

        let report = here.on(&in_words, "run it.json --seed 1 --json").json();
        let line =
            |fault: &Value| serde_json::from_str(fault["fault"].as_str().unwrap()).unwrap_or(fault["fault"].clone());
        in_words["faults"] = report["faults"].as_array().unwrap().iter().map(line).collect();
        assert_eq!(digest, here.digest(&in_words, ""), "{in_words}");
    });
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn no_word_vanishes() {
    for_seeds("words", 60, |draws, here| {
        let mut scenario = Scenario { faults: vec![draws.fault(0)], ..draws.scenario() }.with(Fault::sentence);
        let meaning = here.meaning(&scenario);
        assert!(meaning.is_some(), "{scenario}");

        let sentence = scenario["faults"][0].as_str().unwrap().to_owned();
        let words = Vec::from_iter(sentence.split(' '));
        let is_filler = |place: usize| ["the", "and"].contains(&words[place]) || words[..=place] == ["heal", "at"];
        for place in (0..words.len()).filter(|place| !is_filler(*place)) {
            scenario["faults"][0] = json!([&words[..place], &words[place + 1..]].concat().join(" "));
            assert_ne!(here.meaning(&scenario), meaning, "`{}` in `{sentence}`", words[place]);
        }
    });
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn a_later_fault_never_changes_the_run_before_it() {
    for_seeds("later", 60, |draws, here| {
        let mut scenario = draws.scenario();
        let (repair, repaired) = draws.one_of(&[("restart", "crash"), ("resume", "pause"), ("heal", "degrade")]);
        scenario.faults.push(draws.fault_of(repair, 0));
        let past = |scenario: &Scenario| {
            let line = format!("trace it.json --seed 1 --json --until {LATER}ms");
            let ran = here.on(&scenario.with(Fault::sentence), &line);
            let events = ran.out.lines().filter(|line| line.contains("\"step\""));
            Vec::from_iter(events.map(str::to_owned))
        };
        let before = past(&scenario);
        assert!(before.len() > 100, "{scenario:?}");

        // The administrator has steps from the start. The next test covers it.
        let later = std::iter::repeat_with(|| draws.fault(LATER)).find(|fault| !fault.changes_members()).unwrap();
        for later in [later, draws.fault_of(repaired, LATER)] {
            scenario.faults.insert(draws.below(scenario.faults.len() as u64 + 1) as usize, later);
        }
        assert!(before == past(&scenario), "{}", scenario.with(Fault::sentence));
    });
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn a_later_change_of_members_or_disks_changes_nothing_for_clients_before_it() {
    for_seeds("later-members", 48, |draws, here| {
        // The hash table is missing: its administrator shifts the draws of its gossip.
        let protocol = draws.one_of(&["raft", "multi-paxos", "hash-ring"]);
        let later = draws.one_of(&["join n6", "leave n3", "disk-stall n2"]);
        // If the members of Multi-Paxos can change, its candidates ask what is chosen. The answers shift other draws.
        let later = if protocol == "multi-paxos" { "disk-stall n2" } else { later };
        let earlier = draws.one_of(&["crash n1", "isolate n2", "loss 10%", "pause random", "crash next"]);
        // With one more node, a seed draws another target.
        let earlier = if later == "join n6" { earlier.replace("random", "n3") } else { earlier.to_owned() };
        let mut faults = vec![format!("{earlier} at 500ms for 400ms")];

        let line = format!("trace it.json --seed {} --until {LATER}ms", draws.below(100));
        let past = |faults: &[String]| {
            let scenario = json!({ "protocol": protocol, "nodes": 5, "duration": "3s", "faults": faults });
            // A survey of the ring also names the node that is still outside.
            let trace = here.on(&scenario, &line).out.replace("; outside n6", "");
            let without_step = |line: &str| {
                let [time, _, what @ ..] = &Vec::from_iter(line.split_whitespace())[..] else { return None };
                let is_of_client = what.first()?.strip_prefix('c')?.starts_with(|next: char| next.is_ascii_digit());
                is_of_client.then(|| format!("{time} {}", what.join(" ")))
            };
            Vec::from_iter(trace.lines().filter(|line| !line.starts_with(' ')).filter_map(without_step))
        };
        let before = past(&faults);
        assert!(before.len() > 100, "{protocol}: {faults:?}");

        faults.push(format!("{later} at {}ms", LATER + 300));
        assert!(before == past(&faults), "{protocol}: {faults:?}");
    });
}

const PROTOCOLS: [&str; 5] = ["paxos", "2pc", "raft", "hash-ring", "3pc"];
const METRICS: [&str; 5] = ["messages", "throughput", "latency-p50", "availability", "violations"];

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn a_further_measure_changes_no_figure() {
    for_seeds("measure", 10, |draws, here| {
        let question = format!("{} --set duration=1s --vary loss=0.02", draws.one_of(&PROTOCOLS));
        let first = draws.below(5) as usize;
        let [one, other] = [first, (first + 1 + draws.below(4) as usize) % 5].map(|place| METRICS[place]);

        let figures = |measures: String| here.chart(&Value::Null, &format!("{question} {measures}"));
        let apart = [one, other].map(|metric| figures(format!("--measure {metric}"))).concat();
        assert_eq!(figures(format!("--measure {one} --measure {other}")), apart, "{question}: {one} and {other}");
    });
}

#[test]
fn the_name_of_a_protocol_equals_its_minimal_file() {
    for_seeds("name", 10, |draws, here| {
        let (protocol, nodes) = (draws.one_of(&PROTOCOLS), 3 + draws.below(3));
        let file = json!({ "protocol": protocol, "nodes": nodes });
        let options = format!("--set nodes={nodes} --set duration=1s");

        let measure = draws.one_of(&METRICS[..4]);
        let [by_name, by_file] =
            [protocol, "it.json"].map(|it| here.chart(&file, &format!("{it} {options} --measure {measure}")));
        assert_eq!(by_name, by_file, "{file}: {measure}");

        let by_name = here.on(&file, &format!("run {protocol} --seed 1 {options}"));
        assert_eq!(by_name.value("digest"), here.digest(&file, &format!(" {options}")), "{file}");
    });
}
