//! Forged runs for batch jobs. n1 is the master. A job has two map tasks with one record each, and one reduce task.

use super::case::{Case, judged};
use super::chunked_files_words::{self as files, FileMove, blocks, lifted, ms};
use super::forger::{Act, Move, done, line, n, request, stage, step, violated};
use serde_json::{Value, json};
use splitbrain::node::RequestId;
use splitbrain::spec::batch_jobs::{BatchJobs, JobFact};
use splitbrain::spec::chunked_files::{ChunkedFiles, Op, Reply};
use splitbrain::spec::family::FamilySpec;
use splitbrain::spec::oracle::{CheckResults, Observed, Oracle, Time};
use splitbrain_files::families::batch_jobs::{Output, Program, Task, input_line};
use splitbrain_files::families::chunked_files::Path;
use std::collections::BTreeSet;

type JobAct = Act<BatchJobs>;
type JobMove = Move<BatchJobs>;
type Cases = Vec<Case<BatchJobs>>;

const INPUT: u64 = 1;
const OUTPUT: u64 = 1_000_002;
const TEMPORARY: u64 = 2;

pub fn covered() -> BTreeSet<&'static str> {
    judged(|| [of_files(), outputs(), replies(), states(), choices(), attempts()].into_iter().flatten().collect())
}

fn config(file_system: Value) -> JobMove {
    Move::Configured(json!({
        "maps": 2, "records_per_map": 1, "reduces": 1, "bad_records": [], "backups": true, "combiner": true,
        "work": "20ms", "file_system": file_system
    }))
}

fn in_files(inner: FileMove) -> Option<JobMove> {
    lifted(inner, |fact| JobFact::Files { fact })
}

/// Returns the forged runs of the file system as runs of its host, whose nodes make the requests.
fn of_files() -> Cases {
    let lift = |case: Case<ChunkedFiles>| {
        let mut moves = Vec::new();
        let mut now = ms(0);
        for inner in case.moves {
            if let Move::At(time) = inner {
                now = time;
            }
            match inner {
                Move::Configured(file_system) => moves.push(config(file_system)),
                Move::Line(text) if text.starts_with("request") => {
                    let [_, node, request, op] = text.splitn(4, ' ').collect::<Vec<_>>()[..] else { return None };
                    let op = ChunkedFiles::parse_op(op).unwrap();
                    let called = JobFact::Called { request: request.parse().unwrap(), op, at: now };
                    moves.push(step(node[1..].parse().unwrap(), [Act::Tell(called)]));
                }
                Move::Step(node, acts) => {
                    for act in acts {
                        moves.push(match act {
                            Act::Answer(id, splitbrain::node::Outcome::Done(reply)) => step(node, [returns(id, reply)]),
                            other => in_files(step(node, [other]))?,
                        });
                    }
                }
                other => moves.push(in_files(other)?),
            }
        }
        Some(Case::new(case.invariant, case.says, moves))
    };
    super::chunked_files::cases().into_iter().filter_map(lift).collect()
}

fn calls(sequence: u32, op: Op) -> JobAct {
    Act::Tell(JobFact::Called { request: request(9, sequence), op, at: ms(0) })
}

fn returns(request: RequestId, reply: Reply) -> JobAct {
    Act::Tell(JobFact::Returned { request, reply })
}

fn begins(job: u32) -> JobAct {
    Act::Tell(JobFact::Began { job, program: Program::Sort, resumed: false })
}

fn starts(task: Task, worker: u32, backup: bool) -> JobAct {
    Act::Tell(JobFact::Started { task, worker: n(worker), backup, local: false })
}

fn completes(task: Task) -> JobAct {
    Act::Tell(JobFact::Completed { task })
}

fn commits(maps: &[u32], lines: &[String]) -> JobAct {
    Act::Tell(JobFact::Committed { job: 1, task: Task::Reduce(0), maps: maps.to_vec(), output: output(lines) })
}

fn output(lines: &[String]) -> Output {
    Output(lines.iter().map(|line| line.as_str().into()).collect())
}

/// Returns the correct output of `sort` for the input with seed 0.
fn sorted() -> Vec<String> {
    let line = |number| format!("{}={number}", input_line(number, 2).splitn(3, ' ').last().unwrap());
    let mut lines = vec![line(0), line(1)];
    lines.sort();
    lines
}

fn after_begin(more: impl IntoIterator<Item = JobMove>) -> Vec<JobMove> {
    let start = [config(files::config(1)), in_files(step(1, files::takes_over())).unwrap(), step(1, [begins(1)])];
    start.into_iter().chain(more).collect()
}

/// Continues after n2 has written lines to a file. The log of the file system has two entries.
fn after_write(path: u64, lines: &[String], more: impl IntoIterator<Item = JobMove>) -> Vec<JobMove> {
    let words: Vec<&str> = lines.iter().map(String::as_str).collect();
    let applied = [
        step(2, [files::orders(1, 0, &words, 0), files::stores(1, 1, 1, &words)]),
        step(3, [files::stores(1, 1, 1, &words)]),
    ];

    let mut moves = after_begin([step(2, [calls(1, Op::Write(Path(path), 0, blocks(&words)))])]);
    moves.extend(files::lease(1, path).into_iter().chain(applied).filter_map(in_files));
    moves.push(step(2, [returns(request(9, 1), files::written(1, 0, &[2, 3]))]));
    moves.extend(more);
    moves
}

/// Makes a request to change a name, which becomes this entry of the log.
fn changes(index: u32, op: Op) -> [JobMove; 2] {
    [step(2, [calls(index, op)]), in_files(step(1, [files::executes(index.into(), 9, index)])).unwrap()]
}

fn after_rename(lines: &[String], more: impl IntoIterator<Item = JobMove>) -> Vec<JobMove> {
    after_write(TEMPORARY, lines, changes(3, Op::Rename(Path(TEMPORARY), Path(OUTPUT))).into_iter().chain(more))
}

fn outputs() -> Cases {
    let right = sorted();
    let reversed: Vec<String> = sorted().into_iter().rev().collect();
    let claims = |acts: Vec<JobAct>| after_rename(&right, [step(2, acts)]);
    vec![
        Case::new("output-equals-reference", &["reduce0", "`x`"], after_rename(&["x=y".to_owned()], [])),
        // The worker claims the right output, but has written only a part of it.
        Case::new(
            "output-equals-reference",
            &["its file contains"],
            after_rename(&right[..1], [step(2, [commits(&[0, 1], &right)])]),
        ),
        Case::new("sorted-output", &["reduce0"], after_rename(&reversed, [])),
        Case::new("each-map-once", &["[0, 0, 1]"], claims(vec![commits(&[0, 1, 0], &right)])),
        Case::new("commit-once", &["twice"], claims(vec![commits(&[0, 1], &right), commits(&[0, 1], &right)])),
        Case::new("commit-once", &["delete f1000002"], after_rename(&right, changes(4, Op::Delete(Path(OUTPUT))))),
    ]
}

/// The file shows a map task that was used twice, although no worker says so.
#[test]
fn a_repeated_map_task_shows_in_the_file() {
    let doubled: Vec<String> = sorted().iter().map(|line| line.replace("=1", "=1 1")).collect();
    let summary = stage(3, true, after_rename(&doubled, []), &["output-equals-reference"]);
    let (invariant, evidence) = violated(&summary).expect("a violation");
    assert_eq!(invariant, "each-map-once");
    assert!(evidence.contains("too many records of map1"), "{evidence}");
}

fn replies() -> Cases {
    const REFERENCE: &str = "output-equals-reference";
    let answers = |lines: &[String]| done(request(1, 1), output(lines));
    let finished = || Act::Tell(JobFact::Finished { took: ms(0) });
    let draws = Act::Tell(JobFact::Drew { job: 2, seed: 7 });
    vec![
        Case::new(
            REFERENCE,
            &["c1#1", "found nothing"],
            after_begin([line("request n1 c1#1 sort"), step(1, [answers(&sorted()[..1])])]),
        ),
        // The second job returns the output of the first one.
        Case::new(
            REFERENCE,
            &["c1#1", "expected nothing"],
            after_begin([line("request n1 c1#1 sort"), step(1, [finished(), draws, begins(2), answers(&sorted())])]),
        ),
        Case::new(
            REFERENCE,
            &["reread 1", "found nothing"],
            after_begin([line("request n1 c1#1 reread 1"), step(1, [finished(), answers(&[])])]),
        ),
    ]
}

fn after_load(acts: impl IntoIterator<Item = JobAct>) -> Vec<JobMove> {
    after_begin([step(1, [completes(Task::Load(0))]), step(1, acts)])
}

fn states() -> Cases {
    const STATES: &str = "task-states";
    let maps = |pairs| Act::Tell(JobFact::Mapped { job: 1, task: Task::Map(0), pairs });
    let mut hasty = after_load([starts(Task::Map(0), 2, false)]);
    hasty.extend([Move::At(ms(5)), step(2, [maps(1)])]);
    vec![
        Case::new(STATES, &["reduce0", "before map0"], after_load([starts(Task::Reduce(0), 2, false)])),
        Case::new(STATES, &["load0", "is complete"], after_load([starts(Task::Load(0), 2, false)])),
        Case::new(STATES, &["load0", "reopened"], after_load([Act::Tell(JobFact::Reopened { task: Task::Load(0) })])),
        Case::new(STATES, &["job 1", "earlier job"], after_load([begins(1)])),
        Case::new(STATES, &["n2", "5.00ms", "20ms"], hasty),
        Case::new("map-output", &["map0", "2 pairs, expected 1"], after_load([maps(2)])),
        Case::new("map-output", &["record 1"], after_load([Act::Tell(JobFact::Skipped { line: 1 })])),
        Case::new(
            "failure-detected",
            &["n3", "6 silent"],
            after_load([Act::Tell(JobFact::Missed { worker: n(3), heartbeats: 6 })]),
        ),
    ]
}

fn choices() -> Cases {
    const BACKUPS: &str = "backup-tasks";
    let first = || starts(Task::Map(0), 2, false);
    let idle = || Act::Tell(JobFact::Idle { worker: n(3) });
    let claims_local = Act::Tell(JobFact::Started { task: Task::Map(0), worker: n(2), backup: false, local: true });

    // Eight map tasks have two input files, and both servers store the first one.
    let loaded = [completes(Task::Load(0)), completes(Task::Load(1)), starts(Task::Map(4), 2, false)];
    let mut remote = after_write(INPUT, &["x".to_owned()], [step(1, loaded)]);
    let Move::Configured(rules) = &mut remote[0] else { panic!("the configuration comes first") };
    rules["maps"] = 8.into();

    vec![
        Case::new(BACKUPS, &["map0", "map1 is idle"], after_load([first(), starts(Task::Map(0), 3, true)])),
        Case::new(BACKUPS, &["wrong", "map0"], after_load([starts(Task::Map(0), 3, true)])),
        Case::new(BACKUPS, &["n3", "could run map1"], after_load([first(), idle()])),
        Case::new(BACKUPS, &["n3", "could run map0"], after_load([first(), completes(Task::Map(1)), idle()])),
        Case::new("local-maps-first", &["n2", "does not store"], after_load([claims_local])),
        Case::new("local-maps-first", &["n2 got map4", "map0"], remote),
    ]
}

fn registers(life: u32) -> JobAct {
    Act::Tell(JobFact::Registered { worker: n(2), life })
}

/// A worker in its second life begins an attempt.
fn accepts(task: Task, number: u32, meant: u32) -> JobAct {
    Act::Tell(JobFact::Accepted { task, epoch: 1, number, meant, life: 2 })
}

/// n2 finds that the output file exists, goes on with `more`, and ends its attempt.
fn loses_race(more: impl IntoIterator<Item = JobMove>) -> Vec<JobMove> {
    let own = Path(TEMPORARY);
    let race = [changes(1, Op::Create(Path(OUTPUT))), changes(2, Op::Rename(own, Path(OUTPUT)))];

    let mut moves = after_begin(race.into_iter().flatten());
    moves.push(step(2, [returns(request(9, 2), Reply::Exists)]));
    moves.extend(more);
    moves.push(step(2, [Act::Tell(JobFact::Reduced { file: own })]));
    moves
}

/// Record 0 is bad and crashes an attempt in each of these jobs. Then n2 skips it in job 2.
fn skips_after(jobs: [u32; 2]) -> Vec<JobMove> {
    let mut moves = after_begin([
        step(1, [begins(2)]),
        step(2, jobs.map(|job| Act::Tell(JobFact::Failed { job, line: 0 }))),
        step(2, [Act::Tell(JobFact::Mapped { job: 2, task: Task::Map(0), pairs: 0 })]),
    ]);
    let Move::Configured(rules) = &mut moves[0] else { panic!("the configuration comes first") };
    rules["bad_records"] = json!([0]);
    moves
}

fn attempts() -> Cases {
    const STATES: &str = "task-states";
    let maps = |number, meant| accepts(Task::Map(0), number, meant);
    vec![
        Case::new(STATES, &["life 1 of n2", "knows life 2"], after_begin([step(1, [registers(2), registers(1)])])),
        Case::new(STATES, &["n2", "for life 1"], after_begin([step(2, [maps(1, 1)])])),
        Case::new(STATES, &["(1, 1)", "not after (1, 2)"], after_begin([step(2, [maps(2, 2), maps(1, 2)])])),
        Case::new(STATES, &["not after (1, 2)"], after_begin([step(2, [maps(2, 2), maps(2, 2)])])),
        Case::new("commit-once", &["n2", "temporary file f2"], loses_race([])),
        Case::new("map-output", &["record 0", "1 of 2 failures in job 2"], skips_after([1, 2])),
    ]
}

#[test]
fn correct_attempts_pass() {
    let deletes = changes(3, Op::Delete(Path(TEMPORARY)));
    let runs = [
        loses_race(deletes.into_iter().chain([step(2, [returns(request(9, 3), Reply::Done)])])),
        skips_after([2, 2]),
        // The assignments for the two slots overtake each other.
        after_begin([step(2, [accepts(Task::Reduce(0), 2, 2), accepts(Task::Map(0), 1, 2)])]),
        // The checkpoint lacks the worker's restart.
        after_begin([step(1, [registers(2)]), line("crash n1"), line("restart n1"), step(1, [registers(1)])]),
    ];
    for moves in runs {
        assert_eq!(violated(&stage(3, true, moves, &[])), None);
    }
}

/// The events go straight to the oracle, because a schedule never reaches the end of a run.
#[test]
fn a_master_must_keep_taking_checkpoints() {
    for (settles_at, is_overdue) in [(250, false), (251, true)] {
        let mut oracle = <BatchJobs as FamilySpec>::Oracle::new(3);
        oracle.configured(&json!({ "maps": 2, "records_per_map": 1, "bad_records": [], "checkpoint": "200ms" }));
        let mut results = CheckResults::new(BatchJobs::INVARIANTS, &[]);

        for (at, fact) in [(50, JobFact::Checkpointed { job: 1 }), (settles_at, JobFact::Drew { job: 1, seed: 0 })] {
            results.set_time(Some(Time::new(ms(at), ms(at), true)));
            oracle.observe(&Observed::Fact(n(1), &fact), &mut results);
        }
        oracle.begin_bound();
        oracle.at_end(&[true; 3], &mut results);
        assert_eq!(results.violated.is_some(), is_overdue, "{:?}", results.violated);
    }
}
