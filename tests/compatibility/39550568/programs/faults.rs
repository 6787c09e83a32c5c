//! Faults as types: the leader of a Raft cluster crashes, and the next one is cut off. Run it with
//! `cargo run --release --example faults`.

use splitbrain::faults::{Crash, Fault, Heal, Partition, Pause, Shape, Target, Unsynced};
use splitbrain::prelude::{Nanos, NodeId, Scenario, Simulation};
use splitbrain::protocols::raft::Raft;

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let second = Nanos::from_secs(1);
    let mut pause = Pause::new().on("n2".parse::<NodeId>()?).when("Elected".parse()?).lasting(second);
    pause.timing.after = Some(Nanos::from_millis(50).into());

    let scenario = Scenario::builder("raft", 5)
        .set("run.for", "6s")
        .fault(pause)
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
