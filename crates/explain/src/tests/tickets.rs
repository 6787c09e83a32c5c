//! Nodes that hand out tickets, and forget them in a crash. The check can fail in two ways.

use serde::{Deserialize, Serialize};
use splitbrain_core::node::*;
use splitbrain_core::spec::evidence::{Evidence, evidence};
use splitbrain_core::spec::family::{FactShape, FamilySpec, Generator, Invariant, Leadership, invariant};
use splitbrain_core::spec::oracle::{CheckResults, Observed, Oracle};
use std::fmt;

pub const PLAIN: u8 = 0;
pub const REWORDED: u8 = 1;
pub const ONE_SENTENCE: u8 = 2;

fn repeated(wording: u8, node: NodeId, ticket: u64, first: RequestId, second: RequestId) -> Evidence {
    let is_same_client = first.client == second.client;
    let kind = if is_same_client { "same-client" } else { "other-client" };
    match wording {
        PLAIN if is_same_client => evidence!(kind, "{node} gives ticket {ticket} to {second} again, after {first}"),
        PLAIN => evidence!(kind, "{node} gives {second} the ticket {ticket} of {first}"),
        // Its words look like nodes, requests, tickets and steps, and both kinds begin alike.
        REWORDED => evidence!(
            kind,
            "rule 101, unlike n1, n2, n3 and c1#1 (since step 2): {first} and {second} share {ticket}; see {node}, c2#1"
        ),
        _ => evidence!(kind, "a ticket repeats"),
    }
}

pub struct Tickets<const WORDING: u8>;

/// The only operation. It also serves as the view and the configuration, which have no content.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Take {}

impl fmt::Display for Take {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("take")
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Never {}

impl<const WORDING: u8> Family for Tickets<WORDING> {
    type Op = Take;
    type Reply = u64;
    type Fact = Never;
}

impl<const WORDING: u8> FamilySpec for Tickets<WORDING> {
    const NAME: &'static str = "tickets";
    const ABOUT: &'static str = "clients take tickets";
    const INVARIANTS: &'static [Invariant] = &[invariant("unique-tickets", "no ticket repeats", "a test")];
    const FACTS: &'static [FactShape] = &[];
    const OPERATIONS: &'static [&'static str] = &["take"];
    const HAS_LEADERS: bool = false;
    type Oracle = Holders;
    type Generator = Take;

    fn fact_kind(fact: &Never) -> usize {
        match *fact {}
    }
    fn can_be_required(_: &Never) -> bool {
        false
    }
    fn leads(_: &Never) -> Option<Leadership> {
        None
    }
    fn reads_only(_: &Take) -> bool {
        false
    }
    fn parse_op(_: &str) -> Result<Take, String> {
        Ok(Take {})
    }
}

#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Holders(SortedMap<u64, RequestId>);

impl<const WORDING: u8> Oracle<Tickets<WORDING>> for Holders {
    fn new(_: u32) -> Self {
        Holders(SortedMap::new())
    }

    fn observe(&mut self, seen: &Observed<Tickets<WORDING>>, results: &mut CheckResults) {
        if let Observed::Answered(node, request, Outcome::Done(ticket)) = *seen {
            let first = *self.0.entry(*ticket).or_insert(request);
            results.require(0, first == request, || repeated(WORDING, node, *ticket, first, request));
        }
    }
}

impl<const WORDING: u8> Generator<Tickets<WORDING>> for Take {
    fn new(_: u32) -> Self {
        Take {}
    }
    fn draw(&mut self, _: usize, _: ClientId, _: &mut Stream) -> Take {
        Take {}
    }
    fn learn(&mut self, _: &Take, _: Option<&u64>) {}
}

#[derive(Clone, Default)]
pub struct NoDisk;

impl Stable for NoDisk {
    type Record = Never;
    fn apply(&mut self, record: Never) {
        match record {}
    }
}

pub struct Dispenser<const WORDING: u8> {
    last: u64,
}

impl<const WORDING: u8> Node for Dispenser<WORDING> {
    type Family = Tickets<WORDING>;
    type Config = Take;
    type Stable = NoDisk;
    type Message = Never;
    type Timer = Never;
    type View = Take;

    fn start(cx: &mut Context<Self>) -> Self {
        Dispenser { last: 100 * (cx.id().index() as u64 + 1) }
    }
    fn on_request(&mut self, request: RequestId, _: Take, cx: &mut Context<Self>) {
        self.last += 1;
        cx.reply(request, Outcome::Done(self.last));
    }
    fn on_message(&mut self, _: NodeId, message: Never, _: &mut Context<Self>) {
        match message {}
    }
    fn on_timer(&mut self, timer: Never, _: &mut Context<Self>) {
        match timer {}
    }
    fn view(&self, _: &NoDisk) -> Take {
        Take {}
    }
    fn facts_of(_: &Never, _: &mut impl FnMut(Never)) {}
    fn check_durable(message: &Never, _: NodeId, _: NodeId, _: &NoDisk) -> Result<Requires<Never>, NotDurable> {
        match *message {}
    }
}

impl<const WORDING: u8> Protocol for Dispenser<WORDING> {
    const ABOUT: &'static str = "each node counts in its memory";
    const SOURCE: &'static str = "a test";
    const BUGS: &'static [PlantedBug] = &[];

    fn bugs(_: &Take) -> Vec<BugCount> {
        Vec::new()
    }
    fn check_config(_: &Take, _: u32) -> Result<(), (&'static str, String)> {
        Ok(())
    }
    fn base_timeout(_: &Take) -> Nanos {
        Nanos::from_millis(100)
    }
    fn liveness_bound(_: &Take, _: u32, delays: &Delays) -> Nanos {
        (delays.retry_max + delays.message_max * 4) * 4
    }
}
