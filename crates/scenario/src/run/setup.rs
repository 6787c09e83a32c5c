//! Turns a prepared scenario into the inputs of the engine.

use crate::file::delays::SyncTime;
use crate::prepare::prepared::{Prepared, delays, processing_max};
use crate::protocol::time_limits::{bounds_on, strict_bounds, too_short};
use splitbrain_core::node::{Delays, Nanos, Need, within};
use splitbrain_engine::config::{DiskConfig, NetworkConfig, Transport, WorkloadConfig};
use splitbrain_engine::erased::Blueprint;
use splitbrain_engine::network::latency::Draw;
use splitbrain_engine::network::model::NetworkModel;
use splitbrain_engine::observe::liveness::LivenessBounds;
use splitbrain_engine::run::setup::{Delivery, Overtime, Setup};

/// The pause of clients whose links have no latency. They then work about as often as on the default network.
const THINK_WITHOUT_LATENCY: Nanos = Nanos::from_millis(10);

impl Prepared {
    /// Returns the time limits of the protocol while no message is lost, and no queue is longer than usual.
    pub(super) fn strict_bounds(&self) -> Option<LivenessBounds> {
        let file = &self.scenario.file;
        let message_max = self.network.timely_max() + processing_max(file);
        strict_bounds(&*self.config, file, &Delays { message_max, ..delays(file, &self.network) })
    }

    pub(crate) fn usually_too_short(&self) -> Option<String> {
        let file = &self.scenario.file;
        let delays = delays(file, &self.network);
        let sync_median = self.measured_sync().map_or(within(1 << 63, file.disk.sync.span()), |draw| draw.median());
        let message_max = self.network.message_median() + file.network.processing.map_or(Nanos::ZERO, |each| each.max);
        let usual = Delays { message_max, sync_max: sync_median, ..delays };
        too_short(&*self.config, file, &usual)
    }

    pub(crate) fn setup(&self, seed: u64, record: bool) -> Setup {
        let file = &self.scenario.file;
        let delays = delays(file, &self.network);
        // The limits leave room for timeouts that expire occasionally, so median delays are enough for this decision.
        let strict_bounds = self.strict_bounds().filter(|_| self.usually_too_short().is_none());
        let bounds = |network: &NetworkModel| bounds_on(strict_bounds?, file, network);
        Setup {
            nodes: file.nodes,
            network: self.network.clone(),
            client_zones: self.client_zones.clone(),
            delivery: self.delivery(),
            disk: DiskConfig { sync: file.disk.sync.span(), budget: file.disk.budget },
            measured_sync: self.measured_sync(),
            faults: file.faults.clone(),
            workload: self.workload(),
            run_for: file.faults_end(),
            events_max: file.run.events,
            memory_max: Some(file.run.memory),
            bounds: bounds(&self.network),
            too_short: too_short(&*self.config, file, &delays).or_else(|| self.equal_timeouts()),
            after_faults: file.run.after_faults.unwrap_or_default(),
            bounds_after_faults: bounds(&healed(&self.network)),
            strict_bounds,
            overtime: Overtime::Never,
            deaf_are_harmless: self.config.deaf_are_harmless(),
            keeps_connected_leaders: self.config.keeps_connected_leaders(),
            liveness_bound: self.config.liveness_bound(file.nodes, &delays),
            exchange: delays.message_max * 2 + delays.sync_max * 2,
            disk_budget: file.disk.budget.unwrap_or((file.nodes - 1) / 2),
            survivors: file.run.survivors.clone(),
            needs: self.config.needs(file.nodes),
            final_reads: self.config.final_reads(file.nodes),
            watched: file.expect.watched(),
            blocks: file.expect.blocks.as_ref().and_then(|blocks| {
                file.faults.iter().position(|fault| fault.name.as_deref() == Some(blocks.fault.as_str()))
            }),
            except: self.except.clone(),
            redraw: file.run.redraw.clone(),
            draws: file.run.draws.clone(),
            seed,
            record,
            twins: false,
        }
    }

    fn delivery(&self) -> Delivery {
        let NetworkConfig { transport, user_timeout, duplex, forward, processing, .. } = self.scenario.file.network;
        let second_connection = self.scenario.file.network.second_connection.clone();
        let is_tcp = transport == Transport::Tcp && !self.kind().makes_connections;
        Delivery { is_tcp, user_timeout, is_duplex: duplex, second_connection, forwards: forward, processing }
    }

    fn measured_sync(&self) -> Option<Draw> {
        let SyncTime::Drawn(delay) = &self.scenario.file.disk.sync else { return None };
        Some(crate::file::delays::quantiles::resolve(delay))
    }

    fn workload(&self) -> WorkloadConfig {
        let (mut declared, harness) = (self.scenario.file.workload.clone(), self.harness());
        // Without pauses, a simulated second would start hundreds of processes.
        if harness.abilities.runs_commands && declared.think.max == Nanos::ZERO {
            declared.think.max = self.config.base_timeout() * 2;
        }
        if declared.rate.is_some() {
            declared.warm_up.get_or_insert_with(|| self.scenario.file.usual_warm_up());
        }
        // Without a limit and without any delay, clients could do all their operations before any time passes.
        let is_unlimited = declared.operations == WorkloadConfig::default().operations;
        if is_unlimited && declared.think.max == Nanos::ZERO && self.network.clients.message_max() == Nanos::ZERO {
            declared.think = THINK_WITHOUT_LATENCY.into();
        }
        if !harness.has_no_clients {
            return declared;
        }
        WorkloadConfig { clients: 0, bound: 0, rate: None, arrivals: None, ..declared }
    }

    /// Prepares the protocol for a timed run.
    pub(crate) fn timed_blueprint(&self, seed: u64) -> Blueprint {
        let mut blueprint = self.config.blueprint();
        blueprint.surroundings.salt = if self.protocol().uses_salt { seed } else { 0 };
        blueprint.damages_named_disks = self.scenario.file.disk.budget.is_none();
        blueprint.read_back = self.scenario.file.run.read_back;
        blueprint.cut_off = self.scenario.file.run.cut_off;
        blueprint.harness = self.harness();
        blueprint.first_members = crate::load::resolve::members::first_members(&self.scenario.file, self.protocol());
        blueprint.script = self.script.clone();
        blueprint.guest_ops = self.guest_ops.clone();
        blueprint.disk_groups = self.disk_groups(blueprint.surroundings.salt);
        blueprint
    }

    /// Returns the protocol's groups of disks. A budget in the scenario applies to each of them.
    fn disk_groups(&self, salt: u64) -> Vec<Need> {
        let file = &self.scenario.file;
        let mut groups = self.config.disk_groups(file.nodes, salt);
        if let Some(budget) = file.disk.budget {
            for group in &mut groups {
                group.at_least = (group.nodes.len() as u32).saturating_sub(budget);
            }
        }
        groups
    }
}

/// Returns the network as it is after all faults have ended.
fn healed(network: &NetworkModel) -> NetworkModel {
    let mut network = network.clone();
    network.heal();
    network
}
