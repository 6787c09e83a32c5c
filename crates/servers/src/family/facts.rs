//! The facts of the family, and its description.

use super::load::SupportedLoad;
use super::oracle::{Checks, INVARIANTS};
use serde::Serialize;
use splitbrain_core::node::{Family, RequestId};
use splitbrain_core::spec::family::{FactRoles, FactShape, FamilySpec, Invariant, Leadership, fact};
use splitbrain_core::spec::history_check::HistoryCheck;
use splitbrain_core::spec::measure::Measure;
use splitbrain_core::spec::story::{Narrator, Remarks, Setting};
use splitbrain_families::store::linearizable::linearizable_check;
use splitbrain_families::store::measures::{lost_appends_measure, lost_writes_measure, stale_reads_measure};
use splitbrain_families::store::{OPERATIONS, Op, Reply, parse_op};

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
        how: String,
        is_allowed: bool,
    },
    Garbled {
        how: String,
    },
    Undecided {
        why: String,
    },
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
    const HISTORY_CHECKS: &'static [HistoryCheck<Self>] = &[linearizable_check(true)];
    const MEASURES: &'static [Measure<Self>] = &[stale_reads_measure(), lost_writes_measure(), lost_appends_measure()];
    const MEASURED_WITH_READ_BACK: &'static [&'static str] = &["lost-writes", "lost-appends"];

    type Oracle = Checks;
    type Generator = SupportedLoad;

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
        }
    }

    fn can_be_required(_: &Fact) -> bool {
        false
    }

    fn leads(fact: &Fact) -> Option<Leadership> {
        match fact {
            Fact::Elected { term } => Some(Leadership::Begins(*term)),
            Fact::Deposed | Fact::Killed | Fact::Ended { .. } => Some(Leadership::Ends(0)),
            _ => None,
        }
    }

    fn is_progress(op: &Op) -> bool {
        !Self::reads_only(op)
    }

    fn reads_only(op: &Op) -> bool {
        matches!(op, Op::Get(_))
    }

    fn narrator(_: &Setting) -> Box<dyn Narrator<Self>> {
        Remarks::narrator(super::story::remark_on)
    }

    fn parse_op(text: &str) -> Result<Op, String> {
        parse_op(text)
    }
}
