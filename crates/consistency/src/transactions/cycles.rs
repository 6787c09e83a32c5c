//! Finds the types of cycles in a graph, and a short example of each.
//!
//! Strongly connected components decide exactly, in linear time, whether there is a cycle that a model forbids. They
//! are computed for overwrites, for dependencies, for all edges, and, for snapshot isolation, for all edges without
//! adjacent anti-dependencies. There is no such test for *G-single*: the search tries each place where such a cycle
//! could close, within a budget.

use super::anomaly::{Anomaly, Kind, SCOPES, Scope};
use super::graph::{Components, Graph, PROCESS, REALTIME, RW, WR, Walk};
use super::search::{Hop, Rule, Search};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{SortedMap, SortedSet};

/// The number of edges that one search may visit in addition to those needed for its first cycle.
const BUDGET: usize = 4_000_000;

/// The cycles found in a graph.
#[derive(Default)]
pub(super) struct Cycles {
    /// The shortest cycle found for each anomaly.
    pub found: SortedMap<Anomaly, Vec<Hop>>,
    /// The scopes in which the search for *G-single* ran out of budget.
    pub unsure: SortedSet<Scope>,
}

/// Finds a short cycle of each type. Skips types that a narrower scope already has.
pub(super) fn cycles(graph: &Graph, transactions: u32) -> Cycles {
    let mut cycles = Cycles::default();
    if !graph.components(Walk::all(Scope::Realtime)).any() {
        return cycles;
    }
    let mut search = Search::new(graph, transactions);
    for scope in SCOPES {
        let all = Walk::all(scope);
        let any = graph.components(all);
        if !any.any() {
            continue;
        }
        let writes = graph.components(Walk::writes(scope));
        let dependencies = graph.components(Walk::dependencies(scope));
        let alternating = graph.alternating(all);
        let mut seek = |rule, walk, among: &Components, kinds: &[Kind]| {
            let known = |kind: &&Kind| SCOPES.iter().any(|at| *at <= scope && cycles.has(*at, **kind));
            if !among.any() || kinds.iter().find(known).is_some() {
                return;
            }
            let tried = look(&mut search, rule, walk, among, &mut cycles);
            if rule == Rule::Single && tried == Tried::Some && !cycles.has(scope, Kind::GSingle) {
                cycles.unsure.insert(scope);
            }
        };
        seek(Rule::Writes, Walk::writes(scope), &writes, &[Kind::G0]);
        seek(Rule::Reads, Walk::dependencies(scope), &dependencies, &[Kind::G1c]);
        seek(Rule::Single, all, &alternating, &[Kind::GSingle]);
        // The components prove that a cycle exists. If none is known yet, this search is certain to find one.
        seek(Rule::Alternating, all, &alternating, &[Kind::G0, Kind::G1c, Kind::GSingle, Kind::GNonadjacent]);
        seek(Rule::AlternatingTwice, all, &alternating, &[Kind::GNonadjacent]);
        seek(Rule::Adjacent, all, &any, &[Kind::G2Item]);
        seek(Rule::Any, all, &any, &[Kind::G0, Kind::G1c, Kind::GSingle, Kind::GNonadjacent, Kind::G2Item]);
    }
    cycles
}

impl Cycles {
    fn has(&self, scope: Scope, kind: Kind) -> bool {
        self.found.contains_key(&Anomaly { scope, kind })
    }
}

/// Whether the search tried all places where a cycle could close.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Tried {
    All,
    Some,
}

fn look(search: &mut Search, rule: Rule, walk: Walk, among: &Components, cycles: &mut Cycles) -> Tried {
    search.budget = BUDGET + search.enough();
    let mut best = u32::MAX;
    let mut tried = Tried::All;
    for start in search.starts(rule, walk, among) {
        // The budget covers the first search completely, so a cycle that certainly exists is found.
        let Some(hops) = search.shortest(start, rule, walk, among, best) else {
            if search.budget == 0 {
                tried = Tried::Some;
                break;
            }
            continue;
        };
        let hops = simple(hops);
        let length = hops.len() as u32;
        let name = name(&hops);
        let known = cycles.found.get(&name).map_or(usize::MAX, Vec::len);
        if hops.len() < known {
            cycles.found.insert(name, hops);
        }
        best = best.min(length);
        if best == 2 {
            break;
        }
    }
    tried
}

/// Shortens a closed walk so that it visits no transaction twice. The part between two visits is a cycle of its own. Of
/// the two parts, this function keeps one without adjacent anti-dependencies.
fn simple(hops: Vec<Hop>) -> Vec<Hop> {
    let mut last: Lookup<u32, usize> = Lookup::new();
    for (place, hop) in hops.iter().enumerate() {
        let Some(before) = last.insert(hop.from, place) else { continue };
        let inner = &hops[before..place];
        let outer: Vec<Hop> = hops[..before].iter().chain(&hops[place..]).copied().collect();
        let meets = |part: &[Hop]| part.len() > 1 && part[0].label == RW && part[part.len() - 1].label == RW;
        return simple(if meets(inner) { outer } else { inner.to_vec() });
    }
    hops
}

/// Returns the anomaly that a cycle with these edges shows.
fn name(hops: &[Hop]) -> Anomaly {
    let count = |label| hops.iter().filter(|hop| hop.label == label).count();
    let next = hops.iter().cycle().skip(1);
    let adjacent = hops.iter().zip(next).any(|(one, other)| one.label == RW && other.label == RW);
    let kind = match count(RW) {
        0 if count(WR) == 0 => Kind::G0,
        0 => Kind::G1c,
        1 => Kind::GSingle,
        _ if adjacent => Kind::G2Item,
        _ => Kind::GNonadjacent,
    };
    let scope = if count(REALTIME) > 0 {
        Scope::Realtime
    } else if count(PROCESS) > 0 {
        Scope::Process
    } else {
        Scope::Data
    };
    Anomaly { scope, kind }
}
