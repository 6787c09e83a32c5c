//! The workload: clients propose different values for the same decree, and continue with the next one when it is
//! decided.

use crate::consensus::{Consensus, Decided, Decree, Op, Value};
use splitbrain_core::node::{ClientId, SortedSet, Stream};
use splitbrain_core::spec::family::{Generator, ReadBack};

/// The names of the operations. [`Proposals`] receives an index into this list.
pub(super) const OPERATIONS: &[&str] = &["learn", "propose"];

/// Draws proposals. At any time, as many decrees are open as the workload has keys. All clients choose from the same
/// ones, so their proposals compete. When a client receives a result, a new decree replaces the decided one.
#[derive(Clone, Debug)]
pub struct Proposals {
    open: Vec<Decree>,
    /// The next decree to open.
    next: Decree,
    /// The next value. Each value is proposed only once.
    value: u64,
    /// The latest decree that is known to be decided.
    decided: Option<Decree>,
    /// The decrees whose values clients have received, until the read-back begins.
    acknowledged: Option<SortedSet<Decree>>,
}

impl Generator<Consensus> for Proposals {
    fn new(keys: u32) -> Self {
        let open = (0..keys).map(Decree).collect();
        Proposals { open, next: Decree(keys), value: 1, decided: None, acknowledged: Some(SortedSet::new()) }
    }

    /// A client learns only decided decrees. If nobody proposed a value for a decree, the client would wait forever.
    /// While no decree is decided, it proposes a value instead.
    fn draw(&mut self, kind: usize, _client: ClientId, draws: &mut Stream) -> Op {
        let open = self.open[draws.below(self.open.len() as u64) as usize];
        if let ("learn", Some(decree)) = (OPERATIONS[kind], self.decided) {
            return Op::Learn(decree);
        }
        let value = Value(self.value);
        self.value += 1;
        Op::Propose(open, value)
    }

    /// Proposes a value for a new decree, so no node can already know the result.
    fn draw_fresh(&mut self, _kind: usize, _client: ClientId, _draws: &mut Stream) -> Op {
        let (decree, value) = (self.next, Value(self.value));
        self.next = decree.next();
        self.value += 1;
        Op::Propose(decree, value)
    }

    /// Proposes another value for each decided decree. A cluster that has forgotten its decision then chooses the new
    /// value, whereas a client that only asks to learn would wait forever.
    fn read_back(&mut self, _survivors: &[bool]) -> Vec<ReadBack<Op>> {
        let mut reads = Vec::new();
        for decree in self.acknowledged.take().unwrap_or_default() {
            reads.push(ReadBack::anywhere(Op::Propose(decree, Value(self.value))));
            self.value += 1;
        }
        reads
    }

    /// If a client does not receive the result, the decree stays open. Other clients will propose values and find out.
    fn learn(&mut self, op: &Op, reply: Option<&Decided>) {
        if reply.is_none() {
            return;
        }
        if let Some(acknowledged) = &mut self.acknowledged {
            acknowledged.insert(op.decree());
        }
        self.decided = self.decided.max(Some(op.decree()));
        if let Some(open) = self.open.iter_mut().find(|open| **open == op.decree()) {
            *open = self.next;
            self.next = self.next.next();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::node::Purpose;

    #[test]
    fn proposals_meet_until_their_decree_is_decided() {
        let mut draws = Stream::new(1, Purpose::Client, 0);
        let mut load = Proposals::new(1);
        let mut draw = |load: &mut Proposals, kind| load.draw(kind, ClientId::new(0), &mut draws);
        let (learn, propose) = (0, 1);
        let first = Decided { decree: Decree(0), value: Value(1) };
        assert_eq!(draw(&mut load, learn), Op::Propose(Decree(0), Value(1)));
        assert_eq!(draw(&mut load, propose), Op::Propose(Decree(0), Value(2)));
        load.learn(&Op::Propose(Decree(0), Value(1)), None);
        assert_eq!(draw(&mut load, propose), Op::Propose(Decree(0), Value(3)));
        load.learn(&Op::Propose(Decree(0), Value(2)), Some(&first));
        assert_eq!(draw(&mut load, propose), Op::Propose(Decree(1), Value(4)));
        assert_eq!(draw(&mut load, learn), Op::Learn(Decree(0)));
        load.learn(&Op::Learn(Decree(0)), Some(&first));
        assert_eq!(draw(&mut load, propose), Op::Propose(Decree(1), Value(5)));
    }

    #[test]
    fn a_fresh_operation_is_about_a_decree_of_its_own() {
        let mut draws = Stream::new(1, Purpose::Client, 0);
        let mut load = Proposals::new(2);
        let fresh = [0, 1].map(|client| load.draw_fresh(1, ClientId::new(client), &mut draws));
        assert_eq!(fresh, [Op::Propose(Decree(2), Value(1)), Op::Propose(Decree(3), Value(2))]);
        assert_eq!(load.draw(0, ClientId::new(0), &mut draws).decree().0 / 2, 0, "one that was open before");
    }
}
