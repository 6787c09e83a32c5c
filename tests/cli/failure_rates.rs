//! Failure rates, exponential times and regions in ordinary runs.

use crate::charting::in_folder;
use crate::folder;
use crate::nines::{close, regions};
use serde_json::{Value, json};

fn run(name: &str, scenario: &Value, options: &str) -> Value {
    let here = folder(&format!("rates-{name}"));
    std::fs::write(here.join("s.json"), scenario.to_string()).unwrap();
    let ran = in_folder(&here, &format!("run s.json --json{options}"));
    assert_eq!(ran.code, 0, "{}{}", ran.out, ran.err);

    std::fs::write(here.join("resolved.json"), in_folder(&here, "validate s.json --resolved").out).unwrap();
    assert_eq!(in_folder(&here, "run resolved.json --json").json()["digest"], ran.json()["digest"]);
    ran.json()
}

#[test]
fn a_time_between_failures_begins_with_the_repair() {
    for (every, expected) in [("exponential", 2000.0), ("mtbf", 500.0)] {
        let fault =
            json!({ "pause": { "target": "n1", "every": { every: "10ms" }, "for": { "exponential": "30ms" } } });
        let scenario = json!({ "protocol": "raft", "nodes": 3, "faults": [fault], "run": { "for": "20s" } });
        close(&run("every", &scenario, "")["faults"][0]["scheduled"], expected, 0.1);
    }
}

#[test]
fn the_mean_of_a_range_decides_whether_a_fault_is_too_frequent() {
    let options = "--set run.for=1y --set faults=[{crash:{every:[1s,60d],target:n1,for:4h}}]";
    assert_eq!(in_folder(&folder("rates-range"), &format!("validate raft {options}")).code, 0);
}

#[test]
fn each_part_fails_at_its_rate() {
    let mut scenario = regions();
    scenario["run"] = json!({ "for": "200s" });
    scenario["workload"]["rate"] = json!(4);
    scenario["failures"] = json!({
        "nodes": { "only": ["n2"], "mtbf": "400ms", "mttr": "100ms" }, "disks": { "afr": "0.01%", "mttr": "1d" },
        "links": { "mtbf": "200ms", "mttr": "50ms" },
    });
    let faults = &run("parts", &scenario, "")["faults"];
    close(&faults[0]["scheduled"], 400.0, 0.12);
    assert_eq!([1, 2, 3].map(|disk| &faults[disk]["scheduled"]), [0; 3]);
    close(&faults[4]["scheduled"], 800.0, 0.1);
}

#[test]
fn the_table_of_requests_has_the_zone_and_the_latency_of_each_client() {
    let here = folder("rates-table");
    std::fs::write(here.join("s.json"), regions().to_string()).unwrap();
    let ran = in_folder(&here, "run s.json --set failures={} --set mix.put=1 --set think=50ms --out o -v");
    assert!(
        ran.out.contains("in eu: latency p50 4.00ms") && ran.out.contains("in us: latency p50 82.0ms"),
        "{}",
        ran.out
    );

    let table = std::fs::read_to_string(here.join("o/s/0/requests.csv")).unwrap();
    assert!([",zone\n", ",eu\n", ",us\n"].iter().all(|end| table.contains(end)));
}
