//! Groups the states by how many parts of each kind are down. Each group has an exact probability.

use crate::draws::Draws;
use crate::process::{Process, State};
use splitbrain_core::node::{NodeId, NodeRole};
use splitbrain_scenario::failures::{Part, PartKind};

/// The most probable groups that are kept.
const GROUPS_MAX: usize = 4096;
/// A group with more states is represented by a random sample of this size.
pub const STATES_MAX: usize = 8192;
const NEGLIGIBLE: f64 = 1e-60;

/// What the parts of a pool are.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    Zones,
    Links,
    /// A node that has a role to itself, such as a coordinator, or its disk.
    Role(String),
    Nodes,
    Disks,
}

/// Parts that a cause only counts.
struct Pool {
    kind: Kind,
    parts: Vec<usize>,
    /// `law[i][k]` is the probability that k of the first i parts are down.
    law: Vec<Vec<f64>>,
}

impl Pool {
    fn add(&mut self, part: usize, down: f64) {
        let known = self.parts.len();
        let with_part =
            |count: usize| self.chance(known, count) * (1.0 - down) + self.chance_of_others(known, count) * down;
        let mut next: Vec<f64> = (0..=self.law[known].len()).map(with_part).collect();
        while next.pop_if(|chance| *chance < NEGLIGIBLE).is_some() {}
        self.law.push(next);
        self.parts.push(part);
    }

    fn chance(&self, first: usize, count: usize) -> f64 {
        self.law[first].get(count).copied().unwrap_or(0.0)
    }

    fn chance_of_others(&self, first: usize, count: usize) -> f64 {
        count.checked_sub(1).map_or(0.0, |others| self.chance(first, others))
    }

    /// Draws which parts are down, given their number.
    fn draw(&self, mut count: usize, process: &Process, draws: &mut Draws, state: &mut State) {
        for (place, part) in self.parts.iter().enumerate().rev() {
            let with_part = process.rates[*part].down() * self.chance_of_others(place, count);
            if count > 0 && draws.unit() * self.chance(place + 1, count) < with_part {
                state.push(*part);
                count -= 1;
            }
        }
    }
}

/// The states with these numbers of failed parts, by pool.
pub struct Group {
    pub counts: Vec<usize>,
    pub probability: f64,
    /// No state of it ends by a repair more often than this, so no failure leads into it more often.
    pub frequency_max: f64,
}

/// A row of the report: a group, or one zone or link alone.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Cause {
    pub counts: Vec<usize>,
    only: Option<usize>,
}

pub struct Causes {
    pools: Vec<Pool>,
    /// With the most probable first.
    pub groups: Vec<Group>,
    /// The probability of all further groups.
    pub beyond: f64,
}

impl Causes {
    pub fn new(parts: &[Part], process: &Process, roles: &[NodeRole]) -> Self {
        let mut pools: Vec<Pool> = Vec::new();
        for (index, part) in parts.iter().enumerate() {
            let kind = match part.kind {
                PartKind::Node(node) => own_role(node, roles).map_or(Kind::Nodes, Kind::Role),
                PartKind::Disk(node) => {
                    own_role(node, roles).map_or(Kind::Disks, |role| Kind::Role(format!("{role} disk")))
                }
                PartKind::Zone(_) => Kind::Zones,
                PartKind::Link(_) => Kind::Links,
            };
            let place = pools.partition_point(|pool| pool.kind < kind);
            if pools.get(place).is_none_or(|pool| pool.kind != kind) {
                pools.insert(place, Pool { kind, parts: Vec::new(), law: vec![vec![1.0]] });
            }
            pools[place].add(index, process.rates[index].down());
        }

        let (mut groups, mut beyond) = (vec![Group { counts: Vec::new(), probability: 1.0, frequency_max: 0.0 }], 0.0);
        for pool in &pools {
            let repair = pool.parts.iter().map(|part| process.rates[*part].repair).fold(0.0, f64::max);
            let with = |group: &Group, count: usize, chance: f64| Group {
                counts: [&group.counts[..], &[count]].concat(),
                probability: group.probability * chance,
                frequency_max: (group.frequency_max + group.probability * repair * count as f64) * chance,
            };
            let law = pool.law[pool.parts.len()].iter().enumerate();
            groups =
                law.flat_map(|(count, chance)| groups.iter().map(move |group| with(group, count, *chance))).collect();

            groups.retain(|group| group.probability >= NEGLIGIBLE);
            groups.sort_by(|one, other| other.probability.total_cmp(&one.probability));
            beyond += groups.drain(GROUPS_MAX.min(groups.len())..).map(|group| group.probability).sum::<f64>();
        }
        Causes { pools, groups, beyond }
    }

    pub fn of(&self, state: &[usize]) -> Cause {
        let count = |pool: &Pool| state.iter().filter(|part| pool.parts.binary_search(part).is_ok()).count();
        let has_name = |pool: &Pool| matches!(pool.kind, Kind::Zones | Kind::Links) && count(pool) == 1;
        let only = (state.len() == 1 && self.pools.iter().any(has_name)).then(|| state[0]);
        Cause { counts: self.pools.iter().map(count).collect(), only }
    }

    /// Returns whether a group has few enough states to list them all.
    pub fn is_small(&self, group: &Group) -> bool {
        let factors = |(pool, count): (&Pool, &usize)| {
            let size = pool.parts.len();
            (0..*count).map(move |chosen| (size - chosen) as f64 / (chosen + 1) as f64)
        };
        self.pools.iter().zip(&group.counts).flat_map(factors).product::<f64>() <= STATES_MAX as f64
    }

    /// Returns the states of a group or a sample of them, each with its probability.
    pub fn states(&self, group: &Group, process: &Process, draws: &mut Draws) -> Vec<(State, f64)> {
        let is_small = self.is_small(group);
        let mut states = vec![State::new(); if is_small { 1 } else { STATES_MAX }];
        for (pool, count) in self.pools.iter().zip(&group.counts).filter(|(_, count)| **count > 0) {
            if is_small {
                states = states.iter().flat_map(|state| with_subsets(state, &pool.parts, *count)).collect();
            } else {
                states.iter_mut().for_each(|state| pool.draw(*count, process, draws, state));
            }
        }
        states.iter_mut().for_each(|state| state.sort_unstable());

        let odds = |part: &usize| process.rates[*part].failure / process.rates[*part].repair;
        let weight = |state: &State| if is_small { state.iter().map(odds).product() } else { 1.0 };
        let total: f64 = states.iter().map(weight).sum();
        states.iter().map(|state| (state.clone(), group.probability * weight(state) / total)).collect()
    }

    pub fn name(&self, cause: &Cause, parts: &[Part]) -> String {
        match cause.only.map(|part| &parts[part].kind) {
            Some(PartKind::Zone(zone)) => return format!("zone {zone} down"),
            Some(PartKind::Link([one, other])) => return format!("link between {one} and {other} down"),
            Some(PartKind::Node(_) | PartKind::Disk(_)) | None => {}
        }

        let down = self.pools.iter().zip(&cause.counts).filter(|(_, count)| **count > 0);
        let words = down.map(|(pool, count)| match &pool.kind {
            Kind::Role(role) => role.clone(),
            Kind::Zones => counted(*count, "zone"),
            Kind::Links => counted(*count, "link"),
            Kind::Nodes => counted(*count, "node"),
            Kind::Disks => counted(*count, "disk"),
        });
        match words.collect::<Vec<_>>().as_slice() {
            [] => "nothing down".to_owned(),
            [only] => format!("{only} down"),
            [others @ .., last] => format!("{} and {last} down", others.join(", ")),
        }
    }
}

fn counted(count: usize, noun: &str) -> String {
    let words = ["one", "two", "three", "four", "five", "six", "seven", "eight", "nine"];
    let number = words.get(count - 1).map_or(count.to_string(), |word| word.to_string());
    format!("{number} {noun}{}", if count == 1 { "" } else { "s" })
}

/// Returns the role of a node that shares none with another node.
fn own_role(node: NodeId, roles: &[NodeRole]) -> Option<String> {
    let mut held = roles.iter().filter(|role| role.nodes.as_ref().is_some_and(|nodes| nodes.contains(&node)));
    let first = held.clone().next()?;
    held.all(|role| role.nodes == Some(vec![node])).then(|| first.name.clone())
}

/// Returns a state with each choice of `count` further parts.
fn with_subsets(state: &[usize], parts: &[usize], count: usize) -> Vec<State> {
    if count == 0 {
        return vec![state.to_vec()];
    }
    let from = |first: usize| with_subsets(&[state, &parts[first..=first]].concat(), &parts[first + 1..], count - 1);
    (0..=parts.len() - count).flat_map(from).collect()
}
