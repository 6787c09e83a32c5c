//! Faults as types: the leader of a Raft cluster crashes, and the next one is cut off. Run it with
//! `cargo run --release --example faults`.

use splitbrain::faults::{Crash, Fault, Heal, Partition, Shape, Target, Unsynced};
use splitbrain::prelude::{Nanos, Scenario, Simulation};
use splitbrain::protocols::raft::Raft;

fn main() -> Result<(), splitbrain::scenario::ScenarioError> {
    let second = Nanos::from_secs(1);
    let scenario = Scenario::builder("raft", 5)
        .set("run.for", "6s")
        .fault(Crash::new().unsynced(Unsynced::Torn).on(Target::Leader).at(second).lasting(second))
        .fault(Fault::from(Partition::new(Shape::Isolate(Target::Leader))).at(second * 3))
        .fault(Heal::new().on(Target::All).at(second * 4))
        .build()?;

    let run = Simulation::<Raft>::of(scenario)?.seed(7).run();
    for count in &run.summary.faults {
        println!("{}: {} effective", count.fault, count.effective);
    }
    println!("{:?}", run.verdict.kind);
    Ok(())
}
