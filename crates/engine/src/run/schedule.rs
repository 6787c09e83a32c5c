//! Schedules: explicit lists of events that replace simulated time and random choices. Golden tests, counterexamples of
//! the exhaustive search, shrunk runs and manual experiments use the same format.
//!
//! | line | effect |
//! |---|---|
//! | `fire n1 election` | a timer that is set expires |
//! | `deliver n1->n3 RequestVote#1` | a message arrives; `#k` counts from 1 per link and kind; repeated: a duplicate |
//! | `drop n2->n1 Vote#1` | a message is lost and can no longer be delivered |
//! | `request n1 c1#1 put k1 5` | a client's request arrives |
//! | `begin c1#1 put k1 5` | a client begins an operation, even if none of its requests ever arrives |
//! | `answer n1 c1#1`, `answer n1 c1#1 2` | the client receives the node's first (second) successful reply |
//! | `fail c1#1` | the client ends the operation, because every attempt was refused |
//! | `give-up c1#1`, `give-up c1#1 7` | the client gives up: the outcome is unknown, and it continues (as process 7) |
//! | `sync n2`, `sync n2 4` | the running sync completes (up to record 4); only if syncs take time |
//! | `sync n2 4 lie` | a false sync: a crash loses its records, unless an honest sync follows |
//! | `crash n3` | a node crashes between two steps |
//! | `crash n3 after-write 1` | a node crashes inside a later step; also `after-send` and `after-effect` |
//! | `crash n3 keeping 2` | the first two unsynced records survive the crash; also possible with `after-…` |
//! | `corrupt n3 5` | a synced record, numbered from the start of the run, will be unreadable at the next start |
//! | `bit-rot n3 7` | the piece of data that this number selects is silently damaged |
//! | `clock n2 1500ms 200ppm` | the node's clock is set to this time and runs this much too fast |
//! | `disarm n3` | cancels a crash inside a later step |
//! | `empty-disk n3` | the disk of a node that is down is replaced by an empty one |
//! | `configure n3 {"batch":1}` | a node that is down gets other values for these keys of `config` |
//! | `order n3 stop` | a server gets the order of a fault; also `action compact` and `flip 7 "wal/*.log"` |
//! | `restart n3` | the node starts from the contents of its disk |
//! | `cut n1,n2->n3`, `heal n1,n2->n3` | messages on these links cannot be delivered until the links heal |
//! | `choose n2 4` | determines the next random choice of the node |
//! | `salt 7` | only as the first line: keys are placed as in a run from this seed; without it, as with seed 0 |
//! | `epoch 2s` | only before the first step: all clocks start at this reading |
//! | `read-back` | the digest and the counters of the report end here; the checks go on |
//!
//! Any line may begin with a time, such as `@150ms `, to which the simulated time advances. Time never goes backward.
//! All nodes start before the first line.
//!
//! An operation with a `begin` line ends only with an `answer`, `fail` or `give-up` line. Replies without an `answer`
//! line are lost on their way to the client. An operation without a `begin` line begins when its first request arrives
//! and ends with the first successful reply. A client has one open operation at a time. If it requests another one, it
//! gives up on the first and continues as a new process.

mod recorded;

use crate::faults::crash_point::CrashPoint;
use crate::observe::trace::MessageName;
pub use crate::run::schedule::recorded::{lines_of_steps, of_recording};
use splitbrain_core::node::order::Order;
use splitbrain_core::node::{Nanos, NodeId, RequestId};
use std::fmt;

/// One line of a schedule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line<O> {
    /// The new simulated time, if the line contains one.
    pub at: Option<Nanos>,
    /// The step.
    pub what: ScheduleStep<O>,
}

/// The step that a line describes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ScheduleStep<O> {
    /// A timer expires. Its name has the format of [`timer_name`].
    Fire(NodeId, String),
    /// A message arrives: sender, receiver, name.
    Deliver(NodeId, NodeId, MessageName),
    /// A message is lost: sender, receiver, name.
    Drop(NodeId, NodeId, MessageName),
    /// A client's request arrives at a node.
    Request(NodeId, RequestId, O),
    /// A client begins an operation.
    Begin(RequestId, O),
    /// A client receives a reply: the node, the request, and the number among the node's successful replies to it, from
    /// 1.
    Answer(NodeId, RequestId, u64),
    /// A client ends an operation for which every attempt was refused.
    Fail(RequestId),
    /// A client gives up on an operation. The line may contain the process number under which the client continues.
    GiveUp(RequestId, Option<u32>),
    /// A sync completes: the node, the last synced record, and whether the disk reports it falsely.
    Sync(NodeId, Option<u64>, bool),
    /// A node crashes, and this number of its unsynced records survives.
    Crash(NodeId, u64),
    /// A node will crash inside a step, and this number of its unsynced records will survive.
    CrashPoint(NodeId, CrashPoint, u64),
    /// A synced record becomes corrupted.
    Corrupt(NodeId, u64),
    /// A clock changes: its new reading, and its deviation in parts per million (positive if too fast).
    Clock(NodeId, Nanos, i64),
    /// An armed crash is disarmed.
    Spare(NodeId),
    /// A node starts again.
    Restart(NodeId),
    /// Links are cut: senders, receivers.
    Cut(Vec<NodeId>, Vec<NodeId>),
    /// Links are healed: senders, receivers.
    Heal(Vec<NodeId>, Vec<NodeId>),
    /// The next random choice of a node is determined.
    Choose(NodeId, u64),
    /// Data of a running node is silently damaged. The number selects it.
    BitRot(NodeId, u64),
    /// The clients begin to read back what they have written.
    ReadBack,
    /// A node that is down gets an empty disk.
    EmptyDisk(NodeId),
    /// A node that is down gets other settings. The text is a JSON object without spaces.
    Configure(NodeId, String),
    /// A fault asks something of the machine of a server.
    Order(NodeId, Order),
    /// Sets the salt with which the nodes place keys.
    Salt(u64),
    /// Sets the reading at which all clocks start.
    Epoch(Nanos),
}

impl<O> ScheduleStep<O> {
    /// Returns the request of a client to which the step refers.
    pub fn request(&self) -> Option<RequestId> {
        match self {
            ScheduleStep::Request(_, request, _)
            | ScheduleStep::Begin(request, _)
            | ScheduleStep::Answer(_, request, _)
            | ScheduleStep::Fail(request)
            | ScheduleStep::GiveUp(request, _) => Some(*request),
            _ => None,
        }
    }
}

/// Returns the name of a timer in a schedule: its debug text in lower case and without spaces.
pub fn timer_name(debug: &str) -> String {
    debug.chars().filter(|c| !c.is_whitespace()).flat_map(char::to_lowercase).collect()
}

fn names(nodes: &[NodeId]) -> String {
    nodes.iter().map(NodeId::to_string).collect::<Vec<_>>().join(",")
}

impl<O: fmt::Display> fmt::Display for Line<O> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(at) = self.at {
            write!(f, "@{at} ")?;
        }
        match &self.what {
            ScheduleStep::Fire(node, timer) => write!(f, "fire {node} {timer}"),
            ScheduleStep::Deliver(from, to, name) => write!(f, "deliver {from}->{to} {}#{}", name.kind, name.number),
            ScheduleStep::Drop(from, to, name) => write!(f, "drop {from}->{to} {}#{}", name.kind, name.number),
            ScheduleStep::Request(node, request, op) => write!(f, "request {node} {request} {op}"),
            ScheduleStep::Begin(request, op) => write!(f, "begin {request} {op}"),
            ScheduleStep::Answer(node, request, 1) => write!(f, "answer {node} {request}"),
            ScheduleStep::Answer(node, request, number) => write!(f, "answer {node} {request} {number}"),
            ScheduleStep::Fail(request) => write!(f, "fail {request}"),
            ScheduleStep::GiveUp(request, None) => write!(f, "give-up {request}"),
            ScheduleStep::GiveUp(request, Some(process)) => write!(f, "give-up {request} {process}"),
            ScheduleStep::Sync(node, None, _) => write!(f, "sync {node}"),
            ScheduleStep::Sync(node, Some(upto), false) => write!(f, "sync {node} {upto}"),
            ScheduleStep::Sync(node, Some(upto), true) => write!(f, "sync {node} {upto} lie"),
            ScheduleStep::Crash(node, 0) => write!(f, "crash {node}"),
            ScheduleStep::Crash(node, kept) => write!(f, "crash {node} keeping {kept}"),
            ScheduleStep::CrashPoint(node, crash_point, 0) => write!(f, "crash {node} after-{crash_point}"),
            ScheduleStep::CrashPoint(node, crash_point, kept) => {
                write!(f, "crash {node} after-{crash_point} keeping {kept}")
            }
            ScheduleStep::Corrupt(node, record) => write!(f, "corrupt {node} {record}"),
            ScheduleStep::Clock(node, reads, ppm) => write!(f, "clock {node} {reads} {ppm}ppm"),
            ScheduleStep::Spare(node) => write!(f, "disarm {node}"),
            ScheduleStep::Restart(node) => write!(f, "restart {node}"),
            ScheduleStep::Cut(from, to) => write!(f, "cut {}->{}", names(from), names(to)),
            ScheduleStep::Heal(from, to) => write!(f, "heal {}->{}", names(from), names(to)),
            ScheduleStep::Choose(node, answer) => write!(f, "choose {node} {answer}"),
            ScheduleStep::BitRot(node, draw) => write!(f, "bit-rot {node} {draw}"),
            ScheduleStep::Order(node, order) => write!(f, "order {node} {order}"),
            ScheduleStep::Salt(salt) => write!(f, "salt {salt}"),
            ScheduleStep::Epoch(reads) => write!(f, "epoch {reads}"),
            ScheduleStep::ReadBack => f.write_str("read-back"),
            ScheduleStep::EmptyDisk(node) => write!(f, "empty-disk {node}"),
            ScheduleStep::Configure(node, change) => write!(f, "configure {node} {change}"),
        }
    }
}

/// Parses one line of a schedule for a cluster of `nodes` nodes.
///
/// # Errors
/// Returns a sentence with the text found and the forms allowed.
pub fn parse_with<O>(text: &str, nodes: u32, parse_op: fn(&str) -> Result<O, String>) -> Result<Line<O>, String> {
    let text = text.trim();
    let (at, rest) = split_time(text)?;
    let (verb, rest) = rest.split_once(' ').unwrap_or((rest, ""));
    let words: Vec<&str> = rest.split_whitespace().collect();
    let node = |word: &str| NodeId::in_cluster(word.parse()?, nodes);
    let what = match (verb, words.as_slice()) {
        ("fire", [id, ..]) if words.len() > 1 => ScheduleStep::Fire(node(id)?, timer_name(&words[1..].concat())),
        ("deliver", [link, name]) => {
            let (from, to, name) = message(link, name, nodes)?;
            ScheduleStep::Deliver(from, to, name)
        }
        ("drop", [link, name]) => {
            let (from, to, name) = message(link, name, nodes)?;
            ScheduleStep::Drop(from, to, name)
        }
        ("request", [id, request, ..]) if words.len() > 2 => {
            ScheduleStep::Request(node(id)?, request.parse()?, parse_op(&words[2..].join(" "))?)
        }
        ("begin", [request, ..]) if words.len() > 1 => {
            ScheduleStep::Begin(request.parse()?, parse_op(&words[1..].join(" "))?)
        }
        ("answer", [id, request]) => ScheduleStep::Answer(node(id)?, request.parse()?, 1),
        ("answer", [id, request, count]) => {
            ScheduleStep::Answer(node(id)?, request.parse()?, from_one(count, "answer")?)
        }
        ("fail", [request]) => ScheduleStep::Fail(request.parse()?),
        ("give-up", [request]) => ScheduleStep::GiveUp(request.parse()?, None),
        ("give-up", [request, process]) => {
            let number = process.parse().map_err(|_| format!("`{process}` is not a process: expected a number"))?;
            ScheduleStep::GiveUp(request.parse()?, Some(number))
        }
        ("sync", [id]) => ScheduleStep::Sync(node(id)?, None, false),
        ("sync", [id, upto]) => ScheduleStep::Sync(node(id)?, Some(number(upto, "record")?), false),
        ("sync", [id, upto, "lie"]) => ScheduleStep::Sync(node(id)?, Some(number(upto, "record")?), true),
        ("crash", [id]) => ScheduleStep::Crash(node(id)?, 0),
        ("crash", [id, "keeping", kept]) => ScheduleStep::Crash(node(id)?, number(kept, "count")?),
        ("crash", [id, after, count]) => ScheduleStep::CrashPoint(node(id)?, crash_point(after, count)?, 0),
        ("crash", [id, after, count, "keeping", kept]) => {
            ScheduleStep::CrashPoint(node(id)?, crash_point(after, count)?, number(kept, "count")?)
        }
        ("corrupt" | "rot", [id, record]) => ScheduleStep::Corrupt(node(id)?, from_one(record, "record")?),
        ("clock", [id, reads, ppm]) => ScheduleStep::Clock(node(id)?, reads.parse()?, parts_per_million(ppm)?),
        ("disarm" | "spare", [id]) => ScheduleStep::Spare(node(id)?),
        ("restart", [id]) => ScheduleStep::Restart(node(id)?),
        ("cut", [sides]) => {
            let (from, to) = both_sides(sides, nodes)?;
            ScheduleStep::Cut(from, to)
        }
        ("heal", [sides]) => {
            let (from, to) = both_sides(sides, nodes)?;
            ScheduleStep::Heal(from, to)
        }
        ("choose", [id, answer]) => ScheduleStep::Choose(node(id)?, number(answer, "choice")?),
        ("bit-rot", [id, draw]) => ScheduleStep::BitRot(node(id)?, number(draw, "draw")?),
        ("salt", [salt]) => ScheduleStep::Salt(number(salt, "salt")?),
        ("epoch", [reads]) => ScheduleStep::Epoch(reads.parse()?),
        ("read-back", []) => ScheduleStep::ReadBack,
        ("empty-disk", [id]) => ScheduleStep::EmptyDisk(node(id)?),
        ("configure", [id, _, ..]) => ScheduleStep::Configure(node(id)?, change(&rest.trim_start()[id.len()..])?),
        ("order", [id, _, ..]) => ScheduleStep::Order(node(id)?, rest.trim_start()[id.len()..].trim_start().parse()?),
        _ => return Err(unreadable(text)),
    };
    Ok(Line { at, what })
}

/// Splits a line into its time, if it has one, and what happens.
fn split_time(text: &str) -> Result<(Option<Nanos>, &str), String> {
    let Some(timed) = text.strip_prefix('@') else { return Ok((None, text)) };
    let (at, rest) = timed.split_once(' ').ok_or_else(|| format!("nothing happens in `{text}`"))?;
    Ok((Some(at.parse()?), rest.trim_start()))
}

fn unreadable(text: &str) -> String {
    format!(
        "`{text}` is not a line of a schedule: expected `fire n1 election`, `deliver n1->n3 RequestVote#1`, \
         `drop n2->n1 Vote#1`, `request n1 c1#1 …`, `begin c1#1 …`, `answer n1 c1#1`, `fail c1#1`, `give-up c1#1`, \
         `sync n2`, `sync n2 4 lie`, `crash n3`, \
         `crash n3 after-write 1`, `crash n3 keeping 2`, `disarm n3`, `restart n3`, `corrupt n3 5`, \
         `empty-disk n3`, `configure n3 {{…}}`, `order n3 stop`, `salt 7`, `epoch 2s`, \
         `bit-rot n3 7`, `clock n2 1500ms 200ppm`, `cut n1->n2,n3`, `heal n1->n2,n3`, `choose n2 4` or `read-back`"
    )
}

fn change(text: &str) -> Result<String, String> {
    match serde_json::from_str(text) {
        Ok(keys @ serde_json::Value::Object(_)) => Ok(keys.to_string()),
        _ => Err(format!(
            "`{}` is not a change of settings: expected a JSON object such as {{\"batch\":1}}",
            text.trim()
        )),
    }
}

fn number(word: &str, what: &str) -> Result<u64, String> {
    word.parse().map_err(|_| format!("`{word}` is not a valid {what}: expected a whole number"))
}

fn from_one(word: &str, what: &str) -> Result<u64, String> {
    match number(word, what)? {
        0 => Err(format!("there is no {what} 0: they are counted from 1")),
        number => Ok(number),
    }
}

fn parts_per_million(word: &str) -> Result<i64, String> {
    let number = word.strip_suffix("ppm").and_then(|number| number.parse().ok());
    number.ok_or_else(|| format!("`{word}` is not a drift: expected parts per million, such as `200ppm`"))
}

fn crash_point(after: &str, count: &str) -> Result<CrashPoint, String> {
    let number: u32 = count.parse().unwrap_or(0);
    if number == 0 {
        return Err(format!("`{count}` is not a count: expected a whole number from 1"));
    }
    match after {
        "after-write" => Ok(CrashPoint::Writes(number)),
        "after-send" => Ok(CrashPoint::Sends(number)),
        "after-effect" => Ok(CrashPoint::Effects(number)),
        other => {
            Err(format!("`{other}` is not a place in a step: expected `after-write`, `after-send` or `after-effect`"))
        }
    }
}

fn both_sides(text: &str, nodes: u32) -> Result<(Vec<NodeId>, Vec<NodeId>), String> {
    let wrong = || format!("`{text}` names no links: expected `n1,n2->n3`");
    let (from, to) = text.split_once("->").ok_or_else(wrong)?;
    let side = |names: &str| {
        names.split(',').map(|name| NodeId::in_cluster(name.parse()?, nodes)).collect::<Result<Vec<_>, _>>()
    };
    Ok((side(from)?, side(to)?))
}

fn message(link: &str, name: &str, nodes: u32) -> Result<(NodeId, NodeId, MessageName), String> {
    let (from, to) = both_sides(link, nodes)?;
    let ([from], [to]) = (from.as_slice(), to.as_slice()) else {
        return Err(format!("`{link}` is not a link: expected `n1->n3`"));
    };
    let wrong = || format!("`{name}` is not the name of a message: expected its kind and number, such as `Vote#1`");
    let (kind, count) = name.split_once('#').ok_or_else(wrong)?;
    let number: u64 = count.parse().ok().filter(|n| *n > 0).ok_or_else(wrong)?;
    Ok((*from, *to, MessageName { kind: kind.to_owned(), number }))
}

#[cfg(test)]
mod tests;
