//! The family of the register. Its oracle checks the calls of the clients for linearizability.

use serde::Serialize;
use splitbrain::prelude::*;
use splitbrain::spec::family::fact;
use splitbrain::spec::history::Event;
use splitbrain_families::store;
use std::hash::{Hash, Hasher};
use store::linearizable::{LINEARIZABLE, linearizable};
use store::{Op, Reply};

pub struct Calls;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Call {
    Begins(#[serde(skip)] Op),
    Ends(Reply),
}

impl Family for Calls {
    type Op = Op;
    type Reply = Reply;
    type Fact = Call;
}

impl FamilySpec for Calls {
    const NAME: &'static str = "calls";
    const ABOUT: &'static str = "nodes call a register";
    const INVARIANTS: &'static [Invariant] = &[LINEARIZABLE];
    const FACTS: &'static [FactShape] = &[fact("Begins", &[]), fact("Ends", &[])];
    const OPERATIONS: &'static [&'static str] = &[];
    const HAS_LEADERS: bool = false;
    type Oracle = Recorder;
    type Generator = store::Load;

    fn fact_kind(call: &Call) -> usize {
        usize::from(matches!(call, Call::Ends(_)))
    }
    fn can_be_required(_: &Call) -> bool {
        false
    }
    fn leads(_: &Call) -> Option<Leadership> {
        None
    }
    fn reads_only(op: &Op) -> bool {
        matches!(op, Op::Get(_))
    }
    fn parse_op(text: &str) -> Result<Op, String> {
        store::parse_op(text)
    }
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct Operation {
    /// For each node, the number of its operations that had ended when this one began.
    after: Vec<usize>,
    op: Op,
    reply: Option<Reply>,
}

/// Two recorders are equal if their operations precede each other in the same way.
#[derive(Clone)]
pub struct Recorder {
    operations: Vec<Vec<Operation>>,
    /// One of the histories with these operations. All of them have the same verdict.
    history: Vec<Event<Op, Reply>>,
}

impl PartialEq for Recorder {
    fn eq(&self, other: &Self) -> bool {
        self.operations == other.operations
    }
}

impl Eq for Recorder {}

impl Hash for Recorder {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.operations.hash(hasher);
    }
}

impl Oracle<Calls> for Recorder {
    fn new(nodes: u32) -> Self {
        Recorder { operations: vec![Vec::new(); nodes as usize], history: Vec::new() }
    }

    fn observe(&mut self, seen: &Observed<Calls>, results: &mut CheckResults) {
        let Observed::Fact(node, call) = seen else { return };
        let ended = |all: &Vec<Operation>| all.iter().filter(|operation| operation.reply.is_some()).count();
        let after = self.operations.iter().map(ended).collect();

        let own = &mut self.operations[node.index()];
        let stage = match call {
            Call::Begins(op) => {
                own.push(Operation { after, op: *op, reply: None });
                Stage::Invoke
            }
            Call::Ends(reply) => {
                own.last_mut().expect("a call ends after it begins").reply = Some(reply.clone());
                Stage::Ok(reply.clone())
            }
        };

        let (process, op) = (node.index() as u32, own[own.len() - 1].op);
        let request = RequestId { client: ClientId::new(process), sequence: own.len() as u32 };
        self.history.push(Event { time: Nanos::ZERO, process, request, op, stage, rank: None });
        if let Call::Ends(_) = call {
            results.check_named("linearizable", linearizable(&self.history).verdict.map_err(|why| format!("{why:?}")));
        }
    }
}
