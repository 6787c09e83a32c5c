//! Gives generated and damaged texts to the readers of files. The seed is fixed; `PROPTEST_CASES` sets how many.

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{Index, select};
use proptest::test_runner::RngSeed;
use splitbrain::node::{Chance, Nanos, schema_of};
use splitbrain::scenario::Scenario;
use splitbrain_consistency::format::{Format, Reader};
use std::sync::LazyLock;

const SCENARIO: &str = r#"{ "about" : "é//" , "protocol" : "raft" , "nodes" : 3 , "network" : { "loss" : "5%" } ,
    "faults" : [ { "Crash" : { "at" : "1.5s" , "target" : [ "n1" , "n2" ] } } ] ,
    "expect" : { "holds" : [ "all" ] } }"#;

const HISTORIES: [&str; 8] = [
    "{:process 0, :type :invoke, :f :txn, :value [[:r 1 nil]], :time 2}\n{:type :ok, :value [[:r 1 #{3}]], :time 3.5}",
    "2024-03-05 10:00:00,123+01:00 0 :invoke :write \"é\"\n\x1b[1m0 :info :write #a \"é\" :late\nmore\n",
    "INFO  jepsen.util - 0\t:invoke\t:cas\t[1 2]\nINFO  jepsen.util - 0\t:fail\t:cas\t[1 2]\n",
    r#"[{"process":"a","type":"ok","f":"read","value":12345678901234567890,"ts":"2024-03-05T10:00:00Z"}]"#,
    r#"{"process":0,"type":"invoke","op":"get k1"}
       {"process":0,"type":"ok","op":"get k1","value":1}"#,
    "w(1,2,0,0)\nr(1,2,1,-1)\n",
    "w 1 2\n-----\nr 1 2\n=====\nr 1 0\n",
    "[x:=1 y==?]!\n---\n[x==0]\n",
];

/// Replaces some ranges of a text by bytes that mean something to the readers, or by any others.
fn damaged(texts: &'static [&str]) -> impl Strategy<Value = Vec<u8>> {
    let parts =
        ["{", "}", "[", "]", "\"", "\\", ",", "/*", "//", "#", ":", "-", ".", " ", "\r", "é", "\u{feff}", "9e99"];
    let part = prop_oneof![3 => select(parts.to_vec()).prop_map(Vec::from), 1 => vec(any::<u8>(), 0..3)];
    (select(texts), vec((any::<Index>(), 0..4_usize, part), 0..4)).prop_map(|(text, edits)| {
        let mut bytes = text.as_bytes().to_vec();
        for (at, length, part) in edits {
            let at = at.index(bytes.len());
            bytes.splice(at..bytes.len().min(at + length), part);
        }
        bytes
    })
}

static DURATION: LazyLock<jsonschema::Validator> =
    LazyLock::new(|| jsonschema::validator_for(&schema_of::<Nanos>()).unwrap());
static CHANCE: LazyLock<jsonschema::Validator> =
    LazyLock::new(|| jsonschema::validator_for(&schema_of::<Chance>()).unwrap());

proptest! {
    #![proptest_config(ProptestConfig {
        cases: ProptestConfig::default().cases * 8,
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn a_duration_is_the_sum_of_its_parts(days in 0..999_u64, minutes in 0..999_u64, millis in 0..99_999_u64) {
        let text = format!("{days}d {minutes}m{}.{:03} s", millis / 1000, millis % 1000);
        let nanos = Nanos::from_millis((days * 1440 + minutes) * 60_000 + millis);
        prop_assert_eq!(text.parse(), Ok(nanos));
        prop_assert_eq!(nanos.to_string().parse(), Ok(nanos));
    }

    #[test]
    fn the_schema_accepts_the_same_durations(text in " ?([0-9]{0,2}[.,]?[0-9]{0,1} ?(ms|MS|m|M|h|Sec|x|) ?){0,2}") {
        prop_assert_eq!(text.parse::<Nanos>().is_ok(), DURATION.is_valid(&text.as_str().into()));
    }

    #[test]
    fn the_schema_accepts_the_same_percentages(text in "[ -]?(100|[0-9]{0,3})[.,]?[0-9]{0,2} ?%?") {
        let json = serde_json::Value::from(text);
        prop_assert_eq!(CHANCE.is_valid(&json), serde_json::from_value::<Chance>(json).is_ok());
    }

    #[test]
    #[ignore = "slow: `.ci/run slow` runs it"]
    fn comments_and_trailing_commas_change_nothing(
        gaps in vec((r"( |\n|/\*[\]}',/é\n]*\*/|//[*\]},é]*\n){0,2}", any::<bool>()), 60),
    ) {
        let words: Vec<&str> = SCENARIO.split_whitespace().collect();
        prop_assert!(words.len() <= gaps.len());
        let mut text = String::new();
        for (word, (gap, has_comma)) in words.into_iter().zip(gaps) {
            text += &format!("{}{gap}{word}", if has_comma && ["]", "}"].contains(&word) { "," } else { "" });
        }
        let parse = |text: &str| Scenario::parse(text, "x", &[]).unwrap().file;
        prop_assert_eq!(parse(&text), parse(SCENARIO));
    }

    #[test]
    fn a_damaged_scenario_is_read_or_has_an_error_with_a_place(bytes in damaged(&[SCENARIO])) {
        if let Err(error) = Scenario::parse(&String::from_utf8_lossy(&bytes), "x", &[]) {
            prop_assert!(error.problems.iter().all(|problem| error.position(problem).is_some()), "{error}");
        }
    }

    #[test]
    fn a_damaged_history_is_read_or_has_an_error_in_a_line(
        bytes in damaged(&HISTORIES),
        format in proptest::option::weighted(0.2, select(Format::ALL)),
        sorts: bool,
    ) {
        let read = Reader::new(&bytes[..], format.map(|(_, format)| format)).and_then(|mut reader| {
            let mut events = Vec::new();
            while let Some(batch) = reader.batch()? {
                events.extend(batch);
            }
            reader.history(if sorts { reader.sorted(events)? } else { events })
        });
        let lines = 1 + bytes.iter().filter(|byte| b"\r\n".contains(byte)).count() as u32;
        if let Err(bad) = read {
            prop_assert!((1..=lines).contains(&bad.line), "{bad}");
        }
    }
}
