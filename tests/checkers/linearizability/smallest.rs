//! Checks that the conflicting operations in the evidence are minimal and sufficient.

use super::plain;
use splitbrain_consistency::format::{Format, read};
use splitbrain_consistency::history::History;
use splitbrain_consistency::linearizable::part::Part;
use splitbrain_consistency::linearizable::translate::{Model, translate};
use splitbrain_consistency::linearizable::turns::{Limits, Verdict, judge};

fn history(events: &[String]) -> History {
    let line = |event: &String| {
        let words: Vec<&str> = event.splitn(4, ' ').collect();
        let [process, kind, f, value] = words[..] else { panic!("{event}") };
        format!("{{:process {process}, :type :{kind}, :f :{f}, :value {value}}}\n")
    };
    read(&events.iter().map(line).collect::<String>(), Some(Format::Edn)).unwrap_or_else(|bad| panic!("{bad}"))
}

/// Returns the conflicting operations in the order of their calls, for example `write 1` and `read 1`.
///
/// Checks with the plain search that these operations alone have no valid order. Without any one of them there must be
/// an order, unless the missing operation wrote a value that another one read.
fn blamed(model: Model, events: &[String]) -> Vec<String> {
    let history = history(events);
    let parts = translate(&history, model).unwrap();
    let Verdict::Violated(evidence) = judge(&parts, Limits::PATIENT).verdict else { panic!("it is linearizable") };
    let part = parts.iter().find(|part| part.key == evidence.key).unwrap();
    let only = |left_out: Option<u32>| {
        let kept = |p: &u32| evidence.conflicting.contains(p) && Some(*p) != left_out;
        let operations = part.operations.iter().filter(|placed| kept(&placed.operation)).cloned().collect();
        Part { operations, ..Part::default() }
    };
    assert_eq!(plain::search(&only(None), u64::MAX).0, Some(false), "{evidence:?} has an order");
    let written = |place: u32| history.operations[place as usize].f != "read";
    for place in &evidence.conflicting {
        let has_order = plain::search(&only(Some(*place)), u64::MAX).0.unwrap();
        assert!(has_order || written(*place), "{place} is not needed: {evidence:?}");
    }
    let words = |place: &u32| {
        let operation = &history.operations[*place as usize];
        let told = match &operation.end {
            splitbrain_consistency::history::End::Done(told) => told.clone(),
            _ => operation.asked.clone(),
        };
        format!("{} {told}", operation.f)
    };
    evidence.conflicting.iter().map(words).collect()
}

fn done(process: u32, f: &str, asked: &str, told: &str) -> [String; 2] {
    [format!("{process} invoke {f} {asked}"), format!("{process} ok {f} {told}")]
}

fn write(process: u32, value: u32) -> [String; 2] {
    done(process, "write", &value.to_string(), &value.to_string())
}

fn sees(process: u32, value: &str) -> [String; 2] {
    done(process, "read", "nil", value)
}

fn texts(events: &[&str]) -> Vec<String> {
    events.iter().map(|event| (*event).to_owned()).collect()
}

#[test]
fn a_stale_read_is_told_by_the_write_it_saw_and_one_after_it_however_far_back_it_lies() {
    for between in [0, 10, 200, 2000] {
        let mut events = write(0, 1).to_vec();
        // Add many reads of the value, and many writes after it. The evidence must leave them out.
        events.extend((0..20).flat_map(|_| sees(1, "1")));
        for value in 0..=between {
            events.extend(write(2, 100 + value));
            events.extend(sees(1, &(100 + value).to_string()));
        }
        events.extend(sees(3, "1"));
        let blamed = blamed(Model::Register, &events);
        assert_eq!(blamed.len(), 3, "{blamed:?}");
        assert!(blamed[0] == "write 1" && blamed[1].starts_with("write ") && blamed[2] == "read 1", "{blamed:?}");
    }
}

#[test]
fn a_write_of_unknown_outcome_is_named_where_it_was_read() {
    // The write took effect and was overwritten, but then its value is read again.
    let mut events = texts(&["9 invoke write 1", "9 info write 1"]);
    for value in 0..40 {
        events.extend(write(2, 100 + value));
    }
    events.extend([sees(1, "1"), write(2, 7), sees(1, "1")].concat());
    assert_eq!(blamed(Model::Register, &events), ["write 1", "read 1", "write 7", "read 1"]);
}

#[test]
fn an_initial_value_after_a_write_needs_that_write_only() {
    let mut events: Vec<String> = (1..50).flat_map(|value| write(0, value)).collect();
    events.extend(sees(1, "nil"));
    assert_eq!(blamed(Model::Register, &events).len(), 2);
    // A delete could explain the read. So the evidence must show that the delete came before a write.
    let deleted = |at: usize| {
        let mut events: Vec<String> = (1..50).flat_map(|value| write(0, value)).collect();
        events.splice(at * 2..at * 2, done(3, "delete", "nil", "nil"));
        events.extend(sees(1, "nil"));
        events
    };
    let blamed = blamed(Model::KeyValue, &deleted(10));
    assert_eq!(blamed.len(), 3, "{blamed:?}");
    assert!(blamed.contains(&"delete nil".to_owned()), "{blamed:?}");
}

#[test]
fn a_value_that_nobody_wrote_is_to_blame_by_itself() {
    let mut events: Vec<String> = (1..50).flat_map(|value| write(0, value)).collect();
    events.extend(sees(1, "77"));
    assert_eq!(blamed(Model::Register, &events), ["read 77"]);
    // A later write of the value does not help.
    events.extend(write(0, 77));
    assert_eq!(blamed(Model::Register, &events), ["read 77"]);
}

#[test]
fn a_swap_that_cannot_have_happened_is_told_with_what_it_found() {
    let mut events = [write(0, 1), done(1, "cas", "[1 2]", "[1 2]")].concat();
    events.extend((0..30).flat_map(|_| sees(2, "2")));
    // The value was written only once, so only one of the two operations can replace it.
    events.extend(done(3, "cas", "[1 3]", "[1 3]"));
    assert_eq!(blamed(Model::Register, &events), ["write 1", "cas [1 2]", "cas [1 3]"]);
    // If the outcome of a compare-and-set is unknown, the evidence names it with the read of its value.
    let mut events = [write(0, 1), write(0, 5)].concat();
    events.extend(texts(&["4 invoke cas [1 9]", "4 info cas [1 9]"]));
    events.extend((0..30).flat_map(|_| sees(2, "5")));
    events.extend(sees(2, "9"));
    assert_eq!(blamed(Model::Register, &events), ["write 1", "write 5", "cas [1 9]", "read 9"]);
}

#[test]
fn new_then_old_is_told_by_two_reads_and_what_they_read() {
    // Both writes are still open during the reads.
    let mut events = write(0, 1).to_vec();
    events.extend(texts(&["5 invoke write 2", "6 invoke write 3"]));
    events.extend((0..30).flat_map(|_| sees(1, "2")));
    events.extend((0..30).flat_map(|_| sees(2, "3")));
    events.extend(sees(1, "2"));
    assert_eq!(blamed(Model::Register, &events), ["write 2", "write 3", "read 2", "read 3", "read 2"]);
}

#[test]
fn a_queue_that_gives_out_an_element_twice_names_its_enqueue() {
    let enqueue = |value: u32| done(0, "enqueue", &value.to_string(), &value.to_string());
    let dequeue = |value: u32| done(1, "dequeue", "nil", &value.to_string());
    let mut events: Vec<String> = (1..20).flat_map(|value| [enqueue(value), dequeue(value)].concat()).collect();
    events.extend(dequeue(7));
    let blamed = blamed(Model::Queue, &events);
    assert_eq!(blamed, ["enqueue 7", "dequeue 7", "dequeue 7"]);
}

#[test]
fn two_decisions_of_one_decree_are_told_by_their_proposals() {
    let propose = |process: u32, own: &str, told: &str| done(process, "propose", own, told);
    let mut events = [propose(0, "1", "1"), propose(1, "2", "1")].concat();
    events.extend((0..30).flat_map(|_| done(2, "learn", "nil", "1")));
    assert!(matches!(
        judge(&translate(&history(&events), Model::Consensus).unwrap(), Limits::PATIENT).verdict,
        Verdict::Holds
    ));
    events.extend(done(3, "learn", "nil", "2"));
    let blamed = blamed(Model::Consensus, &events);
    assert!(blamed.len() <= 3 && blamed.contains(&"learn 2".to_owned()), "{blamed:?}");
    // A value that no client proposed cannot be decided. A value is valid even if its proposer never received an
    // answer.
    let nobody = [propose(0, "1", "3")].concat();
    let unheard = [texts(&["5 invoke propose 3", "5 info propose 3"]), propose(0, "1", "3").to_vec()].concat();
    let verdict =
        |events: &[String]| judge(&translate(&history(events), Model::Consensus).unwrap(), Limits::PATIENT).verdict;
    assert!(matches!(verdict(&nobody), Verdict::Violated(_)));
    assert!(matches!(verdict(&unheard), Verdict::Holds));
}

/// Changes one read in random histories of a register. The evidence must contain only a few operations, and all of them
/// must be necessary.
#[test]
fn random_stale_reads_are_told_by_few_operations() {
    let mut stream = splitbrain::node::Stream::new(7, splitbrain_core::node::Purpose::Operation, 0);
    let mut sizes = [0; 8];
    for _ in 0..60 {
        let mut events: Vec<String> = Vec::new();
        let mut values = Vec::new();
        for value in 1..40 {
            events.extend(write(0, value));
            values.push(value);
            events.extend(sees(1, &value.to_string()));
        }
        let old = values[stream.below(38) as usize];
        events.extend(sees(2, &old.to_string()));
        let size = blamed(Model::Register, &events).len();
        sizes[size] += 1;
    }
    assert_eq!(sizes[3], 60, "{sizes:?}");
}
