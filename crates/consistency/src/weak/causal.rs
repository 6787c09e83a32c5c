//! Checks causal consistency, causal convergence and causal memory by their bad patterns, and PRAM in the same way.
//!
//! In a *differentiated* history, each value is written to a key only once. According to Bouajjani, Enea, Guerraoui &
//! Hamza, *On verifying causal consistency* (POPL 2017), section 6 and table 2, such a history is
//!
//! - causally consistent (CC) if and only if it has no ThinAirRead, CyclicCO, WriteCOInitRead, WriteCORead;
//! - causally convergent (CCv) if and only if it has none of those and no CyclicCF;
//! - a causal memory (CM; Ahamad et al. 1995) if and only if it has none of the first four, no WriteHBInitRead and no
//!   CyclicHB.
//!
//! The causal order *co* is the transitive closure of the order of each session and the order from each write to the
//! reads that return it. In the conflict relation *cf*, *w1* comes before *w2* if both write the same key and *w1* is
//! *co*-before a read that returned *w2*. The relation *hb* of a process extends *co* by everything that follows if one
//! view must explain all reads of the process (see [`saturate`]). The paper defines *hb* for each operation. The
//! relation for the last operation of a session contains the others.
//!
//! PRAM (Lipton & Sandberg 1988) is causal memory without causality across processes. The view of a process keeps the
//! order of each session's writes, but ignores what other processes had read before they wrote.

use super::judge::{Pattern, Verdict, Violation};
use super::order::Order;
use super::registers::{Registers, Source};
use super::saturate::{Conflict, Rules, overwritten, saturate, seen_writes};
use super::story::Story;

/// Returns the causal order of a history.
///
/// # Errors
/// Returns the first violation of the patterns CyclicCO, WriteCOInitRead and WriteCORead.
pub(super) fn causal_order(history: &Registers) -> Result<Order, Violation> {
    let mut order = Order::of_sessions(history);
    if let Err(cycle) = order.settle(history) {
        return Err(told_cycle(history, &order, &cycle, Pattern::CyclicCo));
    }
    for read in history.reads() {
        for write in seen_writes(history, &order, read) {
            match history.source[read] {
                Source::Initial => return Err(told_initial(history, &order, write, read, Pattern::WriteCoInitRead)),
                Source::Write(source) if source != write && order.precedes(history, source, write) => {
                    return Err(told_overwritten(history, &order, [source, write, read]));
                }
                Source::Write(_) | Source::ThinAir(_) | Source::None => {}
            }
        }
    }
    Ok(order)
}

/// Checks causal consistency (CC).
pub(super) fn causal(history: &Registers) -> Verdict {
    causal_order(history).map_or_else(Verdict::Violated, |_| Verdict::Holds)
}

/// Checks causal convergence (CCv).
pub(super) fn convergence(history: &Registers) -> Verdict {
    let mut order = match causal_order(history) {
        Ok(order) => order,
        Err(violation) => return Verdict::Violated(violation),
    };
    let reads: Vec<usize> = history.reads().collect();
    match overwritten(history, &mut order, &reads).and_then(|_| order.settle(history).map_err(Conflict::Cycle)) {
        Ok(()) => Verdict::Holds,
        Err(conflict) => violated_by(history, &order, conflict, Pattern::CyclicCf),
    }
}

/// Checks causal memory (CM).
pub(super) fn memory(history: &Registers, work: &mut u64) -> Verdict {
    match causal_order(history) {
        Ok(order) => each_reader(history, |session| view(history, session, order.clone(), work)),
        Err(violation) => Verdict::Violated(violation),
    }
}

/// Checks PRAM.
///
/// No write of another session precedes a read of this one, unless this one reads from that session. Each view is
/// therefore checked on a small part of the history. This matters because each timeout of a client starts a session.
pub(super) fn pram(history: &Registers, work: &mut u64) -> Verdict {
    each_reader(history, |session| {
        let (part, session) = history.seen_by(session);
        let Some(left) = work.checked_sub(part.len() as u64) else { return spent() };
        *work = left;
        view(&part, session, Order::of_sessions(&part), work)
    })
}

/// Checks each session that has a read.
fn each_reader(history: &Registers, mut check: impl FnMut(usize) -> Verdict) -> Verdict {
    let mut result = Verdict::Holds;
    for (session, ops) in history.sessions.iter().enumerate() {
        if ops.iter().all(|op| history.ops[*op].is_write) {
            continue;
        }
        match check(session) {
            Verdict::Holds => {}
            // Another session may still show a violation.
            undecided @ Verdict::Undecided(_) => result = undecided,
            violated @ Verdict::Violated(_) => return violated,
        }
    }
    result
}

/// Checks whether one view in the given order explains all reads of a session.
fn view(history: &Registers, session: usize, mut order: Order, work: &mut u64) -> Verdict {
    let reads: Vec<usize> = history.sessions[session].iter().copied().filter(|op| !history.ops[*op].is_write).collect();
    match saturate(history, &mut order, &reads, Rules::Overwritten, work) {
        Ok(()) => Verdict::Holds,
        Err(conflict) => violated_by(history, &order, conflict, Pattern::CyclicHb),
    }
}

fn spent() -> Verdict {
    Verdict::Undecided("what follows from the history is more than the budget".into())
}

/// Converts a conflict to a result. A cycle violates the pattern `cyclic`, a read of the initial value WriteHBInitRead.
pub(super) fn violated_by(history: &Registers, order: &Order, conflict: Conflict, cyclic: Pattern) -> Verdict {
    Verdict::Violated(match conflict {
        Conflict::Cycle(cycle) => told_cycle(history, order, &cycle, cyclic),
        Conflict::Initial { write, read } => told_initial(history, order, write, read, Pattern::WriteHbInitRead),
        Conflict::Spent => return spent(),
    })
}

fn told_cycle(history: &Registers, order: &Order, cycle: &[usize], pattern: Pattern) -> Violation {
    let mut story = Story::new(history);
    story.cycle(order, cycle);
    story.end(pattern)
}

fn told_initial(history: &Registers, order: &Order, write: usize, read: usize, pattern: Pattern) -> Violation {
    let mut story = Story::new(history);
    story.path(order, &order.path(write, read, order.edges.len()));
    story.say("so the key had been written before that read");
    story.end(pattern)
}

fn told_overwritten(history: &Registers, order: &Order, [source, write, read]: [usize; 3]) -> Violation {
    let mut story = Story::new(history);
    story.path(order, &order.path(source, write, order.edges.len()));
    story.path(order, &order.path(write, read, order.edges.len()));
    story.say("so what that read returned had been overwritten before it");
    story.end(Pattern::WriteCoRead)
}
