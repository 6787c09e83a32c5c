//! Restarts one server on a bench, while the others stay down.

use super::Prepared;
use super::bench::Bench;
use crate::config::Config;
use crate::node::Server;
use crate::node::shared::Shared;
use splitbrain_core::node::{Nanos, NodeId, Purpose, Stream};
use splitbrain_core::programs::failpoints::Restart;
use splitbrain_core::programs::machines::NOT_READY;
use splitbrain_core::programs::monitor::Monitor;
use splitbrain_core::spec::evidence::evidence;
use splitbrain_host::disk::Image;
use std::rc::Rc;

/// A single server gets this many timeouts to become ready.
const START_TIMEOUTS: u64 = 4;
/// Many servers listen before they have read their files, so it then runs for this part of a timeout.
const WATCHED_ONE_IN: u64 = 10;

/// Starts the server from this folder, at this time on its clock.
pub fn restart_alone(configs: &[Config], node: NodeId, folder: Image, time: Nanos) -> Restart {
    let monitor = Rc::new(Monitor::default());
    let random = Stream::new(0, Purpose::Choices, node.index() as u64);

    let result = monitor.settle(|| {
        monitor.work.set(0);
        let from = Prepared { time, ..Prepared::default() };
        let mut bench = Bench::new(configs, &vec![random; configs.len()], &from, Shared::default(), &monitor)?;
        match starts(&mut bench, configs, node, &folder) {
            Ok(true) => Ok(()),
            Ok(false) => Err(evidence!(NOT_READY, "{node} is not ready")),
            Err(why) => Err(bench.ended.unwrap_or_else(|| why.into())),
        }
    });
    Restart { failure: result.err(), work: monitor.work.get() }
}

/// Returns whether the server becomes as ready as it can alone.
fn starts(bench: &mut Bench, configs: &[Config], node: NodeId, folder: &Image) -> Result<bool, String> {
    bench.step(node, |server, cx| {
        server.image = Some(folder.clone());
        server.has_run_before = true;
        Server::launch(server, cx);
    })?;

    let timeout = configs[0].timeout;
    let is_ready = |bench: &Bench| bench.server(node).service.as_ref().is_some_and(|service| service.is_ready);
    // One of several servers may need the others to become ready.
    let is_single = configs[0].servers(configs.len() as u32).len() == 1;
    if !bench.run_until(timeout * if is_single { START_TIMEOUTS } else { 1 }, is_ready)? && is_single {
        return Ok(false);
    }
    bench.run_until(Nanos(timeout.0 / WATCHED_ONE_IN), |_| false)?;
    Ok(true)
}
