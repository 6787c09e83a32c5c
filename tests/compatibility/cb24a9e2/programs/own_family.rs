//! A family of your own: operations, facts, checks, a measure and a picture, with a protocol for it and a planted bug.
//! `docs/rust-protocol.md` explains it.
//!
//! ```console
//! $ cargo run --example own_family -- new tickets --out tickets.json
//! $ cargo run --example own_family -- run tickets.json
//! $ cargo run --example own_family -- run tickets.json --set 'config.bugs=["not-awaited"]' --seeds 0..1000
//! ```
//!
//! **The problem.** Clients take tickets, and no two clients get the same ticket.
//!
//! **The protocol.** The first node hands out all tickets, and the other nodes redirect their clients to it. It writes
//! each ticket to disk before it hands it out, so it never hands out a ticket twice, even after a crash.
//!
//! **The bug** `not-awaited`: the node does not wait until the ticket is on disk.

use serde::{Deserialize, Serialize};
use splitbrain::prelude::*;
use splitbrain::spec::history_check::Failure;
use splitbrain::spec::measure::{Measure, MeasureInfo, Sample, Unit};
use splitbrain::spec::picture::{Cell, Illustrator, Look, Picture};
use splitbrain::spec::story::Setting;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::process::ExitCode;

/// The family.
struct Tickets;

/// The only operation of clients: take a ticket.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
struct Take;

impl fmt::Display for Take {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("take")
    }
}

facts! {
    /// The facts that nodes emit. Checks read facts, never the fields of a node.
    #[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
    enum TicketFact {
        /// A ticket for this request is on disk.
        Given { request: RequestId, ticket: u64 },
    }
}

impl Family for Tickets {
    type Op = Take;
    type Reply = u64;
    type Fact = TicketFact;
}

impl FamilySpec for Tickets {
    const NAME: &'static str = "tickets";
    const ABOUT: &'static str = "clients take tickets, and no two of them get the same ticket";
    const INVARIANTS: &'static [Invariant] = &[Invariant {
        name: "unique-tickets",
        meaning: "no ticket is handed out for two requests",
        source: "the definition of a ticket",
    }];
    const FACTS: &'static [FactShape] = TicketFact::SHAPES;
    const OPERATIONS: &'static [&'static str] = &["take"];
    const HAS_LEADERS: bool = false;
    const HISTORY_CHECKS: &'static [HistoryCheck<Self>] = &[HistoryCheck {
        invariant: Invariant {
            name: "tickets-in-order",
            meaning: "a client that asks later gets a higher ticket",
            source: "the definition of a queue",
        },
        guaranteed: true,
        check: in_order,
    }];
    const MEASURES: &'static [Measure<Self>] = &[Measure {
        info: MeasureInfo {
            name: "skipped-tickets",
            about: "The number of tickets that no client received",
            title: "skipped tickets",
            unit: Unit::Number,
            is_root: false,
            times: &[],
        },
        sample: |history, _| skipped(history),
    }];
    type Oracle = Handed;
    type Generator = Takers;

    fn fact_kind(fact: &TicketFact) -> usize {
        fact.kind()
    }
    fn can_be_required(_: &TicketFact) -> bool {
        false
    }
    fn leads(_: &TicketFact) -> Option<Leadership> {
        None
    }
    fn reads_only(_: &Take) -> bool {
        false
    }
    fn parse_op(text: &str) -> Result<Take, String> {
        if text == "take" { Ok(Take) } else { Err(format!("unknown operation `{text}`, expected `take`")) }
    }
    fn illustrator(_: &Setting) -> Option<Box<dyn Illustrator<Self>>> {
        Some(Box::new(Holders))
    }
}

/// The memory of the invariant: which request got which ticket.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Handed(BTreeMap<u64, RequestId>);

impl Oracle<Tickets> for Handed {
    fn new(_: u32) -> Self {
        Handed(BTreeMap::new())
    }

    fn observe(&mut self, seen: &Observed<Tickets>, results: &mut CheckResults) {
        if let Observed::Answered(node, request, Outcome::Done(ticket)) = seen {
            let first = *self.0.entry(*ticket).or_insert(*request);
            let why = || format!("{node} gives ticket {ticket} to {request}, but {first} already has it");
            results.require_named("unique-tickets", first == *request, why);
        }
    }
}

/// Checks that each ticket is higher than all tickets that clients had received before they asked for it.
fn in_order(history: &History<Tickets>) -> Checked {
    let mut count = 0;
    let mut highest: u64 = 0;
    let mut highest_at_start = BTreeMap::new();
    for (place, event) in history.iter().enumerate() {
        match event.stage {
            Stage::Invoke => {
                highest_at_start.insert(event.request, highest);
            }
            Stage::Ok(ticket) => {
                let before = highest_at_start[&event.request];
                if ticket <= before {
                    let evidence = format!("{} got ticket {ticket} after ticket {before} was taken", event.request);
                    return Checked { count, verdict: Err(Failure::Violated(evidence, place)) };
                }
                count += 1;
                highest = highest.max(ticket);
            }
            Stage::Fail | Stage::Info => {}
        }
    }
    Checked { count, verdict: Ok(()) }
}

/// Counts the tickets that no client received, up to the highest one received.
fn skipped(history: &History<Tickets>) -> Sample {
    let received = history.iter().filter_map(|event| match event.stage {
        Stage::Ok(ticket) => Some(ticket),
        Stage::Invoke | Stage::Fail | Stage::Info => None,
    });
    let received: BTreeSet<u64> = received.collect();
    received.last().map_or(Sample::Nothing, |highest| Sample::Amount(highest - received.len() as u64))
}

/// The picture in `view` and `play`: a row for each client, and a column for each ticket.
struct Holders;

impl Illustrator<Tickets> for Holders {
    fn begin(&mut self, picture: &mut Picture) {
        picture.caption("Who has got which ticket. No column may have two requests.");
    }

    fn observe(&mut self, seen: &Observed<Tickets>, picture: &mut Picture) {
        if let Observed::Answered(_, request, Outcome::Done(ticket)) = seen {
            picture.row(request.client.index(), request.client);
            picture.cell(request.client.index(), *ticket, Cell::new(request, Look::Settled));
        }
    }
}

/// Draws the operations of clients. Here there is only one.
struct Takers;

impl Generator<Tickets> for Takers {
    fn new(_: u32) -> Self {
        Takers
    }
    fn draw(&mut self, _: usize, _: ClientId, _: &mut Stream) -> Take {
        Take
    }
    fn learn(&mut self, _: &Take, _: Option<&u64>) {}
}

/// The options of the protocol: `config` in a scenario.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct Config {
    bugs: Bugs<Bug>,
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Bug {
    NotAwaited,
}

/// The disk: which request got which ticket. A client that repeats its request gets the same ticket again.
#[derive(Clone, Default)]
struct Roll {
    given: BTreeMap<RequestId, u64>,
}

#[derive(Clone, Debug, Hash)]
struct Given {
    request: RequestId,
    ticket: u64,
}

impl Stable for Roll {
    type Record = Given;
    fn apply(&mut self, Given { request, ticket }: Given) {
        self.given.insert(request, ticket);
    }
}

/// A node. Only the first one hands out tickets.
struct Dispenser {
    next: u64,
}

#[derive(Serialize)]
struct View {
    next: u64,
}

impl fmt::Display for View {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "next ticket {}", self.next)
    }
}

/// The nodes need no messages and no timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Never {}

impl Node for Dispenser {
    type Family = Tickets;
    type Config = Config;
    type Stable = Roll;
    type Message = Never;
    type Timer = Never;
    type View = View;

    fn start(cx: &mut Context<Self>) -> Self {
        Dispenser { next: cx.stable().given.values().max().map_or(1, |last| last + 1) }
    }

    fn on_request(&mut self, request: RequestId, Take: Take, cx: &mut Context<Self>) {
        let first = NodeId::new(0);
        if cx.id() != first {
            return cx.reply(request, Outcome::Redirect(first));
        }
        let known = cx.stable().given.get(&request).copied();
        let ticket = known.unwrap_or_else(|| {
            let ticket = self.next;
            self.next += 1;
            match cx.config().bugs.makes(Bug::NotAwaited) {
                true => cx.write_lazy(Given { request, ticket }),
                false => cx.write(Given { request, ticket }),
            }
            ticket
        });
        cx.reply(request, Outcome::Done(ticket));
    }

    fn on_message(&mut self, _: NodeId, message: Never, _: &mut Context<Self>) {
        match message {}
    }
    fn on_timer(&mut self, timer: Never, _: &mut Context<Self>) {
        match timer {}
    }
    fn view(&self, _: &Roll) -> View {
        View { next: self.next }
    }
    fn facts_of(record: &Record<Self>, emit: &mut impl FnMut(Fact<Self>)) {
        emit(TicketFact::Given { request: record.request, ticket: record.ticket });
    }
    fn check_durable(message: &Never, _: NodeId, _: NodeId, _: &Roll) -> Result<Requires<TicketFact>, NotDurable> {
        match *message {}
    }
}

impl Protocol for Dispenser {
    const ABOUT: &'static str = "the first node hands out all tickets";
    const SOURCE: &'static str = "an example";
    const BUGS: &'static [PlantedBug] = &[PlantedBug {
        name: "not-awaited",
        about: "the node hands out a ticket before it is on disk",
        caught_by: "unique-tickets",
        source: "an example",
    }];

    fn bugs(config: &Config) -> Vec<BugCount> {
        config.bugs.counts()
    }

    fn check_config(_: &Config, _: u32) -> Result<(), (&'static str, String)> {
        Ok(())
    }
    fn base_timeout(_: &Config) -> Nanos {
        Nanos::from_millis(100)
    }
    fn liveness_bound(_: &Config, _: u32, delays: &Delays) -> Nanos {
        (delays.retry_max + delays.message_max * 4 + delays.sync_max) * 4
    }
}

/// Offers every command of splitbrain for this protocol too.
fn main() -> ExitCode {
    splitbrain::main(&[entry::<Dispenser>("tickets")])
}

#[cfg(test)]
mod tests {
    use super::*;

    const SCENARIO: &str = r#"{
        "about": "The first node crashes once or twice per second", "protocol": "tickets", "nodes": 3,
        "network": { "latency": { "uniform": ["1ms", "10ms"] } }, "disk": { "sync": "10ms" },
        "faults": [ { "crash": { "every": ["500ms", "1s"], "target": "n1", "for": ["10ms", "100ms"] } } ],
        "run": { "for": "5s" }, "expect": { "reaches": ["Given x10"] }
    }"#;

    #[test]
    fn no_ticket_is_given_twice() {
        let simulation = Simulation::<Dispenser>::from_text(SCENARIO).expect("the scenario is valid");
        for seed in 0..50 {
            let run = simulation.run_from(seed, false);
            assert_eq!(run.verdict.kind, VerdictKind::Pass, "seed {seed}: {:?}", run.verdict.reasons);
        }
    }

    #[test]
    fn the_planted_bug_is_found() {
        let simulation = Simulation::<Dispenser>::from_text(SCENARIO).expect("the scenario is valid");
        let simulation =
            simulation.with_config(Config { bugs: Bugs::from([Bug::NotAwaited]) }).expect("the configuration is valid");
        let run =
            (0..50).map(|seed| simulation.run_from(seed, false)).find(|run| run.verdict.kind != VerdictKind::Pass);
        let verdict = run.expect("some seed shows it").verdict;
        assert_eq!(verdict.kind, VerdictKind::Violated);
        assert!(verdict.reasons[0].contains("unique-tickets"), "{:?}", verdict.reasons);
    }
}
