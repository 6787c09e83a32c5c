use super::*;
use splitbrain_scenario::SeedRange;
use std::path::{Path, PathBuf};

const PARTS: [SeedRange; 3] =
    [SeedRange { first: 5, last: 11 }, SeedRange::only(0), SeedRange { first: u64::MAX - 3, last: u64::MAX }];

fn campaign() -> Campaign {
    Campaign { parts: PARTS.to_vec(), command: vec!["sweep".to_owned()], ..Campaign::default() }
}

fn record(seed: u64) -> Option<Record<u64>> {
    Some(Record { digest: format!("d{seed}"), failure: (seed == 7).then(|| "a \"b\"".to_owned()), result: seed / 2 })
}

fn results(journal: &mut Journal) -> Vec<Record<u64>> {
    let mut all = Vec::new();
    for (part, seeds) in PARTS.into_iter().enumerate() {
        journal.begin(part);
        let own: Vec<u64> = journal.own(seeds).collect();
        assert_eq!(own.len() as u64, journal.count(seeds));
        all.extend(journal.results(&own, &record));
    }
    all
}

/// Runs a shard, and returns how many seeds it had to run.
fn run(path: &Path, number: u32, count: u32) -> u64 {
    let shard = Shard { number, count };
    let mut journal = Journal::of_shard(&Folder::read_for(path, campaign(), shard).unwrap(), path, shard).unwrap();
    assert_eq!(results(&mut journal).len() as u128, Parts::new(&PARTS).count(shard));
    journal.ran
}

fn read(path: &Path) -> Folder {
    Folder::read(&[path.to_owned()]).unwrap().unwrap()
}

fn assert_whole(path: &Path) {
    let folder = read(path);
    let survey = Survey::of(&folder, folder.shards).unwrap();
    assert_eq!((survey.missing(false), survey.conflicting, survey.failures.len()), (Vec::new(), 0, 1));
    assert_eq!(results(&mut Journal::of_merge(&folder).unwrap()), results(&mut Journal::none()));
}

fn whole_file(path: &Path) -> (PathBuf, String) {
    run(path, 1, 1);
    let file = path.join("shard-00001-of-00001.jsonl");
    let text = std::fs::read_to_string(&file).unwrap();
    (file, text)
}

#[test]
fn any_number_of_shards_runs_each_seed_once() {
    for count in 1..=14 {
        let folder = tempfile::tempdir().unwrap();
        let ran: Vec<u64> = (1..=count).map(|number| run(folder.path(), number, count)).collect();
        assert_eq!(ran.iter().sum::<u64>(), 12);
        assert!(ran.iter().max().unwrap() - ran.iter().min().unwrap() <= 1, "{ran:?}");
        assert_whole(folder.path());
    }
}

#[test]
fn a_file_that_ends_at_any_byte_loses_no_complete_line() {
    let (_, text) = whole_file(tempfile::tempdir().unwrap().path());
    for end in 0..=text.len() {
        let folder = tempfile::tempdir().unwrap();
        std::fs::write(folder.path().join("shard-00001-of-00001.jsonl"), &text[..end]).unwrap();
        let complete = text[..(end + 1).min(text.len())].matches('\n').count().saturating_sub(1) as u64;

        assert_eq!(run(folder.path(), 1, 1), 12 - complete, "{end}");
        assert_eq!(read(folder.path()).warnings, [""; 0]);
        assert_whole(folder.path());
    }
}

#[test]
fn a_changed_byte_never_changes_a_result() {
    let folder = tempfile::tempdir().unwrap();
    let (file, text) = whole_file(folder.path());
    let without_digests =
        |all: Vec<Record<u64>>| all.into_iter().map(|one| (one.failure, one.result)).collect::<Vec<_>>();
    let right = without_digests(results(&mut Journal::none()));

    for place in text.find('\n').unwrap() + 1..text.len() {
        let mut bytes = text.clone().into_bytes();
        bytes[place] ^= 1;
        std::fs::write(&file, bytes).unwrap();
        let mut journal = Journal::of_merge(&read(folder.path())).unwrap();
        let found = without_digests(results(&mut journal));
        assert!(found == right || journal.trouble() == Some(&Trouble::Missing), "{place}");
    }
}

#[test]
fn files_may_be_joined_shuffled_renamed_and_saved_by_windows() {
    let folder = tempfile::tempdir().unwrap();
    let (file, text) = whole_file(folder.path());
    std::fs::remove_file(file).unwrap();
    std::fs::write(folder.path().join("notes.txt"), "not a result\n").unwrap();

    let (header, lines) = text.split_once('\n').unwrap();
    let backwards = format!("{header}\n{}", lines.lines().rev().collect::<Vec<_>>().join("\n\n"));
    for variant in [text.repeat(2), backwards, format!("\u{feff}{}", text.replace('\n', "\r\n"))] {
        std::fs::write(folder.path().join("all (1).txt"), variant).unwrap();
        assert_eq!(read(folder.path()).warnings, [""; 0]);
        assert_whole(folder.path());
    }
}

#[test]
fn another_division_uses_what_is_recorded() {
    let folder = tempfile::tempdir().unwrap();
    assert_eq!([run(folder.path(), 2, 4), run(folder.path(), 1, 1), run(folder.path(), 3, 5)], [3, 9, 0]);
    assert_whole(folder.path());
}

#[test]
fn a_shard_may_end_at_its_first_failure() {
    let folder = tempfile::tempdir().unwrap();
    let (file, text) = whole_file(folder.path());
    std::fs::write(file, text.split_inclusive('\n').take(4).collect::<String>()).unwrap();

    let survey = Survey::of(&read(folder.path()), 2).unwrap();
    let shard = |number| Shard { number, count: 2 };
    assert_eq!(survey.missing(false), [(shard(1), 4), (shard(2), 5)]);
    assert_eq!(survey.missing(true), [(shard(2), 5)]);
}

/// Returns files without a valid header, each with the reason.
fn unusable(text: &str) -> Vec<(Vec<u8>, String)> {
    let header =
        |found: &str| format!(r#"found {found}, expected a header that begins with `{{"format":"splitbrain-results"`"#);
    let reordered = text.replacen(
        r#""format":"splitbrain-results","version":1"#,
        r#""version":1,"format":"splitbrain-results""#,
        1,
    );
    vec![
        ("garbage\n".into(), header("`garbage`")),
        ("garbage".into(), header("`garbage`")),
        ("é".repeat(41).into(), header(&format!("`{} …`", "é".repeat(40)))),
        (format!("# a comment\r\n{text}").into(), header("`# a comment`")),
        (format!("\n{text}").into(), header("an empty line")),
        (reordered.into(), header(r#"`{"version":1,"format":"splitbrain-result …`"#)),
        (text.replace('\n', "\r").into(), "found lines that end in CR, expected LF or CRLF".into()),
        (text.replacen("}}", "}", 1).into(), "found a damaged header, expected valid JSON".into()),
        (b"\x1f\x8b\x08".into(), "found bytes that are not UTF-8, expected uncompressed UTF-8 text".into()),
    ]
}

fn rejection(file: &Path, why: &str) -> String {
    format!("{}:1: {why}; restore the file, or run its shard again", file.display())
}

#[test]
fn a_file_without_a_valid_header_is_named_with_the_reason() {
    let (_, text) = whole_file(tempfile::tempdir().unwrap().path());
    for (bytes, why) in unusable(&text) {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("shard-00001-of-00001.jsonl");
        std::fs::write(&file, bytes).unwrap();
        assert_eq!(Folder::read(&[folder.path().to_owned()]).unwrap_err(), rejection(&file, &why));

        assert_eq!(run(folder.path(), 1, 1), 12);
        assert_eq!(read(folder.path()).warnings, [rejection(&file, &why)]);
        assert_whole(folder.path());
    }
}

#[test]
fn a_torn_header_is_named_if_there_are_no_results() {
    let folder = tempfile::tempdir().unwrap();
    let (file, text) = whole_file(folder.path());
    let error = || Folder::read(&[folder.path().to_owned()]).unwrap_err();

    let torn = "found the end of the file, expected the rest of the header";
    for (end, why) in [(0, "found an empty file, expected a header"), (5, torn), (50, torn)] {
        std::fs::write(&file, &text[..end]).unwrap();
        assert_eq!(error(), rejection(&file, why));
    }
    std::fs::write(folder.path().join("shard-00001-of-00001.2.jsonl"), "").unwrap();
    assert_eq!(error(), rejection(&file, torn) + "; none of the 2 files has a valid header");
}

#[test]
fn another_file_needs_a_header_only_if_the_user_names_it() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("notes.txt");
    std::fs::write(&file, "not a result\n").unwrap();
    assert!(Folder::read(&[folder.path().to_owned()]).unwrap().is_none());
    assert!(Folder::read(&[file]).unwrap_err().contains("notes.txt:1: found `not a result`"));
}
