//! The Rust names that the manual shows. Its code blocks are parts of examples, which `documents` checks.

use crate::{root, source};
use splitbrain::node::{Harness, Leaders};
use splitbrain::prelude::*;
use splitbrain::protocols::raft::Raft;
use splitbrain::spec::evidence::{Evidence, evidence, phrase};
use splitbrain::spec::replicated_log::{LogFact, ReplicatedLog};
use std::collections::BTreeSet;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Idle;

impl Actor for Idle {
    type Message = ();

    fn start(_: &mut Cx<Self>) -> Self {
        Idle
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Cx<Self>) {}
}

/// Returns the names of items, each of which must exist in the facade.
macro_rules! items {
    ($($owner:ty: $($name:ident)+;)+) => {{
        $($(let _ = <$owner>::$name;)+)+
        [$($(stringify!($name),)+)+]
    }};
}

/// Returns the names in the text of the manual that are items with a value.
fn values() -> Vec<&'static str> {
    let names = items! {
        Cluster<Idle>: sweep hunt explore try_sweep try_hunt try_explore seeds plan loss duplication latency duration
            set time_limit requests max_crashes max_losses symmetry at_most_once max_states no_crashes no_faults
            base_timeout relies_on_timing key_value_clients role own_requests clients_at;
        Cx<Idle>: save saved now rng choose nodes_of refuse;
        Nodes<Idle>: saved;
        Idle: start on_own_request;
        Context<Raft>: write fact;
        Raft: check_durable configuration features needs steady_bound average_bound heard_bound harness MEMBERS
            STATE_CONSTRAINTS liveness_bound;
        ReplicatedLog: INVARIANTS HISTORY_CHECKS MEASURES HAS_LEADERS leads FACT_ROLES narrator illustrator;
        Feature: tested_by;
    };
    names.to_vec()
}

/// Uses the other names: types, and functions with a closure or another generic argument.
#[expect(dead_code, reason = "it only has to compile")]
fn others(cx: &mut Cx<Idle>, request: RequestId, harness: Harness, fact: LogFact) -> Option<Leaders> {
    let holds = |_: &Nodes<Idle>| true;
    let cluster = Cluster::new(1).always("", holds).sometimes("", holds).eventually("", holds).constraint(|_| true);
    actor_entry("idle", cluster);
    let _: [Evidence; 2] = [evidence!("kind", "{request}"), phrase!("{request}")];
    cx.answer(request, "");

    let _ = <<ReplicatedLog as FamilySpec>::Generator as Generator<ReplicatedLog>>::read_back;

    use LogFact::*;
    match fact {
        TermAdopted { .. } | Voted { .. } | Truncated { .. } | Appended { .. } | Accepted { .. } => None,
        Compacted { .. } | Installed { .. } | Elected { .. } | Committed { .. } | Applied { .. } => None,
        _ => harness.leaders,
    }
}

#[test]
fn the_manual_shows_the_names_that_this_file_keeps() {
    let pages = ["rust-protocol", "library-under-test", "find-failures"];
    let manual = pages.map(|page| std::fs::read_to_string(root().join(format!("docs/{page}.md"))).unwrap()).concat();
    let words: BTreeSet<&str> = manual.split(|c: char| !c.is_alphanumeric() && c != '_').collect();

    for name in values() {
        assert!(words.contains(name), "the manual no longer shows `{name}`");
    }
}

#[test]
fn only_what_macros_call_is_hidden() {
    let hidden = source().into_iter().filter(|(_, text)| text.contains("doc(hidden)")).map(|(file, _)| file);
    assert_eq!(Vec::from_iter(hidden), ["crates/core/src/marks.rs"]);
}
