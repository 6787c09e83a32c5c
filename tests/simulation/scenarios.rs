//! Every scenario must meet its own expectations, including its facts, and complete at least 90 % of its operations.

use crate::common::{load, scenario_files};
use rayon::prelude::*;
use splitbrain::registry::built_in;
use splitbrain::scenario::VerdictKind;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_scenario::{Finished, RunOptions};
use splitbrain_search::first::first;
use std::path::Path;
use std::sync::LazyLock;

/// The number of seeds per scenario.
const SEEDS: u64 = 12;

/// The runs of one scenario.
#[derive(Default)]
struct Swept {
    id: String,
    /// Whether the scenario expects no violation.
    correct: bool,
    /// Whether the cluster must stall according to theory, so that no operation completes.
    stalls: bool,
    /// The runs that did not meet the expectations.
    unmet: Vec<String>,
    vacuous: u64,
    begun: u64,
    done: u64,
    /// How often each declared fault had an effect.
    effective: Vec<u64>,
    /// The runs whose history was checked for linearizability, and those of them with a verdict.
    judged: u64,
    decided: u64,
}

fn sweep(path: &Path) -> Swept {
    let (scenario, ready) = load(&built_in(), path);
    let declared = &ready.scenario().file.faults;
    let expect = &scenario.file.expect;
    let mut swept = Swept {
        // The scenario of a bug may expect that no operation completes.
        correct: !scenario.id.contains("/bugs/") && expect.violates.is_none(),
        stalls: expect.stalls.is_some(),
        id: scenario.id,
        effective: vec![0; declared.len()],
        ..Swept::default()
    };
    // Faults that occur with only some of the seeds need more seeds.
    let rare = declared.iter().any(|fault| fault.timing.seeds.is_some());
    for seed in 0..if rare { SEEDS * 5 } else { SEEDS } {
        let finished = ready.run(seed, RunOptions::default());
        let (verdict, summary) = (finished.verdict, finished.summary);
        // Many scenarios contain random faults. With some seeds one of them has no effect, or together they prevent all
        // operations.
        swept.vacuous += u64::from(verdict.kind == VerdictKind::Vacuous);
        if !matches!(verdict.kind, VerdictKind::Pass | VerdictKind::Vacuous) {
            swept.unmet.push(format!("{} seed {seed}: {}: {:?}", swept.id, verdict.kind, verdict.reasons));
        }
        swept.begun += summary.clients.begun;
        swept.done += summary.clients.done;
        swept.effective.iter_mut().zip(&summary.faults).for_each(|(sum, fault)| *sum += fault.effective);
        let judged = summary.checked.iter().any(|(name, keys)| *name == "linearizable" && *keys > 0);
        swept.judged += u64::from(judged);
        swept.decided += u64::from(judged && !matches!(summary.ending, Ending::Undecided(_)));

        // The scenario of a bug only has to show that each of its faults can act.
        if !swept.correct && swept.effective.iter().all(|count| *count > 0) {
            break;
        }
    }
    swept
}

static SWEPT: LazyLock<Vec<Swept>> = LazyLock::new(|| scenario_files().par_iter().map(|path| sweep(path)).collect());

#[test]
#[ignore = "a long campaign: `.ci/run campaigns` runs it"]
fn correct_scenarios_pass_from_every_seed() {
    let correct: Vec<&Swept> = SWEPT.iter().filter(|swept| swept.correct).collect();
    let unmet: Vec<&str> = correct.iter().flat_map(|swept| &swept.unmet).map(String::as_str).collect();
    assert!(unmet.is_empty(), "{} runs:\n{}", unmet.len(), unmet.join("\n"));
    for Swept { id, begun, done, .. } in correct.iter().filter(|swept| !swept.stalls) {
        assert!(done * 10 >= begun * 9, "{id}: only {done} of {begun} operations are done");
    }
    let (runs, vacuous) = (correct.len() as u64 * SEEDS, correct.iter().map(|swept| swept.vacuous).sum::<u64>());
    assert!(runs >= 100 && vacuous * 40 <= runs, "{vacuous} of {runs} runs are vacuous");
}

#[test]
#[ignore = "a long campaign: `.ci/run campaigns` runs it"]
fn every_declared_fault_has_an_effect() {
    for Swept { id, effective, .. } in SWEPT.iter() {
        assert!(effective.iter().all(|count| *count > 0), "{id}: {effective:?}");
    }
}

/// Almost all histories must get a verdict. A checker that usually gives up would prove nothing.
#[test]
#[ignore = "a long campaign: `.ci/run campaigns` runs it"]
fn histories_are_decided() {
    let of = |count: fn(&Swept) -> u64| SWEPT.iter().filter(|swept| swept.correct).map(count).sum::<u64>();
    let (judged, decided) = (of(|swept| swept.judged), of(|swept| swept.decided));
    assert!(judged >= 10 * SEEDS && decided * 100 >= judged * 99, "{decided} of {judged} histories are decided");
}

/// A fault counts as effective only if it changed something.
#[test]
fn a_partition_of_a_silent_link_has_no_effect() {
    let entries = built_in();
    let text = r#"{
        "about": "n1 to n3 exchange nothing while the cut lasts", "protocol": "echo", "nodes": 3,
        "network": { "latency": { "constant": "1ms" } },
        "faults": [ { "partition": { "at": "5s", "shape": { "groups": [["n1"], ["n2", "n3"]] }, "for": "1s" } } ],
        "workload": { "clients": 1, "operations": 10 }, "run": { "for": "10s" }
    }"#;
    let scenario = splitbrain::scenario::Scenario::parse(text, "silent", &[]).unwrap();
    let ready = splitbrain::registry::find(&entries, &scenario).unwrap().load(scenario.clone()).unwrap();
    let summary = ready.run(1, RunOptions::default()).summary;
    let fault = &summary.faults[0];
    assert_eq!((fault.scheduled, fault.applied, fault.effective), (1, 1, 0));
    assert_eq!(summary.traffic.cut, 0);
}

/// Every scenario must name its source and describe itself.
#[test]
fn a_scenario_file_names_a_source() {
    let entries = built_in();
    for path in scenario_files() {
        let (scenario, _) = load(&entries, &path);
        let source = scenario.file.source.as_deref().unwrap_or_default();
        assert!(source.len() > 10, "{} names no source", scenario.id);
        assert!(scenario.file.about.len() > 30, "{} says too little about itself", scenario.id);
    }
}

/// The library and the command line must produce the same run.
#[test]
fn a_simulation_from_a_file_is_the_run_of_the_command_line() {
    use splitbrain::protocols::raft::Raft;
    use splitbrain::scenario::Simulation;
    let path = scenario_files().into_iter().find(|path| path.ends_with("raft/leader-crash.json")).unwrap();
    let run = Simulation::<Raft>::from_file(&path).unwrap().seed(7).run();
    let (_, ready) = load(&built_in(), &path);
    assert_eq!(run.verdict.kind, VerdictKind::Pass);
    assert_eq!(run.summary.digest, ready.run(7, RunOptions::default()).summary.digest);
    assert!(run.history.len() > 100 && run.recording.is_none());
}

/// `run FILE` must succeed for every file in the repository, and show the same run as `trace FILE`.
#[test]
fn every_scenario_passes_as_shipped() {
    let unmet: Vec<String> = scenario_files().par_iter().filter_map(|path| unmet_as_shipped(path)).collect();
    assert!(unmet.is_empty(), "{} of them do not:\n{}", unmet.len(), unmet.join("\n"));
}

fn unmet_as_shipped(path: &Path) -> Option<String> {
    let (scenario, ready) = load(&built_in(), path);
    let run = |seed| ready.run(seed, RunOptions::default());
    let found = first(&scenario.file.expect, scenario.file.seeds_to_run(), run, |_| {});
    let (seed, Finished { verdict, .. }) = found.expect("nobody interrupts");
    // A sweep must include the default seed.
    let swept = scenario.file.schedule.is_some() || scenario.file.seeds_to_sweep().all().contains(&seed);
    assert!(swept, "{}", scenario.id);
    let unmet = format!("{} seed {seed}: {}: {:?}", scenario.id, verdict.kind, verdict.reasons);
    (verdict.kind != VerdictKind::Pass).then_some(unmet)
}
