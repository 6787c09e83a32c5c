//! Draws the clients, the network and the disks of a variant.

use crate::load::overlay::apply_override;
use crate::protocol::scale::part;
use crate::swarm::{Draws, Swarm, merge};
use serde_json::{Value, json};
use splitbrain_core::design::Assumptions;
use splitbrain_core::node::{Chance, Nanos, Span};

impl Swarm {
    /// Gives some variants clients that trust the first refusal, or whose requests arrive late or twice. The
    /// clients stay as they are if a feature `has_workload`.
    pub(super) fn strain_clients(
        &self,
        pace: Nanos,
        draws: &Draws,
        has_workload: bool,
        scenario: &mut Value,
    ) -> Option<()> {
        // A check beyond the protocol's guarantees holds only for the clients that its feature describes.
        if has_workload && scenario.pointer("/expect/holds").is_some() {
            return Some(());
        }

        let delay = Span::new(pace, pace * 6);
        let links = match draws.of("strain").below(12) {
            // A retry would hide a refused operation that has taken effect.
            0 if self.plain.repeats_requests() && !has_workload => {
                let workload = json!({ "clients": 3, "keys": 16, "deadline": pace * 20, "backoff": pace * 20 });
                merge(scenario["workload"].as_object_mut()?, workload.as_object()?, true);
                return Some(());
            }
            1 if self.choices.any_network => json!({ "straggle": { "chance": percent(10), "for": delay } }),
            2 if self.choices.any_network && self.plain.repeats_requests() => {
                json!({ "replay": { "chance": percent(30), "after": delay } })
            }
            _ => return Some(()),
        };
        let change = json!({ "between": ["clients", "all"], "network": links });
        apply_override(scenario, &format!("network.overrides+={change}")).ok()
    }

    /// Keeps a walk short. It loses and repeats messages itself, and decides when the clients begin.
    pub(super) fn walk_conditions(&self, draws: &Draws, set: &mut impl FnMut(&str, Value) -> Option<()>) -> Option<()> {
        if self.scale.varies_cluster {
            let smallest = self.choices.sizes.iter().copied().filter(|nodes| *nodes >= 3).min();
            let smallest = smallest.filter(|_| draws.of("smallest").below(3) > 0);
            set("nodes", json!(smallest.unwrap_or_else(|| draws.pick("nodes", self.choices.sizes))))?;
        }
        if !self.plain.harness().has_local_clients {
            set("workload.clients", json!(draws.pick("clients", &[4, 4, 2])))?;
            set("workload.bound", json!(0))?;
        }
        if !self.scale.operations_in_walks.is_empty() {
            set("workload.operations", json!(draws.pick("operations", self.scale.operations_in_walks)))?;
        }
        set("workload.keys", json!(draws.pick("keys", &[1, 1, 2, 4])))?;
        if self.choices.any_network && draws.of("instant").below(6) > 0 {
            set("disk.sync", json!("0s"))?;
        }
        set("workload.roam", json!(0))?;
        set("network.loss", json!(0))?;
        set("network.duplication", json!(0))?;
        set("run.after_faults", json!("0s"))
    }

    pub(super) fn workload(
        &self,
        pace: Nanos,
        draws: &Draws,
        set: &mut impl FnMut(&str, Value) -> Option<()>,
    ) -> Option<()> {
        let scale = self.scale;
        let harness = self.plain.harness();
        let clients = draws.pick("clients", scale.clients);
        // A program may rely on the number of clients next to each node.
        let clients = if harness.has_local_clients { self.scenario.file.workload.clients } else { clients };
        set("workload.clients", json!(clients))?;
        set("workload.keys", json!(draws.pick("keys", &[2, 1, 4, 16])))?;
        if scale.strains_clients {
            set("workload.timeout", json!(part(pace, 2) * draws.pick("timeout", &[1, 4])))?;
        }
        set("workload.deadline", json!((pace * 100).max(Nanos::from_secs(5))))?;
        let think = draws.pick("think", &[part(pace, 3), pace, Nanos::ZERO, pace * 3, pace * 30]);
        set("workload.think", json!(Span::new(Nanos::ZERO, (scale.think)(think, pace))))?;
        set("workload.operations", json!((scale.operations)(think, pace)))?;
        set("workload.roam", json!(draws.pick("roam", &[Chance::NEVER, Chance::ALWAYS])))?;
        set("workload.bound", json!(if draws.pick("bound", scale.binds) { clients } else { 0 }))?;
        if scale.has_bursts && self.scenario.file.workload.rate.is_none() && draws.of("bursts").below(4) == 0 {
            set("workload.clients", json!(clients * 2))?;
            set("workload.arrivals", json!({ "every": part(pace, 2), "burst": clients * 2 }))?;
        }

        // The first operation of a family reads. It is the favourite more often, because stale reads need many reads.
        let operations = harness.abilities.operations.map_or(self.choices.operations, |chosen| chosen.mixed);
        let favourite = draws.of("favourite").below(operations.len() as u64 + 2) as usize % operations.len().max(1);
        let times = draws.pick("mix", &[20, 3, 1]);
        let weight = |(place, name): (usize, &&'static str)| {
            ((*name).to_owned(), json!(if place == favourite { times } else { 1 }))
        };
        set("workload.mix", Value::Object(operations.iter().enumerate().map(weight).collect()))
    }
}

pub(super) fn network(
    pace: Nanos,
    assumes: Assumptions,
    draws: &Draws,
    set: &mut impl FnMut(&str, Value) -> Option<()>,
) -> Option<()> {
    // A protocol that is slow to suspect a crash can still have short timeouts for single messages.
    let pace = pace.min(Nanos::from_millis(150));
    let longest = draws.pick("latency", &[part(pace, 15), part(pace, 8), part(pace, 40)]);
    set("network.latency", json!({ "uniform": [part(pace, 150), longest] }))?;
    if !assumes.no_loss {
        set("network.loss", json!(draws.pick("loss", &[0, 0, 2, 10].map(percent))))?;
    }
    if !assumes.no_duplicates {
        set("network.duplication", json!(draws.pick("duplication", &[0, 0, 10].map(percent))))?;
    }
    let sync = draws.pick("sync", &[Nanos::ZERO, part(pace, 150), part(pace, 30)]);
    set("disk.sync", json!(Span::new(Nanos::ZERO, sync)))
}

fn percent(number: u64) -> Chance {
    Chance::from_parts((number << 32) / 100)
}
