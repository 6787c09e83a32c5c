//! A run must not end before all replicas are quiescent according to their family.

use splitbrain::node::{
    Context, Delays, Fact, Nanos, Node, NodeId, NotDurable, Op, Outcome, PlantedBug, Protocol, Record, RequestId,
    Requires, Stable,
};
use splitbrain::scenario::Simulation;
use splitbrain::spec::replicated_log::{Command, Entry, Index, LogFact, ReplicatedLog, Term};
use splitbrain::spec::store::Reply;
use splitbrain_engine::observe::summary::Ending;

/// Every node writes the same entry. Depending on the configuration, all nodes or only the first one know that it is
/// committed.
struct Hermit;

#[derive(Clone, Debug, Default, serde::Serialize, serde::Deserialize)]
struct Config {
    all_know: bool,
}

#[derive(Clone, Default)]
struct Log(Vec<Entry>);

impl Stable for Log {
    type Record = Entry;
    fn apply(&mut self, entry: Entry) {
        self.0.push(entry);
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Never {}

impl Node for Hermit {
    type Family = ReplicatedLog;
    type Config = Config;
    type Stable = Log;
    type Message = Never;
    type Timer = Never;
    type View = u32;

    fn start(cx: &mut Context<Self>) -> Self {
        cx.write(Entry { term: Term(1), command: Command::Noop });
        if cx.id() == NodeId::new(0) || cx.config().all_know {
            cx.fact(LogFact::Committed { index: Index(1), entry_term: Term(1), term: Term(1) });
        }
        Hermit
    }
    fn on_message(&mut self, _: NodeId, message: Never, _: &mut Context<Self>) {
        match message {}
    }
    fn on_timer(&mut self, timer: Never, _: &mut Context<Self>) {
        match timer {}
    }
    fn on_request(&mut self, request: RequestId, _: Op<Self>, cx: &mut Context<Self>) {
        cx.reply(request, Outcome::Done(Reply::Value(Vec::new())));
    }
    fn view(&self, _: &Log) -> u32 {
        0
    }
    fn facts_of(record: &Record<Self>, tell: &mut impl FnMut(Fact<Self>)) {
        tell(LogFact::Appended { index: Index(1), entry: *record });
    }
    fn check_durable(message: &Never, _: NodeId, _: NodeId, _: &Log) -> Result<Requires<LogFact>, NotDurable> {
        match *message {}
    }
}

impl Protocol for Hermit {
    const ABOUT: &'static str = "nodes that never talk";
    const SOURCE: &'static str = "a model for tests";
    const BUGS: &'static [PlantedBug] = &[];

    fn check_config(_: &Config, _: u32) -> Result<(), (&'static str, String)> {
        Ok(())
    }
    fn base_timeout(_: &Config) -> Nanos {
        Nanos::from_millis(100)
    }
    fn liveness_bound(_: &Config, _: u32, _: &Delays) -> Nanos {
        Nanos::from_secs(1)
    }
}

fn ending(all_know: bool) -> Ending {
    let text = format!(
        r#"{{ "about": "nodes that never talk", "protocol": "hermit", "nodes": 2,
             "config": {{ "all_know": {all_know} }},
             "workload": {{ "clients": 1, "operations": 3, "mix": {{ "get": 1 }} }},
             "run": {{ "for": "1s", "survivors": "all" }},
             "expect": {{ "except": ["replies-match-model"] }} }}"#
    );
    Simulation::<Hermit>::from_text(&text).unwrap().run().summary.ending
}

#[test]
fn a_replica_that_lags_for_ever_is_a_stall_though_all_clients_are_served() {
    assert_eq!(ending(true), Ending::Completed);
    let Ending::Stalled(reasons) = ending(false) else { panic!("{:?}", ending(false)) };
    assert!(
        reasons.iter().any(|why| why.contains("n2 knows that the log is committed up to i0, but not up to i1")),
        "{reasons:?}"
    );
}
