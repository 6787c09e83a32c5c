//! The smallest family: a client says a word and gets it back. It shows the parts of a family.

use crate::compact::Lookup;
use crate::node::{ClientId, Family, NodeId, Outcome, RequestId, Stream};
use crate::spec::evidence::{Evidence, evidence};
use crate::spec::family::{FactRoles, FactShape, FamilySpec, Generator, Invariant, Leadership, facts};
use crate::spec::oracle::{CheckResults, Observed, Oracle};
use crate::spec::story::{Narrator, Remark, Remarks, Setting};
use serde::Serialize;
/// The problem: a client says a word to a node. All nodes store the word, and then the client gets it back.
#[derive(Clone, Copy, Debug)]
pub struct Echo;

facts! {
    /// The facts of the family.
    #[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
    pub enum EchoFact {
        /// A client asked the node to repeat `word`.
        Asked {
            /// The request of the client.
            request: RequestId,
            /// The word.
            word: u64,
        },
        /// The node has stored a word that a client said to another node.
        Noted {
            /// The request of the client.
            request: RequestId,
            /// The word.
            word: u64,
        },
    }
}

impl Family for Echo {
    type Op = u64;
    type Reply = u64;
    type Fact = EchoFact;
}

/// The index of `faithful-echo` in the list of invariants.
const FAITHFUL: usize = 0;

impl FamilySpec for Echo {
    const NAME: &'static str = "echo";
    const ABOUT: &'static str = "every node hears a client's word before the client gets it back";
    const INVARIANTS: &'static [Invariant] = &[Invariant {
        name: "faithful-echo",
        meaning: "a client hears exactly what it said",
        source: "the definition of an echo; the workload is Maelstrom's",
    }];
    const FACTS: &'static [FactShape] = EchoFact::SHAPES;
    const OPERATIONS: &'static [&'static str] = &["say"];
    const HAS_LEADERS: bool = false;
    const FACT_ROLES: FactRoles =
        FactRoles { append: Some("Noted"), promise: Some("Noted"), lead: None, suspect: None };
    type Oracle = EchoOracle;
    type Generator = Words;

    fn fact_kind(fact: &EchoFact) -> usize {
        fact.kind()
    }
    fn can_be_required(fact: &EchoFact) -> bool {
        match fact {
            EchoFact::Asked { .. } => true,
            EchoFact::Noted { .. } => false,
        }
    }
    fn leads(_: &EchoFact) -> Option<Leadership> {
        None
    }
    fn reads_only(_: &u64) -> bool {
        true
    }
    fn narrator(_: &Setting) -> Box<dyn Narrator<Self>> {
        Remarks::narrator(|_, fact| match fact {
            EchoFact::Asked { .. } => Some(Remark::Count("words heard from clients")),
            EchoFact::Noted { .. } => Some(Remark::Count("words stored by other nodes")),
        })
    }
    fn parse_op(text: &str) -> Result<u64, String> {
        text.parse().map_err(|_| format!("`{text}` is not a word to say: expected a whole number"))
    }
}

/// Remembers the word of each request.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct EchoOracle {
    said: Lookup<RequestId, u64>,
}

impl Oracle<Echo> for EchoOracle {
    fn new(_nodes: u32) -> Self {
        EchoOracle { said: Lookup::new() }
    }

    fn observe(&mut self, seen: &Observed<Echo>, results: &mut CheckResults) {
        match seen {
            // The request arrives before a node can report it, so a node cannot claim that it was about another word.
            Observed::Asked(request, word) => _ = self.said.insert(*request, **word),
            Observed::Fact(_, EchoFact::Asked { request, word }) => _ = self.said.entry(*request).or_insert(*word),
            Observed::Answered(node, request, Outcome::Done(heard)) => {
                results.check(FAITHFUL, self.faithful(*node, *request, *heard));
            }
            Observed::Fact(_, EchoFact::Noted { .. })
            | Observed::Answered(..)
            | Observed::Crashed(_)
            | Observed::Restarted(_)
            | Observed::Lost(_)
            | Observed::Holds(..) => {}
        }
    }
}

impl EchoOracle {
    fn faithful(&self, node: NodeId, request: RequestId, heard: u64) -> Result<(), Evidence> {
        match self.said.get(&request) {
            Some(said) if *said == heard => Ok(()),
            Some(said) => Err(evidence!("wrong-echo", "{node} answered {request} with {heard} instead of {said}")),
            None => Err(evidence!(
                "wrong-echo",
                "{node} answered {request} with {heard}, but no node has received that request"
            )),
        }
    }
}

/// Draws a different word for every request.
#[derive(Clone, Debug)]
pub struct Words {
    next: u64,
}

impl Generator<Echo> for Words {
    fn new(_keys: u32) -> Self {
        Words { next: 1 }
    }
    fn draw(&mut self, _kind: usize, _client: ClientId, _draws: &mut Stream) -> u64 {
        self.next += 1;
        self.next - 1
    }
    fn learn(&mut self, _op: &u64, _reply: Option<&u64>) {}
}
