//! Finds the order of a register's versions, as far as it is known.
//!
//! Nil precedes every written value. If a transaction reads one version and writes another, the second version comes
//! later. Otherwise the writer of the first version would have overwritten the reader's write, and the reader would
//! have read the result. This would be a cycle by itself (G1c). Any further order depends on the assumptions of the
//! caller. If a register is sequential, each process sees its versions in order. If it is linearizable, so do
//! transactions that follow each other in real time.

use super::anomaly::{Kind, Scope};
use super::finding::CheckResults;
use super::graph::{Graph, WW, Walk};
use super::index::{Index, NONE, Source};
use super::inside;
use super::orders::{Assume, Doubt, Fan, Order};
use splitbrain_core::compact::{Lookup, LookupSet};
use std::collections::{BTreeMap, BTreeSet};

/// The initial version. Other versions are identified by the transaction that wrote them.
const FIRST: u32 = NONE;

/// For each version, the versions that are known to be later.
type Later = BTreeMap<u32, BTreeSet<u32>>;

/// The versions of the register before and after a transaction.
#[derive(Clone, Copy)]
struct Touch {
    transaction: u32,
    first: u32,
    last: u32,
}

/// Finds the known order of a register's versions, and records contradictions.
pub(super) fn order(index: &Index, key: u32, assume: Assume, findings: &mut CheckResults) -> Order {
    let mut order = Order { key, register: true, ..Order::default() };
    inside::reads(index, key, index.reads_of(key), findings);
    if index.ambiguous.contains_key(&key) {
        order.doubt = Some(Doubt::Ambiguous);
        return order;
    }
    let writers = index.writes_to(key).iter().map(|write| &index.writes[*write as usize]);
    order.tail = writers
        .filter(|write| write.last && index.committed[write.transaction as usize])
        .map(|w| w.transaction)
        .collect();
    let mut read: BTreeMap<u32, u32> = BTreeMap::new();
    for one in index.reads_of(key).iter().filter(|read| read.external) {
        let version = match index.source(key, one.seen) {
            Source::Initial => FIRST,
            Source::Write(write) => index.writes[write as usize].transaction,
            Source::Unknown => continue,
        };
        if version != one.transaction {
            read.insert(one.transaction, version);
        }
    }
    order.readers = read.iter().filter(|(_, version)| **version == FIRST).map(|(reader, _)| (0, *reader)).collect();
    let overwritten = written_after_read(&order.tail, &read);
    let mut later = overwritten.clone();
    for (wanted, name, edges) in [
        (assume.sequential_keys, "sequential", process_pairs as fn(&Index, &[Touch]) -> Vec<(u32, u32)>),
        (assume.linearizable_keys, "linearizable", realtime_pairs),
    ] {
        if wanted {
            add_assumed(index, key, name, &edges(index, &touches(index, &order.tail, &read)), &mut later, findings);
        }
    }
    let mut readers: Lookup<u32, Vec<u32>> = Lookup::new();
    read.iter().for_each(|(reader, version)| readers.entry(*version).or_default().push(*reader));
    for (version, after) in later {
        let writers: Vec<u32> = after.iter().copied().collect();
        let assumed =
            writers.iter().filter(|writer| !overwritten.get(&version).is_some_and(|known| known.contains(writer)));
        if version != FIRST {
            order.links.extend(assumed.map(|writer| (version, *writer)));
            let readers = readers.remove(&version).unwrap_or_default();
            order.fans.push(Fan { version, readers, writers });
        }
    }
    if index.history.writes_follow_reads {
        order.links.extend(overwrites(index, key, &order.tail));
    }
    order.read = read.into_iter().collect();
    order
}

/// Returns for each version the versions that its readers wrote.
fn written_after_read(writers: &[u32], read: &BTreeMap<u32, u32>) -> Later {
    let mut later = Later::new();
    for writer in writers {
        if let Some(version) = read.get(writer).filter(|version| **version != FIRST) {
            later.entry(*version).or_default().insert(*writer);
        }
    }
    later
}

/// Returns the pairs of `writers` of which the second has read the final version of the first.
fn overwrites(index: &Index, key: u32, writers: &[u32]) -> Vec<(u32, u32)> {
    let wrote: LookupSet<u32> = writers.iter().copied().collect();
    let reads = index.reads_of(key).iter().filter(|read| read.external && wrote.contains(&read.transaction));
    let pairs = reads.filter_map(|read| {
        let Source::Write(write) = index.source(key, read.seen) else { return None };
        let write = &index.writes[write as usize];
        (write.last && wrote.contains(&write.transaction)).then_some((write.transaction, read.transaction))
    });
    pairs.filter(|(first, second)| first != second).collect()
}

fn touches(index: &Index, writers: &[u32], read: &BTreeMap<u32, u32>) -> Vec<Touch> {
    let wrote: LookupSet<u32> = writers.iter().copied().collect();
    let mut who: Vec<u32> = writers.iter().chain(read.keys()).copied().collect();
    who.sort_unstable();
    who.dedup();

    let ended = |id: &u32| index.history.transactions[*id as usize].span.end.is_some();
    let touch = |transaction: u32| {
        let own = wrote.contains(&transaction).then_some(transaction);
        let seen = read.get(&transaction).copied();
        let (first, last) = (seen.or(own).unwrap_or(FIRST), own.or(seen).unwrap_or(FIRST));
        Touch { transaction, first, last }
    };
    who.into_iter().filter(ended).map(touch).collect()
}

/// Returns pairs of versions that one process saw one after the other.
fn process_pairs(index: &Index, touches: &[Touch]) -> Vec<(u32, u32)> {
    let mut last: Lookup<u64, u32> = Lookup::new();
    let mut pairs = Vec::new();
    for touch in touches {
        let process = index.history.transactions[touch.transaction as usize].process;
        if let Some(before) = last.insert(process, touch.last) {
            pairs.push((before, touch.first));
        }
    }
    pairs
}

/// Returns pairs of versions that transactions saw one after the other in real time. Leaves out a pair if another
/// transaction ran between the two.
fn realtime_pairs(index: &Index, touches: &[Touch]) -> Vec<(u32, u32)> {
    let span = |touch: &Touch| {
        let span = index.history.transactions[touch.transaction as usize].span;
        (span.begin, span.end.unwrap_or(NONE))
    };
    let mut ends: Vec<Touch> = touches.to_vec();
    ends.sort_by_key(|touch| span(touch).1);
    let mut ended = ends.into_iter().peekable();
    let mut frontier: Vec<Touch> = Vec::new();
    let mut pairs = Vec::new();
    for touch in touches {
        while let Some(done) = ended.next_if(|done| span(done).1 < span(touch).0) {
            frontier.retain(|before| span(before).1 > span(&done).0);
            frontier.push(done);
        }
        pairs.extend(frontier.iter().map(|before| (before.last, touch.first)));
    }
    pairs
}

/// Adds the order that the caller assumes, unless it contradicts itself. In that case the assumption is wrong, and
/// nothing follows from it.
fn add_assumed(
    index: &Index,
    key: u32,
    name: &str,
    pairs: &[(u32, u32)],
    later: &mut Later,
    findings: &mut CheckResults,
) {
    let cyclic = |pairs: &mut dyn Iterator<Item = (u32, u32)>| {
        let mut ids: BTreeMap<u32, u32> = BTreeMap::new();
        let mut edges = Vec::new();
        for (from, to) in pairs.filter(|(from, to)| from != to) {
            let [from, to] = [from, to].map(|version| {
                let fresh = ids.len() as u32;
                *ids.entry(version).or_insert(fresh)
            });
            edges.push((from, to));
        }
        let graph = Graph::drawn(&mut |draft| {
            edges.iter().for_each(|(from, to)| draft.edge(*from, *to, WW));
            ids.len() as u32
        });
        let components = graph.components(Walk::writes(Scope::Data));
        ids.iter().find(|(version, id)| **version != FIRST && components.cyclic(**id)).map(|(version, _)| *version)
    };
    let known = || later.iter().flat_map(|(from, all)| all.iter().map(|to| (*from, *to)));
    if cyclic(&mut known()).is_some() {
        return;
    }
    // Nil precedes every other version.
    let initial = pairs.iter().filter(|(_, to)| *to != FIRST).map(|(_, to)| (FIRST, *to));
    let initial = initial.chain(pairs.iter().filter(|(from, _)| *from != FIRST).map(|(from, _)| (FIRST, *from)));
    if let Some(version) = cyclic(&mut known().chain(initial).chain(pairs.iter().copied())) {
        let history = index.history;
        findings.note(Kind::CyclicVersions, &[version], || {
            vec![format!(
                "if {} is {name}, the version that T{} wrote (line {}) comes before itself",
                history.key(key),
                version + 1,
                history.line(version)
            )]
        });
        return;
    }
    for (from, to) in pairs.iter().filter(|(from, to)| from != to) {
        later.entry(*from).or_default().insert(*to);
    }
}
