//! A register on Paxos, with the clients and the linearizability tester of stateright 0.31, breadth first. The server
//! is the one that `cargo bench --bench explore` searches with splitbrain.
//!
//! `paxos_stateright CLIENTS THREADS` prints the number of distinct states, the seconds and the peak memory.

#[path = "../../../peak.rs"]
mod peak;
#[path = "../../../../tests/simulation/models/register/server.rs"]
mod server;

use server::{Body, SERVERS, Server};
use stateright::actor::register::{RegisterActor, RegisterMsg};
use stateright::actor::{Actor, ActorModel, Id, Network, Out};
use stateright::semantics::register::Register;
use stateright::semantics::{ConsistencyTester, LinearizabilityTester};
use stateright::{Checker, Expectation, Model};
use std::borrow::Cow;
use std::time::Instant;

#[derive(Clone)]
struct Adapter;

impl Actor for Adapter {
    type Msg = RegisterMsg<u64, char, Body>;
    type State = Server;
    type Timer = ();
    type Random = ();
    type Storage = ();

    fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) -> Server {
        Server::default()
    }

    fn on_msg(&self, me: Id, server: &mut Cow<Server>, from: Id, message: Self::Msg, out: &mut Out<Self>) {
        let body = match message {
            RegisterMsg::Put(_, value) => Body::Put(value as u8),
            RegisterMsg::Get(_) => Body::Get,
            RegisterMsg::Internal(body) => body,
            RegisterMsg::PutOk(_) | RegisterMsg::GetOk(..) => return,
        };
        if !server.heeds(body) {
            return;
        }

        // The id of a client's first request is its own number, and that of the second one is twice as much.
        let mut send = |to: u8, body| {
            let message = match body {
                Body::Written => RegisterMsg::PutOk(to.into()),
                Body::Value(value) => RegisterMsg::GetOk(2 * u64::from(to), value.into()),
                _ => RegisterMsg::Internal(body),
            };
            out.send(Id::from(usize::from(to)), message);
        };
        server.to_mut().handle(usize::from(me) as u8, usize::from(from) as u8, body, &mut send);
    }
}

fn main() {
    let numbers: Vec<usize> = std::env::args().skip(1).map(|word| word.parse().expect("a number")).collect();
    let [clients, threads] = numbers[..] else { panic!("paxos_stateright CLIENTS THREADS") };
    let client = RegisterActor::Client { put_count: 1, server_count: SERVERS.into() };
    let model = ActorModel::new((), LinearizabilityTester::new(Register('\0')))
        .actors(vec![RegisterActor::Server(Adapter); SERVERS.into()])
        .actors(vec![client; clients])
        .init_network(Network::new_unordered_nonduplicating([]))
        .record_msg_out(RegisterMsg::record_invocations)
        .record_msg_in(RegisterMsg::record_returns)
        .property(Expectation::Always, "linearizable", |_, state| state.history.is_consistent());

    let begin = Instant::now();
    let checker = model.checker().threads(threads).spawn_bfs().join();
    let took = begin.elapsed().as_secs_f64();
    checker.assert_properties();
    println!("{} {took} {}", checker.unique_state_count(), peak::peak_memory_of("self"));
}
