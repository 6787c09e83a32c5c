//! A protocol without a disk, whose nodes recover their state from another node after a crash.

use splitbrain::prelude::*;
use splitbrain::spec::consensus::{Ballot, Consensus, ConsensusFact, Decided, Decree, Op as Request, Value};
use splitbrain_engine::observe::summary::Ending;

/// The first node decides alone and never crashes in these tests. The others learn its decisions and keep them in
/// memory. `FORGETS` says whether the protocol tells splitbrain about this.
struct Learner<const FORGETS: bool> {
    decided: SortedMap<Decree, Value>,
}

#[derive(Clone, Debug, Default, serde::Serialize, serde::Deserialize)]
struct Config {}

#[derive(Clone, Debug, Hash)]
enum Message {
    /// A restarted node asks for all decisions.
    Recover,
    Decided(Decree, Value),
}

const LEADER: NodeId = NodeId::new(0);

impl<const FORGETS: bool> Learner<FORGETS> {
    fn learn(&mut self, decree: Decree, value: Value, cx: &mut Context<Self>) {
        if !self.decided.contains_key(&decree) {
            self.decided.insert(decree, value);
            cx.fact(ConsensusFact::Learned { decree, value });
        }
    }

    fn decide(&mut self, decree: Decree, value: Value, cx: &mut Context<Self>) {
        let ballot = Ballot { round: 1, node: LEADER };
        cx.fact(ConsensusFact::Promised { decree, ballot });
        cx.fact(ConsensusFact::Accepted { decree, ballot, value });
        self.learn(decree, value, cx);
        for node in 1..cx.nodes() {
            cx.send(NodeId::new(node), Message::Decided(decree, value));
        }
    }
}

impl<const FORGETS: bool> Node for Learner<FORGETS> {
    type Family = Consensus;
    type Config = Config;
    type Stable = ();
    type Message = Message;
    type Timer = ();
    type View = usize;

    const FORGETS_FACTS: bool = FORGETS;

    fn start(cx: &mut Context<Self>) -> Self {
        cx.fact(ConsensusFact::Configured { acceptor: cx.id() == LEADER, learner: true, phase1: 1, phase2: 1 });
        if cx.id() != LEADER {
            cx.send(LEADER, Message::Recover);
        }
        Learner { decided: SortedMap::new() }
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Decided(decree, value) => self.learn(decree, value, cx),
            Message::Recover => {
                self.decided.iter().for_each(|(decree, value)| cx.send(from, Message::Decided(*decree, *value)));
            }
        }
    }

    fn on_timer(&mut self, (): (), _: &mut Context<Self>) {}

    fn on_request(&mut self, request: RequestId, op: Request, cx: &mut Context<Self>) {
        if cx.id() != LEADER {
            return cx.reply(request, Outcome::Redirect(LEADER));
        }
        cx.fact(ConsensusFact::Asked { request, op });
        let decree = op.decree();
        if let (None, Request::Propose(_, value)) = (self.decided.get(&decree), op) {
            self.decide(decree, value, cx);
        }
        if let Some(value) = self.decided.get(&decree).copied() {
            cx.reply(request, Outcome::Done(Decided { decree, value }));
        }
    }

    fn view(&self, (): &()) -> usize {
        self.decided.len()
    }
}

impl<const FORGETS: bool> Protocol for Learner<FORGETS> {
    const ABOUT: &'static str = "one node decides, and the others keep the decisions in memory";
    const SOURCE: &'static str = "a model for tests";
    const BUGS: &'static [PlantedBug] = &[];

    fn check_config(_: &Config, _: u32) -> Result<(), (&'static str, String)> {
        Ok(())
    }
    fn base_timeout(_: &Config) -> Nanos {
        Nanos::from_millis(100)
    }
    fn liveness_bound(_: &Config, _: u32, _: &Delays) -> Nanos {
        Nanos::from_secs(5)
    }
}

fn ending<const FORGETS: bool>() -> Ending {
    let text = r#"{ "about": "n2 crashes and learns everything again", "protocol": "learner", "nodes": 3,
        "faults": [ { "crash": { "every": "300ms", "target": "n2", "for": "100ms" } } ],
        "workload": { "clients": 2, "operations": 50, "mix": { "propose": 1 } },
        "run": { "for": "2s" } }"#;
    Simulation::<Learner<FORGETS>>::from_text(text).unwrap().run().summary.ending
}

/// Without [`Node::FORGETS_FACTS`], the checks accuse a correct protocol.
#[test]
fn a_node_without_a_disk_may_learn_its_state_again() {
    assert_eq!(ending::<true>(), Ending::Completed);
    let Ending::Violated(violation) = ending::<false>() else { panic!("{:?}", ending::<false>()) };
    assert!(violation.invariant == "integrity" && violation.evidence.contains("already learned"), "{violation:?}");
}
