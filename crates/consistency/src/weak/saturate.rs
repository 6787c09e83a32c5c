//! Extends an order by everything that any explanation of a history must satisfy, until nothing new follows.
//!
//! Suppose that a read returned the write *w2*, and that another write *w1* to the same key precedes the read. Then
//! *w1* must also precede *w2*, or the read would have returned *w1*. In some models, one view must explain many reads:
//! the view of a process in causal memory and PRAM, or the single order of sequential consistency. There, each
//! conclusion may lead to further ones, so the rule is applied repeatedly.

use super::order::{Order, Why};
use super::registers::{Registers, Source, Writer};

/// The reason why no explanation exists, or why the search for one ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Conflict {
    /// These edges form a cycle.
    Cycle(Vec<usize>),
    /// The write precedes the read, but the read returned the initial value.
    Initial { write: usize, read: usize },
    /// The budget is spent.
    Spent,
}

/// The rules to apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Rules {
    /// Other writes that precede a read also precede the write that it returned. Used for the view of a single process.
    Overwritten,
    /// In addition, a write that replaces a value follows all reads of the value. Used for one order of all operations.
    Both,
}

/// Returns a session's last write to a key among its first `count` operations.
pub(super) fn last_before(history: &Registers, writer: &Writer, count: u32) -> Option<usize> {
    let among = writer.writes.partition_point(|write| history.ops[*write].place < count);
    among.checked_sub(1).map(|place| writer.writes[place])
}

/// Returns for each session its last write to the key of a read that precedes the read.
///
/// Its earlier writes precede the last one, so the rule need not be applied to them.
pub(super) fn seen_writes<'a>(
    history: &'a Registers,
    order: &'a Order,
    read: usize,
) -> impl Iterator<Item = usize> + 'a {
    let clock = order.clock(read);
    let writers = &history.writers[history.ops[read].key as usize];
    writers.iter().filter_map(move |writer| last_before(history, writer, clock[writer.session as usize]))
}

/// For each of these reads, orders other writes that precede it before the write that it returned. Returns the number
/// of added edges. The clocks of the order must be current. They are outdated after the call.
///
/// # Errors
/// Returns a write that precedes a read of the initial value.
pub(super) fn overwritten(history: &Registers, order: &mut Order, reads: &[usize]) -> Result<usize, Conflict> {
    let known = order.edges.len();
    for read in reads.iter().copied() {
        let seen: Vec<usize> = seen_writes(history, order, read).collect();
        for write in seen {
            match history.source[read] {
                Source::Write(source) if source != write && !order.precedes(history, write, source) => {
                    order.add(write, source, Why::Overwritten { read, known });
                }
                Source::Initial => return Err(Conflict::Initial { write, read }),
                Source::Write(_) | Source::ThinAir(_) | Source::None => {}
            }
        }
    }
    Ok(order.edges.len() - known)
}

/// Orders each of these reads before the writes that replace its value. Returns the number of added edges.
fn outlived(history: &Registers, order: &mut Order, reads: &[usize], known: usize) -> usize {
    let before = order.edges.len();
    for read in reads.iter().copied() {
        for writer in &history.writers[history.ops[read].key as usize] {
            let (first, why) = match history.source[read] {
                Source::Write(source) => {
                    // If a write of a session follows the source, so do all later writes of the session.
                    let until = |write: &usize| *write == source || !order.precedes(history, source, *write);
                    (writer.writes.partition_point(until), Why::Outlived { known })
                }
                Source::Initial => (0, Why::BeforeAny),
                Source::ThinAir(_) | Source::None => continue,
            };
            if let Some(write) = writer.writes.get(first).copied()
                && !order.precedes(history, read, write)
            {
                order.add(read, write, why);
            }
        }
    }
    order.edges.len() - before
}

/// Computes the clocks of an order, and adds everything that follows if one view explains `reads`.
///
/// # Errors
/// Returns the reason why no such view exists. For [`Rules::Overwritten`] and the reads of one session, success proves
/// that a view exists. To construct it, take the reads in their order, and put everything that precedes a read just
/// before it. The predecessors of a read include those of all earlier reads, and the last write among them to its key
/// is the one that the read returned.
pub(super) fn saturate(
    history: &Registers,
    order: &mut Order,
    reads: &[usize],
    rules: Rules,
    work: &mut u64,
) -> Result<(), Conflict> {
    loop {
        let cost = order.cost(history);
        if *work < cost {
            return Err(Conflict::Spent);
        }
        *work -= cost;
        order.settle(history).map_err(Conflict::Cycle)?;
        let known = order.edges.len();
        let mut added = overwritten(history, order, reads)?;
        if rules == Rules::Both {
            added += outlived(history, order, reads, known);
        }
        if added == 0 {
            return Ok(());
        }
    }
}
