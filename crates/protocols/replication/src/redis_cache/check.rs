//! Checks the settings.

use crate::redis_cache::Config;
use splitbrain_parts::settings::{check_count, check_times};

impl Config {
    /// Checks the settings for a cluster of `nodes` nodes.
    pub(super) fn check(&self, nodes: u32) -> Result<(), (&'static str, String)> {
        let times = [
            ("ping", self.ping),
            ("down_after", self.down_after),
            ("failover_timeout", self.failover_timeout),
            ("retry", self.retry),
            ("wait_timeout", self.wait_timeout),
            ("max_lag", self.max_lag),
            ("ttl", self.ttl.unwrap_or(self.ping)),
        ];
        check_times(&times)?;
        let others = if self.applications == 0 { 1 } else { self.applications.saturating_add(2) };
        if nodes <= others {
            let (key, roles) = if self.applications == 0 {
                ("servers", "a server and a sentinel")
            } else {
                ("applications", "a server, a sentinel, a database and the applications")
            };
            let least = others.saturating_add(1);
            return Err((key, format!("found a cluster of size {nodes}, expected at least {least} nodes: {roles}")));
        }
        check_count("servers", self.servers, 1..=nodes - others, "the other nodes have other tasks")?;
        let (sentinels, replicas) = (self.sentinel_count(nodes), self.servers - 1);
        check_count("quorum", self.quorum, 1..=sentinels, "it is a number of sentinels")?;
        check_count("wait", self.wait, 0..=replicas, "it is a number of replicas")?;
        check_count("min_replicas", self.min_replicas, 0..=replicas, "it is a number of replicas")?;
        check_count("backlog", self.backlog, 1..=1_000_000, "a replica that misses more copies all data")?;
        check_count("samples", self.samples, 1..=1000, "the master chooses one of them")?;
        check_count("max_keys", self.max_keys.unwrap_or(1), 1..=u32::MAX, "the master must have room for a key")?;
        if self.down_after < self.ping {
            let (found, ping) = (self.down_after, self.ping);
            return Err(("down_after", format!("found {found}, expected at least `ping`, {ping}")));
        }
        if let Some(planned) = self.planned_failover {
            check_times(&[("planned_failover.at", planned.at)])?;
            check_count("servers", self.servers, 2..=nodes - others, "a planned failover needs a replica")?;
        }
        if self.applications > 0 && self.ttl.is_none() {
            let why = "a cache needs it, because a failover can lose the deletion of a key";
            return Err(("ttl", format!("found nothing, expected a time: {why}")));
        }
        Ok(())
    }

    /// Returns the settings that have no effect, each with the reason.
    pub(super) fn unused_options(&self) -> Vec<(&'static str, &'static str)> {
        let mut unused = Vec::new();
        if self.wait == 0 {
            unused.push(("wait_timeout", "`wait` is 0"));
        }
        if self.min_replicas == 0 && self.max_lag <= self.down_after {
            unused.push(("max_lag", "`min_replicas` is 0"));
        }
        if self.max_keys.is_none() {
            unused.push(("samples", "`max_keys` is not set"));
        }
        if self.applications == 0 {
            unused.push(("leases", "`applications` is 0"));
            unused.push(("retry", "`applications` is 0"));
        }
        if self.servers == 1 {
            unused.push(("backlog", "`servers` is 1"));
        }
        unused
    }
}
