//! The protocol that `docs/rust-protocol.md` explains: a node sends a client's word to its neighbour and back.

use serde::{Deserialize, Serialize};
use splitbrain::prelude::*;
use splitbrain::spec::echo::{Echo, EchoFact};

/// A node. A crash deletes everything in it.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Mirror {
    latest: u64,
}

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Config {
    bugs: Bugs<Bug>,
}

#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Bug {
    AnswersTheLatest,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Message {
    Say { request: RequestId, word: u64 },
    Said { request: RequestId, word: u64 },
}

impl Node for Mirror {
    type Family = Echo; // the problem to solve: brings operations, checks and clients
    type Config = Config;
    type Stable = (); // nothing on disk
    type Message = Message;
    type Timer = ();
    type View = String;

    fn start(_: &mut Context<Self>) -> Self {
        Mirror { latest: 0 }
    }

    fn on_request(&mut self, request: RequestId, word: u64, cx: &mut Context<Self>) {
        self.latest = word;
        cx.fact(EchoFact::Asked { request, word });
        let next = NodeId::new((cx.id().index() as u32 + 1) % cx.nodes());
        cx.send(next, Message::Say { request, word });
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Say { request, word } => cx.send(from, Message::Said { request, word }),
            Message::Said { request, word } => {
                // `makes` counts how often the bug takes effect, so call it only where the bug would change the answer.
                let confused = self.latest != word && cx.config().bugs.makes(Bug::AnswersTheLatest);
                cx.reply(request, Outcome::Done(if confused { self.latest } else { word }));
            }
        }
    }

    fn on_timer(&mut self, (): (), _: &mut Context<Self>) {}

    fn view(&self, (): &()) -> String {
        format!("latest word {}", self.latest)
    }

    /// Names the fact that a message relies on. Splitbrain checks this for every message.
    fn check_durable(message: &Message, _: NodeId, _: NodeId, (): &()) -> Result<Requires<EchoFact>, NotDurable> {
        Ok(match *message {
            Message::Say { request, word } => Requires::FactOfSender(EchoFact::Asked { request, word }),
            Message::Said { .. } => Requires::Nothing,
        })
    }
}

impl Protocol for Mirror {
    const ABOUT: &'static str = "a node sends each word to the next node and back";
    const SOURCE: &'static str = "docs/rust-protocol.md";
    const BUGS: &'static [PlantedBug] = &[PlantedBug {
        name: "answers-the-latest",
        about: "a node answers every request with the latest word that it received",
        caught_by: "faithful-echo",
        source: "made up",
    }];

    fn bugs(config: &Config) -> Vec<BugCount> {
        config.bugs.counts()
    }

    fn check_config(_: &Config, _: u32) -> Result<(), (&'static str, String)> {
        Ok(())
    }

    fn base_timeout(_: &Config) -> Nanos {
        Nanos::from_millis(50)
    }

    /// The longest time that the cluster may need to recover from the faults.
    fn liveness_bound(_: &Config, _: u32, delays: &Delays) -> Nanos {
        (delays.retry_max + delays.message_max * 4) * 4
    }
}

fn main() -> std::process::ExitCode {
    splitbrain::main(&[explorable_entry::<Mirror>("mirror")])
}

#[test]
fn the_planted_bug_is_found() {
    let scenario = |bugs| {
        format!(
            r#"{{ "about": "three mirrors", "protocol": "mirror", "nodes": 3, "config": {{ "bugs": {bugs} }},
            "network": {{ "latency": {{ "uniform": ["1ms", "10ms"] }}, "loss": 0.01 }}, "plan": "default" }}"#
        )
    };
    let run = |bugs| splitbrain::scenario::Simulation::<Mirror>::from_text(&scenario(bugs)).unwrap().seed(7).run();
    assert_eq!(run("[]").verdict.kind.exit_code(), 0);
    assert_eq!(run(r#"["answers-the-latest"]"#).verdict.kind.exit_code(), 1);
}
