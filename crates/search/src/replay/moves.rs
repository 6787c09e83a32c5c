//! Changes of a stored scenario that need no knowledge of its runs.

use serde::{Deserialize, Serialize};
use splitbrain_core::node::failpoints::{CALLED_BY, FailpointAction, Side};
use splitbrain_core::node::{Nanos, Span};
use splitbrain_engine::faults::declared::{Failpoint, Fault, Kind};
use splitbrain_scenario::{Runnable, ScenarioFile, SyncTime};
use std::collections::BTreeMap;

/// The number of later calls to which a failpoint moves, in each of its forms.
const CALLS: u32 = 6;

/// The values of `choice` that leave nothing, only data, only names, and all changes but one; the last two for both
/// file systems.
pub const DISKS: [u32; 6] = [0, 1, 2, 3, 10, 11];

/// The factor by which the load grows.
const CROWDING: u64 = 4;

/// A failpoint at another call.
#[derive(Clone, Copy)]
pub struct Move {
    /// Its index among the faults.
    pub index: usize,
    /// Whether it keeps neither the call, the file nor the function of the stored one.
    pub is_anywhere: bool,
}

/// What the clients of a scenario ask for. A hunt varies that, and a wrong fix may be right for one key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Requests {
    keys: u32,
    mix: BTreeMap<String, u32>,
}

impl Requests {
    /// Returns those of a scenario of servers. No other search uses them.
    pub fn of(ready: &dyn Runnable) -> Option<Requests> {
        let workload = &ready.scenario().file.workload;
        ready.kind().has_places.then(|| Requests { keys: workload.keys, mix: workload.mix.clone() })
    }
}

fn is_on_any_file(failpoint: &Failpoint) -> bool {
    failpoint.file.as_deref() == Some("*") && failpoint.function.is_none()
}

/// Returns the scenario with its final reads right after its last fault, before clients overwrite what that has lost.
pub fn ending_at_last_fault(file: &ScenarioFile) -> Option<ScenarioFile> {
    let start = |fault: &Fault| fault.timing.at.filter(|_| !matches!(fault.kind, Kind::Failpoint(_)));
    let last =
        file.faults.iter().map(|fault| Some(start(fault)?.max)).collect::<Option<Vec<_>>>()?.into_iter().max()?;

    let mut file = file.clone();
    (file.run.length, file.run.after_faults) = (last + Nanos::from_millis(1), Some(Nanos::ZERO));
    file.workload.script.is_none().then_some(file)
}

/// Returns the scenario with another load, which depends on the seed: with the requests that the user has `written`,
/// with shorter pauses of its clients, or with slower syncs too. The last two let requests overlap more often, also in
/// what a wrong fix has left of a race.
pub fn with_other_load(
    file: &ScenarioFile,
    written: Option<&Requests>,
    seed: u64,
    timeout: Nanos,
) -> Option<ScenarioFile> {
    if file.workload.script.is_some() {
        return None;
    }
    let mut file = file.clone();
    if seed.is_multiple_of(3) {
        let Requests { keys, mix } =
            written.filter(|it| (it.keys, &it.mix) != (file.workload.keys, &file.workload.mix))?;
        (file.workload.keys, file.workload.mix) = (*keys, mix.clone());
        return Some(file);
    }

    let scaled = |Span { min, max }: Span, scale: &dyn Fn(Nanos) -> Nanos| Span::new(scale(min), scale(max));
    file.workload.think = scaled(file.workload.think, &|time| Nanos(time.0 / CROWDING));
    if seed % 3 == 2 {
        let slower = |time: Nanos| (time * CROWDING).min(Nanos(timeout.0 / 10)).max(time);
        file.disk.sync = SyncTime::Within(scaled(file.disk.sync.span(), &slower));
    }
    Some(file)
}

/// Returns the scenario with one failpoint at another call. The nearest are first.
pub fn moved(file: &ScenarioFile) -> Vec<(Move, ScenarioFile)> {
    let mut all = Vec::new();
    for (index, fault) in file.faults.iter().enumerate().rev() {
        let Kind::Failpoint(stored) = &fault.kind else { continue };
        for failpoint in around(stored) {
            // A file with a generated name is stored as `*` too.
            let is_anywhere = failpoint.call.is_none() && is_on_any_file(&failpoint) && !is_on_any_file(stored);
            let mut file = file.clone();
            file.faults[index].kind = Kind::Failpoint(failpoint);
            all.push((Move { index, is_anywhere }, file));
        }
    }
    all
}

/// Returns the failpoints on both sides of the next calls that fit a form of this one.
fn around(stored: &Failpoint) -> Vec<Failpoint> {
    let other = if stored.side == Side::Before { Side::After } else { Side::Before };
    let sides = if stored.does == FailpointAction::Error { &[stored.side][..] } else { &[stored.side, other] };

    // What a power failure leaves depends on the unsynced changes, which an edit can reorder.
    let with_choice = |choice| {
        let mut failpoint = stored.clone();
        failpoint.choice = Some(choice);
        failpoint
    };
    let mut all: Vec<_> = DISKS.into_iter().filter(|_| stored.does.is_power_failure()).map(with_choice).collect();

    for form in forms(stored) {
        for skip in (0..CALLS).map(|skip| (skip > 0).then_some(skip)) {
            for side in sides {
                let mut failpoint = form.clone();
                (failpoint.skip, failpoint.side) = (skip, *side);
                all.extend((failpoint != *stored && !all.contains(&failpoint)).then_some(failpoint));
            }
        }
    }
    all
}

/// Returns ever wider forms of a failpoint. A compiler can inline its function, and a fix can replace its call.
pub fn forms(stored: &Failpoint) -> [Failpoint; 4] {
    let mut named = stored.clone();
    named.place = None;

    let mut without_function = named.clone();
    without_function.function = None;

    // The innermost caller may be a wrapper of just this call, so the next one says more about its neighbours.
    let mut in_function = named.clone();
    in_function.function = named.function.as_ref().and_then(|all| all.split(CALLED_BY).take(2).last().map(Into::into));
    (in_function.call, in_function.file, in_function.line) = (None, None, None);

    // An interpreter has no functions.
    let mut on_same_file = in_function.clone();
    on_same_file.file = named.file.clone();

    let mut on_any_file = in_function.clone();
    on_any_file.function = None;
    on_any_file.file = named.call.is_none_or(|call| call.is_on_disk()).then(|| "*".to_owned());

    // Those that name nothing are invalid, and do not run.
    let nearby = if in_function.function.is_some() { in_function } else { on_same_file };
    [named, without_function, nearby, on_any_file]
}
