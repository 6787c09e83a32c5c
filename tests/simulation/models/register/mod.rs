//! A register on single-decree Paxos, with three servers. Each client writes once, and then reads from the next server.
//! With two clients, it has the 16,668 states of the Paxos example of Stateright.

mod family;
mod server;

use family::{Call, Calls};
use server::{Body, SERVERS, Server};
use splitbrain::prelude::*;
use splitbrain_explore::{Messages, Options, Search};
use store::{Element, Key, Op, Reply};

/// The first nodes are servers, and the others are clients.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Register {
    Server(Server),
    Writing,
    Reading,
    Done,
}

/// Returns the search of Stateright's example: no message arrives twice, and an ignored one stays in the network.
pub fn search(clients: u32) -> (Search<Register>, Options) {
    let mut options = Options::default();
    options.skips_ignored = true;
    (Search { messages: Messages::Bag, ..Search::new(u32::from(SERVERS) + clients, ()) }, options)
}

fn send(to: u8, body: Body, cx: &mut Context<Register>) {
    cx.send(NodeId::new(to.into()), body);
}

impl Node for Register {
    type Family = Calls;
    type Config = ();
    type Stable = ();
    type Message = Body;
    type Timer = ();
    type View = &'static str;

    fn start(cx: &mut Context<Self>) -> Self {
        let me = cx.id().index() as u8;
        if me < SERVERS {
            return Register::Server(Server::default());
        }
        cx.fact(Call::Begins(Op::Put(Key(0), Element(me.into()))));
        send(me % SERVERS, Body::Put(me), cx);
        Register::Writing
    }

    fn on_message(&mut self, from: NodeId, body: Body, cx: &mut Context<Self>) {
        let me = cx.id().index() as u8;
        match (&mut *self, body) {
            (Register::Server(server), _) if server.heeds(body) => {
                server.handle(me, from.index() as u8, body, &mut |to, body| send(to, body, cx));
            }
            (Register::Writing, Body::Written) => {
                cx.fact(Call::Ends(Reply::Written));
                cx.fact(Call::Begins(Op::Get(Key(0))));
                send((me + 1) % SERVERS, Body::Get, cx);
                *self = Register::Reading;
            }
            (Register::Reading, Body::Value(value)) => {
                cx.fact(Call::Ends(Reply::Value(vec![Element(value.into())])));
                *self = Register::Done;
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, (): (), _: &mut Context<Self>) {}

    fn on_request(&mut self, request: RequestId, _: Op, _: &mut Context<Self>) {
        unreachable!("{request}: the clients of this model are nodes");
    }

    fn view(&self, (): &()) -> &'static str {
        "not looked at"
    }

    fn check_durable(_: &Body, _: NodeId, _: NodeId, (): &()) -> Result<Requires<Call>, NotDurable> {
        Ok(Requires::Nothing)
    }
}
