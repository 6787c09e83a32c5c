//! The faults `join` and `leave` in a protocol that splitbrain does not know.

use serde::{Deserialize, Serialize};
use splitbrain::node::MemberKeys;
use splitbrain::prelude::*;
use splitbrain::spec::echo::{Echo, EchoFact};

/// Answers each request itself, and greets the members that the administrator wants.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Greeter;

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Config {
    founders: Option<Vec<NodeId>>,
    administrator: Option<Administrator>,
}

#[derive(Clone, Serialize, Deserialize)]
struct Administrator {
    every: Nanos,
    sets: Vec<Vec<NodeId>>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Hello;

impl Node for Greeter {
    type Family = Echo;
    type Config = Config;
    type Stable = ();
    type Message = Hello;
    type Timer = ();
    type View = String;

    fn start(_: &mut Context<Self>) -> Self {
        Greeter
    }

    fn on_request(&mut self, request: RequestId, word: u64, cx: &mut Context<Self>) {
        let members = cx.config().administrator.as_ref().unwrap().sets[0].clone();
        members.into_iter().for_each(|member| cx.send(member, Hello));

        cx.fact(EchoFact::Asked { request, word });
        cx.reply(request, Outcome::Done(word));
    }

    fn on_message(&mut self, _: NodeId, _: Hello, _: &mut Context<Self>) {}

    fn on_timer(&mut self, (): (), _: &mut Context<Self>) {}

    fn view(&self, (): &()) -> String {
        String::new()
    }

    fn check_durable(_: &Hello, _: NodeId, _: NodeId, (): &()) -> Result<Requires<EchoFact>, NotDurable> {
        Ok(Requires::Nothing)
    }
}

impl Protocol for Greeter {
    const ABOUT: &'static str = "a node greets all members for each request";
    const SOURCE: &'static str = "made up";
    const BUGS: &'static [PlantedBug] = &[];
    const MEMBERS: Option<MemberKeys> = Some(MemberKeys::administered("founders", "administrator"));

    fn check_config(_: &Config, _: u32) -> Result<(), (&'static str, String)> {
        Ok(())
    }

    fn base_timeout(_: &Config) -> Nanos {
        Nanos::from_millis(50)
    }

    fn liveness_bound(_: &Config, _: u32, delays: &Delays) -> Nanos {
        (delays.retry_max + delays.message_max * 4) * 4
    }
}

#[test]
fn the_nodes_learn_the_members_that_the_faults_want() {
    let greetings_at = |time: &str| {
        let text = format!(
            r#"{{ "protocol": "greeter", "nodes": 3, "duration": "5s", "workload": {{ "script": ["{time} c1 n1 7"] }},
            "faults": ["join n4 at 1s", "join n5 at 1s", "leave n2 and n3 at 3s"] }}"#
        );
        Simulation::<Greeter>::from_text(&text).unwrap().seed(1).run().summary.traffic.sent
    };
    assert_eq!(["500ms", "2s", "4s"].map(greetings_at), [3, 5, 3]);
}
