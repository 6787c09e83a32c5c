//! The parts of a report that the summary of a run lacks: its story and the availability of its cluster.

use crate::shrunk::aliases;
use serde_json::{Value, json};
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::story::Sentence;
use splitbrain_engine::observe::availability::Availability;
use splitbrain_engine::observe::story::Story;
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_scenario::Runnable;

/// The story of a run, and what probes have measured with its seed.
#[derive(Default)]
pub struct Account {
    story: Vec<Sentence>,
    aliases: Option<String>,
    probed: Option<Availability>,
    /// Whether the service that the clients got is no measure of the availability.
    are_clients_biased: bool,
    /// The time at which the clients had no operations left, if a fault lasted longer.
    ran_out: Option<Nanos>,
}

impl Account {
    /// Completes the run from `seed`. Sends probes if anything has disturbed it.
    pub fn of(ready: &dyn Runnable, seed: u64, summary: &Summary, story: &Story) -> Self {
        let is_whole = matches!(summary.ending, Ending::Completed | Ending::Stalled(_));
        let (down, _) = summary.clients.service.downtime(Nanos::ZERO, None);
        let is_disturbed = summary.disturbed_until(story).is_some() || down > Nanos::ZERO;
        Account {
            story: story.lines(),
            aliases: aliases(&ready.harness()),
            probed: (is_whole && is_disturbed).then(|| ready.availability(seed, None)).flatten(),
            are_clients_biased: ready.has_probes() || !is_whole || summary.disturbed_until(story).is_none(),
            ran_out: summary.ran_out(story).filter(|_| is_whole),
        }
    }

    pub(crate) fn story(&self) -> Vec<String> {
        let has_times = self.story.iter().filter_map(|line| line.at).any(|at| at.time > Nanos::ZERO);
        let line = |sentence: &Sentence| match sentence.at {
            Some(at) if has_times => format!("{:<7} {}", at.time.rounded(), sentence.text),
            Some(at) => format!("{:<7} {}", at.to_string(), sentence.text),
            None => sentence.text.clone(),
        };
        self.story.iter().map(line).collect()
    }

    pub(crate) fn names(&self) -> Vec<String> {
        self.aliases.iter().cloned().collect()
    }

    /// Returns what the report says about the service that the scenario's own clients got.
    pub(crate) fn of_clients(&self, summary: &Summary) -> Vec<String> {
        let (down, all) = summary.clients.service.downtime(Nanos::ZERO, None);
        let mut lines = Vec::new();
        match self.are_clients_biased {
            _ if down == Nanos::ZERO => {}
            true => lines.push(format!("{} in all without an answer to any of them", down.rounded())),
            false => lines.push(format!("{}, as these clients saw it", available(down, all))),
        }

        if let Some(time) = self.ran_out {
            lines.push(format!("they ran out of operations at {}, before the faults ended;", time.rounded()));
            lines.push("their figures cover only the time until then: raise `workload.operations`".to_owned());
        }
        lines
    }

    pub(crate) fn of_cluster(&self, summary: &Summary) -> Vec<String> {
        let Some(probed) = self.probed.as_ref().filter(|probed| probed.measured(Nanos::ZERO) > Nanos::ZERO) else {
            return Vec::new();
        };
        let deadline = probed.deadline().rounded();
        let (down, all) = (probed.downtime(Nanos::ZERO), probed.measured(Nanos::ZERO));
        let mut lines = vec![
            available(down, all),
            format!("measured in a second run, with probes that must be served within {deadline}"),
        ];

        let (unserved, _) = summary.clients.service.downtime(Nanos::ZERO, None);
        if unserved > down + Nanos(all.0 / 10) {
            let why = "the clients fare worse: they also wait for each other, for dead nodes and for lost replies";
            lines.push(why.to_owned());
        }
        lines
    }

    /// Adds itself to the result of [`json::run`](crate::json::run).
    pub fn add_to(&self, report: &mut Value) {
        report["story"] = self.story.iter().map(as_json).collect();

        let clients = &mut report["clients"];
        if let Some(time) = self.ran_out {
            clients["ran_out_ns"] = json!(time.0);
        }
        clients["unserved_ns"] = clients["downtime_ns"].clone();
        if let Some(probed) = &self.probed {
            clients["probe_deadline_ns"] = json!(probed.deadline().0);
            clients["downtime_ns"] = json!(probed.downtime(Nanos::ZERO).0);
            clients["measured_ns"] = json!(probed.measured(Nanos::ZERO).0);
        }
    }
}

fn as_json(Sentence { at, text, .. }: &Sentence) -> Value {
    match at {
        Some(at) => json!({ "time_ns": at.time.0, "step": at.step, "text": text }),
        None => json!({ "text": text }),
    }
}

fn available(down: Nanos, all: Nanos) -> String {
    let permille = u128::from((all - down).0) * 1000 / u128::from(all.0);
    let (down, all) = (down.rounded(), all.rounded());
    format!("available {}.{} % of the time: down for {down} of {all}", permille / 10, permille % 10)
}
