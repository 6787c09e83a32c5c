//! Tests patterns against the facts of this family.

use crate::replicated_log::{Command, Configuration, Entry, Index, LogFact, ReplicatedLog, Term};
use splitbrain_core::node::NodeId;
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::pattern::Pattern;

fn pattern(text: &str) -> Pattern {
    text.parse().unwrap()
}

#[test]
fn a_pattern_is_read_as_it_is_written() {
    for text in ["Elected", "Elected x2", "Voted{candidate: n2} x3", "Committed{index: 5, term: 2}"] {
        assert_eq!(pattern(text).to_string(), text);
        assert_eq!(pattern(text).check_in(ReplicatedLog::FACTS, 5), Ok(()));
    }
    assert_eq!(pattern("Elected {term:3}"), pattern("Elected{term: 3}"));
    assert_eq!(pattern("Elected x0").to_string(), "Elected x0");
    assert_eq!(pattern("Elected x0").check_limit_in(ReplicatedLog::FACTS, 5), Ok(()));
    assert!(pattern("Elected x0").check_in(ReplicatedLog::FACTS, 5).unwrap_err().contains("only `at-most`"));
    for wrong in ["", "Elected 2", "Elected xx", "Elected{term}", "Elected{term: 3", "Elected{}"] {
        assert!(wrong.parse::<Pattern>().is_err(), "{wrong}");
    }
    let unknown = |text: &str| pattern(text).check_in(ReplicatedLog::FACTS, 5).unwrap_err();
    assert!(unknown("Electd").contains("did you mean `Elected`?"));
    assert!(unknown("Elected{node: n1}").contains("expected one of term"));
    let wrong = "`2` cannot be the candidate of Voted: expected a value such as `n1`";
    assert_eq!(unknown("Voted{candidate: 2}"), wrong);
    assert_eq!(unknown("Voted{candidate: n6}"), "unknown node n6, expected n1 to n5");
}

#[test]
fn a_pattern_matches_what_its_fields_say() {
    let voted = LogFact::Voted { term: Term(3), candidate: NodeId::new(1) };
    for (text, matches) in [
        ("Voted", true),
        ("Voted{candidate: n2}", true),
        ("Voted{candidate: n2, term: 3}", true),
        ("Voted{term: t3}", true),
        ("Voted{candidate: n1}", false),
        ("Voted{candidate: n2, term: 4}", false),
    ] {
        assert_eq!(pattern(text).matches_fields_of(&voted), matches, "{text}");
    }
}

/// Patterns rely on this table, so it must agree with the serialised facts.
#[test]
fn the_table_of_facts_is_right() {
    let entry = Entry { term: Term(1), command: Command::Noop };
    let (index, term, state, members) = (Index(1), Term(1), 1, Some(Configuration::default()));
    let (server, nobody) = (NodeId::new(0), super::NodeSet::default());
    let one_of_each = [
        LogFact::Elected { term },
        LogFact::TermAdopted { term },
        LogFact::Voted { term, candidate: NodeId::new(0) },
        LogFact::Appended { index, entry },
        LogFact::Truncated { last: index },
        LogFact::Committed { index, entry_term: term, term },
        LogFact::Applied { index, state },
        LogFact::Accepted { index, entry },
        LogFact::Decided { index, entry },
        LogFact::Compacted { index, entry_term: term, state, members },
        LogFact::Installed { index, entry_term: term, state, members, kept: true },
        LogFact::Reconfigured { from: index },
        LogFact::HandedOver { term },
        LogFact::Pinged { server, index, entry_term: term },
        LogFact::Heard { server },
        LogFact::Ticked { watches: true },
        LogFact::Suspected { server },
        LogFact::Watched { primary: server, in_sync: nobody },
        LogFact::Replaced { term, old: server, new: server, before: nobody, after: nobody },
    ];
    assert_eq!(one_of_each.len(), ReplicatedLog::FACTS.len());
    for fact in one_of_each {
        let shape = &ReplicatedLog::FACTS[ReplicatedLog::fact_kind(&fact)];
        let written = serde_json::to_value(fact).unwrap();
        let mut fields: Vec<&str> = written[shape.name].as_object().unwrap().keys().map(String::as_str).collect();
        let mut listed = shape.fields.to_vec();
        fields.sort_unstable();
        listed.sort_unstable();
        assert_eq!(fields, listed, "{}", shape.name);
    }
}
