//! The facts of the family, and its description.

use super::load::Load;
use super::oracle::{Checks, INVARIANTS};
use super::{Op, Reply, Settings, export, history, rounds, store};
use serde::Serialize;
use serde_json::{Map, Value};
use splitbrain_core::node::{Family, Nanos, RequestId, SortedSet};
use splitbrain_core::programs::external::LogLine;
use splitbrain_core::programs::machines::Machines;
use splitbrain_core::spec::evidence::Evidence;
use splitbrain_core::spec::family::{FactRoles, FactShape, FamilySpec, Invariant, Leadership, fact};
use splitbrain_core::spec::history::{History, Stage};
use splitbrain_core::spec::history_check::HistoryCheck;
use splitbrain_core::spec::measure::Measure;
use splitbrain_core::spec::sometimes::PropertyKind;
use splitbrain_core::spec::story::{Narrator, Remarks, Setting};
use splitbrain_families::store::OPERATIONS;

/// The problem: real servers act as one store.
#[derive(Clone, Copy, Debug)]
pub struct Servers;

impl Family for Servers {
    type Op = Op;
    type Reply = Reply;
    type Fact = Fact;
}

/// See [`SHAPES`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Fact {
    Ready,
    Acknowledged {
        request: RequestId,
    },
    Elected {
        term: u64,
    },
    Deposed,
    Stored {
        entry: String,
    },
    Committed {
        entry: String,
    },
    Logged {
        name: String,
    },
    Killed,
    /// A server may end after an error of its disk.
    Ended {
        how: Evidence,
        is_allowed: bool,
    },
    Garbled {
        how: Evidence,
    },
    Undecided {
        why: String,
    },
    /// `failure` completes a sentence about the node.
    Asserted {
        name: String,
        kind: PropertyKind,
        is_true: bool,
        failure: Option<String>,
    },
    Stopping,
    Stopped,
    Acting {
        action: &'static str,
    },
    /// `failure` says how the command has ended.
    Acted {
        action: &'static str,
        succeeds: bool,
        failure: Option<String>,
    },
    Damaged {
        how: String,
    },
    Quiet {
        length: Nanos,
    },
    Started {
        command: String,
    },
    /// `how` completes a sentence about the server.
    StoppedBadly {
        how: String,
    },
    Excused {
        command: String,
    },
    /// A line of the program or its machine, for the trace.
    #[serde(skip)]
    Printed(LogLine),
}

impl From<LogLine> for Fact {
    fn from(line: LogLine) -> Self {
        Fact::Printed(line)
    }
}

const fn shape(name: &'static str, fields: &'static [&'static str], about: &'static str) -> FactShape {
    FactShape { about, ..fact(name, fields) }
}

const SHAPES: &[FactShape] = &[
    shape("Ready", &[], "The server meets its condition `ready`."),
    shape("Acknowledged", &["request"], "A driver has answered `ok`."),
    shape("Elected", &["term"], "A log line matches `facts.leader`. Its group is the term, or else that is 1."),
    shape("Deposed", &[], "A log line of a leader matches `facts.follower`."),
    shape("Stored", &["entry"], "A log line matches `facts.stored`."),
    shape("Committed", &["entry"], "A log line matches `facts.committed`."),
    shape("Logged", &["name"], "A log line matches the pattern with this name."),
    shape("Killed", &[], "The fault `kill` has ended the server."),
    shape("Ended", &[], "The server has ended by itself."),
    shape("Garbled", &[], "A read has returned something that is not a list of numbers."),
    shape("Undecided", &[], "A program cannot be simulated, or a driver has failed."),
    shape("Asserted", &["name", "is_true"], "A program has declared an assertion, or has got a new result for it."),
    shape("Stopping", &[], "The server has got the signal of the fault `stop`."),
    shape("Stopped", &[], "The server has ended after that, or after an action has removed it."),
    shape("Acting", &["action"], "An action has begun."),
    shape("Acted", &["action", "succeeds"], "An action has ended."),
    shape("Damaged", &[], "The fault `damage` has changed a file."),
    shape("Quiet", &[], "A program has asked for a time without faults."),
    shape("Started", &["command"], "A test command has begun."),
    shape("StoppedBadly", &[], "After its signal, the server has exited with an error, or has had to be killed."),
    shape("Excused", &["command"], "A test command has failed after an error of the disk in one of its own calls."),
];

impl FamilySpec for Servers {
    const NAME: &'static str = "real-store";
    const ABOUT: &'static str = "unmodified servers act as one store for their clients";
    const INVARIANTS: &'static [Invariant] = INVARIANTS;
    const FACTS: &'static [FactShape] = SHAPES;
    const OPERATIONS: &'static [&'static str] = OPERATIONS;
    const PROVING: &'static [&'static str] = &["put", "delete", "append", "cas"];
    const RETRIES: bool = false;
    const HAS_LEADERS: bool = true;
    const READS_TIME: bool = true;
    const FACT_ROLES: FactRoles =
        FactRoles { append: Some("Acknowledged"), promise: Some("Acknowledged"), lead: Some("Elected"), suspect: None };
    const HISTORY_CHECKS: &'static [HistoryCheck<Self>] = history::CHECKS;
    const MEASURES: &'static [Measure<Self>] = store::MEASURES;
    const MEASURED_WITH_READ_BACK: &'static [&'static str] = &["lost-writes", "lost-appends"];
    const MACHINES: Option<Machines<Self>> = Some(Machines {
        quiet_period: |fact| if let Fact::Quiet { length } = fact { Some(*length) } else { None },
        next_round: rounds::next_round,
    });

    type Oracle = Checks;
    type Generator = Load;

    fn fact_kind(fact: &Fact) -> usize {
        match fact {
            Fact::Ready => 0,
            Fact::Acknowledged { .. } => 1,
            Fact::Elected { .. } => 2,
            Fact::Deposed => 3,
            Fact::Stored { .. } => 4,
            Fact::Committed { .. } => 5,
            Fact::Logged { .. } => 6,
            Fact::Killed => 7,
            Fact::Ended { .. } => 8,
            Fact::Garbled { .. } => 9,
            Fact::Undecided { .. } => 10,
            Fact::Asserted { .. } => 11,
            Fact::Stopping => 12,
            Fact::Stopped => 13,
            Fact::Acting { .. } => 14,
            Fact::Acted { .. } => 15,
            Fact::Damaged { .. } => 16,
            Fact::Quiet { .. } => 17,
            Fact::Started { .. } => 18,
            Fact::StoppedBadly { .. } => 19,
            Fact::Excused { .. } => 20,
            Fact::Printed(_) => unreachable!("only the trace gets lines"),
        }
    }

    fn is_annotation(fact: &Fact) -> bool {
        matches!(fact, Fact::StoppedBadly { .. } | Fact::Excused { .. })
    }

    fn can_be_required(_: &Fact) -> bool {
        false
    }

    fn leads(fact: &Fact) -> Option<Leadership> {
        match fact {
            Fact::Elected { term } => Some(Leadership::Begins(*term)),
            Fact::Deposed | Fact::Killed | Fact::Stopped | Fact::Ended { .. } => Some(Leadership::Ends(0)),
            _ => None,
        }
    }

    fn is_progress(op: &Op) -> bool {
        !Self::reads_only(op)
    }

    fn reads_only(op: &Op) -> bool {
        op.call.reads_only()
    }

    fn applies(check: &str, config: Option<&Value>, _: bool) -> bool {
        config.is_some_and(|config| Settings::read(config).applies(check))
    }

    fn counted(history: &History<Self>, _: Option<&Value>) -> Vec<(&'static str, u64)> {
        let answered = history.iter().filter(|event| matches!(&event.stage, Stage::Ok(own) if *own != Reply::Excused));
        let servers: SortedSet<_> = answered.filter_map(|event| event.op.finally_at).collect();
        Vec::from_iter((!servers.is_empty()).then_some(("servers that answered final reads", servers.len() as u64)))
    }

    fn exported(op: &Op, reply: Option<&Reply>) -> Option<Map<String, Value>> {
        Some(export::exported(op, reply))
    }

    fn exported_model(config: Option<&Value>) -> Option<&'static str> {
        Settings::read(config?).exported_model()
    }

    fn narrator(_: &Setting) -> Box<dyn Narrator<Self>> {
        Remarks::narrator(super::story::remark_on)
    }

    fn parse_op(text: &str) -> Result<Op, String> {
        Op::parse(text)
    }
    fn check_request(op: &Op) -> Result<(), String> {
        match op.finally_at {
            Some(_) => Err(format!("`{op}` is only for the end of a run: expected it without `finally at`")),
            None => Ok(()),
        }
    }
}
