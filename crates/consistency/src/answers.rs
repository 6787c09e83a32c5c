//! Histories in which each answer can be checked without an order of the operations. An answer depends only on the
//! request and on the members that the answer names:
//!
//! | family | operations | check |
//! |---|---|---|
//! | batch jobs | `word-count`, `sort`, … | each program always has the same output |
//! | chunked files | `file-read`, `file-write`, … | a read returns only blocks that were sent before it ended |
//! | echo | `say` | the answer repeats the request |
//! | mutual exclusion | `increment l1` | the counts of each lock rise |
//! | placement | `lookup`, `survey`, `join`, `leave` | equal requests to the same members have equal answers |

use crate::counts::Counts;
use crate::history::{BadLine, End, History, Operation, Value};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::SortedMap;

/// The result of the check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answers {
    /// The family that has these operations.
    pub family: &'static str,
    /// The number of completed operations.
    pub count: usize,
    /// A description of the first wrong answer.
    pub wrong: Option<String>,
}

/// The supported families with their operations.
const FAMILIES: [(&str, &[&str]); 5] = [
    ("batch-jobs", &["word-count", "inverted-index", "sort", "join"]),
    (
        "chunked-files",
        &["file-read", "file-append", "file-write", "file-create", "file-delete", "file-rename", "file-snapshot"],
    ),
    ("echo", &["say", "echo"]),
    ("mutual-exclusion", &["increment"]),
    ("placement", &["lookup", "survey", "join", "leave"]),
];

/// Checks the answers of a history. Returns `None` if no supported family has all its operations.
///
/// # Errors
/// Returns the first answer that does not name the members that it refers to.
pub fn answers(history: &History) -> Result<Option<Answers>, BadLine> {
    let has_all = |known: &[&str]| history.operations.iter().all(|operation| known.contains(&operation.f.as_str()));
    // Placement has a `join` too, which names a node.
    let fits = |family: &str| family != "batch-jobs" || history.operations.iter().all(|one| one.key.is_none());
    let Some((family, _)) = FAMILIES.into_iter().find(|(family, known)| has_all(known) && fits(family)) else {
        return Ok(None);
    };
    let done = history.operations.iter().filter_map(|operation| match &operation.end {
        End::Done(answer) => Some((operation, answer)),
        End::Failed(_) | End::Unknown => None,
    });
    let done: Vec<(&Operation, &Value)> = done.collect();
    let wrong = match family {
        "batch-jobs" => differing_output(&done),
        "chunked-files" => unwritten_block(history, &done),
        "echo" => unfaithful(&done),
        "mutual-exclusion" => match falling(history) {
            Some(wrong) => wrong,
            None => return Ok(None),
        },
        _ => contradiction(&done)?,
    };
    Ok(Some(Answers { family, count: done.len(), wrong }))
}

fn differing_output(done: &[(&Operation, &Value)]) -> Option<String> {
    let mut first = Lookup::new();
    done.iter().find_map(|(job, output)| {
        let (line, other) = *first.entry(&job.f).or_insert((job.line, output));
        (other != output).then(|| format!("`{}` has different output on lines {line} and {}", job.f, job.line))
    })
}

/// A read returns a text such as `h1 v2: 5a,5b`.
fn unwritten_block(history: &History, done: &[(&Operation, &Value)]) -> Option<String> {
    let mut sent = Lookup::new();
    for operation in &history.operations {
        for block in operation.asked.list().unwrap_or(std::slice::from_ref(&operation.asked)) {
            sent.entry(block.name()).or_insert(operation.call);
        }
    }
    done.iter().find_map(|(read, answer)| {
        let mut blocks = answer.word()?.split_once(": ")?.1.split(',').filter(|block| !block.is_empty());
        let block = blocks.find(|block| sent.get(*block).is_none_or(|call| Some(*call) > read.ret))?;
        Some(format!("the read on line {} returned `{block}`, which nobody had written", read.line))
    })
}

fn unfaithful(done: &[(&Operation, &Value)]) -> Option<String> {
    // Maelstrom records the whole reply.
    let differs = |asked: &Value, answer: &Value| asked != answer && Some(asked) != answer.get("echo");
    let (operation, answer) = done.iter().find(|(operation, answer)| differs(&operation.asked, answer))?;
    Some(format!("`say {}` on line {} returned {answer}", operation.asked, operation.line))
}

/// Finds a count that a client should not have received. Returns `None` if the operations do not count.
fn falling(history: &History) -> Option<Option<String>> {
    let mut counters: Lookup<&Value, Counts> = Lookup::new();
    // The highest count of its lock when each open operation began.
    let mut before: SortedMap<u32, u64> = SortedMap::new();
    let mut moments: Vec<(u32, bool, usize)> = Vec::new();
    for (place, operation) in history.operations.iter().enumerate() {
        moments.push((operation.call, false, place));
        moments.extend(operation.ret.map(|ret| (ret, true, place)));
    }
    moments.sort_unstable();
    for (_, is_return, place) in moments {
        let operation = &history.operations[place];
        let counts = counters.entry(operation.key.as_ref()?).or_default();
        if !is_return {
            before.insert(operation.call, counts.highest());
            continue;
        }
        let End::Done(answer) = &operation.end else { continue };
        let Value::Int(count) = answer else { return None };
        let who = format!("the operation on line {}", operation.line);
        let seen = before.remove(&operation.call).unwrap_or_default();
        if let Err(why) = counts.receive(who, u64::try_from(*count).ok()?, seen) {
            return Some(Some(why));
        }
    }
    Some(None)
}

/// Finds two different answers to the same question. In the answer `n2, n1 in v{n3 left 1}`, the members follow
/// ` in v`.
fn contradiction(done: &[(&Operation, &Value)]) -> Result<Option<String>, BadLine> {
    let mut before: Lookup<(&str, Option<&Value>, &str), (&str, u32)> = Lookup::new();
    for (operation, answer) in done {
        let parts = match answer {
            Value::Text(text) => text.rsplit_once(" in v"),
            _ => None,
        };
        let Some((answer, members)) = parts else {
            let message = format!("{answer} does not name its members: expected an answer such as \"n1, n2 in v{{}}\"");
            return Err(BadLine { line: operation.end_line.unwrap_or(operation.line), message });
        };
        let line = operation.line;
        let question = (operation.f.as_str(), operation.key.as_ref(), members);
        let (other, other_line) = *before.entry(question).or_insert((answer, line));
        if other != answer {
            let key = operation.key.as_ref().map_or(String::new(), |key| format!(" {}", key.name()));
            return Ok(Some(format!(
                "`{}{key}` on line {line} returned {answer}, and on line {other_line} {other}, for the same members",
                operation.f
            )));
        }
    }
    Ok(None)
}
