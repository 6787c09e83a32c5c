//! The description of the family for the engine.

use super::generator::{OPERATIONS, Requests};
use super::{Body, Fact, Request, facts, history, oracle};
use serde_json::{Map, Value, json};
use splitbrain_core::node::Family;
use splitbrain_core::spec::family::{FactRoles, FactShape, FamilySpec, Invariant, Leadership};
use splitbrain_core::spec::history::History;
use splitbrain_core::spec::history_check::HistoryCheck;
use splitbrain_core::spec::story::{Narrator, Setting};
use splitbrain_families::replicated_log::ReplicatedLog;

/// The family. With `LOG`, programs also report the facts of a replicated log.
#[derive(Clone, Copy, Debug)]
pub struct Maelstrom<const LOG: bool>;

impl<const LOG: bool> Family for Maelstrom<LOG> {
    type Op = Request;
    type Reply = Body;
    type Fact = Fact;
}

const fn concat<T: Copy, const LENGTH: usize>(first: &[T], second: &[T]) -> [T; LENGTH] {
    let mut all = [first[0]; LENGTH];
    let (start, end) = all.split_at_mut(first.len());
    start.copy_from_slice(first);
    end.copy_from_slice(second);
    all
}

const fn without_last<T>(all: &[T]) -> &[T] {
    all.split_at(all.len() - 1).0
}

const ALL_INVARIANTS: [Invariant; ReplicatedLog::INVARIANTS.len() + oracle::INVARIANTS.len()] =
    concat(ReplicatedLog::INVARIANTS, oracle::INVARIANTS);
const ALL_FACTS: [FactShape; facts::SHAPES.len() + ReplicatedLog::FACTS.len()] =
    concat(facts::SHAPES, ReplicatedLog::FACTS);

impl<const LOG: bool> FamilySpec for Maelstrom<LOG> {
    const NAME: &'static str = if LOG { "program-with-log" } else { "program" };
    const ABOUT: &'static str = "a program serves one of Maelstrom's workloads";
    const INVARIANTS: &'static [Invariant] = if LOG { &ALL_INVARIANTS } else { without_last(oracle::INVARIANTS) };
    const FACTS: &'static [FactShape] = if LOG { &ALL_FACTS } else { without_last(facts::SHAPES) };
    const OPERATIONS: &'static [&'static str] = OPERATIONS;
    const PROVING: &'static [&'static str] = &["write"];
    const RETRIES: bool = false;
    const HAS_LEADERS: bool = LOG;
    const FACT_ROLES: FactRoles = match LOG {
        true => ReplicatedLog::FACT_ROLES,
        false => FactRoles { append: Some("Acknowledged"), promise: Some("Acknowledged"), lead: None, suspect: None },
    };
    const HISTORY_CHECKS: &'static [HistoryCheck<Self>] = &history::checks();

    type Oracle = oracle::Checks;
    type Generator = Requests;

    fn fact_kind(fact: &Fact) -> usize {
        match fact {
            Fact::Printed(_) => unreachable!("only the trace gets lines"),
            Fact::Acknowledged { .. } => 0,
            Fact::Asserted { .. } => 1,
            Fact::Ended { .. } | Fact::Unsupported { .. } => 2,
            Fact::Malformed { .. } => 3,
            Fact::Recovered { .. } => 4,
            Fact::Log(fact) => facts::SHAPES.len() + ReplicatedLog::fact_kind(fact),
        }
    }

    fn can_be_required(_: &Fact) -> bool {
        false
    }

    fn leads(fact: &Fact) -> Option<Leadership> {
        match fact {
            Fact::Log(fact) => ReplicatedLog::leads(fact),
            Fact::Ended { .. } if LOG => Some(Leadership::Ends(0)),
            _ => None,
        }
    }

    fn reads_only(request: &Request) -> bool {
        request.reads_only()
    }

    fn applies(check: &str, config: Option<&Value>, has_settled: bool) -> bool {
        config.is_some_and(|config| history::applies(check, config, has_settled))
    }

    fn counted(events: &History<Self>, config: Option<&Value>) -> Vec<(&'static str, u64)> {
        config.map_or_else(Vec::new, |config| history::counted(events, config))
    }

    fn exported(request: &Request, reply: Option<&Body>) -> Option<Map<String, Value>> {
        let (f, key, value) = request.event(reply);
        let fields = [("f", json!(f)), ("value", value)].into_iter().chain(key.map(|key| ("key", key.clone())));
        Some(fields.map(|(name, value)| (name.to_owned(), value)).collect())
    }

    fn narrator(setting: &Setting) -> Box<dyn Narrator<Self>> {
        super::story::narrator(setting)
    }

    fn parse_op(text: &str) -> Result<Request, String> {
        Request::parse(text)
    }
    fn check_request(op: &Request) -> Result<(), String> {
        match op.final_at {
            Some(_) => Err(format!("`{op}` is only for the end of a run: expected `read`")),
            None => Ok(()),
        }
    }
}
