//! The checks of the clients' history: one for each consistency model, and one for locks.

use super::SharedObjects;
use super::load::{GUARDED, KEYS_PER_LOCK};
use splitbrain_consistency::weak::{self, Budget, Ending, Model, Record, Registers, Timestamp, Verdict};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::SortedMap;
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::family::invariant;
use splitbrain_core::spec::history::{History, Stage};
use splitbrain_core::spec::history_check::{Checked, Failure, HistoryCheck};
use splitbrain_families::store::sessions::{Action, Reply};
use splitbrain_families::store::{Element, Key};

macro_rules! models {
    ($($model:ident),+) => {
        /// The consistency models that are checks of the family, starting with the strongest.
        const MODELS: &[Model] = &[$(Model::$model),+];

        pub(super) const CHECKS: &[HistoryCheck<SharedObjects>] = &[
            $(HistoryCheck {
                invariant: invariant(Model::$model.name(), Model::$model.meaning(), Model::$model.source()),
                guaranteed: true,
                check: |history| Prepared::new(history).check(Model::$model),
            },)+
            EVENTUAL,
            MUTUAL_EXCLUSION,
        ];
    };
}

models!(
    Linearizable,
    Sequential,
    CausalMemory,
    CausalConvergence,
    Causal,
    Pram,
    ReadYourWrites,
    WritesFollowReads,
    MonotonicWrites,
    MonotonicReads
);

const EVENTUAL: HistoryCheck<SharedObjects> = HistoryCheck {
    invariant: invariant("eventual", "after the last update, all replicas return the same values", "Vogels 2009"),
    guaranteed: true,
    check: final_reads_agree,
};

const MUTUAL_EXCLUSION: HistoryCheck<SharedObjects> = HistoryCheck {
    invariant: invariant(
        "mutual-exclusion",
        "no two critical sections replace the same value of the guarded register",
        "Peterson 1981; Sewell et al. 2010 (x86-TSO)",
    ),
    guaranteed: true,
    check: sections_take_turns,
};

/// Returns the checks of consistency that do not follow from the promised ones.
pub fn checks_except(promised: &[&str]) -> Vec<&'static str> {
    let follows = |model: Model| MODELS.iter().any(|given| promised.contains(&given.name()) && given.implies(model));
    let mut others: Vec<_> = MODELS.iter().filter(|model| !follows(**model)).map(|model| model.name()).collect();
    if !promised.contains(&"eventual") && !follows(Model::CausalConvergence) {
        others.extend(["eventual", "strong-convergence"]);
    }
    others
}

/// Converts the reads and writes. Their lines are those of the exported history.
fn records(history: &History<SharedObjects>) -> Vec<Record> {
    let (mut records, mut open) = (Vec::<Record>::new(), SortedMap::new());
    for (place, event) in history.iter().enumerate() {
        let Some((key, written)) = event.op.action.on_register() else { continue };
        let moment = Timestamp { place: place as u64, time: i64::try_from(event.time.0).ok() };
        match (&event.stage, open.remove(&event.process)) {
            (Stage::Invoke, _) => {
                open.insert(event.process, records.len());
                let action =
                    written.map_or(weak::Action::Read(None), |value| weak::Action::Write(Some(value.to_string())));
                let (process, line) = (event.process.into(), place as u32 + 1);
                records.push(Record { process, key: key.to_string(), action, call: moment, end: Ending::Open, line });
            }
            (Stage::Ok(reply), Some(index)) => {
                records[index].end = Ending::Returned(moment);
                if let weak::Action::Read(value) = &mut records[index].action {
                    *value = reply.values().first().map(ToString::to_string);
                }
            }
            (Stage::Fail, Some(index)) => records[index].end = Ending::Failed,
            (Stage::Info, _) | (_, None) => {}
        }
    }
    records
}

/// Returns a function that runs one of the [`CHECKS`]. The models prepare the history only once.
pub(super) fn checker(history: &History<SharedObjects>) -> impl FnMut(usize) -> Checked {
    let mut prepared = None;
    move |place| match MODELS.get(place) {
        Some(model) => prepared.get_or_insert_with(|| Prepared::new(history)).check(*model),
        None => (CHECKS[place].check)(history),
    }
}

/// What the checks of all models need to know about a history.
struct Prepared {
    registers: Registers,
    events: usize,
    reads: u64,
    is_linearizable: bool,
}

impl Prepared {
    fn new(history: &History<SharedObjects>) -> Self {
        let records = records(history);
        let is_read =
            |record: &&Record| matches!((&record.action, record.end), (weak::Action::Read(_), Ending::Returned(_)));
        let reads = records.iter().filter(is_read).count() as u64;

        let registers = Registers::new(&records);
        let is_linearizable = weak::check(Model::Linearizable, &registers, &Budget::default()) == Verdict::Holds;
        Prepared { registers, events: history.len(), reads, is_linearizable }
    }

    fn check(&self, model: Model) -> Checked {
        let check = |model| weak::check(model, &self.registers, &Budget::default());
        // Linearizability is quick to decide and implies all other models.
        let verdict = if self.is_linearizable { Verdict::Holds } else { check(model) };

        // A weaker model can cost more: causal memory needs a view for each process, and each timeout starts a process.
        let mut stronger = MODELS.iter().filter(|other| **other != model && other.implies(model));
        let verdict = match verdict {
            Verdict::Holds => Ok(()),
            Verdict::Undecided(_) if stronger.any(|other| check(*other) == Verdict::Holds) => Ok(()),
            Verdict::Undecided(why) => Err(Failure::Undecided(why)),
            Verdict::Violated(violation) => {
                let story: Vec<&str> = violation.story.iter().map(|line| line.trim()).collect();
                let last = violation.lines.last().map_or(self.events, |line| *line as usize) - 1;
                Err(Failure::Refuted(evidence!(format!("{:?}", violation.pattern), "{}", story.join("; ")), last))
            }
        };
        Checked { count: self.reads, verdict }
    }
}

/// Compares each final read with the one before it.
fn final_reads_agree(history: &History<SharedObjects>) -> Checked {
    let mut unknown: SortedMap<Key, Vec<Action>> = SortedMap::new();
    for event in history.iter().filter(|event| event.stage == Stage::Info) {
        if let Some(key) = event.op.action.key() {
            unknown.entry(key).or_default().push(event.op.action);
        }
    }

    let mut previous = None;
    let mut count = 0;
    for (place, event) in history.iter().enumerate() {
        let Stage::Ok(Reply::All(other)) = &event.stage else { continue };
        let Some(one) = previous.replace(other) else { continue };
        for key in one.keys().chain(other.keys()) {
            count += 1;
            let [one, other] = [one, other].map(|all| all.get(key).map_or(&[][..], Vec::as_slice));
            if one != other && !unknown.get(key).is_some_and(|late| can_explain(late, one, other)) {
                let evidence = evidence!(
                    "reads-differ",
                    "after the last update, {key} is {one:?} at one node and {other:?} at another"
                );
                return Checked { count, verdict: Err(Failure::Refuted(evidence, place)) };
            }
        }
    }
    Checked { count, verdict: Ok(()) }
}

/// Returns whether updates of unknown outcome can explain two different values of their key. Such an update may arrive
/// between two final reads.
fn can_explain(late: &[Action], one: &[Element], other: &[Element]) -> bool {
    let arguments = || late.iter().filter_map(|action| action.element());
    let is_late = |element: &Element| arguments().any(|argument| argument == *element);
    let mut differing = one.iter().chain(other).filter(|element| one.contains(element) != other.contains(element));

    match late.first() {
        Some(Action::Increment(..)) => {
            let sum = |value: &[Element]| value.first().map_or(0, |sum| sum.0);
            sum(one).abs_diff(sum(other)) <= arguments().map(|by| by.0).sum()
        }
        Some(Action::Add(..) | Action::Remove(..)) => differing.all(is_late),
        // One of the two nodes shows the late write itself.
        Some(Action::Store(_) | Action::TestAndSet(..)) => differing.any(is_late),
        Some(Action::FinalRead) | None => false,
    }
}

fn sections_take_turns(history: &History<SharedObjects>) -> Checked {
    let (mut read, mut replaced) = (SortedMap::new(), Lookup::new());
    for (place, event) in history.iter().enumerate() {
        let guarded = event.op.action.on_register().filter(|(key, _)| key.0 % KEYS_PER_LOCK == GUARDED);
        let (Some((key, written)), Stage::Ok(reply)) = (guarded, &event.stage) else { continue };
        if written.is_none() {
            read.insert(event.process, reply.values());
        } else if let Some(old) = read.remove(&event.process)
            && let Some(other) = replaced.insert((key, old), event.request)
        {
            let evidence = evidence!(
                "two-holders",
                "{other} and {} both replaced {old:?} in {key} while they held its lock",
                event.request
            );
            return Checked { count: replaced.len() as u64, verdict: Err(Failure::Refuted(evidence, place)) };
        }
    }
    Checked { count: replaced.len() as u64, verdict: Ok(()) }
}
