//! The server of the register. It uses no library, so that both sides of the benchmark run this very code.

pub const SERVERS: u8 = 3;
const MAJORITY: usize = 2;

/// A round, and the server that leads it.
pub type Ballot = (u8, u8);
/// The client that waits for a write, and its value.
pub type Write = (u8, u8);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Body {
    Put(u8),
    Written,
    Get,
    Value(u8),
    Prepare(Ballot),
    Promise(Ballot, Option<(Ballot, Write)>),
    Accept(Ballot, Write),
    Accepted(Ballot),
    Chosen(Ballot, Write),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Server {
    promised: Ballot,
    vote: Option<(Ballot, Write)>,
    /// Whether the vote is the chosen write.
    knows: bool,
    proposed: Option<Write>,
    /// For each server that has promised, its last vote.
    promises: [Option<Option<(Ballot, Write)>>; SERVERS as usize],
    has_accepted: [bool; SERVERS as usize],
}

impl Server {
    /// Returns whether a message has an effect. A server leads one ballot at most, and reads wait for the choice.
    pub fn heeds(&self, body: Body) -> bool {
        match body {
            _ if self.knows => body == Body::Get,
            Body::Put(_) => self.proposed.is_none(),
            Body::Prepare(ballot) => ballot > self.promised,
            Body::Accept(ballot, _) => ballot >= self.promised,
            Body::Promise(ballot, _) | Body::Accepted(ballot) => ballot == self.promised,
            Body::Chosen(..) => true,
            Body::Get | Body::Written | Body::Value(_) => false,
        }
    }

    /// Handles a message that the server heeds.
    pub fn handle(&mut self, me: u8, from: u8, body: Body, send: &mut impl FnMut(u8, Body)) {
        match body {
            Body::Put(value) => {
                (self.promised, self.proposed) = ((self.promised.0 + 1, me), Some((from, value)));
                self.promises[usize::from(me)] = Some(self.vote);
                tell_others(me, Body::Prepare(self.promised), send);
            }
            Body::Prepare(ballot) => {
                self.promised = ballot;
                send(from, Body::Promise(ballot, self.vote));
            }
            Body::Promise(_, vote) => {
                self.promises[usize::from(from)] = Some(vote);
                self.propose(me, send);
            }
            Body::Accept(ballot, write) => {
                (self.promised, self.vote) = (ballot, Some((ballot, write)));
                send(from, Body::Accepted(ballot));
            }
            Body::Accepted(_) => {
                self.has_accepted[usize::from(from)] = true;
                self.announce(me, send);
            }
            Body::Chosen(ballot, write) => {
                (self.promised, self.vote, self.knows) = (ballot, Some((ballot, write)), true)
            }
            Body::Get => {
                let (_, (_, value)) = self.vote.expect("a server that knows the choice has it as its vote");
                send(from, Body::Value(value));
            }
            Body::Written | Body::Value(_) => unreachable!("only clients get answers"),
        }
    }

    /// Begins phase 2 as soon as a majority has promised. The latest vote among them replaces the client's write.
    fn propose(&mut self, me: u8, send: &mut impl FnMut(u8, Body)) {
        if self.promises.iter().flatten().count() != MAJORITY {
            return;
        }
        let latest = self.promises.iter().flatten().flatten().max().map(|(_, write)| *write);
        let write = latest.or(self.proposed).expect("a client has started the ballot");

        (self.proposed, self.vote) = (Some(write), Some((self.promised, write)));
        self.has_accepted[usize::from(me)] = true;
        tell_others(me, Body::Accept(self.promised, write), send);
    }

    /// Tells everybody about the choice as soon as a majority has accepted.
    fn announce(&mut self, me: u8, send: &mut impl FnMut(u8, Body)) {
        if self.has_accepted.iter().filter(|has| **has).count() != MAJORITY {
            return;
        }
        let write @ (client, _) = self.proposed.expect("only a proposal is accepted");
        self.knows = true;
        tell_others(me, Body::Chosen(self.promised, write), send);
        send(client, Body::Written);
    }
}

fn tell_others(me: u8, body: Body, send: &mut impl FnMut(u8, Body)) {
    for other in (0..SERVERS).filter(|other| *other != me) {
        send(other, body);
    }
}
