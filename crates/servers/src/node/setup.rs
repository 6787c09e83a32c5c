//! Prepares the cluster before the time of a run begins.
//!
//! The machines work on a `bench`, which has no faults. `folders` runs `config.setup` there, once for all seeds. Each
//! run then lets `boot` start its servers from these folders, and runs `config.cluster_setup`. Only then do the
//! engine's nodes take over the running machines, so nothing in the engine knows of a set-up.

mod alone;
mod bench;
mod boot;
mod folders;
mod job;

use super::Server;
use super::composer::Composer;
use super::shared::Shared;
use crate::config::Config;
use crate::family::Fact;
use bench::Seat;
use splitbrain_core::node::{Context, Nanos, NodeId, Stream};
use splitbrain_core::programs::host::Inputs;
use splitbrain_core::programs::monitor::{Monitor, Obstacle};
use splitbrain_host::disk::Image;
use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

pub use alone::restart_alone;
pub use job::Job;

/// What the nodes of one run share.
#[derive(Default)]
struct Rack {
    configs: Vec<Config>,
    streams: Vec<Stream>,
    /// The machines that no node has taken over yet.
    seats: Vec<Option<Seat>>,
    prepared: Prepared,
    shared: Shared,
}

/// The data folders of all nodes at some time.
#[derive(Clone, Default)]
struct Prepared {
    images: Vec<Image>,
    /// What the programs of each node have asserted until then.
    assertions: Vec<Vec<Fact>>,
    time: Nanos,
    /// Whether servers that start from it are set up only when a program says so.
    awaits_signal: bool,
    /// What `config.setup` has read on the host.
    inputs: Arc<Inputs>,
}

/// Drops the settings that only clients and faults know. The runs of a hunt differ in them, but can share a set-up.
fn without_clients(config: &Config) -> Config {
    Config { reads_first: false, reads_from: None, safe_files: Vec::new(), ..config.clone() }
}

fn rack<'a>(cx: &Context<'a, Server>) -> &'a RefCell<Rack> {
    let shared = &cx.surroundings().expect("the engine runs the node").shared;
    shared.get_or_init(|| Rc::new(RefCell::<Rack>::default())).downcast_ref().expect("all nodes are servers")
}

pub fn shared(cx: &Context<Server>) -> Shared {
    rack(cx).borrow().shared.clone()
}

/// Registers a boot. The set-up runs when all nodes have brought their settings.
pub fn enrol(random: Stream, cx: &mut Context<Server>) {
    let rack = &mut *rack(cx).borrow_mut();
    if rack.configs.len() > cx.id().index() {
        // The power may have failed before the node's first event.
        rack.seats.get_mut(cx.id().index()).map(Option::take);
        return;
    }

    rack.configs.push(cx.config().clone());
    rack.streams.push(random);
    if rack.configs.len() == cx.nodes() as usize
        && let Err(why) = rack.set_up(&Monitor::of(cx))
    {
        Monitor::of(cx).report(Obstacle::NoStart(why.clone()));
        cx.fact(Fact::Undecided { why: format!("cannot begin the run: {why}") });
    }
}

impl Rack {
    fn set_up(&mut self, monitor: &Rc<Monitor>) -> Result<(), String> {
        let prepared = folders::prepared(&self.configs, monitor)?;
        let mut bench = boot::ready_bench(&self.configs, &self.streams, &prepared, &self.shared, monitor)?;

        let first = NodeId::new(0);
        bench.step(first, Server::start_cluster_setup)?;
        bench.await_job(first, |_| false)?;

        let tests = bench.nodes().into_iter().flat_map(|node| &bench.server(node).plan.tests);
        let commands = tests.map(|test| test.command.clone()).collect();
        self.shared.borrow_mut().composer = Composer::new(commands, self.streams[0].part(2));
        bench.begin_tests()?;

        self.prepared = bench.prepared()?;
        self.seats = bench.seats.into_iter().map(Some).collect();
        Ok(())
    }
}

/// Gives a node the result of the set-up: at its first boot the running machine, and always the folder for an empty
/// disk.
pub fn hand_over(server: &mut Server, cx: &mut Context<Server>) {
    let (rack, index) = (&mut *rack(cx).borrow_mut(), cx.id().index());
    if let Some(seat) = rack.seats.get_mut(index).and_then(Option::take) {
        *server = seat.server.expect("it has booted");
        seat.log.into_iter().for_each(|line| cx.log_as(line.kind, || line.text));
        // The order of facts across nodes is lost, so a commit could not be judged.
        seat.facts.into_iter().filter(|fact| !matches!(fact, Fact::Committed { .. })).for_each(|fact| cx.fact(fact));
        seat.packets.into_iter().for_each(|sent| cx.send(sent.to, sent.packet));
    } else if !cx.stable().is_installed {
        rack.prepared.assertions.get(index).into_iter().flatten().for_each(|fact| cx.fact(fact.clone()));
        cx.log(|| "gets its folder as it was at the end of the set-up".to_owned());
    }

    (server.image, server.origin) = (rack.prepared.images.get(index).cloned(), rack.prepared.time);
    server.has_run_before = true;
    server.install(cx);
}
