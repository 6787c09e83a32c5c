//! A replicated store of lists. `kv NUMBER COUNT` runs the node `nNUMBER` of `n1` to `nCOUNT`, and `kv driver` passes
//! operations from its standard input to the node on this machine.

mod driver;
mod log;
mod machine;
mod peers;

use axum::extract::State;
use axum::routing::post;
use axum::{Json, Router};
use machine::{Machine, Operation};
use openraft::{Config, EmptyNode, SnapshotPolicy};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::io::Cursor;
use std::sync::Arc;

openraft::declare_raft_types!(Types: D = Operation, R = Value, Node = EmptyNode);

type Raft = openraft::Raft<Types>;
type Failure = Box<dyn std::error::Error>;

const PORT: u16 = 7000;

#[tokio::main]
async fn main() -> Result<(), Failure> {
    match &std::env::args().skip(1).collect::<Vec<_>>()[..] {
        [word] if word == "driver" => driver::run().await,
        [number, count] => serve(number.parse()?, count.parse()?).await,
        _ => Err("usage: kv NUMBER COUNT, or kv driver".into()),
    }
}

async fn serve(number: u64, count: u64) -> Result<(), Failure> {
    let config = Config {
        heartbeat_interval: 100,
        election_timeout_min: 300,
        election_timeout_max: 600,
        snapshot_policy: SnapshotPolicy::LogsSinceLast(100),
        max_in_snapshot_log_to_keep: 20,
        ..Config::default()
    };
    let (log, machine) = (log::Log::open()?, Machine::open()?);
    let raft = Raft::new(number, Arc::new(config.validate()?), peers::Peers::default(), log, machine.clone()).await?;

    // This fails if the node has joined the cluster before.
    let _ = raft.initialize((1..=count).collect::<BTreeSet<_>>()).await;

    let routes = Router::new().route("/operation", post(operate)).with_state((raft.clone(), machine));
    let routes = routes.merge(peers::routes(raft.clone()));
    let listener = tokio::net::TcpListener::bind(("0.0.0.0", PORT)).await?;
    tokio::select! {
        served = axum::serve(listener, routes) => Ok(served?),
        stopped = report_roles(raft) => stopped,
    }
}

/// Logs each change of the node's role, until Raft stops.
async fn report_roles(raft: Raft) -> Result<(), Failure> {
    let mut changes = raft.server_metrics();
    while changes.changed().await.is_ok() {
        let metrics = changes.borrow_and_update();
        println!("{:?} in term {}", metrics.state, metrics.vote.leader_id.term);
    }
    Err(format!("Raft has stopped: {:?}", raft.metrics().borrow().running_state).into())
}

async fn operate(State((raft, machine)): State<(Raft, Machine)>, Json(operation): Json<Operation>) -> Json<Value> {
    let leader = raft.metrics().borrow().current_leader;
    if leader != Some(raft.metrics().borrow().id) {
        return Json(json!({ "type": "fail", "redirect": leader.map(|leader| format!("n{leader}")) }));
    }

    let result = match operation {
        Operation::Get { key } => {
            raft.ensure_linearizable().await.map(|_| machine.get(&key)).map_err(|error| error.to_string())
        }
        write => raft.client_write(write).await.map(|done| done.data).map_err(|error| error.to_string()),
    };
    Json(match result {
        Ok(value) => json!({ "type": "ok", "value": value }),
        Err(error) => json!({ "type": "unknown", "error": error }),
    })
}
