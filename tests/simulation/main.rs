//! Tests the engine, the protocols, their checks and the searches through the library.

mod bugs;
mod charts;
mod commit;
mod common;
mod determinism;
mod explore;
mod faults;
mod forged;
mod golden;
mod golden_file;
mod hunts;
mod liveness;
mod matrix;
mod models;
mod multi_paxos;
mod node;
mod paxos;
mod placement;
mod plans;
mod read_back;
mod regressions;
mod replay;
mod sabotage;
mod scenarios;
mod silent;
mod swarm;
