//! The operations of all workloads and their results, with their text in scripts and reports.

use crate::config::TestCommand;
use serde::Serialize;
use serde_json::Value;
use splitbrain_core::node::{ClientId, Nanos, NodeId, debug_is_display};
use splitbrain_families::store::{self, Key};
use std::fmt;

/// The accounts of a bank have the numbers below this one. Each has 100 at first.
pub const ACCOUNTS: u32 = 8;

#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Op {
    pub call: Call,
    /// For a final read, the server that must answer.
    pub finally_at: Option<NodeId>,
}

#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Call {
    Store(store::Op),
    Txn(Vec<Step>),
    /// Reads a set or a counter, or without a key all accounts.
    Read(Option<Key>),
    Add(Key, u64),
    Enqueue(Key, u64),
    Dequeue(Key),
    Drain(Key),
    Transfer {
        from: u32,
        to: u32,
        amount: u64,
    },
    Acquire(Lease),
    Renew(Lease),
    Release(Lease),
    Write(Key, u64),
    Remove(Key),
    /// Takes the next events of a client's watch.
    Watch(ClientId),
    /// Opens that watch again, some revisions earlier.
    Resume {
        watcher: ClientId,
        back: u64,
    },

    /// Asks which test commands this run has.
    List,
    /// Runs a test command. The number decides its random bytes.
    Run {
        name: String,
        number: u64,
    },
    /// Does nothing until the faults are over.
    Wait,
    /// Runs the last test command, unless another client has done so.
    Finish,
}

/// A part of a transaction.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub enum Step {
    Read(Key),
    Append(Key, u64),
    Write(Key, u64),
}

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct Lease {
    pub key: Key,
    /// Each attempt to acquire a lock has a new one.
    pub holder: u64,
    pub ttl: Nanos,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(untagged)]
pub enum Reply {
    Store(store::Reply),
    Done,
    /// The result in Jepsen's notation.
    Value(Value),
    Events(Batch),
    Commands(Vec<TestCommand>),
    /// The server of a final read names another one, or has damaged files. It need not answer.
    Excused,
}

impl Reply {
    /// Returns whether the condition of a write was not met, so that it has changed nothing.
    pub fn is_refusal(&self) -> bool {
        matches!(self, Reply::Store(store::Reply::Swapped(false)) | Reply::Value(Value::Bool(false) | Value::Null))
    }
}

/// What a watch has delivered in one call.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Batch {
    pub server: NodeId,
    pub from: u64,
    /// Whether the stream has delivered nothing before.
    pub is_resumed: bool,
    /// The oldest revision that is left, if the server has refused the watch.
    pub compacted: Option<u64>,
    pub events: Vec<Change>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Change {
    pub revision: u64,
    pub key: String,
    pub value: Option<u64>,
}

impl Batch {
    /// Returns the revision at which the watcher goes on.
    pub fn next(&self) -> u64 {
        self.events.iter().map(|event| event.revision + 1).chain(self.compacted).fold(self.from, u64::max)
    }
}

impl Step {
    pub fn verb(self) -> &'static str {
        match self {
            Step::Read(_) => "r",
            Step::Append(..) => "append",
            Step::Write(..) => "w",
        }
    }

    pub fn key(self) -> Key {
        let (Step::Read(key) | Step::Append(key, _) | Step::Write(key, _)) = self;
        key
    }

    pub fn written(self) -> Option<u64> {
        if let Step::Append(_, value) | Step::Write(_, value) = self { Some(value) } else { None }
    }
}

impl Call {
    pub fn reads_only(&self) -> bool {
        match self {
            Call::Txn(steps) => steps.iter().all(|step| step.written().is_none()),
            Call::Store(op) => matches!(op, store::Op::Get(_)),
            other => matches!(other, Call::Read(_) | Call::Watch(_) | Call::Resume { .. }),
        }
    }

    pub fn watcher(&self) -> Option<ClientId> {
        if let Call::Watch(watcher) | Call::Resume { watcher, .. } = self { Some(*watcher) } else { None }
    }

    fn parse(text: &str) -> Option<Call> {
        let number = |word: &str| word.parse::<u32>().ok().map(u64::from);
        let account = |word: &str| word.parse().ok().filter(|account| *account < ACCOUNTS);
        let lease = |key: &str, holder, ttl: &str| {
            Some(Lease { key: key.parse().ok()?, holder: number(holder)?, ttl: ttl.parse().ok()? })
        };
        let step = |text: &str| match text.split_whitespace().collect::<Vec<_>>()[..] {
            ["r", key] => Some(Step::Read(key.parse().ok()?)),
            ["append", key, value] => Some(Step::Append(key.parse().ok()?, number(value)?)),
            ["w", key, value] => Some(Step::Write(key.parse().ok()?, number(value)?)),
            _ => None,
        };

        Some(match text.split_whitespace().collect::<Vec<_>>()[..] {
            ["txn", ref steps @ ..] => Call::Txn(steps.join(" ").split(',').map(step).collect::<Option<_>>()?),
            ["read"] => Call::Read(None),
            ["read", key] => Call::Read(Some(key.parse().ok()?)),
            ["add", key, value] => Call::Add(key.parse().ok()?, number(value)?),
            ["enqueue", key, value] => Call::Enqueue(key.parse().ok()?, number(value)?),
            ["dequeue", key] => Call::Dequeue(key.parse().ok()?),
            ["drain", key] => Call::Drain(key.parse().ok()?),
            ["transfer", amount, "from", from, "to", to] => {
                Call::Transfer { from: account(from)?, to: account(to)?, amount: number(amount)? }
            }
            ["acquire", key, "as", holder, "for", ttl] => Call::Acquire(lease(key, holder, ttl)?),
            ["renew", key, "as", holder, "for", ttl] => Call::Renew(lease(key, holder, ttl)?),
            ["release", key, "as", holder] => Call::Release(lease(key, holder, "0s")?),
            ["write", key, value] => Call::Write(key.parse().ok()?, number(value)?),
            ["remove", key] => Call::Remove(key.parse().ok()?),
            ["watch", watcher] => Call::Watch(watcher.parse().ok()?),
            ["resume", watcher, "back", back] => Call::Resume { watcher: watcher.parse().ok()?, back: number(back)? },
            ["list"] => Call::List,
            ["run", name] => Call::Run { name: name.to_owned(), number: 0 },
            ["run", ref name @ .., last] => Call::Run { name: name.join(" "), number: number(last)? },
            ["wait"] => Call::Wait,
            ["finish"] => Call::Finish,
            _ => Call::Store(store::parse_op(text).ok()?),
        })
    }
}

const EXAMPLES: [&str; 23] = [
    "get k1",
    "put k1 5",
    "delete k1",
    "append k1 5",
    "cas k1 5 6",
    "txn r k1, append k2 5, w k3 6",
    "read k1",
    "add k1 5",
    "enqueue k1 5",
    "dequeue k1",
    "drain k1",
    "transfer 5 from 0 to 7",
    "acquire k1 as 1 for 5s",
    "renew k1 as 1 for 5s",
    "release k1 as 1",
    "write k1 5",
    "remove k1",
    "watch c1",
    "resume c1 back 3",
    "list",
    "run anytime_check.py 1",
    "wait",
    "finish",
];
const FINALLY_AT: &str = " finally at ";

impl Op {
    pub fn parse(text: &str) -> Result<Op, String> {
        let (call, finally_at) = match text.split_once(FINALLY_AT) {
            Some((call, node)) => (call, Some(node.parse()?)),
            None => (text, None),
        };
        let Some(call) = Call::parse(call) else {
            let alike = EXAMPLES.iter().find(|example| example.split(' ').next() == text.split(' ').next());
            return Err(format!(
                "`{text}` is not an operation: expected one such as `{}`",
                alike.unwrap_or(&EXAMPLES[0])
            ));
        };

        let reads_one = call.reads_only() && !matches!(&call, Call::Txn(steps) if steps.len() > 1);
        if finally_at.is_some() && !reads_one && !matches!(call, Call::Drain(_)) {
            return Err(format!("`{text}` is not a final read: expected a read of one key before `finally`"));
        }
        Ok(Op { call, finally_at })
    }
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.call {
            Call::Store(op) => write!(f, "{op}"),
            Call::Txn(steps) => write!(f, "txn {}", steps.iter().map(Step::to_string).collect::<Vec<_>>().join(", ")),
            Call::Read(None) => f.write_str("read"),
            Call::Read(Some(key)) => write!(f, "read {key}"),
            Call::Add(key, value) => write!(f, "add {key} {value}"),
            Call::Enqueue(key, value) => write!(f, "enqueue {key} {value}"),
            Call::Dequeue(key) => write!(f, "dequeue {key}"),
            Call::Drain(key) => write!(f, "drain {key}"),
            Call::Transfer { from, to, amount } => write!(f, "transfer {amount} from {from} to {to}"),
            Call::Acquire(Lease { key, holder, ttl }) => write!(f, "acquire {key} as {holder} for {ttl}"),
            Call::Renew(Lease { key, holder, ttl }) => write!(f, "renew {key} as {holder} for {ttl}"),
            Call::Release(Lease { key, holder, .. }) => write!(f, "release {key} as {holder}"),
            Call::Write(key, value) => write!(f, "write {key} {value}"),
            Call::Remove(key) => write!(f, "remove {key}"),
            Call::Watch(watcher) => write!(f, "watch {watcher}"),
            Call::Resume { watcher, back } => write!(f, "resume {watcher} back {back}"),
            Call::List => f.write_str("list"),
            Call::Run { name, number } => write!(f, "run {name} {number}"),
            Call::Wait => f.write_str("wait"),
            Call::Finish => f.write_str("finish"),
        }?;
        self.finally_at.map_or(Ok(()), |node| write!(f, "{FINALLY_AT}{node}"))
    }
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.verb(), self.key())?;
        self.written().map_or(Ok(()), |value| write!(f, " {value}"))
    }
}

impl fmt::Display for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Reply::Store(reply) => write!(f, "{reply}"),
            Reply::Done => f.write_str("ok"),
            Reply::Value(value) => f.write_str(&value.to_string().replace('"', "").replace(',', " ")),
            Reply::Events(Batch { from, compacted: Some(oldest), .. }) => {
                write!(f, "from {from}: compacted up to {oldest}")
            }
            Reply::Events(Batch { from, events, .. }) => {
                write!(f, "from {from}: revisions {:?}", events.iter().map(|event| event.revision).collect::<Vec<_>>())
            }
            Reply::Commands(commands) => write!(f, "{:?}", commands.iter().map(|one| &one.name).collect::<Vec<_>>()),
            Reply::Excused => f.write_str("ask another node"),
        }
    }
}

debug_is_display!(Op);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_script_keeps_every_operation() {
        for text in EXAMPLES.into_iter().chain(["read finally at n2", "drain k1 finally at n1", "run a b 7"]) {
            assert_eq!(Op::parse(text).unwrap().to_string(), text);
        }
        for text in ["txn", "txn r", "transfer 1 from 0 to 8", "add k1 1 finally at n1", "txn r k1, r k2 finally at n1"]
        {
            assert!(Op::parse(text).is_err_and(|why| why.contains(text)), "{text}");
        }
    }
}
