//! Checks a scenario against its protocol and its family.

use crate::file::expect::Expect;
use crate::file::failures::parts::Part;
use crate::file::network::resolve_network;
use crate::file::regions::connect_clients;
use crate::file::scenario_file::ScenarioFile;
use crate::judge::limits::Limit;
use crate::load::names::{Vocabulary, check_bugs, check_catchers, check_names, check_settling, left_out, not_promised};
use crate::load::resolve::config::{adopt_strays, allowed, checked_config, panicked};
use crate::load::scenario::Scenario;
use crate::prepare::fit::{check_faults, check_short_names, respell_kinds};
use crate::prepare::node_configs::with_variants;
use crate::prepare::schedule::parse_lines;
use crate::protocol::erased::{ConfigOf, Configured, ProtocolType};
use crate::protocol::plan::faults_of;
use crate::protocol::time_limits::{strict_bounds, time_after_plan};
use crate::text::problem::{Problem, ProblemKind, ScenarioError};
use splitbrain_core::node::{Delays, Harness, LONGEST, Leaders, Nanos, Protocol, SortedMap};
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::outline::Outline;
use splitbrain_engine::cluster::panics::catch_panic;
use splitbrain_engine::erased::{AnyOp, GuestOp, TimedOp};
use splitbrain_engine::network::model::{ClientZone, NetworkModel};
use splitbrain_engine::observe::checks::WRITES_SURVIVE;
use splitbrain_engine::run::schedule::Line;
use std::ops::Range;

/// A scenario of any protocol, ready to run.
pub struct Prepared {
    pub(crate) scenario: Scenario,
    /// The original scenario, without the faults of its plan.
    pub(crate) declared: Scenario,
    /// That of the configuration would lack the definition of a design.
    pub(crate) protocol: ProtocolType,
    /// The indexes of the faults that the plan has chosen.
    pub(crate) faults_of_plan: Range<usize>,
    pub(crate) config: Box<dyn Configured>,
    pub(crate) network: NetworkModel,
    pub(crate) client_zones: Vec<ClientZone>,
    pub(crate) schedule: Option<Vec<Line<AnyOp>>>,
    pub(crate) script: Option<Vec<TimedOp>>,
    pub(crate) guest_ops: SortedMap<usize, GuestOp>,
    pub(crate) limits: Vec<Limit>,
    /// The checks that do not count.
    pub except: Vec<String>,
}

impl Prepared {
    /// Checks a scenario against its protocol. The error lists all problems.
    pub fn of(protocol: &ProtocolType, mut scenario: Scenario) -> Result<Self, ScenarioError> {
        let mut found = Vec::new();
        adopt_strays(&mut scenario, protocol);
        if !scenario.has_nodes() {
            checked_config(protocol, &scenario.file, &mut found);
            found.retain(|problem| matches!(problem.kind, ProblemKind::UnknownKey(_)));
            return Err(scenario.error(found));
        }
        if let Err(why) = check_catchers(protocol) {
            found.push(Problem::at("protocol", why));
        }
        scenario.resolve(protocol, &mut found);
        check_bugs(&mut scenario.file, protocol.bugs, &mut found);
        let config = checked_config(protocol, &scenario.file, &mut found);
        respell_kinds(&mut scenario.file, config.as_deref());
        Self::check(protocol, scenario, config, found)
    }

    /// Checks everything except the configuration against the protocol and its family.
    fn check(
        protocol: &ProtocolType,
        mut scenario: Scenario,
        config: Option<Box<dyn Configured>>,
        mut found: Vec<Problem>,
    ) -> Result<Self, ScenarioError> {
        let config = config.and_then(|config| checked_variants(config, &scenario, &mut found));
        // A panic here is reported below.
        let harness = config.as_deref().and_then(|config| catch_panic(|| config.harness(scenario.file.nodes)).ok());
        let harness = harness.unwrap_or_default();
        let members = scenario.file.nodes - harness.helpers;
        complete_workload(&mut scenario, config.as_deref(), &harness);
        let declared = scenario.clone();
        found.extend(add_plan(&mut scenario, config.as_deref(), members).err());
        let faults_of_plan = declared.file.faults.len()..scenario.file.faults.len();
        // After an error, a key of a rate may be missing only because its value was wrong.
        if scenario.is_valid() {
            found.extend(add_failures(&mut scenario.file, protocol.family, members).err());
        }
        let (file, kind) = (&scenario.file, protocol.kind_in(&harness));
        let vocabulary = Vocabulary::of(protocol).within(&harness, kind);
        // The configuration of servers decides which names exist.
        if config.is_some() || !kind.needs_programs {
            check_names(&scenario, &vocabulary, &mut found);
        }
        check_survivors(file, config.as_deref(), &mut found);
        let network = resolve_network(&file.network, &file.faults, file.nodes, &harness);
        let mut network = network.map_err(|problem| found.push(problem));
        let client_zones = network.as_mut().map(|network| connect_clients(file, network)).unwrap_or_default();
        // Without a valid configuration, it is unknown whether there are leaders.
        let assumed = config.is_none().then(|| Leaders::elected(members));
        let family = protocol.family.with_leaders(harness.leaders.as_ref().or(assumed.as_ref()));
        check_faults(&scenario, members, &family, config.as_deref(), &mut found);
        found.extend(check_short_names(&scenario, config.as_deref(), &harness));
        if config.is_some() {
            found.extend(crate::prepare::abilities::problems(file, &harness, kind));
            found.extend(crate::prepare::abilities::replaced_operation(&scenario, &harness));
            found.extend(crate::file::open_load::problem(file, &harness));
        }
        let limits = crate::judge::limits::parse(file, &protocol.measures(), &mut found);
        let script = crate::prepare::client_script::parse(protocol, file, &mut found);
        let guest_ops = crate::prepare::requests::parse(protocol, file, &harness, &mut found);
        let schedule = file.schedule.as_ref().map(|lines| parse_lines(protocol, file, lines, &harness, &mut found));
        let mut after_faults = file.run.after_faults;
        if let (Some(config), Ok(network)) = (config.as_deref(), &network) {
            match panics_before_a_run(file, config, network) {
                Some(problem) => found.push(problem),
                None => after_faults = time_after_faults(file, &declared.file, config, network, &mut found),
            }
        }
        let (Some(config), Ok(network), true) = (config, network, found.is_empty() && scenario.is_valid()) else {
            return Err(scenario.error(found));
        };
        let except = excepted(&file.expect, &vocabulary, &*config, &harness, &limits);
        scenario.file.run.after_faults = after_faults;
        Ok(Prepared {
            protocol: protocol.clone(),
            faults_of_plan,
            config,
            network,
            client_zones,
            schedule,
            script,
            guest_ops,
            limits,
            except,
            scenario,
            declared,
        })
    }

    /// Returns the configuration. `N` must be the protocol of the scenario.
    pub fn config_of<N: Protocol<Family: FamilySpec>>(&self) -> &N::Config {
        &self.config.common().downcast_ref::<ConfigOf<N>>().expect("the configuration of this protocol").0
    }

    /// Replaces the configuration, and checks it like that of the file.
    pub fn with_config_of<N: Protocol<Family: FamilySpec>>(self, config: N::Config) -> Result<Self, ScenarioError> {
        self.with_config(Box::new(ConfigOf::<N>(config)))
    }

    /// Replaces the configuration, and checks the scenario again.
    fn with_config(self, config: Box<dyn Configured>) -> Result<Self, ScenarioError> {
        let (protocol, mut scenario) = (self.protocol, self.declared);
        scenario.file.expect.forget_as_written();
        match config.to_json() {
            Ok(serde_json::Value::Object(written)) => scenario.file.config = written,
            Ok(_) | Err(_) => return Err(scenario.error(vec![Problem::at("config", "is not written as an object")])),
        }
        // A planted bug asks for the demanding workload.
        if let Some(workload) = scenario.before_plain.take_if(|_| scenario.file.without_bugs().is_some()) {
            scenario.file.workload = *workload;
        }
        let mut found = Vec::new();
        let config = allowed(config, &scenario.file, &mut found);
        Self::check(&protocol, scenario, config, found)
    }

    pub(crate) fn protocol(&self) -> &ProtocolType {
        &self.protocol
    }
}

/// Chooses what the scenario leaves open about its clients.
fn complete_workload(scenario: &mut Scenario, config: Option<&dyn Configured>, harness: &Harness) {
    crate::load::resolve::workload::add_open_load(scenario, harness);
    crate::load::resolve::workload::choose(scenario, harness.plain_workload);
    if let Some(config) = config.filter(|_| harness.design.is_some()) {
        crate::load::design::choose_pace(scenario, config.base_timeout(), harness);
        crate::load::design::choose_order(scenario, harness.assumptions());
    }
}

/// Replaces the plan with its faults.
fn add_plan(scenario: &mut Scenario, config: Option<&dyn Configured>, members: u32) -> Result<(), Problem> {
    let Scenario { file, episodes, .. } = scenario;
    let (Some(config), Some(plan)) = (config, file.plan.take()) else { return Ok(()) };
    let faults = catch_panic(|| faults_of((&plan, episodes.as_deref()), config, members, file.run.length))
        .map_err(|panic| panicked(file, "plan", "makes the plan to its measure", panic))?;
    file.faults.extend(faults.map_err(|why| Problem::at("plan", why))?);
    Ok(())
}

/// Replaces the failure rates with their faults.
fn add_failures(file: &mut ScenarioFile, family: &Outline, members: u32) -> Result<(), Problem> {
    if file.failures.is_empty() {
        return Ok(());
    }
    for fault in file.failing_parts(members)?.into_iter().map(Part::recurring) {
        let wrong = |(_, why)| Problem::at("failures", format!("`{}`: {why}", fault.headline()));
        fault.check_in(family, members, file.run.length).map_err(wrong)?;
        file.faults.push(fault);
    }
    file.failures = Default::default();
    Ok(())
}

/// Returns the time that a message can wait at a node: behind one from every other node and client.
pub(crate) fn processing_max(file: &ScenarioFile) -> Nanos {
    let senders = u64::from(file.nodes) + u64::from(file.workload.clients);
    file.network.processing.map_or(Nanos::ZERO, |each| each.max * senders).min(LONGEST)
}

/// Returns the delays of a cluster without active faults.
pub(crate) fn delays(file: &ScenarioFile, network: &NetworkModel) -> Delays {
    Delays {
        message_max: network.message_max() + processing_max(file),
        sync_max: file.disk.sync.span().max,
        retry_max: file.workload.timeout + file.workload.backoff.max + file.workload.think.max,
        refusal_max: file.workload.backoff.max + file.workload.think.max,
        clients: file.workload.clients,
    }
}

/// Calls all functions of the protocol that a run calls before its first step. They depend only on the configuration,
/// so if they do not panic now, they will not panic later.
fn panics_before_a_run(file: &ScenarioFile, config: &dyn Configured, network: &NetworkModel) -> Option<Problem> {
    let delays = delays(file, network);
    let asked: [(&str, &dyn Fn()); 10] = [
        ("describes its surroundings", &|| _ = config.harness(file.nodes)),
        ("lists its groups of disks", &|| _ = config.disk_groups(file.nodes, 0)),
        ("lists its unused options", &|| _ = config.unused_options()),
        ("describes its final reads", &|| _ = config.final_reads(file.nodes)),
        ("says its liveness bound", &|| _ = config.liveness_bound(file.nodes, &delays)),
        ("lists its deadlines", &|| _ = config.deadlines(file.nodes)),
        ("says how quick it is", &|| _ = strict_bounds(config, file, &delays)),
        ("says how long to go on after a plan", &|| _ = time_after_plan(config, file.nodes, &delays, network)),
        ("describes its configuration", &|| _ = config.configuration()),
        ("says what it does not guarantee", &|| _ = config.not_guaranteed()),
    ];
    let panic =
        |(does, ask): (&str, &dyn Fn())| catch_panic(ask).err().map(|panic| panicked(file, "config", does, panic));
    asked.into_iter().find_map(panic)
}

fn checked_variants(
    common: Box<dyn Configured>,
    scenario: &Scenario,
    found: &mut Vec<Problem>,
) -> Option<Box<dyn Configured>> {
    catch_panic(|| with_variants(common, scenario, found)).unwrap_or_else(|panic| {
        found.push(panicked(&scenario.file, "node_config", "checks its configuration", panic));
        None
    })
}

fn check_survivors(file: &ScenarioFile, config: Option<&dyn Configured>, found: &mut Vec<Problem>) {
    let needs = config.map(|config| catch_panic(|| config.needs(file.nodes))).transpose();
    let needs = needs.unwrap_or_else(|panic| {
        found.push(panicked(file, "config", "says what it needs", panic));
        None
    });
    if let Err(why) = file.run.survivors.check(file.nodes, &needs.unwrap_or_default()) {
        found.push(Problem::at("run.survivors", why));
    }
}

/// Returns how long the clients go on after the faults, and checks that the cluster has time to settle.
fn time_after_faults(
    file: &ScenarioFile,
    declared: &ScenarioFile,
    config: &dyn Configured,
    network: &NetworkModel,
    found: &mut Vec<Problem>,
) -> Option<Nanos> {
    let delays = delays(file, network);
    let after_plan = declared.plan.as_ref().map(|_| time_after_plan(config, file.nodes, &delays, network));
    let after_faults = file.run.after_faults.or(after_plan);

    let bound = config.liveness_bound(file.nodes, &delays);
    check_settling(file, (after_faults.unwrap_or_default(), bound), found);
    after_faults
}

/// Returns the checks that do not apply.
fn excepted(
    expect: &Expect,
    vocabulary: &Vocabulary,
    config: &dyn Configured,
    harness: &Harness,
    limits: &[Limit],
) -> Vec<String> {
    let mut except = left_out(expect, vocabulary);
    let unused = harness.abilities.unused_checks.iter().copied();
    except.extend(not_promised(config, expect).chain(unused).map(str::to_owned));

    // A limit on the losses says how many the scenario allows.
    if limits.iter().any(|limit| limit.metric.counts_losses()) {
        except.push(WRITES_SURVIVE.name.to_owned());
    }
    except
}
