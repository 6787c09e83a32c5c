//! The parts that `failures` describes, and the fault of each.

use super::{FailureRate, Rates};
use crate::file::network::members;
use crate::file::regions::{in_table, unknown_zone};
use crate::file::scenario_file::ScenarioFile;
use crate::text::problem::Problem;
use crate::text::reader::read;
use serde_json::{Value, json};
use splitbrain_core::node::{Chance, ClientId, LONGEST, Nanos, NodeId, SortedSet, YEAR};
use splitbrain_engine::faults::declared::{Fault, Spread};

/// Each link is a fault, and their number grows with the square of this.
const LINKED_ZONES_MAX: usize = 100;
/// No other node could notice a shorter time.
const SHORTEST: Nanos = Nanos::from_millis(1);

/// What fails.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PartKind {
    /// A node.
    Node(NodeId),
    /// The disk of a node.
    Disk(NodeId),
    /// A zone, by its name.
    Zone(String),
    /// The link between two zones.
    Link([String; 2]),
}

/// Something that fails and is repaired on its own.
#[derive(Clone, Debug)]
pub struct Part {
    /// What it is.
    pub kind: PartKind,
    /// The mean time from a repair to the next failure, in nanoseconds. It can exceed every [`Nanos`].
    pub mtbf: u128,
    /// The mean time to repair.
    pub mttr: Nanos,
    /// Its failure, without a time.
    pub fault: Fault,
}

impl Part {
    /// Returns the fault that repeats at the rates of the part.
    pub(crate) fn recurring(self) -> Fault {
        // A rarer failure is a more frequent one that mostly does not occur.
        let mean = self.mtbf.min(LONGEST.0.into());
        let mut fault = self.fault.every(Nanos(mean as u64)).lasting(self.mttr);
        fault.timing.chance = (mean < self.mtbf).then(|| Chance::from_parts(((mean << 32) / self.mtbf) as u64));
        fault.timing.spread_of_every = Spread::BetweenFailures;
        fault.timing.spread_of_length = Spread::Exponential;
        fault
    }
}

impl ScenarioFile {
    /// Returns the parts that can fail. The first `members` nodes belong to the cluster.
    pub fn failing_parts(&self, members: u32) -> Result<Vec<Part>, Problem> {
        let failures = &self.failures;
        let mut parts = self.parts("nodes", &failures.nodes, NodeId::all(members).map(PartKind::Node).collect())?;
        parts.extend(self.parts("disks", &failures.disks, NodeId::all(members).map(PartKind::Disk).collect())?);
        parts.extend(self.parts(
            "zones",
            &failures.zones,
            self.network.zones.keys().cloned().map(PartKind::Zone).collect(),
        )?);
        if !failures.links.is_empty() {
            parts.extend(self.parts("links", &failures.links, self.links()?)?);
        }
        Ok(parts)
    }

    /// Says if most runs would have no failure.
    pub(crate) fn warning_of_rare_failures(&self) -> Option<String> {
        let parts = self.failing_parts(self.nodes).ok().filter(|parts| !parts.is_empty())?;
        let length = self.run.length;
        let per_hundred_runs: u128 = parts.iter().map(|part| 100 * u128::from(length.0) / part.mtbf).sum();
        (per_hundred_runs < 10).then(|| format!("`failures` are too rare for a run of {length}: `nines` measures them"))
    }

    fn zone_names(&self) -> Vec<&str> {
        let names: SortedSet<&str> =
            self.network.zones.keys().chain(&self.workload.zones).map(String::as_str).collect();
        names.iter().copied().collect()
    }

    /// Returns the pairs of zones that exchange messages. A table says which zones are regions.
    fn links(&self) -> Result<Vec<PartKind>, Problem> {
        let (mut zones, table) = (self.zone_names(), in_table(&self.network));
        zones.retain(|zone| table.is_empty() || table.contains(zone));
        if zones.len() > LINKED_ZONES_MAX {
            let why = format!("found {} zones, expected at most {LINKED_ZONES_MAX}", zones.len());
            return Err(Problem::at("failures.links", why));
        }

        let mut links = Vec::new();
        for (place, one) in zones.iter().enumerate() {
            for other in &zones[place + 1..] {
                let is_link = match (self.network.zones.get(*one), self.network.zones.get(*other)) {
                    (Some(these), Some(those)) => these.iter().all(|node| !those.contains(node)),
                    (these, those) => these.or(those).is_some(),
                };
                links.extend(is_link.then(|| PartKind::Link([one.to_string(), other.to_string()])));
            }
        }
        Ok(links)
    }

    fn parts(&self, section: &str, Rates(rates): &Rates, kinds: Vec<PartKind>) -> Result<Vec<Part>, Problem> {
        let mut parts: Vec<Option<Part>> = vec![None; kinds.len()];
        for (place, rate) in rates.iter().enumerate() {
            let index = if rates.len() > 1 { format!("[{place}]") } else { String::new() };
            let wrong = |key: &str, why: String| Problem::at(format!("failures.{section}{index}{key}"), why);
            let mtbf = rate.checked_mtbf().map_err(|(key, why)| wrong(key, why))?;

            let mut applies = false;
            for (kind, part) in kinds.iter().zip(&mut parts) {
                if rate
                    .only
                    .as_ref()
                    .map_or(Ok(true), |only| self.selects(only, kind))
                    .map_err(|why| wrong(".only", why))?
                {
                    let fault = read(&self.fault_of(kind)).map_err(|error| wrong("", error.0.message))?;
                    *part = Some(Part { kind: kind.clone(), mtbf, mttr: rate.mttr, fault });
                    applies = true;
                }
            }
            if !applies {
                return Err(wrong(
                    "",
                    "applies to nothing: expected nodes, a zone with nodes, or two for a link".into(),
                ));
            }
        }
        Ok(parts.into_iter().flatten().collect())
    }

    fn selects(&self, only: &[String], kind: &PartKind) -> Result<bool, String> {
        let ends = match kind {
            PartKind::Node(node) | PartKind::Disk(node) => {
                let has =
                    |found: bool, name: &String| Ok(members(&self.network, name, self.nodes)?[node.index()] || found);
                let has_only_clients =
                    |name: &&String| self.workload.zones.contains(name) && !self.network.zones.contains_key(*name);
                return only.iter().filter(|name| !has_only_clients(name)).try_fold(false, has);
            }
            PartKind::Zone(zone) => std::slice::from_ref(zone),
            PartKind::Link(ends) => ends,
        };
        let known = self.zone_names();
        match only.iter().find(|name| !known.contains(&name.as_str())) {
            Some(name) => Err(unknown_zone(name, &known)),
            None => Ok(ends.iter().all(|zone| only.contains(zone))),
        }
    }

    fn fault_of(&self, kind: &PartKind) -> Value {
        match kind {
            PartKind::Node(node) => json!({ "crash": { "target": node } }),
            PartKind::Disk(node) => json!({ "crash": { "target": node, "disk": "empty" } }),
            PartKind::Zone(zone) => json!({ "crash": { "target": self.network.zones[zone] } }),
            PartKind::Link([one, other]) => {
                json!({ "partition": { "shape": { "groups": [self.residents(one), self.residents(other)] } } })
            }
        }
    }

    /// Names the nodes and the clients of a zone. An open load needs only the first client of each entry.
    fn residents(&self, zone: &str) -> Vec<String> {
        let workload = &self.workload;
        let is_shared = workload.rate.is_some() && workload.bound == 0;
        let count = if is_shared { workload.zones.len() as u32 } else { workload.clients };
        let clients = (0..count).zip(workload.zones.iter().cycle()).filter(|(_, home)| *home == zone);

        let nodes = self.network.zones.get(zone).into_iter().flatten().map(NodeId::to_string);
        nodes.chain(clients.map(|(number, _)| ClientId::new(number).to_string())).collect()
    }
}

impl FailureRate {
    /// An error has the wrong key and the reason.
    fn checked_mtbf(&self) -> Result<u128, (&'static str, String)> {
        let too_short = |time: Nanos| format!("found {time}, expected at least {SHORTEST}");
        match (self.mtbf, self.afr) {
            _ if self.mttr < SHORTEST => Err((".mttr", too_short(self.mttr))),
            (Some(mtbf), None) if mtbf < SHORTEST => Err((".mtbf", too_short(mtbf))),
            (Some(mtbf), None) => Ok(mtbf.0.into()),
            (None, Some(Chance::NEVER)) => Err((".afr", "found 0, expected a rate such as `2%`".to_owned())),
            (None, Some(afr)) => Ok((u128::from(YEAR.0) << 32) / u128::from(afr.parts())),
            (Some(_), Some(_)) => Err((".afr", "cannot be combined with `mtbf`".to_owned())),
            (None, None) => Err(("", "missing key `mtbf` or `afr`".to_owned())),
        }
    }
}
