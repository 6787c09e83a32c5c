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
